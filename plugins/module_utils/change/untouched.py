# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of a cluster that a change cannot break, so that their faults are no reason to revert it; pure.

plugin_utils/change/impact.py derives them from the two files.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..service_key import ServiceKey


@dataclass(frozen=True)
class Untouched:
    """By default nothing is untouched, so every new fault counts against the change.

    servers: by service, the `ADDRESS:PORT` of those whose checks and path stay, and whose weight does not rise.
        A service has an entry, perhaps an empty one, if the director's path to its servers stays.
    pools: the services that keep their servers and settings. Weights and the election may change.
    services: the pools in which these stay too.
    routers: the virtual routers stay, and so does everything that they may track.
    """

    servers: Mapping[ServiceKey, frozenset[str]] = field(default_factory=dict)
    pools: frozenset[ServiceKey] = frozenset()
    services: frozenset[ServiceKey] = frozenset()
    routers: bool = False

    @classmethod
    def load(cls, data: Mapping[str, Any]) -> Untouched:
        """Read the JSON document of `dump`, or an empty one."""
        return cls(
            servers={ServiceKey.parse(name): frozenset(servers) for name, servers in data.get("servers", {}).items()},
            pools=frozenset(map(ServiceKey.parse, data.get("pools", ()))),
            services=frozenset(map(ServiceKey.parse, data.get("services", ()))),
            routers=bool(data.get("routers")),
        )

    def dump(self) -> dict[str, object]:
        """Return a JSON document."""
        return {
            "servers": {str(key): sorted(servers) for key, servers in self.servers.items()},
            "pools": sorted(map(str, self.pools)),
            "services": sorted(map(str, self.services)),
            "routers": self.routers,
        }

    def intersect(self, other: Untouched) -> Untouched:
        """Return what neither of two changes touches."""
        return Untouched(
            servers={
                key: servers & other.servers[key] for key, servers in self.servers.items() if key in other.servers
            },
            pools=self.pools & other.pools,
            services=self.services & other.services,
            routers=self.routers and other.routers,
        )
