# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The format of the probe's log, which has one JSON object in each line. No files, no clock.

Every record has `e` (its kind) and `t` (seconds, CLOCK_MONOTONIC of the probe's host). The kinds are:

    start   w, boot, host, settings     w is the wall clock: seconds since 1970
    clock   w                           once a second: both clocks, so that a step of the wall clock shows
    new     n, p, c, a, x, by           a new connection: number, source port; times of the handshake and of the
                                        answer (null: never), what went wrong, the server that answered
    skip    n                           a new connection not opened, because too many were in flight
    held    k, n, a, by                 a request on held connection k; a is the time of the answer
    open    k                           held connection k is established
    gone    k, x, lost                  it has ended; lost is false when the server closed it in order
    udp     n, a, x                     a numbered datagram and the time of its echo
    arp     mac, ip, how                an owner of a watched address showed itself (frames.Sighting)
    adv     mac, src, v, vrid, prio, int, ips, out    a VRRP advert (frames.Advert); out: sent by this host
    mark    w, label, host              something was done at this moment; host and w are those who did it
    late    by                          the probe itself was late by so many seconds
    end     w, why, drops               drops: frames the kernel could not hand over

Encodes and decodes marks. A mark is a datagram in which a host tells the probe that it has just done something.

The probe records the time of its arrival by its own clock. So the time of a fault does not depend on the clocks of the
hosts or the speed of the controller. The token prevents other hosts from writing into the log. No I/O.
"""

from __future__ import annotations

import hmac
import json
from collections.abc import Iterable
from typing import Any

VERSION = 1
Record = dict[str, Any]


def line(kind: str, t: float, **rest: object) -> str:
    """One record as a line of text. Times are rounded to microseconds."""
    record: Record = {"e": kind, "t": round(t, 6)}
    for name, value in rest.items():
        record[name] = round(value, 6) if isinstance(value, float) else value
    return json.dumps(record, separators=(",", ":")) + "\n"


def parse(lines: Iterable[str]) -> tuple[list[Record], int]:
    """The records in the order of their times, and the number of lines that could not be parsed.

    If the probe was killed, its last line can be incomplete. Such a line is only counted.
    """
    records: list[Record] = []
    broken = 0
    for text in lines:
        if not text.strip():
            continue
        try:
            record = json.loads(text)
        except ValueError:
            broken += 1
            continue
        if isinstance(record, dict) and isinstance(record.get("e"), str) and isinstance(record.get("t"), (int, float)):
            records.append(record)
        else:
            broken += 1
    records.sort(key=lambda record: float(record["t"]))
    return records, broken


def pack_mark(token: str, label: str, host: str, wall: float) -> bytes:
    """The datagram. `label` is one of the words `fault`, `done`, `undo`, `undone`, or a note."""
    return json.dumps({"token": token, "label": label, "host": host, "w": round(wall, 6)}).encode()


def unpack_mark(data: bytes, token: str) -> tuple[str, str, float] | None:
    """(label, host, wall clock of the sender). None if it is not a mark with this token."""
    try:
        value = json.loads(data)
        if not hmac.compare_digest(str(value["token"]).encode(), token.encode()):
            return None
        return str(value["label"])[:80], str(value["host"])[:80], float(value["w"])
    except (ValueError, KeyError, TypeError):
        return None
