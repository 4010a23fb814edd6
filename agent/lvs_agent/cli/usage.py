# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The usage message, and the hint for a word that is no command. Pure."""

from __future__ import annotations

from difflib import get_close_matches

from .. import __version__
from .commands import COMMANDS, GROUPS

SUMMARY = "failover (VRRP) and health checks for LVS load balancers"
_SYSTEMD_VERBS = ("start", "stop", "enable", "disable")
_SYNONYMS = {
    "check": ("validate", "test", "configtest", "checkconfig", "lint"),
    "status": ("show", "list", "ls", "info", "state", "health"),
    "doctor": ("verify", "diagnose", "debug"),
    "ipvs": ("ipvsadm", "table", "stats", "connections"),
    "standby": ("failover", "switchover", "demote", "backup"),
    "takeover": ("failback", "promote", "master"),
    "drain": ("maintenance", "maint", "quiesce"),
    "undrain": ("resume", "ready"),
    "fmt": ("format",),
    "dump": ("config", "export"),
    "convert": ("migrate", "import"),
}
"""By command, the words that other programs have for its job."""


def format_usage() -> str:
    """List the commands by task."""
    lines = [f"lvs-agent {__version__}: {SUMMARY}"]
    for title, group in GROUPS.items():
        lines += ["", f"{title}:"]
        for name, command in group.items():
            lines.append(f"  lvs-agent {f'{name} {command.arguments}':<18} {command.text}")
    lines += [
        "",
        "FILE defaults to the running agent's file. A duration is a number of seconds, or has units: 30m, 1h30m.",
        "lvs-agent COMMAND --help lists the options. Options without a command are those of `run`.",
    ]
    return "\n".join(lines)


def suggest_command(word: str) -> str:
    """Say what to type instead of a word that is no command."""
    folded = word.lower()
    if folded in _SYSTEMD_VERBS:
        return f"for the service, run: systemctl {folded} lvs-agent"
    if folded in ("log", "logs"):
        return "run: journalctl -u lvs-agent"
    if "." in word or "/" in word:
        return f"to validate a file, run: lvs-agent check {word}"
    meanings = {synonym: name for name, synonyms in _SYNONYMS.items() for synonym in synonyms}
    meanings.update({name: name for name in (*COMMANDS, "help", "version")})
    near = [folded] if folded in meanings else get_close_matches(folded, COMMANDS, n=1, cutoff=0.8)
    near = near or get_close_matches(folded, meanings, n=1, cutoff=0.75)
    return f"did you mean {meanings[near[0]]!r}?" if near else "lvs-agent --help lists the commands"
