# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of the status, shared by the processes that write it and the screen that reads it.

They are typed dictionaries, because the status travels as JSON and its keys are an interface. Times are in seconds.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TypedDict


class Config(TypedDict):
    """The file that is served."""

    file: str
    sha256: str
    revision: str
    loaded_at: float
    warnings: int
    reloads: dict[str, int]
    last_refusal: list[str]


class Instance(TypedDict):
    """A virtual router. `since` counts from the epoch."""

    state: str
    wants_master: bool
    since: float
    since_seconds: float
    reason: str
    interface: str
    virtual_router_id: int
    version: int
    priority: int
    effective_priority: int
    advert_int: float
    virtual_ipaddress: list[str]
    virtual_ipaddress_excluded: list[str]
    source: str
    unicast_peer: list[str]
    master: str
    master_priority: int
    faults: list[str]
    heard_from: str
    master_reason: str
    protocol_error: str
    counters: dict[str, int]
    discards: dict[str, int]
    tracked: list[dict[str, object]]


class Group(TypedDict):
    """A sync group."""

    state: str
    members: list[str]


class Request(TypedDict):
    """An operator's takeover or standby."""

    asked: str
    seconds_left: float


class Vrrp(TypedDict):
    """The part of the VRRP process."""

    instances: dict[str, Instance]
    groups: dict[str, Group]
    mastership: dict[str, Request]
    returning: Mapping[str, Mapping[str, float]]
    tracking: Mapping[str, Mapping[str, object]]
    notify_fifo: object
    lateness_seconds: float
    stalls: int
    packets_for_others: int
    reloads: int


class Own(TypedDict):
    """The part of the parent."""

    version: str
    program: str
    pid: int
    config: Config
    processes: dict[str, dict[str, float | None]]
    watchers: Mapping[str, Mapping[str, str]]


class Status(Own, total=False):
    """The whole status. A child's part is missing if the file does not need it, and None if it did not answer."""

    problems: list[dict[str, str]]
    vrrp: Vrrp | None
    checker: Mapping[str, Any] | None
    peers: Mapping[str, Any] | None
    segment: Mapping[str, Any] | None
