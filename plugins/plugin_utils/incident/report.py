# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the report of an incident from the results of the module incident_log_info on each director; pure.

All times are in seconds since 1970 by the controller's clock.
"""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple, TypedDict

from . import capture_events, causes, events, holders, kills, packets, reloads, rows
from .absences import find_absences
from .addresses import AddressHistory
from .clocks import Clock
from .event_index import EventIndex
from .outages import find_outages, find_unserved, sum_by_server
from .server_names import collect_names
from .summary import summary

if TYPE_CHECKING:
    from ...module_utils.incident.host_log import HostLog
    from .report_types import AdvertRow, AnomalyRow, CaptureRow, Director, Mastership, MissedAdverts, Report

FORMAT = "lvs.cluster incident report"
VERSION = 1
MIN_ANOMALY_TIME = 0.3
"""The shortest time in seconds without a master or with two masters that is reported. Planned takeovers overlap for
less."""
MAX_SPANS = 1000
"""The largest number of rows in each table, except that of the events."""


def unpack_log(log: str) -> HostLog:
    """The log from the module's result. Raises ValueError."""
    try:
        content: HostLog = json.loads(zlib.decompress(base64.b64decode(log, validate=True)))
    except zlib.error as error:
        raise ValueError(str(error)) from error
    return content


class CaptureFile(NamedTuple):
    """A capture of a host. ahead: the time in seconds by which its clock is ahead of the controller's. problem: why it
    cannot be read."""

    host: str
    path: str
    data: bytes
    ahead: float = 0.0
    problem: str = ""


class Answer(TypedDict):
    """The result of incident_log_info. log: for `unpack_log`. clock: the fields of a Clock."""

    log: str
    clock: dict[str, float]
    since: float
    until: float


def of_answers(logs: Mapping[str, Any], files: Sequence[CaptureFile] = ()) -> Report:
    """The report from the results of all directors, including failed ones. Raises ValueError if none has a log.

    files: the captures on the controller.
    """
    answers: dict[str, Answer] = {str(host): log for host, log in logs.items() if _has_log(log)}
    missing = {str(host): _describe_failure(log) for host, log in logs.items() if str(host) not in answers}
    if not answers:
        reasons = "".join(f"\n  {host}: {reason}" for host, reason in missing.items())
        raise ValueError(f"no director could be asked, so there is nothing to report:{reasons}")
    try:
        since = min(float(log["since"]) for log in answers.values())
        until = max(float(log["until"]) for log in answers.values())
        return report(answers, missing, since, until, files)
    except (ValueError, KeyError, TypeError) as error:
        message = f"logs: not what lvs.cluster.incident_log_info answers: {type(error).__name__}: {error}"
        raise ValueError(message) from error


def _has_log(result: object) -> bool:
    return isinstance(result, dict) and "log" in result


def _describe_failure(log: object) -> str:
    """The reason why a director has no log, in one line."""
    message = str(log.get("msg") or "") if isinstance(log, dict) else ""
    return " ".join(message.split()) or "it gave no answer"


def report(
    answers: Mapping[str, Answer],
    missing: Mapping[str, str],
    since: float,
    until: float,
    files: Sequence[CaptureFile] = (),
) -> Report:
    """The report. answers: the results of the directors with a log. missing: the reasons for the others. Raises
    ValueError."""
    logs = {host: unpack_log(answer["log"]) for host, answer in answers.items()}
    clocks = {host: Clock(**answer["clock"]) for host, answer in answers.items()}
    routers = holders.Routers({host: log["routers"] for host, log in logs.items()})
    whole = {host: _read_events(host, log, clocks[host]) for host, log in logs.items()}
    history = AddressHistory(whole, routers)
    read = {host: _within(log, since, until) for host, log in whole.items()}
    files = [*files, *(one for host, log in logs.items() for one in _on_host(host, log, clocks[host]))]
    names = capture_events.Names({host: log.get("addresses", ()) for host, log in logs.items()}, routers)
    captures, captured = _captures(files, since, until, names)
    index = EventIndex(read, clocks, history, tuple(missing), captures)
    doubt = MIN_ANOMALY_TIME + sum(each.uncertainty for each in clocks.values())
    table, less = rows.rows(index)
    spans = sorted((one for one in index.spans if one.within(since, until)), key=lambda one: one.begin or 0.0)
    anomalies = holders.find_anomalies([*spans, *find_absences(read, history)], since, until, doubt, index.known_since)
    unserved, outages, missed = find_unserved(index), find_outages(index), _list_missed_adverts(index)
    masters = _masters(spans, history, since, until)
    spells = [spell for one in captures for spell in one.advert_runs]
    document: Report = {
        "format": FORMAT,
        "version": VERSION,
        "since": round(since, 3),
        "until": round(until, 3),
        "directors": [
            *(_director(host, logs[host], read[host], clocks[host]) for host in sorted(logs)),
            *(_missing_director(host, reason) for host, reason in sorted(missing.items())),
        ],
        "masters": masters[:MAX_SPANS],
        "odd": [_anomaly(one, history) for one in anomalies[:MAX_SPANS]],
        "missed": missed[:MAX_SPANS],
        "captures": captured[:MAX_SPANS],
        "adverts": [_advert_run(spell) for spell in spells[:MAX_SPANS]],
        "unserved": unserved[:MAX_SPANS],
        "outages": outages[:MAX_SPANS],
        "servers": sum_by_server(outages, until)[:MAX_SPANS],
        "names": collect_names(index.events),
        "events": table,
        "left_out": {
            **less,
            "masters": max(0, len(masters) - MAX_SPANS),
            "missed": max(0, len(missed) - MAX_SPANS),
            "odd": max(0, len(anomalies) - MAX_SPANS),
            "unserved": max(0, len(unserved) - MAX_SPANS),
            "outages": max(0, len(outages) - MAX_SPANS),
            "adverts": max(0, len(spells) - MAX_SPANS),
            "captures": max(0, len(captured) - MAX_SPANS),
        },
        "summary": [],
    }
    document["summary"] = summary(document)
    return document


def _anomaly(one: holders.Anomaly, history: AddressHistory) -> AnomalyRow:
    addresses = history.describe(one.router, history.find_common(one.hosts, one.router, one.begin))
    return {"router": one.router, "hosts": one.hosts, "begin": one.begin, "end": one.end, **addresses}


def _advert_run(run: capture_events.AdvertRun) -> AdvertRow:
    return {
        "host": run.host,
        "sender": run.sender,
        "router": run.router,
        "priority": run.priority,
        "begin": run.begin,
        "end": run.end,
        "adverts": run.adverts,
    }


def _read_events(host: str, log: HostLog, clock_of: Clock) -> events.Log:
    """The events of one host, with those that only several lines together prove."""
    host_events, before = events.of_host(host, log, clock_of)
    states = [one for one in before if one.kind == "vrrp-state"]
    marked = reloads.merge_removals(kills.mark_kills(states, host_events))
    marked = reloads.mark_reverts(reloads.mark_routers(marked))
    return events.Log(marked if states else reloads.mark_installation(marked), before)


def _on_host(host: str, log: HostLog, clock_of: Clock) -> list[CaptureFile]:
    """The captures that a director had itself, by its own clock."""
    captures = log.get("captures", ())
    return [CaptureFile(host, one["path"], base64.b64decode(one["data"]), clock_of.offset) for one in captures]


def _captures(
    files: Iterable[CaptureFile], since: float, until: float, names: capture_events.Names
) -> tuple[list[capture_events.Capture], list[CaptureRow]]:
    """What the files prove, and a row for each file with something of this time, or with a problem."""
    derived, summaries = [], []
    for one in files:
        row: CaptureRow = {"host": one.host, "path": one.path, "problem": one.problem}
        if not one.problem:
            try:
                read = packets.read(one.data, since, until, one.ahead)
            except packets.CaptureError as error:
                row["problem"] = str(error)
            else:
                if not read.end:
                    continue
                derived.append(capture_events.capture(one.host, read, names))
                row["messages"], row["begin"] = len(read.packets), round(read.begin, 3)
                row["end"], row["cut"] = round(read.end, 3), read.cut
        summaries.append(row)
    return derived, summaries


def _within(log: events.Log, since: float, until: float) -> events.Log:
    """The part of the log in the requested time. More was read because clocks can be wrong. Earlier states are kept."""
    earlier = [*log.before, *(one for one in log.events if one.at < since)]
    states = [one for one in earlier if one.kind == "vrrp-state"]
    return events.Log([one for one in log.events if since <= one.at <= until], states)


def _director(host: str, log: HostLog, read: events.Log, clock_of: Clock) -> Director:
    engines = {one["by"].partition("_")[0].lower() for one in log["entries"]} & {"lvs-agent", "keepalived"}
    return {
        "host": host,
        "asked": True,
        "engine": " and ".join(sorted(engines)),
        "lines": len(read.events),
        "clock": clock_of._asdict(),
        "left_out": log["left_out"],
    }


def _missing_director(host: str, reason: str) -> Director:
    return {"host": host, "asked": False, "why": reason}


def _masters(spans: Iterable[holders.Span], history: AddressHistory, since: float, until: float) -> list[Mastership]:
    """A row for each time in which a host was master of the same addresses."""
    parts = [
        (part, addresses)
        for span in spans
        for part, addresses in history.split(span, since)
        if part.within(since, until)
    ]
    return [
        {
            "router": part.router,
            "host": part.host,
            "begin": part.begin,
            "end": None if part.end is None or part.end > until else part.end,
            **history.describe(part.router, addresses),
        }
        for part, addresses in sorted(parts, key=lambda each: each[0].begin or 0.0)
    ]


def _list_missed_adverts(index: EventIndex) -> list[MissedAdverts]:
    """The times in which the adverts of a master did not arrive at another director, as proved by its takeover."""
    rows: list[MissedAdverts] = []
    for one in index.events:
        if one.kind != "vrrp-state":
            continue
        change = holders.move(one, index.routers)
        missed = causes.find_unheard_master(change, one.fields.get("vrrp_instance", ""), index)
        if missed:
            addresses = index.addresses.find(missed[0], change.router, one.at)
            rows.append(
                {
                    "router": change.router,
                    **index.addresses.describe(change.router, addresses),
                    "sender": missed[0],
                    "host": one.host,
                    "begin": round(missed[1], 3),
                    "end": round(one.at, 3),
                }
            )
    return rows
