# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is drained, what the floor refuses, what a maintenance file names, and the process that keeps it all."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.drain.last_server import (
    Candidate,
    Pool,
    advise_floor,
    find_refusal,
)
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Key, Period
from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server
from scenarios.directors.processes import LoneLoop

from lvs_agent.checker_process import maintenance_io
from lvs_agent.checker_process.drains import Drains
from lvs_agent.control import requests
from lvs_agent.ipvs.table import F_SCHED1, Destination, Forward
from lvs_agent.plan import checks as plan_checks
from lvs_agent.pool.decision import Circumstances, decide
from lvs_agent.pool.drain import DrainState

ONE, TWO, UNCUT = Key(DRAIN, "192.0.2.1", 80), Key(DRAIN, "192.0.2.2", 80), Period(0.0)


@pytest.mark.parametrize(
    ("address", "port", "now", "out"),
    [
        ("192.0.2.1", 80, 9.0, DrainState.DRAINING),
        ("192.0.2.1", 81, 9.0, DrainState.NONE),
        ("192.0.2.2", 80, 9.0, DrainState.NONE),
        ("2001:db8::1", 443, 49.9, DrainState.DRAINING),
        ("2001:db8::1", 443, 50.0, DrainState.CUT_OFF),
    ],
)
def test_out(address, port, now, out) -> None:
    drains = Drains(LoneLoop(), lambda: now, None)
    drains.load({ONE: UNCUT, Key(DRAIN, "2001:db8::1"): Period(5.0, 50.0)})
    assert drains.find_state(address, port) is out


POOLS = (Pool("VS", [Candidate(ONE), Candidate(TWO)]), Pool("W", [Candidate(ONE._replace(port=81))]))


@pytest.mark.parametrize(
    ("new", "floor", "refusal"),
    [
        (Key(DRAIN, "192.0.2.1", 80), 1, ""),
        (
            Key(DRAIN, "192.0.2.1", 80),
            2,
            f"VS would keep 1 of its servers: fewer than the floor of 2; {advise_floor(1)}",
        ),
        (Key(DRAIN, "192.0.2.1"), 1, f"W would keep 0 of its servers: fewer than the floor of 1; {advise_floor(0)}"),
        (Key(DRAIN, "192.0.2.1"), 0, ""),
    ],
)
def test_floor(new, floor, refusal) -> None:
    assert find_refusal(POOLS, (), new, floor) == refusal


@pytest.mark.parametrize(
    ("drained", "other", "is_refused"),
    [
        ("down", "down", False),
        ("up", "held", True),
        ("held", "up", False),
        ("held", "held", False),
        ("held", "down", True),
    ],
)
def test_a_held_server_counts_only_if_none_is_up(drained, other, is_refused) -> None:
    servers = [
        Candidate(key, is_up=word == "up", is_held=word == "held") for key, word in ((ONE, drained), (TWO, other))
    ]
    assert bool(find_refusal([Pool("VS", servers)], (), ONE, 1)) is is_refused


def test_under_dh_it_is_said_first_that_clients_would_be_refused() -> None:
    pools = [POOLS[0]._replace(pins_clients=True)]
    assert "dh does not send the clients of this server to another one" in find_refusal(pools, (), ONE, 1)
    assert find_refusal(pools, (), ONE, 0) == ""


def drain_last_entry(head, drain):
    """Return the last kernel service of a virtual server with two DR servers, after one drain."""
    servers = "".join(f"real_server 192.0.2.{number} 80 {{\n}}\n" for number in (1, 2))
    planned = plan_checks.plan(conf.read(f"{head}\nprotocol TCP\nlvs_method DR\n{servers}}}\n", "k.conf").document)
    (service,), (state,) = planned.services.values(), plan_checks.starting_states(planned).values()
    drains, place = Drains(LoneLoop(), lambda: 100.0, lambda _back: None), service.services[-1]
    drains.load({drain: UNCUT})
    circumstances = Circumstances(drains.find_states(service, place.key))
    return plan_checks.make_entry(service, place, decide(service.pool, state, circumstances=circumstances))


@pytest.mark.parametrize(
    ("scheduler", "server", "flags"),
    [("sh", "192.0.2.1", F_SCHED1), ("mh", "192.0.2.1", F_SCHED1), ("wlc", "192.0.2.1", 0), ("sh", "192.0.2.9", 0)],
)
def test_the_clients_of_a_drained_server_get_another(scheduler, server, flags) -> None:
    """Under sh and mh a server without weight keeps its clients, who are refused, unless the service may fall back."""
    result = drain_last_entry(f"virtual_server 198.51.100.1 80 {{\nlvs_sched {scheduler}", Key(DRAIN, server))
    assert result.service.flags == flags
    assert [each.weight for each in result.destinations] == [int(server != "192.0.2.1"), 1]


@pytest.mark.parametrize(
    ("name", "out"),
    [
        ("192.0.2.1", True),
        ("192.0.2.1:80", True),
        ("192.0.2.1:81", False),
        ("web1.example.org", True),
        ("web1.example.org:80", True),
        ("web1", True),
        ("web1:80", True),
        ("web2", False),
    ],
)
def test_maintenance(name, out) -> None:
    hosts = {"192.0.2.1": ["web1.example.org"], "192.0.2.2": ["web2"]}
    assert maintenance_io.is_in_maintenance(frozenset({name}), hosts, "192.0.2.1", 80) is out


def test_hosts(tmp_path) -> None:
    (tmp_path / "hosts").write_text("# x\n192.0.2.1 a.example a # b\nfe80::0:1 six\nnonsense y\n\n")
    assert maintenance_io.hosts(str(tmp_path / "hosts")) == {"192.0.2.1": ["a.example", "a"], "fe80::1": ["six"]}
    assert maintenance_io.hosts(str(tmp_path / "none")) == {}


@pytest.mark.parametrize(
    ("text", "server"),
    [
        ("192.0.2.1", ("192.0.2.1", None)),
        ("192.0.2.1:80", ("192.0.2.1", 80)),
        ("2001:DB8::1", ("2001:db8::1", None)),
        ("[2001:db8::1]:80", ("2001:db8::1", 80)),
        ("[2001:db8::1]", ("2001:db8::1", None)),
    ],
)
def test_server(text, server) -> None:
    assert parse_server(text) == server


@pytest.mark.parametrize(
    "request_",
    [
        {"server": "web1"},
        {"server": "192.0.2.1:0"},
        {"server": "192.0.2.1:x"},
        {"server": ""},
        {"server": 5},
        {},
        {"server": "192.0.2.1", "floor": -1},
        {"server": "192.0.2.1", "floor": True},
        {"server": "192.0.2.1", "deadline": "soon"},
        {"server": "192.0.2.1", "deadline": 0},
    ],
)
def test_nonsense(request_) -> None:
    with pytest.raises(ValueError):
        requests.CHILDREN["drain"][1]({"command": "drain", **request_})


@pytest.mark.parametrize(("inactive", "unread"), [(4, 39_999), (20_000, 50_000)])
def test_a_long_list_of_connections_is_not_read_to_its_end(inactive, unread) -> None:
    drains = Drains(LoneLoop(), lambda: 100.0, lambda _back: None)
    drains.load({ONE: UNCUT})
    listed = iter([SimpleNamespace(client="c", client_port=1, destination="192.0.2.2", destination_port=80)] * 50_000)
    servers = [
        SimpleNamespace(
            destination=Destination(f"192.0.2.{n}", 80, Forward.DR, 0), active=3, inactive=inactive, persistent=0
        )
        for n in (1, 2)
    ]
    (row,) = drains.status(listed, lambda: [SimpleNamespace(destinations=servers)])
    assert (row["connections"], row["clients"]) == (3 + inactive, None)
    assert len(list(listed)) == unread


def test_the_status_has_the_time_and_the_connections_that_are_left() -> None:
    drains = Drains(LoneLoop(), lambda: 110.0, None)
    drains.load({ONE: Period(100.0, 130.0)})
    left = [SimpleNamespace(client="c", client_port=n, destination="192.0.2.1", destination_port=80) for n in (0, 1, 2)]
    times = {"since": 100.0, "deadline": 130.0, "seconds_left": 20.0}
    assert drains.status(left) == [{"server": "192.0.2.1:80", **times, "connections": 2, "clients": 1}]


def test_who_is_still_out_is_not_back() -> None:
    backs = []
    drains = Drains(LoneLoop(), lambda: 100.0, lambda back: backs.append([back(*key[1:]) for key in (ONE, TWO)]))
    for keys in ([ONE], [ONE, TWO], [ONE]):
        drains.follow(dict.fromkeys(keys, UNCUT))
    assert backs == [[False] * 2, [False] * 2, [False, True]]


def test_maintenance_directory(tmp_path) -> None:
    loop, changes = LoneLoop(), []
    drains = Drains(loop, lambda: 100.0, changes.append)
    drains.watch(str(tmp_path / "maintenance"))
    assert drains.files == frozenset()
    (tmp_path / "maintenance").mkdir()
    (tmp_path / "maintenance" / "192.0.2.1").write_text("")
    loop.turn(1.0)
    assert (drains.files, len(changes)) == (frozenset({"192.0.2.1"}), 1)
    assert drains.status() == [{"server": "192.0.2.1", "maintenance": str(tmp_path / "maintenance")}]
    (tmp_path / "maintenance" / "192.0.2.1").unlink()
    loop.turn(2.0)
    assert [back("192.0.2.1", 80) for back in changes] == [False, True]
    drains.watch(None)
    assert (drains.files, loop.deadlines.get("maintenance")) == (frozenset(), None)


@pytest.mark.parametrize(("port", "weight"), [(80, 0), (None, 0), (25, 1)])
def test_the_drain_of_a_member_s_port_applies_to_the_mark_of_its_group(port, weight) -> None:
    group = "global_defs {\nnftables_ipvs\n}\nvirtual_server_group web {\n198.51.100.1 80\n}\n"
    result = drain_last_entry(f"{group}virtual_server group web {{", Key(DRAIN, "192.0.2.1", port or 0))
    assert result.service.key.fwmark
    assert result.destinations[0].weight == weight
