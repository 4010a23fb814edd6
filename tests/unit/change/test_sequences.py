# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random sequences of changes, bad changes, interruptions and rollbacks on simulated hosts.

The decisions (`Progress`) and the history (`push`) are the real ones. The hosts and their guards are a model of what
test_watch.py shows: an unconfirmed change is reverted after a time, and a held director follows the holder.
"""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import dataclass, replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision, push
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Hold, Router, Standing
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.original_state import File
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.progress import Director, Progress
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import RefusalError

ADDRESS, SERVERS = "192.0.2.80", ("r1", "r2", "r3")
CONFIRM_WITHIN = 28.0


def make_revision(name, vrid, servers, created):
    routers = (Router("V", (ADDRESS,), {"virtual_router_id": str(vrid)}),)
    settings = {host: [{"name": "default"}] if host in servers else [] for host in SERVERS}
    files = {"conf": File(name, True)}
    return Revision(name, "conf", "agent", files, created=created, routers=routers, real_servers=settings)


def servers_of(settings):
    return {host for host, memberships in settings.items() if memberships}


class InterruptError(Exception):
    """The play has ended."""


@dataclass
class Host:
    history: tuple[Revision, ...]
    pending: Revision | None = None
    hold: Hold | None = None
    deadline: float = 0.0

    @property
    def runs(self):
        return self.pending or self.history[0]

    def confirm(self, *, discard=False):
        self.history = push(self.history, None if discard else self.history[0], self.pending)
        self.revert()

    def revert(self):
        self.pending = self.hold = None


class Site:
    """Directors and real servers. `steps`: how many steps a play gets before `accident` happens."""

    def __init__(self, rng):
        self.rng, self.now, self.steps, self.accident, self.had_power_cut = rng, 0.0, None, None, False
        first = make_revision("first", 1, SERVERS, 0.0)
        self.hosts = {f"d{number}": Host((first,)) for number in range(rng.choice((2, 2, 3, 4)))}
        self.holder, self.prepared, self.discards = rng.choice(list(self.hosts)), set(SERVERS), set()
        self.seen = Counter()

    def find_deaf(self):
        """The directors that are second masters, because they do not understand the holder."""
        routers = self.hosts[self.holder].runs.routers
        return [name for name, host in self.hosts.items() if not host.hold and host.runs.routers != routers]

    def wait(self, seconds):
        self.now += seconds
        for host in sorted(self.hosts.values(), key=lambda one: one.deadline):
            if host.pending and host.deadline <= self.now:
                follows = host.hold and self.hosts[self.holder].runs.routers == host.pending.routers
                host.confirm() if follows else host.revert()
                self.seen["followed" if follows else "timed out"] += 1
        assert self.had_power_cut or not self.find_deaf(), "two holders"
        for host in self.hosts.values():
            assert servers_of(host.runs.real_servers) <= self.prepared, "a real server lacks the address"

    def step(self):
        self.wait(self.rng.uniform(0.5, 3))
        if self.steps is not None:
            self.steps -= 1
            if self.steps < 0:
                self.steps = None
                if self.accident in self.hosts:
                    self.hosts[self.accident].revert()
                    self.had_power_cut = True
                raise InterruptError

    def state_of(self, name):
        host = self.hosts[name]
        holds = (ADDRESS,) if name == self.holder or name in self.find_deaf() else ()
        history = tuple(one.entry for one in host.history)
        return Standing(host.runs.id, "agent", holds, host.runs.routers, bool(host.pending), host.hold, history)

    def turn(self, name, revision, step, rejecter):
        """Returns whether the director accepts the revision."""
        host = self.hosts[name]
        self.step()
        if name == rejecter:
            return False
        if step.hold:
            self.holder = step.hold.holder
        host.pending, host.hold = revision, step.hold
        self.discards = self.discards | {name} if step.discard else self.discards - {name}
        host.deadline = self.now + (step.hold.seconds if step.hold else CONFIRM_WITHIN)
        self.step()
        if step.hold:
            self.seen["held"] += 1
        else:
            host.confirm(discard=step.discard)
        return True

    def play(self, wanted, rejecter):
        """The plays of site.yml, or of rollback.yml without `wanted`. Returns whether they succeed."""
        known = {}

        def progress():
            return Progress(known, is_rollback=wanted is None)

        def inspect(name):
            standing = self.state_of(name)
            differs = bool(wanted) and (standing.revision != wanted.id or standing.pending)
            known[name] = Director(initial=standing, needs_change=differs, target=wanted.routers if wanted else ())

        def settle(name, field=None):
            self.step()
            host = self.hosts[name]
            release = host.hold and progress().may_release(name)
            is_wanted = field is None and wanted and host.pending and host.pending.id == wanted.id
            if is_wanted and not host.hold and progress().may_finish(name):
                release = True
                self.seen["finished"] += 1
            host.confirm(discard=name in self.discards) if release else host.revert()
            known[name] = replace(known[name], **({field: self.state_of(name)} if field else {}))

        def stored(name, step):
            return next(one for one in self.hosts[name].history if one.id == step.restore.id)

        for name in self.hosts:
            inspect(name)
        for name in progress().list_pending():
            settle(name)
            inspect(name)
        turns = progress().plan_turns()
        self.prepared |= servers_of(wanted.real_servers if wanted else progress().find_real_servers(final=False))
        for name, step in turns.items():
            if not self.turn(name, wanted or stored(name, step), step, rejecter):
                known[name] = replace(known[name], rejection="worse")
                break
            known[name] = replace(known[name], has_finished=True, turn=self.state_of(name))
        for name in progress().list_unsettled():
            settle(name, "settled")
        for name, step in progress().plan_reverts().items():
            self.turn(name, stored(name, step), step, None)
            known[name] = replace(known[name], reverted=self.state_of(name))
            self.seen["reverted"] += 1
        for name in progress().list_unsettled():
            settle(name, "final")
        self.step()
        has_failed = bool(progress().list_rejections())
        if has_failed or wanted is None:
            self.prepared = servers_of(progress().find_real_servers(final=True))
        elif progress().is_complete():
            self.prepared = servers_of(wanted.real_servers)
        return not has_failed


def run_sequence(seed):
    rng = random.Random(seed)
    site = Site(rng)
    for number in range(rng.randint(1, 5)):
        present = site.hosts["d0"].runs
        vrid = rng.choice((present.routers[0].values["virtual_router_id"], number + 2))
        wanted = make_revision(f"change{number}", vrid, rng.sample(SERVERS, rng.randint(1, 3)), site.now)
        wanted = None if rng.random() < 0.25 else wanted
        rejecter = rng.choice(list(site.hosts)) if wanted and rng.random() < 0.35 else None
        interruptions = rng.choice((0, 1, 1, 2))
        for attempt in range(interruptions + 1):
            site.steps = rng.randrange(14) if attempt < interruptions else None
            site.accident = rng.choice(("controller", "controller", *site.hosts))
            try:
                assert site.play(wanted, rejecter) == (rejecter is None)
                break
            except InterruptError:
                site.seen["interrupted"] += 1
                site.wait(rng.choice((1, 1, 40, 1000)))
            except RefusalError:
                assert wanted is None
                assert len({host.runs.id for host in site.hosts.values()}) == 1, "a rollback is refused half-way"
                break
        site.had_power_cut = False
        site.wait(1000)
        (revision,) = {host.runs.id for host in site.hosts.values()}
        assert not any(host.pending for host in site.hosts.values())
        assert wanted is None or revision == (present.id if rejecter else wanted.id)
        assert site.prepared == servers_of(site.hosts["d0"].runs.real_servers)
    return site.seen


@pytest.mark.parametrize(("first", "end"), [(0, 500), (500, 2500), (2500, 10_000)])
def test_every_sequence_ends_on_one_revision_that_serves(first, end):
    seen = Counter()
    for seed in range(first, end):
        try:
            seen += run_sequence(seed)
        except Exception as error:
            raise AssertionError(f"seed {seed}") from error
    assert min(seen[name] for name in ("held", "finished", "followed", "timed out", "reverted", "interrupted")) > 20, (
        seen
    )


@pytest.mark.parametrize("seed", range(4))
def test_a_held_director_that_restarts_unnoticed_fails_the_play_and_all_return(seed):
    site = Site(random.Random(seed))
    held, take_turn = next(name for name in site.hosts if name != site.holder), site.turn

    def turn(name, *arguments):
        is_accepted = take_turn(name, *arguments)
        if name == site.holder:
            site.hosts[held].revert()
            site.had_power_cut = True
        return is_accepted

    site.turn = turn
    assert not site.play(make_revision("joint", 2, SERVERS, 1.0), None)
    assert {host.runs.id for host in site.hosts.values()} == {"first"}


IDLE = Director(initial=Standing("none"), needs_change=True, is_idle=True)


@pytest.mark.parametrize(
    ("other", "together"),
    [
        (IDLE, True),
        (replace(IDLE, is_idle=False), False),  # another tool serves there
        (replace(IDLE, is_idle=False, needs_change=False), False),
        (Director(), False),  # it cannot be reached, and may serve
        (replace(IDLE, leaves=True), False),
        (replace(IDLE, cluster="other", is_idle=False), False),
        (replace(IDLE, cluster="other", is_idle=False, needs_change=False), True),
    ],
)
def test_directors_change_together_only_if_their_clusters_serve_nothing(other, together):
    assert Progress({"d1": IDLE, "d2": other}).may_change_together() == together
