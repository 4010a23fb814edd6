# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a play knows during a change: one record for each director, real server and cluster; pure.

The words of this directory:

| word | meaning |
|---|---|
| revision | all that decides what a cluster's directors do, under one id |
| standing | where a director stands: its revision, its engine, the VIPs that it holds, and its stored revisions |
| turn | the change of one director |
| guard | the process on a director that watches a turn, and reverts it unless the play confirms it |
| pending | applied and not yet confirmed. To settle a director is to confirm or revert what is pending |
| joint change | one after which a director does not understand the adverts of those that lack it |
| holder | the director that keeps the VIPs during a joint change |
| held | kept from becoming master until the holder has the joint change too, and then released |
| witness | a host that sends clients' requests during the turn of a master |
| refusal | the reason why a cluster gets no turn |
| rejection | the reason why a turn has failed, after which the cluster is reverted |
| to leave | to be uninstalled, by director_state or real_server_state |
"""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import compare_routers

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding, Router
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import DirectorReport, Requirements
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import RemovedServer
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.frontends import Frontend
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.witnesses import Witnesses

Membership = Mapping[str, Any]
"""What one cluster needs of a real server: an entry of the option `clusters` of the module real_server."""
Settings = Mapping[str, Sequence[Membership]]
"""What one revision of a cluster needs of each real server, by host."""

LOST_HOLD = "it left the new revision while it was held: it was restarted, or nobody held an address (see its journal)"


class Kind(enum.Enum):
    """The playbook that makes the change."""

    SITE = "site"
    UPGRADE = "upgrade"
    ROLLBACK = "rollback"


class Stage(enum.Enum):
    """A step of a change. stages.py has their order."""

    END_PENDING = "end_pending"
    RENEW = "renew"
    ASK_DIRECTORS = "ask_directors"
    ASK_SERVERS = "ask_servers"
    FORECAST = "forecast"
    PREPARE = "prepare"
    UNPACK = "unpack"
    SHARE = "share"
    SHOW_ORDER = "show_order"
    TURN = "turn"
    SETTLE = "settle"
    DESCRIBE = "describe"
    EXAMINE = "examine"
    JUDGE = "judge"
    REREAD = "reread"
    REVERT = "revert"
    SETTLE_REVERTS = "settle_reverts"
    ASK_USERS = "ask_users"
    WAIT = "wait"
    REMOVE = "remove"
    VERDICT = "verdict"
    REPORT = "report"


@dataclass(frozen=True)
class Outcome:
    """The result of one stage on one host.

    error: why the task failed, or why the connection was lost.
    is_lost: the host no longer responds.
    is_changed: the task has changed the host.
    rejection: why a director's guard has reverted the change.
    standing: where a director stands afterwards.
    outdated: the clusters for which a real server has settings that their new revisions do not need.
    joined: the clusters for which a real server had no settings before.
    unprepared: the clusters for which a real server that was only asked lacks settings.
    edits: what the turn of a director has changed in its file, in words.
    leaves: the real server has real_server_state=absent.
    untouched: what the turn of a director cannot have broken, as `Untouched.dump` gives it.
    drain_time: the seconds for which servers that the turn has removed may keep their clients.
    removed: the removed servers whose clients have not finished in the wait.
    """

    error: str = ""
    is_lost: bool = False
    is_changed: bool = False
    rejection: str = ""
    standing: DirectorStanding | None = None
    outdated: tuple[str, ...] = ()
    joined: tuple[str, ...] = ()
    unprepared: tuple[str, ...] = ()
    edits: tuple[str, ...] = ()
    leaves: bool = False
    untouched: Mapping[str, object] = field(default_factory=dict)
    drain_time: float = 0.0
    removed: tuple[RemovedServer, ...] = ()


@dataclass(frozen=True)
class Director:
    """A director.

    is_selected: --limit includes it. If it has no `inspected` then, it is dead or broken.
    inspected: where it stood before the turns.
    needs_change, revision, target: whether it differs from the cluster configuration, and that one's id and routers.
    is_master: its priority makes it master when all directors run.
    leaves: it has director_state=absent.
    parts: what its turn changes, by the names in `differs` of director_drift_info, or in results.REMOVAL_RESULTS.
    is_guarded: it has a service manager, without which no change is watched or reverted.
    is_idle: it has no engine, no VIP and no IPVS service, not even another tool's.
    lacks_version: it needs the agent's files.
    has_unchecked_site, resets_sooner: see upgrade_steps.py.
    changes_engine: it runs another engine than the cluster configuration gives it.
    wants_agent: the cluster configuration gives it the agent.
    overrides: its drains and run-time weights in words. None if no agent runs.
    lacks_key: it needs the key of the peer link, or has another one than its cluster.
    was_failing: its clients were not served before the play.
    was_pending: the preflight has found an unconfirmed change on it.
    regression: how the change has cut its clients off.
    only_reloads: it needs nothing but a new file.
    witnesses: the hosts that send requests during its turn, if it is master.
    working: the VIPs and services that it runs and that can have clients, with their open connections.
    frontends: those of the cluster configuration.
    running_frontends: those of the file that runs, working or not.
    responding: the addresses that have served a request.
    untested: see frontends.find_untested.
    stored_frontends: in a rollback, those of each stored revision.
    old_file, new_file, stored_files: what it runs, what the cluster configuration gives it, and each stored revision.
    new_engine: that of the cluster configuration.
    report, last_report: its reports before and after the turns.
    """

    is_selected: bool = True
    inspected: DirectorStanding | None = None
    needs_change: bool = False
    revision: str = ""
    target: tuple[Router, ...] = ()
    is_master: bool = False
    leaves: bool = False
    parts: tuple[str, ...] = ()
    is_behind_routers: bool = False
    has_new_file: bool = False
    is_guarded: bool = True
    is_idle: bool = False
    lacks_version: bool = False
    has_unchecked_site: bool = False
    resets_sooner: bool = False
    changes_engine: bool = False
    wants_agent: bool = False
    overrides: frozenset[str] | None = None
    lacks_key: bool = False
    was_failing: bool = False
    was_pending: bool = False
    regression: str = ""
    only_reloads: bool = False
    witnesses: Witnesses = field(default_factory=dict)
    working: Mapping[Frontend, int] = field(default_factory=dict)
    frontends: frozenset[Frontend] = frozenset()
    running_frontends: frozenset[Frontend] = frozenset()
    responding: frozenset[str] = frozenset()
    untested: Mapping[str, Sequence[str]] = field(default_factory=dict)
    stored_frontends: Mapping[str, frozenset[Frontend]] = field(default_factory=dict)
    old_file: Requirements | None = None
    new_file: Requirements | None = None
    stored_files: Mapping[str, Requirements] = field(default_factory=dict)
    new_engine: str = "agent"
    report: DirectorReport | None = None
    last_report: DirectorReport | None = None
    outcomes: Mapping[Stage, Outcome] = field(default_factory=dict)

    @property
    def initial(self) -> DirectorStanding | None:
        """Where it stood before the turns. None if the play does not change it."""
        ended = self.outcomes.get(Stage.END_PENDING)
        return None if ended and ended.error else self.inspected

    @property
    def latest(self) -> DirectorStanding | None:
        """Where it stands now. None if that is not known."""
        return self.find_standing(Stage.SETTLE_REVERTS)

    def find_standing(self, last: Stage) -> DirectorStanding | None:
        """Return where the director stood after a stage. None if that is not known."""
        standing = self.initial
        for stage in (Stage.TURN, Stage.SETTLE, Stage.REREAD, Stage.REVERT, Stage.SETTLE_REVERTS):
            outcome = self.outcomes.get(stage)
            if outcome and outcome.standing:
                standing = outcome.standing
            elif outcome and outcome.error and stage not in (Stage.TURN, Stage.REVERT):  # those are settled afterwards
                standing = None
            if stage is last:
                break
        return standing

    @property
    def is_holder(self) -> bool:
        """Whether it had a VIP before the turns."""
        return bool(self.initial and self.initial.holds)

    @property
    def joint_keywords(self) -> list[str]:
        """The keywords of its change that all directors must change together."""
        routers = self.initial.routers if self.initial else ()
        changes = compare_routers(routers, self.target, changes_engine=self.changes_engine)
        return sorted({word for words in changes.values() for word in words})

    @property
    def has_failed_unconfirmed(self) -> bool:
        """Whether its clients failed under an interrupted play's change.

        It need not have a confirmed revision: the guard of a first play returns to whatever served before.
        """
        return self.was_pending and self.was_failing

    @property
    def turn_rejection(self) -> str:
        """Why its turn has failed."""
        turn = self.outcomes.get(Stage.TURN, Outcome())
        if self.leaves and turn.standing and turn.standing.history:
            return "it still has its revisions: the connection was lost while it was removed"
        return turn.rejection or turn.error

    @property
    def has_finished(self) -> bool:
        """Whether its turn has succeeded."""
        return Stage.TURN in self.outcomes and not self.turn_rejection

    @property
    def has_lost_hold(self) -> bool:
        """Whether it was held on the new revision, and had another one when it was to be released."""
        held = self.outcomes.get(Stage.TURN, Outcome()).standing
        settled = self.outcomes.get(Stage.SETTLE, Outcome()).standing
        return bool(held and held.hold and settled and settled.revision != held.revision)


@dataclass(frozen=True)
class ManagedServer:
    """A real server that the play manages. It may be a director too.

    is_selected: --limit, the tags and the playbook allow to change it.
    is_examined, is_dead: the preflight has reached it, or has tried in vain.
    is_absent: the inventory gives it real_server_state=absent.
    has_own_addresses: it sets real_server_virtual_ipaddress, so its settings do not have the name of a cluster.
    """

    is_selected: bool = True
    is_examined: bool = True
    is_dead: bool = False
    is_absent: bool = False
    has_own_addresses: bool = False
    outcomes: Mapping[Stage, Outcome] = field(default_factory=dict)

    @property
    def leaves(self) -> bool:
        """Whether it is to lose all of its settings."""
        return self.is_absent or self.outcomes.get(Stage.PREPARE, Outcome()).leaves

    @property
    def is_changeable(self) -> bool:
        """Whether the play can give it settings, or take them away."""
        return self.is_selected and self.is_examined and not self.outcomes.get(Stage.PREPARE, Outcome()).error


@dataclass(frozen=True)
class Cluster:
    """The directors of a cluster, in the order of the inventory.

    settings: what the cluster configuration needs of the real servers. A rollback has none.
    refusal: why the check or the preflight has refused the cluster.
    is_excluded: the operator has named other clusters.
    pooled: the servers that only DNS can name, if the change leaves the DNS pools as they are.
    silent: the VIPs for which no host responded in the preflight.
    senders: its directors and probe hosts, also those that --limit leaves out, but no dead ones.
    is_protected: lvs_protect_services.
    accepted: lvs_accept_regressions.
    named_revision: rollback_revision.
    behaviour: the lines that say what the cluster configuration makes it do by itself.
    is_strict, accepts_forecast: lvs_strict and lvs_accept_forecast.
    written: in the short form, those of its defaults that the user has chosen, by VIP or service.
    """

    directors: Mapping[str, Director]
    settings: Settings = field(default_factory=dict)
    is_rollback: bool = False
    force: bool = False
    refusal: str = ""
    is_excluded: bool = False
    silent: tuple[str, ...] = ()
    pooled: tuple[str, ...] = ()
    senders: tuple[str, ...] = ()
    is_protected: bool = False
    named_revision: str = ""
    accepted: tuple[str, ...] = ()
    behaviour: tuple[str, ...] = ()
    is_strict: bool = False
    accepts_forecast: bool = False
    written: Mapping[str, Sequence[str]] | None = None

    @property
    def is_selected(self) -> bool:
        """Whether the play is meant for at least one of its directors."""
        return not self.is_excluded and any(director.is_selected for director in self.directors.values())

    def list_rejections(self, *, with_regressions: bool = True) -> dict[str, str]:
        """Return the directors that rejected the change, each with its reasons."""
        rejections = {}
        for host, director in self.directors.items():
            reason = director.turn_rejection or director.outcomes.get(Stage.SETTLE, Outcome()).rejection
            if with_regressions:
                reason = reason or director.regression
            if reason:
                rejections[host] = reason
        # After a rejection, held directors give the revision up on purpose.
        return rejections or {host: LOST_HOLD for host, director in self.directors.items() if director.has_lost_hold}


@dataclass(frozen=True)
class Change:
    """One run of site, upgrade or rollback.

    live_hosts: the hosts that --limit includes, without those that have dropped out of the plays.
    probe_hosts: those that have sent requests in the preflight.
    names_clusters: the operator has named the clusters to change.
    changes_directors, changes_servers: the tags allow that.
    errors: faults that belong to no cluster, each with its remedy.
    """

    kind: Kind
    clusters: Mapping[str, Cluster] = field(default_factory=dict)
    servers: Mapping[str, ManagedServer] = field(default_factory=dict)
    live_hosts: tuple[str, ...] = ()
    probe_hosts: tuple[str, ...] = ()
    names_clusters: bool = False
    changes_directors: bool = True
    changes_servers: bool = True
    is_check_mode: bool = False
    errors: tuple[str, ...] = ()

    @property
    def directors(self) -> dict[str, Director]:
        """The directors of all clusters."""
        return {host: director for cluster in self.clusters.values() for host, director in cluster.directors.items()}

    @property
    def reached_hosts(self) -> list[str]:
        """The hosts that can run a stage: inspected directors first, then examined real servers, then probe hosts."""
        hosts = [host for host, director in self.directors.items() if director.inspected]
        hosts += [host for host, server in self.servers.items() if server.is_examined]
        return list(dict.fromkeys([*hosts, *self.probe_hosts]))

    def list_outcomes(self) -> list[tuple[str, Stage, Outcome]]:
        """Return each outcome so far, with its host and stage."""
        by_host = {host: director.outcomes for host, director in self.directors.items()}
        for host, server in self.servers.items():
            by_host[host] = {**by_host.get(host, {}), **server.outcomes}
        return [(host, stage, outcome) for host, outcomes in by_host.items() for stage, outcome in outcomes.items()]
