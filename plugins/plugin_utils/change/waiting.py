# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the wait for the clients of removed servers, and says what has become of them; pure.

The agent drains such a server by itself (`drain_timeout`). The wait comes after the comparison and the reverts, so it
delays neither, and before the real servers lose their old settings.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import is_same_revision
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import removal
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import WaitRequest

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import RemovedServer
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Director
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import Requests


def plan_wait(change: Change) -> Requests:
    """Ask the agents that have removed a server, or all if a server is to lose settings.

    The latter covers an earlier play that was interrupted while it waited.
    """
    if change.is_check_mode:
        return {}
    loses_settings = bool(removal.plan_requests(change))
    return {
        host: WaitRequest(renews_firewall=is_same_revision(director.latest.revision, director.revision))
        for host, director in change.directors.items()
        if director.latest and director.latest.engine == "agent" and (loses_settings or _find_drain_time(director))
    }


def _find_drain_time(director: Director) -> float:
    return max((outcome.drain_time for outcome in director.outcomes.values()), default=0.0)


def announce_wait(host: str, servers: Iterable[RemovedServer]) -> list[str]:
    """Say what the play is about to wait for, because it then prints nothing for minutes."""
    return [
        f"{host}: {_describe_clients(server)}; waiting for at most {server['seconds_left']:.0f} s"
        for server in servers
        if not server["cut_by"] and (server["connections"] or server["sessions"])
    ]


def list_notes(change: Change) -> list[str]:
    """Say which clients were cut off, or in check mode how long the play may wait."""
    if change.is_check_mode:
        seconds = max(map(_find_drain_time, change.directors.values()), default=0.0)
        return [f"the play would wait up to {seconds:g} s for the clients of removed servers"] if seconds else []
    notes = []
    for host, director in change.directors.items():
        outcome = director.outcomes.get(Stage.WAIT)
        if outcome is None:
            continue
        if outcome.error:
            notes.append(f"{host}: it is not known whether the clients of removed servers finished: {outcome.error}")
        notes += [f"{host}: {_describe_clients(server)}" for server in outcome.removed]
    return notes


def _describe_clients(server: RemovedServer) -> str:
    counts = ((server["connections"], "connection"), (server["sessions"], "sticky client"))
    clients = " and ".join(format_count(count, noun) for count, noun in counts if count)
    name = f"the removed server {ServerKey.parse(server['name']).endpoint} of {server['service']}"
    if server["cut_by"] == "failure":
        return f"cut {clients} of {name}, because it fails its check"
    if server["cut_by"]:
        return f"cut {clients} of {name}, because its drain_timeout had passed"
    return f"{name} still has {clients or 'clients'}"
