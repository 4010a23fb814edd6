# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notifications about virtual routers and sync groups by scripts, FIFOs and mail, in keepalived's format and order."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..ipc.events import GroupMoved, InstanceMoved, StateEvent
from ..notify.fifo import Fifo
from ..notify.scripts import Job
from ..vrrp.events import Notice

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..notify.mail import Mail
    from ..plan.process import NotifyPipe, Process
    from ..plan.vrrp import Group, Instance, Scripts


_MOVES = (Notice.MASTER, Notice.BACKUP, Notice.FAULT, Notice.STOP, Notice.DELETED)


def _nobody(_happened: StateEvent) -> None:
    """The default without SNMP and D-Bus: does nothing."""


class Notices:
    """`start` runs a script without waiting for it; `send` passes the change on to SNMP and D-Bus."""

    def __init__(self, start: Callable[[Job], None], send: Callable[[StateEvent], None] = _nobody) -> None:
        self._start, self._send = start, send
        self._process: Process | None = None
        self._pipes: dict[NotifyPipe, Fifo] = {}

    def configure(self, process: Process) -> None:
        """Use this configuration's FIFOs and script user; unchanged FIFOs stay open."""
        self._process = process
        for fifo in [fifo for fifo in self._pipes if fifo not in process.pipes]:
            self._pipes.pop(fifo).close()
        for fifo in process.pipes:
            if fifo not in self._pipes:
                self._pipes[fifo] = Fifo(fifo.path, fifo.user, fifo.group)
                self._read(fifo)

    def revived(self) -> None:
        """Start the FIFOs' readers again, because the helper process that ran them was replaced."""
        for fifo in self._pipes:
            self._read(fifo)

    def close(self) -> None:
        """Close all FIFOs."""
        for pipe in self._pipes.values():
            pipe.close()
        self._pipes.clear()

    def instance(
        self, plan: Instance, notice: Notice, state: str, priority: int, source: bytes = b"", reason: str = ""
    ) -> None:
        """Notify of one virtual router in `state`. source: its adverts' address; reason: why it became MASTER."""
        if notice is Notice.PRIORITY:
            if plan.notify_priority:
                self._write(f'INSTANCE "{plan.name}" {state}_PRIORITY {priority}')
            return
        self._write(f'INSTANCE "{plan.name}" {notice.value} {priority}')
        words = ("INSTANCE", plan.name, notice.value, str(priority))
        self._run(plan.scripts, notice, () if notice is Notice.MASTER_RX_LOWER_PRI else words, f"instance {plan.name}")
        if notice in _MOVES:
            self._send(InstanceMoved(plan.name, notice.value, source, reason))
        if self._process is not None and self._process.mailing is not None:
            self._mail(self._process.mailing.instance(plan.name, notice))

    def group(self, each: Group, notice: Notice) -> None:
        """Notify of one sync group; the priority given is always 0, as in keepalived."""
        self._write(f'GROUP "{each.name}" {notice.value} 0')
        self._run(each.scripts, notice, ("GROUP", each.name, notice.value, "0"), f"group {each.name}")
        self._send(GroupMoved(each.name, notice.value))
        if self._process is not None and self._process.mailing is not None:
            self._mail(self._process.mailing.group(each.name, notice))

    def state(self, name: str, state: str, priority: int) -> None:
        """Write a virtual router's present state to the FIFOs only."""
        self._write(f'INSTANCE "{name}" {state} {priority}')

    def status(self) -> list[dict[str, object]]:
        """JSON-able."""
        return [{"path": pipe.path, "dropped": pipe.dropped} for pipe in self._pipes.values()]

    def _write(self, line: str) -> None:
        for pipe in self._pipes.values():
            pipe.write(line)

    def _run(self, scripts: Scripts, notice: Notice, words: tuple[str, ...], queue: str) -> None:
        """Run the notice's own script, then `notify` with the change as arguments. A `queue`'s scripts run in order."""
        own = scripts.by_notice.get(notice)
        if own is not None:
            self._start(replace(self._job(own, ()), queue=queue))
        if scripts.always is not None and words:
            self._start(replace(self._job(scripts.always, words), queue=queue))

    def _mail(self, mail: Mail | None) -> None:
        if mail is not None:
            self._start(Job((), mail=mail))

    def _read(self, fifo: NotifyPipe) -> None:
        if fifo.reader is not None:
            self._start(replace(self._job(fifo.reader, (fifo.path,)), keep=True))

    def _job(self, script: model.Script, words: tuple[str, ...]) -> Job:
        user, owners_group = script.user, script.group
        if self._process is not None and user is None and self._process.script_user is not None:
            user, owners_group = self._process.script_user.user, self._process.script_user.group
        return Job((*script.argv, *words), user, owners_group)
