# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the members of all DNS pools in a file beside the drains, so that they survive the process and a reboot."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE
from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile, parse_rows

from ..dns_pool.absences import COMPLETE
from ..dns_pool.members import Members, dump_member, parse_member, reconfigure
from ..memory import match_predecessors
from ..plan import dns_pools as plan_pools

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

FILE_NAME = "dns-pools.json"


class StoredPool(NamedTuple):
    """name: the DNS name. responses: as in `Absences`."""

    name: str
    members: Members
    responses: str = COMPLETE


def open_file(folder: str) -> StateFile[list[tuple[str, StoredPool]]]:
    """Return the file in this directory."""
    return StateFile(os.path.join(folder, FILE_NAME), lambda rows: parse_rows(_parse_pool, rows))


def _parse_pool(row: Any) -> tuple[str, StoredPool]:
    members = tuple(map(parse_member, row["servers"]))
    return str(row["service"]), StoredPool(str(row["name"]), members, str(row.get("responses", COMPLETE)))


def read_pools(folder: str) -> dict[str, StoredPool]:
    """Return the readable pools by the name of their virtual server."""
    return dict(open_file(folder).read() or ())


def dump_pools(pools: Mapping[str, StoredPool]) -> list[dict[str, object]]:
    """Return the content of the file."""
    return [
        {
            "service": service,
            "name": pool.name,
            "servers": list(map(dump_member, pool.members)),
            "responses": pool.responses,
        }
        for service, pool in pools.items()
    ]


def continue_pools(document: model.Document, before: Mapping[str, StoredPool], now: float) -> dict[str, Members]:
    """Return the members of each pool of a document that continues one: of the same service, else of the same name."""
    pools = {service: (block, pool) for service, block, pool in plan_pools.list_pools(document)}
    predecessors = match_predecessors(
        {service: pool.name for service, pool in before.items()},
        {service: pool.name for service, (_block, pool) in pools.items()},
    )
    return {
        service: reconfigure(plan_pools.plan_source(document, *pools[service]), before[former].members, now)
        for service, former in predecessors.items()
    }


def add_stored_servers(document: model.Document, folder: str = AGENT_STATE) -> model.Document:
    """Return the document with the servers that the agent on this host last had from DNS. For commands."""
    if all(block.dns_pool is None for block in document.virtual_servers):
        return document
    return plan_pools.expand(document, continue_pools(document, read_pools(folder), 0.0))
