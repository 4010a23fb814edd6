# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves addresses together with the other directors (active_active): exchanges the reports of all shared addresses
with those directors and with the VRRP process.
"""

from __future__ import annotations

import math
import os
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Callable

from ..peers.returning import SILENCE
from ..shares.agreement import CELLS, ShareState, digest_weights
from ..shares.fallback import REPORT_TTL, Election, SharesReport, VrrpReport
from ..shares.machine import Phase
from .shared_address import BEACON_TTL, RENEW_INTERVAL, Context, SharedAddress

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Share

    from ..ipc.direct_io import DirectLine
    from ..loop import Loop
    from ..plan.shares import SharedRouter
    from .sharing_io import Kernel

UPDATE_INTERVAL = 0.25
"""Seconds between two decisions, if nothing changes in between."""
STOP_DELAY = 0.05
"""Seconds after this process's end in which the VRRP process ends too, if the whole agent stops."""


@dataclass(frozen=True)
class Link:
    """The link to the other directors: who answers, sending them the reports, and fetching their connections."""

    answering: Callable[[], Collection[str]]
    send_reports: Callable[[], None]
    fetch_connections: Callable[[Callable[[], None]], None]
    """Calls back when the connections that are still missing are protected."""


class Sharing:
    """All shared addresses."""

    def __init__(self, loop: Loop, kernel: Kernel, line: DirectLine, link: Link) -> None:
        self._loop, self._kernel, self._line, self._link = loop, kernel, line, link
        self.context = Context("", os.urandom(4).hex(), has_key=False, peers=0)
        self.ready = True
        """Whether this director wants clients; not while it waits for the connections of the others."""
        self.is_impaired = self._is_stopping = False
        self.yielding: Collection[str] = ()
        """The instances whose services another director serves better."""
        self.requests: Mapping[str, tuple[str, float]] = {}
        self.addresses: dict[str, SharedAddress] = {}
        self.reports: dict[str, ShareState] = {}
        """The reports for the other directors, by shared address."""
        self.vrids: Mapping[str, int] = {}
        """By shared address."""
        self._other_vrids: dict[str, tuple[Mapping[str, int], float]] = {}
        """By the address of the link: those of another director, and since when it reports them."""
        self._peers: tuple[str, ...] = ()
        self._others: dict[str, tuple[str, Mapping[str, ShareState]]] = {}
        """By the address of the link: the name that a director gives itself, and its reports."""
        self._vrrp = VrrpReport()
        self._sent_at = -math.inf
        line.watch(loop, self._read_line)

    @property
    def serving(self) -> bool:
        """Whether this director accepts clients of any shared address."""
        return any(one.share.cells for one in self.addresses.values())

    @property
    def is_in_fallback(self) -> bool:
        """Whether the VRRP process serves all clients of a shared address."""
        return any(one.election.plain for one in self.addresses.values())

    @property
    def is_proposing(self) -> bool:
        """Whether this director leads, and the others wait for its word before they take their new clients."""
        return any(one.share.phase is Phase.LEADING and not one.share.agreed for one in self.addresses.values())

    def configure(
        self, planned: tuple[SharedRouter, ...], peers: tuple[str, ...], configured: Collection[str], *, has_key: bool
    ) -> None:
        """Use this plan. configured: all virtual addresses of the file."""
        plans = {plan.key: plan for plan in planned}
        for key, one in list(self.addresses.items()):
            if key in plans and (plans[key].rules, plans[key].addresses) == (one.plan.rules, one.plan.addresses):
                one.plan = plans[key]
            else:
                self.addresses.pop(key).close(self.context, configured)
        for key in plans.keys() - self.addresses.keys():
            fetch = self._link.fetch_connections
            self.addresses[key] = SharedAddress(self._loop, self._kernel, plans[key], self.request_update, fetch)
        self._peers, self._sent_at = peers, -math.inf
        self.vrids = {key: plan.rules.vrid for key, plan in plans.items()}
        self._others = {peer: heard for peer, heard in self._others.items() if peer in peers}
        self.context = replace(self.context, has_key=has_key, peers=len(peers))
        self.update()

    def close(self) -> None:
        """Remove everything that was set. A leader gives its clients to the others with its last report."""
        self.reports, self.vrids = {}, {}
        for key, one in self.addresses.items():
            report, weights = one.share.report, dict(one.share.weights)
            one.close(self.context)
            weights.pop(self.context.name, None)
            if report is not None and report.agreed and weights:  # only its own cells move, so nobody has to confirm
                self.reports[key] = replace(report, weight=0, view=digest_weights(weights), weights=weights)
        if self.addresses:
            self._link.send_reports()
            expired = len(self.reports) < len(self.addresses)
            sent_at = self._loop.now() - (REPORT_TTL - STOP_DELAY if expired else 0.0)
            self._line.send(SharesReport(sent_at, frozenset(self.addresses)))
        self.addresses = {}

    def on_reports(self, peer: str, name: str, reports: Mapping[str, ShareState], vrids: Mapping[str, int]) -> None:
        """Take another director's reports."""
        before = self._others.get(peer)
        if peer not in self._other_vrids or self._other_vrids[peer][0] != vrids:
            self._other_vrids[peer] = (vrids, self._loop.now())
            for key in self.addresses.keys() - vrids.keys():
                self.addresses[key].forget_claim(name)
        for key, report in reports.items():
            if key in self.addresses:
                self.addresses[key].on_report(name, report)
        if before == (name, reports):
            return
        if before:
            for key, report in before[1].items():
                if report.master and key in self.addresses:  # a master that withdraws has led until now
                    self.addresses[key].leader_at = self._loop.now()
        self._others[peer] = (name, reports)
        self.request_update()

    def on_impaired(self, reason: str) -> None:
        """Take why this director cannot forward, or ''. It then accepts clients only if no other director does."""
        self.is_impaired = bool(reason)
        self.request_update()

    def give_clients_away(self) -> None:
        """Prepare a stop. As in standby, this director keeps clients only while no other director wants them."""
        self._is_stopping = True
        self.request_update()

    def forget_others(self) -> None:
        """The link is closed."""
        self._others = {}

    def _read_line(self) -> None:
        report, before = self._line.receive(), self._vrrp
        if isinstance(report, VrrpReport):
            self._vrrp = report
            states = [{key: (one.state, one.plain) for key, one in each.elections.items()} for each in (before, report)]
            if states[0] != states[1]:
                self.request_update()

    def request_update(self) -> None:
        """Decide when all waiting messages have been read: an older one may give cells that a newer one takes."""
        if self.addresses:
            self._loop.wake(self, self._loop.now(), self.update)

    def update(self, _now: float = 0.0) -> None:
        """Decide and apply this director's part of each shared address, and report it."""
        if not self.addresses and not self.reports:
            return
        self._read_line()
        now, answering = self._loop.now(), self._link.answering()
        self._loop.wake(self, now + UPDATE_INTERVAL, self.update)
        due = now - self._sent_at >= RENEW_INTERVAL
        if due:
            self.context = replace(self.context, name=self._kernel.find_name(self._peers) or self.context.name)
        elections = self._vrrp.elections if now - self._vrrp.sent_at < REPORT_TTL else {}
        heard = [self._others[peer] for peer in self._peers if peer in answering and peer in self._others]
        for key, one in self.addresses.items():
            others = {name: reports[key] for name, reports in heard if key in reports}
            is_unable = self.is_impaired or self._is_stopping or one.plan.instance in self.yielding
            one.update(
                self.context,
                elections.get(key, Election()),
                others,
                willing=self.ready and not (is_unable or self._is_drained(one)),
            )
        served = frozenset(key for key, one in self.addresses.items() if one.is_served(now))
        blocked = frozenset(key for key, one in self.addresses.items() if one.is_blocked)
        self._line.send(SharesReport(self._loop.now(), served, blocked))
        reports = {key: one.share.report for key, one in self.addresses.items() if one.share.report is not None}
        if due or reports != self.reports:
            self.reports, self._sent_at = reports, now
            self._link.send_reports()

    def find_better_served(self) -> tuple[str, ...]:
        """The virtual routers whose master can share its clients while this director, without a key, cannot."""
        return tuple(
            one.plan.instance
            for one in self.addresses.values()
            if not self.context.has_key
            and any(each.master and each.has_key for each in one.find_beacons(2 * BEACON_TTL))
        )

    def list_unshared(self) -> Iterator[tuple[str, str]]:
        """Each answering director with each shared address that its file does not share."""
        for peer in self._link.answering():
            vrids, since = self._other_vrids.get(peer, ({}, math.inf))
            if self._loop.now() - since > SILENCE:  # until then it may be stopping
                yield from ((peer, key) for key in self.vrids if key not in vrids)

    def _explain_trouble(self, key: str) -> str:
        """With different VRIDs the beacons go to different MAC addresses, which looks like a fault of the switch."""
        one = self.addresses[key]
        if one.error:
            return one.explain_trouble()
        for peer in self._link.answering():
            vrids, _since = self._other_vrids.get(peer, ({}, math.inf))
            vrid = vrids.get(key, self.vrids[key])
            if vrid != self.vrids[key]:
                return f"the director {peer} has it with virtual_router_id {vrid}, this one with {self.vrids[key]}"
        return one.explain_trouble()

    def _is_drained(self, one: SharedAddress) -> bool:
        """Whether an operator told this director to stand by."""
        return self.requests.get(one.plan.instance, ("", 0.0))[0] == "standby"

    def status(self) -> dict[str, Share]:
        """By shared address: the part of the clients that each director has, from 0 to 1, and whether all agree."""
        status: dict[str, Share] = {}
        for key, one in self.addresses.items():
            share = one.share
            weights = (
                {self.context.name: 1} if one.election.plain else share.weights if share.cells or share.agreed else {}
            )
            total = sum(weights.values())
            status[key] = {
                "instance": one.plan.instance,
                "share": 1.0 if one.election.plain else round(len(one.rules.cells) / CELLS, 4),
                "directors": {name: round(weight / total, 4) for name, weight in sorted(weights.items())},
                "agreed": share.agreed,
                "drained": self._is_drained(one),
                "trouble": self._explain_trouble(key),
                "broken": bool(one.error),
            }
            if masters := [name for name, since in one.rivals.items() if self._loop.now() - since > SILENCE]:
                status[key]["other_masters"] = masters
        return status
