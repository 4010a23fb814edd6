# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restart without interruption: the old agent's children serve until those of the new agent are ready.

The new VRRP process is fully initialised before the old one is ended, so that no advert is late.
"""

from __future__ import annotations

import logging
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Callable

from ..ipc import handover_file, memory_io
from ..ipc.messages import Begin
from ..system.process_start_io import start_time

if TYPE_CHECKING:
    from ..loop import Loop
    from .child import Child, ChildKind

log = logging.getLogger("lvs-agent")

TABLE_TIMEOUT = 30.0
"""Seconds that VRRP waits for the kernel's IPVS table at a first start."""


class Handover:
    """What a parent takes over from the previous parent, and leaves to the next one."""

    def __init__(
        self, loop: Loop, path: str, children: Mapping[str, Child], sha256: Callable[[], str], keep: Collection[str]
    ) -> None:
        """sha256: gives the digest of the file that is served. keep: the children whose settings outlast a stop."""
        self._keep = keep
        self._loop, self.path, self._children, self._sha256 = loop, path, children, sha256
        self._orphans: dict[str, handover_file.Orphan] = {}
        """Children of the previous parent that serve until ours start."""
        self._left: dict[str, dict[str, str]] = {}
        """By child: its last report, even if it has ended. The checker's has its services and changed settings."""
        self._advertises: handover_file.Orphan | None = None
        """The old VRRP process, which is ended when ours is ready."""
        self.error = ""
        """Why the handover file was not written the last time; empty if it was."""

    def read(self) -> None:
        """Read the previous parent's handover file."""
        self._orphans = handover_file.read(self.path, self._sha256())
        for child in self._children.values():
            if child.kind.fills_table or child.kind.leaves_states:
                self._left[child.name] = handover_file.last_report(child.name, self.path)

    @property
    def succeeds(self) -> bool:
        """Whether children of a previous agent still serve."""
        return bool(self._orphans)

    def end_idle(self) -> None:
        """End the old children that the new file does not need."""
        for name, orphan in self._orphans.items():
            log.info("the %s process %d of the previous agent is not needed for this configuration", name, orphan.pid)
            handover_file.end(orphan, keep=False)
        self._orphans = {}

    def take_over_from(self, kind: ChildKind) -> dict[str, str]:
        """Return the states to continue from, and end the old process of that kind. An old VRRP process that advertises
        serves until ours is ready.
        """
        orphan = self._orphans.pop(kind.name, None)
        memory_io.discard(self.path, kind.name, unless_of=None if orphan is None else orphan.pid)
        if orphan is None:
            left = self._left.pop(kind.name, {})
            if kind.fills_table:
                self._left[kind.name] = {key: text for key, text in left.items() if key != "prepared"}
            return left
        if kind.advertises and orphan.served:
            self._advertises = orphan
        else:
            _end(kind.name, orphan, keep=not kind.advertises)
        return dict(orphan.states)

    def let_begin(self) -> None:
        """Tell a prepared VRRP child to begin, after ending the old one that still advertises. At a first start it
        waits for the kernel's table, because a director with the address but no table refuses clients.
        """
        child = next((each for each in self._children.values() if each.prepared), None)
        if child is None:
            return
        before, self._advertises = self._advertises, None
        if before is not None:
            _end(child.name, before, keep=True)
        elif child.fresh and any(each.fresh for each in self._children.values() if each.kind.fills_table):
            loop, ends = self._loop, child.started + TABLE_TIMEOUT
            if loop.now() < ends:
                loop.wake("table", ends, lambda _now: self.let_begin())
                return
            log.warning("the IPVS table is not ready after %g s: VRRP starts without it", TABLE_TIMEOUT)
        child.prepared = False
        child.send(Begin(after_another=before is not None))

    def write_handover(self) -> None:
        """Write the running children to the handover file for the next parent."""
        serving = dict(self._orphans)
        for each in self._children.values():
            if each.pid:
                serving[each.name] = handover_file.Orphan(each.pid, start_time(each.pid), each.states)
        self._write(serving)

    def write_kept(self) -> None:
        """Write what a stop leaves in the kernel (-I, -V), so that the next agent recognises it as its own."""
        children, keep = self._children, self._keep
        for name in children:
            memory_io.discard(self.path, name)
        if keep:
            self._write({name: handover_file.Orphan(0, -1, children[name].states) for name in keep if name in children})

    def _write(self, children: dict[str, handover_file.Orphan]) -> None:
        try:
            handover_file.write(self.path, self._sha256(), children, self._keep)
        except OSError as error:
            before, self.error = self.error, f"cannot write {self.path}: {error.strerror}"
            if self.error != before:
                log.warning("%s; a restart will interrupt service", self.error)
        else:
            self.error = ""


def _end(name: str, orphan: handover_file.Orphan, *, keep: bool) -> None:
    log.info("the %s process %d of the previous agent is being replaced", name, orphan.pid)
    handover_file.end(orphan, keep=keep)
