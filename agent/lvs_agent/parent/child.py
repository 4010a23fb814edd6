# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One child process of the agent: its declaration, its fork and its channel.

Modules loaded before the fork are shared, so that a new child serves within milliseconds.
"""

from __future__ import annotations

import logging
import os
import signal
import sys
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from .. import KEEPALIVED
from ..control import events
from ..ipc.channel import Channel, pair
from ..ipc.messages import Fact, Message, Send, Stop
from ..system import signal_numbers as signums
from ..system.title_io import rename
from .respawn import Respawn

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from .options import Options

log = logging.getLogger("lvs-agent")

Body = Callable[[Channel, "model.Document", Mapping[str, str]], int]
"""A child's main function. Arguments: its end of the channel, the document, the previous child's state. Returns the
exit status."""

_GROUP_SIGNALS = (signal.SIGHUP, signal.SIGINT, *signums.REPORTS)
"""Signals that may be sent to the whole process group but are meant for the parent."""


def _nothing() -> None:
    """Do nothing."""


@dataclass(frozen=True)
class ChildKind:
    """One kind of child process; there is at most one process of each."""

    name: str
    run: Body
    """Its main function."""
    is_needed: Callable[[model.Document, Options], bool]
    """Whether a document and the options need it."""
    subscriptions: tuple[type[Message], ...] = ()
    """The types of other children's messages that it gets. It gets the facts among them before it starts, too."""
    states_as: Callable[[Mapping[str, str]], Fact] | None = None
    """Makes a fact for other children of its states."""
    stop_message: Message | None = None
    """What others wait for from it during a stop. They get it from the parent if this child does not run any more."""
    advertises: bool = False
    """It holds the virtual addresses: it says Prepared and waits for Begin, and its addresses are removed if it ends
    badly."""
    fills_table: bool = False
    """It writes the IPVS table, for which a child that advertises waits at a first start."""
    leaves_states: bool = False
    """It ends with its parent, and the child of the next parent continues from its States."""
    observes: bool = False
    """It reports events to others and serves no traffic: no start, reload, watchdog or status waits for it, and it ends
    last, because the end is an event too."""
    in_keepalived: bool = False
    """keepalived has this process too, and monitoring counts the processes of that name."""
    prepare: Callable[[], None] = _nothing
    """Imports its modules before the fork, once for all its restarts."""


class Child:
    """One child process, and what is kept over its restarts. Its timer on the loop is that of its next start."""

    def __init__(self, loop: Loop, kind: ChildKind, options: Options) -> None:
        self._loop, self.kind, self.name, self._umask = loop, kind, kind.name, options.scripts_umask
        self._process_name = KEEPALIVED if options.as_keepalived and kind.in_keepalived else f"lvs-{kind.name}"
        self.record = Respawn()
        self.pid = 0
        self.channel: Channel | None = None
        self.prepared = False
        """It has sent Prepared and waits for Begin."""
        self.ready = False
        self.needed = False
        self.leaving = False
        """It was told to stop and still runs. No new one starts until it ends: two would undo each other's changes."""
        self.keeps_settings = False
        """It was told to leave its addresses or table in the kernel."""
        self.started = 0.0
        self.states: dict[str, str] = {}
        """Its last report (vrrp: states and sysctls, checker: services), from which the next child continues."""
        self.served: model.Document | None = None
        """The last document that it confirmed."""
        self._unconfirmed: list[model.Document] = []
        """The document that it is applying, and the one that waits for that."""
        self._held: list[Message] = []
        """The messages behind the document that waits."""

    @property
    def fresh(self) -> bool:
        """Whether it was started for the first time and is not ready yet."""
        return self.needed and not self.ready and not self.record.total

    @property
    def is_loading(self) -> bool:
        """Whether it is starting, or has not applied the last document yet."""
        return not self.ready or bool(self._unconfirmed)

    def fork(
        self,
        document: model.Document,
        states: dict[str, str],
        first: Iterable[Message],
        handover_path: str,
        after_fork: Callable[[], None],
        on_message: Send,
    ) -> None:
        """Fork the process, in which this never returns. first: messages that it finds when it starts."""
        parent_end, child_end = pair(document)
        child_end.handover_path = handover_path
        parent_end.alive = True  # a child that got no ping yet counts as alive
        for message in first:
            parent_end.send(message)
        sys.stdout.flush()
        sys.stderr.flush()
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, _GROUP_SIGNALS)  # until the child has set its handlers
        try:
            self.pid = os.fork()
            if self.pid == 0:
                parent_end.close()
                after_fork()
                mask = mask.difference(signums.STOPS)  # see stop_signals_io.py
                _set_up_process(self._process_name)
                if self._umask >= 0:
                    os.umask(self._umask)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        if self.pid == 0:
            os._exit(_run_body(self.name, self.kind.run, child_end, document, states))
        child_end.close()
        self.channel = parent_end
        parent_end.attach(self._loop, on_message, _nothing)  # SIGCHLD reports its end
        self.states, self.served, self._unconfirmed = states, document, []

    def send(self, message: Message) -> None:
        """Send it a message, if it runs."""
        if self.channel is None:
            return
        if len(self._unconfirmed) > 1:
            self._held.append(message)
        else:
            self.channel.send(message)

    def reload(self, document: model.Document) -> None:
        """Send it a new document, if it runs.

        Files can change faster than a child applies them. So only the latest one waits, or they would pile up.
        """
        if self.channel is None:
            return
        if not self._unconfirmed:
            self.channel.reload(document)
        self._unconfirmed[1:] = [document]

    def confirm_reload(self) -> None:
        """Note that it has applied the document that was sent, and send what has waited for that."""
        self.served = self._unconfirmed.pop(0)
        if self._unconfirmed and self.channel is not None:
            self.channel.reload(self._unconfirmed[0])
            for message in self._held:
                self.channel.send(message)
            self._held.clear()

    def stop(self, *, keep: bool = False) -> None:
        """Stop it gracefully. keep: it leaves its settings in the kernel."""
        self.needed, self.leaving, self.keeps_settings = False, bool(self.pid), keep
        self._loop.cancel(self)
        if keep and self.pid and not self.kind.advertises:
            os.kill(self.pid, signal.SIGKILL)
        else:
            self.send(Stop(keep))

    def close(self) -> list[Message]:
        """Forget the process, which has ended; return its messages that were not read yet."""
        unread: list[Message] = []
        if self.channel is not None:
            unread = self.channel.unread()
            self.channel.close()
        self.channel, self.pid, self.ready, self.prepared = None, 0, False, False
        self._held.clear()
        return unread


def _run_body(name: str, body: Body, channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
    """Run the child's main function; log an unhandled exception in one line. The parent then restarts the child."""
    try:
        return body(channel, document, resume)
    except BaseException as error:  # noqa: BLE001 - log any exception, then exit
        log_bug(f"{name} child", error)
        return 70


def log_bug(process_name: str, error: BaseException) -> None:
    """Log an unhandled exception in one line, with its place in the code."""
    where = error.__traceback__
    while where is not None and where.tb_next is not None:
        where = where.tb_next
    place = f"{where.tb_frame.f_code.co_filename}:{where.tb_lineno}" if where is not None else "?"
    log.critical(events.BUG, process_name, type(error).__name__, error, place)
    log.debug("details", exc_info=error)


def _set_up_process(name: str) -> None:
    """Ignore signals that are sent to the whole group for the parent (HUP, ^C, status requests), and set the name.

    An empty handler is used, because SIG_IGN would be inherited by scripts over exec, and ^C could not end them.
    """
    for number in _GROUP_SIGNALS:
        signal.signal(number, _ignore_signal)
    rename(name)


def _ignore_signal(_number: int, _frame: object) -> None:
    """Do nothing."""
