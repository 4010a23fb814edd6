# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a director with clients stops, the others fetch its connections: before it yields, and again afterwards.

Each step waits for their answer, because a busy director can need longer than the skew time to set its packet filter.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers.takeover import STOP_FETCH_TIMEOUT, STOP_TIMEOUT
from . import wire

if TYPE_CHECKING:
    from .directors import Directors

log = logging.getLogger("peers")


def hand_over(directors: Directors, send: messages.Send, is_released: Callable[[], bool]) -> None:
    """Keep the link while the clients move. is_released: whether the VRRP process has ended its work."""
    if not directors.can_hand_over():
        return
    _request_fetch(directors, 1, is_released)
    send(messages.MayYield())
    directors.sharing.give_clients_away()

    def has_yielded() -> bool:
        return is_released() or not (directors.can_hand_over() or directors.sharing.is_proposing)

    # Shared clients that nobody has wanted move when this process ends.
    if directors.loop.run_until(has_yielded, STOP_TIMEOUT) or directors.sharing.addresses:
        _request_fetch(directors, 2, is_released)


def _request_fetch(directors: Directors, number: int, is_released: Callable[[], bool]) -> None:
    """Wait until each director has fetched, or has closed its connection."""
    find_stream = directors.host.streams.find_stream
    names = directors.cluster.find_answering(directors.loop.now())
    asked = {name: stream for name in names if (stream := find_stream(name)) is not None}
    for stream in asked.values():
        stream.send(wire.encode(wire.AskFetch(number)))

    def find_pending() -> list[str]:
        return [name for name in asked if find_stream(name) is asked[name] and (name, number) not in directors.fetches]

    if not directors.loop.run_until(lambda: is_released() or not find_pending(), STOP_FETCH_TIMEOUT):
        log.warning("the stop proceeds, although %s did not confirm the newest connections", ", ".join(find_pending()))


def relay_last_adverts(directors: Directors, send: messages.Send, is_released: Callable[[], bool]) -> None:
    """Keep the link until the backup has taken over, if it would otherwise miss that the master is leaving."""
    if directors.is_needed_for_adverts():
        send(messages.MayYield())
        directors.loop.run_until(lambda: is_released() or not directors.is_needed_for_adverts(), STOP_TIMEOUT)
