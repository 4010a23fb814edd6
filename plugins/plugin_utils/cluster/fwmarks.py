# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the variable lvs_fwmarks, which states the addresses and ports of firewall marks; pure.

keepalived.conf names only the number of a mark. Which packets have it is decided by rules of the director's firewall.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Sequence
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name

VARIABLE = "lvs_fwmarks"
PROTOCOLS = ("tcp", "udp", "sctp")
KEYS = ("fwmark", "addresses", "protocol", "ports")


class Mark(NamedTuple):
    """The packets that have a firewall mark. ports: `80` or `10000-20000`; empty if they are not stated."""

    fwmark: int
    addresses: tuple[str, ...]
    protocol: str = "tcp"
    ports: tuple[str, ...] = ()


def read(value: object) -> tuple[Mark, ...]:
    """The marks in the variable's value. Raises ValueError with the place, the reason and an example."""
    if value is None:
        return ()
    if not isinstance(value, (list, tuple)):
        raise _error("", "it must be a list")
    return tuple(_read_mark(entry, f"[{index}]") for index, entry in enumerate(value))


def example(fwmark: int, addresses: Sequence[str]) -> str:
    """The variable in YAML, for the help of a finding."""
    quoted = ", ".join(f'"{one}"' if ":" in one else one for one in addresses or ("ADDRESS",))
    return f"{VARIABLE}: [{{fwmark: {fwmark}, addresses: [{quoted}]}}]"


def _read_mark(entry: object, place: str) -> Mark:
    if not isinstance(entry, dict):
        raise _error(place, "it must be a mapping")
    for key in entry:
        if key not in KEYS:
            raise _error(f"{place}.{format_name(key)}", f"the keys are {', '.join(KEYS)}")
    if not re.fullmatch(r"[1-9][0-9]*", str(entry.get("fwmark"))):
        raise _error(f"{place}.fwmark", "the number of the mark is required")
    protocol = str(entry.get("protocol", "tcp")).lower()
    if protocol not in PROTOCOLS:
        raise _error(f"{place}.protocol", f"it must be one of {', '.join(PROTOCOLS)}")
    if "addresses" not in entry:
        raise _error(f"{place}.addresses", "it is required; [] means that real servers need no address")
    try:
        addresses = tuple(str(ipaddress.ip_address(one)) for one in _as_texts(entry["addresses"]))
    except ValueError as error:
        raise _error(f"{place}.addresses", str(error)) from error
    ports = _as_texts(entry.get("ports"))
    for text in ports:
        numbers = [int(one) for one in text.split("-")] if re.fullmatch(r"[0-9]+(-[0-9]+)?", text) else [0]
        if not 0 < numbers[0] <= numbers[-1] <= 65535 or len(set(numbers)) < len(numbers):
            raise _error(f"{place}.ports", f"{text!r} is neither a port nor a range such as 10000-20000")
    return Mark(int(entry["fwmark"]), addresses, protocol, ports)


def _as_texts(value: object) -> tuple[str, ...]:
    if value is None:
        return ()
    return tuple(format_name(one) for one in (value if isinstance(value, (list, tuple)) else [value]))


def _error(place: str, reason: str) -> ValueError:
    return ValueError(f"{VARIABLE}{place}: error[fwmark-variable]: {reason}\n  help: {example(1, ['192.0.2.80'])}")
