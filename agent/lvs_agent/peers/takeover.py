# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which packet filters (takeover_filter.py) protect connections that this director does not know yet. Pure.

A switch is planned, so its filter is set just before it. A failover and the end of a partition are not: the clients
arrive before nft could set anything. So the partition filter is set as soon as another master is possible, and on
every backup.
"""

from __future__ import annotations

import enum
from collections.abc import Mapping

REFETCH_DELAYS = (0.0, 0.05, 0.15, 0.4, 1.0, 2.0)
"""Seconds after a switch at which to request connections that began on the other director in the meantime."""
SWITCH_DURATION = REFETCH_DELAYS[-1] + 1.0
MAX_SWITCH_DURATION = 20.0
"""The most seconds that the filter waits for the answer to the last of these requests."""
RENEWAL_INTERVAL = 4.0
"""Seconds after which it is renewed meanwhile. On a busy host nft needs seconds of the rest of its lifetime."""
STANDBY_FETCH_TIMEOUT = 5.0
"""The most seconds that a standby waits for the others to set their filters and fetch the connections."""
STOP_TIMEOUT = 2.0
"""The most seconds that a stopping master waits for another one to take over."""
STOP_FETCH_TIMEOUT = 2.5
"""The most seconds that it waits, before and after that, for the others to fetch its connections."""
MAX_HANDOVER_DURATION = STOP_TIMEOUT + 2 * STOP_FETCH_TIMEOUT


class State(enum.Enum):
    """The filters that are set."""

    UNKNOWN = "an earlier process may have left the partition filter"
    OPEN = "none, or the partition filter with its brief delay"
    ISOLATED = "the partition filter"
    SWITCHING = "the switch's"
    BOTH = "the partition filter until the switch has settled, and maybe the switch's too"


class Event(enum.Enum):
    """ISOLATED and LINKED are results of a periodic check."""

    SWITCH = "clients of another director come here"
    HEALED = "they may come, because a partition has ended"
    SETTLED = "SWITCH_DURATION has passed since the last of these, and no answer is awaited"
    ISOLATED = "another director may have connections to an address that this one has, or may get at any moment"
    LINKED = "that is not so"


class Effect(enum.Enum):
    """What the peers process has to do."""

    SET_FILTER = "set the switch's filter, or renew it"
    REMOVE_FILTER = "remove it"
    SET_PARTITION_FILTER = "set the partition filter"
    REMOVE_PARTITION_FILTER = "remove the partition filter, or leave it with its brief delay"


TABLE: Mapping[tuple[State, Event], tuple[State, Effect | None]] = {
    (State.UNKNOWN, Event.SWITCH): (State.BOTH, Effect.SET_FILTER),
    (State.UNKNOWN, Event.HEALED): (State.BOTH, Effect.SET_FILTER),
    (State.UNKNOWN, Event.SETTLED): (State.UNKNOWN, None),
    (State.UNKNOWN, Event.ISOLATED): (State.ISOLATED, Effect.SET_PARTITION_FILTER),
    (State.UNKNOWN, Event.LINKED): (State.OPEN, Effect.REMOVE_PARTITION_FILTER),
    (State.OPEN, Event.SWITCH): (State.SWITCHING, Effect.SET_FILTER),
    (State.OPEN, Event.HEALED): (State.SWITCHING, Effect.SET_FILTER),
    (State.OPEN, Event.SETTLED): (State.OPEN, None),
    (State.OPEN, Event.ISOLATED): (State.ISOLATED, Effect.SET_PARTITION_FILTER),
    (State.OPEN, Event.LINKED): (State.OPEN, None),
    (State.ISOLATED, Event.SWITCH): (State.BOTH, Effect.SET_FILTER),
    (State.ISOLATED, Event.HEALED): (State.BOTH, None),
    (State.ISOLATED, Event.SETTLED): (State.ISOLATED, None),
    (State.ISOLATED, Event.ISOLATED): (State.ISOLATED, None),
    (State.ISOLATED, Event.LINKED): (State.OPEN, Effect.REMOVE_PARTITION_FILTER),
    (State.SWITCHING, Event.SWITCH): (State.SWITCHING, Effect.SET_FILTER),
    (State.SWITCHING, Event.HEALED): (State.SWITCHING, None),
    (State.SWITCHING, Event.SETTLED): (State.OPEN, Effect.REMOVE_FILTER),
    (State.SWITCHING, Event.ISOLATED): (State.BOTH, Effect.SET_PARTITION_FILTER),
    (State.SWITCHING, Event.LINKED): (State.SWITCHING, None),
    (State.BOTH, Event.SWITCH): (State.BOTH, Effect.SET_FILTER),
    (State.BOTH, Event.HEALED): (State.BOTH, None),
    (State.BOTH, Event.SETTLED): (State.ISOLATED, Effect.REMOVE_FILTER),
    (State.BOTH, Event.ISOLATED): (State.BOTH, None),
    (State.BOTH, Event.LINKED): (State.BOTH, None),
}
