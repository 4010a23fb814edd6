# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs BFD sessions, whose states virtual routers (track_bfd) and real servers (BFD_CHECK) use."""

from __future__ import annotations

import functools
import logging
import random
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from ..bfd import session
from ..bfd.packet import decode
from ..bfd.socket_io import Receiver, Sender

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.bfd import BfdPeer

log = logging.getLogger("lvs-agent")

PRESUMED_UP_TIME = 5.0
"""Seconds for which a session counts as up after a restart of its process, until it is established again."""
_RETRY_INTERVAL = 1.0
"""Seconds until a port in use is tried again."""
_MAX_PACKETS = 64
_READ = 0x001  # EPOLLIN
Key = tuple[bool, bool]
"""The key of a receiving socket: (IPv6, multihop)."""
OnState = Callable[[str, int], None]
"""(name of the bfd_instance, 1 or 0)."""


@dataclass
class _Session:
    plan: BfdPeer
    sender: Sender
    session: session.Session
    presumed_until: float | None

    @property
    def key(self) -> Key:
        return ":" in self.plan.neighbour, self.plan.multihop


class BfdSessions:
    """All BFD sessions. `on_state` gets every state, including presumed ones; `settled` gets only certain ones
    (`states`).
    """

    def __init__(self, loop: Loop, on_state: OnState, settled: Callable[[Mapping[str, int]], None]) -> None:
        self.states: dict[str, int] = {}
        self._loop, self._on_state, self._settled = loop, on_state, settled
        self._bfd_states: dict[str, _Session] = {}
        self._receivers: dict[Key, Receiver] = {}
        self._random = random.Random()  # noqa: S311 - discriminators and jitter, RFC 5880 6.8.1 and 6.8.7

    def configure(
        self, plans: Mapping[str, BfdPeer], *, presumed: bool, known: Mapping[str, int | None] | None = None
    ) -> None:
        """Run these sessions from now on; unchanged ones continue. One that is `known` as down is not presumed up."""
        for name in [name for name, each in self._bfd_states.items() if plans.get(name) != each.plan]:
            self._end(name)
        for name, plan in plans.items():
            if name not in self._bfd_states:
                self._begin(name, plan, presumed=presumed and bool((known or {}).get(name, 1)))
        keys = {each.key for each in self._bfd_states.values()}
        for key in [key for key in self._receivers if key not in keys]:
            self._loop.forget(self._receivers[key].fileno())
            self._receivers.pop(key).close()
        for key in sorted(keys - self._receivers.keys()):
            self._listen(key)

    def _listen(self, key: Key, logged: str = "") -> None:
        """Open a receiving socket; retry while the port is in use, for example by the previous process."""
        if key in self._receivers or all(each.key != key for each in self._bfd_states.values()):
            return
        try:
            receiver = self._receivers[key] = Receiver(is_ipv6=key[0], multihop=key[1])
        except OSError as error:
            reason = error.strerror or str(error)
            if reason != logged:
                log.error("no BFD socket: %s", reason)
            self._loop.wake(
                ("bfd receiver", key), self._loop.now() + _RETRY_INTERVAL, lambda _now: self._listen(key, reason)
            )
        else:
            self._loop.watch(receiver.fileno(), _READ, functools.partial(self._receive, key))

    def _begin(self, name: str, plan: BfdPeer, *, presumed: bool) -> None:
        now = self._loop.now()
        try:
            sender = Sender(plan.neighbour, plan.source, plan.sent_ttl, multihop=plan.multihop)
        except OSError as error:
            log.error("bfd %s: %s", name, error.strerror)
            self._on_state(name, 0)
            return
        first = session.initial_session(plan.config, self._random.randrange(1, 1 << 32), now)
        self._bfd_states[name] = _Session(plan, sender, first, now + PRESUMED_UP_TIME if presumed else None)
        self._publish(name)
        self._wake(name)

    def _end(self, name: str) -> None:
        self._loop.cancel(("bfd", name))
        neighbour = self._bfd_states.pop(name)
        self.states.pop(name, None)
        neighbour.sender.send(session.admin_down_packet(neighbour.session).encode())
        neighbour.sender.close()

    def close(self) -> None:
        """End all sessions administratively, so that the neighbours see no failure."""
        for name in list(self._bfd_states):
            self._end(name)

    def status(self) -> dict[str, str]:
        """JSON-able: the state of each session."""
        return {name: each.session.state.name for name, each in self._bfd_states.items()}

    def _receive(self, key: Key, _events: int) -> None:
        for source, ttl, data in self._receivers[key].receive(_MAX_PACKETS):
            packet = decode(data)
            if packet is None:
                continue
            for name, neighbour in self._bfd_states.items():
                near = ttl >= neighbour.plan.min_ttl
                if source == neighbour.plan.neighbour and neighbour.key == key and near:
                    self._step(name, session.on_packet(neighbour.session, packet, self._loop.now()))

    def _due(self, name: str) -> None:
        if name in self._bfd_states:
            now, jitter = self._loop.now(), self._random.random()
            self._step(name, session.on_timer(self._bfd_states[name].session, now, jitter))

    def _step(self, name: str, step: session.Step) -> None:
        neighbour = self._bfd_states[name]
        before, (neighbour.session, packets) = neighbour.session, step
        for packet in packets:
            neighbour.sender.send(packet.encode())
        if neighbour.session.state is not before.state:
            log.info("bfd %s: %s -> %s", name, before.state.name, neighbour.session.state.name)
        if neighbour.session.up:
            neighbour.presumed_until = None
        self._publish(name)
        self._wake(name)

    def _publish(self, name: str) -> None:
        neighbour = self._bfd_states[name]
        until = neighbour.presumed_until
        if neighbour.session.excused:  # an administrative end is no failure
            return
        up = neighbour.session.up
        presumed = until is not None and self._loop.now() < until
        self._on_state(name, int(up or presumed))
        if not presumed and self.states.get(name) != up:
            self.states[name] = int(up)
            self._settled(self.states)

    def _wake(self, name: str) -> None:
        neighbour = self._bfd_states[name]
        moments = [at for at in (session.wake_at(neighbour.session), neighbour.presumed_until) if at is not None]
        ahead = [at for at in moments if at != neighbour.presumed_until or at > self._loop.now()]
        self._loop.wake(("bfd", name), min(ahead, default=None), lambda _now: self._due(name))
