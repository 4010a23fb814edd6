# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent prove FILE`: finds checks that cannot fail."""

from __future__ import annotations

import json
import sys
from collections.abc import Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..prove.checks_can_fail import Proof, describe_check, prove, suggest_remedy
from .check import choose_file, print_skipped, read, require_valid
from .output import has_colour
from .parser import DEFAULT_FILE_HELP, add_format, parser

SEES_ALL, STAYS_GREEN = 0, 1
"""Exit statuses: all testable checks detect all faults; some do not."""

_MAX_SERVERS_SHOWN = 3


def main(arguments: list[str]) -> int:
    """Run every check of FILE against simulated faulty servers, and print which ones still succeed."""
    p = parser(
        "prove",
        "Find health checks that succeed although the server is broken. Each check of FILE runs against "
        "simulated servers on loopback ports: a closed port, a wrong response or page, none, and a very slow one. "
        "No real server is contacted; scripts run in an empty network namespace.",
    )
    p.epilog = "exit status: 0 all fail as they should, 1 some succeed, 2 the file has errors, 3 it cannot be read"
    p.add_argument("file", nargs="?", help=f"a keepalived.conf {DEFAULT_FILE_HELP}")
    add_format(p)
    p.add_argument("-i", "--config-id", metavar="ID", help="the id of @ID lines (default: the short host name)")
    options = p.parse_args(arguments)
    options.file, options.config_id = choose_file(options.file, options.config_id)
    config = require_valid(read(options.file, options.config_id))
    print_skipped(config.findings)
    proofs = prove(config.document)
    if options.format == "json":
        print(json.dumps([_as_json(proof) for proof in proofs], indent=1))
    else:
        print("\n".join(_lines(options.file, proofs, has_colour(sys.stdout))))
    return STAYS_GREEN if any(proof.undetected for proof in proofs) else SEES_ALL


def _as_json(proof: Proof) -> dict[str, object]:
    return {
        "check": describe_check(proof.check),
        "servers": [{"real_server": server, "virtual_server": service} for server, service in proof.servers],
        "faults": {fault.name.lower(): {"green": ok, "text": text} for fault, (ok, text) in proof.results.items()},
        "green": [fault.name.lower() for fault in proof.undetected],
        "not_proven": proof.skip_reason,
    }


def _lines(file: str, proofs: Sequence[Proof], colour: bool) -> list[str]:
    green = [proof for proof in proofs if proof.undetected]
    open_ = [proof for proof in proofs if proof.skip_reason]
    good = [proof for proof in proofs if not proof.undetected and not proof.skip_reason]
    lines = []
    for title, code, group in (
        ("stays green", "33", green),
        ("not proven", "36", open_),
        ("fails as it should", "32", good),
    ):
        if not group:
            continue
        lines.append(f"\033[1;{code}m{title}\033[0m" if colour else title)
        width = max(len(describe_check(proof.check)) for proof in group)
        for proof in group:
            summary = proof.skip_reason or ", ".join(fault.value for fault in (proof.undetected or proof.results))
            lines.append(f"  {describe_check(proof.check):<{width}}  {summary}")
            if proof.undetected:
                lines.append(f"    under {_servers(proof)}")
                lines.append(f"    {suggest_remedy(proof, proofs)}")
        lines.append("")
    total = format_count(len(proofs), "different check")
    lines.append(f"{file}: {total}: {len(good)} see every fault, {len(green)} stay green, {len(open_)} not proven")
    return lines


def _servers(proof: Proof) -> str:
    names = ", ".join(f"{server} of {service}" for server, service in proof.servers[:_MAX_SERVERS_SHOWN])
    more = len(proof.servers) - _MAX_SERVERS_SHOWN
    return f"{names} and {more} more" if more > 0 else names
