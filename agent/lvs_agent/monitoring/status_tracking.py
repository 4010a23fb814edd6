# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems with what the virtual routers track. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.status_types import LEFT_OUT, NOT_STARTED_TEXT
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Instance, Tracked

CONSEQUENCES = {
    "last-resort": "so this director yields to any other",
    "fault-follows-vip": "as it was on the former master, so the VIP stays here",
}
"""The problems that the VRRP process reports for failed tracking, each with the end of its sentence."""


def list_faults(instances: Mapping[str, Instance]) -> Iterator[Finding]:
    """Report the virtual routers in FAULT, each fault with the last result of the tracked object that causes it."""
    alike: dict[tuple[str, str], list[str]] = {}
    for name, instance in instances.items():
        if instance.get("faults") and not instance.get("standby"):
            results = {f"{each['kind']} {each['name']}": describe_last(each) for each in instance.get("tracked", ())}
            faults = (f"{fault} ({results[fault]})" if results.get(fault) else fault for fault in instance["faults"])
            alike.setdefault((", ".join(faults), _choose_remedy(instance)), []).append(name)
    for (text, remedy), names in alike.items():
        who = f"{len(names)} virtual routers are" if names[1:] else f"{names[0]} is"
        yield from (make_finding("vrrp-fault", name, f"{who} in FAULT: {text}", remedy) for name in names)


def add_failures(problem: Finding, instance: Instance) -> Finding:
    """Put what the tracked objects have seen into a problem of CONSEQUENCES."""
    failures = [
        _describe_failure(each) for each in instance.get("tracked", ()) if each["failing"] or each.get("remedy")
    ]
    if not failures:
        return problem
    cause = f"{'; '.join(failures)}, {CONSEQUENCES[problem.code]}"
    return make_finding(problem.code, problem.subject, cause, _choose_remedy(instance))


def _choose_remedy(instance: Instance) -> str:
    return next((each["remedy"] for each in instance.get("tracked", ()) if each.get("remedy")), "")


def _describe_failure(tracked: Tracked) -> str:
    state = f"is {tracked['state']}" if tracked["failing"] else "fails"
    last = describe_last(tracked)
    return f"{tracked['kind']} {printable(tracked['name'])} {state}" + (f" ({last})" if last else "")


def list_problems(name: str, instance: Instance) -> Iterator[Finding]:
    """What a FAULT does not tell: failures that only lower the priority, and objects that cannot be checked."""
    for each in instance.get("tracked", ()):
        start, last = f"{name} tracks {each['kind']} {printable(each['name'])}, which", describe_last(each)
        if each["kind"] == "script" and each["last"] == NOT_STARTED_TEXT:
            text = f"{start} {NOT_STARTED_TEXT} and so detects no failure"
            yield make_finding("tracked-failing", name, text, "restore the script's file, and make it executable")
        elif each["failing"] and not each["fault"]:
            yield make_finding(
                "tracked-failing", name, f"the tracked {_describe_failure(each)}", each.get("remedy", "")
            )
        if each["state"] == LEFT_OUT:
            text = f"{start} is left out and so detects no failure ({last})"
            yield make_finding("tracked-unchecked", name, text, "repair the script, and reload")
        elif each["kind"] == "check" and each.get("unchecked"):
            text = f"{start} cannot be checked ({last}); it stays {each['state']} until that is repaired"
            yield make_finding("tracked-unchecked", name, text)


def describe_last(tracked: Tracked) -> str:
    """The last result and the output, as one line."""
    return printable(": ".join(filter(None, (tracked["last"], tracked.get("output")))))
