# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exchanges states with the other directors in the file, and passes what follows from them to the shares, the handover
of connections, the comparison of services, and the VRRP process.

Long because every message of the link is dispatched here.
"""

from __future__ import annotations

import logging
import math
import os
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers import reach, relay, returning, two_masters
from ..peers.ability import Rank, Role
from ..peers.returning import Peer
from ..peers.takeover_filter_io import Rules
from ..worker_io import Worker
from . import roles, samples, wire
from .comparison import Comparison, Ports
from .drain_polls import DrainPolls
from .exchange import Exchange
from .handover import Cluster, Handover
from .ledgers import Ledgers
from .nodes_io import Nodes
from .sharing import Link, Sharing
from .sharing_io import Kernel
from .standby_fetch import StandbyFetch
from .streams import Streams
from .sync_unicast import SyncUnicast

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import Ledger

    from ..ipc.direct_io import DirectLine
    from ..loop import Loop
    from ..peers.stream_io import Stream
    from ..plan.peers import Plan
    from .conntrack_sync import ConntrackSync

log = logging.getLogger("peers")

RETURNING_INTERVAL, IDLE_INTERVAL = 0.1, 1.0
"""Seconds between two reports, while this director is returning and otherwise."""
TRANSFER_INTERVAL = 0.3
"""The same while many connections arrive. More reports take CPU time from the transfer. With fewer, a slow read of the
sender's table counts as an interruption."""
INTERRUPTION = 1.6
"""Seconds without a report after which the link counts as interrupted."""
MAX_MASTERS = 4000
"""The most virtual routers that one message names."""


@dataclass(frozen=True)
class Host:
    """The parts that use the kernel or the network."""

    streams: Streams
    exchange: Exchange
    nodes: Nodes
    kernel: Kernel
    rules: Callable[[], Rules]
    worker: Worker
    """Sets and removes those rules."""
    unicast: SyncUnicast
    folder: str = ""
    """For conntrackd's files."""

    @classmethod
    def open(cls, loop: Loop, folder: str) -> Host:
        """Those of this host."""
        parts = (Streams(loop), Exchange(loop), Nodes(loop), Kernel(loop))
        return cls(*parts, Rules, Worker(loop), SyncUnicast(loop), folder)


class Directors:
    """The link to all other directors. `send` sends to the parent process, `line` leads to the VRRP process."""

    def __init__(self, loop: Loop, send: messages.Send, line: DirectLine, host: Host, plan: Plan) -> None:
        """Nothing is sent before `configure`."""
        self.loop, self._send, self.host = loop, send, host
        self.cluster = Cluster(plan)
        self.handover = Handover(
            loop,
            self.cluster,
            host.streams,
            host.exchange,
            host.worker,
            host.rules,
            send,
        )
        link = Link(
            self._find_answering, self._send_reports, lambda done: self.handover.fetch(self._find_answering(), done)
        )
        self.sharing = Sharing(loop, host.kernel, line, link)
        ports = Ports(
            send,
            self.find_reports,
            self._find_role,
            self._knows_roles,
            host.streams.find_stream,
            lambda name, done: self.handover.fetch([name], done),
            self._on_compared,
        )
        self.comparison = Comparison(loop, ports)
        self.missing = samples.SyncSampler(loop, host.exchange.connections)
        self.ledgers = Ledgers(loop, send)
        self.drain_polls = DrainPolls(loop, host.streams, send)
        self.standby = StandbyFetch(loop, host.streams, self._find_answering, send)
        self.conntrack: ConntrackSync | None = None
        self.reach = reach.Reach()
        self.about = wire.About()
        self.both_master: dict[str, Mapping[str, float]] = {}
        """By director: since when each virtual router is MASTER there and here."""
        self.revision_differs: dict[str, float] = {}
        """By director: since when it has another revision than this one."""
        self.fetches: set[tuple[str, int]] = set()
        """During a stop: the directors that have fetched the connections, with the number of the request."""
        self._states: Mapping[str, str] = {}
        self._standings: Mapping[str, messages.Standing] = {}
        self._silent: set[str] = set()
        self._answered: set[str] = set()
        self._failed_masters: set[str] = set()
        self._took_over_at = self._relayed_at = -math.inf
        self._sequence = 0
        self._latest: dict[str, wire.Report] = {}
        self._started_at, self._sampled_at = loop.now(), -math.inf
        self.handover.find_held_back = self.sharing.find_better_served
        self.handover.list_other_blockers = self._list_blockers
        self.handover.is_comparing = self.comparison.check_return
        host.exchange.on_answered, host.exchange.find_stream = self._on_answered, host.streams.find_stream
        host.streams.on_connected, host.streams.on_message = self._on_connected, self._on_message
        host.streams.on_closed = host.exchange.forget

    def configure(self, plan: Plan) -> None:
        """Use this plan, and reconnect if the port or the key changed."""
        cluster, streams = self.cluster, self.host.streams
        if not streams.keeps_link(plan):
            self.sharing.reports = {}  # so that the others need not wait for the silence
            self._send_reports()
            self.sharing.forget_others()
            cluster.peers = {
                name: Peer(heard_at=min(peer.heard_at, self.loop.now() - returning.SILENCE))
                for name, peer in cluster.peers.items()
            }
        cluster.plan = plan
        self.about = wire.About(os.uname().nodename, self.about.trouble, *plan.page)
        cluster.here = replace(cluster.here, services=plan.services, settled=cluster.here.settled or not plan.checked)
        cluster.peers = {address: cluster.peers.get(address, Peer()) for address, _port in plan.peers}
        self.host.exchange.namespace = plan.namespace
        self.host.unicast.configure(plan.sync_path)
        self._configure_conntrack()
        streams.configure(plan)
        self.host.nodes.configure(plan.nodes)
        self.comparison.configure(plan.compared, len(cluster.peers))
        self.sharing.yielding = self.comparison.decision.serves_less
        self.sharing.configure(plan.shared, tuple(cluster.peers), plan.quiet.addresses, has_key=bool(plan.key))
        self._turn(self.loop.now())

    def _configure_conntrack(self) -> None:
        """Start or end conntrackd, as the plan says."""
        if self.conntrack is not None and self.conntrack.partner != self.cluster.plan.conntrack_partner:
            self.conntrack.close()
            self.conntrack = None
        if self.conntrack is None and self.cluster.plan.conntrack_partner:
            from .conntrack_sync import ConntrackSync  # noqa: PLC0415 - few clusters need it

            self.conntrack = ConntrackSync(self.loop, self.cluster, self.host.folder, self._send_reports)

    def _list_blockers(self) -> tuple[str, ...]:
        awaits_copy = self.conntrack is not None and self.conntrack.awaits_copy()
        return (*self.ledgers.list_blockers(), *(["the master's tracked connections"] if awaits_copy else []))

    def _after_copy(self, call: Callable[[], None]) -> None:
        """Let a planned move to this director go on, with conntrack_sync once the newest entries are here."""
        if self.conntrack is None:
            call()
        else:
            self.conntrack.when_copied(call)

    def can_hand_over(self) -> bool:
        """Whether this director has clients whose connections another one could fetch."""
        has_clients = bool(self._find_masters()) or self.sharing.serving or self.sharing.is_in_fallback
        syncs = self.cluster.plan.syncs or self.conntrack is not None
        return syncs and has_clients and bool(self._find_answering())

    def is_needed_for_adverts(self) -> bool:
        """Whether a backup hears this master only over the link."""
        return self._is_relaying() and bool(self._find_masters())

    def announce_stop(self) -> None:
        """Tell the others that this director gets no more clients."""
        self.cluster.here = replace(self.cluster.here, stopped=True)
        self._send_reports()

    def close(self) -> None:
        """Close all connections, and remove all that was set."""
        self.sharing.close()
        if self.conntrack is not None:
            self.conntrack.close()
        self.host.streams.close()
        self.handover.close()
        self.host.nodes.close()
        self.host.exchange.close()
        self.host.unicast.close()
        self.host.kernel.close()
        self.host.worker.close()

    # messages of this director's other processes

    def on_states(self, states: Mapping[str, str]) -> None:
        """Take the states of the virtual routers."""
        before, self._states = self._find_masters(), states
        if self._find_masters().keys() - before.keys():
            self._took_over_at = self.loop.now()
            self.on_taking_over()
        self.comparison.request_update()
        left = before.keys() - self._find_masters().keys()
        if self.cluster.plan.syncs and any(self.sharing.requests.get(name, ("",))[0] == "standby" for name in left):
            self.standby.request_fetch()
        if self._is_serving() is not self.cluster.here.master or self._find_masters() != before:
            self._turn(self.loop.now())

    def prepare_standby(self, message: messages.PrepareStandby) -> None:
        """A master is about to stand by."""
        self.standby.prepare(message.number, can_hand_over=self.can_hand_over())

    def prepare_takeover(self, message: messages.PrepareTakeover) -> None:
        """A backup is about to take over at an operator's request."""
        answer, masters = messages.SuccessorPrepared(message.number), self.cluster.find_serving(self.loop.now())
        self._after_copy(lambda: self.handover.fetch(masters, lambda: self._send(answer)))

    def on_taking_over(self) -> None:
        """A virtual router is about to become MASTER, or has just done so: get the newest connections. The former
        master's report that it has yielded can arrive before this news.
        """
        since = self.loop.now() - returning.SILENCE
        self.handover.fetch([name for name, peer in self.cluster.peers.items() if peer.served_at > since])

    def on_requests(self, requests: Mapping[str, tuple[str, float]]) -> None:
        """Take the operator's mastership requests: a director that stands by gives its clients away."""
        self.sharing.requests = requests
        self.sharing.request_update()

    def on_standings(self, standings: messages.Standings) -> None:
        """Take the reasons for the priorities of the virtual routers."""
        self._standings = standings.instances
        self.about = self.about._replace(trouble=standings.trouble[: wire.MAX_TROUBLE])
        self.comparison.on_standings(standings)

    def on_settled(self, *, settled: bool) -> None:
        """Take the checker's answer whether every check has a result."""
        self.cluster.here = replace(self.cluster.here, settled=self.cluster.here.settled or settled)

    def on_revision(self, revision: str) -> None:
        """Take the id of the cluster's revision that this director's file belongs to."""
        self.cluster.here = replace(self.cluster.here, revision=revision)

    def on_ledger(self, own: Ledger | None) -> None:
        """Take the drains and weights that the checker has applied."""
        self.ledgers.on_own(own)
        self._send_reports()
        self._check_return()

    def propose_drain(self, proposal: messages.ProposeDrain) -> None:
        """Have the other directors judge a drain."""
        self.drain_polls.begin(proposal, self.cluster.peers, self._find_answering())

    def send_relay(self, message: messages.Relayed) -> None:
        """Pass a request for adverts, or their copies, on to the other directors."""
        translated = relay.rename(message.relay, self.cluster.plan.relayed)
        if translated.missed:
            self._relayed_at = self.loop.now()
        if translated.wanted or translated.adverts:
            for stream in map(self.host.streams.find_stream, [message.director] if message.director else self._latest):
                if stream is not None:
                    stream.send(wire.encode(translated))

    def on_returning(self) -> None:
        """The VRRP process reports that it delays its takeover."""
        if self.handover.on_held():
            self._turn(self.loop.now())

    # the periodic work

    def _find_masters(self) -> dict[str, str]:
        """By name, what identifies each virtual router that is MASTER here."""
        return {name: identity for name, identity in self.cluster.plan.routers if self._states.get(name) == "MASTER"}

    def _is_relaying(self) -> bool:
        """Whether this director or another one depends on copies of adverts. A single lost one does not count."""
        return self.loop.now() - self._relayed_at < returning.SILENCE

    def _is_serving(self) -> bool:
        return "MASTER" in self._states.values() or self.sharing.serving

    def _is_starting(self) -> bool:
        has_begun = self._is_serving() or any(state != "INIT" for state in self._states.values())
        return bool(self.cluster.plan.routers) and not has_begun

    def _knows_roles(self) -> bool:
        """A reload's new names come in three messages. In between, a renamed instance would count as failed."""
        plan = self.cluster.plan
        names = {name for name, _identity in plan.routers} | {shared.instance for shared in plan.shared}
        is_consistent = self._standings.keys() <= names & self._states.keys()
        return bool(self._standings) and is_consistent and not self._is_starting()

    def _find_answering(self) -> list[str]:
        return self.cluster.find_answering(self.loop.now())

    def _turn(self, now: float) -> None:
        cluster, handover = self.cluster, self.handover
        if handover.gate.is_closed:
            if not self.host.exchange.is_receiving_many():
                handover.find_daemon()
        elif now - self._sampled_at >= samples.EVERY and not cluster.here.master:
            self._sampled_at = now
            handover.find_daemon()
            for stream in map(self.host.streams.find_stream, cluster.find_serving(now)):
                if stream is not None and cluster.here.syncid >= 0:
                    stream.send(wire.encode(wire.AskSample()))
        if cluster.here.master:
            self.missing.is_failing = False
        if self._needs_copies():
            self._ask_for_copies(now)
        if not cluster.here.settled:
            self._send(messages.AskSettled())
        self._compare_reach(now)
        self.comparison.renew()
        self._send_reports()
        self._check_return()
        self._check_partition(now)
        self._log_silences()
        self._pass_on_macs()
        self.loop.wake("turn", now + self._choose_interval(), self._turn)

    def _pass_on_macs(self) -> None:
        answering = self._latest.keys() & self._find_answering()
        self.host.unicast.on_partners({name: self._latest[name].sync_mac for name in answering})

    def _needs_copies(self) -> bool:
        """Only a backup takes copies (copies.py). On a director that serves, they would overwrite newer states.

        A network that loses the adverts probably loses the multicast of the sync daemon too.
        """
        plan, is_backup = self.cluster.plan, not self.cluster.here.master and not self.handover.gate.is_closed
        return plan.syncs and (plan.is_unicast or self._is_relaying()) and is_backup

    def _ask_for_copies(self, now: float) -> None:
        if self.cluster.here.syncid < 0:
            self.handover.find_daemon()
        for stream in map(self.host.streams.find_stream, self.cluster.find_serving(now)):
            if stream is not None and self.cluster.here.syncid >= 0:
                stream.send(wire.encode(wire.AskCopies(self.cluster.here.syncid)))

    def _log_silences(self) -> None:
        """Log the directors that answered at the last turn, and do not now."""
        before, self._answered = self._answered, set(self._find_answering())
        for name, peer in self.cluster.peers.items():
            if name not in before or name in self._answered:
                continue
            if peer.state.stopped:
                log.info("%s has stopped", name)
            else:
                log.warning("%s does not respond: %s", name, self.host.streams.explain_silence(name))

    def _choose_interval(self) -> float:
        if not self.handover.gate.is_closed:
            return IDLE_INTERVAL
        return TRANSFER_INTERVAL if self.host.exchange.is_receiving_many() else RETURNING_INTERVAL

    def _check_return(self) -> None:
        now, handover = self.loop.now(), self.handover
        if self.conntrack is not None:
            self.conntrack.update()
        if handover.gate.is_closed:
            self._compare_reach(now)
            handover.check_return(pings=now < self.host.nodes.since or self.reach.since is not None)
        ready = not handover.gate.is_closed and (self.sharing.serving or not handover.outdated)
        if ready is not self.sharing.ready:
            self.sharing.ready = ready
            self.sharing.request_update()

    def _check_partition(self, now: float) -> None:
        peers = self.cluster.peers
        silent_at = {name: self._expect_report(name) for name, peer in peers.items() if peer.heard_at > -math.inf}
        self._silent = {name for name, when in silent_at.items() if when <= now or name in self._silent}
        has_rival = any(self.both_master.get(name) for name in self._find_answering())
        is_new_master = now - self._took_over_at < INTERRUPTION  # the former one's silence does not show yet
        self.handover.check_partition(
            isolated=has_rival or is_new_master or any(not peers[name].state.stopped for name in self._silent),
            has_backups=len(self._find_masters()) < len(self.cluster.plan.routers),
        )
        self._check_failed_masters(now)
        due = min((when for when in silent_at.values() if when > now), default=None)
        self.loop.wake("partition", due, self._check_partition)

    def _check_failed_masters(self, now: float) -> None:
        """A master that has failed cannot give the connections whose sync packets were lost here, but a backup can.
        With active_active, each move of clients fetches from all directors.
        """
        before, peers = self._failed_masters, self.cluster.peers
        self._failed_masters = {name for name in peers if self._has_failed(name, now)}
        if self._failed_masters - before and self.cluster.plan.routers:
            for name in self._find_answering():
                if name not in self._silent and not peers[name].state.returning:
                    self.handover.request_all(name)

    def _has_failed(self, name: str, now: float) -> bool:
        """Whether a director fell silent while it served, or is back so soon that it was not missed."""
        peer = self.cluster.peers[name]
        if peer.state.master:
            return name in self._silent
        return peer.state.returning and now - peer.served_at < returning.SILENCE

    def _expect_report(self, name: str) -> float:
        """When a director's silence becomes an interruption."""
        return max(self.cluster.peers[name].heard_at, self._started_at) + INTERRUPTION

    def _compare_reach(self, now: float) -> None:
        """Check whether another director reaches more ping nodes."""
        cluster, nodes = self.cluster, self.host.nodes
        if not cluster.plan.nodes:
            self.reach = reach.Reach()
            return
        if now < nodes.since:
            return
        cluster.here = here = replace(cluster.here, reached=nodes.reached())
        states = (cluster.peers[name].state for name in cluster.find_answering(now) if not self._is_impaired(name))
        able = [state.reached for state in states if state.settled and not state.returning]
        before, self.reach = self.reach, reach.judge(self.reach, here.reached, able, now)
        gives = self.reach.gives_way
        if gives is not before.gives_way:
            what = "yields to one that reaches more" if gives else "reaches as many as the others again"
            log.warning("this director reaches %d of %d ping nodes: %s", here.reached, len(cluster.plan.nodes), what)
        if gives or before.gives_way:
            self._send(messages.GiveWay(gives))

    def _is_impaired(self, name: str) -> bool:
        """Whether another director would serve nobody, however many ping nodes it reaches."""
        ability = self._latest[name].ability
        if ability is None:
            return False
        return all(Role.IMPAIRED in role and Role.CUT_OFF not in role for role in ability.roles.values())

    def find_reports(self) -> dict[str, wire.Report]:
        """Return the latest report of each director that answers."""
        return {name: self._latest[name] for name in self._find_answering()}

    def find_about(self, name: str) -> wire.About:
        """Return what a director has last told of itself, even if it is silent now."""
        return self._latest[name].about if name in self._latest else wire.About()

    def _find_role(self, instance: str) -> tuple[Role, Rank] | None:
        state = self._states.get(instance)
        if state not in ("MASTER", "BACKUP") or instance not in self._standings:
            return None
        shared = [one for one in self.sharing.addresses.values() if one.plan.instance == instance]
        is_serving = state == "MASTER" or any(one.share.cells for one in shared)
        return roles.translate_standing(self._standings[instance], is_serving=is_serving, is_shared=bool(shared))

    def _on_compared(self) -> None:
        self.sharing.yielding = self.comparison.decision.serves_less
        self.sharing.request_update()
        self._send_reports()

    # the link

    def _send_reports(self) -> None:
        find_stream = self.host.streams.find_stream
        self._send_report({name: stream for name in self.cluster.peers if (stream := find_stream(name)) is not None})

    def _send_report(self, streams: Mapping[str, Stream]) -> None:
        self._sequence += 1
        request, served, addresses = (0, 0, "") if self.conntrack is None else self.conntrack.make_report_fields()
        self.cluster.here = here = replace(
            self.cluster.here,
            master=self._is_serving(),
            starting=self._is_starting(),
            conntrack_request=request,
            conntrack_served=served,
            conntrack_addresses=addresses,
        )
        context, masters = self.sharing.context, list(self._find_masters().values())[:MAX_MASTERS]
        report = wire.Report(
            here,
            context.name,
            self.sharing.reports,
            context.process,
            self._sequence,
            self.sharing.vrids,
            self.comparison.report,
            about=self.about,
            sync_mac=self.host.unicast.own_mac,
        )
        body, masters_body = wire.encode(report), wire.encode(wire.Masters(frozenset(masters)))
        for name, stream in streams.items():
            grants = self.comparison.grants.get(name)
            self.ledgers.send_own(stream)
            stream.send(wire.encode(replace(report, grants=grants)) if grants else body)
            stream.send(masters_body)

    def _on_connected(self, name: str, stream: Stream) -> None:
        self.host.exchange.cancel(name)
        self._send_report({name: stream})

    def _on_message(self, name: str, stream: Stream, message: wire.Message) -> None:
        """Requests arrive on accepted connections, answers on the one that this director opened."""
        exchange, is_returning = self.host.exchange, self.handover.gate.is_closed
        accepted = stream is not self.host.streams.find_stream(name)
        if isinstance(message, wire.Report):
            self._on_report(name, message, accepted=accepted)
            if accepted:
                self._send_report({name: stream})
        elif isinstance(message, wire.Masters):
            self._compare_masters(name, message.identities)
        elif isinstance(message, relay.Relay):
            self._on_relay(name, message)
        elif isinstance(message, wire.LedgerPart):
            self.ledgers.on_part(name, stream, message, accepted=accepted)
            self.drain_polls.judges.add(name)
        elif isinstance(message, (wire.AskDrain, wire.DrainOpinion)):
            self.drain_polls.on_message(name, message)
        elif accepted:
            self._on_request(name, stream, message)
        elif isinstance(message, wire.Proof):
            self.comparison.on_proof(name, message)
        elif isinstance(message, wire.Fetched):
            self.fetches.add((name, message.number))
            self.standby.on_fetched(name, message.number)
        elif isinstance(message, wire.Datagram):
            exchange.receive(name, message.data, returning=is_returning)
        elif isinstance(message, wire.EndOfConnections):
            exchange.complete(name, message.count, returning=is_returning)
        elif isinstance(message, wire.Copies):
            if self._needs_copies() and exchange.receiver is not None:
                exchange.receiver.take(message.data)
        elif isinstance(message, wire.Sample):
            self.missing.compare_later(message.keys)
        elif isinstance(message, wire.Refused):
            exchange.cancel(name)
            self.handover.on_answered(name, refused=message.reason or "it gives no reason")

    def _on_relay(self, name: str, message: relay.Relay) -> None:
        if message.missed:
            self._relayed_at = self.loop.now()
        names = {identity: router for router, identity in self.cluster.plan.relayed.items()}
        self._send(messages.Relayed(name, relay.rename(message, names)))

    def _on_request(self, name: str, stream: Stream, message: wire.Message) -> None:
        if isinstance(message, wire.AskConnections):
            self.host.exchange.give(stream, message.syncid, whole=message.whole)
        elif isinstance(message, wire.AskProof):
            self.comparison.on_question(stream, message)
        elif isinstance(message, wire.AskCopies):
            self.host.exchange.give_copies(stream, message.syncid)
        elif isinstance(message, wire.AskSample):
            self.host.exchange.give_sample(stream)
        elif isinstance(message, wire.AskFetch):
            answer = wire.encode(wire.Fetched(message.number))
            self._after_copy(lambda: self.handover.fetch_from_stopping(name, lambda: stream.send(answer)))

    def _on_answered(self, name: str, complete: bool) -> None:
        self.handover.on_answered(name, complete=complete)
        self._check_return()

    def _on_report(self, name: str, report: wire.Report, *, accepted: bool) -> None:
        latest = self._latest.get(name, report)
        if latest.process == report.process and latest.sequence > report.sequence:
            return
        self._latest[name] = report
        if report.ability != latest.ability or report.grants != latest.grants or report is latest:
            self.comparison.request_update()
        now, before = self.loop.now(), self.cluster.peers[name]
        interrupted = name in self._silent or now >= self._expect_report(name)
        served_at = now if report.state.master else before.served_at
        returning_at = now if report.state.returning else before.returning_at
        self.cluster.peers[name] = replace(
            before, state=report.state, heard_at=now, served_at=served_at, returning_at=returning_at
        )
        since = self.revision_differs.pop(name, now)
        if len({report.state.revision, self.cluster.here.revision} - {""}) > 1:
            self.revision_differs[name] = since
        self._silent.discard(name)
        self._pass_on_macs()  # before it asks for the connections so far
        if not returning.is_alive(before, now):
            log.info("%s answers", name)
            self.both_master.pop(name, None)
            if accepted and interrupted:  # ours may be waiting for a retransmission
                self.host.streams.reconnect(name)
        if interrupted and self.cluster.plan.checked:
            self._repeat_checks()
        if returning.may_have_missed_connections(before.state, report.state, interrupted=interrupted):
            self.handover.catch_up(name)
        self.sharing.on_reports(name, report.name, report.shares, report.vrids)
        if interrupted or report.state != before.state:
            self._check_return()

    def _repeat_checks(self) -> None:
        """Check failed servers again, as this director may be the one that was cut off. A return waits for that."""
        if self.handover.gate.is_closed:
            self.cluster.here = replace(self.cluster.here, settled=False)
        self._send(messages.AskSettled(repeat=True))

    def _compare_masters(self, name: str, identities: frozenset[str]) -> None:
        now, ours = self.loop.now(), self._find_masters()
        if not ours and not self.both_master.get(name):
            self.both_master[name] = {}
            return
        theirs = {router for router, identity in ours.items() if identity in identities}
        silent, before = name not in self.both_master, self.both_master.get(name, {})
        comparison = two_masters.compare(before, ours.keys(), theirs, now, was_silent=silent)
        self.both_master[name] = comparison.both
        if set(two_masters.lasting(before, now)) - comparison.both.keys():
            self.handover.catch_up(name)
        elif ours.keys() & (before.keys() - comparison.both.keys()):
            self.handover.follow_rival(name)
        if comparison.both and not before:
            self._check_partition(now)
        for router in comparison.advertise:
            self._send(messages.Advertise(router))
        for router in comparison.announce:
            self._send(messages.Announce(router))
