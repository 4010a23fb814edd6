# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the network whether a master with none of our advertised addresses is a partner all the same.

Adverts do not list the excluded addresses. If another host has one while no known master is heard, it is that master.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable

from ..vrrp.packet import Discard
from ..vrrp.router import active_down_interval
from .rival_probe import encode_probe

if TYPE_CHECKING:
    from ..link.state import Links
    from ..loop import Loop
    from ..vrrp.listener_io import Listener
    from .instance import VirtualRouter


class Strangers:
    """The probes of all routers. `listener` gets only replies."""

    def __init__(self, loop: Loop, listener: Listener, read_links: Callable[[], Links]) -> None:
        self._loop, self._listener, self._read_links = loop, listener, read_links
        self._probed: dict[bytes, tuple[VirtualRouter, bytes, float]] = {}
        """By excluded address: its router, the sender in question, and when it was asked for."""

    def on_advert(self, router: VirtualRouter, source: bytes) -> None:
        """Follow a discarded advert with a probe for one excluded address, for each of them in turn."""
        excluded = [vip for vip in router.plan.addresses if vip.address not in router.plan.advertised]
        if not excluded or self._hears_master(router):
            return
        vip = excluded[(router.discards[Discard.ADDRESSES.value] - 1) % len(excluded)]
        probe = encode_probe(router.plan, vip, self._read_links())
        if probe is not None and self._listener.listen(4 if len(vip.address) == 4 else 6, self._on_reply):
            self._probed[vip.address] = router, source, self._loop.now()
            router.announcer.send(probe.interface.name, probe.interface.index, [probe.frame])

    def _on_reply(self, address: bytes, mac: bytes) -> None:
        """A master may get its own reply, from a second card in the same network."""
        if address not in self._probed:
            return
        router, source, asked_at = self._probed[address]
        is_own = mac != router.plan.own.vmac and any(mac == link.mac for link in self._read_links().values())
        is_in_time = self._loop.now() - asked_at < router.plan.settings.advert_int
        if is_in_time and not is_own and not self._hears_master(router):
            router.heard_source = source

    def _hears_master(self, router: VirtualRouter) -> bool:
        return self._loop.now() - router.heard_at < active_down_interval(router.machine)
