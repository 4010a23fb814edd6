# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a real server, for the list of problems, `lvs-agent status` and the status page. Pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.check_name import is_at_server
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import NO_CONNECTION, parse_kind
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import ServerStatus, Service


class Impairment(NamedTuple):
    """Why a real server is not simply up: the code of the problem, and the state in words."""

    code: str
    word: str


def is_unreachable(server: ServerStatus) -> bool:
    """Return whether a check cannot reach a server, and none passes on the port of its clients."""
    if any(check.get("ok") and is_at_server(server, check) for check in server["checks"]):
        return False
    return any(parse_kind(check["kind"]) in NO_CONNECTION for check in server["checks"] if "kind" in check)


def find_impairment(service: Service, server: ServerStatus, reasons: Collection[ServerReason]) -> Impairment | None:
    """Return what is wrong with a server, or None."""
    if ServerReason.KEPT in reasons:
        return Impairment("server-down", "down, kept")
    if ServerReason.DOWN in reasons and not server.get("standby"):
        return _describe_down(server, reasons)
    if ServerReason.DRAINED in reasons or ServerReason.LOAD_DRAIN in reasons:
        return Impairment("server-drained", "drained")
    if ServerReason.BROKEN_PATH in reasons:
        return Impairment("path-broken", "unreachable at the VIP")
    if server.get("standby") or service.get("suspended"):
        return None
    impairment = None
    for check in server["checks"]:
        if check.get("ok") is False:
            return Impairment("server-failing", "failing")
        if "ok" not in check and not check["has_run"]:
            impairment = Impairment("server-unchecked", "not checked yet")
    return impairment


def _describe_down(server: ServerStatus, reasons: Collection[ServerReason]) -> Impairment:
    if ServerReason.DRAINED in reasons:
        return Impairment("server-drained", "down, drained")
    if server["checks"] and all(check.get("ok") for check in server["checks"]):
        return Impairment("server-down", "down, rising")
    return Impairment("server-down", "down")
