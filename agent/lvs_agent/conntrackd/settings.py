# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""conntrackd's file (conntrackd.conf(5)), and the rules that keep strangers away from it. Pure.

The partner writes each entry straight into its kernel. So a takeover has nothing to load, and takes no longer with a
large table or a dead conntrackd. copying.py has what this costs.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import CONNTRACKD_PORT

from ..system.nftables import Table

FILE, SOCKET, LOCK = "conntrackd.conf", "conntrackd.sock", "conntrackd.lock"
NO_RULES = Table("lvs_agent_conntrackd", ())


class Path(NamedTuple):
    """How this director reaches its partner. address: its own on that interface."""

    interface: str
    address: str
    partner: str


def write_file(path: Path, folder: str, own_addresses: Iterable[str]) -> str:
    """Return the text of the file. folder: for its socket and its lock. own_addresses: of both routers, without VIPs.

    The routers' own connections are not copied. If one passes through the partner, each kernel needs another entry.
    The sizes are only limits, and suit a million connections.
    """
    family = _name_family(path.partner)
    ignored = ("127.0.0.0/8", "::1", *sorted({path.address, path.partner, *own_addresses}))
    ignored_lines = "\n".join(f"            {_name_family(address)}_address {address}" for address in ignored)
    return f"""\
# Written by lvs-agent for conntrack_sync; changes here are lost.
Sync {{
    Mode FTFW {{
        DisableExternalCache On
        ResendQueueSize 2097152
    }}
    UDP {{
        Interface {path.interface}
        {family}_address {path.address}
        {family}_Destination_Address {path.partner}
        Port {CONNTRACKD_PORT}
        SndSocketBuffer 4194304
        RcvSocketBuffer 67108864
        Checksum On
    }}
}}
General {{
    Systemd Off
    LockFile {folder}/{LOCK}
    UNIX {{
        Path {folder}/{SOCKET}
    }}
    HashSize 131072
    HashLimit 16777216
    NetlinkBufferSize 8388608
    NetlinkBufferSizeMaxGrowth 67108864
    # With more, an end and a new connection on the same ports become one update, which keeps the old translation.
    EventIterationLimit 1
    # A backup would send its copies back to the master.
    NetlinkOverrunResync Off
    Filter From Userspace {{
        Address Ignore {{
{ignored_lines}
        }}
    }}
}}
"""


def _name_family(address: str) -> str:
    return "IPv6" if ":" in address else "IPv4"


def admit_only_partner(path: Path) -> Table:
    """Return the table that drops conntrackd's packets unless they come from the partner.

    conntrackd authenticates nothing, and an entry opens the firewall. As in VRRP, the highest TTL proves that no router
    has passed a packet on (RFC 5082), so a forged source address is of no use from another network.
    """
    table, port = f"inet {NO_RULES.name}", f"udp dport {CONNTRACKD_PORT}"
    ip, ttl = ("ip6", "hoplimit") if ":" in path.partner else ("ip", "ttl")
    to_daemon = f"{port} {ip} daddr {path.address}"
    from_partner = f'iifname "{path.interface}" {ip} saddr {path.partner}'
    content = (
        f"add chain {table} send {{ type filter hook output priority 0; }}",
        f"add rule {table} send {port} {ip} daddr {path.partner} {ip} {ttl} set 255",
        f"add chain {table} receive {{ type filter hook input priority 0; }}",
        f"add rule {table} receive {to_daemon} {from_partner} {ip} {ttl} 255 accept",
        f"add rule {table} receive {to_daemon} drop",
    )
    return NO_RULES._replace(content=content)
