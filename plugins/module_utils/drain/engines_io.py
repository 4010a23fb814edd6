# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries drains from one engine to the other, which would else give clients to a server under maintenance.

The agent has them in its ledger. With keepalived they are the weight 0 in the kernel's table, and records_io.py.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from ..paths import AGENT_STATE
from . import ledger_io, plan, records_io
from .commands import plan_changes
from .last_server import is_covered
from .ledger import ALL_PORTS, DRAIN, Key, Period

if TYPE_CHECKING:
    from ..host.ipvs_table import Row

ALPHA_WAIT = 10.0
"""Seconds in which keepalived may put a drained server into its table, as with `alpha` after its first check."""
FILL_TIME = 1.0
"""Seconds in which the server's other services follow its first."""
POLL_INTERVAL = 0.1


def list_drains(engine: str | None, rows: Sequence[Row]) -> list[Key]:
    """Return the drains that hold under the engine that runs. rows: the kernel's table."""
    if engine == "agent":
        return _omit_deferred([key for key in ledger_io.read(AGENT_STATE).settings if key.kind == DRAIN], rows)
    ended = {plan.place(row) for row in rows if row.weight}
    keys = {_identify(plan.split(name)[1]) for name in records_io.weights() if name not in ended}
    serving = {_identify(row.destination).whole for row in rows if row.weight}
    return sorted({key if key.whole in serving else key.whole for key in keys})


def _omit_deferred(drains: Sequence[Key], rows: Sequence[Row]) -> list[Key]:
    """keepalived starts with its dead servers in the table, so that would not show which is the last working one."""
    serving = {_identify(row.destination) for row in rows if row.weight}
    idle = {_identify(row.destination) for row in rows} - serving
    keys = []
    for drain in drains:
        if any(is_covered(server, [drain]) for server in serving):
            keys += sorted(server for server in idle if server.port and is_covered(server, [drain]))
        else:
            keys.append(drain)
    return keys


def give_to_agent(drains: Sequence[Key]) -> None:
    """Store drains for the agent's start. Raises OSError."""
    store = ledger_io.Store(AGENT_STATE)
    stored = store.read()
    new = [key for key in drains if not is_covered(key, stored.ledger.settings)]
    if new:
        store.write(stored.record_commands(dict.fromkeys(new, Period(time.time()))))


def give_to_keepalived(
    drains: Sequence[Key], read_rows: Callable[[], list[Row]], run: Callable[[Sequence[str]], tuple[int, str, str]]
) -> None:
    """Drain servers in the table of a keepalived that has just started, but never the last. Raises OSError."""
    waiting, deadline = set(drains), time.monotonic() + ALPHA_WAIT
    while drains and time.monotonic() < deadline:
        for key in drains:
            rows = read_rows()
            matching = plan.matching_rows(rows, plan.Target((key.address,), key.port or None))
            planned = plan.drain(rows, matching, records_io.weights(), floor=1)
            if planned.changes:
                waiting.discard(key)
                records_io.remember_weights(planned.record)
            for row, weight in planned.changes:
                status, _output, error = run(["ipvsadm", *plan.command(row, weight)])
                if status:
                    raise OSError(f"keepalived cannot continue the drain of {key.server}: {error.strip()}")
        if not waiting:
            deadline = min(deadline, time.monotonic() + FILL_TIME)
        time.sleep(POLL_INTERVAL)


def end_stored_drains(target: plan.Target, rows: Sequence[Row]) -> None:
    """End under keepalived what an agent has left, or the next agent would drain it again. Raises OSError."""
    store = ledger_io.Store(AGENT_STATE)
    for address in target.servers:
        stored, key = store.read(), Key(DRAIN, address, target.port or ALL_PORTS)
        settings = stored.ledger.settings
        if any(each.whole == key.whole for each in settings):
            ports = {_identify(row.destination).port for row in plan.matching_rows(rows, plan.Target((address,)))}
            store.write(stored.record_commands(plan_changes(settings, key, None, {*ports, key.port} - {ALL_PORTS})))


def _identify(destination: str) -> Key:
    address, _colon, port = destination.rpartition(":")
    return Key(DRAIN, address.strip("[]"), int(port))
