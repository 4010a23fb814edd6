# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the mails about changes: server, recipients, and keepalived's texts. Pure.

As in keepalived there are mails about virtual routers, sync groups, checks, real servers and quorums. no_email_faults
excludes FAULT, no_checker_emails excludes changes of a check that do not change its server.
"""

from __future__ import annotations

import os
import pwd
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..notify.mail import HOST_PLACEHOLDER, Mail, MailServer
from ..pool import events
from ..vrrp.events import Notice

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..checks.outcome import Outcome
    from .checks import Service

Words = tuple[str, str]
"""The subject without the router's name, and the body."""

_INSTANCE: Mapping[Notice, Words] = {
    Notice.MASTER: ("Entering MASTER state", "=> VRRP Instance is now owning VRRP VIPs <="),
    Notice.BACKUP: ("Entering BACKUP state", "=> VRRP Instance is no longer owning VRRP VIPs <="),
    Notice.FAULT: ("Entering FAULT state", "=> VRRP Instance is no longer owning VRRP VIPs <="),
    Notice.STOP: ("Stopping", "=> VRRP Instance stopping <="),
}
_GROUP: Mapping[Notice, Words] = {
    Notice.MASTER: ("Entering MASTER state", "=> All VRRP group instances are now in MASTER state <="),
    Notice.BACKUP: ("Entering BACKUP state", "=> All VRRP group instances are now in BACKUP state <="),
    Notice.FAULT: ("Entering FAULT state", "=> All VRRP group instances are now in FAULT state <="),
    Notice.STOP: ("Stopping", "=> All VRRP group instances are now stopping <="),
}
# (up, down) of a check, by its name; keepalived has no mail for FILE_CHECK
_CHECKS: Mapping[str, Words] = {
    "TCP_CHECK": ("=> TCP CHECK succeed on service <=", "=> TCP CHECK failed on service <="),
    "HTTP_GET": ("=> CHECK succeed on service <=", "=> CHECK failed on service : HTTP request failed <="),
    "SSL_GET": ("=> CHECK succeed on service <=", "=> CHECK failed on service : HTTP request failed <="),
    "SMTP_CHECK": ("=> CHECK succeed on service <=", "=> CHECK failed on service : {text} <="),
    "DNS_CHECK": ("=> DNS_CHECK: succeed on service <=", "=> DNS_CHECK: failed on service <="),
    "PING_CHECK": ("=> ICMP CHECK succeed on service <=", "=> ICMP CHECK failed on service <="),
    "UDP_CHECK": ("=> UDP CHECK succeed on service <=", "=> UDP CHECK failed on service <="),
    "MISC_CHECK": ("=> MISC CHECK succeeded on service <=", "=> MISC CHECK failed on service <="),
    "BFD_CHECK": ("=> BFD CHECK {text} succeeded on service <=", "=> BFD CHECK {text} failed on service <="),
}

MAILED_AT_FIRST = ("MISC_CHECK",)
"""Checks whose first result is always mailed."""


@dataclass(frozen=True)
class MailPlan:
    """The settings for all mails. `faults`, `checks`: whether to mail FAULT, and changes of a check only."""

    server: MailServer
    router: str
    sender: str
    recipients: tuple[str, ...]
    faults: bool = True
    checks: bool = True

    def mail(self, subject: str, words: Words) -> Mail:
        """Make a mail about `subject` in keepalived's format."""
        return Mail(self.server, self.sender, self.recipients, f"[{self.router}] {subject} - {words[0]}", words[1])


@dataclass(frozen=True)
class VrrpMail:
    """The mail settings, and the names of the virtual routers and sync groups whose changes are mailed."""

    settings: MailPlan | None = None
    instances: frozenset[str] = frozenset()
    groups: frozenset[str] = frozenset()

    def instance(self, name: str, notice: Notice) -> Mail | None:
        """The mail about a virtual router's change, if any."""
        return self._mail(f"VRRP Instance {name}", _INSTANCE.get(notice), notice, enabled=name in self.instances)

    def group(self, name: str, notice: Notice) -> Mail | None:
        """The mail about a sync group's change, if any."""
        return self._mail(f"VRRP Group {name}", _GROUP.get(notice), notice, enabled=name in self.groups)

    def _mail(self, subject: str, words: Words | None, notice: Notice, *, enabled: bool) -> Mail | None:
        if self.settings is None or words is None or not enabled:
            return None
        return self.settings.mail(subject, words) if self.settings.faults or notice is not Notice.FAULT else None


def plan_mail(document: model.Document) -> MailPlan | None:
    """The mail settings of the document; None without recipients or server."""
    glob = effective.global_defs(document)
    if not glob.notification_email or glob.smtp_server is None:
        return None
    server = MailServer(
        glob.smtp_server.host,
        glob.smtp_server.port or "25",
        glob.smtp_helo_name or HOST_PLACEHOLDER,
        30 if glob.smtp_connect_timeout is None else glob.smtp_connect_timeout,
        bool(glob.smtp_starttls),
        glob.smtp_ca_file or "",
        glob.smtp_auth_user or "",
        glob.smtp_auth_pass or "",
    )
    return MailPlan(
        server,
        glob.router_id or HOST_PLACEHOLDER,
        glob.notification_email_from or f"{_user()}@{HOST_PLACEHOLDER}",
        tuple(glob.notification_email),
        not glob.no_email_faults,
        not glob.no_checker_emails,
    )


def _user() -> str:
    try:
        return pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        return "root"


def plan_vrrp_mail(document: model.Document) -> VrrpMail:
    """The VRRP process's mail plan."""
    return VrrpMail(
        plan_mail(document),
        frozenset(b.name for b in document.vrrp_instances if effective.vrrp_smtp_alert(document, b)),
        frozenset(b.name for b in document.vrrp_sync_groups if effective.vrrp_smtp_alert(document, b)),
    )


def quorum(settings: MailPlan, service: Service, effect: events.Effect) -> Mail | None:
    """The mail about a gained or lost quorum; None for other changes."""
    if not isinstance(effect, (events.QuorumUp, events.QuorumDown)):
        return None
    up = isinstance(effect, events.QuorumUp)
    event = "Gained quorum" if up else "Lost quorum"
    if effect.at_start:
        event = "Starting with quorum up" if up else "Starting with quorum down"
    pool = service.pool
    body = f"=> {event} {pool.quorum}+{pool.hysteresis}={effect.threshold} <= {effect.sum} <="
    if isinstance(effect, events.QuorumDown) and effect.at_stop:
        body = "=> Shutting down <="
    return settings.mail(f"Virtualserver {service.keepalived_name}", ("UP" if up else "DOWN", body))


def check(
    settings: MailPlan, service: str, server: str, name: str, outcome: Outcome, *, up: bool, alive: bool
) -> Mail | None:
    """The mail about a check that came up or down. alive: whether its real server is up."""
    own = f"{name.replace('_', ' ')} {{}} on service"
    words = _CHECKS.get(name, (f"=> {own.format('succeed')} <=", f"=> {own.format('failed')} <="))
    if name == "FILE_CHECK":
        return None
    if name == "MISC_CHECK" and outcome.kind is FailureKind.SILENT and not up:
        return _server(settings, service, server, "=> MISC CHECK timed out on service <=", up=alive)
    return _server(settings, service, server, words[not up].replace("{text}", outcome.text), up=alive)


def removed(settings: MailPlan, service: str, server: str, *, stopping: bool) -> Mail:
    """The mail about a real server that goes down because of a stop or a reload."""
    return _server(settings, service, server, "=> Shutting down <=" if stopping else "=> Removing <=", up=False)


def _server(settings: MailPlan, service: str, server: str, body: str, *, up: bool) -> Mail:
    return settings.mail(f"Realserver {server} of virtual server {service}", ("UP" if up else "DOWN", body))
