# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the clusters as their directors run them, for a verdict that has no matching configuration; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Description
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

Result = Mapping[str, Any]


def describe_running(
    inventory: Inventory, results: Sequence[Result], configured: Mapping[str, Description]
) -> dict[str, Description]:
    """Return the description of each cluster by its name.

    A file counts if it is a confirmed revision. An edit by hand may be the fault, so other directors are described like
    one that has such a file, or else as in the inventory.

    results: those of director_info, in a loop over directors.
    configured: the descriptions from the inventory, as far as they are known.
    """
    files = {result["item"]: result["expected"] for result in results if runs_confirmed(result)}
    clusters: dict[str, Description] = {}
    for name, hosts in inventory.clusters().items():
        described: Result = configured.get(name, {})
        known = {host: files[host] for host in hosts if host in files} or described.get("directors")
        if known:
            sample = next(iter(known.values()))
            clusters[name] = {
                "directors": {host: plain(known.get(host, sample)) for host in hosts},
                "addresses": {host: inventory.addresses(host) for host in hosts},
                "digests": plain(described.get("digests", {})),
            }
    return clusters


def runs_confirmed(result: Result) -> bool:
    """Return whether the file in a result of director_info is that of the last confirmed revision."""
    if not result.get("expected"):
        return False
    standing = DirectorStanding.load(result["standing"])
    return bool(standing.history) and standing.history[0].id in (standing.revision, standing.stopped)
