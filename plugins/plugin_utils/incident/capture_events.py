# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes events of the messages in capture files: one for each change, not one for each message; pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, NamedTuple

from .events import Event
from .packets import Advert, Holder, Session, Sync
from .times import clock

if TYPE_CHECKING:
    from .holders import Routers
    from .packets import Packet, Read

KIND = "captured"
MISSING = 3.0
"""The number of intervals without an advert after which a backup takes over."""
_VIRTUAL = ("00:00:5e:00:01:", "00:00:5e:00:02:")


class AdvertRun(NamedTuple):
    """Adverts of one sender with the same priority and without a pause, in the capture of one host."""

    host: str
    sender: str
    router: str
    priority: int
    begin: float
    end: float
    adverts: int


class Capture(NamedTuple):
    """What the capture of one host proves between its first and its last frame."""

    host: str
    begin: float
    end: float
    advert_runs: list[AdvertRun]
    events: list[Event]


class Names:
    """The directors' names for the addresses in captures."""

    def __init__(self, addresses: Mapping[str, Iterable[str]], routers: Routers) -> None:
        self._routers = routers
        self._names = {
            address: host for host, own in addresses.items() for address in own if not routers.having((address,))
        }

    def learn(self, packets: Iterable[Packet]) -> None:
        """Take the MAC addresses of known senders, and then the other IP addresses of known MAC addresses."""
        pairs = {(one.source, one.mac) for one in packets if isinstance(one, Advert)}
        pairs |= {
            (one.address, one.mac) for one in packets if isinstance(one, Holder) and not self.virtual(one.address)
        }
        for known_index, other in ((0, 1), (1, 0)):
            for pair in sorted(pairs):
                if pair[known_index] in self._names and not pair[1].startswith(_VIRTUAL):
                    self._names.setdefault(pair[other], self._names[pair[known_index]])

    def __call__(self, address: str) -> str:
        """The director's name, or the address."""
        return self._names.get(address, address)

    def router(self, one: Advert) -> str:
        """The name of the virtual router that sends an advert."""
        return self._routers.having(one.addresses) or f"VRID {one.vrid}"

    def virtual(self, address: str) -> bool:
        """Whether this is a virtual address of the directors."""
        return bool(self._routers.having((address,)))


def capture(host: str, read: Read, names: Names) -> Capture:
    """The events in one host's capture."""
    names.learn(read.packets)
    advert_runs, events = _adverts(host, read, names)
    events += _holders(host, [one for one in read.packets if isinstance(one, Holder)], names)
    events += _syncs(host, [one for one in read.packets if isinstance(one, Sync)], names)
    events += _sessions(host, [one for one in read.packets if isinstance(one, Session)], names)
    return Capture(host, read.begin, read.end, advert_runs, sorted(events, key=lambda one: one.at))


def _event(host: str, at: float, text: str) -> Event:
    return Event(at, host, KIND, text, {})


def _adverts(host: str, read: Read, names: Names) -> tuple[list[AdvertRun], list[Event]]:
    by_sender: dict[tuple[str, int, int], list[Advert]] = {}
    for one in read.packets:
        if isinstance(one, Advert):
            by_sender.setdefault((one.source, one.version, one.vrid), []).append(one)
    advert_runs, events = [], []
    for adverts in by_sender.values():
        start, before = 0, None
        for number, one in enumerate(adverts):
            after = adverts[number + 1] if number + 1 < len(adverts) else None
            pause = (after.at if after else read.end) - one.at > MISSING * one.interval
            if after and not pause and after.priority == one.priority:
                continue
            first, count = adverts[start], number + 1 - start
            sender, router = names(one.source), names.router(one)
            advert_runs.append(AdvertRun(host, sender, router, one.priority, first.at, one.at, count))
            events.append(_event(host, first.at, _describe_start(sender, router, first, before)))
            if pause and one.priority:
                text = f"no more adverts of {sender} for {router}: the last one was sent at {clock(one.at)}"
                events.append(_event(host, one.at + one.interval, text))
            start, before = number + 1, None if pause else one
    return advert_runs, events


def _describe_start(sender: str, router: str, one: Advert, before: Advert | None) -> str:
    if not one.priority:
        return f"{sender} gives {router} up: an advert with priority 0"
    if before is not None and before.priority:
        return f"{sender}'s adverts for {router} have priority {one.priority}, before {before.priority}"
    authentication = f", {one.authentication}" if one.authentication else ""
    about = f"VRRP version {one.version}, VRID {one.vrid}, priority {one.priority}, every {one.interval:g} s"
    return f"adverts of {sender} for {router}: {about}{authentication}"


def _holders(host: str, holders: list[Holder], names: Names) -> list[Event]:
    """The changes of the MAC address that each virtual address has."""
    held: dict[str, str] = {}
    events = []
    for one in holders:
        if names.virtual(one.address) and held.get(one.address) != one.mac:
            held[one.address] = one.mac
            name = names(one.mac)
            holder = one.mac if name == one.mac else f"{name} ({one.mac})"
            events.append(_event(host, one.at, f"{one.address} is at {holder}"))
    return events


def _syncs(host: str, syncs: list[Sync], names: Names) -> list[Event]:
    """One event for each master daemon."""
    by_sender: dict[tuple[str, int], list[Sync]] = {}
    for one in syncs:
        by_sender.setdefault((one.source, one.syncid), []).append(one)
    return [
        _event(
            host,
            sent[0].at,
            f"{names(source)} sends its connections with sync id {syncid}: {sum(one.connections for one in sent)} in"
            f" {len(sent)} messages until {clock(sent[-1].at)}",
        )
        for (source, syncid), sent in by_sender.items()
    ]


def _sessions(host: str, sessions: list[Session], names: Names) -> list[Event]:
    """The changes of each BFD session."""
    states: dict[tuple[str, str], str] = {}
    events = []
    for one in sessions:
        if states.get((one.source, one.destination)) != one.state:
            states[one.source, one.destination] = one.state
            reason = f": {one.reason}" if one.reason and one.state != "Up" else ""
            text = f"BFD from {names(one.source)} to {names(one.destination)} is {one.state}{reason}"
            events.append(_event(host, one.at, text))
    return events
