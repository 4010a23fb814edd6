# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary` in a tracked check or script: applies vrrp/primary_host.py to the virtual routers.

A host that passes without a right to the writes is in FAULT, like a replica. A master whose application is silent, or
cannot be asked, keeps the VIPs and offers them, so only a successor takes them. A read-only database gets the VIPs only
while no other accepts writes.

A *precedence* is a reason that raises a master's priority, so that the right one stays master when a partition heals.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.effective import FIRST_DIRECTOR_PRIORITY
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from .. import primary_advice, primary_conflicts
from ..ipc import messages
from ..primary_evidence import Role, TrackedRole, keeps_clients
from ..succession import HostReport, Record, Standing, Witness
from ..vrrp import primary_host
from ..vrrp.overheard import MIN_SILENCE
from ..vrrp.planned import LOWEST_PRIORITY
from ..vrrp.primary_host import HERE, Host, View
from ..vrrp.reasons import PRECEDENCES, READ_ONLY_PRIORITY, Reason
from ..vrrp.router import State
from .interface import text

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..loop import Loop
    from ..vrrp import track
    from .arbiter import Arbiter
    from .instance import VirtualRouter
    from .tracking import Tracking

log = logging.getLogger("lvs-agent")

INTERVAL = 0.5
REPORT_LIFETIME = 3.0
"""Seconds. A linked host repeats its reports every second."""
_FAILS, _PASSES = 0, 1
"""Values in `track.Verdicts`, where None is no result yet."""


class PrimaryRole:
    """`apply` passes the tracking of one virtual router to its state machine again. The owner sets `list_peers`."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        tracking: Tracking,
        arbiter: Arbiter,
        apply: Callable[[VirtualRouter], None],
        send: messages.Send,
    ) -> None:
        self._send = send
        self._loop, self._routers, self._tracking, self._arbiter, self._apply = loop, routers, tracking, arbiter, apply
        self.list_peers: Callable[[], tuple[str, ...]] = tuple
        self.former_states: Mapping[str, str] = {}
        """Those that the previous process has reported."""
        self._hosts: dict[str, Host] = {}
        self._by_checks: dict[frozenset[tuple[str, str]], Host] = {}
        """The last state for each set of tracked objects, from which an instance with a new VIP continues."""
        self._published: Mapping[str, HostReport] = {}
        self._last_messages: dict[str, messages.PeerPrimaries] = {}
        self._heard_at: dict[str, float] = {}
        """By linked host: its last message, and when that arrived."""
        self._records: Mapping[str, Record] = {}
        self._masters_records: dict[str, Mapping[str, Record]] = {}
        """Those of the services with one_primary: the checker's, and the last ones of each linked master."""
        self._alone_since: Mapping[str, Record] = {}
        """The checker's first ones since the directors may be split."""
        self._precedences: set[Reason] = set()
        """Those that the services give this director."""
        self._trusted: set[str] = set()
        """The instances for which an operator has asked for a takeover."""
        self._is_reviewing = False

    def inherit(self, reports: Mapping[str, HostReport]) -> None:
        """Continue from the last reports of an earlier process."""
        self._published = reports

    def on_peer(self, message: messages.PeerPrimaries) -> None:
        """Take what a linked host knows, and judge the instances and the services again by it."""
        peer = message.peer
        last_reports = self._last_messages[peer].reports if peer in self._last_messages else {}
        self._last_messages[peer], self._heard_at[peer] = message, self._loop.now()
        if message.reports != last_reports:
            for name in [name for name in self._hosts if name in self._routers]:
                self._apply(self._routers[name])
        as_master = self._masters_records.get(peer, {})
        self._masters_records[peer] = {
            service: opinion.record
            for service, opinion in message.opinions.items()
            if primary_conflicts.is_of_master(opinion.record, as_master.get(service), is_master=opinion.is_master)
        }
        self.on_records(self._records)

    def on_records(self, records: Mapping[str, Record]) -> None:
        """Take the checker's elections, and give all instances the precedences that follow from them.

        VRRP must not prefer a master that has missed an election, or has elected a server that got no writes.
        """
        before, self._records = self._precedences, records
        are_heard = [peer in self._list_heard() for peer in self.list_peers()]
        self._alone_since = {
            service: self._alone_since.get(service, record)
            for service, record in records.items()
            if primary_conflicts.may_be_split(record, are_heard)
        }
        self._precedences = {reason for reason in map(self._find_precedence, records) if reason is not None}
        if self._precedences != before:
            for router in list(self._routers.values()):
                self._apply(router)

    def _find_precedence(self, service: str) -> Reason | None:
        """Return why the election of a service should make this director win against another master."""
        record, has_deposed = self._records[service], False
        for peer in self.list_peers():
            if other := self._masters_records.get(peer, {}).get(service):
                has_deposed |= primary_conflicts.has_deposed(record, other)
                has_deposed |= primary_conflicts.has_outrun(record, other)
        # A director that has just lost the VIPs could preempt before it has given up its election.
        for message in self._list_heard().values():
            if opinion := message.opinions.get(service):
                has_deposed |= primary_conflicts.voids(record, opinion.record)
        has_written = primary_conflicts.has_written_since(record, self._alone_since.get(service, record).position)
        return primary_host.choose_precedence(record, has_deposed=has_deposed, has_written=has_written)

    def _list_heard(self) -> dict[str, messages.PeerPrimaries]:
        """Return the last messages of the linked hosts that still report."""
        now, peers = self._loop.now(), self.list_peers()
        recent = (peer for peer, heard_at in self._heard_at.items() if now < heard_at + REPORT_LIFETIME)
        return {peer: self._last_messages[peer] for peer in recent if peer in peers}

    def on_master(self, name: str) -> None:
        """Record a new master's election at once, because the former primary may return at any time."""
        if name in self._hosts or self._precedences:
            self._loop.wake(self, self._loop.now(), self._review)

    def rename(self, names: Mapping[str, str]) -> None:
        """Follow a reload. names: new name by old name, of the instances that continue."""
        self._hosts = {names[name]: host for name, host in self._hosts.items() if name in names}

    def trust(self, names: Iterable[str]) -> None:
        """Let these instances take their VIPs: by a takeover, an operator says that this host has the right data.

        A replica has to be promoted first. So has a database that may be a replica, unless there is no master.
        """
        for name in names:
            refusal, router = self._find_refusal(name), self._routers[name]
            may_be_replica = refusal is Standing.UNTOLD and _hears_master(router, self._loop.now())
            if refusal not in (None, Standing.REPLICA) and not may_be_replica:
                self._trusted.add(name)
                self._apply(router)

    def list_verdicts(self, router: VirtualRouter) -> track.Verdicts:
        """Follow the role of a virtual router's database, and return the verdicts that count for it.

        Its checks fail if it has no right to the writes, and pass on a master while the role is only in doubt.
        """
        name, checks, verdicts = router.plan.name, self._list_role_checks(router), self._tracking.verdicts
        if not checks:
            return verdicts
        view = self._read_view(router)
        self._keep(name, primary_host.follow(self._find_host(router), view, self._loop.now()))
        if self._find_refusal(name):
            return {**verdicts, **dict.fromkeys(checks, _FAILS)}
        if view.role.role is Role.UNKNOWN and not view.is_master:  # no check passes until all have a result
            passing = [check for check in checks if verdicts.get(check)]
            return {**verdicts, **dict.fromkeys(passing)}
        return {**verdicts, **dict.fromkeys(self._list_doubted(router), _PASSES)}

    def detect(self, name: str) -> None:
        """Give an instance the reasons that follow from its database's role, and plan the next review of them."""
        router = self._routers[name]
        roles = self._list_roles(router)
        if doubted := self._list_doubted(router):
            kind, check = doubted[0]
            self._arbiter.add(name, Reason.ROLE_IN_DOUBT, f"{kind} {check} does not tell whether it is the primary")
        else:
            self._arbiter.remove(name, Reason.ROLE_IN_DOUBT)
        if any(tracked.is_read_only for tracked in roles):
            self._arbiter.add(name, Reason.READ_ONLY)
        else:
            self._arbiter.remove(name, Reason.READ_ONLY)
        reasons = {*self._precedences, self._hosts[name].precedence if name in self._hosts else None}
        precedence = next((reason for reason in PRECEDENCES if reason in reasons), None)
        self._hold_precedence(name, precedence if self._is_master(router) else None)
        if self._may_take_offer(router, roles):
            self._arbiter.take_missed_offer(name)
        if (roles or precedence) and not self._is_reviewing:
            self._is_reviewing = True
            self._loop.wake(self, self._loop.now() + INTERVAL, self._review)

    def _may_take_offer(self, router: VirtualRouter, roles: list[TrackedRole]) -> bool:
        """Return whether the master offers its VIPs, and this backup's database has become able to take the writes."""
        machine = router.machine
        is_offered = bool(machine.master) and machine.master_priority in (LOWEST_PRIORITY, READ_ONLY_PRIORITY)
        is_writable = bool(roles) and all(tracked.role is Role.CLAIMS and not tracked.is_read_only for tracked in roles)
        return is_offered and is_writable and machine.state is State.BACKUP and not self._find_refusal(router.plan.name)

    def _hold_precedence(self, name: str, precedence: Reason | None) -> None:
        """Give an instance this precedence, and no other. Mere unheard writes do not undo a lease that it has given."""
        if precedence is Reason.UNHEARD_WRITES and Reason.SERVES_LESS in self._arbiter.list_reasons(name):
            precedence = None
        if precedence is not None:  # first, so that the priority does not fall in between
            self._arbiter.add(name, precedence)
        for reason in PRECEDENCES:
            if reason is not precedence:
                self._arbiter.remove(name, reason)

    def list_replicas(self, router: VirtualRouter) -> list[tuple[str, str]]:
        """Return the checks and scripts that pass, but count as failed because the database awaits its promotion."""
        refusal = self._find_refusal(router.plan.name)
        is_replica = refusal in (Standing.REPLICA, Standing.LAGGING, Standing.UNTOLD)
        is_read_only = any(tracked.is_read_only for tracked in self._list_roles(router))
        return self._list_role_checks(router) if refusal is not None and (is_replica or is_read_only) else []

    def describe(self, router: VirtualRouter, tracked: track.Tracked) -> status_types.Tracked:
        """Return the status of a tracked object. It shows as failed if its database has no right to the writes."""
        refusal = self._find_refusal(router.plan.name)
        if refusal is None or (tracked.kind, tracked.name) not in self._list_role_checks(router):
            return self._tracking.describe(tracked)
        as_failed = self._tracking.describe(tracked, {(tracked.kind, tracked.name): _FAILS})
        return {**as_failed, "last": f"it {refusal.value}"}

    def list_problems(self) -> Iterator[Finding]:
        """Report a role in doubt, a host that accepts writes but does not get them, and missing writes."""
        for name, router in self._routers.items():
            if doubt := self._arbiter.list_reasons(name).get(Reason.ROLE_IN_DOUBT):
                yield make_finding("role-unchecked", name, f"{name} keeps its VIPs until another host passes: {doubt}")
            if name in self._hosts and self._list_role_checks(router):
                yield from self._advise(router, self._hosts[name])

    def _advise(self, router: VirtualRouter, host: Host) -> Iterator[Finding]:
        """Report what is wrong with this host's database, and on a master also with those of the others."""
        name, now, record = router.plan.name, self._loop.now(), host.record
        refusal, has_master = self._find_refusal(name), _hears_master(router, now)
        witness = host.witness or Witness(claims=False)
        local = primary_advice.Party("this host", witness.lineage, "run `lvs-agent takeover` here")
        if witness.lineage is not None and witness.lineage.hides_sources and not witness.is_equal:
            yield primary_advice.report_untold(name, local)
        if refusal is not None and not has_master:
            yield primary_advice.report_vacancy(name, local, refusal, record)
        elif host.is_rival and refusal is not Standing.UNTOLD:
            masters_lineage = None if record.primary == HERE else record.lineage
            master = primary_advice.Party(text(router.heard_source), masters_lineage)
            yield primary_advice.report_rival(name, local, master)
        elif has_master and host.has_lagged:
            yield primary_advice.report_lag(name, local, record)
        reports = self._read_view(router).reports if self._is_master(router) else {}
        for peer, report in reports.items():
            if report.has_lagged and report.witness is not None:
                yield primary_advice.report_lag(name, primary_advice.Party(peer, report.witness.lineage), record)
        if record.missing and record.primary == HERE:
            yield primary_advice.report_loss(name, local.name, record)

    def _review(self, now: float) -> None:
        """Judge all instances again, because time has passed, and record the election of each master."""
        self._is_reviewing = False
        self.on_records(self._records)
        self._trusted = {name for name in self._trusted & self._routers.keys() if self._has_takeover(name)}
        for name, router in list(self._routers.items()):
            if self._precedences or self._list_role_checks(router):
                self._apply(router)
            if self._list_role_checks(router) and router.machine.state is State.MASTER and not self._find_refusal(name):
                view, is_chosen = self._read_view(router), self._has_takeover(name)
                self._keep(name, primary_host.confirm(self._hosts[name], view, now, is_chosen=is_chosen))
                self._trusted.discard(name)
                self._apply(router)

    def _has_takeover(self, name: str) -> bool:
        return Reason.TAKEOVER in self._arbiter.list_reasons(name)

    def _find_host(self, router: VirtualRouter) -> Host:
        """Return an instance's state, or else that of one with the same checks, or else begin with a stored report.

        An instance is named after its VIP. So the report of a removed one counts too: a new VIP keeps the election.
        """
        name = router.plan.name
        if host := self._hosts.get(name) or self._by_checks.get(frozenset(self._list_role_checks(router))):
            return host
        of_removed_instances = (report for key, report in self._published.items() if key not in self._routers)
        stored = self._published.get(name) or next(of_removed_instances, None)
        is_first = router.plan.settings.priority == FIRST_DIRECTOR_PRIORITY
        return primary_host.begin(stored, self._loop.now(), was_master=self._is_master(router), is_first=is_first)

    def _keep(self, name: str, host: Host) -> None:
        """Store an instance's state, log what has changed, and send its report to the disk and the linked hosts."""
        before = self._hosts.get(name, Host())
        self._hosts[name] = host
        self._by_checks[frozenset(self._list_role_checks(self._routers[name]))] = host
        if host.standing is not before.standing and host.standing is not None:
            log.info("(%s) the database on this host %s", name, host.standing.value)
        is_new_term = before.record.term not in (0, host.record.term)
        if is_new_term and host.record.primary == HERE and host.record.missing:
            log.warning("%s", primary_advice.report_loss(name, "this host", host.record).cause)
        if self._published.get(name) != host.report:
            kept = {key: report for key, report in self._published.items() if key in self._routers}
            self._published = {**kept, name: host.report}
            self._send(messages.TrackedPrimaries(self._published))

    def _find_refusal(self, name: str) -> Standing | None:
        """Return the standing that keeps a host from the VIPs although it passes."""
        if name not in self._hosts or not self._list_role_checks(self._routers[name]) or name in self._trusted:
            return None
        standing = self._hosts[name].standing
        return None if standing is None or standing.may_serve else standing

    def _read_view(self, router: VirtualRouter) -> View:
        """Return the input of primary_host.py: the database's role, the master's adverts, and the peers' reports."""
        name, is_master, heard = router.plan.name, self._is_master(router), router.last_advert
        is_from_writable = heard is not None and heard.advert.priority > READ_ONLY_PRIORITY
        hears_working_master = not is_master and is_from_writable and _hears_master(router, self._loop.now())
        lacking = {peer for peer, message in self._last_messages.items() if name not in message.reports}
        return View(
            _merge_roles(self._list_roles(router)),
            is_master,
            master_heard_at=router.heard_at if hears_working_master else -math.inf,
            reports={peer: last.reports[name] for peer, last in self._list_heard().items() if peer not in lacking},
            is_linked=bool(self.list_peers()),
            peers=[peer for peer in self.list_peers() if peer not in lacking],
        )

    def _is_master(self, router: VirtualRouter) -> bool:
        """Return whether an instance is master, or is about to resume that state from the previous process."""
        state = router.machine.state
        is_resuming = state is State.INIT and self.former_states.get(router.plan.name) == State.MASTER.value
        return state is State.MASTER or is_resuming

    def _list_doubted(self, router: VirtualRouter) -> list[tuple[str, str]]:
        """Return the failed checks that leave the role in doubt, so that the master keeps its VIPs for now.

        Only a master gets that benefit. Any other host may have become a replica since it was last asked.
        """
        if not self._is_master(router) or HERE in self._hosts.get(router.plan.name, Host()).record.stale:
            return []
        now, doubted = self._loop.now(), []
        for check in self._list_role_checks(router):
            tracked, has_failed = self._tracking.roles[check], self._tracking.verdicts.get(check) == _FAILS
            if has_failed and keeps_clients(tracked.role, now - tracked.passed_at, tracked.timeout):
                doubted.append(check)
        return doubted

    def _list_roles(self, router: VirtualRouter) -> list[TrackedRole]:
        return [self._tracking.roles[check] for check in self._list_role_checks(router)]

    def _list_role_checks(self, router: VirtualRouter) -> list[tuple[str, str]]:
        """Return the kind and name of each tracked check or script that has told a role."""
        checks = ((tracked.kind, tracked.name) for tracked in router.plan.tracked if not tracked.reverse)
        return [check for check in checks if check in self._tracking.roles] if self._tracking.roles else []


def _merge_roles(roles: list[TrackedRole]) -> TrackedRole:
    """Return what several checks of one database say together. The worst role counts."""
    failed = [tracked for tracked in roles if tracked.role is not Role.CLAIMS]
    worst = max(roles, key=lambda tracked: tracked.role)
    return worst._replace(
        is_equal=any(tracked.is_equal for tracked in roles),
        is_read_only=any(tracked.is_read_only for tracked in roles),
        says_replica=bool(failed) and all(tracked.says_replica for tracked in failed),
        lineage=next((tracked.lineage for tracked in roles if tracked.lineage is not None), None),
    )


def _hears_master(router: VirtualRouter, now: float) -> bool:
    """Return whether another master has advertised within three of its intervals, and has not resigned."""
    heard = router.last_advert
    if heard is None or heard.advert.priority == 0:
        return False
    return now - router.heard_at < max(3 * heard.advert.interval / 100, MIN_SILENCE)  # it is in centiseconds
