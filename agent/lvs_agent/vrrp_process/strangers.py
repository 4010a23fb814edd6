# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the network whether a master with none of our advertised addresses is a partner all the same.

Adverts do not list the excluded addresses. If another host has one while no known master is heard, it is that master.
And IPv6 adverts come from a link-local address, so only its MAC address shows that a linked director sends them.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Callable, NamedTuple

from ..vrrp.packet import Discard
from ..vrrp.router import active_down_interval
from .rival_probe import encode_probe, select_vip

if TYPE_CHECKING:
    from ..link.state import Address, Links
    from ..loop import Loop
    from ..vrrp.listener_io import Listener
    from .instance import VirtualRouter

MAX_PROBED = 1000
"""The most addresses that are remembered. Anybody can invent senders."""


class _Probe(NamedTuple):
    """An ARP request or a neighbour solicitation. source: the sender of the advert that has led to it."""

    router: VirtualRouter
    source: bytes
    sent_at: float


class Strangers:
    """The probes of all routers. `listener` gets only replies."""

    def __init__(self, loop: Loop, listener: Listener, read_links: Callable[[], Links]) -> None:
        self._loop, self._listener, self._read_links = loop, listener, read_links
        self._probed: dict[bytes, _Probe] = {}
        """By the address that is asked for."""
        self._macs: dict[bytes, bytes] = {}
        """By address of a sender or a linked director, the reply to its last probe."""

    def on_advert(self, router: VirtualRouter, source: bytes) -> None:
        """Probe the network after an advert that was discarded for its addresses, unless a known master is heard.

        Each advert leads to a probe for the next excluded VIP. With IPv6 the sender and the partners are probed too.
        """
        plan = router.plan
        if self._hears_master(router):
            return
        if len(self._probed) > MAX_PROBED:
            self._probed, self._macs = {}, {}
        if excluded := [vip for vip in plan.addresses if vip.address not in plan.advertised]:
            earlier_discards = router.discards[Discard.ADDRESSES.value] - 1
            self._probe(router, source, excluded[earlier_discards % len(excluded)])
        if plan.family == 6 and plan.partners and (vip := select_vip(plan)):
            for address in (source, *plan.partners):
                self._macs.pop(address, None)
                self._probe(router, source, replace(vip, address=address))

    def _probe(self, router: VirtualRouter, source: bytes, target: Address) -> None:
        """Ask who has the target's address, by ARP or by a neighbour solicitation."""
        probe = encode_probe(router.plan, target, self._read_links())
        if probe is not None and self._listener.listen(4 if len(target.address) == 4 else 6, self._on_reply):
            self._probed[target.address] = _Probe(router, source, self._loop.now())
            router.announcer.send(probe.interface.name, probe.interface.index, [probe.frame])

    def _on_reply(self, address: bytes, mac: bytes) -> None:
        """Accept the sender of the discarded advert as the master, if this reply to a probe shows a partner."""
        if address not in self._probed:
            return
        router, source, sent_at = self._probed[address]
        partners = router.plan.partners
        if address == source or address in partners:  # the sender is a partner if both have the same MAC address
            self._macs[address] = mac
            is_partner = self._macs.get(source) == mac and any(self._macs.get(partner) == mac for partner in partners)
        else:  # an excluded VIP. A master may get its own reply, from a second card in the same network.
            is_partner = mac == router.plan.own.vmac or all(mac != link.mac for link in self._read_links().values())
        is_in_time = self._loop.now() - sent_at < router.plan.settings.advert_int
        if is_partner and is_in_time and not self._hears_master(router):
            router.heard_source = source

    def _hears_master(self, router: VirtualRouter) -> bool:
        return self._loop.now() - router.heard_at < active_down_interval(router.machine)
