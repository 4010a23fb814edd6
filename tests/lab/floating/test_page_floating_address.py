# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first recipe of docs/howto/floating-address.md as pasted, with the installed collection and real HAProxy."""

from __future__ import annotations

import json
import re
import subprocess
import tempfile
from pathlib import Path

import pytest
from cluster import Cluster
from existing_pair import PAIR, VIP, holders, write
from netns import wait
from pages import HOWTO, blocks, installed, typed

pytestmark = pytest.mark.hosts

PAGE = "floating-address"
PROXY = "defaults\n mode http\n timeout client 5s\nfrontend f\n bind :80\n"
PROXY += " http-request return status 200 content-type text/plain string {name}\n"
UNIT = "[Service]\nType=notify\nExecStart=/usr/sbin/haproxy -Ws -f /etc/haproxy.cfg\n"


def install_haproxy(cluster, folder):
    """This machine's HAProxy, with the libraries that the hosts lack."""
    linked = subprocess.run(["ldd", "/usr/sbin/haproxy"], check=True, capture_output=True, text=True).stdout
    missing = cluster.ssh(
        "d1", f"for f in {' '.join(re.findall(r'=> (/[^ ]+)', linked))}; do [ -e $f ] || echo $f; done"
    )
    archive = folder / "haproxy.tar"
    subprocess.run(["tar", "chPf", archive, "/usr/sbin/haproxy", *missing.stdout.split()], check=True)
    for name in cluster.hosts:
        cluster.unpack(name, archive)
        write(cluster, name, {"/etc/haproxy.cfg": PROXY.format(name=name), "/etc/systemd/system/haproxy.service": UNIT})
        cluster.ssh(name, "systemctl start haproxy")


@pytest.fixture(scope="module")
def user():
    with tempfile.TemporaryDirectory(prefix="page") as name:
        folder = Path(name)
        cluster = Cluster.up(folder / "lab", PAIR, ttl=2400)
        try:
            install_haproxy(cluster, folder)
            inventory, description = blocks(HOWTO / f"{PAGE}.md")[:2]
            made = installed(cluster, folder / "home", inventory.text)
            (made.folder / description.caption).write_text(description.text)
            yield made
        finally:
            cluster.down()


def test_the_play_gives_no_warning_and_loads_no_ip_vs(user):
    output = user.type(typed(PAGE, "-i inventory.yml lvs.cluster.site")[0])
    assert "real_servers" not in "".join(line for line in output.splitlines() if "WARNING" in line)
    assert wait(lambda: len(holders(user.cluster)) == 1, 20, 0.5) is not None
    assert "ip_vs" not in user.cluster.ssh("d1", "cat /proc/modules").stdout
    user.cluster.ssh("d1", "systemctl daemon-reload")
    status = json.loads(user.cluster.ssh("d1", "lvs-agent status --json").stdout)
    (tracked,) = status["vrrp"]["instances"]["web"]["tracked"]
    assert (tracked["state"], tracked["last"].partition(";")[0]) == ("up", "haproxy.service: active")
    assert status["problems"] == []


def test_the_drill_kills_haproxy_and_the_other_host_answers(user):
    (master,) = holders(user.cluster)
    output = user.type(typed(PAGE, "lvs.cluster.drill")[0])
    print(output[-2500:])
    (other,) = set(user.cluster.hosts) - {master}
    assert user.type(f"curl -s -m 10 http://{VIP}/") == other
    assert user.cluster.ssh(master, "systemctl is-active haproxy").stdout == "active\n"


def test_molecule_runs_from_the_installed_collection_on_this_description(user):
    folder = "~/.ansible/collections/ansible_collections/lvs/cluster/extensions"
    settings = f"LVS_MOLECULE_INVENTORY=$PWD/inventory.yml MOLECULE_EPHEMERAL_DIRECTORY={user.home}/molecule"
    output = user.type(f"export {settings} ANSIBLE_PIPELINING=1; cd {folder}; molecule test -s full")
    assert "Check that each address has one holder" in output
    assert holders(user.cluster) == []
