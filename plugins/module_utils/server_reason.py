# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Why a real server does not simply have its configured weight. The agent's pool/decision.py has the rule of each."""

from __future__ import annotations

import enum
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .status_types import ServerStatus


class ServerReason(enum.Enum):
    """The values are those of the status."""

    DOWN = "down"
    KEPT = "kept"
    NO_QUORUM = "no-quorum"
    WAITS = "waits"
    NOT_PRIMARY = "not-primary"
    CHECK_WEIGHT = "check-weight"
    RUNTIME_WEIGHT = "runtime-weight"
    LOAD = "load"
    LOAD_DRAIN = "load-drain"
    LOAD_LIMIT = "load-limit"
    SCALED = "scaled"
    SLOW_START = "slow-start"
    LEFT_DNS = "left-dns"
    REMOVED = "removed"
    DRAINED = "drained"
    CUT_OFF = "cut-off"
    BROKEN_PATH = "broken-path"
    STALLED = "stalled"
    FLOWS_MOVED = "flows-moved"
    SESSIONS_MOVED = "sessions-moved"
    CLIENTS_MOVED = "clients-moved"
    SESSIONS_KEPT = "sessions-kept"
    LOCAL_NODE = "local-node"


EXPLANATIONS = {
    ServerReason.NO_QUORUM: "the sorry server serves",
    ServerReason.WAITS: "the other pool serves",
    ServerReason.NOT_PRIMARY: "it passes too, but another server is the primary",
    ServerReason.CHECK_WEIGHT: "a check sets its weight",
    ServerReason.LOAD_DRAIN: "drained by its load agent",
    ServerReason.LOAD_LIMIT: "its load agent limits its connections",
    ServerReason.SCALED: "all weights are multiplied during a slow start",
    ServerReason.SLOW_START: "slow start",
    ServerReason.LEFT_DNS: "no longer listed in DNS",
    ServerReason.REMOVED: "no longer in the file",
    ServerReason.CUT_OFF: "the deadline of its drain has passed",
    ServerReason.BROKEN_PATH: "clients cannot connect to it at the VIP",
    ServerReason.STALLED: "no new clients while its check is overdue or retried",
    ServerReason.FLOWS_MOVED: "removed so that its UDP clients move",
    ServerReason.SESSIONS_MOVED: "removed so that its sticky clients move",
    ServerReason.CLIENTS_MOVED: "removed so that its clients move, because it still gives errors",
    ServerReason.SESSIONS_KEPT: "it has a weight only so that its sticky clients stay",
    ServerReason.LOCAL_NODE: "this backup serves only what the master sends it",
}
"""For the reasons that a server's state and weight do not tell already."""
_BY_VALUE = {reason.value: reason for reason in ServerReason}


def read_reasons(server: ServerStatus) -> list[ServerReason]:
    """Return the reasons in the status of a server, without those that only a later version knows."""
    return [_BY_VALUE[value] for value in server.get("reasons", ()) if value in _BY_VALUE]


def read_weight_as_master(server: ServerStatus) -> int | None:
    """Return the weight that a server has wherever clients arrive. It differs only on a backup that is a local node."""
    return server.get("weight_as_master", server["weight"])
