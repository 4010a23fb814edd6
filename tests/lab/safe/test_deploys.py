# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`maintain` under browsers with HTTP/2, a pool, WebSockets and short requests. One cluster runs at a time."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pages
import pytest
import web_site
import yaml
from cluster import Cluster
from existing_pair import PAIR, write
from netns import becomes
from recipe_hosts import PROXY_UNIT, PROXY_UNIT_FILE, copy_programs, play_with_reboots, read_boots
from topology import HostSpec
from web_clients import Mix, Visitors

pytestmark = pytest.mark.hosts

VIP, CLIENT = "10.7.0.100", "10.7.0.10"
APPLICATION, CLOSED_PORT = f"{CLIENT}:8000", f"{CLIENT}:8001"
SERVERS = {f"r{number}": f"10.7.0.2{number}" for number in (1, 2, 3)}
MIX = Mix(short=2, browsers=6, pool=6, websockets=6, period=2, patience=40)
PLAY = "ansible-playbook -i inventory.yml lvs.cluster."
RELOAD = "ExecReload=/bin/kill -{} $MAINPID\n"
NGINX_UNIT = "[Service]\nExecStart=/usr/sbin/nginx -e stderr -c /etc/nginx.conf\nKillSignal=SIGKILL\n"
"""A restart cuts whatever the drain has left."""
RELEASE = """
- name: Install the release
  ansible.builtin.command: sed -i 's/upstream application { server [^;]*/upstream application { server {{ upstream }}/' /etc/nginx.conf
- name: Restart it
  ansible.builtin.command: systemctl restart nginx
"""
HAPROXY = f"""global
 {{}}
defaults
 mode http
 timeout client 1h
 timeout server 1h
 timeout connect 30s
listen site
 bind :80
 bind :443 ssl crt /etc/site.pem alpn h2,http/1.1
 monitor-uri /health
 server application {APPLICATION}
"""


def find_advice(proxy):
    """The directive with which the manual lets a proxy close its WebSockets."""
    page = pages.read("deploys#clients-that-keep-their-connections")
    return page.partition(f"| {proxy} | `")[2].partition("`")[0]


@contextlib.contextmanager
def open_site(folder, hosts, program, description):
    """A user whose hosts have a program and a certificate. The application runs on the client's host."""
    cluster = Cluster.up(folder / "lab", replace(PAIR, hosts=hosts))
    try:
        addresses = {"d1": "10.7.0.1", "d2": "10.7.0.2", **SERVERS}
        groups = {}
        for name in cluster.hosts:
            group = groups.setdefault("real_servers" if name in SERVERS else "directors", {"hosts": {}})
            group["hosts"][name] = {"ansible_host": addresses[name]}
        user = pages.installed(cluster, folder / "home", yaml.safe_dump(groups))
        (user.folder / "group_vars/all.yml").write_text(yaml.safe_dump({"lvs_cluster": {"vip": VIP, **description}}))
        copy_programs(cluster, [program])
        web_site.make_certificate(folder / "site.pem")
        for name in cluster.hosts:
            write(cluster, name, {"/etc/site.pem": (folder / "site.pem").read_text()})
        with ThreadPoolExecutor(1, initializer=cluster.enter) as client:
            listener = client.submit(socket.create_server, (CLIENT, 8000)).result()
        with contextlib.ExitStack() as stack:
            stack.callback(web_site.Application("shop", listener).stop)
            yield user
    finally:
        cluster.down()


@contextlib.contextmanager
def failing_no_request(user):
    with Visitors(VIP, 443, MIX, enter=user.cluster.enter) as visitors:
        becomes(visitors.is_settled, True, 30)
        began = time.monotonic()
        yield
        print(f"{time.monotonic() - began:.0f} s")
        becomes(visitors.is_settled, True, 30)
    print(visitors.tallies)
    assert visitors.count_failed_requests() == 0
    assert visitors.tallies["websockets"].broken >= MIX.websockets


class TestThreeServers:
    @pytest.fixture(scope="class")
    @classmethod
    def user(cls, tmp_path_factory):
        servers = tuple(HostSpec(name, (("lan", f"{address}/24"),)) for name, address in SERVERS.items())
        description = {"services": [{"type": "https", "real_servers": "real_servers"}]}
        folder = tmp_path_factory.mktemp("servers")
        with open_site(folder, (*PAIR.hosts, *servers), "/usr/sbin/nginx", description) as user:
            text = web_site.configure_nginx(APPLICATION, "/etc/site.pem", "/run", main=find_advice("nginx"))
            files = {"/etc/nginx.conf": text, "/etc/systemd/system/nginx.service": NGINX_UNIT + RELOAD.format("HUP")}
            for name in SERVERS:
                write(user.cluster, name, files)
                user.cluster.ssh(name, "systemctl start nginx")
            (user.folder / "release.yml").write_text(RELEASE)
            user.type(f"{PLAY}site")
            yield user

    @staticmethod
    def read_pids(user):
        return [user.cluster.ssh(name, "systemctl show -p MainPID nginx").stdout for name in SERVERS]

    @staticmethod
    def list_drained(user):
        drains = [user.cluster.ssh(director, "lvs-agent drain").stdout for director in ("d1", "d2")]
        return [[name for name, address in SERVERS.items() if address in text] for text in drains]

    def test_a_bad_release_reaches_one_server_and_the_next_one_all(self, user):
        (command,) = pages.typed("deploys#clients-that-keep-their-connections", "drain_reload")
        first = self.read_pids(user)
        with failing_no_request(user):
            output = user.type(f"! {command} -e upstream={CLOSED_PORT} -e maintain_timeout=20")
            assert "502" in output, output
            assert "It stays drained" in output, output
            assert "connections left" not in output, output
            second = self.read_pids(user)
            assert [old != new for old, new in zip(first, second)] == [True, False, False]
            assert self.list_drained(user) == [["r1"], ["r1"]]

            output = user.type(f"{command} -e upstream={APPLICATION}")
            assert all(old != new for old, new in zip(second, self.read_pids(user)))
            assert self.list_drained(user) == [[], []]
            assert "connections left" not in output, output

    def test_a_mistyped_unit_drains_no_server(self, user):
        output = user.type(f"! {PLAY}drain -e drain_server=r1 -e 'drain_reload=ngin*'")
        assert "this host has no unit 'ngin*'" in output, output
        assert self.list_drained(user) == [[], []]


class TestProxyPair:
    @pytest.fixture(scope="class")
    @classmethod
    def user(cls, tmp_path_factory):
        hosts = tuple(replace(host, kernel="new") for host in PAIR.hosts)  # Debian's has no ingress hook
        description = {"track": {"unit": "haproxy", "port": 80, "path": "/health"}}
        with open_site(tmp_path_factory.mktemp("pair"), hosts, "/usr/sbin/haproxy", description) as user:
            files = {
                "/etc/haproxy.cfg": HAPROXY.format(find_advice("HAProxy")),
                PROXY_UNIT_FILE: PROXY_UNIT + RELOAD.format("USR2"),
            }
            for name in user.cluster.hosts:
                write(user.cluster, name, files)
                user.cluster.ssh(name, "systemctl add-wants multi-user.target haproxy; systemctl start haproxy")
            user.type(f"{PLAY}site")
            yield user

    def test_both_hosts_are_rebooted_before_the_deadline(self, user):
        boots = read_boots(user.cluster)
        with failing_no_request(user):
            output = play_with_reboots(user, f"{PLAY}maintain -e maintain_reboot=true -e drain_reload=haproxy")
        assert boots.isdisjoint(read_boots(user.cluster))
        assert "has reset" not in output

    def test_a_second_play_is_refused_until_the_controller_of_the_first_dies(self, user):
        def read_locks():
            command = "cat /run/lvs-cluster/play.lock; true"
            return [bool(user.cluster.ssh(name, command).stdout) for name in user.cluster.hosts]

        becomes(read_locks, [False, False])
        tasks = "- ansible.builtin.command: sh -c 'touch /run/working; sleep 900'\n"
        (user.folder / "endless.yml").write_text(tasks)
        # The end of a namespace of processes is the power cut of a controller.
        controller = ["unshare", "--pid", "--kill-child", *f"{PLAY}maintain -e maintain_tasks=endless.yml".split()]
        options = {"cwd": user.folder, "env": user.environment, "stdin": subprocess.DEVNULL}
        with subprocess.Popen(user.cluster.inside(controller), **options) as first:
            try:
                becomes(read_locks, [True, True], 60)
                output = user.type(f"! {PLAY}rollback --limit d2")
            finally:
                first.kill()
        assert "another play works on the cluster of d1: process 1 of" in output, output
        assert read_locks() == [True, True]
        user.type(f"{PLAY}site")
        becomes(read_locks, [False, False])
