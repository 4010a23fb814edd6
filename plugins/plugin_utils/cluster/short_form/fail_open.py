# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a check of health from a check of a role; pure.

A check of health watches an application that is the same on every host. So a host may keep the VIP while the check
fails on all, and may finish its connections after a move. With a role, either would send writes to the wrong host.
Any unit, script, port or page can stand for a role, so a check is one of health only if each part is known not to.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import TYPES, find_type

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

KUBERNETES_PORTS = ("6443", "16443")
_WEB_PORTS = ("80", "443", "1936", "3000", "3128", "8000", "8080", "8081", "8404", "8443")
_MAIL_AND_DNS_PORTS = ("25", "465", "587", "53", "853")
_PLAIN_PORTS = frozenset((*_WEB_PORTS, *_MAIL_AND_DNS_PORTS, *KUBERNETES_PORTS))
"""Not among them are those of databases, and of the agents that report their roles, such as 8008, 8200 and 9200."""
_PLAIN_PAGE = re.compile(
    r"/?((api(/v\d+)?|actuator|-)/)?(health([-_]?check)?|healthy|healthz|readyz|livez|alive|ping|up|index)?(\.\w+)?/?"
)
_PLAIN_UNIT = re.compile(
    r"(haproxy|nginx|openresty|apache2|httpd|lighttpd|caddy|traefik|envoy|varnish|squid|stunnel4?|php[\d.]*-fpm"
    r"|named|bind9|unbound|dnsmasq|dnsdist|pdns|pdns-recursor|knot|kresd|nsd|coredns|pihole-FTL|AdGuardHome"
    r"|postfix|exim4?|kube-apiserver|kubelet|k3s|rke2-server)(@.*)?\.(service|socket)"
)
_DATABASES = r"postgres|pgsql|patroni|mysql|maria|redis|valkey|mongo"
_ROLE_WORD = re.compile(
    rf"primary|master|leader|active|replica|standby|slave|writ|role|promot|\b(rw|db)\b|drbd|vault|{_DATABASES}",
    re.IGNORECASE,
)
"""The names of roles, and of programs that have one active host."""
_TUNING_KEYS = ("interval", "timeout", "rise", "fall", "init_fail", "yield_after", "weight")
_CLIENT_KEYS = ("client_port", "virtualhost", "probe")
_PLAIN_KEYS = frozenset(
    ("type", "unit", "port", "path", "status_code", "query", "UPSTREAM_CHECK", "name", *_CLIENT_KEYS, *_TUNING_KEYS)
)


def is_health_check(track: Block) -> bool:
    """Return whether no part of a track can ask for a role."""
    return not _may_ask_for_role(track) and not find_unknown_part(track)


def names_database(track: Block) -> bool:
    """Return whether the unit, the process or the port is that of a database. A proxy may have that port too."""
    if "unit" in track and _PLAIN_UNIT.fullmatch(track_check.unit_name(str(track["unit"]))):
        return False
    ports = [str(kind.port) for kind in TYPES.values() if kind.has_primary]
    return str(track.get("port")) in ports or bool(re.search(_DATABASES, str(track.get("unit", track.get("process")))))


def find_unknown_part(track: Block) -> str:
    """Return the key, `unit`, `port` or `path`, of which only the user knows whether it stands for a role; or ''."""
    if _may_ask_for_role(track):
        return ""
    if "unit" in track and not _PLAIN_UNIT.fullmatch(track_check.unit_name(str(track["unit"]))):
        return "unit"
    kind = find_type(track)
    if kind is None or kind.is_resolver:
        return ""
    if not _PLAIN_PAGE.fullmatch(str(track.get("path", ""))):
        return "path"
    return "" if str(track.get("port", kind.port)) in _PLAIN_PORTS else "port"


def _may_ask_for_role(track: Block) -> bool:
    """A mount or a target usually stands for the one host that has the shared disk."""
    kind = find_type(track)
    if (kind is not None and kind.has_primary) or not _PLAIN_KEYS.issuperset(track):
        return True
    if "unit" in track and not track_check.unit_name(str(track["unit"])).endswith((".service", ".socket")):
        return True
    return any(_ROLE_WORD.search(str(track.get(key, ""))) for key in ("unit", "path", "name", "query"))
