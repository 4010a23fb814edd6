# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# ruff: noqa: TC001 - key() declares a keyword and returns a dataclass field; annotations are for readers

"""vrrp_instance, vrrp_sync_group and what stands in them."""

from __future__ import annotations

from ..kinds.blocks import Block
from ..kinds.fields import Declared, declared, key
from ..kinds.iprules import RuleLines
from ..kinds.items import AddressLines, NameList, PeerLines, TrackLines
from ..kinds.lines import GarpExtraLine, ScriptLine
from ..kinds.routes import RouteLines
from ..kinds.scalars import Address, Choice, Flag, Int, OnOff, Seconds, Word, Words
from ..kinds.values import (
    GarpExtraIf,
    HmacKey,
    Route,
    Rule,
    Script,
    Track,
    UnicastPeer,
    UseIpvlan,
    UseVmac,
    VirtualAddress,
)
from ..kinds.vrrp_lines import HmacKeyLine, IpvlanLine, VmacLine

_U32 = 0xFFFFFFFF
_GARP_SECONDS = Int(0, 4294)
_COUNT = Int(0, _U32)
ACQUIRE_TIMEOUT, ACQUIRE_ATTEMPTS, VERIFY_INTERVAL = 30.0, 3, 60.0


@declared
class Authentication(Declared):
    """authentication { ... }: PASS (clear text) or AH, VRRPv2 only."""

    auth_type: str | None = key(
        Choice(("PASS", "AH"), other=(("SIMPLE", "PASS"), ("PASSWORD", "PASS"))), "PASS or AH", required=True
    )
    auth_pass: str | None = key(
        Word(), "password, of which only the first 8 characters are used", required=True, secret=True
    )


@declared
class AuthHmac(Declared):
    """auth_hmac { ... }: HMAC-SHA256 trailer of keepalived 2.4."""

    keys: tuple[HmacKey, ...] = key(
        HmacKeyLine(),
        "key ID and value (32 to 64 bytes)",
        word="key",
        many=True,
        required=True,
        since="2.4.0",
        secret=True,
        guard=True,
    )
    active_key: int | None = key(Int(1, 255), "id of the key that signs", since="2.4.0", guard=True)
    time_window: int | None = key(
        Int(1, 300), "seconds by which the directors' clocks may differ", since="2.4.0", guard=True
    )
    anti_replay: str | None = key(
        Choice(("time", "monotonic")), "how replayed adverts are detected", default="time", since="2.4.0", guard=True
    )
    mode: str | None = key(
        Choice(("enforce", "permissive", "receive-only")),
        "how to treat unsigned adverts",
        default="enforce",
        since="2.4.0",
        guard=True,
    )


@declared
class VrrpSyncGroup(Declared):
    """vrrp_sync_group NAME { ... }: instances that change state together."""

    name: str
    group: tuple[str, ...] | None = key(NameList(), "names of the instances", required=True)
    track_interface: tuple[Track, ...] = key(TrackLines("interface"), "interfaces that must be up")
    track_script: tuple[Track, ...] = key(TrackLines("script"), "vrrp_scripts that affect all members")
    track_file: tuple[Track, ...] = key(TrackLines("file"), "track_files that affect all members")
    track_process: tuple[Track, ...] = key(TrackLines("process"), "processes that affect all members")
    track_bfd: tuple[Track, ...] = key(TrackLines("bfd"), "BFD instances that affect all members")
    track_check: tuple[Track, ...] = key(TrackLines("check"), "vrrp_track_checks that affect all members", agent=True)
    notify_backup: Script | None = key(ScriptLine(), "script run when the group becomes BACKUP")
    notify_master: Script | None = key(ScriptLine(), "script run when the group becomes MASTER")
    notify_fault: Script | None = key(ScriptLine(), "script run when the group enters FAULT")
    notify_stop: Script | None = key(ScriptLine(), "script run when VRRP stops")
    notify: Script | None = key(ScriptLine(), "script run at every change, with GROUP NAME STATE PRIORITY")
    smtp_alert: bool | None = key(OnOff(), "send mail at every state change")
    sync_group_tracking_weight: bool | None = key(
        Flag(), "weights of tracked objects also apply in this group", legacy=("global_tracking",)
    )
    notify_priority_changes: bool | None = key(OnOff(), "also write priority changes to the pipes")


@declared
class VrrpInstance(Declared):
    """vrrp_instance NAME { ... }: one virtual router."""

    name: str
    use_vmac: UseVmac | None = key(VmacLine(), "use a macvlan with a virtual MAC (default: the RFC's)", joint=True)
    use_vmac_addr: bool | None = key(Flag(), "virtual MAC also for VIPs on other interfaces", joint=True)
    vmac_xmit_base: bool | None = key(Flag(), "send adverts from the interface below the VMAC")
    use_ipvlan: UseIpvlan | None = key(IpvlanLine(), "use an ipvlan, with this source address", joint=True)
    unicast_peer: tuple[UnicastPeer, ...] = key(
        PeerLines(), "peers that get the adverts by unicast, and the TTL that theirs must have", joint=True
    )
    unicast_fault_no_peer: bool | None = key(Flag(), "without a unicast peer, enter FAULT instead of using multicast")
    check_unicast_src: bool | None = key(Flag(), "adverts must come from a configured peer", guard=True)
    old_unicast_checksum: str | None = key(
        Choice(("never",), bare="always"), "checksum of unicast adverts as in very old releases", joint=True
    )
    native_ipv6: bool | None = key(Flag(), "IPv6 instance (also clear from the addresses)", joint=True)
    state: str | None = key(
        Choice(("MASTER", "BACKUP"), other=(("SLAVE", "BACKUP"),)), "initial state", default="BACKUP"
    )
    interface: str | None = key(Word(15), "interface for VRRP", joint=True)
    vrf: str | None = key(Word(15), "VRF instead of an interface (unicast only)", first=True, joint=True)
    dont_track_primary: bool | None = key(Flag(), "no FAULT when the interface is down")
    track_interface: tuple[Track, ...] = key(
        TrackLines("interface"), "interfaces that must be up, or that change the priority"
    )
    track_script: tuple[Track, ...] = key(
        TrackLines("script"), "vrrp_scripts that must succeed, or that change the priority"
    )
    track_file: tuple[Track, ...] = key(TrackLines("file"), "track_files whose number changes the priority")
    track_process: tuple[Track, ...] = key(
        TrackLines("process"), "processes that must run, or that change the priority"
    )
    track_bfd: tuple[Track, ...] = key(TrackLines("bfd"), "BFD instances that must be up, or that change the priority")
    track_check: tuple[Track, ...] = key(
        TrackLines("check"), "vrrp_track_checks that must succeed, or that change the priority", agent=True
    )
    mcast_src_ip: str | None = key(Address(), "source address of the adverts", joint=True)
    unicast_src_ip: str | None = key(Address(), "source address of the adverts, unicast", joint=True)
    mcast_dst_ip: str | None = key(Address(multicast=True), "group the adverts go to", joint=True)
    track_src_ip: bool | None = key(Flag(), "enter FAULT if the source address is missing")
    virtual_router_id: int | None = key(Int(1, 255), "VRID", required=True, joint=True)
    unicast_ttl: int | None = key(Int(0, 255), "TTL of unicast adverts", default=255, joint=True)
    version: int | None = key(Int(2, 3), "VRRP version (default: vrrp_version; IPv6: 3)", first=True, joint=True)
    priority: int | None = key(Int(1, 255), "priority; 255 is the owner of the addresses", default=100)
    advert_int: float | None = key(Seconds(0.01, 255), "seconds between adverts", default=1.0, joint=True)
    virtual_ipaddress: tuple[VirtualAddress, ...] = key(AddressLines("virtual"), "VIPs in the adverts", joint=True)
    virtual_ipaddress_excluded: tuple[VirtualAddress, ...] = key(
        AddressLines("virtual"), "VIPs that are not in the adverts"
    )
    no_virtual_ipaddress: bool | None = key(Flag(), "the instance intentionally has no VIPs", since="2.2.8")
    promote_secondaries: bool | None = key(Flag(), "keep secondary addresses when the primary one is removed")
    linkbeat_use_polling: bool | None = key(
        Flag(), "ask the driver for the link state", ignored="the kernel's link state is used"
    )
    v3_checksum_as_v2: bool | None = key(
        OnOff(), "IPv4 VRRPv3 checksum without the pseudo header", since="2.2.8", joint=True
    )
    virtual_routes: tuple[Route, ...] = key(RouteLines("virtual"), "routes added while MASTER")
    virtual_rules: tuple[Rule, ...] = key(RuleLines("virtual"), "routing rules added while MASTER")
    accept: bool | None = key(Flag(), "accept packets to the VIPs without being their owner")
    no_accept: bool | None = key(Flag(), "drop packets to the VIPs without being their owner", guard=True)
    skip_check_adv_addr: bool | None = key(OnOff(), "check the addresses in adverts only once for each master")
    strict_mode: bool | None = key(OnOff(), "refuse what the RFCs do not define (default: vrrp_strict)")
    active_active: int | None = key(
        Int(1, 10, bare=1),
        "all directors serve the VIPs, and share the clients by this weight",
        agent=True,
    )
    preempt: bool | None = key(Flag(), "take over from a lower priority (the default)")
    nopreempt: bool | None = key(Flag(), "do not take over from a lower priority")
    preempt_delay: float | None = key(Seconds(0, 1000), "seconds to wait before taking over", default=0.0)
    debug: int | None = key(Int(0, 4), "debug level, not used")
    notify_backup: Script | None = key(
        ScriptLine(), "script run when the instance enters the state in the keyword's name"
    )
    notify_master: Script | None = key(
        ScriptLine(), "script run when the instance enters the state in the keyword's name"
    )
    notify_fault: Script | None = key(
        ScriptLine(), "script run when the instance enters the state in the keyword's name"
    )
    notify_stop: Script | None = key(ScriptLine(), "script run when VRRP stops")
    notify_deleted: Script | None = key(
        ScriptLine(bare=True),
        "script run when a reload removes the instance; without a value, the notify script gets DELETED",
    )
    notify: Script | None = key(ScriptLine(), "script run at every change, with INSTANCE NAME STATE PRIORITY")
    notify_master_rx_lower_pri: Script | None = key(
        ScriptLine(), "script run when a MASTER gets an advert of lower priority"
    )
    acquire: Script | None = key(ScriptLine(), "command with which a new master directs the VIPs to itself", agent=True)
    verify: Script | None = key(
        ScriptLine(), "command that exits with 0 if the VIPs lead here, and with 1 if they do not", agent=True
    )
    acquire_timeout: float | None = key(
        Seconds(0.1, 3600), "seconds for one run of acquire or verify", default=ACQUIRE_TIMEOUT, agent=True
    )
    acquire_attempts: int | None = key(
        Int(1, 1000), "failed attempts after which the master yields", default=ACQUIRE_ATTEMPTS, agent=True
    )
    verify_interval: float | None = key(
        Seconds(0.1, 86400), "seconds between two runs of verify", default=VERIFY_INTERVAL, agent=True
    )
    run: tuple[str, ...] | None = key(
        Words(1, 32, 255), "systemd units that run only on the host with the VIPs, and start in this order", agent=True
    )
    reset_connections: bool | None = key(
        Flag(), "reset the TCP connections to this host's own programs when the VIPs leave it", agent=True
    )
    redispatch: bool | None = key(
        Flag(), "let clients repeat their SYN while a program on the VIPs restarts, and do not refuse them", agent=True
    )
    reply_from_vip: bool | None = key(
        Flag(), "UDP services that are bound to all addresses reply from the VIP that the client has asked", agent=True
    )
    send_from_vip: bool | None = key(
        Flag(), "the master's programs open their connections from the VIP, on the VIP's interface", agent=True
    )
    finish_timeout: float | None = key(
        Seconds(0, 86400),
        "seconds in which this host finishes its TCP connections after the VIPs have moved to a linked one (0: none)",
        default=0,
        agent=True,
    )
    smtp_alert: bool | None = key(OnOff(), "send mail at every state change")
    notify_priority_changes: bool | None = key(OnOff(), "also write priority changes to the pipes")
    lvs_sync_daemon_interface: str | None = key(
        Word(15),
        "old form of the global lvs_sync_daemon, for this instance and with id 0",
        first=True,
    )
    garp_master_delay: int | None = key(
        _GARP_SECONDS, "seconds after becoming MASTER until the second set of gratuitous ARPs"
    )
    garp_master_refresh: int | None = key(_COUNT, "seconds between refreshing gratuitous ARPs (0: none)")
    garp_master_repeat: int | None = key(_COUNT, "gratuitous ARPs in a set")
    garp_master_refresh_repeat: int | None = key(_COUNT, "gratuitous ARPs in a refresh")
    garp_lower_prio_delay: int | None = key(
        _GARP_SECONDS, "seconds until the second set of gratuitous ARPs after a lower-priority advert"
    )
    garp_lower_prio_repeat: int | None = key(Int(0, 0x7FFFFFFF), "gratuitous ARPs after a lower-priority advert")
    down_timer_adverts: int | None = key(Int(1, 100), "missed adverts before a takeover")
    timer_expired_backup: int | None = key(
        Int(1, 254, bare=0),
        "a MASTER with nopreempt steps down if its advert timer expires too late (number: "
        "the highest priority of the other directors)",
        since="2.2.8",
        legacy=("thread_timer_expired",),
    )
    garp_extra_if: GarpExtraIf | None = key(
        GarpExtraLine(0),
        "also send gratuitous ARPs on other interfaces, with this interval in seconds",
        legacy=("vmac_garp_intvl",),
    )
    lower_prio_no_advert: bool | None = key(OnOff(), "do not send an advert in response to a lower priority")
    higher_prio_send_advert: bool | None = key(OnOff(), "send one more advert before stepping down")
    owner_ignore_adverts: bool | None = key(OnOff(), "an address owner ignores adverts", since="2.3.3")
    kernel_rx_buf_size: int | None = key(_COUNT, "receive buffer of the socket, bytes")
    authentication: Authentication | None = key(Block(Authentication), "password of VRRPv2", joint=True)
    auth_hmac: AuthHmac | None = key(
        Block(AuthHmac), "signature of every advert", since="2.4.0", guard=True, joint=True
    )

    @property
    def all_addresses(self) -> tuple[VirtualAddress, ...]:
        """The VIPs of the adverts, then the excluded ones."""
        return (*self.virtual_ipaddress, *self.virtual_ipaddress_excluded)
