# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent check`, and reading a file for other commands."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, files_io, fold
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import machine, scripts
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..config.key_files import excuse_missing_file
from ..config.load import Config, Unreadable, cluster, load
from .advice import list_advice
from .commands import CommandError
from .output import has_colour
from .parser import DEFAULT_FILE_HELP, add_format, parser

OK, WARNED, ERRORS, UNREADABLE = 0, 1, 2, 3
"""Exit statuses: valid, warnings under --strict, errors, cannot be read."""
_CLUSTER_VARIABLE = r"(?:^|\r)\ufeff?[\"']?(?:lvs_cluster|director_config)[\"']? *:"


def print_findings(config: Config, form: str) -> None:
    """Print the findings on stderr, unless the format is json. A file of another format gets one line instead."""
    if config.refusal:
        print(f"lvs-agent: {config.refusal}", file=sys.stderr)
    elif form != "json" and not (_may_be_foreign(config) and report_foreign_file(config.file)):
        print_folded(config.findings)


def print_skipped(findings: Sequence[Finding]) -> None:
    """Print the mistakes that a start skips on stderr: a command's result does not show that they are left out."""
    print_folded([finding for finding in findings if finding.tolerated])


def print_folded(findings: Sequence[Finding]) -> None:
    """Print findings on stderr, equal ones once."""
    for finding in fold(findings):
        print(finding.render(has_colour(sys.stderr)), file=sys.stderr)


def read(path: str, config_id: str | None = None, *, is_own: bool = False) -> Config | None:
    """Read one file. If it cannot be read, print the reason and return None."""
    try:
        return load(path, config_id, is_own=is_own)
    except Unreadable as error:
        print(f"lvs-agent: {error}", file=sys.stderr)
        return None


def require_valid(config: Config | None) -> Config:
    """Return what `read` has returned, or end the command if that file is unreadable or has errors."""
    if config is None:
        raise CommandError(UNREADABLE)
    if config.errors:
        print_findings(config, "text")
        raise CommandError(ERRORS)
    return config


def read_any_format(path: str, config_id: str | None = None) -> Config | None:
    """Like `read`, but also for a cluster configuration in YAML."""
    return read_yaml(path, config_id) or read(path, config_id)


def read_yaml(path: str, config_id: str | None) -> Config | None:
    """Read a cluster configuration in YAML; None for any other file. The agent would refuse YAML in a *.conf."""
    text = "" if path.endswith(".conf") else _read_regular_file(path)
    if not re.search(_CLUSTER_VARIABLE, text, re.MULTILINE):
        return None
    try:
        from . import yaml_file  # noqa: PLC0415 - it needs PyYAML, which directors do not have
    except ModuleNotFoundError:
        from .other_formats import PLAY  # noqa: PLC0415 - needed only after a mistake

        return Config.unreadable(path, f"{path}: this lvs-agent has no PyYAML to read YAML; run: {PLAY}")
    return yaml_file.read(path, text, config_id)


def _read_regular_file(path: str) -> str:
    """The text of a file; empty if it is unreadable, or a pipe, which can be read only once."""
    try:
        return files_io.read_text(path) if os.path.isfile(path) else ""
    except OSError:
        return ""


def choose_file(file: str | None, config_id: str | None = None, socket: str = "") -> tuple[str, str | None]:
    """Return the file that a command reads, and the id of its @ID lines. Without a file, the running agent is asked."""
    if file:
        return file, config_id
    from .operate import find_running_file  # noqa: PLC0415 - only needed without a file

    running_file, running_id = find_running_file(socket)
    return running_file, config_id or running_id


def check(arguments: list[str], tolerated_status: int = OK, *, is_own: bool = False) -> int:
    """Check configuration files; return the exit status.

    --cluster: of the directors of one cluster, compared as well. tolerated_status: the status for mistakes that a start
    skips, with --as-start. is_own: an interface or a tracked script that this host lacks is such a mistake.
    """
    p = parser("check", "Check configuration files; change nothing.")
    p.epilog = "exit status: 0 valid, 1 warnings (with --strict), 2 errors, 3 a file cannot be read"
    p.add_argument("file", nargs="*", help=f"a keepalived.conf, or YAML with lvs_cluster {DEFAULT_FILE_HELP}")
    p.add_argument("--strict", action="store_true", help="warnings give exit status 1")
    p.add_argument(
        "--as-start",
        action="store_true",
        help="fail only if a start would fail; errors that only a reload refuses become warnings",
    )
    add_format(p)
    p.add_argument("--cluster", action="store_true", help="the files are those of all directors: compare them as well")
    p.add_argument(
        "-i",
        "--config-id",
        metavar="ID",
        help="the id of @ID lines (default: the short host name; with --cluster, the file's name)",
    )
    options = p.parse_args(arguments)
    if not options.file:
        path, options.config_id = choose_file(None, options.config_id)
        options.file = [path]
    worst, findings, configs = OK, [], []
    for path in options.file:
        config_id = os.path.basename(path).partition(".")[0] if options.cluster else None
        reader = partial(read, is_own=is_own) if options.as_start or options.cluster else read_any_format
        config = reader(path, options.config_id or config_id)
        if config is None:
            worst = max(worst, UNREADABLE)
            continue
        if not options.as_start:
            config = replace(config, findings=tuple(map(excuse_missing_file, config.findings))).strictly()
        if options.cluster:  # the cluster's rules judge this by the real priorities
            config = replace(config, findings=tuple(one for one in config.findings if one.code != "weight-too-small"))
        configs.append(config)
        print_findings(config, options.format)
        advice = [] if config.errors or options.as_start else list_advice(config, _read_regular_file)
        if options.cluster:  # the comparison warns of it
            advice = [note for note in advice if note.code != "nat-without-gateway"]
        if options.format == "text":
            print_folded(advice)
        findings += [(path, finding) for finding in (*config.findings, *advice)]
        levels = [finding.level for finding in fold(config.findings)]
        if config.errors:
            worst = max(worst, ERRORS)
        elif tolerated_status and _has_tolerated_mistake(config, is_own=is_own):
            worst = tolerated_status
        elif options.strict and "warning" in levels:
            worst = max(worst, WARNED)
        if options.format == "text" and not _is_unchecked(config):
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


def _has_tolerated_mistake(config: Config, *, is_own: bool) -> bool:
    if is_own and scripts.loses_tracked_script(config.document, machine.Machine()):
        return True
    needs_interfaces = is_own and not config.document.net_namespace
    return any(one.tolerated or (needs_interfaces and one.code == "no-such-interface") for one in config.findings)


def _may_be_foreign(config: Config) -> bool:
    """Whether a file was read as a keepalived.conf, which alone has a digest, and has errors."""
    return bool(config.sha256) and config.errors


def _is_unchecked(config: Config) -> bool:
    """Whether a file with errors got one line in place of its findings."""
    return bool(config.refusal or (_may_be_foreign(config) and _describe_foreign_file(config.file)))


def _describe_foreign_file(path: str) -> str:
    from .other_formats import describe_foreign_file  # noqa: PLC0415 - needed only after a mistake

    return describe_foreign_file(_read_regular_file(path))


def report_foreign_file(path: str) -> bool:
    """Whether a file has another known format, so that findings about its lines are useless. If so, print which."""
    return _report_format(path, _describe_foreign_file(path))


def report_other_format(path: str, text: str) -> bool:
    """Whether the file has another known format. If so, print which."""
    from .other_formats import describe_other_format  # noqa: PLC0415 - `check` needs it only after a mistake

    return _report_format(path, describe_other_format(text))


def _report_format(path: str, description: str) -> bool:
    if description:
        print(f"lvs-agent: {path} is not a keepalived.conf: {description}", file=sys.stderr)
    return bool(description)


def _compare_files(configs: Sequence[Config], form: str) -> Sequence[Finding]:
    """Print and return the findings about contradictions between the files of one cluster."""
    findings = cluster(configs)
    if form == "text":
        print_folded(findings)
        findings = tuple(fold(findings))
        print(f"cluster: {_verdict([finding.level for finding in findings])}")
    return findings


def _verdict(levels: Sequence[str]) -> str:
    counted = [(levels.count(level), level) for level in ("error", "warning", "note")]
    summary = ", ".join(format_count(count, level) for count, level in counted if count)
    return summary or "valid"
