# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: what its checks say of a server's role, for services and for what a floating IP tracks. Pure."""

from __future__ import annotations

import enum
from typing import TYPE_CHECKING, NamedTuple

from .failure_kind import FailureKind

if TYPE_CHECKING:
    from .succession import Lineage


class Role(enum.IntEnum):
    """A server has the highest value among its checks."""

    CLAIMS = 0
    """It passes, and so says that it is the primary."""
    UNKNOWN = 1
    """A check has no result yet."""
    NOT_ASKED = 2
    """A check could not ask, as after a refused login."""
    SILENT = 3
    DENIES = 4
    """It responds, and not as the primary."""


_BY_KIND = {
    FailureKind.UNREACHABLE: Role.SILENT,
    FailureKind.REFUSED: Role.SILENT,
    FailureKind.SILENT: Role.SILENT,
    FailureKind.BAD_RESPONSE: Role.DENIES,
    FailureKind.REPLICA: Role.DENIES,
    FailureKind.NOT_ASKED: Role.NOT_ASKED,
}


class TrackedRole(NamedTuple):
    """The role of a tracked application. passed_at: when it last passed, on the monotonic clock; 0 while it passes.

    timeout: its primary_timeout. is_equal: as in `Outcome`, or by same_data. is_read_only, lineage: as in `Outcome`.
    says_replica: it fails with the response of a healthy standby.
    """

    role: Role
    timeout: float
    passed_at: float = 0.0
    is_equal: bool = False
    is_read_only: bool = False
    says_replica: bool = False
    lineage: Lineage | None = None


def classify_failure(kind: FailureKind) -> Role:
    """Return what a failed check says of the role."""
    return _BY_KIND[kind]


def keeps_clients(role: Role, silence: float, timeout: float) -> bool:
    """Return whether the present primary stays in service while no other passes. silence: seconds since it passed."""
    return role < Role.SILENT or (role is Role.SILENT and silence < timeout)
