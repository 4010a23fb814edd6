# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the public exporters take from keepalived's dumps, by their rules.

The rules are those of mehdy/keepalived-exporter (text and JSON) and gen2brain/keepalived_exporter (JSON), of 2026.
"""

from __future__ import annotations

import json
from typing import Any

Labels = dict[str, Any]
REQUIRED_LABELS = ("State", "Wantstate", "Interface", "Gratuitous ARP delay", "Virtual Router ID")
OF_JSON = ("iname", "state", "wantstate", "ifp_ifname", "vrid", "garp_delay", "vips", "evips")


def address(line: str) -> tuple[str, str]:
    """The address and the interface of a line: its first and its third word."""
    words = line.split(" ")
    return words[0], words[2]


def data(text: str) -> dict[str, Labels]:
    """keepalived.data: the virtual routers by name.

    One begins with ` VRRP Instance = NAME` and ends with a line that is not indented by three spaces. Five spaces are a
    value of the last label.
    """
    routers: dict[str, Labels] = {}
    current: Labels = {}
    label = ""
    for line in text.splitlines():
        if line.startswith(" VRRP Instance") and "=" in line:
            current = routers.setdefault(line.split("=")[1].strip(), {"vips": [], "evips": []})
            label = ""
        elif line.startswith("     ") and current:
            if label.startswith("Virtual IP ("):
                current["vips"].append(address(line.strip()))
            elif label.startswith("Virtual IP Excluded"):
                current["evips"].append(address(line.strip()))
        elif line.startswith("   ") and current:
            sign = "=" if "=" in line else ":"
            if sign in line:
                label, value = (part.strip() for part in line.split(sign)[:2])
                if label in REQUIRED_LABELS:
                    current[label] = value
        elif not line.startswith((" VRRP Version", " VRRP Script")):
            current = {}
    for router in routers.values():
        for name in ("Gratuitous ARP delay", "Virtual Router ID"):
            router[name] = int(router[name])
    return routers


def scripts(text: str) -> dict[str, str]:
    """keepalived.data: whether each tracked script is GOOD or BAD. Its State has to be one of four words."""
    statuses: dict[str, str] = {}
    name = ""
    for line in text.splitlines():
        if line.startswith(" VRRP Script") and "=" in line:
            name = line.split("=")[1].strip()
        elif line.startswith("   ") and name and "=" in line:
            label, value = (part.strip() for part in line.split("=")[:2])
            if label == "Status":
                statuses[name] = value
            elif label == "State" and value not in ("idle", "running", "requested termination", "forcing termination"):
                raise ValueError(f"{name}: no state of a script: {value}")
        elif not line.startswith("   "):
            name = ""
    return statuses


def stats(text: str) -> dict[str, dict[str, int]]:
    """keepalived.stats: the counters of each virtual router, by section and label."""
    routers: dict[str, dict[str, int]] = {}
    current: dict[str, int] = {}
    section = ""
    for line in text.splitlines():
        label, _sign, value = (part.strip() for part in line.partition(":"))
        if line.startswith("VRRP Instance"):
            current = routers.setdefault(value, {})
        elif not value:
            section = label
        elif line.startswith("    "):
            current[f"{section}, {label}"] = int(value)
        else:
            current[label] = int(value)
    return routers


def as_json(text: str) -> list[Labels]:
    """keepalived.json: an array. Numbers are integers, but for last_transition and garp_delay."""
    routers = []
    for each in json.loads(text):
        values = {name: each["data"].get(name) for name in OF_JSON}
        values["vips"], values["evips"] = ([address(line) for line in values[name] or ()] for name in ("vips", "evips"))
        if not all(isinstance(number, int) for number in (values["state"], values["vrid"], *each["stats"].values())):
            raise ValueError(f"{values['iname']}: a number that is no integer")
        if not isinstance(each["data"]["last_transition"], float):
            raise TypeError(f"{values['iname']}: last_transition is no number")
        routers.append({**values, "stats": sorted(each["stats"])})
    return routers
