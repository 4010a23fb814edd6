# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of a director's host, for the preflight, the verdict and `lvs-agent doctor`; pure."""

from __future__ import annotations

import ipaddress
import shlex
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ..host import connection_table, forwarded
from ..problems.finding import make_finding
from . import admission, mark_checks, response_checks, rule_checks, ruleset
from .records import ERROR, RP_FILTER, WARNING, Finding, list_addresses, list_ports
from .ruleset import Packet

if TYPE_CHECKING:
    from .records import Link, Requirements, Router, Service

_OTHER_SCHEDULERS = {
    "mh": "`lvs_sched: wlc`, or `lvs_sched: sh` with `sh_fallback: true` if it needs a hash",
    "fo": "`lvs_sched: wlc`, provided that only the primary passes its checks",
}
"""What can replace each scheduler that the short form chooses, and that some kernels lack."""
PREREQUISITES = (
    "no-such-interface",
    "no-such-address",
    "module-missing",
    "no-such-unit",
    "unit-unwatched",
    "nft-missing",
    "conntrackd-missing",
    "no-conntrack-events",
    "mark-in-use",
)
"""The codes of the faults that no play repairs and that keep the engine from working."""
FORWARDING = {4: "net/ipv4/ip_forward", 6: "net/ipv6/conf/all/forwarding"}
CONNTRACK, CONNTRACK_COUNT = "net/ipv4/vs/conntrack", "net/netfilter/nf_conntrack_count"
CONNTRACK_MAX, CONNTRACK_EVENTS = "net/netfilter/nf_conntrack_max", "net/netfilter/nf_conntrack_events"
ACCEPT_LOCAL, LINK_FORWARDING = "net/ipv4/conf/{}/accept_local", "net/ipv4/conf/{}/forwarding"
EXPIRE_QUIESCENT = "net/ipv4/vs/expire_quiescent_template"
MAX_CHAIN_LENGTH = 16
"""The connections for each bucket of the IPVS hash table from which the table counts as too small."""
MAX_CONNTRACK_SHARE = 0.9


class Facts(NamedTuple):
    """The state of the host. firewall None: not known. connections: by service. engines: the running programs that
    manage addresses or the IPVS table. sysctls: '' for one that the kernel lacks. uplinks: the interfaces with
    routes to other networks, if there are NAT servers and a firewall."""

    links: dict[str, Link]
    missing_modules: list[str]
    sysctls: dict[str, str]
    firewall: list[ruleset.Table] | None
    connections: dict[str, int]
    buckets: int
    engines: list[str]
    is_clock_synchronised: bool
    missing_units: tuple[str, ...] = ()
    table_size: connection_table.Facts = connection_table.Facts()
    has_nft: bool = True
    has_conntrackd: bool = True
    uplinks: tuple[str, ...] = ()
    not_forwarded: Mapping[str, str] = {}
    """The sysctl that is 0, for each NAT server whose responses it stops."""
    unwatched_units: tuple[str, ...] = ()


def check_director(expected: Requirements, facts: Facts) -> list[Finding]:
    """All findings about the host, without repetitions."""
    findings = [*_check_prerequisites(expected, facts), *_check_host(expected, facts)]
    for router in expected["routers"]:
        findings += [*_check_router(router, facts), *_check_networks(router, expected, facts)]
    is_tracked = facts.sysctls.get(CONNTRACK) == "1"
    has_snat = any(service["snat"] for service in expected["services"])
    forwarder = response_checks.Forwarder(
        facts.firewall or (), facts.links, facts.uplinks, expected["routers"], is_tracked
    )
    for service in expected["services"]:
        findings += _check_service(service, facts)
        if service["ports"]:
            findings += mark_checks.check_mark_bits(service, facts.firewall or (), is_tracked=is_tracked or has_snat)
        by_port = (_check_firewall(service, port, expected, facts) for port in list_ports(service))
        findings += {one.code: one for each in by_port for one in each}.values()
        findings += response_checks.check_responses(service, forwarder)
    return list(dict.fromkeys(findings))


def check_service_addresses(expected: Requirements, links: dict[str, Link], local: list[str]) -> Iterator[Finding]:
    """Warnings about services on an address that this host neither has nor gets as master.

    local: the networks that it accepts by a route. The verdict sees all directors, and has a check of its own.
    """
    if expected["routed"] or not expected["routers"]:
        return
    known = {*list_addresses(links), *(one["address"] for router in expected["routers"] for one in router["addresses"])}
    networks = [ipaddress.ip_network(one, strict=False) for one in local]
    for address in dict.fromkeys(service["address"] for service in expected["services"]):
        if address and address not in known and not any(ipaddress.ip_address(address) in one for one in networks):
            cause = f"{address} has a virtual_server, but is in no vrrp_instance and on no interface"
            remedy = "correct the address or add it to virtual_ipaddress, unless something else sets it on the master"
            yield Finding(WARNING, "no-holder", cause, remedy, address)


def list_inherited(expected: Requirements, facts: Facts, words: Collection[str]) -> list[str]:
    """Return the causes of the missing prerequisites that the present file names too. words: all words of that file."""
    named = expected.copy()
    for kind in ("interfaces", "sources", "units"):
        named[kind] = {name: keyword for name, keyword in expected[kind].items() if name in words}
    units = tuple(unit for unit in facts.missing_units if unit in named["units"])
    unwatched = tuple(unit for unit in facts.unwatched_units if unit in words or unit.removesuffix(".service") in words)
    # Without its kernel modules or nft, no play can apply a file.
    inherited_facts = facts._replace(missing_units=units, unwatched_units=unwatched, missing_modules=[], has_nft=True)
    return [finding.cause for finding in _check_prerequisites({**named, "conntrack_sync": False}, inherited_facts)]


def _check_prerequisites(expected: Requirements, facts: Facts) -> Iterator[Finding]:
    for name, keyword in expected["interfaces"].items():
        if name not in facts.links:
            present = ", ".join([one for one in facts.links if one != "lo"][:12]) or "none"
            cause = f"this host has no interface {name} ({keyword}); it has {present}"
            remedy = "name one of these, or set dynamic_interfaces in global_defs if the interface comes later"
            yield Finding(ERROR, "no-such-interface", cause, remedy)
    own = list_addresses(facts.links)
    for address, keyword in expected["sources"].items():
        if address not in own:
            remedy = (
                "use an address that `ip address` shows there; in an inventory, correct lvs_address or ansible_host"
            )
            yield Finding(ERROR, "no-such-address", f"this host has no address {address} ({keyword})", remedy)
    reported_modules = ["ip_vs"] if "ip_vs" in facts.missing_modules else facts.missing_modules
    for module in reported_modules:
        remedy = (
            f"`modprobe {shlex.quote(module)}` shows why: install the modules of the running kernel, reboot if it was"
            " upgraded, or load the module on the host of a container"
        )
        if module == "ip_vs_twos":
            remedy = f"Enterprise Linux and Linux before 5.12 have no twos: use lvs_sched wlc. Elsewhere, {remedy}"
        elif module.removeprefix("ip_vs_") in _OTHER_SCHEDULERS:
            other = _OTHER_SCHEDULERS[module.removeprefix("ip_vs_")]
            remedy += f". If the kernel is built without it, as on Raspberry Pi OS, give the service {other}"
        yield Finding(ERROR, "module-missing", f"the kernel module {module} cannot be loaded", remedy)
    if not facts.has_nft and any(service["snat"] or service["ports"] for service in expected["services"]):
        yield make_finding("nft-missing", "", "snat and ports need the program nft")
    if expected["conntrack_sync"]:
        yield from _check_conntrack_sync(facts)
    for unit in facts.missing_units:
        remedy = (
            "use a name that `systemctl list-unit-files` shows there, or install the service; if it comes later, run"
            " the play with -e lvs_ignore_findings=no-such-unit"
        )
        yield Finding(ERROR, "no-such-unit", f"this host has no unit {unit} ({expected['units'][unit]})", remedy)
    for unit in facts.unwatched_units:
        yield make_finding("unit-unwatched", unit, f"systemd cannot tell whether the daemon of {unit} runs")


def _check_conntrack_sync(facts: Facts) -> Iterator[Finding]:
    """Yield a finding for each thing that conntrack_sync needs and the host lacks."""
    if not facts.has_nft:
        yield make_finding("nft-missing", "", "conntrack_sync needs the program nft")
    if not facts.has_conntrackd:
        yield make_finding("conntrackd-missing", "", "conntrack_sync needs conntrackd, which is not installed")
    tracks_connections = bool(facts.sysctls[CONNTRACK_MAX])  # the sysctls come with the module
    if tracks_connections and facts.sysctls[CONNTRACK_EVENTS] in ("", "0"):
        yield make_finding("no-conntrack-events", "", "this kernel does not tell conntrackd of new connections")


def _check_host(expected: Requirements, facts: Facts) -> Iterator[Finding]:
    if len(facts.engines) > 1:
        others = " ".join(name for name in facts.engines[1:])
        cause = f"{' and '.join(facts.engines)} run at the same time, and may undo each other's changes"
        yield Finding(WARNING, "second-engine", cause, f"systemctl disable --now {others}")
    if facts.firewall is None:
        yield make_finding("firewall-unknown", "", "the firewall's rules cannot be read, so they were not checked")
    yield from _check_table_size(facts)
    count, limit = (int(facts.sysctls.get(name) or 0) for name in (CONNTRACK_COUNT, CONNTRACK_MAX))
    if limit and count > MAX_CONNTRACK_SHARE * limit:
        cause = f"connection tracking has {count} of at most {limit} entries, and drops new connections when it is full"
        yield Finding(WARNING, "conntrack-full", cause, f"sysctl -w net.netfilter.nf_conntrack_max={4 * limit}")
    if expected["needs_clock"] and not facts.is_clock_synchronised:
        cause = "the clock is not synchronised, and auth_hmac refuses adverts with another time"
        yield make_finding("clock", "", cause)


def _check_table_size(facts: Facts) -> Iterator[Finding]:
    connections, pending = sum(facts.connections.values()), connection_table.find_pending(facts.table_size)
    reboot = "reboot the directors one after the other when it suits you; do not unload ip_vs, which drops all clients"
    bits = min(connection_table.MAX_BITS, connections.bit_length())
    if facts.buckets and connections > MAX_CHAIN_LENGTH * facts.buckets and 2**bits > facts.buckets:
        cause = f"the IPVS connection table has {facts.buckets} buckets for {connections} connections"
        remedy = (
            f"set director_conn_tab_bits: {bits}, or `options ip_vs conn_tab_bits={bits}` in /etc/modprobe.d; reboot"
        )
        yield Finding(WARNING, "table-small", cause, reboot if pending else remedy)
    if pending:
        yield Finding(WARNING, "reboot-needed", connection_table.describe_growth(pending, facts.table_size), reboot)


def _check_router(router: Router, facts: Facts) -> Iterator[Finding]:
    name, interface = router["name"], router["interface"]
    if interface in facts.links and not facts.links[interface]["up"]:
        remedy = f"ip link set {shlex.quote(interface)} up, and check its cable"
        yield Finding(ERROR, "link-down", f"the interface {interface} of {name} is down", remedy, name)
    advert = Packet(router["family"], "vrrp", iif="" if router["own_device"] else interface)
    tables = [
        ruleset.find_dropping_table(facts.firewall or (), "input", advert._replace(protocol=protocol))
        for protocol in ("vrrp", "ah")
    ]
    if all(tables):
        cause = f"{tables[0]} drops the adverts of other directors for {name}, so each of them becomes master"
        yield make_finding("vrrp-blocked", name, cause)
    own = list_addresses(facts.links)
    devices = {own.get(one["address"], "lo") for one in router["addresses"] if one["interface"] == interface}
    if not router["own_device"] or router["family"] != 4:
        return
    for device in sorted(devices - {interface, "lo"}):
        if max(facts.sysctls.get(RP_FILTER.format(one), "") for one in ("all", device)) == "1":
            cause = f"strict rp_filter on {device} drops what clients send to the addresses of {name}"
            yield Finding(ERROR, "rp-filter", cause, f"sysctl -w {shlex.quote(RP_FILTER.format(device))}=2", name)


def _check_networks(router: Router, expected: Requirements, facts: Facts) -> Iterator[Finding]:
    """Warnings about virtual addresses that share a network with nothing that the director knows."""
    virtual = {one["address"] for each in expected["routers"] for one in each["addresses"]}
    servers = {server["address"] for service in expected["services"] for server in service["servers"]}
    for item in router["addresses"]:
        address = ipaddress.ip_interface(item["address"] + (f"/{item['prefixlen']}" if item["prefixlen"] else ""))
        link = facts.links.get(item["interface"])
        present = link["addresses"] if link and link["kind"] == "ether" else []
        own = [ipaddress.ip_interface(one) for one in present if one.partition("/")[0] not in virtual]
        own = [one for one in own if one.version == address.version]
        networks = [one.network for one in own if not one.is_link_local and one.network.num_addresses > 1]
        if not networks or address.is_link_local or any(address.ip in network for network in networks):
            continue
        if not any(ipaddress.ip_address(one) in address.network for one in (*expected["gateways"], *servers)):
            cause = f"{address.ip} is outside the network of {item['interface']} ({networks[0]})"
            yield make_finding("outside-network", item["address"], cause)


def _check_service(service: Service, facts: Facts) -> Iterator[Finding]:
    name, mark, forwarding = service["name"], service["fwmark"], FORWARDING[service["family"]]
    # IPv4 decides by the setting of the interface on which the packet arrives.
    settings = {facts.sysctls.get(f"net/ipv4/conf/{link}/forwarding") for link in facts.links}
    is_selective = service["family"] == 4 and "1" in settings
    if _has_remote(service, "NAT", facts) and facts.sysctls.get(forwarding) == "0" and not is_selective:
        remedy = f"sysctl -w {forwarding.replace('/', '.')}=1"
        yield Finding(ERROR, "forwarding-off", "forwarding is off, so no NAT response reaches a client", remedy, name)
    elif facts.not_forwarded:
        yield from _check_interfaces_forward(service, facts)
    if service["snat"]:
        yield from rule_checks.check_snat(service, _read_own(facts), is_tracked=facts.sysctls.get(CONNTRACK) == "1")
    if service["ports"]:
        tables = _read_own(facts)
        yield from () if tables is None else rule_checks.check_marks(service, tables)
        return
    is_marked = facts.firewall is None or ruleset.can_set_mark(facts.firewall, service["family"], mark)
    if mark and not is_marked and not facts.connections.get(name):
        program = "ip6tables" if service["family"] == 6 else "iptables"
        remedy = f"{program} -t mangle -A PREROUTING -d ADDRESS -p tcp --dport PORT -j MARK --set-mark {mark}"
        yield Finding(ERROR, "mark-not-set", f"no firewall rule sets the mark {mark}", remedy, name)


def _check_interfaces_forward(service: Service, facts: Facts) -> Iterator[Finding]:
    own = list_addresses(facts.links)
    for server in service["servers"]:
        sysctl = facts.not_forwarded.get(server["address"])
        if sysctl and server["method"] == "NAT" and server["address"] not in own:
            cause = f"{sysctl} is 0, so no NAT response that arrives there reaches a client"
            yield Finding(ERROR, "forwarding-off", cause, f"sysctl -w {shlex.quote(sysctl)}=1", service["name"])


def _read_own(facts: Facts) -> list[ruleset.Table] | None:
    """The tables among which those of the role must be. Without nft the role has loaded none."""
    return facts.firewall if facts.has_nft else []


def _check_firewall(service: Service, port: int, expected: Requirements, facts: Facts) -> Iterator[Finding]:
    name, protocol, tables = service["name"], service["protocol"].lower(), facts.firewall or []
    if not tables:
        return
    request = Packet(service["family"], protocol, service["address"], port, iif=_find_ingress(service, expected, facts))
    exempting = [one for one in tables if rule_checks.is_named(one, forwarded.TABLE)]
    if ruleset.NOTRACK in ruleset.predict(exempting, "prerouting", request):
        request = request._replace(states=("untracked",))
    table = ruleset.find_dropping_table(tables, "input", request)
    if table:
        cause = f"{table} closes port {port}/{protocol}"
        remedy = f"{admission.suggest_opening(table, protocol, port)}; or set lvs_open_ports: true"
        if table.split()[-1] in ("lvs_agent", "keepalived"):  # the engine would write its table again
            remedy = "remove vrrp_strict, strict_mode or no_accept from the instance of this VIP"
        yield Finding(ERROR, "port-closed", cause, remedy, name)
    is_tracked = facts.sysctls.get(CONNTRACK) == "1"
    if protocol == "tcp" and not table and (_has_remote(service, "DR", facts) or _has_remote(service, "TUN", facts)):
        # The director sees one direction only, so connection tracking calls the client's later packets invalid.
        table = ruleset.find_dropping_table(tables, "input", request._replace(states=("invalid",)))
        if table:
            lost = "every packet after the first" if is_tracked else "the packets that close a connection"
            remedy = f"run lvs.cluster.site, or exempt {name} from connection tracking (`notrack` in prerouting)"
            yield Finding(
                ERROR if is_tracked else WARNING, "conntrack", f"{table} drops {lost} as invalid", remedy, name
            )


def _find_ingress(service: Service, expected: Requirements, facts: Facts) -> str:
    """The interface on which clients reach a service, or '' if that is not certain."""
    for router in expected["routers"]:
        for item in router["addresses"]:
            link = facts.links.get(item["interface"])
            if item["address"] == service["address"] and link and link["kind"] == "ether" and not router["own_device"]:
                return "" if router["shared"] else item["interface"]
    return ""


def _has_remote(service: Service, method: str, facts: Facts) -> bool:
    """Whether the service reaches another host by this method."""
    own = list_addresses(facts.links)
    return any(one["method"] == method and one["address"] not in own for one in service["servers"])
