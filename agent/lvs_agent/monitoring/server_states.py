# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a real server, for the list of problems, `lvs-agent status` and the status page. Pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.older_agents import read_check_kind

from ..failure_kind import NO_CONNECTION
from .status_words import list_drain_names

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Server, Service


class Impairment(NamedTuple):
    """Why a real server is not simply up: the code of the problem, and the state in words."""

    code: str
    word: str


def is_drained(server: Server, drains: Collection[str]) -> bool:
    """Return whether an operator has drained the server. drains: the names of all drains."""
    if server.get("drained"):
        return True
    return bool(drains) and any(name in drains for name in list_drain_names(server["name"]))


def is_unreachable(server: Server) -> bool:
    """Return whether a check cannot reach a server, and none passes on the port of its clients."""
    if any(check.get("ok") and check["target"] == server["name"] for check in server["checks"]):
        return False
    return any(read_check_kind(check) in NO_CONNECTION for check in server["checks"])


def find_impairment(service: Service, server: Server, drains: Collection[str]) -> Impairment | None:
    """Return what is wrong with a server, or None. drains: the names of all drains."""
    if server.get("held") or not (server["alive"] or server.get("standby")):
        return _describe_down(server, drains)
    if is_drained(server, drains) or ("load" in server and server["load"]["drained"]):
        return Impairment("server-drained", "drained")
    if server.get("standby"):
        return None
    if service.get("suspended"):
        return None
    impairment = None
    for check in server["checks"]:
        if check.get("ok") is False:
            return Impairment("server-failing", "failing")
        if "ok" not in check and not check["has_run"]:
            impairment = Impairment("server-unchecked", "not checked yet")
    return impairment


def _describe_down(server: Server, drains: Collection[str]) -> Impairment:
    if server.get("held"):
        return Impairment("server-down", "down, kept")
    if is_drained(server, drains):
        return Impairment("server-drained", "down, drained")
    if server["checks"] and all(check.get("ok") for check in server["checks"]):
        return Impairment("server-down", "down, rising")
    return Impairment("server-down", "down")
