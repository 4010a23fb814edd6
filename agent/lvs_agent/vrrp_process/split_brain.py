# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports a second master of a virtual router, with the likely cause. Nothing here changes a state.

There are three signs of a rival: it keeps sending valid adverts, it advertises the VIP under another VRID, or it
replies to probes for the VIP. Each must last, because every handover shows some of them for a moment. Adverts that
this host itself drops or discards have more exact reports: see dropped_adverts.py and discards.py.
"""

from __future__ import annotations

import enum
import functools
import logging
import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.segment import frames, rules

from ..vrrp.batching import next_wake
from ..vrrp.packet import vrid_of
from .interface import text
from .rival_probe import Probe, encode_probe, select_vip

if TYPE_CHECKING:
    from ..link import state as link
    from ..loop import Loop
    from ..plan.vrrp import Instance
    from ..vrrp.listener_io import Listener
    from ..vrrp.tap_io import Arrival
    from .dropped_adverts import DroppedAdverts
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

CHECK_INTERVAL = 1.0
PROBE_INTERVAL = 5.0
"""Seconds between two probes of a master while nobody replies. After a reply there is one in each round."""
MIN_ROUNDS = 4
"""The rounds with a sign that make it a problem. A round is an advert interval, and at least CHECK_INTERVAL."""
MAX_GAP = 3.5
"""The rounds without a sign after which it is forgotten."""
LEAD = 0.02
"""Seconds from a probe to the advert that undoes what the switches learn from a reply with the virtual MAC address."""
MAX_PROXIES = 16
_SHARED_MAC = bytes.fromhex(frames.SHARED_MAC.replace(":", ""))


class Sign(enum.Enum):
    """What shows a rival. Earlier members say more about the cause."""

    OTHER_VRID = enum.auto()
    ADVERTS = enum.auto()
    REPLIES = enum.auto()


class _Series(NamedTuple):
    """One sign in close succession. rival: its IP or MAC address. vrid: only for OTHER_VRID."""

    rival: str
    vrid: int
    rounds: int
    seen_at: float


@dataclass
class _Watch:
    """What one master has seen since it became master."""

    master: VirtualRouter
    vip: link.Address
    since: float
    adverts: int
    probed_at: float
    probe: Probe | None = None
    series: dict[Sign, _Series] = field(default_factory=dict)
    proxies: set[bytes] = field(default_factory=set)
    problem: str = ""

    @property
    def round_time(self) -> float:
        return max(CHECK_INTERVAL, self.master.plan.settings.advert_int)

    def record(self, sign: Sign, rival: str, now: float, vrid: int = 0) -> None:
        before = self.series.get(sign)
        if before is None:
            self.series[sign] = _Series(rival, vrid, 1, now)
        elif now - before.seen_at > 0.8 * self.round_time:  # once a round, with room for late timers
            self.series[sign] = _Series(rival, vrid, before.rounds + 1, now)


class SplitBrain:
    """Watches the masters of one VRRP process. `listener` receives only replies."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        listener: Listener,
        dropped: DroppedAdverts,
        read_links: Callable[[], link.Links],
    ) -> None:
        self._loop, self._routers, self._listener = loop, routers, listener
        self._dropped, self._read_links = dropped, read_links
        self._watches: dict[VirtualRouter, _Watch] = {}
        self._plans: dict[VirtualRouter, Instance] = {}  # of the masters, at the last check
        self._askers: dict[bytes, set[VirtualRouter]] = {}  # by probed address
        loop.wake(self, loop.next_round(CHECK_INTERVAL), self._check)

    def describe_rivals(self) -> dict[str, str]:
        """Return the cause and the remedy for each master that has a rival, by its name."""
        watches = [watch for watch in self._watches.values() if watch.problem and self._is_current(watch)]
        return {watch.master.plan.name: watch.problem for watch in watches}

    def _check(self, now: float) -> None:
        self._loop.wake(self, self._loop.next_round(CHECK_INTERVAL), self._check)
        self._follow_masters(now)
        for watch in self._watches.values():
            self._examine_adverts(watch, now)
            self._judge(watch, now)
            interval = watch.round_time if Sign.REPLIES in watch.series else PROBE_INTERVAL
            if now >= watch.probed_at + interval - CHECK_INTERVAL / 2:
                self._schedule_probe(watch, now)

    def _follow_masters(self, now: float) -> None:
        """Have a watch for each master with a VIP. A reload that keeps the VIP keeps the watch."""
        for master, watch in list(self._watches.items()):
            is_replanned = self._plans[master] is not master.plan
            if not self._is_current(watch) or (is_replanned and select_vip(master.plan) != watch.vip):
                del self._watches[master], self._plans[master]
                self._askers.clear()
        plans = {router: router.plan for router in self._routers.values() if _is_master(router)}
        for master, plan in plans.items():
            if master in self._watches or self._plans.get(master) is plan:
                continue
            vip = select_vip(plan)
            if vip is not None:
                adverts = master.counters["advert_received"]
                self._watches[master] = _Watch(master, vip, master.machine.since, adverts, probed_at=now)
        self._plans = plans

    def _is_current(self, watch: _Watch) -> bool:
        master = watch.master
        is_running = self._routers.get(master.plan.name) is master
        return is_running and _is_master(master) and master.machine.since == watch.since

    def _examine_adverts(self, watch: _Watch, now: float) -> None:
        master = watch.master
        received, last = master.counters["advert_received"], master.last_advert
        if received > watch.adverts and last and last.advert.priority and watch.vip.address in last.advert.addresses:
            watch.record(Sign.ADVERTS, text(master.reasons.heard_from), now)
        watch.adverts = received
        for arrival in self._dropped.sample.get(master.plan.family, ()):
            payload = arrival.datagram.payload
            if watch.vip.address in payload and _has_other_vrid(watch, arrival):
                watch.record(Sign.OTHER_VRID, text(arrival.datagram.source), now, vrid_of(payload) or 0)

    def _judge(self, watch: _Watch, now: float) -> None:
        if not watch.series:
            return
        oldest = now - MAX_GAP * watch.round_time
        watch.series = {sign: series for sign, series in watch.series.items() if series.seen_at > oldest}
        lasting = [sign for sign in Sign if sign in watch.series and watch.series[sign].rounds >= MIN_ROUNDS]
        if not lasting or self._is_explained(watch.master, now):
            if watch.problem and not lasting:
                log.info("(%s) no other host has %s any more", watch.master.plan.name, text(watch.vip.address))
            watch.problem = ""
            return
        problem = _describe(watch, lasting[0])
        if not watch.problem:
            log.warning("%s", problem)
        watch.problem = problem

    def _is_explained(self, master: VirtualRouter, now: float) -> bool:
        discarded = master.discarded
        if discarded is not None and discarded.rival and discarded.is_problem(now):
            return True
        return self._dropped.is_reported(master)

    def _schedule_probe(self, watch: _Watch, now: float) -> None:
        master = watch.master
        watch.probed_at = now
        watch.probe = encode_probe(master.plan, watch.vip, self._read_links())
        if watch.probe is None or not self._listener.listen(master.plan.family, self._on_reply):
            return
        if not watch.probe.virtual_mac:
            self._send_probe(watch)
            return
        advert_at, _ahead = next_wake(master.machine, now, len(self._routers))
        send_at = now + ((advert_at or now) - LEAD - now) % master.plan.settings.advert_int
        watch.probed_at = math.inf  # until the timer has run
        self._loop.wake((self, master), send_at, functools.partial(self._probe_before_advert, watch, now, send_at))

    def _probe_before_advert(self, watch: _Watch, checked_at: float, send_at: float, now: float) -> None:
        is_in_time = now - send_at < LEAD
        watch.probed_at = checked_at if is_in_time else -math.inf
        if is_in_time and self._is_current(watch):
            self._send_probe(watch)

    def _send_probe(self, watch: _Watch) -> None:
        probe = watch.probe
        if probe is None:
            return
        by_address = dict(probe.proxy_tests) if Sign.REPLIES in watch.series else {}
        by_address[watch.vip.address] = probe.frame
        for address in by_address:
            self._askers.setdefault(address, set()).add(watch.master)
        watch.master.announcer.send(probe.interface.name, probe.interface.index, list(by_address.values()))

    def _on_reply(self, address: bytes, mac: bytes) -> None:
        for master in self._askers.get(address, ()):
            watch = self._watches.get(master)
            if watch is None or watch.probe is None:
                continue
            if address != watch.vip.address:
                # A network that returns our own replies, or replies in our name, does so for the virtual MAC too.
                _add_proxy(watch, watch.probe.virtual_mac if mac == watch.probe.interface.mac else mac)
            elif mac not in watch.proxies and (mac == watch.probe.virtual_mac or not self._is_own(mac)):
                watch.record(Sign.REPLIES, mac.hex(":"), self._loop.now())

    def _is_own(self, mac: bytes) -> bool:
        """A second card in the same network replies too, unless arp_ignore is set."""
        return mac.startswith(_SHARED_MAC) or any(interface.mac == mac for interface in self._read_links().values())


def _is_master(router: VirtualRouter) -> bool:
    """One that waits for the old master to stop its units expects that host to have the VIP."""
    return router.is_holder and router.machine.farewells is None


def _add_proxy(watch: _Watch, mac: bytes) -> None:
    if len(watch.proxies) < MAX_PROXIES:
        watch.proxies.add(mac)


def _has_other_vrid(watch: _Watch, arrival: Arrival) -> bool:
    """Return whether this is the advert of another virtual router with the VIP, on the master's own segment."""
    plan, datagram = watch.master.plan, arrival.datagram
    if arrival.interface not in plan.own.advert_interfaces or datagram.source == watch.master.place.source:
        return False
    advert = frames.read_vrrp("", "", datagram.payload, len(watch.vip.address))
    if advert is None or advert.vrid == plan.settings.vrid or not advert.priority:
        return False
    return text(watch.vip.address) in advert.addresses


def _describe(watch: _Watch, sign: Sign) -> str:
    plan, series, vip = watch.master.plan, watch.series[sign], text(watch.vip.address)
    if sign is Sign.OTHER_VRID:
        cause, remedy = rules.explain_other_vrid(vip, series.rival, series.vrid, plan.settings.vrid)
    elif sign is Sign.ADVERTS:
        cause, remedy = rules.explain_deaf_rival("this director", series.rival, plan.settings.vrid)
    else:
        cause, remedy = rules.explain_silent_rival(vip, series.rival, is_unicast=bool(plan.peers))
    return f"({plan.name}) {cause}; {remedy}"
