# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of service: one row for `services` and `track` alike, and the keys that an item of each type may have.

A type has the keywords that lost the fewest requests in the fault matrix, and docs/services.md gives the reason
for each. Users rely on these values, so a release changes one only to correct a result that harms clients.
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
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Reading, has_any, is_on

Keywords = Mapping[str, object]


class ServiceType(NamedTuple):
    """One value of `type`."""

    port: int | None
    """None: the user has to name it."""
    keywords: Mapping[str, Keywords]
    """Those of each virtual server, by protocol."""
    check: str = ""
    """The keyword of the application's check."""
    ask: Callable[[str, Block], Block] | None = None
    """Makes that check. A client's request to the VIP follows from it (health/client_checks.py)."""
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
        """Return its check with the keywords that belong to it, unless the user has chosen another kind of check."""
        own_checks = checks.list_own_checks(written)
        is_wanted = not own_checks or self.check in own_checks or has_any(written, *self.check_keys)
        return self.ask(self.check, written) if self.ask and is_wanted else {}


class Service(NamedTuple):
    """An item of `services`, for one port of its list."""

    kind: ServiceType
    written: Block
    path: str
    heads: list[tuple[Block, str]]
    """The key `address` of each of its virtual servers, with the place that it comes from."""
    has_one_primary: bool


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
_NAMES = {"UDP": _QUERIES, "TCP": {**_CONNECTIONS, **_QUERY_TIMERS}}
_DATABASE = ServiceType(None, {"TCP": {**ONE_PRIMARY, **_HOST_CHECK}}, has_idle_clients=True, has_primary=True)
_AGENT_CHECKS = frozenset(check.keyword for check in model.OWN_CHECKS)
_PAGE = ("path", "status_code")
_ACCOUNT = ("login", "password", "database")

TYPES = {
    "http": ServiceType(80, {"TCP": _PAGES}, "HTTP_GET", checks.ask_for_page, _PAGE),
    "https": ServiceType(443, {"TCP": _PAGES}, "SSL_GET", checks.ask_for_page, _PAGE),
    "tcp": ServiceType(None, {"TCP": _CONNECTIONS}, has_idle_clients=True),
    "udp": ServiceType(None, {"UDP": _FLOWS}, "UDP_CHECK", checks.ask_udp_port),
    "dns": ServiceType(53, _NAMES, "DNS_CHECK", checks.ask_for_name, ("query",), is_resolver=True),
    "postgresql": _DATABASE._replace(
        port=5432,
        check="PGSQL_CHECK",
        ask=partial(checks.ask_database, "select 1 where not pg_is_in_recovery()"),
        check_keys=("patroni", *_ACCOUNT),
        needs_login=True,
    ),
    "mysql": _DATABASE._replace(
        port=3306,
        # It has no TCP_CHECK, because MySQL blocks a host that connects without logging in.
        keywords={"TCP": {**ONE_PRIMARY, "connect_timeout": 3}},
        check="MYSQL_CHECK",
        ask=partial(checks.ask_database, "select 1 from dual where concat(@@global.read_only) in ('0', 'OFF')"),
        check_keys=_ACCOUNT,
        needs_login=True,
    ),
    "redis": _DATABASE._replace(
        port=6379, check="REDIS_CHECK", ask=checks.ask_with_account, check_keys=("login", "password")
    ),
}


def find_type(written: Block) -> ServiceType | None:
    """Return the type that an item of `services` or `track` names, in any case."""
    return TYPES.get(str(written.get("type")).lower())


def read_type(reading: Reading, written: Block, path: str) -> ServiceType | None:
    """Return the type that a block names, and refuse the keys that do not fit it."""
    name = str(written.get("type", "")).lower()
    if name not in TYPES:
        _refuse_type(reading, name, written, path)
        return None
    kind = TYPES[name]
    for key in OF_CHECK:
        if key in written and key not in kind.check_keys:
            fitting = " or ".join(other for other in TYPES if key in TYPES[other].check_keys)
            reading.refuse("unknown-keyword", f"{path}.{key}", f"the type {name} has no {key}", f"it is for {fitting}")
        elif is_on(written.get(key)):
            word = checks.choose_patroni_check(written) if key == "patroni" else kind.check
            _require_check_of_key(reading, word, written, f"{path}.{key}")
    _warn_of_replaced_keys(reading, kind.check, written, path)
    has_other_check = any(word != kind.check for word in checks.list_own_checks(written))
    if kind.needs_login:
        _require_primary_check(reading, kind, written, path)
    elif reading.has_keepalived and kind.check in _AGENT_CHECKS and not has_other_check:
        _refuse_keepalived(reading, kind, path)
    return kind


def _refuse_type(reading: Reading, name: str, written: Block, path: str) -> None:
    """Refuse a type that is unknown or missing. name: the user's, in lower case."""
    meant = nearest(name, tuple(TYPES))
    remedy = f"did you mean '{meant}'?" if meant else f"write one of {', '.join(TYPES)}"
    if name:
        reading.refuse("bad-value", f"{path}.type", f"{quote_value(written['type'])} is not a type of service", remedy)
    else:
        reading.refuse("missing-keyword", f"{path}.type", "this required key is missing", remedy)


def _warn_of_replaced_keys(reading: Reading, word: str, written: Block, path: str) -> None:
    """Warn of `path` and `status_code` if the user's `url` replaces the type's whole list, into which they go."""
    if checks.has_option(written, word, "url") or checks.has_option(written, word, "urls"):
        for key in ("path", "status_code"):
            if key in written:
                message = f"it has no effect, because the url of {word} replaces the type's"
                reading.warn("keyword-without-effect", f"{path}.{key}", message, "move it into that url")


def _require_check_of_key(reading: Reading, word: str, written: Block, path: str) -> None:
    """Refuse a key such as `login` if the user has removed the check `word`, which it is for."""
    if checks.is_removed(word, written):
        cause = f"`{word}: false`" if word in written else "`checks`"
        remedy = "remove one of them. Further checks can stand beside `type`, each under its own keyword"
        reading.refuse("bad-value", path, f"it needs the type's {word}, which {cause} removes", remedy)


def _require_primary_check(reading: Reading, kind: ServiceType, written: Block, path: str) -> None:
    """Refuse a database whose checks cannot tell the primary from a replica, which would then get the writes."""
    own_checks = checks.list_own_checks(written)
    has_login = "login" in written
    has_no_way = not (has_login or own_checks or is_on(written.get("patroni")))
    needs_agent = has_login or own_checks == [kind.check]
    or_patroni = "`patroni: true`, or " if "patroni" in kind.check_keys else ""
    if reading.has_keepalived and (needs_agent or has_no_way):
        _refuse_keepalived(reading, kind, path, or_patroni)
    elif has_any(written, "password", "database") and not has_login:
        remedy = "add the account's name as `login`"
        reading.refuse("missing-keyword", f"{path}.login", "this required key is missing", remedy)
    elif has_no_way:
        remedy = (
            f"add {or_patroni}the `login` and `password` of any account. If every server may get writes, add"
            f" `{kind.check}: {{}}`"
        )
        reading.refuse("missing-keyword", path, "the check needs a way to tell the primary from a replica", remedy)


def _refuse_keepalived(reading: Reading, kind: ServiceType, path: str, other_ways: str = "") -> None:
    """Refuse a type whose check only the agent runs. other_ways: further remedies, with `or` at their end."""
    harm = "a replica would get the writes" if kind.has_primary else "a failed server would keep its clients"
    message = f"keepalived does not run {kind.check}, so {harm}"
    is_track = ".track" in path
    own_check = "in place of `type` a `script`" if is_track else "a MISC_CHECK"

    wanted = "the primary" if kind.has_primary else "a working server"
    remedy = f"use director_engine: agent, or {other_ways}{own_check} that passes only on {wanted}"
    reading.refuse("agent-only", path, message, remedy)
