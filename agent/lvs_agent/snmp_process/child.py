# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The SNMP child process: an AgentX subagent of this host's snmpd.

It requests the status from the parent when there is a request and its last status is too old. It is read-only: a SET is
refused.
"""

from __future__ import annotations

import json
import logging
import os
from collections import deque
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .. import KEEPALIVED_VERSION
from ..control.reconnecting import Connection
from ..ipc import messages
from ..ipc.child_loop import Handlers, follow_parent
from ..loop import Loop
from ..monitoring.traffic import TableCounters
from ..monitoring.traffic_io import Statistics
from ..plan import checks as plan_checks
from ..plan import monitoring as plan_snmp
from ..plan import runnable
from ..snmp import agentx
from ..snmp.session import LostError, Session
from ..snmp.tree import Column, Rows, Tree
from . import checker_tables, global_tables, notifications, rfc_tables, route_tables, tracking_tables, vrrp_tables
from .host_io import connect_to_master, links
from .snapshot import KEEPALIVED, Snapshot, StatusParts

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipc.channel import Channel
    from ..ipc.events import StateEvent

log = logging.getLogger("lvs-agent")

STATUS_TTL = 1.0
"""Seconds for which a status answers requests; longer if getting it takes long."""
STATUS_BACKOFF_FACTOR = 10.0
"""Getting the status may take at most one part in so many of the time."""
STATUS_TIMEOUT = 0.6
"""Seconds that a request waits for a new status before the old one is used. snmpd waits for a second."""
PING_INTERVAL = 15.0
"""Seconds between two pings to the master agent, and between two attempts for refused registrations."""
NOTIFICATION_TIMEOUT = 10.0
"""Seconds that a notification waits for a connection to the master agent."""
MAX_WAITING = 1000
"""The most waiting notifications."""
SettingsOf = Callable[["model.Document"], plan_snmp.SnmpSettings]


def run(channel: Channel, document: model.Document, settings_of: SettingsOf, planned: plan_checks.Plan | None) -> int:
    """Run the SNMP process until Stop, SIGTERM, or the parent's end."""
    loop = Loop()
    subagent = Subagent(loop, channel.send, settings_of)

    handlers: Handlers = {
        messages.Status: lambda message: subagent.on_status(message.text),
        messages.Event: lambda message: subagent.on_event(message.what),
    }
    follow_parent(channel, loop, subagent.configure, handlers=handlers)
    subagent.configure(document, planned)
    channel.send(messages.Ready())
    loop.run()
    subagent.close()
    return 0


class Subagent:
    """Answers the master agent from the last status. `send` sends to the parent."""

    def __init__(self, loop: Loop, send: messages.Send, settings_of: SettingsOf) -> None:
        self.loop, self._send_to_parent, self._settings_of = loop, send, settings_of
        self.settings = plan_snmp.SnmpSettings()
        self.snapshot: Snapshot | None = None
        self._plan: plan_checks.Plan | None = None
        self._services: Mapping[str, plan_checks.Service] = {}
        """The virtual servers, including those that the last reload removed, for notifications about their end."""
        self._tree = Tree(())
        self._connection = Connection(
            loop, "SNMP master agent", connect_to_master, self._on_connected, self._on_data, self._on_lost
        )
        self._session: Session | None = None
        self._statistics = Statistics()
        self._requests: list[agentx.Message] = []
        self._late: deque[tuple[float, StateEvent]] = deque(maxlen=MAX_WAITING)
        self._asked_at, self._good_until = 0.0, float("-inf")
        self._last_report: Mapping[str, str] = {}

    def configure(self, document: model.Document, planned: plan_checks.Plan | None = None) -> None:
        """Use this document from now on."""
        document = runnable.without_unrunnable_scripts(document, lambda *_words: None)
        self.document, before = document, self.settings
        old_services = self._plan.services if self._plan else {}
        self._plan = plan_checks.plan(document, None, planned or self._plan) if document.virtual_servers else None
        self.settings = self._settings_of(document)
        self.snapshot = self._make_snapshot({}, TableCounters({}, {}))
        self._services = {**old_services, **self.snapshot.services}
        self._good_until = float("-inf")
        reconnect = before._replace(traps=False) != self.settings._replace(traps=False)
        self._connection.configure(self.settings.socket, reconnect=reconnect)

    # -- the master agent --------------------------------------------------------

    def _on_connected(self) -> None:
        self._session = Session(KEEPALIVED, "Keepalived", self._subtrees)
        self._connection.send(self._session.begin())
        self.loop.wake("snmp ping", self.loop.now() + PING_INTERVAL, self._ping)

    @property
    def _subtrees(self) -> tuple[agentx.Oid, ...]:
        settings = self.settings
        parts = (
            (settings.vrrp or settings.checker, global_tables.ROOT),
            (settings.vrrp, vrrp_tables.ROOT),
            (settings.checker, checker_tables.ROOT),
            (settings.rfcv2, rfc_tables.V2),
            (settings.rfcv3, rfc_tables.V3),
        )
        return tuple(root for enabled, root in parts if enabled)

    def _on_lost(self) -> None:
        self._session = None
        self._requests.clear()
        self.loop.cancel("snmp ping")
        self._report()

    def _ping(self, now: float) -> None:
        if self._session is None:
            return
        if self._session.silent:
            self._connection.give_up("it does not respond")
            return
        self._connection.send(self._session.retry_registrations() or self._session.ping())
        self.loop.wake("snmp ping", now + PING_INTERVAL, self._ping)

    def _on_data(self, data: bytes) -> None:
        if self._session is None:
            return
        served = self._session.serves
        try:
            replies, requests = self._session.take(data)
        except (LostError, agentx.WrongMessageError) as error:
            self._connection.give_up(str(error))
            return
        self._connection.send(replies)
        if self._session is not None and self._session.serves and not served:
            self._on_registered(self._session)
        if requests:
            self._requests += requests
            self._answer()

    def _on_registered(self, session: Session) -> None:
        for subtree, error in session.refused.items():
            name = ".".join(map(str, subtree))
            log.error("the SNMP master agent refuses %s: error %d%s", name, error, _meaning(error))
        if not session.refused:
            log.info("SNMP: registered with the master agent at %s", self.settings.socket)
        self._report()
        waiting, self._late = list(self._late), deque(maxlen=MAX_WAITING)
        for at, event in waiting:
            if self.loop.now() - at < NOTIFICATION_TIMEOUT:
                self.on_event(event)

    def _report(self) -> None:
        """Report the connection's state to the parent, for the status."""
        session = self._session
        refused = ", ".join(".".join(map(str, each)) for each in session.refused) if session is not None else ""
        state = "refused" if refused else "registered" if session is not None and session.serves else "away"
        report = {"state": state, "where": self.settings.socket, "trouble": refused or self._connection.error}
        if report != self._last_report:
            self._last_report = report
            self._send_to_parent(messages.States(report))

    # -- answers -----------------------------------------------------------------

    def _answer(self) -> None:
        """Answer the waiting requests, after getting a new status if the last one is too old."""
        now = self.loop.now()
        if now >= self._good_until:
            if not self._asked_at:
                self._asked_at = now
                self._send_to_parent(messages.AskStatus())
                self.loop.wake("snmp answer", now + STATUS_TIMEOUT, lambda _now: self._send_answers())
            return
        self._send_answers()

    def _send_answers(self) -> None:
        requests, self._requests = self._requests, []
        for request in requests:
            if self._session is not None:
                single, often, ranges = agentx.ranges(request)
                bindings = self._tree.answer(request.kind, single, often, ranges)
                self._connection.send(self._session.answer(request, bindings))

    def on_status(self, status: str) -> None:
        """Take the status as JSON, and answer the waiting requests."""
        glob, now = effective.global_defs(self.document), self.loop.now()
        oldest = min(glob.snmp_vs_stats_update_interval or 5.0, glob.snmp_rs_stats_update_interval or 5.0)
        statistics = self._statistics.read_counters(self.document.net_namespace_ipvs, now, oldest)
        snapshot = self._make_snapshot(json.loads(status), statistics)
        self.snapshot, self._tree = snapshot, Tree(self._parts(snapshot))
        duration = self.loop.now() - (self._asked_at or now)
        self._asked_at, self._good_until = 0.0, self.loop.now() + max(STATUS_TTL, duration * STATUS_BACKOFF_FACTOR)
        self.loop.cancel("snmp answer")
        self._send_answers()

    def _make_snapshot(self, status: StatusParts, statistics: TableCounters) -> Snapshot:
        services = self._plan.services if self._plan else {}
        return Snapshot(self.document, status, links(), services, KEEPALIVED_VERSION, os.uname().nodename, statistics)

    def _parts(self, snapshot: Snapshot) -> list[tuple[agentx.Oid, Sequence[Column], Rows]]:
        settings = self.settings
        parts: list[tuple[agentx.Oid, Sequence[Column], Rows]] = []
        if settings.vrrp or settings.checker:
            parts += global_tables.tables(snapshot)
        if settings.vrrp:
            parts += vrrp_tables.tables(snapshot) + tracking_tables.tables(snapshot) + route_tables.tables(snapshot)
        if settings.checker:
            parts += checker_tables.tables(snapshot)
        if settings.rfcv2:
            parts += rfc_tables.tables_v2(snapshot)
        if settings.rfcv3:
            parts += rfc_tables.tables_v3(snapshot)
        return parts

    # -- notifications -----------------------------------------------------------

    def on_event(self, event: StateEvent) -> None:
        """Handle a change: the last status is out of date, and notifications are sent if enabled."""
        self._good_until = float("-inf")
        if not self.settings.traps or self.snapshot is None:
            return
        if self._session is None or not self._session.serves:
            self._late.append((self.loop.now(), event))
            return
        for bindings in notifications.for_event(event, replace(self.snapshot, services=self._services), self.settings):
            self._connection.send(self._session.notify(bindings))

    def close(self) -> None:
        """Close the session with the master agent."""
        if self._session is not None:
            self._connection.send(self._session.leave())
        self._connection.close()
        self._statistics.close()


def _meaning(error: int) -> str:
    return " (another agent or keepalived has registered it; retrying)" if error == 263 else ""
