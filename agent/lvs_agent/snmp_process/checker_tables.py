# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""KEEPALIVED-MIB, checkers: virtual servers, their groups, real servers, and their IPVS counters. Pure."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.table import F_SCHED1, F_SCHED2, F_SCHED3
from ..monitoring.keepalived_text import last_address, script_command, script_path, weight
from ..monitoring.traffic import of_server, of_service
from ..plan.dns_pools import find_server
from ..pool.decision import SORRY_SERVER
from ..snmp.agentx import Kind, Oid
from ..snmp.tree import Column, Reading, Rows, nested, numbered, scalar
from .snapshot import KEEPALIVED, family, pack_address

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.stats import Counters
    from ..plan.checks import Service
    from .snapshot import Snapshot

ROOT = (*KEEPALIVED, 3)
_SCHEDULERS = ["rr", "wrr", "lc", "wlc", "lblc", "lblcr", "dh", "sh", "sed", "nq", "fo", "ovf", "mh", "twos"]
_PROTOCOLS = {"TCP": 1, "UDP": 2, "SCTP": 3}
_METHODS = {"NAT": 1, "DR": 2, "TUN": 3}
_TUNNELS = {"ipip": 1, "gue": 2, "gre": 3}
_CHECKSUMS = {"nocsum": 1, "csum": 2, "remcsum": 3}
_MILLION = 1000000


class Virtual(NamedTuple):
    """A virtual server: its plan and its part of the status."""

    snapshot: Snapshot
    service: Service
    status: status_types.Service

    @property
    def block(self) -> model.VirtualServer:
        """Its block in the file."""
        return self.service.block

    @property
    def counted(self) -> Counters:
        """Its IPVS counters."""
        return of_service(self.snapshot.counted, self.service)


class Real(NamedTuple):
    """A real server, or the sorry server (whose block is None)."""

    virtual: Virtual
    block: model.RealServer | None
    status: status_types.ServerStatus

    @property
    def method(self) -> model.Forwarding:
        """Its forwarding method."""
        above = self.virtual.block
        return effective.sorry_forwarding(above) if self.block is None else effective.forwarding(above, self.block)

    @property
    def place(self) -> tuple[str, int]:
        """Address and port."""
        above = self.virtual.block
        if self.block is not None:
            return self.block.address, effective.real_server_port(above, self.block)
        return above.sorry_server.address if above.sorry_server else "", effective.sorry_server_port(above)

    @property
    def counted(self) -> tuple[Counters, int, int, int]:
        """What the kernel counts."""
        name = self.status["name"] if self.block is not None else SORRY_SERVER
        return of_server(self.virtual.snapshot.counted, self.virtual.service, name)


def _without_sorry(read: Callable[[Real, model.RealServer], Reading]) -> Callable[[Real], Reading]:
    """A reader for columns that a sorry server does not have."""
    return lambda r: None if r.block is None else read(r, r.block)


def _tunnel(method: model.Forwarding, part: str) -> int | None:
    """The tunnel's type, port or checksum, None if it has none."""
    kind = method.tunnel_type or "ipip"
    if method.method != "TUN":
        return None
    if part == "type":
        return _TUNNELS[kind]
    if part == "port":
        return method.tunnel_port if kind == "gue" else None
    return None if kind == "ipip" else _CHECKSUMS[method.checksum or "nocsum"]


def _numbers(columns: Sequence[tuple[int, Kind, str]], counted: Callable[[Any], Counters]) -> tuple[Column, ...]:
    """Columns of IPVS counters: a name with < gives the lower 32 bits, one with > the upper ones."""

    def read(row: object, name: str) -> int:
        value: int = getattr(counted(row), name.rstrip("<>"))
        return value >> 32 if name.endswith(">") else value & 0xFFFFFFFF if name.endswith("<") else value

    return tuple(Column(number, kind, partial(read, name=name)) for number, kind, name in columns)


_RATES = ("cps", "inpps", "outpps", "inbps", "outbps")


def _counts(conns: int, packets: int, rates: int, wide: int, wide_rates: int) -> list[tuple[int, Kind, str]]:
    """The counter columns, which both tables have with different numbers."""
    counts = [
        (conns, Kind.GAUGE, "conns"),
        (packets, Kind.COUNTER, "inpkts"),
        (packets + 1, Kind.COUNTER, "outpkts"),
        (packets + 2, Kind.COUNTER64, "inbytes"),
        (packets + 3, Kind.COUNTER64, "outbytes"),
        (wide, Kind.COUNTER64, "conns"),
        (wide + 1, Kind.COUNTER64, "inpkts"),
        (wide + 2, Kind.COUNTER64, "outpkts"),
    ]
    for place, name in enumerate(_RATES):
        counts += [
            (rates + place, Kind.GAUGE, name),
            (wide + 3 + 2 * place, Kind.GAUGE, f"{name}<"),
            (wide + 4 + 2 * place, Kind.GAUGE, f"{name}>"),
            (wide_rates + place, Kind.COUNTER64, name),
        ]
    return counts


def _type(v: Virtual) -> int:
    return 3 if v.block.group is not None else 1 if v.block.fwmark is not None else 2


def _family(v: Virtual) -> int:
    """The family of its services."""
    return 2 if any(place.key.family == 10 for place in v.service.services) else 1


def _protocol(v: Virtual) -> int | None:
    """None for a firewall mark; 4 for a group that has only such."""
    return None if v.block.fwmark is not None else _PROTOCOLS.get(effective.protocol(v.block) or "", 4)


def _granularity(v: Virtual) -> bytes:
    """The persistence netmask, or for IPv6 the prefix length, as keepalived keeps it: without one all bits are set."""
    granularity = v.block.persistence_granularity
    if not granularity:
        return b"\xff" * 4
    return pack_address(granularity) or b"" if "." in granularity else int(granularity).to_bytes(4, sys.byteorder)


def _flag(bit: int) -> Callable[[Virtual], bool]:
    return lambda v: any(place.flags & bit for place in v.service.services)


def _persistence(v: Virtual) -> int:
    return effective.persistence_timeout(v.block, v.snapshot.document.virtual_server_groups)


def _microseconds(seconds: float | None) -> int:
    return round((seconds or 0) * _MILLION)


def _scheduler(v: Virtual) -> int:
    name = v.block.lvs_sched or "wlc"
    return _SCHEDULERS.index(name) + 1 if name in _SCHEDULERS else 99


VIRTUAL = (
    Column(2, Kind.INTEGER, _type),
    Column(3, Kind.OCTETS, lambda v: v.block.group),
    Column(4, Kind.GAUGE, lambda v: v.block.fwmark),
    Column(5, Kind.INTEGER, _family),
    Column(6, Kind.OCTETS, lambda v: pack_address(v.block.address)),
    Column(7, Kind.GAUGE, lambda v: v.block.port or 0 if v.block.address else None),
    Column(8, Kind.INTEGER, _protocol),
    Column(9, Kind.INTEGER, _scheduler),
    Column(10, Kind.INTEGER, lambda v: _METHODS[effective.forwarding(v.block).method]),
    Column(11, Kind.INTEGER, lambda _v: True),
    Column(12, Kind.OCTETS, lambda v: v.block.virtualhost),
    Column(13, Kind.INTEGER, lambda v: bool(_persistence(v))),
    Column(14, Kind.GAUGE, lambda v: _persistence(v) or None),
    Column(15, Kind.OCTETS, lambda v: None if family(v.block.address) == 2 else _granularity(v)),
    Column(16, Kind.GAUGE, lambda v: int(v.block.delay_loop or 60)),
    Column(17, Kind.INTEGER, lambda v: bool(v.block.ha_suspend)),
    Column(18, Kind.INTEGER, lambda v: bool(v.block.alpha)),
    Column(19, Kind.INTEGER, lambda v: bool(v.block.omega)),
    Column(20, Kind.GAUGE, lambda v: len(v.status["servers"])),
    Column(21, Kind.GAUGE, lambda v: sum(bool(server["alive"]) for server in v.status["servers"])),
    Column(22, Kind.GAUGE, lambda v: v.status["quorum"]),
    Column(23, Kind.INTEGER, lambda v: bool(v.status["quorum_up"])),
    Column(24, Kind.OCTETS, lambda v: script_command(v.block.quorum_up)),
    Column(25, Kind.OCTETS, lambda v: script_command(v.block.quorum_down)),
    Column(26, Kind.GAUGE, lambda v: v.status["hysteresis"]),
    *_numbers(_counts(conns=27, packets=28, rates=32, wide=38, wide_rates=74), lambda v: v.counted),
    Column(37, Kind.INTEGER, lambda v: bool(v.block.ops)),
    Column(
        51,
        Kind.GAUGE,
        lambda v: None if family(v.block.address) == 1 else int.from_bytes(_granularity(v), sys.byteorder),
    ),
    Column(52, Kind.INTEGER, lambda v: bool(v.block.hashed)),
    Column(53, Kind.INTEGER, _flag(F_SCHED1)),
    Column(54, Kind.INTEGER, _flag(F_SCHED2)),
    Column(55, Kind.INTEGER, _flag(F_SCHED3)),
    Column(56, Kind.INTEGER, lambda v: not v.block.inhibit_on_failure),
    Column(57, Kind.GAUGE, lambda v: v.block.retry or 0),
    Column(58, Kind.GAUGE, lambda v: int(v.block.delay_before_retry or 0)),
    Column(59, Kind.GAUGE, lambda v: int(v.block.warmup or 0)),
    Column(60, Kind.INTEGER, lambda v: v.block.weight or 1),
    Column(61, Kind.INTEGER, lambda v: effective.virtual_server_smtp_alert(v.snapshot.document, v.block)),
    Column(62, Kind.INTEGER, _flag(F_SCHED1)),
    Column(63, Kind.INTEGER, _flag(F_SCHED2)),
    Column(64, Kind.GAUGE, lambda v: _microseconds(v.block.delay_loop or 60)),
    Column(65, Kind.GAUGE, lambda v: _microseconds(v.block.delay_before_retry)),
    Column(66, Kind.GAUGE, lambda v: _microseconds(v.block.warmup)),
    Column(67, Kind.GAUGE, lambda v: _microseconds(v.block.connect_timeout or 5)),
    Column(68, Kind.INTEGER, lambda v: _tunnel(effective.forwarding(v.block), "type")),
    Column(69, Kind.GAUGE, lambda v: _tunnel(effective.forwarding(v.block), "port")),
    Column(70, Kind.INTEGER, lambda v: _tunnel(effective.forwarding(v.block), "checksum")),
    Column(71, Kind.OCTETS, lambda v: v.block.snmp_name),
    Column(72, Kind.OCTETS, lambda v: script_path(v.block.quorum_up)),
    Column(73, Kind.OCTETS, lambda v: script_path(v.block.quorum_down)),
)


def _count_failed_checks(r: Real, *, run: bool) -> int:
    """The number of failed checks; with run=False that of the checks which have not run yet."""
    return sum(not check["up"] if run else not check["has_run"] for check in r.status["checks"])


def _read_inherited(name: str, otherwise: object) -> Callable[[Real], Any]:
    """A reader for the real server's own setting, else the virtual server's. A sorry server has none of either."""

    def read(r: Real) -> Any:
        if r.block is None:
            return 0
        own = getattr(r.block, name, None)
        above = getattr(r.virtual.block, name)
        return own if own is not None else above if above is not None else otherwise

    return read


_RETRY, _PAUSE, _WARMUP = (
    _read_inherited("retry", 0),
    _read_inherited("delay_before_retry", 0),
    _read_inherited("warmup", 0),
)
_LOOP, _CONNECT, _ALPHA = (
    _read_inherited("delay_loop", 60),
    _read_inherited("connect_timeout", 5),
    _read_inherited("alpha", False),
)

REAL = (
    Column(2, Kind.INTEGER, lambda r: r.block is not None),
    Column(3, Kind.INTEGER, lambda r: family(r.place[0])),
    Column(4, Kind.OCTETS, lambda r: pack_address(r.place[0])),
    Column(5, Kind.GAUGE, lambda r: r.place[1]),
    Column(6, Kind.INTEGER, _without_sorry(lambda r, _b: bool(r.status["alive"]))),
    Column(
        7,
        Kind.INTEGER,
        _without_sorry(lambda r, _b: weight(r.status)),
    ),
    Column(8, Kind.GAUGE, _without_sorry(lambda _r, b: b.uthreshold or None)),
    Column(9, Kind.GAUGE, _without_sorry(lambda _r, b: b.lthreshold or None)),
    Column(10, Kind.INTEGER, _without_sorry(lambda r, b: not effective.inhibit_on_failure(r.virtual.block, b))),
    Column(11, Kind.OCTETS, _without_sorry(lambda _r, b: script_command(b.notify_up))),
    Column(12, Kind.OCTETS, _without_sorry(lambda _r, b: script_command(b.notify_down))),
    Column(13, Kind.GAUGE, _without_sorry(lambda r, _b: _count_failed_checks(r, run=True))),
    *_numbers(_counts(conns=14, packets=18, rates=22, wide=27, wide_rates=58), lambda r: r.counted[0]),
    Column(15, Kind.GAUGE, lambda r: r.counted[1]),
    Column(16, Kind.GAUGE, lambda r: r.counted[2]),
    Column(17, Kind.GAUGE, lambda r: r.counted[3]),
    Column(40, Kind.INTEGER, lambda r: _METHODS[r.method.method]),
    Column(41, Kind.OCTETS, lambda r: r.block.virtualhost if r.block else None),
    Column(42, Kind.INTEGER, lambda r: bool(_ALPHA(r))),
    Column(43, Kind.GAUGE, _RETRY),
    Column(44, Kind.GAUGE, lambda r: int(_PAUSE(r))),
    Column(45, Kind.GAUGE, lambda r: int(_WARMUP(r))),
    Column(46, Kind.GAUGE, lambda r: int(_LOOP(r))),
    Column(
        47,
        Kind.INTEGER,
        lambda r: bool(r.block and effective.real_server_smtp_alert(r.virtual.snapshot.document, r.block)),
    ),
    Column(48, Kind.GAUGE, lambda r: _microseconds(_PAUSE(r))),
    Column(49, Kind.GAUGE, lambda r: _microseconds(_WARMUP(r))),
    Column(50, Kind.GAUGE, lambda r: _microseconds(_LOOP(r))),
    Column(51, Kind.GAUGE, lambda r: _microseconds(_CONNECT(r))),
    Column(52, Kind.INTEGER, lambda r: _tunnel(r.method, "type")),
    Column(53, Kind.GAUGE, lambda r: _tunnel(r.method, "port")),
    Column(54, Kind.INTEGER, lambda r: _tunnel(r.method, "checksum")),
    Column(55, Kind.OCTETS, lambda r: r.block.snmp_name if r.block else None),
    Column(56, Kind.OCTETS, _without_sorry(lambda _r, b: script_path(b.notify_up))),
    Column(57, Kind.OCTETS, _without_sorry(lambda _r, b: script_path(b.notify_down))),
    Column(63, Kind.GAUGE, _without_sorry(lambda r, _b: _count_failed_checks(r, run=False))),
)


MEMBERS = (
    Column(2, Kind.INTEGER, lambda m: 1 if m.fwmark is not None else 3 if m.end is not None else 2),
    Column(3, Kind.GAUGE, lambda m: m.fwmark),
    Column(4, Kind.INTEGER, lambda m: family(m.address)),
    Column(5, Kind.OCTETS, lambda m: pack_address(m.address) if m.end is None else None),
    Column(6, Kind.OCTETS, lambda m: pack_address(m.address) if m.end is not None else None),
    Column(7, Kind.OCTETS, last_address),
    Column(8, Kind.GAUGE, lambda m: m.port or 0 if m.fwmark is None else None),
)
GROUPS = (Column(2, Kind.OCTETS, lambda name: name),)


def _daemon(read: Callable[[model.LvsSyncDaemon], Reading]) -> Callable[[Snapshot], Reading]:
    def read_setting(w: Snapshot) -> Reading:
        daemon = effective.sync_daemon(w.document)
        return None if daemon is None else read(daemon)

    return read_setting


DAEMON = (
    Column(1, Kind.INTEGER, lambda w: effective.sync_daemon(w.document) is not None),
    Column(2, Kind.OCTETS, _daemon(lambda d: d.interface)),
    Column(3, Kind.OCTETS, _daemon(lambda d: d.instance)),
    Column(4, Kind.INTEGER, _daemon(lambda d: d.id or 0)),
    Column(5, Kind.INTEGER, _daemon(lambda d: d.maxlen or 0)),
    Column(6, Kind.INTEGER, _daemon(lambda d: d.port or 0)),
    Column(7, Kind.INTEGER, _daemon(lambda d: d.ttl or 0)),
    Column(8, Kind.INTEGER, _daemon(lambda d: family(d.group))),
    Column(9, Kind.OCTETS, _daemon(lambda d: pack_address(d.group))),
)
TIMEOUTS = (
    Column(1, Kind.INTEGER, lambda w: w.glob.lvs_timeouts.tcp if w.glob.lvs_timeouts else None),
    Column(2, Kind.INTEGER, lambda w: w.glob.lvs_timeouts.tcpfin if w.glob.lvs_timeouts else None),
    Column(3, Kind.INTEGER, lambda w: w.glob.lvs_timeouts.udp if w.glob.lvs_timeouts else None),
)


def virtual_servers(snapshot: Snapshot) -> list[Virtual]:
    """The running virtual servers, in the file's order."""
    checker = snapshot.status.get("checker")
    running = (checker.get("services") if checker else None) or ()
    return [
        Virtual(snapshot, snapshot.services[now["name"]], now) for now in running if now["name"] in snapshot.services
    ]


def real_servers(virtual: Virtual) -> list[Real]:
    """The real servers, with the sorry server first."""
    servers = [Real(virtual, find_server(virtual.service, now["name"]), now) for now in virtual.status["servers"]]
    sorry = virtual.status["sorry_server"]
    if not sorry:
        return servers
    status: status_types.ServerStatus = {
        "name": sorry["name"],
        "alive": sorry["in"],
        "held": False,
        "slow_start": False,
        "configured_weight": 1,
        "weight": 1 if sorry["in"] else None,
        "checks": [],
    }
    return [Real(virtual, None, status), *servers]


def tables(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """The tables for checkers."""
    virtuals = virtual_servers(snapshot)
    groups = snapshot.document.virtual_server_groups
    marks_first = [sorted(group.members, key=lambda member: member.fwmark is None) for group in groups]
    return [
        ((*ROOT, 1, 1), GROUPS, numbered(group.name for group in groups)),
        ((*ROOT, 2, 1), MEMBERS, nested(marks_first)),
        ((*ROOT, 3, 1), VIRTUAL, numbered(virtuals)),
        ((*ROOT, 4, 1), REAL, nested(real_servers(each) for each in virtuals)),
        ((*ROOT, 6), DAEMON, scalar(snapshot)),
        ((*ROOT, 7), TIMEOUTS, scalar(snapshot)),
    ]
