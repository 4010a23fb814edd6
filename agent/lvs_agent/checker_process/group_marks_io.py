# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the table of nftables_ipvs in the kernel. plan/group_marks.py has its rules."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterable
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..plan import group_marks
from ..system import nftables_io
from ..table_keeper import Done, TableKeeper

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from ..plan.checks import Service
    from ..system.nftables import Table

log = logging.getLogger("checker")

_TABLE_NAME = re.compile(r"[A-Za-z_][\w./-]*", re.ASCII)


class GroupMarks:
    """Reports a table that cannot be set."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._keeper = TableKeeper(loop, "nftables_ipvs", self._apply, nftables_io.is_lost, _log_failure)

    def configure(self, document: model.Document, services: Iterable[Service]) -> None:
        """Set the rules for the services of a plan."""
        groups = [service.services for service in services if service.has_group_mark]
        self._keeper.keep(group_marks.plan_table(document, groups))

    def remove(self) -> None:
        """Remove the table. If that fails, its marks do no harm without their services."""
        nftables_io.remove(self._keeper.present)

    def list_problems(self) -> list[Finding]:
        """Report rules that could not be set."""
        if not self._keeper.failure:
            return []
        text = "the rules of nftables_ipvs are not set, so the members of a group share no persistence"
        return [make_finding("group-marks-missing", "", f"{text}: {self._keeper.failure}")]

    def _apply(self, present: Table | None, wanted: Table | None, done: Done) -> None:
        if wanted is None or _TABLE_NAME.fullmatch(wanted.name):
            nftables_io.begin_change(self._loop, present, wanted, done)
        else:
            done(f"{wanted.name!r} is not a valid nftables name; use letters, digits and underscores")


def _log_failure(failure: str) -> None:
    if failure:
        log.error("nftables_ipvs: %s", failure)
