# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The former master's side of `finish_timeout`: keeps each VIP that has left, lists its connections, and ends them.

A *survey* reads the connections from the kernel, and finishing/departure.py decides by it. A *listing* tells the other
hosts which packets to pass on. A *tickle* makes a client send an ACK. The departures are stored for the next process.
"""

from __future__ import annotations

import functools
import logging
import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..finishing import departure
from ..finishing.commands import FloatingIp
from ..finishing.departure import Action, Departure, Reset, Situation, Traffic
from ..finishing.messages import Flow, Listing
from .survey import choose_next_hop, sum_up

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Finishing, ResetConnections

    from ..link.connections import Connection
    from ..loop import Loop
    from ..memory import Memory
    from ..worker_io import Worker
    from .moves_io import MovesKernel, Row, Survey

log = logging.getLogger("peers")

SURVEY_INTERVAL = 1.0
SETTLE_TIME = 0.5
"""Seconds after a move in which clients that have not learned the new MAC may still open connections here."""
SUCCESSOR_TIMEOUT = 3.0
"""Seconds after a move in which a linked host is expected to report that it has the VIP."""
RETURN_DELAY = 2.0
"""Seconds for which the others go on passing packets when the VIP is back, because some are still on their way."""
RESET_ROUNDS = (0.2, 0.8, 1.5, 3.0)
"""Seconds after a reset at which the clients are tickled. It works once the new master passes nothing on."""
_MAX_PROBED = 50
_LISTED_PER_SECOND = 2000
"""A list that has only become shorter is sent less often the longer it is, because nft must load all of it."""


@dataclass
class _FormerVip:
    floating: FloatingIp
    departure: Departure
    is_inherited: bool = False
    """An earlier process has listed its connections."""
    count: int | None = None
    """The open connections at the last survey."""
    next_hop: bytes = b""
    """The last one that was found. A restart of systemd-networkd takes the host's address away for a moment."""
    is_retained: bool = False
    listed_at: float = -math.inf
    """When the connections were last compared with the listing."""
    published_at: float = -math.inf
    aborted: set[Connection] = field(default_factory=set)
    """A kernel without SOCK_DESTROY goes on listing them."""
    surveyed: frozenset[Connection] = frozenset()
    """The connections of the last survey."""
    served_at: float = -math.inf
    """When a survey last missed one of them that we have not aborted. A hung application closes none."""

    def may_finish(self, now: float) -> bool:
        """Return whether a linked host has taken the VIP, or is still expected to."""
        return self.departure.has_begun or now < self.departure.left_at + SUCCESSOR_TIMEOUT


class _Retention(NamedTuple):
    vip: _FormerVip
    listing: Listing
    connections: Sequence[Connection]


def _parse_record(value: Any) -> _FormerVip:
    """Read a record that `Finisher._save` has written in an earlier process."""
    address, instance, interface, timeout, left_at, deadline, began_at = value
    floating = FloatingIp(bytes.fromhex(address), str(instance), str(interface), str(interface), float(timeout))
    times = Departure(float(left_at), float(deadline), None if began_at is None else float(began_at))
    return _FormerVip(floating, times, is_inherited=began_at is not None)


class Finisher:
    """Surveys the connections of the VIPs that have left this host, and carries out what departure.py decides.

    The owner sets `networks`, `on_change`, and `find_situation`, which gives None for a VIP that has left the file.
    A hundred VIPs may leave together, so each survey ends with one run of `ip`, one save and one `on_change` for all.
    """

    def __init__(self, loop: Loop, kernel: MovesKernel, worker: Worker, memory: Memory) -> None:
        self._loop, self._kernel, self._worker, self._memory = loop, kernel, worker, memory
        self.find_situation: Callable[[FloatingIp], Situation | None] = lambda _floating: None
        self.on_change: Callable[[], None] = lambda: None
        self.networks: frozenset[str] = frozenset()
        """The interfaces of all VIPs."""
        self.listings: dict[bytes, Listing] = {}
        self.version = 0
        """It changes when the others need the listings again."""
        self.failure = ""
        """Why the connections of the last move could not be finished."""
        self.last_resets: dict[str, ResetConnections] = {}
        """By VIP, until it leaves again."""
        self._vips = {vip.floating.address: vip for vip in memory.recall(_parse_record).values()}
        self._to_retain: list[_Retention] = []
        self._to_release: list[bytes] = []
        self._is_surveying = self._is_survey_due = self._is_paused = False
        self._resets_end_at = -math.inf
        if self._vips:  # this tells a lingering process that it has a successor
            self._save()

    @property
    def is_busy(self) -> bool:
        """Whether it has connections to finish, or is still resetting some."""
        return any(vip.departure.has_begun for vip in self._vips.values()) or self.is_resetting

    @property
    def has_listings(self) -> bool:
        """Whether `listings` may replace what the others have. After a restart it is empty until the first survey."""
        return not any(vip.is_inherited and address not in self.listings for address, vip in self._vips.items())

    @property
    def is_resetting(self) -> bool:
        """Whether some clients may still need a tickle."""
        return self._loop.now() <= self._resets_end_at

    def depart(self, vips: Sequence[FloatingIp]) -> None:
        """Begin to follow these VIPs, which have just left this host, and survey all: others may have come back."""
        now = self._loop.now()
        for floating in vips:
            self._vips[floating.address] = _FormerVip(floating, Departure(now, now + floating.timeout))
            self.last_resets.pop(str(ip_address(floating.address)), None)
            self._loop.cancel(("returned", floating.address))
        if vips:
            self._save()
        self.survey()

    def list_unlisted(self) -> list[FloatingIp]:
        """Return the VIPs that have just left, and may have connections of which the others do not know."""
        unlisted = (vip for vip in self._vips.values() if vip.listed_at < vip.departure.left_at + SETTLE_TIME)
        return [vip.floating for vip in unlisted if vip.may_finish(self._loop.now())]

    def report(self) -> dict[str, Finishing]:
        """Return the status. A VIP without a linked successor is left out, because nobody need wait for it."""
        now = self._loop.now()
        return {
            str(ip_address(address)): {
                "connections": vip.count,
                "seconds_left": round(max(0.0, vip.departure.deadline - now), 3),
            }
            for address, vip in self._vips.items()
            if vip.may_finish(now)
        }

    def release_leftovers(self, addresses: Collection[bytes]) -> None:
        """Remove the routes and rules that an earlier process may have left for these VIPs without a record."""
        self._release([address for address in addresses if address not in self._vips])

    def pause(self) -> None:
        """Take no further step, also not for a survey that is under way. The records stay as they are."""
        self._is_paused = True

    def abandon(self) -> None:
        """Begin to reset all connections and to release all VIPs. Closing the worker waits for the end of that."""
        self.find_situation = lambda _floating: None
        self.survey()

    def survey(self, _now: float = 0.0) -> None:
        """Read the connections, and take the next step for each VIP."""
        self._is_survey_due = self._is_surveying  # another one follows the survey that is under way
        if self._vips and not self._is_surveying:
            self._is_surveying = True
            surveyed, now = dict(self._vips), self._loop.now()
            work = functools.partial(self._kernel.survey, frozenset(surveyed), self.networks)
            self._worker.run(work, functools.partial(self._on_surveyed, surveyed, now))

    def _on_surveyed(self, surveyed: dict[bytes, _FormerVip], asked_at: float, survey: Survey | str) -> None:
        """Advance each VIP by the survey, or end it if the survey has failed. Then plan the next survey."""
        self._is_surveying = False
        if self._is_paused:
            return
        for address, vip in surveyed.items():
            if self._vips.get(address) is not vip:  # it has returned and left again meanwhile
                continue
            if isinstance(survey, str):
                self._record_failure(vip, survey)
                self._end(address)
            else:
                self._advance(vip, survey, asked_at)
        retentions, self._to_retain = self._to_retain, []
        if retentions:
            vips = {kept.vip.floating: (kept.listing.seconds, kept.connections) for kept in retentions}
            on_retained = functools.partial(self._on_retained, retentions, asked_at)
            self._worker.run(functools.partial(self._kernel.retain, vips), on_retained)
        self._conclude()
        if self._is_survey_due:
            self.survey()
        elif self._vips:
            interval = SETTLE_TIME if self.list_unlisted() else SURVEY_INTERVAL
            self._loop.wake(self, self._loop.now() + interval, self.survey)

    def _advance(self, vip: _FormerVip, survey: Survey, asked_at: float) -> None:
        """Decide the next step for one VIP, and take it. asked_at: when the survey began."""
        address, now = vip.floating.address, self._loop.now()
        rows, local_clients = _sort_connections(vip, survey)
        connections = [connection for connection, _activity in rows]
        if vip.surveyed.difference(connections, vip.aborted):
            vip.served_at = asked_at
        vip.surveyed = frozenset(connections)
        traffic = sum_up(rows, asked_at - vip.served_at, is_back=address in survey.addresses)
        vip.count, situation = traffic.connections, self.find_situation(vip.floating)
        if situation is None:  # the VIP has left the file, or the work is abandoned
            if vip.departure.has_begun and not traffic.is_back:
                self._reset(vip, connections, Reset.REMOVED)
            else:
                self._end(address)
            return
        vip.departure = departure.hear(departure.follow(vip.departure, situation, now), traffic, now)
        is_about_to_retain = vip.departure.has_begun and not (traffic.is_back or vip.is_retained)
        if local_clients and is_about_to_retain:
            self._abort(local_clients)
        step = departure.decide(vip.departure, situation, traffic, now)
        if isinstance(step, Reset):
            self._reset(vip, connections, step)
        elif step is Action.END:
            if vip.is_retained and not traffic.is_back:
                log.info("(%s) has finished the connections of %s", vip.floating.instance, ip_address(address))
            self._end(address, delay=RETURN_DELAY if traffic.is_back else 0.0)
        elif step is Action.FINISH:
            connections = self._reset_failing(vip, rows, situation, traffic, asked_at, now)
            vip.next_hop = choose_next_hop(vip.floating, survey) or vip.next_hop
            self._finish(vip, connections, asked_at)
            if connections and departure.needs_probe(vip.departure, traffic, now):
                sample = connections[:: math.ceil(len(connections) / _MAX_PROBED)]
                self._worker.run(functools.partial(self._kernel.tickle, sample), _ignore)

    def _reset_failing(
        self, vip: _FormerVip, rows: Sequence[Row], situation: Situation, traffic: Traffic, asked_at: float, now: float
    ) -> list[Connection]:
        """Reset the single connections that a failing application serves badly, and return the others."""
        end_of_errors = departure.find_end_of_errors(vip.departure, situation)
        if now < end_of_errors < math.inf:
            self._loop.wake((self, "errors"), end_of_errors, self.survey)
        leaving = []
        for connection, activity in rows:
            last_request, last_response = asked_at - activity.request_age, asked_at - activity.response_age
            is_unanswered = departure.is_unanswered(vip.departure, situation, traffic, last_request, now)
            if is_unanswered or departure.must_leave(vip.departure, situation, last_request, last_response, now):
                leaving.append(connection)
        if leaving:
            self._record_reset(vip, len(leaving), Reset.FAILING)
            self._abort(leaving)
            vip.aborted.update(leaving)
        return [connection for connection, _activity in rows if connection not in vip.aborted]

    def _finish(self, vip: _FormerVip, connections: Sequence[Connection], asked_at: float) -> None:
        """List these connections for the other hosts. The first time, the kernel has to keep the VIP before that."""
        address, seconds = vip.floating.address, math.ceil(vip.departure.deadline - self._loop.now())
        flows = tuple(Flow(connection.peer, connection.peer_port, connection.port) for connection in connections)
        listing = Listing(address, vip.next_hop, max(1, seconds), flows)
        if vip.is_retained:
            self._publish(vip, listing, asked_at)
        elif vip.next_hop:
            vip.is_retained = True
            count = format_count(vip.count or 0, "connection")
            log.info("(%s) finishes %s of %s within %d s", vip.floating.instance, count, ip_address(address), seconds)
            self._to_retain.append(_Retention(vip, listing, connections))
        elif asked_at >= vip.departure.left_at + SUCCESSOR_TIMEOUT:
            failure = f"{vip.floating.interface} has no address of its own to which packets could be passed"
            self._record_failure(vip, failure)
            self._reset(vip, connections, Reset.NOT_RETAINED)

    def _on_retained(self, retentions: list[_Retention], asked_at: float, failures: Mapping[FloatingIp, str]) -> None:
        """Publish the listing of each VIP that the kernel now keeps, and reset the connections of the others."""
        self.failure = ""
        for vip, listing, connections in retentions:
            if self._vips.get(listing.address) is not vip:
                continue
            if vip.floating in failures:
                self._record_failure(vip, failures[vip.floating])
                self._reset(vip, connections, Reset.NOT_RETAINED)
            else:
                self._publish(vip, listing, asked_at)
        self._conclude()

    def _publish(self, vip: _FormerVip, listing: Listing, asked_at: float) -> None:
        """Replace the listing of a VIP. A new connection is sent at once, and the end of old ones when that is due."""
        before, now = self.listings.get(listing.address), self._loop.now()
        vip.listed_at = asked_at
        is_first = before is None or vip.published_at == -math.inf
        old_flows = () if before is None else before.flows
        has_new, has_ended = not set(old_flows).issuperset(listing.flows), len(listing.flows) != len(old_flows)
        is_due = now >= vip.published_at + len(listing.flows) / _LISTED_PER_SECOND
        if is_first or has_new or (has_ended and is_due):
            self.listings[listing.address], vip.published_at = listing, now
            self.version += 1
        else:
            self.listings[listing.address] = self.listings[listing.address]._replace(seconds=listing.seconds)

    def _reset(self, vip: _FormerVip, connections: Sequence[Connection], reason: Reset) -> None:
        if vip.count:
            self._record_reset(vip, vip.count, reason)
            self._abort(connections)
        self._end(vip.floating.address)

    def _record_reset(self, vip: _FormerVip, count: int, reason: Reset) -> None:
        name, address = vip.floating.instance, str(ip_address(vip.floating.address))
        log.warning("(%s) resets %s of %s, because %s", name, format_count(count, "connection"), address, reason.value)
        earlier = self.last_resets[address]["connections"] if address in self.last_resets else 0
        self.last_resets[address] = {"connections": earlier + count, "reason": reason.value}

    def _abort(self, connections: Sequence[Connection]) -> None:
        """Reset these connections: abort their sockets, and tickle their clients in case the kernel cannot do that."""
        self._worker.run(functools.partial(self._kernel.destroy, connections), _ignore)
        tickle, now = functools.partial(self._kernel.tickle, connections), self._loop.now()
        for delay in RESET_ROUNDS:
            self._loop.wake((tickle, delay), now + delay, lambda _now: self._worker.run(tickle, _ignore))
        self._resets_end_at = now + RESET_ROUNDS[-1]

    def _end(self, address: bytes, delay: float = 0.0) -> None:
        """Stop following a VIP. delay: seconds after which the others stop passing its packets on."""
        vip = self._vips.pop(address)
        if vip.departure.has_begun or address in self.listings:
            self._to_release.append(address)
        self._memory.forget(address.hex())
        if delay:
            self._loop.wake(("returned", address), self._loop.now() + delay, lambda _now: self._on_returned(address))
        else:
            self._withdraw(address)

    def _withdraw(self, address: bytes) -> None:
        if self.listings.pop(address, None) is not None:
            self.version += 1

    def _on_returned(self, address: bytes) -> None:
        self._withdraw(address)
        self._loop.wake((self, "returned"), self._loop.now() + SETTLE_TIME, lambda _now: self.on_change())

    def _conclude(self) -> None:
        """Release the VIPs that have ended, save the others, and tell the owner."""
        released, self._to_release = self._to_release, []
        self._release(released)
        self._save()
        self.on_change()

    def _release(self, addresses: Collection[bytes]) -> None:
        kept = [address for address, vip in self._vips.items() if vip.departure.has_begun]
        if addresses:
            self._worker.run(functools.partial(self._kernel.release, addresses, kept), _ignore)

    def _record_failure(self, vip: _FormerVip, failure: str) -> None:
        self.failure = failure
        log.error("(%s) cannot finish its connections: %s", vip.floating.instance, failure)

    def _save(self) -> None:
        for address, vip in self._vips.items():
            floating, times = vip.floating, (vip.departure.left_at, vip.departure.deadline, vip.departure.began_at)
            record = (address.hex(), floating.instance, floating.interface, floating.timeout, *times)
            self._memory.keep(address.hex(), record)
        self._memory.save()


def _sort_connections(vip: _FormerVip, survey: Survey) -> tuple[list[Row], list[Connection]]:
    """Return the VIP's connections that can be finished, and those of this host's own programs, which cannot.

    Those programs now send to the new master, which cannot pass their packets back to their source.
    """
    surveyed, local = survey.connections[vip.floating.address], {vip.floating.address, *survey.addresses}
    rows = [(connection, activity) for connection, activity in surveyed if connection not in vip.aborted]
    remote_rows = [(connection, activity) for connection, activity in rows if connection.peer not in local]
    return remote_rows, [connection for connection, _activity in rows if connection.peer in local]


def _ignore(_result: object) -> None:
    """Take the result of work that has no next step."""
