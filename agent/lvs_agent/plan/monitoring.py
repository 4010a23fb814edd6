# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the file and the command line enable of SNMP, D-Bus and the HTTP listener. Pure."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_interface
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

SNMP_SOCKET = "/var/agentx/master"
"""snmpd's default socket for subagents."""


class SnmpSettings(NamedTuple):
    """KEEPALIVED-MIB for VRRP and for checkers, VRRP-MIB, VRRPv3-MIB; notifications; the master agent's socket."""

    vrrp: bool = False
    checker: bool = False
    rfcv2: bool = False
    rfcv3: bool = False
    traps: bool = False
    socket: str = SNMP_SOCKET

    @property
    def any_enabled(self) -> bool:
        """Whether any MIB is enabled."""
        return self.vrrp or self.checker or self.rfcv2 or self.rfcv3


def snmp_settings(document: model.Document, *, option: bool = False, socket: str | None = None) -> SnmpSettings:
    """The enabled parts. option: -x, which enables everything but traps. socket: -A, which overrides the file."""
    glob = effective.global_defs(document)
    vrrp, checkers = bool(document.vrrp_instances), bool(document.virtual_servers)
    return SnmpSettings(
        vrrp=vrrp and (option or bool(glob.enable_snmp_vrrp)),
        checker=checkers and (option or bool(glob.enable_snmp_checker)),
        rfcv2=vrrp and (option or bool(glob.enable_snmp_rfc or glob.enable_snmp_rfcv2)),
        rfcv3=vrrp and (option or bool(glob.enable_snmp_rfc or glob.enable_snmp_rfcv3)),
        traps=bool(glob.enable_traps),
        socket=socket or glob.snmp_socket or SNMP_SOCKET,
    )


DBUS_NAME = "org.keepalived.Vrrp1"


def dbus_enabled(document: model.Document) -> bool:
    """Whether D-Bus is enabled; as in keepalived only with virtual routers."""
    return bool(effective.global_defs(document).enable_dbus and document.vrrp_instances)


def dbus_name(document: model.Document) -> str:
    """The name on the bus."""
    return effective.global_defs(document).dbus_service_name or DBUS_NAME


METRICS_PORT = 9650


class HttpSettings(NamedTuple):
    """The listener's address and port, None if it is off; the networks that may ask, none for all; the status page."""

    place: tuple[str, int] | None = None
    allowed: tuple[IPv4Network | IPv6Network, ...] = ()
    has_page: bool = True
    closed_vips: frozenset[str] = frozenset()
    """The listener refuses requests to these, which any client can reach, unless the file says who may ask."""

    def find_page(self) -> tuple[str, int]:
        """Return where other hosts find the status page. The address is empty for any, the port 0 without a page."""
        if self.place is None or not self.has_page:
            return "", 0
        address = _parse_address(self.place[0])
        return ("", 0) if address.is_loopback else ("" if address.is_unspecified else str(address), self.place[1])


def _parse_address(text: str) -> IPv4Address | IPv6Address:
    return ip_interface(text.partition("%")[0]).ip


def http_settings(document: model.Document) -> HttpSettings:
    """The settings of the HTTP listener."""
    glob = effective.global_defs(document)
    if glob.metrics is None:
        return HttpSettings()
    words = (each.partition("/") for each in glob.metrics_allow)
    allowed = tuple(
        ip_interface(f"{where}/{int(length)}" if slash else where).network for where, slash, length in words
    )
    place = glob.metrics.address, glob.metrics.port or METRICS_PORT
    is_on_all_addresses = _parse_address(place[0]).is_unspecified
    vips = document.list_vips() if is_on_all_addresses and not allowed else ()
    closed_vips = frozenset(str(_parse_address(vip)) for vip in vips)
    return HttpSettings(place, allowed, glob.status_page is not False, closed_vips)
