# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gratuitous ARPs and neighbour advertisements of one virtual router: encoded in advance, sent on demand."""

from __future__ import annotations

import errno
import os
from collections.abc import Hashable, Iterable
from typing import TYPE_CHECKING, Callable

from ..link import state as link
from ..vrrp import announce
from ..vrrp.socket_io import Frames
from .rival_probe import encode_frame

if TYPE_CHECKING:
    from collections import Counter

    from ..plan.vrrp import Instance
    from ..vrrp.pacing import Pacer


class Announcements:
    """`counters` are the virtual router's. `error`: the errno of the last announcement, None if it was sent."""

    def __init__(self, pacer: Pacer, counters: Counter[str]) -> None:
        self.error: int | None = None
        self.macs: dict[bytes, bytes] = {}
        """By packed virtual address: the MAC address that it is announced with. Empty unless all can be probed."""
        self.families: set[int] = set()
        self._pacer, self._counters = pacer, counters
        self._owner = ""
        self._everything: tuple[Hashable, ...] = ()
        self._frames: dict[Hashable, tuple[str, int, bytes]] = {}  # name and index of the outgoing interface, frame
        self._bundles: dict[tuple[str, int], Frames] = {}  # of `_everything`
        self._probes: dict[bytes, tuple[str, int, bytes]] = {}  # by packed VIP; values as in `_frames`
        self._router_flags: dict[str, bool] = {}

    def prepare(self, plan: Instance, links: link.Links, source: bytes, is_router: Callable[[str], bool]) -> None:
        """Encode the frames of the virtual addresses and of `source`. is_router: whether an interface forwards IPv6."""
        self._owner, self._everything, self._frames = plan.name, plan.settings.addresses, {}
        places: list[tuple[Hashable, str, bytes]] = [(each, each.interface, each.address) for each in plan.addresses]
        sender = link.named(links, plan.own.advert_interfaces[0])
        if plan.peers and sender is not None and source in sender.packed:
            places.append((source, sender.name, source))
        with_ipv6 = {name for _key, name, packed in places if len(packed) > 4}
        self._router_flags = {name: is_router(name) for name in with_ipv6}
        bases = {device.name: device.base for device in plan.devices if device.mac}
        for key, name, packed in places:
            # what a macvlan sends leaves by the interface below, which is up already
            interface, below = link.named(links, name), link.named(links, bases.get(name, name))
            if interface is None or below is None or len(interface.mac) != 6 or interface.flags & link.IFF_NOARP:
                continue
            frame = announce.frame(interface.mac, packed, router=self._router_flags.get(name, False))
            self._frames[key] = (below.name, below.index, frame)
            self._pacer.announcer.open(below.name, below.index)
        self._bundles = self._bundle(self._everything)
        self._probes = self._encode_probes(plan, links, source) if plan.refreshes else {}
        self.macs = {packed: frame[6:12] for packed, (_name, _index, frame) in self._probes.items()}
        self.families = {4 if len(packed) == 4 else 6 for packed in self.macs}

    def has_old_flags(self, is_router: Callable[[str], bool]) -> bool:
        """Whether IPv6 forwarding was switched since `prepare`."""
        return any(is_router(name) != flag for name, flag in self._router_flags.items())

    def send(self, addresses: tuple[Hashable, ...], repeat: int) -> None:
        """Announce these virtual addresses, or the packed source address, in `repeat` rounds."""
        bundles = self._bundles if addresses is self._everything else self._bundle(addresses)
        for _round in range(repeat):  # every address once before any a second time
            for (name, index), frames in bundles.items():
                self._pacer.send(self._owner, name, index, frames, self._count)

    def probe(self, address: bytes | None = None) -> bool:
        """Ask whether another host has a packed VIP, by default any of them. Return whether all probes were sent."""
        by_link: dict[tuple[str, int], list[bytes]] = {}
        for packed, (name, index, frame) in self._probes.items():
            if address in (None, packed):
                by_link.setdefault((name, index), []).append(frame)
        return all(self._pacer.announcer.send(name, index, frames) is None for (name, index), frames in by_link.items())

    def cancel(self, addresses: Iterable[Hashable]) -> None:
        """Drop the queued announcements of these addresses."""
        self._pacer.forget(self._owner, frozenset(self._frames[each][2] for each in addresses if each in self._frames))

    def problems(self) -> list[str]:
        """One sentence if the last announcement failed."""
        return [] if self.error is None else [f"its addresses cannot be announced: {os.strerror(self.error)}"]

    def _encode_probes(
        self, plan: Instance, links: link.Links, advert_source: bytes
    ) -> dict[bytes, tuple[str, int, bytes]]:
        """Encode a probe for each announced VIP, or none at all if one cannot be probed.

        With a virtual MAC address no neighbour can have a wrong entry, and a reply would mislead the switches.
        """
        if any(device.mac for device in plan.devices):
            return {}
        vips = {address.address for address in plan.addresses}
        names = {address.interface for address in plan.addresses if len(address.address) > 4}
        sources = {name: _find_link_local(links, name, vips, advert_source) for name in names}
        probes = {}
        for address in plan.addresses:
            if address not in self._frames:
                continue
            name, index, announcement = self._frames[address]
            source = sources.get(address.interface, b"")
            if len(address.address) > 4 and not source:
                return {}
            probes[address.address] = (name, index, encode_frame(announcement[6:12], source, address.address))
        return probes

    def _bundle(self, addresses: tuple[Hashable, ...]) -> dict[tuple[str, int], Frames]:
        """The announcements of these addresses, by outgoing interface."""
        by_link: dict[tuple[str, int], list[bytes]] = {}
        for name, index, frame in [self._frames[each] for each in addresses if each in self._frames]:
            by_link.setdefault((name, index), []).append(frame)
        return {place: Frames(frames) for place, frames in by_link.items()}

    def _count(self, count: int, error: int | None) -> None:
        self.error = error
        if error is None:
            self._counters["announcements_sent"] += count
        else:
            self._counters[f"announce_{errno.errorcode.get(error, str(error))}"] += 1


def _find_link_local(links: link.Links, name: str, vips: set[bytes], preferred: bytes) -> bytes:
    """Return an interface's own link-local address, at which it receives the replies to its probes."""
    interface = link.named(links, name)
    return b"" if interface is None else link.primary(interface, 6, vips, preferred) or b""
