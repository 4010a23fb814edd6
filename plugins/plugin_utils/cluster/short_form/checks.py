# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the health checks of a service or a tracked port from keys such as `path`; pure.

`written` is the user's item of `services` or `track`, and its `type` is a row of service_types.py. Each row names one
of the functions `make_*`. It gets the `keyword` of the type's check, such as HTTP_GET, and returns checks by keyword.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import CHECKS
from ansible_collections.lvs.cluster.plugins.module_utils.network import SSH_PORTS
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    get_options,
    has_any,
    has_nested_key,
    is_false,
    is_on,
    override,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Context

PATRONI_PORT = 8008
_CHECK_CLASSES = {check.keyword: check for check in model.CHECKS}
_SHALLOW_CHECKS = ("TCP_CHECK", "PING_CHECK", "BFD_CHECK", "FILE_CHECK", "UPSTREAM_CHECK")
"""These can pass without the application, so they cannot take the place of its check."""
_FRONT_PAGE_STATUSES = ("200-399", 401)
"""Unlike a health page, the front page of a working site may redirect, or ask for a login."""
_ANY_DNS_RESPONSE = {
    "payload": "4c5601000001000000000000096c6f63616c686f73740000010001",
    "require_reply": "4c56",
    "max_reply_length": 512,
}
"""Asks for the address of localhost, and compares only the ID. DNS_CHECK needs a name that the server has, and
resolvers and authoritative servers have none in common."""
_AGENT_ONLY_OPTIONS = {"HTTP_GET": "tls_fallback", "SSL_GET": "reject_expired", "PING_CHECK": "optional"}
_ACCOUNT_OPTIONS = {"login": "login", "password": "passwd"}
UPSTREAM_TIMERS = {"delay_loop": 10, "warmup": 1, "connect_timeout": 5, "retry": 2, "delay_before_retry": 1}
"""Each of these queries goes upstream, where it can be slow or get lost."""
TRACKED_UPSTREAM_TIMERS = {keyword: UPSTREAM_TIMERS[keyword] for keyword in ("delay_loop", "connect_timeout")}
_LONG_OPTIONS_BY_KEY = {
    "path": ("HTTP_GET.url[0].path", "SSL_GET.url[0].path"),
    "status_code": ("HTTP_GET.url[0].status_code", "SSL_GET.url[0].status_code"),
    "query": ("DNS_CHECK.name", "UPSTREAM_CHECK.fallback_name"),
    "patroni": ("HTTP_GET.connect_port", "SSL_GET.connect_port"),
    "login": ("PGSQL_CHECK.login", "MYSQL_CHECK.login", "REDIS_CHECK.login"),
    "password": ("PGSQL_CHECK.passwd", "MYSQL_CHECK.passwd", "REDIS_CHECK.passwd"),
    "database": ("PGSQL_CHECK.database", "MYSQL_CHECK.database"),
}


def is_removed(keyword: str, written: Block) -> bool:
    """Return whether the user has removed a check: by setting it to false, or by listing all checks in `checks`."""
    if keyword in written:
        return is_false(written[keyword])
    return "checks" in written


def list_user_checks(written: Block) -> list[str]:
    """Return the keywords of the checks that the user has written and that need the application to pass."""
    named = [keyword for keyword in CHECKS if keyword in written and keyword not in _SHALLOW_CHECKS]
    return [keyword for keyword in named if not is_removed(keyword, written)]


def make_http_check(keyword: str, written: Block) -> Block:
    """Return an HTTP_GET or SSL_GET of `path`, or else of the front page."""
    url = {"path": written.get("path", "/")}
    if "status_code" in written:
        url["status_code"] = written["status_code"]
    elif "path" not in written:
        url["status_code"] = list(_FRONT_PAGE_STATUSES)
    names_site = has_nested_key(written, "virtualhost", "sni_name")  # also in the check, or in a real server
    if keyword == "SSL_GET" and names_site:
        return {keyword: {"enable_sni": True, "reject_expired": True, "url": [url]}}
    return {keyword: {"url": [url]}}


def make_dns_check(keyword: str, written: Block) -> Block:
    """Return a DNS_CHECK of the user's `query`, or else a UDP_CHECK that accepts any DNS response."""
    if "query" in written:
        return {keyword: {"type": "A", "name": written["query"]}}
    has_user_check = keyword in written
    return {} if has_user_check else {"UDP_CHECK": dict(_ANY_DNS_RESPONSE)}


def make_udp_checks(keyword: str, written: Block) -> Block:
    """Return a UDP_CHECK, which finds a closed port, and a PING_CHECK, which finds a dead host.

    If the user's UDP_CHECK requires a reply, it finds both, and nothing is added.
    """
    expects_reply = has_option(written, keyword, "require_reply")
    return {} if expects_reply else {keyword: {}, "PING_CHECK": {"optional": True}}


def make_login_check(keyword: str, written: Block) -> Block:
    """Return a check whose only options are the user's `login` and `password`, if any."""
    return {keyword: {option: written[key] for key, option in _ACCOUNT_OPTIONS.items() if key in written}}


def make_upstream_check(dns_checks: Block, written: Block, timers: Block) -> Block:
    """Return an UPSTREAM_CHECK, which finds a resolver that has lost its upstream servers.

    dns_checks: the result of make_dns_check. If the user has replaced those checks, nothing is added.
    """
    is_replaced = not dns_checks or "checks" in written
    if is_replaced:
        return {}
    options = {"fallback_name": written["query"], **timers} if "query" in written else dict(timers)
    for timer, default in timers.items():  # the service's timers can only make the check gentler
        if isinstance(written.get(timer), (int, float)):
            options[timer] = max(default, written[timer])
    return {"UPSTREAM_CHECK": options}


def slow_down_query(checks: Block, written: Block) -> Block:
    """Return the checks of a `track` with its DNS query only once a second, since a resolver may forward each query.

    An added UDP_CHECK, which awaits no response, still finds a closed port at the usual interval.
    """
    if "query" not in written or has_any(written, "interval", "UDP_CHECK"):
        return checks
    query = {**checks["DNS_CHECK"], "delay_loop": 1}
    return {**checks, "DNS_CHECK": query, "UDP_CHECK": {"payload": _ANY_DNS_RESPONSE["payload"]}}


def drop_agent_options(checks: Block) -> None:
    """Remove the options that keepalived does not know from these checks, in place."""
    for keyword, option in _AGENT_ONLY_OPTIONS.items():
        checks.get(keyword, {}).pop(option, None)


def choose_tcp_options(port: object) -> Block:
    """Return the options of the agent's TCP_CHECK for this port: half_open for SSH, so that sshd sees no connection."""
    is_ssh = str(port) in map(str, SSH_PORTS)
    return {"half_open": True} if is_ssh else {}


def has_option(written: Block, keyword: str, option: str) -> bool:
    """Return whether the user has given a check this option."""
    return get_options(written, keyword).get(option, False) is not False


def make_primary_checks(query: str, keyword: str, written: Block) -> Block:
    """Return the checks that find a database's primary: a request to Patroni, an SQL query, or both.

    Each comes with the keyword that tells a standby from a failed server.
    query: gives a row only on a server that accepts writes.
    """
    keywords: Block = {}
    if is_on(written.get("patroni")):
        patroni_keyword = choose_patroni_check(written)
        patroni_check = {"connect_port": _get_patroni_port(written), "url": [{"path": "/primary"}]}
        if patroni_keyword == "HTTP_GET":
            patroni_check["tls_fallback"] = True
        keywords.update({patroni_keyword: patroni_check, "standby_status": 503})
    has_account = "login" in written or has_option(written, keyword, "login")
    if has_account:
        sql_check = {"login": written.get("login"), "request": query}
        if "password" in written:
            sql_check["passwd"] = written["password"]
        if "database" in written or keyword == "PGSQL_CHECK":
            sql_check["database"] = written.get("database", "postgres")
        keywords.update({keyword: sql_check, "no_row_is_standby": True})
    return keywords


def _get_patroni_port(written: Block) -> object:
    """Return the port of Patroni's REST API. The key `patroni` is either true or that port."""
    return PATRONI_PORT if habits.truth(written["patroni"]) else written["patroni"]


def choose_patroni_check(written: Block) -> str:
    """Return the keyword of the check that asks Patroni: HTTP_GET, or SSL_GET if the user has written only that.

    An SSL_GET of another address or port does not count, because it is meant for another program.
    """
    user_checks = list_user_checks(written)
    has_only_tls = "SSL_GET" in user_checks and "HTTP_GET" not in user_checks
    tls_options, port = get_options(written, "SSL_GET"), _get_patroni_port(written)
    asks_elsewhere = "connect_ip" in tls_options or str(tls_options.get("connect_port", port)) != str(port)
    return "SSL_GET" if has_only_tls and not asks_elsewhere else "HTTP_GET"


def merge_keywords(defaults: Block, written: Block, block_class: type) -> Block:
    """Return the defaults updated with the user's keywords. Checks are merged option by option.

    An HTTP_GET or SSL_GET that the user has added requests / by default.
    """
    merged = override(defaults, written, block_class)
    for keyword in CHECKS:
        if keyword not in defaults:
            continue
        options = written.get(keyword)
        if is_removed(keyword, written):
            del merged[keyword]
        elif isinstance(options, dict):
            merged[keyword] = override(defaults[keyword], options, _CHECK_CLASSES[keyword])
        elif options is None or habits.truth(options):  # the check is only named, or switched on
            merged[keyword] = defaults[keyword]
    for keyword in ("HTTP_GET", "SSL_GET"):
        is_added_by_user = keyword not in defaults and isinstance(written.get(keyword), dict)
        if is_added_by_user:
            merged[keyword] = override({"url": [{"path": "/"}]}, written[keyword], _CHECK_CLASSES[keyword])
    return merged


def set_port(keywords: Block, port: object) -> Block:
    """Return the keywords with this port as the default connect_port of each check that connects to a port."""
    completed = dict(keywords)
    for keyword, check_class in _CHECK_CLASSES.items():
        needs_port = issubclass(check_class, model.NetworkCheck) and keyword != "PING_CHECK"
        if needs_port and isinstance(keywords.get(keyword), dict):
            completed[keyword] = override({"connect_port": port}, keywords[keyword], check_class)
    return completed


def note_short_paths(context: Context, written: Block, short_path: str, long_path: str) -> None:
    """Record which key each option of a check comes from, so that a finding about the option names the user's key."""
    for key in written.keys() & _LONG_OPTIONS_BY_KEY.keys():
        for option in _LONG_OPTIONS_BY_KEY[key]:
            context.short_paths[f"{long_path}.{option}"] = f"{short_path}.{key}"
