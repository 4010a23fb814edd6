# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of one shared address in the kernel. Only their installation needs nft, and nothing waits for that."""

from __future__ import annotations

import enum
import errno
import logging
import math
import os
from typing import TYPE_CHECKING, Callable

from ..shares.agreement import CELLS

if TYPE_CHECKING:
    from ..link.state import Address
    from ..plan.shares import SharedRouter
    from .sharing_io import Kernel

log = logging.getLogger("peers")

SLOW_INSTALLATION = 1.0
"""Seconds of an installation after which other directors should serve this one's clients until it has ended."""
REFILL_INTERVAL = 5.0
"""Seconds after which the same cells are set again: another program, or the nft of a killed process, may empty them."""


class State(enum.Enum):
    """How far the installation is."""

    ABSENT = "there are no rules"
    INSTALLING = "nft runs"
    CANCELLED = "nft runs, and its rules are to be removed"
    INSTALLED = "they accept nobody yet"
    WORKING = "they accept `cells`"


class ShareRules:
    """`on_result` is called when nft has ended, with why it failed, or ''."""

    def __init__(self, kernel: Kernel, on_result: Callable[[str], None]) -> None:
        self._kernel, self._on_result = kernel, on_result
        self.state = State.ABSENT
        self.cells: frozenset[int] = frozenset()
        self.has_own_mac = False
        """Whether ARP replies name this director's own MAC address."""
        self._install_started_at, self._filled_at = math.inf, -math.inf

    def is_slow(self, now: float) -> bool:
        """Whether nft has been running for SLOW_INSTALLATION."""
        return now - self._install_started_at >= SLOW_INSTALLATION

    def apply(self, plan: SharedRouter, cells: frozenset[int], now: float, *, renew: bool, own_mac: bool) -> str:
        """Accept exactly these cells, or none while the rules are being installed. Return an error, or ''."""
        if self.state in (State.INSTALLED, State.WORKING):
            error = self._select_mac(plan, own=own_mac) or self._fill(
                plan, cells, now, renew=renew or self.state is State.INSTALLED
            )
            if not error:
                self.state = State.WORKING
            elif self.state is State.INSTALLED or not error.endswith(os.strerror(errno.ENOENT)):
                return error
            else:
                log.warning("%s: its rules are gone, and are set again", plan.key)
                self.remove(plan, ())
        if self.state is State.ABSENT:
            log.debug("%s: nft sets the rules", plan.key)
            self.state, self._install_started_at = State.INSTALLING, now
            self._kernel.install(plan, lambda error: self._on_installed(plan, error))
        return ""

    def remove(self, plan: SharedRouter, addresses: tuple[Address, ...]) -> None:
        """Remove the rules, and these of the addresses."""
        self._kernel.leave(plan, addresses)
        self.state = State.CANCELLED if self.state in (State.INSTALLING, State.CANCELLED) else State.ABSENT
        self.cells, self.has_own_mac = frozenset(), False

    def _select_mac(self, plan: SharedRouter, *, own: bool) -> str:
        if own is self.has_own_mac:
            return ""
        log.info("%s: answers with %s MAC address", plan.key, "this director's own" if own else "the shared")
        self.has_own_mac = own
        return self._kernel.select_mac(plan, own=own)

    def _fill(self, plan: SharedRouter, cells: frozenset[int], now: float, *, renew: bool) -> str:
        cells_changed = cells is not self.cells and cells != self.cells
        if cells_changed or (renew and now - self._filled_at >= REFILL_INTERVAL):
            error = self._kernel.accept(plan, cells)
            if error:
                return error
            self._filled_at = now
        if cells_changed:
            log.info("%s: accepts %.1f %% of the clients", plan.key, 100 * len(cells) / CELLS)
        self.cells = cells
        return self._kernel.renew(plan) if renew or cells_changed else ""

    def _on_installed(self, plan: SharedRouter, error: str) -> None:
        log.debug("%s: nft has ended (%s): %s", plan.key, self.state.name, error or "ok")
        failed = error or self.state is State.CANCELLED
        self.state, self._install_started_at = State.INSTALLED, math.inf
        if failed:
            self.remove(plan, ())
        self._on_result(error)
