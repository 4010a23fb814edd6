# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a checker block of a real_server to a check and its schedule. Pure."""

from __future__ import annotations

import functools
from collections.abc import Iterator
from dataclasses import fields, replace
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.pcre2_io import Expression
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..checks.endpoint import Endpoint
from ..checks.protocols import track_file
from ..checks.protocols.bfd import BfdCheck
from ..checks.protocols.dns import DnsCheck, encode_query
from ..checks.protocols.http import HttpCheck, Url, make_login_header
from ..checks.protocols.load_agent import AgentCheck
from ..checks.protocols.match import Match
from ..checks.protocols.misc import MiscCheck
from ..checks.protocols.ping import OptionalPingCheck, PingCheck
from ..checks.protocols.smtp import SmtpCheck
from ..checks.protocols.tcp import TcpCheck
from ..checks.protocols.track_file import FileCheck
from ..checks.protocols.udp import PAYLOAD, UdpCheck
from ..checks.scheduler import Schedule
from ..checks.tls_settings import Tls

if TYPE_CHECKING:
    from ..checks.runner_io import Check

RUN = (
    model.TcpCheck,
    model.HttpGet,
    model.MiscCheck,
    model.SmtpCheck,
    model.DnsCheck,
    model.UdpCheck,
    model.PingCheck,
    model.FileCheck,
    model.BfdCheck,
    model.OwnCheck,
)
HOLD_REQUESTS = 5
"""The number of unanswered requests for which an agent's last answer counts."""
MAX_AGENT_TIMEOUT = 5.0
"""The longest time for an agent's answer in seconds; the interval, if that is shorter."""
_FILE_SCHEDULE = Schedule(track_file.POLL_INTERVAL, track_file.POLL_INTERVAL, 0, 0.0)


class CheckKey(NamedTuple):
    """The key of a check: the virtual server, the real server, the check, and a number for equal ones."""

    service: str
    server: str
    check: Check
    copy: int = 0

    def __hash__(self) -> int:
        """Hash without the check's fields, which would be slow; the few checks of one server may collide."""
        return hash((self.service, self.server, self.copy))


class Real(NamedTuple):
    """One real_server with its context. mark: the firewall mark of its data_path checks."""

    document: model.Document
    block: model.VirtualServer
    server: model.RealServer
    script_user: model.UserGroup | None
    mark: int = 0


def checks_of(
    real: Real, service: str, server: str, schedules: dict[int, Schedule]
) -> Iterator[tuple[CheckKey, tuple[Schedule, Check]]]:
    """The checks of one real_server with their schedules. service, server: the names for their keys. schedules: by the
    position of the check, those that are known from a server with the same settings; the others are added.
    """
    earlier: list[Check] = []
    for position, declared in enumerate(real.server.checks):
        if not isinstance(declared, RUN):
            continue
        if isinstance(declared, model.FileCheck):
            tracked = _file(real.document, declared)
            if tracked is not None:
                yield CheckKey(service, server, tracked), (_FILE_SCHEDULE, tracked)
            continue
        if isinstance(declared, model.BfdCheck):
            followed = BfdCheck(declared.name or "")
            yield CheckKey(service, server, followed), (_bfd_schedule(real, declared), followed)
            continue
        if position not in schedules:
            schedules[position] = _schedule(real, declared)
        for part in _parts(declared):
            check = _check(real, declared, part)
            yield CheckKey(service, server, check, earlier.count(check)), (schedules[position], check)
            earlier.append(check)
    agent = _agent(real)
    if agent is not None:
        pause = effective.agent_interval(real.block)
        yield CheckKey(service, server, agent), (_make_schedule(pause, pause, 0, pause, False), agent)


@functools.lru_cache(maxsize=1024)
def _make_schedule(*words: Any) -> Schedule:
    """Make a schedule, shared by all checks with equal settings."""
    return Schedule(*words)


def _schedule(real: Real, declared: model.Check) -> Schedule:
    timing = effective.timing(real.block, real.server, declared)
    http = declared if isinstance(declared, model.HttpGet) else None
    return _make_schedule(
        timing.delay_loop,
        timing.delay_before_retry,
        timing.retry,
        timing.warmup,
        timing.alpha,
        len(http.urls) if http else 0,
        bool(http and http.fast_recovery),
        isinstance(declared, model.MiscCheck),
        bool(
            effective.with_host_timing(declared).log_all_failures
            or effective.global_defs(real.document).checker_log_all_failures
        ),
        declared.connects or 0 if isinstance(declared, model.StreamCheck) else 0,
        isinstance(declared, model.SmtpCheck),
        timing.rise,
        0.0 if isinstance(declared, model.MiscCheck) else real.block.bad_response_grace or 0.0,
        effective.max_delay_loop(real.block, real.server, declared),
    )


def _bfd_schedule(real: Real, declared: model.BfdCheck) -> Schedule:
    """The schedule of a BFD_CHECK: no interval or retries, because states are reported."""
    alphas = (each.alpha for each in (declared, real.server, real.block))
    alpha = next((each for each in alphas if each is not None), False)
    return _make_schedule(0.0, 0.0, 0, 0.0, alpha)


def _file(document: model.Document, declared: model.FileCheck) -> FileCheck | None:
    """The check of a track_file; None if that is not declared, which `unsupported` reports."""
    for block in document.track_files:
        if block.name == declared.track_file and block.file:
            factor = declared.weight or block.weight or model.TrackWeight(1)
            return FileCheck(block.file, factor.weight, factor.reverse)
    return None


def _agent(real: Real) -> AgentCheck | None:
    """The agent_check of the real server, if any. It always connects to the server's own address."""
    port = real.server.agent_check or real.block.agent_check
    if port is None:
        return None
    pause, request = effective.agent_interval(real.block), b""
    if real.block.agent_send:
        from .own_checks import unescape  # noqa: PLC0415 - see _check

        request = unescape(real.block.agent_send)
    end = Endpoint(real.server.address, port, min(pause, MAX_AGENT_TIMEOUT))
    return AgentCheck(end, request, HOLD_REQUESTS * pause, bool(real.block.agent_dry_run))


def _parts(declared: model.Check) -> Iterator[model.Check]:
    """The blocks that say where a check connects to: the check itself, or the host blocks of an SMTP_CHECK.

    As in keepalived since 2.1.4 a host block inherits nothing from its SMTP_CHECK, but from the real server.
    """
    if isinstance(declared, model.SmtpCheck) and declared.hosts:
        own = [getattr(declared, item.name) for item in fields(model.ConnectOptions)]
        if any(value is not None for value in own):
            yield declared
        yield from declared.hosts
    else:
        yield declared


def _check(real: Real, declared: model.Check, part: Any) -> Check:
    """Make one check. part: the block with its connection settings."""
    if isinstance(declared, model.MiscCheck):
        owner = declared.user or real.script_user
        return MiscCheck(
            declared.misc_path.argv if declared.misc_path else (),
            effective.misc_timeout(real.block, declared),
            bool(declared.misc_dynamic),
            owner.user if owner else None,
            owner.group if owner else None,
        )
    if isinstance(declared, model.HttpGet):
        return _http(real, declared)
    end = _endpoint(real, part)
    if isinstance(declared, model.TcpCheck):
        return TcpCheck(end, bool(declared.half_open))
    if isinstance(declared, model.SmtpCheck):
        return SmtpCheck(end, declared.helo_name) if declared.helo_name else SmtpCheck(end)
    if isinstance(declared, model.DnsCheck):
        return DnsCheck(end, declared.type or "SOA", declared.name or ".")
    if isinstance(declared, model.PingCheck):
        return OptionalPingCheck(end) if declared.optional else PingCheck(end)
    if isinstance(declared, model.UdpCheck):
        return _udp(end, declared)
    if isinstance(declared, model.OwnCheck):
        from .own_checks import own_check  # noqa: PLC0415 - twelve protocols that few files use

        return own_check(real.block, real.server, declared, end)
    raise AssertionError(declared)


def _http(real: Real, declared: model.HttpGet) -> HttpCheck:
    urls = tuple(map(_url, declared.urls))
    host = declared.virtualhost or real.server.virtualhost or real.block.virtualhost
    tls = None
    if isinstance(declared, model.SslGet):
        files = real.document.ssl
        tls = Tls(
            bool(declared.enable_sni),
            declared.sni_name,
            files.ca if files else None,
            files.certificate if files else None,
            files.key if files else None,
            files.password if files else None,
            bool(declared.tls_verify),
            declared.tls_expiry,
            bool(declared.tls_compliant or any(getattr(url, "tls_compliant", None) for url in declared.urls)),
            "h2" if declared.http2 else None,
            reject_expired=bool(declared.reject_expired),
        )
    protocol = "2" if declared.http2 else (declared.http_protocol or "1.0").upper()
    tls_fallback = bool(declared.tls_fallback) and tls is None
    return HttpCheck(_endpoint(real, declared), urls, host, protocol, tls, declared.proxy_protocol, tls_fallback)


def _url(url: model.HttpUrl) -> Url:
    headers = tuple((each.name, each.value) for each in url.header)
    if url.username is not None:
        headers += (make_login_header(url.username, url.password or ""),)
    request = url.method or "GET", headers, octets(url.body or "")
    return Url(url.path or "/", url.digest, effective.status_codes(url), url.virtualhost, _match(url), *request)


def _match(url: model.HttpUrl) -> Match | None:
    if url.regex is None:
        return None
    expression = Expression(url.regex, url.regex_options or ())
    return Match(expression, bool(url.regex_no_match), url.regex_min_offset or 0, url.regex_max_offset)


def _udp(end: Endpoint, declared: model.UdpCheck) -> UdpCheck:
    payload = bytes.fromhex(declared.payload) if declared.payload else PAYLOAD
    longest = 255 if declared.max_reply_length is None else declared.max_reply_length
    return UdpCheck(end, payload, declared.require_reply, declared.min_reply_length or 0, longest)


def _endpoint(real: Real, declared: Any) -> Endpoint:
    address, port = effective.check_target(real.block, real.server, declared)
    timeout = effective.connect_timeout(real.block, real.server, declared)
    bindto = declared.bindto
    end = Endpoint(address, port, timeout, bindto, declared.bind_port or 0, declared.bind_if, declared.fwmark or 0)
    return replace(end, fwmark=real.mark, toward=real.server.address) if declared.data_path else end


def unsupported_settings(real: Real, declared: object) -> Iterator[str]:
    """The reasons why this agent cannot run a checker block as written."""
    if not isinstance(declared, RUN):
        yield f"{getattr(declared, 'keyword', type(declared).__name__)} is not supported by this version"
    if isinstance(declared, model.FileCheck) and _file(real.document, declared) is None:
        yield f"FILE_CHECK: there is no track_file {declared.track_file} with a file"
    if isinstance(declared, (model.DnsCheck, model.UpstreamCheck)):
        try:
            encode_query(0, "A", declared.name or ".")
        except (UnicodeError, ValueError):
            yield f"{declared.name} is not a valid DNS name"
    if not isinstance(declared, model.HttpGet):
        return
    if not declared.http2 and (declared.http_protocol or "").upper().endswith("K"):
        yield f"http_protocol {declared.http_protocol} is not supported by this version"
    check = _http(real, declared)
    for name in filter(None, dict.fromkeys(check.server_name(step) for step in range(check.steps))):
        try:
            name.encode("idna")
        except ValueError as error:
            yield f"{name!a} cannot be sent as a TLS server name: {error}"
