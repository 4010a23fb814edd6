# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands takeover and standby."""

from __future__ import annotations

import math
import sys
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health import moves

from ..control.client import DEFAULT_SECONDS
from .operate import (
    DONE,
    LEFT,
    REFUSED,
    UNREADABLE,
    add_reason,
    request_parser,
    require_answer,
    send_request,
    sign_request,
    wait_for_status,
)
from .parser import parse_duration

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

SWITCH_TIMEOUT = 1800.0
"""Seconds to wait for the end of a switch: three adverts with priority 0 at the longest possible advert_int."""
COUNT_TIMEOUT, RESET_TIMEOUT = 1.0, 10.0


def _parse_standby_duration(text: str) -> float | None:
    return None if text == "forever" else parse_duration(text)


def mastership(kind: str, arguments: list[str]) -> int:
    """Run takeover or standby, and wait for the switch; exit status 2 if it was refused or no other took over."""
    text = {
        "takeover": "Move the VIPs to this director without an interruption, by advertising priority 254.",
        "standby": "Fail over to another director, for maintenance. The VIPs are released only once it is MASTER."
        " The standby survives a reboot, and this director still serves if no other does.",
    }[kind]
    examples = "30m, 2h, 1d, forever" if kind == "standby" else "30m, 2h, 1d"
    p = request_parser(kind, f"{text} When the time is over, the file's priorities apply again.")
    p.add_argument("name", nargs="*", help="a vrrp_instance or vrrp_sync_group (default: all); a group moves together")
    p.add_argument(
        "--for",
        dest="seconds",
        type=_parse_standby_duration if kind == "standby" else parse_duration,
        default=DEFAULT_SECONDS,
        metavar="DURATION",
        help=f"how long the request lasts: seconds, or {examples} (default: %(default)g)",
    )
    p.add_argument("--end", action="store_true", help="cancel the request now")
    add_reason(p)
    if kind == "standby":
        p.add_argument(
            "--wait",
            nargs="?",
            type=parse_duration,
            const=math.inf,
            metavar="DURATION",
            help="also wait until this host has finished the connections of its floating IPs, at most for DURATION"
            " or finish_timeout; exit status 1 if some are left",
        )
        p.add_argument(
            "--now",
            action="store_true",
            help="move all clients now: reset the connections of the floating IPs instead of finishing them",
        )
    options = p.parse_args(arguments)
    if kind == "standby" and options.now and options.end:
        p.error("--now cannot be combined with --end")
    request = sign_request({"command": kind, "names": options.name, "seconds": options.seconds}, options)
    if options.end:
        request.update(command="end", seconds=DEFAULT_SECONDS if options.seconds is None else options.seconds)
    answer = require_answer(send_request(request, options.socket, SWITCH_TIMEOUT))
    for name, state in answer.get("instances", {}).items():
        print(f"{name} {state}")
    if not answer["ok"]:
        return REFUSED
    if kind != "standby" or options.end:
        return DONE
    if options.now:
        return _move_clients(options.socket, list(answer["instances"]))
    return _report_connections(options.socket, options.wait)


def _move_clients(path: str, instances: list[str]) -> int:
    """Have the connections reset that these virtual routers have left behind, and return the exit status."""
    processes = require_answer(wait_for_status(path, lambda _status: True, 0.0))["processes"]
    if "peers" not in processes:  # without a link, a host finishes nothing
        return DONE
    answer = send_request({"command": "move_clients", "names": instances}, path)
    if answer is None or not answer["ok"]:
        return LEFT

    def have_moved(present: Status) -> bool:
        return moves.read_moves(present)["finishing"].keys().isdisjoint(answer["addresses"])

    status = wait_for_status(path, have_moved, RESET_TIMEOUT)
    for sentence in (*moves.list_unfinished(status), *moves.list_resets(status)):
        print(f"lvs-agent: {sentence}", file=sys.stderr)
    return UNREADABLE if status is None else DONE if have_moved(status) else LEFT


def _report_connections(path: str, wait: float | None) -> int:
    """Print what becomes of the open connections, and return the exit status. wait: seconds to wait for their end."""
    if wait is None:
        status = wait_for_status(path, _has_counted, COUNT_TIMEOUT)
    else:
        status = wait_for_status(path, lambda present: not moves.list_unfinished(present), wait)
    unfinished = moves.list_unfinished(status)
    for sentence in (*unfinished, *moves.list_resets(status)):
        print(f"lvs-agent: {sentence}", file=sys.stderr)
    if wait is None:
        return DONE
    return UNREADABLE if status is None else LEFT if unfinished else DONE


def _has_counted(status: Status) -> bool:
    return all(row["connections"] is not None for row in moves.read_moves(status)["finishing"].values())
