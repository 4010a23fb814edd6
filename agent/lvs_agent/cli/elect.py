# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent elect`: an operator names the primary of the services with one_primary."""

from __future__ import annotations

from .operate import DONE, SERVER_HELP, add_reason, request_parser, require_success, send_server_request, sign_request


def main(arguments: list[str]) -> int:
    """Elect a server; exit status 2 if it was refused."""
    p = request_parser(
        "elect",
        "Send the clients of a service with one_primary to this server. Writes that only another server has are lost"
        " to them. It promotes no database. Run it on the master, or without a peer link on each director.",
    )
    p.add_argument("server", metavar="SERVER", help=SERVER_HELP)
    add_reason(p)
    options = p.parse_intermixed_args(arguments)
    answer, _targets = send_server_request(sign_request({"command": "elect"}, options), options.server, options.socket)
    services = ", ".join(require_success(answer)["services"])
    print(f"{options.server} is the primary of {services}")
    return DONE
