# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The differences that are intended. Each rule removes its difference from a comparison. Pure.

README.md gives the reason for each name.
"""

from __future__ import annotations

import re
from collections import Counter

from .compare import PASSING, Comparison


def _allow_idle_vmac(seen: Comparison) -> None:
    for vrid in re.findall(r"vrrp\.(\d+)@", " ".join(seen.agent.get("links", []))):
        if f"INSTANCE V{vrid} MASTER" not in seen.agent["final"]:
            seen.drop(["links"], rf"vrrp\.{vrid}@")


def _allow_vmac_name(seen: Comparison) -> None:
    seen.rewrite(r"vrrp\d\.", "vrrp.")


def _allow_vmac_metric(seen: Comparison) -> None:
    seen.rewrite(r"^(vrrp\..*) metric 32768", r"\1")


def _allow_vmac_link_local(seen: Comparison) -> None:
    seen.drop(["addresses", "lost"], r"vrrp\.\d inet6 fe80::1/|fe80::1/\d+ vrrp\.")


def _has_no_extra_transition(seen: Comparison) -> bool:
    """Whether the agent's notices, calls and lost addresses are keepalived's, or a part of them in the same order."""
    theirs = iter(seen.keepalived["states"])
    if not all(line in theirs for line in seen.agent["states"]):
        return False
    if not set(seen.agent.get("lost", [])) <= set(seen.keepalived.get("lost", [])):
        return False
    skipped = Counter(seen.keepalived["states"]) - Counter(seen.agent["states"])
    return Counter(seen.keepalived["calls"]) - skipped == Counter(seen.agent["calls"])


def _allow_fewer_transitions(seen: Comparison) -> None:
    if seen.list_differences() <= PASSING and _has_no_extra_transition(seen):
        seen.drop(sorted(PASSING))


def _allow_calls_at_stop(seen: Comparison) -> None:
    if seen.steps[-1].title == "stop" and seen.agent["calls"] == sorted(seen.keepalived["states"]):
        seen.drop(["calls"])


def _allow_other_family_on_vmac(seen: Comparison) -> None:
    for vrid in re.findall(r"fe80::10(\d)/64", " ".join(step.conf for step in seen.steps)):
        seen.rewrite(rf"vrrp\.{vrid} (inet .*) vrrp\.{vrid}", r"eth0 \1 eth0")
        seen.rewrite(rf"^([\d.]+/32) vrrp\.{vrid}", r"\1 eth0")


RULES = {
    "calls-at-stop": _allow_calls_at_stop,
    "vmac-name": _allow_vmac_name,
    "vmac-metric": _allow_vmac_metric,
    "vmac-link-local": _allow_vmac_link_local,
    "vmac-other-family": _allow_other_family_on_vmac,
    "idle-vmac": _allow_idle_vmac,
    "fewer-transitions": _allow_fewer_transitions,
}


def remove_intended(seen: Comparison) -> list[str]:
    """Remove the intended differences, and return their names."""
    names = []
    for name, rule in RULES.items():
        before = seen.describe()
        if before:
            rule(seen)
        if seen.describe() != before:
            names.append(name)
    return names


def _has_stale_table(seen: Comparison) -> bool:
    edited = re.findall(r"edit (\S+) (?:method|sorry):", seen.steps[-1].title)
    lines = set(seen.keepalived.get("ipvs", [])) ^ set(seen.agent.get("ipvs", []))
    vips = {line.split()[2].partition(":")[0] for line in lines}
    return seen.list_differences() - PASSING == {"ipvs"} and vips <= set(edited) and _has_no_extra_transition(seen)


def _has_stale_quorum(seen: Comparison) -> bool:
    shrunk = re.findall(r"edit (\S+) servers: 1", seen.steps[-1].title)
    extra = {line for line in seen.keepalived["states"] if line.startswith("VS ")} - set(seen.agent["states"])
    if not extra or not extra <= {f"VS [{vip}]:tcp:80 DOWN" for vip in shrunk}:
        return False
    return _has_no_extra_transition(seen)


def _has_stale_socket(seen: Comparison) -> bool:
    if not any(step.title == "own address renumbered" for step in seen.steps):
        return False
    is_unicast = "unicast_peer" in seen.steps[-1].conf.partition("vrrp_instance V2")[0]
    return (
        is_unicast and "INSTANCE V1 MASTER" in seen.keepalived["final"] and "INSTANCE V1 BACKUP" in seen.agent["final"]
    )


KEEPALIVED_FAULTS = {
    "stale-socket": _has_stale_socket,
    "stale-quorum": _has_stale_quorum,
    "stale-table": _has_stale_table,
}
"""Faults that leave keepalived in a wrong state. A restarted keepalived has to show what the agent shows."""


def find_keepalived_fault(seen: Comparison) -> str:
    """Return the name of the known fault of keepalived that may explain the differences, or an empty string."""
    for name, applies in KEEPALIVED_FAULTS.items():
        if seen.list_differences() and applies(seen):
            return name
    return ""
