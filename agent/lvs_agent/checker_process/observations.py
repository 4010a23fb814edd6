# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has been seen of the servers besides their verdicts, and the rules that make circumstances of it. Pure.

Stalls (pool/stalls.py). With mh, a stalled server is limited to one connection, so that the fallback chooses another.
Unlike a weight of 0, that moves no persistent client, and no other program takes it for a failure. With any scheduler,
the same holds for a server that is up only because of bad_response_grace.

Doubts. If all servers fall silent together, their verdicts wait. After a short partition this director then still
hashes as the others do. After a longer one, it can yield before it resets connections that another could continue.

Errors (pool/errors.py). A server that goes on giving errors leaves the table, and its clients are reset.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason

from ..checks.protocols.track_file import FileCheck
from ..checks.scheduler import is_in_grace
from ..plan.services import avoids_limited_servers, hashes_idle_servers
from ..pool.decision import Circumstances, Decisions
from ..pool.errors import Errors
from ..pool.stalls import Progress, Stalls, find_stalls
from .records import list_checks

if TYPE_CHECKING:
    from ..checks.task import Task
    from ..ipvs.table import ServiceKey
    from ..plan.checks import Service
    from ..pool.state import Server

DOUBT_TIME = 3.0
"""Seconds for which verdicts wait, and for which the silence of all servers casts doubt on a failure."""
_DRAINS = frozenset((ServerReason.DRAINED, ServerReason.LOAD_DRAIN))


class CheckedServer(NamedTuple):
    """One server with its running checks. The rules know nothing else of them."""

    name: str
    tasks: list[Task[Any]]

    def list_progress(self) -> list[Progress]:
        """Return the progress of each check that has a result and counts as passed."""
        return [
            Progress(task.started, task.last.at - task.last.duration, task.last.duration, task.last.outcome.ok)
            for task in self.tasks
            if task.state.up and task.last is not None
        ]

    def is_in_grace(self) -> bool:
        """Return whether a check counts as passed only because of bad_response_grace."""
        return any(is_in_grace(task.schedule, task.state) for task in self.tasks)

    def is_down(self) -> bool:
        """Return whether a check counts as failed."""
        return not all(task.state.up for task in self.tasks)

    def gives_errors(self) -> bool:
        """Return whether a check that counts as failed has last got an error from the server."""
        return any(not task.state.up and _has_got_error(task) for task in self.tasks)

    def has_just_passed(self) -> bool:
        """Return whether no last attempt has failed. An overloaded server is up only while its retries last."""
        return all(task.last is None or task.last.outcome.ok for task in self.tasks)


def read_servers(servers: Iterable[Server], tasks: Mapping[Any, Task[Any]]) -> Iterator[CheckedServer]:
    """Join each of these servers with its checks."""
    return (CheckedServer(str(server.key), [tasks[key] for key in list_checks(server)]) for server in servers)


class Observations:
    """The results of watches.py and sticky_drains.py. The table writer only reads them."""

    def __init__(self) -> None:
        self.broken_paths: Mapping[ServiceKey, frozenset[str]] = {}
        """By kernel service: the servers that clients cannot connect to (path_watch.py)."""
        self.errors: Mapping[str, Errors] = {}
        """By virtual server, as are the following."""
        self.avoided: dict[str, frozenset[str]] = {}
        """The servers that get no new clients for the moment."""
        self._stalls: dict[str, Stalls] = {}
        self._doubted_until: dict[str, float] = {}
        self.sticky: Collection[Hashable] = ()
        """As (virtual server, name), the drained servers that need a weight for their clients."""

    def make_circumstances(self, service: Service) -> Circumstances:
        """Return the observations of a virtual server for pool/decision.py, without the broken paths."""
        avoided = self.avoided.get(service.name, frozenset())
        sticky = [name for name in service.real_servers if (service.name, name) in self.sticky] if self.sticky else ()
        return Circumstances(
            sticky=sticky,
            stalled=avoided,
            giving_errors=self.errors.get(service.name, Errors()).overdue,
            has_errors=not hashes_idle_servers(service.block),  # only for a hash do late servers count as stalled
            with_threshold={name for name, server in service.destinations.items() if server.upper} if avoided else (),
        )

    def keep_stalls(self, names: Collection[str]) -> None:
        """Forget the stalls of all virtual servers but these."""
        self._stalls = {name: self._stalls.get(name, Stalls()) for name in names}

    def follow_stalls(self, name: str, servers: Iterable[CheckedServer], now: float) -> None:
        """Update the stalls of a virtual server by the progress of its checks."""
        progress = {server.name: server.list_progress() for server in servers}
        passing = {server: checks for server, checks in progress.items() if checks}
        self._stalls[name] = find_stalls(self._stalls[name], passing, now)

    def find_avoided(self, service: Service, servers: Iterable[CheckedServer]) -> frozenset[str]:
        """Return the servers that should get no new clients.

        Only a hash needs help with a silent server. But wlc even prefers a server that ends each request with an error.
        """
        avoided = self._stalls[service.name].stalled if hashes_idle_servers(service.block) else frozenset()
        if service.block.bad_response_grace and avoids_limited_servers(service.block):
            avoided |= {server.name for server in servers if server.is_in_grace()}
        return avoided

    def note_failure(self, name: str, now: float) -> None:
        """Let the verdicts of a virtual server wait if one of its servers has failed just after all were silent."""
        were_all_silent = now < self._stalls.get(name, Stalls()).all_silent_at + DOUBT_TIME
        if were_all_silent and name not in self.list_doubts(now):
            self._doubted_until[name] = now + DOUBT_TIME

    def may_be_cut_off(self, name: str, now: float) -> bool:
        """Return whether this director may have lost its network, because these verdicts have just had to wait."""
        return name in self._doubted_until and now < self._doubted_until[name] + DOUBT_TIME

    def list_doubts(self, now: float) -> dict[str, float]:
        """Return the virtual servers whose verdicts wait, and until when."""
        return {name: until for name, until in self._doubted_until.items() if now < until}


def is_hurt_by_false_alarms(service: Service) -> bool:
    """Return whether a false alarm would move or reset clients of this service."""
    block = service.block
    return bool(block.sloppy_tcp or block.reset_connections or block.redispatch or block.bad_response_grace)


def may_be_reset(name: str, decisions: Decisions) -> bool:
    """Return whether a server is out, and not by a drain: a graceful stop makes its health page fail too."""
    return name in decisions and not decisions[name].weight and _DRAINS.isdisjoint(decisions[name].reasons)


def _has_got_error(task: Task[Any]) -> bool:
    """Return whether the last attempt got an error. A load agent that takes its server out gives none."""
    if task.last is None or isinstance(task.check, FileCheck):
        return False
    outcome = task.last.outcome
    is_error = outcome.kind in (FailureKind.BAD_RESPONSE, FailureKind.REPLICA)
    is_from_load_agent = outcome.answer is not None
    return is_error and not outcome.ok and not is_from_load_agent
