# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""UPSTREAM_CHECK: asks a resolver for a name that no cache has. upstream_io.py compares the servers of a service."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from .dns import NXDOMAIN, Query

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..outcome import Exchange


@dataclass(frozen=True)
class UpstreamCheck:
    """One UPSTREAM_CHECK. domains: the most telling one first. service: the same for the servers that are compared."""

    endpoint: Endpoint
    domains: tuple[str, ...]
    service: str
    may_fail_alone: bool = False
    """For a tracked check with yield_on_failure, where VRRP compares the hosts."""
    name = "UPSTREAM_CHECK"
    steps = 1
    protocol = 0

    def exchange(self, token: int, choice: int = 0) -> Exchange:
        """Start a query for a new name. That it does not exist is an answer too, which only the upstream can give."""
        domain = self.domains[choice].strip(".")
        name = f"lvs-check-{token:08x}.{domain}"
        return Query(token & 0xFFFF, "A", name, shown_name=f"*.{domain}", good_code=NXDOMAIN)
