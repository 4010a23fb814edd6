# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the table of nftables_ipvs in the kernel. plan/group_marks.py has its rules."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterable
from typing import TYPE_CHECKING

from ..plan import group_marks
from ..problem import Finding, make_finding
from ..programs_io import run_program
from ..shares.lease_io import lacks_rules
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from ..plan.checks import Service

log = logging.getLogger("checker")

AUDIT_INTERVAL = 10.0
NFT_TIMEOUT = 3.0
_INET = 1  # NFPROTO_INET
_TABLE_NAME = re.compile(r"[A-Za-z_][\w./-]*", re.ASCII)


class GroupMarks:
    """Sets the table, restores it when another program removes its rules, and reports a failure."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._rules: group_marks.MarkRules | None = None
        self._namespace: str | None = None
        self._error = ""

    def configure(self, document: model.Document, services: Iterable[Service]) -> None:
        """Set the rules for the services of a plan."""
        groups = [service.services for service in services if service.has_group_mark]
        rules = group_marks.plan_rules(document, groups)
        if rules is None or (self._rules is not None and self._rules.table != rules.table):
            self.remove()
        has_changed = rules != self._rules
        self._rules = rules
        self._namespace = document.net_namespace_ipvs
        self._audit(self._loop.now(), has_changed=has_changed)

    def remove(self) -> None:
        """Remove the table. If that fails, its marks do no harm without their services."""
        if self._rules is not None:
            try:
                with inside(self._namespace):
                    _run_nft(self._rules.table, self._rules.render_removal())
            except OSError as error:
                log.error("nftables_ipvs: the table %s cannot be removed: %s", self._rules.table, error)
        self._rules = None
        self._error = ""

    def list_problems(self) -> list[Finding]:
        """Report rules that could not be set."""
        if not self._error:
            return []
        text = f"the rules of nftables_ipvs are not set, so the members of a group share no persistence: {self._error}"
        return [make_finding("group-marks-missing", "", text)]

    def _audit(self, now: float, *, has_changed: bool = False) -> None:
        rules = self._rules
        if rules is None:
            return
        self._loop.wake(self, now + AUDIT_INTERVAL, self._audit)
        try:
            with inside(self._namespace):
                if has_changed or self._error or lacks_rules(_INET, rules.table, len(rules.rules)):
                    _run_nft(rules.table, rules.render())
            self._error = ""
        except OSError as error:
            if str(error) != self._error:
                log.error("nftables_ipvs: %s", error)
            self._error = str(error)


def _run_nft(table: str, commands: str) -> None:
    """Run the commands for a table. Raises OSError."""
    if not _TABLE_NAME.fullmatch(table):
        raise OSError(f"{table!r} is not a valid nftables name; use letters, digits and underscores")
    result = run_program(["nft", "-f", "-"], commands, timeout=NFT_TIMEOUT)
    if result.status:
        raise OSError(result.stderr.strip().partition("\n")[0] or f"nft exited with status {result.status}")
