# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends announcements with the pauses that vrrp_garp_interval, vrrp_gna_interval and garp_group set for an interface.

Without pauses all are sent at once. With them the first is sent at once and the others are queued, in one queue for all
interfaces of a garp_group. Queued announcements of an address that was removed are dropped.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable, Optional

if TYPE_CHECKING:
    from ..loop import Loop
    from .socket_io import Announcer, Frames

OnSent = Callable[[int, Optional[int]], None]
"""(number of frames, errno or None if they were sent)."""


@dataclass(frozen=True)
class Pace:
    """Seconds to wait after a gratuitous ARP and a neighbour advertisement. Interfaces of one `lane` share a queue."""

    lane: str
    garp: float
    gna: float

    def after(self, frame: bytes) -> float:
        """Seconds to wait after this frame."""
        return self.gna if frame[12:14] == b"\x86\xdd" else self.garp


@dataclass
class _Lane:
    free_at: float = 0.0
    waiting: deque[tuple[str, str, int, bytes, float, OnSent]] = field(default_factory=deque)


class Pacer:
    """Queues frames for `announcer`, which sends them."""

    def __init__(self, loop: Loop, announcer: Announcer) -> None:
        self.announcer = announcer
        self._loop = loop
        self._paces: Mapping[str, Pace] = {}
        self._lanes: dict[str, _Lane] = {}

    def configure(self, paces: Mapping[str, Pace]) -> None:
        """Set the pauses by interface; frames already queued keep theirs."""
        self._paces = paces

    def send(self, owner: str, interface: str, index: int, frames: Frames, on_sent: OnSent) -> None:
        """Send or queue frames of the virtual router `owner` on one interface."""
        pace = self._paces.get(interface)
        if pace is None:
            on_sent(len(frames), self.announcer.send(interface, index, frames))
            return
        lane = self._lanes.setdefault(pace.lane, _Lane())
        lane.waiting.extend((owner, interface, index, frame, pace.after(frame), on_sent) for frame in frames.frames)
        self._serve(pace.lane, self._loop.now())

    def forget(self, owner: str, frames: AbstractSet[bytes]) -> None:
        """Drop these frames of `owner` from the queues: their addresses were removed."""
        for lane in self._lanes.values():
            lane.waiting = deque(each for each in lane.waiting if each[0] != owner or each[3] not in frames)

    def _serve(self, name: str, now: float) -> None:
        lane = self._lanes[name]
        while lane.waiting and now >= lane.free_at:
            _owner, interface, index, frame, pause, on_sent = lane.waiting.popleft()
            on_sent(1, self.announcer.send(interface, index, (frame,)))
            lane.free_at = now + pause
        if lane.waiting:
            self._loop.wake(("pace", name), lane.free_at, lambda late: self._serve(name, late))
