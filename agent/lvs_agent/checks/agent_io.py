# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries the agents on real servers over TCP; a missing answer gives no verdict."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

from .protocols.load_agent import AgentCheck
from .stream_io import StreamTask

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .outcome import Outcome
    from .scheduler import Schedule, State


class AgentTask(StreamTask[AgentCheck]):
    """One agent_check."""

    __slots__ = ("refused_at",)

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: AgentCheck, state: State) -> None:
        self.refused_at = -math.inf  # when the agent last reported its server as unusable
        super().__init__(context, key, schedule, check, state)

    def end(self, outcome: Outcome) -> None:
        """Use the agent's answer. Without one the last answer counts for `hold` seconds, then only the other checks."""
        now = self.loop.now()
        if outcome.answer is None:
            outcome = outcome._replace(ok=now - self.refused_at >= self.check.hold, answer=())
        else:
            self.refused_at = -math.inf if outcome.ok else now
        if self.check.dry_run and not outcome.ok:
            text = f"would take the server out: {outcome.text}"
            outcome = outcome._replace(ok=True, text=text, warning=outcome.warning or text)
        super().end(outcome)
