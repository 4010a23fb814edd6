# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of service: one row for `services` and `track` alike, and the keys that an item of each type may have.

A type has the keywords that lost the fewest requests in the fault matrix, and docs/services.md gives the reason
for each. Users rely on these values, so a release changes one only to correct a result that harms clients.
`written` is an item as the user wrote it, and `path` names that item in findings.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import nearest
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import checks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import BY_ORDER, OF_CHECK, Block
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Context, has_any, is_on

Keywords = Mapping[str, object]


class ServiceType(NamedTuple):
    """One value of `type`."""

    port: int | None
    """None: the user has to name it."""
    keywords: Mapping[str, Keywords]
    """Those of each virtual server, by protocol."""
    check_keyword: str = ""
    """The keyword of the application's check."""
    check_factory: Callable[[str, Block], Block] | None = None
    """Makes that check from its keyword and the user's item. health/client_checks.py imitates the check."""
    check_keys: tuple[str, ...] = ()
    """Those of keys.OF_CHECK."""
    has_idle_clients: bool = False
    """Whether connections commonly stay open for hours without a packet."""
    has_primary: bool = False
    """Whether only one of its servers accepts writes, and its check can ask which."""
    needs_login: bool = False
    """Whether the check can ask that only with an account."""
    is_resolver: bool = False
    """Whether its servers may depend on an upstream."""

    def make_checks(self, written: Block) -> Block:
        """Return the type's checks for the user's item, or {} if the user has written only other kinds of check."""
        user_checks = checks.list_user_checks(written)
        is_wanted = not user_checks or self.check_keyword in user_checks or has_any(written, *self.check_keys)
        return self.check_factory(self.check_keyword, written) if self.check_factory and is_wanted else {}


class Service(NamedTuple):
    """An item of `services`, for one port of its list."""

    type: ServiceType
    written: Block
    path: str
    addresses: list[tuple[Block, str]]
    """For each of its VIPs: {"address": VIP}, or {} if `written` says where it listens; and the path of that VIP."""
    has_one_primary: bool


_HASH: Keywords = {"lvs_sched": "mh", "mh_port": True, "mh_fallback": True}
HASHED_CONNECTIONS: Keywords = {**_HASH, "sloppy_tcp": True}
"""In place of wlc. Every director then chooses the same server for a connection, however busy that server is."""
_TIMERS: Keywords = {"delay_loop": 1, "delay_before_retry": 0.2}
_HOST_CHECK: Keywords = {"TCP_CHECK": {"connect_timeout": 1}}
_JOINING_AND_LEAVING: Keywords = {"check_first": True, "drain_timeout": 300}
_CONNECTIONS: Keywords = {
    "lvs_sched": "wlc",
    **_TIMERS,
    "inhibit_on_failure": True,
    "redispatch": True,
    "fail_open": True,
    **_JOINING_AND_LEAVING,
    **_HOST_CHECK,
}
_WEB: Keywords = {**_CONNECTIONS, "bad_response_grace": 4, "max_delay_loop": 10}
_FLOWS: Keywords = {**_HASH, **_TIMERS, "connect_timeout": 2, "fail_open": True, **_JOINING_AND_LEAVING}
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
_DNS = {"UDP": _QUERIES, "TCP": {**_CONNECTIONS, **_QUERY_TIMERS}}
_DATABASE = ServiceType(None, {"TCP": {**ONE_PRIMARY, **_HOST_CHECK}}, has_idle_clients=True, has_primary=True)
_AGENT_CHECKS = frozenset(check.keyword for check in model.OWN_CHECKS)
_MYSQL_QUERY = "select 1 from dual where concat(@@global.read_only) in ('0', 'OFF')"
_PAGE_KEYS = ("path", "status_code")
_ACCOUNT_KEYS = ("login", "password", "database")

TYPES = {
    "http": ServiceType(80, {"TCP": _WEB}, "HTTP_GET", checks.make_http_check, _PAGE_KEYS),
    "https": ServiceType(443, {"TCP": _WEB}, "SSL_GET", checks.make_http_check, _PAGE_KEYS),
    "tcp": ServiceType(None, {"TCP": _CONNECTIONS}, has_idle_clients=True),
    "udp": ServiceType(None, {"UDP": _FLOWS}, "UDP_CHECK", checks.make_udp_checks),
    "dns": ServiceType(53, _DNS, "DNS_CHECK", checks.make_dns_check, ("query",), is_resolver=True),
    "postgresql": _DATABASE._replace(
        port=5432,
        check_keyword="PGSQL_CHECK",
        check_factory=partial(checks.make_primary_checks, "select 1 where not pg_is_in_recovery()"),
        check_keys=("patroni", *_ACCOUNT_KEYS),
        needs_login=True,
    ),
    "mysql": _DATABASE._replace(
        port=3306,
        # It has no TCP_CHECK, because MySQL blocks a host that connects without logging in.
        keywords={"TCP": {**ONE_PRIMARY, "connect_timeout": 3}},
        check_keyword="MYSQL_CHECK",
        check_factory=partial(checks.make_primary_checks, _MYSQL_QUERY),
        check_keys=_ACCOUNT_KEYS,
        needs_login=True,
    ),
    "redis": _DATABASE._replace(
        port=6379, check_keyword="REDIS_CHECK", check_factory=checks.make_login_check, check_keys=("login", "password")
    ),
}


def find_type(written: Block) -> ServiceType | None:
    """Return the type that an item of `services` or `track` names, ignoring case, or None."""
    return TYPES.get(str(written.get("type")).lower())


def read_type(context: Context, written: Block, path: str) -> ServiceType | None:
    """Return the type that an item names, or None if that is unknown. Refuse the keys that do not fit the type."""
    name = str(written.get("type", "")).lower()
    if name not in TYPES:
        _refuse_type(context, name, written, path)
        return None
    service_type = TYPES[name]
    for key in OF_CHECK:
        if key in written and key not in service_type.check_keys:
            types_with_key = " or ".join(other for other in TYPES if key in TYPES[other].check_keys)
            remedy = f"it is for {types_with_key}"
            context.refuse("unknown-keyword", f"{path}.{key}", f"the type {name} has no {key}", remedy)
        elif is_on(written.get(key)):
            keyword = checks.choose_patroni_check(written) if key == "patroni" else service_type.check_keyword
            _require_check_of_key(context, keyword, written, f"{path}.{key}")
    _warn_of_replaced_keys(context, service_type.check_keyword, written, path)
    has_other_check = any(keyword != service_type.check_keyword for keyword in checks.list_user_checks(written))
    if service_type.needs_login:
        _require_primary_check(context, service_type, written, path)
    elif context.has_keepalived and service_type.check_keyword in _AGENT_CHECKS and not has_other_check:
        _refuse_keepalived(context, service_type, path)
    return service_type


def _refuse_type(context: Context, name: str, written: Block, path: str) -> None:
    """Refuse a type that is unknown or missing. name: the user's, in lower case."""
    similar_type = nearest(name, tuple(TYPES))
    remedy = f"did you mean '{similar_type}'?" if similar_type else f"write one of {', '.join(TYPES)}"
    if name:
        context.refuse("bad-value", f"{path}.type", f"{quote_value(written['type'])} is not a type of service", remedy)
    else:
        context.refuse("missing-keyword", f"{path}.type", "this required key is missing", remedy)


def _warn_of_replaced_keys(context: Context, keyword: str, written: Block, path: str) -> None:
    """Warn that `path` and `status_code` have no effect if the user has given the check `keyword` its own `url`."""
    if checks.has_option(written, keyword, "url") or checks.has_option(written, keyword, "urls"):
        for key in ("path", "status_code"):
            if key in written:
                message = f"it has no effect, because the url of {keyword} replaces the type's"
                context.warn("keyword-without-effect", f"{path}.{key}", message, "move it into that url")


def _require_check_of_key(context: Context, keyword: str, written: Block, path: str) -> None:
    """Refuse the key at this path, such as `login`, if the user has removed the check `keyword` that would use it."""
    if checks.is_removed(keyword, written):
        cause = f"`{keyword}: false`" if keyword in written else "`checks`"
        remedy = "remove one of them. Further checks can stand beside `type`, each under its own keyword"
        context.refuse("bad-value", path, f"it needs the type's {keyword}, which {cause} removes", remedy)


def _require_primary_check(context: Context, service_type: ServiceType, written: Block, path: str) -> None:
    """Refuse a database whose checks cannot tell the primary from a replica, which would then get the writes."""
    user_checks = checks.list_user_checks(written)
    has_login = "login" in written
    cannot_find_primary = not (has_login or user_checks or is_on(written.get("patroni")))
    needs_agent = has_login or user_checks == [service_type.check_keyword]
    or_patroni = "`patroni: true`, or " if "patroni" in service_type.check_keys else ""
    if context.has_keepalived and (needs_agent or cannot_find_primary):
        _refuse_keepalived(context, service_type, path, or_patroni)
    elif has_any(written, "password", "database") and not has_login:
        remedy = "add the account's name as `login`"
        context.refuse("missing-keyword", f"{path}.login", "this required key is missing", remedy)
    elif cannot_find_primary:
        remedy = (
            f"add {or_patroni}the `login` and `password` of any account. If every server may get writes, add"
            f" `{service_type.check_keyword}: {{}}`"
        )
        context.refuse("missing-keyword", path, "the check needs a way to tell the primary from a replica", remedy)


def _refuse_keepalived(context: Context, service_type: ServiceType, path: str, other_remedies: str = "") -> None:
    """Refuse a type whose check keepalived cannot run. other_remedies: a phrase that ends with ", or ", if any."""
    harm = "a replica would get the writes" if service_type.has_primary else "a failed server would keep its clients"
    message = f"keepalived does not run {service_type.check_keyword}, so {harm}"
    is_track = ".track" in path
    replacement = "in place of `type` a `script`" if is_track else "a MISC_CHECK"
    right_server = "the primary" if service_type.has_primary else "a working server"
    remedy = f"use director_engine: agent, or {other_remedies}{replacement} that passes only on {right_server}"
    context.refuse("agent-only", path, message, remedy)
