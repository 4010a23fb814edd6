# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""KEEPALIVED-MIB, global: the settings for the whole daemon. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from ..snmp.agentx import Kind, Oid
from ..snmp.tree import Column, Rows, numbered, scalar
from .snapshot import KEEPALIVED, family, pack_address

if TYPE_CHECKING:
    from .snapshot import Snapshot

ROOT = (*KEEPALIVED, 1)


def _alert(enabled: bool | None) -> int:
    return 3 if enabled is None else 1 if enabled else 2


_FLUSH = {"ALL": 1, "VS": 3}
SCALARS = (
    Column(1, Kind.OCTETS, lambda w: w.version),
    Column(2, Kind.OCTETS, lambda w: w.router_id),
    Column(4, Kind.INTEGER, lambda w: bool(w.glob.enable_traps)),
    Column(5, Kind.INTEGER, lambda w: 2 if w.document.linkbeat_use_polling else 1),
    Column(6, Kind.INTEGER, lambda w: bool(w.glob.lvs_flush)),
    Column(7, Kind.INTEGER, lambda _w: True),
    Column(8, Kind.OCTETS, lambda w: w.document.net_namespace or ""),
    Column(9, Kind.INTEGER, lambda w: bool(w.glob.enable_dbus)),
    Column(10, Kind.INTEGER, lambda w: bool(w.glob.dynamic_interfaces)),
    Column(11, Kind.INTEGER, lambda w: _FLUSH.get(w.glob.lvs_flush_on_stop or "", 2)),
    Column(12, Kind.INTEGER, lambda w: bool(w.glob.v3_checksum_as_v2)),
)


def _sender(w: Snapshot) -> str | None:
    """The sender of mails; the default is root at this host, if mails are sent."""
    return w.glob.notification_email_from or (f"root@{w.host}" if w.glob.smtp_server else None)


MAIL = (
    Column(1, Kind.INTEGER, lambda w: _server(w)[0]),
    Column(2, Kind.OCTETS, lambda w: _server(w)[1]),
    Column(3, Kind.GAUGE, lambda w: w.glob.smtp_connect_timeout or (30 if w.glob.smtp_server else 0)),
    Column(4, Kind.OCTETS, _sender),
    Column(6, Kind.GAUGE, lambda w: _server(w)[2]),
    Column(7, Kind.INTEGER, lambda w: not w.glob.no_email_faults),
    Column(8, Kind.INTEGER, lambda w: _alert(w.glob.smtp_alert)),
    Column(9, Kind.INTEGER, lambda w: _alert(w.glob.smtp_alert_vrrp)),
    Column(10, Kind.INTEGER, lambda w: _alert(w.glob.smtp_alert_checker)),
)
ADDRESSES = (Column(2, Kind.OCTETS, lambda address: address),)


def _server(snapshot: Snapshot) -> tuple[int, bytes, int]:
    """The mail server's address type, address and port; without one keepalived's values."""
    server = snapshot.glob.smtp_server
    try:
        where = pack_address(server.host) if server else None
    except ValueError:  # a name
        where = None
    if server is None or where is None:
        return 2, bytes(4), 0
    port = str(server.port or 25)
    return family(server.host) or 0, where, int(port) if port.isdigit() else 25


def tables(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """The global tables."""
    return [
        (ROOT, SCALARS, scalar(snapshot)),
        ((*ROOT, 3), MAIL, scalar(snapshot)),
        ((*ROOT, 3, 5, 1), ADDRESSES, numbered(snapshot.glob.notification_email or ())),
    ]
