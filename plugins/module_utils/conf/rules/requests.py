# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for what HTTP and gRPC checks send: a request must be valid, and mean what its lines say."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .. import model

if TYPE_CHECKING:
    from .context import RuleContext

_RESERVED = {
    "host": "write virtualhost",
    **dict.fromkeys(("content-length", "transfer-encoding", "expect"), "take it away: it follows from body"),
    **dict.fromkeys(
        ("connection", "keep-alive", "proxy-connection", "te", "upgrade"),
        "take it away: a check makes one request on each connection",
    ),
}
_RESERVED_IN_GRPC = {**_RESERVED, "content-type": "take it away: it is application/grpc"}


def requests_are_valid(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Report headers that the check sets itself, half a login, and tests of a body that HEAD does not get."""
    for check in real.checks:
        if isinstance(check, model.GrpcCheck):
            _report_reserved(context, check, _RESERVED_IN_GRPC)
        if not isinstance(check, model.HttpGet):
            continue
        for url in check.urls:
            login = {} if url.username is None else {"authorization": "keep either it or username"}
            _report_reserved(context, url, {**_RESERVED, **login})
            _report_login(context, url)
            if url.method == "HEAD" and (url.digest or url.regex):
                message = "the response to HEAD has no body for digest or regex"
                context.error("bad-request", message, url, "method", help_text="use GET, or test only status_code")


def _report_reserved(context: RuleContext, block: model.HttpUrl | model.GrpcCheck, reserved: dict[str, str]) -> None:
    for number, header in enumerate(block.header):
        remedy = reserved.get(header.name.lower())
        if remedy is not None:
            message = f"the check itself decides on {header.name}"
            context.error("bad-request", message, block, "header", help_text=remedy, item=number, word=0)


def _report_login(context: RuleContext, url: model.HttpUrl) -> None:
    if url.username is None and url.password is not None:
        context.error("bad-request", "the login has no name", url, "password", help_text="add username", word=0)
    if ":" in (url.username or ""):
        message = "a name with a colon cannot log in (RFC 7617)"
        context.error("bad-request", message, url, "username", help_text="what follows it belongs to password", word=0)
