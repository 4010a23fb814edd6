# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent diff` and `segment`: commands that compare a file with the kernel's table and with the network."""

from __future__ import annotations

import json

from ..control import unix
from .check import OK, UNREADABLE, choose_file, print_skipped, read, require_valid
from .commands import CommandError
from .operate import request_parser
from .parser import DEFAULT_FILE_HELP, add_format, parse_duration


def diff(arguments: list[str]) -> int:
    """Show what loading FILE would change in the kernel's IPVS table now."""
    p = request_parser("diff", "Show what loading FILE would change in the kernel's IPVS table now.")
    p.add_argument("file", nargs="?", help=f"a keepalived.conf {DEFAULT_FILE_HELP}")
    add_format(p)
    p.add_argument("-i", "--config-id", metavar="ID", help="the id of @ID lines (default: the short host name)")
    options = p.parse_args(arguments)
    config = require_valid(read(*choose_file(options.file, options.config_id, options.socket)))
    print_skipped(config.findings)
    from ..plan.table_diff import Running, changes, kernel_table  # noqa: PLC0415 - for diff alone

    try:
        current = kernel_table()
    except OSError as error:
        raise CommandError(UNREADABLE, f"the kernel's table cannot be read: {error.strerror or error}") from None
    try:
        running = Running.of(unix.ask({"command": "places"}, options.socket)["places"])
        weights = unix.ask({"command": "weights"}, options.socket).get("weights", ())
    except (OSError, ValueError, KeyError):
        running, weights = Running(), ()  # without an agent, entries that the file does not name are of other programs
    lines = changes(config.document, current, running, weights=weights)
    if options.format == "json":
        print(json.dumps(lines, indent=1))
    else:
        print("\n".join(lines) or "nothing would change")
    return OK


def segment(arguments: list[str]) -> int:
    """Look for hosts that also have the virtual addresses; exit status 1 if there is a fault."""
    p = request_parser("segment", "Look for split brain, for other hosts that use the VIPs, and for lost VRRP packets.")
    p.add_argument("file", nargs="?", help=f"a keepalived.conf {DEFAULT_FILE_HELP}")
    add_format(p)
    p.add_argument(
        "--for",
        dest="seconds",
        type=parse_duration,
        default=3.3,
        metavar="DURATION",
        help="how long to listen (default: 3.3s)",
    )
    options = p.parse_args(arguments)
    config = require_valid(read(*choose_file(options.file, socket=options.socket)))
    print_skipped(config.findings)
    from .. import segment_process as segment_child  # noqa: PLC0415 - for segment alone

    return segment_child.command(config.document, options.seconds, as_json=options.format == "json")
