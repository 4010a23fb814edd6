# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for the nftables tables of `snat` and `ports`. The role writes them; without them all checks succeed and no
client is served. `lvs-agent doctor` also reads their rules.
"""

from __future__ import annotations

import contextlib
from pathlib import Path
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.optional_io import read_text

from ..plan.checks import service_name
from ..problem import Finding, make_finding
from ..system.namespaces_io import inside
from ..system.nftables_io import INET, lacks_rules

if TYPE_CHECKING:
    from collections.abc import Iterator

    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_CONNTRACK = Path("/proc/sys/net/ipv4/vs/conntrack")
_REMEDY = "run lvs.cluster.site; see lvs-agent doctor"


def list_missing_rules(document: model.Document) -> list[Finding]:
    """A problem for each service whose table the kernel lacks. What cannot be read is no problem."""
    if any(server.snat or server.ports for server in document.virtual_servers):
        with contextlib.suppress(OSError), inside(document.net_namespace_ipvs):
            return list(_examine(document))
    return []


def _examine(document: model.Document) -> Iterator[Finding]:
    marked = [server for server in document.virtual_servers if server.ports]
    if marked and lacks_rules(INET, "lvs_ports", 1):
        for server in marked:
            name, ports = service_name(server), f"the {server.ports_protocol} ports of {server.ports_address}"
            yield make_finding("mark-not-set", name, f"{name}: no rule sets the mark for {ports}", _REMEDY)
    translated = [server for server in document.virtual_servers if server.snat]
    if not translated:
        return
    cause = "nftables has no rule in lvs_snat" if lacks_rules(INET, "lvs_snat", 1) else _check_tracking()
    if cause:
        for server in translated:
            name, source = service_name(server), server.snat_address or "this director's address"
            yield make_finding("snat-missing", name, f"{name}: snat to {source} does not work: {cause}", _REMEDY)


def _check_tracking() -> str:
    return "net.ipv4.vs.conntrack is 0" if read_text(_CONNTRACK) == "0" else ""
