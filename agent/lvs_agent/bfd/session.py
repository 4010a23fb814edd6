# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state machine of a BFD session (RFC 5880 section 6.8), asynchronous mode without echo and demand. Pure.

`on_packet` and `on_timer` give the next session and the packets to send, in order. Times are seconds of any monotonic
clock.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from .packet import Control, State

NOTHING, EXPIRED, NEIGHBOUR_DOWN, ADMINISTRATIVE = 0, 1, 3, 7  # diagnostics, RFC 5880 4.1
_MICROSECONDS = 1_000_000


@dataclass(frozen=True)
class Config:
    """The settings of a session, in seconds. `idle_tx`: the interval while it is not up (6.8.3: at least a second).
    `passive`: send nothing before the neighbour does.
    """

    min_tx: float = 0.01
    min_rx: float = 0.01
    idle_tx: float = 1.0
    multiplier: int = 5
    passive: bool = False


@dataclass(frozen=True)
class Session:
    """`remote_*` are from the neighbour's last packet, in seconds. `detect_at`:
    without a packet by then the session goes down. `polling`: our interval has changed and is not confirmed yet.
    `excused`: the neighbour ended the session administratively (RFC 5882 3.2), and has neither returned nor failed
    since.
    """

    config: Config
    my_discriminator: int
    state: State = State.DOWN
    diagnostic: int = NOTHING
    your_discriminator: int = 0
    remote_min_rx: float = 1 / _MICROSECONDS  # 6.8.1
    remote_min_tx: float = 0.0
    remote_multiplier: int = 0
    polling: bool = False
    excused: bool = False
    send_at: float | None = None
    detect_at: float | None = None

    @property
    def up(self) -> bool:
        """Whether the session is up."""
        return self.state is State.UP

    @property
    def desired_tx(self) -> float:
        """bfd.DesiredMinTxInterval."""
        return self.config.min_tx if self.up else max(1.0, self.config.idle_tx)

    @property
    def interval(self) -> float:
        """The interval between our packets, before jitter (6.8.2)."""
        return max(self.desired_tx, self.remote_min_rx)


Step = tuple[Session, tuple[Control, ...]]


def initial_session(config: Config, my_discriminator: int, now: float) -> Session:
    """A new session in state DOWN; unless it is passive it sends at once."""
    return Session(config, my_discriminator, send_at=None if config.passive else now)


def wake_at(session: Session) -> float | None:
    """When to call `on_timer` next."""
    return min((at for at in (session.send_at, session.detect_at) if at is not None), default=None)


def on_timer(session: Session, now: float, jitter: float) -> Step:
    """Handle the timers. `jitter`: a new random number from 0 to 1 for each call (6.8.7)."""
    if session.detect_at is not None and now >= session.detect_at:
        # 6.8.4; the neighbour's data is reset (6.8.1)
        lost = session.state in (State.INIT, State.UP)
        session = replace(
            session,
            state=State.DOWN if lost else session.state,
            diagnostic=EXPIRED if lost else session.diagnostic,
            your_discriminator=0,
            remote_min_rx=1 / _MICROSECONDS,
            polling=False,
            excused=session.excused and not lost,
            detect_at=None,
            send_at=now if lost else session.send_at,
        )
    if session.send_at is None or now < session.send_at:
        return session, ()
    packet = _packet(session)
    # 6.8.7: 75 to 100 % of the interval, with a multiplier of 1 at most 90 %
    max_fraction = 0.9 if session.config.multiplier == 1 else 1.0
    following = now + session.interval * (0.75 + (max_fraction - 0.75) * jitter)
    quiet = not session.remote_min_rx or (session.config.passive and not session.your_discriminator)  # 6.8.7
    return replace(session, send_at=None if quiet else following), (packet,)


def on_packet(session: Session, packet: Control, now: float) -> Step:
    """Handle a packet from the neighbour for this session (6.8.6)."""
    if packet.your_discriminator and packet.your_discriminator != session.my_discriminator:
        return session, ()
    before = session
    session = replace(
        session,
        your_discriminator=packet.my_discriminator,
        remote_min_rx=packet.rx / _MICROSECONDS,
        remote_min_tx=packet.tx / _MICROSECONDS,
        remote_multiplier=packet.multiplier,
        polling=session.polling and not packet.final,
        excused=session.excused or packet.state is State.ADMIN_DOWN,
    )
    session = _transition(session, packet.state)
    if session.up and not before.up:
        session = replace(session, polling=True, diagnostic=NOTHING, excused=False)  # 6.8.3: the interval has changed
    wait = session.remote_multiplier * max(session.config.min_rx, session.remote_min_tx)  # 6.8.4
    changed = session.state is not before.state
    sooner = now if changed or session.send_at is None else min(session.send_at, now + session.interval)
    session = replace(session, detect_at=now + wait, send_at=sooner if session.remote_min_rx else None)
    return session, ((_packet(session, final=True),) if packet.poll else ())


def _transition(session: Session, remote: State) -> Session:
    """The state machine of 6.8.6."""
    if remote is State.ADMIN_DOWN or (session.up and remote is State.DOWN):
        if session.state is State.DOWN:
            return session
        return replace(session, state=State.DOWN, diagnostic=NEIGHBOUR_DOWN, polling=False)
    if session.state is State.DOWN and remote in (State.DOWN, State.INIT):
        return replace(session, state=State.INIT if remote is State.DOWN else State.UP)
    if session.state is State.INIT and remote in (State.INIT, State.UP):
        return replace(session, state=State.UP)
    return session


def admin_down_packet(session: Session) -> Control:
    """The packet that ends a session administratively, so that the neighbour sees no failure (6.8.16)."""
    return _packet(replace(session, state=State.ADMIN_DOWN, diagnostic=ADMINISTRATIVE, polling=False))


def _packet(session: Session, *, final: bool = False) -> Control:
    return Control(
        state=session.state,
        my_discriminator=session.my_discriminator,
        your_discriminator=session.your_discriminator,
        tx=round(session.desired_tx * _MICROSECONDS),
        rx=round(session.config.min_rx * _MICROSECONDS),
        multiplier=session.config.multiplier,
        diagnostic=session.diagnostic,
        poll=session.polling and not final,  # 6.5: never both
        final=final,
    )
