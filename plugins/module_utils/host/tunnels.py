# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The devices, modules and segment sizes with which a real server receives each encapsulation of IPVS; pure.

- IP in IP arrives on the device that the kernel makes with its module. That of ip6_tunnel accepts only IPv6, so IPv4 in
  IPv6 needs a device of its own.
- GUE is a UDP port that strips its header and passes the rest on as IP in IP.
- A GRE device accepts either packets with a checksum or packets without one (net/ipv4/ip_tunnel.c, ip_tunnel_rcv). The
  kernel's own device takes those without.
"""

from __future__ import annotations

import zlib
from typing import NamedTuple

from .settings import Desired, Kind, Setting

TYPES = ("ipip", "gue", "gre")
CHECKSUMS = ("nocsum", "csum", "remcsum")
DEFAULT_LINKS = {(4, 4): "tunl0", (6, 6): "ip6tnl0", (6, 4): "sit0"}
"""The kernel's own devices for IP in IP, by the IP versions of the inner and the outer packet."""
_IP_HEADER = {4: 20, 6: 40}
_TCP_HEADER = 20


class Tunnel(NamedTuple):
    """inner, outer: the IP versions of the virtual address and of the real server's address. local: that address.
    port: for GUE."""

    inner: int
    outer: int
    local: str = ""
    type: str = "ipip"
    port: int = 0
    checksum: str = "nocsum"


def link(tunnel: Tunnel) -> str:
    """The device on which the inner packets arrive."""
    if _device_type(tunnel):
        return f"lvs{'gre' if tunnel.type == 'gre' else 'tnl'}{zlib.crc32(tunnel.local.encode()):08x}"
    if tunnel.type == "gre":
        return "gre0" if tunnel.outer == 4 else "ip6gre0"
    return DEFAULT_LINKS[tunnel.inner, tunnel.outer]


def address_link(tunnel: Tunnel) -> str:
    """The link that gets the virtual address. Any would do; these are the ones on which other parts look for it."""
    return link(tunnel) if link(tunnel) in DEFAULT_LINKS.values() else "lo"


def outer_protocol(tunnel: Tunnel) -> tuple[str, str]:
    """The protocol and port of the outer packets, as in openings.Opening."""
    if tunnel.type == "gue":
        return "udp", str(tunnel.port)
    return "gre" if tunnel.type == "gre" else "ipip" if tunnel.inner == 4 else "ipv6", ""


def settings(tunnel: Tunnel) -> Desired:
    """Everything but the virtual address."""
    name = link(tunnel)
    desired = {Setting(Kind.MODULE, module): "loaded" for module in _modules(tunnel)}
    desired[Setting(Kind.LINK, name)] = "up"
    if _device_type(tunnel):
        desired[Setting(Kind.TUNNEL, f"{name} type {_device_type(tunnel)} local {tunnel.local}")] = "present"
    if tunnel.type == "gue":
        desired[Setting(Kind.GUE_PORT, f"{tunnel.outer} {tunnel.port}")] = "present"
    if tunnel.inner == 4:
        # The larger value of `all` and the link counts. The loose mode, 2, passes nothing on a link without an address.
        modes = {name: "2"} if address_link(tunnel) == name else {"all": "0", name: "0"}
        desired.update({Setting(Kind.SYSCTL, f"net.ipv4.conf.{one}.rp_filter"): mode for one, mode in modes.items()})
    return desired


def max_segment_size(tunnel: Tunnel, mtu: int) -> int:
    """The largest TCP segment of a client that fits into one outer packet on a link with this MTU."""
    header = {"ipip": 0, "gue": 12 + 8 * (tunnel.checksum == "remcsum"), "gre": 4 + 4 * (tunnel.checksum == "csum")}
    return mtu - _IP_HEADER[tunnel.outer] - header[tunnel.type] - _IP_HEADER[tunnel.inner] - _TCP_HEADER


def _device_type(tunnel: Tunnel) -> str:
    """The words of ip-link(8) for a device of our own. Empty if the kernel's own device serves."""
    if tunnel.type == "gre":
        return ("gre icsum" if tunnel.outer == 4 else "ip6gre icsum") if tunnel.checksum == "csum" else ""
    return "ip6tnl mode any" if (tunnel.inner, tunnel.outer) == (4, 6) else ""


def _modules(tunnel: Tunnel) -> list[str]:
    if tunnel.type == "gre":
        return ["ip_gre"] if tunnel.outer == 4 else ["ip6_gre", "ip6_tunnel"]
    modules = ["ip6_tunnel" if tunnel.outer == 6 else "ipip" if tunnel.inner == 4 else "sit"]
    if tunnel.type == "gue":
        modules += ["fou", "fou6"] if tunnel.outer == 6 else ["fou"]
    return modules
