# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the failed servers that get clients while no server passes its checks. Pure."""

from __future__ import annotations

import enum
from collections.abc import Collection, Hashable, Mapping


class Gravity(enum.IntEnum):
    """What a failed check says about its server. A server has the gravest failure of its checks."""

    BAD_RESPONSE = enum.auto()
    """The check may be wrong, or the server only slow."""
    UNREACHABLE = enum.auto()
    """The server is probably dead, though an overloaded one drops connections too."""
    SWITCHED_OFF = enum.auto()
    """An operator or the server itself has asked for no clients."""


def choose_servers(failures: Mapping[Hashable, Gravity], *, has_sorry_server: bool) -> Collection[Hashable]:
    """Return the servers with the mildest failure. A sorry server is better than unreachable ones."""
    gravest_usable = Gravity.BAD_RESPONSE if has_sorry_server else Gravity.UNREACHABLE
    mildest = min([gravest_usable, *failures.values()])
    return [server for server, failure in failures.items() if failure is mildest]
