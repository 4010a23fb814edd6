# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the reason why a virtual router or a real server changed its state, as far as the logs prove it; pure.

The reason is '' if the logs prove nothing.
"""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, NamedTuple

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
_INVOLUNTARY = ("advert with", "sync group", "held up too long")
"""How the reason begins if a master became BACKUP without having offered its addresses."""


class _Takeover(NamedTuple):
    """Why a backup's timer ran out. unheard: the master whose adverts did not arrive, if the logs prove that."""

    reason: str
    unheard: str = ""


def of_state(move: holders.Move, instance: str, index: EventIndex) -> str:
    """The reason why a virtual router changed its state."""
    if move.after == "MASTER" and move.reason in ("down timer expired", ""):
        return _explain_takeover(move, instance, index).reason
    if move.before == "MASTER" and move.reason.startswith("advert with"):
        return _after_advert(move, index)
    if move.reason in _PLAIN:
        return _PLAIN[move.reason]
    if move.after == "FAULT":
        return _fault(move, index)
    return move.reason


def _fault(move: holders.Move, index: EventIndex) -> str:
    """Return the reason of a FAULT, with the script's result or the kernel's line about the interface."""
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
    """Explain why a master stepped down for an advert, and name its sender if the logs prove who that was."""
    rank = move.reason.partition("advert with ")[2]
    doubt = index.doubt(move.host)
    others = index.masters(move.router, move.at, but=move.host)
    # A new master sends its advert before it writes its log.
    others = others or index.masters(move.router, move.at, but=move.host, around=doubt)
    if len(others) == 1:
        return f"{move.host} heard {others[0]}, which has {rank}, and stepped down"
    unknown = f"; {' and '.join(index.missing)} could not be asked" if index.missing and not others else ""
    return f"{move.host} heard another master with {rank}, and stepped down{unknown}"


def _explain_takeover(move: holders.Move, instance: str, index: EventIndex) -> _Takeover:
    """Explain a takeover by a backup's timer. That also runs out after an offer, and after adverts that rank lower."""
    member = index.routers.member(move.host, instance)
    silent_since = move.at - (member.down_interval or 0.0)
    cause = (
        _after_offer(move, index)
        or _after_resignation(move, member.down_interval or 0.0, index)
        or _after_host_failure(move, silent_since, index)
    )
    if cause:
        return _Takeover(cause)
    others = index.masters(move.router, silent_since, but=move.host)
    if not others:
        if index.missing:
            return _Takeover(f"{move.host} heard no master; {' and '.join(index.missing)} could not be asked")
        proved = silent_since >= index.known_since.get(move.router, math.inf)
        return _Takeover("nobody was master" if proved else f"{move.host} heard no master")
    other = others[0]
    other_member = index.routers.of(move.router).get(other)
    other_instance = other_member.instance if other_member else instance
    request = index.last(other, "mastership-request", other_instance, at=move.at, within=REQUEST_WINDOW)
    if request and request.fields["what"] == "standby":
        return _Takeover(f"{other} was asked to stand by")
    priority, other_priority = (
        _find_priority(move.host, member, move.at, index),
        _find_priority(other, other_member, move.at, index),
    )
    if member.preempt and priority is not None and other_priority is not None and priority > other_priority:
        return _Takeover(f"it ranks higher than {other}, which was master")
    takeover = _explain_silence(other, move, member, index)
    return takeover._replace(
        reason=takeover.reason + _describe_reloads((other, move.host), silent_since, move.at, index)
    )


def find_unheard_master(move: holders.Move, instance: str, index: EventIndex) -> tuple[str, float] | None:
    """The master whose adverts did not arrive, and since when. None unless the takeover proves that."""
    down_interval = index.routers.member(move.host, instance).down_interval
    if move.after != "MASTER" or move.reason != "down timer expired" or down_interval is None:
        return None
    unheard = _explain_takeover(move, instance, index).unheard
    return (unheard, move.at - down_interval) if unheard in index.masters(move.router, move.at) else None


def _explain_silence(other: str, move: holders.Move, member: holders.Member, index: EventIndex) -> _Takeover:
    """The reason why the adverts of another master were not received."""
    refused = index.last(move.host, "advert-refused", member.instance, at=move.at, within=60.0)
    if refused:
        return _Takeover(f"{move.host} refused {other}'s adverts: {refused.fields['reason']}")
    late = _blocked_timer(other, move, index)
    if late:
        return _Takeover(f"{other} sent no adverts in time: its timer fired {late.fields['seconds']} s late")
    if member.down_interval is None or member.priority is None:  # its file has no such router now
        return _Takeover(f"it heard no adverts of {other}, which was master, or ranks higher")
    since = clock(move.at - member.down_interval)
    evidence = _explain_captures(other, move, member.down_interval, index)
    died = index.last(other, "child-died", at=move.at, within=member.down_interval + 1.0)
    if died:
        return _Takeover(f"{other} sent no adverts from {since} on: {died.text}")
    reason = (
        f"{other}'s adverts stopped reaching {move.host} at {since}, though {other} was still master;"
        f" {format_duration(member.down_interval)} later {move.host} took over{evidence}"
    )
    return _Takeover(reason, unheard=other)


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


def _after_offer(move: holders.Move, index: EventIndex) -> str:
    """Explain a takeover by the old master's offer of its VIPs, or return ''.

    That host stays master until it hears its successor, so it logs its reason after the takeover.
    """
    for span in index.ended(move.router, move.at - index.doubt(*index.clocks), move.at + CAUSE_WINDOW, but=move.host):
        for last_move in _list_last_moves(span, index):
            if last_move.after != "BACKUP" or not last_move.reason or last_move.reason.startswith(_INVOLUNTARY):
                continue
            if last_move.reason == "standby":
                return f"{span.host} was asked to stand by"
            return f"{span.host} gave way: {_PLAIN.get(last_move.reason, last_move.reason)}"
    return ""


def _list_last_moves(span: holders.Span, index: EventIndex) -> list[holders.Move]:
    """The changes of state with which a mastership has ended."""
    end = span.end or 0.0
    moves = (
        holders.move(event, index.routers) for event in index.between(span.host, "vrrp-state", end - 0.001, end + 0.001)
    )
    return [change for change in moves if change.router == span.router]


def _after_resignation(move: holders.Move, down_interval: float, index: EventIndex) -> str:
    """Explain a takeover by the old master's FAULT, stop or kill, or return ''.

    A master that resigns sends an advert with priority 0. If the takeover is late, that advert was lost.
    """
    slack = index.doubt(move.host)
    earliest = move.at - max(RESIGNATION_WINDOW, down_interval) - slack
    for span in index.ended(move.router, earliest, move.at + slack, but=move.host):
        end = span.end or 0.0
        for last_move in _list_last_moves(span, index):
            if last_move.after not in ("FAULT", "INIT"):
                continue
            if last_move.reason.startswith(KILLED):
                return f"{span.host} stopped being master at {clock(end)}: {last_move.reason}"
            reason = _PLAIN.get(last_move.reason, last_move.reason) or last_move.after
            is_prompt = move.at - end <= RESIGNATION_WINDOW + slack
            sent_no_advert = last_move.reason.startswith(ENDED)
            if is_prompt or sent_no_advert:
                return f"{span.host} stepped down at {clock(end)}: {reason}"
            return f"{span.host} stepped down at {clock(end)}, and its last advert did not reach {move.host}: {reason}"
    return ""


def _after_host_failure(move: holders.Move, since: float, index: EventIndex) -> str:
    """Explain a takeover by the end of the old master's host, or return ''. Its journal may lack the last minute."""
    for span in index.ended(move.router, move.at - 60.0, move.at + index.doubt(move.host, move.host), but=move.host):
        start = index.crashed.get(span)
        if start is not None and start.at > since:
            end = start.fields["last"]
            ending = "was shut down" if start.fields["stopped"] else "went down without a shutdown (power, or a crash)"
            return f"{span.host} {ending}: its journal ends at {clock(end)}, and it started again at {clock(start.at)}"
    return ""


def _find_priority(host: str, member: holders.Member | None, at: float, index: EventIndex) -> int | None:
    """The priority of a host at that time: the last one in the log of its engine's run, else that of its file."""
    if member is None:
        return None
    change = index.last(host, "vrrp-priority", member.instance, at=at, within=math.inf)
    if change is None:
        return member.priority
    later_states = index.between(host, "vrrp-state", change.at + CAUSE_WINDOW, at)
    has_restarted = any(event.fields.get("from") == "INIT" for event in later_states)
    return member.priority if has_restarted else int(change.fields["to"])


def _blocked_timer(host: str, move: holders.Move, index: EventIndex) -> Event | None:
    """Return the line in which a master says, when it continues, that it was blocked at the time of a move."""
    member = index.routers.of(move.router).get(host)
    event = index.last(host, "timer-late", member.instance, at=move.at + 60.0, within=62.0) if member else None
    if event is None:
        return None
    blocked_since = event.at - float(event.fields["seconds"])
    return event if blocked_since <= move.at <= event.at + index.doubt(host, move.host) else None


def of_server(change: Event, index: EventIndex) -> str:
    """The reason why a real server went down or came back."""
    service, server = change.fields.get("virtual_server", ""), change.fields.get("real_server", "")
    event = index.last(change.host, "check", service, server, at=change.at + 0.01, within=5.0)
    event = event or index.last(
        change.host, "check", "", server, at=change.at + 0.01, within=5.0
    )  # keepalived names no service
    if event:
        fields = event.fields
        return f"{fields.get('check', 'its check')} {fields.get('result', '')}: {fields.get('text', '')}".rstrip(": ")
    drain = index.last(change.host, "drain", at=change.at + 0.01, within=5.0)
    return "at an operator's request" if drain else ""
