# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""site.yml makes two bare hosts directors that announce their address to a router, which is the client's own machine.

The description and the router's settings are those of the manual's page, but for the addresses, the second router, and
timers that a busy machine can keep.

The hosts reach no package server, so BIRD's files are there before, as its package leaves them.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys

import pages
import plays
import pytest
import yaml
from netns import wait

pytestmark = pytest.mark.hosts

VIP = "198.51.100.80"
DIRECTORS = ("d1", "d2")


def pasted(start: str) -> str:
    """The block of the manual's page that starts so, with the lab's addresses."""
    (text,) = [each.text for each in pages.blocks("scale-out#bgp-and-ecmp") if each.text.startswith(start)]
    return re.sub(r"192\.0\.2\.1\b", "10.9.0.10", text).replace("192.0.2.0/24", "10.9.0.0/24")


ROUTER = pasted("# /etc/bird/bird.conf").replace("hold time 3", "hold time 9")
ROUTER = ROUTER.replace("protocol bfd { }", 'protocol bfd { interface "*" { interval 2 s; }; }')
DESCRIPTION = yaml.safe_load(pasted("lvs_cluster:"))["lvs_cluster"]
DESCRIPTION["announce"].update(hold_time=9, routers=DESCRIPTION["announce"]["routers"][:1])
FILES = """\
/usr/sbin/bird /usr/sbin/birdc /usr/lib/bird/prepare-environment /lib/systemd/system/bird.service /etc/bird/envvars
/usr/share/bird2/bird.conf"""
SETTLE = """\
useradd --system bird; mkdir -p /etc/bird; cp /usr/share/bird2/bird.conf /etc/bird/; chown -R bird:bird /etc/bird
chmod 640 /etc/bird/bird.conf; systemctl daemon-reload"""


def install_bird(cluster, name: str) -> None:
    """BIRD of this machine and its libraries, as Debian's package installs them."""
    ldd = subprocess.run(["ldd", "/usr/sbin/bird", "/usr/sbin/birdc"], capture_output=True, text=True, check=True)
    libraries = sorted(path for path in re.findall(r"=> (/\S+)", ldd.stdout) if "/libc.so" not in path)
    words = " ".join((*FILES.split(), *libraries))
    ssh = f"ssh -F {cluster.folder}/ssh_config {name}"
    subprocess.run(["bash", "-ec", f"set -o pipefail; tar cPh {words} | {ssh} tar xP"], check=True)
    cluster.ssh(name, SETTLE)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = plays.up(tmp_path_factory.mktemp("announce") / "lab")
    folder = tmp_path_factory.mktemp("router")
    (folder / "bird.conf").write_text(ROUTER)
    paths = ("-c", f"{folder}/bird.conf", "-s", f"{folder}/ctl", "-P", f"{folder}/pid")
    with subprocess.Popen(cluster.inside(["bird", "-f", *paths])) as router:
        try:
            cluster.run(pasted("$ sysctl").split()[1:])
            for name in DIRECTORS:
                install_bird(cluster, name)
            yield cluster, plays.inventory(tmp_path_factory.mktemp("inventory"), DESCRIPTION)
        finally:
            router.terminate()
            cluster.down()


def hops(cluster) -> list:
    """The directors that the router uses."""
    shown = cluster.run(["ip", "route", "show", VIP]).stdout
    return sorted(f"d{number}" for number in re.findall(r"via 10\.9\.0\.(\d+)", shown))


def use(cluster, *names: str) -> None:
    assert wait(lambda: hops(cluster) == list(names), 90, 0.5) is not None, (
        hops(cluster),
        cluster.ssh("d1", "lvs-agent status; birdc show protocols; journalctl -n 40 --no-pager", check=False).stdout,
    )


def answered(cluster) -> set:
    """Who answers twenty requests; all have to be answered."""
    asked = f"for i in $(seq 20); do curl -s -m 5 http://{VIP}/ || exit 1; echo; done"
    return set(cluster.run(["sh", "-c", asked]).stdout.split())


def test_both_directors_serve_one_address(cluster) -> None:
    hosts, path = cluster
    done = plays.Play(hosts, path)
    assert done.good, done.output
    use(hosts, "d1", "d2")
    assert answered(hosts) == {"r1", "r2"}
    again = plays.Play(hosts, path)
    assert set(again.changes.values()) == {0}, again.output


def play(cluster, name: str, **variables) -> str:
    """The output of a playbook that has to succeed. It runs on the client."""
    hosts, path = cluster
    words = [sys.executable, "-m", "ansible", "playbook", str(plays.ROOT / f"playbooks/{name}.yml")]
    words += ["-i", f"{hosts.folder}/inventory.ini", "-i", str(path), "-e", json.dumps(variables)]
    done = subprocess.run(hosts.inside(words), cwd=plays.ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_the_segment_has_no_fault(cluster) -> None:
    assert f"nothing is wrong; {VIP} is at d1 and d2" in play(cluster, "segment", segment_address=VIP)


@pytest.mark.parametrize(("scenario", "theory"), [("withdraw", 0), ("kill", 9)])
def test_a_drill_takes_one_director_away(cluster, tmp_path, scenario, theory) -> None:
    hosts, _path = cluster
    asked = {"scenario": scenario, "confirm": scenario, "address": VIP, "dest": str(tmp_path)}
    asked.update(probe_host="localhost", probe_address="10.9.0.10", interval=0.2, hold=6, after=3)
    play(cluster, "drill", **{f"drill_{name}": value for name, value in asked.items()})
    (report,) = [json.loads(path.read_text()) for path in tmp_path.glob("*/report.json")]
    print(report["scenario"], report["verdict"], report["measured"])
    assert report["theory"]["seconds"] == theory
    assert set(report["servers"]) == {"r1", "r2"}
    (done,) = json.loads(hosts.ssh(report["scenario"]["target"], f"cat /run/lvs-drill/{scenario}-*.done").stdout)[
        "results"
    ]
    assert done["rc"] == 0, done
    if scenario == "withdraw":
        assert report["measured"]["broken"] == 0
    use(hosts, "d1", "d2")


def test_a_withdrawn_director_stays_so_until_it_is_announced_again(cluster) -> None:
    hosts, _path = cluster
    hosts.ssh("d1", "lvs-agent withdraw --wait 20; systemctl restart lvs-agent")
    use(hosts, "d2")
    assert answered(hosts) == {"r1", "r2"}
    hosts.ssh("d1", "lvs-agent announce")
    use(hosts, "d1", "d2")


def test_a_removed_director_leaves_the_file_of_the_package(cluster) -> None:
    hosts, path = cluster
    done = plays.Play(hosts, path, "--limit", "d2", director_state="absent")
    assert done.good, done.output
    use(hosts, "d1")
    assert answered(hosts) == {"r1", "r2"}
    hosts.ssh("d2", "cmp /etc/bird/bird.conf /usr/share/bird2/bird.conf && ! systemctl is-active bird")


def test_a_director_is_not_added_while_real_servers_change(cluster, tmp_path) -> None:
    hosts, path = cluster
    (service,) = DESCRIPTION["services"]
    fewer = {**DESCRIPTION, "services": [{**service, "real_servers": "r1"}]}
    refused = plays.Play(hosts, plays.inventory(tmp_path, fewer))
    assert not refused.good
    assert "d2 is a new director, and the configuration of d1 changes too" in refused.output
    assert set(refused.changes.values()) == {0}
    done = plays.Play(hosts, path)
    assert done.good, done.output
    use(hosts, "d1", "d2")
    assert answered(hosts) == {"r1", "r2"}
