# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent weight` in the checker process: handles the requests and keeps the weights in a journal.

The journal is written before the kernel's table changes, so that the next process has the weight after any crash.
"""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any, Callable

from ..control import events
from ..pool import overrides
from . import drain_file

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Weight

    from ..plan.checks import Service

log = logging.getLogger("checker")

_NOTES = {
    **dict.fromkeys(("rr", "lc", "dh"), "ignores weights: every server gets the same share"),
    **dict.fromkeys(("sh", "mh"), "moves clients to other servers at each change of a weight"),
}
"""What an operator should know about a change of weights, by the scheduler."""


class RuntimeWeights:
    """`changed` is called when the table may need an update."""

    def __init__(self, changed: Callable[[], None]) -> None:
        self._changed = changed
        self.path = ""
        self.overrides: overrides.Overrides = {}

    def open(self, path: str) -> None:
        """Load the journal. An unreadable one is logged, and overwritten by the next change."""
        self.path = path
        try:
            self.overrides = overrides.load(drain_file.read(path))
        except (OSError, ValueError) as error:
            log.error("the journal of weights %s is not used: %s", path, error)
        for row in self.status():
            log.info("%s has weight %d, as the journal says", row["server"], row["weight"])

    def handle_request(self, words: tuple[Any, ...], services: Iterable[Service]) -> dict[str, object]:
        """Set, reset or list weights, and return the answer for the client. A dry run only says what would be."""
        kind, target, weight, dry_run = words
        if kind == "weights":
            return {"ok": True, "weights": self.status()}
        affected = [each for each in services if _has_server(each, target)]
        name = overrides.format_target(target)
        try:
            wanted = overrides.set_weight(self.overrides, target, weight)
        except ValueError as error:
            return {"ok": False, "error": str(error)}
        changed = wanted != self.overrides
        # The weight of a server that has left the file can still be reset.
        if not affected and (weight is not None or not changed):
            return {"ok": False, "error": f"no virtual_server has a real_server {name}", "unknown": True}
        if changed and not dry_run:
            try:
                drain_file.write(self.path, overrides.dump(wanted))
            except OSError as error:
                return {"ok": False, "error": f"the journal {self.path} cannot be written: {error.strerror}"}
            log.info(events.WEIGHT_REQUEST, name, "the file's weight" if weight is None else f"weight {weight}")
            self.overrides = wanted
            self._changed()
        notes = list(_list_notes(affected)) if changed else []
        return {"ok": True, "changed": changed, "weights": _list_rows(wanted), "notes": notes}

    def adopt(self, weights: overrides.Overrides) -> None:
        """Replace the weights by those of the ledger, which has written the journal."""
        self.overrides = weights
        self._changed()

    def status(self) -> list[Weight]:
        """All weights that are set."""
        return _list_rows(self.overrides)


def _has_server(service: Service, target: overrides.Target) -> bool:
    return any(overrides.applies_to(target, *service.destinations[key].key) for key in service.real_servers)


def _list_rows(weights: overrides.Overrides) -> list[Weight]:
    return [{"server": overrides.format_target(target), "weight": weight} for target, weight in weights.items()]


def _list_notes(services: Iterable[Service]) -> Iterator[str]:
    for service in services:
        scheduler = service.block.lvs_sched or "wlc"
        if scheduler in _NOTES:
            yield f"{service.name}: the scheduler {scheduler} {_NOTES[scheduler]}"
