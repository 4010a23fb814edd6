# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prevents and ends a split brain: a virtual router that misses the adverts gets copies over the peer link.

The state machine takes a copy like any advert, so elections, offers and the takeover from a dead master work as ever.
Nothing is sent while adverts arrive. A backup asks after one missing advert, well before it would take over. A master
asks while another director does, or is master too, because it has to hear its successor. peers/relay.py says which
links count. A link needs no broadcasts, but clients do, so a copy also waits until the VIP replies to a probe. No I/O.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..ipc import messages
from ..peers import relay
from ..vrrp import packet
from ..vrrp.router import State, active_down_interval
from .rival_probe import encode_probe, select_vip

if TYPE_CHECKING:
    from ..link import state as link
    from ..loop import Loop
    from ..vrrp.listener_io import Listener
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

OVERDUE = 1.2
"""Advert intervals after which an advert is missing."""
MIN_CHECK_INTERVAL, MAX_CHECK_INTERVAL = 0.1, 1.0
REPEAT_INTERVAL = 0.5
"""The fewest seconds between two equal requests."""
TTL = 5.0
"""Seconds for which a request holds."""
MAX_AGE = 1.0
"""Seconds after which a copy is void. One that has waited in a stalled process may be that of a dead master."""
MAX_BATCH = 500
"""The most routers in one message."""
_REMEDY = "run lvs-agent segment on both to see where they are lost; without multicast, use unicast_peer"


class _Request(NamedTuple):
    """Another director's request for one router. is_missed and stamp: as in Relay."""

    arrived_at: float
    stamp: int
    is_missed: bool


@dataclass
class _Entry:
    """What is known of one router. It goes by the router and not by its name, so it outlasts a reload."""

    since: float
    requests: dict[str, _Request] = field(default_factory=dict)
    suspected_at: float = -math.inf
    copied_at: float = -math.inf
    """When the last copy counted."""
    copied_from: str = ""
    waiting: tuple[str, relay.Advert] | None = None
    """The newest copy and its director, until a probe gets a reply."""
    problem: str = ""


class Ports(NamedTuple):
    """Access to the rest of the VRRP process. deliver: handles a copy like an advert. listener: gets only replies."""

    routers: Mapping[str, VirtualRouter]
    read_links: Callable[[], link.Links]
    deliver: Callable[[VirtualRouter, packet.ValidAdvert, float], None]
    send: messages.Send
    listener: Listener


class AdvertRelay:
    """The copies of all routers, in both directions."""

    def __init__(self, loop: Loop, ports: Ports) -> None:
        self._loop, self._ports = loop, ports
        self._entries: dict[VirtualRouter, _Entry] = {}
        self._outbox: dict[str, list[relay.Advert]] = {}
        self._probed: dict[bytes, list[VirtualRouter]] = {}  # by VIP: those whose copies wait for its reply
        self._wanted: list[str] = []
        self._asked_at = -math.inf
        self._check_interval = MAX_CHECK_INTERVAL

    def configure(self) -> None:
        """Follow a start or a reload."""
        now = self._loop.now()
        linked = [router for router in self._ports.routers.values() if router.plan.settings.linked]
        self._entries = {router: self._entries.get(router) or _Entry(now) for router in linked}
        self._probed.clear()
        shortest = min((router.plan.settings.advert_int for router in linked), default=math.inf)
        self._check_interval = min(MAX_CHECK_INTERVAL, max(MIN_CHECK_INTERVAL, shortest))
        self._loop.wake(self, self._loop.next_round(self._check_interval) if linked else None, self._check)

    def suspect_rival(self, name: str) -> None:
        """The link shows that another director is master too."""
        router = self._ports.routers.get(name)
        if router is not None and router in self._entries:
            self._entries[router].suspected_at = self._loop.now()
            self._check_soon()

    def on_message(self, message: messages.Relayed) -> None:
        """Take another director's request or copies."""
        now, missed = self._loop.now(), set(message.relay.missed)
        for name in message.relay.wanted:
            self._take_request(message.director, name, _Request(now, message.relay.stamp, name in missed))
        if message.relay.adverts:
            self._on_copies(message.director, message.relay.adverts, now)

    def on_advertised(self, router: VirtualRouter, priority: int) -> None:
        """Copy an advert to the directors that have asked for it."""
        entry = self._entries.get(router)
        if entry is not None and entry.requests and not router.sending.faults:
            for director in entry.requests:
                self._copy(director, router, priority)

    def flush(self, _now: float = 0.0) -> None:
        """Send the copies of this turn of the loop together."""
        outbox, self._outbox = self._outbox, {}
        for director, adverts in outbox.items():
            for start in range(0, len(adverts), MAX_BATCH):
                batch = relay.Relay(adverts=tuple(adverts[start : start + MAX_BATCH]))
                self._ports.send(messages.Relayed(director, batch))

    def list_problems(self) -> Iterator[Finding]:
        """Report each router that would have two masters without the copies, on both directors."""
        for router, entry in self._entries.items():
            if entry.problem:
                yield make_finding("adverts-relayed", router.plan.name, entry.problem)

    # asking

    def _check_soon(self) -> None:
        self._loop.wake(self, self._loop.now(), self._check)

    def _check(self, now: float) -> None:
        self._loop.wake(self, self._loop.next_round(self._check_interval), self._check)
        wanted, missed = [], set()
        for router, entry in self._entries.items():
            if entry.requests:
                entry.requests = {name: each for name, each in entry.requests.items() if now - each.arrived_at < TTL}
            is_wanted = _wants_copies(router, entry, now)
            if is_wanted:
                wanted.append(router.plan.name)
                if _depends_on_copies(router, entry, now):
                    missed.add(router.plan.name)
            if is_wanted or entry.problem:
                _update_problem(router, entry, is_missed=router.plan.name in missed)
        before, self._wanted = self._wanted, wanted
        if wanted != before or now - self._asked_at >= REPEAT_INTERVAL:
            self._asked_at = now
            for start in range(0, len(wanted), MAX_BATCH):
                names = tuple(wanted[start : start + MAX_BATCH])
                request = relay.Relay(names, tuple(name for name in names if name in missed), int(1000 * now))
                self._ports.send(messages.Relayed("", request))

    # responding

    def _take_request(self, director: str, name: str, request: _Request) -> None:
        router = self._ports.routers.get(name)
        if router is None or router not in self._entries:
            return
        requests, machine = self._entries[router].requests, router.machine
        is_new = director not in requests
        requests[director] = request
        # The next advert may come too late for the backup's timer. In a planned switch, an extra one would disturb.
        if is_new and machine.state is State.MASTER:
            self._check_soon()
            if machine.farewells is None and machine.settle_at is None:
                self._copy(director, router, machine.priority)

    def _copy(self, director: str, router: VirtualRouter, priority: int) -> None:
        now, request = self._loop.now(), self._entries[router].requests[director]
        stamp = request.stamp + int(1000 * (now - request.arrived_at))
        interval = round(100 * router.plan.settings.advert_int)
        advert = relay.Advert(router.plan.name, priority, interval, router.place.source, stamp)
        self._outbox.setdefault(director, []).append(advert)
        self._loop.wake((self, "flush"), now, self.flush)

    # receiving

    def _list_networks(self) -> list[relay.Network]:
        """A VIP does not count: its network would come and go with the state."""
        vips = {address for router in self._entries for address in router.virtual}
        return [
            relay.Network(interface.name, held.address, held.prefixlen)
            for interface in self._ports.read_links().values()
            for held in interface.addresses
            if held.address not in vips
        ]

    def _on_copies(self, director: str, copies: Sequence[relay.Advert], now: float) -> None:
        """A master that resigns may have removed its VIPs already, and holds nobody back, so it needs no probe."""
        interfaces = relay.find_link_interfaces(director, self._list_networks())
        resigning = {copy.router for copy in copies if not copy.priority}
        by_network: dict[tuple[str, int], list[VirtualRouter]] = {}
        for copy in copies:
            router = self._ports.routers.get(copy.router)
            if router is None or router not in self._entries:
                continue
            if not _has_vips_on(router, interfaces) or not _counts(router, copy, now):
                continue
            vip = select_vip(router.plan)
            if vip is None or copy.router in resigning:
                self._take_copy(director, router, copy, now)
            else:
                self._entries[router].waiting = director, copy
                by_network.setdefault((vip.interface, router.plan.family), []).append(router)
        for routers in by_network.values():
            self._send_probe(routers)

    def _send_probe(self, routers: list[VirtualRouter]) -> None:
        """Ask for the first one's VIP as a client does. Where clients need not ask, take the copies at once."""
        first = routers[0]
        vip = select_vip(first.plan)
        probe = vip and encode_probe(first.plan, vip, self._ports.read_links(), like_client=True)
        if not vip or not probe:
            self._take_waiting(routers)
        elif self._ports.listener.listen(first.plan.family, self._on_reply):
            self._probed[vip.address] = routers
            first.announcer.send(probe.interface.name, probe.interface.index, [probe.frame])

    def _on_reply(self, address: bytes, mac: bytes) -> None:
        """A master may get its own reply, from a second card in the same network."""
        routers = self._probed.get(address)
        if routers is None:
            return
        own = {interface.mac for interface in self._ports.read_links().values()}
        if mac not in own or mac == routers[0].plan.own.vmac:
            self._take_waiting(self._probed.pop(address))

    def _take_waiting(self, routers: list[VirtualRouter]) -> None:
        now = self._loop.now()
        for router in routers:
            waiting = self._entries[router].waiting
            if waiting is not None and _counts(router, waiting[1], now):
                self._take_copy(waiting[0], router, waiting[1], now)

    def _take_copy(self, director: str, router: VirtualRouter, copy: relay.Advert, now: float) -> None:
        entry, settings = self._entries[router], router.plan.settings
        entry.copied_at, entry.copied_from, entry.waiting = now, director, None
        advert = packet.Advert(settings.version, settings.vrid, copy.priority, copy.interval, router.plan.advertised)
        router.last_advert = packet.ValidAdvert(advert, copy.source)
        router.reasons.record_advert(copy.priority, copy.source)
        self._ports.deliver(router, router.last_advert, now)


def _wants_copies(router: VirtualRouter, entry: _Entry, now: float) -> bool:
    if router.machine.state is State.MASTER:
        return bool(entry.requests) or now - entry.suspected_at < TTL
    return now - max(router.heard_at, entry.since) > OVERDUE * router.machine.active_adver_interval


def _depends_on_copies(router: VirtualRouter, entry: _Entry, now: float) -> bool:
    """Return whether only the copies keep a backup from taking over: at least three in a row, and they go on."""
    machine = router.machine
    if machine.state is not State.BACKUP or now - entry.copied_at >= active_down_interval(machine):
        return False
    return entry.copied_at - max(router.heard_at, entry.since) > 2 * OVERDUE * machine.active_adver_interval


def _has_vips_on(router: VirtualRouter, interfaces: set[str]) -> bool:
    """All of them: a master that is cut off from one network must not keep its VIPs by a link on the other."""
    bases = {device.name: device.base for device in router.plan.devices}
    needed = {bases.get(vip.interface, vip.interface) for vip in router.plan.addresses}
    return bool(needed) and needed <= interfaces


def _counts(router: VirtualRouter, copy: relay.Advert, now: float) -> bool:
    plan = router.plan
    if len(copy.source) != len(router.place.source) or abs(now - copy.stamp / 1000) > MAX_AGE:
        return False
    if copy.source == router.heard_source and now - router.heard_at <= OVERDUE * copy.interval / 100:
        return False  # the advert itself has arrived, and its copy would come out of order
    # Version 2 does not adopt the master's interval, so this router would take over between two slower adverts.
    return plan.settings.version != 2 or copy.interval <= round(100 * plan.settings.advert_int)


def _update_problem(router: VirtualRouter, entry: _Entry, *, is_missed: bool) -> None:
    name, problem = router.plan.name, ""
    deaf = sorted(director for director, request in entry.requests.items() if request.is_missed)
    if is_missed:
        problem = f"({name}) gets the adverts of {entry.copied_from} only over the peer link"
    elif deaf and router.machine.state is State.MASTER:
        problem = f"({name}) its adverts reach {', '.join(deaf)} only over the peer link"
    if problem:
        problem += f", so both become MASTER if that fails; {_REMEDY}"
    if problem and not entry.problem:
        log.warning("%s", problem)
    elif entry.problem and not problem:
        log.info("(%s) no longer depends on adverts over the peer link", name)
    entry.problem = problem
