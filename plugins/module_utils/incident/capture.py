# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The format of capture files (pcap), and which frames belong into them; pure.

Captured are ARP and Neighbor Discovery, VRRP with or without AH, the connections that IPVS daemons send each other (UDP
8848 to 8911), and BFD (UDP 3784, RFC 5881, and 4784, RFC 5883).
"""

from __future__ import annotations

import struct
from collections.abc import Iterator

FILTER = (
    "arp or ip proto 112 or ip proto 51 or ip6 proto 112 or (icmp6 and (ip6[40] == 135 or ip6[40] == 136))"
    " or udp dst portrange 8848-8911 or udp dst port 3784 or udp dst port 4784"
)
"""The captured frames as an expression of tcpdump."""
PROGRAM = (
    (0x28, 0, 0, 12),
    (0x15, 28, 0, 0x0806),
    (0x15, 0, 9, 0x0800),
    (0x30, 0, 0, 23),
    (0x15, 25, 0, 112),
    (0x15, 24, 0, 51),
    (0x15, 0, 24, 17),
    (0x28, 0, 0, 20),
    (0x45, 22, 0, 0x1FFF),
    (0xB1, 0, 0, 14),
    (0x48, 0, 0, 16),
    (0x35, 15, 16, 8848),
    (0x15, 0, 18, 0x86DD),
    (0x30, 0, 0, 20),
    (0x15, 15, 0, 112),
    (0x15, 0, 3, 44),
    (0x30, 0, 0, 54),
    (0x15, 12, 0, 112),
    (0x15, 1, 12, 58),
    (0x15, 0, 3, 58),
    (0x30, 0, 0, 54),
    (0x15, 8, 0, 135),
    (0x15, 7, 0, 136),
    (0x30, 0, 0, 20),
    (0x15, 0, 6, 17),
    (0x28, 0, 0, 56),
    (0x35, 0, 1, 8848),
    (0x25, 0, 2, 8911),
    (0x15, 1, 0, 3784),
    (0x15, 0, 1, 4784),
    (0x06, 0, 0, 2048),
    (0x06, 0, 0, 0),
)
"""The same expression as a program for the kernel, as `tcpdump -s 2048 -dd` prints it for Ethernet."""
SNAP_LENGTH = 2048
"""The number of octets that are kept of a frame."""
_MAGIC = {0xA1B2C3D4: 1_000_000, 0xA1B23C4D: 1_000_000_000}
"""The first number of a file, and the fractions of a second that its times have."""
_ETHERNET = 1
_HEADER, _RECORD = 24, 16


def header() -> bytes:
    """The begin of a file with Ethernet frames and times in microseconds."""
    return struct.pack("=IHHiIII", 0xA1B2C3D4, 2, 4, 0, 0, SNAP_LENGTH, _ETHERNET)


def record(at: float, frame: bytes) -> bytes:
    """One frame with its time in seconds since 1970."""
    microseconds = round(at * 1_000_000)
    return struct.pack("=IIII", *divmod(microseconds, 1_000_000), len(frame), len(frame)) + frame


def form(data: bytes) -> tuple[str, int] | None:
    """(byte order, fractions of a second) of a file. None if it is not a pcap file."""
    for order in "<>":
        if len(data) >= _HEADER:
            parts = _MAGIC.get(struct.unpack_from(f"{order}I", data)[0])
            if parts:
                return order, parts
    return None


def records(data: bytes) -> Iterator[tuple[int, int]]:
    """The places (begin, end) of the complete records in a file."""
    file_format = form(data)
    place = _HEADER
    while file_format and place + _RECORD <= len(data):
        end = place + _RECORD + int(struct.unpack_from(f"{file_format[0]}I", data, place + 8)[0])
        if end > len(data):
            return
        yield place, end
        place = end


def trim(data: bytes, max_size: int) -> tuple[bytes, int, bool]:
    """(the file with its complete records up to `max_size` octets, their number, whether some were cut off)."""
    end, count = min(_HEADER, len(data)), 0
    for _begin, after in records(data):
        if after > max_size:
            return data[:end], count, True
        end, count = after, count + 1
    return data[:end], count, False


def shift_times(data: bytes, seconds: float) -> bytes:
    """The file with `seconds` added to all times."""
    file_format = form(data)
    if not file_format:
        return data
    order, parts = file_format
    result, forward = bytearray(data), round(seconds * parts)
    for place, _end in records(data):
        full, part = struct.unpack_from(f"{order}II", data, place)
        struct.pack_into(f"{order}II", result, place, *divmod(max(0, full * parts + part + forward), parts))
    return bytes(result)
