# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a linked master with nopreempt from displacing another one that it could not hear.

After a boot or a replugged cable, a link may be up for many seconds before it passes frames. The host then becomes
master beside the one that serves. So it advertises a low priority, which any VRRP router understands, until it has
heard an advert, or until frames have arrived for as long as a backup waits for one. A master that has received no
frame serves no client, so it loses nothing by that.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Callable

from ..link import state as link
from ..vrrp.reasons import DEAF_PRIORITY, Reason
from ..vrrp.router import State

if TYPE_CHECKING:
    from ..loop import Loop
    from ..vrrp.traffic_io import Traffic
    from .arbiter import Arbiter
    from .instance import VirtualRouter


class Deafness:
    """The routers that have heard nobody. `list_members` gives the running members of an instance's sync group."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        list_members: Callable[[str], tuple[str, ...]],
        arbiter: Arbiter,
        traffic: Traffic,
    ) -> None:
        self._loop, self._routers, self._list_members = loop, routers, list_members
        self._arbiter, self._traffic = arbiter, traffic
        self._deaf: set[VirtualRouter] = set()
        self._down: set[str] = set()

    def doubt(self, routers: Iterable[VirtualRouter]) -> None:
        """Regard these routers as deaf until there is a sign that their links pass frames."""
        doubted = [router for router in routers if _can_be_deaf(router)]
        self._deaf.update(doubted)
        for router in doubted:
            self._loop.cancel((self, router))
            if router.machine.state is State.MASTER:
                self._lower(router)
            else:  # a backup with its own priority takes over sooner
                self._arbiter.remove(router.plan.name, Reason.HEARS_NOBODY)
        for interface in sorted({router.plan.interface for router in doubted}):
            self._traffic.await_frame(interface, functools.partial(self._on_frame, interface))

    def follow_links(self, links: link.Links) -> None:
        """Regard the routers as deaf whose interface has come up again.

        links: before debouncing, because a switch port blocks after the shortest loss of its carrier too.
        """
        names = {router.plan.interface for router in self._routers.values() if _can_be_deaf(router)}
        was_down = self._down
        self._down = {name for name in names if not _is_up(links, name)}
        if returned := was_down - self._down:
            self.doubt(router for router in self._routers.values() if router.plan.interface in returned)

    def before_timer(self, router: VirtualRouter, now: float) -> None:
        """Lower the priority of a backup that is about to take over, so that already its first advert has it."""
        if router in self._deaf:
            machines = (member.machine for member in self._find_group(router))
            waiting = [machine for machine in machines if not machine.wants_master]
            if all(machine.deadline is not None and machine.deadline <= now for machine in waiting):
                self._lower(router)

    def on_advert(self, router: VirtualRouter, state_before: State) -> None:
        """End the deafness of a router that has just handled an advert."""
        if router in self._deaf:
            if state_before is State.MASTER and router.machine.state is State.BACKUP:
                router.advertise(DEAF_PRIORITY)  # the master then announces its VIPs, for which this host has answered
            self._trust(router)

    def _on_frame(self, interface: str) -> None:
        """End the deafness of an interface's routers later, when they would have heard the adverts of any master."""
        for router in self._routers.values():
            if router in self._deaf and router.plan.interface == interface:
                settings = router.plan.settings
                heard_by = self._loop.now() + settings.down_timer_adverts * settings.advert_int
                self._loop.wake((self, router), heard_by, functools.partial(self._trust, router))

    def _lower(self, router: VirtualRouter) -> None:
        """Give a router the low priority, if all members of its sync group are deaf."""
        if self._deaf.issuperset(self._find_group(router)):
            self._arbiter.add(router.plan.name, Reason.HEARS_NOBODY)

    def _trust(self, router: VirtualRouter, _now: float = 0.0) -> None:
        """End the deafness of a router. All of its sync group get their priorities back: some networks may be idle."""
        self._deaf.discard(router)
        if self._routers.get(router.plan.name) is router:
            for name in self._list_members(router.plan.name):
                self._arbiter.remove(name, Reason.HEARS_NOBODY)

    def _find_group(self, router: VirtualRouter) -> list[VirtualRouter]:
        return [self._routers[name] for name in self._list_members(router.plan.name)]


def _can_be_deaf(router: VirtualRouter) -> bool:
    """Return whether deafness applies to a router: only with a peer link and nopreempt.

    With preemption, the higher priority is meant to win. A file without a link gets plain VRRP.
    """
    settings = router.plan.settings
    return settings.linked and not settings.preempt and bool(router.plan.interface)


def _is_up(links: link.Links, name: str) -> bool:
    interface = link.named(links, name)
    return interface is not None and interface.up
