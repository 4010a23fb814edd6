# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent weight`: sets the weight of a real server in the running agent."""

from __future__ import annotations

import sys

from ansible_collections.lvs.cluster.plugins.module_utils import signature

from .operate import (
    DONE,
    LEFT,
    SERVER_HELP,
    add_reason,
    report_lost_master,
    request_parser,
    require_success,
    send_request,
    send_server_request,
    sign_request,
)


def main(arguments: list[str]) -> int:
    """Set, reset or list weights; exit status 2 if it was refused, 1 if the master lacks it."""
    p = request_parser(
        "weight",
        "Give a real server another weight than the file does, until --reset. This persists across restarts."
        " Without SERVER, list such weights. Directors with a peer link share it; without one, use lvs.cluster.weight.",
    )
    p.add_argument("server", nargs="?", metavar="SERVER", help=SERVER_HELP)
    p.add_argument("weight", nargs="?", type=int, metavar="N", help="the weight, 1 or more; for 0 use lvs-agent drain")
    p.add_argument("--reset", action="store_true", help="use the configured weight again")
    add_reason(p)
    options = p.parse_intermixed_args(arguments)
    if options.server is not None or options.reset:
        if options.server is None or options.reset == (options.weight is not None):
            p.error("write SERVER N to set a weight, or SERVER --reset")
        request = sign_request({"command": "weight", "weight": options.weight}, options)
        answer, targets = send_server_request(request, options.server, options.socket)
    else:
        answer, targets = send_request({"command": "weights"}, options.socket), []
    answer = require_success(answer)
    if options.reset:
        print(f"lvs-agent: {options.server} has its configured weight", file=sys.stderr)
    for row in answer["weights"]:
        print(f"{row['server']}  weight {row['weight']}  {signature.describe(row)}".rstrip())
    return LEFT if targets and report_lost_master(options.socket, targets) else DONE
