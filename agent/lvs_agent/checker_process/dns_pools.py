# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the checker's pools follow DNS: starts the lookups, applies the responses, and stores the members.

It works on the document that the checker has loaded. It reads no configuration file, and tells no other process. The
members are stored before the kernel's table changes, so that the next process never takes a change back.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..control import events
from ..damaged_state import list_damage
from ..dns_pool.absences import COMPLETE, resume_absences
from ..dns_pool.members import Members, Observation, advance, shift_times
from ..dns_pool.records import Query, Response, select_servers
from ..plan import dns_pools as plan_pools
from . import dns_journal
from .dns_journal import StoredPool
from .dns_members import FollowedPool

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import DnsPool

    from ..dns_pool.helper_io import Lookups
    from ..ipvs.table import Table
    from ..loop import Loop

log = logging.getLogger("checker")

REVIEW_INTERVAL = 1.0
"""Seconds between two looks at the checks and connections of the members."""
MIN_CLOCK_STEP = 1.0


class DnsPools:
    """All DNS pools of a checker, by the name of their virtual server."""

    def __init__(
        self,
        loop: Loop,
        open_lookups: type[Lookups],
        clock: Callable[[], float],
        observe: Callable[[str, FollowedPool], Observation],
        update: Callable[[list[str]], None],
        sync: Callable[[list[str]], None],
    ) -> None:
        """clock: gives seconds since the epoch.
        observe: describes the members of a pool.
        update: called after each review with the pools whose members have changed.
        sync: brings the table of these pools up to date.
        """
        self._sync = sync
        self._loop, self._clock, self._observe, self._update = loop, clock, observe, update
        self._clock_offset = clock() - loop.now()
        self._lookups = open_lookups(loop, self._on_response)
        self.file = dns_journal.open_file("")
        """Where the members are stored."""
        self.pools: dict[str, FollowedPool] = {}
        self._stored: dict[str, StoredPool] | None = None
        """What the file has, as far as it has been read."""

    def configure(self, document: model.Document, read_table: Callable[[], Table | None]) -> None:
        """Take the pools of a document, at a start or a reload. Nothing is read or started without one."""
        self._follow_clock()
        listed = list(plan_pools.list_pools(document))
        if not listed and not self.pools:
            self._stored = self._stored or {}
            return
        if self._stored is None:
            before = self._stored = dict(self.file.read() or ())
            if self.file.damage:
                log.error("%s", self.file.describe_damage())
        else:
            before = self._list_members()
        now, old = self._clock(), self.pools
        continued = dns_journal.continue_pools(document, before, now)
        table = read_table() if len(continued) < len(listed) else None
        responses = {stored.name: stored.responses for stored in before.values()}
        self.pools = {}
        for name, block, settings in listed:
            source = plan_pools.plan_source(document, block, settings)
            if name in old and (old[name].block, old[name].source) == (block, source):
                self.pools[name] = old[name]
                continue
            members = continued.get(name)
            if members is None:
                members = plan_pools.adopt_members(document, block, settings, table or {}, now)
            pool = self.pools[name] = FollowedPool(block, settings, source, members)
            pool.absences = resume_absences(responses.get(settings.name, COMPLETE), self._loop.now())
            pool.is_renamed = name in before and before[name].name != settings.name
            if name in old and old[name].source.query == source.query:
                pool.absences, pool.is_renamed = old[name].absences, old[name].is_renamed
                pool.lingering = old[name].lingering & {member.server for member in members}
            if name in old and old[name].source == source:
                pool.error, pool.refusal, pool.confirmed = old[name].error, old[name].refusal, old[name].confirmed
                pool.has_response = old[name].has_response
            self._schedule_lookup(name, 0.0)
        for name in old.keys() - self.pools.keys():
            self._loop.wake(("dns", name), None, self._review)
        if not self.pools:
            self.close()
        self._save()
        self._loop.wake("dns review", self._loop.now() + REVIEW_INTERVAL if self.pools else None, self._review)

    def close(self) -> None:
        """End the running lookups."""
        self._lookups.close()

    def expand(self, document: model.Document) -> model.Document:
        """Return the configured document with the members as real servers. Unchanged blocks stay the same objects."""
        if not self.pools:
            return document
        blocks = {id(block): self.pools[name].expanded for name, block, _pool in plan_pools.list_pools(document)}
        expanded = (blocks.get(id(block), block) for block in document.virtual_servers)
        return replace(document, virtual_servers=tuple(expanded))

    def repeat_lookup(self, name: str) -> None:
        """Look a pool up now, unless its lookup is running."""
        self._schedule_lookup(name, 0.0)

    def is_settled(self) -> bool:
        """Whether the first lookup of each pool without members has ended."""
        return all(pool.has_response or pool.members for pool in self.pools.values())

    def status(self) -> dict[str, DnsPool]:
        """Return the status of each pool."""
        return {name: pool.status(self._clock()) for name, pool in self.pools.items()}

    def list_problems(self) -> Iterator[Finding]:
        """List the problems of all pools."""
        for name, pool in self.pools.items():
            yield from pool.list_problems(name, self._clock())
        if self.pools:
            yield from list_damage(self.file)
            if self.file.write_error:
                text = f"the servers from DNS cannot be stored: {self.file.write_error}"
                yield make_finding("state-not-saved", "", text)

    def _schedule_lookup(self, name: str, delay: float) -> None:
        self._loop.wake(("dns", name), self._loop.now() + delay, partial(self._look_up, name))

    def _look_up(self, name: str, _now: float) -> None:
        self._lookups.start(self.pools[name].source.query)

    def _on_response(self, query: Query, response: Response) -> None:
        """Apply a response to all pools that ask this. After a reload there may be none."""
        self._follow_clock()
        changed = []
        for name, pool in self.pools.items():
            if pool.source.query != query:
                continue
            self._schedule_lookup(name, pool.source.interval)
            selection = select_servers(pool.source, response)
            pool.responded_at, lingering = self._loop.now(), pool.lingering
            members, error = pool.weigh_response(selection, partial(self._observe, name, pool), self._clock())
            faults = "; ".join(filter(None, (error, selection.refusal)))
            if faults and (error, selection.refusal) != (pool.error, pool.refusal):
                log.warning(events.DNS_LOOKUP, query.name, name, faults)
            elif not faults and (pool.error or pool.refusal):
                log.info(events.DNS_LOOKUP, query.name, name, "all records are accepted")
            pool.error, pool.refusal, pool.has_response = error, selection.refusal, True
            if not error:
                pool.confirmed = self._clock()
            if self._set_members(name, members):
                changed.append(name)
            elif pool.lingering != lingering:
                self._sync([name])
        if changed:
            self._save()
            self._update(changed)
            self._review(self._loop.now())

    def _review(self, now: float) -> None:
        self._loop.wake("dns review", now + REVIEW_INTERVAL, self._review)
        self._follow_clock()
        changed = []
        for name, pool in self.pools.items():
            if pool.lingering and pool.release_dead(self._observe(name, pool)):
                self._sync([name])
            if all(member.proven and member.removed is None and member.draining is None for member in pool.members):
                continue
            if self._set_members(name, advance(pool.source, pool.members, self._observe(name, pool), self._clock())):
                changed.append(name)
        self._save()
        self._update(changed)

    def _follow_clock(self) -> None:
        """Move the members' times with a step of the wall clock, which would else end their drains."""
        step = self._clock() - self._loop.now() - self._clock_offset
        if abs(step) >= MIN_CLOCK_STEP:
            self._clock_offset += step
            for pool in self.pools.values():
                pool.members = tuple(shift_times(member, step) for member in pool.members)
                if pool.confirmed is not None:
                    pool.confirmed += step

    def _set_members(self, name: str, members: Members) -> bool:
        """Replace the members of a pool; return whether they differ."""
        pool = self.pools[name]
        before = pool.members
        if members == before:
            return False
        pool.set_members(members)
        for server, phase in pool.describe_changes(before):
            log.info(events.DNS_SERVER, server, name, phase)
        return True

    def _list_members(self) -> dict[str, StoredPool]:
        return {
            name: StoredPool(pool.settings.name, pool.members, pool.absences.responses)
            for name, pool in self.pools.items()
        }

    def _save(self) -> None:
        """Store the members if they have changed. After an error they still serve, and each review tries again."""
        pools = self._list_members()
        before = self.file.write_error
        if pools == self._stored and not before and not self.file.damage:
            return
        try:
            self.file.write(dns_journal.dump_pools(pools))
        except OSError:
            if self.file.write_error != before:
                log.error("%s", self.file.write_error)
        else:
            self._stored = pools
