# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Firewall rules that limit VRRP, connection synchronisation and the link between agents to the other directors; pure.

With `director_firewall: nftables`, a separate table drops these packets if they come from other hosts, before any other
rule. A firewall that drops by default gets openings for them.

VRRP over IPv6 is sent from link-local addresses, so every neighbour is accepted there. AH is limited only where it
carries VRRP (RFC 2338 section 5.3.6.3: to 224.0.0.18), because IPsec uses it too.
"""

from __future__ import annotations

import hashlib
import ipaddress
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ..network import CONNTRACKD_PORT, SYNC_PORT
from ..paths import SETTINGS_FOLDER
from .openings import Opening
from .settings import UNITS, Desired, Kind, Setting

FOLDER = SETTINGS_FOLDER
RULES = f"{FOLDER}/director.nft"
UNIT = "lvs-firewall.service"
TABLE = "inet lvs_director"
LINK_LOCAL = "fe80::/10"
PROTOCOLS = {"sync": "udp", "link": "tcp", "conntrackd": "udp"}
"""The protocols of those kinds of traffic that use a port."""
_HEAD = "# Written by the Ansible collection lvs.cluster; changes here are lost.\n"
_UNIT = f"""\
{_HEAD}[Unit]
Description=VRRP and LVS connection synchronisation from the directors only
DefaultDependencies=no
After=local-fs.target systemd-modules-load.service nftables.service
Before=network-pre.target
Wants=network-pre.target
# A start, a restart and a reload of nftables.service empty all tables.
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service
Conflicts=shutdown.target
Before=shutdown.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/nft -f {RULES}
ExecReload=/usr/sbin/nft -f {RULES}

[Install]
WantedBy=multi-user.target nftables.service
"""


class Passage(NamedTuple):
    """Packets of one kind on one interface, and the addresses that may send them.

    kind: vrrp, ah, or one of PROTOCOLS, which have a port.
    """

    kind: str
    interface: str
    family: int
    sources: tuple[str, ...]
    port: int = 0


def passages(
    needs: Mapping[str, Any], networks: Mapping[str, Sequence[str]], *, widen: bool = False
) -> tuple[list[Passage], list[str]]:
    """The traffic to limit, and the interfaces on which no other director is known.

    needs: the option of the module director_firewall. networks: the addresses of each interface, with prefix length.
    A director counts as a peer on an interface if its address is in a network of that interface. widen: where no
    other director is known, accept the networks of the interface, because a closed firewall would give two masters.
    """
    result: list[Passage] = []
    unknown: list[str] = []
    for router in needs.get("routers") or ():
        interface, family = str(router["interface"]), int(router.get("family") or 4)
        peers = [str(one) for one in router.get("peers") or ()]
        if not peers and family == 6:
            peers = [LINK_LOCAL]
        sources = peers or _in_networks(needs.get("peers") or (), networks.get(interface, ()), family)
        if not sources and widen:
            sources = _networks_of(networks.get(interface, ()), family)
        if not sources:
            unknown.append(interface)
            continue
        kinds = ("vrrp", "ah") if router.get("ah") else ("vrrp",)
        names = (interface, *router.get("devices", ()))  # a macvlan gets the adverts that have its own MAC address
        result.extend(Passage(kind, name, family, tuple(sorted(sources))) for kind in kinds for name in names)
    link = needs.get("link") or {}
    for interface, own in networks.items():
        for family in (4, 6):
            sources = _in_networks(link.get("peers") or (), own, family)
            if sources:
                result.append(Passage("link", interface, family, tuple(sorted(sources)), int(link["port"])))
            if sources and link.get("conntrackd"):
                result.append(Passage("conntrackd", interface, family, tuple(sorted(sources)), CONNTRACKD_PORT))
    sync = needs.get("sync")
    if sync:
        interface = str(sync["interface"])
        family = int(sync.get("family") or 4)
        sources = _in_networks(needs.get("peers") or (), networks.get(interface, ()), family)
        if family == 6:
            sources = [*sources, LINK_LOCAL]
        elif not sources and widen:
            sources = _networks_of(networks.get(interface, ()), family)
        if sources:
            if family == 4:  # the agent passes connections to its kernel's daemon, from its own address
                sources += [str(one.ip) for one in map(ipaddress.ip_interface, networks[interface]) if one.version == 4]
            result.append(
                Passage("sync", interface, family, tuple(sorted(sources)), int(sync.get("port") or SYNC_PORT))
            )
        else:
            unknown.append(interface)
    return sorted(set(result)), sorted(set(unknown))


def openings(allowed: Sequence[Passage]) -> list[Opening]:
    """What a firewall must accept for this traffic."""
    return [
        Opening(one.family, PROTOCOLS.get(one.kind, one.kind), str(one.port or ""), source, "", one.interface, True)
        for one in allowed
        for source in one.sources
    ]


def _networks_of(own: Sequence[str], family: int) -> list[str]:
    networks = {ipaddress.ip_network(address, strict=False) for address in own}
    return [str(network) for network in networks if network.version == family and network.num_addresses > 1]


def _in_networks(peers: Sequence[str], own: Sequence[str], family: int) -> list[str]:
    networks = [ipaddress.ip_network(address, strict=False) for address in own]
    near = [ipaddress.ip_address(peer) for peer in peers]
    return [str(peer) for peer in near if peer.version == family and any(peer in network for network in networks)]


def nftables(allowed: Sequence[Passage], systemd: bool = True) -> Desired:
    """The nftables table, the file with its rules, and the unit that loads the file.

    The unit loads it at boot and after each start of nftables.service, which deletes all tables. systemd: whether
    systemd runs on this host. The unit must be active there, or it is not notified when nftables.service changes.
    """
    if not allowed:
        return {}
    rules = "".join(f"    {_drop(passage)}\n" for passage in allowed)
    digest = hashlib.sha256(rules.encode()).hexdigest()[:16]
    text = (
        f"{_HEAD}table {TABLE}\ndelete table {TABLE}\ntable {TABLE} {{\n  chain digest_{digest} {{\n  }}\n"
        f"  chain input {{\n    type filter hook input priority -10; policy accept;\n{rules}  }}\n}}\n"
    )
    return {
        Setting(Kind.FILE, RULES): text,
        Setting(Kind.FILE, f"{UNITS}/{UNIT}"): _UNIT,
        Setting(Kind.SYMLINK, f"{UNITS}/multi-user.target.wants/{UNIT}"): f"{UNITS}/{UNIT}",
        Setting(Kind.SYMLINK, f"{UNITS}/nftables.service.wants/{UNIT}"): f"{UNITS}/{UNIT}",
        Setting(Kind.TABLE, f"{TABLE} {RULES}"): digest,
        **({Setting(Kind.UNIT, UNIT): "active"} if systemd else {}),
    }


def _drop(passage: Passage) -> str:
    words = {4: "ip", 6: "ip6"}[passage.family]
    sources = ", ".join(passage.sources)
    packets = {
        "vrrp": "meta l4proto vrrp",
        "ah": "meta l4proto ah ip daddr 224.0.0.18",
        "sync": f"udp dport {passage.port}",
        "link": f"tcp dport {passage.port}",
        "conntrackd": f"udp dport {passage.port}",
    }[passage.kind]
    nfproto = {4: "ipv4", 6: "ipv6"}[passage.family]
    return (
        f'iifname "{passage.interface}" meta nfproto {nfproto} {packets} {words} saddr != {{ {sources} }} counter drop'
    )


BACKENDS = ("nftables", "firewalld", "ufw")
