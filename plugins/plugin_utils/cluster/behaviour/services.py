# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says when a real server loses its clients, and what becomes of their connections; pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import lvs, redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_host
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.words import (
    Section,
    awaits_response,
    format_seconds,
    join_names,
    name_check,
)


def describe_services(document: model.Document) -> Iterator[Section]:
    """Yield a section for each virtual server. Where its servers differ, each kind of server has one."""
    restartable = {id(service) for service in redispatch.list_restartable(document)}
    for service in document.virtual_servers:
        kinds: dict[tuple[str, ...], list[str]] = {}
        before: dict[str, object] = {}
        sentences: tuple[str, ...] = ()
        for real in service.server_blocks:
            if real.settings() != before:
                before = real.settings()
                sentences = (*_describe_server(service, real), *_describe_pool(service, real))
                if id(service) in restartable:
                    sentences += ("While a server restarts, new clients wait and are not refused [redispatch].",)
            kinds.setdefault(sentences, []).append(real.snmp_name or getattr(real, "name", real.address))
        for sentences, servers in kinds.items():
            yield Section(_name_service(service), f"service on {join_names(servers)}", sentences)


def _name_service(service: model.VirtualServer) -> str:
    if service.address:
        return f"{effective.protocol(service)} {format_host(service.address)}:{service.port or 0}"
    if service.ports and service.ports_address:
        ports = ",".join(str(first) if first == last else f"{first}-{last}" for first, last in service.ports)
        return f"{service.ports_protocol} {format_host(service.ports_address)}:{ports}"
    return lvs.name(service)


def _describe_server(service: model.VirtualServer, real: model.RealServer) -> Iterator[str]:
    if not real.checks:
        yield "Nothing is checked, so a dead server keeps getting clients [TCP_CHECK, HTTP_GET]."
        return
    if others := [check.keyword for check in real.checks if isinstance(check, (model.BfdCheck, model.FileCheck))]:
        yield f"A server gets no new clients as soon as {join_names(others)} fails."
    checks = [check for check in real.checks if isinstance(check, model.Check)]
    if checks:
        yield _describe_checks(service, real, checks)
        yield from _describe_failures(service, real, checks)
    yield from _describe_connections(service, real, checks)


def _describe_checks(service: model.VirtualServer, real: model.RealServer, checks: Sequence[model.Check]) -> str:
    pauses = (format_seconds(effective.timing(service, real, check).delay_loop) for check in checks)
    requests = join_names(f"{name_check(check)} every {pause}" for check, pause in zip(checks, pauses))
    return f"Each director checks each server with {requests} [delay_loop]."


def _describe_failures(
    service: model.VirtualServer, real: model.RealServer, checks: Sequence[model.Check]
) -> Iterator[str]:
    def find_time(chosen: Sequence[model.Check], *, is_silent: bool) -> str:
        return format_seconds(min(_find_time(service, real, check, is_silent=is_silent) for check in chosen))

    asking = [check for check in checks if awaits_response(check)]
    noticing_silence = [check for check in checks if awaits_response(check) or not isinstance(check, model.UdpCheck)]
    causes, time = "exits or fails the check" if asking else "exits", find_time(checks, is_silent=False)
    yield f"If its application {causes}, a server gets no new clients after about {time} [retry]."
    if service.one_primary:
        wait = format_seconds(effective.primary_timeout(service))
        yield f"A dead or silent primary keeps its clients for {wait}, unless a successor passes [primary_timeout]."
    elif asking:
        dead, hang = find_time(noticing_silence, is_silent=True), find_time(asking, is_silent=True)
        yield f"That takes {dead} if its host dies, and {hang} if the application hangs [connect_timeout]."
    elif noticing_silence:
        yield f"That takes {find_time(noticing_silence, is_silent=True)} if its host dies [connect_timeout]."
    else:
        yield "Nothing notices a host that dies [PING_CHECK]."
    if not asking:
        yield "Nothing notices an application that gives errors or hangs."
    elif any(isinstance(check, model.HttpGet) for check in asking) and not service.one_primary:
        yield "Errors of other pages take no server out."


def _find_time(service: model.VirtualServer, real: model.RealServer, check: model.Check, *, is_silent: bool) -> float:
    """Return the longest time from a fault to the last retry. is_silent: each attempt takes its whole timeout."""
    timing = effective.timing(service, real, check)
    timeout = effective.misc_timeout(service, check) if isinstance(check, model.MiscCheck) else timing.connect_timeout
    attempt = timeout if is_silent else 0.0
    return timing.delay_loop + attempt + timing.retry * (timing.delay_before_retry + attempt)


def _describe_connections(
    service: model.VirtualServer, real: model.RealServer, checks: Sequence[model.Check]
) -> Iterator[str]:
    if effective.is_udp(service):
        return
    if service.reset_connections:
        yield "The open connections of a failed server are reset [reset_connections]."
    elif not effective.inhibit_on_failure(service, real):
        yield "The open connections of a failed server break [inhibit_on_failure]."
    else:
        yield "A failed server keeps its open connections; if its host is dead, they hang [reset_connections]."
        if effective.bad_response_timeout(service) and any(map(awaits_response, checks)):
            wait = format_seconds((service.bad_response_grace or 0.0) + effective.bad_response_timeout(service))
            yield (
                f"  After about {wait} of errors they are reset, if another server works and this one is not"
                " drained [bad_response_timeout]."
            )


def _describe_pool(service: model.VirtualServer, real: model.RealServer) -> Iterator[str]:
    if not real.checks:
        return
    if service.one_primary:
        yield (
            "Only the primary gets clients, and only a server that is known to have its data may follow"
            " it [one_primary]."
        )
    else:
        slow = f", and its full share after {format_seconds(service.slow_start)}" if service.slow_start else ""
        timings = [effective.timing(service, real, check) for check in real.checks if isinstance(check, model.Check)]
        rise = max((timing.rise for timing in timings), default=1)
        when = f"has passed {rise} times" if rise > 1 else "passes"
        yield f"A server gets clients again as soon as it {when}{slow} [rise, slow_start]."
    if service.may_have_backups:
        yield (
            f"The backup servers take over when {service.failover_threshold or 100} % of the others fail"
            " [failover_threshold]."
        )
    if (service.quorum or 1) > 1:
        yield (
            f"If the weights of the working servers add up to less than {service.quorum}, all count as failed [quorum]."
        )
    if service.floor and service.floor != "0%":
        yield f"The last {service.floor} of the servers keep their clients even if they fail [floor]."
    elif service.fail_open:
        yield "If all servers fail, those that can be reached go on getting clients [fail_open]."
    elif service.sorry_server:
        yield f"If all servers fail, new clients go to {service.sorry_server.address} [sorry_server]."
    else:
        yield "If all servers fail, new clients are refused [sorry_server; fail_open, but not for a database]."
