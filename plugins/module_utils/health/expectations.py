# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives from a director's file what it expects of the hosts; pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ..conf import model
from ..conf.model import effective, track_check
from ..conf.model.services import list_services
from ..conf.rules.global_defs import scripts
from ..conf.rules.scripts import owner
from ..network import CONNTRACKD_MODULE
from ..service_key import ServiceKey
from . import client_checks
from .records import MASQUERADE, Address, DnsPool, ExpectedServer, Requirements, Router, Service, name_service

MAX_RANGE_SIZE = 1024
DEFAULTS = (
    "advert_int",
    "nopreempt",
    "finish_timeout",
    "reset_connections",
    "redispatch",
    "lvs_sched",
    "sloppy_tcp",
    "drain_timeout",
)
"""Those in `keywords` of a router or a service that the short form chooses, unless the user does."""
_INTERPRETER = re.compile(r"(.*/)?(env|(ba|da|k|z)?sh|python|perl|ruby|php|node)[0-9.]*")


def derive(document: model.Document) -> Requirements:
    """The expectations of one director."""
    settings = effective.global_defs(document)
    routes = [
        *document.static_routes,
        *(route for instance in document.vrrp_instances for route in instance.virtual_routes),
    ]
    root_scripts = list(_list_root_scripts(document)) if settings.enable_script_security else []
    return {
        "routers": [_derive_router(document, instance) for instance in document.vrrp_instances],
        "services": [service for server in document.virtual_servers for service in _derive_services(document, server)],
        "interfaces": {} if settings.dynamic_interfaces else _list_interfaces(document),
        "sources": _list_sources(document),
        "units": {
            track_check.unit_name(block.unit): f"unit of vrrp_track_check {block.name}"
            for block in track_check.list_tracked_checks(document)
            if block.unit
        },
        "lone_units": track_check.list_lone_units(document),
        "scripts": effective.script_programs(document),
        "root_scripts": list(dict.fromkeys(path for path, _is_default in root_scripts)),
        "defaults_to_root": list(dict.fromkeys(path for path, is_default in root_scripts if is_default)),
        "ranges": list(_list_ranges(document)),
        "static_addresses": [_normalise(item.address) for item in document.static_ipaddress],
        "modules": _list_modules(document),
        "gateways": [_normalise(route.via) for route in routes if route.via],
        "routed": settings.announce_table is not None,
        "needs_clock": any(
            instance.auth_hmac and instance.auth_hmac.anti_replay != "monotonic" for instance in document.vrrp_instances
        ),
        "namespace": document.net_namespace or document.net_namespace_ipvs or "",
        "is_linked": bool(settings.peers),
        "syncs": effective.sync_daemon(document) is not None,
        "conntrack_sync": bool(settings.conntrack_sync),
    }


def _derive_router(document: model.Document, instance: model.VrrpInstance) -> Router:
    interface = instance.interface or ""
    addresses: list[Address] = [
        {"address": _normalise(item.address), "prefixlen": item.prefixlen, "interface": item.dev or interface}
        for item in instance.all_addresses
    ]
    groups = [group.group or () for group in document.vrrp_sync_groups]
    router: Router = {
        "name": instance.name,
        "interface": interface,
        "vrid": instance.virtual_router_id or 0,
        "family": effective.family(instance),
        "priority": effective.priority(instance),
        "advert_int": effective.advert_int(document, instance),
        "addresses": addresses,
        "shared": bool(instance.active_active),
        "own_device": bool(instance.use_vmac or instance.use_ipvlan),
        "trackers": list(dict.fromkeys(_list_trackers(document, instance))),
        "keywords": {
            "advert_int": effective.advert_int(document, instance),
            "nopreempt": effective.nopreempt(instance),
            "preempt_delay": effective.preempt_delay(document, instance),
            "finish_timeout": instance.finish_timeout or 0,
            "reset_connections": bool(instance.reset_connections),
            "redispatch": bool(instance.redispatch),
            "run": bool(instance.run),
            "group": next((list(members) for members in groups if instance.name in members), []),
        },
    }
    blocks = [block for block in track_check.list_checks_of(document, instance) if not is_ambiguous(document, block)]
    client_ports = map(client_checks.describe_client_port, blocks)
    if ports := [port for port in client_ports if port is not None]:
        router["client_ports"] = ports
    return router


def is_ambiguous(document: model.Document, block: model.VrrpTrackCheck) -> bool:
    """Return whether a tracked check guesses its clients' port, and has several floating IPs of one address family.

    Some of them may be meant for other applications, so the port cannot be expected on all.
    """
    if not block.client_port_guessed or (block.probe and block.probe.port):
        return False
    vips: set[str] = set()
    for instance in document.vrrp_instances:
        if any(line.name == block.name for line in instance.track_check):
            vips.update(_normalise(item.address) for item in instance.virtual_ipaddress)
    balanced = {_normalise(server.address) for server in document.virtual_servers if server.address}
    floating = [vip for vip in vips - balanced if not vip.startswith("fe80:")]
    ipv6_count = sum(":" in vip for vip in floating)
    return ipv6_count > 1 or len(floating) - ipv6_count > 1


def _list_trackers(document: model.Document, instance: model.VrrpInstance) -> Iterator[str]:
    """The tracked scripts, checks and processes of an instance and its group, without the reversed ones."""
    groups = [group for group in document.vrrp_sync_groups if instance.name in (group.group or ())]
    declared = {("script", one.name): one.weight for one in document.vrrp_scripts}
    declared.update({("process", one.name): one.weight for one in document.vrrp_track_processes})
    declared.update({("check", one.name): one.weight for one in document.vrrp_track_checks})
    blocks: list[model.VrrpInstance | model.VrrpSyncGroup] = [instance, *groups]
    for block in blocks:
        for kind, tracks in (
            ("script", block.track_script),
            ("check", block.track_check),
            ("process", block.track_process),
        ):
            for track in tracks:
                weight = declared.get((kind, track.name))
                if not (bool(weight and weight.reverse) if track.reverse is None else track.reverse):
                    yield f"{kind} {track.name}"


def _derive_services(document: model.Document, server: model.VirtualServer) -> Iterator[Service]:
    """One service, or one for each member of its group. The first address of a range stands for the range."""
    first_key = ""
    for family, protocol, address, port, fwmark, span in list_services(document, server):
        if span is not None and span.prefixlen is not None:
            continue
        normalised = _normalise(address)
        key = ServiceKey.for_mark(fwmark, family) if fwmark else ServiceKey.for_endpoint(protocol, normalised, port)
        first_key = first_key or str(key)
        service: Service = {
            "name": name_service(key),
            "label": server.snmp_name or "",
            "address": normalised,
            "protocol": protocol,
            "port": port,
            "fwmark": fwmark,
            "family": family,
            "servers": list(_derive_servers(server, port)),
            "suspended": bool(server.ha_suspend),
            "ports": server.list_port_ranges(),
            "snat": (server.snat_address or MASQUERADE) if server.snat else "",
            "client_check": client_checks.choose_check(document, server, port),
            "weights": _list_weights(server),
            "is_persistent": bool(effective.persistence_timeout(server)),
            "limits_connections": any(real.uthreshold for real in server.server_blocks),
            "keywords": {
                "lvs_sched": server.lvs_sched or "wlc",
                "sloppy_tcp": bool(server.sloppy_tcp),
                "drain_timeout": effective.drain_timeout(server),
                "reset_connections": bool(server.reset_connections),
                "redispatch": effective.redispatch(server),
                "address_hash": _describe_address_hash(server),
            },
        }
        if server.dns_pool is not None:
            service["dns_pool"] = _derive_pool(server, server.dns_pool, port, first_key)
        if server.probe is not None:
            service["page"] = client_checks.describe_page(server, server.probe)
        yield service


def _list_root_scripts(document: model.Document) -> Iterator[tuple[str, bool]]:
    """Yield each file that root runs, and whether that is only because of the global script_user."""
    settings = effective.global_defs(document)
    for block, _keyword, script in scripts(document):
        if script is None or not script.argv:
            continue
        account = script if script.user else owner(settings, block)
        if account is not None and {account.user, account.group} & {"root", "0"}:
            for path in _list_programs(script.argv):
                yield path, account is settings.script_user


def _list_programs(argv: Sequence[str]) -> Iterator[str]:
    """Yield the program of a command. Of `env sh -e /a.sh`, and other interpreters, also yield the script's path."""
    for word in argv:
        if word.startswith("-"):
            continue
        if word == argv[0] or re.fullmatch(r"/\S+", word):
            yield word
        if not _INTERPRETER.fullmatch(word):
            return


def _list_ranges(document: model.Document) -> Iterator[tuple[str, str, int]]:
    for server in document.virtual_servers:
        for service in list_services(document, server):
            for address in service.list_addresses(MAX_RANGE_SIZE) if service.span else ():
                yield service.protocol, address, service.port


def _derive_pool(server: model.VirtualServer, pool: model.DnsPool, service_port: int, key: str) -> DnsPool:
    template = _derive_server(pool.address, pool.port, effective.forwarding(server, pool), service_port)
    template["check_port"] = _find_check_port(server, pool)
    checks_own_port = _find_check_port(server, replace(pool, port=1)) != _find_check_port(server, replace(pool, port=2))
    return {
        "key": key,
        "name": pool.name,
        "networks": list(pool.networks),
        "server": template,
        "checks_own_port": checks_own_port,
    }


def _describe_address_hash(server: model.VirtualServer) -> list[object]:
    """Return all that decides which server an address gets. It is empty unless the scheduler hashes only addresses."""
    if server.lvs_sched not in ("sh", "mh") or server.sh_port or server.mh_port:
        return []
    weighted_servers = [[real.address, effective.weight(server, real)] for real in server.real_servers]
    return [server.lvs_sched, *weighted_servers]


def _list_weights(server: model.VirtualServer) -> list[int]:
    """Return the weights of the servers that one client can reach in turn, or [] if all its requests may go to one."""
    prefers_one = server.lvs_sched in ("fo", "ovf", "dh", "lblc", "lblcr")
    if _describe_address_hash(server) or prefers_one or effective.persistence_timeout(server):
        return []
    pool = max(server.real_servers, server.backup_real_servers, key=len)
    return [weight for real in pool if (weight := effective.weight(server, real))]


def _derive_servers(server: model.VirtualServer, service_port: int) -> Iterator[ExpectedServer]:
    for position, real in enumerate(server.all_servers):
        derived = _derive_server(real.address, real.port, effective.forwarding(server, real), service_port)
        derived["has_check"] = bool(real.checks)
        checks = [check for check in real.checks if isinstance(check, model.Check)]
        awaits_check = any(effective.timing(server, real, check).alpha for check in checks)
        derived["starts_up"] = effective.weight(server, real) > 0 and not awaits_check
        derived["label"] = real.snmp_name or ""
        yield {**derived, "backup": position >= len(server.real_servers), "check_port": _find_check_port(server, real)}
    sorry = server.sorry_server
    if sorry is not None:
        derived = _derive_server(sorry.address, sorry.port, effective.sorry_forwarding(server), service_port)
        yield {**derived, "sorry": True}


def _derive_server(address: str, port: int | None, forwarding: model.Forwarding, service_port: int) -> ExpectedServer:
    return {
        "label": "",
        "address": _normalise(address),
        "port": (port if forwarding.method == "NAT" else 0) or service_port,
        "method": forwarding.method,
        "sorry": False,
        "backup": False,
        "check_port": 0,
        "has_check": False,
        "starts_up": False,
        "tunnel_type": forwarding.tunnel_type or "ipip",
        "tunnel_port": forwarding.tunnel_port or 0,
    }


def _find_check_port(server: model.VirtualServer, real: model.RealServer) -> int:
    """The port of the first check that opens an ordinary TCP connection to the server's own address, or 0."""
    for check in real.checks:
        if not isinstance(check, model.NetworkCheck) or check.ip_protocol != "tcp" or check.needs_login:
            continue
        if isinstance(check, model.SmtpCheck) and check.hosts:
            continue
        address, port = effective.check_target(server, real, check)
        if address == real.address and not (check.data_path or check.bindto or check.bind_if or check.fwmark):
            return port
    return 0


def _list_interfaces(document: model.Document) -> dict[str, str]:
    """The interfaces that must exist, without those that the engine creates."""
    named: dict[str, str] = {}
    created: list[str | None] = []
    for instance in document.vrrp_instances:
        place = f"of vrrp_instance {instance.name}"
        named.update({track.name: f"track_interface {place}" for track in instance.track_interface})
        for item in instance.all_addresses:
            named[item.dev or ""] = f"dev of {item.address}"
        named[instance.vrf or ""] = f"vrf {place}"
        named[instance.interface or ""] = f"interface {place}"
        device = instance.use_vmac or instance.use_ipvlan
        if device is not None:
            created += [device.name, f"vrrp.{instance.virtual_router_id}", f"vrrp6.{instance.virtual_router_id}"]
    for group in document.vrrp_sync_groups:
        named.update(
            {track.name: f"track_interface of vrrp_sync_group {group.name}" for track in group.track_interface}
        )
    daemon = effective.sync_daemon(document)
    if daemon is not None:
        named.setdefault(daemon.interface, "lvs_sync_daemon")
    return {name: keyword for name, keyword in named.items() if name and name not in created}


def _list_sources(document: model.Document) -> dict[str, str]:
    """The source addresses that must exist, without those that the engine sets or waits for."""
    named: dict[str | None, str] = {}
    own = [*(item.address for item in document.static_ipaddress), *document.list_vips()]
    for instance in document.vrrp_instances:
        if not (instance.track_src_ip or instance.use_ipvlan or instance.use_vmac):
            named[instance.mcast_src_ip] = f"mcast_src_ip of vrrp_instance {instance.name}"
            named[instance.unicast_src_ip] = f"unicast_src_ip of vrrp_instance {instance.name}"
    for server in document.virtual_servers:
        for real in server.server_blocks:
            named.update({getattr(check, "bindto", None): f"bindto for {real.address}" for check in real.checks})
    if effective.global_defs(document).dynamic_interfaces:
        return {}
    exempt = {_normalise(address) for address in own}
    return {_normalise(one): keyword for one, keyword in named.items() if one and _normalise(one) not in exempt}


def _list_modules(document: model.Document) -> list[str]:
    """Return the kernel modules that a file needs."""
    schedulers = {f"ip_vs_{server.lvs_sched or 'wlc'}" for server in document.virtual_servers}
    engines = {
        f"ip_vs_pe_{server.persistence_engine}" for server in document.virtual_servers if server.persistence_engine
    }
    of_services = ["ip_vs", *sorted(schedulers | engines)] if schedulers else []
    return [*of_services, CONNTRACKD_MODULE] if effective.global_defs(document).conntrack_sync else of_services


def _normalise(address: str) -> str:
    try:
        return str(ipaddress.ip_address(address.partition("%")[0]))
    except ValueError:
        return address
