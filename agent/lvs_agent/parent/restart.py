# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent restart`: lets the parent replace itself once its children can be handed over without a gap."""

from __future__ import annotations

import logging
from collections.abc import Collection
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from ..control.client import Answer
    from ..loop import Loop
    from .child import Child
    from .handover import Handover
    from .relay import Relay

log = logging.getLogger("lvs-agent")

CHECK_INTERVAL = 0.01
LOADING_TIMEOUT = 8.0
"""Seconds that a restart waits for the children to apply file and requests; less than the command waits."""


def when_loaded(
    loop: Loop,
    children: Collection[Child],
    handover: Handover,
    relay: Relay,
    findings: list[str],
    answer: Answer,
    restart: Callable[[], None],
) -> None:
    """Call `restart` when the children serve the present file and the handover file says so; else refuse.

    The next parent continues only from a VRRP process that serves the same file, and finds only the processes that the
    handover file lists. It would never learn of a standby or takeover that is still under way.
    """
    deadline = loop.now() + LOADING_TIMEOUT

    def refuse(reason: str) -> None:
        log.error("not restarted: %s", reason)
        answer({"ok": False, "findings": findings, "error": f"the file is reloaded, but not the program: {reason}"})

    def check(now: float) -> None:
        loading = [child for child in children if child.pid and child.is_loading and not child.kind.observes]
        busy = [child for child in children if relay.is_waiting(child.name)]
        if (loading or busy) and now < deadline:
            loop.wake(check, now + CHECK_INTERVAL, check)
            return
        if any(child.kind.advertises for child in loading):
            refuse("the vrrp child is still applying the file; try again")
            return
        if any(child.kind.advertises for child in busy):
            refuse("a standby or takeover is under way; try again")
            return
        handover.write_handover()
        if handover.error:
            refuse(f"{handover.error}; free some space there, or stop and start the service")
            return
        answer({"ok": True, "findings": findings})
        restart()

    check(loop.now())
