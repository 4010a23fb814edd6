# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the table of events with their causes. Events that are repeated many times share one row; pure."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.explain import explain

from . import causes, holders
from .addresses import CHANGED, Addresses, parse_addresses
from .events import REVERTED, WARNING, Event
from .server_names import name_field
from .times import clock, format_duration

if TYPE_CHECKING:
    from .event_index import EventIndex
    from .report_types import EventRow

MAX_ROWS = 2000
"""The largest number of rows on a page. The page shows how many were left out."""
MAX_TEXT_LENGTH = 400
"""The largest number of characters of a text in a row."""
_SERVER = ("server-up", "server-down")
_QUORUM = ("quorum-up", "quorum-down")
_RANKS: tuple[tuple[str, ...], ...] = (
    (
        *("vrrp-state", "start", "clock", "change", "reloaded", "reload-refused", "child-died", "bug", "stopped"),
        *("killed", "released", "revision", CHANGED, "not-served", "served-again"),
    ),
    (
        *_SERVER,
        *("server-removed", "service-removed"),
        *(*_QUORUM, "server-held", "server-free", "sorry-server", "backup-pool", "drain"),
        *("weight-request", "mastership-request", "server-fails-open", "tracked", "elected"),
        *("mastership-request-over", "mastership-request-ended", "segment-finding", "vrrp-addresses-taken"),
        *("advert-refused", "timer-late", "table-repaired", "table-refused"),
    ),
    ("kernel", "unit", "vrrp-priority", "segment-over", "captured"),
)
"""The kinds of events by importance. The checks of servers have no rows, because they are shown as causes."""
_RANK = {kind: rank for rank, kinds in enumerate(_RANKS) for kind in kinds}
_REPEATED = (40, 4, 3, 1)
"""By rank, the number of events about one subject above which they share one row."""
_FINDING = re.compile(r"(?:error|warning)\[([a-z0-9-]+)\]: ")
"""The agent's findings about a file contain a code, which `lvs-agent explain` describes."""
_PASSING = ("is up", "exit status 0")
"""How the results of tracked checks and scripts begin that need no row."""
_ROUTINE = ("check", "check-failed-once", "script", "vrrp-group", "server-weight", "child-started")


def rows(index: EventIndex) -> tuple[list[EventRow], dict[str, int]]:
    """The rows in order, and the number of events without a row as {"routine": ..., "less important": ...}."""
    subjects: dict[tuple[str, ...], list[Event]] = {}
    routine = 0
    for one in index.events:
        rank = None if _is_reported(one, index) else _rank(one)
        if rank is None:
            routine += 1
            continue
        subjects.setdefault((str(rank), one.host, *_subject(one)), []).append(one)
    selected: list[tuple[int, float, Event, list[Event]]] = []
    for (rank_text, *_subject_of), group in subjects.items():
        rank = int(rank_text)
        first = next((position for position, one in enumerate(group) if _is_counted(one)), 0)
        for part in (group[:first], group[first:]):  # a shared row has the time of the first event that it counts
            if len(part) > _REPEATED[rank]:
                selected.append((rank, part[0].at, part[0], part[1:]))
            else:
                selected += [(rank, one.at, one, []) for one in part]
    selected.sort(key=lambda each: each[:2])
    visible, rest = selected[:MAX_ROWS], selected[MAX_ROWS:]
    result = [_row(one, more, index) for _rank_of, _at, one, more in sorted(visible, key=lambda each: each[1])]
    return result, {"routine": routine, "less important": sum(1 + len(more) for *_ignored, more in rest)}


def _is_counted(one: Event) -> bool:
    """Whether a shared row says how often this happened."""
    return one.kind in ("server-down", "quorum-down") or (one.kind == "vrrp-state" and one.fields.get("to") == "MASTER")


def _is_reported(one: Event, index: EventIndex) -> bool:
    """Whether this is the mistake for which a file was refused. The row of the refusal has it."""
    refused = (
        index.last(one.host, "reload-refused", at=one.at, within=causes.CAUSE_WINDOW) if one.kind == "line" else None
    )
    return refused is not None and _mistake(refused, index) is one


def _mistake(refused: Event, index: EventIndex) -> Event | None:
    """The first mistake that is named after a refusal."""
    lines = index.between(refused.host, "line", refused.at, refused.at + causes.CAUSE_WINDOW)
    return next((one for one in lines if "error[" in one.text), None)


def _rank(one: Event) -> int | None:
    if one.kind == "tracked" and one.fields.get("what", "").startswith(_PASSING):
        return None
    if one.kind in _RANK:
        return _RANK[one.kind]
    return 3 if one.level <= WARNING and one.kind not in _ROUTINE else None


def _subject(one: Event) -> tuple[str, ...]:
    """The subject of an event. Events with the same subject count as repetitions."""
    fields = one.fields
    if one.kind in _SERVER:
        return "server", fields.get("virtual_server", ""), fields.get("real_server", "")
    if one.kind in _QUORUM:
        return "quorum", fields.get("virtual_server", "")
    if one.kind == "vrrp-state":
        return one.kind, fields.get("vrrp_instance", "")
    if one.kind in ("not-served", "tracked"):
        return one.kind, fields.get("target", ""), fields.get("name", "")
    if one.kind in ("start", "clock", "change", "killed", CHANGED):
        return one.kind, str(one.at)
    if one.kind in ("advert-refused", "timer-late"):
        return one.kind, fields.get("vrrp_instance", "")
    return one.kind, one.text


def _row(one: Event, more: list[Event], index: EventIndex) -> EventRow:
    text, cause = _description(one, index)
    times = sum(_is_counted(each) for each in (one, *more))
    if times > 1 and one.kind in _SERVER:
        text = f"{name_field(one, 'real_server')} of {name_field(one, 'virtual_server')} went down {times} times"
    elif times > 1 and one.kind in _QUORUM:
        text = f"{name_field(one, 'virtual_server')} lost its quorum {times} times"
    elif times > 1:
        text = f"{text} {times} times"
    row: EventRow = {
        "at": round(one.at, 3),
        "host": one.host,
        "kind": one.kind,
        "what": _shorten_text(text),
        "cause": _shorten_text(cause),
    }
    if one.text and one.text != text:
        row["line"] = _shorten_text(one.text)
    if one.kind == "change":
        row["difference"] = list(one.fields["difference"])
    if more:
        row["count"], row["until"] = len(more) + 1, round(more[-1].at, 3)
    return row


def _shorten_text(text: str) -> str:
    return text if len(text) <= MAX_TEXT_LENGTH else text[: MAX_TEXT_LENGTH - 1] + "…"


def _description(one: Event, index: EventIndex) -> tuple[str, str]:
    """(the event, its cause) as texts."""
    if one.kind == "vrrp-state":
        return _state(one, index)
    fields = one.fields
    if one.kind in _SERVER:
        word = "is up" if one.kind == "server-up" else "is down"
        return f"{name_field(one, 'real_server')} of {name_field(one, 'virtual_server')} {word}", causes.of_server(
            one, index
        )
    if one.kind in ("server-removed", "service-removed", CHANGED):
        return _describe_reload(one)
    if one.kind == "killed":
        process = fields["engine"] if fields["whole"] else f"the parent process of {fields['engine']}"
        return f"{process} on {one.host} was killed ({fields['signal']})", fields["why"]
    if one.kind == "released":
        return f"{one.host} released the addresses of its killed engine", ""
    if one.kind == "start":
        if fields["last"] is None:
            return f"{one.host} started", ""
        manner = (
            "after a shutdown" if fields["stopped"] else "without a shutdown before: its power was cut, or it crashed"
        )
        return f"{one.host} started", f"{manner}; its journal ends {format_duration(one.at - fields['last'])} before"
    if one.kind == "clock":
        way = "forward" if fields["seconds"] > 0 else "back"
        return (
            f"{one.host}'s clock was set {way} by {format_duration(abs(fields['seconds']))}",
            f"at some time since {clock(fields['since'])}",
        )
    if one.kind == "change":
        outcome = "reverted" if fields["what"] == REVERTED else fields["what"]
        return f"the configuration of {one.host} was {outcome}", "; ".join(fields["reasons"])
    if one.kind == "reload-refused":
        mistake = _mistake(one, index)
        return one.text.rstrip(":"), mistake.text.splitlines()[0] if mistake else ""
    if one.kind == "child-died" and "why" in fields:
        return one.text, fields["why"]
    finding = _FINDING.search(one.text)
    explanation = explain(finding[1]) if finding else None
    return one.text, explanation.text if explanation else ""


def _describe_reload(one: Event) -> tuple[str, str]:
    """(the event, its cause) for what a reload removed or replaced."""
    fields = one.fields
    if one.kind == CHANGED:
        after, before = (parse_addresses(fields.get(name, "")) for name in ("virtual_addresses", "earlier_addresses"))
        if after is None or before is None:
            return f"{fields.get('vrrp_instance')} got other addresses", ""
        lost = Addresses(tuple(each for each in before if each not in after))
        new = Addresses(tuple(each for each in after if each not in before))
        changes = [f"{verb} {each}" for verb, each in (("lost", lost), ("got", new)) if each.addresses]
        return f"{fields.get('vrrp_instance')} {' and '.join(changes)}", "its file was changed"
    service = name_field(one, "virtual_server") or "a virtual server"
    server = name_field(one, "real_server")
    return (
        f"{server} was removed from {service}" if server else f"{service} was removed",
        "the new file does not have it",
    )


def _state(one: Event, index: EventIndex) -> tuple[str, str]:
    change = holders.move(one, index.routers)
    instance = one.fields.get("vrrp_instance", "")
    addresses = index.addresses.find(one.host, change.router, one.at)
    router_text = f"{instance} ({addresses})" if addresses.addresses else instance
    if change.after == "MASTER":
        text = f"{one.host} became master of {router_text}"
    elif change.before == "MASTER":
        text = f"{one.host} is no longer master of {router_text}: it is in {change.after}"
    else:
        text = f"{one.host} is in {change.after} for {router_text}"
    return text, causes.of_state(change, instance, index)
