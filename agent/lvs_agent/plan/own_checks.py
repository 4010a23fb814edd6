# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates checker blocks that only lvs-agent has (`@lvs_agent NAME { ... }`) to checks. Pure."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.pcre2_io import Expression
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..checks.protocols.ftp import FtpCheck
from ..checks.protocols.grpc import GrpcCheck
from ..checks.protocols.ldap import LdapCheck
from ..checks.protocols.mail import ImapCheck, PopCheck
from ..checks.protocols.mysql import MysqlCheck
from ..checks.protocols.nntp import NntpCheck
from ..checks.protocols.pgsql import PgsqlCheck
from ..checks.protocols.radius import RadiusCheck
from ..checks.protocols.redis import RedisCheck
from ..checks.protocols.simpletcp import SimpletcpCheck
from ..checks.protocols.sip import SipCheck, SipStreamCheck
from ..checks.protocols.upstream import UpstreamCheck
from ..checks.tls_settings import Tls

if TYPE_CHECKING:
    from ..checks.endpoint import Endpoint
    from ..checks.runner_io import Check

_ESCAPE = re.compile(r"\\(?:([rnt\\])|x([0-9a-fA-F]{2}))")
_ESCAPED_CHARACTERS = {"r": "\r", "n": "\n", "t": "\t", "\\": "\\"}


def unescape(text: str) -> bytes:
    r"""Replace the escapes \r, \n, \t, \\ and \xNN; any other backslash is kept."""

    def decode_escape(match: re.Match[str]) -> str:
        letter, digits = match.groups()
        return _ESCAPED_CHARACTERS[letter] if letter else bytes.fromhex(digits).decode("ascii", "surrogateescape")

    return octets(_ESCAPE.sub(decode_escape, text))


def own_check(block: model.VirtualServer, server: model.RealServer, declared: model.OwnCheck, end: Endpoint) -> Check:
    """Make the check from its block. block: the virtual server."""
    if isinstance(declared, model.GrpcCheck):
        return _grpc(declared, declared.virtualhost or server.virtualhost or block.virtualhost, end)
    if isinstance(declared, model.SipCheck):
        return _sip(block, declared, end)
    if isinstance(declared, model.UpstreamCheck):
        # Without the protocol, so that the services for UDP and TCP share one query.
        service = f"{block.find_address() or block.group or block.fwmark} {block.port or ''}".rstrip()
        domains = (*((declared.name,) if declared.name else declared.DOMAINS), declared.fallback_name)
        return UpstreamCheck(end, tuple(dict.fromkeys(filter(None, domains))), service)
    if isinstance(declared, model.MysqlCheck):
        return _mysql(block, declared, end)
    if isinstance(declared, model.PgsqlCheck):
        return _pgsql(block, declared, end)
    return _MAKERS[type(declared)](declared, end)


def _tls(declared: model.TlsCheck) -> Tls | None:
    if not effective.may_use_tls(declared):
        return None
    verify, expiry = bool(declared.tls_verify), declared.tls_expiry
    return Tls(declared.tls_name is not None, declared.tls_name, declared.tls_ca, verify=verify, expiry=expiry)


def _sip(block: model.VirtualServer, declared: model.SipCheck, end: Endpoint) -> Check:
    transport = declared.transport or ("TCP" if declared.tls else effective.protocol(block))
    if transport == "TCP":
        return SipStreamCheck(end, declared.login, _tls(declared))
    return SipCheck(end, declared.login)


def _grpc(declared: model.GrpcCheck, host: str | None, end: Endpoint) -> Check:
    tls, headers = _tls(declared), tuple((each.name, each.value) for each in declared.header)
    tls = tls and replace(tls, alpn="h2")
    return GrpcCheck(end, declared.service or "", host, headers, tls, declared.proxy_protocol)


def _simpletcp(declared: model.SimpletcpCheck, end: Endpoint) -> Check:
    return SimpletcpCheck(end, unescape(declared.request or ""), Expression(declared.receive or ""), _tls(declared))


def _ftp(declared: model.FtpCheck, end: Endpoint) -> Check:
    login = declared.login or "anonymous"
    return FtpCheck(end, login, declared.passwd or "anonymous@", declared.request, _tls(declared))


def _imap(declared: model.ImapCheck, end: Endpoint) -> Check:
    return ImapCheck(end, declared.login, declared.passwd, _tls(declared))


def _pop(declared: model.PopCheck, end: Endpoint) -> Check:
    return PopCheck(end, declared.login, declared.passwd, _tls(declared))


def _ldap(declared: model.LdapCheck, end: Endpoint) -> Check:
    words = (declared.request or "", declared.login or "", declared.passwd or "")
    receive = Expression(declared.receive) if declared.receive is not None else None
    return LdapCheck(end, *words, receive, _tls(declared))


def _nntp(declared: model.NntpCheck, end: Endpoint) -> Check:
    return NntpCheck(end, declared.request, _tls(declared))


def _database_tls(declared: model.SqlCheck) -> Tls | None:
    """A check that verifies the certificate must not go on in clear text, or an impostor would just offer no TLS."""
    tls, is_optional = _tls(declared), not (declared.tls or declared.tls_verify)
    return tls and replace(tls, certificate=declared.tls_certificate, key=declared.tls_key, is_optional=is_optional)


def _mysql(block: model.VirtualServer, declared: model.MysqlCheck, end: Endpoint) -> Check:
    """A query for the primary is one for writes. Other services may be content with a node that only serves reads."""
    words = (declared.login, declared.passwd or "", declared.database, declared.request)
    needs_quorum = bool(block.one_primary or block.no_row_is_standby)
    return MysqlCheck(end, *words, _database_tls(declared), needs_quorum, asks_role=bool(block.one_primary))


def _pgsql(block: model.VirtualServer, declared: model.PgsqlCheck, end: Endpoint) -> Check:
    words = (declared.login, declared.passwd or "", declared.database, declared.request)
    return PgsqlCheck(end, *words, _database_tls(declared), asks_role=bool(block.one_primary))


def _redis(declared: model.RedisCheck, end: Endpoint) -> Check:
    return RedisCheck(end, declared.login, declared.passwd, _tls(declared))


def _radius(declared: model.RadiusCheck, end: Endpoint) -> Check:
    return RadiusCheck(end, declared.login or "", declared.passwd or "", declared.secret or "")


_MAKERS: dict[type, Callable[[Any, Endpoint], Check]] = {
    model.SimpletcpCheck: _simpletcp,
    model.FtpCheck: _ftp,
    model.ImapCheck: _imap,
    model.PopCheck: _pop,
    model.LdapCheck: _ldap,
    model.NntpCheck: _nntp,
    model.RedisCheck: _redis,
    model.RadiusCheck: _radius,
}
