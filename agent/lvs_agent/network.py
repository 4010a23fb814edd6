# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports, the checksum and the text of endpoints that the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.network import (
    BFD_MULTIHOP_PORT,
    BFD_PORT,
    CONNTRACKD_PORT,
    PEER_PORT,
    RETAINED_LABEL,
    SYNC_GROUP,
    SYNC_PORT,
    VRRP_PROTOCOL,
    checksum,
    format_endpoint,
    format_host,
    format_ports,
    parse_server,
)

__all__ = [
    "BFD_MULTIHOP_PORT",
    "BFD_PORT",
    "CONNTRACKD_PORT",
    "PEER_PORT",
    "RETAINED_LABEL",
    "SYNC_GROUP",
    "SYNC_PORT",
    "VRRP_PROTOCOL",
    "checksum",
    "format_endpoint",
    "format_host",
    "format_ports",
    "parse_server",
]
