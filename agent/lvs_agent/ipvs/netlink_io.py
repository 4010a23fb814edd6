# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's IPVS by netlink: dump, changes, counters, settings. socket_io.py has the socket.

Changes are sent in batches without NLM_F_ACK, so the kernel answers only failures. The last message of a batch requests
an acknowledgement, which proves that all before it were processed.
"""

from __future__ import annotations

import errno
import logging
import os
from collections.abc import Container, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from lvs_agent.ipvs import connections, decode, genl, wire
from lvs_agent.ipvs.diff import Change, Verb
from lvs_agent.ipvs.failure import RefusedChange, failure
from lvs_agent.ipvs.socket_io import IpvsSocket, NoIpvsError
from lvs_agent.ipvs.stats import ServiceStats
from lvs_agent.ipvs.table import Entry, Service, ServiceKey, Table
from lvs_agent.ipvs.wire import Command

from ..system import netlink

if TYPE_CHECKING:
    from lvs_agent.ipvs.stats import Daemon, Info, Timeouts

log = logging.getLogger("checker")

BATCH_SIZE = 256  # changes per send
CONNECTIONS = "/proc/thread-self/net/ip_vs_conn"

COMMANDS = {
    Verb.NEW_SERVICE: Command.NEW_SERVICE,
    Verb.NEW_DEST: Command.NEW_DEST,
    Verb.SET_SERVICE: Command.SET_SERVICE,
    Verb.SET_DEST: Command.SET_DEST,
    Verb.DEL_DEST: Command.DEL_DEST,
    Verb.DEL_SERVICE: Command.DEL_SERVICE,
}


class Ipvs(IpvsSocket):
    """The kernel's table and settings. ``apply`` returns failures; the other methods raise OSError."""

    def dump(self, keys: Iterable[ServiceKey] | None = None) -> Table:
        """The whole table, or only these services if they exist; destinations are in the order of their creation."""
        table: dict[ServiceKey, Entry] = {}
        services = self._services() if keys is None else self._get_services(keys)
        for service in services:
            family = service.key.family
            # The kernel lists the newest first.
            destinations = [decode.destination(body, family) for body in self._destinations(service.key)]
            table[service.key] = Entry(service, tuple(reversed(destinations)))
        return table

    def stats(self, keys: Container[ServiceKey] | None = None) -> tuple[ServiceStats, ...]:
        """The table, or these services, with all counters; destinations are in the order of their creation."""
        services = [decode.service_stats(body) for body in self._dump(genl.payload(Command.GET_SERVICE))]
        full = []
        for entry in services:
            key = entry.service.key
            if keys is not None and key not in keys:
                continue
            rows = [decode.destination_stats(body, key.family) for body in self._destinations(key)]
            full.append(ServiceStats(entry.service, entry.counters, tuple(reversed(rows))))
        return tuple(full)

    def _services(self) -> list[Service]:
        return [decode.service(body) for body in self._dump(genl.payload(Command.GET_SERVICE))]

    def _get_services(self, keys: Iterable[ServiceKey]) -> Iterator[Service]:
        for key in keys:
            self._ask(0, wire.of_service(Command.GET_SERVICE, key))
            try:
                yield decode.service(self._answer())
            except ProcessLookupError:
                continue  # the kernel has no such service

    def _destinations(self, key: ServiceKey) -> list[memoryview]:
        return self._dump(wire.of_service(Command.GET_DEST, key))

    def apply(self, changes: Sequence[Change]) -> tuple[RefusedChange, ...]:
        """Apply the changes in order, and return those that the kernel refused; the others are applied.

        A change whose addresses cannot be encoded is not sent and is returned as a failure (EINVAL).
        """
        failures: list[RefusedChange] = []
        for start in range(0, len(changes), BATCH_SIZE):
            failures += self._batch(changes[start : start + BATCH_SIZE])
        return tuple(failures)

    def _batch(self, changes: Sequence[Change]) -> list[RefusedChange]:
        refused: dict[int, int] = {}  # position in the batch -> errno
        bodies: list[tuple[int, bytes]] = []
        names: dict[ServiceKey, bytes] = {}
        for place, change in enumerate(changes):
            try:
                bodies.append((place, _payload(change, names)))
            except (OSError, OverflowError, ValueError):
                refused[place] = errno.EINVAL
        if bodies:
            first = self._sequence + 1
            self._sequence += len(bodies)
            last = len(bodies) - 1
            self._socket.send(
                b"".join(
                    netlink.frame(self.family, netlink.REQUEST | (netlink.ACK if at == last else 0), first + at, body)
                    for at, (_place, body) in enumerate(bodies)
                )
            )
            for sequence, number in self._failures_until(first, first + last):
                refused[bodies[sequence - first][0]] = number
        return [failure(changes[place], number) for place, number in sorted(refused.items())]

    def zero(self, key: ServiceKey | None = None) -> None:
        """Set the counters of one service and its destinations, or of everything, to 0."""
        self._execute(wire.of_service(Command.ZERO, key) if key else genl.payload(Command.ZERO))

    def timeouts(self) -> Timeouts:
        """The connection timeouts in force."""
        return decode.timeouts(self._get(Command.GET_CONFIG))

    def set_timeouts(self, timeouts: Timeouts) -> None:
        """Set the connection timeouts; 0 leaves a value unchanged."""
        self._execute(wire.set_timeouts(timeouts))

    def info(self) -> Info:
        """IPVS's version and the size of its connection table."""
        return decode.info(self._get(Command.GET_INFO))

    def daemons(self) -> tuple[Daemon, ...]:
        """The running sync daemons: none, one or both."""
        return tuple(decode.daemon(body) for body in self._dump(genl.payload(Command.GET_DAEMON)))

    def start_daemon(self, daemon: Daemon) -> None:
        """Start a sync daemon. Raises FileExistsError (EEXIST) if one with this role runs, and EINVAL also while the
        table has destinations of another address family than their service's.
        """
        self._execute(wire.start_daemon(daemon))

    def stop_daemon(self, state: int) -> None:
        """Stop the master or the backup daemon. Raises ProcessLookupError (ESRCH) if it does not run."""
        self._execute(wire.stop_daemon(state))

    def connections(self) -> Iterator[connections.Connection]:
        """The connections in the calling thread's network namespace, read line by line."""
        with open(CONNECTIONS, encoding="ascii") as lines:
            yield from connections.read(lines)

    def _execute(self, body: bytes) -> None:
        """Send one request; raise OSError if the kernel refuses it.

        A GET_INFO request follows, and its answer is awaited instead of an acknowledgement: the kernel sends none
        (because of an EINTR) if a sync daemon is stopped that has not run yet.
        """
        first = self._sequence + 1
        self._sequence += 2
        question = genl.payload(Command.GET_INFO)
        self._socket.send(
            netlink.frame(self.family, netlink.REQUEST, first, body)
            + netlink.frame(self.family, netlink.REQUEST, first + 1, question)
        )
        number = 0
        while True:
            for message in netlink.messages(self._receive()):
                if message.sequence == first and message.kind == netlink.ERROR:
                    number = netlink.error(message)
                if message.sequence == first + 1:
                    if number:
                        raise OSError(number, os.strerror(number))
                    return

    def _get(self, command: Command) -> memoryview:
        self._ask(0, genl.payload(command))
        return self._answer()


def load_module() -> None:
    """Load the module ip_vs if it is missing; if that fails, the next dump reports it."""
    try:
        Ipvs().close()
    except NoIpvsError:
        from ansible_collections.lvs.cluster.plugins.module_utils import programs_io  # noqa: PLC0415 - seldom needed

        result = programs_io.run_program(["modprobe", "ip_vs"])
        if result.status in (programs_io.NOT_STARTED, programs_io.TIMED_OUT):
            log.warning("modprobe ip_vs: %s", result.stderr)
    except OSError:
        return


def has_scheduler(name: str) -> bool:
    """Whether the kernel has that scheduler or a module for it; True if that cannot be determined."""
    if os.path.exists(f"/sys/module/ip_vs_{name}"):
        return True
    from ansible_collections.lvs.cluster.plugins.module_utils import programs_io  # noqa: PLC0415 - seldom needed

    status = programs_io.run_program(["modprobe", "-nq", f"ip_vs_{name}"]).status
    return status in (0, programs_io.NOT_STARTED, programs_io.TIMED_OUT)


def batches(changes: Sequence[Change]) -> list[bytes]:
    """Encode changes for ``IpvsSocket.send_all``."""
    names: dict[ServiceKey, bytes] = {}
    result = []
    for start in range(0, len(changes), BATCH_SIZE):
        bodies = [_payload(change, names) for change in changes[start : start + BATCH_SIZE]]
        flags = [netlink.REQUEST] * (len(bodies) - 1) + [netlink.REQUEST | netlink.ACK]
        result.append(b"".join(netlink.frame(0, *each) for each in zip(flags, range(1, len(bodies) + 1), bodies)))
    return result


def _payload(change: Change, names: dict[ServiceKey, bytes]) -> bytes:
    """Encode a change as a request; ``names`` caches the encoded service keys within a batch."""
    command = COMMANDS[change.verb]
    if change.destination is None:
        if change.verb is Verb.DEL_SERVICE:
            return wire.of_service(command, change.service.key)
        return wire.service(command, change.service)
    key = change.service.key
    encoded_key = names.get(key)
    if encoded_key is None:
        encoded_key = names[key] = wire.service_name(key)
    return wire.destination(command, encoded_key, change.destination)
