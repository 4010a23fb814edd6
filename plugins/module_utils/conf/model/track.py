# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# ruff: noqa: TC001 - key() declares a keyword and returns a dataclass field; annotations are for readers

"""What instances and servers can watch: scripts, files, processes, BFD sessions; and small groups."""

from __future__ import annotations

from ..kinds.blocks import Block, Checks
from ..kinds.fields import Declared, declared, key
from ..kinds.fields import key as keyword
from ..kinds.items import NameList
from ..kinds.lines import ScriptLine, UserLine, WeightLine
from ..kinds.scalars import Address, Choice, Flag, InitFileLine, Int, Milliseconds, OnOff, Seconds, Word, Words
from ..kinds.values import Script, TrackWeight, UserGroup
from .check import PRIMARY_TIMEOUT
from .lvs import Probe


@declared
class VrrpScript(Declared):
    """vrrp_script NAME { ... }: a script whose result instances follow."""

    name: str
    script: Script | None = key(ScriptLine(owner=False), "the script with its arguments", required=True)
    interval: float | None = key(Seconds(0.001, 4294), "seconds between runs", default=1.0)
    timeout: float | None = key(Seconds(0.001, 4294), "seconds until it counts as failed (default: interval)")
    weight: TrackWeight | None = key(
        WeightLine(253), "added to the priority when it succeeds (or when it fails, if negative)"
    )
    rise: int | None = key(Int(1, 0x7FFFFFFF), "successes in a row until it counts as good", default=1)
    fall: int | None = key(Int(1, 0x7FFFFFFF), "failures in a row until it counts as failed", default=1)
    user: UserGroup | None = key(UserLine(), "user and group that it runs as")
    init_fail: bool | None = key(Flag(), "treat the script as failed until it has succeeded once")
    yield_on_failure: bool | None = key(
        Flag(), "a failure gives priority 1 instead of FAULT, and moves the VIP also with nopreempt", agent=True
    )
    yield_after: float | None = key(
        Seconds(0, 4294), "with yield_on_failure: seconds without a success before the master yields", agent=True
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


@declared
class VrrpTrackCheck(Declared):
    """vrrp_track_check NAME { ... }: conditions that lvs-agent tests without a script. All of them must hold."""

    name: str
    unit: str | None = key(Word(255), "systemd unit that must be active")
    quorum_of: tuple[str, ...] | None = key(
        Words(1, 2), "virtual server that must have its quorum: ADDRESS PORT, fwmark MARK or group NAME"
    )
    interval: float | None = key(Seconds(0.05, 4294), "seconds between runs", default=1.0)
    timeout: float | None = key(
        Seconds(0.001, 4294), "seconds until a check counts as failed (default: interval, but at least 1)"
    )
    weight: TrackWeight | None = key(
        WeightLine(253), "added to the priority when it succeeds (or when it fails, if negative)"
    )
    rise: int | None = key(Int(1, 0x7FFFFFFF), "successes in a row until it counts as good", default=1)
    fall: int | None = key(Int(1, 0x7FFFFFFF), "failures in a row until it counts as failed", default=1)
    init_fail: bool | None = key(Flag(), "treat the check as failed until it has succeeded `rise` times")
    yield_on_failure: bool | None = key(
        Flag(), "a failure gives priority 1 instead of FAULT, and moves the VIP also with nopreempt"
    )
    yield_after: float | None = key(
        Seconds(0, 4294),
        "with yield_on_failure: seconds without a success before the master yields, unless the application is dead",
    )
    client_port: int | None = key(
        Int(0, 65535), "port that the application serves on the VIPs; plays and linked directors test it (0: none)"
    )
    client_port_guessed: bool | None = key(
        Flag(), "it is only a warning if client_port has never been open on the VIPs, while another port is"
    )
    virtualhost: str | None = key(Word(), "name of the site, for HTTP checks and for the client's request")
    probe: Probe | None = key(
        Block(Probe), "a real page for the client's request; with yield_on_failure it must pass too"
    )
    one_primary: bool | None = key(
        Flag(), "only the primary passes: it keeps its clients through a hiccup, and a second one gets none"
    )
    same_data: bool | None = key(
        Flag(), "with one_primary: every server that passes has all writes, so any of them may follow the primary"
    )
    primary_timeout: float | None = key(
        Seconds(0, 4294),
        "with one_primary: seconds for which a silent primary keeps its clients",
        default=PRIMARY_TIMEOUT,
    )
    no_row_is_standby: bool | None = key(
        Flag(), "a database whose query gives no row is a standby: its FAULT is no problem while there is a master"
    )
    standby_status: int | None = key(
        Int(100, 599),
        "a server that responds with this HTTP status is a standby: it gets no clients, and raises no alarm",
    )
    checks: tuple[Declared, ...] = key(Checks(), "health checks, by default of 127.0.0.1", many=True)


@declared
class TrackFile(Declared):
    """track_file NAME { ... }: a file with a number that is added to the priority."""

    name: str
    file: str | None = key(Word(), "path of the file", required=True, first=True)
    weight: TrackWeight | None = key(
        WeightLine(254), "factor by which the number in the file is multiplied", default=1, first=True
    )
    init_file: tuple[str, ...] | None = key(InitFileLine(), "create the file at start: [VALUE] [overwrite]")


@declared
class VrrpTrackProcess(Declared):
    """vrrp_track_process NAME { ... }: a process that must run."""

    name: str
    process: tuple[str, ...] | None = key(Words(1, 64), "program and arguments to look for", required=True, first=True)
    param_match: str | None = key(Choice(("initial", "partial"), bare="exact"), "how the arguments must match")
    weight: TrackWeight | None = key(WeightLine(254), "added to the priority while it runs", first=True)
    quorum: int | None = key(Int(1, 65535), "minimum number of processes", default=1)
    quorum_max: int | None = key(Int(0, 65535), "maximum number of processes")
    delay: float | None = key(Seconds(0.000001, 3600), "seconds before a change counts")
    terminate_delay: float | None = key(Seconds(0.000001, 3600), "seconds before the end of a process counts")
    fork_delay: float | None = key(Seconds(0.000001, 3600), "seconds before the start of a process counts")
    full_command: bool | None = key(Flag(), "match the whole command line")


@declared
class BfdInstance(Declared):
    """bfd_instance NAME { ... }: a BFD session (RFC 5880). Intervals are written in milliseconds."""

    name: str
    source_ip: str | None = key(Address(), "own address")
    neighbor_ip: str | None = key(Address(), "address of the other side", required=True, legacy=("neighbour_ip",))
    min_rx: float | None = key(Milliseconds(1, 4294967), "shortest receive interval in milliseconds", default=0.01)
    min_tx: float | None = key(Milliseconds(1, 4294967), "shortest transmit interval in milliseconds", default=0.01)
    idle_tx: float | None = key(Milliseconds(1000, 4294967), "milliseconds between packets while down", default=1.0)
    multiplier: int | None = key(Int(1, 255), "number of missed packets after which the session is down", default=5)
    passive: bool | None = key(Flag(), "wait for the other side")
    ttl: int | None = key(Int(1, 255), "TTL of the packets", default=255, legacy=("hoplimit",))
    max_hops: int | None = key(Int(-1, 255), "largest number of routers in between (-1: do not check)", default=0)
    multihop: bool | None = key(OnOff(), "multihop session (RFC 5883)", since="2.2.8")
    weight: TrackWeight | None = key(WeightLine(253), "added to the priority of instances that track it")
    vrrp: bool | None = key(Flag(), "only for VRRP")
    checker: bool | None = key(Flag(), "only for checkers")


@declared
class TrackGroup(Declared):
    """track_group NAME { ... }: instances that depend on the interfaces of its static addresses, routes, rules."""

    name: str
    group: tuple[str, ...] | None = key(NameList(), "names of the instances", required=True)


@declared
class GarpGroup(Declared):
    """garp_group { ... }: pace of gratuitous ARPs on some interfaces together."""

    garp_interval: float | None = key(Seconds(0), "delay between gratuitous ARPs")
    gna_interval: float | None = key(Seconds(0), "delay between unsolicited neighbour advertisements")
    interface: str | None = key(Word(15), "one interface")
    interfaces: tuple[str, ...] | None = key(NameList(), "several interfaces")


@declared
class Ssl(Declared):
    """SSL { ... }: client certificate of SSL_GET."""

    password: str | None = key(Word(), "password of the key", secret=True)
    ca: str | None = key(Word(), "file with the certificate authority")
    certificate: str | None = key(Word(), "file with the certificate")
    key: str | None = keyword(Word(), "file with the key")
