# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a `track` fails open: whether a host keeps the VIP while the check fails on all hosts; pure.

That is right for a check of health, and wrong for a check of a role: a host that is not the primary must never get the
writes. Any script, port or page can ask for a role, so a check fails open only if each of its parts is known not to.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import TYPES

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

KUBERNETES_PORTS = ("6443", "16443")
_WEB_PORTS = ("80", "443", "1936", "3000", "3128", "8000", "8080", "8081", "8404", "8443")
_MAIL_DNS_AND_LDAP_PORTS = ("25", "465", "587", "53", "853", "389", "636")
_PLAIN_PORTS = frozenset((*_WEB_PORTS, *_MAIL_DNS_AND_LDAP_PORTS, *KUBERNETES_PORTS))
"""Not among them are those of databases, and of the agents that report their roles, such as 8008, 8200 and 9200."""
_PLAIN_PAGE = re.compile(
    r"/?((api(/v\d+)?|actuator|-)/)?(health([-_]?check)?|healthy|healthz|readyz|livez|alive|ping|up|index)?(\.\w+)?/?"
)
_ROLE_WORD = re.compile(
    r"primary|master|leader|active|replica|standby|slave|writ|role|promot|\b(rw|db)\b"
    r"|postgres|pgsql|patroni|mysql|maria|redis|valkey|mongo|drbd|vault",
    re.IGNORECASE,
)
"""The names of roles, and of programs that have one active host."""
_TIMING_KEYS = ("interval", "timeout", "rise", "fall", "init_fail", "yield_after")
_PLAIN_KEYS = frozenset(("type", "unit", "port", "path", "status_code", "query", "name", "client_port", *_TIMING_KEYS))


def is_health_check(track: Block) -> bool:
    """Return whether no part of a track can ask for a role."""
    return not _may_ask_for_role(track) and not find_unknown_part(track)


def find_unknown_part(track: Block) -> str:
    """Return the key, `port` or `path`, that is the only reason why a track might ask for a role; or ''."""
    kind = TYPES.get(str(track.get("type")).lower())
    if kind is None or kind.check == "DNS_CHECK" or _may_ask_for_role(track):
        return ""
    if not _PLAIN_PAGE.fullmatch(str(track.get("path", ""))):
        return "path"
    return "" if str(track.get("port", kind.port)) in _PLAIN_PORTS else "port"


def _may_ask_for_role(track: Block) -> bool:
    """A mount or a target usually stands for the one host that has the shared disk."""
    kind = TYPES.get(str(track.get("type")).lower())
    if (kind is not None and kind.has_primary) or not _PLAIN_KEYS.issuperset(track):
        return True
    if "unit" in track and not track_check.unit_name(str(track["unit"])).endswith((".service", ".socket")):
        return True
    return any(_ROLE_WORD.search(str(track.get(key, ""))) for key in ("unit", "path", "name", "query"))
