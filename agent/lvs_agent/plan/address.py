# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a line of virtual_ipaddress or static_ipaddress to a link.state.Address. Pure."""

from __future__ import annotations

from ipaddress import ip_address, ip_interface
from typing import TYPE_CHECKING

from ..link.state import Address

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_SCOPES = {"global": 0, "site": 200, "link": 253, "host": 254, "nowhere": 255}
_HOME, _NODAD, _MNGTMPADDR, _NOPREFIXROUTE, _AUTOJOIN = 0x10, 0x02, 0x100, 0x200, 0x400
_FOREVER = 0xFFFFFFFF


def address(item: model.VirtualAddress, interface: str) -> Address:
    """The address to set on `interface`."""
    packed = ip_address(item.address).packed
    six = len(packed) == 16
    whole = len(packed) * 8
    far, length = peer(item)
    prefixlen = item.prefixlen if far is None else length  # as in keepalived: the peer's prefix length counts
    prefixlen = whole if prefixlen is None else prefixlen
    flags = (
        _HOME * item.home
        | _MNGTMPADDR * item.mngtmpaddr
        | _NOPREFIXROUTE * item.noprefixroute
        | _AUTOJOIN * item.autojoin
        # duplicate detection could leave a VIP unusable after a split brain; `-nodad` enables it
        | _NODAD * (six and not item.nodad)
    )
    preferred = item.preferred_lft
    if preferred is None and six and prefixlen == whole:
        preferred = 0  # as in keepalived: deprecated, so that it is not chosen as a source address
    return Address(
        address=packed,
        prefixlen=prefixlen,
        interface=interface,
        scope=0 if six else _scope(item.scope),
        label="" if six else item.label or "",
        broadcast=_broadcast(item.brd, packed, prefixlen),
        peer=far,
        flags=flags,
        preferred=preferred if six and preferred is not None and 0 <= preferred < _FOREVER else None,
    )


def peer(item: model.VirtualAddress) -> tuple[bytes | None, int | None]:
    """The peer of a point-to-point address and its prefix length, if given.

    (None, None) without one, and for anything but an address of the same family, which keepalived ignores.
    """
    try:
        interface = ip_interface(item.peer or "")
    except ValueError:
        return None, None
    if interface.version != ip_address(item.address).version:
        return None, None
    return interface.ip.packed, interface.network.prefixlen if "/" in (item.peer or "") else None


def _scope(text: str | None) -> int:
    if not text:
        return 0
    return _SCOPES[text] if text in _SCOPES else int(text)


def _broadcast(text: str | None, packed: bytes, prefixlen: int) -> bytes | None:
    if not text or len(packed) == 16:
        return None
    network = ip_interface((packed, prefixlen)).network
    named = {"+": network.broadcast_address, "-": network.network_address}
    return (named[text] if text in named else ip_address(text)).packed
