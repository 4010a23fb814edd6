# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests a new keepalived.conf on the director before it is used, with this collection's checks and with keepalived."""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from ..problems.catalogue import BY_NAME
from ..text import from_octets
from . import file_io, output

if TYPE_CHECKING:
    from ..conf import Finding, model
    from ..interfaces import Run

RUNS_ANYHOW = 5  # keepalived's exit status for "errors, but it will run"
INSECURE = 6  # and for scripts that it finds unsafe
_RENUMBERED = (2, 2, 0)  # before this version both were lower by one (lib/scheduler.h)
_SECURE = "write enable_script_security and script_user in global_defs; only root may be able to change the scripts"


def refusals(run: Run, staged: str, path: str, text: str, engine: str) -> tuple[list[str], list[str]]:
    """(errors, warnings) about the temporary file `staged`, which has the content `text` and will replace `path`.

    Secrets are masked.
    """
    # This import takes time. Most runs change nothing and do not need it.
    from ..conf.files_io import read_file  # noqa: PLC0415

    # Unlike on the controller, it can be checked here whether the scripts exist.
    reading = read_file(staged)
    findings = reading.findings
    shown = [(finding.level, finding.code, finding.render().replace(staged, path)) for finding in findings]
    errors = [line for level, _code, line in shown if level == "error"]
    warnings = [
        line for _level, code, line in shown if code in ("missing-script", "unusable-script", "no-packet-filter")
    ]
    errors += _list_newly_forbidden(findings, path)
    if engine == "keepalived" and not errors:
        refused, odd = _keepalived(run, staged, path, reading.document)
        errors += refused
        warnings += odd
    return [output.masked_as_in(line, text) for line in errors], [output.masked_as_in(line, text) for line in warnings]


def _list_newly_forbidden(findings: Sequence[Finding], path: str) -> list[str]:
    """Name the scripts that enable_script_security forbids, unless it does in the present file `path` too.

    An engine would go on without them. The preflight cannot see those of included files, or those that a play installs.
    """
    from ..conf.files_io import read_file  # noqa: PLC0415
    from ..conf.rules.machine import FORBIDDEN  # noqa: PLC0415

    forbidden = [one.message for one in findings if one.code == "unusable-script" and FORBIDDEN in one.message]
    known = {one.message for one in read_file(path).findings} if forbidden and os.path.exists(path) else set()
    return [f"{message}\n  help: {BY_NAME['unsafe-script'].remedy}" for message in forbidden if message not in known]


def scripts_refused(path: str, scripts: Sequence[str]) -> list[str]:
    """The reasons why this host would not run some of these scripts for the file `path`, for example its
    script_user. Line ends are left to the controller, which refuses them only in a tracked script."""
    from ..conf.files_io import read_file  # noqa: PLC0415
    from ..conf.rules.machine import HAS_CRLF  # noqa: PLC0415

    findings = (one for one in read_file(path).findings if one.code == "unusable-script")
    return [one.message for one in findings if one.message.split(" ", 1)[0] in scripts and HAS_CRLF not in one.message]


def list_runnable(programs: Mapping[str, str]) -> list[str]:
    """The names of the vrrp_scripts that can be run now. programs: their paths, by name."""
    return [name for name, path in programs.items() if os.access(path, os.X_OK)]


def scripts_lost(programs: Mapping[str, str], worked: Collection[str]) -> list[str]:
    """A reason for each vrrp_script that could be run before, and no longer can. An engine would go on without it."""
    runnable = list_runnable(programs)
    return [
        f"vrrp_script {name} ran before, but {path} cannot be run: correct the path, or install the script"
        for name, path in programs.items()
        if name in worked and name not in runnable
    ]


def _keepalived(run: Run, staged: str, path: str, document: model.Document) -> tuple[list[str], list[str]]:
    from . import keepalived_features as features  # noqa: PLC0415 - as above

    program = file_io.keepalived()
    if program is None:
        return ["keepalived is not installed on this host"], []
    status, out, error = run(file_io.config_test(program, staged))
    message = f"{out}{error}".replace(staged, path).strip()
    if not status:
        return [], []
    version = features.parse_version("".join(run([program, "--version"])[1:]))
    lacks = features.list_too_new(document, version) if status < 0 else features.list_unknown(document, message)
    for lack in lacks:
        if lack.is_refused:  # only the first: after an unknown block, keepalived does not recognise the rest either
            return [f"{path}: {program} {lack.reason}"], []
    warnings = [f"{path}: {program} {lack.reason}" for lack in lacks]
    meaning = status + 1 if version and version < _RENUMBERED else status
    if meaning == RUNS_ANYHOW:
        return [], [*warnings, f"{program} --config-test: {message}"]
    if status < 0 and not message:
        # keepalived 2.2.7 in Debian crashes here if a script runs as another user. 2.2.8 fixes that.
        crash = f"{program} --config-test ended by signal {-status} without output; the file is used without this test"
        return [], [*warnings, crash]
    message += f"\n  help: {_SECURE}" if meaning == INSECURE else ""
    return [f"{program} --config-test: exit {status}: {message}"], []


def without_secrets(message: str, path: str = file_io.PATH) -> str:
    """The message with the secrets of the file masked, because it may quote the file."""
    try:
        return output.masked_as_in(message, from_octets(file_io.content(path) or b""))
    except OSError:
        return message
