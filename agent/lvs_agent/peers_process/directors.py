# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exchanges states with the other directors in the file.

While the VRRP process delays its takeover (`returning`), this tells it when it may continue; peers/returning.py has the
conditions. exchange.py transfers the connections.
"""

from __future__ import annotations

import functools
import json
import logging
import os
from dataclasses import replace
from typing import TYPE_CHECKING, Dict, FrozenSet, Iterable, List, Mapping, Optional, Tuple

from ..ipc import messages
from ..peers import reach, returning, two_masters
from ..peers.returning import Peer, PeerState
from ..peers.session import NAME
from ..peers.stream_io import Caller, Listener, Stream
from ..peers.takeover_filter import TakeoverFilter
from ..peers.takeover_filter_io import Rules
from . import samples
from .exchange import Exchange, TransferProgress
from .nodes_io import Nodes
from .sharing import Sharing

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.peers import Plan

log = logging.getLogger("peers")

RETURNING_INTERVAL, IDLE_INTERVAL = 0.1, 1.0
"""Seconds between two status messages, while this director is returning and otherwise."""
REFETCH_DELAYS = (0.0, 0.05, 0.15, 0.4, 1.0, 2.0)
"""Seconds after the takeover at which to request connections that began on the old master in the meantime."""
MASTERS = 4000
"""The most virtual routers that one message names."""
STALE_WINDOW = 0.5
"""Seconds after allowing a takeover in which a `returning` message may be older than that."""
RETURNING_TTL = 3.0
"""Seconds for which a `returning` message from the VRRP process is valid; it is repeated every second."""


class Directors:
    """The link to all other directors. `tell` sends to the parent process."""

    def __init__(self, loop: Loop, tell: messages.Send) -> None:
        self.loop, self.tell = loop, tell
        self.plan: Optional[Plan] = None
        self.here = PeerState()
        self.peers: Dict[str, Peer] = {}
        self.exchange = Exchange(loop, self._answered)
        self.waits: tuple[str, ...] = ()
        self.trouble = ""
        """Why the port cannot be opened; '' if it is open."""
        self.nodes = Nodes(loop)
        self.missing = samples.SyncSampler(loop, self.exchange.connections)
        self._sampled = float("-inf")
        self.reach = reach.Reach()
        self.both_master: Dict[str, Mapping[str, float]] = {}
        """By director: since when each virtual router is MASTER there and here."""
        self._quiet_since = float("-inf")
        self._name = os.urandom(NAME)
        self._quiet = Rules()
        self._states: Dict[str, str] = {}
        self.sharing = Sharing(loop, self._answering, self._tell_state, self._fetch)
        self.callers: Dict[str, Caller] = {}
        self.listener: Optional[Listener] = None
        self._since: Optional[float] = None
        """Since when the VRRP process delays its takeover; None if it does not."""
        self._held_at = self._allowed_at = float("-inf")

    # configuration

    def configure(self, plan: Plan) -> None:
        """Use this plan, and reconnect if the directors, port or key changed."""
        before, self.plan = self.plan, plan
        self.exchange.namespace = plan.namespace
        self.here = replace(self.here, services=plan.services, settled=self.here.settled or not plan.checked)
        if before is None or (before.peers, before.port, before.key) != (plan.peers, plan.port, plan.key):
            self._disconnect()
            self.peers = {address: Peer() for address, _port in plan.peers}
            self._listen()
            for address, port in plan.peers:
                begun = functools.partial(self._on_connected, address)
                self.callers[address] = Caller(self.loop, (address, port), plan.key, self._name, begun)
        self.nodes.configure(plan.nodes)
        self.sharing.configure(plan.shared, tuple(self.peers))
        self._turn(self.loop.now())

    def close(self) -> None:
        """Close all connections."""
        self.sharing.close()
        self._disconnect()
        self._quiet.remove()
        self.nodes.close()
        self.exchange.close()

    def _disconnect(self) -> None:
        for caller in self.callers.values():
            caller.close()
        self.callers = {}
        if self.listener is not None:
            self.listener.close()
        self.listener = None
        self.exchange.givers = {}

    def _listen(self, _now: float = 0.0) -> None:
        """Open the port; retry if it fails, because the previous process may still have it."""
        if self.plan is None or self.listener is not None:
            return
        try:
            self.listener = Listener(self.loop, self.plan.port, self.plan.key, self._name, self._on_accepted)
        except OSError as error:
            if error.strerror != self.trouble:
                self.trouble = error.strerror or str(error)
                log.warning("port %d for other directors: %s; tried again", self.plan.port, self.trouble)
            self.loop.wake("listen", self.loop.now() + 0.5, self._listen)
            return
        self.trouble = ""
        self.listener.known = {address: [] for address in self.peers}

    # this director

    def hear(self, states: Mapping[str, str]) -> None:
        """Take the states of the virtual routers."""
        before, self._states = self._masters(), dict(states)
        self.sharing.follow(states)
        if self._masters().keys() - before.keys():
            self.taking_over()
        if self._serves() is not self.here.master or self._masters() != before:
            self._turn(self.loop.now())

    def _masters(self) -> Dict[str, str]:
        """By name, what identifies each virtual router that is MASTER here."""
        routers = self.plan.routers if self.plan is not None else ()
        return {name: identity for name, identity in routers if self._states.get(name) == "MASTER"}

    def taking_over(self) -> None:
        """A virtual router is about to become MASTER, or has just done so: get the newest connections."""
        serving = any(self.peers[name].said.master for name in self._answering())
        if (
            serving
            and self.plan is not None
            and self.plan.syncs
            and self.loop.now() - self._quiet_since > REFETCH_DELAYS[-1]
        ):
            self._fetch()

    def _serves(self) -> bool:
        """Whether a virtual router is MASTER here, or this director accepts clients of a shared address."""
        return "MASTER" in self._states.values() or self.sharing.serving

    def requested(self, requests: Mapping[str, Tuple[str, float]]) -> None:
        """Take the operator's mastership requests: a director that stands by gives its clients away."""
        self.sharing.requests = requests
        self.sharing.look()

    def settled(self, *, settled: bool) -> None:
        """Take the checker's answer whether every check has a result."""
        self.here = replace(self.here, settled=settled)

    def returning(self) -> None:
        """The VRRP process reports that it delays its takeover."""
        if self.loop.now() - self._allowed_at < STALE_WINDOW:
            return
        self._held_at = self.loop.now()
        self.sharing.ready = False
        if self._since is None:
            self._since = self._held_at
            self.exchange.taken = {}
            self.peers = {name: replace(peer, given=False, refused="") for name, peer in self.peers.items()}
            self.here = replace(self.here, returning=True)
            for name, caller in self.callers.items():
                if not returning.is_alive(self.peers[name], self._held_at):
                    caller.anew()
            self._turn(self._held_at)

    def _turn(self, now: float) -> None:
        """The periodic work: exchange states, request connections, and decide whether the takeover may continue."""
        if self._since is not None and now - self._held_at > RETURNING_TTL:
            self._end_return()
        if self._since is not None:
            self._look_for_daemon()
        if not self.here.settled:
            self.tell(messages.AskSettled())
        self._compare_reach(now)
        if now - self._sampled >= samples.EVERY and not self.here.master and self._since is None:
            self._sampled = now
            self._look_for_daemon()
            for name, caller in self.callers.items():
                if caller.stream is not None and self.peers[name].said.master and self.here.syncid >= 0:
                    caller.stream.send_json({"ask": "sample"})
        self._tell_state()
        self._judge(now)
        self.loop.wake("turn", now + (IDLE_INTERVAL if self._since is None else RETURNING_INTERVAL), self._turn)

    def _send_state(self, stream: Stream) -> None:
        """Two messages, because the first one of a connection has to be short."""
        stream.send_json({"said": self.here.told(), **self.sharing.told()})
        stream.send_json({"masters": list(self._masters().values())[:MASTERS]})

    def _tell_state(self) -> None:
        self.here = replace(self.here, master=self._serves())
        for caller in self.callers.values():
            if caller.stream is not None:
                self._send_state(caller.stream)

    def _answering(self) -> FrozenSet[str]:
        now = self.loop.now()
        return frozenset(name for name, peer in self.peers.items() if returning.is_alive(peer, now))

    def _fetch(self) -> None:
        """Get the connections of the other directors, because their clients come here now."""
        self._look_for_daemon()
        self._be_quiet()
        self._ask_later(self._answering())

    def _compare_reach(self, now: float) -> None:
        """Check whether another director reaches more ping nodes."""
        if self.plan is None or not self.plan.nodes:
            self.reach = reach.Reach()
            return
        if now < self.nodes.since:
            return
        self.here = replace(self.here, reached=self.nodes.reached())
        able = [
            peer.said.reached
            for peer in self.peers.values()
            if returning.is_alive(peer, now) and peer.said.settled and not peer.said.returning
        ]
        before, self.reach = self.reach, reach.judge(self.reach, self.here.reached, able, now)
        gives = self.reach.gives_way
        if gives is not before.gives_way:
            what = "gives way to one that reaches more" if gives else "reaches as many as the others again"
            log.warning("this director reaches %d of %d ping nodes: %s", self.here.reached, len(self.plan.nodes), what)
        if gives or before.gives_way:
            self.tell(messages.GiveWay(gives))

    def _judge(self, now: float) -> None:
        if self._since is None:
            return
        for name, peer in self.peers.items():
            if returning.wanted(self.here, peer, now):
                self._ask(name)
        self._compare_reach(now)
        syncs, before = self.plan is not None and self.plan.syncs, self.waits
        pings = now < self.nodes.since or self.reach.since is not None
        self.waits = returning.takeover_blockers(self.here, self.peers, self._since, now, syncs=syncs, pings=pings)
        if self.waits:
            for taken in self.exchange.taken.values():
                taken.last = False
            if self.waits != before:
                log.info("before it takes over, this director waits for %s", ", ".join(self.waits))
            return
        serving = [name for name, peer in self.peers.items() if returning.is_alive(peer, now) and peer.said.master]
        late = [name for name in serving if self.peers[name].given and not self._last_answered(name)]
        for name in late:
            self._ask(name, last=True)
        if not late:
            self._allow_takeover(serving)

    def _last_answered(self, name: str) -> bool:
        """Whether the last request before the takeover is answered."""
        taken = self.exchange.taken[name]
        return taken.last and not taken.asking

    def _allow_takeover(self, serving: List[str]) -> None:
        """Let the VRRP process continue: with a planned switch if another director serves, else as without the link."""
        for name in serving:
            taken = self.exchange.taken.get(name, TransferProgress())
            why = self.peers[name].refused
            log.info(
                "%d connections of %s are here%s%s",
                taken.connections,
                name,
                f", {taken.lacking} did not arrive" if taken.lacking else "",
                f"; {why}" if why else "",
            )
        if serving:
            self._be_quiet()
        self.tell(messages.Returned(switch=bool(serving)))
        self._allowed_at = self.loop.now()
        self._end_return()
        self._ask_later(serving)

    def _be_quiet(self) -> None:
        """Drop packets of connections that may be on their way to this director."""
        self._quiet.set(self.plan.quiet if self.plan is not None else TakeoverFilter())
        self._quiet_since = self.loop.now()
        self.loop.wake("quiet", self.loop.now() + REFETCH_DELAYS[-1] + 1.0, lambda _now: self._quiet.remove())

    def _ask_later(self, names: Iterable[str]) -> None:
        """Request connections that begin on these directors until the switch is over."""
        now = self.loop.now()
        for name in names:
            for seconds in REFETCH_DELAYS:
                self.loop.wake(("after", name, seconds), now + seconds, functools.partial(self._ask, name))

    def _end_return(self) -> None:
        self._since, self.waits = None, ()
        self.here = replace(self.here, returning=False)
        self.sharing.ready = True

    # receiving connections

    def _look_for_daemon(self) -> None:
        self.here = replace(self.here, syncid=self.exchange.find_daemon())

    def _ask(self, name: str, _now: float = 0.0, *, last: bool = False) -> None:
        stream = self.callers[name].stream if name in self.callers else None
        self.exchange.ask(name, stream, last=last, returning=self._since is not None)

    def _answered(self, name: str, all_here: bool) -> None:
        if all_here and name in self.peers:
            self.peers[name] = replace(self.peers[name], given=True)
        self._judge(self.loop.now())

    # the link

    def _on_connected(self, name: str, stream: Stream) -> None:
        """Set up a stream that this director opened."""
        if name in self.exchange.taken:
            self.exchange.taken[name].asking = False
        stream.on_message = lambda _stream, body: self._message(name, stream, body, caller=True)
        self._send_state(stream)

    def _on_accepted(self, stream: Stream, name: str) -> None:
        stream.on_message = lambda _stream, body: self._message(name, stream, body, caller=False)
        gone = stream.on_gone

        def forget(ended: Stream, why: str) -> None:
            self.exchange.givers.pop(ended, None)
            gone(ended, why)

        stream.on_gone = forget

    def _message(self, name: str, stream: Stream, body: bytes, *, caller: bool) -> None:
        """Handle an authenticated message. Unknown ones come from a newer version and are ignored."""
        if body[:1] == b"D":
            if caller:
                self.exchange.receive(name, body[1:], returning=self._since is not None)
            return
        try:
            told = json.loads(body)
            if "said" in told:
                self._on_state(name, returning.parse_state(told["said"]))
                if "shares" in told:
                    self.sharing.hear(name, told)
                if not caller:
                    self._send_state(stream)
            if "masters" in told:
                self._compare_masters(name, frozenset(told["masters"]))
            if told.get("ask") == "connections" and not caller:
                self.exchange.give(stream, told.get("syncid"), whole=bool(told.get("whole")))
            if told.get("ask") == "sample" and not caller:
                stream.send_json({"sample": samples.sample(self.exchange.connections())})
            if caller and "sample" in told:
                self.missing.look(told["sample"])
            if caller and "given" in told:
                self.exchange.complete(name, int(told["given"]), returning=self._since is not None)
            if caller and "refused" in told:
                self.peers[name] = replace(self.peers[name], refused=str(told["refused"]))
        except OSError as error:
            log.debug("no list of connections: %s", error)
        except (ValueError, TypeError, AttributeError) as error:
            log.warning("%s says what is not understood here: %s", name, error)

    def _compare_masters(self, name: str, identities: FrozenSet[str]) -> None:
        now, ours = self.loop.now(), self._masters()
        theirs = {router for router, identity in ours.items() if identity in identities}
        silent = name not in self.both_master
        found = two_masters.compare(self.both_master.get(name, {}), ours.keys(), theirs, now, was_silent=silent)
        self.both_master[name] = found.both
        for router in found.advertise:
            self.tell(messages.Advertise(router))
        for router in found.announce:
            self.tell(messages.Announce(router))

    def _on_state(self, name: str, said: PeerState) -> None:
        now, before = self.loop.now(), self.peers[name]
        if not returning.is_alive(before, now):
            log.info("%s answers", name)
            self.both_master.pop(name, None)
        self.peers[name] = replace(before, said=said, heard=now)
        if said != before.said:
            self._judge(now)
