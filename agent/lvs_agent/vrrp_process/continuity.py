# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the VRRP process leaves to its successor: verdicts, failbacks in progress, and the states that were notified."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ..vrrp import track
from ..vrrp.events import Notice
from ..vrrp.fitness import Grade, dump_grade, load_grade
from ..vrrp.packet import Note
from ..vrrp.router import State

if TYPE_CHECKING:
    from ..loop import Loop
    from ..memory import Memory
    from ..plan.vrrp import Instance
    from .instance import VirtualRouter
    from .returning import Returning
    from .tracking import Tracking

SAVE_DELAY = 0.0005
"""Seconds for each router and tracked object from a change until it is saved, so that a failover comes first."""
_SUBJECT, _GRADES = "routers", "grades"
_SENDERS = "senders"
"""By instance, the partner whose adverts have other addresses. A new process would take it for a stranger."""
_EXAMINED_KINDS = ("script", "process", "bfd", "check")
_UNFIT = "UNFIT"
"""Among the notified states: a BACKUP whose scripts were told FAULT."""
_KEPT_KINDS = (*_EXAMINED_KINDS, "packet filter")
"""The others, interfaces and files, are read at once."""


class Record(NamedTuple):
    """The record of a VRRP process. Times are those of the monotonic clock, which all processes of a host share.

    verdicts: kind, name and verdict of each tracked object.
    scores: by script.
    notified: the last notified state, by "instance NAME" or "group NAME".
    failbacks: by instance, when its preempt_delay ends.
    """

    verdicts: list[tuple[str, str, track.Verdict]]
    scores: dict[str, tuple[int, int, int]]
    notified: dict[str, str]
    failbacks: dict[str, float]


def parse_record(value: Any) -> Record:
    """Read a record from its JSON value. Raises ValueError, TypeError or AttributeError if it has another form."""
    raw = Record(*value)
    return Record(
        [(str(kind), str(name), None if up is None else int(bool(up))) for kind, name, up in raw.verdicts],
        {name: (int(rise), int(fall), int(score)) for name, (rise, fall, score) in raw.scores.items()},
        dict(raw.notified.items()),
        {name: float(moment) for name, moment in raw.failbacks.items()},
    )


def infer_record(instances: Mapping[str, Instance], states: Mapping[str, str]) -> Record:
    """Return a record for a process that left only its states: what may have caused a FAULT is not presumed up."""
    suspects: set[tuple[str, str]] = set()
    cleared: set[tuple[str, str]] = set()
    for name, instance in instances.items():
        keys = {(line.kind, line.name) for line in instance.tracked if line.kind in _KEPT_KINDS and not line.weight}
        if states.get(name) == State.FAULT.value:
            suspects |= keys
        else:
            cleared |= keys
        if states.get(name) == State.MASTER.value:  # without a verdict it would lose these weights, and its VIPs
            cleared |= {(line.kind, line.name) for line in instance.tracked if line.weight > 0 and not line.reverse}
    return Record([(kind, name, None) for kind, name in sorted(suspects - cleared)], {}, {}, {})


def list_replacements(
    routers: Mapping[str, VirtualRouter], instances: Mapping[str, Instance], verdicts: track.Verdicts
) -> set[tuple[str, str]]:
    """Return the objects that a reload adds in place of failing ones, and that therefore have to succeed first.

    One that a master or another instance tracks too is left out, because that one would lose its VIPs.
    routers: those that continue, under their new names and with their old plans.
    """
    replacements: set[tuple[str, str]] = set()
    others: set[tuple[str, str]] = set()
    for name, router in routers.items():
        keys = {(line.kind, line.name) for line in instances[name].tracked}
        removed = [line for line in _list_examined(router.plan) if (line.kind, line.name) not in keys]
        was_failing = any(track.is_failing(line, verdicts.get((line.kind, line.name))) for line in removed)
        for line in _list_examined(instances[name]):
            if was_failing and router.machine.state is not State.MASTER and not line.reverse:
                replacements.add((line.kind, line.name))
            else:
                others.add((line.kind, line.name))
    for name in instances.keys() - routers.keys():
        others.update((line.kind, line.name) for line in instances[name].tracked)
    return replacements - others - verdicts.keys()


def _list_examined(instance: Instance) -> list[track.Tracked]:
    return [line for line in instance.tracked if line.kind in _EXAMINED_KINDS]


def _hears_other_list(router: VirtualRouter) -> bool:
    return router.last_advert is not None and Note.ADDRESSES in router.last_advert.notes


def _parse_senders(value: Any) -> dict[str, bytes]:
    return {name: bytes.fromhex(source) for name, source in value.items()}


class Continuity:
    """Restores the previous process's record, and keeps that of this process."""

    def __init__(
        self,
        loop: Loop,
        memory: Memory,
        routers: Mapping[str, VirtualRouter],
        tracking: Tracking,
        returning: Returning,
        before_save: Callable[[], None],
    ) -> None:
        """before_save: called so that others put their records into the memory."""
        self._loop, self._memory, self._routers = loop, memory, routers
        self._tracking, self._returning = tracking, returning
        self._notified: dict[str, str] = {}
        self._failbacks: dict[str, float] = {}
        self._senders: dict[str, bytes] = {}
        self._last_states: Mapping[str, str] = {}
        self._has_begun = False
        self._is_save_due = False
        self._before_save = before_save

    def recall(self, instances: Mapping[str, Instance], states: Mapping[str, str]) -> None:
        """Continue from the previous process, before anything is tracked.

        states: its last report. Empty if there was none or it served another file; then only failures continue.
        """
        grades = self._memory.take(_GRADES, self._parse_grades) or {}
        self._tracking.grades = grades if states else {}
        self._senders = self._memory.take(_SENDERS, _parse_senders) or {}
        record = self._memory.recall(parse_record).get(_SUBJECT) or infer_record(instances, states)
        if not states:
            failures = [entry for entry in record.verdicts if entry[0] in _EXAMINED_KINDS and entry[2] == 0]
            record = Record(failures, record.scores, {}, {})
        self._notified, self._failbacks, self._last_states = record.notified, record.failbacks, states
        for kind, name, verdict in record.verdicts:
            self._tracking.verdicts[kind, name] = verdict
            if kind == "script":
                rise, fall, score = record.scores.get(name, (1, 1, 0))
                self._tracking.scores[name] = track.Hysteresis(
                    rise, fall, score, None if verdict is None else bool(verdict)
                )

    def _parse_grades(self, value: Any) -> dict[str, Grade]:
        return {name: load_grade(record, self._loop.now()) for name, record in value.items()}

    def begin(self) -> None:
        """Continue the failbacks after the routers have started. The previous process saves nothing from now on."""
        for name, moment in self._failbacks.items():
            router = self._routers.get(name)
            if router is not None and router.machine.state is State.BACKUP:
                router.machine = replace(router.machine, preempt_at=moment)
                self._returning.resume_delay(name, moment)
        for name in self._senders.keys() & self._routers.keys():
            self._routers[name].heard_source = self._senders[name]
        self._last_states = {}
        self._has_begun = True
        self.save_soon()

    def record_notice(self, subject: str, instance: str, notice: Notice) -> bool:
        """Record a notice, and return whether it is news. It is not if a new process only finds the notified state.

        instance: the subject, or a member of the group that is the subject.
        """
        if notice in (Notice.PRIORITY, Notice.MASTER_RX_LOWER_PRI):
            return True
        notified = Notice.BACKUP.value if self.is_notified_unfit(subject) else self._notified.get(subject)
        if notified == notice.value == self._last_states.get(instance):
            return False
        self._notified[subject] = notice.value
        self.save_soon()
        return True

    def inherit_notice(self, subject: str, instance: str) -> None:
        """Record that the scripts of a new group know what those of its member were told."""
        self._notified[subject] = self._notified.get(f"instance {instance}", "")

    def is_notified_unfit(self, subject: str) -> bool:
        """Return whether the scripts of a backup were last told FAULT."""
        return self._notified.get(subject) == _UNFIT

    def record_fitness(self, subject: str, *, is_unfit: bool) -> bool:
        """Record whether a subject is unfit, and return whether that is news for the scripts of a backup."""
        before, after = (Notice.BACKUP.value, _UNFIT) if is_unfit else (_UNFIT, Notice.BACKUP.value)
        if self._notified.get(subject) != before:
            return False
        self._notified[subject] = after
        self.save_soon()
        return True

    def rename(self, names: Mapping[str, str]) -> None:
        """Follow a reload. names: new name by old name, of the instances that continue."""
        before = self._notified
        self._notified = {subject: state for subject, state in before.items() if subject.startswith("group ")}
        for old, new in names.items():
            self._notified[f"instance {new}"] = before.get(f"instance {old}", "")
        self.save_soon()

    def save_soon(self) -> None:
        """Save the record after the present work."""
        if self._has_begun and not self._is_save_due:
            self._is_save_due = True
            delay = min(1.0, SAVE_DELAY * (len(self._routers) + len(self._tracking.verdicts)))
            self._loop.wake("memory", self._loop.now() + delay, self._save)

    def _save(self, _now: float) -> None:
        self._is_save_due = False
        verdicts = [(kind, name, up) for (kind, name), up in self._tracking.verdicts.items() if kind in _KEPT_KINDS]
        scores = {name: (score.rise, score.fall, score.score) for name, score in self._tracking.scores.items()}
        failbacks = self._returning.list_delays()
        for name, router in self._routers.items():
            if router.machine.state is State.BACKUP and router.machine.preempt_at is not None:
                failbacks[name] = router.machine.preempt_at
        self._memory.keep(_SUBJECT, Record(verdicts, scores, self._notified, failbacks))
        graded = {each.name for one in self._routers.values() for each in one.plan.tracked if each.yields}
        if grades := {name: dump_grade(grade) for name, grade in self._tracking.grades.items() if name in graded}:
            self._memory.keep(_GRADES, grades)
        else:
            self._memory.forget(_GRADES)
        if senders := {name: one.heard_source.hex() for name, one in self._routers.items() if _hears_other_list(one)}:
            self._memory.keep(_SENDERS, senders)
        else:
            self._memory.forget(_SENDERS)
        self._before_save()
        self._memory.save()
