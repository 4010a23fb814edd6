# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells from the words of a director's present file what a change adds; pure.

Every play examines every director, and the language's reader would take longer than all of that.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import TYPE_CHECKING

from .records import Member

if TYPE_CHECKING:
    from .records import Service


def list_words(text: str) -> list[str]:
    """Return the words of a file, without comments, braces and quotes."""
    return re.findall(r'[^\s{}"]+', re.sub(r"[#!].*", "", text))


def list_new_servers(services: Iterable[Service], text: str) -> list[str]:
    """Return the servers that the file does not have in their service, as texts of `Member`."""
    words = list_words(text)
    by_service: dict[tuple[str, str], set[str]] = {}
    addresses: set[str] = set()
    for keyword, first, second in zip(words, words[1:], [*words[2:], ""]):
        if keyword == "virtual_server":
            addresses = by_service.setdefault((first, second), set())
        elif keyword == "real_server":
            addresses.add(first)
    anywhere = set(words)  # for the services of groups, whose blocks have another head
    new = []
    for service in services:
        head = ("fwmark", str(service["fwmark"])) if service["fwmark"] else (service["address"], str(service["port"]))
        known = by_service.get(head, anywhere)
        new += [str(Member.of(service, server)) for server in service["servers"] if server["address"] not in known]
    return new
