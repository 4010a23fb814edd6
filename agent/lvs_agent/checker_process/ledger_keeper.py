# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the ledger in the checker process, and derives the checker's drains and weights from it.

It is stored before the kernel's table changes, so that the next process continues a drain after any crash.
"""

from __future__ import annotations

import logging
import os
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.drain import last_server, ledger
from ansible_collections.lvs.cluster.plugins.module_utils.drain.last_server import Candidate, Pool
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import (
    DRAIN,
    Key,
    Ledger,
    Period,
    Record,
    Setting,
)
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger_io import Store, Stored
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..control import events
from ..damaged_state import list_damage
from ..ipc import messages
from ..plan.checks import destination_in
from ..pool.state import has_weight
from .records import list_checks

if TYPE_CHECKING:
    from ..plan.checks import Service
    from ..plan.requested import Overrides
    from ..pool.state import Server
    from .checker import Checker

log = logging.getLogger("checker")

STORE_RETRY_INTERVAL = 10.0
REVIEW_INTERVAL = 0.5
"""Seconds between two looks at the servers while a drain is unconfirmed."""


class LedgerKeeper:
    """The ledger of one checker. `send` sends to the parent process."""

    def __init__(self, checker: Checker, send: messages.Send) -> None:
        self._checker, self._loop, self._send = checker, checker.loop, send
        self._store = Store("")
        self.state = Stored(Ledger({}), ledger.UNKNOWN_AUTHOR)
        self.store_error = ""

    def open(self, folder: str) -> None:
        """Open the stored state before the checker starts, so that its first table has the drains and weights."""
        self._checker.open_state(folder)
        self._store = Store(folder)
        self.state = self._store.read()
        for file in self._store.files:
            if file.damage:
                log.error("%s", file.describe_damage())
        settings = self.state.ledger.settings
        for key, setting in settings.items():
            text = "is drained" if key.kind == DRAIN else f"has weight {setting}"
            log.info("%s %s, as the journal says", key.server, text)
        self._pass_on_details()
        self._checker.drains.load(_select_drains(settings), self.state.spared)
        self._checker.weights = select_weights(settings)

    def start(self) -> None:
        """Judge and share the ledger. The checker has started."""
        self._review()
        if any(os.path.lexists(file.path) for file in self._store.files):  # it may be damaged, or in an earlier form
            self._save()
        self._send(messages.OwnLedger(self.state.ledger))

    def close(self) -> None:
        """Tell the peers process that nobody applies ledgers any more."""
        self._send(messages.OwnLedger(None))

    def commit(self, wanted: Stored) -> str:
        """Carry out a command, or return why not. One that cannot be stored would end at the next restart."""
        wanted = self._judge(wanted)
        try:
            self._store.write(wanted)
        except OSError as error:
            self._save()  # the ledger may have the command already
            return f"the journal in {self._checker.state_folder} cannot be written: {error.strerror}"
        before, self.state, self.store_error = self.state, wanted, ""
        self._apply(before.ledger)
        return ""

    def adopt(self, merged: Ledger, source: str) -> None:
        """Take a ledger with the commands of other directors. It holds even if it cannot be stored."""
        if merged.settings != self.state.ledger.settings:
            log.info("drains and weights from %s:", source)
        self._replace(self.state.replace_ledger(merged))

    def on_peer_ledger(self, message: messages.PeerLedger) -> None:
        """Merge the ledger of another director."""
        self.adopt(ledger.merge(self.state.ledger, message.ledger), message.peer)

    def list_problems(self) -> Iterator[Finding]:
        """List where the table may not be what the operator has asked for."""
        yield from list_damage(*self._store.files)
        if self.store_error:
            yield make_finding("state-not-saved", "", self.store_error)
        for key in sorted(self._checker.drains.spared):
            text = f"{key.server} gets clients in spite of its drain: it is the last working server of a service here"
            yield make_finding("drain-deferred", key.server, text)
        for key, record in self.state.ledger.records.items():
            if record.has_conflict:
                kept = "the drain" if key.kind == DRAIN else f"weight {record.setting}"
                text = f"{key.server}: directors got different commands while they were apart; {kept} holds"
                yield make_finding(
                    "commands-conflict", f"{key.kind} {key.server}", f"{text} until you repeat one of the commands"
                )

    def read_pools(self, addresses: Collection[str]) -> tuple[list[Pool], set[Key]]:
        """Return the services that have a server with one of these addresses, and their servers that are drained."""
        pools = []
        for service in self._checker.plan.services.values():
            if not any(each.address in addresses for each in service.destinations.values()):
                continue
            for place in service.services:
                if service.has_group_mark and place.key.fwmark:
                    continue  # it follows the drains of the group's members
                servers = []
                for server in service.pool.servers:
                    key = Key(DRAIN, *destination_in(service, place.key, str(server.key)).key)
                    is_broken = server.key in self._checker.observed.broken_paths.get(place.key, ())
                    servers.append(self._describe_server(service, server, key, is_broken=is_broken))
                pools.append(Pool(service.name, servers, pins_clients=place.scheduler == "dh"))
        keys = {server.key for pool in pools for server in pool.servers}
        return pools, {key for key in keys if self._checker.drains.is_drained(key.address, key.port)}

    def _describe_server(self, service: Service, server: Server, key: Key, *, is_broken: bool) -> Candidate:
        state = self._checker.states[service.name]
        own, load = state.server_states[server.key], state.loads.get(server.key)
        may_serve = self._checker.checks.primaries.may_serve(service.name, str(server.key))
        is_usable = has_weight(server, own, load) and may_serve and not (state.sorry_in or is_broken)
        checks = list(map(self._checker.runner.state, list_checks(server)))
        has_passed = all(check is not None and check.has_run and not check.failures for check in checks)
        # At a start, the retries of a check count as used up, so that its first failure decides.
        doubtful = [check for check in checks if check is not None and check.failures]
        return Candidate(
            key,
            is_up=is_usable and own.up,
            is_proven=is_usable and own.up and has_passed,
            is_held=is_usable and server.key in state.held,
            is_idle=server.backup is not state.backup_in,
            is_retrying=own.up and any(check.has_run for check in doubtful),
            is_unchecked=any(not check.has_run for check in doubtful),
        )

    def _judge(self, wanted: Stored) -> Stored:
        """Confirm the drains that leave another server, and spare the last servers."""
        if not wanted.unconfirmed:
            return wanted._replace(spared=frozenset())
        self._loop.wake("review drains", self._loop.now() + REVIEW_INTERVAL, self._review)
        pools = self.read_pools({key.address for key in wanted.unconfirmed})[0]
        settings, drained = wanted.ledger.settings, set()
        for key in {server.key for pool in pools for server in pool.servers}:
            if last_server.is_covered(key, settings) or self._checker.drains.is_in_maintenance(key.address, key.port):
                drained.add(key)
        unconfirmed, spared = last_server.judge_unconfirmed(pools, drained, wanted.unconfirmed, wanted.spared)
        if not self._checker.dns.is_settled():
            return wanted._replace(spared=spared)  # its servers are not known yet
        return wanted._replace(unconfirmed=unconfirmed, spared=spared)

    def _review(self, _now: float = 0.0) -> None:
        self._replace(self.state)

    def _replace(self, wanted: Stored) -> None:
        before = self.state
        self.state = self._judge(wanted)
        if self.state != before:
            self._save()
        self._apply(before.ledger)

    def _save(self, _now: float = 0.0) -> None:
        before, self.store_error = self.store_error, ""
        try:
            self._store.write(self.state)
        except OSError as error:
            if not self.state.ledger.records:
                return  # nothing is lost
            self.store_error = f"drains and weights cannot be stored in {self._checker.state_folder}: {error.strerror}"
            if self.store_error != before:
                log.error("%s", self.store_error)
            self._loop.wake("store ledger", self._loop.now() + STORE_RETRY_INTERVAL, self._save)

    def _apply(self, before: Ledger) -> None:
        """The peers process hears of it last, because it then lets this director take clients."""
        old, new = before.settings, self.state.ledger.settings
        for key in sorted({*old, *new}):
            if old.get(key) != new.get(key):
                _log_change(key, self.state.ledger.records.get(key, Record(0, None)))
        for key in sorted(self.state.spared - self._checker.drains.spared):
            log.warning("the drain of %s is deferred: it is the last working server", key.server)
        self._pass_on_details()
        self._checker.drains.follow(_select_drains(new), self.state.spared)
        self._checker.follow_weights(select_weights(new))
        if self.state.ledger != before:
            self._checker.sticky.review()  # the details may be all that has changed
            self._send(messages.OwnLedger(self.state.ledger))

    def _pass_on_details(self) -> None:
        details = {key: one.details for key, one in self.state.ledger.records.items() if one.setting is not None}
        self._checker.drains.details = {key: each for key, each in details.items() if key.kind == DRAIN}
        self._checker.weight_signatures = {
            (key.address, key.port or None): each.signature for key, each in details.items() if key.kind != DRAIN
        }


def select_weights(settings: Mapping[Key, Setting]) -> Overrides:
    """Return the weights among these settings."""
    return {(key.address, key.port or None): each for key, each in settings.items() if isinstance(each, int)}


def _select_drains(settings: Mapping[Key, Setting]) -> dict[Key, Period]:
    return {key: setting for key, setting in settings.items() if isinstance(setting, Period)}


def _log_change(key: Key, record: Record) -> None:
    setting, signature = record.setting, record.details.signature
    if key.kind == DRAIN:
        log.info(events.DRAIN.add_signature(signature), key.server, "serves again" if setting is None else "drained")
    else:
        log.info(
            events.WEIGHT_REQUEST.add_signature(signature),
            key.server,
            "the file's weight" if setting is None else f"weight {setting}",
        )
