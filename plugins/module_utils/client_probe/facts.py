# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can be known about failed requests of the client probe. judge.py weighs it; pure.

Each default means "not known".
"""

from __future__ import annotations

import enum
from typing import TYPE_CHECKING, NamedTuple

from .records import BAD_RESPONSE, TIMEOUT

if TYPE_CHECKING:
    from ..health.records import AgentView, ClientCheck, Service
    from .records import Symptom


class Clients(enum.Enum):
    """What the master's connection table shows about the handshakes of new clients."""

    UNKNOWN = enum.auto()
    SERVED = enum.auto()
    STUCK = enum.auto()


class History(enum.Enum):
    """How the same requests have fared before."""

    UNKNOWN = enum.auto()
    NEVER_PASSED = enum.auto()
    PASSED = enum.auto()


class Checks(enum.Enum):
    """The master's health checks of the servers that get clients."""

    UNKNOWN = enum.auto()
    PASS = enum.auto()
    FAIL = enum.auto()


class ReturnPath(enum.Enum):
    """How the responses of a real server get to the sender of the probe."""

    LIKE_CLIENTS = "nothing suggests another way than to clients"
    BYPASSES_MASTER = "NAT, and the server's routes lead past the master"
    MAY_BYPASS_MASTER = "NAT, and the server's routes are not known"
    FROM_REMOTE_TUNNEL = "TUN, from outside the directors' networks"


class ServerFacts(NamedTuple):
    """A real server that the requests can reach."""

    return_path: ReturnPath = ReturnPath.LIKE_CLIENTS
    kept_out_by: str = ""
    """The server's name, if its firewall admits only other sources."""


class RequestFacts(NamedTuple):
    """How a request differs from those of clients."""

    repeats_check: bool = False
    guesses_host: bool = False
    """The file names no virtual host, so the request has the VIP as its Host."""
    guesses_page: bool = False
    """It is for a front page that no check requests, or for a floating resolver, which may admit only clients."""
    is_dns: bool = False


class Facts(NamedTuple):
    """result, symptom: those of the measurement."""

    result: str
    symptom: Symptom
    is_partial: bool = False
    """Some of the requests were served."""
    detail: str = ""
    """The symptom in words, only for messages."""
    is_from_client: bool = False
    """The sender is a probe host, which stands for the clients."""
    request: RequestFacts = RequestFacts()
    history: History = History.UNKNOWN
    clients: Clients = Clients.UNKNOWN
    checks: Checks = Checks.UNKNOWN
    servers: tuple[ServerFacts, ...] = ()
    reaches_every_server: bool = False
    is_port_closed: bool = False
    """The master's firewall drops the packets of all sources."""
    may_serve_only_check: bool = False
    """The file only guesses that clients use this port, and the master has another one open instead."""
    kept_out_by: str = ""
    """The master's name, if its firewall admits only other sources."""
    has_read_all_firewalls: bool = False
    """Those of the master and of the real servers."""
    unseen_filter: str = ""
    """A filter that is likely to exist, and that cannot be read."""
    may_be_disconnected: bool = False
    """The VIP is on another network than the adverts."""
    may_stick_to_idle_server: bool = False
    """Persistence may keep the sender on a failing server that gets no new clients."""

    @property
    def has_connected(self) -> bool:
        """Whether the requests failed only after their handshakes."""
        return self.symptom.has_connected

    @property
    def fails_only_guessed_page(self) -> bool:
        """Whether the servers took the connections, and then failed a request for a page that nobody has named."""
        is_guess = self.request.guesses_page and not self.request.is_dns
        return is_guess and self.has_connected and self.result in (BAD_RESPONSE, TIMEOUT)


def describe_request(service: Service, port: int) -> RequestFacts:
    """Return the facts about the probe's request to one port of a service."""
    check = service["client_check"]
    if "page" in service and service["page"]["port"] in (0, port):
        return RequestFacts()
    if check is None or check["protocol"] != "http":
        return RequestFacts()
    is_guess = check.get("is_named") is False
    return RequestFacts(repeats_check=not is_guess, guesses_host=not check["host"], guesses_page=is_guess)


def describe_floating_request(check: ClientCheck) -> RequestFacts:
    """Return the facts about the probe's request to a port of a floating IP."""
    is_guess = check.get("is_named") is False
    is_dns = check.get("protocol") == "dns"
    return RequestFacts(guesses_host=is_guess and not check.get("host"), guesses_page=is_guess, is_dns=is_dns)


def add_agent_view(facts: Facts, view: AgentView, service: str, probe: str) -> Facts:
    """Fill in what a running agent knows. probe: protocol, VIP and port."""
    checks_pass = view["checks_pass"].get(service)
    if checks_pass is not None:
        facts = facts._replace(checks=Checks.PASS if checks_pass else Checks.FAIL)
    if facts.is_from_client:
        return facts  # the rest is about the requests of directors
    if probe in view["has_passed"] and (probe in view["pages"] or not facts.request.guesses_page):
        facts = facts._replace(history=History.PASSED if view["has_passed"][probe] else History.NEVER_PASSED)
    if probe in view["clients_connect"] and facts.clients is Clients.UNKNOWN:
        facts = facts._replace(clients=Clients.SERVED)
    return facts
