# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Computes the effective values of a configuration, with keepalived's defaults and inheritance.

These are pure functions of the model. Instances inherit from global_defs. A check inherits from its real server, and
that from its virtual server. Mistakes are not reported here but in conf/rules/: an invalid combination gives the
values that keepalived would use. Long because it has the defaults of all blocks, with a few lines for each.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, fields, replace
from typing import TypeVar

from ...network import VRRP_GROUP4, VRRP_GROUP6
from .. import model
from .check import PRIMARY_TIMEOUT

FIRST_DIRECTOR_PRIORITY = 200
"""The priority that a cluster's configuration gives to its first director."""
_T = TypeVar("_T")
_NO_GLOBALS = model.GlobalDefs()
_CHECK_RETRY = {"DNS_CHECK": 3, "MISC_CHECK": 0}
_CHECK_DELAY_BEFORE_RETRY: dict[str, float | None] = {"HTTP_GET": 3.0, "SSL_GET": 3.0, "DNS_CHECK": None}


@dataclass(frozen=True)
class Garp:
    """The numbers and intervals in seconds of gratuitous ARPs and neighbour advertisements. refresh 0: no
    repetition."""

    master_delay: int
    master_repeat: int
    master_refresh: int
    master_refresh_repeat: int
    lower_prio_delay: int
    lower_prio_repeat: int


@dataclass(frozen=True)
class Timing:
    """The times of a check in seconds. retry: the number of attempts after a failure before the server is down."""

    delay_loop: float
    warmup: float
    retry: int
    delay_before_retry: float
    connect_timeout: float
    alpha: bool
    rise: int = 1


def global_defs(document: model.Document) -> model.GlobalDefs:
    """The global_defs of a file. Empty if it has none."""
    return document.global_defs or _NO_GLOBALS


def sync_daemon(document: model.Document) -> model.LvsSyncDaemon | None:
    """Return lvs_sync_daemon, or else the first lvs_sync_daemon_interface, to which keepalived gives the ID 0."""
    configured = global_defs(document).lvs_sync_daemon
    if configured is not None:
        return configured
    for instance in document.vrrp_instances:
        if instance.lvs_sync_daemon_interface:
            return model.LvsSyncDaemon(instance.lvs_sync_daemon_interface, instance.name, 0)
    return None


def family(instance: model.VrrpInstance) -> int:
    """The address family, 4 or 6, from the first address of the instance. 4 if it has none."""
    addresses = [item.address for item in instance.virtual_ipaddress or instance.virtual_ipaddress_excluded]
    addresses += [item.address for item in instance.unicast_peer]
    addresses += [item for item in (instance.unicast_src_ip, instance.mcast_src_ip) if item]
    if addresses:
        return 6 if ":" in addresses[0] else 4
    return 6 if instance.native_ipv6 else 4


def strict(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether strict mode is on, by the setting of the instance or else the global one."""
    return _first(instance.strict_mode, global_defs(document).vrrp_strict, otherwise=False)


def version(document: model.Document, instance: model.VrrpInstance) -> int:
    """The VRRP version, 2 or 3. For IPv6 it is 3, unless version 2 is set without strict mode. For IPv4 the default is
    vrrp_version, or else 2."""
    if family(instance) == 6:
        return 3 if instance.version is None or strict(document, instance) else instance.version
    return instance.version or global_defs(document).vrrp_version or 2


def priority(instance: model.VrrpInstance) -> int:
    """The configured priority. keepalived's default is 255 for `state MASTER` and 100 otherwise."""
    if instance.priority is not None:
        return instance.priority
    return 255 if instance.state == "MASTER" else 100


def state(instance: model.VrrpInstance) -> str:
    """The initial state, MASTER or BACKUP. By default MASTER for the owner of the addresses, and BACKUP otherwise."""
    return instance.state or ("MASTER" if priority(instance) == 255 else "BACKUP")


def advert_int(document: model.Document, instance: model.VrrpInstance) -> float:
    """The advert interval in seconds. Whole seconds in version 2, hundredths up to 40.95 in version 3 (RFC 9568,
    5.2.7)."""
    seconds = 1.0 if instance.advert_int is None else instance.advert_int
    if version(document, instance) == 2:
        return float(max(1, int(seconds + 0.5)))
    return min(40.95, max(0.01, int(seconds * 100 + 0.5) / 100))


def nopreempt(instance: model.VrrpInstance) -> bool:
    """Whether the instance does not take over from a master with a lower priority. Never for an address owner or for
    `state MASTER`."""
    return bool(instance.nopreempt) and priority(instance) != 255 and state(instance) != "MASTER"


def preempt_delay(document: model.Document, instance: model.VrrpInstance) -> float:
    """The delay before a takeover in seconds. 0 with nopreempt, `state MASTER` or strict mode."""
    if state(instance) == "MASTER" or instance.nopreempt or strict(document, instance):
        return 0.0
    return instance.preempt_delay or 0.0


def down_timer_adverts(document: model.Document, instance: model.VrrpInstance) -> int:
    """The number of adverts that can be missed before a takeover (the 3 in master_down_interval, RFC 9568 section
    6.1)."""
    if strict(document, instance):
        return 3
    return instance.down_timer_adverts or global_defs(document).vrrp_down_timer_adverts or 3


def garp(document: model.Document, instance: model.VrrpInstance) -> Garp:
    """The schedule of gratuitous ARPs: the settings of the instance, else vrrp_garp_*, else 5 at once and 5 after 5
    s."""
    glob = global_defs(document)
    min_garp = bool(glob.vrrp_min_garp)
    delay = _first(instance.garp_master_delay, glob.vrrp_garp_master_delay, otherwise=0 if min_garp else 5)
    repeat = _first(instance.garp_master_repeat, glob.vrrp_garp_master_repeat, otherwise=1 if min_garp else 5)
    refresh = _first(instance.garp_master_refresh, glob.vrrp_garp_master_refresh, otherwise=0)
    refresh_repeat = _first(instance.garp_master_refresh_repeat, glob.vrrp_garp_master_refresh_repeat, otherwise=1)
    global_delay = _first(glob.vrrp_garp_master_delay, otherwise=0 if min_garp else 5)
    global_repeat = _first(glob.vrrp_garp_master_repeat, otherwise=1 if min_garp else 5)
    lower_delay = _first(instance.garp_lower_prio_delay, glob.vrrp_garp_lower_prio_delay, otherwise=global_delay)
    lower_repeat = _first(instance.garp_lower_prio_repeat, glob.vrrp_garp_lower_prio_repeat, otherwise=global_repeat)
    if strict(document, instance):
        lower_delay = lower_repeat = 0
    return Garp(delay, max(1, repeat), refresh, max(1, refresh_repeat), lower_delay, lower_repeat)


def garp_pauses(document: model.Document, interface: str) -> tuple[float, float]:
    """The intervals in seconds between gratuitous ARPs and between neighbour advertisements on an interface, from its
    garp_group or else the global settings."""
    glob = global_defs(document)
    for group in document.garp_groups:
        if interface == group.interface or interface in (group.interfaces or ()):
            return group.garp_interval or 0.0, group.gna_interval or 0.0
    return glob.vrrp_garp_interval or 0.0, glob.vrrp_gna_interval or 0.0


def lower_prio_no_advert(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether a master does not answer an advert with a lower priority."""
    if strict(document, instance):
        return True
    return _first(instance.lower_prio_no_advert, global_defs(document).vrrp_lower_prio_no_advert, otherwise=False)


def higher_prio_send_advert(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether a master sends one more advert before it steps down."""
    if strict(document, instance):
        return False
    return _first(instance.higher_prio_send_advert, global_defs(document).vrrp_higher_prio_send_advert, otherwise=False)


def owner_ignore_adverts(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether the owner of the addresses ignores the adverts of others."""
    if priority(instance) != 255:
        return False
    return _first(
        instance.owner_ignore_adverts,
        strict(document, instance) or None,
        global_defs(document).vrrp_owner_ignore_adverts,
        otherwise=False,
    )


def accept(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether a master that does not own the virtual addresses accepts packets to them (Accept_Mode)."""
    if instance.no_accept:
        return False
    if instance.accept:
        return True
    return priority(instance) == 255 or not strict(document, instance)


def v3_checksum_as_v2(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether IPv4 VRRPv3 checksums leave out the pseudo header."""
    return _first(instance.v3_checksum_as_v2, global_defs(document).v3_checksum_as_v2, otherwise=False)


def skip_check_adv_addr(document: model.Document, instance: model.VrrpInstance) -> bool:
    """Whether the addresses in the adverts are compared only once for each master."""
    return _first(instance.skip_check_adv_addr, global_defs(document).vrrp_skip_check_adv_addr, otherwise=False)


def multicast_group(document: model.Document, instance: model.VrrpInstance) -> str:
    """The destination address of multicast adverts."""
    glob = global_defs(document)
    if instance.mcast_dst_ip:
        return instance.mcast_dst_ip
    return (glob.vrrp_mcast_group6 or VRRP_GROUP6) if family(instance) == 6 else (glob.vrrp_mcast_group4 or VRRP_GROUP4)


def vrrp_smtp_alert(document: model.Document, block: model.VrrpInstance | model.VrrpSyncGroup) -> bool:
    """Whether mail is sent when an instance or sync group changes its state."""
    glob = global_defs(document)
    return _first(block.smtp_alert, glob.smtp_alert_vrrp, glob.smtp_alert, otherwise=False)


def list_yielding(document: model.Document) -> set[tuple[str, str]]:
    """The kind and the name of each script and check with yield_on_failure."""
    scripts = {("script", block.name) for block in document.vrrp_scripts if block.yield_on_failure}
    return scripts | {("check", block.name) for block in document.vrrp_track_checks if block.yield_on_failure}


def script_timeout(script: model.VrrpScript) -> float:
    """The time limit of a vrrp_script in seconds: its timeout, or else its interval."""
    interval = 1.0 if script.interval is None else script.interval
    return interval if script.timeout is None else script.timeout


def protocol(virtual_server: model.VirtualServer) -> str | None:
    """The protocol, TCP, UDP or SCTP. The default is UDP, as in keepalived. None for a firewall mark."""
    if virtual_server.fwmark is not None:
        return None
    return virtual_server.protocol or "UDP"


def is_udp(virtual_server: model.VirtualServer) -> bool:
    """Whether the service's clients use UDP. For a firewall mark, that is known only if the file says so."""
    return (protocol(virtual_server) or virtual_server.ports_protocol or virtual_server.protocol) == "UDP"


def has_relative_weights(virtual_server: model.VirtualServer) -> bool:
    """Whether the scheduler shares out clients by the ratios of the weights, and by nothing else of them."""
    return (virtual_server.lvs_sched or "wlc") in ("wlc", "wrr", "sed", "nq", "mh", "twos")


def has_udp_flows(virtual_server: model.VirtualServer) -> bool:
    """Whether IPVS binds a UDP client that keeps its port to one server, for as long as the client sends."""
    return is_udp(virtual_server) and not virtual_server.ops


def drain_timeout(virtual_server: model.VirtualServer) -> float:
    """The seconds for which the agent keeps a server that has left the file.

    A dns_pool drains its servers itself, and dh would refuse the clients of a server with weight 0.
    """
    if virtual_server.dns_pool or virtual_server.lvs_sched == "dh":
        return 0.0
    return virtual_server.drain_timeout or 0.0


def persistence_timeout(virtual_server: model.VirtualServer, groups: Iterable[model.VirtualServerGroup] = ()) -> int:
    """The persistence timeout in seconds, 0 without persistence.

    Persistence is on (360 s) if a granularity is set, or if the service or a member of its group has no port.
    """
    if virtual_server.persistence_timeout:
        return virtual_server.persistence_timeout
    members = [member for group in groups if group.name == virtual_server.group for member in group.members]
    any_port = virtual_server.address is not None and not virtual_server.port
    any_port = any_port or any(member.fwmark is None and not member.port for member in members)
    return 360 if any_port or virtual_server.persistence_granularity else 0


def forwarding(virtual_server: model.VirtualServer, real_server: model.RealServer | None = None) -> model.Forwarding:
    """The forwarding method of a real server: its own, or else that of the virtual server, or else NAT."""
    own = real_server.lvs_method if real_server else None
    return own or virtual_server.lvs_method or model.Forwarding("NAT")


def sorry_forwarding(virtual_server: model.VirtualServer) -> model.Forwarding:
    """The forwarding method of the sorry server."""
    return virtual_server.sorry_server_lvs_method or forwarding(virtual_server)


def real_server_port(virtual_server: model.VirtualServer, real_server: model.RealServer) -> int:
    """The port of a real server in the IPVS table. With DR and TUN, or if none is set, it is that of the virtual
    server."""
    return _port(virtual_server, real_server.port, forwarding(virtual_server, real_server))


def sorry_server_port(virtual_server: model.VirtualServer) -> int:
    """The port of the sorry server in the IPVS table."""
    sorry = virtual_server.sorry_server
    return _port(virtual_server, sorry.port if sorry else None, sorry_forwarding(virtual_server))


def weight(virtual_server: model.VirtualServer, real_server: model.RealServer) -> int:
    """The weight of a real server that is up. The default in the virtual server is at least 1, as keepalived accepts no
    0 there."""
    return _first(real_server.weight, virtual_server.weight or None, otherwise=1)


def inhibit_on_failure(virtual_server: model.VirtualServer, real_server: model.RealServer) -> bool:
    """Whether a real server that is down gets the weight 0 instead of being removed."""
    return _first(real_server.inhibit_on_failure, virtual_server.inhibit_on_failure, otherwise=False)


def redispatch(virtual_server: model.VirtualServer) -> bool:
    """Whether a repeated SYN is to leave a failed server. UDP has none."""
    return bool(virtual_server.redispatch) and protocol(virtual_server) != "UDP"


def bad_response_timeout(virtual_server: model.VirtualServer) -> float:
    """The seconds for which a failed server that gives errors keeps its clients; 0 for no limit.

    With the checks and the grace time of a web site, the default frees them after about 9 s. keepalived's usual
    file, with delay_loop 6 and three retries of 3 s, stops forwarding their packets after 9 to 15 s.
    """
    if virtual_server.bad_response_timeout is not None:
        return virtual_server.bad_response_timeout
    return 5.0 if redispatch(virtual_server) else 0.0


def real_server_smtp_alert(document: model.Document, real_server: model.RealServer) -> bool:
    """Whether mail is sent when a real server changes its state. Unlike for the other smtp_alerts, the default is
    true."""
    glob = global_defs(document)
    return _first(real_server.smtp_alert, glob.smtp_alert_checker, glob.smtp_alert, otherwise=True)


def virtual_server_smtp_alert(document: model.Document, virtual_server: model.VirtualServer) -> bool:
    """Whether mail is sent when a virtual server gains or loses its quorum."""
    glob = global_defs(document)
    return _first(virtual_server.smtp_alert, glob.smtp_alert_checker, glob.smtp_alert, otherwise=False)


def primary_timeout(block: model.VirtualServer | model.VrrpTrackCheck | model.VrrpScript) -> float:
    """Seconds from its last success for which a silent primary keeps its clients."""
    return PRIMARY_TIMEOUT if block.primary_timeout is None else block.primary_timeout


def quorum(virtual_server: model.VirtualServer) -> tuple[int, int]:
    """(quorum, hysteresis). The quorum is at most the sum of the weights, and the hysteresis is smaller than the
    quorum. A dns_pool has no sum that could limit it."""
    total = sum(weight(virtual_server, item) for item in virtual_server.real_servers)
    threshold = virtual_server.quorum or 1
    if virtual_server.dns_pool is None:
        threshold = min(threshold, total)
    return threshold, max(0, min(virtual_server.hysteresis or 0, threshold - 1))


def agent_interval(virtual_server: model.VirtualServer) -> float:
    """The time in seconds between two requests to a load agent."""
    return 2.0 if virtual_server.agent_interval is None else virtual_server.agent_interval


def delay_loop(virtual_server: model.VirtualServer, real_server: model.RealServer, check: model.Check) -> float:
    """The time in seconds between two checks."""
    return _first(check.delay_loop, real_server.delay_loop, virtual_server.delay_loop, otherwise=60.0)


def connect_timeout(virtual_server: model.VirtualServer, real_server: model.RealServer, check: model.Check) -> float:
    """The time limit in seconds for connecting, and for each wait for data afterwards."""
    own = check.connect_timeout if isinstance(check, model.ConnectOptions) else None
    return _first(own, real_server.connect_timeout, virtual_server.connect_timeout, otherwise=5.0)


def with_host_timing(check: model.Check) -> model.Check:
    """The check with the times from its host blocks, because these times apply to the whole SMTP_CHECK.

    In keepalived the last line with such a time wins. Here the last host block with one wins, because `write` puts host
    blocks last.
    """
    if not isinstance(check, model.SmtpCheck):
        return check
    words = {
        item.name: value
        for host in check.hosts
        for item in fields(model.Check)
        if (value := getattr(host, item.name)) is not None
    }
    return replace(check, **words) if words else check


def timing(virtual_server: model.VirtualServer, real_server: model.RealServer, check: model.Check) -> Timing:
    """The times of a check: its own, or those of the real server, of the virtual server, or of its kind."""
    check = with_host_timing(check)
    loop = delay_loop(virtual_server, real_server, check)
    before_retry = _CHECK_DELAY_BEFORE_RETRY.get(check.keyword, 1.0)
    retry = _CHECK_RETRY.get(check.keyword, 1)
    return Timing(
        delay_loop=loop,
        warmup=_first(check.warmup, real_server.warmup, virtual_server.warmup, otherwise=loop),
        retry=_first(check.retry, real_server.retry, virtual_server.retry, otherwise=retry),
        delay_before_retry=_first(
            check.delay_before_retry,
            real_server.delay_before_retry,
            virtual_server.delay_before_retry,
            otherwise=loop if before_retry is None else before_retry,
        ),
        connect_timeout=connect_timeout(virtual_server, real_server, check),
        alpha=_first(check.alpha, real_server.alpha, virtual_server.alpha, otherwise=False),
        rise=_first(check.rise, real_server.rise, virtual_server.rise, otherwise=1),
    )


def max_delay_loop(virtual_server: model.VirtualServer, real_server: model.RealServer, check: model.Check) -> float:
    """The longest pause of a check after a slow response; 0 if it always keeps its delay_loop."""
    if not isinstance(check, model.HttpGet) or check.delay_loop or real_server.delay_loop:
        return 0.0
    return virtual_server.max_delay_loop or 0.0


def check_target(
    virtual_server: model.VirtualServer, real_server: model.RealServer, check: model.ConnectOptions
) -> tuple[str, int]:
    """The address and port that a check connects to: its own, or else those of the real server.

    With data_path they are its own, or else those of the virtual server. A group and a firewall mark have none: "" and
    0.
    """
    if check.data_path:
        return check.connect_ip or virtual_server.address or "", check.connect_port or virtual_server.port or 0
    port = check.connect_port or real_server.port or virtual_server.port or 0
    return check.connect_ip or real_server.address, port


def may_use_tls(check: model.TlsCheck) -> bool:
    """Whether a check of the agent's own may use TLS. Only those of databases do so without the keyword."""
    return isinstance(check, model.SqlCheck) if check.tls is None else check.tls


def misc_timeout(virtual_server: model.VirtualServer, check: model.MiscCheck) -> float:
    """The time limit of a MISC_CHECK script in seconds: misc_timeout, or else the delay_loop of the virtual server."""
    return check.misc_timeout or _first(virtual_server.delay_loop, otherwise=60.0)


def status_codes(url: model.HttpUrl) -> tuple[tuple[int, int], ...]:
    """The ranges of accepted status codes. By default all codes for success."""
    return url.status_code or ((200, 299),)


def virtualhost(
    virtual_server: model.VirtualServer, real_server: model.RealServer, check: model.HttpGet, url: model.HttpUrl
) -> str | None:
    """The Host header for a URL, from the URL, the check, the real server or the virtual server."""
    return url.virtualhost or check.virtualhost or real_server.virtualhost or virtual_server.virtualhost


def _port(virtual_server: model.VirtualServer, port: int | None, method: model.Forwarding) -> int:
    if virtual_server.fwmark is not None:
        return (port or 0) if method.method == "NAT" else 0
    if virtual_server.group is not None:
        return port or 0
    return port if method.method == "NAT" and port else virtual_server.port or 0


def _first(*values: _T | None, otherwise: _T) -> _T:
    """The first value that is not None."""
    for value in values:
        if value is not None:
            return value
    return otherwise


def script_programs(document: model.Document) -> dict[str, str]:
    """The program of each vrrp_script, if it is given by its full path."""
    programs = {one.name: one.script.argv[0] for one in document.vrrp_scripts if one.script and one.script.argv}
    return {name: path for name, path in programs.items() if path.startswith("/")}


def is_ipv6(server: model.VirtualServer) -> bool | None:
    """Return whether a virtual server has IPv6; None if it states no family."""
    if server.address is not None:
        return ":" in server.address
    return None if server.ip_family is None else server.ip_family == "inet6"


def mark_family(server: model.VirtualServer) -> int:
    """Return 4 or 6 for a firewall mark: ip_family, else that of the servers without TUN, else that of all servers."""
    if server.ip_family is not None:
        return 6 if server.ip_family == "inet6" else 4
    members = [(forwarding(server, real).method, real.address) for real in server.server_blocks]
    if server.sorry_server is not None:
        members.append((sorry_forwarding(server).method, server.sorry_server.address))
    for method, address in members:
        if method != "TUN":
            return 6 if ":" in address else 4
    return 6 if members and all(":" in address for _method, address in members) else 4
