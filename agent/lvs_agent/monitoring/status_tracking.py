# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of `lvs-agent status` about what the virtual routers track. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..status_types import NOT_STARTED_TEXT
from ..text import printable

Instances = Mapping[str, Mapping[str, Any]]
"""The JSON of the virtual routers by name."""


def list_rows(instances: Instances) -> list[list[object]]:
    """A table row for each tracked object of each instance; a cell is a text, or a text and its colour."""
    return [
        [
            name,
            f"{each['kind']} {printable(each['name'])}",
            (each["state"], "bad" if each["failing"] else "doubt" if each["state"] == "not known yet" else "good"),
            f"weight {each['weight']}{' reverse' if each['reverse'] else ''}",
            "FAULT" if each["fault"] else f"{each['priority_change']:+d}, priority {instance['effective_priority']}",
            (printable(each["last"]), "quiet"),
        ]
        for name, instance in instances.items()
        for each in instance.get("tracked", ())
    ]


def list_problems(instances: Instances) -> Iterator[str]:
    """The failures that appear in no FAULT: they only lower a priority, or count as a success."""
    for name, instance in instances.items():
        for each in instance.get("tracked", ()):
            if each["kind"] == "script" and each["last"] == NOT_STARTED_TEXT:
                script = printable(each["name"])
                yield f"{name} tracks script {script}, which {NOT_STARTED_TEXT} and so detects no failure"
            elif each["failing"] and not each["fault"]:
                last = f" ({printable(each['last'])})" if each["last"] else ""
                yield (
                    f"{name} tracks {each['kind']} {printable(each['name'])}, which is {each['state']}{last}:"
                    f" it is {instance['state']} with priority {instance['effective_priority']}"
                )
