# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is drained, what the floor refuses, what a maintenance file names, and the process that keeps it all."""

from __future__ import annotations

import json
from dataclasses import replace
from socket import AF_INET
from types import SimpleNamespace

import pytest
from scenarios.directors.processes import LoneLoop

from lvs_agent.checker_process import drain_file
from lvs_agent.checker_process.drains import Drains
from lvs_agent.control import requests
from lvs_agent.ipvs.table import F_SCHED1, Destination, Entry, Forward, Service, ServiceKey
from lvs_agent.network import parse_server
from lvs_agent.pool import drain, state
from lvs_agent.pool.drain import Drain, DrainCandidate

ONE, SIX = Drain("192.0.2.1", 80), Drain("2001:db8::1", None, 5.0, 50.0)


@pytest.mark.parametrize(
    ("address", "port", "now", "out"),
    [
        ("192.0.2.1", 80, 9.0, False),
        ("192.0.2.1", 81, 9.0, None),
        ("192.0.2.2", 80, 9.0, None),
        ("2001:db8::1", 443, 49.9, False),
        ("2001:db8::1", 443, 50.0, True),
    ],
)
def test_out(address, port, now, out) -> None:
    assert drain.is_expired((ONE, SIX), address, port, now) is out


def test_journal() -> None:
    drains = drain.add_drain((ONE, SIX), Drain("192.0.2.1", 80, 7.0, 9.0))
    assert drains == (SIX, Drain("192.0.2.1", 80, 7.0, 9.0))
    assert drain.load(json.loads(json.dumps(drain.dump(drains)))) == drains
    assert [each.text for each in (ONE, SIX, Drain("2001:db8::1", 1))] == [
        "192.0.2.1:80",
        "2001:db8::1",
        "[2001:db8::1]:1",
    ]


@pytest.mark.parametrize("rows", [5, [5], [{}], [{"address": "x", "port": 1, "since": 1, "deadline": None}], {"a": 1}])
def test_a_broken_journal_is_said(rows) -> None:
    with pytest.raises(ValueError):
        drain.load(rows)


SEATS = (
    DrainCandidate("VS", "192.0.2.1", 80, serving=True),
    DrainCandidate("VS", "192.0.2.2", 80, serving=True),
    DrainCandidate("W", "192.0.2.1", 81, serving=True),
)


@pytest.mark.parametrize(
    ("new", "floor", "refusal"),
    [
        (Drain("192.0.2.1", 80), 1, ""),
        (Drain("192.0.2.1", 80), 2, "VS would keep 1 of its servers: fewer than the floor of 2"),
        (Drain("192.0.2.1"), 1, "W would keep 0 of its servers: fewer than the floor of 1"),
        (Drain("192.0.2.1"), 0, ""),
        (Drain("192.0.2.9"), 0, "no virtual_server has a real_server 192.0.2.9"),
    ],
)
def test_floor(new, floor, refusal) -> None:
    assert drain.find_refusal(SEATS, new, floor) == refusal


def test_who_takes_nothing_may_always_be_drained() -> None:
    pool_entries = (
        DrainCandidate("VS", "192.0.2.1", 80, serving=False),
        DrainCandidate("VS", "192.0.2.2", 80, serving=False),
    )
    assert drain.find_refusal(pool_entries, ONE, 1) == ""


def test_under_dh_it_is_said_first_that_clients_would_be_refused() -> None:
    pool_entries = tuple(
        DrainCandidate("VS", f"192.0.2.{number}", 80, serving=True, pins_clients=True) for number in (1, 2, 3)
    )
    assert "dh gives the clients of this server no other one" in drain.find_refusal(pool_entries, ONE, 1)
    assert drain.find_refusal(pool_entries, ONE, 0) == ""


@pytest.mark.parametrize(
    ("scheduler", "server", "flags"),
    [("sh", "192.0.2.1", F_SCHED1), ("mh", "192.0.2.1", F_SCHED1), ("wlc", "192.0.2.1", 0), ("sh", "192.0.2.9", 0)],
)
def test_the_clients_of_a_drained_server_get_another(tmp_path, scheduler, server, flags) -> None:
    """Under sh and mh a server without weight keeps its clients, who are refused, unless the service may fall back."""
    service = Service(ServiceKey(AF_INET, 6, "198.51.100.1", 80), scheduler)
    entry = Entry(service, tuple(Destination(f"192.0.2.{number}", 80, Forward.DR, 1) for number in (1, 2)))
    drains = Drains(LoneLoop(), lambda: 100.0, lambda _back: None)
    drains.drains = (Drain(server),)
    (result,) = drains.apply([entry])
    assert result.service == replace(service, flags=flags)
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
    assert drain.is_in_maintenance(frozenset({name}), hosts, "192.0.2.1", 80) is out


def test_hosts(tmp_path) -> None:
    (tmp_path / "hosts").write_text("# x\n192.0.2.1 a.example a # b\nfe80::0:1 six\nnonsense y\n\n")
    assert drain_file.hosts(str(tmp_path / "hosts")) == {"192.0.2.1": ["a.example", "a"], "fe80::1": ["six"]}
    assert drain_file.hosts(str(tmp_path / "none")) == {}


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


def pool():
    servers = {f"192.0.2.{n}": SimpleNamespace(address=f"192.0.2.{n}", port=80) for n in (1, 2)}
    service = SimpleNamespace(
        pool=state.Pool(tuple(state.Server(key) for key in servers)),
        real_servers=servers,
        destinations=servers,
        services=(),
    )
    return {"VS": service}, {"VS": state.initial_state(service.pool, {})[0]}


@pytest.mark.parametrize(("inactive", "unread"), [(4, 39_999), (20_000, 50_000)])
def test_a_long_list_of_connections_is_not_read_to_its_end(inactive, unread) -> None:
    drains = Drains(LoneLoop(), lambda: 100.0, lambda _back: None)
    drains.drains = (ONE,)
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


def test_asked_kept_and_found_again(tmp_path) -> None:
    path, loop, changes = str(tmp_path / "lib" / "drains.json"), LoneLoop(), []
    drains = Drains(loop, lambda: 100.0, changes.append)
    drains.open(path)
    services, states = pool()
    assert drains.handle_request(("drain", "192.0.2.1", 80, 30.0, 1), services, states)["ok"]
    assert (loop.deadlines["deadline"], [back("192.0.2.1", 80) for back in changes]) == (30.0, [False])
    # the journal is there before anything else; the second server is the last
    backs = []
    again = Drains(LoneLoop(), lambda: 110.0, backs.append)
    again.open(path)
    assert again.drains == (Drain("192.0.2.1", 80, 100.0, 130.0),)
    assert "VS would keep 0" in again.handle_request(("drain", "192.0.2.2", None, None, 1), services, states)["error"]
    row = again.status()[0]
    assert (row["server"], row["seconds_left"], row["connections"]) == ("192.0.2.1:80", 20.0, None)
    left = [SimpleNamespace(client="c", client_port=n, destination="192.0.2.1", destination_port=80) for n in (0, 1, 2)]
    assert (again.status(left)[0]["connections"], again.status(left)[0]["clients"]) == (2, 1)
    assert again.handle_request(("undrain", "192.0.2.1", 80, None, 1), services, states) == {
        "ok": True,
        "changed": True,
    }
    assert [[back(f"192.0.2.{n}", port) for n, port in ((1, 80), (1, 81), (2, 80))] for back in backs] == [
        [True, False, False]
    ]
    assert again.handle_request(("undrain", "192.0.2.1", 80, None, 1), services, states) == {
        "ok": True,
        "changed": False,
    }
    assert json.loads((tmp_path / "lib" / "drains.json").read_text()) == []


def test_who_is_still_out_is_not_back(tmp_path) -> None:
    backs = []
    drains = Drains(LoneLoop(), lambda: 100.0, backs.append)
    drains.open(str(tmp_path / "drains.json"))
    for kind, server in (("drain", "192.0.2.1"), ("drain", "192.0.2.2"), ("undrain", "192.0.2.2")):
        assert drains.handle_request((kind, server, None, None, 0), *pool())["ok"]
    assert [[back(f"192.0.2.{n}", 80) for n in (1, 2)] for back in backs] == [[False] * 2, [False] * 2, [False, True]]


def test_a_journal_that_cannot_be_written_drains_nothing(tmp_path) -> None:
    (tmp_path / "file").write_text("")
    drains = Drains(LoneLoop(), lambda: 100.0, lambda _back: None)
    drains.open(str(tmp_path / "file" / "drains.json"))
    services, states = pool()
    answer = drains.handle_request(("drain", "192.0.2.1", None, None, 1), services, states)
    assert not answer["ok"]
    assert "cannot be written" in answer["error"]
    assert drains.drains == ()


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
    member, mark = ServiceKey(AF_INET, 6, "198.51.100.1", 80), ServiceKey(AF_INET, fwmark=1000)
    drains = Drains(LoneLoop(), lambda: 100.0, lambda _back: None)
    drains.drains = (Drain("192.0.2.1", port),)
    (result,) = drains.apply(
        [Entry(Service(mark, "rr"), (Destination("192.0.2.1", 0, Forward.DR, 1),))], [member, mark]
    )
    assert result.destinations[0].weight == weight
