# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server that no packet reaches is down. An error of the director itself gives no verdict."""

from __future__ import annotations

import socket
import subprocess

import pytest
from netns import Host, bridge, plug

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.ping import PingCheck
from lvs_agent.checks.protocols.tcp import TcpCheck
from lvs_agent.checks.protocols.udp import UdpCheck
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.loop import Loop

pytestmark = pytest.mark.netns(limit=60)


def run_ip(*commands):
    for command in commands:
        subprocess.run(["ip", *command.split()], check=True)


@pytest.fixture(scope="module", autouse=True)
def network():
    """The test is the director on `near`; a router leads to `far`."""
    router = Host("router")
    bridge("near")
    bridge("far")
    plug(router, "eth0", "near", "10.1.0.2/24")
    plug(router, "eth1", "far", "10.2.0.2/24")
    router.sysctl(**{"net/ipv4/ip_forward": 1})
    run_ip("link set lo up", "addr add 10.1.0.1/24 dev near", "addr add fd01::1/64 dev near nodad")
    run_ip("route add 10.2.0.0/24 via 10.1.0.2")
    yield
    router.close()


def attempt(checks):
    """Run each check once. Return the attempts, with None for one that gave no verdict."""
    loop = Loop()
    runner = Runner(loop, lambda *_result: None, float)
    once = Schedule(delay_loop=3600.0, warmup=0.0, retry=0)
    runner.load({check: (once, check) for check in checks}, lambda _key: True)
    assert loop.run_until(lambda: runner.context.runs + len(runner.context.failing) == len(checks), 30)
    attempts = [last for _key, _state, last in runner.results()]
    runner.stop()
    loop.close()
    return attempts


@pytest.mark.parametrize("kind", ["blackhole", "prohibit", "unreachable", "throw"])
@pytest.mark.parametrize(("server", "vip"), [("10.9.0.1", "10.1.0.1"), ("fd09::1", "fd01::1")])
def test_a_route_that_rejects_packets_fails_the_check(kind, server, vip):
    run_ip(f"route replace {kind} {server}")
    endpoints = (Endpoint(server, 80), Endpoint(vip, 80, fwmark=9, toward=server))
    attempts = attempt([check(endpoint) for check in (TcpCheck, UdpCheck, PingCheck) for endpoint in endpoints])
    assert [last and last.outcome.ok for last in attempts] == [False] * 6


@pytest.mark.parametrize(
    ("selector", "options"),
    [("fwmark 7", {"fwmark": 7}), ("from 10.1.0.1", {"bindto": "10.1.0.1"})],
)
def test_a_rule_that_rejects_packets_fails_the_check(selector, options):
    run_ip(f"rule add {selector} to 10.2.0.2 blackhole")
    (last,) = attempt([TcpCheck(Endpoint("10.2.0.2", 80, **options))])
    run_ip(f"rule del {selector} to 10.2.0.2 blackhole")
    assert last.outcome[:2] == (False, "the route to the server is a blackhole")


@pytest.mark.parametrize("options", [{"bindto": "10.7.7.7"}, {"bindto": "127.0.0.1"}, {"bind_if": "absent"}])
def test_a_wrong_source_gives_no_verdict(options):
    assert attempt([check(Endpoint("10.1.0.2", 80, **options)) for check in (TcpCheck, UdpCheck)]) == [None, None]


def test_udp_check_tells_a_host_that_is_off_from_a_silent_one():
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind(("10.1.0.1", 53))
        addresses = ("10.1.0.1", "10.1.0.99", "fd01::99", "10.2.0.99")
        silent, *off = attempt([UdpCheck(Endpoint(address, 53, 0.1)) for address in addresses])
    assert [last.outcome.ok for last in (silent, *off)] == [True, False, False, False]
    assert silent.at < min(last.at for last in off)
