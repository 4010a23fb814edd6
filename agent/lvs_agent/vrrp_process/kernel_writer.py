# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends changes to the kernel for one owner, and remembers what it refused until it accepts it."""

from __future__ import annotations

import errno
import logging
import os
from collections.abc import Container
from dataclasses import replace
from typing import TYPE_CHECKING

from ..link.netlink_io import describe

if TYPE_CHECKING:
    from ..link.netlink_io import Batch, Netlink
    from ..link.state import KernelObject

log = logging.getLogger("lvs-agent")

_NEVER_SET = frozenset({errno.EINVAL, errno.ENXIO, errno.EOPNOTSUPP, errno.EAFNOSUPPORT})
"""Answers to a removal which say that the kernel cannot have such an object."""


class KernelWriter:
    """`refused` has the errno of each object that is not set, `removal_errors` of each that is not removed.

    `prefix` begins its log lines.
    """

    def __init__(self, netlink: Netlink) -> None:
        self._netlink, self.prefix = netlink, ""
        self.refused: dict[KernelObject, int] = {}
        self.removal_errors: dict[KernelObject, int] = {}

    def add(self, request: Batch) -> int:
        """Set the objects; return how many the kernel refused."""
        failures = {each.kernel_object: each.errno for each in self._netlink.apply(request)}
        self._record(request, failures, self.refused, "refuses")
        return len(failures)

    def remove(self, request: Batch) -> int:
        """Remove the objects; return how many the kernel refused."""
        failures = {
            each.kernel_object: each.errno for each in self._netlink.apply(request) if each.errno not in _NEVER_SET
        }
        self._record(request, failures, self.removal_errors, "refuses to remove")
        return len(failures)

    def restore_routes(self, request: Batch) -> None:
        """Set routes and rules that should exist already, and log those that did not."""
        answers = {
            each.kernel_object: each.errno for each in self._netlink.apply(replace(request, tolerated=frozenset()))
        }
        lost = [each for each in request.kernel_objects if each not in answers]
        if lost:
            more = f" and {len(lost) - 1} more" if len(lost) > 1 else ""
            log.warning("%sset the missing %s%s", self.prefix, describe(lost[0]), more)
        failures = {thing: number for thing, number in answers.items() if number != errno.EEXIST}
        self._record(request, failures, self.refused, "refuses")

    def retain(self, wanted: Container[object]) -> None:
        """Forget the refusals of objects that are no longer wanted."""
        self.refused = {thing: number for thing, number in self.refused.items() if thing in wanted}

    def problems(self) -> list[str]:
        """One sentence for each object that the kernel has wrong."""
        return [
            self._text(verb, thing, number)
            for verb, errors in (("refuses", self.refused), ("refuses to remove", self.removal_errors))
            for thing, number in errors.items()
        ]

    def _record(
        self, request: Batch, failures: dict[KernelObject, int], errors: dict[KernelObject, int], verb: str
    ) -> None:
        """A refusal is logged once, until the kernel accepts the object or returns another errno."""
        for thing, number in failures.items():
            if errors.get(thing) != number:
                log.error("%s", self._text(verb, thing, number))
        if self.refused or self.removal_errors:
            for thing in request.kernel_objects:
                self.refused.pop(thing, None)
                self.removal_errors.pop(thing, None)
        errors.update(failures)

    def _text(self, verb: str, thing: KernelObject, number: int) -> str:
        return f"{self.prefix}the kernel {verb} {describe(thing)}: {os.strerror(number)}"
