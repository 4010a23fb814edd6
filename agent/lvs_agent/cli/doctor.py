# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent doctor`: names what keeps this host from serving its file. The play's preflight has the same checks."""

from __future__ import annotations

import glob
import json
import os
import sys
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health import (
    director_checks,
    director_io,
    dns_servers,
    expectations,
    host_io,
    snapshot,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import look_up
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding, merge_causes

from ..control import unix
from ..monitoring import problems
from .check import ERRORS, OK, UNREADABLE, WARNED, choose_file, print_folded, read, require_valid
from .commands import CommandError
from .doctor_requests_io import NOTE, add_measurements
from .doctor_rules import apply_rules, list_hanging_connections
from .operate import request_parser
from .parser import add_format

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

    from ..config.load import Config

_HOST_FAULTS = ("missing-script", "unusable-script", "no-packet-filter")
"""The findings of `lvs-agent check` that are faults of the host and not of the file."""


def main(arguments: list[str]) -> int:
    """Run `lvs-agent doctor`; exit status 0 at most notes, 1 warnings, 2 errors, 3 cannot be examined."""
    parser = request_parser(
        "doctor", "Find the faults that keep this host from serving, and show how to fix them. Changes nothing."
    )
    parser.epilog = "exit status: 0 at most notes, 1 warnings, 2 errors, 3 the file or the host cannot be read"
    parser.add_argument(
        "file", nargs="?", help="a keepalived.conf (default: the running agent's, else /etc/keepalived/keepalived.conf)"
    )
    add_format(parser)
    options = parser.parse_args(arguments)
    if os.geteuid():
        raise CommandError(UNREADABLE, "doctor needs root to read the firewall: run it with sudo")
    config = require_valid(read(*choose_file(options.file, socket=options.socket), is_own=not options.file))
    print_folded([each for each in config.findings if each.level == "warning" and each.code not in _HOST_FAULTS])
    try:
        status = _ask_status(options.socket)
        findings = examine_host(config, status)
        findings, summary = add_measurements(config.document, status, findings)
    except host_io.ProbeError as error:
        raise CommandError(UNREADABLE, str(error)) from None
    findings = [each._replace(level=NOTE) if look_up(each.code).is_requested else each for each in findings]
    findings += (each._replace(level=NOTE) for each in list_hanging_connections(config.document, status))
    if options.format == "json":
        print(json.dumps([finding.as_doctor_row() for finding in findings], indent=1))
    else:
        causes = merge_causes(findings, problems.name_services(status) if status else {})
        print("\n".join(finding.render() for finding in causes) or "no fault was found on this host")
        print("\n".join(summary))
    levels = {finding.level for finding in findings} - {NOTE}
    return ERRORS if ERROR in levels else WARNED if levels else OK


def examine_host(config: Config, status: Status | None) -> list[Finding]:
    """All findings, errors first. status: the agent's, if it responds. Raises host_io.ProbeError."""
    expected = expectations.derive(config.document)
    if expected["namespace"] and host_io.run("ip", "netns", "identify") != f"{expected['namespace']}\n":
        raise host_io.ProbeError(
            f"the file has a namespace: run `ip netns exec {expected['namespace']} lvs-agent doctor`"
        )
    expected = dns_servers.add_servers(expected, dns_servers.read_servers(expected, status))
    # Outside its unit an agent is recognised by its children, which a file need not start.
    engine = director_io.find_engine() or ("agent" if status else "")
    host = director_io.take_snapshot(expected, host_io.read_links(), engine, status)
    own = list(director_checks.check_service_addresses(expected, host.facts.links, host_io.read_local_networks()))
    own += [
        make_finding(finding.code, "", f"{finding.file}:{finding.line}: {finding.message}")
        for finding in config.findings
        if finding.code in _HOST_FAULTS
    ]
    own += apply_rules(config.document, expected, host.facts)
    own += check_compiled(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
    if not engine and not host.facts.engines:
        own.append(make_finding("no-engine", "", "neither lvs-agent nor keepalived runs"))
    return sorted(snapshot.list_findings(expected, host, own), key=lambda finding: finding.level != ERROR)


def check_compiled(program: str) -> list[Finding]:
    """Report an installed version that a play has compiled for another Python. program: its directory."""
    tag = sys.implementation.cache_tag
    compiled = glob.glob(f"{glob.escape(program)}/__pycache__/__main__.*.pyc")
    if not compiled or any(path.endswith(f".{tag}.pyc") for path in compiled):
        return []
    text = f"lvs-agent was installed for another Python than {tag}, so it compiles its files when it first needs them"
    return [make_finding("python-replaced", program, text, "run the playbook lvs.cluster.site")]


def _ask_status(socket_path: str) -> Status | None:
    try:
        return unix.ask({"command": "status"}, socket_path).get("status")
    except (OSError, ValueError):
        return None
