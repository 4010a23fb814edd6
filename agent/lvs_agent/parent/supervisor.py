# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the child processes, passes their messages on, and starts them again when they die."""

from __future__ import annotations

import logging
import os
import signal
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Callable

from ..control import events
from ..ipc import messages
from ..system import pid_files
from .child import log_bug
from .respawn import IMMEDIATE_RESTARTS, after_death

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from .callbacks import WatchSuccessors
    from .child import Child
    from .handover import Handover
    from .options import Options

log = logging.getLogger("lvs-agent")


@dataclass(frozen=True)
class Hooks:
    """What the supervisor needs of the parent process."""

    document: Callable[[], model.Document]
    """The document that is served."""
    sweep: Callable[[model.Document, model.Document | None, Mapping[str, str]], None]
    """As Callbacks.sweep."""
    after_fork: Callable[[], None]
    """Called in a new child."""
    on_message: Callable[[Child, messages.Message], None]
    """Called with every message of a child."""
    on_end: Callable[[str], None]
    """Called with the name of a child that has ended."""
    stop: Callable[[], None]
    """Stops the agent."""
    watch_successors: WatchSuccessors
    """As Callbacks.watch_successors."""


class Supervisor:
    """All child processes of one parent."""

    def __init__(
        self,
        loop: Loop,
        options: Options,
        children: Mapping[str, Child],
        handover: Handover,
        hooks: Hooks,
        facts: Iterable[messages.Fact],
    ) -> None:
        self._loop, self._options, self._children = loop, options, children
        self._handover, self._hooks = handover, hooks
        self._facts: dict[type, messages.Fact] = {type(fact): fact for fact in facts}
        self._watches: dict[str, Callable[[], None]] = {}
        """By child in its pause: what ends the watch for other masters."""

    def apply(self, document: model.Document) -> None:
        """Start the children that a document needs, stop those that it does not need, reload the others."""
        for child in self._children.values():
            needed = child.kind.is_needed(document, self._options)
            if needed and not child.needed:
                self._start(child)
            elif child.needed:
                child.reload(document)  # one that is not needed any more handles its parts as removed from the file
                if not needed:
                    self.stop(child)

    def stop(self, child: Child, *, keep: bool = False) -> None:
        """Stop a child gracefully, or remove what it has left if it is dead. keep: that stays in the kernel."""
        is_dead = child.needed and not child.pid
        child.stop(keep=keep)
        self._end_watch(child)
        if is_dead and not keep:
            self._sweep(child, child.served)

    def _start(self, child: Child, *, resume: bool = False) -> None:
        """If the previous process is still stopping, `_on_end` starts the new one."""
        child.needed = True
        if child.leaving:
            return
        self._end_watch(child)
        child.ready, child.started = False, self._loop.now()
        child.kind.prepare()
        states = dict(child.states) if resume else self._handover.take_over_from(child.kind)
        latest = self._hooks.document()
        # only the dead child's document lists what a pending reload was to remove: start with that one
        before = child.served if resume and child.served is not None else latest
        document = before if child.record.row <= IMMEDIATE_RESTARTS else latest
        if document is not before:  # after several deaths, as the change between the documents may cause them
            self._sweep(child, before)
        first: list[messages.Message] = [self._facts[kind] for kind in child.kind.subscriptions if kind in self._facts]
        if resume and child.kind.advertises:  # no other process advertises, so it begins at once
            first.append(messages.Begin(after_another=False))
        child.fork(
            document, states, first, self._handover.path, self._hooks.after_fork, partial(self._on_message, child)
        )
        self._publish_states(child, send=False)
        if document is not latest:
            child.reload(latest)
        pid_files.write_pid(self._options.child_pid_files.get(child.name), child.pid)
        self._handover.write_handover()
        log.info(events.CHILD_STARTED, child.name, child.pid)

    def _on_message(self, child: Child, message: messages.Message) -> None:
        if isinstance(message, messages.Prepared):
            child.prepared = True
            self._handover.let_begin()
        elif isinstance(message, messages.Ready):
            child.ready = True
        elif isinstance(message, messages.States):
            child.states = dict(message.states)
            self._handover.write_handover()
            self._publish_states(child, send=True)
        elif isinstance(message, messages.Reloaded):
            child.confirm_reload()
        self._hooks.on_message(child, message)
        self.pass_on(message, child)

    def _publish_states(self, child: Child, *, send: bool) -> None:
        """Keep a child's states as a fact, if others subscribe to them. send: also to those that run."""
        if child.kind.states_as is not None:
            fact = child.kind.states_as(child.states)
            self._facts[type(fact)] = fact
            if send:
                self.pass_on(fact, child)

    def pass_on(self, message: messages.Message, sender: Child | None = None) -> None:
        """Send a message to the running children that subscribe to its type, except its sender."""
        if isinstance(message, messages.Fact):
            self._facts[type(message)] = message
        for child in self._children.values():
            if child is not sender and type(message) in child.kind.subscriptions:
                child.send(message)

    def reap(self) -> None:
        """Handle all children that have ended."""
        while True:
            try:
                pid, status = os.waitpid(-1, os.WNOHANG)
            except ChildProcessError:
                return
            if pid == 0:
                return
            for child in self._children.values():
                if child.pid == pid:
                    self._on_end(child, status)

    def _on_end(self, child: Child, status: int) -> None:
        """Start a child again unless it was told to stop. status: from waitpid(2)."""
        for message in child.close():
            if isinstance(message, messages.Event):
                self.pass_on(message, child)
        self._hooks.on_end(child.name)
        self._handover.let_begin()
        left, child.leaving = child.leaving, False
        if not child.needed:
            if status and not child.keeps_settings:
                log.error(
                    "%s child did not stop cleanly (%s): removing what it left behind",
                    child.name,
                    _describe_exit(status),
                )
                self._sweep(child, child.served)
            return
        if left:
            self._start(child)
            return
        if not self._options.respawn and not child.kind.observes:
            log.error("%s child died (%s); stopping, as -R asks", child.name, _describe_exit(status))
            child.needed = False
            self._hooks.stop()
            return
        now = self._loop.now()
        child.record, pause = after_death(child.record, now)
        log.error(events.CHILD_DIED, child.name, _describe_exit(status), f"in {pause:g} s" if pause else "at once")
        if pause:
            self._loop.wake(child, now + pause, lambda _now: self._start(child, resume=True))
            self._begin_watch(child)
        else:
            self._start(child, resume=True)

    def _begin_watch(self, child: Child) -> None:
        """The pause may be longer than the other directors wait for an advert."""
        if child.kind.advertises:
            try:
                on_released = partial(self._on_released, child)
                self._watches[child.name] = self._hooks.watch_successors(self._loop, child.served, on_released)
            except Exception as error:  # noqa: BLE001 - it may be what the child dies of
                log_bug("parent", error)

    def _end_watch(self, child: Child) -> None:
        if child.name in self._watches:
            self._watches.pop(child.name)()

    def _on_released(self, child: Child, names: Sequence[str]) -> None:
        masters = [name for name in names if child.states.get(name) == "MASTER"]
        if masters:
            log.warning("%s: another director has taken over, so the addresses are removed here", ", ".join(masters))
            child.states = {**child.states, **dict.fromkeys(masters, "FAULT")}
            self._handover.write_handover()
            self._publish_states(child, send=True)

    def _sweep(self, child: Child, document: model.Document | None) -> None:
        """Remove what a document set whose VRRP child has ended, except what the present document sets too."""
        if child.kind.advertises and document is not None:
            try:
                self._hooks.sweep(document, self._hooks.document() if child.needed else None, child.states)
            except Exception as error:  # noqa: BLE001 - the other children go on
                log_bug("parent", error)


def _describe_exit(status: int) -> str:
    if os.WIFSIGNALED(status):
        return f"killed by {signal.Signals(os.WTERMSIG(status)).name}"
    return f"exit status {os.WEXITSTATUS(status)}"
