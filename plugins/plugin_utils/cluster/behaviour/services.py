# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says when a real server loses its clients, and what becomes of their connections; pure.

Each sentence ends with the keywords that change it, in brackets. `effective` gives a keyword's value or its default.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import lvs, redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_host
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.words import (
    Section,
    awaits_response,
    describe_request,
    format_seconds,
    join_names,
)


def describe_services(document: model.Document) -> Iterator[Section]:
    """Yield a section for each virtual server, or several if its real servers behave differently."""
    redispatching_ids = {id(service) for service in redispatch.list_restartable(document)}
    for service in document.virtual_servers:
        names_by_sentences: dict[tuple[str, ...], list[str]] = {}
        previous_settings: dict[str, object] = {}
        sentences: tuple[str, ...] = ()
        for server in service.server_blocks:
            if server.settings() != previous_settings:  # saves time: most servers are like the one before
                previous_settings = server.settings()
                sentences = (*_describe_server(service, server), *_describe_pool(service, server))
                if id(service) in redispatching_ids:
                    sentences += ("While a server restarts, new clients wait and are not refused [redispatch].",)
            name = server.snmp_name or getattr(server, "name", server.address)  # only a dns_pool has a name
            names_by_sentences.setdefault(sentences, []).append(name)
        for sentences, names in names_by_sentences.items():
            yield Section(_name_service(service), f"service on {join_names(names)}", sentences)


def _name_service(service: model.VirtualServer) -> str:
    """Return a name such as "TCP 192.0.2.80:443", or else that of the service's firewall mark or group."""
    if service.address:
        return f"{effective.protocol(service)} {format_host(service.address)}:{service.port or 0}"
    if service.ports and service.ports_address:
        ports = ",".join(str(first) if first == last else f"{first}-{last}" for first, last in service.ports)
        return f"{service.ports_protocol} {format_host(service.ports_address)}:{ports}"
    return lvs.name(service)


def _describe_server(service: model.VirtualServer, server: model.RealServer) -> Iterator[str]:
    """Yield how a server is checked, how soon a fault counts, and what becomes of its connections."""
    if not server.checks:
        yield "Nothing is checked, so a dead server keeps getting clients [TCP_CHECK, HTTP_GET]."
        return
    instant_checks = [check.keyword for check in server.checks if isinstance(check, (model.BfdCheck, model.FileCheck))]
    if instant_checks:
        yield f"A server gets no new clients as soon as {join_names(instant_checks)} fails."
    periodic_checks = [check for check in server.checks if isinstance(check, model.Check)]
    if periodic_checks:
        requests = []
        for check in periodic_checks:
            interval = format_seconds(effective.timing(service, server, check).delay_loop)
            requests.append(f"{describe_request(check)} every {interval}")
        yield f"Each director checks each server with {join_names(requests)} [delay_loop]."
        yield from _describe_failures(service, server, periodic_checks)
    yield from _describe_connections(service, server, periodic_checks)


def _describe_failures(
    service: model.VirtualServer, server: model.RealServer, checks: Sequence[model.Check]
) -> Iterator[str]:
    """Yield how soon these checks notice an application that exits or hangs and a dead host, and what they miss."""

    def format_earliest(noticing: Sequence[model.Check], *, times_out: bool) -> str:
        """Return the time in which the fastest of these checks takes the server out."""
        times = [_find_detection_time(service, server, check, times_out=times_out) for check in noticing]
        return format_seconds(min(times))

    hang_checks = [check for check in checks if awaits_response(check)]
    dead_host_checks = [check for check in checks if awaits_response(check) or not isinstance(check, model.UdpCheck)]
    causes = "exits or fails the check" if hang_checks else "exits"
    exit_time = format_earliest(checks, times_out=False)
    yield f"If its application {causes}, a server gets no new clients after about {exit_time} [retry]."
    if service.one_primary:
        wait = format_seconds(effective.primary_timeout(service))
        yield f"A dead or silent primary keeps its clients for {wait}, unless a successor passes [primary_timeout]."
    elif hang_checks:
        dead_time = format_earliest(dead_host_checks, times_out=True)
        hang_time = format_earliest(hang_checks, times_out=True)
        yield f"That takes {dead_time} if its host dies, and {hang_time} if the application hangs [connect_timeout]."
    elif dead_host_checks:
        yield f"That takes {format_earliest(dead_host_checks, times_out=True)} if its host dies [connect_timeout]."
    else:
        yield "Nothing notices a host that dies [PING_CHECK]."
    if not hang_checks:
        yield "Nothing notices an application that gives errors or hangs."
    elif any(isinstance(check, model.HttpGet) for check in hang_checks) and not service.one_primary:
        yield "Errors of other pages take no server out."


def _find_detection_time(
    service: model.VirtualServer, server: model.RealServer, check: model.Check, *, times_out: bool
) -> float:
    """Return the most seconds from a fault to the end of the last retry. times_out: each attempt gets no response."""
    timing = effective.timing(service, server, check)
    timeout = effective.misc_timeout(service, check) if isinstance(check, model.MiscCheck) else timing.connect_timeout
    attempt_time = timeout if times_out else 0.0
    return timing.delay_loop + attempt_time + timing.retry * (timing.delay_before_retry + attempt_time)


def _describe_connections(
    service: model.VirtualServer, server: model.RealServer, checks: Sequence[model.Check]
) -> Iterator[str]:
    """Yield what becomes of the open TCP connections of a server that has failed."""
    if effective.is_udp(service):
        return
    if service.reset_connections:
        yield "The open connections of a failed server are reset [reset_connections]."
    elif not effective.inhibit_on_failure(service, server):
        yield "The open connections of a failed server break [inhibit_on_failure]."
    else:
        yield "A failed server keeps its open connections; if its host is dead, they hang [reset_connections]."
        if effective.bad_response_timeout(service) and any(map(awaits_response, checks)):
            wait = format_seconds((service.bad_response_grace or 0.0) + effective.bad_response_timeout(service))
            yield (
                f"  After about {wait} of errors they are reset, if another server works and this one is not"
                " drained [bad_response_timeout]."
            )


def _describe_pool(service: model.VirtualServer, server: model.RealServer) -> Iterator[str]:
    """Yield when a server gets clients again, and what happens when many or all servers fail."""
    if not server.checks:
        return
    if service.one_primary:
        yield (
            "Only the primary gets clients, and only a server that is known to have its data may follow"
            " it [one_primary]."
        )
    else:
        slow_start = f", and its full share after {format_seconds(service.slow_start)}" if service.slow_start else ""
        timings = [
            effective.timing(service, server, check) for check in server.checks if isinstance(check, model.Check)
        ]
        rise = max((timing.rise for timing in timings), default=1)
        when = f"has passed {rise} times" if rise > 1 else "passes"
        yield f"A server gets clients again as soon as it {when}{slow_start} [rise, slow_start]."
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
