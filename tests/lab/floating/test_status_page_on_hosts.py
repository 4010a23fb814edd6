# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status page in chromium and `lvs-agent status`, of a floating IP that tracks a unit of the real systemd."""

from __future__ import annotations

import tarfile

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import peer_link, render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from browser import Browser
from cluster import Cluster
from existing_pair import PAIR, VIP, holders, write
from netns import becomes
from recipes import ADDRESSES

pytestmark = pytest.mark.hosts

DESCRIPTION = {
    "vip": f"{VIP}/24",
    "interface": "eth0",
    "track": {"unit": "web", "port": 80, "path": "/health", "fail_open": True},
    "global_defs": {"metrics": "0.0.0.0"},
}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """With the file that the role would write. A play would take longer than all the tests."""
    folder = tmp_path_factory.mktemp("page")
    (folder / "agent").write_bytes(archive.build().data)
    with tarfile.open(folder / "agent.tar", "w") as tar:
        tar.add(folder / "agent", "opt/agent")
    groups = {"all": list(ADDRESSES), "directors": list(ADDRESSES)}
    inventory = Inventory(groups, lambda name: {"ansible_host": ADDRESSES[name], "lvs_cluster": DESCRIPTION})
    cluster = Cluster.up(folder / "lab", PAIR)
    try:
        for name in cluster.hosts:
            text = render.of_host(DESCRIPTION, name, inventory, "lvs_cluster").text
            files = {
                "/etc/keepalived/keepalived.conf": text.replace(peer_link.MANAGED_KEY, "k" * 32),
                "/usr/local/bin/lvs-agent": '#!/bin/sh\nexec python3 -I /opt/agent "$@"\n',
            }
            cluster.unpack(name, folder / "agent.tar")
            write(cluster, name, files)
            cluster.ssh(name, "systemctl start web; systemd-run -u lvs-agent lvs-agent run -n")
        becomes(lambda: len(holders(cluster)), 1, 60)
        yield cluster
    finally:
        cluster.down()


@pytest.fixture(scope="module")
def browser(cluster, tmp_path_factory):
    browser = Browser(tmp_path_factory.mktemp("browser"), cluster.inside(()))
    yield browser
    browser.close()


@pytest.fixture(scope="module")
def failed_over(cluster, browser):
    """The former master, whose application is dead, and the new one, whose page is open."""
    for name in cluster.hosts:
        becomes(lambda name=name: cluster.ssh(name, "lvs-agent status", check=False).stdout[:11], "No problems", 60)
    (old,) = holders(cluster)
    (new,) = set(cluster.hosts) - {old}
    browser.call("Page.navigate", url=f"http://{ADDRESSES[new]}:9650/")
    browser.await_texts("#directors", f"{new} this host can take over", f"MASTER {old} {ADDRESSES[old]}")
    cluster.ssh(old, "systemctl stop web")
    becomes(lambda: holders(cluster), [new], 30)
    return old, new


def test_the_other_host_says_that_no_failover_is_possible(cluster, browser, failed_over, tmp_path):
    old, new = failed_over
    browser.await_texts("#directors tr.bad", f"BACKUP {old}", "cannot take over: check", "web.service: inactive")
    browser.await_texts("#verdict", "Needs attention", f"the director {old} ({ADDRESSES[old]}) cannot take over")
    for width in (400, 1200):
        browser.resize(width, 900)
        browser.photograph(tmp_path / f"partner-{width}.png")
    for name in (old, new):
        screen = cluster.ssh(name, "lvs-agent status").stdout
        print(screen)
        assert max(map(len, screen.splitlines())) <= 100
        assert "web.service: inactive" in " ".join(" ".join(screen.splitlines()[:5]).split())


def test_the_failed_host_names_its_check_also_after_it_recovers(cluster, browser, failed_over):
    old, _new = failed_over
    browser.evaluate("document.querySelector('#directors a').click()")
    browser.await_texts("h1", old)
    browser.await_texts("#vrrp", "BACKUP", "and this one 1: check service fails)", "gives up the VIP")
    cluster.ssh(old, "systemctl start web")
    browser.await_texts("#events", "check service is up", "check service is down", "MASTER -> BACKUP: check service")
    browser.await_texts("#verdict", "No problems")
    told = browser.read("body") + cluster.ssh(old, "lvs-agent status -v; journalctl -u lvs-agent").stdout
    assert "standby" not in told
    assert browser.complaints == []
