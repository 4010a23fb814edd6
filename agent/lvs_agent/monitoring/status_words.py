# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The words that `lvs-agent status` and the status page share. Pure."""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Pool


def name_service(service: Pool) -> str:
    """The name of a service for people. A firewall mark alone does not tell what it stands for."""
    return f"{service['name']} ({service['ports']})" if "ports" in service else service["name"]


def list_drain_names(server: str) -> tuple[str, ...]:
    """The names that a drain may have for the server [ADDRESS]:PROTOCOL:PORT."""
    if not server.startswith("["):
        return (server,)
    address, _bracket, rest = server[1:].partition("]")
    port = rest.rpartition(":")[2]
    return address, f"{address}:{port}", f"[{address}]:{port}"


def duration(seconds: float) -> str:
    """Format a duration: `850 ms`, `12 s`, `3 min 5 s`, `2 h 10 min`, `4 d 3 h`."""
    return f"{seconds * 1000:.0f} ms" if seconds < 1 else _format_whole_seconds(int(seconds))


@functools.lru_cache(maxsize=4096)
def _format_whole_seconds(seconds: int) -> str:
    units = ((86400, "d"), (3600, "h"), (60, "min"), (1, "s"))
    left, words = seconds, []
    for size, unit in units:
        count, left = divmod(left, size)
        if count:
            words.append(f"{count} {unit}")
    return " ".join(words[:2])
