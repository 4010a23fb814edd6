# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong in the VRRP process now, beside the faults of its instances. No I/O."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    lower_to_warning,
    make_finding,
)

from ..link.netlink_io import describe
from ..vrrp.handover import Phase
from ..vrrp.router import State
from . import discards, interface
from .static_objects import present_addresses

if TYPE_CHECKING:
    from .routers import Routers

SETTLING_TIME = 1.0
"""Seconds after a change of state until the kernel's messages about its addresses are sure to be read."""


def find(routers: Routers) -> list[Finding]:
    """All problems."""
    host = [*routers.static_objects.problems(routers.view.reported), *routers.sysctls.problems()]
    problems = [make_finding("vrrp-kernel-differs", "", text) for text in host]
    for text in routers.static_objects.list_warnings():
        problems.append(lower_to_warning(make_finding("vrrp-kernel-differs", "", text)))
    for name, one in routers.routers.items():
        problems += [make_finding("vrrp-kernel-differs", name, text) for text in one.kernel.problems()]
        if one.machine.state is State.MASTER:
            unsent = (*one.sending.problems(), *one.announcements.problems())
            problems += [make_finding("vrrp-cannot-send", name, f"({name}) {text}") for text in unsent]
    return [*problems, *_stray_addresses(routers), *_differing_addresses(routers), *_discarded_adverts(routers)]


def _discarded_adverts(routers: Routers) -> Iterator[Finding]:
    """Directors that discard the adverts of each other are all MASTER."""
    for name, one in routers.routers.items():
        series = one.discarded
        if series is not None and series.is_problem(routers.loop.now()):
            is_split = series.rival and one.machine.state is State.MASTER
            text = (
                f"({name}) discards the adverts of {interface.text(series.source)} ({series.cause.value})"
                f"{', so both are MASTER' if is_split else ''}"
            )
            remedy = discards.suggest_remedy(series, one.plan, one.place.source)
            finding = make_finding("vrrp-adverts-discarded", name, text, remedy)
            yield finding if is_split else lower_to_warning(finding)


def _differing_addresses(routers: Routers) -> Iterator[Finding]:
    """Compare the VIPs of each backup with those that its master advertises."""
    for name, backup in routers.routers.items():
        heard = backup.last_advert
        if backup.machine.state is not State.BACKUP or heard is None:
            continue
        ours, theirs = set(backup.plan.advertised), heard.advert.addresses
        master = f"the master {interface.text(backup.reasons.heard_from)}"
        listed = ", ".join(map(interface.text, theirs)) or "no address"
        # unrelated IPv6 clusters may well use the same link-local address
        routable = {vip for vip in ours if not ip_address(vip).is_link_local} or ours
        if routable and routable.isdisjoint(theirs):
            text = f"({name}) yields to {master}, which has {listed} instead of the VIPs of this file"
            yield make_finding("vrrp-foreign-master", name, text)
        if ours != set(theirs):
            text = f"({name}) {master} has {listed}, and this file has another list"
            yield make_finding("vrrp-addresses-differ", name, text)


def _stray_addresses(routers: Routers) -> Iterator[Finding]:
    """Virtual addresses that another program set on a backup. They are not removed: an operator may rely on them."""
    settled = routers.loop.now() - SETTLING_TIME
    idle = {
        name: one
        for name, one in routers.routers.items()
        if one.machine.state in (State.BACKUP, State.FAULT)
        and one.machine.since < settled
        and one.phase is not Phase.STOPPING
    }
    busy = (one for name, one in routers.routers.items() if name not in idle)
    wanted = {*routers.plan.static_objects, *(each for one in busy for each in one.plan.addresses)}
    unwanted = {each: name for name, one in idle.items() for each in one.plan.addresses if each not in wanted}
    for address in sorted(present_addresses(unwanted, routers.view.reported), key=describe):
        name = unwanted[address]
        text = f"({name}) {describe(address)} is set although the instance is not MASTER"
        yield make_finding("vrrp-stray-address", name, text)
