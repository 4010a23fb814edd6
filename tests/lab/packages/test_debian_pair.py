# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Debian packages on a pair that runs Debian's keepalived, under load. The tests follow one another."""

from __future__ import annotations

import contextlib
import subprocess

import pytest
from cluster import Cluster
from director_plays import KEEPALIVED_PACKAGE, ROOT, Load, Play, serve
from existing_pair import FILES, PAIR, VIP, holders, write
from netns import SLOWER, becomes

pytestmark = pytest.mark.hosts

RATE = 20
STOP_PAUSE = 1.5
"""Seconds. When the master stops, the backup takes over after its skew time of 0.6 s; without a notice it takes 3.6."""
APT = "DEBIAN_FRONTEND=noninteractive apt-get -q -y install"
NEWER = """
import sys, zipfile
with zipfile.ZipFile(sys.argv[1], "a") as archive:
    archive.writestr("newer", "")
"""


def run(*words):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    """A directory with both packages, a later version of the agent's, and keepalived."""
    directory = tmp_path_factory.mktemp("packages")
    for path, name in zip(run(ROOT / "tools/build-deb", "--out", directory).split(), ("agent", "drop-in")):
        run("mv", path, directory / f"{name}.deb")
    tree = tmp_path_factory.mktemp("newer") / "tree"
    run("dpkg-deb", "--raw-extract", directory / "agent.deb", tree)
    run("python3", "-c", NEWER, tree / "usr/share/lvs-agent/lvs-agent.zip")
    run("sed", "-i", "s/^Version: .*/&+1/", tree / "DEBIAN/control")
    run("dpkg-deb", "-Zgzip", "--build", tree, directory / "newer.deb")
    run("cp", KEEPALIVED_PACKAGE, directory)
    return directory


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, packages):
    cluster = Cluster.up(tmp_path_factory.mktemp("debian") / "lab", PAIR)
    for name, priority in (("d1", "150"), ("d2", "100")):
        serve(cluster, name)
        write(cluster, name, {path: text.replace("PRIORITY", priority) for path, text in FILES.items()})
        run("scp", "-q", "-F", cluster.folder / "ssh_config", *packages.glob("*.deb"), f"{name}:/srv/")
        cluster.ssh(name, "systemctl enable --now keepalived; sha256sum /etc/keepalived/*.conf >/srv/sums")
    wait_for_master(cluster, "d1")
    yield cluster
    cluster.down()


def wait_for_master(cluster, name):
    becomes(lambda: holders(cluster), [name], 30)


@contextlib.contextmanager
def measure(cluster, what, *, pause):
    """Send requests meanwhile. pause: the longest time without a response, or None if no request may be lost."""
    load = Load(cluster, cluster.folder / "load.json", RATE, VIP)
    try:
        yield
        wait_for_master(cluster, "d1")
    finally:
        result = load.stop()
        print(f"{what}: {result['asked']} requests, failed: {result['failed']}, pause {result['pause']:.2f} s")
    if pause is None:
        assert not result["failed"], read_journals(cluster)
    else:
        assert result["pause"] < pause * SLOWER, read_journals(cluster)


def read_journals(cluster):
    command = "journalctl -n 150 -u keepalived -u lvs-agent; tail -n 40 /var/log/dpkg.log"
    return "\n".join(cluster.ssh(name, command).stdout for name in cluster.hosts)


def read_program(cluster, name="d1"):
    return cluster.ssh(
        name, """lvs-agent status --json | grep -o '"program": *"[^"]*' | cut -d'"' -f4"""
    ).stdout.strip()


def count_takeovers(cluster):
    return cluster.ssh("d2", "journalctl -o cat -u keepalived -u lvs-agent | grep -c MASTER", check=False).stdout


def test_lintian_reports_no_error(packages):
    run("lintian", "--allow-root", "--fail-on", "error", packages / "agent.deb", packages / "drop-in.deb")


def test_the_packages_replace_keepalived_one_host_at_a_time(cluster):
    with measure(cluster, "keepalived's own stop and start", pause=STOP_PAUSE):
        cluster.ssh("d1", "systemctl stop keepalived")
        wait_for_master(cluster, "d2")
        cluster.ssh("d1", "systemctl start keepalived")
    with measure(cluster, "installation", pause=STOP_PAUSE):
        for name in ("d2", "d1"):
            cluster.ssh(name, f"{APT} /srv/agent.deb /srv/drop-in.deb")
            assert read_program(cluster, name).startswith("/usr/lib/lvs-agent/")
    becomes(lambda: cluster.ssh("d1", "cat /run/vip.state").stdout, "MASTER east\n")
    assert "lvs-agent" in cluster.ssh("d1", "keepalived -v 2>&1; pidof keepalived").stdout


def test_an_upgrade_of_the_package_or_of_python_causes_no_failover(cluster):
    program, takeovers = read_program(cluster), count_takeovers(cluster)
    children = "pgrep -P $(systemctl show -p MainPID --value keepalived)"
    with measure(cluster, "upgrades", pause=None):
        cluster.ssh("d1", f"{APT} /srv/newer.deb")
        assert read_program(cluster) != program
        before = cluster.ssh("d1", children).stdout.split()
        compiled = "/usr/lib/lvs-agent/current/__pycache__/__main__.*.pyc"
        cluster.ssh("d1", f"rm {compiled}; dpkg-trigger --by-package python3 /usr/bin/python3; dpkg --configure -a")
        assert not set(before) & set(cluster.ssh("d1", f"test -e {compiled} && {children}").stdout.split())
    assert count_takeovers(cluster) == takeovers


def test_the_service_stays_enabled_when_keepalived_is_purged(cluster):
    cluster.ssh("d2", "dpkg --purge keepalived; systemctl is-active keepalived && systemctl is-enabled keepalived")


def test_keepalived_comes_back(cluster):
    with measure(cluster, "going back", pause=STOP_PAUSE):
        for name in ("d2", "d1"):
            cluster.ssh(name, f"{APT} /srv/keepalived.deb")
            cluster.ssh(name, "systemctl is-active keepalived && systemctl is-enabled keepalived")
            cluster.ssh(name, "! test -L /usr/sbin/keepalived && sha256sum -c /srv/sums")


def test_the_roles_take_over_a_packaged_agent_and_give_it_back(cluster, tmp_path):
    cluster.kill("d2")
    cluster.ssh("d1", "systemctl disable --now keepalived; systemctl enable --now lvs-agent")
    becomes(lambda: VIP in cluster.ssh("d1", "ip -4 address").stdout, True, 30)
    inventory = tmp_path / "inventory.yml"
    instance = f"{{name: VI_1, interface: eth0, virtual_router_id: 51, virtual_ipaddress: [{VIP}/24]}}"
    inventory.write_text(f"directors: {{hosts: {{d1: }}, vars: {{lvs_cluster: {{vrrp_instances: [{instance}]}}}}}}")
    load = Load(cluster, tmp_path / "load.json", RATE, VIP)
    play = Play(cluster, "site", inventory=inventory, director_confirm_within=120)
    is_good, result = play.good, load.stop()
    assert is_good, play.output
    assert not result["failed"]
    assert read_program(cluster).startswith("/usr/local/lib/lvs-agent/")
    play = Play(cluster, "site", inventory=inventory, director_state="absent")
    assert play.good, play.output
    assert read_program(cluster).startswith("/usr/lib/lvs-agent/")
    cluster.ssh("d1", "systemctl is-enabled lvs-agent && sha256sum -c /srv/sums")
    assert not cluster.ssh("d1", "dpkg --purge lvs-agent >/dev/null; ip -4 address; ls /usr/lib").stdout.count("lvs-")
    assert VIP not in cluster.ssh("d1", "ip -4 address").stdout
