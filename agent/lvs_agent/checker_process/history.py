# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The history of each real server: since when it is up or down, how often that changed, and why it last failed. Pure.

It belongs to the server's address and port in a service, so names and other settings can change. Times are those of the
loop, which all processes of a host share. It has a Memory of its own, because earlier agents do not know its records.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from ..memory import Memory

if TYPE_CHECKING:
    from ..pool.state import State

FLAP_COUNT, FLAP_WINDOW = 3, 600.0
"""A server is flapping if it went down so many times within so many seconds."""


class FailedCheck(NamedTuple):
    """The result with which a check went down."""

    at: float
    check: str
    text: str


class ServerHistory(NamedTuple):
    """One server of one service.

    up: None while it begins as down, and no check has failed yet (alpha).
    since: when it went up or down, or was added.
    falls: the last times at which it went down without being drained.
    """

    up: bool | None
    since: float
    transitions: int = 0
    falls: tuple[float, ...] = ()
    failure: FailedCheck | None = None

    def is_flapping(self, now: float) -> bool:
        """Return whether it went down FLAP_COUNT times within the last FLAP_WINDOW."""
        return len(self.falls) == FLAP_COUNT and now - self.falls[0] < FLAP_WINDOW

    def follow(self, now: float, *, up: bool, is_drained: bool = False) -> ServerHistory:
        """Return the history with this state. The first success after `alpha` is no transition: nothing had failed."""
        if up is bool(self.up):
            return self
        if self.up is None:
            return self._replace(up=up, since=now)
        falls = self.falls if up or is_drained else (*self.falls, now)[-FLAP_COUNT:]
        return ServerHistory(up, now, self.transitions + 1, falls, self.failure)


def _parse_service(value: Any) -> dict[str, ServerHistory]:
    servers = {}
    for server, (up, since, transitions, falls, raw) in value.items():
        failure = None if raw is None else FailedCheck(float(raw[0]), str(raw[1]), str(raw[2]))
        is_up = None if up is None else bool(up)
        servers[server] = ServerHistory(is_up, float(since), int(transitions), tuple(map(float, falls)), failure)
    return servers


class History:
    """The histories of all servers, by service and server."""

    def __init__(self, memory: Memory | None = None) -> None:
        """memory: has the records of the previous process, and takes those for the next."""
        self._memory = memory or Memory()
        self.services = self._memory.recall(_parse_service)
        self._unsaved = set(self.services)

    def adopt_pools(self, states: Mapping[str, State], changed: Iterable[str], now: float) -> None:
        """Follow a start or a reload. A server keeps its history when its service gets another address or port.

        states: all pools.
        changed: those that are new or have other settings.
        """
        former: dict[str, ServerHistory] = {}
        for name in [name for name in self.services if name not in states]:
            former.update(self.services.pop(name))
            self._unsaved.discard(name)
            self._memory.forget(name)
        for name in changed:
            known = self.services.get(name, former)
            servers = self.services[name] = {}
            for key, state in states[name].server_states.items():
                before = known.get(str(key)) or ServerHistory(state.up or None, now)
                if known is former and before.up and not state.up:  # the new service waits for its first check
                    before = before._replace(up=None, since=now)
                servers[str(key)] = before.follow(now, up=state.up)
            self._unsaved.add(name)

    def record_failure(self, service: str, server: str, failure: FailedCheck, *, was_up: bool) -> None:
        """Take the result of a check that is down. One that was down before only fills a gap."""
        servers = self.services[service]
        before = servers[server]
        if was_up or before.failure is None or before.up is None:
            servers[server] = before._replace(up=bool(before.up), failure=failure)
            self._unsaved.add(service)

    def record_states(
        self, service: str, state: State, keys: Iterable[str], drained: Collection[str], now: float
    ) -> None:
        """Take the states of the servers with these keys, after their verdicts were applied."""
        servers = self.services[service]
        for key in keys:
            after = servers[key].follow(now, up=state.server_states[key].up, is_drained=key in drained)
            if after is not servers[key]:
                servers[key] = after
                self._unsaved.add(service)

    def save(self) -> None:
        """Store what has changed, for the next process."""
        for name in self._unsaved:
            self._memory.keep(name, self.services[name])
        self._unsaved.clear()
        self._memory.save()
