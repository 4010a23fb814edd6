# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director's file expects of the hosts, what the hosts report, and the findings from comparing the two; pure.

Expectations and reports travel as JSON between the controller and the hosts, so they are typed dictionaries.
Long because this is their one declaration.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any, Literal, NamedTuple, TypedDict

from .. import network
from ..problems import declaration, finding
from ..service_key import ServiceKey

if TYPE_CHECKING:
    from ..status_types import ResetConnections

ERROR, WARNING = declaration.ERROR, declaration.WARNING
Finding = finding.Finding
MASQUERADE = "masquerade"
RP_FILTER = "net/ipv4/conf/{}/rp_filter"


class Address(TypedDict):
    """A virtual address. prefixlen None: not given."""

    address: str
    prefixlen: int | None
    interface: str


class _ClientPortOptions(TypedDict, total=False):
    is_guessed: bool


class ClientPort(_ClientPortOptions):
    """The client_port of a vrrp_track_check. check: the client's request; empty for a handshake."""

    protocol: str
    port: int
    check: ClientCheck


class _RouterOptions(TypedDict, total=False):
    client_ports: list[ClientPort]


class Router(_RouterOptions):
    """A virtual router. shared: active_active. own_device: it has a macvlan or ipvlan. trackers: those that are
    expected to be up, as `script NAME`. keywords: the values in effect that the forecast needs."""

    name: str
    interface: str
    vrid: int
    family: int
    priority: int
    advert_int: float
    addresses: list[Address]
    shared: bool
    own_device: bool
    trackers: list[str]
    keywords: dict[str, Any]


class ExpectedServer(TypedDict):
    """A real server. port 0: that of the client's packet. check_port: where a health check connects by TCP, or 0.
    tunnel_type, tunnel_port: for TUN. label: its snmp_name, or ''. has_check: of any kind.
    starts_up: it gets clients before its first check."""

    label: str
    address: str
    port: int
    method: str
    sorry: bool
    backup: bool
    check_port: int
    has_check: bool
    starts_up: bool
    tunnel_type: str
    tunnel_port: int


class ClientCheck(TypedDict, total=False):
    """A health check that a client can make through the VIP.

    protocol: http, greeting, mysql, dns, sip or udp.
    verb: the HTTP method, or the DNS record type.
    name: the URL's path, the DNS name, the SIP user, or the UDP payload in hexadecimal.
    tls_name: missing without TLS, '' for TLS without a server name.
    is_named: the user has named this page in `probe`, so no other status will do. False: the request is a guess.
    """

    protocol: str
    verb: str
    name: str
    host: str
    statuses: list[tuple[int, int]]
    tls_name: str
    timeout: float
    fails_open: bool
    is_named: bool
    accepts_expired: bool


class DnsPool(TypedDict):
    """Where more servers of a service come from.

    key: that of its virtual server in the agent's status. name: the DNS name. server: what each is like, with the
    first address of the networks. checks_own_port: its check_port is its port.
    """

    key: str
    name: str
    networks: list[str]
    server: ExpectedServer
    checks_own_port: bool


class Page(TypedDict):
    """The request that a service names in `probe`. tls None: the port decides. port 0: all ports.

    is_checked: a check requests the same path, so it will notice a bad response.
    """

    path: str
    host: str
    statuses: list[tuple[int, int]]
    tls: bool | None
    is_checked: bool
    port: int
    timeout: float
    accepts_expired: bool


class _ServiceOptions(TypedDict, total=False):
    dns_pool: DnsPool
    page: Page


class Service(_ServiceOptions):
    """A virtual service, named as in the kernel's table. A firewall mark has no port, and an address and a protocol
    only with ports: the first and last of each range. suspended: with ha_suspend, only the holder runs its checks.
    snat: the source address that the real servers see, MASQUERADE for the director's own, '' for the client's.
    weights: those of the servers that one client can reach in turn; empty if all its requests may go to one.
    label: its snmp_name, or ''. keywords: the values in effect that the forecast needs."""

    name: str
    label: str
    address: str
    protocol: str
    port: int
    fwmark: int
    family: int
    servers: list[ExpectedServer]
    suspended: bool
    ports: list[tuple[int, int]]
    snat: str
    client_check: ClientCheck | None
    weights: list[int]
    is_persistent: bool
    limits_connections: bool
    keywords: dict[str, Any]


class Requirements(TypedDict):
    """What one director's file needs.

    interfaces, sources, units: the keyword that names each. gateways: of the file's routes. routed: routers learn the
    addresses from announcements. needs_clock: adverts carry the time. namespace: net_namespace, which is not examined.
    lone_units: those beside which no port, process or script is tracked.
    scripts: the program of each vrrp_script, if it is given by its full path.
    root_scripts: with enable_script_security, the files that root runs.
    defaults_to_root: those of them that name no user of their own.
    ranges: protocol, address and port of all services in the ranges of groups, of which `services` has the first only.
    static_addresses: those of static_ipaddress. is_linked: it has a peer link. syncs: it has a sync daemon.
    """

    routers: list[Router]
    services: list[Service]
    static_addresses: list[str]
    ranges: list[tuple[str, str, int]]
    interfaces: dict[str, str]
    sources: dict[str, str]
    units: dict[str, str]
    lone_units: list[str]
    scripts: dict[str, str]
    root_scripts: list[str]
    defaults_to_root: list[str]
    modules: list[str]
    gateways: list[str]
    routed: bool
    needs_clock: bool
    namespace: str
    is_linked: bool
    syncs: bool
    conntrack_sync: bool


class _OfShortForm(TypedDict, total=False):
    derived_vrids: list[str]
    """The VIPs for which the user has chosen no VRID."""
    written: dict[str, list[str]]
    """Those of expectations.DEFAULTS that the user has written, by VIP or service."""


class Description(_OfShortForm):
    """One cluster. directors: what each expects, in the inventory's order. addresses: their own addresses. digests:
    those of the files that the description gives them, if known."""

    directors: dict[str, Requirements]
    addresses: dict[str, list[str]]
    digests: dict[str, str]


class Link(TypedDict):
    """A network interface. addresses: with their prefix lengths."""

    mac: str
    kind: str
    up: bool
    addresses: list[str]


class Instance(TypedDict):
    """The state of a virtual router as its engine reports it. state '': not known. failed: its trackers that are
    down."""

    state: str
    priority: int
    faults: list[str]
    failed: list[str]


class HeardRouter(TypedDict):
    """A virtual router whose adverts arrive."""

    interface: str
    source: str
    vrid: int
    addresses: list[str]


class _WithRouters(TypedDict, total=False):
    routers: list[HeardRouter]


class Neighbours(_WithRouters):
    """answers: the MAC addresses of other hosts that answered, by IP address. adverts: (MAC address, source, VRID)."""

    answers: dict[str, list[str]]
    adverts: list[tuple[str, str, int]]


class RunningService(TypedDict):
    """A service of a director's present file, as the kernel's table has it.

    methods: the forwarding method by server address.
    active: the addresses of the servers that get new clients.
    is_local: this director gets its clients.
    is_removed: the expected configuration lacks it.
    """

    protocol: str
    address: str
    port: int
    methods: dict[str, str]
    active: list[str]
    is_local: bool
    is_removed: bool


class AgentView(TypedDict):
    """See agent_view.py. checks_pass: by service. The others name probes by protocol, VIP and port."""

    checks_pass: dict[str, bool | None]
    has_passed: dict[str, bool]
    clients_connect: list[str]
    pages: list[str]


class _OptionalReport(TypedDict, total=False):
    agent_view: AgentView
    dns_servers: dict[str, list[ExpectedServer]]
    """The servers that the agent has from DNS, by service."""
    vrids: dict[str, int]
    """Those of the running file, by VIP."""
    inherited: list[str]
    """The causes of the findings about a missing interface, address or unit that its present file names too."""
    unsafe_scripts: list[Finding]
    """What the preflight says about `root_scripts`."""
    nft: Literal["present", "missing", "unavailable"]
    """unavailable: it is missing, and a play has lately failed to install it."""
    conntrackd: Literal["present", "missing", "unavailable"]
    """The same. It counts as present without conntrack_sync."""
    kept: dict[str, list[str]]
    """By service, the addresses of the servers that fail their checks and are kept in service."""
    new_servers: list[str]
    """The servers that its present file lacks, as `str(Member)`."""
    server_connections: dict[str, dict[str, int]]
    """The active connections, in the layout of `table`."""
    sockets: dict[str, int]
    """The established TCP connections of the host's own programs, by its address. Those of a service are left out."""
    takeovers: dict[str, int]
    """By VIP, how often the agent has become its master."""
    resets: dict[str, ResetConnections]
    """By VIP, the connections that did not finish when it last left."""


class DirectorReport(_OptionalReport):
    """The state of a director.

    digest: that of its present file. configured: the virtual addresses that this file has. local: networks that it
    accepts by a route. table: the weights in the kernel, by service and server address. reasons: why a server fails, by
    `str(Member)`. overrides: the drains and run-time weights in words, None if no agent reports them.
    drained: the drained servers, as `str(Member)`. sysctls: those that were examined, by their path.
    admissions: see admission.py, by service. connections: the active ones, by service.
    """

    engine: str
    revision: str
    digest: str
    holds: list[str]
    configured: list[str]
    local: list[str]
    announced: list[str]
    instances: dict[str, Instance]
    table: dict[str, dict[str, int]]
    reasons: dict[str, str]
    overrides: list[str] | None
    neighbours: Neighbours
    masquerades: bool
    drained: list[str]
    sysctls: dict[str, str]
    admissions: dict[str, dict[str, bool]]
    running: dict[str, RunningService]
    connections: dict[str, int]
    findings: list[Finding]


class Path(TypedDict):
    """What a real server knows about one service. gateway: the next hop of its answers, '' without a route.
    routes: its gateways to single networks."""

    service: str
    address: str
    gateway: str
    routes: list[str]
    admission: dict[str, bool]
    findings: list[Finding]


class Report(TypedDict):
    """The result of the module cluster_health_info. paths: by the name of the cluster."""

    user: str
    root: bool
    links: dict[str, Link]
    director: DirectorReport | None
    paths: dict[str, list[Path]]


def list_floating_ports(expected: Requirements, named: Sequence[int]) -> Iterator[tuple[str, ClientPort]]:
    """Yield each VIP without a virtual service with each port that the director itself must serve there.

    named: the TCP ports of lvs_verify_ports.
    """
    balanced = {service["address"] for service in expected["services"]}
    for router in expected["routers"]:
        ports: dict[tuple[str, int], ClientPort] = {
            ("TCP", port): {"protocol": "TCP", "port": port, "check": {}} for port in named
        }
        for own in router.get("client_ports", ()):
            ports[own["protocol"], own["port"]] = {**own, "is_guessed": False} if own["port"] in named else own
        for item in router["addresses"]:
            if item["address"] not in balanced and not item["address"].startswith("fe80:"):
                yield from ((item["address"], port) for port in ports.values())


def list_addresses(links: dict[str, Link]) -> dict[str, str]:
    """The interface of each address. Another interface takes precedence over lo."""
    ordered = sorted(links.items(), key=lambda item: item[0] != "lo")
    return {address.partition("/")[0]: name for name, link in ordered for address in link["addresses"]}


def list_ports(service: Service) -> list[int]:
    """The ports by which a service is examined: its own, or the ends of its ranges."""
    ends = [port for bounds in service["ports"] for port in bounds]
    return [port for port in dict.fromkeys([service["port"], *ends]) if port]


def format_endpoint(address: str, port: int) -> str:
    """The text `address:port`, or the address alone for port 0."""
    return network.format_endpoint(address, port) if port else address


class Member(NamedTuple):
    """A real server within a service, both under their names in reports. Its text is only for JSON."""

    service: str
    endpoint: str

    @classmethod
    def of(cls, service: Service, server: ExpectedServer) -> Member:
        """Return the key of a configured server."""
        return cls(service["name"], format_endpoint(server["address"], server["port"]))

    @classmethod
    def parse(cls, text: str) -> Member:
        """Read the text that `str` gives."""
        service, _space, endpoint = text.rpartition(" ")
        return cls(service, endpoint)

    def __str__(self) -> str:
        """Format `SERVICE ENDPOINT`, such as `TCP 192.0.2.80:80 192.0.2.11:80`."""
        return f"{self.service} {self.endpoint}"


def identify_service(service: Service) -> ServiceKey:
    """Return the key of a service in the kernel's table."""
    if service["fwmark"]:
        return ServiceKey.for_mark(service["fwmark"], service["family"])
    return ServiceKey.for_endpoint(service["protocol"] or "UDP", service["address"], service["port"])


def name_service(key: ServiceKey) -> str:
    """Name a service in reports and in the verdict, which leave out the port 0."""
    return str(key) if key.fwmark or key.port else f"{key.kind} {key.address}"
