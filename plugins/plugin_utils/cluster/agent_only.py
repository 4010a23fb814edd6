# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the agent's keywords in a file for the engine keepalived, which would skip them; pure."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING, Finding, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import lvs, redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_host
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.keepalived_only import Replacements, identify_server

_REMEDY = "use director_engine: agent"
_CHECK_WORDS = ("http2", "proxy_protocol")
_URL_WORDS = ("method", "header", "username", "body")
_PLAIN = (None, (), "GET")
_EFFECTS = {
    "reset_connections": "idle clients of {} do not notice a move",
    "finish_timeout": "each move of {} breaks its connections",
    "redispatch": "a restart of the programs on {} refuses clients",
    "reply_from_vip": "a UDP service on {} may reply from the host's own address",
    "send_from_vip": "the master of {} sends from its own address",
    "active_active": "only the master of {} serves clients",
}


def list_findings(document: model.Document, replaced: Replacements, file: str) -> list[Finding]:
    """Return an error where the cluster would not work without a keyword, and a warning where clients fare worse."""
    return [
        Finding(level, "agent-only", message, f"{_REMEDY}, or {other_way}" if other_way else _REMEDY, path=file)
        for level, found in ((ERROR, _list_refusals(document, replaced)), (WARNING, _list_harms(document)))
        for message, other_way in found
    ]


def _list_refusals(document: model.Document, replaced: Replacements) -> Iterator[tuple[str, str]]:
    """Yield what would happen, and what keepalived has in its place."""
    for check in _list_unreplaced_checks(document, replaced.instances):
        harm = "the address would stay on a host whose service is dead"
        yield f"keepalived does not run vrrp_track_check {check.name}, so {harm}", _suggest_track_script(check)
    if effective.global_defs(document).conntrack_sync:
        yield "keepalived does not know conntrack_sync, so each move would break the forwarded connections", ""
    for service in document.virtual_servers:
        name = f"virtual_server {lvs.name(service)}"
        if service.backup_real_servers:
            harm = f"the backup servers of {name} would never take over"
            yield f"keepalived does not know backup_real_server, so {harm}", "a sorry_server, which is not checked"
        if service.dns_pool:
            harm = f"{name} would get none of {service.dns_pool.name}"
            yield f"keepalived takes no servers from DNS, so {harm}", "list the servers in real_servers"
    for block in document.vrrp_instances:
        if block.acquire is not None and block.name not in replaced.notifying:
            message = f"keepalived does not run acquire, so clients would not reach a new master of {block.name}"
            yield message, "notify_master, which is neither verified nor repeated"
        if block.run and block.name not in replaced.notifying:
            message = f"keepalived does not know run, so {block.run[0]} would not follow the VIPs of {block.name}"
            yield message, "notify_master and notify_backup, which neither wait for the unit nor notice its death"
    first_server: dict[str, str] = {}
    for service in document.virtual_servers:
        for real in service.real_servers:
            for fault in () if identify_server(service, real) in replaced.servers else _faults(real):
                first_server.setdefault(fault, real.address)
    for fault, address in first_server.items():
        yield f"real_server {address}: keepalived {fault}", "a MISC_CHECK that runs curl or grpc_health_probe"


def _list_harms(document: model.Document) -> Iterator[tuple[str, str]]:
    servers = [real for service in document.virtual_servers for real in service.real_servers]
    blocks = (*document.virtual_servers, *servers, *(check for real in servers for check in real.checks))
    if any(getattr(block, "rise", None) not in (None, 1) for block in blocks):
        yield "keepalived ignores rise, so a failed server returns as soon as it answers", "remove rise"
    if effective.global_defs(document).sticky_drain:
        yield "keepalived ignores sticky_drain, so sticky clients may leave a drained server at once", ""
    for service in document.virtual_servers:
        name = f"virtual_server {lvs.name(service)}"
        if service.fail_open:
            yield f"keepalived ignores fail_open, so {name} refuses its clients when all checks fail", ""
        if service.check_first:
            yield f"keepalived ignores check_first, so a new server of {name} gets clients unchecked", ""
        if service.drain_timeout:
            yield f"keepalived ignores drain_timeout, so a removed server of {name} loses its connections", ""
        if service.reset_connections:
            when = "only at their next packet" if redispatch.needs_expiry(document) else "at no time"
            yield f"with keepalived, the clients of a failed server of {name} get their reset {when}", ""
    for instance in document.vrrp_instances:
        for keyword, effect in _EFFECTS.items():
            if getattr(instance, keyword):
                yield f"keepalived ignores {keyword}, so {effect.format(instance.name)}", f"remove {keyword}"


def _faults(real: model.RealServer) -> Iterator[str]:
    for check in real.checks:
        if isinstance(check, model.GrpcCheck):
            yield "does not run GRPC_CHECK, so a dead server would keep getting connections"
        elif isinstance(check, model.HttpGet):
            words = [word for word in _CHECK_WORDS if getattr(check, word)]
            words += [word for word in _URL_WORDS if any(getattr(url, word) not in _PLAIN for url in check.urls)]
            if words:
                yield f"would send {check.keyword} without {', '.join(words)}, and could mark every server as down"


def _list_unreplaced_checks(document: model.Document, replaced: frozenset[str]) -> list[model.VrrpTrackCheck]:
    """Return the tracked checks that keepalived would skip. replaced: the instances that track a script instead."""
    lines = [line for block in document.vrrp_instances if block.name not in replaced for line in block.track_check]
    for group in document.vrrp_sync_groups:
        if not replaced.issuperset(group.group or ()):
            lines += group.track_check
    names = {line.name for line in lines}
    return [block for block in track_check.list_tracked_checks(document) if block.name in names]


def _suggest_track_script(block: model.VrrpTrackCheck) -> str:
    """Return what keepalived can run in place of a tracked check."""
    commands = [f"systemctl is-active --quiet {shlex.quote(block.unit)}"] if block.unit else []
    commands += [
        command for check in block.checks for command in _list_shell_commands(check, track_check.timeout(block))
    ]
    parts = [f"a vrrp_script that runs a shell script with: {' && '.join(commands)}"] if commands else []
    if block.quorum_of:
        parts.append("a vrrp_script that tests a file which quorum_up creates and quorum_down removes")
    return f"track_script with {', and '.join(parts)}"


def _list_shell_commands(check: object, timeout: float) -> list[str]:
    """The shell commands that come closest to a check. Passwords are left out."""
    address = getattr(check, "connect_ip", None) or track_check.LOCAL_ADDRESS
    port, limit = getattr(check, "connect_port", None), f"timeout {timeout:g}"
    if isinstance(check, model.HttpGet):
        scheme, host = "https" if isinstance(check, model.SslGet) else "http", address
        base = f"{scheme}://{format_host(host)}:{port}"
        return [f"{limit} curl -fsk -o /dev/null {shlex.quote(base + (url.path or '/'))}" for url in check.urls]
    if isinstance(check, model.PgsqlCheck) and check.login and check.request:
        login = shlex.join(["-U", check.login, "-d", check.database or check.login, "-Atc", check.request])
        return [f"{limit} psql -h {address} -p {port} {login} | grep -q ''"]
    if isinstance(check, model.DnsCheck):
        query = shlex.join([check.name or ".", check.type or "SOA"])
        return [f"{limit} dig +short @{address} -p {port} {query} | grep -qv '^;'"]
    others = {
        model.PgsqlCheck: f"pg_isready -q -h {address} -p {port}",
        model.MysqlCheck: f"mysqladmin -h {address} -P {port} ping",
        model.RedisCheck: f"redis-cli -h {address} -p {port} info replication | grep -q role:master",
        model.PingCheck: f"ping -c 1 {address}",
        model.UdpCheck: f"nc -zu {address} {port}",
        model.RadiusCheck: f"nc -zu {address} {port}",
    }
    return [f"{limit} {others.get(type(check), f'nc -z {address} {port}')}"]
