# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent check`, and reading a file for other commands."""

from __future__ import annotations

import contextlib
import os
import sys
from collections.abc import Sequence
from dataclasses import replace

from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, files_io, fold

from ..config.load import Config, Unreadable, cluster, load
from .parser import parser

OK, WARNED, ERRORS, UNREADABLE = 0, 1, 2, 3
"""Exit statuses: valid, warnings under --strict, errors, cannot be read."""


def print_findings(config: Config, form: str) -> None:
    """Print the findings on stderr, unless the format is json."""
    if form != "json":
        _print_folded(config.findings)


def print_skipped(findings: Sequence[Finding]) -> None:
    """Print the mistakes that a start skips on stderr: a command's result does not show that they are left out."""
    _print_folded([finding for finding in findings if finding.tolerated])


def _print_folded(findings: Sequence[Finding]) -> None:
    colour = sys.stderr.isatty() and "NO_COLOR" not in os.environ
    for finding in fold(findings):
        print(finding.render(colour), file=sys.stderr)


def read(path: str, config_id: str | None = None) -> Config | None:
    """Read one file. If it cannot be read, print the reason and return None."""
    try:
        return load(path, config_id)
    except Unreadable as error:
        print(f"lvs-agent: {error}", file=sys.stderr)
        return None


def check(arguments: list[str], tolerated_status: int = OK) -> int:
    """Check configuration files; return the exit status.

    --cluster: of the directors of one cluster, compared as well. tolerated_status: the status for mistakes that a start
    skips, with --as-start.
    """
    p = parser("check", "Check configuration files; change nothing.")
    p.epilog = "exit status: 0 valid, 1 warnings (with --strict), 2 errors, 3 a file cannot be read"
    p.add_argument("file", nargs="+", help="a keepalived.conf")
    p.add_argument("--strict", action="store_true", help="warnings give exit status 1")
    p.add_argument(
        "--as-start",
        action="store_true",
        help="fail only if a start would fail; mistakes that only a reload refuses become warnings",
    )
    p.add_argument("--format", choices=("text", "json"), default="text", help="output format (default: text)")
    p.add_argument("--cluster", action="store_true", help="the files are those of all directors: compare them as well")
    p.add_argument(
        "-i",
        "--config-id",
        metavar="ID",
        help="the id of @ID lines (default: the short host name; with --cluster, the file's name)",
    )
    options = p.parse_args(arguments)
    worst, findings, configs = OK, [], []
    for path in options.file:
        config_id = os.path.basename(path).partition(".")[0] if options.cluster else None
        config = read(path, options.config_id or config_id)
        if config is None:
            worst = max(worst, UNREADABLE)
            continue
        if not options.as_start:
            config = config.strictly()
        if options.cluster:  # the cluster's rules judge this by the real priorities
            config = replace(config, findings=tuple(one for one in config.findings if one.code != "weight-too-small"))
        configs.append(config)
        print_findings(config, options.format)
        if options.format == "text" and config.errors and os.path.isfile(path):  # a pipe cannot be read again
            with contextlib.suppress(OSError):
                report_other_format(path, files_io.read_text(path))
        findings += [(path, finding) for finding in config.findings]
        levels = [finding.level for finding in fold(config.findings)]
        if config.errors:
            worst = max(worst, ERRORS)
        elif tolerated_status and any(finding.tolerated for finding in config.findings):
            worst = tolerated_status
        elif options.strict and "warning" in levels:
            worst = max(worst, WARNED)
        if options.format == "text":
            print(f"{path}: {_verdict(levels)}{'' if config.starts_something else ', and nothing would run'}")
    if options.cluster and worst < ERRORS:
        cluster_findings = _compare_files(configs, options.format)
        findings += [(finding.file, finding) for finding in cluster_findings]
        levels = [finding.level for finding in cluster_findings]
        worst = max(worst, ERRORS if "error" in levels else WARNED if options.strict and levels else OK)
    if options.format == "json":
        import json  # noqa: PLC0415 - seldom needed

        keys = ("level", "code", "file", "line", "column", "message", "help")
        print(json.dumps([{key: getattr(finding, key) for key in keys} for _path, finding in findings], indent=1))
    return worst


def report_other_format(path: str, text: str) -> bool:
    """Whether the file has another known format. If so, print which."""
    from .other_formats import describe_other_format  # noqa: PLC0415 - `check` needs it only after a mistake

    description = describe_other_format(text)
    if description:
        print(f"lvs-agent: {path} is not a keepalived.conf: {description}", file=sys.stderr)
    return bool(description)


def _compare_files(configs: Sequence[Config], form: str) -> Sequence[Finding]:
    """Print and return the findings about contradictions between the files of one cluster."""
    findings = cluster(configs)
    if form == "text":
        findings = tuple(fold(findings))
        colour = sys.stderr.isatty() and "NO_COLOR" not in os.environ
        for finding in findings:
            print(finding.render(colour), file=sys.stderr)
        print(f"cluster: {_verdict([finding.level for finding in findings])}")
    return findings


def _verdict(levels: Sequence[str]) -> str:
    counted = [(levels.count(level), level) for level in ("error", "warning", "note")]
    summary = ", ".join(f"{count} {level}{'s' if count > 1 else ''}" for count, level in counted if count)
    return summary or "valid"
