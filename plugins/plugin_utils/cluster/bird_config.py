# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the bird.conf of a director (BIRD 2 and 3); pure.

BIRD reads the virtual addresses from a routing table, into which the agent writes those that it can serve, and
announces them to the routers. It learns nothing from the routers and changes no route of the host.
"""

from __future__ import annotations

import hashlib
import ipaddress
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.bird_io import MARK
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce as settings

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.announce import Announce, Router
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

PROTOCOL, PREFERRED = 76, 100
"""The agent's routes have this protocol number, and this metric unless the address is announced as a last resort."""
_INTERNAL_FILTER = f"""\
# iBGP: a router drops a path that contains its own AS, so a last resort has a lower local preference instead.
filter announced_internal {{
  if krt_metric > {PREFERRED} then {{
    bgp_local_pref = 50;
  }}
  accept;
}}
"""


def of_host(document: model.Document, host: str, inventory: Inventory) -> str | None:
    """The file of a director with this configuration. None if its description has no `announce`."""
    return of_description(inventory.description(host), document, inventory.addresses(host))


def of_description(description: object, document: model.Document, addresses: Sequence[str]) -> str | None:
    """The file for a valid description and the configuration that follows from it. None without `announce`."""
    table = effective.global_defs(document).announce_table
    if not isinstance(description, dict) or "announce" not in description or table is None:
        return None
    announced, _findings = settings.read(description["announce"], "announce")
    return None if announced is None else render(announced, table, addresses)


def render(announce: Announce, table: int, addresses: Sequence[str]) -> str:
    """The whole file. addresses: those of the director, from which its router ID follows."""
    families = sorted({ipaddress.ip_address(one.address).version for one in announce.routers})
    parts = [
        f"{MARK}\n",
        f"log syslog all;\nrouter id {router_id(addresses)};\n",
        "protocol device {\n}\n",
        *(["protocol bfd {\n}\n"] if any(one.bfd for one in announce.routers) else []),
        *(_table(family, table) for family in families),
        *_render_filters(announce),
        *(_session(number, one, announce.as_number) for number, one in enumerate(announce.routers, 1)),
    ]
    return "\n".join(parts)


def router_id(addresses: Sequence[str]) -> str:
    """The director's first IPv4 address; without one, a number from its IPv6 address."""
    parsed = [ipaddress.ip_address(one) for one in addresses]
    four = next((str(one) for one in parsed if one.version == 4), None)
    digest = hashlib.sha256(" ".join(map(str, parsed)).encode()).digest()
    return four or str(ipaddress.IPv4Address(b"\x0a" + digest[:3]))


def _table(family: int, table: int) -> str:
    return f"""\
# The addresses that this director can serve: lvs-agent writes them into this table of the kernel.
ipv{family} table virtual{family};
protocol kernel served{family} {{
  kernel table {table};
  learn;
  ipv{family} {{
    table virtual{family};
    import where krt_source = {PROTOCOL};
    export none;
  }};
}}
"""


def _render_filters(announce: Announce) -> list[str]:
    numbers = {router.as_number for router in announce.routers}
    filters = []
    if numbers - {announce.as_number}:
        filters.append(_render_external_filter(announce.as_number))
    if announce.as_number in numbers:
        filters.append(_INTERNAL_FILTER)
    return filters


def _render_external_filter(as_number: int) -> str:
    longer = f"    bgp_path.prepend({as_number});\n" * 3
    return f"""\
# A longer path: routers use this director only if no other can serve the address better.
filter announced {{
  if krt_metric > {PREFERRED} then {{
{longer}  }}
  accept;
}}
"""


def _session(number: int, router: Router, as_number: int) -> str:
    family = ipaddress.ip_address(router.address).version
    export = "announced_internal" if router.as_number == as_number else "announced"
    more = "  bfd on;\n" if router.bfd else ""
    if router.bfd and router.as_number == as_number:
        more += "  direct;\n"  # iBGP is multihop by default, and BIRD then refuses BFD without a local address
    if router.password is not None:
        more += f'  password "{router.password}";\n'
    return f"""\
protocol bgp router{number} {{
  local as {as_number};
  neighbor {router.address} as {router.as_number};
  hold time {router.hold_time};
  keepalive time {max(1, router.hold_time // 3)};
  connect delay time 1;
  connect retry time 5;
  error wait time 1, 5;
{more}  ipv{family} {{
    table virtual{family};
    import none;
    export filter {export};
    next hop self;
  }};
}}
"""
