# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notifications about virtual routers and sync groups by scripts, FIFOs and mail, in keepalived's format and order."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..ipc.events import GroupMoved, InstanceMoved, StateEvent
from ..notify.notifier import Notifier
from ..notify.pipe import PipeSettings
from ..notify.scripts import Job
from ..vrrp.events import Notice

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.process import Process
    from ..plan.vrrp import Group, Instance, Plan, Scripts


_MOVES = (Notice.MASTER, Notice.BACKUP, Notice.FAULT, Notice.STOP, Notice.DELETED)


class Notices:
    """`start` runs a script without waiting for it; `send` passes the change on to SNMP and D-Bus."""

    def __init__(self, start: Callable[[Job], None], send: Callable[[StateEvent], None]) -> None:
        self._send = send
        self._process: Process | None = None
        self.notifier = Notifier(start)

    def configure(self, plan: Plan, names: Mapping[str, str] | None = None) -> None:
        """Use this plan's scripts, FIFOs and script user. names: the new name of each instance by its old one."""
        self._process = plan.process
        pipes = []
        for fifo in plan.process.pipes:
            reader = self._job(fifo.reader, (fifo.path,)) if fifo.reader else None
            pipes.append(PipeSettings(fifo.path, fifo.user, fifo.group, reader))
        self.notifier.configure_pipes(pipes)
        self.notifier.rename_subjects({f"instance {old}": f"instance {new}" for old, new in (names or {}).items()})
        keywords = {f"instance {name}": _list_keywords(instance.scripts) for name, instance in plan.instances.items()}
        keywords.update({f"group {group.name}": _list_keywords(group.scripts) for group in plan.groups})
        self.notifier.configure_subjects(keywords)

    def instance(
        self, plan: Instance, notice: Notice, state: str, priority: int, source: bytes = b"", reason: str = ""
    ) -> None:
        """Notify of one virtual router in `state`. source: its adverts' address; reason: why it became MASTER."""
        if notice is Notice.PRIORITY:
            if plan.notify_priority:
                self.notifier.write(f'INSTANCE "{plan.name}" {state}_PRIORITY {priority}')
            return
        self.tell_instance(plan, notice, priority)
        if notice in _MOVES:
            self._send(InstanceMoved(plan.name, notice.value, source, reason))

    def tell_instance(self, plan: Instance, notice: Notice, priority: int) -> None:
        """Notify the FIFOs, the scripts and the mail's recipients, but not SNMP and D-Bus, which show the state."""
        self.notifier.write(f'INSTANCE "{plan.name}" {notice.value} {priority}')
        words = ("INSTANCE", plan.name, notice.value, str(priority))
        self._run(plan.scripts, notice, () if notice is Notice.MASTER_RX_LOWER_PRI else words, f"instance {plan.name}")
        if self._process is not None and self._process.mailing is not None:
            self.notifier.send_mail(self._process.mailing.instance(plan.name, notice))

    def group(self, each: Group, notice: Notice) -> None:
        """Notify of one sync group."""
        self.tell_group(each, notice)
        self._send(GroupMoved(each.name, notice.value))

    def tell_group(self, each: Group, notice: Notice) -> None:
        """As `tell_instance`. The priority given is always 0, as in keepalived."""
        self.notifier.write(f'GROUP "{each.name}" {notice.value} 0')
        self._run(each.scripts, notice, ("GROUP", each.name, notice.value, "0"), f"group {each.name}")
        if self._process is not None and self._process.mailing is not None:
            self.notifier.send_mail(self._process.mailing.group(each.name, notice))

    def state(self, name: str, state: str, priority: int) -> None:
        """Write a virtual router's present state to the FIFOs only."""
        self.notifier.write(f'INSTANCE "{name}" {state} {priority}')

    def _run(self, scripts: Scripts, notice: Notice, words: tuple[str, ...], subject: str) -> None:
        """Run the notice's own script, then `notify` with the change as arguments."""
        if notice in _MOVES:
            self.notifier.forget(subject)
        own = scripts.by_notice.get(notice)
        has_own = False
        if own is not None and own.argv:
            has_own = True
            self.notifier.run(subject, _name_keyword(notice), self._job(own, ()))
        if scripts.always is not None and words:
            self.notifier.run(subject, "notify", replace(self._job(scripts.always, words), same_event=has_own))

    def _job(self, script: model.Script, words: tuple[str, ...]) -> Job:
        user, owners_group = script.user, script.group
        if self._process is not None and user is None and self._process.script_user is not None:
            user, owners_group = self._process.script_user.user, self._process.script_user.group
        return Job((*script.argv, *words), user, owners_group)


def _name_keyword(notice: Notice) -> str:
    return f"notify_{notice.name.lower()}"


def _list_keywords(scripts: Scripts) -> list[str]:
    keywords = [_name_keyword(notice) for notice in scripts.by_notice]
    if scripts.always is not None:
        keywords.append("notify")
    return keywords
