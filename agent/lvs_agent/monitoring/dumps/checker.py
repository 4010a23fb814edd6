# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived_check.data, keepalived_bfd.data and keepalived_parent.data with keepalived's labels, from the agent's
status. Pure.
"""

from __future__ import annotations

from collections.abc import Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ...plan.dns_pools import find_server
from ..keepalived_text import last_address, weight
from ..status_parts import read_services, read_trackers

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import ServerStatus, Status

    from ...plan.checks import Service

_Value = TypeVar("_Value")
_ON = {True: "ON", False: "OFF"}
_CHECKSUMS = {"nocsum": "no checksum", "csum": "checksum", "remcsum": "remote checksum"}


def file_name(document: model.Document, name: str) -> str:
    """A dump's file name; with data_use_instance it includes the network namespace and the instance."""
    parts = "_".join(part for part in (document.net_namespace, document.instance) if part)
    if not parts or not effective.global_defs(document).data_use_instance:
        return name
    first, dot, last = name.rpartition(".")
    return f"{first}.{parts}{dot}{last}"


def general(document: model.Document, host: str) -> list[str]:
    """The global definitions, with which every data file begins."""
    glob = effective.global_defs(document)
    lines = ["------< Global definitions >------"]
    for label, value in (("Network namespace", document.net_namespace), ("Instance name", document.instance)):
        lines += [f" {label} = {value}"] if value else []
    lines.append(f" Router ID = {glob.router_id or host}")
    if glob.notification_email_from:
        lines += [f" Email notification from = {glob.notification_email_from}", " Email notification to:"]
        lines += [f"   {address}" for address in glob.notification_email or ()]
    for label, enabled in (
        ("", glob.smtp_alert),
        ("_vrrp", glob.smtp_alert_vrrp),
        ("_checker", glob.smtp_alert_checker),
    ):
        lines.append(f" Default smtp_alert{label} = {'unset' if enabled is None else 'on' if enabled else 'off'}")
    return lines


def parent(document: model.Document, host: str) -> str:
    """keepalived_parent.data."""
    return _text(general(document, host))


def sessions(document: model.Document, status: Status, host: str) -> str:
    """keepalived_bfd.data."""
    lines = [*general(document, host), "------< BFD Data >------"]
    if document.bfd_instances:
        lines.append("------< BFD Topology >------")
    tracked = read_trackers(status)
    bfd = status.get("bfd")
    own = (bfd.get("sessions") if bfd else None) or {}
    for one in document.bfd_instances:
        tracker = tracked.get(f"bfd {one.name}")
        session_state = own.get(one.name) or (tracker["verdict"] if tracker else "down")
        lines += [
            f" BFD Instance = {one.name}",
            f"   Neighbor IP = {one.neighbor_ip}",
            *([f"   Source IP = {one.source_ip}"] if one.source_ip else []),
            f"   Required min RX interval = {_microseconds(one.min_rx or 0.01)} us",
            f"   Desired min TX interval = {_microseconds(one.min_tx or 0.01)} us",
            f"   Desired idle TX interval = {_microseconds(one.idle_tx or 1.0)} us",
            f"   Detection multiplier = {one.multiplier or 5}",
            f"   {'hoplimit' if ':' in (one.neighbor_ip or '') else 'TTL'} = {one.ttl or 255}",
            f"   max_hops = {one.max_hops or 0}",
            f"   passive = {'true' if one.passive else 'false'}",
            f"   local state = {'Up' if session_state.lower() == 'up' else 'Down'}",
        ]
    return _text(lines)


def checkers(document: model.Document, status: Status, services: Mapping[str, Service], host: str) -> str:
    """keepalived_check.data."""
    lines = general(document, host)
    running = read_services(status)
    if running:
        lines.append("------< LVS Topology >------")
        for group in document.virtual_server_groups:
            six = [":" in (member.address or "") or member.family == "inet6" for member in group.members]
            have = f"IPv4 = {'no' if all(six) else 'yes'}, IPv6 = {'yes' if any(six) else 'no'}"
            lines += [" ------< Virtual server group >------", f" Virtual Server Group = {group.name}, {have}"]
            lines += [_member(member) for member in group.members]
    for now in running:
        if now["name"] in services:
            lines += _virtual(document, services[now["name"]], now)
    return _text(lines)


def _member(member: model.GroupMember) -> str:
    if member.fwmark is not None:
        return f"   FWMARK = {member.fwmark}"
    last = last_address(member)
    end = f" = {member.address}" if last is None else f" Range = {member.address}-{ip_address(last)}"
    return f"   VIP{end}, VPORT = {member.port or 0}"


def _virtual(document: model.Document, service: Service, now: status_types.Service) -> list[str]:
    block = service.block
    place = f"VIP = {block.address}, VPORT = {block.port or 0}"
    if block.group is not None:
        place = f"GROUP = {service.keepalived_name}"
    elif block.fwmark is not None:
        place = f"FWMARK = {block.fwmark}"
    six = any(each.key.family == 10 for each in service.services)
    persistence = effective.persistence_timeout(block, document.virtual_server_groups)
    sorry = now["sorry_server"]
    lines = [
        " ------< Virtual server >------",
        f" VS {place}",
        *([f"   VirtualHost = {block.virtualhost}"] if block.virtualhost else []),
        f"   Address family = inet{'6' if six else ''}",
        f"   connection timeout = {_seconds(block.connect_timeout or 5)}",
        f"   delay_loop = {_seconds(block.delay_loop or 60)}",
        f"   lvs_sched = {block.lvs_sched or 'wlc'}",
        f"   One packet scheduling = {'en' if block.ops else 'dis'}abled",
        *([f"   persistence timeout = {persistence}"] if persistence else []),
        f"   protocol = {effective.protocol(block) or 'none'}",
        f"   alpha is {_ON[bool(block.alpha)]}",
        f"   omega is {_ON[bool(block.omega)]}",
        f"   Inhibit on failure is {_ON[bool(block.inhibit_on_failure)]}",
        f"   quorum = {now['quorum']}, hysteresis = {now['hysteresis']}",
        f"   Using smtp notification = {'yes' if effective.virtual_server_smtp_alert(document, block) else 'no'}",
        f"   default forwarding method = {_method(effective.forwarding(block))}",
        *([f"   sorry server = {sorry['name']}"] if sorry else []),
        "   alive = 1",
        f"   quorum_state_up = {int(now['quorum_up'])}",
    ]
    for server in now["servers"]:
        real = find_server(service, server["name"])
        if real is not None:
            lines += _real(document, block, real, server)
    return lines


def _real(
    document: model.Document, above: model.VirtualServer, block: model.RealServer, now: ServerStatus
) -> list[str]:
    effective_weight = weight(now)
    port = effective.real_server_port(above, block)
    return [
        "   ------< Real server >------",
        f"   RIP = {block.address}, RPORT = {port}, WEIGHT = {effective_weight} EFF WEIGHT = {effective_weight}",
        f"   forwarding method = {_method(effective.forwarding(above, block))}",
        f"   Alpha is {_ON[bool(_own_or_inherited(block.alpha, above.alpha))]}",
        f"   connection timeout = {_seconds(_own_or_inherited(block.connect_timeout, above.connect_timeout) or 5)}",
        f"   connection limit range = {block.lthreshold or 0} -> {block.uthreshold or 0}",
        f"   Delay loop = {_seconds(_own_or_inherited(block.delay_loop, above.delay_loop) or 60)}",
        f"   Inhibit on failure is {_ON[effective.inhibit_on_failure(above, block)]}",
        f"   Using smtp notification = {'yes' if effective.real_server_smtp_alert(document, block) else 'no'}",
        f"   initial weight = {now['configured_weight']}",
        f"   effective weight = {effective_weight}",
        f"   alive = {int(now['alive'])}",
        f"   num failed checkers = {sum(not check['up'] for check in now['checks'])}",
        f"   RS set = {int(now['weight'] is not None)}",
    ]


def _own_or_inherited(own: _Value | None, above: _Value | None) -> _Value | None:
    return above if own is None else own


def _method(method: model.Forwarding) -> str:
    kind = method.tunnel_type or "ipip"
    if method.method != "TUN":
        return method.method
    port = f", port = {method.tunnel_port or 0}" if kind == "gue" else ""
    checksum = "" if kind == "ipip" else f", {_CHECKSUMS[method.checksum or 'nocsum']}"
    return f"TUN, type = {kind.upper()}{port}{checksum}"


def _seconds(value: float) -> str:
    return f"{value:.6f}"


def _microseconds(value: float) -> int:
    return round(value * 1000000)


def _text(lines: list[str]) -> str:
    return "".join(f"{line}\n" for line in lines)
