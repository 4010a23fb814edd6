# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds valid settings of a service that lose clients in an ordinary fault.

The evidence is the fault matrix of tests/bench/results.md. Only `lvs-agent check` and the playbook `check` give this
advice, and it changes no exit status.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..network import SSH_PORTS
from . import model
from .findings import NOTE, WARNING, Finding
from .model import effective
from .rules import failover, lvs

_MIN_RESPONSE_TIMEOUT = 2.0
"""Seconds. The slow servers of the matrix take 1.5."""


def collect_advice(
    document: model.Document, *, is_agent: bool = True, has_backup: bool = False
) -> dict[Finding, list[int]]:
    """Return each advice, which names no service yet, with the positions of the virtual servers that it concerns.

    has_backup: the cluster is known to have a second director.
    """
    settings = effective.global_defs(document)
    is_shared = settings.announce_table is not None or any(each.active_active for each in document.vrrp_instances)
    keeps_connections = effective.sync_daemon(document) is not None or failover.needs_sloppy_tcp(document)
    positions: dict[Finding, list[int]] = {}
    for position, service in enumerate(document.virtual_servers):
        found = [*_check_coverage(service), *_check_timers(service, is_agent=is_agent), *_check_primary(service)]
        found += [*_check_slow_start(service), *_check_ssh(service)]
        if not is_shared and not effective.is_udp(service):  # directors that share a VIP need the hash
            found += _check_scheduler(service, is_agent=is_agent)
            if has_backup and document.vrrp_instances and not keeps_connections:
                harm = "a backup does not know its connections, so a crash of the master breaks them"
                remedy = "write lvs_sync_daemon in global_defs, or peer_link: true in lvs_cluster"
                found.append(Finding(NOTE, "no-connection-sync", harm, remedy))
        for advice in found:
            positions.setdefault(advice, []).append(position)
    return positions


def name_services(document: model.Document, positions: list[int]) -> str:
    """Name the first of these virtual servers, and count the others."""
    first = f"virtual_server {lvs.name(document.virtual_servers[positions[0]])}"
    return f"{first} and {len(positions) - 1} more" if positions[1:] else first


def _check_slow_start(service: model.VirtualServer) -> Iterator[Finding]:
    if service.slow_start and service.lvs_sched in ("rr", "lc", "dh"):
        harm = f"{service.lvs_sched} ignores weights, so a returning server gets its full share in spite of slow_start"
        yield Finding(WARNING, "slow-start-ignored", harm, "write lvs_sched wlc or wrr")


def _check_ssh(service: model.VirtualServer) -> Iterator[Finding]:
    if service.snat and any((server.port or service.port) in SSH_PORTS for server in service.server_blocks):
        harm = "with snat all clients have the director's address, so OpenSSH refuses them all after a few wrong logins"
        remedy = "on the servers, add the directors' addresses to PerSourcePenaltyExemptList in sshd_config"
        yield Finding(NOTE, "ssh-behind-snat", harm, remedy)


def _check_coverage(service: model.VirtualServer) -> Iterator[Finding]:
    """A dns_pool needs no check, because its registry may have one."""
    unchecked = [server for server in service.real_servers if not server.checks and effective.weight(service, server)]
    if not unchecked:
        return
    harm = "its real servers have no health check, so a dead one keeps getting clients"
    if any(server.checks for server in service.real_servers):
        harm = f"the real server {unchecked[0].address} has no health check, so it gets clients even when it is dead"
    example = "DNS_CHECK or UDP_CHECK" if effective.is_udp(service) else "TCP_CHECK or HTTP_GET"
    yield Finding(WARNING, "no-health-check", harm, f"add a check, such as {example}")


def _list_timed_checks(service: model.VirtualServer) -> Iterator[tuple[model.RealServer, model.Check]]:
    for server in service.server_blocks:
        for check in server.checks:
            if isinstance(check, model.Check):
                yield server, check


def _check_timers(service: model.VirtualServer, *, is_agent: bool) -> Iterator[Finding]:
    checks = list(_list_timed_checks(service))
    if not all(check.delay_loop or server.delay_loop or service.delay_loop for server, check in checks):
        harm = "health checks run every 60 s by default, so a dead server can get clients for a minute"
        yield Finding(NOTE, "default-interval", harm, "set delay_loop in the virtual server, for example to 1")
    if is_agent and (service.fail_open or service.floor):
        return
    for server, check in checks:
        timeout = _find_response_timeout(service, server, check)
        if timeout is not None and timeout < _MIN_RESPONSE_TIMEOUT:
            harm = f"{check.keyword} waits only {timeout:g} s, so a load that slows all servers takes them all out"
            word = "misc_timeout" if isinstance(check, model.MiscCheck) else "connect_timeout"
            remedy = f"raise its {word} to 5"
            if isinstance(check, model.HttpGet):
                remedy += ", and let a TCP_CHECK with a timeout of 1 s find dead servers"
            yield Finding(NOTE, "short-timeout", harm, remedy)
            return


def _find_response_timeout(service: model.VirtualServer, server: model.RealServer, check: model.Check) -> float | None:
    """None for a check that a busy server passes, because its kernel responds."""
    if isinstance(check, (model.TcpCheck, model.PingCheck)):
        return None
    if isinstance(check, model.UdpCheck) and check.require_reply is None:
        return None
    if isinstance(check, model.MiscCheck):
        return effective.misc_timeout(service, check)
    return effective.connect_timeout(service, server, check)


def _check_scheduler(service: model.VirtualServer, *, is_agent: bool) -> Iterator[Finding]:
    """Persistent clients stay with a server that hangs under any scheduler."""
    has_choice = len(service.real_servers) > 1 or service.dns_pool is not None
    if service.lvs_sched not in ("mh", "sh") or not has_choice or effective.persistence_timeout(service):
        return
    harm = f"with {service.lvs_sched}, a server that hangs gets its full share of new clients until its check fails"
    if not is_agent:
        remedy = "with keepalived, write lvs_sched wlc, and persistence_timeout if clients must keep their server"
        yield Finding(NOTE, "hash-ignores-hang", harm, remedy)
    elif not (service.sloppy_tcp or service.reset_connections):
        remedy = "write lvs_sched wlc, or use mh with sloppy_tcp, with which the agent avoids such a server"
        yield Finding(NOTE, "hash-ignores-hang", harm, remedy)


def _check_primary(service: model.VirtualServer) -> Iterator[Finding]:
    if not (service.one_primary or service.standby_status or service.no_row_is_standby):
        return
    checks = list(_list_timed_checks(service))
    if checks and not any(effective.timing(service, server, check).alpha for server, check in checks):
        harm = "after a start of the director, a standby gets clients until its check has failed"
        yield Finding(NOTE, "standby-gets-clients", harm, "add alpha to the virtual server")
    if any(effective.inhibit_on_failure(service, server) for server in service.server_blocks):
        harm = "with inhibit_on_failure, a server that has become a standby keeps its connections"
        yield Finding(NOTE, "standby-gets-clients", harm, "replace it by reset_connections")
