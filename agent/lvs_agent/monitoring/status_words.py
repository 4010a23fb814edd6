# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The words that `lvs-agent status` and the status page share. Pure."""

from __future__ import annotations

import functools
from collections.abc import Iterable
from typing import TYPE_CHECKING

from ..server_reason import EXPLANATIONS, ServerReason

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Check, Pool, Request, Server


def name_service(service: Pool) -> str:
    """The name of a service for people. A firewall mark alone does not tell what it stands for."""
    name = f"{service['label']} {service['name']}" if "label" in service else service["name"]
    return f"{name} ({service['ports']})" if "ports" in service else name


def name_server(server: Server) -> str:
    """The name of a real server for people, with its address."""
    return f"{server['label']} {server['name']}" if "label" in server else server["name"]


def describe_balancing(service: Pool) -> str:
    """The forwarding method and the scheduler, such as `DR wrr`. Empty for an earlier agent."""
    return f"{service.get('method', '')} {service.get('scheduler', '')}".strip()


def describe_time_in_state(server: Server, word: str) -> str:
    """How long a server has been up or down; empty for an earlier agent. word: the state beside it, maybe `drained`."""
    if "since_seconds" not in server:
        return ""
    state, text = "up" if server["alive"] else "down", f"for {duration(max(1, server['since_seconds']))}"
    return text if word == state else f"{state} {text}"


def describe_transitions(server: Server) -> str:
    """How often a server went up or down. Empty if it never did."""
    count = server.get("transitions")
    if not count:
        return ""
    text = "1 transition" if count == 1 else f"{count:,} transitions"
    return f"flapping, {text}" if server.get("flapping") else text


def describe_last_failure(server: Server) -> str:
    """Why a server last went down. Empty if it never did, or if a check still has that result."""
    failure = server.get("last_failure")
    if failure is None:
        return ""
    for check in server["checks"]:
        if not check["up"] and check.get("ok") is False and failure["text"] in (check["text"], ""):
            return ""
    return f"last failure {duration(max(1, failure['age']))} ago: {failure['check']} {failure['text']}".rstrip()


def describe_rise(check: Check) -> str:
    """The progress of a check that is down but succeeds. Empty for any other."""
    return f"{check['successes']} of {check['rise']} successes" if check.get("successes") else ""


def explain_reasons(reasons: Iterable[ServerReason]) -> list[str]:
    """Say why a server has its weight, as far as its state does not."""
    return [EXPLANATIONS[reason] for reason in reasons if reason in EXPLANATIONS]


def describe_request(request: Request) -> str:
    """Describe an operator's takeover or standby."""
    left = request["seconds_left"]
    return f"{request['asked']} as asked, " + ("without a time limit" if left is None else f"{duration(left)} left")


def duration(seconds: float) -> str:
    """Format a duration: `850 ms`, `12 s`, `3 min 5 s`, `2 h 10 min`, `4 d 3 h`."""
    return f"{seconds * 1000:.0f} ms" if seconds < 1 else _format_whole_seconds(int(seconds))


@functools.lru_cache(maxsize=4096)
def _format_whole_seconds(seconds: int) -> str:
    units = ((86400, "d"), (3600, "h"), (60, "min"), (1, "s"))
    left, words = seconds, []
    for size, unit in units:
        count, left = divmod(left, size)
        if count:
            words.append(f"{count} {unit}")
    return " ".join(words[:2])
