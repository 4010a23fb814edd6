# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated clusters with shared real servers, on which the real stages of a change run.

The decisions (`stages`) and the history (`push`) are the real ones. The hosts and their guards are a model of what
test_watch.py shows: an unconfirmed change is reverted after a time, and a held director follows the holder.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field, replace

from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision, push
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding, Hold, Router
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.original_state import File
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import examination, report, stages
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
    Change,
    Cluster,
    Director,
    Kind,
    ManagedServer,
    Outcome,
    Stage,
)

SERVERS = ("r1", "r2", "r3")
CONFIRM_WITHIN = 28.0


def make_revision(cluster, name, vrid, vip, servers, created=0.0):
    routers = (Router("V", (f"address of {cluster}",), {"virtual_router_id": str(vrid)}),)
    membership = {"name": cluster, "services": [{"lvs_method": "DR", "virtual_ipaddress": [vip]}]}
    settings = {host: [membership] if host in servers else [] for host in SERVERS}
    files = {"conf": File(name, True)}
    return Revision(name, "conf", "agent", files, created=created, routers=routers, real_servers=settings)


def list_addresses(memberships):
    """The (cluster, VIP) that a server needs."""
    return {(one["name"], vip) for one in memberships for vip in one["services"][0]["virtual_ipaddress"]}


class InterruptError(Exception):
    """The play has ended."""


@dataclass
class Host:
    """A director."""

    cluster: str
    history: tuple[Revision, ...]
    pending: Revision | None = None
    hold: Hold | None = None
    deadline: float = 0.0
    discards: bool = False

    @property
    def runs(self):
        return self.pending or self.history[0]

    def confirm(self):
        self.history = push(self.history, None if self.discards else self.history[0], self.pending)
        self.revert()

    def revert(self):
        self.pending = self.hold = None


class World:
    """servers: the (cluster, VIP) that each has. orphans: directors that the inventory lacks."""

    def __init__(self, rng, names):
        self.rng, self.now, self.seen = rng, 0.0, Counter()
        self.directors, self.holders, self.orphans, self.had_power_cut = {}, {}, set(), False
        self.servers = {host: set() for host in SERVERS}
        for name in names:
            first = make_revision(name, f"{name}-first", 1, "vip", rng.sample(SERVERS, rng.randint(1, 3)))
            own = {f"{name}{number}": Host(name, (first,)) for number in range(rng.choice((2, 2, 3, 4)))}
            self.directors.update(own)
            self.holders[name] = rng.choice(list(own))
            for host, memberships in first.real_servers.items():
                self.servers[host] |= list_addresses(memberships)

    def list_directors(self, cluster):
        return [name for name, host in self.directors.items() if host.cluster == cluster and name not in self.orphans]

    def is_deaf(self, name):
        """Whether it is a second master, because it does not understand the holder."""
        host = self.directors[name]
        return not host.hold and host.runs.routers != self.directors[self.holders[host.cluster]].runs.routers

    def wait(self, seconds):
        self.now += seconds
        for host in sorted(self.directors.values(), key=lambda one: one.deadline):
            if host.pending and host.deadline <= self.now:
                follows = host.hold and self.directors[self.holders[host.cluster]].runs.routers == host.pending.routers
                host.confirm() if follows else host.revert()
                self.seen["followed" if follows else "timed out"] += 1
        for name, host in self.directors.items():
            assert self.had_power_cut or not self.is_deaf(name), "two holders"
            for server, memberships in host.runs.real_servers.items():
                assert list_addresses(memberships) <= self.servers[server], "a real server lacks the address"

    def read_standing(self, name):
        host = self.directors[name]
        is_master = name == self.holders[host.cluster] or self.is_deaf(name)
        holds = host.runs.routers[0].addresses if is_master and host.runs.routers else ()
        history = tuple(revision.entry for revision in host.history)
        return DirectorStanding(host.runs.id, "agent", holds, host.runs.routers, bool(host.pending), host.hold, history)


@dataclass
class Command:
    """One run of a playbook, and what goes wrong in it.

    wanted: the revision of each cluster; a cluster without one has an error in its configuration.
    left_out: by --limit. dead: hosts that ssh cannot reach. failing: servers whose module fails.
    rejecters: directors whose guard reverts the change. harmed: clusters whose clients the change cuts off.
    steps: how many it gets before the controller, or the director `power_cut`, fails.
    """

    kind: Kind
    wanted: dict
    left_out: frozenset = frozenset()
    tags: tuple = ("directors", "real_servers")
    named: tuple = ()
    dead: frozenset = frozenset()
    failing: frozenset = frozenset()
    absent: frozenset = frozenset()
    rejecters: frozenset = frozenset()
    harmed: frozenset = frozenset()
    steps: int | None = None
    power_cut: str = ""


@dataclass
class Playbook:
    """What playbooks/plays/change.yml and the files in playbooks/tasks/stages do."""

    world: World
    command: Command
    inspected: dict = field(default_factory=dict)
    outcomes: dict = field(default_factory=dict)
    regressions: dict = field(default_factory=dict)

    def run(self):
        """Return why the play has failed, or ''."""
        for name in self.world.holders:
            for host in self.world.list_directors(name):
                if self.is_reached(host) and not self.is_refused(name) and not self.is_excluded(name):
                    self.inspected[host] = self.world.read_standing(host)
        for play in stages.Play:
            hosts = stages.list_hosts(self.read_change(), play)
            assert all(self.is_reached(host) for host in hosts)
            is_serial = play in (stages.Play.TURNS, stages.Play.REVERTS)
            for batch in [[host] for host in hosts] if is_serial else [hosts]:
                self.run_stages(play, batch)
        return report.format_failure(self.read_change())

    def run_stages(self, play, hosts):
        plan = stages.plan_next(self.read_change(), play)
        while plan.row and hosts:
            assert plan.row.is_last or set(plan.requests) <= set(hosts), "a stage needs a host that its play lacks"
            for host in hosts:
                if host in plan.requests:
                    self.world.seen[plan.row.stage.value] += 1
                    handler = getattr(self, plan.row.stage.value, lambda *_arguments: None)
                    for subject, outcome in (handler(host, plan.requests[host], plan.row.stage) or {}).items():
                        self.outcomes.setdefault(subject, {})[plan.row.stage] = outcome
            if plan.row.is_last:
                break
            plan = stages.plan_next(self.read_change(), play, plan.position)

    def is_reached(self, host):
        return host not in self.command.left_out and host not in self.command.dead

    def is_refused(self, cluster):
        return self.command.kind is not Kind.ROLLBACK and cluster not in self.command.wanted

    def is_excluded(self, cluster):
        return bool(self.command.named) and cluster not in self.command.named

    def read_change(self):
        command = self.command
        servers = {}
        for host in SERVERS:
            is_played = host not in command.left_out and command.kind is not Kind.UPGRADE
            servers[host] = ManagedServer(
                is_selected=is_played and "real_servers" in command.tags,
                is_examined=is_played and host not in command.dead,
                is_dead=is_played and host in command.dead,
                is_absent=host in command.absent,
                outcomes=self.outcomes.get(host, {}),
            )
        hosts = [*(set(self.world.directors) - self.world.orphans), *SERVERS]
        return Change(
            command.kind,
            {name: self.read_cluster(name) for name in self.world.holders},
            servers,
            live_hosts=tuple(sorted(host for host in hosts if self.is_reached(host))),
            names_clusters=bool(command.named),
            changes_directors="directors" in command.tags,
            changes_servers="real_servers" in command.tags,
        )

    def read_cluster(self, name):
        is_rollback = self.command.kind is Kind.ROLLBACK
        wanted = None if is_rollback else self.command.wanted.get(name)
        directors = {}
        for host in self.world.list_directors(name):
            standing = self.inspected.get(host)
            directors[host] = Director(
                is_selected=host not in self.command.left_out,
                inspected=standing,
                needs_change=bool(wanted and standing) and (standing.revision != wanted.id or standing.pending),
                revision=wanted.id if wanted else "",
                target=wanted.routers if wanted else (),
                regression=self.regressions.get(host, ""),
                outcomes=self.outcomes.get(host, {}),
            )
        refusal = "error[unknown-keyword]" if self.is_refused(name) else ""
        settings = wanted.real_servers if wanted else {}
        return Cluster(directors, settings, is_rollback, refusal=refusal, is_excluded=self.is_excluded(name))

    def step(self):
        self.world.wait(self.world.rng.uniform(0.5, 3))
        steps = self.command.steps
        self.command = replace(self.command, steps=None if steps is None else steps - 1)
        if steps == 0:
            if self.command.power_cut:
                self.world.directors[self.command.power_cut].revert()
                self.world.had_power_cut = True
            raise InterruptError

    def settle(self, name, request, _stage):
        self.step()
        host = self.world.directors[name]
        is_wanted = host.pending and not host.hold and host.pending.id == request.wanted
        self.world.seen["finished"] += bool(is_wanted)
        host.confirm() if is_wanted or (host.hold and request.release) else host.revert()
        return {name: Outcome(standing=self.world.read_standing(name))}

    def end_pending(self, name, request, stage):
        outcomes = self.settle(name, request, stage)
        self.inspected[name] = self.world.read_standing(name)
        return outcomes

    def ask_directors(self, _name, request, _stage):
        return {
            host: Outcome("unreachable")
            if host in self.command.dead
            else Outcome(standing=self.world.read_standing(host))
            for host in request.hosts
        }

    def ask_servers(self, _name, request, _stage):
        outcomes = {}
        for host, memberships in request.hosts.items():
            lacking = tuple(name for name, _vip in list_addresses(memberships) - self.world.servers[host])
            outcomes[host] = Outcome("unreachable") if host in self.command.dead else Outcome(unprepared=lacking)
        return outcomes

    def prepare(self, host, request, stage):
        self.step()
        if host in self.command.failing:
            return {host: Outcome("the module has failed")}
        before = self.world.servers[host]
        others = set() if request.only is None else {item for item in before if item[0] not in request.only}
        wanted = set() if host in self.command.absent else list_addresses(request.clusters)
        wanted = others | {item for item in wanted if request.only is None or item[0] in request.only}
        self.world.servers[host] = wanted if stage is Stage.REMOVE else before | wanted
        outdated = tuple(sorted({name for name, _vip in self.world.servers[host] - wanted}))
        self.world.wait(0)
        return {host: Outcome(is_changed=self.world.servers[host] != before, outdated=outdated)}

    def turn(self, name, request, stage):
        host = self.world.directors[name]
        self.step()
        if stage is Stage.TURN and name in self.command.rejecters:
            return {name: Outcome(rejection="worse")}
        if request.hold:
            self.world.holders[host.cluster] = request.hold.holder
        if request.real_servers is None:
            host.pending = next(revision for revision in host.history if revision.id == request.revision)
        else:
            host.pending = self.command.wanted[host.cluster]
        host.hold, host.discards = request.hold, request.discard
        host.deadline = self.world.now + (request.hold.seconds if request.hold else CONFIRM_WITHIN)
        self.step()
        self.world.seen["held"] += bool(request.hold)
        if not request.hold:
            host.confirm()
        return {name: Outcome(is_changed=True, standing=self.world.read_standing(name))}

    def wait(self, name, _request, _stage):
        self.step()
        return {name: Outcome()}

    revert = turn
    remove = prepare
    ask_users = ask_directors
    reread = settle_reverts = settle

    def judge(self, _name, _request, _stage):
        changed = examination.list_changed(self.read_change())
        for name in self.command.harmed:
            if self.world.holders[name] in changed:
                self.regressions[self.world.holders[name]] = "its clients fail"
