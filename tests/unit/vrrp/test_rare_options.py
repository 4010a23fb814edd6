# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keywords that few files use, and a repeated request: from the file to what the router does."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.vrrp import group, machine, packet, planned
from lvs_agent.vrrp.events import (
    AdvertReceived,
    Announce,
    Notice,
    Notify,
    PlannedYield,
    RemoveAddresses,
    SendAdvert,
    Startup,
    TakeOver,
    TimerExpired,
)
from lvs_agent.vrrp.packet import Advert, Datagram, Discard, Expect, ValidAdvert
from lvs_agent.vrrp.router import Router, State, create, wake_at

from .vectors import ip

OURS, PEER, VIP = ip("192.0.2.1"), ip("192.0.2.2"), ip("192.0.2.51")
T = 1000.0


def block(name: str, vrid: int, lines: str = "") -> str:
    head = f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {vrid}\n"
    return f"{head}{lines}\nvirtual_ipaddress {{\n192.0.2.{vrid}\n}}\n}}\n"


def instances(text: str):
    return plan_vrrp.plan(conf.read(text, "k.conf").document).instances


def backup(instance) -> Router:
    return machine.step(create(replace(instance.settings, source=OURS)), Startup(), T)[0]


def master(instance) -> Router:
    return machine.step(backup(instance), TakeOver(), T)[0]


@pytest.mark.parametrize(
    ("line", "late", "state"),
    [
        ("timer_expired_backup", 0.0, State.MASTER),
        ("timer_expired_backup", 1.9, State.MASTER),
        ("timer_expired_backup", 2.0, State.BACKUP),  # three intervals since the last advert
        ("timer_expired_backup", 60.0, State.BACKUP),
        ("timer_expired_backup 64", 2.7, State.MASTER),  # a router with priority 64 waits 0.75 s longer
        ("timer_expired_backup 64", 2.8, State.BACKUP),
        ("", 60.0, State.MASTER),
    ],
)
def test_a_delayed_master_steps_down_only_if_another_may_have_taken_over(line: str, late: float, state: State) -> None:
    router = master(instances(block("V", 51, f"priority 100\nnopreempt\n{line}"))["V"])
    after, effects = machine.step(router, TimerExpired(), T + 1 + late)
    assert after.state is state
    assert (SendAdvert(100) in effects) is (state is State.MASTER)


def test_a_master_that_stepped_down_takes_over_again_if_nobody_else_did() -> None:
    router = master(instances(block("V", 51, "priority 100\nnopreempt\ntimer_expired_backup"))["V"])
    router, effects = machine.step(router, TimerExpired(), T + 60)
    assert effects == (RemoveAddresses(router.settings.addresses), Notify(Notice.BACKUP, 100))
    down_at = T + 60 + 3 + (256 - 100) / 256  # RFC 3768 6.1: Master_Down_Interval
    assert machine.step(router, TimerExpired(), down_at - 0.01)[0].state is State.BACKUP
    assert machine.step(router, TimerExpired(), down_at + 0.01)[0].state is State.MASTER


@pytest.mark.parametrize(("repeat", "announced"), [(2, [2]), (0, [])])
def test_after_a_split_brain_each_member_announces_as_often_as_its_own_block_says(repeat: int, announced: list) -> None:
    text = "vrrp_sync_group G {\ngroup {\nV\nW\n}\n}\n" + block("V", 51, "priority 100")
    text += block("W", 52, f"priority 100\ngarp_lower_prio_repeat {repeat}")
    members = {name: master(instance) for name, instance in instances(text).items()}
    _members, effects = group.step(members, "V", AdvertReceived(50, 1.0, PEER), T + 0.9)
    repeats = [(name, effect) for name, effect in effects if isinstance(effect, Announce)]
    assert repeats == [
        ("V", Announce(members["V"].settings.addresses, 5)),
        *(("W", Announce(members["W"].settings.addresses, count)) for count in announced),
    ]


def test_a_second_standby_while_yielding_keeps_the_schedule_and_ends_in_standby() -> None:
    router, effects = machine.step(master(instances(block("V", 51, "priority 100"))["V"]), PlannedYield(), T)
    assert effects == (SendAdvert(0),)
    again, effects = machine.step(router, PlannedYield(), T + 0.2)
    assert (effects, wake_at(again)) == ((), wake_at(router))
    router = machine.step(again, AdvertReceived(90, 1.0, PEER), T + 0.5)[0]
    router = machine.step(router, TimerExpired(), T + 0.5 + planned.LINGER_TIME)[0]
    assert (router.state, router.priority, router.reason) == (State.BACKUP, planned.LOWEST_PRIORITY, "standby")


@pytest.mark.parametrize(
    ("line", "owner", "discarded"),
    [("owner_ignore_adverts", True, True), ("owner_ignore_adverts", False, False), ("", True, False)],
)
def test_an_owner_ignores_version_3_adverts_only_if_the_file_says_so(line: str, owner: bool, discarded: bool) -> None:
    instance = instances(block("V", 51, f"version 3\npriority 255\n{line}"))["V"]
    expect = Expect(3, 51, OURS, 100, frozenset({VIP}), owner=owner, owner_ignores=instance.owner_ignores)
    message = packet.encode(Advert(3, 51, 100, 100, (VIP,)), PEER, packet.GROUP4)
    result = packet.parse(Datagram(PEER, packet.GROUP4, 255, message), expect)
    assert result is Discard.OWNER if discarded else isinstance(result, ValidAdvert)


@pytest.mark.parametrize(
    ("summed_for", "allowed", "accepted"),
    [(packet.GROUP4, True, True), (packet.GROUP4, False, False), (OURS, True, True), (VIP, True, False)],
    ids=["old form", "old form, never", "present form", "neither"],
)
def test_the_unicast_checksum_of_old_keepalived(summed_for: bytes, allowed: bool, accepted: bool) -> None:
    expect = Expect(3, 51, OURS, 100, frozenset({VIP}), peers=frozenset({PEER}), group_checksum=allowed)
    message = packet.encode(Advert(3, 51, 100, 100, (VIP,)), PEER, summed_for)
    result = packet.parse(Datagram(PEER, OURS, 255, message), expect)
    assert isinstance(result, ValidAdvert) if accepted else result is Discard.CHECKSUM
