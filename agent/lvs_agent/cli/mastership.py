# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands takeover and standby."""

from __future__ import annotations

from ..control.client import DEFAULT_SECONDS
from .operate import DONE, REFUSED, UNREADABLE, request_parser, send_request
from .parser import parse_duration

SWITCH_TIMEOUT = 1800.0
"""Seconds to wait for the end of a switch: three adverts with priority 0 at the longest possible advert_int."""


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
    options = p.parse_args(arguments)
    request = {"command": kind, "names": options.name, "seconds": options.seconds}
    if options.end:
        request.update(command="end", seconds=DEFAULT_SECONDS if options.seconds is None else options.seconds)
    answer = send_request(request, options.socket, SWITCH_TIMEOUT)
    if answer is None:
        return UNREADABLE
    for name, state in answer.get("instances", {}).items():
        print(f"{name} {state}")
    return DONE if answer["ok"] else REFUSED
