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
    is_ipv6 = len(packed) == 16
    address_bits = len(packed) * 8
    peer_address, length = peer(item)
    prefixlen = item.prefixlen if peer_address is None else length  # as in keepalived: the peer's prefix length counts
    prefixlen = address_bits if prefixlen is None else prefixlen
    flags = (
        _HOME * item.home
        | _MNGTMPADDR * item.mngtmpaddr
        | _NOPREFIXROUTE * item.noprefixroute
        | _AUTOJOIN * item.autojoin
        # duplicate detection could leave a VIP unusable after a split brain; `-nodad` enables it
        | _NODAD * (is_ipv6 and not item.nodad)
    )
    preferred = item.preferred_lft
    if preferred is None and is_ipv6 and prefixlen == address_bits:
        preferred = 0  # as in keepalived: deprecated, so that it is not chosen as a source address
    return Address(
        address=packed,
        prefixlen=prefixlen,
        interface=interface,
        scope=0 if is_ipv6 else _scope(item.scope),
        label="" if is_ipv6 else item.label or "",
        broadcast=_broadcast(item.brd, packed, prefixlen),
        peer=peer_address,
        flags=flags,
        preferred=preferred if is_ipv6 and preferred is not None and 0 <= preferred < _FOREVER else None,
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
    by_symbol = {"+": network.broadcast_address, "-": network.network_address}
    return (by_symbol[text] if text in by_symbol else ip_address(text)).packed
