# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generic netlink socket to the kernel's IPVS: questions, answers, and batches of encoded changes.

netlink_io.py adds what the messages mean. This file imports little, because the start of the agent sends the table of
the last run before it imports the rest (prepared_table_io.py).
"""

from __future__ import annotations

import _socket as socket  # the module socket adds names and enums, which take time at the start
import errno
import os
from collections.abc import Iterable, Iterator

from ..system import netlink
from ..system.timeval import pack_timeout
from . import genl

TYPE_CHECKING = False  # as in genl.py
if TYPE_CHECKING:
    from types import TracebackType

    from typing_extensions import Self

NETLINK_GENERIC = 16
SOL_NETLINK, NETLINK_CAP_ACK = 270, 10
SO_RCVBUFFORCE = 33
RECEIVE_BUFFER = 4 << 20  # bytes: enough for an error for every change of a batch
DATAGRAM = 1 << 15  # bytes: the kernel sizes dump messages by the last recv, up to this limit
ANSWER_TIMEOUT = 10  # seconds for an answer; it comes at once unless the kernel has to load a module
GET_SERVICE = 4  # wire.Command.GET_SERVICE


class NoIpvsError(OSError):
    """The kernel has no IPVS (errno ENOENT): the module ip_vs is not loaded."""


class IpvsSocket:
    """One generic netlink socket of the network namespace that it was opened in.

    A context manager. Opening it makes the kernel load ip_vs, unless `may_load` is False, and raises NoIpvsError if the
    module stays unloaded. Every method raises OSError with the kernel's errno if it refuses, and TimeoutError if it
    does not answer.
    """

    def __init__(self, *, may_load: bool = True) -> None:
        if not may_load and not os.path.exists("/proc/thread-self/net/ip_vs"):
            raise NoIpvsError(errno.ENOENT, "the module ip_vs is not loaded")
        self._socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, NETLINK_GENERIC)
        self._sequence = 0
        try:
            # Not settimeout, which calls poll() before every recv and so doubles the time of a dump.
            self._socket.setsockopt(
                socket.SOL_SOCKET, socket.SO_RCVTIMEO, pack_timeout(socket.SO_RCVTIMEO, ANSWER_TIMEOUT)
            )
            self._socket.setsockopt(SOL_NETLINK, NETLINK_CAP_ACK, 1)
            try:
                self._socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, RECEIVE_BUFFER)
            except PermissionError:  # without CAP_NET_ADMIN reading may still work
                self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, RECEIVE_BUFFER)
            self._socket.bind((0, 0))
            self.family = self._resolve()
        except BaseException:
            self._socket.close()
            raise

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        """Close the socket; the kernel's table stays."""
        self._socket.close()

    def _resolve(self) -> int:
        self._sequence += 1
        self._socket.send(genl.family_request("IPVS", self._sequence))
        try:
            return genl.family_id(self._answer())
        except FileNotFoundError:
            raise NoIpvsError(errno.ENOENT, "the kernel has no IPVS: load the module (modprobe ip_vs)") from None

    def is_empty(self) -> bool:
        """Whether the kernel has no virtual service."""
        return not self._dump(genl.payload(GET_SERVICE))

    def send_all(self, batches: Iterable[bytes]) -> int:
        """Send encoded batches (netlink_io.batches); return how many changes the kernel refused."""
        refused = 0
        for batch in batches:
            messages, number = genl.address_batch(batch, self.family)
            self._socket.send(messages)
            refused += sum(1 for _failure in self._failures_until(1, number))
        return refused

    def _failures_until(self, first: int, last: int) -> Iterator[tuple[int, int]]:
        """(sequence, errno) of the failures up to ``last``, which is always answered."""
        while True:
            for message in netlink.messages(self._receive()):
                if message.kind != netlink.ERROR or not first <= message.sequence <= last:
                    continue
                number = netlink.error(message)
                if number:
                    yield message.sequence, number
                if message.sequence == last:
                    return

    def _dump(self, body: bytes) -> list[memoryview]:
        """The bodies of a dump. It is read to its end first, because the kernel refuses a second dump during an
        unfinished one.
        """
        self._ask(netlink.DUMP, body)
        bodies: list[memoryview] = []
        end: int | None = None
        while end is None:
            more, end = netlink.answers(self._receive(), self._sequence)
            bodies += more
        if end:
            raise OSError(end, os.strerror(end))
        return bodies

    def _ask(self, flags: int, body: bytes) -> None:
        self._sequence += 1
        self._socket.send(netlink.frame(self.family, netlink.REQUEST | flags, self._sequence, body))

    def _answer(self) -> memoryview:
        """The body of the single answer to the last request."""
        while True:
            bodies, number = netlink.answers(self._receive(), self._sequence)
            if number:
                raise OSError(number, os.strerror(number))
            if bodies:
                return bodies[0]

    def _receive(self) -> bytes:
        try:
            return self._socket.recv(DATAGRAM)
        except BlockingIOError:
            raise TimeoutError(errno.ETIMEDOUT, f"the kernel's IPVS gave no answer for {ANSWER_TIMEOUT} s") from None
