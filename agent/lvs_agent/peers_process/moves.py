# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`finish_timeout` on the link: tells the other hosts what this one finishes, and follows what they tell.

A host *claims* a VIP while it is its master, and afterwards until it has *listed* the connections that it finishes.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable, NamedTuple

from ..finishing import messages as finishing
from ..finishing.departure import Situation, Successor
from ..ipc import messages
from ..peers.takeover import MAX_HANDOVER_DURATION
from ..plan import finishing as plan_finishing
from ..plan.units import identify_tracked
from ..vrrp.reasons import RULES, Condition, Reason
from ..worker_io import Worker
from . import lingering_io, wire
from .finishing import Finisher
from .moves_io import MovesKernel
from .passing import Passer

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..finishing.commands import FloatingIp
    from ..loop import Loop
    from ..peers.stream_io import Stream
    from .handover import Cluster
    from .streams import Streams

CLAIM_INTERVAL, AUDIT_INTERVAL = 1.0, 5.0
CLAIM_LIFETIME, CLAIM_ADVERTS = 1.6, 2.5
"""In seconds and in advert intervals; the shorter counts. A crashed master's claim ends by the time of the failover,
so that its clients get their resets at once."""
HOST_TIMEOUT = 5.0
"""Seconds without a sign of life, or as a second master, after which a host is not expected to finish connections."""


class _Sent(NamedTuple):
    """What a linked host has got on a connection. version: that of the listings."""

    stream: Stream
    version: int | None
    claims: finishing.Claims


class Moves:
    """Connects a Finisher and a Passer to the link. It takes its messages from `streams`, and passes all others on."""

    def __init__(
        self,
        loop: Loop,
        cluster: Cluster,
        streams: Streams,
        handover_path: str,
        find_reports: Callable[[], Mapping[str, wire.Report]],
    ) -> None:
        self._loop, self._cluster, self._streams, self._handover_path = loop, cluster, streams, handover_path
        self._find_reports = find_reports
        self._on_other_message, streams.on_message = streams.on_message, self._on_message
        self._finishers_worker, self._passers_worker, kernel = Worker(loop), Worker(loop), MovesKernel()
        departures, tables = lingering_io.open_memories(handover_path)
        self._finisher = Finisher(loop, kernel, self._finishers_worker, departures)
        self._finisher.find_situation, self._finisher.on_change = self._find_situation, self._update
        self._passer = Passer(loop, kernel, self._passers_worker, tables)
        self._floating: Mapping[bytes, FloatingIp] = {}
        self._states: Mapping[str, str] = {}
        self._standings: Mapping[str, messages.Standing] = {}
        self._failing: frozenset[str] = frozenset()
        """The tracked objects that fail here, as the reports name them."""
        self._master_vips: set[bytes] = set()
        """The VIPs of which this host is master."""
        self._asked_to_move: set[bytes] = set()
        """The VIPs whose clients an operator wants to move now."""
        self._claims: dict[str, tuple[finishing.Claims, float]] = {}
        """By linked host, its last claims and when they came."""
        self._parts: dict[str, tuple[Stream, list[finishing.Listing]]] = {}
        """By linked host, the parts of its listings that have come so far, and their connection."""
        self._contested_since: dict[bytes, float] = {}
        """For the VIPs of which this host is master while another one claims them."""
        self._sent: dict[str, _Sent] = {}
        self._refused_at: dict[str, float] = {}
        self._interval = CLAIM_INTERVAL
        self._started_at, self._audited_at = loop.now(), -math.inf

    def configure(self, document: model.Document) -> None:
        """Use this file."""
        before, self._floating = self._floating, plan_finishing.plan(document)
        self._interval = min((CLAIM_INTERVAL, *(floating.advert_int for floating in self._floating.values())))
        self._finisher.networks = frozenset(floating.interface for floating in self._floating.values())
        self._master_vips &= self._floating.keys()
        self._finisher.release_leftovers(self._floating.keys() - before.keys())
        if self._floating and not before:
            self._passer.start(self._cluster.peers)
        elif not self._floating:
            self._passer.clear()
        self.on_states(self._states)
        self._turn(self._loop.now())

    def on_states(self, states: Mapping[str, str]) -> None:
        """Take the states of the virtual routers. After a reload they may still have their former names."""
        self._states, departed = states, []
        for address, floating in self._floating.items():
            if states.get(floating.instance) == "MASTER":
                self._master_vips.add(address)
                self._asked_to_move.discard(address)
            elif floating.instance in states and address in self._master_vips:
                self._master_vips.remove(address)
                departed.append(floating)
        self._finisher.depart(departed)
        self._update()

    def on_standings(self, standings: messages.Standings) -> None:
        """Take the reasons for the priorities of the virtual routers."""
        self._standings, self._failing = standings.instances, identify_tracked(standings.failing)
        self._finisher.survey()
        self._update()

    def move_clients(self, request: messages.Request) -> messages.Answer:
        """Reset the connections of the VIPs that have left the named routers, or any; answer with those VIPs."""
        _command, instances = request.words
        chosen = (vip for vip in self._floating.values() if not instances or vip.instance in instances)
        addresses = {floating.address for floating in chosen} - self._master_vips
        self._asked_to_move |= addresses
        self._finisher.survey()
        texts = sorted(str(ip_address(address)) for address in addresses)
        return messages.Answer(request.number, {"ok": True, "addresses": texts})

    def report(self) -> status_types.Moves:
        """Return the status."""
        obstacle = (self._passer.obstacle or self._finisher.failure) if self._floating else ""
        return {
            "finishing": self._finisher.report(),
            "reset": self._finisher.last_resets,
            "passing": self._passer.report(),
            "obstacle": obstacle,
        }

    def hand_over(self, send: messages.Send) -> None:
        """Keep the link of an agent that stops until the VIPs have left, and the others know their connections."""

        def is_done() -> bool:
            has_backlog = any(sent.stream.backlog for sent in self._sent.values())
            return not (self._list_claimed() or self._finisher.is_resetting or has_backlog)

        has_partner = not self._claims.keys().isdisjoint(self._cluster.find_answering(self._loop.now()))
        if has_partner and not is_done():
            send(messages.MayYield())
            self._loop.run_until(is_done, MAX_HANDOVER_DURATION)

    def close(self, *, is_stop: bool) -> None:
        """End the work. Unless the agent stops, packets are passed on until the next process continues."""
        self._floating = {}
        self._passer.withhold_resets(frozenset())
        if is_stop:
            self._passer.clear()
        self._finisher.pause()
        self._finishers_worker.close()
        self._passers_worker.close()
        if self._finisher.is_busy:
            lingering_io.start(self._handover_path, self._finisher.networks)

    def _find_situation(self, floating: FloatingIp) -> Situation | None:
        """Return what departure.py needs to know of this host and the successor; None if the VIP has left the file."""
        current = self._floating.get(floating.address)
        if current is None:
            return None
        masters = {peer: claims for peer, claims in self._find_claims().items() if floating.address in claims.addresses}
        successor = Successor.UNKNOWN
        if masters:
            successor = Successor.ABLE if any(claims.can_pass for claims in masters.values()) else Successor.UNABLE
        standing = self._standings.get(current.instance, messages.Standing(frozenset(), 0))
        # An operator who has asked for the move may now stop the application gently, and so fail its check.
        is_planned = not standing.reasons.isdisjoint((Reason.STANDBY, Reason.STOPPING))
        has_failing_reason = any(RULES[reason].condition is Condition.FAILING for reason in standing.reasons)
        symptoms = [symptom for symptom in standing.symptoms if symptom.is_of_page or not is_planned]
        error_intervals = [symptom.error_interval for symptom in symptoms if symptom.error_interval]
        return Situation(
            successor,
            is_fault=self._has_lost_role(current),
            is_failing=not is_planned and (bool(standing.penalty) or has_failing_reason),
            is_slow=bool(symptoms) and all(symptom.is_slow for symptom in symptoms),
            error_interval=min(error_intervals, default=0.0),
            is_shared_failure=any(self._fails_there_too(standing, peer) for peer in masters),
            is_asked=floating.address in self._asked_to_move,
        )

    def _fails_there_too(self, standing: messages.Standing, peer: str) -> bool:
        """Return whether a linked host fails all that lowers this standing. What other VIPs track does not count."""
        report = self._find_reports().get(peer)
        if not standing.failing or report is None or report.ability is None:
            return False
        fails_all_alike = self._failing == report.ability.failing  # a report gives many objects one id together
        return fails_all_alike or identify_tracked(standing.failing) <= report.ability.failing

    def _has_lost_role(self, floating: FloatingIp) -> bool:
        standing = self._standings.get(floating.instance)
        return standing is not None and standing.has_lost_role

    def _find_claims(self) -> dict[str, finishing.Claims]:
        """Return the claims that have not expired, by linked host."""
        oldest = self._loop.now() - min(CLAIM_LIFETIME, CLAIM_ADVERTS * self._interval)
        return {peer: claims for peer, (claims, heard_at) in self._claims.items() if heard_at > oldest}

    def _list_claimed(self) -> frozenset[bytes]:
        """Return the VIPs that this host holds or has yet to list. After losing its role it finishes nothing."""
        unlisted = (vip for vip in self._finisher.list_unlisted() if not self._has_lost_role(vip))
        return frozenset((*self._master_vips, *(vip.address for vip in unlisted)))

    def _is_alive(self, peer: str) -> bool:
        """Return whether a host has sent a message, or has refused the link, within HOST_TIMEOUT.

        A host whose agent has stopped refuses it, and still finishes its connections. When that agent starts again, the
        refusals end some time before its first message comes.
        """
        director = self._cluster.peers.get(peer)
        if director is None:
            return False
        if self._streams.is_refused(peer):
            self._refused_at[peer] = self._loop.now()
        last_sign_at = max(director.heard_at, self._refused_at.get(peer, self._started_at))
        return self._loop.now() < last_sign_at + HOST_TIMEOUT

    def _turn(self, now: float) -> None:
        """Do the periodic work: repeat the claims, stop passing packets to dead hosts, and check the kernel's rules."""
        self._update(repeats=bool(self._floating))
        self._passer.expire(self._is_alive)
        if now >= self._audited_at + AUDIT_INTERVAL:
            self._audited_at = now
            self._passer.audit()
        self._loop.wake(self, self._loop.next_round(self._interval) if self._floating else None, self._turn)

    def _update(self, *, repeats: bool = False) -> None:
        """Set the rule for resets, and send what has changed. repeats: resend the claims."""
        self._withhold_resets()
        if self._floating or self._sent:
            self._send_changes(repeats=repeats)

    def _withhold_resets(self) -> None:
        """Withhold the resets for the VIPs that others claim, because these hosts may yet list the connections.

        A second master that is cut off from the clients claims for ever and lists nothing. Its clients would hang.
        """
        now = self._loop.now()
        claimed = frozenset(address for claims in self._find_claims().values() for address in claims.addresses)
        self._contested_since = {vip: self._contested_since.get(vip, now) for vip in claimed & self._master_vips}
        with_two_masters = {vip for vip, since in self._contested_since.items() if now > since + HOST_TIMEOUT}
        self._passer.withhold_resets(claimed.intersection(self._floating) - with_two_masters)

    def _send_changes(self, *, repeats: bool) -> None:
        """Send each linked host the listings and the claims, unless it has them already from the same connection."""
        claims = finishing.Claims(self._list_claimed(), can_pass=not self._passer.obstacle)
        version = self._finisher.version if self._finisher.has_listings else None
        sent_before, self._sent = self._sent, {}
        for peer in self._cluster.peers:
            stream = self._streams.find_stream(peer)
            if stream is None or not stream.proved:
                continue
            last = sent_before.get(peer)
            self._sent[peer] = _Sent(stream, version, claims)
            peer_has_listings = last is not None and last.stream is stream and last.version == version
            if version is not None and not peer_has_listings:
                stream.send(*map(wire.encode, finishing.split(self._finisher.listings.values())))
            if last != self._sent[peer] or (repeats and claims.addresses):
                stream.send(wire.encode(claims))

    def _on_message(self, peer: str, stream: Stream, message: wire.Message) -> None:
        if isinstance(message, finishing.Claims):
            is_new = message not in self._find_claims().values()
            self._claims[peer] = (message, self._loop.now())
            if is_new:
                self._finisher.survey()
                self._update()
        elif isinstance(message, finishing.ListingPart):
            self._on_listing_part(peer, stream, message.listing)
        else:
            self._on_other_message(peer, stream, message)

    def _on_listing_part(self, peer: str, stream: Stream, part: finishing.Listing | None) -> None:
        """Collect the parts of a host's listings. At their end, which is None, pass the listed packets on to it."""
        earlier_stream, parts = self._parts.pop(peer, (stream, []))
        if earlier_stream is not stream:  # on a new connection the host begins again
            parts = []
        if part is None:
            self._passer.pass_packets(peer, finishing.join(parts), self._floating)
        else:
            parts.append(part)
            self._parts[peer] = (stream, parts)
