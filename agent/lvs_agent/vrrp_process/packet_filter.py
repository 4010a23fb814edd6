# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets the nftables rules for no_accept and strict mode, and tracks whether they are in place.

nft runs in the helper of notify.scripts, so that no advert waits for it. Until nft has succeeded, and after it fails,
the instances with no_accept are in FAULT: they never serve without this protection.
"""

from __future__ import annotations

import logging
import shutil
from typing import TYPE_CHECKING, Callable

from ..link.no_accept import NoAcceptFilter
from ..notify.scripts import NOT_STARTED, Job
from ..system import nftables_io

if TYPE_CHECKING:
    from .watching import OnVerdict

log = logging.getLogger("lvs-agent")

_KIND, _NAME = "packet filter", "no_accept"
TRACKED_AS = (_KIND, _NAME)
_MARK = "\0filter\0"
_TIMEOUT = 10.0
_SBIN = "/usr/sbin:/sbin"
_FIRST, _LONGEST = 1.0, 60.0
"""Seconds until a failed nft is tried again: the first value, doubled each time up to the second."""
Later = Callable[[float, Callable[[], None]], None]


class Filter:
    """`start` runs a job, `on_verdict` gets the verdict, `later` calls a function after some seconds."""

    def __init__(self, start: Callable[[Job], None], on_verdict: OnVerdict, later: Later) -> None:
        self._start, self._on_verdict, self._later = start, on_verdict, later
        self._wait, self._logged = _FIRST, ""
        self._wanted = NoAcceptFilter()
        self._number = 0
        self._up: int | None = None

    def configure(self, wanted: NoAcceptFilter, *, presumed: bool) -> None:
        """Set these rules, and retry refused ones. presumed: assume they are in place until nft answers, because
        virtual routers already run.
        """
        if wanted == self._wanted and (self._number or not wanted.addresses) and self._up != 0:
            return
        self._wait = _FIRST
        if wanted == self._wanted:
            self.revived()
            return
        before, self._wanted = self._wanted, wanted
        if wanted.addresses:
            self._publish(1 if presumed else self._up)
        if wanted.addresses or before.addresses:
            stale = f"{before.removal()}; " if before.table != wanted.table else ""
            self._run(stale + wanted.commands())

    def revived(self) -> None:
        """Set the rules again, because the helper process that ran nft was replaced."""
        if self._wanted.addresses:
            self._run(self._wanted.commands())

    def audit(self) -> None:
        """Set the rules again if their table is gone, as after `nft flush ruleset` of a firewall's reload."""
        if self._wanted.addresses and self._up and nftables_io.is_table_gone(self._wanted.table):
            log.warning("no_accept: the table inet %s is missing; it is set again", self._wanted.table)
            self.revived()

    def ended(self, results: list[tuple[str, int]]) -> list[tuple[str, int]]:
        """Handle the results of our own jobs and return the others."""
        for ident, status in results:
            if ident == f"{_MARK}{self._number}" and self._wanted.addresses:
                self._judge(status)
        return [each for each in results if not each[0].startswith(_MARK)]

    def _judge(self, status: int) -> None:
        what = "there is no nft program (package nftables)" if status == NOT_STARTED else "nft refused"
        if status:
            self._later(self._wait, self._again)
            self._wait = min(_LONGEST, 2 * self._wait)
        if status and what != self._logged:
            log.error("no_accept: %s; instances with no_accept stay in FAULT until it works", what)
        self._logged = what if status else ""
        self._publish(int(status == 0))

    def _again(self) -> None:
        if self._up == 0:
            self.revived()

    def close(self) -> None:
        """Remove the rules."""
        if self._wanted.addresses:
            nftables_io.run_at_exit(self._wanted.removal())

    def _run(self, commands: str) -> None:
        self._number += 1
        program = (
            shutil.which(nftables_io.PROGRAM) or shutil.which(nftables_io.PROGRAM, path=_SBIN) or nftables_io.PROGRAM
        )
        self._start(Job((program, commands), "root", None, _TIMEOUT, ident=f"{_MARK}{self._number}"))

    def _publish(self, up: int | None) -> None:
        self._up = up
        self._on_verdict(_KIND, _NAME, up)
