# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/one-host.md as pasted, with real systemd and real services, beside keepalived's usual file."""

from __future__ import annotations

import os
import time

import pytest
from existing_pair import VIP, write
from netns import wait
from one_host_services import SERVICES, Watch, connect_vpn, install
from pages import blocks, changes
from recipe_hosts import paste_recipe, read_status

pytestmark = pytest.mark.hosts

SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"
OTHER = {"d1": "d2", "d2": "d1"}
PATIENCE = 30
"""Seconds after which a service that is still down counts as lost."""
KEEPALIVED = """global_defs {{
  script_user root
}}
vrrp_instance VI_1 {{
  state BACKUP
  nopreempt
  interface eth0
  virtual_router_id 51
  priority {priority}
  virtual_ipaddress {{
    10.7.0.100/24
  }}
  notify_master "/bin/systemctl start {unit}"
  notify_backup "/bin/systemctl stop {unit}"
  notify_fault "/bin/systemctl stop {unit}"
  notify_stop "/bin/systemctl stop {unit}"
}}
"""


@pytest.fixture(scope="module")
def user():
    with paste_recipe("proxy", ttl=7200) as user:
        install(user.cluster)
        yield user


class Pair:
    """One service under one engine. `figures` has the seconds without service and on two hosts, by event."""

    def __init__(self, user, name, engine):
        self.user, self.cluster, self.service = user, user.cluster, SERVICES[name]
        self.label, self.figures = f"{name}, {engine}", {}
        for host in OTHER:
            write(self.cluster, host, {"/etc/beat": self.service.group})
        self.on_both("systemctl restart beat")

    def on_both(self, command):
        return [self.cluster.ssh(host, command).stdout.strip() for host in OTHER]

    @property
    def holder(self):
        (host,) = (name for name in OTHER if self.cluster.is_on(name) and VIP in self.cluster.ssh(name, "ip a").stdout)
        return host

    def settle(self):
        with Watch(self.cluster, self.service) as watch:
            assert wait(lambda: any(map(watch.is_served_by, OTHER)), 60) is not None, self.on_both("journalctl -n 60")

    def measure(self, event, act, *, moves=True):
        """act gets the holder. Returns whether the expected host serves afterwards."""
        self.settle()
        holder = self.holder
        with Watch(self.cluster, self.service) as watch:
            act(holder)
            deadline = time.monotonic() + PATIENCE
            while not (is_served := watch.is_served_by(OTHER[holder] if moves else holder)):
                if time.monotonic() > deadline:
                    break
                time.sleep(0.2)
        self.figures[event] = watch.unserved, watch.twice
        print(
            f"{self.label}, {event}: {watch.unserved:.1f} s without service, {watch.twice:.1f} s on two hosts", end=""
        )
        print(f"{'' if is_served else ', no failover'}; load {os.getloadavg()[0]:.1f}")
        return is_served

    def kill_service(self, host):
        self.cluster.ssh(host, f"kill -9 $(cat '/sys/fs/cgroup/system.slice/{self.service.group}/cgroup.procs')")

    def cut_power(self):
        """The host boots again, and becomes a backup."""
        holder = self.holder
        self.cluster.ssh(holder, "sync")
        assert self.measure("power cut", self.cluster.kill)
        assert self.measure("boot", lambda _holder: self.boot(holder), moves=False)

    def boot(self, host):
        self.cluster.boot(host)
        self.cluster.ssh(host, "systemctl is-system-running --wait", check=False)

    def count_idle_lines(self):
        """Return the lines that both hosts log in a minute, without those of this test's logins."""
        time.sleep(10)  # the engines repeat their announcements after 5 s, and log that
        self.on_both("rm -f /run/cursor; journalctl -n 1 --cursor-file /run/cursor")
        time.sleep(60)
        lines = "\n".join(self.on_both("journalctl -q --cursor-file /run/cursor | grep -v sshd || :")).split("\n")
        count = len(list(filter(None, lines)))
        print(f"{self.label}: {count} lines in an idle minute", *lines[:4], sep="\n")
        return count


def deploy(user, name, *lines):
    (recipe,) = [block for block in blocks("one-host#examples") if f"run: {SERVICES[name].unit}\n" in block.text]
    assert len(recipe.text.splitlines()) <= 5
    (user.folder / recipe.caption).write_text(recipe.text + "".join(f"  {line}\n" for line in lines))
    return user.type(SITE)


def wait_for_backup(pair):
    def is_ready():
        status = read_status(pair.cluster, OTHER[pair.holder])
        (instance,) = status["vrrp"]["instances"].values()
        return instance["state"] == "BACKUP" and not instance["priority_reasons"]

    assert wait(is_ready, 30, 1) is not None


@pytest.mark.parametrize("name", SERVICES)
def test_the_figures_of_keepalived(user, name):
    pair = Pair(user, name, "keepalived")
    unit = pair.service.unit
    pair.on_both(f"systemctl disable --now {unit}")
    for host, priority in zip(OTHER, (150, 100)):
        write(pair.cluster, host, {"/etc/keepalived/keepalived.conf": KEEPALIVED.format(priority=priority, unit=unit)})
    try:
        pair.on_both("systemctl enable --now keepalived")
        pair.settle()
        pair.count_idle_lines()
        edit = "sed -i 's/nopreempt/&\\n  garp_master_refresh 600/' /etc/keepalived/keepalived.conf"
        assert pair.measure("deployment", lambda _: pair.on_both(f"{edit}; systemctl reload keepalived"), moves=False)
        pair.measure("standby", lambda host: pair.cluster.ssh(host, "systemctl stop keepalived"))
        pair.cluster.ssh(OTHER[pair.holder], f"systemctl stop {unit} '{unit}@*'")  # notify_stop can leave it running
        pair.on_both("systemctl start keepalived")
        pair.cut_power()
        pair.measure("death", pair.kill_service)
    finally:
        pair.on_both(f"systemctl disable --now keepalived; systemctl stop {unit}; rm /etc/keepalived/keepalived.conf")


@pytest.mark.parametrize("name", SERVICES)
def test_a_recipe_serves_on_one_host_through_all_events(user, name):
    pair = Pair(user, name, "agent")
    cluster, unit = pair.cluster, pair.service.unit
    pair.on_both(f"systemctl enable {unit}; systemctl start {unit} || :")  # OpenVPN cannot bind to the VIP yet
    try:
        has_port = name == "postfix"
        assert ("the cluster serves" if has_port else "the cluster holds its VIPs") in deploy(user, name)
        pair.settle()
        if name == "openvpn":
            assert "bytes from 10.8.0.1" in connect_vpn(cluster)
        assert pair.count_idle_lines() < 120
        started = f"cat '/sys/fs/cgroup/system.slice/{pair.service.group}/cgroup.procs' | sort -n | head -n 1"
        before = cluster.ssh(pair.holder, started).stdout

        def change(holder):
            changed = changes(deploy(user, name, "garp_master_refresh: 600"))
            assert all(changed[host] for host in OTHER)
            cluster.ssh(holder, "lvs-agent restart")
            cluster.ssh(OTHER[holder], f"systemctl restart {unit}")  # as the upgrade of its package would

        assert pair.measure("deployment", change, moves=False)
        assert cluster.ssh(pair.holder, started).stdout == before
        assert pair.measure("standby", lambda host: cluster.ssh(host, "lvs-agent standby"))
        cluster.ssh(OTHER[pair.holder], "lvs-agent standby --end")
        wait_for_backup(pair)
        pair.cut_power()
        wait_for_backup(pair)
        assert pair.measure("death", pair.kill_service)
        assert "unit-yielded" in cluster.ssh(OTHER[pair.holder], "lvs-agent status --json", check=False).stdout
        assert [twice for _unserved, twice in pair.figures.values()] == [0] * 5

        crashed = pair.holder
        write(cluster, crashed, {"/run/systemd/system/lvs-agent.service.d/stay.conf": "[Service]\nRestart=no\n"})
        assert pair.measure("crash of the agent", lambda host: cluster.ssh(host, "systemctl kill -s KILL lvs-agent"))
        assert wait(lambda: VIP not in cluster.ssh(crashed, "ip address").stdout, 10) is not None
        cluster.ssh(crashed, "rm -r /run/systemd/system/lvs-agent.service.d; systemctl daemon-reload")

        user.type(f"{SITE} -e director_state=absent")
        assert pair.on_both("find /etc/systemd/system -name lvs-agent-run.conf") == ["", ""]
        assert pair.on_both(f"systemctl is-enabled {unit}") == ["enabled"] * 2
        if name != "openvpn":
            assert wait(lambda: pair.on_both(f"systemctl is-active {unit} || :") == ["active"] * 2, 30, 1) is not None
    finally:
        for host in filter(cluster.is_on, OTHER):
            print(cluster.ssh(host, "journalctl -o short-precise -u lvs-agent -n 40").stdout)
            cluster.ssh(host, f"systemctl disable --now lvs-agent {unit}", check=False)
