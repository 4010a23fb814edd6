# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of what one host observes of its segment. The view travels as JSON, so its keys are an interface."""

from __future__ import annotations

from typing import TypedDict


class SightingRow(TypedDict):
    """The frames of one kind in which a MAC address used an address. span: seconds from the first to the last."""

    address: str
    mac: str
    how: str
    count: int
    span: float


class Sender(TypedDict):
    """The adverts of one sender."""

    vrid: int
    version: int
    source: str
    mac: str
    priority: int
    interval: float
    addresses: list[str]
    count: int


class AdvertRow(Sender):
    """The adverts of one sender on the interface. sent: whether this host is the sender."""

    sent: bool


class ReceivedRow(TypedDict):
    """The adverts of one sender that passed this host's firewall."""

    vrid: int
    source: str
    count: int


class View(TypedDict):
    """The result of observe.observe, which describes the keys. asked: the number of requests sent."""

    interface: str
    mac: str
    seconds: float
    asked: int
    addresses: list[list[str]]
    routed: list[str]
    announced: list[str]
    sightings: list[SightingRow]
    proxies: list[str]
    adverts: list[AdvertRow]
    heard: list[ReceivedRow]
    sysctl: dict[str, int]
    route: dict[str, str] | None
