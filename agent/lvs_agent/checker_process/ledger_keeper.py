# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the ledger in the checker process: records the operator's commands, and applies those of other directors."""

from __future__ import annotations

import logging
import os
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger, ledger_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, WEIGHT, Key, Ledger, Period

from ..control import events
from ..ipc import messages
from ..pool import overrides
from ..pool.drain import Drain
from ..problem import Finding, make_finding

if TYPE_CHECKING:
    from ..control.requests import DrainWords
    from .checker import Checker

log = logging.getLogger("checker")

STORE_RETRY_INTERVAL = 10.0


class LedgerKeeper:
    """The ledger of one checker. `send` sends to the parent process."""

    def __init__(self, checker: Checker, send: messages.Send) -> None:
        self._checker, self._send = checker, send
        self.ledger = Ledger({})
        self._folder = self._store_error = ""

    def open(self) -> None:
        """Load the ledger. The checker has opened its journals, and has started."""
        self._folder = os.path.dirname(self._checker.drains.path)
        self.ledger = ledger_io.read(self._folder)
        if self.ledger.records:
            self._store()
        self._apply("the stored ledger")
        self._send(messages.OwnLedger(self.ledger))

    def close(self) -> None:
        """Tell the peers process that nobody applies ledgers any more."""
        self._send(messages.OwnLedger(None))

    def handle_drain(self, words: DrainWords) -> dict[str, object]:
        """Handle a request about drains, and return the response."""
        command, address, port = words[:3]
        response = self._checker.drain(words)
        if response["ok"] and command != "drains":
            self._record(Key(DRAIN, address, port or ledger.ALL_PORTS))
        return response

    def handle_weight(self, words: tuple[Any, ...]) -> dict[str, object]:
        """Handle a request about weights, and return the response."""
        command, target, weight, is_dry_run = words
        response = self._checker.weights.handle_request(words, self._checker.plan.services.values())
        if command == "weights":
            return response
        key = Key(WEIGHT, target[0], target[1] or ledger.ALL_PORTS)
        if response.get("unknown") and weight is None and key in self.ledger.records:
            # The server has left the file, and the same reset on another director has arrived first.
            return {"ok": True, "changed": False, "weights": self._checker.weights.status(), "notes": []}
        if response["ok"] and not is_dry_run:
            self._record(key)
        return response

    def handle_ledger(self, document: object) -> dict[str, object]:
        """Return the ledger to a play, or take a part of the one that it has merged."""
        if document is None:
            return {"ok": True, "ledger": ledger.dump(self.ledger)}
        try:
            merged = ledger.load(document)
        except ValueError as error:
            return {"ok": False, "error": str(error)}
        self._replace(ledger.join([self.ledger, merged]), "a play")
        return {"ok": False, "error": self._store_error} if self._store_error else {"ok": True}

    def on_peer_ledger(self, message: messages.PeerLedger) -> None:
        """Merge the ledger of another director."""
        self._replace(ledger.merge(self.ledger, message.ledger), message.peer)

    def list_problems(self) -> Iterator[Finding]:
        """The ledger is in force even if it cannot be stored."""
        if self._store_error:
            yield make_finding("ledger-not-stored", "", self._store_error)

    def _record(self, key: Key) -> None:
        """A mistyped address leaves no tombstone."""
        repeated = [key] if key in self.ledger.records or self._has_server(key) else []
        self._replace(ledger.record_commands(self.ledger, self._read_settings(), repeated), "a command")

    def _has_server(self, key: Key) -> bool:
        target = (key.address, key.port or None)
        for service in self._checker.plan.services.values():
            if any(overrides.applies_to(target, *service.destinations[name].key) for name in service.real_servers):
                return True
        return False

    def _read_settings(self) -> dict[Key, ledger.Setting]:
        settings: dict[Key, ledger.Setting] = {}
        for drain in self._checker.drains.drains:
            settings[Key(DRAIN, drain.address, drain.port or ledger.ALL_PORTS)] = Period(drain.since, drain.deadline)
        for (address, port), weight in self._checker.weights.overrides.items():
            settings[Key(WEIGHT, address, port or ledger.ALL_PORTS)] = weight
        return settings

    def _replace(self, wanted: Ledger, source: str) -> None:
        """The peers process hears of it last, because it then lets this director take clients."""
        if wanted != self.ledger:
            self.ledger = wanted
            self._store()
            self._apply(source)
            self._send(messages.OwnLedger(wanted))

    def _store(self, _now: float = 0.0) -> None:
        before, self._store_error = self._store_error, ""
        try:
            ledger_io.write(self._folder, self.ledger)
        except OSError as error:
            if not self.ledger.records:
                return  # nothing is lost
            self._store_error = f"drains and weights cannot be stored in {self._folder}: {error.strerror}"
            if self._store_error != before:
                log.error("%s", self._store_error)
            loop = self._checker.loop
            loop.wake("store ledger", loop.now() + STORE_RETRY_INTERVAL, self._store)

    def _apply(self, source: str) -> None:
        """Bring the checker's drains and weights in line with the ledger."""
        before, wanted = self._read_settings(), self.ledger.settings
        changed = sorted(key for key in {*before, *wanted} if before.get(key) != wanted.get(key))
        if not changed:
            return
        log.info("drains and weights from %s:", source)
        for key in changed:
            _log_change(key, wanted.get(key))
        drains, weights = [], {}
        for key, setting in wanted.items():
            if isinstance(setting, Period):
                drains.append(Drain(key.address, key.port or None, setting.since, setting.deadline))
            else:
                weights[key.address, key.port or None] = setting
        if any(key.kind == DRAIN for key in changed):
            self._checker.drains.adopt(tuple(drains))
        if any(key.kind == WEIGHT for key in changed):
            self._checker.weights.adopt(weights)


def _log_change(key: Key, setting: ledger.Setting | None) -> None:
    server = overrides.format_target((key.address, key.port or None))
    if key.kind == DRAIN:
        log.info(events.DRAIN, server, "serves again" if setting is None else "drained")
    else:
        log.info(events.WEIGHT_REQUEST, server, "the file's weight" if setting is None else f"weight {setting}")
