# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether failed requests of the client probe mean that clients fail; pure.

They do, unless one of the excuses in `_RULES` applies. Each excuse can hide a real outage, so all of them are in this
file. The verdict, `status` and `doctor` only collect the facts, and keep their own timers. They only report: a change
is reverted by comparing what each sender saw before and after it, and no guess in this file has a say in that.
"""

from __future__ import annotations

from typing import NamedTuple

from ..failure_kind import FailureKind
from .facts import Checks, Clients, Facts, History, ReturnPath, ServerFacts
from .records import BAD_RESPONSE, NO_MASTER, TIMEOUT


class Excuse(NamedTuple):
    """Why failed requests do not show that clients fail."""

    text: str
    """Follows the name of the sending host."""
    remedy: str = ""
    """Only for an excuse that is a guess: how to get certainty. Commands show it to their user."""
    may_hide_outage: bool = True
    """Nothing else shows that clients are served, so a change must not bring this about unasked."""


CLIENTS_CONNECT = Excuse("cannot connect, although clients can")
PORT_UNKNOWN = Excuse("has never reached this port, which may serve only the check", "set client_port in `track`")
_ADMIT = "try the VIP from a client; if that works, admit the directors too, or name a client in lvs_probe_hosts"
_BYPASS = "gets the responses of NAT servers directly, not through the master"


def find_excuse(facts: Facts) -> Excuse | None:
    """Return why failed requests prove no outage, or None if they do."""
    if facts.clients is Clients.STUCK:
        return None
    if facts.may_serve_only_check and facts.result != NO_MASTER and not _has_passed(facts):
        return PORT_UNKNOWN
    if facts.is_port_closed or facts.symptom.kind is FailureKind.EXPIRED:
        return None
    for rule in _RULES:
        if excuse := rule(facts):
            return excuse
    return None


def _excuse_other_network(facts: Facts) -> Excuse | None:
    if facts.result == NO_MASTER and facts.may_be_disconnected:
        return Excuse("hears no adverts on the VIP's network, and may not be connected to it")
    return None


def _excuse_persistence(facts: Facts) -> Excuse | None:
    if facts.result != NO_MASTER and facts.may_stick_to_idle_server:
        return Excuse("may be bound by persistence to a server with weight 0")
    return None


def _excuse_master_firewall(facts: Facts) -> Excuse | None:
    """Any response refutes it."""
    if facts.result in (BAD_RESPONSE, NO_MASTER) or facts.is_partial or not facts.kept_out_by:
        return None
    return _blame_firewall(facts.kept_out_by)


def _excuse_connecting_clients(facts: Facts) -> Excuse | None:
    """The table shows only handshakes, so it says nothing about a later failure."""
    if facts.clients is Clients.SERVED and not facts.has_connected:
        return CLIENTS_CONNECT
    return None


def _excuse_servers(facts: Facts) -> Excuse | None:
    """It is refuted if more or fewer requests have failed than the excused servers account for."""
    if facts.result in (BAD_RESPONSE, NO_MASTER):
        return None
    excuses = [_excuse_server(facts, server) for server in facts.servers]
    should_be_partial = not all(excuses)
    if facts.reaches_every_server and should_be_partial != facts.is_partial:
        return None
    return next(filter(None, excuses), None)


def _excuse_server(facts: Facts, server: ServerFacts) -> Excuse | None:
    """A request that has passed refutes each guess about the return path."""
    if server.kept_out_by:
        return _blame_firewall(server.kept_out_by)
    if facts.result != TIMEOUT or facts.has_connected:
        return None
    if server.return_path is ReturnPath.BYPASSES_MASTER:
        return Excuse(_BYPASS, may_hide_outage=facts.is_from_client)  # the rules examine the server's route to clients
    if facts.history is History.PASSED:
        return None
    if server.return_path is ReturnPath.MAY_BYPASS_MASTER:
        return Excuse(_BYPASS)
    if server.return_path is ReturnPath.FROM_REMOTE_TUNNEL:
        return Excuse("may be behind a router that drops the responses of remote TUN servers", _ADMIT)
    return None


def _excuse_rate_limit(facts: Facts) -> Excuse | None:
    """nginx limits with status 503. An unavailable server fails its check too, or every request for another page.

    Every error of a page that the user has named counts. For any other page, status 429 is no failure.
    """
    if facts.symptom.status != 503:
        return None
    remedy = "try the VIP from a client; if that works, exempt the directors from the limit"
    if facts.request.guesses_page and facts.is_partial and facts.checks is not Checks.FAIL:
        return Excuse(f"has met a rate limit, or the site sheds load ({facts.detail})", remedy)
    if not facts.request.repeats_check or facts.checks is not Checks.PASS:
        return None
    if facts.is_partial:
        return Excuse(f"has met a rate limit ({facts.detail})")
    return Excuse(f"may have met a rate limit that its health checks use up ({facts.detail})", remedy)


def _excuse_unknown_page(facts: Facts) -> Excuse | None:
    """A working site may be slow at /, or close connections for unknown names, and HAProxy gives 503 without a page.

    Failing checks refute it, and so does an HTTP error of a page that has been served.
    """
    has_lost_page = facts.symptom.status and _has_passed(facts)
    if not facts.fails_only_guessed_page or facts.checks is Checks.FAIL or has_lost_page:
        return None
    remedy = "try the VIP from a client; if that works, name what clients use as `virtualhost` or `probe`"
    return Excuse(f"asks for /, which clients may not do ({facts.detail})", remedy)


def _excuse_closed_resolver(facts: Facts) -> Excuse | None:
    """A query that has passed refutes it."""
    if facts.request.is_dns and facts.result == BAD_RESPONSE and not _has_passed(facts):
        return Excuse(f"has never been served ({facts.detail})", _ADMIT)
    return None


def _excuse_unknown_site(facts: Facts) -> Excuse | None:
    """Clients send the site's name, and checks the server's address. A request that has passed refutes it."""
    if facts.result != BAD_RESPONSE or not facts.request.guesses_host or _has_passed(facts):
        return None
    if facts.symptom.status and facts.checks is not Checks.PASS:
        return None
    return Excuse(f"does not know the site's name ({facts.detail})", "set virtualhost in the virtual server")


def _excuse_unseen_filter(facts: Facts) -> Excuse | None:
    """A response refutes it, now or earlier."""
    is_silent = facts.result == NO_MASTER or facts.symptom.kind is FailureKind.UNREACHABLE
    if facts.unseen_filter and is_silent and not _has_passed(facts):
        return Excuse(f"may be kept out by {facts.unseen_filter}", _ADMIT)
    return None


def _excuse_never_passed(facts: Facts) -> Excuse | None:
    """Any second sign of a fault refutes it: another server responds, checks fail, or a server reports an error."""
    if facts.history is not History.NEVER_PASSED:
        return None
    if facts.has_read_all_firewalls and facts.result != BAD_RESPONSE:
        return None  # only the application could still keep it out
    if facts.is_partial or facts.checks is Checks.FAIL or facts.symptom.status:
        return None
    return Excuse("has never been served, and the servers may admit only clients", _ADMIT)


def _has_passed(facts: Facts) -> bool:
    return facts.is_partial or facts.history is History.PASSED


def _blame_firewall(host: str) -> Excuse:
    return Excuse(f"is not among the sources that the firewall of {host} admits")


_RULES = (
    _excuse_other_network,
    _excuse_persistence,
    _excuse_master_firewall,
    _excuse_connecting_clients,
    _excuse_servers,
    _excuse_unknown_page,
    _excuse_closed_resolver,
    _excuse_unknown_site,
    _excuse_rate_limit,
    _excuse_unseen_filter,
    _excuse_never_passed,
)
"""The first that applies is reported, so what is known comes before what is guessed."""
