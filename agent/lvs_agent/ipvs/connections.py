# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the text of /proc/net/ip_vs_conn (and ip_vs_conn_sync): the connections and persistence templates.

The file lacks flags, marks and sequence deltas. It can have a million lines, so the functions are generators.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from socket import AF_INET, AF_INET6, inet_ntop, inet_pton
from typing import BinaryIO, NamedTuple

MAX_QUICK_LINES = 10_000
"""The lines that a process can read without a pause. The time grows with their square: for each 4 KiB the kernel walks
its table from the beginning."""


class Connection(NamedTuple):
    """One entry. ``protocol``: TCP, UDP, SCTP, or IP for a template of a mark. ``expires``: seconds from now.

    A persistence template has client port 0; that of a firewall mark has the mark's four bytes as virtual address.
    ``origin`` is LOCAL or SYNC in ip_vs_conn_sync, '' in ip_vs_conn.
    """

    protocol: str
    client: str
    client_port: int
    virtual: str
    virtual_port: int
    destination: str
    destination_port: int
    state: str
    expires: int
    pe_name: str = ""
    pe_data: str = ""
    origin: str = ""


def read(lines: Iterable[str]) -> Iterator[Connection]:
    """The connections in the file's lines, without its heading. Raises ValueError for an invalid line."""
    sync = False
    for line in lines:
        words = line.split()
        if not words:
            continue
        if words[0] == "Pro":
            sync = "Origin" in words
            continue
        if len(words) < (10 if sync else 9):
            raise ValueError(f"not a line of ip_vs_conn: {line.rstrip()!r}")
        protocol, client, client_port, virtual, virtual_port, destination, port, state = words[:8]
        origin = words[8] if sync else ""
        rest = words[9 if sync else 8 :]
        yield Connection(
            protocol,
            address(client),
            int(client_port, 16),
            address(virtual),
            int(virtual_port, 16),
            address(destination),
            int(port, 16),
            state,
            int(rest[0]),
            rest[1] if len(rest) > 1 else "",
            rest[2] if len(rest) > 2 else "",
            origin,
        )


def address(text: str) -> str:
    """Convert ``C0000201`` to 192.0.2.1, and a full IPv6 address to its short form. Raises ValueError for others."""
    if ":" in text:
        try:
            return inet_ntop(AF_INET6, inet_pton(AF_INET6, text))
        except OSError:
            raise ValueError(f"no address: {text!r}") from None
    packed = bytes.fromhex(text)
    if len(packed) != 4:
        raise ValueError(f"no address: {text!r}")
    return inet_ntop(AF_INET, packed)


HALF_READ_SIZE = 1792
"""Half of a read in bytes. A whole one and the longest line fit in the kernel's page: only the last read is shorter."""
REWIND_READS = 8
"""The reads to go back after a gap; twice as many each time that this was not enough."""
MAX_GAPS = 1000
"""After so many gaps the rest is taken as it comes, so that the reading ends."""


def read_in_pieces(files: Sequence[BinaryIO]) -> Iterator[list[str]]:
    """For each read, the lines that are new. files: the list, opened twice without a buffer.

    No connection is missed that exists all the time. The kernel continues each read at a line number, so lines are
    skipped if earlier ones expire between two reads. Here the files take turns, and each read repeats half of the one
    before. A read without a known line shows a gap.
    """
    seen: set[str] = set()
    turn, rewind, gaps = 0, REWIND_READS, 0
    offsets: dict[BinaryIO, int] = {}
    while True:
        file, offset = files[turn % 2], turn * HALF_READ_SIZE
        if offsets.get(file) != offset:
            file.seek(offset)
        data = file.read(2 * HALF_READ_SIZE)
        offsets[file] = offset + len(data)
        # the first line is the heading or may be cut, like the last
        lines = {_key(line): line for line in data.decode("ascii", "replace").split("\n")[1:-1]}
        if turn and gaps < MAX_GAPS and seen.isdisjoint(lines):
            turn, rewind, gaps = max(0, turn - rewind), min(2 * rewind, turn), gaps + 1
            yield []
            continue
        yield [line for key, line in lines.items() if key not in seen]
        if len(data) < 2 * HALF_READ_SIZE:
            return
        seen.update(lines)
        turn, rewind = turn + 1, REWIND_READS


def _key(line: str) -> str:
    """A line without the state and the remaining time, which change."""
    words = line.split()
    del words[7:9]
    return " ".join(words)
