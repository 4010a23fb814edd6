# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects the faults that make this director the last resort: it yields to any other, and serves if there is none."""

from __future__ import annotations

import logging
import math
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..ipc import messages
from ..vrrp import track
from ..vrrp.fitness import Fitness
from ..vrrp.planned import INSISTING, LOWEST_PRIORITY
from ..vrrp.reasons import Reason
from ..vrrp.router import State

if TYPE_CHECKING:
    from ..loop import Loop
    from .arbiter import Arbiter
    from .instance import VirtualRouter
    from .tracking import Tracking

log = logging.getLogger("lvs-agent")

_TRACKED_REASONS = (Reason.TRACKED_FAILS, Reason.FAILS_OPEN)


class LastResort:
    """The impairments of the whole director, and the reasons that follow from what an instance tracks."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        tracking: Tracking,
        arbiter: Arbiter,
        send: messages.Send,
    ) -> None:
        self._routers, self._tracking, self._arbiter, self._send = routers, tracking, arbiter, send
        self._loop = loop
        self._yielded_at: dict[str, float] = {}
        """When each instance was last a master that offered its VIPs for a failing check."""
        self._impairments: dict[str, str] = {}
        """Why this director is impaired, by the source of the report."""

    def report(self, source: str, impairment: str) -> None:
        """Take why a source finds this director impaired; empty if it does not."""
        if self._impairments.get(source, "") == impairment:
            return
        if impairment:
            self._impairments[source] = impairment
            log.error("this director yields to any other: %s", impairment)
        else:
            log.info("resolved: %s", self._impairments.pop(source))
        with self._arbiter.gather():
            for name in self._routers:
                self.detect(name)

    def on_master(self, name: str) -> None:
        """Tell the tracker if an instance has replaced a failing master, whose fault may follow the VIPs."""
        router = self._routers[name]
        checks = tuple(each.name for each in router.plan.tracked if each.kind == "check" and each.yields)
        if checks and router.reasons.heard_priority == LOWEST_PRIORITY:
            self._send(messages.ReplacedFailing(checks, self._yielded_at.get(name, -math.inf)))

    def _is_held(self, tracked: track.Tracked) -> bool:
        return tracked.kind == "check" and tracked.name in self._tracking.held and not tracked.reverse

    def detect(self, name: str) -> None:
        """Add and remove the reasons of one instance."""
        texts = {}
        if self._impairments:
            texts[Reason.IMPAIRED] = f"the director is impaired ({'; '.join(self._impairments.values())})"
        router = self._routers[name]
        grades = {each: self._tracking.find_fitness(each) for each in router.plan.tracked if each.yields}
        for each in router.plan.tracked:
            if each.yields and self._must_yield(router, each, grades[each]):
                texts[Reason.TRACKED_FAILS] = f"{each.kind} {each.name} fails"
            if each.kind == "check" and each.name in self._tracking.failing_open and not each.reverse:
                texts[Reason.FAILS_OPEN] = f"check {each.name} has its quorum only because floor keeps failed servers"
        if Reason.TRACKED_FAILS in texts and router.machine.state is State.MASTER:
            self._yielded_at[name] = self._loop.now()
        for reason, text in texts.items():
            if self._arbiter.add(name, reason, text) and reason in _TRACKED_REASONS:
                log.error("(%s) yields to any other director: %s", name, text)
        for reason in (Reason.IMPAIRED, *_TRACKED_REASONS):
            if reason not in texts:
                self._arbiter.remove(name, reason)
        self._arbiter.set_fitness(name, max(grades.values(), default=Fitness.FIT))

    def _must_yield(self, router: VirtualRouter, tracked: track.Tracked, fitness: Fitness) -> bool:
        """A master has clients to lose, so it sits out a short failure. A backup has none, and must not preempt."""
        if router.machine.state is State.MASTER:
            return fitness >= Fitness.FAILING and not self._is_held(tracked)
        if fitness is Fitness.DEAD:  # in a crash loop, its verdict may still be up
            return True
        may_preempt_early = fitness is Fitness.UNSTEADY and router.machine.settings.preempt
        if may_preempt_early and Reason.TRACKED_FAILS in self._arbiter.list_reasons(router.plan.name):
            return True
        return track.is_failing(tracked, self._tracking.verdicts.get((tracked.kind, tracked.name)))

    def is_unfit(self, name: str, *, was_unfit: bool) -> bool:
        """Return whether keepalived would have this instance in FAULT, because its application has failed."""
        reasons = self._arbiter.list_reasons(name)
        if Reason.UNIT_FAILED in reasons:
            return True
        if Reason.TRACKED_FAILS not in reasons:
            return False
        grades = (self._tracking.find_fitness(each) for each in self._routers[name].plan.tracked if each.yields)
        return was_unfit or max(grades, default=Fitness.FIT) >= Fitness.FAILING

    def refuse_takeover(self, name: str) -> str:
        """Return why a takeover would take the VIPs from a working master to an application that fails; or ''.

        Without yield_after, an operator may overrule any failure but a dead application.
        """
        router = self._routers[name]
        if router.machine.state is State.BACKUP and router.machine.master_priority > INSISTING:
            for each in router.plan.tracked:
                limit = Fitness.FAILING if each.is_patient else Fitness.DEAD
                if each.yields and self._tracking.find_fitness(each) >= limit:
                    return f"its {each.kind} {each.name} fails, and the master works; repair that first"
        return ""

    def list_problems(self) -> list[Finding]:
        """One problem for each reason."""
        problems = [
            make_finding("last-resort", source, f"this director has priority 1 and yields to any other: {impairment}")
            for source, impairment in self._impairments.items()
        ]
        for name, router in self._routers.items():
            reasons = self._arbiter.list_reasons(name)
            texts = [reasons[reason] for reason in self._arbiter.decide(name).reasons if reason in _TRACKED_REASONS]
            if texts:
                text = f"{name} has priority 1 and yields to any other director: {'; '.join(texts)}"
                problems.append(make_finding("last-resort", name, text))
            elif router.machine.state is State.MASTER and any(map(self._is_held, router.plan.tracked)):
                problems.append(make_finding("fault-follows-vip", name, f"the fault has followed {name} to this host"))
        return problems
