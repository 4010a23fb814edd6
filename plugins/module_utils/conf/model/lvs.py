# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# ruff: noqa: TC001 - key() declares a keyword and returns a dataclass field; annotations are for readers

"""virtual_server, real_server, backup_real_server, dns_pool, sorry_server and virtual_server_group."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from ..kinds.blocks import Block, Blocks, Checks
from ..kinds.fields import Declared, declared, key
from ..kinds.ipvs_lines import Scheduler
from ..kinds.lines import AddressPortLine, ForwardingLine, NetworkLine, ScriptLine
from ..kinds.scalars import (
    Address,
    Choice,
    Flag,
    GranularityLine,
    Int,
    IntOrPercent,
    OnOff,
    Ports,
    Seconds,
    StatusCodes,
    Word,
)
from ..kinds.values import AddressPort, Forwarding, GroupMember, Script
from .check import PRIMARY_TIMEOUT, Check

_U32 = 0xFFFFFFFF
_U31 = 0x7FFFFFFF
SCHEDULERS = (
    "rr", "wrr", "lc", "wlc", "lblc", "lblcr", "sh", "mh", "dh", "fo", "ovf", "sed", "nq", "twos",
)  # fmt: skip


@declared
class RealServer(Declared):
    """real_server ADDRESS PORT { ... }; port 0 or absent: the virtual server's."""

    address: str
    port: int | None
    weight: int | None = key(Int(0, _U31), "weight in the IPVS table", default=1)
    lvs_method: Forwarding | None = key(ForwardingLine(), "forwarding method", legacy=("lb_kind",))
    uthreshold: int | None = key(Int(0, _U32), "maximum number of connections (0: no limit)", default=0)
    lthreshold: int | None = key(
        Int(0, _U32), "number of connections below which the server gets new ones again", default=0
    )
    inhibit_on_failure: bool | None = key(
        OnOff(), "when the server is down, set its weight to 0 instead of removing it"
    )
    notify_up: Script | None = key(ScriptLine(), "script run when the server comes up or goes down")
    notify_down: Script | None = key(ScriptLine(), "script run when the server comes up or goes down")
    alpha: bool | None = key(OnOff(), "treat the server as down until its checks succeed")
    retry: int | None = key(Int(1, _U32), "default for the checks of this server")
    delay_before_retry: float | None = key(Seconds(0), "default for the checks of this server")
    rise: int | None = key(Int(1, 1000), "default for the checks of this server", agent=True)
    warmup: float | None = key(Seconds(0), "default for the checks of this server")
    connect_timeout: float | None = key(Seconds(0.000001, 4294), "default for the checks of this server")
    delay_loop: float | None = key(Seconds(0.000001), "default for the checks of this server")
    smtp_alert: bool | None = key(OnOff(), "send mail when the server goes up or down")
    virtualhost: str | None = key(Word(), "Host header of its HTTP checks")
    snmp_name: str | None = key(Word(), "its name in the status, logs, metrics, commands and SNMP", short="name")
    agent_check: int | None = key(
        Int(1, 65535), "port of the agent that reports its load, in the format of HAProxy", agent=True
    )
    checks: tuple[Declared, ...] = key(Checks(), "health checks, which must all succeed", many=True)

    def settings(self) -> dict[str, object]:
        """What the block says, without its weight and name, and with only the family of its address.

        These are equal for most servers of a virtual server, so what follows from them need not be computed again.
        """
        return {**vars(self), "address": ":" in self.address, "weight": None, "snmp_name": None}


@declared
class DnsPool(RealServer):
    """dns_pool NAME { ... }: where servers come from, and the keywords of real_server for each of them."""

    name: str = ""
    networks: tuple[str, ...] = key(
        NetworkLine(), "network in which addresses are accepted", word="network", many=True, required=True
    )
    type: str | None = key(
        Choice(("A", "AAAA", "SRV"), fold=True),
        "record type (default: SRV if the name begins with an underscore, otherwise A or AAAA to match the networks)",
    )
    port: int | None = key(Int(1, 65535), "port of the servers of A and AAAA records; that of the service if not set")
    nameservers: tuple[AddressPort, ...] = key(
        AddressPortLine(), "DNS server to ask instead of those of /etc/resolv.conf", word="nameserver", many=True
    )
    interval: float | None = key(Seconds(0.1, 3600), "time between two lookups, whatever the TTL", default=5.0)
    max_servers: int | None = key(Int(1, 2000), "a response with more servers is refused", default=256)
    hold_time: float | None = key(
        Seconds(0, 86400),
        "how long a server must be missing from DNS responses before it is removed. The default is 0 "
        "until responses have differed; after that it is 12 intervals but at least 30 s, and 20 times "
        "as long while responses are partial",
    )
    drain_timeout: float | None = key(
        Seconds(0, 86400), "longest time for which a removed server keeps its connections", default=300.0
    )
    if not TYPE_CHECKING:  # these fields of a real server are about a single one, so they are no fields here
        snmp_name: ClassVar[None] = None
        notify_up: ClassVar[None] = None
        notify_down: ClassVar[None] = None
        address: ClassVar[str]

        @property
        def address(self) -> str:
            """The first address of its networks. It stands for its servers where only their family matters."""
            return self.networks[0].partition("/")[0] if self.networks else "0.0.0.0"

    @property
    def record_type(self) -> str:
        """A, AAAA or SRV."""
        if self.type is not None:
            return self.type
        if self.name.startswith("_"):
            return "SRV"
        return "AAAA" if ":" in self.address else "A"

    def settings(self) -> dict[str, object]:
        """As for a real server, and never equal to those of one."""
        return {**vars(self), "address": ":" in self.address}


@declared
class Probe(Declared):
    """probe { ... }: a page that is requested as a client does."""

    path: str | None = key(Word(), "path to request, with its query; plays show it", default="/")
    virtualhost: str | None = key(Word(), "Host header and TLS name (default: the service's, or the VIP)", short="host")
    status_code: tuple[tuple[int, int], ...] | None = key(
        StatusCodes(), "accepted codes or ranges (default: 200-299)", short="status"
    )
    tls: bool | None = key(OnOff(), "use HTTPS (default: on port 443)")
    port: int | None = key(Int(1, 65535), "port to test, if the service has several")
    timeout: float | None = key(Seconds(4, 15), "timeout for the whole response", default=4.0)


@declared
class VirtualServer(Declared):
    """virtual_server ADDRESS [PORT] | fwmark MARK | group NAME { ... }: exactly one of the three is set."""

    address: str | None = None
    port: int | None = None
    fwmark: int | None = None
    group: str | None = None
    ip_family: str | None = key(Choice(("inet", "inet6")), "family of a firewall mark service")
    retry: int | None = key(Int(1, _U32), "default for the checks of this service")
    delay_before_retry: float | None = key(Seconds(0), "default for the checks of this service")
    rise: int | None = key(Int(1, 1000), "default for the checks of this service", agent=True)
    warmup: float | None = key(Seconds(0), "default for the checks of this service")
    connect_timeout: float | None = key(Seconds(0.000001, 4294), "default for the checks of this service", default=5.0)
    delay_loop: float | None = key(Seconds(0.000001), "default for the checks of this service", default=60.0)
    max_delay_loop: float | None = key(
        Seconds(0, 3600),
        "after a slow response, HTTP_GET and SSL_GET pause for 20 times its duration, but at most for this time; not "
        "where the check or its server has its own delay_loop",
        agent=True,
    )
    inhibit_on_failure: bool | None = key(Flag(), "default for the real servers of this service")
    redispatch: bool | None = key(
        Flag(),
        "let a client repeat its SYN while its server restarts or has failed, and send that to another one; the "
        "roles set the sysctl and the servers' rule, for both engines",
        agent=True,
    )
    reset_connections: bool | None = key(
        Flag(), "end the open TCP connections of a server that fails or is removed, as a database needs", agent=True
    )
    bad_response_grace: float | None = key(
        Seconds(0, 3600),
        "time for which a server whose check gets bad responses stays up after its retries; meanwhile it keeps its "
        "sticky clients, and gets no new ones",
        default=0.0,
        agent=True,
    )
    bad_response_timeout: float | None = key(
        Seconds(0, 86400),
        "time for which a failed server keeps its TCP connections while its check gets bad responses and another "
        "server works (0: no limit). Default: 5 with redispatch, else 0",
        agent=True,
    )
    sloppy_tcp: bool | None = key(
        Flag(),
        "a new master continues connections that it does not know; the director role sets the sysctl, for both engines",
        agent=True,
    )
    lvs_sched: str | None = key(Scheduler(SCHEDULERS), "scheduler", default="wlc", legacy=("lb_algo",))
    hashed: bool | None = key(Flag(), "obsolete, without effect", ignored="it has no effect in keepalived either")
    ops: bool | None = key(Flag(), "one packet scheduling (UDP)")
    flag_1: bool | None = key(Flag(), "flag for the scheduler", word="flag-1")
    flag_2: bool | None = key(Flag(), "flag for the scheduler", word="flag-2")
    flag_3: bool | None = key(Flag(), "flag for the scheduler", word="flag-3")
    sh_port: bool | None = key(Flag(), "the sh or mh scheduler hashes the source port too", word="sh-port")
    sh_fallback: bool | None = key(
        Flag(), "the sh or mh scheduler picks another server if the hashed one is down", word="sh-fallback"
    )
    mh_port: bool | None = key(Flag(), "the sh or mh scheduler hashes the source port too", word="mh-port")
    mh_fallback: bool | None = key(
        Flag(), "the sh or mh scheduler picks another server if the hashed one is down", word="mh-fallback"
    )
    lvs_method: Forwarding | None = key(ForwardingLine(), "forwarding method of its real servers", legacy=("lb_kind",))
    persistence_engine: str | None = key(Word(15), "persistence engine (sip)")
    persistence_timeout: int | None = key(
        Int(1, 2678400, bare=360), "sticky sessions: seconds that a client stays on its server"
    )
    persistence_granularity: str | None = key(GranularityLine(), "netmask (IPv4) or prefix length (IPv6) of a client")
    protocol: str | None = key(Choice(("TCP", "UDP", "SCTP"), fold=True), "transport protocol", default="UDP")
    ha_suspend: bool | None = key(Flag(), "suspend the checks while this host does not have the VIP")
    smtp_alert: bool | None = key(OnOff(), "mail when servers go up or down or the quorum changes")
    virtualhost: str | None = key(Word(), "Host header of HTTP checks")
    snmp_name: str | None = key(Word(), "its name in the status, logs, metrics, commands and SNMP", short="name")
    alpha: bool | None = key(Flag(), "treat all servers as down until their checks succeed")
    omega: bool | None = key(Flag(), "also run the down and quorum scripts when stopping")
    quorum_up: Script | None = key(ScriptLine(), "script run when the quorum is gained or lost")
    quorum_down: Script | None = key(ScriptLine(), "script run when the quorum is gained or lost")
    quorum: int | None = key(Int(1, _U32), "smallest sum of the weights of servers that are up", default=1)
    hysteresis: int | None = key(
        Int(0, _U32), "the quorum is lost below quorum - hysteresis, and gained at quorum + hysteresis", default=0
    )
    weight: int | None = key(Int(0, _U31), "default for the real servers of this service", default=1)
    sorry_server: AddressPort | None = key(AddressPortLine(), "server to use when the quorum is lost")
    sorry_server_inhibit: bool | None = key(
        Flag(), "when the sorry server is not needed, set its weight to 0 instead of removing it"
    )
    sorry_server_lvs_method: Forwarding | None = key(ForwardingLine(), "forwarding method of the sorry server")
    snat: bool | None = key(
        Flag(), "NAT replaces the client's address too; the director role writes the rule, for both engines", agent=True
    )
    snat_address: str | None = key(Address(), "VIP that snat uses instead of the director's own", agent=True)
    ports: tuple[tuple[int, int], ...] | None = key(
        Ports(), "ports that get the firewall mark; the director role writes the rule, for both engines", agent=True
    )
    ports_address: str | None = key(Address(), "destination address for `ports`", agent=True)
    ports_protocol: str | None = key(Choice(("TCP", "UDP", "SCTP"), fold=True), "protocol for `ports`", agent=True)
    probe: Probe | None = key(Block(Probe), "request with which plays test the service, for both engines", agent=True)
    slow_start: float | None = key(
        Seconds(0, 86400),
        "time in which a returning server reaches its full weight",
        default=0.0,
        agent=True,
    )
    check_first: bool | None = key(
        Flag(), "a server that a reload adds gets clients only after it has passed its checks", agent=True
    )
    drain_timeout: float | None = key(
        Seconds(0, 86400),
        "longest time for which a server that a reload removes keeps its connections",
        default=0.0,
        agent=True,
    )
    floor: int | str | None = key(
        IntOrPercent(0, _U32),
        "fail-open: number or percentage of the servers that checks never remove; these are the last ones that fail",
        default=0,
        agent=True,
    )
    one_primary: bool | None = key(
        Flag(), "only the primary passes: it keeps its clients through a hiccup, and a second one gets none", agent=True
    )
    same_data: bool | None = key(
        Flag(),
        "with one_primary: every server that passes has all writes, so any of them may follow the primary",
        agent=True,
    )
    primary_timeout: float | None = key(
        Seconds(0, 4294),
        "with one_primary: seconds for which a silent primary keeps its clients",
        default=PRIMARY_TIMEOUT,
        agent=True,
    )
    no_row_is_standby: bool | None = key(
        Flag(), "a database whose query gives no row is a standby: it gets no clients, and raises no alarm", agent=True
    )
    standby_status: int | None = key(
        Int(100, 599),
        "a server that responds with this HTTP status is a standby: it gets no clients, and raises no alarm",
        agent=True,
    )
    fail_open: bool | None = key(
        Flag(), "while no server passes its checks, all that can be reached get clients; not for a database", agent=True
    )
    agent_check: int | None = key(
        Int(1, 65535), "port of the load agents on the real servers, whose reports change the weights", agent=True
    )
    agent_interval: float | None = key(
        Seconds(0.1, 3600), "time between two requests to a load agent", default=2.0, agent=True
    )
    agent_send: str | None = key(Word(), r"text to send to an agent first; \n ends a line", agent=True)
    agent_damping: int | None = key(
        Int(0, 95),
        "damping: percentage of the difference to the reported weight that remains after one report",
        default=90,
        agent=True,
    )
    agent_step: int | None = key(
        Int(1, 100), "largest change of a weight by one report, in percent of the full weight", default=10, agent=True
    )
    agent_floor: int | None = key(Int(1, 100), "smallest weight, in percent of the full weight", default=20, agent=True)
    agent_threshold: int | None = key(
        Int(1, 100), "smallest change to apply, in percent of the full weight", default=2, agent=True
    )
    agent_dry_run: bool | None = key(Flag(), "only log what the agents would change", agent=True)
    real_servers: tuple[RealServer, ...] = key(Blocks(RealServer), "servers", word="real_server", many=True)
    failover_threshold: int | None = key(
        Int(1, 100),
        "percentage of the real servers that must have failed for the backup servers to take over",
        default=100,
        agent=True,
    )
    failover_up: Script | None = key(ScriptLine(), "script run when the backup servers take over", agent=True)
    failover_down: Script | None = key(ScriptLine(), "script run when the backup servers yield", agent=True)
    backup_real_servers: tuple[RealServer, ...] = key(
        Blocks(RealServer),
        "servers that take over from failed real servers, before the sorry server does; "
        "they accept the keywords of real_server",
        word="backup_real_server",
        many=True,
        agent=True,
    )
    dns_pool: DnsPool | None = key(Block(DnsPool), "more servers, from the records of a DNS name", agent=True)

    @property
    def all_servers(self) -> tuple[RealServer, ...]:
        """The real servers, then the backup servers."""
        return self.real_servers + self.backup_real_servers

    @property
    def server_blocks(self) -> tuple[RealServer, ...]:
        """All blocks with settings and checks of servers: `all_servers`, then the dns_pool."""
        return self.all_servers if self.dns_pool is None else (*self.all_servers, self.dns_pool)

    @property
    def may_have_backups(self) -> bool:
        """Whether it has backup servers, or SRV records that can name some."""
        return bool(self.backup_real_servers) or (self.dns_pool is not None and self.dns_pool.record_type == "SRV")

    def find_address(self) -> str | None:
        """The one address of the service: its own, or that of its `ports`."""
        return self.address or self.ports_address

    def list_port_ranges(self) -> list[tuple[int, int]]:
        """The first and last port of each range in `ports`, sorted. Ranges that overlap are joined."""
        joined: list[tuple[int, int]] = []
        for first, last in sorted(self.ports or ()):
            if joined and first <= joined[-1][1]:
                joined[-1] = (joined[-1][0], max(last, joined[-1][1]))
            else:
                joined.append((first, last))
        return joined


@declared
class VirtualServerGroup(Declared):
    """virtual_server_group NAME { ... }: addresses, ranges and firewall marks that share one definition."""

    name: str
    members: tuple[GroupMember, ...] = ()


__all__ = ["SCHEDULERS", "Check", "DnsPool", "Probe", "RealServer", "VirtualServer", "VirtualServerGroup"]
