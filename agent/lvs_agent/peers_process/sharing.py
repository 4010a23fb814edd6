# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves addresses together with the other directors (active_active): tells them this director's part, and applies it.

shares/agreement.py decides. This file collects what it needs: the states of the virtual routers, requests to stand by,
and what the other directors tell over the link.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Any, Callable, Dict, FrozenSet, Mapping, Tuple

from ..shares.agreement import CELLS, Share, ShareState, decide, parse_state
from .sharing_io import Kernel, own_name

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.shares import Shared

log = logging.getLogger("peers")

LOOK = 0.2
"""Seconds between two decisions, if nothing is heard in between."""
RENEW = 0.8
"""Seconds after which the rules are renewed and the others hear of this director again."""
STEADY = 0.3
"""Seconds after a virtual router left FAULT in which the VRRP process may say that it waits for connections."""
DEAF = 4.0
"""Seconds without a frame to the shared MAC address after which the switch does not send them here."""
_SERVES = ("MASTER", "BACKUP")


class Sharing:
    """The shared addresses. `answering` gives the directors that answer on the link, `tell` sends `told()` to them,
    `fetch` gets their connections, because clients of theirs come here.
    """

    def __init__(
        self,
        loop: Loop,
        answering: Callable[[], FrozenSet[str]],
        tell: Callable[[], None],
        fetch: Callable[[], None],
    ) -> None:
        self._loop, self._answering, self._tell, self._fetch = loop, answering, tell, fetch
        self.kernel = Kernel()
        self.name = ""
        self.ready = True
        """Whether this director may accept clients; not while it waits for the connections of the others."""
        self.shared: Tuple[Shared, ...] = ()
        self.shares: Dict[str, Share] = {}
        self.states: Mapping[str, str] = {}
        self._well: Dict[str, float] = {}
        """By virtual router: since when it is in no fault."""
        self.requests: Mapping[str, Tuple[str, float]] = {}
        self._peers: Tuple[str, ...] = ()
        self._others: Dict[str, Tuple[str, Dict[str, ShareState]]] = {}
        """By the address of the link: the name that a director gives itself, and its stands by shared address."""
        self._served: Dict[str, Shared] = {}
        self._renewed = float("-inf")
        self._heard: Dict[str, float] = {}
        """By shared address: when a frame of another director to its MAC address last arrived, or nobody sent any."""

    @property
    def serving(self) -> bool:
        """Whether this director accepts clients of any shared address."""
        return any(share.cells for share in self.shares.values())

    def configure(self, shared: Tuple[Shared, ...], peers: Tuple[str, ...]) -> None:
        """Use this plan. An address that has changed is set anew."""
        for one in set(self._served.values()) - set(shared):
            self._leave(one)
        self.shared, self._peers = shared, peers
        self.shares = {one.key: self.shares.get(one.key, Share()) for one in shared}
        self._others = {peer: told for peer, told in self._others.items() if peer in peers}
        self.look()

    def close(self) -> None:
        """Give the clients to the others, then remove everything that was set."""
        self.ready = False
        self.look()
        for one in tuple(self._served.values()):
            self._leave(one)
        self._loop.wake(self, None, lambda _now: None)

    def follow(self, states: Mapping[str, str]) -> None:
        """Take the states of this host's virtual routers."""
        now = self._loop.now()
        self._well = {name: self._well.get(name, now) for name, state in states.items() if state in _SERVES}
        self.states = states
        self.look()

    # the link

    def told(self) -> Dict[str, Any]:
        """What the other directors hear, JSON-able; empty without shared addresses."""
        if not self.shared:
            return {}
        return {"name": self.name, "shares": {key: share.stand.told() for key, share in self.shares.items()}}

    def hear(self, peer: str, told: Mapping[str, Any]) -> None:
        """Take what another director tells. Raises ValueError if it has another form."""
        shares = told["shares"]
        if not isinstance(shares, dict) or not isinstance(told.get("name"), str):
            raise ValueError("shares of another form")  # noqa: TRY004 - as every fault in a message
        heard = (told["name"], {str(key): parse_state(each) for key, each in shares.items()})
        if self._others.get(peer) != heard:
            self._others[peer] = heard
            self.look()

    # decisions

    def look(self, _now: float = 0.0) -> None:
        """Decide and apply this director's part of each shared address."""
        if not self.shared:
            self._loop.wake(self, None, self.look)
            return
        now = self._loop.now()
        self.name = own_name(self._peers) or self.name
        due = now - self._renewed >= RENEW
        changed = [self._share(one, now, renew=due) for one in self.shared]
        if due:
            self._renewed = now
        self._loop.wake(self, now + LOOK, self.look)
        if due or any(changed):
            self._tell()

    def _share(self, one: Shared, now: float, *, renew: bool) -> bool:
        """Apply the part of one address; whether the others have to hear of a change."""
        before, state = self.shares[one.key], self.states.get(one.instance, "")
        well = now - self._well.get(one.instance, now) >= STEADY
        others = self._others_of(one)
        alone = not others or (state == "MASTER" and not any(each.weight for each in others.values()))
        if self.kernel.hears(one) or alone:  # else the MASTER takes the clients, even if it may not get them
            self._heard[one.key] = now
        able = self.ready and well and not self.drained(one) and not self.kernel.trouble and not self._deaf(one, now)
        own = ShareState(one.weight if able else 0, master=state == "MASTER")
        after = decide(before, self.name, own, others, now, one.patience)
        present = after.present and state in _SERVES
        if present and one.key not in self._served:
            if renew or not self.kernel.trouble:
                before = self._serve(one)
        elif one.key in self._served and not present:
            self._leave(one)
        elif one.key in self._served and renew:
            if not self.kernel.renew(one):  # another program has removed the rules
                before = self._serve(one)
            self.kernel.call(one)
        if one.key in self._served and after.cells != before.cells:
            self.kernel.accept(one, after.cells)
            log.info("%s: accepts %.1f %% of the clients", one.key, 100 * len(after.cells) / CELLS)
            if after.cells - before.cells and set(before.weights) - set(after.weights) & set(others):
                self._fetch()
        self.shares[one.key] = after
        return after.stand != before.stand

    def _serve(self, one: Shared) -> Share:
        """Set everything anew; the new rules accept nobody yet, as the returned share says."""
        self._served.pop(one.key, None)
        if self.kernel.serve(one):
            self._served[one.key] = one
            self.kernel.renew(one)
            self.kernel.call(one)
        return Share()

    def drained(self, one: Shared) -> bool:
        """Whether an operator told this director to stand by."""
        return self.requests.get(one.instance, ("", 0.0))[0] == "standby"

    def _deaf(self, one: Shared, now: float) -> bool:
        """Whether the switch keeps the clients' frames from this director, so that another one has to take them."""
        return now - self._heard.get(one.key, float("-inf")) >= DEAF

    def _others_of(self, one: Shared) -> Dict[str, ShareState]:
        answering = self._answering()
        heard = (self._others[peer] for peer in self._others if peer in answering)
        return {name: stands[one.key] for name, stands in heard if one.key in stands}

    def _leave(self, one: Shared) -> None:
        self.kernel.leave(one)
        self._served.pop(one.key, None)
        self.shares.pop(one.key, None)
        self._heard.pop(one.key, None)
        log.info("%s: this director does not serve it any more", one.key)

    # status

    def status(self) -> Dict[str, Any]:
        """By shared address: the part of the clients that each director has, from 0 to 1, and whether all agree."""
        found = {}
        for one in self.shared:
            share = self.shares[one.key]
            total = sum(share.weights.values()) or 1
            found[one.key] = {
                "instance": one.instance,
                "share": round(len(share.cells) / CELLS, 4),
                "directors": {name: round(weight / total, 4) for name, weight in sorted(share.weights.items())},
                "agreed": share.agreed,
                "drained": self.drained(one),
                "trouble": self._trouble(one),
            }
        return found

    def _trouble(self, one: Shared) -> str:
        if self.kernel.trouble or one.key not in self._served:
            return self.kernel.trouble
        if not self._deaf(one, self._loop.now()):
            return ""
        return (
            f"the switch does not send frames for {one.rules.mac} to {one.rules.interface}, so this director gets no"
            " clients; where no switch can do that, use routers with ECMP instead of active_active"
        )
