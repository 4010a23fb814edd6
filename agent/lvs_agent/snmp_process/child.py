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
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .. import KEEPALIVED_VERSION
from ..control.reconnecting import Connection
from ..ipc import messages
from ..ipc.child_loop import Handlers, follow_parent
from ..loop import Loop
from ..monitoring.traffic import Counted
from ..monitoring.traffic_io import Statistics
from ..plan import checks as plan_checks
from ..plan import monitoring as plan_snmp
from ..plan import runnable
from ..snmp import agentx
from ..snmp.session import LostError, Session
from ..snmp.tree import Tree
from . import checker_tables, global_tables, notifications, rfc_tables, route_tables, tracking_tables, vrrp_tables
from .host_io import links, master
from .snapshot import KEEPALIVED, Snapshot

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipc.channel import Channel
    from ..ipc.events import Happened

log = logging.getLogger("lvs-agent")

FRESH = 1.0
"""Seconds for which a status answers requests; longer if getting it takes long."""
SHARE = 10.0
"""Getting the status may take at most 1/SHARE of the time."""
STATUS_TIMEOUT = 0.6
"""Seconds that a request waits for a new status before the old one is used. snmpd waits for a second."""
PING = 15.0
"""Seconds between two pings to the master agent, and between two attempts for refused registrations."""
LATE = 10.0
"""Seconds that a notification waits for a connection to the master agent."""
WAITING = 1000
"""The most waiting notifications."""
Want = Callable[["model.Document"], plan_snmp.SnmpSettings]


def run(channel: Channel, document: model.Document, want: Want, planned: plan_checks.Plan | None) -> int:
    """Run the SNMP process until Stop, SIGTERM, or the parent's end."""
    loop = Loop()
    subagent = Subagent(loop, channel.send, want)

    handlers: Handlers = {
        messages.Status: lambda message: subagent.on_status(message.text),
        messages.Event: lambda message: subagent.happened(message.what),
    }
    follow_parent(channel, loop, subagent.configure, handlers=handlers)
    subagent.configure(document, planned)
    channel.send(messages.Ready())
    loop.run()
    subagent.close()
    return 0


class Subagent:
    """Answers the master agent from the last status. `send` sends to the parent."""

    def __init__(self, loop: Loop, send: messages.Send, want: Want) -> None:
        self.loop, self._send_to_parent, self._want = loop, send, want
        self.wanted = plan_snmp.SnmpSettings()
        self.world: Snapshot | None = None
        self._plan: plan_checks.Plan | None = None
        self._known: Mapping[str, plan_checks.Service] = {}
        """The virtual servers, including those that the last reload removed, for notifications about their end."""
        self._tree = Tree(())
        self._connection = Connection(loop, "SNMP master agent", master, self._connected, self._take, self._lost)
        self._session: Session | None = None
        self._statistics = Statistics()
        self._requests: list[agentx.Message] = []
        self._late: deque[tuple[float, Happened]] = deque(maxlen=WAITING)
        self._asked_at, self._good_until = 0.0, float("-inf")
        self._last_report: Mapping[str, str] = {}

    def configure(self, document: model.Document, planned: plan_checks.Plan | None = None) -> None:
        """Use this document from now on."""
        document = runnable.without_unrunnable_scripts(document, lambda *_words: None)
        self.document, before = document, self.wanted
        gone = self._plan.services if self._plan else {}
        self._plan = plan_checks.plan(document, None, planned or self._plan) if document.virtual_servers else None
        self.wanted = self._want(document)
        self.world = self._world({}, Counted({}, {}))
        self._known = {**gone, **self.world.services}
        self._good_until = float("-inf")
        anew = before._replace(traps=False) != self.wanted._replace(traps=False)
        self._connection.configure(self.wanted.socket, anew=anew)

    # -- the master agent --------------------------------------------------------

    def _connected(self) -> None:
        self._session = Session(KEEPALIVED, "Keepalived", self._subtrees)
        self._connection.send(self._session.begin())
        self.loop.wake("snmp ping", self.loop.now() + PING, self._ping)

    @property
    def _subtrees(self) -> tuple[agentx.Oid, ...]:
        wanted = self.wanted
        parts = (
            (wanted.vrrp or wanted.checker, global_tables.ROOT),
            (wanted.vrrp, vrrp_tables.ROOT),
            (wanted.checker, checker_tables.ROOT),
            (wanted.rfcv2, rfc_tables.V2),
            (wanted.rfcv3, rfc_tables.V3),
        )
        return tuple(root for asked, root in parts if asked)

    def _lost(self) -> None:
        self._session = None
        self._requests.clear()
        self.loop.wake("snmp ping", None, self._ping)
        self._report()

    def _ping(self, now: float) -> None:
        if self._session is None:
            return
        if self._session.silent:
            self._connection.give_up("it does not answer")
            return
        self._connection.send(self._session.again() or self._session.ping())
        self.loop.wake("snmp ping", now + PING, self._ping)

    def _take(self, data: bytes) -> None:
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
            self._registered(self._session)
        if requests:
            self._requests += requests
            self._answer()

    def _registered(self, session: Session) -> None:
        for subtree, error in session.refused.items():
            name = ".".join(map(str, subtree))
            log.error("the SNMP master agent refuses %s: error %d%s", name, error, _meaning(error))
        if not session.refused:
            log.info("SNMP: registered with the master agent at %s", self.wanted.socket)
        self._report()
        waiting, self._late = list(self._late), deque(maxlen=WAITING)
        for at, what in waiting:
            if self.loop.now() - at < LATE:
                self.happened(what)

    def _report(self) -> None:
        """Report the connection's state to the parent, for the status."""
        session = self._session
        refused = ", ".join(".".join(map(str, each)) for each in session.refused) if session is not None else ""
        state = "refused" if refused else "registered" if session is not None and session.serves else "away"
        report = {"state": state, "where": self.wanted.socket, "trouble": refused or self._connection.trouble}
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
        world = self._world(json.loads(status), statistics)
        self.world, self._tree = world, Tree(self._parts(world))
        took = self.loop.now() - (self._asked_at or now)
        self._asked_at, self._good_until = 0.0, self.loop.now() + max(FRESH, took * SHARE)
        self.loop.wake("snmp answer", None, lambda _now: None)
        self._send_answers()

    def _world(self, status: Mapping[str, Any], statistics: Counted) -> Snapshot:
        services = self._plan.services if self._plan else {}
        return Snapshot(self.document, status, links(), services, KEEPALIVED_VERSION, os.uname().nodename, statistics)

    def _parts(self, world: Snapshot) -> list[Any]:
        wanted = self.wanted
        parts: list[Any] = []
        if wanted.vrrp or wanted.checker:
            parts += global_tables.tables(world)
        if wanted.vrrp:
            parts += vrrp_tables.tables(world) + tracking_tables.tables(world) + route_tables.tables(world)
        if wanted.checker:
            parts += checker_tables.tables(world)
        if wanted.rfcv2:
            parts += rfc_tables.tables_v2(world)
        if wanted.rfcv3:
            parts += rfc_tables.tables_v3(world)
        return parts

    # -- notifications -----------------------------------------------------------

    def happened(self, what: Happened) -> None:
        """Handle a change: the last status is out of date, and notifications are sent if enabled."""
        self._good_until = float("-inf")
        if not self.wanted.traps or self.world is None:
            return
        if self._session is None or not self._session.serves:
            self._late.append((self.loop.now(), what))
            return
        for bindings in notifications.of(what, replace(self.world, services=self._known), self.wanted):
            self._connection.send(self._session.notify(bindings))

    def close(self) -> None:
        """Close the session with the master agent."""
        if self._session is not None:
            self._connection.send(self._session.leave())
        self._connection.close()
        self._statistics.close()


def _meaning(error: int) -> str:
    return " (another agent or keepalived has it; tried again)" if error == 263 else ""
