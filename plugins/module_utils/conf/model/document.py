# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# ruff: noqa: TC001 - key() declares a keyword and returns a dataclass field; annotations are for readers

"""A whole keepalived.conf."""

from __future__ import annotations

from ..kinds.blocks import Block, Blocks, GroupBlocks
from ..kinds.fields import Declared, declared, key
from ..kinds.iprules import RuleLines
from ..kinds.items import AddressLines, DelayLines, LinkbeatLines
from ..kinds.routes import RouteLines
from ..kinds.scalars import Flag, Int, OptionalWord, Word
from ..kinds.values import Linkbeat, Route, Rule, UpDownDelay, VirtualAddress
from .global_defs import GlobalDefs
from .lvs import VirtualServer, VirtualServerGroup
from .track import BfdInstance, GarpGroup, Ssl, TrackFile, TrackGroup, VrrpScript, VrrpTrackCheck, VrrpTrackProcess
from .vrrp import VrrpInstance, VrrpSyncGroup


@declared
class Document(Declared):
    """A whole keepalived.conf. Several blocks of one kind keep their order."""

    linkbeat_use_polling: bool | None = key(
        Flag(), "ask the driver for the link state of all interfaces", ignored="the kernel's link state is used"
    )
    net_namespace: str | None = key(
        Word(),
        "network namespace to run in",
        first=True,
    )
    net_namespace_ipvs: str | None = key(
        OptionalWord(),
        "network namespace of IPVS (without a value: the default one)",
        first=True,
    )
    namespace_with_ipsets: bool | None = key(
        Flag(), "use ipsets even in a network namespace", ignored="nftables is used, which works in every namespace"
    )
    use_pid_dir: bool | None = key(Flag(), "keep the process ID files in /run/keepalived")
    instance: str | None = key(Word(), "name of this keepalived, if several run on the host", first=True)
    child_wait_time: int | None = key(
        Int(0, 0xFFFFFFFF),
        "seconds to wait for the child processes when stopping",
        default=5,
    )
    global_defs: GlobalDefs | None = key(Block(GlobalDefs), "global settings")
    ssl: Ssl | None = key(Block(Ssl), "client certificate of SSL_GET", word="SSL")
    track_groups: tuple[TrackGroup, ...] = key(
        Blocks(TrackGroup),
        "instances that depend on the interfaces of static addresses, routes and rules",
        word="track_group",
        many=True,
    )
    static_ipaddress: tuple[VirtualAddress, ...] = key(AddressLines("static"), "addresses set at start")
    static_routes: tuple[Route, ...] = key(RouteLines("static"), "routes set at start")
    static_rules: tuple[Rule, ...] = key(RuleLines("static"), "routing rules set at start")
    linkbeat_interfaces: tuple[Linkbeat, ...] = key(
        LinkbeatLines(),
        "interfaces whose driver is asked for the link state",
        ignored="the kernel's link state is used",
    )
    interface_up_down_delays: tuple[UpDownDelay, ...] = key(
        DelayLines(), "delays before an interface counts as down, and as up"
    )
    garp_groups: tuple[GarpGroup, ...] = key(
        Blocks(GarpGroup), "rate of gratuitous ARPs on some interfaces", word="garp_group", many=True
    )
    bfd_instances: tuple[BfdInstance, ...] = key(Blocks(BfdInstance), "BFD sessions", word="bfd_instance", many=True)
    track_files: tuple[TrackFile, ...] = key(
        Blocks(TrackFile),
        "files containing a number that instances and checks can track",
        word="track_file",
        legacy=("vrrp_track_file",),
        many=True,
    )
    vrrp_track_processes: tuple[VrrpTrackProcess, ...] = key(
        Blocks(VrrpTrackProcess), "processes that must run", word="vrrp_track_process", many=True
    )
    vrrp_scripts: tuple[VrrpScript, ...] = key(
        Blocks(VrrpScript), "scripts that instances can track", word="vrrp_script", many=True
    )
    vrrp_track_checks: tuple[VrrpTrackCheck, ...] = key(
        Blocks(VrrpTrackCheck),
        "checks, units and quorums that instances can track",
        word="vrrp_track_check",
        many=True,
        agent=True,
    )
    vrrp_sync_groups: tuple[VrrpSyncGroup, ...] = key(
        Blocks(VrrpSyncGroup), "instances that change state together", word="vrrp_sync_group", many=True
    )
    vrrp_instances: tuple[VrrpInstance, ...] = key(
        Blocks(VrrpInstance), "virtual routers", word="vrrp_instance", many=True
    )
    virtual_server_groups: tuple[VirtualServerGroup, ...] = key(
        GroupBlocks(VirtualServerGroup),
        "addresses and marks that share a virtual_server",
        word="virtual_server_group",
        many=True,
    )
    virtual_servers: tuple[VirtualServer, ...] = key(
        Blocks(VirtualServer), "load-balanced services", word="virtual_server", many=True
    )

    def list_vips(self) -> list[str]:
        """Return each address of the virtual routers once, as it is written."""
        return list(dict.fromkeys(item.address for one in self.vrrp_instances for item in one.all_addresses))
