# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Begins a handshake with DR and TUN servers as a client does. It is never completed, so no application sees it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import servers_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    HALF_OPEN,
    NOT_MEASURED,
    SERVED,
    make_request,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io

from .host_io import make_path
from .plan import Probe

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Target
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.table import Destination, ServiceKey


def try_handshakes(key: ServiceKey, servers: Mapping[str, Destination], document: model.Document) -> dict[str, bool]:
    """Return by name whether each server accepts one; without those that cannot be asked.

    It blocks for up to 5 s. Raises host_io.ProbeError.
    """
    target: Target = {
        "cluster": "",
        "service": str(key),
        "protocol": "TCP",
        "address": key.address or "",
        "port": key.port,
        "interface": "",
        "servers": [],
        "count": 1,
        "parallel": 1,
        "request": make_request(HALF_OPEN),
    }
    vips = {target["address"]}
    for instance in document.vrrp_instances:
        vips.update(item.address for item in instance.all_addresses)
    links = host_io.read_links()
    paths = {name: make_path(Probe(target), server) for name, server in servers.items()}
    paths = {name: path for name, path in paths.items() if servers_io.may_ask(path, links)}
    results = [measurement["result"] for measurement in servers_io.measure(list(paths.values()), links, vips)]
    return {name: result == SERVED for name, result in zip(paths, results) if result != NOT_MEASURED}
