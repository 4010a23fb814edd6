# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds adverts of another director that reach this host and not their virtual router, and names the cause. No I/O.

A router that hears nothing becomes master, so only masters are examined. Nothing here changes a state.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..link import state as link
from ..vrrp.packet import vrid_of
from ..vrrp.router import State
from . import discards
from .interface import text

if TYPE_CHECKING:
    from ..loop import Loop
    from ..vrrp.tap_io import Arrival
    from .instance import VirtualRouter

SAMPLE_INTERVAL = 1.0


class _Loss(NamedTuple):
    """Samples in close succession with an advert that the router has not got."""

    last: Arrival
    heard: int
    """The router's `peer_adverts` at the first of them."""
    length: int
    ends_at: float


class DroppedAdverts:
    """Compares what arrives with what the masters get. `sample`: the last arrivals, by family."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        read_arrivals: Callable[[int], Iterable[Arrival]],
        fails_path_filter: Callable[[str, str], bool],
    ) -> None:
        """read_arrivals: takes a family. fails_path_filter: takes an interface and a source address."""
        self._loop, self._routers = loop, routers
        self._read_arrivals, self._fails_path_filter = read_arrivals, fails_path_filter
        self._losses: dict[VirtualRouter, _Loss] = {}
        self.sample: dict[int, list[Arrival]] = {}
        loop.wake(self, loop.next_round(SAMPLE_INTERVAL), self._sample)

    def _sample(self, now: float) -> None:
        self._loop.wake(self, self._loop.next_round(SAMPLE_INTERVAL), self._sample)
        self._losses = {router: loss for router, loss in self._losses.items() if _goes_on(router, loss, now)}
        masters = [router for router in self._routers.values() if router.machine.state is State.MASTER]
        arrivals: dict[tuple[int, int | None], list[Arrival]] = {}
        families = {master.plan.family for master in masters}
        self.sample = {family: list(self._read_arrivals(family)) for family in families}
        for family, sample in self.sample.items():
            for arrival in sample:
                arrivals.setdefault((family, vrid_of(arrival.datagram.payload)), []).append(arrival)
        if not arrivals:
            return
        for master in masters:
            candidates = arrivals.get((master.plan.family, master.plan.settings.vrid), ())
            meant = [arrival for arrival in candidates if _is_meant_for(master, arrival)]
            if meant:
                length = self._losses[master].length + 1 if master in self._losses else 1
                self._losses[master] = _Loss(
                    meant[-1], master.peer_adverts, length, discards.find_end(master.plan, now)
                )

    def is_reported(self, router: VirtualRouter) -> bool:
        """Return whether `list_problems` has this router."""
        loss = self._losses.get(router)
        return loss is not None and loss.length >= discards.MIN_COUNT and _goes_on(router, loss, self._loop.now())

    def list_problems(self, links: link.Links) -> Iterator[Finding]:
        """Report each master that has missed several adverts in a row."""
        for router, loss in self._losses.items():
            if self.is_reported(router):
                name, source = router.plan.name, text(loss.last.datagram.source)
                cause = self._explain(router, loss.last, links)
                message = f"({name}) does not get the adverts of {source}, so both are MASTER: {cause}"
                yield make_finding("vrrp-adverts-dropped", name, message)

    def _explain(self, router: VirtualRouter, arrival: Arrival, links: link.Links) -> str:
        interface, datagram = arrival
        plan = router.plan
        is_unicast = not discards.is_multicast(datagram.destination)
        if link.has_address(links, datagram.source):
            return "this host has that address too; give each director its own"
        if is_unicast and not link.has_address(links, datagram.destination):
            return f"they go to {text(datagram.destination)}, which this host lacks; correct unicast_peer there"
        if plan.interface and interface not in plan.own.advert_interfaces:
            return (
                f"they arrive on {interface}, not on {plan.interface}; use that interface, or for two cards in one"
                " network set arp_ignore=1, arp_announce=2 and rp_filter=2"
            )
        if not is_unicast and (plan.peers or datagram.destination != plan.group):
            return (
                f"they go to the group {text(datagram.destination)}; compare unicast_peer and the groups of the files"
            )
        if plan.family == 4 and datagram.header[9] != plan.protocol:
            return "only one of the files has auth_type AH"
        if plan.family == 4 and self._fails_path_filter(interface, text(datagram.source)):
            return f"rp_filter drops them, as no route back uses {interface}; add one, or loosen rp_filter"
        return f"they reach {interface}, and are dropped; accept IP protocol {plan.protocol} in this host's firewall"


def _goes_on(router: VirtualRouter, loss: _Loss, now: float) -> bool:
    return router.machine.state is State.MASTER and router.peer_adverts == loss.heard and now < loss.ends_at


def _is_meant_for(router: VirtualRouter, arrival: Arrival) -> bool:
    """On another interface, the same VRID and VIP may belong to another network, or be our own advert."""
    plan, datagram = router.plan, arrival.datagram
    if datagram.source == router.place.source or not discards.is_from_peer(datagram, plan):
        return False
    return arrival.interface in plan.own.advert_interfaces or (
        datagram.source in plan.peers and datagram.destination == router.place.source
    )
