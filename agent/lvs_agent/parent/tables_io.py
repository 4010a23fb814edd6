# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the tables of nftables that depend on the file alone, and not on the state of any child."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..system import nftables_io
from ..system.nftables import change_table, keep_nat
from ..table_keeper import TableKeeper

if TYPE_CHECKING:
    from ..loop import Loop
    from ..system.nftables import Table

log = logging.getLogger("lvs-agent")

_REFUSALS = ("redispatch", logging.INFO, "clients are refused while an application restarts")
_PURPOSES = (
    _REFUSALS,
    _REFUSALS,
    ("reply_from_vip", logging.INFO, "a UDP service may reply from the host's own address"),
    ("send_from_vip", logging.ERROR, "outgoing traffic has the host's own address"),
)
"""For each table of `plan.parent.list_tables`: its keyword, and how bad it is and what happens if it is missing."""


class FileTables:
    """A host without nftables serves as it does without these tables."""

    def __init__(self, loop: Loop) -> None:
        apply = partial(nftables_io.begin_change, loop)
        self._keepers = [
            TableKeeper(loop, purpose[0], apply, nftables_io.is_lost, partial(_log_failure, *purpose))
            for purpose in _PURPOSES
        ]

    def configure(self, tables: Sequence[Table | None]) -> None:
        """Set these tables."""
        for keeper, table in zip(self._keepers, tables):
            keeper.keep(table)

    def list_problems(self) -> list[Finding]:
        """Report only the table of `send_from_vip`. The short form sets the others whether or not they are needed."""
        failure = self._keepers[-1].failure
        text = f"the rules of send_from_vip are not set: {failure}"
        return [make_finding("not-sent-from-vip", "", text)] if failure else []

    def remove(self, *, is_restart: bool) -> None:
        """Remove the tables, also for a restart, whose program may not know them. It blocks.

        A restart moves no VIP, so the connections that the master has opened from there must keep their NAT.
        """
        *others, outgoing = (keeper.present if keeper.failure else keeper.wanted for keeper in self._keepers)
        for table in others:
            nftables_io.remove(table)
        if outgoing is not None:
            nftables_io.run_nft(change_table(outgoing, keep_nat(outgoing.name) if is_restart else None))


def _log_failure(keyword: str, level: int, harm: str, failure: str) -> None:
    if failure:
        log.log(level, "%s: %s, because of this: %s", keyword, harm, failure)
