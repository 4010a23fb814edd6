# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the options `server` and `port` of a module. The agent knows which addresses a name stands for."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from ipaddress import ip_address
from typing import Any

from ..engine.systemd_io import ask_agent
from . import named_servers, plan


class TargetError(Exception):
    """The options name no server, or an ambiguous one. result: what the module returns for that."""

    def __init__(self, reason: str, **more: object) -> None:
        super().__init__(reason)
        self.result: dict[str, Any] = {"msg": f"server: {reason}", **more}


def read_targets(servers: Sequence[str], port: int | None) -> dict[str, plan.Target]:
    """Return the target of each address, and of each name that this director knows. Raises TargetError without any."""
    targets, last_error = {}, TargetError("name at least one")
    for server in servers:
        try:
            targets[server] = _read_server(server, port)
        except TargetError as error:
            is_unknown_name = "real_servers" in error.result
            if not is_unknown_name:
                raise
            last_error = error
    if not targets:
        raise last_error
    return targets


def join_targets(targets: Mapping[str, plan.Target]) -> plan.Target:
    """Return one target for all of these. Raises TargetError."""
    ports = {target.port for target in targets.values()}
    if len(ports) > 1:
        raise TargetError(f"{', '.join(targets)} stand for different ports; name them one at a time", refused=True)
    addresses = dict.fromkeys(address for target in targets.values() for address in target.servers)
    return plan.Target(tuple(addresses), ports.pop())


def _read_server(server: str, port: int | None) -> plan.Target:
    """Return the target for an address, or for a name in the agent's status. Raises TargetError."""
    try:
        return plan.Target((str(ip_address(server)),), port)
    except ValueError as error:
        status: Mapping[str, Any] = (ask_agent("status") or {}).get("status") or {}
        if not status.get("checker") and "checker" in status.get("processes", ["checker"]):
            raise TargetError(
                f"{error}, and it cannot be looked up as a name because lvs-agent does not respond"
            ) from None
    known = named_servers.list_servers((status.get("checker") or {}).get("services", ()))
    try:
        targets = named_servers.find_targets(server if port is None else f"{server}:{port}", known)
    except named_servers.AmbiguousNameError as error:
        raise TargetError(str(error), refused=True) from None
    except ValueError:
        places = list(dict.fromkeys(server for _service, server in plan.places_of_agent(status)))
        where = "here" if port is None else f"on port {port} here"
        raise TargetError(
            f"{server!r} is neither an address nor the name of a server {where}", real_servers=places
        ) from None
    ports = {number for _address, number in targets}
    if len(ports) > 1:
        names = ", ".join(map(named_servers.format_target, targets))
        raise TargetError(f"{server!r} stands for several ports: {names}; write NAME:PORT", refused=True)
    return plan.Target(tuple(address for address, _number in targets), ports.pop())
