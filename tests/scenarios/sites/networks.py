# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the packets of a TCP connection to the VIP go: with a floating IP, and through IPVS with direct routing."""

import enum
import itertools
import math
import re
from collections import Counter
from typing import NamedTuple

from lvs_agent.finishing.commands import QUIET_TABLE
from lvs_agent.ipvs.stats import Timeouts

from ..directors.cluster import SYNC_DELAY, Cluster
from ..directors.director import Director
from ..directors.files import VIP
from ..directors.kernel import FRONT
from ..directors.servers import SCRIPT_TIME
from .applications import CLIENT, LOOPBACK, Application
from .sites import PORT, SERVERS

FIRST_PORT = 1024
ACTIVE_STATES = ("SYN_RECV", "ESTABLISHED")
CLOSED_ENTRY_TIME, HALF_OPEN_ENTRY_TIME = 10.0, 60.0
"""Seconds for which IPVS lists a connection that has ended, and one whose handshake has not."""
RETURN_TIME = 4.0
"""Seconds in which the VIP and its clients return to an application that has started again."""
RESPONSE_MEMORY = 2.2
"""Seconds between two timeouts of the short form's check, at which the tracker looks at the connections."""
_TABLE = re.compile(r"(add|delete) (\w+) \w+ (\w+)")
_FLOW = re.compile(rf"{CLIENT} \. (\d+) \. {VIP} \. {PORT}")


class Fate(enum.Enum):
    """Of a client's packet."""

    ARRIVES, DROPPED, RESET = "arrives", "dropped", "reset"


class Circumstances(NamedTuple):
    """The state of a connection's application when the connection failed."""

    has_lost_server: bool = False
    """It has ended, hangs, or drops the packets for the VIP."""
    passes_checks: bool = False
    """It passes the checks that the operator has declared."""
    has_better_server: bool = False
    """It fails them, and another one passes."""
    replaces_dead_server: bool = False
    """It fails them, and another one does not run, or has only just started again."""


class Connection:
    """The times are those of the last data and of the last packet, as its server sees them."""

    def __init__(self, source, port, application, now):
        self.source, self.port, self.application = source, port, application
        self.opened_at = self.asked_at = self.responded_at = self.heard_at = now
        self.has_unread_data = self.is_established = False
        self.circumstances = None
        """Those in which the server has lost its socket."""
        self.closed_at = math.inf
        self.reset_by = ""
        """Who has sent the client a reset: the agent, or the application by its end."""


class Host(Director):
    """A director. With a floating IP it has an application."""

    def __init__(self, cluster, number, text):
        super().__init__(cluster, number, text)
        self.application, self.retains_vip = None, False
        self.tables = {}
        """Of nftables: by name, the clients' ports that each lists."""
        self.entries, self.scheduled = {}, Counter()
        """Of IPVS: its own connections by port, and how many each server has got."""
        self.taps, self.timeouts = [], Timeouts(900, 120, 300)

    def cut_power(self):
        super().cut_power()
        self.retains_vip, self.tables, self.entries, self.scheduled, self.taps = False, {}, {}, Counter(), []

    def read_unit(self, _unit):
        return "active" if self.application.is_running else "failed"

    def responds_to_clients(self):
        since = self.cluster.clock.now - RESPONSE_MEMORY
        return any(each.opened_at < since < each.responded_at for each in self.application.connections)

    def run_script(self, job):
        if job.keyword == "reset_connections":
            self.cluster.clock.call_later(0.5, self._reset_connections)
            return SCRIPT_TIME, 0, ""
        if not job.argv[0].endswith("curl"):
            return SCRIPT_TIME, int(not self.application.is_running), ""
        if not self.application.listens_on(LOOPBACK):
            return SCRIPT_TIME, 1, ""
        replies = [self.application.ask(LOOPBACK, page, self.random.random()) for page in job.argv[1:]]
        seconds = sum(reply.ready_at - self.cluster.clock.now for reply in replies)
        return SCRIPT_TIME + seconds, int(any(reply.status != 200 for reply in replies)), ""

    def _reset_connections(self):
        if not self.holds(VIP):
            for connection in list(self.application.connections):
                self.cluster.abort(connection)
                self.cluster.tickle(connection)

    def run_nft(self, commands):
        for command in commands.splitlines():
            if match := _TABLE.match(command):
                verb, thing, table = match.groups()
                if (verb, thing) == ("delete", "table"):
                    del self.tables[table]
                else:
                    self.tables.setdefault(table, set()).update(map(int, _FLOW.findall(command)))

    def passes_on(self, connection):
        return any(connection.port in ports for ports in self.tables.values())


class Network(Cluster):
    """`applications` has the hosts of the site, by their addresses."""

    director_type = Host

    def __init__(self, texts, seed, site):
        super().__init__(*texts, seed=seed, started=False, quiet=True)
        self.site, self.applications, self._ports = site, {}, itertools.count(FIRST_PORT)
        self.threads = set()
        """Those of the agents that wait for responses."""

    def __exit__(self, *error):
        for thread in list(self.threads):
            thread.discard()
        super().__exit__(*error)

    def close(self, connection):
        connection.closed_at = self.clock.now
        connection.application.connections.discard(connection)

    def examine(self, application):
        passing = [each for each in self.applications.values() if each.passes(self.site.checked_pages)]
        passes = application in passing
        others = (each for each in self.applications.values() if each is not application)
        has_dead_server = any(not each.is_running or each.started_at > self.clock.now - RETURN_TIME for each in others)
        is_lost = not application.is_working or application.name in self.broken_paths
        return Circumstances(is_lost, passes, bool(passing) and not passes, has_dead_server and not passes)

    def abort(self, connection, by="agent"):
        """Destroy the server's socket."""
        if connection in connection.application.connections:
            connection.application.connections.remove(connection)
            connection.circumstances = self.examine(connection.application)
            if self.can_respond(connection):
                connection.reset_by = by

    def tickle(self, connection):
        """The agent makes a client send a packet."""
        if connection.closed_at == math.inf and not connection.reset_by and self.send(connection) is Fate.RESET:
            connection.reset_by = "agent"

    def send(self, connection):
        """Return the fate of a packet from the client of an open connection."""
        fate = self._route(connection)
        if fate is Fate.ARRIVES:
            if connection not in connection.application.connections:
                return Fate.RESET
            connection.heard_at = self.clock.now
        return fate

    def _accept(self, connection):
        """Return the fate of a SYN that has reached the host of the application."""
        application = connection.application
        if not application.is_running:
            return Fate.DROPPED if application.is_silent() else Fate.RESET
        connection.is_established = True
        application.connections.add(connection)
        return Fate.ARRIVES


class FloatingIp(Network):
    def __init__(self, texts, seed, site):
        super().__init__(texts, seed, site)
        self._hosts = {}
        for host in self.directors:
            host.application = self.applications[host.addresses[FRONT]] = Application(self, host.name)
            self._hosts[host.application] = host

    def connect(self, source, _earlier=None):
        """Send a SYN. Return its fate, and the connection."""
        receiver = self.find_receiver()
        if receiver is None:
            return Fate.DROPPED, None
        connection = Connection(source, next(self._ports), receiver.application, self.clock.now)
        return self._accept(connection), connection

    def can_respond(self, connection):
        host = self._hosts[connection.application]
        return host.is_reachable() and (host.holds(VIP) or host.retains_vip)

    def is_reachable(self, address):
        return self._hosts[self.applications[address]].is_reachable()

    def _route(self, connection):
        receiver = self.find_receiver()
        if receiver is None:
            return Fate.DROPPED
        if receiver.application is connection.application:
            return Fate.ARRIVES
        if receiver.passes_on(connection):
            return Fate.ARRIVES if self.can_respond(connection) else Fate.DROPPED
        return Fate.DROPPED if QUIET_TABLE in receiver.tables else Fate.RESET


class LoadBalancer(Network):
    def __init__(self, texts, seed, site):
        super().__init__(texts, seed, site)
        self.applications = {address: Application(self, address) for address in SERVERS}
        self.connections = {}
        """By port."""

    def connect(self, source, earlier=None):
        """Send a SYN. Return its fate, and the connection. earlier: that of the SYN that this one repeats."""
        director = self.find_receiver()
        if director is None:
            return Fate.DROPPED, earlier
        servers = self._list_servers(director)
        connection = earlier if earlier is not None and earlier.port in director.entries else None
        if connection is not None:
            server = servers.get(connection.application.name)
            if "redispatch" in director.text and (server is None or not server.weight):
                connection = None  # the role sets expire_nodest_conn, with which the SYN is scheduled anew
            elif server is None:
                return Fate.DROPPED, connection
        connection = connection or self._schedule(director, source, servers)
        if connection is None:
            return Fate.RESET, None
        fate = self.reach(connection)
        if fate is Fate.ARRIVES:
            director.kernel.connections.add(connection.port)
            self.clock.call_later(SYNC_DELAY, self._sync, director.kernel, {connection.port})
        return fate, connection

    def reach(self, connection):
        """Return the fate of a SYN that is sent to its server's MAC address."""
        return self._accept(connection) if self._gets_clients(connection) else Fate.DROPPED

    def close(self, connection):
        super().close(connection)
        for director in self.directors:
            if connection.port in director.kernel.connections:
                director.kernel.connections.remove(connection.port)
                director.entries[connection.port] = connection

    def _sync(self, kernel, numbers):
        super()._sync(kernel, numbers & kernel.connections)

    def can_respond(self, connection):
        return self.is_reachable(connection.application.name)

    def is_reachable(self, address):
        return address not in self.dead_servers

    def list_entries(self, director):
        """Return the connections that IPVS lists, each with its state."""
        now, rows = self.clock.now, []
        director.entries.update((port, self.connections[port]) for port in sorted(director.kernel.connections))
        for connection in list(director.entries.values()):
            is_closed, expires_at = connection.closed_at <= now, connection.closed_at + CLOSED_ENTRY_TIME
            if connection.is_established:
                state = "FIN_WAIT" if is_closed else "ESTABLISHED"
            elif is_closed and connection.source != CLIENT:  # the client probe ends with a reset
                state = "CLOSE"
            else:
                state, expires_at = "SYN_RECV", connection.heard_at + HALF_OPEN_ENTRY_TIME
            if now > expires_at:
                del director.entries[connection.port]
            else:
                rows.append((connection, state))
        return rows

    def _gets_clients(self, connection):
        return self.can_respond(connection) and connection.application.name not in self.broken_paths

    def _list_servers(self, director):
        return {each.address: each for servers in director.kernel.destinations.values() for each in servers.values()}

    def _schedule(self, director, source, servers):
        """As ip_vs_wlc.c, which counts an active connection 256 times, and any other entry once."""
        overheads, counts = Counter(), Counter()
        for connection, state in self.list_entries(director):
            overheads[connection.application.name] += 256 if state in ACTIVE_STATES else 1
            counts[connection.application.name] += 1
        able = [each for each in servers.values() if each.weight and not 0 < each.upper <= counts[each.address]]
        if not able:
            return None
        chosen = min(able, key=lambda server: overheads[server.address] / server.weight).address
        connection = Connection(source, next(self._ports), self.applications[chosen], self.clock.now)
        director.entries[connection.port] = self.connections[connection.port] = connection
        director.scheduled[chosen] += 1
        return connection

    def _route(self, connection):
        director = self.find_receiver()
        if director is None:
            return Fate.DROPPED
        if connection.port not in director.kernel.connections:
            return Fate.RESET if director.kernel.resets(connection.port, VIP) else Fate.DROPPED
        if connection.application.name not in self._list_servers(director):
            return Fate.RESET if "redispatch" in director.text else Fate.DROPPED
        return Fate.ARRIVES if self._gets_clients(connection) else Fate.DROPPED
