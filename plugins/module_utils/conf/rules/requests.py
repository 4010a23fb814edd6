# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for what HTTP and gRPC checks and the probe send: a request must be valid, and mean what its lines say."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from .. import model
from ..model import effective
from ..model.services import list_services

if TYPE_CHECKING:
    from .context import RuleContext

_RESERVED = {
    "host": "write virtualhost",
    **dict.fromkeys(("content-length", "transfer-encoding", "expect"), "remove it: it is computed from the body"),
    **dict.fromkeys(
        ("connection", "keep-alive", "proxy-connection", "te", "upgrade"),
        "remove it: a check makes one request on each connection",
    ),
}
_RESERVED_IN_GRPC = {**_RESERVED, "content-type": "remove it: it is always application/grpc"}


def requests_are_valid(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Report headers that the check sets itself, half a login, and tests of a body that HEAD does not get."""
    for check in real.checks:
        if isinstance(check, model.GrpcCheck):
            _report_reserved(context, check, _RESERVED_IN_GRPC)
        if not isinstance(check, model.HttpGet):
            continue
        for url in check.urls:
            login = {} if url.username is None else {"authorization": "keep either this header or username"}
            _report_reserved(context, url, {**_RESERVED, **login})
            _report_login(context, url)
            if url.method == "HEAD" and (url.digest or url.regex):
                message = "the response to HEAD has no body for digest or regex"
                context.error("bad-request", message, url, "method", help_text="use GET, or test only status_code")


def virtualhosts_are_names(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """Report a URL in place of a host name. keepalived sends it as it is, and web servers respond with status 400."""
    requests = [check for check in real.checks if isinstance(check, (model.HttpGet, model.GrpcCheck))]
    urls = [url for check in requests if isinstance(check, model.HttpGet) for url in check.urls]
    for holder in (server, real, *requests, *urls) if requests else ():
        if "/" in (holder.virtualhost or ""):
            help_text = "write only the site's name, such as www.example.com. The page belongs into path"
            context.warning("bad-request", "this is a URL, not a host name", holder, "virtualhost", help_text=help_text)


def probes_are_valid(context: RuleContext) -> None:
    """Report a probe that would never be sent, or that no server could accept."""
    for server in context.document.virtual_servers:
        probe = server.probe
        if probe is None:
            continue
        protocol = server.ports_protocol if server.fwmark else effective.protocol(server)
        if protocol not in (None, "TCP") and (server.group is None or server.protocol):
            message = f"probe sends HTTP, and this service has the protocol {protocol}"
            context.error("bad-request", message, server, "probe", help_text="remove it, or put it into a TCP service")
        check_page(context, probe)
        ranges = _list_port_ranges(context.document, server)
        if probe.port and not any(first <= probe.port <= last for first, last in ranges):
            message = f"the service has no port {probe.port}"
            context.error("bad-request", message, probe, "port", help_text="name a port to which clients connect")


def check_page(context: RuleContext, block: model.Probe | model.VrrpTrackCheck) -> None:
    """Report a path or a name that cannot stand in a client's request."""
    if isinstance(block, model.Probe) and block.path is not None and not re.fullmatch(r"/[!-~]*", block.path):
        help_text = "begin it with /, and encode spaces and special characters as in a URL, such as %20"
        context.error("bad-request", "this is not a valid URL path", block, "path", help_text=help_text)
    if block.virtualhost is not None and not re.fullmatch(r"[\w\[][\w.:\]-]*", block.virtualhost, re.ASCII):
        help_text = "write a name in ASCII, such as www.example.com"
        context.error("bad-request", "this is not a valid host name", block, "virtualhost", help_text=help_text)


def _list_port_ranges(document: model.Document, server: model.VirtualServer) -> list[tuple[int, int]]:
    ports = [service.port for service in list_services(document, server)] or [0]
    return server.list_port_ranges() or [(port or 1, port or 65535) for port in ports]


def _report_reserved(context: RuleContext, block: model.HttpUrl | model.GrpcCheck, reserved: dict[str, str]) -> None:
    for number, header in enumerate(block.header):
        remedy = reserved.get(header.name.lower())
        if remedy is not None:
            message = f"the header {header.name} is controlled by the check itself"
            context.error("bad-request", message, block, "header", help_text=remedy, item=number, word=0)


def _report_login(context: RuleContext, url: model.HttpUrl) -> None:
    if url.username is None and url.password is not None:
        context.error(
            "bad-request", "a password is set without a username", url, "password", help_text="add username", word=0
        )
    if ":" in (url.username or ""):
        message = "a username must not contain a colon (RFC 7617)"
        context.error(
            "bad-request", message, url, "username", help_text="put the part after the colon into password", word=0
        )
