# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One child process of the agent: forked, monitored through its channel, restarted when it dies.

Modules loaded before the fork are shared, so that a new child serves within milliseconds.
"""

from __future__ import annotations

import logging
import os
import signal
import sys
from typing import TYPE_CHECKING, Any, Callable, Dict, List, Mapping, Optional

from ..control import events, files
from . import signal_numbers as signums
from .channel import Channel, pair
from .respawn import FREE, Respawn, after_death
from .title_io import rename

if TYPE_CHECKING:
    from .children import ChildKind
    from .daemon import Parent

log = logging.getLogger("lvs-agent")

Body = Callable[[Channel, Any, Mapping[str, str]], int]
"""A child's main function. Arguments: its end of the channel, the document, the previous child's state. Returns the
exit status."""

_TO_ALL = (signal.SIGHUP, signal.SIGINT, *signums.REPORTS)
"""Signals that may be sent to the whole process group but are meant for the parent."""


class Child:
    """One child process and its restarts."""

    def __init__(self, parent: Parent, kind: ChildKind) -> None:
        self.parent, self.kind, self.name = parent, kind, kind.name
        self.record = Respawn()
        self.pid = 0
        self.channel: Optional[Channel] = None
        self.prepared = False
        """It is initialised and waits for ("begin", whether a previous process was ended for it)."""
        self.ready = False
        self.wanted = False
        self.leaving = False
        """It was told to stop and still runs. No new one starts until it ends: two would undo each other's changes."""
        self.kept = False
        """It was told to leave its addresses or table in the kernel."""
        self.started = 0.0
        self.states: Dict[str, str] = {}
        """Its last report (vrrp: states and sysctls, checker: services), from which the next child continues."""
        self.served: Any = None
        """The last document that it confirmed."""
        self._told: List[Any] = []

    @property
    def fresh(self) -> bool:
        """Whether it was started for the first time and is not ready yet."""
        return self.wanted and not self.ready and not self.record.total

    def start(self, *, resume: bool = False) -> None:
        """Fork the child, in which this never returns. If the previous one is still stopping, `died` starts it."""
        if self.leaving:
            self.wanted = True
            return
        self.wanted, self.ready, self.started = True, False, self.parent.loop.now()
        self.kind.prepare()
        carried = dict(self.states) if resume else self.parent.handover.take_over_from(self.name)
        wanted = self.parent.config.document
        # only the dead child's document lists what a pending reload was to remove: start with that one
        before = self.served if resume and self.served is not None else wanted
        document = before if self.record.row <= FREE else wanted
        if document is not before:  # after several deaths, as the change between the documents may cause them
            self.parent.sweep(self.name, before)
        ours, theirs = pair(document)
        theirs.kept = self.parent.handover.path
        ours.alive = True  # a child that got no ping yet counts as alive
        for message in self.parent.facts(self.kind):
            ours.send(message)
        if resume and self.name == "vrrp":  # no other process advertises, so it begins at once
            ours.send(("begin", False))
        sys.stdout.flush()
        sys.stderr.flush()
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, _TO_ALL)  # until the child has set its handlers
        try:
            self.pid = os.fork()
            if self.pid == 0:
                ours.close()
                self.parent.leave_in_child()
                _set_up_process(self.name)
                if self.parent.options.scripts_umask >= 0:
                    os.umask(self.parent.options.scripts_umask)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        if self.pid == 0:
            os._exit(_run_body(self.name, self.kind.run, theirs, document, carried))
        theirs.close()
        self.channel = ours
        ours.attach(self.parent.loop, self._message, self._on_closed)
        self.states = carried
        self.served, self._told = document, []
        if document is not wanted:
            self.reload(wanted)
        files.write_pid(self.parent.options.child_pid_files.get(self.name), self.pid)
        self.parent.handover.write_handover()
        log.info(events.CHILD_STARTED, self.name, self.pid)

    def reload(self, document: Any) -> None:
        """Send the child a new document."""
        if self.channel is not None:
            self._told.append(document)
            self.channel.reload(document)

    def _message(self, message: object) -> None:
        kind, *rest = message if isinstance(message, tuple) else (None,)
        if kind == "prepared":
            self.prepared = True
            self.parent.handover.let_begin()
        elif kind == "ready":
            self.ready = True
            self.parent.child_ready()
        elif kind == "states":
            self.states = dict(rest[0])
            self.parent.handover.write_handover()
            self.parent.tell_all(self.name, self.states)
        elif kind == "reloaded":
            self.served = self._told.pop(0)
        elif kind == "status":
            self.parent.statuses.collect(rest[0], self.name, rest[1])
        elif kind == "happened":
            self.parent.observers.tell(rest[0])
        elif kind == "look":
            self.parent.observers.look(self)
        elif kind == "ask":
            self.parent.observers.ask(self, *rest)
        elif kind == "mastership_requests":
            self.parent.mastership_requests.keep(rest[0])
            self.parent.hand("peers", message)
        elif kind == "bfd_states":
            self.parent.tell_bfd_states(rest[0])
        elif kind == "to":
            self.parent.hand(*rest)
        elif kind == "answer":
            self.parent.relay.answered(*rest)

    def _on_closed(self) -> None:
        """The channel was closed: the process is ending, and SIGCHLD reports its end."""

    def died(self, status: int) -> None:
        """Handle the end of the process: restart it unless it was told to stop. status: from waitpid(2)."""
        if self.channel is not None:
            for message in self.channel.last_words():
                if isinstance(message, tuple) and message[0] == "happened":
                    self.parent.observers.tell(message[1])
            self.channel.close()
        self.channel, self.pid, self.ready, self.prepared = None, 0, False, False
        self.parent.lost(self.name)
        left, self.leaving = self.leaving, False
        if not self.wanted:
            if status and not self.kept:
                log.error("%s child did not stop well (%s): what it held is taken away", self.name, _how(status))
                self.parent.sweep(self.name, self.served)
            return
        if left:
            self.start()
            return
        if not self.parent.options.respawn and not self.kind.observes:
            log.error("%s child died (%s); stopping, as -R asks", self.name, _how(status))
            self.wanted = False
            self.parent.stop()
            return
        now = self.parent.loop.now()
        self.record, pause = after_death(self.record, now)
        log.error(events.CHILD_DIED, self.name, _how(status), f"in {pause:g} s" if pause else "at once")
        if pause:
            self.parent.loop.wake(("respawn", self.name), now + pause, lambda _now: self.start(resume=True))
        else:
            self.start(resume=True)

    def stop(self, *, keep: bool = False) -> None:
        """Stop the child gracefully. keep: it leaves its settings in the kernel."""
        self.wanted, self.leaving, self.kept = False, bool(self.pid), keep
        self.parent.loop.wake(("respawn", self.name), None, lambda _now: None)
        if keep and self.pid and self.name != "vrrp":
            os.kill(self.pid, signal.SIGKILL)
        elif self.channel is not None:
            self.channel.send(("stop", keep))


def _run_body(name: str, body: Body, channel: Channel, document: Any, carried: Mapping[str, str]) -> int:
    """Run the child's main function; log an unhandled exception in one line. The parent then restarts the child."""
    try:
        return body(channel, document, carried)
    except BaseException as error:  # noqa: BLE001 - log any exception, then exit
        tell_bug(f"{name} child", error)
        return 70


def tell_bug(who: str, error: BaseException) -> None:
    """Log an unhandled exception in one line, with its place in the code."""
    where = error.__traceback__
    while where is not None and where.tb_next is not None:
        where = where.tb_next
    place = f"{where.tb_frame.f_code.co_filename}:{where.tb_lineno}" if where is not None else "?"
    log.critical(events.BUG, who, type(error).__name__, error, place)
    log.debug("details", exc_info=error)


def _set_up_process(name: str) -> None:
    """Ignore signals that are sent to the whole group for the parent (HUP, ^C, status requests), and set the name.

    An empty handler is used, because SIG_IGN would be inherited by scripts over exec, and ^C could not end them.
    """
    for number in _TO_ALL:
        signal.signal(number, _ignore_signal)
    rename(f"lvs-{name}")


def _ignore_signal(_number: int, _frame: object) -> None:
    """Do nothing."""


def _how(status: int) -> str:
    if os.WIFSIGNALED(status):
        return f"killed by {signal.Signals(os.WTERMSIG(status)).name}"
    return f"exit status {os.WEXITSTATUS(status)}"
