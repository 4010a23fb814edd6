# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Guesses whether a tracked check tests health, or a role such as "is the primary"; pure.

A check of health watches an application that is the same on every host. So a host may keep the VIP while the check
fails on all ("fail open"), and may finish its connections after a move. With a role, either would send writes to the
wrong host. Any unit, script, port or page can stand for a role, so a check tests health only if each part is known to.
A known program vouches for its page, unless that names a role. `name`, `query` and a unit's instance decide nothing.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import TYPES, find_type

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

KUBERNETES_PORTS = ("6443", "16443")
_WEB_PORTS = ("80", "443", "1936", "3000", "3128", "8000", "8080", "8081", "8404", "8443")
_MAIL_AND_DNS_PORTS = ("25", "465", "587", "53", "853")
_HEALTH_PORTS = frozenset((*_WEB_PORTS, *_MAIL_AND_DNS_PORTS, *KUBERNETES_PORTS))
"""Not among them are those of databases, and of the agents that report their roles, such as 8008, 8200 and 9200."""
_HEALTH_PAGE = re.compile(
    r"/?((api(/v\d+)?|actuator|-)/)?(health([-_]?check)?|healthy|healthz|readyz|livez|alive|ping|up|index)?(\.\w+)?/?"
)
"""The pages that stand for health even if nothing says which program serves them."""
_KNOWN_UNIT = re.compile(
    r"(haproxy|nginx|openresty|apache2|httpd|lighttpd|caddy|traefik|envoy|varnish|squid|stunnel4?|php[\d.]*-fpm"
    r"|named|bind9|unbound|dnsmasq|dnsdist|pdns|pdns-recursor|knot|kresd|nsd|coredns|pihole-FTL|AdGuardHome"
    r"|postfix|exim4?|kube-apiserver|kubelet|k3s|rke2-server)(@.*)?\.(service|socket)"
)
_DATABASES = re.compile(r"postgres|pgsql|patroni|mysql|maria|redis|valkey|mongo")
_WITH_ONE_ACTIVE_HOST = re.compile(rf"{_DATABASES.pattern}|drbd|vault")
_WORD = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])")
_ROLE_WORD = re.compile(
    r"(is)?(primary|master|leader|active|replica|standby|slave|role|promoted?|rw|(read)?writ(e|er|e?able)|readonly)"
)
_PART_OF_ROLE = re.compile(
    r"primary|master|leader|(?<!inter)active|replica|standby|slave|writ|role|promot(?!ion)|read-only|sys/health"
)
"""Inside a longer word, these may or may not mean a role. Vault's sys/health passes only on its active host."""
_TUNING_KEYS = ("interval", "timeout", "rise", "fall", "init_fail", "yield_after", "weight")
_CLIENT_KEYS = ("client_port", "virtualhost", "probe")
_KNOWN_KEYS = frozenset(
    ("type", "unit", "port", "path", "status_code", "query", "UPSTREAM_CHECK", "name", *_CLIENT_KEYS, *_TUNING_KEYS)
)


class Guess(NamedTuple):
    """Whether a check is one of health or of a role, if its user has not said it."""

    is_health_check: bool
    doubtful_key: str = ""
    """The key, `unit`, `port` or `path`, of which only the user knows whether it stands for a role."""


_HEALTH_CHECK, _ROLE_CHECK = Guess(is_health_check=True), Guess(is_health_check=False)


def guess_purpose(track: Block, programs: Sequence[object] = ()) -> Guess:
    """Return whether the keys of a `track` describe a check of health, and which key leaves that in doubt.

    programs: the units and processes that are tracked with it, and so may serve its page.
    """
    if "process" in track:  # a program mostly has its unit's name
        return Guess(is_health_check=all(map(_is_known_program, habits.as_list(track["process"]))))
    service_type = find_type(track)
    page = str(track.get("path", ""))
    asks_for_primary = service_type is not None and service_type.has_primary
    has_unknown_condition = not _KNOWN_KEYS.issuperset(track)
    if asks_for_primary or has_unknown_condition or _names_role(page):
        return _ROLE_CHECK
    if "unit" in track and not _is_known_program(track["unit"]):
        return Guess(is_health_check=False, doubtful_key="" if _is_clearly_role(str(track["unit"])) else "unit")
    if service_type is None or service_type.is_resolver:
        return _HEALTH_CHECK
    if not _is_health_page(page, programs):
        return Guess(is_health_check=False, doubtful_key="path")
    is_health_port = str(track.get("port", service_type.port)) in _HEALTH_PORTS
    return _HEALTH_CHECK if is_health_port else Guess(is_health_check=False, doubtful_key="port")


def _is_health_page(page: str, programs: Sequence[object]) -> bool:
    """Return whether a page is known to stand for health: by its name, or by the programs that may serve it."""
    is_of_known_program = bool(programs) and all(map(_is_known_program, programs))
    has_health_name = bool(_HEALTH_PAGE.fullmatch(page))
    return (is_of_known_program or has_health_name) and not _may_name_role(page)


def names_database(track: Block) -> bool:
    """Return whether the tracked unit, process or port is a database's. The port of a known proxy's unit is not."""
    if "unit" in track and _is_known_program(track["unit"]):
        return False
    database_ports = [str(service_type.port) for service_type in TYPES.values() if service_type.has_primary]
    programs = habits.as_list(track.get("unit", track.get("process")))
    return str(track.get("port")) in database_ports or any(_DATABASES.search(str(program)) for program in programs)


def _is_known_program(name: object) -> bool:
    """Return whether this unit or process is known to do the same on every host, as a proxy does."""
    return bool(_KNOWN_UNIT.fullmatch(track_check.unit_name(str(name))))


def _is_clearly_role(unit: str) -> bool:
    """Return whether an unknown unit is so clearly a role that the user needs no warning.

    A mount or a target usually stands for the one host that has the shared disk.
    """
    is_program = track_check.unit_name(unit).endswith((".service", ".socket"))
    return not is_program or _names_role(unit) or bool(_WITH_ONE_ACTIVE_HOST.search(unit))


def _list_words(text: str) -> list[str]:
    """Return the words of a name or a path in lower case. /isPrimary has `is` and `primary`."""
    return [word.lower() for word in _WORD.findall(text)]


def _names_role(text: str) -> bool:
    """Return whether a whole word of the text is a role, such as `primary`."""
    return any(_ROLE_WORD.fullmatch(word) for word in _list_words(text))


def _may_name_role(page: str) -> bool:
    """Return whether a page may ask for a role, as /mysqlchk does. /health/db asks for a shared database's health."""
    words = _list_words(page)
    has_database = "db" in words or "pg" in words or bool(_WITH_ONE_ACTIVE_HOST.search(page.lower()))
    return bool(_PART_OF_ROLE.search(page.lower())) or (has_database and "health" not in words)
