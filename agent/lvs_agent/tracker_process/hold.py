# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a new master keeps the VIP although its check fails, because the fault has followed the VIP. Pure.

An overloaded host recovers as soon as its clients have left, so it always looks better than the host that has them now.
Without this rule the VIP would go back and forth. But the second fault may also be one of its own, and a needless move
costs less than a VIP that stays with a broken host. So a *hold*, the time after such a takeover, has an end, and keeps
the VIP only if the failures began with the takeover, or the other hosts are no better. Times are seconds.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

ONSET_TIME = 6.0
"""Failures that begin so soon after the takeover have probably come with the clients."""
WELL_TIME = 60.0
"""A new master whose check has been up for so long is a master like any other."""
MAX_HOLD = 180.0
"""The signs can mislead, so another host gets its turn after this time."""
MAX_ERRORS = 30
"""An application that gives only errors for so many intervals serves nobody. At the short form's interval this takes
less time than a failover with keepalived's usual script."""
MAX_LATE_ERRORS = 3
"""The same for errors that come after the check's timeout, once a late response has been a success."""
_MIN_FAILURES = 2
"""One failure or timeout alone says nothing."""


class Failures(NamedTuple):
    """The failed attempts of one condition since its last success, which was at `passed_at`."""

    passed_at: float
    attempts: int = 0
    timeouts: int = 0
    """How many of the last ones in a row got no response."""
    has_responses: bool = False
    """Between the last two timeouts, the application has sent data on a connection of the VIP."""
    late_errors: int = 0
    """How many responses in a row came after the timeout and were errors, as from a proxy whose backends hang."""
    has_late_success: bool = False
    lateness: float = 0.0
    """How long the last of those errors took."""
    spell: int = 0
    """The number of failures since two successes in a row. An overloaded application serves some of its checks."""
    spell_since: float = 0.0
    """The last success before the first failure of the spell."""

    def after_success(self, now: float) -> Failures:
        """Return the state after a success. The spell ends only with the second success in a row."""
        return Failures(now, spell=self.spell, spell_since=self.spell_since) if self.attempts else Failures(now)

    def after_failure(self, count: int, *, is_timeout: bool, has_responses: bool) -> Failures:
        """Return the state after one more failure, which stands for `count` intervals."""
        return self._replace(
            attempts=self.attempts + count,
            timeouts=self.timeouts + 1 if is_timeout else 0,
            has_responses=has_responses,
            spell=self.spell + 1,
            spell_since=self.spell_since if self.spell else self.passed_at,
        )

    @property
    def shows_hang(self) -> bool:
        """Whether neither the check nor a client gets a response."""
        return self.timeouts >= _MIN_FAILURES and not self.has_responses

    @property
    def shows_only_errors(self) -> bool:
        """Whether the responses have been errors for so long that the application probably serves nobody."""
        if not self.timeouts:
            return self.attempts >= MAX_ERRORS
        max_late_errors = MAX_LATE_ERRORS if self.has_late_success else 1
        return self.late_errors >= max_late_errors


class Hold(NamedTuple):
    """A host has taken the VIP from a master whose check failed, and has not yet been well for WELL_TIME."""

    taken_at: float
    is_second_try: bool
    """This host has lately failed as master, or its backups cannot test their application. They are then no better."""
    failed_promptly: bool = False
    """The check has begun to fail with the takeover."""

    @property
    def bears_only_errors(self) -> bool:
        """Whether the VIP stays even if all responses are errors: an application that sheds load may reject checks."""
        return self.is_second_try and self.failed_promptly

    def keeps_vip(self, failures: Failures) -> bool:
        """Return whether the VIP stays although a condition has these failures."""
        if failures.shows_hang:
            return False
        if failures.shows_only_errors:
            return self.bears_only_errors
        return self.failed_promptly or self.is_second_try


class Holds:
    """The holds of all checks, by their names."""

    def __init__(self, holds: Mapping[str, Hold], now: float) -> None:
        """holds: those of the previous process."""
        self.current = dict(holds)
        self._down_at = dict.fromkeys(holds, now)

    def begin(self, name: str, now: float, *, yielded_at: float, has_untested_backups: bool) -> None:
        """Begin a hold, because this host has replaced a failing master. yielded_at: when it last yielded as one."""
        has_failed_lately = now < yielded_at + MAX_HOLD + WELL_TIME
        self.current[name] = Hold(now, is_second_try=has_failed_lately or has_untested_backups)
        self._down_at[name] = now

    def follow(self, verdicts: Mapping[str, bool], now: float) -> None:
        """End the holds whose time is over, or whose check is gone. verdicts: whether each check is up."""
        for name, hold in list(self.current.items()):
            if not verdicts.get(name):
                self._down_at[name] = now
            ends_at = min(self._down_at[name] + WELL_TIME, hold.taken_at + MAX_HOLD)
            if name not in verdicts or now >= ends_at:
                del self.current[name]

    def note_failures(self, name: str, of_conditions: Sequence[Failures]) -> None:
        """Set `failed_promptly` in the hold of a check if one of its conditions has begun to fail with the takeover."""
        hold = self.current[name]
        for failures in of_conditions:
            if failures.spell >= _MIN_FAILURES and failures.spell_since <= hold.taken_at + ONSET_TIME:
                self.current[name] = hold._replace(failed_promptly=True)


def parse_holds(value: Any) -> dict[str, Hold]:
    """Read `Holds.current` from its JSON. Raises ValueError or TypeError if that has another form."""
    return {
        name: Hold(float(taken_at), bool(is_second), bool(is_prompt))
        for name, (taken_at, is_second, is_prompt) in value.items()
    }
