# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the request that a client could send to a service or a floating IP; pure.

The result is shown with `-v` and sent to probe hosts, so a check with a login, header, query or body is not chosen.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..conf import model
from ..conf.model import effective, track_check

if TYPE_CHECKING:
    from .records import ClientCheck, ClientPort, Page

_GREETING_CHECKS = (model.FtpCheck, model.ImapCheck, model.PopCheck, model.NntpCheck)
_DNS_PORT = 53
_WEB_PORTS = {80: False, 443: True}
"""Whether each has TLS."""
_ANY_PAGE = ((100, 499),)
"""A working site may redirect, demand a login or a certificate, or have no page at /."""
PAGE_TIMEOUT = 6.0
"""Seconds. A real page may take much longer than a health page."""


def choose_check(document: model.Document, server: model.VirtualServer, port: int) -> ClientCheck | None:
    """Return the request of a check that all real servers pass on the clients' port, or None. port: the service's.

    A health page says little about the site, so the front page takes its place.
    """
    common: list[ClientCheck] | None = None
    for real in server.server_blocks:
        usable = []
        for check in real.checks:
            if not isinstance(check, model.Check) or not _checks_client_port(server, real, check, port):
                continue
            if described := _describe_check(document, server, real, check):
                usable.append(described)
        common = usable if common is None else [check for check in common if check in usable]
        if not common:
            return None
    return common[0] if common else None


def describe_client_port(block: model.VrrpTrackCheck) -> ClientPort | None:
    """Return the client's request to the application of a tracked check; None if no port is known that must reply."""
    port = (block.probe and block.probe.port) or block.client_port or 0
    checks = [one for one in block.checks if isinstance(one, model.Check) and getattr(one, "connect_port", 0) == port]
    timeout = track_check.timeout(block)
    if datagram := next(filter(None, map(_describe_datagram, checks)), None):
        if datagram["protocol"] == "dns":
            datagram["is_named"] = False
        udp: ClientPort = {"protocol": "UDP", "port": port, "check": {**datagram, "timeout": timeout}}
        return {**udp, "is_guessed": True} if block.client_port_guessed and port != _DNS_PORT else udp
    if not port or any(isinstance(check, (model.UdpCheck, model.RadiusCheck)) for check in checks):
        return None
    request = next(filter(None, map(_describe_stream, checks)), None) or _describe_site(block, port, checks)
    tcp: ClientPort = {"protocol": "TCP", "port": port, "check": {"timeout": timeout, **request} if request else {}}
    return {**tcp, "is_guessed": True} if block.client_port_guessed else tcp


def _describe_site(block: model.VrrpTrackCheck, port: int, checks: list[model.Check]) -> ClientCheck | None:
    """Return the request for a real page, because a proxy without back ends still serves its health page.

    checks: those of this port, which show whether it has HTTP and TLS.
    """
    own = next((check for check in checks if isinstance(check, model.HttpGet)), None)
    if block.probe is None and (own.http2 or own.proxy_protocol if own else port not in _WEB_PORTS):
        return None
    probe = block.probe or model.Probe(status_code=_ANY_PAGE)
    own_host = own and next((url.virtualhost for url in own.urls if url.virtualhost), own.virtualhost)
    host = probe.virtualhost or block.virtualhost or own_host or ""
    described: ClientCheck = {
        "protocol": "http",
        "verb": "GET",
        "name": probe.path or "/",
        "host": host,
        "statuses": list(probe.status_code or [(200, 299)]),
        "timeout": probe.timeout or max(PAGE_TIMEOUT, track_check.timeout(block)),
        "is_named": block.probe is not None,
    }
    usually_has_tls = isinstance(own, model.SslGet) if own else _WEB_PORTS.get(port)
    if usually_has_tls if probe.tls is None else probe.tls:
        described["tls_name"] = (own and own.sni_name) or ("" if host.startswith("[") else host.partition(":")[0])
    if _accepts_expired(own):
        described["accepts_expired"] = True
    return described


def describe_page(server: model.VirtualServer, probe: model.Probe) -> Page:
    """Return the request that a service names in place of its check's."""
    checks = [check for real in server.server_blocks for check in real.checks]
    paths = [url.path or "/" for check in checks if isinstance(check, model.HttpGet) for url in check.urls]
    return {
        "path": probe.path or "/",
        "host": probe.virtualhost or server.virtualhost or "",
        "statuses": list(probe.status_code or [(200, 299)]),
        "tls": probe.tls,
        "is_checked": (probe.path or "/") in paths,
        "port": probe.port or 0,
        "timeout": probe.timeout or 0.0,
        "accepts_expired": any(map(_accepts_expired, checks)),
    }


def _accepts_expired(check: object) -> bool:
    """Return whether the user has said that clients put up with an expired certificate."""
    return isinstance(check, model.SslGet) and (check.reject_expired is False or check.tls_expiry == 0)


def _checks_client_port(server: model.VirtualServer, real: model.RealServer, check: model.Check, port: int) -> bool:
    if not isinstance(check, model.ConnectOptions):
        return False
    address, checked_port = effective.check_target(server, real, check)
    if check.data_path:
        return checked_port == port
    if effective.forwarding(server, real).method == "NAT":
        port = real.port or port
    return (address, checked_port) == (real.address, port)


def _describe_check(
    document: model.Document, server: model.VirtualServer, real: model.RealServer, check: model.Check
) -> ClientCheck | None:
    if isinstance(check, model.HttpGet):
        described = _describe_http(document, server, real, check)
    elif (server.ports_protocol or effective.protocol(server)) == "TCP":
        described = _describe_stream(check)
    else:
        described = _describe_datagram(check)
    if described is None:
        return None
    timeout = effective.connect_timeout(server, real, check)
    if described["protocol"] == "http" and described["name"] != "/":
        described.update({"verb": "GET", "name": "/", "statuses": list(_ANY_PAGE), "is_named": False})
        timeout = max(PAGE_TIMEOUT, timeout)
    return {**described, "timeout": timeout}


def _describe_http(
    document: model.Document, server: model.VirtualServer, real: model.RealServer, check: model.HttpGet
) -> ClientCheck | None:
    is_tls = isinstance(check, model.SslGet)
    if check.http2 or check.proxy_protocol or (is_tls and document.ssl and document.ssl.certificate):
        return None
    if server.floor:  # servers get clients although their check fails
        return None
    for url in check.urls:
        if url.header or url.username or url.body or (url.method or "GET") not in ("GET", "HEAD"):
            continue
        if "?" in (url.path or ""):
            continue
        described: ClientCheck = {
            "protocol": "http",
            "verb": url.method or "GET",
            "name": url.path or "/",
            "host": effective.virtualhost(server, real, check, url) or "",
            "statuses": list(effective.status_codes(url)),
        }
        if server.fail_open:
            described["fails_open"] = True
        if isinstance(check, model.SslGet):
            described["tls_name"] = check.sni_name or (described["host"].partition(":")[0] if check.enable_sni else "")
        if _accepts_expired(check):
            described["accepts_expired"] = True
        return described
    return None


def _describe_stream(check: model.Check) -> ClientCheck | None:
    if isinstance(check, model.MysqlCheck):
        return {"protocol": "mysql"}
    if isinstance(check, model.SmtpCheck) and not check.hosts:
        return {"protocol": "greeting"}
    if isinstance(check, _GREETING_CHECKS):
        return {"protocol": "greeting", "tls_name": check.tls_name or ""} if check.tls else {"protocol": "greeting"}
    return None


def _describe_datagram(check: model.Check) -> ClientCheck | None:
    if isinstance(check, model.DnsCheck):
        return {"protocol": "dns", "verb": check.type or "SOA", "name": check.name or "."}
    if isinstance(check, model.UdpCheck) and check.require_reply is not None:
        return {"protocol": "udp", "name": check.payload or ""}
    if isinstance(check, model.SipCheck) and not check.tls and (check.transport or "UDP").upper() == "UDP":
        return {"protocol": "sip", "name": check.login or ""}
    return None
