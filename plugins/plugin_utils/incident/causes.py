# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the reason why a virtual router or a real server changed its state, as far as the logs prove it; pure.

The reason is '' if the logs prove nothing.
"""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

from . import holders
from .events import REVERTED
from .keepalived_lines import ENDED
from .kills import KILLED
from .times import clock, format_duration

if TYPE_CHECKING:
    from .event_index import EventIndex
    from .events import Event

CAUSE_WINDOW = 3.0
"""The time in seconds within which a log line about a link or a script explains a later event."""
RESIGNATION_WINDOW = 1.5
"""Seconds at most from an advert with priority 0 until the next master: a skew time, with room."""
REQUEST_WINDOW = 10.0
"""The longest time in seconds from a request until another director is master."""
_PLAIN = {
    "takeover": "an operator ran lvs-agent takeover",
    "standby": "an operator ran lvs-agent standby",
    "the standby is over": "the standby that was asked for is over, and it ranks highest",
    "handed back": "the takeover that was asked for is over: it handed the addresses back",
    "sync group": "it followed another instance of its sync group",
    "owner": "its priority is 255: the addresses are its own",
    "resumed": "its process restarted and kept its state",
    "startup": "its engine started",
    "shutdown": "its engine was stopped",
    "held up too long": "it could send no adverts in time: its host was too busy or suspended",
}


def of_state(move: holders.Move, instance: str, index: EventIndex) -> str:
    """The reason why a virtual router changed its state."""
    if move.after == "MASTER" and move.reason in ("down timer expired", ""):
        return _after_silence(move, instance, index)
    if move.before == "MASTER" and move.reason.startswith("advert with"):
        return _after_advert(move, index)
    if move.reason in _PLAIN:
        return _PLAIN[move.reason]
    if move.after == "FAULT":
        return _fault(move, index)
    return move.reason


def _fault(move: holders.Move, index: EventIndex) -> str:
    reason = move.reason
    for word in ("interface", "script"):
        if word not in reason:
            continue
        name = reason.partition(f"{word} ")[2].split(",")[0].split(" ")[0]
        if word == "script":
            event = index.last(move.host, "script", name, at=move.at + 0.05, within=CAUSE_WINDOW)
            return f"{reason}: {event.fields['how']}" if event else reason
        lines = [
            one for one in index.between(move.host, "kernel", move.at - CAUSE_WINDOW, move.at + 0.5) if name in one.text
        ]
        return f"{reason}; the kernel: {lines[-1].text}" if lines else reason
    return reason


def _after_advert(move: holders.Move, index: EventIndex) -> str:
    rank = move.reason.partition("advert with ")[2]
    doubt = index.doubt(move.host)
    others = index.masters(move.router, move.at, but=move.host)
    # A new master sends its advert before it writes its log.
    others = others or index.masters(move.router, move.at, but=move.host, around=doubt)
    if len(others) == 1:
        return f"{move.host} heard {others[0]}, which has {rank}, and stepped down"
    unknown = f"; {_join_names(index.missing)} could not be asked" if index.missing and not others else ""
    return f"{move.host} heard another master with {rank}, and stepped down{unknown}"


def _after_silence(move: holders.Move, instance: str, index: EventIndex) -> str:
    """The reason for a takeover after the down interval, in which the backup received no relevant advert."""
    member = index.routers.member(move.host, instance)
    since = move.at - (member.down_interval or 0.0)
    cause = _after_resignation(move, member.down_interval or 0.0, index) or _after_host_failure(move, since, index)
    if cause:
        return cause
    others = index.masters(move.router, since, but=move.host)
    if not others:
        if index.missing:
            return f"{move.host} heard no master; {_join_names(index.missing)} could not be asked"
        proved = since >= index.known_since.get(move.router, math.inf)
        return "nobody was master" if proved else f"{move.host} heard no master"
    other = others[0]
    other_member = index.routers.of(move.router).get(other)
    other_instance = other_member.instance if other_member else instance
    request = index.last(other, "mastership-request", other_instance, at=move.at, within=REQUEST_WINDOW)
    if request and request.fields["what"] == "standby":
        return f"{other} was asked to stand by"
    if _outranks(member, other_member):
        return f"it ranks higher than {other}, which was master"
    return _missing_adverts_reason(other, move, member, index) + _describe_reloads(
        (other, move.host), since, move.at, index
    )


def find_unheard_master(move: holders.Move, instance: str, index: EventIndex) -> tuple[str, float] | None:
    """The master whose adverts did not arrive, and since when. None unless the takeover proves that."""
    member = index.routers.member(move.host, instance)
    if move.after != "MASTER" or move.reason != "down timer expired" or member.down_interval is None:
        return None
    since = move.at - member.down_interval
    then = index.masters(move.router, since, but=move.host)
    others = [host for host in index.masters(move.router, move.at, but=move.host) if host in then]
    if not others or _outranks(member, index.routers.of(move.router).get(others[0])):
        return None
    return others[0], since


def _missing_adverts_reason(other: str, move: holders.Move, member: holders.Member, index: EventIndex) -> str:
    """The reason why the adverts of another master were not received."""
    refused = index.last(move.host, "advert-refused", member.instance, at=move.at, within=60.0)
    if refused:
        return f"{move.host} refused {other}'s adverts: {refused.fields['reason']}"
    late = _blocked_timer(other, move, index)
    if late:
        return f"{other} sent no adverts in time: its timer fired {late.fields['seconds']} s late"
    if member.down_interval is None or member.priority is None:  # its file has no such router now
        return f"it heard no adverts of {other}, which was master, or ranks higher"
    since = clock(move.at - member.down_interval)
    evidence = _explain_captures(other, move, member.down_interval, index)
    died = index.last(other, "child-died", at=move.at, within=member.down_interval + 1.0)
    if died:
        return f"{other} sent no adverts from {since} on: {died.text}"
    return (
        f"{other}'s adverts stopped reaching {move.host} at {since}, though {other} was still master;"
        f" {format_duration(member.down_interval)} later {move.host} took over{evidence}"
    )


def _explain_captures(other: str, move: holders.Move, down_interval: float, index: EventIndex) -> str:
    """What captures prove about adverts that a director did not hear."""
    times = (move.at - 0.8 * down_interval, move.at - 0.1 * down_interval)
    arrived = index.captured(move.host, other, move.router, *times)
    sent = index.captured(other, other, move.router, *times)
    if arrived:
        return f". The capture on {move.host} has them: its own firewall or engine refused them"
    if sent is False:
        return f". {other} sent none, as its capture shows"
    if sent:
        lost = ": the network lost them" if arrived is False else ""
        return f". {other} sent them, as its capture shows{lost}"
    return f". The capture on {move.host} has none of them" if arrived is False else ""


def _describe_reloads(hosts: tuple[str, ...], since: float, at: float, index: EventIndex) -> str:
    """The directors that reloaded their files shortly before. This may not be the cause, so only the time is given."""
    reloads = [index.last(host, "reloaded", at=at, within=at - since + CAUSE_WINDOW) for host in hosts]
    changes = [one for host in hosts for one in index.between(host, "change", since - CAUSE_WINDOW, at)]
    reverts = [
        f". {one.host} had reverted a change at {clock(one.at)}" for one in changes if one.fields["what"] == REVERTED
    ]
    return "".join([*(f". {one.host} had reloaded its file at {clock(one.at)}" for one in reloads if one), *reverts])


def _after_resignation(move: holders.Move, down_interval: float, index: EventIndex) -> str:
    """The master before it left by itself: in FAULT, or at a stop. A dead link loses its last advert, of priority 0."""
    slack = index.doubt(move.host)
    for span in index.ended(
        move.router, move.at - max(RESIGNATION_WINDOW, down_interval) - slack, move.at + slack, but=move.host
    ):
        end = span.end or 0.0
        for one in index.between(span.host, "vrrp-state", end - 0.001, end + 0.001):
            left = holders.move(one, index.routers)
            if left.router != move.router or left.after not in ("FAULT", "INIT"):
                continue
            if left.reason.startswith(KILLED):
                return f"{span.host} stopped being master at {clock(end)}: {left.reason}"
            reason = _PLAIN.get(left.reason, left.reason) or left.after
            if move.at - end <= RESIGNATION_WINDOW + slack or left.reason.startswith(
                ENDED
            ):  # it sends no last advert then
                return f"{span.host} stepped down at {clock(end)}: {reason}"
            return f"{span.host} stepped down at {clock(end)}, and its last advert did not reach {move.host}: {reason}"
    return ""


def _after_host_failure(move: holders.Move, since: float, index: EventIndex) -> str:
    """The previous master stopped without a last advert. The last minute of its journal may be lost."""
    for span in index.ended(move.router, move.at - 60.0, move.at + index.doubt(move.host, move.host), but=move.host):
        end = span.end or 0.0
        start = index.crashed.get(span)
        if start is not None and start.at > since:
            end = start.fields["last"]
            ending = "was shut down" if start.fields["stopped"] else "went down without a shutdown (power, or a crash)"
            return f"{span.host} {ending}: its journal ends at {clock(end)}, and it started again at {clock(start.at)}"
    return ""


def _outranks(member: holders.Member, other: holders.Member | None) -> bool:
    if other is None or member.priority is None or other.priority is None:
        return False
    return member.preempt and member.priority > other.priority


def _blocked_timer(host: str, move: holders.Move, index: EventIndex) -> Event | None:
    """The log line of a master that was blocked at that time, which it writes when it continues."""
    member = index.routers.of(move.router).get(host)
    event = index.last(host, "timer-late", member.instance, at=move.at + 60.0, within=62.0) if member else None
    was_blocked = event and event.at - float(event.fields["seconds"]) <= move.at <= event.at + index.doubt(
        host, move.host
    )
    return event if was_blocked else None


def _join_names(names: tuple[str, ...]) -> str:
    return " and ".join(names)


def of_server(one: Event, index: EventIndex) -> str:
    """The reason why a real server went down or came back."""
    service, server = one.fields.get("virtual_server", ""), one.fields.get("real_server", "")
    event = index.last(one.host, "check", service, server, at=one.at + 0.01, within=5.0)
    event = event or index.last(
        one.host, "check", "", server, at=one.at + 0.01, within=5.0
    )  # keepalived names no service
    if event:
        fields = event.fields
        return f"{fields.get('check', 'its check')} {fields.get('result', '')}: {fields.get('text', '')}".rstrip(": ")
    drain = index.last(one.host, "drain", at=one.at + 0.01, within=5.0)
    return "at an operator's request" if drain else ""
