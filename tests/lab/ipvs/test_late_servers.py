# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Idle connections survive a crash although the backup has copied them before their servers passed its checks."""

from __future__ import annotations

import contextlib
import socket

import pytest
from netns import SLOWER, becomes
from plays import VIPS
from routed_site import SERVICES, Site

pytestmark = pytest.mark.uml(limit=300, mem="600M")

SETTINGS = ("lvs_sched rr;delay_loop 1;alpha", "TCP_CHECK {;connect_timeout 1;retry 0;}")
SERVERS = 2
METHODS = {vip: f"{method}, IPv{family}" for method, vips in VIPS.items() for family, vip in vips.items()}


def filter_checks(site, verb):
    for program in ("iptables-legacy", "ip6tables-legacy"):
        site.hosts["d2"].run(program, verb, "OUTPUT", "-p", "tcp", "--dport", "80", "-j", "DROP")


def filter_repairs(site, verb, chain):
    site.hosts["d2"].run("iptables-legacy", verb, chain, "-p", "udp", "--dport", "8848", "-j", "DROP")


def reports_failed_repair(site):
    return any("their repair fails" in row["text"] for row in site.read_status("d2")["problems"])


def count_servers(site, director):
    return site.hosts[director].run("ipvsadm", "-Sn").count("-a -t")


def count_copies(site):
    return site.hosts["d2"].read("/proc/thread-self/net/ip_vs_conn").count("ESTABLISHED")


def open_connection(site, vip, source):
    with site.hosts[""]:
        connection = socket.create_connection((vip, 80), 10 * SLOWER, (source, 0))
    connection.sendall(b"GET / HTTP/1.1\r\n")
    return connection


def finish_request(connection):
    try:
        connection.sendall(b"Host: lab\r\nConnection: close\r\n\r\n")
        return connection.recv(4096).startswith(b"HTTP/1.1 200")
    except OSError:
        return False


@pytest.mark.parametrize("dropping_chain", ["", "OUTPUT", "INPUT"])
def test_every_method_keeps_its_connections(dropping_chain):
    with contextlib.closing(Site(f"l{dropping_chain[:1]}")) as site, contextlib.ExitStack() as sockets:
        site.hosts["d1"].run("sysctl", "net.ipv4.vs.sync_threshold=0 0", "net.ipv4.vs.sync_refresh_period=1")
        filter_checks(site, "-A")
        site.start_pair(settings=SETTINGS)
        becomes(site.list_failing, [], 60)
        becomes(lambda: "backup" in site.hosts["d2"].run("ipvsadm", "-L", "--daemon"), True, 60)
        connections = {
            METHODS[vip]: sockets.enter_context(open_connection(site, vip, source)) for vip, source in SERVICES.values()
        }
        becomes(lambda: count_copies(site) >= len(connections), True, 30)
        assert count_servers(site, "d2") == 0
        if dropping_chain:
            filter_repairs(site, "-A", dropping_chain)
        filter_checks(site, "-D")
        becomes(lambda: count_servers(site, "d2"), SERVERS * len(SERVICES), 30)
        if dropping_chain:
            becomes(lambda: reports_failed_repair(site), True, 30)
            filter_repairs(site, "-D", dropping_chain)
            becomes(lambda: reports_failed_repair(site), False, 30)
        assert not reports_failed_repair(site)
        site.hosts["d1"].batch("link set eth0 down", "link set eth1 down")
        becomes(site.list_failing, [], 60)
        assert [name for name, connection in connections.items() if not finish_request(connection)] == []
