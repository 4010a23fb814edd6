# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of incident.json. Times are in seconds since 1970 by the controller's clock."""

from __future__ import annotations

from typing import TypedDict


class _Director(TypedDict):
    host: str
    asked: bool


class Director(_Director, total=False):
    """A director. If it could not be asked, it has `why` and none of the other keys."""

    why: str
    engine: str
    lines: int
    clock: dict[str, float]
    left_out: list[str]


class RowLabel(TypedDict):
    """The addresses of a row. assumed: they are those of the present file. label: the text for them on the page."""

    addresses: list[str]
    assumed: bool
    label: str


class Mastership(RowLabel):
    """A time in which a host was master. begin and end are None if they are outside the report."""

    router: str
    host: str
    begin: float | None
    end: float | None


class AnomalyRow(RowLabel):
    """holders.Anomaly."""

    router: str
    hosts: tuple[str, ...]
    begin: float
    end: float


class MissedAdverts(RowLabel):
    """A time in which the adverts of `sender` did not arrive at `host`."""

    router: str
    sender: str
    host: str
    begin: float
    end: float


class _CaptureRow(TypedDict):
    host: str
    path: str
    problem: str


class CaptureRow(_CaptureRow, total=False):
    """A capture file. With a problem it has no further keys. cut: it was not read to its end."""

    messages: int
    begin: float
    end: float
    cut: bool


class AdvertRow(TypedDict):
    """capture_events.AdvertRun."""

    host: str
    sender: str
    router: str
    priority: int
    begin: float
    end: float
    adverts: int


class Unserved(TypedDict):
    """A time in which a master reported that requests fail. begin and end are None if they are outside the report.
    ended: `served`, or why this master could tell no more: `no longer master` or `engine ended`."""

    target: str
    host: str
    begin: float | None
    end: float | None
    ended: str
    text: str


class Outage(TypedDict):
    """A time in which a director had a real server down. end: None if it lasted until the end. ended: how it ended.
    perhaps_removed: the time of a line of keepalived about a removal that may be that of this server."""

    service: str
    server: str
    host: str
    begin: float
    end: float | None
    ended: str
    perhaps_removed: float | None


class OutageSum(Outage):
    """All outages of a server on one director: the begin of the first, and the end of the last."""

    times: int
    seconds: float


class _EventRow(TypedDict):
    at: float
    host: str
    kind: str
    what: str
    cause: str


class EventRow(_EventRow, total=False):
    """An event. line: the log's own text, if it differs. count, until: of repeated events that share the row."""

    line: str
    difference: list[str]
    count: int
    until: float


class Report(TypedDict):
    """The whole report. left_out: the number of rows that each table lacks."""

    format: str
    version: int
    since: float
    until: float
    directors: list[Director]
    masters: list[Mastership]
    odd: list[AnomalyRow]
    missed: list[MissedAdverts]
    captures: list[CaptureRow]
    adverts: list[AdvertRow]
    unserved: list[Unserved]
    outages: list[Outage]
    servers: list[OutageSum]
    names: dict[str, str]
    """Those of servers and services, by their addresses."""
    events: list[EventRow]
    left_out: dict[str, int]
    summary: list[str]
