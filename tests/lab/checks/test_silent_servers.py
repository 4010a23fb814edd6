# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks against what Linux, a resolver and sshd make of them: rationed ICMP errors, errors on all servers, handshakes."""

from __future__ import annotations

import contextlib
import functools
import select
import socket
import subprocess

import dns.message
import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from netns import SLOWER, Host, bridge, plug

from lvs_agent.checker_process import pings_io
from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.dns import DnsCheck
from lvs_agent.checks.protocols.ping import OptionalPingCheck
from lvs_agent.checks.protocols.tcp import TcpCheck
from lvs_agent.checks.protocols.udp import UdpCheck
from lvs_agent.checks.protocols.upstream import UpstreamCheck
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.checks.upstream_io import list_lost_upstreams
from lvs_agent.ipc import messages
from lvs_agent.loop import Loop
from lvs_agent.tracker_process.child import Tracker

pytestmark = pytest.mark.netns(limit=120)

SERVER, OTHER = "10.9.0.2", "10.9.0.3"
QUICK = Schedule(0.1, 0.1, retry=0, warmup=0.0)
NXDOMAIN, REFUSED = 3, 5


class Bench:
    """The checks of this namespace, and a server. attempts: the key and the outcome of each."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack = stack
        bridge("br0")
        stack.callback(subprocess.run, ["ip", "link", "del", "br0"], check=True)
        subprocess.run(["ip", "addr", "add", "10.9.0.1/24", "dev", "br0"], check=True)
        self.server = stack.enter_context(contextlib.closing(Host("server")))
        plug(self.server, "eth0", "br0", f"{SERVER}/24")
        self.server.batch(f"addr add {OTHER}/24 dev eth0")
        self.loop = stack.enter_context(contextlib.closing(Loop()))
        self.runner = Runner(self.loop, lambda *_result: None, lambda: 0.0, merge=True)
        stack.callback(self.runner.stop)
        self.attempts = []

    def bind(self, address, port, kind=socket.SOCK_DGRAM):
        with self.server:
            sock = self.stack.enter_context(socket.socket(type=kind))
        sock.bind((address, port))
        return sock

    def resolve(self, address, make_response):
        sock = self.bind(address, 53)

        def respond(_bits):
            query, sender = sock.recvfrom(512)
            sock.sendto(make_response(query), sender)

        self.loop.watch(sock.fileno(), select.EPOLLIN, respond)

    def start(self, checks, *, known_up=None):
        self.runner.load({key: (QUICK, check) for key, check in checks.items()}, lambda _key: known_up)

    def run_until(self, condition):
        def note(key, _state, outcome):
            self.attempts.append((key, outcome))
            if condition():
                self.loop.stop()

        self.attempts.clear()
        self.runner.context.on_attempt = note
        self.loop.wake("limit", self.loop.now() + 15 * SLOWER, lambda _now: self.loop.stop())
        self.loop.run()
        assert condition(), self.attempts

    def list_up(self):
        return [key for key, state, _last in self.runner.results() if state.up]

    def list_passed(self):
        return sorted({key for key, outcome in self.attempts if outcome.ok})


@pytest.fixture
def bench():
    with contextlib.ExitStack() as stack:
        yield Bench(stack)


def respond_with(code, query):
    return query[:2] + bytes((0x81, 0x80 | code)) + query[4:]


def test_closed_ports_stay_out_and_an_opened_one_returns(bench):
    ports = range(7001, 7009)  # more than the six errors that Linux sends at once
    bench.start({port: UdpCheck(Endpoint(SERVER, port, 0.3)) for port in ports})
    bench.run_until(lambda: len(bench.attempts) >= len(ports) + 2 and not bench.list_up())
    assert bench.list_passed() == []
    bench.bind(SERVER, 7001)
    bench.run_until(bench.list_up)
    assert bench.list_passed() == [7001]


def test_a_failed_query_leaves_errors_for_a_plain_check(bench):
    bench.start({"dns": DnsCheck(Endpoint(SERVER, 53, 0.3)), "plain": UdpCheck(Endpoint(SERVER, 514, 0.3))})
    bench.run_until(lambda: len(bench.attempts) >= 9)
    assert bench.list_passed() == []


def test_a_stray_reply_is_no_silence(bench):
    bench.resolve(SERVER, lambda _query: b"what?")
    bench.start({"dns": DnsCheck(Endpoint(SERVER, 53, 1.0))})
    bench.run_until(lambda: bench.attempts)
    ((_key, outcome),) = bench.attempts
    assert (outcome.kind, outcome.text) == (FailureKind.BAD_RESPONSE, "a reply of 5 bytes does not answer the request")


def start_resolvers(bench, codes, *, known_up=None):
    for address in codes:
        bench.resolve(address, lambda query, address=address: respond_with(codes[address], query))
    checks = {address: UpstreamCheck(Endpoint(address, 53), ("example.com",), "dns") for address in codes}
    bench.start(checks, known_up=known_up)


def test_a_resolver_is_out_only_while_another_one_answers(bench):
    codes = {SERVER: REFUSED, OTHER: REFUSED}
    start_resolvers(bench, codes)
    bench.run_until(lambda: len(bench.attempts) >= 6)
    assert all(outcome.ok for _key, outcome in bench.attempts)
    codes[OTHER] = NXDOMAIN
    bench.run_until(lambda: bench.list_up() == [OTHER])
    codes[OTHER] = REFUSED
    bench.run_until(lambda: bench.list_up() == [SERVER, OTHER])


@pytest.mark.parametrize(
    ("working", "cut_off"),
    [
        pytest.param({"com", "example.com", "lan"}, {"lan"}, id="a local domain"),
        pytest.param({"com", "example.com", "lan"}, {"example.com", "lan"}, id="cached NSEC records"),
        pytest.param({"example.com", "lan"}, {"lan"}, id="a filter"),
        pytest.param({"lan"}, set(), id="an upstream without the Internet"),
    ],
)
def test_a_resolver_is_judged_by_the_most_telling_domain_that_any_answers(bench, working, cut_off):
    domains = {SERVER: working, OTHER: working}

    def respond(address, query):
        domain = dns.message.from_wire(query).question[0].name.parent().to_text(omit_final_dot=True)
        return respond_with(NXDOMAIN if domain in domains[address] else REFUSED, query)

    for address in domains:
        bench.resolve(address, functools.partial(respond, address))
    bench.start({one: UpstreamCheck(Endpoint(one, 53), ("com", "example.com", "lan"), "dns") for one in domains})
    bench.run_until(lambda: len(bench.attempts) >= 6)
    assert all(outcome.ok for _key, outcome in bench.attempts)
    domains[SERVER] = cut_off
    bench.run_until(lambda: bench.list_up() == [OTHER])
    domains[SERVER] = working
    bench.run_until(lambda: bench.list_up() == [SERVER, OTHER])


def test_one_failed_query_of_the_working_resolver_does_not_let_the_other_back(bench):
    single_failure = []
    bench.resolve(SERVER, lambda query: respond_with(REFUSED, query))
    bench.resolve(OTHER, lambda query: respond_with(single_failure.pop() if single_failure else NXDOMAIN, query))
    bench.start({address: UpstreamCheck(Endpoint(address, 53), ("example.com",), "dns") for address in (SERVER, OTHER)})
    bench.run_until(lambda: bench.list_up() == [OTHER])
    bench.attempts.clear()
    single_failure.append(REFUSED)
    bench.run_until(lambda: len(bench.attempts) >= 8)
    assert not single_failure
    assert set(bench.list_passed()) == {OTHER}


def test_an_upstream_is_lost_only_if_a_server_has_had_one(bench):
    codes = {SERVER: REFUSED, OTHER: REFUSED}
    start_resolvers(bench, codes)
    bench.run_until(lambda: len(bench.attempts) >= 6)
    assert list_lost_upstreams(bench.runner.context) == []
    codes[OTHER] = NXDOMAIN
    bench.run_until(lambda: bench.list_up() == [OTHER])
    assert list_lost_upstreams(bench.runner.context) == []
    codes[OTHER] = REFUSED
    bench.run_until(lambda: list_lost_upstreams(bench.runner.context) == ["dns"])
    codes[SERVER] = NXDOMAIN
    bench.run_until(lambda: not list_lost_upstreams(bench.runner.context))


def test_a_new_process_does_not_let_a_failed_resolver_back(bench):
    start_resolvers(bench, {SERVER: REFUSED, OTHER: NXDOMAIN}, known_up=False)
    bench.run_until(lambda: SERVER in dict(bench.attempts))
    assert bench.list_passed() == [OTHER]


def test_the_application_never_sees_a_half_open_check(bench):
    listener = bench.bind(SERVER, 22, socket.SOCK_STREAM)
    listener.listen()
    bench.start({port: TcpCheck(Endpoint(SERVER, port), half_open=True) for port in (22, 23)})
    bench.run_until(lambda: len(bench.attempts) >= 6)
    assert bench.list_up() == [22]
    assert select.select([listener], [], [], 0)[0] == []


TRACKED = """vrrp_track_check dns {{
  interval 0.05
  {yielding}
  UPSTREAM_CHECK {{
    connect_ip {address}
    connect_port 53
    name example.com
    delay_loop 0.06
  }}
}}
vrrp_instance V {{
  interface br0
  virtual_router_id 5
  virtual_ipaddress {{
    10.9.0.9
  }}
  track_check {{
    dns
  }}
}}
"""


@pytest.mark.parametrize(
    ("yielding", "codes", "verdicts"),
    [
        ("yield_on_failure", [NXDOMAIN, REFUSED, REFUSED, NXDOMAIN], [True, False, True]),
        ("yield_on_failure", [NXDOMAIN, REFUSED, NXDOMAIN], [True]),
        ("yield_on_failure", [REFUSED] * 4, [True]),
        ("", [NXDOMAIN, REFUSED, REFUSED, REFUSED], [True]),
    ],
    ids=["lost", "one lost query", "never had one", "a failure would leave no master"],
)
def test_a_tracked_resolver_fails_when_it_has_lost_its_upstream(bench, yielding, codes, verdicts):
    left, seen = [*codes, NXDOMAIN], []
    bench.resolve(SERVER, lambda query: respond_with(left.pop(0), query))

    def receive(message):
        if isinstance(message, messages.States) and message.states:
            seen.append(message.states["dns"] == "up")

    tracker = Tracker(bench.loop, receive, {})
    tracker.configure(conf.read(TRACKED.format(yielding=yielding, address=SERVER), "f").document)
    assert bench.loop.run_until(lambda: not left, 15 * SLOWER)
    tracker.configure(conf.read("", "f").document)
    assert seen == verdicts


def test_only_a_host_that_has_answered_fails_an_optional_ping_also_after_a_restart(bench, tmp_path):
    def drop_pings(address):
        with bench.server:
            rules = f"table ip t {{ chain c {{ type filter hook input priority 0; ip daddr {address} drop; }}; }}"
            subprocess.run(["nft", rules], check=True)

    checks = {address: OptionalPingCheck(Endpoint(address, 0, 0.3 * SLOWER)) for address in (SERVER, OTHER)}
    drop_pings(OTHER)
    file = pings_io.open_file(tmp_path, bench.runner.context)
    bench.start(checks, known_up=False)
    bench.run_until(lambda: file.read() and bench.list_up() == [SERVER, OTHER])
    drop_pings(SERVER)
    bench.run_until(lambda: bench.list_up() == [OTHER])
    bench.runner.stop()
    bench.runner = Runner(bench.loop, lambda *_result: None, lambda: 0.0)
    bench.stack.callback(bench.runner.stop)
    pings_io.open_file(tmp_path, bench.runner.context)
    bench.start(checks)
    bench.run_until(lambda: len(bench.attempts) >= 4)
    assert bench.list_passed() == [OTHER]
