# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipe of docs/floating-ip.md as pasted, with the installed collection and real HAProxy."""

from __future__ import annotations

import os
from functools import partial

import host_footprint
import pytest
from existing_pair import VIP, holders
from netns import wait
from pages import typed
from recipe_clients import ask_proxy
from recipe_hosts import (
    PROXY_UNIT_FILE,
    paste_recipe,
    read_status,
    start_proxies,
    time_on_hosts,
)

pytestmark = pytest.mark.hosts

PAGE = "floating-ip#set-it-up"


@pytest.fixture(scope="module")
def user():
    with paste_recipe("proxy") as user:
        start_proxies(user.cluster)
        yield user


def measure(cluster, signal):
    """Print the time of a failover after this signal to HAProxy on d1, and start it again."""
    took, _promotion = time_on_hosts(cluster, partial(ask_proxy, VIP), f"systemctl kill -s {signal} haproxy")
    print(f"haproxy, SIG{signal}: {took:.2f} s, load {os.getloadavg()[0]:.1f}")
    assert wait(lambda: holders(cluster) == ["d2"], 20, 0.5) is not None
    cluster.ssh("d1", "systemctl restart haproxy")


def read_instance(cluster, name):
    return read_status(cluster, name)["vrrp"]["instances"]["VIP_10.7.0.100"]


def is_ready(cluster, name):
    instance = read_instance(cluster, name)
    return instance["state"] == "BACKUP" and not instance["priority_reasons"]


def test_a_misspelt_unit_is_refused_in_check_mode(user):
    path = user.folder / "group_vars" / "all.yml"
    text = path.read_text()
    path.write_text(text.replace("unit: haproxy", "unit: haprxy"))
    try:
        output = user.type("! ansible-playbook -i inventory.yml lvs.cluster.site --check")
    finally:
        path.write_text(text)
    assert "error[no-such-unit]: this host has no unit haprxy.service" in " ".join(output.split())


@pytest.fixture(scope="module")
def inventory(user):
    return host_footprint.take_inventory(user.cluster, "d1")


@pytest.mark.usefixtures("inventory")
def test_the_play_gives_no_warning_and_loads_no_ip_vs(user):
    output = user.type(typed(PAGE, "-i inventory.yml lvs.cluster.site")[0])
    assert "the cluster serves" in output
    assert "handshakes completed, but no response tested" not in output
    assert "real_servers" not in "".join(line for line in output.splitlines() if "WARNING" in line)
    assert wait(lambda: len(holders(user.cluster)) == 1, 20, 0.5) is not None
    assert "ip_vs" not in user.cluster.ssh("d1", "cat /proc/modules").stdout
    user.cluster.ssh("d1", "systemctl daemon-reload")
    status = read_status(user.cluster, "d1")
    (tracked,) = status["vrrp"]["instances"]["VIP_10.7.0.100"]["tracked"]
    journal = user.cluster.ssh("d1", "journalctl -u haproxy; dmesg | tail -n 20").stdout
    assert (tracked["state"], tracked["last"].partition(";")[0]) == ("up", "haproxy.service: active"), journal
    assert status["problems"] == []


def test_the_manual_lists_all_that_the_play_adds_and_sends(user, inventory):
    excess = [host_footprint.list_excess(user.cluster, host, VIP) for host in ("d2", "d1")]
    assert host_footprint.list_differences(inventory, host_footprint.take_inventory(user.cluster, "d1"), ()) == []
    assert excess == [[], []]


@pytest.mark.parametrize("signal", ["KILL", "STOP"])
def test_a_dead_or_frozen_proxy_loses_the_address(user, signal):
    cluster = user.cluster
    if holders(cluster) != ["d1"]:
        assert wait(lambda: is_ready(cluster, "d1"), 20, 0.5) is not None
        cluster.ssh("d2", "systemctl stop haproxy")
        assert wait(lambda: holders(cluster) == ["d1"], 20, 0.5) is not None
        cluster.ssh("d2", "systemctl start haproxy")
    assert wait(lambda: is_ready(cluster, "d2"), 20, 0.5) is not None
    measure(cluster, signal)


def test_a_unit_without_a_file_differs_from_a_stopped_one(user):
    cluster = user.cluster
    (backup,) = set(cluster.hosts) - set(holders(cluster))
    for command, text, unchecked in (
        ("systemctl stop haproxy; systemctl reset-failed", "inactive", False),
        (f"mv {PROXY_UNIT_FILE} /root; systemctl daemon-reload", "not-found", True),
        (
            f"mv /root/haproxy.service {PROXY_UNIT_FILE}; systemctl daemon-reload; systemctl start haproxy",
            "active",
            False,
        ),
    ):
        cluster.ssh(backup, command)

        def is_shown(text=text, unchecked=unchecked):
            (tracked,) = read_instance(cluster, backup)["tracked"]
            return tracked["last"].startswith(f"haproxy.service: {text};") and tracked["unchecked"] is unchecked

        assert wait(is_shown, 20, 0.5) is not None, text
    assert wait(lambda: is_ready(cluster, backup), 20, 0.5) is not None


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
