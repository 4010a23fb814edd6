# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is told of changes to those who tell others, and the notifications made of it: keepalived 2.2.7's."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.checker_process import snmp_events
from lvs_agent.ipc.events import AdvertRefused, GroupMoved, InstanceMoved, QuorumMoved, ServerMoved
from lvs_agent.plan import checks
from lvs_agent.plan.monitoring import SnmpSettings, snmp_settings
from lvs_agent.pool import state as pool_state
from lvs_agent.snmp.agentx import Kind
from lvs_agent.snmp_process import notifications
from lvs_agent.snmp_process.snapshot import KEEPALIVED, Link, Snapshot
from lvs_agent.vrrp.packet import Discard
from lvs_agent.vrrp_process.reasons import PERIOD, Reasons

FILE = """
global_defs {
    router_id here
    enable_traps
    enable_snmp_vrrp
}
vrrp_instance A {
    interface eth0
    state MASTER
    virtual_router_id 51
    virtual_ipaddress {
        10.0.0.80
    }
}
vrrp_instance B {
    interface eth0
    virtual_router_id 52
    virtual_ipaddress {
        fe80::1
    }
}
virtual_server 10.0.0.80 80 {
    protocol TCP
    quorum 2
    real_server 10.0.0.1 80 {
        alpha
        TCP_CHECK {
        }
    }
    real_server 10.0.0.2 80 {
        TCP_CHECK {
        }
    }
    real_server 10.0.0.3 80 {
        TCP_CHECK {
        }
    }
}
"""
DOCUMENT = read(FILE, "k.conf").document
SERVICES = checks.plan(DOCUMENT).services
(SERVICE,) = SERVICES.values()
ONE, TWO, THREE = SERVICE.real_servers
WORLD = Snapshot(DOCUMENT, {}, {"eth0": Link(4, b"")}, SERVICES)
ALL = SnmpSettings(vrrp=True, checker=True, rfcv2=True, rfcv3=True, traps=True)


def traps_of(what: Any, parts: SnmpSettings = ALL) -> list[list[tuple]]:
    """Kind of notification below its MIB, then names below K or mib-2 and values."""
    rows = []
    for first, *rest in notifications.for_event(what, WORLD, parts):
        assert first.kind is Kind.NAME
        rows.append([first.value[-4:], *((each.name[-5:], each.value) for each in rest)])
    return rows


def test_changes_have_the_number_of_servers_between_them() -> None:
    """keepalived tells of two servers that fail at once with 1 and 0 left, then of the quorum."""
    pool = SERVICE.pool
    before, _effects = pool_state.initial_state(pool, {})
    down = [pool_state.Verdict(key, check, up=False) for key in (TWO, THREE) for check in pool.by_key[key].checks]
    after, effects = pool_state.step(pool, before, down)
    changes = snmp_events.changes(SERVICE, after, effects)
    assert [each for each in changes if isinstance(each, ServerMoved)] == [
        ServerMoved(SERVICE.name, TWO, up=False, servers_up=2, servers=3),
        ServerMoved(SERVICE.name, THREE, up=False, servers_up=1, servers=3),
    ]
    (quorum,) = (each for each in changes if isinstance(each, QuorumMoved))
    assert (quorum.up, quorum.servers_up) == (False, 1)


def test_the_end_is_told_of_every_server_that_was_up_and_of_the_quorum() -> None:
    state, _effects = pool_state.initial_state(SERVICE.pool, {})
    *servers, quorum = snmp_events.stop(SERVICE, state)
    assert [(each.server, each.servers_up) for each in servers] == [(ONE, 2), (TWO, 1), (THREE, 0)]
    assert quorum == QuorumMoved(SERVICE.name, up=False, servers_up=0, servers=3, stopping=True)


def test_a_virtual_router() -> None:
    keepalived, rfcv2, rfcv3 = traps_of(InstanceMoved("A", "MASTER", b"\x0a\0\0\1", "preempted"))
    assert keepalived[0] == (2, 10, 0, 2)
    assert [value for _name, value in keepalived[1:]] == [b"A", 2, 2, b"here"]
    assert rfcv2 == [(1, 68, 0, 1), ((3, 1, 7, 4, 51), b"\x0a\0\0\1")]
    assert rfcv3 == [(1, 207, 0, 1), ((1, 3, 4, 51, 1), b"\x0a\0\0\1"), ((1, 2, 4, 51, 1), 2)]


@pytest.mark.parametrize(("state", "number"), [("BACKUP", 1), ("FAULT", 3), ("STOP", 5), ("DELETED", 6)])
def test_other_states_are_told_by_keepalived_s_notification_alone(state: str, number: int) -> None:
    (only,) = traps_of(InstanceMoved("A", state))
    assert only[2][1] == number


def test_ipv6_is_none_of_rfc_2787() -> None:
    assert [each[0] for each in traps_of(InstanceMoved("B", "MASTER", bytes(16)))] == [(2, 10, 0, 2), (1, 207, 0, 1)]


def test_a_sync_group() -> None:
    assert [value for _name, value in traps_of(GroupMoved("G", "FAULT"))[0][1:]] == [b"G", 3, b"here"]


@pytest.mark.parametrize(
    ("cause", "wanted_first"),
    [("auth_data", (1, 68, 0, 2)), ("checksum", (1, 207, 0, 2)), ("interval", None)],
)
def test_a_refused_advert(cause: str, wanted_first: Any) -> None:
    rows = traps_of(AdvertRefused("A", cause, b"\x0a\0\0\2"))
    assert [each[0] for each in rows] == ([wanted_first] if wanted_first else [])


def test_a_server_and_a_quorum() -> None:
    (server,) = traps_of(ServerMoved(SERVICE.name, TWO, up=False, servers_up=2, servers=3))
    assert server[0] == (3, 5, 0, 1)
    values = [value for _name, value in server[1:]]
    assert values == [1, b"\x0a\0\0\2", 80, 2, 2, 1, b"\x0a\0\0\x50", 80, 1, 2, 3, b"here"]
    (quorum,) = traps_of(QuorumMoved(SERVICE.name, up=False, servers_up=0, servers=3, stopping=True))
    assert quorum[0] == (3, 5, 0, 2)
    assert [value for _name, value in quorum[1:]] == [2, 1, b"\x0a\0\0\x50", 80, 1, 3, 2, 0, 3, b"here"]


def test_parts_that_are_not_wanted_tell_nothing() -> None:
    nothing = SnmpSettings(traps=True)
    for what in (InstanceMoved("A", "MASTER"), GroupMoved("G", "MASTER"), ServerMoved(SERVICE.name, ONE, True, 1, 3)):
        assert traps_of(what, nothing) == []


def test_what_a_file_and_the_command_line_ask_for() -> None:
    assert snmp_settings(DOCUMENT) == SnmpSettings(vrrp=True, traps=True)
    assert snmp_settings(DOCUMENT, option=True, socket="/s") == ALL._replace(socket="/s")
    assert not snmp_settings(read("global_defs {\n enable_traps\n}\n", "k.conf").document).any_enabled
    assert KEEPALIVED[-2:] == (100, 5)


@pytest.mark.parametrize(
    ("heard", "own", "reason"),
    [((), 100, "no response"), ((), 255, "preempted"), ((150,), 100, "no response"), ((50,), 100, "preempted")]
    + [((150, 0), 100, "priority")],
)
def test_why_it_became_master(heard: tuple, own: int, reason: str) -> None:
    reasons = Reasons(lambda _message: None)
    for priority in heard:
        reasons.record_advert(priority)
    assert reasons.became_master(own) == reason == reasons.master


def test_a_flood_of_wrong_packets_is_told_now_and_then() -> None:
    events: list[Any] = []
    reasons = Reasons(events.append)
    for number in range(100):
        reasons.refused("A", Discard.CHECKSUM, b"", number * PERIOD / 10)
    reasons.refused("A", Discard.OWN, b"", 1e9)
    assert 9 <= len(events) <= 11
    assert reasons.protocol_error == "checksum"
