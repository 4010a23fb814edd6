# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts heartbeat's resource groups to virtual routers in the YAML description. Pure."""

from __future__ import annotations

import re
import shlex
from typing import Any

from .heartbeat import ADDRESSES, Cluster, Group, Resource
from .names import Names, is_address
from .peers import Peers
from .source import DIFFERENT, LOST, OPEN, Source

FIRST_ID = 51
PING_WEIGHT = -20
"""Larger than the difference between two priorities, so that a director that reaches fewer ping nodes yields, and
nothing changes if both lose all."""
MOST_PINGS = 4
STORAGE = {"Filesystem", "drbddisk", "drbdupper", "MailTo", "LVM", "Raid1", "ServeRAID"}
RESOURCE_D = "/etc/ha.d/resource.d"
SHIPPED = {
    "AudibleAlarm", "Delay", "ICP", "IPsrcaddr", "LinuxSCSI", "OCF", "SendArp", "WAS", "WinPopup", "Xinetd", "apache",
    "db2", "hto-mapfuncs", "ids", "portblock",
}  # fmt: skip
"""The scripts that heartbeat installs in resource.d."""
LOST_TIME = 3.5
"""The approximate number of missed advertisements before a backup takes over."""
EVERY_SECOND = 4


def description(source: Source, cluster: Cluster, groups: list[Group], names: Names) -> dict[str, Any]:
    """The virtual routers, each with its `directors`: the owner first."""
    pings = cluster.pings[:MOST_PINGS] if cluster.ipfail else []
    if cluster.ipfail and len(cluster.pings) > MOST_PINGS:
        source.warn(LOST, 1, f"only the first {MOST_PINGS} ping nodes of ha.cf are tracked", "ping_node takes more")
    scripts = [
        {"name": f"ping_{at}", "script": _ping(group), "interval": 2, "timeout": 2, "weight": PING_WEIGHT, "fall": 3}
        for at, group in enumerate(pings, 1)
    ]
    routers = [
        _router(source, cluster, group, at, [str(script["name"]) for script in scripts], names)
        for at, group in enumerate(groups)
    ]
    found: dict[str, Any] = {}
    if scripts:
        found["vrrp_scripts"] = scripts
    found["vrrp_instances"] = [router for router in routers if router is not None]
    synced = [router.pop("lvs_sync") for router in found["vrrp_instances"] if "lvs_sync" in router]
    if synced:
        found["global_defs"] = {"lvs_sync_daemon": synced[0]}
    return found


def _ping(group: Any) -> list[str]:
    """The command of a check that succeeds while one of these addresses answers."""
    asked = " || ".join(f"ping -c 1 -W 1 -q {shlex.quote(address)}" for address in group)
    if len(group) == 1:
        return ["/usr/bin/ping", "-c", "1", "-W", "1", "-q", group[0]]
    return ["/bin/sh", "-c", asked]


def _router(
    source: Source, cluster: Cluster, group: Group, at: int, tracked: list[str], names: Names
) -> dict[str, Any] | None:
    addresses = [_address(resource, names) for resource in group.resources if resource.name in ADDRESSES]
    if not addresses:
        source.warn(LOST, group.line, "a group without an address is nothing for a virtual router")
        return None
    interfaces = [found[1] for found in (re.search(r" dev (\S+)", text) for text in addresses) if found]
    interface = (interfaces or ["eth0"])[0]
    if len(interfaces) < len(addresses):
        message = (
            f"heartbeat takes an address's interface from the routing table, which no file has: {interface} is taken"
        )
        source.warn(OPEN, group.line, message, "set interface to the one that `ip route get ADDRESS` shows")
    if any("/" not in text.partition(" ")[0] for text in addresses):
        message = "heartbeat takes a missing prefix length from the routing table; here the address stands alone"
        source.note(DIFFERENT, group.line, message, "write ADDRESS/LENGTH if the network's route depends on it")
    number = FIRST_ID + at
    source.warn(
        OPEN, group.line, f"virtual_router_id {number} is taken, as heartbeat has none",
        "no other virtual router of the segment may have it: lvs-agent segment shows them",
    )  # fmt: skip
    found: dict[str, Any] = {"name": f"VI_{at + 1}", "interface": interface, "virtual_router_id": number}
    found["directors"] = [group.node, *(name for name in cluster.nodes if name != group.node)]
    deadtime = cluster.times.get("deadtime", 30)
    found["advert_int"] = max(1, int(deadtime / LOST_TIME))
    if found["advert_int"] > EVERY_SECOND:
        mend = "advert_int 1 notices it after 4 s"
        source.warn(OPEN, group.line, f"a dead director is noticed after about {deadtime:g} s, as by heartbeat", mend)
    if not cluster.failback and tracked:
        mend = "a backup with nopreempt leaves a master alone whose ping nodes are gone"
        source.warn(DIFFERENT, group.line, "the address returns to its owner: auto_failback off is not kept", mend)
    elif not cluster.failback:
        found.update(nopreempt=True, state="BACKUP")
    found["virtual_ipaddress"] = [text for text in addresses if _is_ipv6(text) == _is_ipv6(addresses[0])]
    if found["virtual_ipaddress"] != addresses:  # an advert has addresses of one family
        found["virtual_ipaddress_excluded"] = [text for text in addresses if text not in found["virtual_ipaddress"]]
    _transport(source, cluster, group, found, names)
    if tracked:
        found["track_script"] = tracked
    _others(source, group, found)
    return found


def _is_ipv6(line: str) -> bool:
    return ":" in line.partition(" ")[0]


def _transport(source: Source, cluster: Cluster, group: Group, found: dict[str, Any], names: Names) -> None:
    """Send adverts by unicast if heartbeat had only that on the interface, and report what changes."""
    interface, six = found["interface"], _is_ipv6(found["virtual_ipaddress"][0])
    if interface in cluster.interfaces or not (cluster.interfaces or cluster.ucasts):
        return
    family = 6 if six else 4
    hosts = [
        peer if is_address(peer) else names.host(peer, family) for link, peer in cluster.ucasts if link == interface
    ]
    peers = [peer for peer in hosts if peer and _is_ipv6(peer) == six]
    if not peers:
        links = ", ".join(
            dict.fromkeys([*cluster.interfaces, *(f"{link} by unicast" for link, _peer in cluster.ucasts)])
        )
        message = f"heartbeat used {links}; the adverts go by multicast on {interface}, where the addresses are"
        source.warn(DIFFERENT, group.line, message, "if that network carries no multicast, set unicast_peer")
        return
    owners = {names.host(node, family): node for node in cluster.nodes} if len(peers) > 1 else {}
    found["unicast_peer"] = Peers.at({peer: owners.get(peer, "") for peer in peers})
    source.warn(
        OPEN, group.line, f"the adverts go by unicast, as ucast did; ha.cf does not tell who has {', '.join(peers)}",
        "in keepalived.conf, unicast_peer must name the other directors only; the roles take each one's lvs_address",
    )  # fmt: skip


def _script_path(name: str) -> str:
    """Where heartbeat finds a resource's script: in resource.d, or else in init.d."""
    return name if name.startswith("/") else f"{RESOURCE_D if name in SHIPPED else '/etc/init.d'}/{name}"


def _address(resource: Resource, names: Names) -> str:
    """Convert IP[/LENGTH[/INTERFACE[:LABEL]][/BROADCAST]] to a line of virtual_ipaddress."""
    address, *parts = "/".join(resource.arguments).split("/")
    words = [address]
    link = names.link(address) if names.link else None
    if parts and parts[0][:1].isdigit():
        mask = parts.pop(0)
        if "." in mask:
            mask = str(sum(bin(int(byte)).count("1") for byte in mask.split(".") if byte.isdigit()))
        words[0] += f"/{mask}"
    elif link:
        words[0] += f"/{link[1]}"
    for part in parts:
        if part and part[0].isdigit():
            words += ["brd", part]
        elif part:
            words += ["dev", part.partition(":")[0]]
            if ":" in part:
                words += ["label", part]
    return " ".join([*words, "dev", link[0]] if link and "dev" not in words else words)


def _others(source: Source, group: Group, found: dict[str, Any]) -> None:
    """Convert other resources to notify scripts; those that need fencing are not converted."""
    scripts: list[list[str]] = []
    for resource in group.resources:
        if resource.name in ADDRESSES or resource.name == "ldirectord":
            continue
        if resource.name in STORAGE:
            mend = "data needs fencing and an order: Pacemaker has them"
            source.warn(LOST, group.line, f"{resource.name} is no matter of virtual routers", mend)
        elif resource.name == "LVSSyncDaemonSwap":
            interface = resource.arguments[1] if len(resource.arguments) > 1 else found["interface"]
            found["lvs_sync"] = f"{interface} {found['name']}"
        else:
            scripts.append([_script_path(resource.name), *resource.arguments])
    if not scripts:
        return
    source.warn(
        DIFFERENT, group.line, "scripts start and stop with the state; their result counts for nothing",
        f"check their paths: heartbeat takes a script from {RESOURCE_D} if it is there, and keep those when it goes",
    )  # fmt: skip
    start = "; ".join(shlex.join([*script, "start"]) for script in scripts)
    stop = "; ".join(shlex.join([*script, "stop"]) for script in reversed(scripts))
    found["notify_master"] = ["/bin/sh", "-c", start]
    for state in ("notify_backup", "notify_fault", "notify_stop"):
        found[state] = ["/bin/sh", "-c", stop]
