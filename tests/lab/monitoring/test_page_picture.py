# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status page of the README's cluster while one of its web servers is down.

The test keeps the page as OUT/status-page.html. These commands renew the manual's picture from it:

    tests/lab/uml/uml-run -o /tmp/page -- $PWD/.venv/bin/python -m pytest -q tests/lab/monitoring/test_page_picture.py
    unshare -n chromium --headless --no-sandbox --hide-scrollbars --window-size=1200,736 \\
        --screenshot=docs/_static/status-page.png /tmp/page/status-page.html
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs, peer_link, render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from netns import Host, KeepOpen, Poller, bridge, plug, wait
from page_director import PageDirector, fetch

pytestmark = pytest.mark.uml(limit=200)
FILES = {block.caption: yaml.safe_load(block.text) for block in pages.blocks(pages.README_CLUSTER) if block.caption}
GROUPS = {name: group["hosts"] for name, group in FILES["inventory.yml"].items()}
ADDRESSES = {name: host["ansible_host"] for hosts in GROUPS.values() for name, host in hosts.items()}
CLUSTER = {**FILES["group_vars/all.yml"]["lvs_cluster"], "global_defs": {"metrics": "0.0.0.0"}}
VIP = CLUSTER["vip"]
NETWORK = VIP.rpartition(".")[0]


def start_director(director: PageDirector) -> None:
    """With the file and the sysctls that the role would give it."""
    description = {**CLUSTER, "interface": "eth0", "vip": f"{VIP}/24"}
    groups = {"all": list(ADDRESSES), **{name: list(hosts) for name, hosts in GROUPS.items()}}
    inventory = Inventory(groups, lambda name: {"ansible_host": ADDRESSES[name], "lvs_cluster": description})
    text = render.of_host(description, director.name, inventory, "lvs_cluster").text
    needs = director_needs.needs(conf.read(text, director.name).document, "agent")
    director.run("modprobe", "-a", *needs.modules)
    director.sysctl(**{key.replace(".", "/"): value for key, value in needs.sysctls.items()})
    director.conf.write_text(text.replace(peer_link.MANAGED_KEY, "k" * 32))
    director.up()


@pytest.fixture
def hosts() -> Iterator[dict]:
    bridge("lan")
    subprocess.run(["ip", "link", "set", "lan", "address", "02:00:00:00:00:09"], check=True)
    subprocess.run(["ip", "addr", "add", f"{NETWORK}.9/24", "dev", "lan"], check=True)
    addresses = {**ADDRESSES, "client": f"{NETWORK}.8"}
    made = {name: (PageDirector if name in GROUPS["directors"] else Host)(name) for name in addresses}
    for name, host in made.items():
        plug(host, "eth0", "lan", f"{addresses[name]}/24")
    for name in GROUPS["real_servers"]:
        made[name].sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        made[name].batch(f"addr add {VIP}/32 dev lo")
    yield made
    for host in made.values():
        host.close()


def wait_for_page(director: str, *patterns: str) -> str:
    seen = []

    def is_shown() -> bool:
        seen.append(fetch(ADDRESSES[director], "/").text)
        return all(re.search(pattern, seen[-1]) for pattern in patterns)

    assert wait(is_shown, 60, 1) is not None, seen[-1]
    return seen[-1]


def test_the_failed_server_is_named(hosts) -> None:
    webs = {name: hosts[name].web() for name in GROUPS["real_servers"]}
    for name, state in (("d1", "MASTER"), ("d2", "BACKUP")):
        start_director(hosts[name])
        wait_for_page(name, "2 of 2 servers get clients", f"{state} of")
    clients = [*(KeepOpen(hosts["client"], VIP, every=2) for _one in range(8)), Poller(hosts["client"], VIP, every=0.1)]
    wait_for_page("d1", "No problems", r"[1-9]\d* conn/s")
    hosts["r2"].stop(webs["r2"], signal.SIGKILL)
    page = wait_for_page("d1", "Needs attention", "r2 is down")
    for client in clients:
        client.stop()
    # The script would try to refresh the copy, and the footer has a version, which would soon be out of date.
    still = re.sub(r"<(script|footer)\b.*?</\1>", "", page, flags=re.DOTALL)
    (Path(os.environ["OUT"]) / "status-page.html").write_text(still)
