# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two linked directors probe in virtual time. Only requests, tables, firewall and threads are replaced.

Long because all tests need the same replacements.
"""

from __future__ import annotations

import itertools
import json
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import SOURCE_PORTS, Outcome, summarize
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.health import ruleset_iptables
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_status_rows
from scenarios.directors.processes import LoneLoop

from lvs_agent.ipvs.connections import MAX_QUICK_LINES, Connection
from lvs_agent.ipvs.table import Destination, Entry, Forward, Service
from lvs_agent.measure import clients, host_io
from lvs_agent.measure.messages import MAX_PROBES, MAX_ROWS, Probing
from lvs_agent.measure.plan import plan_probes
from lvs_agent.memory import Memory
from lvs_agent.peers.ability import Health
from lvs_agent.peers.returning import Peer
from lvs_agent.peers.session import LONGEST
from lvs_agent.peers_process import probes, wire

VIP, R1, R2 = "192.0.2.80", "192.0.2.11", "192.0.2.12"
WEB = f"TCP {VIP}:80"
SERVED, LOST = Outcome("served"), Outcome("timeout", "no response", kind=FailureKind.UNREACHABLE)
UNAVAILABLE = Outcome("bad-response", "HTTP status 503", status=503)
ALARM, QUIET = [["not-served"]] * 2, [[], []]
ONLY_CLIENTS = f"-A INPUT ! -s 198.51.100.0/24 -d {VIP}/32 -j DROP"


def read(settings="", check="TCP_CHECK {;}", ports=(80,), vip=VIP, method="DR", server_port=None):
    text = f"global_defs {{;{settings};}};vrrp_instance V {{;interface eth0;virtual_router_id 1;"
    text += f"virtual_ipaddress {{;{VIP};}};}};"
    for port in ports:
        servers = "".join(f"real_server {address} {server_port or port} {{;{check};}};" for address in (R1, R2))
        text += f"virtual_server {vip} {port} {{;protocol TCP;lvs_method {method};{servers}}};"
    return conf.read(text.replace(";", "\n"), "k.conf").document


def connect(port, server, state):
    return Connection("TCP", "198.51.100.1", port, VIP, 80, server, 80, state, 60)


def is_direct(target):
    return len(target["servers"]) == 1 or target["address"] != VIP


class Pair:
    """clients: the state of new connections, by server. sent, sent_directly: the batches of targets."""

    def __init__(self):
        self.loop, self.master, self.is_linked = LoneLoop(), "d1", True
        self.outcome, self.rule, self.persistence, self.clients, self.probed_server = SERVED, "", 0, {}, ""
        self.servers = [Destination(address, 80, Forward.DR, 1) for address in (R1, R2)]
        self.sent, self.sent_directly, self.streams, self.directors = [], [], {}, {}
        self.scheduler, self.direct_outcomes, self.round_time = "rr", {}, 5
        self._numbers = itertools.count(1)

    def start(self, **options):
        for name, other in (("d1", "d2"), ("d2", "d1")):
            self._add(name, other)
            self.directors[name].configure(read(**options))
        self.elect("d1")
        return self

    def _add(self, name, other):
        def send(body):
            assert len(body) < LONGEST
            self.later(0.01, lambda: self.streams[other].on_message(name, None, wire.decode(body)))

        stream = SimpleNamespace(send=send)
        self.streams[name] = SimpleNamespace(
            on_message=None, find_stream=lambda _name: stream if self.is_linked else None
        )
        cluster = SimpleNamespace(
            peers={other: Peer()},
            find_answering=lambda _now: [other] * self.is_linked,
            find_serving=lambda _now: [self.master] * self.is_linked,
        )
        self.directors[name] = probes.Probes(self.loop, cluster, self.streams[name], Memory())

    def elect(self, master, others="BACKUP"):
        self.master = master
        for name, director in self.directors.items():
            director.on_states({"V": "MASTER" if name == master else others})

    def later(self, seconds, function):
        self.loop.wake(object(), self.loop.now() + seconds, lambda _now: function())

    def run(self, work, done):
        """As a Worker. Lost requests take `round_time`."""
        batches, result = len(self.sent), work()
        self.later(self.round_time if len(self.sent) > batches and self.outcome is LOST else 0.1, lambda: done(result))

    def measure(self, targets, *_options):
        batches = self.sent_directly if is_direct(targets[0]) else self.sent
        batches.append(targets)
        return [summarize(one, "192.0.2.2/24", [self.respond(one) for _ in range(one["count"])]) for one in targets]

    def respond(self, target):
        if not is_direct(target):
            return self.outcome
        (server,) = target["servers"] or [target["address"]]
        outcome = self.direct_outcomes.get(server, SERVED)
        if target["request"]["kind"] == "handshake" and outcome.status:
            return SERVED
        return outcome

    def read_table(self, keys):
        return {key: Entry(Service(key, self.scheduler, timeout=self.persistence), tuple(self.servers)) for key in keys}

    def read_firewall(self):
        return ruleset_iptables.parse(f"*filter\n:INPUT ACCEPT [0:0]\n{self.rule}\nCOMMIT\n", 4, "")

    def sample(self, _keys):
        rows = [connect(next(self._numbers), *client) for client in self.clients.items() for _ in range(5)]
        for server in self.probed_server.split():
            rows += [connect(SOURCE_PORTS[next(self._numbers)], server, "CLOSE") for _ in range(5)]
        return rows

    def use(self, method):
        self.servers = [replace(server, forward=method) for server in self.servers]

    def after(self, seconds):
        self.loop.advance(seconds)
        return [[problem.code for problem in director.list_problems()] for director in self.directors.values()]

    def stays(self, expected, seconds=400):
        return all(self.after(1) == expected for _second in range(seconds))


@pytest.fixture
def pair(monkeypatch):
    pair = Pair()
    monkeypatch.setattr(probes, "Worker", lambda _loop: pair)
    monkeypatch.setattr(host_io.rounds_io, "measure", pair.measure)
    monkeypatch.setattr(host_io, "_read_table", pair.read_table)
    monkeypatch.setattr(host_io, "sample_connections", pair.sample)
    monkeypatch.setattr(host_io.host_io, "read_firewall", pair.read_firewall)
    monkeypatch.setattr(host_io.host_io, "read_links", lambda: {"eth0": {"addresses": ["192.0.2.1/24"]}})
    return pair


def test_a_healthy_pair_sends_two_requests_for_each_server_twice_a_minute(pair):
    assert pair.start().stays(QUIET, 300)
    assert [[target["count"] for target in batch] for batch in pair.sent] == [[2]] * 10
    assert [[target["count"] for target in batch] for batch in pair.sent_directly] == [[1, 1]] * 10
    for director in pair.directors.values():
        assert director.report() == {
            "total": 10,
            "failed": 0,
            "targets": {WEB: {"state": "served", "text": ""}},
            "pages": [],
        }


@pytest.mark.parametrize("begin", range(11, 42, 6))
@pytest.mark.parametrize("outcome", [LOST, Outcome("refused", "connection refused"), Outcome("no-master", "none")])
def test_an_outage_is_critical_on_both_within_a_minute_and_until_its_end(pair, begin, outcome):
    pair.start().after(begin)
    pair.outcome = outcome
    assert pair.after(60) == ALARM
    for director in pair.directors.values():
        director.configure(read())
    assert pair.stays(ALARM, 100)
    pair.outcome = SERVED
    assert pair.after(16) == QUIET


def test_silent_servers_of_two_services_are_one_problem(pair):
    pair.start(ports=(80, 443)).after(20)
    pair.outcome = LOST
    pair.after(60)
    (row,) = list_status_rows(pair.directors["d1"].list_problems())
    assert "(no response); it affects TCP 192.0.2.80:" in row["text"]
    assert "with DR, the server needs the VIP" in row["remedy"]


def test_both_directors_name_the_server_that_gives_errors_and_its_remedy(pair):
    pair.start(check="HTTP_GET {;url {;path /health;};}").after(20)
    pair.outcome = pair.direct_outcomes[R2] = Outcome("bad-response", "HTTP status 502", status=502)
    assert pair.after(60) == ALARM
    for director in pair.directors.values():
        (problem,) = director.list_problems()
        assert problem.cause.endswith(f"HTTP status 502 at the server {R2}")
        assert "read its log" in problem.remedy


def start_web_site(pair, path, health):
    check = f"HTTP_GET {{;url {{;path {path};virtualhost shop.example;}};}}"
    pair.start(check=check).after(20)
    pair.directors["d1"].on_health({plan_probes(read(check=check)).probes[WEB].pool_name: health})
    pair.sent_directly.clear()


@pytest.mark.parametrize("path", ["/", "/health"])
@pytest.mark.parametrize("served", [1, 3], ids=["every round fails", "every second round fails"])
def test_the_master_leaves_the_allowance_of_a_rate_limit_to_its_checks(pair, path, served):
    start_web_site(pair, path, Health.SERVES)
    outcomes = itertools.cycle([UNAVAILABLE] + [SERVED] * served)
    pair.respond = lambda _target: next(outcomes)
    assert not any("not-served" in pair.after(1)[0] for _second in range(120))
    assert pair.sent_directly == []
    pair.respond = lambda _target: SERVED
    assert pair.after(60) == QUIET
    assert pair.sent_directly


@pytest.mark.parametrize(("health", "code"), [(Health.SERVES, "probe-inconclusive"), (Health.FLAPPING, "not-served")])
def test_the_status_is_not_clean_while_all_requests_get_503(pair, health, code):
    start_web_site(pair, "/", health)
    pair.outcome = UNAVAILABLE
    assert pair.after(90)[0] == [code]


def test_the_warning_for_a_round_in_the_middle_of_a_repair_ends_soon(pair):
    start_web_site(pair, "/", Health.FLAPPING)
    pair.outcome = UNAVAILABLE
    assert pair.after(90)[0] == ["not-served"]
    pair.directors["d1"].on_health(dict.fromkeys([plan_probes(read()).probes[WEB].pool_name], Health.SERVES))
    assert any(pair.after(1)[0] == ["probe-inconclusive"] for _second in range(15))
    pair.outcome = SERVED
    assert pair.after(8) == QUIET


def test_a_lasting_outage_is_logged_again_and_its_end_also_after_a_gap(pair, caplog):
    caplog.set_level("INFO")
    pair.start().after(20)
    pair.outcome = LOST
    pair.after(700)
    pair.is_linked = False
    pair.after(100)
    pair.is_linked, pair.outcome = True, SERVED
    pair.after(100)
    assert [record.msg.name for record in caplog.records] == ["not-served", "not-served", "served-again"]


def test_a_firewall_that_drops_the_requests_is_the_remedy(pair):
    pair.start().after(20)
    pair.outcome, pair.rule = LOST, "-A INPUT -p tcp -m tcp --dport 80 -j DROP"
    assert pair.after(60) == ALARM
    remedies = {problem.remedy for director in pair.directors.values() for problem in director.list_problems()}
    assert remedies == {"open this port of the VIP in the master's firewall"}


@pytest.mark.parametrize("begin", range(20, 42, 3))
def test_a_failure_of_15_seconds_gives_no_alarm(pair, begin):
    pair.start().after(begin)
    pair.outcome = LOST
    assert pair.stays(QUIET, 15)
    pair.outcome = SERVED
    assert pair.stays(QUIET, 60)


def test_a_new_master_inherits_no_failure(pair):
    pair.start().after(20)
    pair.outcome = LOST
    assert pair.after(60) == ALARM
    pair.elect("d2")
    pair.outcome = SERVED
    assert pair.stays(QUIET)


def test_no_result_outlasts_the_link_or_the_keyword(pair):
    pair.start().after(20)
    pair.outcome = LOST
    assert pair.after(60) == ALARM
    pair.is_linked = False
    assert pair.after(100) == QUIET
    pair.is_linked = True
    assert pair.after(60) == ALARM
    pair.directors["d1"].configure(read("@lvs_agent peer_probe off"))
    assert pair.stays(QUIET)


@pytest.mark.parametrize("method", [Forward.MASQ, Forward.TUN])
@pytest.mark.parametrize("seconds_with_dr", [0, 20])
def test_a_position_that_was_never_served_says_nothing_until_clients_are_stuck(pair, method, seconds_with_dr):
    pair.start().after(seconds_with_dr)
    pair.use(method)
    pair.outcome, pair.probed_server = LOST, R1
    assert pair.stays(QUIET, 1000)
    assert len(pair.sent) < 12
    pair.clients = {R1: "SYN_RECV", R2: "ESTABLISHED"}
    assert pair.after(45) == ALARM


@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        ({"rule": ONLY_CLIENTS}, QUIET),
        ({"rule": ONLY_CLIENTS, "clients": {R1: "SYN_RECV"}}, ALARM),
        ({"rule": f"-A INPUT -d {VIP}/32 -j DROP"}, ALARM),
        ({"clients": {R1: "FIN_WAIT"}}, QUIET),
        ({"clients": {R1: "FIN_WAIT"}, "probed_server": R2}, ALARM),
        ({"clients": {R1: "FIN_WAIT"}, "outcome": Outcome("bad-response", "nonsense", status=500)}, ALARM),
        ({"clients": {R1: "ESTABLISHED"}, "outcome": Outcome("timeout", "no response after the handshake")}, ALARM),
        ({"outcome": Outcome("not-measured", "is one of the real servers")}, QUIET),
    ],
)
def test_the_master_weighs_a_failure(pair, facts, expected):
    pair.start().after(20)
    vars(pair).update({"outcome": LOST, **facts})
    assert pair.after(60) == expected
    assert pair.stays(expected)


@pytest.mark.parametrize(
    ("persistence", "first", "second", "is_probed"),
    [
        (300, {}, {}, True),
        (300, {"weight": 0}, {}, False),
        (0, {"weight": 0}, {}, True),
        (0, {"weight": 0}, {"weight": 0}, False),
        (0, {"upper": 10}, {}, False),
    ],
)
def test_no_request_holds_up_a_drain_or_takes_a_limited_connection(pair, persistence, first, second, is_probed):
    pair.persistence = persistence
    pair.servers = [replace(pair.servers[0], **first), replace(pair.servers[1], **second)]
    assert pair.start().stays(QUIET, 60)
    assert bool(pair.sent) == is_probed


@pytest.mark.parametrize("backup", ["off", "FAULT", "MASTER", "earlier"])
def test_a_director_that_takes_no_part_sends_and_causes_nothing(pair, backup):
    pair.start().outcome = LOST
    if backup == "off":
        pair.directors["d2"].configure(read("@lvs_agent peer_probe off"))
    elif backup == "earlier":
        pair.streams["d2"].on_message = lambda *_message: None
    else:
        pair.elect("d1", backup)
    assert pair.stays(QUIET)
    assert pair.sent == []


def test_requests_go_only_to_the_vips_of_the_own_file(pair):
    pair.start(vip="192.0.2.99").after(6)
    pair.streams["d2"].on_message("d1", None, Probing(counts={"TCP 192.0.2.99:80": 1, "TCP 192.0.2.7:22": 1, VIP: 999}))
    pair.after(60)
    assert {(row["address"], row["port"], row["count"]) for batch in pair.sent for row in batch} == {(VIP, 0, 1)}


def test_many_services_take_turns_and_fit_into_messages(pair):
    pair.start(ports=range(100, 300)).after(60)
    pair.outcome = Outcome("refused", "é" * 500)
    master, backup = pair.after(90)
    assert max(map(len, pair.sent)) == MAX_PROBES
    assert len(master) == 200
    assert len(backup) == MAX_ROWS


def test_an_exception_is_a_warning_and_does_not_end_the_process(pair):
    pair.outcome = None
    assert pair.start().after(20) == [[], ["probe-broken"]]
    pair.outcome = SERVED
    assert pair.after(30) == QUIET


@pytest.mark.parametrize(
    ("options", "kind"),
    [
        ({}, "handshake"),
        ({"check": ""}, "half-open"),
        ({"check": "TCP_CHECK {;connect_port 9200;}"}, "half-open"),
        ({"method": "NAT", "server_port": 3306}, "half-open"),
        ({"check": "HTTP_GET {;url {;path /;};}"}, "http"),
    ],
)
def test_a_server_gets_no_empty_connection_unless_its_checks_make_some(options, kind):
    assert plan_probes(read(**options)).probes[WEB].target["request"]["kind"] == kind


def test_connections_behind_a_cut_sample_are_not_new():
    rows = [connect(port, R1, "ESTABLISHED") for port in range(1, MAX_QUICK_LINES + 10)]
    fresh = connect(50000, R1, "SYN_RECV")
    assert clients.list_new(clients.take_sample(rows[:MAX_QUICK_LINES]), clients.take_sample([fresh, *rows[10:]])) == [
        fresh
    ]


@pytest.mark.parametrize(
    "fields",
    [7, {"counts": {WEB: 0}}, {"results": {WEB: ["timeout", "", "x", 1, 0]}}, {"verdict": {WEB: ["failed", "\x1b"]}}],
)
def test_a_malformed_message_is_refused(fields):
    with pytest.raises(ValueError, match="probing"):
        wire.decode(json.dumps({"probing": fields}).encode())


@pytest.mark.parametrize(("scheduler", "persistence"), [("rr", 50), ("sh", 0), ("mh", 0), ("wlc", 0), ("fo", 0)])
@pytest.mark.parametrize("method", [Forward.DR, Forward.TUN, Forward.MASQ])
def test_the_master_probes_the_servers_that_the_backup_never_reaches(pair, method, scheduler, persistence):
    pair.use(method)
    pair.scheduler, pair.persistence = scheduler, persistence
    assert pair.start().stays(QUIET, 60)
    pair.direct_outcomes = {R2: LOST}
    assert pair.after(60) == ALARM
    assert pair.stays(ALARM, 100)
    assert R2 in pair.directors["d2"].report()["targets"][WEB]["text"]
    pair.direct_outcomes = {}
    assert pair.after(16) == QUIET


@pytest.mark.parametrize(
    ("outcomes", "connected"),
    [({R1: LOST, R2: LOST}, ()), ({R2: Outcome("not-measured", "has the VIP")}, ()), ({R2: LOST}, (R1, R2))],
)
def test_servers_that_only_the_master_cannot_ask_give_no_alarm(pair, outcomes, connected):
    pair.persistence, pair.direct_outcomes, pair.clients = 50, outcomes, dict.fromkeys(connected, "ESTABLISHED")
    assert pair.start().stays(QUIET)


def test_requests_that_the_scheduler_leads_past_a_failing_server_do_not_end_the_failure(pair):
    pair.scheduler, pair.outcome, pair.direct_outcomes = "wlc", LOST, {R2: LOST}
    assert pair.start().after(16) == QUIET
    pair.outcome = SERVED
    assert pair.after(30) == ALARM


def test_a_failure_does_not_raise_the_requests_of_a_round(pair):
    pair.start().after(20)
    pair.outcome = LOST
    assert pair.after(120) == ALARM
    assert {target["count"] for batch in pair.sent for target in batch} == {2}


def test_a_probe_that_has_passed_counts_after_a_failover(pair):
    pair.start().after(20)
    pair.outcome = LOST
    pair.elect("d2")
    assert pair.after(60) == ALARM


@pytest.mark.parametrize("broken", [100, 117, 139])
def test_the_servers_of_a_large_pool_take_turns(pair, broken):
    pair.servers = [Destination(f"192.0.2.{number}", 80, Forward.DR, 1) for number in range(100, 140)]
    pair.direct_outcomes = {f"192.0.2.{broken}": LOST}
    assert pair.start().after(120) == ALARM
    assert max(map(len, pair.sent_directly)) == 16


def test_servers_are_asked_while_no_request_may_pass_the_table(pair):
    pair.servers = [replace(server, upper=10) for server in pair.servers]
    pair.direct_outcomes = {R2: LOST}
    assert pair.start().after(60) == ALARM


@pytest.mark.parametrize(("other", "expected"), [("FIN_WAIT", ALARM), ("SYN_RECV", QUIET)], ids=["one", "SYN flood"])
def test_a_server_that_fails_only_clients_is_found_by_their_handshakes(pair, other, expected):
    pair.start().after(20)
    pair.clients = {R1: other, R2: "SYN_RECV"}
    assert pair.after(60) == expected
    assert pair.stays(expected, 100)
    pair.clients = {}
    assert pair.after(30) == QUIET


def test_a_server_that_stalls_does_not_end_an_alarm(pair):
    pair.start().after(20)
    pair.outcome = LOST
    pair.after(60)
    pair.servers[0] = replace(pair.servers[0], upper=1)
    assert pair.stays(ALARM, 60)


def test_the_page_that_a_service_names_is_requested_between_plays():
    page = "@lvs_agent probe {;@lvs_agent path /cart;@lvs_agent }"
    text = f"virtual_server {VIP} 80 {{;protocol TCP;{page};real_server {R1} 80 {{;}};}}"
    request = plan_probes(conf.read(text.replace(";", "\n"), "k.conf").document).probes[WEB].target["request"]
    assert bytes.fromhex(request["payload"]).startswith(b"GET /cart ")
