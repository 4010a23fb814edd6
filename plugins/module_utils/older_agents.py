# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Recovers from the words and flags of an agent up to version 1.3 what later ones state in keys; pure.

No other file may search the text of a failure, or work out why a server has its weight.
The words here are those of released versions, so they never change.
"""

from __future__ import annotations

import errno
import os
import re
from collections.abc import Collection
from typing import TYPE_CHECKING

from .failure_kind import FailureKind
from .server_reason import ServerReason
from .service_key import list_drain_names

if TYPE_CHECKING:
    from .status_types import Check, Pool, Server

_REASONS = {reason.value: reason for reason in ServerReason}


def read_check_kind(check: Check) -> FailureKind | None:
    """Return how the last attempt of a check has failed; None if it has passed, or if there was none."""
    if check.get("ok") is not False:
        return None
    if "kind" in check:
        return parse_kind(check["kind"])
    text = check["text"]
    if os.strerror(errno.ECONNREFUSED) in text:
        return FailureKind.REFUSED
    signs = ("no connection", os.strerror(errno.EHOSTUNREACH), os.strerror(errno.ENETUNREACH))
    if check["check"] in ("TCP_CHECK", "PING_CHECK", "BFD_CHECK") or any(sign in text for sign in signs):
        return FailureKind.UNREACHABLE
    return FailureKind.BAD_RESPONSE


def read_reasons(service: Pool, server: Server, drains: Collection[str] = ()) -> list[ServerReason]:
    """Return why a server does not simply have its configured weight. drains: the names of those that are in force."""
    if "reasons" in server:
        return [_REASONS[value] for value in server["reasons"] if value in _REASONS]
    is_held = bool(server.get("held"))
    is_other_pool = server.get("backup", False) != ("backup_pool" in service and service["backup_pool"]["in"])
    holds = {
        ServerReason.DOWN: not (server["alive"] or is_held),
        ServerReason.KEPT: is_held,
        ServerReason.WAITS: is_other_pool and server["alive"],
        ServerReason.LOAD_DRAIN: "load" in server and server["load"]["drained"],
        ServerReason.SLOW_START: server.get("slow_start"),
        ServerReason.DRAINED: server.get("drained") or any(name in drains for name in list_drain_names(server["name"])),
    }
    return [reason for reason, is_true in holds.items() if is_true]


def read_weight_as_master(server: Server) -> int | None:
    """Return the weight that a server has wherever clients arrive. Earlier versions gave only this one."""
    return server.get("weight_as_master", server["weight"])


def read_probe_detail(result: str, detail: str) -> tuple[FailureKind | None, int, bool]:
    """Return the fields of the Symptom of a probe that a linked director has sent."""
    status = re.match("HTTP status ([0-9]{3})", detail)
    kinds = {
        "timeout": FailureKind.SILENT,
        "refused": FailureKind.BAD_RESPONSE,
        "bad-response": FailureKind.BAD_RESPONSE,
    }
    kind = kinds.get(result)
    if detail == "no response":
        kind = FailureKind.UNREACHABLE
    elif detail in ("connection refused", "rejected by ICMP"):
        kind = FailureKind.REFUSED
    return kind, int(status[1]) if status else 0, detail.endswith(", and the front page fails too")


def says_clients_connect(text: str) -> bool:
    """Return whether a probe is excused because it cannot connect, although clients can."""
    return text.endswith("cannot connect, although clients can")


def parse_kind(value: str) -> FailureKind:
    """Return the kind with this value. One that only a later version knows counts as a bad response."""
    return next((kind for kind in FailureKind if kind.value == value), FailureKind.BAD_RESPONSE)
