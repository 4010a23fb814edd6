# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the sentences that the page begins with, from the report's tables only; pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from .addresses import CHANGED
from .server_names import add_name
from .times import clock, format_duration

if TYPE_CHECKING:
    from .report_types import EventRow, Report, Unserved

_LIMITS = {
    "takeovers": 5,
    "lost masterships": 5,
    "kills": 10,
    "reverts": 10,
    "failures of an engine": 5,
    "changes of addresses": 5,
    "lost quorums": 5,
    "servers kept although all were down": 5,
    "failures of tracked checks": 5,
    "removals": 5,
    "revisions": 5,
    "drains": 5,
    "other commands": 5,
}
"""The largest number of lines about each topic, so that no topic displaces another."""
_LEADING = ("lost quorums", "servers kept although all were down")
"""The topics that tell of a whole service, and so come before the others."""
_MAX_UNSERVED = 10
_TOPICS = {
    "killed": "kills",
    **dict.fromkeys(("reload-refused", "child-died", "vrrp-addresses-taken", "table-refused"), "failures of an engine"),
    CHANGED: "changes of addresses",
    "quorum-down": "lost quorums",
    "server-fails-open": "servers kept although all were down",
    "tracked": "failures of tracked checks",
    **dict.fromkeys(("server-removed", "service-removed"), "removals"),
    "revision": "revisions",
    "drain": "drains",
    **dict.fromkeys(("weight-request", "mastership-request", "elected"), "other commands"),
}
_SHARED = {"removals": 900.0, "revisions": 900.0, "drains": 60.0, "other commands": 60.0}
"""The topics that each director logs, with the seconds in which one play or command reaches all of them."""
_NAMING_HOST = ("vrrp-state", "killed", "change")
"""The kinds of events whose text names the director."""


def summary(document: Report) -> list[str]:
    """What the page begins with: the same that its tables show, in sentences. Outages come first."""
    unserved = document["unserved"]
    lines = [_describe_unserved(row) for row in unserved[:_MAX_UNSERVED]]
    if more := len(unserved[_MAX_UNSERVED:]) + document["left_out"]["unserved"]:
        lines.append(f"requests were not served {more} more times")
    for odd in document["odd"][:10]:
        holders_text = f"{' and '.join(odd['hosts'])} were both master of" if odd["hosts"] else "nobody was master of"
        length = format_duration(odd["end"] - odd["begin"])
        lines.append(f"{holders_text} {odd['label']} for {length}, from {clock(odd['begin'])} to {clock(odd['end'])}")
    if len(document["odd"]) > 10:
        lines.append(f"that happened {len(document['odd']) + document['left_out']['odd'] - 10} more times")
    lines += _describe_events(document["events"], _LEADING)
    lines += [f"{row['host']} could not be asked: {row['why']}" for row in document["directors"] if not row["asked"]]
    for row in document["directors"]:
        if row["asked"] and abs(row["clock"]["offset"]) >= 1:
            way = "ahead of" if row["clock"]["offset"] > 0 else "behind"
            length = format_duration(abs(row["clock"]["offset"]))
            lines.append(f"{row['host']}'s clock is {length} {way} this controller's; the times here are corrected")
    lines += _describe_events(document["events"], [topic for topic in _LIMITS if topic not in _LEADING])
    servers = sorted({add_name(row["server"], document["names"]) for row in document["outages"]})
    if servers:
        server_list = ", ".join(servers[:5]) + (f" and {len(servers) - 5} more" if len(servers) > 5 else "")
        lines.append(f"real servers that were down: {server_list}")
    if not lines and document["events"]:
        lines.append("the logs show no outage and no failover in this time; the table has the other events")
    lines = lines or ["nothing happened to an address or a server in this time, as far as the logs show"]
    hosts = sorted({row["host"] for row in document["masters"] if row["assumed"]})
    if hosts:
        lines.append(
            f"the VIPs of that time are not in the log of {' and '.join(hosts)}, and the file may have"
            ' changed since: "now" marks those of the present file'
        )
    return lines


def _describe_unserved(period: Unserved) -> str:
    """Say when a VIP was not served. The times are those of the master's reports, which wait until a failure lasts."""
    begin, end = period["begin"], period["end"]
    start = "before this time" if begin is None else f"at {clock(begin)}"
    if end is None:
        ending = "its log shows no recovery"
    elif period["ended"] == "served":
        ending = f"it was served again at {clock(end)}" + (f", {format_duration(end - begin)} later" if begin else "")
    else:
        event = "it stopped being master" if period["ended"] == "no longer master" else "its engine had ended"
        ending = f"its log shows no recovery until {clock(end)}, when {event}"
    detail = f": {period['text']}" if period["text"] else ""
    return f"{period['target']} was not served, as {period['host']} reported {start}{detail}; {ending}"


def _describe_events(rows: Sequence[EventRow], topics: Sequence[str]) -> list[str]:
    """The first rows of each of these topics in the order of time, then the number of the others."""
    by_topic: dict[str, list[EventRow]] = {topic: [] for topic in _LIMITS}
    for row in rows:
        topic = _find_topic(row)
        if topic:
            by_topic[topic].append(row)
    by_topic.update({topic: _join_directors(by_topic[topic], seconds) for topic, seconds in _SHARED.items()})
    if by_topic["takeovers"]:  # a step back to BACKUP is the other half of a takeover
        by_topic["lost masterships"] = [row for row in by_topic["lost masterships"] if "in BACKUP" not in row["what"]]
    shown = [row for topic in topics for row in by_topic[topic][: _LIMITS[topic]]]
    lines = [_describe_row(row) for row in sorted(shown, key=lambda row: row["at"])]
    for topic in topics:
        hidden = by_topic[topic][_LIMITS[topic] :]
        if hidden:
            last = hidden[-1]
            lines.append(f"{topic}: {len(hidden)} more in the table, the last on {last['host']} at {clock(last['at'])}")
    return lines


def _join_directors(rows: Sequence[EventRow], seconds: float) -> list[EventRow]:
    """Merge the rows with the same text that different directors have logged within `seconds`, and name all hosts."""
    groups: list[list[EventRow]] = []
    latest_groups: dict[str, list[EventRow]] = {}
    for row in rows:
        group = latest_groups.get(row["what"], [])
        is_recent = bool(group) and row["at"] - group[0]["at"] <= seconds
        if is_recent and all(member["host"] != row["host"] for member in group):
            group.append(row)
        else:
            latest_groups[row["what"]] = [row]
            groups.append(latest_groups[row["what"]])
    return [{**group[0], "host": ", ".join(sorted(row["host"] for row in group))} for group in groups]


def _find_topic(row: EventRow) -> str:
    """Return the key of _LIMITS under which the summary shows a row, or '' if it does not."""
    if row["kind"] == "vrrp-state":
        if "became master" in row["what"]:
            return "takeovers"
        return "lost masterships" if "no longer master" in row["what"] else ""
    if row["kind"] == "change":
        return "reverts" if row["what"].endswith(" was reverted") else ""
    return _TOPICS.get(row["kind"], "")


def _describe_row(row: EventRow) -> str:
    when = f"{', first' if 'count' in row else ''} at {clock(row['at'])}"
    if row["kind"] in ("reload-refused", "child-died"):
        return f"{row['host']}{when}: {row['cause'] or row['what']}"
    host = "" if row["kind"] in _NAMING_HOST else f"{row['host']}: "
    return f"{host}{row['what']}{when}{': ' if row['cause'] else ''}{row['cause']}"
