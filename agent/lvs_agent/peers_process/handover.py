# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gets the connections of other directors: at a return, at a switch, and after the link was interrupted.

peers/gate.py and peers/takeover.py decide; exchange.py transfers.
"""

from __future__ import annotations

import functools
import logging
import math
from collections.abc import Collection
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..ipvs.sysctls_io import schedules_any_segment
from ..peers import gate, partition_filter, returning, takeover
from ..peers.partition_filter import PartitionFilter
from ..peers.returning import Peer, PeerState
from ..table_keeper import Done, TableKeeper
from .exchange import TransferProgress

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.takeover_filter import TakeoverFilter
    from ..peers.takeover_filter_io import Rules
    from ..plan.peers import Plan
    from ..worker_io import Worker
    from .exchange import Exchange
    from .streams import Streams

log = logging.getLogger("peers")

MAX_RETURN_DURATION = 3600.0
"""Seconds after which progress does not extend a return any more."""
AUDIT_INTERVAL = 5.0
"""Seconds between two readings of the sysctls of IPVS."""


@dataclass
class Cluster:
    """What this process knows of all directors."""

    plan: Plan
    here: PeerState = field(default_factory=PeerState)
    peers: dict[str, Peer] = field(default_factory=dict)

    def find_answering(self, now: float) -> list[str]:
        """The directors that answer on the link."""
        return [name for name, peer in self.peers.items() if returning.is_alive(peer, now)]

    def find_serving(self, now: float) -> list[str]:
        """Those of them that serve clients."""
        return [name for name in self.find_answering(now) if self.peers[name].state.master]


def _make_keeper(loop: Loop, name: str, worker: Worker, rules: Rules) -> TableKeeper[TakeoverFilter | PartitionFilter]:
    def apply(_present: object, wanted: TakeoverFilter | PartitionFilter | None, done: Done) -> None:
        work = rules.remove if wanted is None else functools.partial(rules.set, wanted)
        worker.run(work, lambda worked: done("" if worked else "neither nft nor iptables works"))

    return TableKeeper(loop, name, apply, rules.is_lost)


class Handover:
    """`send` sends to the parent; `find_held_back` gives the virtual routers that stay delayed after a return."""

    def __init__(
        self,
        loop: Loop,
        cluster: Cluster,
        streams: Streams,
        exchange: Exchange,
        worker: Worker,
        make_rules: Callable[[], Rules],
        send: messages.Send,
    ) -> None:
        self._loop, self._cluster, self._streams, self._exchange, self._send = loop, cluster, streams, exchange, send
        self.find_held_back: Callable[[], tuple[str, ...]] = tuple
        self.list_other_blockers: Callable[[], tuple[str, ...]] = tuple
        self.is_comparing: Callable[[], bool] = bool
        """Whether it is still open if this director serves less than the master."""
        self.gate = gate.Gate()
        self.waits: tuple[str, ...] = ()
        self.outdated: set[str] = set()
        """The directors that may have connections which the sync daemon could not bring here."""
        self._worker, self._partition_rules = worker, make_rules()
        self._filter = _make_keeper(loop, "takeover filter", worker, make_rules())
        self._partition_filter = _make_keeper(loop, "partition filter", worker, self._partition_rules)
        self._is_permitting = False
        """Whether the permission to take over waits for the filter."""
        self._takeover = takeover.State.UNKNOWN
        self._is_sloppy = False
        self._keeps_brief_filter = False
        """Whether clients can come here before the link shows that another director has had them."""
        self._switched_at = self._renewed_at = self._extended_at = self._audited_at = -math.inf
        self._settles_at = math.inf
        """The earliest end of the present switch, once its filter is set."""
        self._awaited: dict[str, float] = {}
        """By director whose clients come here: the switch needs the answer to a request from this time or later."""
        self._stopping: dict[str, tuple[float, Callable[[], None]]] = {}
        """By director that is stopping: since when it waits for a fetch, and what tells it of the end."""

    def close(self) -> None:
        """Remove the packet filters."""
        self._filter.close()
        self._partition_filter.close()

    def find_daemon(self) -> None:
        """Update the state of this host's sync daemon."""
        self._cluster.here = replace(self._cluster.here, syncid=self._exchange.find_daemon())

    # the return

    def on_held(self) -> bool:
        """The VRRP process reports that it delays its takeover; return whether that begins a return."""
        now, cluster = self._loop.now(), self._cluster
        if self._is_permitting or self._step_gate(gate.Event.HELD) is not gate.Effect.BEGIN:
            return False
        self._exchange.restart()
        cluster.peers = {
            name: replace(peer, has_sent_connections=False, refused="", has_stalled=False)
            for name, peer in cluster.peers.items()
        }
        for name in cluster.peers.keys() - cluster.find_answering(now):
            self._streams.reconnect(name)
        return True

    def check_return(self, *, pings: bool) -> None:
        """Request what is missing, and let the VRRP process continue if nothing is. pings: as for takeover_blockers."""
        now, cluster = self._loop.now(), self._cluster
        if not self.gate.is_closed:
            return
        # with active_active, waiting would also keep this director from serving its share
        awaits_silent = cluster.plan.syncs and not cluster.plan.shared
        for name, peer in cluster.peers.items():
            if self._streams.is_deaf(name):
                cluster.peers[name] = replace(peer, refused="this director cannot connect to it")
            elif returning.needs_connections(cluster.here, peer, now):
                self._ask(name)
            elif awaits_silent and not returning.is_alive(peer, now) and self._is_stalled(name, now):
                cluster.peers[name] = replace(peer, has_stalled=True)
        waits = returning.takeover_blockers(
            cluster.here,
            cluster.peers,
            self.gate.since,
            now,
            syncs=cluster.plan.syncs,
            pings=pings,
            awaits_silent=awaits_silent,
        )
        waits += self.list_other_blockers()
        if self.is_comparing():
            waits += ("the checks of services that the master serves",)
        if waits and waits != self.waits:
            log.info("before it takes over, this director waits for %s", ", ".join(waits))
        serving = cluster.find_serving(now)
        late = [
            name for name in serving if cluster.peers[name].has_sent_connections and not self._has_last_answer(name)
        ]
        self.waits = waits or tuple(f"the newest connections of {name}" for name in late)
        effect = self._step_gate(gate.Event.BLOCKED if waits else gate.Event.NEARLY_READY if late else gate.Event.READY)
        if effect is gate.Effect.REPEAT_LAST:
            for transfer in self._exchange.transfers.values():
                transfer.last = False
        elif effect is gate.Effect.ASK_LAST:
            for name in late:
                self._ask(name, last=True)
        elif effect is gate.Effect.PERMIT:
            self._permit(serving)
        self._extend(now)

    def _is_stalled(self, name: str, now: float) -> bool:
        """Whether a silent director's host still responds. A connection to one that does not is closed by now."""
        is_overdue = now - self._cluster.peers[name].heard_at >= returning.SILENT_MASTER_TIMEOUT
        stream = self._streams.find_stream(name)  # it may be an attempt that gets no response
        is_open = self._cluster.peers[name].state.master and stream is not None and stream.proved
        return (is_overdue and is_open) or self._streams.is_stalled(name)

    def _step_gate(self, event: gate.Event) -> gate.Effect | None:
        self.gate, effect = gate.step(self.gate, event, self._loop.now())
        self._cluster.here = replace(self._cluster.here, returning=self.gate.is_closed)
        if not self.gate.is_closed:
            self.waits = ()
        return effect

    def _has_last_answer(self, name: str) -> bool:
        transfer = self._exchange.transfers.get(name, TransferProgress())
        return bool(self._cluster.peers[name].refused) or (transfer.last and not transfer.asking)

    def _extend(self, now: float) -> None:
        """Ask for more time while that helps."""
        if now - self._extended_at < 0.5:
            return
        progresses = self._exchange.is_progressing(self._extended_at) and now - self.gate.since < MAX_RETURN_DURATION
        self._extended_at, held_back = now, self.find_held_back()
        if progresses and self._cluster.plan.extends_wait:
            self._send(messages.ExtendReturn(None))
        elif held_back:
            self._send(messages.ExtendReturn(held_back))

    def _permit(self, serving: list[str]) -> None:
        """With a planned switch if another director serves, else as without the link."""
        for name in serving:
            transfer, refused = (
                self._exchange.transfers.get(name, TransferProgress()),
                self._cluster.peers[name].refused,
            )
            lacking = f", {transfer.lacking} did not arrive" if transfer.lacking else ""
            log.info(
                "%d connections of %s are here%s%s", transfer.connections, name, lacking, refused and f"; {refused}"
            )
        if serving:
            self._switch(serving)
            self._is_permitting = True
            self._filter.when_applied(functools.partial(self._send_permission, switch=True))
        else:
            self._send_permission(switch=False)

    def _send_permission(self, *, switch: bool) -> None:
        self._is_permitting = False
        self._send(messages.Returned(switch=switch, held_back=self.find_held_back()))

    # switches and partitions

    def fetch(self, names: Collection[str], on_protected: Callable[[], None] = lambda: None) -> None:
        """Clients of these directors come here: get their newest connections, and protect them meanwhile."""
        if names and self._cluster.plan.syncs:
            self.find_daemon()
            self._switch(names)
        self._filter.when_applied(on_protected)

    def fetch_from_stopping(self, name: str, on_fetched: Callable[[], None]) -> None:
        """Call `on_fetched` when the filter is set and the connections that this director has now are here."""

        def on_protected() -> None:
            if self._cluster.plan.syncs and self._cluster.here.syncid >= 0:
                self._stopping[name] = (self._loop.now(), on_fetched)
                self._ask(name)
            else:
                on_fetched()

        self.fetch([name], on_protected)

    def _switch(self, names: Collection[str], event: takeover.Event = takeover.Event.SWITCH) -> None:
        if self._loop.now() - self._switched_at > takeover.REFETCH_DELAYS[-1]:
            self._step_takeover(event)
            self._switched_at = self._settles_at = math.inf
            self._filter.when_applied(self._on_switched)
        self._refetch(names)  # a failover does not wait for the filter
        self._filter.when_applied(functools.partial(self._refetch, names))

    def _on_switched(self) -> None:
        self._switched_at = self._loop.now()
        self._settle_later()

    def _settle_later(self) -> None:
        self._settles_at = self._loop.now() + takeover.SWITCH_DURATION
        self._loop.wake("settled", self._settles_at, self._check_switch)

    def _check_switch(self, now: float) -> None:
        """Repeat a last request that another one has kept from beginning, and keep the filter until it is answered."""
        answering = self._cluster.find_answering(now) if self._awaited and self._cluster.here.syncid >= 0 else []
        self._awaited = {name: since for name, since in self._awaited.items() if name in answering}
        for name, since in self._awaited.items():
            if now >= since:
                self._ask(name, whole=True)
        if now >= self._settles_at and all(now > at + takeover.MAX_SWITCH_DURATION for at in self._awaited.values()):
            self._settles_at = math.inf
            self._step_takeover(takeover.Event.SETTLED)
        elif self._settles_at < math.inf and now >= self._renewed_at + takeover.RENEWAL_INTERVAL:
            self._renewed_at = now
            self._filter.renew()

    def _refetch(self, names: Collection[str]) -> None:
        now = self._loop.now()
        for name in names:
            self._awaited[name] = now + takeover.REFETCH_DELAYS[-1]
            for seconds in takeover.REFETCH_DELAYS:
                self._loop.wake(("refetch", name, seconds), now + seconds, functools.partial(self._ask, name))

    def request_all(self, name: str) -> None:
        """Get the connections of a director that the sync daemon may not have brought here."""
        if not self._cluster.plan.syncs:
            return
        self.find_daemon()
        if self._cluster.here.syncid >= 0:
            self.outdated.add(name)
            self._ask(name)

    def catch_up(self, name: str) -> None:
        """A director was out of reach, or master beside this one: get the connections that it had meanwhile."""
        self.request_all(name)
        if self._cluster.plan.syncs and self._cluster.here.master:
            self._switch([name], takeover.Event.HEALED)

    def follow_rival(self, name: str) -> None:
        """A director was briefly master beside this one: get the connections that began there."""
        if self._cluster.plan.syncs:
            self.find_daemon()
            self._switch([name], takeover.Event.HEALED)

    def check_partition(self, *, isolated: bool, has_backups: bool) -> None:
        """The periodic work.

        isolated: another director may be serving the same addresses, or did so a moment ago.
        has_backups: one of the virtual routers is not MASTER here.
        """
        cluster, now = self._cluster, self._loop.now()
        self.outdated &= set(cluster.find_answering(now))
        for name in sorted(self.outdated):
            self._ask(name)
        self._check_switch(now)
        if now >= self._audited_at + AUDIT_INTERVAL:
            self._audited_at = now
            self._is_sloppy = cluster.plan.syncs and schedules_any_segment(cluster.plan.namespace)
        can_fetch = cluster.plan.syncs and not all(peer.state.stopped for peer in cluster.peers.values())
        is_exposed = (isolated or bool(self.outdated)) if cluster.here.master else has_backups
        is_isolated = can_fetch and is_exposed
        self._keeps_brief_filter = can_fetch and (has_backups or cluster.plan.has_short_timers)
        if cluster.plan.syncs or self._takeover is not takeover.State.UNKNOWN:
            self._step_takeover(takeover.Event.ISOLATED if is_isolated else takeover.Event.LINKED)
        if is_isolated or self._takeover is takeover.State.OPEN:  # follows a reload
            self._update_partition_filter()

    def lacks_partition_filter(self) -> bool:
        """Return whether the partition filter is wanted and cannot be set."""
        return self._partition_filter.wanted is not None and bool(self._partition_filter.failure)

    def _plan_partition_filter(self) -> PartitionFilter | None:
        plan = self._cluster.plan
        addresses = tuple(address for address in plan.quiet.addresses if address not in plan.floating)
        if self._is_sloppy:  # IPVS forwards what it does not know, so this host sends no reset
            addresses = ()
        if not addresses and not plan.quiet.servers:
            return None
        if self._takeover is not takeover.State.OPEN:
            return PartitionFilter(addresses, plan.quiet.servers)
        if self._keeps_brief_filter:
            return PartitionFilter(addresses, plan.quiet.servers, partition_filter.BRIEF_DELAY)
        return None

    def _update_partition_filter(self) -> None:
        wanted = self._plan_partition_filter()
        if wanted != self._partition_filter.wanted:
            self._partition_filter.set(wanted)

    def _step_takeover(self, event: takeover.Event) -> None:
        inherited = self._takeover is takeover.State.UNKNOWN
        self._takeover, effect = takeover.TABLE[self._takeover, event]
        if inherited and effect is not None:
            self._worker.run(self._partition_rules.remove_leftovers, lambda _result: None)
        if effect is takeover.Effect.SET_FILTER:
            self._renewed_at = self._loop.now()
            self._filter.set(self._cluster.plan.quiet)
        elif effect is takeover.Effect.REMOVE_FILTER:
            self._filter.set(None)
        elif effect in (takeover.Effect.SET_PARTITION_FILTER, takeover.Effect.REMOVE_PARTITION_FILTER):
            self._update_partition_filter()

    # requests

    def _ask(self, name: str, _now: float = 0.0, *, last: bool = False, whole: bool = False) -> None:
        first = self.gate.is_closed and not self._exchange.transfers.get(name, TransferProgress()).rounds
        whole = whole or first or name in self.outdated
        self._exchange.ask(name, self._streams.find_stream(name), last=last, whole=whole)

    def on_answered(self, name: str, *, complete: bool = False, refused: str = "") -> None:
        """A request is answered. complete: all connections of that director are here."""
        peers = self._cluster.peers
        if name in peers and (complete or refused):
            peers[name] = replace(
                peers[name], has_sent_connections=peers[name].has_sent_connections or complete, refused=refused
            )
            self.outdated.discard(name)
        asked_at = math.inf if refused else self._exchange.transfers[name].asked_at
        if name in self._awaited and asked_at >= self._awaited[name]:
            del self._awaited[name]
        if name in self._stopping:
            if asked_at < self._stopping[name][0]:
                self._ask(name)
            else:
                self._stopping.pop(name)[1]()
                if self._settles_at < math.inf:  # its clients come only now
                    self._settle_later()
        self._check_switch(self._loop.now())
