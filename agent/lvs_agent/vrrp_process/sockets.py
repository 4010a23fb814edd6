# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sockets that receive adverts: one for each interface, family and protocol, shared by all virtual routers there.

A router with a macvlan has two. Frames from another router's virtual MAC reach only the macvlan while it is up, and
only the interface below while it is down; other frames reach both and are counted once.
"""

from __future__ import annotations

import errno
import logging
import os
from collections.abc import Collection
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from ..link import state as link
from ..vrrp import ah, packet

if TYPE_CHECKING:
    from ..loop import Loop
    from ..vrrp.socket_io import AdvertSocket
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

PER_TURN = 64
"""Packets read from one socket per loop iteration, so that a flood does not delay our own adverts."""
PERIOD = 60.0
"""Seconds between two log lines about the same unknown virtual router."""
_MAX_BUFFER = 2**31 - 1  # setsockopt takes an int
_READ = 0x001  # EPOLLIN
Key = tuple[str, int, int]
"""Which socket: interface, family, IP protocol."""
Receivers = dict[int, list[tuple["VirtualRouter", packet.Expect]]]


class AdvertSockets:
    """`heard` is called for every advert that a router accepts."""

    def __init__(
        self,
        loop: Loop,
        open_socket: type[AdvertSocket],
        on_advert: Callable[[VirtualRouter, packet.ValidAdvert, float], None],
    ) -> None:
        self.unheard = 0  # packets for virtual routers that are not ours, and invalid packets
        self.log_unknown_vrids = False
        self._loop, self._open_socket, self._on_advert = loop, open_socket, on_advert
        self._sockets: dict[Key, AdvertSocket] = {}
        self._receivers: dict[Key, Receivers] = {}
        self._buffers: dict[Key, int] = {}
        self._logged_at: dict[tuple[str, int], float] = {}

    def arrange(self, routers: Collection[VirtualRouter], links: link.Links) -> None:
        """Open the sockets of these routers and join their multicast groups; close all others.

        Sets each router's `socket_faults`. Another call tries again what has failed.
        """
        groups: dict[Key, list[bytes]] = {}
        self._receivers, self._buffers = {}, {}
        there = [router for router in routers if router.place.there]
        for router in there:
            for key in router.keys:
                groups.setdefault(key, []).extend(() if router.plan.peers else (router.plan.group,))
                self._buffers[key] = min(self._buffers.get(key, 0) + router.plan.receive_buffer, _MAX_BUFFER)
                by_vrid = self._receivers.setdefault(key, {})
                by_vrid.setdefault(router.plan.settings.vrid, []).append((router, router.expect()))
        for key, opened in list(self._sockets.items()):
            if key not in groups or _index(links, key[0]) != opened.index:
                self._loop.forget(opened.fileno())
                opened.close()
                del self._sockets[key]
        faults = {key: self._join(key, wanted, links) for key, wanted in groups.items()}
        for router in routers:
            router.socket = self._sockets.get(router.keys[0]) if router.place.there else None
            own = (*(faults[key] for key in router.keys), _open_sender(router)) if router.place.there else ()
            router.socket_faults = tuple(filter(None, own))

    def _join(self, key: Key, groups: list[bytes], links: link.Links) -> Cause | None:
        """Open a socket if need be and join these groups; return the fault, None on success."""
        try:
            member = self._open(key, links)
        except OSError as error:
            return Cause(CauseKind.NO_SOCKET, key[0], _reason(error.errno or 0))
        try:
            if member is not None:
                member.join(groups)
        except OSError as error:
            return Cause(CauseKind.NO_MEMBERSHIP, key[0], str(error.strerror))
        return None

    def _open(self, key: Key, links: link.Links) -> AdvertSocket | None:
        """None if the interface does not exist. Raises OSError."""
        have, index = self._sockets.get(key), _index(links, key[0])
        if have is not None or index is None:
            return have
        opened = self._open_socket(key[0], index, *key[1:], buffer=self._buffers[key])
        self._sockets[key] = opened
        self._loop.watch(opened.fileno(), _READ, lambda _events: self._read(key))
        return opened

    def read(self, router: VirtualRouter) -> None:
        """Handle the packets that are waiting for a router."""
        for key in router.keys:
            self._read(key)

    def _read(self, key: Key) -> None:
        opened = self._sockets.get(key)
        if opened is None:
            return
        arrived = opened.receive(PER_TURN)
        now = self._loop.now()  # timers start at the arrival, not after the evaluation
        for item in arrived:
            vrid = None if isinstance(item, packet.Discard) else _vrid(item, key)
            receivers = () if vrid is None else self._receivers.get(key, {}).get(vrid, ())
            if not receivers or isinstance(item, packet.Discard):
                self.unheard += 1
                if vrid is not None and self.log_unknown_vrids:
                    self._log_unknown(key[0], vrid)
                continue
            for router, expect in receivers:
                received = router.judge(item, expect, now) if router.receives_on == key[0] else None
                if received is not None:
                    self._on_advert(router, received, now)

    def _log_unknown(self, interface: str, vrid: int) -> None:
        """Log adverts for a virtual router that is not configured on this interface, once per PERIOD."""
        now, last = self._loop.now(), self._logged_at.get((interface, vrid))
        if last is None or now - last >= PERIOD:
            self._logged_at[interface, vrid] = now
            log.info("%s: adverts for the virtual router %d, which is not configured there", interface, vrid)


def _open_sender(router: VirtualRouter) -> Cause | None:
    """Open the packet socket for adverts with a virtual MAC; return the fault, None on success."""
    plan = router.plan
    error = router.announcer.open(plan.interface, router.place.index) if plan.own.vmac else None
    return None if error is None else Cause(CauseKind.NO_PACKET_SOCKET, plan.interface, _reason(error))


def _reason(error: int) -> str:
    return os.strerror(error) + (" (it needs CAP_NET_RAW)" if error == errno.EPERM else "")


def _index(links: link.Links, name: str) -> int | None:
    """The interface's index, 0 for an empty name (any interface), None if it does not exist."""
    interface = link.named(links, name)
    return 0 if not name else None if interface is None else interface.index


def _vrid(datagram: packet.Datagram, key: Key) -> int | None:
    """The VRID in a datagram, with or without an Authentication Header before it."""
    return packet.vrid_of(datagram.payload[ah.LENGTH :] if key[2] == ah.AH else datagram.payload)
