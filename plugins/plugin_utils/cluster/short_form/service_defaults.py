# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the defaults of one virtual server: those of its type, adapted to the engine and the user's keywords; pure.

A default that would defeat a keyword gives way. Where that could cost clients, it stays, and the user gets a warning.
`written` is the user's item of `services`. `keywords` are those of its keys that this virtual server gets, under their
canonical names. A function that returns nothing changes `defaults` in place.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import CHECKS
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import checks, connections, keys, primaries
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import get_options, has_any, is_on
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import (
    HASHED_CONNECTIONS,
    ONE_PRIMARY,
    Service,
    ServiceType,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Context

_SYNONYMS = {"mh_port": ("sh_port", "flag_2"), "mh_fallback": ("sh_fallback", "flag_1")}
_HASH_FLAGS = (*_SYNONYMS, *(keyword for names in _SYNONYMS.values() for keyword in names))
"""All spellings of the flags of mh."""
_COUNTING_SCHEDULERS = ("lc", "wlc", "sed", "nq", "lblc", "lblcr", "ovf", "twos")
_AGENT_ONLY = ("fail_open", "sloppy_tcp", "bad_response_grace", "max_delay_loop", "check_first", "drain_timeout")
_UNSAFE_WITH_PRIMARY = (
    "floor",
    "fail_open",
    "inhibit_on_failure",
    "redispatch",
    "bad_response_grace",
    "max_delay_loop",
    "check_first",
    "drain_timeout",
)
"""These would let a server that is not the primary get or keep clients."""


def choose(context: Context, config: Block, service: Service, keywords: Block, *, protocol: str, method: str) -> Block:
    """Return the defaults of one virtual server, and warn of keywords that they defeat. method: the lvs_method."""
    defaults = {"protocol": protocol, "lvs_method": method, **_list_type_defaults(context, service, protocol)}
    defaults = _add_port(defaults, service)
    if service.has_one_primary:
        _follow_one_primary(defaults, service.written)
    if defaults["lvs_sched"] == "wlc" and _uses_hash(config, keywords, has_keepalived=context.has_keepalived):
        defaults.update(HASHED_CONNECTIONS)
    if protocol == "UDP" and "lvs_sched" not in keywords:
        defaults.update(_choose_udp_scheduler(defaults, keywords))
    _give_way_to_keywords(defaults, keywords)
    if context.has_keepalived:
        _drop(defaults, *_AGENT_ONLY)
        checks.drop_agent_options(defaults)
    _drop_unfit(defaults, keywords)
    _warn_of_fail_open(context, defaults, keywords, service.path)
    _warn_of_tcp_timeout(context, defaults, keywords, service.path)
    return defaults


def _drop(defaults: Block, *names: str) -> None:
    for keyword in names:
        defaults.pop(keyword, None)


def _list_type_defaults(context: Context, service: Service, protocol: str) -> Block:
    """Return the keywords and the checks that the type has for one protocol."""
    service_type, written = service.type, service.written
    defaults: Block = dict(service_type.keywords[protocol])
    # The type's check uses its main protocol. The servers of a DNS service with `protocol: TCP` may lack UDP.
    main_protocol = next(iter(service_type.keywords))
    lacks_main_protocol = "protocol" in written and protocol != main_protocol
    if not lacks_main_protocol or "query" in written:
        application_check = service_type.make_checks(written)
        defaults.update(application_check)
        if service_type.is_resolver and not context.has_keepalived:
            defaults.update(checks.make_upstream_check(application_check, written, checks.UPSTREAM_TIMERS))
    if "TCP_CHECK" in defaults and not context.has_keepalived:
        defaults["TCP_CHECK"] = {**defaults["TCP_CHECK"], **checks.choose_tcp_options(written.get("port"))}
    if _keeps_last_primary(service_type, written):
        defaults["floor"] = 1
    return defaults


def _add_port(defaults: Block, service: Service) -> Block:
    """Return the defaults with the type's port: as the service's port, or else as the port of its checks.

    With `ports`, a firewall mark or a group, the real servers have no port that a check could take.
    """
    type_port = service.type.port
    if not has_any(service.written, "ports", "fwmark", "group"):
        return {"port": type_port, **defaults}
    listed_ports = [int(number) for number in re.findall("[0-9]+", str(service.written.get("ports")))]
    check_port = listed_ports[0] if listed_ports and type_port not in listed_ports else type_port
    return checks.set_port(defaults, check_port) if check_port else defaults


def _keeps_last_primary(service_type: ServiceType, written: Block) -> bool:
    """Return whether a database's primary should keep its clients while all servers fail their checks.

    A database at its connection limit refuses the check too. If its clients were reset, their dead sessions would keep
    it at that limit. But a failure of Patroni's check, or of another one, may fence a primary, so it always counts.
    """
    other_checks = [
        keyword for keyword in CHECKS if keyword not in (service_type.check_keyword, "TCP_CHECK", "PING_CHECK")
    ]
    may_be_fenced = has_any(written, *other_checks) or is_on(written.get("patroni"))
    has_own_last_resort = has_any(written, "sorry_server", "fail_open")
    is_checked_first = is_on(written.get("alpha", True))
    return service_type.needs_login and is_checked_first and not may_be_fenced and not has_own_last_resort


def _follow_one_primary(defaults: Block, written: Block) -> None:
    """Change the defaults of any type into those of a database, where only the primary gets clients."""
    _drop(defaults, *_UNSAFE_WITH_PRIMARY)
    defaults.update(ONE_PRIMARY if defaults["protocol"] == "TCP" else {"alpha": True})
    defaults["one_primary"] = True
    defaults.update(primaries.choose_reply_timeout(written, "connect_timeout"))


def _uses_hash(config: Block, keywords: Block, *, has_keepalived: bool) -> bool:
    """Return whether a TCP service gets the defaults of a hash (mh and sloppy_tcp) in place of wlc.

    Either its keywords ask for a hash, or only a hash saves its connections in a failover. Even `mh_port: false` asks
    for it, since that keeps each client address on one server.
    """
    if is_on(keywords.get("lvs_sched")):
        return keywords["lvs_sched"] in ("mh", "fo")  # for fo, _drop_unfit leaves only sloppy_tcp
    if has_keepalived:  # under a hash, keepalived would go on sending clients to a server that hangs
        return False
    saves_no_connection = is_on(keywords.get("snat")) or is_on(keywords.get("dns_pool"))
    if saves_no_connection:
        return False
    is_asked_for = has_any(keywords, *_HASH_FLAGS) or is_on(keywords.get("sloppy_tcp"))
    has_changing_weights = is_on(keywords.get("agent_check"))
    return is_asked_for or (connections.needs_hash(config) and not has_changing_weights)


def _give_way_to_keywords(defaults: Block, keywords: Block) -> None:
    """Change the defaults that would take the effect from one of the user's keywords."""
    if is_on(keywords.get("snat")):
        defaults["lvs_method"] = "NAT"
    counts_entries = keywords.get("lvs_sched") in _COUNTING_SCHEDULERS or _is_set_on_server(keywords, "uthreshold")
    if counts_entries:
        _drop(defaults, "ops")  # one-packet scheduling leaves no connection entries to count
    for flag, synonyms in _SYNONYMS.items():
        if has_any(keywords, *synonyms):
            _drop(defaults, flag)
    has_only_tcp_check = "TCP_CHECK" in defaults and not _has_other_check(defaults, keywords)
    if has_only_tcp_check and _sets_timeout(keywords):
        defaults["TCP_CHECK"] = dict(defaults["TCP_CHECK"])  # the type's row is shared
        _drop(defaults["TCP_CHECK"], "connect_timeout")


def _drop_unfit(defaults: Block, keywords: Block) -> None:
    """Remove the defaults that would do harm, or nothing, beside the user's keywords."""
    in_force = {keyword: value for keyword, value in keywords.items() if is_on(value)}
    method = str(in_force.get("lvs_method", defaults["lvs_method"])).upper()
    scheduler = in_force.get("lvs_sched", defaults["lvs_sched"])
    has_own_last_resort = "sorry_server" in in_force or in_force.get("floor", "0%") != "0%"
    if method == "NAT":
        _drop(defaults, "ops")  # the response needs the entry of its query
    if scheduler != "mh":
        _drop(defaults, "mh_port", "mh_fallback")
    if scheduler != "fo":
        _drop(defaults, "weight")
    if scheduler not in ("mh", "fo"):
        _drop(defaults, "sloppy_tcp")
    if scheduler != "wlc" or "delay_loop" in in_force:
        _drop(defaults, "max_delay_loop")  # only wlc avoids a server that hangs before its check has noticed
    if "persistence_timeout" in in_force:
        _drop(defaults, "mh_port")
    if "reset_connections" in in_force:
        _drop(defaults, "inhibit_on_failure", "bad_response_grace", "drain_timeout")
    if has_own_last_resort:
        _drop(defaults, "fail_open")


def _choose_udp_scheduler(defaults: Block, keywords: Block) -> Block:
    """Return the scheduler for a UDP service that suits the user's keywords, or {} to keep the type's hash."""
    if has_any(keywords, *_HASH_FLAGS):
        return {"lvs_sched": "mh", "mh_port": True, "mh_fallback": True}
    # With ops, a hash would still keep a sender on one server.
    needs_round_robin = defaults["lvs_sched"] == "rr" or is_on(keywords.get("ops"))
    if not needs_round_robin:
        return {}
    has_changing_weights = is_on(keywords.get("slow_start")) or is_on(keywords.get("agent_check"))
    has_weights = has_changing_weights or _is_set_on_server(keywords, "weight", "agent_check")
    return {"lvs_sched": "wrr" if has_weights else "rr"}


def _warn_of_fail_open(context: Context, defaults: Block, keywords: Block, path: str) -> None:
    """Warn that the default fail_open defeats the user's quorum, unless the user has written fail_open or floor."""
    if "fail_open" not in defaults or has_any(keywords, "fail_open", "floor"):
        return
    for keyword in ("quorum", "quorum_down"):
        if is_on(keywords.get(keyword)) and str(keywords[keyword]) != "1":
            message = "when all servers fail their checks, the type's fail_open keeps them, and so keeps the quorum"
            remedy = "add `fail_open: false` to lose the quorum then, or `fail_open: true` to go on serving"
            context.warn("keyword-without-effect", f"{path}.{keyword}", message, remedy)


def _warn_of_tcp_timeout(context: Context, defaults: Block, keywords: Block, path: str) -> None:
    """Warn if the type's TCP_CHECK keeps its own timeout although the user has written another one for the service."""
    timeout = defaults.get("TCP_CHECK", {}).get("connect_timeout")
    is_check_removed = "checks" in keywords or not is_on(keywords.get("TCP_CHECK", True))
    is_timeout_replaced = "connect_timeout" in get_options(keywords, "TCP_CHECK")
    if timeout and not is_check_removed and not is_timeout_replaced and _sets_timeout(keywords):
        message = f"connect_timeout does not apply to the type's TCP_CHECK, which waits {timeout} s for a dead server"
        remedy = f"add `TCP_CHECK: {{connect_timeout: {timeout}}}` to keep that, or write a longer time there"
        context.warn("keyword-without-effect", path, message, remedy)


def _sets_timeout(keywords: Block) -> bool:
    """Return whether the service or one of its servers has connect_timeout."""
    return "connect_timeout" in keywords or _is_set_on_server(keywords, "connect_timeout")


def _has_other_check(defaults: Block, keywords: Block) -> bool:
    """Return whether there is a check beside TCP_CHECK. A timeout may then be meant for a slow application."""
    merged = {**defaults, **keywords}
    other_checks = [merged[keyword] for keyword in CHECKS if keyword in merged and keyword != "TCP_CHECK"]
    return any(habits.truth(check) is not False for check in other_checks)


def _is_set_on_server(keywords: Block, *names: str) -> bool:
    """Return whether any real server of the service has one of these keywords in its own mapping."""
    servers = (server for key in (*keys.SERVER_LISTS, "dns_pool") for server in habits.as_list(keywords.get(key)))
    return any(isinstance(server, dict) and has_any(server, *names) for server in servers)
