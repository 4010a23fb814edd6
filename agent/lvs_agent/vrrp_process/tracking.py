# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The present state of everything that virtual routers track: interfaces, scripts, files, processes, BFD, checks.

Scripts run in the helper of notify.scripts, each at its interval and never twice at a time. A script changed by a
reload keeps its verdict and starts at once; a run of its old version is ignored. vrrp.track computes the effect of a
verdict on a router.
"""

from __future__ import annotations

import logging
from collections.abc import Hashable, Iterable, Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.status_types import LEFT_OUT, NOT_STARTED_TEXT

from ..bfd_process.sessions import BfdSessions
from ..control import events, keepalived_log
from ..link import state as link
from ..memory import match_predecessors
from ..notify.scripts import NOT_STARTED, TIMED_OUT, Job
from ..primary_evidence import Role, TrackedRole
from ..vrrp import track
from ..vrrp.fitness import Attempt, Fitness, Grade, Symptom, begin_grade, grade_attempt
from .watching import Files, Processes

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..ipc.messages import TrackedChecks
    from ..loop import Loop
    from ..plan.tracking import LeftOut, Tracks, TrackScript

log = logging.getLogger("lvs-agent")

_SCRIPT_ROLES = {TIMED_OUT: Role.SILENT, 126: Role.NOT_ASKED, 127: Role.NOT_ASKED}
"""By exit status. A shell gives these two if it cannot run a program."""


class Tracking:
    """Verdicts by (kind, name). `start` runs a job, `changed` is called after a verdict changed, `settled` with the BFD
    sessions whose state is certain, `on_score` when a script's result has changed its score.
    """

    def __init__(
        self,
        loop: Loop,
        start: Callable[[Job], None],
        changed: Callable[[], None],
        settled: Callable[[Mapping[str, int]], None],
        on_score: Callable[[], None] = lambda: None,
    ) -> None:
        self.verdicts: dict[tuple[str, str], track.Verdict] = {}
        self.replicas: frozenset[str] = frozenset()  # checks that are down because their database is a replica
        self._loop, self._start, self._changed = loop, start, changed
        self._on_score = on_score
        self.failing_open: frozenset[str] = frozenset()
        """The checks that are up only because `floor` keeps failed servers."""
        self.held: frozenset[str] = frozenset()
        """The checks whose failure has followed the VIP, and so does not move it again."""
        self.roles: dict[tuple[str, str], TrackedRole] = {}
        """Of the checks and scripts with one_primary, by kind and name."""
        self.unasked: set[tuple[str, str]] = set()
        """What watches the units of `run` while they are stopped or starting. Its verdict is not reported."""
        self.paused: set[tuple[str, str]] = set()
        """The same while another host has the units. Such a script is not run."""
        self._passed_at: dict[str, float] = {}
        self._traits: Mapping[tuple[str, str], Hashable] = {}
        self._plans: dict[str, TrackScript] = {}
        self.scores: dict[str, track.Hysteresis] = {}
        self.grades: dict[str, Grade] = {}
        self._generations: dict[str, int] = {}  # of plans; name and generation identify a run
        self._generation = 0
        self._running: set[str] = set()
        self._late: set[str] = set()  # scripts that exceed their interval, already logged
        self._exit_statuses: dict[str, int] = {}
        self._outputs: dict[str, str] = {}
        self._left_out: Mapping[str, tuple[LeftOut, ...]] = {}
        self._check_names: frozenset[str] = frozenset()
        self._check_verdicts: Mapping[str, bool] = {}
        self._check_texts: Mapping[str, str] = {}
        self._check_remedies: Mapping[str, str] = {}
        self._check_fitness: Mapping[str, Fitness] = {}
        self._check_symptoms: Mapping[str, Symptom] = {}
        self._unchecked: frozenset[str] = frozenset()
        self._files, self._processes = Files(loop, self.set_verdict), Processes(loop, self.set_verdict)
        self._bfd_states = BfdSessions(loop, lambda name, verdict: self.set_verdict("bfd", name, verdict), settled)

    def configure(self, plan: Tracks, *, presumed: bool) -> None:
        """Track these from now on. Known ones keep their verdict; presumed: the others count as good at first."""
        for new, old in match_predecessors(self._traits, plan.traits).items():
            if new != old and old in self.verdicts:
                self.verdicts[new] = self.verdicts[old]
                if new[0] == "script":
                    self.scores[new[1]] = self.scores[old[1]]
                    if old[1] in self.grades:
                        self.grades[new[1]] = self.grades[old[1]]
        self._traits = plan.traits
        for kind, names in (
            ("script", plan.scripts),
            ("file", plan.files),
            ("process", plan.processes),
            ("bfd", plan.bfd_sessions),
            ("check", plan.checks),
        ):
            for key in [key for key in self.verdicts if key[0] == kind and key[1] not in names]:
                del self.verdicts[key]
        self._scripts(plan.scripts, presumed=presumed)
        self._check_names, self._left_out = plan.checks, plan.left_out
        for name in plan.checks:
            self.verdicts.setdefault(("check", name), 1 if presumed else None)
        self._apply_checks()
        self._files.configure(plan.files, initialise=not presumed)
        self._processes.configure(plan.processes, presumed=presumed, known=self._list_verdicts("process"))
        self._bfd_states.configure(plan.bfd_sessions, presumed=presumed, known=self._list_verdicts("bfd"))

    def presume_down(self, keys: Iterable[tuple[str, str]]) -> None:
        """Let these objects of the next plan begin as down, unless they continue a renamed one."""
        for kind, name in keys:
            self.verdicts[kind, name] = 0
            if kind == "script":
                self.scores[name] = track.Hysteresis(1, 1, verdict=False)

    def _list_verdicts(self, kind: str) -> dict[str, track.Verdict]:
        return {key[1]: verdict for key, verdict in self.verdicts.items() if key[0] == kind}

    def on_checks(self, message: TrackedChecks) -> None:
        """Take the tracker process's report, which may come before or after the plan that names its checks."""
        self._check_verdicts, self._check_texts, self._unchecked = message.verdicts, message.texts, message.unchecked
        is_graded_anew = (message.failing_open, message.fitness) != (self.failing_open, self._check_fitness)
        is_graded_anew |= message.held != self.held
        self.held, self._check_symptoms, self._check_remedies = message.held, message.symptoms, message.remedies
        self.replicas, self.failing_open, self._check_fitness = message.replicas, message.failing_open, message.fitness
        before = self.roles
        self.roles = {key: role for key, role in before.items() if key[0] != "check"}
        self.roles.update((("check", name), role) for name, role in message.roles.items())
        if self._apply_checks() or is_graded_anew or self.roles != before:
            self._changed()

    def find_fitness(self, each: track.Tracked) -> Fitness:
        """Return the grade of a script or check. Before its first result, and with `reverse`, the verdict decides."""
        is_failing = track.is_failing(each, self.verdicts.get((each.kind, each.name)))
        by_verdict = Fitness.FAILING if is_failing else Fitness.FIT
        if each.reverse:
            return by_verdict
        if each.kind == "check":
            return self._check_fitness.get(each.name, by_verdict)
        return self.grades[each.name].fitness if each.name in self.grades else by_verdict

    def find_symptom(self, each: track.Tracked) -> Symptom:
        """Return how a tracked object fails. Only checks and scripts make attempts that get an error."""
        if each.kind == "check" and not each.reverse:
            return self._check_symptoms.get(each.name, Symptom())
        status = self._exit_statuses.get(each.name, 0) if each.kind == "script" and not each.reverse else 0
        if status in (0, TIMED_OUT):
            return Symptom(is_slow=status == TIMED_OUT)
        return Symptom(error_interval=self._plans[each.name].interval)

    def _apply_checks(self) -> bool:
        """Take over the tracker's verdicts, and return whether any has changed."""
        has_changed = False
        for name in self._check_names & self._check_verdicts.keys():
            up = int(self._check_verdicts[name])
            if self.verdicts["check", name] != up:
                self.verdicts["check", name] = up
                if ("check", name) not in self.unasked:
                    what = f"is {_verdict_text('check', up)}: {self._check_texts.get(name, '')}"
                    log.info(events.TRACKED, "check", name, what)
                has_changed = True
        return has_changed

    def close(self) -> None:
        """Close the BFD sessions as administratively down, so that the peers see no failure."""
        self._bfd_states.close()

    def set_verdict(self, kind: str, name: str, verdict: track.Verdict) -> None:
        """Take a verdict that another object determined."""
        if (kind, name) not in self.verdicts or self.verdicts[kind, name] != verdict:
            self.verdicts[kind, name] = verdict
            log.info("%s %s: %s", kind, name, "not known yet" if verdict is None else verdict)
            self._changed()

    def _scripts(self, plans: Mapping[str, TrackScript], *, presumed: bool) -> None:
        for name in [name for name, plan in self._plans.items() if plans.get(name) != plan]:
            self._loop.cancel(("script", name))
            del self._plans[name], self._generations[name]
            self._running.discard(name)
            self._exit_statuses.pop(name, None)
            self._outputs.pop(name, None)
            self._late.discard(name)
            self.roles.pop(("script", name), None)
        self.scores = {name: score for name, score in self.scores.items() if name in plans}
        self.grades = {name: grade for name, grade in self.grades.items() if name in plans}
        for name, plan in plans.items():
            if name not in self._plans:
                self._plans[name] = plan
                self._generation += 1
                self._generations[name] = self._generation
                if name in self.scores:
                    self.scores[name] = track.carry_over(self.scores[name], plan.rise, plan.fall)
                else:
                    self.scores[name] = track.begin(plan.rise, plan.fall, init_fail=plan.init_fail, presumed=presumed)
                self._publish(name)
                self._run(name)

    def update_interfaces(self, links: link.Links, names: set[str]) -> None:
        """Update the verdicts of the interfaces in `names`."""
        for key in [key for key in self.verdicts if key[0] == "interface" and key[1] not in names]:
            del self.verdicts[key]
        for name in names:
            interface = link.named(links, name)
            self.verdicts["interface", name] = int(interface is not None and interface.up)

    def ended(self, results: list[tuple[str, int]], outputs: Mapping[str, str] | None = None) -> None:
        """Evaluate finished scripts: (ident of the job, status). outputs: what they printed, by ident.

        As in keepalived, a script that could not be started does not count as failed: it existed when the file was
        loaded, and a package upgrade that replaces it must not stop every director. Nor does it end a failure.
        """
        changed = False
        for ident, status in results:
            name, _end, generation = ident.rpartition("\0")
            if self._generations.get(name) != int(generation):
                continue  # a reload changed or removed the script during this run
            self._running.discard(name)
            if status == TIMED_OUT and name in self._late:
                self._run(name)  # with a timeout as long as the interval, every second turn would be left out
            self._late.discard(name)
            self._outputs[name] = (outputs or {}).get(ident, "")
            if status != self._exit_statuses.get(name):
                log.info(events.TRACKED, "script", name, _describe_exit(status))
                self._exit_statuses[name] = status
                changed |= not self.scores[name].up  # its symptom
            if status == NOT_STARTED and self.scores[name].verdict is False:
                continue
            has_passed = status in (0, NOT_STARTED)
            score = track.after_result(self.scores[name], success=has_passed)
            changed |= self._grade_script(name, has_passed=has_passed, is_up=score.up)
            changed |= self._follow_role(name, status, is_up=score.up)
            if score != self.scores[name]:
                self.scores[name] = score
                self._on_score()
            before = self.verdicts.get(("script", name))
            self._publish(name)
            if score.verdict is not None and self.verdicts["script", name] != before:
                keepalived_log.log_script(name, has_succeeded=score.verdict)
            changed = changed or self.verdicts["script", name] != before
        if changed:
            self._changed()

    def _follow_role(self, name: str, status: int, *, is_up: bool) -> bool:
        """Take the exit status of a script with one_primary, and return whether its role has changed."""
        timeout, now = self._plans[name].primary_timeout, self._loop.now()
        if timeout is None:
            return False
        if status == 0 or name not in self._passed_at:
            self._passed_at[name] = now
        role = TrackedRole(Role.CLAIMS, timeout, is_equal=self._plans[name].has_same_data)
        if not is_up:
            failure = _SCRIPT_ROLES.get(status, Role.DENIES)
            role = role._replace(role=failure, passed_at=self._passed_at[name], says_replica=failure is Role.DENIES)
        before, self.roles["script", name] = self.roles.get(("script", name)), role
        return role != before

    def list_replicas(self) -> set[tuple[str, str]]:
        """Return the kind and name of each object that is down only because this host is a standby."""
        scripts = (key for key, found in self.roles.items() if key[0] == "script" and found.role is Role.DENIES)
        return {*scripts, *(("check", name) for name in self.replicas)}

    def _grade_script(self, name: str, *, has_passed: bool, is_up: bool) -> bool:
        """Return whether its fitness has changed. An exit status does not tell a dead application from a slow one."""
        now = self._loop.now()
        before = self.grades.get(name) or begin_grade(now, is_up=self.scores[name].verdict)
        attempt = Attempt.PASSED if has_passed else Attempt.FAILED
        self.grades[name] = grade_attempt(before, attempt, self._plans[name].patience, now, is_up=is_up)
        return self.grades[name].fitness is not before.fitness

    def forget_running(self) -> None:
        """The results of running scripts are lost; their verdicts stay until the next run."""
        self._running.clear()

    def status(self) -> dict[str, status_types.Tracker]:
        """JSON-able: the verdict of each tracked object."""
        trackers: dict[str, status_types.Tracker] = {}
        for (kind, name), verdict in sorted(self.verdicts.items()):
            if (kind, name) in self.unasked:
                continue
            count: status_types.ProcessCount = {}
            if kind == "process":
                count["processes"] = self._processes.count_matches(name)
            trackers[f"{kind} {name}"] = {"verdict": _verdict_text(kind, verdict), **self._last(kind, name), **count}
        return trackers

    def describe(self, each: track.Tracked, verdicts: track.Verdicts | None = None) -> status_types.Tracked:
        """JSON-able: one tracked object, and what it does to the router that tracks it. verdicts: replace its own."""
        verdict = (verdicts or self.verdicts).get((each.kind, each.name))
        change = track.priority_change(each, verdict)
        return {
            "kind": each.kind,
            "name": each.name,
            "state": _verdict_text(each.kind, verdict),
            "failing": track.is_failing(each, verdict),
            "weight": each.weight,
            "reverse": each.reverse,
            "yields": each.yields,
            "priority_change": change or 0,
            "fault": change is None and (verdict is None or not each.yields),
            "last": self._last(each.kind, each.name).get("last", ""),
            "output": self._outputs.get(each.name, "") if each.kind == "script" else "",
            "unchecked": self._is_unchecked(each),
            "remedy": self._check_remedies.get(each.name, "") if each.kind == "check" else "",
        }

    def describe_left_out(self, instance: str) -> list[status_types.Tracked]:
        """JSON-able, as `describe`: the scripts that an instance would track if they could be run."""
        return [
            {
                **self.describe(each),
                "state": LEFT_OUT,
                "failing": False,
                "priority_change": 0,
                "fault": False,
                "unchecked": True,
                "last": reason,
            }
            for each, reason in self._left_out.get(instance, ())
        ]

    def _is_unchecked(self, each: track.Tracked) -> bool:
        if each.kind == "script":
            return self._exit_statuses.get(each.name) == NOT_STARTED
        return each.kind == "check" and each.name in self._unchecked

    def _last(self, kind: str, name: str) -> status_types.LastRun:
        if kind == "check":
            return {"last": self._check_texts.get(name, "")}
        if kind != "script":
            return {}
        status = self._exit_statuses.get(name)
        fields: status_types.LastRun = {} if status is None else {"last": _describe_exit(status)}
        if status == TIMED_OUT:  # the file may not show the limit, which is the interval by default
            fields["last"] += f" after its timeout of {self._plans[name].timeout:g} s"
        return {**fields, "running": True} if name in self._running else fields

    def _publish(self, name: str) -> None:
        verdict = self.scores[name].verdict
        self.verdicts["script", name] = None if verdict is None else int(verdict)

    def _run(self, name: str) -> None:
        plan = self._plans[name]
        self._loop.wake(("script", name), self._loop.now() + plan.interval, lambda _now: self._run(name))
        if ("script", name) in self.paused:
            self.scores[name] = track.begin(plan.rise, plan.fall, init_fail=True, presumed=False)
            self._publish(name)
            return
        if name in self._running:
            if name not in self._late:
                self._late.add(name)
                log.warning("script %s is still running, so its next runs are skipped", name)
            return
        self._running.add(name)
        ident = f"{name}\0{self._generations[name]}"
        self._start(Job(plan.argv, plan.user, plan.group, plan.timeout, ident=ident, capture=True))


def _verdict_text(kind: str, verdict: track.Verdict) -> str:
    words: dict[track.Verdict, str] = {None: "not known yet", 0: "down", 1: "up"}
    return str(verdict) if kind == "file" else words[verdict]


def _describe_exit(status: int) -> str:
    if status == TIMED_OUT:
        return "timed out"
    if status == NOT_STARTED:
        return NOT_STARTED_TEXT
    return f"ended by signal {-status}" if status < 0 else f"exit status {status}"
