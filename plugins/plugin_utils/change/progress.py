# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says for each play of a change on which hosts it runs and what it does there, from the results so far; pure.

The playbooks `site` and `rollback` hold no decisions. They register their results, and ask this file through the filter
`change_plan`. The order of the plays is: inspect, settle, real servers (add), turns, settle, judge, reverts,
settle, real servers (remove), report.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import compare_routers
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import transaction
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import RefusalError, Turn

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Entry, Hold, Router, Standing

HOLD_PER_TURN = 150.0
"""The time in seconds that a hold lasts for each director that is changed after the held one."""
LOST_HOLD = "it left the new revision while it was held: it was restarted, or nobody held an address (see its journal)"


@dataclass(frozen=True)
class Director:
    """What a play knows of a director.

    initial: where it stood before the turns; None if it was not reached. needs_change and target: by the description.
    turn: where it stood after its turn, which `has_finished` unless there is a `rejection`. settled: where it stood
    when the turns had ended. reverted: after its revert. final: at the end. is_lost: it no longer answers.
    is_idle: the preflight found no engine, no virtual address and no IPVS service on it, not even another tool's.
    was_failing: its clients were not served before the play. has_regressed: the change has cut them off.
    """

    cluster: str = "default"
    initial: Standing | None = None
    needs_change: bool = False
    target: tuple[Router, ...] = ()
    is_master: bool = False
    leaves: bool = False
    is_behind_routers: bool = False
    has_new_file: bool = False
    is_idle: bool = False
    has_finished: bool = False
    rejection: str = ""
    turn: Standing | None = None
    settled: Standing | None = None
    reverted: Standing | None = None
    final: Standing | None = None
    is_lost: bool = False
    was_failing: bool = False
    has_regressed: bool = False

    @property
    def latest(self) -> Standing | None:
        """Where it stands now."""
        return None if self.is_lost else self.final or self.reverted or self.settled or self.turn or self.initial

    @property
    def has_lost_hold(self) -> bool:
        """Whether it was held on the new revision, and had another one when it was to be released."""
        return bool(self.turn and self.turn.hold and self.settled and self.settled.revision != self.turn.revision)


@dataclass(frozen=True)
class Step:
    """A turn, with the revision to restore if it is not that of the description. discard: forget the present one."""

    hold: Hold | None = None
    restore: Entry | None = None
    discard: bool = False


@dataclass(frozen=True)
class Progress:
    """The directors of all clusters, in the order of the inventory."""

    directors: Mapping[str, Director] = field(default_factory=dict)
    is_rollback: bool = False
    force: bool = False

    def clusters(self) -> dict[str, dict[str, Director]]:
        """The directors of each cluster."""
        clusters: dict[str, dict[str, Director]] = {}
        for host, director in self.directors.items():
            clusters.setdefault(director.cluster, {})[host] = director
        return clusters

    def list_pending(self) -> list[str]:
        """The directors whose pending change is ended before anything else."""
        return list(transaction.order_pending({host: one.initial for host, one in self.directors.items()}))

    def may_release(self, host: str) -> bool:
        """Whether this director's pending change is to be finished. Otherwise it is reverted."""
        standing = self.directors[host].latest
        standings = {name: one.latest for name, one in self.directors.items()}
        return standing is not None and transaction.may_release(standing.hold, standings)

    def may_finish(self, host: str) -> bool:
        """Whether this director keeps a pending revision that the play wants anyway: a revert could end its service.

        A joint change is not finished in this way, because only a play can tell whether the held directors still wait.
        """
        directors = self.clusters()[self.directors[host].cluster].values()
        return not any(one.leaves or (one.initial and one.initial.hold) for one in directors)

    def plan_turns(self) -> dict[str, Step]:
        """The directors that get a change, in order. Raises RefusalError."""
        plans = [self._plan_rollback(one) if self.is_rollback else self._plan(one) for one in self.clusters().values()]
        return _join(plans)

    def may_change_together(self) -> bool:
        """Whether all turns can be taken at the same time, because none of their clusters serves anything yet."""
        clusters = {self.directors[host].cluster for host in self.plan_turns()}
        directors = [one for one in self.directors.values() if one.cluster in clusters]
        return all(one.is_idle and one.initial and not one.leaves for one in directors)

    def _plan(self, directors: Mapping[str, Director]) -> dict[str, Step]:
        _check_new_behind_routers(directors)
        staying = {host: one for host, one in directors.items() if not one.leaves}
        targets = {host: one.target for host, one in staying.items() if one.initial and one.needs_change}
        masters = [host for host, one in staying.items() if one.is_master]
        standings = {host: one.initial for host, one in staying.items()}
        turns = transaction.plan_turns(standings, targets, masters, force=self.force)
        # A director that leaves goes before a joint change, which it would not understand, and otherwise last.
        leaving = sorted(
            (bool(one.initial.holds), host) for host, one in directors.items() if one.leaves and one.initial
        )
        is_joint = any(compare_routers(one.initial.routers, targets[host])
                       for host, one in staying.items() if one.initial and host in targets)  # fmt: skip
        first = [Turn(host) for holds, host in leaving if is_joint or not holds]
        last = [Turn(host) for holds, host in leaving if holds and not is_joint]
        return {turn.host: Step(turn.hold) for turn in (*first, *turns, *last)}

    def _plan_rollback(self, directors: Mapping[str, Director]) -> dict[str, Step]:
        standings = {host: one.initial for host, one in directors.items()}
        if not any(standings.values()):
            return {}
        revision = transaction.choose_rollback(standings)
        entries = {
            host: entry
            for host, standing in standings.items()
            if standing and standing.revision != revision
            for entry in standing.history
            if entry.id == revision
        }
        failing = [host for host, director in directors.items() if director.was_failing]
        return _restore(standings, entries, failing, force=self.force, discard=False)

    def list_changed(self) -> list[str]:
        """Return the directors whose change is to be judged: they have a revision to return to, and none rejected."""
        rejections = self.list_rejections()
        changed = []
        for directors in self.clusters().values():
            has_served = any(director.initial and director.initial.engine for director in directors.values())
            if has_served and rejections.keys().isdisjoint(directors):
                changed += [
                    host for host, director in directors.items() if director.has_finished and not director.leaves
                ]
        return changed

    def list_rejections(self) -> dict[str, str]:
        """The directors that rejected the change, each with its reasons."""
        stated = {host: one.rejection for host, one in self.directors.items() if one.rejection}
        # After a rejection, held directors give the revision up on purpose.
        return stated or {host: LOST_HOLD for host, one in self.directors.items() if one.has_lost_hold}

    def list_unsettled(self) -> list[str]:
        """The directors to settle after turns: all of a cluster with a rejection, a hold, or an address held twice.

        Held ones are released at once. After a rejection they come last, because they follow their holder.
        """
        has_failed = bool(self.list_rejections())
        hosts = []
        for directors in self.clusters().values():
            reached = {host: one.latest for host, one in directors.items() if one.latest}
            addresses = [address for one in directors.values() if one.initial for address in one.initial.holds]
            is_settled = any(one.settled for one in directors.values())
            had_rivals = len(set(addresses)) < len(addresses) and any(one.turn for one in directors.values())
            if has_failed or (had_rivals and not is_settled) or any(one.hold for one in reached.values()):
                hosts += [(bool(one.hold) == has_failed, host) for host, one in reached.items()]
        return [host for _is_late, host in sorted(hosts, key=lambda row: row[0])]

    def plan_reverts(self) -> dict[str, Step]:
        """The directors that return to their previous revision after a rejection, in order."""
        plans, rejections = [], self.list_rejections()
        for directors in self.clusters().values():
            rejecter = next((host for host in directors if host in rejections), None)
            if rejecter is not None:
                before = {host: one.initial for host, one in directors.items()}
                now = {host: one.settled for host, one in directors.items()}
                changed = [host for host, one in directors.items() if one.turn]
                entries = transaction.find_reverts(before, now, changed, rejecter)
                failing = [host for host, director in directors.items() if director.has_regressed]
                plans.append(_restore(now, entries, failing, force=True, discard=not self.is_rollback))
        return _join(plans)

    def is_complete(self) -> bool:
        """Whether all directors have the revision, so that none sends packets by an earlier one."""
        turns = self.plan_turns()
        return not self.list_rejections() and all(
            one.initial and not one.is_lost and (one.has_finished or host not in turns)
            for host, one in self.directors.items()
        )

    def list_unserved(self) -> list[str]:
        """The clusters whose first install was rejected: no director had an engine, and none has one now."""
        return [
            name
            for name, directors in self.clusters().items()
            if not self.is_rollback
            and self.list_rejections()
            and all(each and not each.engine for one in directors.values() for each in (one.initial, one.latest))
        ]

    def find_real_servers(self, *, final: bool) -> dict[str, list[object]] | None:
        """The settings of the real servers that the directors have stored. None if they are not known for all clusters.

        final: those of the revisions that the directors run now. Otherwise those that a rollback goes to.
        """
        settings: dict[str, list[object]] = {}
        unserved = self.list_unserved() if final else []
        for directors in (one for name, one in self.clusters().items() if name not in unserved):
            standings = {host: one.latest if final else one.initial for host, one in directors.items()}
            reached = [one for one in standings.values() if one]
            revisions = {one.revision for one in reached}
            if not reached or (final and (len(reached) < len(standings) or len(revisions) > 1)):
                return None
            revision = min(revisions) if final else transaction.choose_rollback(standings)
            stored = [entry.real_servers for one in reached for entry in one.history if entry.id == revision]
            known = next((one for one in stored if one is not None), None)
            if known is None:
                return None
            for host, memberships in known.items():
                settings.setdefault(host, []).extend(memberships)
        return settings

    def format_report(self) -> str:
        """Why the change failed, and where each director stands."""
        lines = [f"{host} rejected the change: {reason}" for host, reason in self.list_rejections().items()]
        for host, director in self.directors.items():
            now, before = director.latest, director.initial
            if now is None or before is None:
                state = "lost; it reverts an unconfirmed change by itself" if before else "not reached, and not changed"
                lines.append(f"{host}: {state}")
                continue
            revision = "no engine" if not now.engine else f"revision {now.revision}"
            since = "reverted" if director.reverted else "as before" if now.revision == before.revision else "CHANGED"
            holds = f", holds {', '.join(now.holds)}" if now.holds else ""
            lines.append(f"{host}: {revision} ({since}){holds}{', a change is pending' if now.pending else ''}")
        restored = self.find_real_servers(final=True) is not None
        lines.append(f"real servers: {'as these revisions need' if restored else 'have the old and the new settings'}")
        return "\n".join(lines)


def _restore(
    standings: transaction.Standings,
    entries: Mapping[str, Entry],
    failing: Sequence[str],
    *,
    force: bool,
    discard: bool,
) -> dict[str, Step]:
    targets = {host: entry.routers for host, entry in entries.items()}
    turns = transaction.plan_turns(standings, targets, (), force=force, failing=failing)
    return {turn.host: Step(turn.hold, entries[turn.host], discard) for turn in turns}


def _join(plans: Sequence[Mapping[str, Step]]) -> dict[str, Step]:
    """The steps of all clusters. Joint changes come last, as their holds end only after the last turn."""
    ordered = sorted(plans, key=lambda plan: any(step.hold for step in plan.values()))
    steps = [(host, step) for plan in ordered for host, step in plan.items()]
    return {
        host: replace(step, hold=step.hold and replace(step.hold, seconds=HOLD_PER_TURN * (len(steps) - number - 1)))
        for number, (host, step) in enumerate(steps)
    }


def _check_new_behind_routers(directors: Mapping[str, Director]) -> None:
    """Behind routers, a new director takes over connections that it has not seen. It finds their real servers by the
    list of all real servers, so that list must not change at the same time."""
    reached = {host: (one, one.initial.engine) for host, one in directors.items() if one.initial and not one.leaves}
    changing = [host for host, (one, engine) in reached.items() if engine and one.has_new_file]
    for host, (director, engine) in reached.items():
        if director.is_behind_routers and not engine and changing:
            raise RefusalError(
                f"{host} is a new director, and the configuration of {', '.join(changing)} changes too. If real servers"
                " are among the changes, connections break. Run the play for the present directors first"
                f" (--limit '!{host}'), and again without the limit some minutes later."
            )
