# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains run-time codes from their declarations, for `lvs-agent explain` and the manual; pure."""

from __future__ import annotations

from .declaration import ERROR, FOREVER, Code, Source

_REPORTERS = {
    "status": Source.AGENT,
    "doctor": Source.AGENT | Source.HOST | Source.DOCTOR,
    "verdict": Source.AGENT | Source.HOST | Source.PLAY,
    "preflight": Source.PREFLIGHT,
    "segment": Source.SEGMENT,
}


def list_reporters(code: Code) -> list[str]:
    """List the commands and steps that report a code. `guard` means that the fault reverts a change."""
    reporters = [name for name, sources in _REPORTERS.items() if code.sources & sources]
    if code.not_in_verdict:
        reporters.remove("verdict")
    if code.patience is not None:
        reporters.append("guard")
    return reporters


def name_severity(code: Code) -> str:
    """Return the highest severity of a code, in the words of the status."""
    return "critical" if code.level == ERROR else "warning"


def explain_code(code: Code) -> str:
    """Format the explanation for a terminal, without a newline at the end."""
    lines = [code.name, "", code.meaning, "", f"Remedy: {code.remedy}", f"Severity: {name_severity(code)}"]
    if code.aliases:
        lines.append(f"Also called: {', '.join(code.aliases)}")
    lines.append(f"Reported by: {', '.join(list_reporters(code))}")
    if code.level == ERROR and code.sources & (Source.AGENT | Source.HOST) and not code.fails_clients:
        lines.append("When a director reports it, the verdict only warns, and tests whether clients are served.")
    if code.not_in_verdict:
        lines.append(f"The verdict leaves it out: {code.not_in_verdict}.")
    if code.patience is not None:
        lines.append(f"A change that causes it is reverted {_describe_patience(code)}.")
    elif code.level == ERROR and Source.AGENT in code.sources:
        lines.append("By itself it does not cause a change to be reverted.")
    return "\n".join(lines)


def _describe_patience(code: Code) -> str:
    if code.patience != FOREVER:
        return f"after {code.patience:g} s" if code.patience else "at once"
    return "once an election has had time to finish" if code.ends_with_election else "at the end of the watch"
