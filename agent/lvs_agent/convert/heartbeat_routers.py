# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts heartbeat's resource groups to virtual routers in the YAML description. Pure."""

from __future__ import annotations

import re
import shlex
from typing import TYPE_CHECKING

from .heartbeat import ADDRESSES, Cluster, Group, Resource
from .names import Names, is_address
from .peers import Peers
from .source import DIFFERENT, LOST, OPEN, Source

if TYPE_CHECKING:
    from .yaml_types import Settings

FIRST_ID = 51
PING_WEIGHT = -20
"""Larger than the difference between two priorities, so that a director that reaches fewer ping nodes yields, and
nothing changes if both lose all."""
MAX_PINGS = 4
STORAGE = {"Filesystem", "drbddisk", "drbdupper", "MailTo", "LVM", "Raid1", "ServeRAID"}
RESOURCE_D = "/etc/ha.d/resource.d"
INIT_D = "/etc/init.d/"
BUNDLED_SCRIPTS = {
    "AudibleAlarm", "Delay", "ICP", "IPsrcaddr", "LinuxSCSI", "OCF", "SendArp", "WAS", "WinPopup", "Xinetd", "apache",
    "db2", "hto-mapfuncs", "ids", "portblock",
}  # fmt: skip
"""The scripts that heartbeat installs in resource.d."""
MISSED_ADVERTS = 3.5
"""The approximate number of missed advertisements before a backup takes over."""
SLOW_ADVERT_INT = 4


def convert_groups(source: Source, cluster: Cluster, groups: list[Group], names: Names) -> Settings:
    """The virtual routers, each with its `directors`: the owner first."""
    pings = cluster.pings[:MAX_PINGS] if cluster.ipfail else []
    if cluster.ipfail and len(cluster.pings) > MAX_PINGS:
        source.warn(
            LOST, 1, f"only the first {MAX_PINGS} ping nodes of ha.cf are tracked", "use ping_node to track more"
        )
    scripts: list[Settings] = [
        {
            "name": f"ping_{at}",
            "script": _ping_command(group),
            "interval": 2,
            "timeout": 2,
            "weight": PING_WEIGHT,
            "fall": 3,
        }
        for at, group in enumerate(pings, 1)
    ]
    routers = [
        _convert_group(source, cluster, group, at, [str(script["name"]) for script in scripts], names)
        for at, group in enumerate(groups)
    ]
    result: Settings = {}
    if scripts:
        result["vrrp_scripts"] = scripts
    result["vrrp_instances"] = instances = [router for router in routers if router is not None]
    sync_daemons = [router.pop("lvs_sync") for router in instances if "lvs_sync" in router]
    if sync_daemons:
        result["global_defs"] = {"lvs_sync_daemon": sync_daemons[0]}
    return result


def _ping_command(group: tuple[str, ...]) -> list[str]:
    """The command of a check that succeeds while one of these addresses answers."""
    command = " || ".join(f"ping -c 1 -W 1 -q {shlex.quote(address)}" for address in group)
    if len(group) == 1:
        return ["/usr/bin/ping", "-c", "1", "-W", "1", "-q", group[0]]
    return ["/bin/sh", "-c", command]


def _convert_group(
    source: Source, cluster: Cluster, group: Group, at: int, tracked: list[str], names: Names
) -> Settings | None:
    addresses = [_convert_address(resource, names) for resource in group.resources if resource.name in ADDRESSES]
    if not addresses:
        source.warn(LOST, group.line, "a group without an address cannot become a virtual router")
        return None
    interfaces = [match[1] for match in (re.search(r" dev (\S+)", text) for text in addresses) if match]
    interface = (interfaces or ["eth0"])[0]
    if len(interfaces) < len(addresses):
        message = (
            f"heartbeat takes an address's interface from the routing table, which no file has: {interface} is assumed"
        )
        source.warn(OPEN, group.line, message, "set interface to the one that `ip route get ADDRESS` shows")
    if any("/" not in text.partition(" ")[0] for text in addresses):
        message = "heartbeat takes a missing prefix length from the routing table; here it becomes a host address"
        source.note(DIFFERENT, group.line, message, "write ADDRESS/LENGTH if the network's route depends on it")
    number = FIRST_ID + at
    source.warn(
        OPEN, group.line, f"virtual_router_id {number} was chosen, because heartbeat has none",
        "no other virtual router of the segment may have it: lvs-agent segment shows them",
    )  # fmt: skip
    router: Settings = {"name": f"VI_{at + 1}", "interface": interface, "virtual_router_id": number}
    router["directors"] = [group.node, *(name for name in cluster.nodes if name != group.node)]
    deadtime = cluster.times.get("deadtime", 30)
    router["advert_int"] = advert_int = max(1, int(deadtime / MISSED_ADVERTS))
    if advert_int > SLOW_ADVERT_INT:
        remedy = "advert_int 1 notices it after 4 s"
        source.warn(
            OPEN, group.line, f"a dead director is noticed after about {deadtime:g} s, as with heartbeat", remedy
        )
    if not cluster.failback and tracked:
        remedy = "a backup with nopreempt would not take over from a master that has lost its ping nodes"
        source.warn(DIFFERENT, group.line, "the address returns to its owner: auto_failback off is not kept", remedy)
    elif not cluster.failback:
        router.update(nopreempt=True, state="BACKUP")
    router["virtual_ipaddress"] = advertised = [text for text in addresses if _is_ipv6(text) == _is_ipv6(addresses[0])]
    if advertised != addresses:  # an advert has addresses of one family
        router["virtual_ipaddress_excluded"] = [text for text in addresses if text not in advertised]
    _set_transport(source, cluster, group, router, names, is_ipv6=_is_ipv6(addresses[0]))
    if tracked:
        router["track_script"] = tracked
    _convert_other_resources(source, group, router)
    return router


def _is_ipv6(line: str) -> bool:
    return ":" in line.partition(" ")[0]


def _set_transport(
    source: Source, cluster: Cluster, group: Group, router: Settings, names: Names, *, is_ipv6: bool
) -> None:
    """Send adverts by unicast if heartbeat had only that on the interface, and report what changes."""
    interface = router["interface"]
    if interface in cluster.interfaces or not (cluster.interfaces or cluster.ucasts):
        return
    family = 6 if is_ipv6 else 4
    hosts = [
        peer if is_address(peer) else names.host(peer, family) for link, peer in cluster.ucasts if link == interface
    ]
    peers = [peer for peer in hosts if peer and _is_ipv6(peer) == is_ipv6]
    if not peers:
        links = ", ".join(
            dict.fromkeys([*cluster.interfaces, *(f"{link} by unicast" for link, _peer in cluster.ucasts)])
        )
        message = f"heartbeat used {links}; the adverts go by multicast on {interface}, where the addresses are"
        source.warn(DIFFERENT, group.line, message, "if that network carries no multicast, set unicast_peer")
        return
    owners = {names.host(node, family): node for node in cluster.nodes} if len(peers) > 1 else {}
    router["unicast_peer"] = Peers.at({peer: owners.get(peer, "") for peer in peers})
    source.warn(
        OPEN, group.line, f"the adverts go by unicast, as ucast did; ha.cf does not tell who has {', '.join(peers)}",
        "in keepalived.conf, unicast_peer must name the other directors only; the roles take each one's lvs_address",
    )  # fmt: skip


def _script_path(name: str) -> str:
    """Where heartbeat finds a resource's script: in resource.d, or else in init.d."""
    return name if name.startswith("/") else f"{RESOURCE_D if name in BUNDLED_SCRIPTS else '/etc/init.d'}/{name}"


def _is_service(resource: Resource) -> bool:
    """Whether it is an init script without arguments. systemd has a unit of the same name for each."""
    is_init_script = _script_path(resource.name).startswith(INIT_D) and not resource.arguments
    return is_init_script and bool(re.fullmatch(r"[\w.-]+", resource.name.removeprefix(INIT_D), re.ASCII))


def _convert_address(resource: Resource, names: Names) -> str:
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


def _convert_other_resources(source: Source, group: Group, router: Settings) -> None:
    """Convert other resources to `run` or to notify scripts; those that need fencing are not converted."""
    units: list[str] = []
    scripts: list[list[str]] = []
    for resource in group.resources:
        if resource.name in ADDRESSES or resource.name == "ldirectord":
            continue
        if resource.name in STORAGE:
            remedy = "shared data needs fencing and a start order: use Pacemaker for it"
            source.warn(LOST, group.line, f"{resource.name} cannot be managed by a virtual router", remedy)
        elif resource.name == "LVSSyncDaemonSwap":
            interface = resource.arguments[1] if len(resource.arguments) > 1 else router["interface"]
            router["lvs_sync"] = f"{interface} {router['name']}"
        elif _is_service(resource):
            units.append(resource.name.removeprefix(INIT_D).removesuffix(".sh"))
        else:
            scripts.append([_script_path(resource.name), *resource.arguments])
    if units:
        router["run"] = units
        source.warn(
            DIFFERENT, group.line, f"{', '.join(units)}: run as systemd units, whose failure moves the addresses",
            f"a script in {RESOURCE_D} needs a unit of its name; keepalived does not know run",
        )  # fmt: skip
    if not scripts:
        return
    order = ", and they keep no order with the units" if units else ""
    source.warn(
        DIFFERENT, group.line, f"scripts start and stop with the state; their exit status is ignored{order}",
        f"check their paths: heartbeat takes a script from {RESOURCE_D} if it is there;"
        " keep those files when you uninstall heartbeat",
    )  # fmt: skip
    start = "; ".join(shlex.join([*script, "start"]) for script in scripts)
    stop = "; ".join(shlex.join([*script, "stop"]) for script in reversed(scripts))
    router["notify_master"] = ["/bin/sh", "-c", start]
    for state in ("notify_backup", "notify_fault", "notify_stop"):
        router[state] = ["/bin/sh", "-c", stop]
