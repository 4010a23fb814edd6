# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the settings that other programs manage: rules of nftables, iptables, firewalld and ufw, booleans
of SELinux, and units. The caller runs the programs.

A firewall that is not installed counts as one without rules.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Callable, Optional

from .settings import Kind, Setting, Step, Value

Run = Callable[[Sequence[str], Optional[str]], tuple[int, str, str]]
TIMED_OUT, NOT_FOUND = 124, 127
KINDS = frozenset(kind for kind in Kind if kind >= Kind.TABLE)
FIREWALLD_CONF = "/etc/firewalld/firewalld.conf"
_DIGEST = re.compile(r"digest_([0-9a-f]+)")
_FIREWALLD_WORDS = {Kind.RICH_RULE: "rich-rule", Kind.ZONE_INTERFACE: "interface"}
_PRESENCE = {(True, True): "present", (True, False): "running", (False, True): "permanent", (False, False): None}


def values(run: Run, settings: Sequence[Setting]) -> dict[Setting, Value]:
    """The current values. firewall-cmd and ufw take long to start, so each of their lists is read only once."""
    answers: dict[tuple[str, ...], tuple[int, str, str]] = {}

    def run_once(words: Sequence[str], text: str | None) -> tuple[int, str, str]:
        if tuple(words) not in answers:
            answers[tuple(words)] = run(words, text)
        return answers[tuple(words)]

    by_setting: dict[Setting, Value] = {}
    for setting in settings:
        if setting.kind in _FIREWALLD_WORDS:
            where, entry = _split_zone(setting.name)
            lists = [["firewall-cmd", *when, *where, "--list-all"] for when in ([], ["--permanent"])]
            running, permanent = (entry in _zone_entries(run_once(words, None)[1]) for words in lists)
            by_setting[setting] = _PRESENCE[running, permanent]
        else:
            by_setting[setting] = value(run_once, setting)
    return by_setting


def value(run: Run, setting: Setting) -> Value:
    """The current value of one setting."""
    kind, words = setting.kind, setting.name.split()
    if kind is Kind.TABLE:
        return _read_digest(run, "table", *words[:2])
    if kind is Kind.CHAIN:
        digest = _read_digest(run, "chain", *words[:2], words[3])
        return digest if digest is None or _jump_handles(run, words) else "detached"
    if kind in _FIREWALLD_WORDS:
        running, permanent = (run(command, None)[0] == 0 for command in _firewalld(setting, "query", "query"))
        return _PRESENCE[running, permanent]
    if kind is Kind.FIREWALLD_OPTION:
        return run(["sed", "-n", f"s/^{setting.name}=//p", FIREWALLD_CONF], None)[1].strip() or None
    if kind is Kind.IPTABLES_RULE:
        return "present" if run([words[0], "-w", "-C", *words[1:]], None)[0] == 0 else None
    if kind is Kind.SELINUX_BOOLEAN:
        return next(iter(run(["getsebool", setting.name], None)[1].split()[2:]), None)  # NAME --> on
    if kind is Kind.UNIT:
        return "active" if run(["systemctl", "is-active", "--quiet", setting.name], None)[0] == 0 else None
    added = [line.partition(" comment ")[0] for line in run(["ufw", "show", "added"], None)[1].splitlines()]
    return "present" if " ".join(_ufw(setting.name, "allow")) in added else None


def plan_steps(run: Run, steps: Sequence[Step]) -> list[list[str]]:
    """The commands for one step, or for several of one kind of firewalld."""
    setting, _now, new = steps[0]
    if setting.kind is Kind.CHAIN and new is None:
        family, table, base, name, _script = words = setting.name.split()
        jumps = [["nft", "delete", "rule", family, table, base, "handle", one] for one in _jump_handles(run, words)]
        return [*jumps, *(["nft", order, "chain", family, table, name] for order in ("flush", "delete"))]
    if setting.kind not in _FIREWALLD_WORDS:
        return plan_commands(setting, new)
    merged: dict[tuple[str, ...], list[str]] = {}
    for step in steps:
        for *start, last in plan_commands(step.setting, step.value):
            merged.setdefault((*start, last.partition("=")[0]), []).append(last)
    return [[*key[:-1], *rules] for key, rules in merged.items()]


def plan_commands(setting: Setting, value: Value) -> list[list[str]]:
    """The commands that give a setting this value, or remove it (value None)."""
    kind, words = setting.kind, setting.name.split()
    if kind is Kind.TABLE:
        return [["nft", "-f", words[2]]] if value else [["nft", "delete", "table", *words[:2]]]
    if kind is Kind.CHAIN:
        return [["sh", words[4]]]
    if kind in _FIREWALLD_WORDS:
        return _firewalld(
            setting, *("add" if value in ("present", one) else "remove" for one in ("running", "permanent"))
        )
    if kind is Kind.FIREWALLD_OPTION:
        # Replaces the line in its place, or appends it.
        line = f"{setting.name}={value}"
        edit = (
            [f"/^{setting.name}=/d"]
            if value is None
            else [f"/^{setting.name}=/{{s/.*/{line}/;h}}", "${x;/./{x;b};x", f"a{line}", "}"]
        )
        expressions = [word for one in edit for word in ("-e", one)]
        return [["sed", "-i", "--follow-symlinks", *expressions, FIREWALLD_CONF], ["firewall-cmd", "--reload"]]
    if kind is Kind.IPTABLES_RULE:
        return [[words[0], "-w", "-A" if value else "-D", *words[1:]]]
    if kind is Kind.SELINUX_BOOLEAN:
        return [["setsebool", "-P", setting.name, value]] if value else []
    if kind is Kind.UNIT:
        # The unit's file may be new or changed since systemd last read it.
        return (
            [["systemctl", "daemon-reload"], ["systemctl", "restart", setting.name]]
            if value
            else [["systemctl", "stop", setting.name]]
        )
    return [_ufw(setting.name, *([] if value else ["delete"]), "allow")]


def find_iptables(run: Run, family: int, rule: str) -> str | None:
    """The program of iptables that can set this rule, on a host where nft cannot.

    If nft is installed, the kernel lacks nftables, and only iptables-legacy can work.
    """
    has_nft = run(["nft", "--version"], None)[0] == 0
    program = ("ip6tables" if family == 6 else "iptables") + ("-legacy" if has_nft else "")
    return program if run([program, "-w", "-C", *rule.split()], None)[0] in (0, 1) else None  # 1: no such rule yet


def _zone_entries(listing: str) -> list[str]:
    """The interfaces and rich rules in the output of `firewall-cmd --list-all`."""
    lines = [line.strip() for line in listing.splitlines()]
    return [*lines, *(name for line in lines if line.startswith("interfaces:") for name in line.split()[1:])]


def _read_digest(run: Run, *words: str) -> Value:
    status, out, _error = run(["nft", "list", *words], None)
    match = _DIGEST.search(out)
    return None if status else match.group(1) if match else ""


def _jump_handles(run: Run, words: Sequence[str]) -> list[str]:
    """The rules of a base chain that jump to our chain. words: those of the chain's setting."""
    out = run(["nft", "-a", "list", "chain", *words[:3]], None)[1]
    return re.findall(rf"jump {re.escape(words[3])} # handle (\d+)", out)


def _ufw(name: str, *order: str) -> list[str]:
    words = name.split()
    return ["ufw", "route", *order, *words[1:]] if words[0] == "route" else ["ufw", *order, *words]


def _split_zone(name: str) -> tuple[list[str], str]:
    """The option for the zone, if the name has one, and the rest of the name."""
    zone, _space, rest = name.partition(" ")
    return ([f"--{zone}"], rest) if name.startswith("zone=") else ([], name)


def _firewalld(setting: Setting, *orders: str) -> list[list[str]]:
    """The commands for the running configuration and for the permanent one, each with its order."""
    where, rest = _split_zone(setting.name)
    word = _FIREWALLD_WORDS[setting.kind]
    return [
        ["firewall-cmd", *when, *where, f"--{order}-{word}={rest}"]
        for when, order in zip(([], ["--permanent"]), orders)
    ]


def zones(run: Run, interfaces: Iterable[str]) -> dict[str, str]:
    """The firewalld zones of these interfaces, without the interfaces that have none."""
    results = {name: run(["firewall-cmd", f"--get-zone-of-interface={name}"], None) for name in sorted(set(interfaces))}
    return {name: out.strip() for name, (status, out, _error) in results.items() if status == 0}


def active(run: Run) -> str | None:
    """The firewall that runs on this host, firewalld or ufw. None if neither does.

    Raises ValueError for one that does not answer: a host that is taken for one without a firewall loses its rules.
    """
    status = run(["firewall-cmd", "--state"], None)[0]
    if status == 0:
        return "firewalld"
    if status == TIMED_OUT or (status != NOT_FOUND and run(["pgrep", "-x", "firewalld"], None)[0] == 0):
        raise ValueError("firewalld is started, but `firewall-cmd --state` fails: systemctl restart firewalld")
    status, out, _error = run(["ufw", "status"], None)
    if status == TIMED_OUT:
        raise ValueError("`ufw status` timed out: look for another ufw or iptables process that is stuck")
    return "ufw" if "Status: active" in out else None
