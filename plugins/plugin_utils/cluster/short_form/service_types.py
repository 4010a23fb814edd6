# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of service, each with the keywords that lost the fewest requests in the fault matrix.

docs/howto/services.md gives the reason for each keyword. Users rely on these values, so a release changes one only
to correct a result that harms clients.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import BY_ORDER

Keywords = Mapping[str, object]


class ServiceType(NamedTuple):
    """One value of `type`."""

    port: int | None
    """None: the user has to name it."""
    keywords: Mapping[str, Keywords]
    """Those of each virtual server, by protocol."""
    check: str = ""
    """The keyword of the application's check; checks.py has its options."""
    check_keys: tuple[str, ...] = ()
    """Those of keys.OF_CHECK."""
    primary_query: str = ""
    """For a database: gives a row only on a server that accepts writes."""
    has_idle_clients: bool = False
    """Whether connections commonly stay open for hours without a packet."""
    has_primary: bool = False
    """Whether only one of its servers accepts writes, and its check can ask which."""


_HASH: Keywords = {"lvs_sched": "mh", "mh_port": True, "mh_fallback": True}
HASHED_CONNECTIONS: Keywords = {**_HASH, "sloppy_tcp": True}
"""In place of wlc. Every director then chooses the same server for a connection, however busy that server is."""
_TIMERS: Keywords = {"delay_loop": 1, "delay_before_retry": 0.2}
_HOST_CHECK: Keywords = {"TCP_CHECK": {"connect_timeout": 1}}
_MEMBERS: Keywords = {"check_first": True, "drain_timeout": 300}
_CONNECTIONS: Keywords = {
    "lvs_sched": "wlc",
    **_TIMERS,
    "inhibit_on_failure": True,
    "redispatch": True,
    "fail_open": True,
    **_MEMBERS,
    **_HOST_CHECK,
}
_PAGES: Keywords = {**_CONNECTIONS, "bad_response_grace": 4, "max_delay_loop": 10}
_FLOWS: Keywords = {**_HASH, **_TIMERS, "connect_timeout": 2, "fail_open": True, **_MEMBERS}
_QUERY_TIMERS: Keywords = {"connect_timeout": 2, "retry": 1}
_QUERIES: Keywords = {
    "lvs_sched": "rr",
    "ops": True,
    **_TIMERS,
    **_QUERY_TIMERS,
    "fail_open": True,
    "check_first": True,
}
ONE_PRIMARY: Keywords = {
    "lvs_sched": "fo",
    "weight": BY_ORDER,
    "sloppy_tcp": True,
    "alpha": True,
    "delay_loop": 1,
    "delay_before_retry": 1,
    "reset_connections": True,
}
_PAGE = ("path", "status_code")
_ACCOUNT = ("login", "password", "database")

TYPES = {
    "http": ServiceType(80, {"TCP": _PAGES}, "HTTP_GET", _PAGE),
    "https": ServiceType(443, {"TCP": _PAGES}, "SSL_GET", _PAGE),
    "tcp": ServiceType(None, {"TCP": _CONNECTIONS}, has_idle_clients=True),
    "udp": ServiceType(None, {"UDP": _FLOWS}, "UDP_CHECK"),
    "dns": ServiceType(53, {"UDP": _QUERIES, "TCP": {**_CONNECTIONS, **_QUERY_TIMERS}}, "DNS_CHECK", ("query",)),
    "postgresql": ServiceType(
        5432,
        {"TCP": {**ONE_PRIMARY, **_HOST_CHECK}},
        "PGSQL_CHECK",
        ("patroni", *_ACCOUNT),
        "select 1 where not pg_is_in_recovery()",
        has_idle_clients=True,
        has_primary=True,
    ),
    # It has no TCP_CHECK, because MySQL blocks a host that connects without logging in.
    "mysql": ServiceType(
        3306,
        {"TCP": {**ONE_PRIMARY, "connect_timeout": 3}},
        "MYSQL_CHECK",
        _ACCOUNT,
        "select 1 from dual where concat(@@global.read_only) in ('0', 'OFF')",
        has_idle_clients=True,
        has_primary=True,
    ),
    "redis": ServiceType(
        6379,
        {"TCP": {**ONE_PRIMARY, **_HOST_CHECK}},
        "REDIS_CHECK",
        ("login", "password"),
        has_idle_clients=True,
        has_primary=True,
    ),
}
