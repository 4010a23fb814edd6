# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is known of a pool, in a form that does not depend on its settings or on this process. Pure."""

from __future__ import annotations

import zlib
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Callable, NamedTuple, cast

from ..checks.protocols.grpc import GrpcCheck
from ..checks.protocols.http import Headers, HttpCheck
from ..pool.weights import LoadEffect

if TYPE_CHECKING:
    from ..plan.checkers import CheckKey
    from ..plan.checks import Service
    from ..pool.state import Server, ServerState, State


class CheckRecord(NamedTuple):
    """One check of a server.

    digest: tells the check from the server's other checks.
    up: None while the check counts as failed only because it has no result yet (alpha).
    delta: what the check adds to the server's weight.
    """

    keyword: str
    digest: int
    up: bool | None
    delta: int


ServerRecord = tuple[CheckRecord, ...]
"""Empty for a server that is up with its configured weight."""


class PoolRecord(NamedTuple):
    """One pool. The fields are those of pool.state.State, except these:

    sorry: the name of the sorry server if it serves, else empty.
    stopped: the pool was removed from the table, so only what is known of its servers still applies.
    """

    servers: Mapping[str, ServerRecord]
    quorum_up: bool
    sorry: str
    backup_in: bool
    held: tuple[str, ...]
    slow_starts: Mapping[str, float]
    loads: Mapping[str, LoadEffect]
    stopped: bool = False


def parse_pool(value: Any) -> PoolRecord:
    """Read a record from its JSON value. Raises ValueError, TypeError or AttributeError if it has another form."""
    raw = PoolRecord(*value)
    return PoolRecord(
        {server: tuple(_parse_check(*check) for check in checks) for server, checks in raw.servers.items()},
        bool(raw.quorum_up),
        str(raw.sorry),
        bool(raw.backup_in),
        tuple(map(str, raw.held)),
        {server: float(since) for server, since in raw.slow_starts.items()},
        {server: _parse_load(*load) for server, load in raw.loads.items()},
        bool(raw.stopped),
    )


def _parse_check(keyword: Any, digest: Any, up: Any, delta: Any) -> CheckRecord:
    return CheckRecord(str(keyword), int(digest), None if up is None else bool(up), int(delta))


def _parse_load(share: Any, drain: Any, max_connections: Any) -> LoadEffect:
    return LoadEffect(int(share), bool(drain), None if max_connections is None else int(max_connections))


def list_checks(server: Server) -> frozenset[CheckKey]:
    """Return the checks of a planned server, whose type the pool does not know."""
    return cast("frozenset[CheckKey]", server.checks)


def digest_check(key: CheckKey) -> int:
    """Return a number that is the same in every process. A check with another number counts as edited."""
    headers: list[Headers] = []  # they are secret, and so not in the text of a check
    if isinstance(key.check, HttpCheck):
        headers = [url.headers for url in key.check.urls if url.headers]
    elif isinstance(key.check, GrpcCheck) and key.check.headers:
        headers = [key.check.headers]
    return zlib.crc32(ascii((key.check, key.copy, *headers)).encode())


class Recorder:
    """Makes the records of one plan's pools. It reuses those of unchanged servers, because thousands may be down."""

    def __init__(self, has_result: Callable[[CheckKey], bool]) -> None:
        """has_result: whether the verdict of a check rests on a result, in this process or an earlier one."""
        self._has_result = has_result
        self._servers: dict[tuple[str, str], tuple[ServerState, ServerRecord]] = {}

    def record_pool(self, service: Service, state: State) -> PoolRecord:
        """Return the record of a pool in this state."""
        servers: dict[str, ServerRecord] = dict.fromkeys(service.real_servers, ())
        for key, server_state in state.server_states.items():
            if server_state.failed or server_state.deltas:
                servers[str(key)] = self._record_server(service, str(key), server_state)
        return PoolRecord(
            servers,
            state.quorum_up,
            str(service.pool.sorry) if state.sorry_in else "",
            state.backup_in,
            tuple(map(str, state.held)),
            {str(server): since for server, since in state.slow_starts.items()},
            {str(server): load for server, load in state.loads.items()},
        )

    def _record_server(self, service: Service, server: str, state: ServerState) -> ServerRecord:
        recorded_state, record = self._servers.get((service.name, server), (None, ()))
        if recorded_state is state:
            return record
        checks = []
        for key in list_checks(service.pool.by_key[server]):
            up: bool | None = key not in state.failed
            if not up and not self._has_result(key):
                up = None
            checks.append(CheckRecord(key.check.name, digest_check(key), up, dict(state.deltas).get(key, 0)))
        record = tuple(checks)
        self._servers[service.name, server] = (state, record)
        return record
