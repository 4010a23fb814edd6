# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives real servers the names of their hosts in the inventory; pure.

The keyword is keepalived's `snmp_name`. Every version of the agent reads it, so a file with names survives a downgrade.
"""

from __future__ import annotations

import functools
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax.words import quoted
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address

MAX_NAME_LENGTH = 253
"""That of a DNS name. It leaves room in the line for any characters."""


def name_after_host(server: dict[str, Any], host: str, engine: str | None) -> dict[str, Any]:
    """Return the real server with the name of its host, unless it has its own name or `name: false`.

    keepalived gets no such names: it shows them only in SNMP, and would be reloaded for each renamed host.
    """
    if "name" in server or "snmp_name" in server or engine == "keepalived" or not _is_usable(host):
        return server
    return {**server, "snmp_name": host}


@functools.lru_cache(maxsize=65536)
def _is_usable(host: str) -> bool:
    """Whether the name says more than the address, and the file can hold it. An odd name must not stop a play."""
    try:
        quoted(host)
    except ValueError:
        return False
    return host.isprintable() and bool(host.strip()) and len(host) <= MAX_NAME_LENGTH and not is_address(host)
