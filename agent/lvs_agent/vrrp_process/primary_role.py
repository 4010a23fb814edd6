# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary` in a tracked check or script: the rule of pool/primary.py for a floating IP.

A master whose application is silent, or cannot be asked, keeps the VIPs and offers them. Standbys are in FAULT, so only
a newly promoted host takes them. A backup that passes beside a working master is a second primary, and declines,
unless the two are a pair. A read-only database gets the VIPs only while no other accepts writes.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..problem import Finding, lower_to_warning, make_finding
from ..server_role import Role, judge_pair, keeps_clients, merge_pairs
from ..vrrp.planned import STANDBY
from ..vrrp.reasons import READ_ONLY_PRIORITY, Reason
from ..vrrp.router import State
from .interface import text

if TYPE_CHECKING:
    from ..loop import Loop
    from ..server_role import TrackedRole
    from ..vrrp import track
    from .arbiter import Arbiter
    from .instance import VirtualRouter
    from .tracking import Tracking

log = logging.getLogger("lvs-agent")

INTERVAL = 0.5
RIVALRY_TIME = 5.0
"""Seconds for which a backup must pass beside a working master. In a switchover it does so for a moment."""


class PrimaryRole:
    """`apply` passes the tracking of one virtual router to its state machine again."""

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
        self.former_states: Mapping[str, str] = {}
        """Those that the previous process has reported."""
        self._rival_since: dict[str, float] = {}
        self._pairs: Mapping[str, bool] = {}
        """The results of `judge_pair`."""
        self._former_standbys: set[str] = set()
        self._is_reviewing = False

    def inherit(self, pairs: Mapping[str, bool]) -> None:
        """Continue from the results of `judge_pair` that an earlier process has reported."""
        self._pairs = pairs

    def on_pairs(self, pairs: Mapping[str, bool]) -> None:
        """Take those of a linked host. A former primary that returns learns only so that a standby was promoted."""
        self._set_pairs(merge_pairs(self._pairs, {name: pairs[name] for name in self._routers if name in pairs}))

    def list_verdicts(self, router: VirtualRouter) -> track.Verdicts:
        """Return the verdicts that count for a virtual router."""
        doubted = self._list_doubted(router)
        return {**self._tracking.verdicts, **dict.fromkeys(doubted, 1)} if doubted else self._tracking.verdicts

    def detect(self, name: str) -> None:
        """Add and remove the reasons of one instance."""
        router = self._routers[name]
        if doubted := self._list_doubted(router):
            self._arbiter.add(
                name, Reason.ROLE_IN_DOUBT, f"{' '.join(doubted[0])} does not tell whether it is the primary"
            )
        else:
            self._arbiter.remove(name, Reason.ROLE_IN_DOUBT)
        if any(each.is_read_only for each in self._list_roles(router)):
            self._arbiter.add(name, Reason.READ_ONLY)
        else:
            self._arbiter.remove(name, Reason.READ_ONLY)
        is_second = self._is_second(router)
        self._follow_pair(router, is_second=is_second)
        if is_second and not self._is_paired(router):
            if self._arbiter.add(name, Reason.SECOND_PRIMARY):
                log.error("(%s) this host claims to be the primary, and so does the master", name)
        else:
            self._arbiter.remove(name, Reason.SECOND_PRIMARY)
        gives_way = router.machine.master and router.machine.master_priority in (STANDBY, READ_ONLY_PRIORITY)
        if gives_way and self._claims_as_backup(router):
            self._arbiter.take_missed_offer(name)
        if self._tracking.roles and not self._is_reviewing:
            self._is_reviewing = True
            self._loop.wake(self, self._loop.now() + INTERVAL, self._review)

    def list_problems(self) -> list[Finding]:
        """One problem for each reason."""
        problems = []
        for name, router in self._routers.items():
            reasons = self._arbiter.list_reasons(name)
            if Reason.ROLE_IN_DOUBT in reasons:
                message = f"{name} keeps its VIPs until another host passes: {reasons[Reason.ROLE_IN_DOUBT]}"
                problems.append(make_finding("role-unchecked", name, message))
            master = text(router.machine.master or b"\0\0\0\0")
            if self._is_paired(router) and self._is_second(router) and _is_preferred(router):
                message = (
                    f"{name}: the clients stay with {master}, but this host accepts writes again. If it has all data,"
                    " `lvs-agent standby` on the master moves them back"
                )
                problems.append(lower_to_warning(make_finding("two-primaries", name, message)))
            if Reason.SECOND_PRIMARY in reasons:
                message = f"{name}: {master} is the primary and has the clients, but this host accepts writes too"
                problems.append(make_finding("two-primaries", name, message))
        return problems

    def _review(self, _now: float) -> None:
        """Both reasons also depend on the time and on the state."""
        self._is_reviewing = False
        for router in list(self._routers.values()):
            if self._list_roles(router):
                self._apply(router)

    def _list_doubted(self, router: VirtualRouter) -> list[tuple[str, str]]:
        """Only the present holder is trusted. Any other host may have become a standby since it was last asked."""
        state, roles = router.machine.state, self._tracking.roles
        is_resuming = state is State.INIT and self.former_states.get(router.plan.name) == State.MASTER.value
        if not roles or not (state is State.MASTER or is_resuming):
            return []
        keys = [(each.kind, each.name) for each in router.plan.tracked if not each.reverse]
        return [
            key
            for key in keys
            if key in roles
            and self._tracking.verdicts.get(key) == 0
            and keeps_clients(roles[key].role, self._loop.now() - roles[key].passed_at, roles[key].timeout)
        ]

    def _list_roles(self, router: VirtualRouter) -> list[TrackedRole]:
        keys = ((each.kind, each.name) for each in router.plan.tracked if not each.reverse)
        return [self._tracking.roles[key] for key in keys if key in self._tracking.roles]

    def _claims_as_backup(self, router: VirtualRouter) -> bool:
        roles = self._list_roles(router)
        accepts_writes = all(each.role is Role.CLAIMS and not each.is_read_only for each in roles)
        return router.machine.state is State.BACKUP and bool(roles) and accepts_writes

    def _is_paired(self, router: VirtualRouter) -> bool:
        return self._pairs.get(router.plan.name, False)

    def _follow_pair(self, router: VirtualRouter, *, is_second: bool) -> None:
        name, roles = router.plan.name, self._list_roles(router)
        if any(each.is_standby for each in roles):
            self._former_standbys.add(name)
        is_primary = router.machine.state is State.MASTER and all(each.role is Role.CLAIMS for each in roles)
        if (is_primary or is_second) and any(each.may_be_paired for each in roles):
            was_standby = name in self._former_standbys
            is_pair = judge_pair(self._pairs.get(name), is_primary=is_primary, was_standby=was_standby)
            if is_pair is not None:
                self._set_pairs({**self._pairs, name: is_pair})
            if is_pair or is_primary:
                self._former_standbys.discard(name)

    def _set_pairs(self, pairs: Mapping[str, bool]) -> None:
        if pairs != self._pairs:
            self._pairs = pairs
            self._send(messages.TrackedPairs(pairs))

    def _is_second(self, router: VirtualRouter) -> bool:
        """Return whether this backup has accepted writes beside a working master for RIVALRY_TIME."""
        name, machine = router.plan.name, router.machine
        is_known = Reason.SECOND_PRIMARY in self._arbiter.list_reasons(name)
        is_known = is_known and machine.master_priority != READ_ONLY_PRIORITY
        has_working_master = machine.master is not None and machine.master_priority > READ_ONLY_PRIORITY
        is_alone = self._claims_as_backup(router) and not any(each.is_equal for each in self._list_roles(router))
        if not (is_alone and (is_known or has_working_master)):
            self._rival_since.pop(name, None)
            return False
        return self._loop.now() >= self._rival_since.setdefault(name, self._loop.now()) + RIVALRY_TIME


def _is_preferred(router: VirtualRouter) -> bool:
    return router.machine.priority > router.machine.master_priority
