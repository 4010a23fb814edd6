# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notifications about checks, servers and quorums by scripts, FIFOs and mail, in keepalived's format and order."""

from __future__ import annotations

import pwd
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine

from ..notify.notifier import Notifier
from ..notify.pipe import PipeSettings
from ..notify.scripts import DEFAULT_USER, Job
from ..plan import mail as plan_mail
from ..plan import runnable
from ..pool import events
from ..pool import state as pool_state

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding

    from ..checks.outcome import Outcome
    from ..plan.checks import Service

SCRIPT_TIMEOUT = 300.0
"""Seconds a notify or quorum script may run."""
_SERVER_KEYWORDS: Mapping[type, str] = {events.ServerUp: "notify_up", events.ServerDown: "notify_down"}
_QUORUM_KEYWORDS: Mapping[type, str] = {events.QuorumUp: "quorum_up", events.QuorumDown: "quorum_down"}
_BACKUP_KEYWORDS: Mapping[type, str] = {events.BackupIn: "failover_up", events.BackupOut: "failover_down"}


class CheckChange(NamedTuple):
    """A check that came up or went down: its server, its name, and its result."""

    server: str
    check: str
    outcome: Outcome
    up: bool


class Notices:
    """`start` runs a script without waiting for it."""

    def __init__(self, start: Callable[[Job], None]) -> None:
        self._secure = False
        self._script_user: model.UserGroup | None = None
        self._document: model.Document | None = None
        self._mail_plan: plan_mail.MailPlan | None = None
        self.notifier = Notifier(start)

    def configure(self, document: model.Document, script_user: model.UserGroup | None) -> None:
        """Use this document's FIFOs and script user; unchanged FIFOs stay open."""
        glob = effective.global_defs(document)
        self._secure, self._script_user = bool(glob.enable_script_security), script_user
        self._document, self._mail_plan = document, plan_mail.plan_mail(document)
        # notify_fifo has one reader: with vrrp_instances the VRRP process starts it.
        common = None if document.vrrp_instances else glob.notify_fifo_script
        pairs = ((glob.notify_fifo, common), (glob.lvs_notify_fifo, glob.lvs_notify_fifo_script))
        pipes = [
            PipeSettings(
                fifo.path, fifo.user, fifo.group, self._job(script, (fifo.path,), keep=True) if script else None
            )
            for fifo, script in pairs
            if fifo is not None
        ]
        self.notifier.configure_pipes(pipes)

    def configure_services(self, services: Iterable[Service]) -> None:
        """Take the services of a new plan, before any notification about them."""
        keywords: dict[str, list[str]] = {}
        of_service = (*_QUORUM_KEYWORDS.values(), *_BACKUP_KEYWORDS.values())
        for service in services:
            configured = [word for word in of_service if getattr(service.block, word)]
            if configured:
                keywords[_name_subject(service)] = configured
            for server, block in service.real_servers.items():
                if block.notify_up or block.notify_down:
                    configured = [word for word in _SERVER_KEYWORDS.values() if getattr(block, word)]
                    keywords[_name_subject(service, server)] = configured
        self.notifier.configure_subjects(keywords)

    def notify(self, service: Service, effect: events.Effect) -> None:
        """Notify of one change: run the script, write to the FIFOs, send the mail."""
        self._run_script(service, effect)
        line = line_of(service, effect)
        if line is not None:
            self.notifier.write(line)
        document, mail_plan = self._document, self._mail_plan
        if document and mail_plan and effective.virtual_server_smtp_alert(document, service.block):
            self.notifier.send_mail(plan_mail.quorum(mail_plan, service, effect))

    def mail_check_changes(
        self,
        service: Service,
        changes: Iterable[CheckChange],
        state: pool_state.State,
        effects: tuple[events.Effect, ...],
    ) -> None:
        """Mail the changed checks. state, effects: the pool after these changes, and what changed in it."""
        changed_servers = {each.server for each in effects if isinstance(each, (events.ServerUp, events.ServerDown))}
        for server, check, outcome, up in changes:
            if self._mail_plan is None or not self._mail_enabled(service, server):
                continue
            if self._mail_plan.checks or server in changed_servers:
                alive = state.server_states[server].up
                self.notifier.send_mail(
                    plan_mail.check(
                        self._mail_plan, service.keepalived_name, server, check, outcome, up=up, alive=alive
                    )
                )

    def mail_removals(self, service: Service, effects: tuple[events.Effect, ...], *, stopping: bool) -> None:
        """Mail that servers went down because a reload removed them or the daemon stops."""
        for server in [str(each.server) for each in effects if isinstance(each, events.ServerDown)]:
            if self._mail_plan is not None and self._mail_enabled(service, server):
                self.notifier.send_mail(
                    plan_mail.removed(self._mail_plan, service.keepalived_name, server, stopping=stopping)
                )

    def _mail_enabled(self, service: Service, server: str) -> bool:
        block = service.real_servers.get(server)
        document = self._document
        return block is not None and document is not None and effective.real_server_smtp_alert(document, block)

    def _run_script(self, service: Service, effect: events.Effect) -> None:
        """Run the script of a change, whose result replaces that of the opposite change."""
        for keywords in (_SERVER_KEYWORDS, _QUORUM_KEYWORDS, _BACKUP_KEYWORDS):
            if type(effect) not in keywords:
                continue
            server = str(effect.server) if isinstance(effect, (events.ServerUp, events.ServerDown)) else ""
            block = service.real_servers.get(server) if server else service.block
            subject = _name_subject(service, server)
            self.notifier.forget(subject, keywords.values())
            script = None if block is None else getattr(block, keywords[type(effect)])
            if script is not None and script.argv:
                self.notifier.run(subject, keywords[type(effect)], self._job(script, ()))

    def _job(self, script: model.Script, words: tuple[str, ...], *, keep: bool = False) -> Job:
        user, group = script.user, script.group
        if user is None and self._script_user is not None:
            user, group = self._script_user.user, self._script_user.group
        limit = 0.0 if keep else SCRIPT_TIMEOUT
        return Job((*script.argv, *words), user, group, limit, secure=self._secure, keep=keep)


def _name_subject(service: Service, server: str = "") -> str:
    return f"server {server} of {service.name}" if server else f"service {service.name}"


def line_of(service: Service, effect: events.Effect) -> str | None:
    """The line for the FIFOs: RS for a server, VS for a quorum."""
    if isinstance(effect, (events.ServerUp, events.ServerDown)):
        return f"RS {effect.server} {service.keepalived_name} {'UP' if isinstance(effect, events.ServerUp) else 'DOWN'}"
    if isinstance(effect, (events.QuorumUp, events.QuorumDown)):
        return f"VS {service.keepalived_name} {'UP' if isinstance(effect, events.QuorumUp) else 'DOWN'}"
    return None


def list_left_out(document: model.Document, runnable_document: model.Document) -> list[Finding]:
    """Return a problem for each notify script that the second document lacks."""
    return [] if runnable_document is document else runnable.list_unrunnable_notifiers(document, Machine())


def default_user(document: model.Document) -> model.UserGroup | None:
    """The user for scripts that name none; None for the daemon's own user."""
    configured = effective.global_defs(document).script_user
    if configured is not None:
        return configured
    try:
        pwd.getpwnam(DEFAULT_USER)
    except KeyError:
        return None
    return model.UserGroup(DEFAULT_USER)
