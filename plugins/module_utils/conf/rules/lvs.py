# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for virtual_server and real_server: protocol, forwarding, ports, quorum and schedulers.

The rules for health checks are in checks.py, those for dns_pool in dns_pool.py.

Long because it is a list of independent rules about the same two blocks.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from .. import model
from ..model import effective
from .checks import REAL_RULES as CHECK_RULES
from .context import first_of_name
from .dns_pool import RULES as DNS_POOL_RULES

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from .context import RuleContext

_UNWEIGHTED = ("rr", "lc")
_FLAGS = (("sh", "sh_port"), ("sh", "sh_fallback"), ("mh", "mh_port"), ("mh", "mh_fallback"))


def name(server: model.VirtualServer) -> str:
    """The name of a virtual server in its file."""
    if server.group is not None:
        return f"group {server.group}"
    if server.fwmark is not None:
        return f"fwmark {server.fwmark}"
    return f"{server.address} {server.port or 0}"


def servers_are_explicit(context: RuleContext, server: model.VirtualServer) -> None:
    """The protocol, scheduler and forwarding method should be set explicitly."""
    if server.fwmark is None and server.protocol is None and context.lacks(server, "protocol"):
        _protocol(context, server)
    if server.protocol is not None and server.fwmark is not None:
        context.warning(
            "useless-option", "the protocol is ignored for a service with a firewall mark", server, "protocol"
        )
    if server.lvs_sched is None and context.lacks(server, "lvs_sched"):
        message = f"virtual_server {name(server)} names no scheduler: wlc is used"
        context.warning("missing-scheduler", message, server, help_text="lvs_sched rr, wrr, lc, wlc, ...", word=0)
    if server.lvs_method is None and _needs_method(server) and context.lacks(server, "lvs_method"):
        message = f"virtual_server {name(server)} names no forwarding method: NAT is used"
        context.warning("missing-method", message, server, help_text="lvs_method NAT, DR or TUN", word=0)


def _needs_method(server: model.VirtualServer) -> bool:
    return not server.server_blocks or any(real.lvs_method is None for real in server.server_blocks)


def _protocol(context: RuleContext, server: model.VirtualServer) -> None:
    checks = [check for real in server.server_blocks for check in real.checks]
    for check in checks:
        if isinstance(check, model.NetworkCheck) and check.ip_protocol == "tcp":
            message = (
                f"virtual_server {name(server)} names no protocol: keepalived makes it UDP, "
                f"although it is checked with {check.keyword}"
            )
            context.tolerated("missing-protocol", message, server, help_text="protocol TCP", word=0, kept=True)
            return
    message = f"virtual_server {name(server)} names no protocol: keepalived makes it UDP"
    context.warning("missing-protocol", message, server, help_text="protocol TCP, UDP or SCTP", word=0)


def servers_have_servers(context: RuleContext, server: model.VirtualServer) -> None:
    """keepalived removes a virtual server without real servers, and the second of two equal real servers."""
    is_empty = not server.real_servers and server.dns_pool is None
    if is_empty and _has_invalid_servers(context, server):
        context.leave_out(server)
    elif is_empty:
        message = f"virtual_server {name(server)} has no real servers: keepalived removes it"
        context.tolerated("no-real-servers", message, server)
    seen: dict[object, model.RealServer] = {}
    if len({real.address for real in server.real_servers}) == len(server.real_servers):
        return _check_weights(context, server)
    for real in server.real_servers:
        identity = (real.address, effective.real_server_port(server, real))
        if identity in seen:
            message = f"real_server {real.address} {real.port or ''}".rstrip() + " is defined twice"
            help_text = f"the first is in line {context.line(seen[identity])}; keepalived removes the second"
            context.warning("duplicate-server", message, real, help_text=help_text)
        seen.setdefault(identity, real)
    return _check_weights(context, server)


def _check_weights(context: RuleContext, server: model.VirtualServer) -> None:
    if server.weight == 0:
        context.warning("useless-option", "keepalived does not accept weight 0 here and uses 1", server, "weight")
    primaries = (*server.real_servers, server.dns_pool) if server.dns_pool else server.real_servers
    if primaries and all(effective.weight(server, real) == 0 for real in primaries):
        context.warning("all-weights-zero", f"all real servers of {name(server)} have weight 0", server)
    weights = {effective.weight(server, real) for real in server.real_servers} - {0}
    if server.lvs_sched in _UNWEIGHTED and len(weights) > 1 and server.quorum is None:
        message = f"{server.lvs_sched} ignores weights: every server with a weight above 0 gets the same share"
        context.warning(
            "useless-option", message, server, "lvs_sched", help_text=f"write lvs_sched w{server.lvs_sched}"
        )


def _has_invalid_servers(context: RuleContext, server: model.VirtualServer) -> bool:
    """Whether there is a real server with a mistake in its first line, which has its own finding."""
    return not all(context.lacks(server, word, filled=False) for word in ("real_servers", "dns_pool"))


def services_are_distinct(context: RuleContext) -> None:
    """If a service is defined twice, keepalived joins their real servers without a message."""
    seen: dict[object, model.VirtualServer] = {}
    for server in context.document.virtual_servers:
        identity = (server.address, server.port or 0, server.fwmark, server.group, server.protocol, server.ip_family)
        if identity in seen:
            message = f"virtual_server {name(server)} is defined twice"
            help_text = f"line {context.line(seen[identity])}"
            report = context.error if server.dns_pool else context.warning  # only the first block can have one
            report("duplicate-service", message, server, help_text=help_text)
        seen.setdefault(identity, server)
    members: dict[object, str] = {}
    for group in context.document.virtual_server_groups:
        if context.empty(group):
            message = f"virtual_server_group {group.name} is empty: keepalived removes it"
            context.tolerated("empty-group", message, group)
        for member in group.members:
            if member in members:
                context.warning(
                    "duplicate-service", f"a member of this group is also in group {members[member]}", group
                )
                break
            members[member] = group.name


def ports_can_be_reached(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """DR and TUN do not change the port, so it must be that of the virtual server."""
    # a service without any port has a finding of its own
    if not real.port or real.port == server.port or (server.fwmark is None and not server.port):
        return
    method = effective.forwarding(server, real).method
    if method == "NAT":
        return
    if server.fwmark is not None:
        message = f"{method} cannot change the port of a firewall mark service: {real.port} is ignored"
        context.warning("port-ignored", message, real, word=2)
    else:
        message = f"{method} cannot change the port: {server.port or 0} is used, not {real.port}"
        help_text = "the real server must listen on the port of the virtual server; NAT can change it"
        context.warning("port-mismatch", message, real, help_text=help_text, word=2)


def ports_of_groups_can_be_reached(context: RuleContext) -> None:
    """With DR and TUN, the port of a real or sorry server must be that of each member of the group."""
    groups = first_of_name(context.document.virtual_server_groups)
    ports = {group.name: {member.port or 0 for member in group.members} for group in groups}
    marked = {group.name for group in groups if any(member.address is None for member in group.members)}
    for server in context.document.virtual_servers:
        if server.group not in ports:
            continue
        targets: list[tuple[int | None, str, Declared, str]] = [
            (real.port, effective.forwarding(server, real).method, real, "") for real in server.server_blocks
        ]
        if server.sorry_server is not None:
            targets.append(
                (server.sorry_server.port, effective.sorry_forwarding(server).method, server, "sorry_server")
            )
        for port, method, block, attribute in targets:
            if port and method != "NAT" and not ports[server.group] <= {port}:
                code = "port-ignored" if server.group in marked else "port-mismatch"
                message = f"{method} cannot change the port: not every member of {server.group} has {port}"
                context.warning(code, message, block, attribute, help_text="packets keep their port", word=2)
                break


def families_of_servers_match(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """A real server must be of the same address family as the service, except with TUN."""
    version6 = effective.is_ipv6(server)
    if version6 is None or (":" in real.address) == version6 or isinstance(real, model.DnsPool):
        return
    if effective.forwarding(server, real).method != "TUN":
        message = f"{real.address} is not in the same address family as its virtual server: keepalived skips it"
        context.tolerated("family-mismatch", message, real, help_text="only TUN may mix IPv4 and IPv6")


def families_match(context: RuleContext, server: model.VirtualServer) -> None:
    """The sorry server and the granularity must be of the same address family as the service, except with TUN."""
    version6 = effective.is_ipv6(server)
    if version6 is None:
        return
    sorry = server.sorry_server
    if sorry and (":" in sorry.address) != version6 and effective.sorry_forwarding(server).method != "TUN":
        message = f"{sorry.address} is not in the same address family as its virtual server: keepalived skips it"
        context.tolerated("family-mismatch", message, server, "sorry_server")
    granularity = server.persistence_granularity
    if granularity is not None and ("." in granularity) == version6:
        expected = "a prefix length" if version6 else "a netmask"
        message = f"{granularity} is not {expected}"
        context.tolerated("family-mismatch", message, server, "persistence_granularity", help_text=f"write {expected}")
    if server.address is not None and server.ip_family == ("inet" if version6 else "inet6"):
        message = f"ip_family {server.ip_family} contradicts the address"
        context.tolerated("family-mismatch", message, server, "ip_family")


def quorum_can_be_reached(context: RuleContext, server: model.VirtualServer) -> None:
    """The quorum must not exceed the sum of the weights, and the hysteresis must be smaller than the quorum."""
    quorum = server.quorum or 1
    total = 0
    if server.quorum is not None:
        total = sum(effective.weight(server, real) for real in server.real_servers)
    if server.quorum is not None and server.real_servers and server.dns_pool is None and quorum > total:
        message = f"the weights add up to only {total}, so a quorum of {quorum} is never reached"
        context.warning("quorum-out-of-reach", message, server, "quorum", help_text=f"at most {total}")
    elif server.hysteresis is not None and server.hysteresis >= quorum:
        message = f"hysteresis {server.hysteresis} is not below the quorum of {quorum}"
        context.warning("hysteresis-range", message, server, "hysteresis", help_text=f"at most {quorum - 1}")
    _sorry(context, server)


def failing_open_is_safe(context: RuleContext, server: model.VirtualServer) -> None:
    """A service has one way to fail open, and none if its checks tell a primary from its replicas.

    But with alpha, a floor of 1 keeps only the last primary, and if a query calls that a standby, it is read-only.
    """
    if server.one_primary:
        rules = {"floor": server.floor, "fail_open": server.fail_open, "backup_real_server": server.backup_real_servers}
        for other in (other for other, value in rules.items() if value):
            message = f"one_primary alone decides which server gets clients, so it does not go with {other}"
            context.error("contradiction", message, server, "one_primary", help_text="remove one of them", word=0)
        return
    keeps_last_primary = server.floor == 1 and server.alpha and not server.standby_status
    word = "floor" if server.floor else "fail_open"
    has_standbys = server.standby_status or server.no_row_is_standby
    if (server.floor or server.fail_open) and has_standbys and not keeps_last_primary:
        message = f"with {word}, replicas would get the writes while there is no primary"
        context.error("contradiction", message, server, word, help_text=f"remove {word}")
    elif server.floor and server.fail_open:
        message = "fail_open has no effect together with floor, which always keeps some servers"
        context.warning("useless-option", message, server, "fail_open", help_text="keep one of the two")


def floor_can_be_reached(context: RuleContext, server: model.VirtualServer) -> None:
    """A floor above the number of servers is probably a percentage without its sign."""
    floor, count = server.floor, len(server.real_servers)
    if isinstance(floor, int) and floor > count > 0 and server.dns_pool is None:
        message = (
            f"a floor of {floor} servers exceeds the {count} that this service has, so no check can ever remove one"
        )
        help_text = f"for a percentage write {min(floor, 100)}%; to keep every server, 100%"
        context.warning("floor-out-of-reach", message, server, "floor", help_text=help_text)


def _sorry(context: RuleContext, server: model.VirtualServer) -> None:
    sorry = server.sorry_server
    if sorry is None:
        return
    method = effective.sorry_forwarding(server).method
    if method != "NAT" and sorry.port and server.address is not None and sorry.port != (server.port or 0):
        message = f"{method} cannot change the port: {server.port or 0} is used, not {sorry.port}"
        context.warning("port-mismatch", message, server, "sorry_server", word=2)
    if method != "NAT" and sorry.port and server.fwmark is not None:
        message = f"{method} cannot change the port of a firewall mark service: {sorry.port} is ignored"
        context.warning("port-ignored", message, server, "sorry_server", word=2)
    same = next((real for real in server.all_servers if (real.address, real.port) == (sorry.address, sorry.port)), None)
    if same is not None and effective.inhibit_on_failure(server, same) != bool(server.sorry_server_inhibit):
        message = (
            f"{sorry.address} is a real server too: keepalived inhibits the sorry server "
            "only if it also inhibits that real server"
        )
        help_text = "write both inhibit_on_failure and sorry_server_inhibit, or neither"
        context.warning("contradiction", message, server, "sorry_server", help_text=help_text)


def sorry_words_need_a_sorry_server(context: RuleContext, server: model.VirtualServer) -> None:
    """sorry_server_inhibit and sorry_server_lvs_method must come after a sorry_server."""
    for word in ("sorry_server_inhibit", "sorry_server_lvs_method"):
        if getattr(server, word) is None:
            continue
        if server.sorry_server is None:
            context.warning("no-sorry-server", f"{word} without sorry_server is ignored", server, word, word=0)
        elif context.line(server, word) < context.line(server, "sorry_server"):
            message = f"{word} comes before sorry_server: keepalived ignores it"
            context.warning("wrong-order", message, server, word, help_text="move it after sorry_server", word=0)


def backup_servers_fit(context: RuleContext, server: model.VirtualServer) -> None:
    """A server is in one pool only, and the words of the backup pool need a backup server."""
    if not server.may_have_backups:
        for word in ("failover_threshold", "failover_up", "failover_down"):
            if getattr(server, word) is not None and context.lacks(server, "backup_real_servers", filled=False):
                context.warning("useless-option", f"{word} without backup_real_server is ignored", server, word, word=0)
        return
    seen = {(real.address, effective.real_server_port(server, real)) for real in server.real_servers}
    for real in server.backup_real_servers:
        identity = (real.address, effective.real_server_port(server, real))
        if identity in seen:
            message = f"backup_real_server {real.address} {real.port or ''}".rstrip() + " is defined twice"
            help_text = "a server is either a real server or a backup server, and only once"
            context.error("duplicate-server", message, real, help_text=help_text, word=0)
        seen.add(identity)


def persistence_makes_sense(context: RuleContext, server: model.VirtualServer) -> None:
    """A service without a port accepts all ports, and requires persistence."""
    if server.address is not None and not server.port and server.persistence_timeout is None:
        message = f"virtual_server {server.address} has no port: it accepts all ports, with a persistence of 360 s"
        context.warning("any-port", message, server, help_text="write a port, or persistence_timeout")
    if server.group is not None and server.persistence_timeout is None:
        members = next((one.members for one in context.document.virtual_server_groups if one.name == server.group), ())
        if any(member.address is not None and not member.port for member in members):
            message = (
                f"a member of {server.group} has no port: the group accepts all ports, with a persistence of 360 s"
            )
            context.warning("any-port", message, server, help_text="write a port for each, or persistence_timeout")
    if server.persistence_engine is not None and server.protocol in ("TCP", "SCTP"):
        message = f"the persistence engine {server.persistence_engine} works only with UDP"
        context.warning("useless-option", message, server, "persistence_engine")
    granularity = server.persistence_granularity
    if granularity and "." in granularity:
        bits = "".join(f"{int(part):08b}" for part in granularity.split("."))
        if "01" in bits:
            message = f"{granularity} is not a valid netmask: its one bits are not contiguous"
            context.warning("odd-netmask", message, server, "persistence_granularity")


def scheduler_words_fit(context: RuleContext, server: model.VirtualServer) -> None:
    """Report flags for another scheduler, and one-packet scheduling for protocols with connections."""
    sched = server.lvs_sched or "wlc"
    for owner, word in _FLAGS:
        if not getattr(server, word):
            continue
        keyword = word.replace("_", "-")
        if sched != owner:
            context.warning("useless-option", f"{keyword} is for scheduler {owner}, not {sched}", server, word, word=0)
        elif context.line(server, word) < context.line(server, "lvs_sched"):
            message = f"{keyword} comes before lvs_sched: keepalived ignores it"
            context.warning("wrong-order", message, server, word, help_text="move it after lvs_sched", word=0)
    if server.ops and server.fwmark is None and server.protocol in ("TCP", "SCTP"):
        context.warning(
            "useless-option", "one-packet scheduling is ignored, because it applies only to UDP", server, "ops", word=0
        )
    if server.hashed:
        context.warning("useless-option", "hashed is obsolete and has no effect", server, "hashed", word=0)
    if server.ha_suspend and server.fwmark is not None:
        message = "ha_suspend needs an address: it is ignored for a firewall mark"
        context.warning("useless-option", message, server, "ha_suspend", word=0)


def thresholds_fit(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """The kernel refuses a lower threshold that exceeds the upper one. The default of the upper one is 0."""
    upper, lower = real.uthreshold or 0, real.lthreshold or 0
    if lower and not upper:
        message = f"lthreshold {lower} without uthreshold is ignored; under keepalived the kernel refuses the server"
        context.warning("threshold-range", message, real, "lthreshold", help_text="write an uthreshold above it")
    elif lower > upper:
        message = f"lthreshold {lower} is above uthreshold {upper}: the kernel refuses it"
        context.error("threshold-range", message, real, "lthreshold")


def servers_are_not_the_service(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """A real server must not have the address of the virtual server."""
    if real.address == server.address and not isinstance(real, model.DnsPool):
        message = f"{real.address} is the virtual server itself: packets would loop"
        context.warning("server-is-service", message, real)


REAL_RULES = (
    ports_can_be_reached,
    families_of_servers_match,
    thresholds_fit,
    *CHECK_RULES,
)
"""Whether these find something depends only on the virtual server and on `settings()` of the real server."""


def check_real_servers(context: RuleContext, server: model.VirtualServer, reals: Iterable[model.RealServer]) -> None:
    """Apply all rules for single real servers."""
    valid_settings = None
    for real in reals:
        servers_are_not_the_service(context, server, real)
        settings = real.settings()
        if settings != valid_settings:
            before = len(context.findings), len(context.left_out)
            for rule in REAL_RULES:
                rule(context, server, real)
            if (len(context.findings), len(context.left_out)) == before:
                valid_settings = settings


# rules for a single virtual server; their results depend only on that virtual server
SERVER_RULES = (
    servers_are_explicit,
    servers_have_servers,
    families_match,
    quorum_can_be_reached,
    failing_open_is_safe,
    floor_can_be_reached,
    sorry_words_need_a_sorry_server,
    backup_servers_fit,
    persistence_makes_sense,
    scheduler_words_fit,
    *DNS_POOL_RULES,
)


def check_virtual_servers(context: RuleContext) -> None:
    """Apply all rules for single virtual servers and for their real servers."""
    for server in context.document.virtual_servers:
        if context.is_checked(server):
            continue
        for rule in SERVER_RULES:
            rule(context, server)
        check_real_servers(context, server, server.server_blocks)


def addresses_are_no_sources(context: RuleContext) -> None:
    """The director may use an IPv6 virtual address as its source address if it is not deprecated (RFC 6724). Real
    servers with the same address then cannot answer its checks."""
    on_servers = {
        server.find_address()
        for server in context.document.virtual_servers
        if ":" in (server.find_address() or "")
        for real in server.server_blocks
        if effective.forwarding(server, real).method != "NAT"
    }
    if not on_servers:
        return
    for instance in context.document.vrrp_instances:
        for attribute in ("virtual_ipaddress", "virtual_ipaddress_excluded"):
            for position, item in enumerate(getattr(instance, attribute)):
                if item.address in on_servers and item.prefixlen not in (None, 128) and item.preferred_lft != 0:
                    message = (
                        f"the director may use {item.address} as its source address towards its real "
                        "servers, which have that address too"
                    )
                    help_text = "write it with /128, or preferred_lft 0: checks fail if it is their source address"
                    context.warning(
                        "address-is-source", message, instance, attribute, help_text=help_text, item=position
                    )


RULES = (services_are_distinct, check_virtual_servers, ports_of_groups_can_be_reached, addresses_are_no_sources)
