# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks up the records of a pool with dnspython. It blocks, so only the helper process imports it (helper_io.py).

dnspython repeats a truncated response over TCP, tries each name server, and follows the CNAMEs within a response.
"""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from ipaddress import ip_address
from typing import Any

import dns.exception
import dns.flags
import dns.name
import dns.nameserver
import dns.rdatatype
import dns.resolver

from .records import LOOKUP_TIMEOUT, FailedTarget, Query, Record, Response

ATTEMPT_TIMEOUT = 1.5
"""Seconds after which the next name server is asked, or the same one again."""
EDNS_PAYLOAD = 1232
"""The largest UDP response that no network fragments."""
MAX_ALIASES = 8
PARALLEL_TARGETS = 16


class NoRecordsError(Exception):
    """A name has given no records. The text says why."""


def look_up(query: Query, timeout: float = LOOKUP_TIMEOUT) -> Response:
    """Return the records of a name, or the reason why there are none."""
    try:
        lookup = _Lookup(query, time.monotonic() + timeout)
        answer = lookup.resolve(dns.name.from_text(query.name), query.type)
    except dns.resolver.NoResolverConfiguration:
        return Response(error="/etc/resolv.conf names no DNS server")
    except (NoRecordsError, dns.exception.DNSException, ValueError) as error:
        return Response(error=str(error))
    if query.type == "SRV":
        return lookup.resolve_targets(answer)
    return Response(tuple(map(Record, _list_addresses(answer))))


class _Lookup:
    """One lookup. It has no cache, and reads /etc/resolv.conf anew."""

    def __init__(self, query: Query, deadline: float) -> None:
        self._deadline = deadline
        self._address_type = "AAAA" if query.version == 6 else "A"
        self._resolver = dns.resolver.Resolver(configure=not query.nameservers)
        if query.nameservers:
            self._resolver.nameservers = [dns.nameserver.Do53Nameserver(*server) for server in query.nameservers]
        self._resolver.timeout = ATTEMPT_TIMEOUT
        self._resolver.use_edns(0, 0, EDNS_PAYLOAD)

    def resolve(self, name: Any, record_type: str) -> Any:
        """Return an answer with at least one record. Raises NoRecordsError."""
        for _alias in range(MAX_ALIASES):
            lifetime = self._deadline - time.monotonic()
            try:
                answer = self._resolver.resolve(name, record_type, lifetime=lifetime, raise_on_no_answer=False)
            except dns.exception.DNSException as error:
                raise NoRecordsError(_describe_error(error)) from None
            if answer.response.flags & dns.flags.TC:
                raise NoRecordsError("the response is truncated even over TCP")
            if answer.rrset:
                return answer
            if answer.canonical_name == name:
                raise NoRecordsError(f"no {record_type} records")
            name = answer.canonical_name  # a server without recursion gives only the alias
        raise NoRecordsError("too many CNAME records in a row")

    def resolve_targets(self, answer: Any) -> Response:
        """Return the addresses of the targets of SRV records. The target "." says that there is no such service."""
        services = [service for service in answer if service.target != dns.name.root]
        if not services:
            return Response(error='the only target is "."')
        found: dict[Any, list[str] | str] = {}
        for rrset in answer.response.additional:
            if rrset.rdtype == dns.rdatatype.from_text(self._address_type) and rrset.rdclass == answer.rdclass:
                found[rrset.name] = _list_addresses(rrset)
        missing = list({service.target for service in services} - found.keys())
        with ThreadPoolExecutor(PARALLEL_TARGETS) as threads:
            found.update(zip(missing, threads.map(self._resolve_target, missing)))
        records: list[Record] = []
        failed = []
        for service in services:
            target, result = service.target.to_text(omit_final_dot=True).lower(), found[service.target]
            if isinstance(result, str):
                failed.append(FailedTarget(target, service.priority, result))
            else:
                records += (Record(each, service.priority, service.weight, service.port, target) for each in result)
        return Response(tuple(records), tuple(failed))

    def _resolve_target(self, target: Any) -> list[str] | str:
        """Return the addresses of a target, or why there are none."""
        try:
            return _list_addresses(self.resolve(target, self._address_type))
        except NoRecordsError as error:
            return str(error)


def _list_addresses(records: Any) -> list[str]:
    return [str(ip_address(record.address)) for record in records]


def _describe_error(error: Any) -> str:
    """Return a text that stays the same while the fault does."""
    if isinstance(error, dns.resolver.NXDOMAIN):
        return "NXDOMAIN"
    if isinstance(error, dns.exception.Timeout):
        return "timeout"
    if isinstance(error, dns.resolver.NoNameservers):
        attempts = error.kwargs.get("errors") or ()
        reasons = {str(reason) or type(reason).__name__ for _server, _tcp, _port, reason, _response in attempts}
        return ", ".join(sorted(reasons)) or "no DNS server responds"
    return str(error)
