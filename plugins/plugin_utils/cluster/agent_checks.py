# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the engine keepalived would make of checks with the agent's words, which it skips; pure."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.keepalived_only import identify_server

_CHECK_WORDS = ("http2", "proxy_protocol")
_URL_WORDS = ("method", "header", "username", "body")
_PLAIN = (None, (), "GET")


def list_refusals(document: model.Document, replaced: frozenset[str], file: str) -> list[str]:
    """An error for each kind of check that keepalived would make differently, or not at all.

    replaced: the servers that have a check for keepalived in its place.
    """
    servers = [
        real
        for service in document.virtual_servers
        for real in service.real_servers
        if identify_server(service, real) not in replaced
    ]
    first_server = {fault: real.address for real in reversed(servers) for fault in _faults(real)}
    return [
        f"{file}: error[agent-only]: real_server {address}: keepalived {fault}\n"
        "  help: use director_engine: agent, or a MISC_CHECK that runs curl or grpc_health_probe"
        for fault, address in first_server.items()
    ]


def list_warnings(document: model.Document, file: str) -> list[str]:
    """A warning if the file has `rise`."""
    servers = _servers(document)
    blocks = (*document.virtual_servers, *servers, *(check for real in servers for check in real.checks))
    if all(getattr(block, "rise", None) in (None, 1) for block in blocks):
        return []
    return [
        (
            f"{file}: warning[agent-only]: keepalived ignores rise, so a failed server returns as soon as it answers\n"
            "  help: use director_engine: agent, or remove rise"
        )
    ]


def _servers(document: model.Document) -> list[model.RealServer]:
    return [real for server in document.virtual_servers for real in server.real_servers]


def _faults(real: model.RealServer) -> Iterator[str]:
    for check in real.checks:
        if isinstance(check, model.GrpcCheck):
            yield "does not run GRPC_CHECK, so a dead server would keep getting connections"
        elif isinstance(check, model.HttpGet):
            words = [word for word in _CHECK_WORDS if getattr(check, word)]
            words += [word for word in _URL_WORDS if any(getattr(url, word) not in _PLAIN for url in check.urls)]
            if words:
                yield f"would send {check.keyword} without {', '.join(words)}, and could mark every server as down"
