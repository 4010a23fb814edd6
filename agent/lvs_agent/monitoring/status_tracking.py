# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems with what the virtual routers track. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.status_types import LEFT_OUT, NOT_STARTED_TEXT

from ..problem import Finding, make_finding
from ..text import printable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Instance, Tracked


def describe_faults(instance: Instance) -> str:
    """The faults of an instance, each with the last result of the tracked object that causes it."""
    results = {f"{each['kind']} {each['name']}": describe_last(each) for each in instance.get("tracked", ())}
    return ", ".join(f"{fault} ({results[fault]})" if results.get(fault) else fault for fault in instance["faults"])


def list_problems(name: str, instance: Instance) -> Iterator[Finding]:
    """What a FAULT does not tell: failures that only lower the priority, and objects that cannot be checked."""
    for each in instance.get("tracked", ()):
        start, last = f"{name} tracks {each['kind']} {printable(each['name'])}, which", describe_last(each)
        if each["kind"] == "script" and each["last"] == NOT_STARTED_TEXT:
            text = f"{start} {NOT_STARTED_TEXT} and so detects no failure"
            yield make_finding("tracked-failing", name, text, "restore the script's file, and make it executable")
        elif each["failing"] and not each["fault"]:
            result = f"{each['state']} ({last})" if last else each["state"]
            text = f"{start} is {result}: it is {instance['state']} with priority {instance['effective_priority']}"
            yield make_finding("tracked-failing", name, text)
        if each["state"] == LEFT_OUT:
            text = f"{start} is left out and so detects no failure ({last})"
            yield make_finding("tracked-unchecked", name, text, "repair the script, and reload")
        elif each["kind"] == "check" and each.get("unchecked"):
            text = f"{start} cannot be checked ({last}); it stays {each['state']} until that is repaired"
            yield make_finding("tracked-unchecked", name, text)


def describe_last(tracked: Tracked) -> str:
    """The last result and the output, as one line."""
    return printable(": ".join(filter(None, (tracked["last"], tracked.get("output")))))
