# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps conntrackd running for `conntrack_sync`, and lets planned moves wait for its copy.

conntrackd/copying.py decides. Nothing here changes a priority, so a conntrackd that fails costs no VIP.
"""

from __future__ import annotations

import contextlib
import logging
import math
from collections.abc import Iterator
from functools import partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.network import CONNTRACKD_PORT
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..conntrackd import copying, settings
from ..conntrackd.copying import Counters, Partner, Task
from ..conntrackd.daemon_io import Conntrackd, ConntrackdError, find_path, list_own_addresses
from ..peers.returning import is_alive
from ..system import nftables_io
from ..table_keeper import TableKeeper
from ..worker_io import Worker

if TYPE_CHECKING:
    from ..loop import Loop
    from .handover import Cluster

log = logging.getLogger("peers")

INTERVAL, SHORT_INTERVAL = 1.0, 0.1
"""Seconds between two readings of the counters: usually, and while somebody waits for their change."""
RESTART_DELAY = 5.0
"""Seconds. Monitoring gets the time to see that it has ended."""


class ConntrackSync:
    """`on_change` is called when `make_report_fields` has another result. folder: for conntrackd's files."""

    def __init__(self, loop: Loop, cluster: Cluster, folder: str, on_change: Callable[[], None]) -> None:
        self._loop, self._cluster, self._folder, self._on_change = loop, cluster, folder, on_change
        self.partner = cluster.plan.conntrack_partner
        self._worker = Worker(loop)
        self._rules = TableKeeper(loop, "conntrack_sync", partial(nftables_io.begin_change, loop), nftables_io.is_lost)
        self._daemon: Conntrackd | None = None
        self._copying = copying.start(loop.now())
        self._failure = ""
        """Why conntrackd does not run, until it responds again."""
        self._busy_since = math.inf
        self._was_master = cluster.here.master
        self._waiting: list[Callable[[], None]] = []
        self._own_addresses = self._partner_addresses = ""
        loop.wake(self, loop.now(), self._begin_start)

    def close(self) -> None:
        """End conntrackd, and remove its rules. It blocks."""
        self._loop.cancel(self)
        self._stop_daemon()
        self._worker.close()
        self._rules.close()
        nftables_io.remove(settings.NO_RULES)

    # conntrackd's life

    def _begin_start(self, _now: float) -> None:
        """Close conntrackd's port to strangers, and then start it. Otherwise anybody could write into the kernel."""
        try:
            path = find_path(self.partner)
        except OSError as error:
            self._fail(f"{self.partner} cannot be reached: {error.strerror or error}")
            return
        self._rules.keep(settings.admit_only_partner(path))
        self._rules.when_applied(partial(self._start_daemon, path))

    def _start_daemon(self, path: settings.Path) -> None:
        if self._rules.failure:
            self._fail(f"its port cannot be closed to strangers: {self._rules.failure}")
            return
        try:
            self._daemon = Conntrackd(self._loop, path, self._folder, self._read_addresses(), self._fail)
        except OSError as error:
            self._fail(str(error))
            return
        self._copying = copying.start(self._loop.now())
        self._perform(Task.DISOWN_ALL)  # at its start it regards all entries of the kernel as its own

    def _read_addresses(self) -> set[str]:
        """Refresh and return the addresses of both routers without the VIPs. What cannot be read stays as it was."""
        with contextlib.suppress(OSError):
            self._own_addresses = " ".join(list_own_addresses(self._cluster.plan.vips))
        if peer := self._cluster.peers.get(self.partner):
            self._partner_addresses = peer.state.conntrack_addresses or self._partner_addresses
        return {*self._own_addresses.split(), *self._partner_addresses.split()}

    def _stop_daemon(self) -> None:
        daemon, self._daemon, self._busy_since = self._daemon, None, math.inf
        if daemon is not None:
            daemon.close()

    def _fail(self, reason: str) -> None:
        """Stop conntrackd, note the reason, and start it again after RESTART_DELAY."""
        if reason != self._failure:
            log.warning("conntrackd does not run: %s", reason)
        self._failure = reason
        self._stop_daemon()
        self._loop.wake(self, self._loop.now() + RESTART_DELAY, self._begin_start)
        self._publish()

    # its tasks

    def update(self) -> None:
        """Follow a change of this director's role, or of the partner's report."""
        if self._was_master != self._cluster.here.master:
            self._was_master = self._cluster.here.master
            self._copying = copying.ask_for_round(self._copying, self._loop.now())
        is_idle = self._busy_since == math.inf
        if is_idle and (task := self._choose_task()):
            self._perform(task)
        self._release_waiting()

    def _choose_task(self) -> Task | None:
        return copying.choose_task(self._copying, self._read_partner(), self._loop.now(), is_master=self._was_master)

    def _perform_periodic_task(self, now: float) -> None:
        """Give conntrackd its next task, or restart it if the addresses that it must ignore have changed."""
        if self._daemon is not None and self._daemon.ignored != self._read_addresses():
            self._stop_daemon()  # it reads its file only at its start
            self._begin_start(now)
            return
        self._perform(self._choose_task() or copying.choose_periodic_task(self._copying, is_master=self._was_master))

    def _perform(self, task: Task) -> None:
        if self._daemon is None:
            return
        self._loop.cancel(self)
        self._busy_since = now = self._loop.now()
        self._copying = copying.begin(self._copying, task, self._read_partner(), now)
        self._worker.run(partial(self._daemon.perform, task), partial(self._on_result, self._daemon))

    def _on_result(self, daemon: Conntrackd, result: Counters | ConntrackdError) -> None:
        """Take the counters with which a task has ended, and plan the next task."""
        if daemon is not self._daemon:  # it has been stopped meanwhile
            return
        if isinstance(result, ConntrackdError):
            self._fail(str(result))
            return
        now, fields_before = self._loop.now(), self.make_report_fields()
        self._copying = copying.take_counters(self._copying, result, now)
        self._failure, self._busy_since = "", math.inf
        is_round_open = self._copying.served != self._copying.serving
        is_starting = not self._copying.hears_partner and not self._copying.is_deaf
        interval = SHORT_INTERVAL if is_round_open or is_starting else INTERVAL
        self._loop.wake(self, now + interval, self._perform_periodic_task)
        if self.make_report_fields() != fields_before:
            self._on_change()
        self.update()

    def _publish(self) -> None:
        self._on_change()
        self._release_waiting()

    # the partner

    def _read_partner(self) -> Partner:
        peer = self._cluster.peers.get(self.partner)
        if peer is None or not is_alive(peer, self._loop.now()):
            return Partner()
        return Partner(peer.state.master, peer.state.conntrack_request, peer.state.conntrack_served)

    def make_report_fields(self) -> tuple[int, int, str]:
        """Return `request`, `served` and the own addresses for this director's reports."""
        is_working = self._daemon is not None and self._copying.hears_partner and not self._hangs()
        request, served = (self._copying.request, self._copying.served) if is_working else (0, 0)
        return request, served, self._own_addresses

    def awaits_copy(self) -> bool:
        """Return whether this backup would break connections that it could keep by waiting."""
        can_receive = not self._cluster.here.master and not self._failure and not self._hangs()
        return can_receive and copying.awaits_copy(self._copying, self._read_partner(), self._loop.now())

    def when_copied(self, call: Callable[[], None]) -> None:
        """Ask the master for a new round, and call once it is here, or cannot be expected."""
        self._copying = copying.ask_for_round(self._copying, self._loop.now())
        self._waiting.append(call)
        self._publish()

    def _release_waiting(self) -> None:
        """Call those that wait in `when_copied`, unless the copy is still awaited."""
        if self._waiting and not self.awaits_copy():
            waiting, self._waiting = self._waiting, []
            for call in waiting:
                call()

    # the status

    def _hangs(self) -> bool:
        return self._loop.now() - self._busy_since > copying.PATIENCE

    def list_problems(self) -> Iterator[Finding]:
        """Yield why a failover would break connections."""
        if self._failure or self._hangs():
            cause = f"does not run ({self._failure})" if self._failure else "does not respond"
            yield make_finding("conntrackd-down", "", f"conntrackd {cause}, so a failover would break connections")
        elif lag := self._describe_lag():
            yield make_finding("conntrackd-behind", "", f"{lag}, so a failover would break connections")

    def _describe_lag(self) -> str:
        """Return why the copy is incomplete, or ''. A partner that is gone is a problem of the peer link."""
        now, state = self._loop.now(), self._copying
        if self.partner not in self._cluster.find_answering(now):
            return ""
        silent_since = max(state.heard_at, self._cluster.peers[self.partner].returning_at)
        if state.is_deaf and now - silent_since > copying.PATIENCE:
            return f"conntrackd gets no packet from {self.partner} on UDP port {CONNTRACKD_PORT}"
        if now - state.backlog_since > copying.PATIENCE:
            return f"the conntrackd of {self.partner} has not acknowledged {state.counters.queued} messages"
        if now - state.refused_at < 2 * copying.ROUND_INTERVAL:
            return "the kernel refuses copies, as it does when its table is full (net.netfilter.nf_conntrack_max)"
        return ""
