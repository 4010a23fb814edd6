# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads `announce` of a cluster's description: the routers to which the directors announce their addresses; pure.

    announce:
      as: 65010                    # the AS number of the directors
      routers:
        - {address: 192.0.2.1, as: 65000}
        - {address: 192.0.2.2, as: 65000, bfd: true}

hold_time, bfd and password can stand beside `as`, and then apply to every router without its own.
"""

from __future__ import annotations

import ipaddress
from typing import Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, mapping

TABLE = 9651
"""The routing table for announcements, unless global_defs.announce_table names another."""
HOLD_TIME = 3
LARGEST_AS = 0xFFFFFFFF
COMMON = ("hold_time", "bfd", "password")
_HELP = {
    "as": f"an AS number from 1 to {LARGEST_AS}, as 65010",
    "address": "the address of the router on the directors' network",
    "hold_time": "a whole number of seconds from 3 to 65535",
    "bfd": "true or false",
    "password": "up to 80 printable ASCII characters without quotation marks",
}


class Router(NamedTuple):
    """A BGP session with a router. hold_time: seconds without a message after which a director counts as dead."""

    address: str
    as_number: int
    hold_time: int = HOLD_TIME
    bfd: bool = False
    password: str | None = None


class Announce(NamedTuple):
    """The AS number of the directors, and the routers."""

    as_number: int
    routers: tuple[Router, ...]


def read(said: Any, path: str) -> tuple[Announce | None, list[mapping.PathFinding]]:
    """The settings, or None if there are errors; and the errors, each with its place in the description."""
    reader = _Reader()
    found = reader.whole(said, path)
    return (None if reader.findings else found), reader.findings


class _Reader:
    def __init__(self) -> None:
        self.findings: list[mapping.PathFinding] = []

    def whole(self, said: Any, path: str) -> Announce | None:
        if not isinstance(said, dict):
            self._wrong("announce is a mapping", "announce: {as: 65010, routers: [...]}", path)
            return None
        self._known(said, ("as", "routers", *COMMON), path)
        number = self._value(said, "as", path)
        routers = said.get("routers")
        if not isinstance(routers, (list, tuple)) or not routers:
            help_text = "a list with the address and AS number of each router"
            self._wrong("announce has no routers", help_text, f"{path}.routers")
            return None
        common = {word: said[word] for word in COMMON if word in said}
        for word in common:
            self._value(said, word, path)
        each = [self._router(one, common, f"{path}.routers[{at}]") for at, one in enumerate(routers)]
        found = [one for one in each if one is not None]
        for at, one in enumerate(found):
            if one.address in [other.address for other in found[:at]]:
                self._wrong(
                    f"the router {one.address} is there twice", "write it once", f"{path}.routers[{at}].address"
                )
        return Announce(number, tuple(found))

    def _router(self, said: Any, common: dict[str, Any], path: str) -> Router | None:
        if not isinstance(said, dict):
            self._wrong("a router is a mapping", "{address: 192.0.2.1, as: 65000}", path)
            return None
        self._known(said, ("address", "as", *COMMON), path)
        words = {**common, **said}
        address, number = self._value(said, "address", path), self._value(said, "as", path)
        own = {word: self._value(said, word, path) if word in said else words[word] for word in COMMON if word in words}
        return Router(address, number, **own)

    def _known(self, said: dict[str, Any], words: tuple[str, ...], path: str) -> None:
        for word in said:
            if word not in words:
                self._wrong(f"{word!r} is not known here", f"there are {', '.join(words)}", f"{path}.{word}")

    def _value(self, said: dict[str, Any], word: str, path: str) -> Any:
        """A value in its own type. A mistake is reported, and gives None."""
        if word not in said:
            self._wrong(f"{word} is missing", _HELP[word], path)
            return None
        value = _READERS[word](said[word])
        if value is None:
            shown = "the password" if word == "password" else f"{said[word]!r}"
            self._wrong(f"{shown} does not belong here", _HELP[word], f"{path}.{word}")
            return None
        return value

    def _wrong(self, message: str, help_text: str, path: str) -> None:
        self.findings.append(mapping.PathFinding(ERROR, "bad-value", message, help_text, path))


def _whole_number(said: Any, least: int, most: int) -> int | None:
    if isinstance(said, bool) or not str(said).isascii() or not str(said).isdigit():
        return None
    return int(said) if least <= int(said) <= most else None


def _address(said: Any) -> str | None:
    try:
        return str(ipaddress.ip_address(str(said))) if "%" not in str(said) else None
    except ValueError:
        return None


def _password(said: Any) -> str | None:
    text = str(said)
    fits = 0 < len(text) <= 80 and text.isascii() and text.isprintable() and '"' not in text
    return text if fits and isinstance(said, (str, int)) and not isinstance(said, bool) else None


_READERS: dict[str, Callable[[Any], Any]] = {
    "as": lambda said: _whole_number(said, 1, LARGEST_AS),
    "address": _address,
    "hold_time": lambda said: _whole_number(said, 3, 65535),
    "bfd": lambda said: said if isinstance(said, bool) else None,
    "password": _password,
}
