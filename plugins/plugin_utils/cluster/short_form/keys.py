# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Declares the keys that only the short form has. Beside them, each place takes the keywords of one long-form block."""

from __future__ import annotations

from typing import Any, NamedTuple

Block = dict[str, Any]
AUTO = "auto"
"""In place of an instance's interface or a VIP's prefix length: that of the director's network (networks.py)."""
BY_ORDER = "by_order"
"""In place of a virtual server's weight: each real server gets a lower one than the server before it."""
SWITCHES = ("lvs_protect_services", "lvs_require_serving", "lvs_find_real_servers")
"""The variables that are true by default."""
SERVER_LISTS = ("real_server", "real_servers", "backup_real_server", "backup_real_servers")


class Key(NamedTuple):
    """A key for the manual and for editors. types: the JSON Schema types of its value."""

    types: tuple[str, ...]
    help: str


OF_CLUSTER = {
    "vip": Key(("string", "object", "array"), "the VIP, or a list of them; each may be a mapping with `address`"),
    "gateway": Key(("string", "object", "array"), "for NAT: the address that the real servers use as their gateway"),
    "services": Key(("object", "array"), "the services to balance"),
    "track": Key(("string", "integer", "object", "array"), "the systemd units and ports that the VIP's host must have"),
    "conntrack_sync": Key(("boolean",), "a pair of routers keeps its forwarded connections when the VIPs move"),
}
"""The other keys are those of the long form, and with `vip` the keywords of vrrp_instance."""

OF_VIP = {
    "address": Key(("string",), "the address, with or without a prefix length"),
    "dev": Key(("string",), "the interface that gets the address, if not the one that VRRP uses"),
    "track": Key(OF_CLUSTER["track"].types, "what this VIP follows, in place of the cluster's `track`"),
}
"""The other keys are the keywords of vrrp_instance."""

OF_CHECK = {
    "path": Key(("string",), "the page that the check requests"),
    "status_code": Key(("string", "integer", "array"), "the HTTP statuses of a healthy server"),
    "query": Key(("string",), "the name whose address the check requests"),
    "patroni": Key(("boolean", "integer"), "ask Patroni for the primary: true, or the port of its REST API"),
    "login": Key(("string",), "the account with which the check asks whether a server accepts writes"),
    "password": Key(("string",), "the password of that account"),
    "database": Key(("string",), "the database that the check connects to"),
}
"""Each type lists those that it takes."""

OF_SERVICE = {
    "type": Key(("string",), "the kind of service"),
    "vip": Key(("string", "array"), "the VIPs of this service (default: all)"),
    "port": Key(("integer", "array"), "the port, or a list of ports that each get such a service"),
    **OF_CHECK,
}
"""The other keys are the keywords of virtual_server."""

OF_HOST = {
    "process": Key(("string", "array"), "the name of a process that must run, or a list of them"),
    "interface": Key(("string", "array"), "an interface that must be up, or a list of them"),
    "ping": Key(("string", "array", "boolean"), "addresses to ping: the host that reaches more of them gets the VIPs"),
}
"""What `track` can have beside an application's check."""

OF_TRACK = {
    "type": Key(("string",), "the kind of service on the port (default: http with `path`, otherwise tcp)"),
    "port": Key(("integer", "array"), "the port on this host, or a list of them"),
    "fail_open": Key(
        ("boolean",), "true for a check of health, with which all hosts may serve; false for a check of a role"
    ),
    "script": Key(("string", "array"), "a command that must exit with 0"),
    **OF_HOST,
    **OF_CHECK,
}
"""The other keys are the keywords of vrrp_track_check."""


def is_short(description: object) -> bool:
    """Return whether a cluster configuration uses the short form."""
    return isinstance(description, dict) and not OF_CLUSTER.keys().isdisjoint(description)
