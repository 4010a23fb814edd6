# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs UPSTREAM_CHECK, which fails only while another server of the service does better.

Authoritative servers, and resolvers without a way to the Internet, all fail this query and still serve their clients.
If the check failed on all of them, the service would fail open, and could no longer avoid a server that is dead.
A tracked check has only its own host, so it fails if that resolver has had an upstream and has lost it.

Of several domains, the first counts that any server of the service has ever answered. Those before it are still asked,
because the way to them may open later.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, cast

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import NO_CONNECTION, FailureKind

from .datagram_io import DatagramTask
from .outcome import Exchange, Outcome

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .protocols.upstream import UpstreamCheck
    from .scheduler import Schedule, State
    from .transports import DatagramCheck

_ANSWER_TIME = 1.0
"""Seconds that a working resolver needs for a name that it has not cached."""
_MISSES = 2
"""The failed queries in a row after which an upstream counts as lost. A single one may be a lost datagram."""


class UpstreamTask(DatagramTask):
    """One UPSTREAM_CHECK."""

    __slots__ = ("choice", "has_resolved", "has_waited", "misses")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: DatagramCheck, state: State) -> None:
        self.has_resolved = self.has_waited = False
        self.misses = self.choice = 0
        super().__init__(context, key, schedule, check, state)

    @property
    def service(self) -> str:
        """The same for the servers that are compared."""
        return cast("UpstreamCheck", self.check).service

    def begin_exchange(self, token: int) -> Exchange:
        """Ask for a name in the domain whose turn it is."""
        return cast("UpstreamCheck", self.check).exchange(token, self.choice)

    def end(self, outcome: Outcome) -> None:
        """Evaluate an attempt by the last attempts of the other servers."""
        check = cast("UpstreamCheck", self.check)
        answered = self.context.answered_domains.setdefault((self.service, check.domains), set())
        if outcome.ok:
            answered.add(self.choice)
            self.has_resolved, self.misses, self.choice = True, 0, 0
            self.context.resolving.setdefault(self.service, set()).add(self.check)
            super().end(outcome)
            return
        if not (self.state.up or self.state.has_run or self.has_waited or self._does_another_answer()):
            # A new process knows that this server was out, but has not asked the others yet.
            self.has_waited = True
            self._ask_again(self.schedule.warmup + _ANSWER_TIME)
            return
        if self.choice not in answered and outcome.kind not in NO_CONNECTION:
            self.choice = (self.choice + 1) % len(check.domains)
            # Servers without any upstream may be silent to each query, and a new one must not wait for all of them.
            if self.choice and (answered or outcome.kind is not FailureKind.SILENT):
                self._ask_again(0.0)
                return
        self._end_with_failure(outcome, may_fail_alone=check.may_fail_alone)

    def _end_with_failure(self, outcome: Outcome, *, may_fail_alone: bool) -> None:
        self.misses += 1
        if self.misses >= _MISSES:
            self._withdraw()
        if may_fail_alone:
            is_lost = self.has_resolved and self.misses >= _MISSES
            # A closed port lets the tracker look for the resolver at the host's other addresses.
            super().end(outcome if is_lost or outcome.kind is FailureKind.REFUSED else Outcome(True, outcome.text))
        elif self._does_another_answer():
            super().end(outcome._replace(text=f"{outcome.text}, while another server answers"))
        else:
            text = f"{outcome.text}, and no other server answers"
            super().end(Outcome(True, text, warning=text if self.has_resolved else ""))

    def _does_another_answer(self) -> bool:
        return bool(self.context.resolving.get(self.service, set()) - {self.check})

    def _ask_again(self, delay: float) -> None:
        """End an attempt without an outcome."""
        self.state = self.state._replace(due=self.loop.now() + delay)
        self.wait()
        self.wake_siblings()

    def retire(self) -> None:
        """Remove the check."""
        if len(self.siblings) == 1:
            self._withdraw()
        super().retire()

    def _withdraw(self) -> None:
        """Stop counting this server as one that answers."""
        resolving = self.context.resolving.get(self.service, set())
        resolving.discard(self.check)
        if not resolving:
            self.context.resolving.pop(self.service, None)


def list_lost_upstreams(context: Context) -> list[str]:
    """Return the services in which a server has once answered, and none does now."""
    tasks = (task for task in context.tasks.values() if task.__class__ is UpstreamTask)
    lost = {task.service for task in tasks if task.has_resolved and task.misses >= _MISSES}
    return sorted(lost - context.resolving.keys())
