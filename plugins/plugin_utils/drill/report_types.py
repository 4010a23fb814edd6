# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of a drill's report.json. Times are in seconds, relative to the fault."""

from __future__ import annotations

from typing import TypedDict


class ScenarioRow(TypedDict):
    """report.Scenario."""

    name: str
    title: str
    kind: str
    target: str
    engine: str


class LimitsRow(TypedDict):
    """report.Limits."""

    max_blackout: float | None
    max_lost: int | None


class Probe(TypedDict):
    """What the probe asked, and how exact it was. ended: the reason of its end."""

    host: str
    address: str | None
    port: int | None
    protocol: str | None
    resolution: float
    stall: float
    skipped: int
    drops: int
    ended: str


class Measurements(TypedDict):
    """The measured values of a drill, which report.MEANINGS explains."""

    blackout: float
    blackout_begin: float
    blackout_end: float
    blackout_open: bool
    return_blackout: float
    detection: float | None
    vip_move: float | None
    first_answer: float | None
    requests: int
    lost: int
    held: int
    kept: int
    broken: int
    silent: int
    held_pause: float | None
    datagrams: int
    datagrams_lost: int


class Theory(TypedDict):
    """The longest interruption that the protocol allows, None if it sets no bound."""

    kind: str
    seconds: float | None
    formula: str


class Moment(TypedDict):
    """A mark of a host, or a measured time, which has no host."""

    at: float
    label: str
    host: str


class Holder(TypedDict):
    """A period in which one MAC address answered for an address."""

    host: str
    begin: float
    end: float
    count: int
    address: str
    mac: str


class SpeakerRow(TypedDict):
    """A sender of adverts, with the times of its first and last one."""

    host: str
    source: str
    mac: str
    vrid: int
    version: int
    interval: float
    adverts: int
    first: float
    last: float


class Overlap(TypedDict):
    """A period in which two hosts answered for the virtual address."""

    begin: float
    end: float
    hosts: list[str]


class Report(TypedDict):
    """The whole report. servers, errors: the number of new connections by answering server and by error."""

    format: str
    version: int
    scenario: ScenarioRow
    started: str
    duration: float
    probe: Probe
    measured: Measurements
    theory: Theory
    limits: LimitsRow
    moments: list[Moment]
    holders: list[Holder]
    speakers: list[SpeakerRow]
    servers: dict[str, int]
    errors: dict[str, int]
    both_held: list[Overlap]
    verdict: str
    reasons: list[str]
