# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent drain` and `undrain`: keep new clients from a real server, and wait for its present ones."""

from __future__ import annotations

import sys
import time
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count, printable

from .operate import (
    DONE,
    LEFT,
    SERVER_HELP,
    add_reason,
    report_lost_master,
    request_parser,
    require_answer,
    require_success,
    send_request,
    send_server_request,
    sign_request,
)
from .parser import parse_duration

if TYPE_CHECKING:
    import argparse

    from ansible_collections.lvs.cluster.plugins.module_utils.drain.named_servers import Target
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Drain


def drain(kind: str, arguments: list[str]) -> int:
    """Run drain or undrain; exit status 2 if it was refused, 1 if the master lacks it or --wait left connections."""
    options = _make_parser(kind).parse_args(arguments)
    if options.server is None:
        answer, targets = send_request({"command": "drains"}, options.socket), None
    else:
        limits = _read_limits(options) if kind == "drain" else {}
        request = sign_request({"command": kind, **limits}, options)
        answer, targets = send_server_request(request, options.server, options.socket)
    answer = require_success(answer)
    wait_time = options.wait if kind == "drain" else 0.0
    deadline = time.monotonic() + wait_time
    while time.monotonic() < deadline and _count_remaining(answer, targets):
        try:
            time.sleep(min(0.5, max(0.0, deadline - time.monotonic())))
        except KeyboardInterrupt:
            print("lvs-agent: the server stays drained; to end the drain, run lvs-agent undrain", file=sys.stderr)
            raise
        answer = require_answer(send_request({"command": "drains"}, options.socket))
    for row in answer["drains"]:
        print(printable(f"{_format_drain(row)}  {_describe_asker(row)}".rstrip()))
    if targets and report_lost_master(options.socket, targets):
        return LEFT
    return LEFT if wait_time and _count_remaining(answer, targets) else DONE


def _make_parser(kind: str) -> argparse.ArgumentParser:
    text = {
        "drain": "Send a real server no new connections; existing ones continue. Without SERVER, list drained ones.",
        "undrain": "Send a drained server new connections again.",
    }[kind]
    p = request_parser(kind, f"{text} Directors with a peer link share it; without one, use lvs.cluster.drain.")
    p.add_argument("server", nargs="?" if kind == "drain" else None, help=SERVER_HELP)
    add_reason(p)
    if kind == "drain":
        p.epilog = "exit status: 0 done, 1 connections remain after --wait, 2 refused, 3 the agent does not respond"
        p.add_argument(
            "--cut-after",
            "--deadline",
            dest="deadline",
            type=parse_duration,
            metavar="DURATION",
            help="cut the connections that remain after this time (default: never)",
        )
        p.add_argument(
            "--floor",
            type=int,
            default=1,
            metavar="N",
            help="refuse if a virtual_server would keep fewer servers (default: 1)",
        )
        p.add_argument(
            "--wait",
            type=parse_duration,
            default=0.0,
            metavar="DURATION",
            help="wait this long at most until the kernel has forgotten its connections, which takes two minutes"
            " after the last has closed; cuts nothing (default: 0)",
        )
        p.add_argument(
            "--move-sticky",
            action="store_true",
            help="move its sticky clients with their next connection (default: they stay until the end of --wait, or"
            " else until they leave, for at most a week)",
        )
    return p


def _read_limits(options: argparse.Namespace) -> dict[str, object]:
    """Return the keys of a request for a drain. Sticky clients stay until the end of --wait, or as long as possible."""
    from ..control.client import MAX_SECONDS  # noqa: PLC0415 - status does not need it

    sticky = None if options.move_sticky else min(max(options.wait or MAX_SECONDS, 1.0), MAX_SECONDS)
    return {"deadline": options.deadline, "floor": options.floor, "sticky": sticky}


def _describe_asker(row: Drain) -> str:
    """Return the server's name, and who has drained it, as far as they are known."""
    asker, name = signature.describe(row), row.get("label", "")
    return f"{name} drained {asker}".lstrip() if asker else name


def _count_remaining(answer: Mapping[str, Any], targets: list[Target] | None) -> int:
    """The number of remaining connections and sticky clients, of these servers or of all."""
    rows = [row for row in answer["drains"] if "maintenance" not in row]
    matching = [row for row in rows if targets is None or parse_server(row["server"]) in targets]
    return sum((row["connections"] or 0) + row.get("sessions", 0) for row in matching)


def _format_drain(row: Drain) -> str:
    if "maintenance" in row:
        return f"{row['server']}  drained by a file in {row['maintenance']}"
    if row.get("deferred"):
        return f"{row['server']}  deferred: it is the last working server"
    words = [row["server"]]
    if row["connections"] is not None:
        clients = "" if row["clients"] is None else f" of {format_count(row['clients'], 'client')}"
        words.append(f"{format_count(row['connections'], 'connection')}{clients} left")
    if row.get("sessions"):
        words.append(f"{format_count(row['sessions'], 'sticky client')} left")
    if row["seconds_left"] is not None:
        words.append(f"cut off in {row['seconds_left']:.0f} s" if row["seconds_left"] else "cut off")
    return "  ".join(words)
