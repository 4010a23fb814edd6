# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the health checks of a service or a tracked port from keys such as `path`; pure.

Each row of service_types.py names one of the functions `ask_*`. They get the keyword of the type's check.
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
    has_key,
    is_on,
    override,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Reading

PATRONI_PORT = 8008
_BLOCKS = {check.keyword: check for check in model.CHECKS}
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
TRACKED_UPSTREAM_TIMERS = {word: UPSTREAM_TIMERS[word] for word in ("delay_loop", "connect_timeout")}
_DESTINATIONS = {
    "path": ("HTTP_GET.url[0].path", "SSL_GET.url[0].path"),
    "status_code": ("HTTP_GET.url[0].status_code", "SSL_GET.url[0].status_code"),
    "query": ("DNS_CHECK.name", "UPSTREAM_CHECK.fallback_name"),
    "patroni": ("HTTP_GET.connect_port", "SSL_GET.connect_port"),
    "login": ("PGSQL_CHECK.login", "MYSQL_CHECK.login", "REDIS_CHECK.login"),
    "password": ("PGSQL_CHECK.passwd", "MYSQL_CHECK.passwd", "REDIS_CHECK.passwd"),
    "database": ("PGSQL_CHECK.database", "MYSQL_CHECK.database"),
}
"""The options of the long form into which each key goes."""


def is_removed(word: str, written: Block) -> bool:
    """Return whether the user has taken away a check of the type: with `false`, or with a whole list of `checks`."""
    if word in written:
        return habits.truth(written[word]) is False
    return "checks" in written


def list_own_checks(written: Block) -> list[str]:
    """Return the keywords of the user's checks of the application."""
    named = [word for word in CHECKS if word in written and word not in _SHALLOW_CHECKS]
    return [word for word in named if not is_removed(word, written)]


def ask_for_page(word: str, written: Block) -> Block:
    """Return the check of a web server."""
    url = {"path": written.get("path", "/")}
    if "status_code" in written:
        url["status_code"] = written["status_code"]
    elif "path" not in written:
        url["status_code"] = list(_FRONT_PAGE_STATUSES)
    names_site = has_key(written, "virtualhost", "sni_name")  # also in the check, or in a real server
    if word == "SSL_GET" and names_site:
        return {word: {"enable_sni": True, "reject_expired": True, "url": [url]}}
    return {word: {"url": [url]}}


def ask_for_name(word: str, written: Block) -> Block:
    """Return the check of a DNS server: the user's query, or else one to which any response will do."""
    if "query" in written:
        return {word: {"type": "A", "name": written["query"]}}
    has_own_check = word in written
    return {} if has_own_check else {"UDP_CHECK": dict(_ANY_DNS_RESPONSE)}


def ask_udp_port(word: str, written: Block) -> Block:
    """Return the checks of any UDP server. A closed port refuses the datagram, but a dead host only misses a ping."""
    expects_reply = has_option(written, word, "require_reply")
    return {} if expects_reply else {word: {}, "PING_CHECK": {"optional": True}}


def ask_with_account(word: str, written: Block) -> Block:
    """Return a check that needs nothing but an account, if the server has any."""
    return {word: {option: written[key] for key, option in _ACCOUNT_OPTIONS.items() if key in written}}


def make_upstream_check(application_check: Block, written: Block, timers: Block) -> Block:
    """Return the check that finds a resolver without an upstream, unless the user has replaced the type's query."""
    is_replaced = not application_check or "checks" in written
    if is_replaced:
        return {}
    options = {"fallback_name": written["query"], **timers} if "query" in written else dict(timers)
    for word in timers.keys() & written.keys():  # the service's timers can only make it gentler
        if isinstance(written[word], (int, float)):
            options[word] = max(timers[word], written[word])
    return {"UPSTREAM_CHECK": options}


def spare_upstream(conditions: Block, written: Block) -> Block:
    """Return the conditions of a `track` with its `query` once a second, because a resolver may pass each one on.

    A query for localhost, which needs no response, still finds a closed port at the usual interval.
    """
    if "query" not in written or has_any(written, "interval", "UDP_CHECK"):
        return conditions
    query = {**conditions["DNS_CHECK"], "delay_loop": 1}
    return {**conditions, "DNS_CHECK": query, "UDP_CHECK": {"payload": _ANY_DNS_RESPONSE["payload"]}}


def drop_agent_options(checks: Block) -> None:
    """Remove from the checks of a type what keepalived does not know."""
    for word, option in _AGENT_ONLY_OPTIONS.items():
        checks.get(word, {}).pop(option, None)


def choose_tcp_options(port: object) -> Block:
    """Return the options that the agent's TCP_CHECK of this port needs. An SSH server must not see the connection."""
    is_ssh = str(port) in map(str, SSH_PORTS)
    return {"half_open": True} if is_ssh else {}


def has_option(written: Block, word: str, option: str) -> bool:
    """Return whether the user has given a check this option."""
    return get_options(written, word).get(option, False) is not False


def ask_database(query: str, word: str, written: Block) -> Block:
    """Return the checks that find the primary. query: gives a row only on a server that accepts writes."""
    keywords: Block = {}
    if is_on(written.get("patroni")):
        page_check = choose_patroni_check(written)
        page = {"connect_port": _get_patroni_port(written), "url": [{"path": "/primary"}]}
        if page_check == "HTTP_GET":
            page["tls_fallback"] = True
        keywords.update({page_check: page, "standby_status": 503})
    has_account = "login" in written or has_option(written, word, "login")
    if has_account:
        check = {"login": written.get("login"), "request": query}
        if "password" in written:
            check["passwd"] = written["password"]
        if "database" in written or word == "PGSQL_CHECK":
            check["database"] = written.get("database", "postgres")
        keywords.update({word: check, "no_row_is_standby": True})
    return keywords


def _get_patroni_port(written: Block) -> object:
    """Return the port of Patroni's REST API. The key `patroni` is either true or that port."""
    return PATRONI_PORT if habits.truth(written["patroni"]) else written["patroni"]


def choose_patroni_check(written: Block) -> str:
    """Return the keyword of the check that asks Patroni: the user's SSL_GET, unless that asks something else."""
    own_checks = list_own_checks(written)
    options, port = get_options(written, "SSL_GET"), _get_patroni_port(written)
    has_only_tls = "SSL_GET" in own_checks and "HTTP_GET" not in own_checks
    asks_elsewhere = "connect_ip" in options or str(options.get("connect_port", port)) != str(port)
    return "SSL_GET" if has_only_tls and not asks_elsewhere else "HTTP_GET"


def merge_keywords(defaults: Block, written: Block, block: type) -> Block:
    """Return the defaults with the user's keywords. A check keeps the options that the user has not written."""
    merged = override(defaults, written, block)
    for word in CHECKS:
        if word not in defaults:
            continue
        options = written.get(word)
        if is_removed(word, written):
            del merged[word]
        elif isinstance(options, dict):
            merged[word] = override(defaults[word], options, _BLOCKS[word])
        elif options is None or habits.truth(options):  # the check is only named, or switched on
            merged[word] = defaults[word]
    for word in ("HTTP_GET", "SSL_GET"):
        is_added_by_user = word not in defaults and isinstance(written.get(word), dict)
        if is_added_by_user:
            merged[word] = override({"url": [{"path": "/"}]}, written[word], _BLOCKS[word])
    return merged


def set_port(keywords: Block, port: object) -> Block:
    """Return the keywords with this port in each check that needs one."""
    completed = dict(keywords)
    for word, block in _BLOCKS.items():
        needs_port = issubclass(block, model.NetworkCheck) and word != "PING_CHECK"
        if needs_port and isinstance(keywords.get(word), dict):
            completed[word] = override({"connect_port": port}, keywords[word], block)
    return completed


def note_places(reading: Reading, written: Block, path: str, long_path: str) -> None:
    """Let the findings about a check's options point to the keys that they come from."""
    for key in written.keys() & _DESTINATIONS.keys():
        for option in _DESTINATIONS[key]:
            reading.places[f"{long_path}.{option}"] = f"{path}.{key}"
