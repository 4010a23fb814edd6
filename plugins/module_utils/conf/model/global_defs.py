# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# ruff: noqa: TC001 - key() declares a keyword and returns a dataclass field; annotations are for readers

"""global_defs: what holds for the whole daemon, in keepalived's words.

Long because it is one block, with a declaration for each of its keywords.
"""

from __future__ import annotations

from ...network import VRRP_GROUP4, VRRP_GROUP6
from ..kinds.fields import Declared, declared, key
from ..kinds.ipvs_lines import LvsTimeoutsLine, SyncDaemonLine
from ..kinds.items import NameList
from ..kinds.lines import (
    AddressesLine,
    AddressPortLine,
    FifoLine,
    GarpExtraLine,
    HostPortLine,
    NetworkLine,
    ScriptLine,
    UserLine,
)
from ..kinds.scalars import Address, Choice, Flag, Int, Numbers, OnOff, OptionalWord, Seconds, Word, Words
from ..kinds.values import AddressPort, Fifo, GarpExtraIf, HostPort, LvsSyncDaemon, LvsTimeouts, Script, UserGroup
from ..kinds.vrrp_lines import PeerKeyLine

_U32 = 0xFFFFFFFF
_READS_AGAIN = "if a buffer is too small, the agent reads everything again"
_NICE = Int(-20, 19)
_REAL_TIME = Int(1, 99)
_BYTES = Int(0, _U32)
_GARP_SECONDS = Int(0, 4294)
_COUNT = Int(0, _U32)


@declared
class GlobalDefs(Declared):
    """Settings for the whole director."""

    process_names: bool | None = key(
        Flag(), "name the child processes keepalived_vrrp, keepalived_lvs and keepalived_bfd"
    )
    process_name: str | None = key(Word(), "name of the parent process")
    vrrp_process_name: str | None = key(Word(), "name of the VRRP, checker or BFD process")
    checker_process_name: str | None = key(
        Word(), "name of the VRRP, checker or BFD process", legacy=("lvs_process_name",)
    )
    bfd_process_name: str | None = key(Word(), "name of the VRRP, checker or BFD process")
    use_symlink_paths: bool | None = key(
        OnOff(),
        "run scripts by their configured path, without resolving symbolic links",
        since="2.3.0",
        ignored="scripts are always run by their configured path",
    )
    set_supplementary_groups: bool | None = key(
        OnOff(), "give scripts their user's supplementary groups", since="after 2.4.3"
    )
    router_id: str | None = key(Word(), "name of this machine in mails (default: the host name)")
    notification_email_from: str | None = key(Word(), "sender of the mails")
    smtp_server: HostPort | None = key(HostPortLine(), "mail server, and its port or service name (default: 25)")
    smtp_helo_name: str | None = key(Word(), "name given in HELO (default: the host name)")
    smtp_connect_timeout: int | None = key(Int(0, 4294), "seconds to wait for the mail server", default=30)
    cluster: str | None = key(Word(), "name of the cluster: the label `cluster` of every metric", agent=True)
    metrics: AddressPort | None = key(
        AddressPortLine(),
        "address and port (9650) of the HTTP listener: /metrics, the status page, /master/NAME",
        agent=True,
    )
    metrics_allow: tuple[str, ...] = key(
        NetworkLine(),
        "a network whose hosts may use the HTTP listener (default: all hosts)",
        many=True,
        agent=True,
        guard=True,
    )
    status_page: bool | None = key(
        OnOff(), "the HTTP listener serves the status page and /status.json", default=True, agent=True, guard=True
    )
    segment_watch: float | None = key(
        Seconds(10, 86400),
        "interval of the check for other hosts that have the VIPs or send adverts",
        agent=True,
    )
    ipvs_optional: bool | None = key(
        Flag(),
        "keep the VRRP priorities even if IPVS is unavailable, for virtual servers that only run checks and scripts",
        agent=True,
    )
    socket_group: str | None = key(
        Word(), "group whose members may use the control socket (default: only root)", agent=True
    )
    peers: tuple[AddressPort, ...] = key(
        AddressPortLine(),
        "another director that runs lvs-agent, and the port (9651) of the peer link: connections are handed over",
        word="peer",
        many=True,
        agent=True,
    )
    peer_key: str | None = key(
        PeerKeyLine(),
        "shared key of the peer link (32 to 64 bytes)",
        secret=True,
        agent=True,
        guard=True,
        joint=True,
    )
    peer_wait: float | None = key(
        Seconds(1, 3600),
        "longest wait for the peer's connections at a failback",
        default=60.0,
        agent=True,
    )
    peer_compare: bool | None = key(
        OnOff(), "a director that cannot serve a service yields to a linked one that can", default=True, agent=True
    )
    peer_probe: bool | None = key(
        OnOff(), "backups send requests through the master, and report an outage", default=True, agent=True
    )
    conntrack_sync: bool | None = key(
        OnOff(), "a pair of routers keeps its tracked connections, by conntrackd", default=False, agent=True
    )
    ping_nodes: tuple[tuple[str, ...], ...] = key(
        AddressesLine(),
        "an outside host such as the gateway, or several that count as one; the director "
        "that reaches fewer ping nodes yields to the other",
        word="ping_node",
        many=True,
        agent=True,
    )
    announce_table: int | None = key(
        Int(1, _U32),
        "routing table for the VIPs that this director can serve: a routing daemon advertises them",
        agent=True,
    )
    announce_delay: float | None = key(
        Seconds(0, 15),
        "longest time that a stopping agent keeps serving after withdrawing its VIPs",
        default=10.0,
        agent=True,
    )
    sticky_drain: bool | None = key(
        Flag(),
        "sticky clients stay with a drained or removed server until their sessions end; a failed server leaves the "
        "table instead of keeping its connections",
        agent=True,
    )
    maintenance_dir: str | None = key(
        Word(),
        "directory in which a file with the address or host name of a real server (also with :PORT) drains that server",
        agent=True,
    )
    smtp_starttls: bool | None = key(
        Flag(), "send mail only over TLS (STARTTLS), with a verified certificate", agent=True
    )
    smtp_ca_file: str | None = key(
        Word(), "file with certificates to verify the mail server (default: the system's)", agent=True
    )
    smtp_auth_user: str | None = key(Word(), "user name for AUTH at the mail server", agent=True)
    smtp_auth_pass: str | None = key(Word(), "password for AUTH at the mail server", secret=True, agent=True)
    notification_email: tuple[str, ...] | None = key(NameList(), "addresses that get the mails")
    smtp_alert: bool | None = key(OnOff(), "default of every smtp_alert")
    startup_script: Script | None = key(
        ScriptLine(),
        "script run before the child processes start",
    )
    startup_script_timeout: int | None = key(
        Int(1, 1000), "timeout of the startup or shutdown script in seconds", default=10
    )
    shutdown_script: Script | None = key(
        ScriptLine(),
        "script run after the child processes have stopped",
    )
    shutdown_script_timeout: int | None = key(
        Int(1, 1000), "timeout of the startup or shutdown script in seconds", default=10
    )
    max_auto_priority: int | None = key(
        Int(-1, 99, bare=99),
        "highest real-time priority that a delayed process can set for itself (-1: never)",
        default=-1,
        ignored="the VRRP process has real-time priority from the start",
    )
    min_auto_priority_delay: int | None = key(
        Int(1, 10000000),
        "delay in microseconds before the priority is raised",
        default=1000000,
        ignored="the VRRP process has real-time priority from the start",
    )
    smtp_alert_vrrp: bool | None = key(OnOff(), "default of smtp_alert of instances and sync groups")
    smtp_alert_checker: bool | None = key(OnOff(), "default of smtp_alert of virtual and real servers")
    checker_log_all_failures: bool | None = key(OnOff(), "log every failed check, not only changes")
    dynamic_interfaces: str | None = key(
        Choice(("allow_if_changes",), bare="allow_new"),
        "interfaces may appear later, so a play accepts a missing one; with allow_if_changes, they may change type",
    )
    no_email_faults: bool | None = key(Flag(), "no mail when an instance enters FAULT")
    default_interface: str | None = key(Word(15), "interface of static addresses without dev", default="eth0")
    disable_local_igmp: bool | None = key(Flag(), "no IGMP reports for link-local groups")
    v3_checksum_as_v2: bool | None = key(Flag(), "IPv4 VRRPv3 checksum without the pseudo header", since="2.2.8")
    lvs_timeouts: LvsTimeouts | None = key(LvsTimeoutsLine(), "IPVS timeouts in seconds (default: the kernel's)")
    lvs_flush: bool | None = key(Flag(), "at start, remove the IPVS services that the file does not name")
    lvs_flush_on_stop: str | None = key(
        Choice(("VS",), bare="ALL"),
        "empty the IPVS table at stop; VS: only the configured services",
        legacy=("lvs_flush_onstop",),
    )
    lvs_sync_daemon: LvsSyncDaemon | None = key(SyncDaemonLine(), "IPVS connection synchronisation")
    vrrp_mcast_group4: str | None = key(Address(4, multicast=True), "IPv4 VRRP group", default=VRRP_GROUP4)
    vrrp_mcast_group6: str | None = key(Address(6, multicast=True), "IPv6 VRRP group", default=VRRP_GROUP6)
    vrrp_garp_master_delay: int | None = key(
        _GARP_SECONDS, "seconds after becoming MASTER until the second set of gratuitous ARPs", default=5
    )
    vrrp_garp_master_repeat: int | None = key(_COUNT, "gratuitous ARPs in a set", default=5)
    vrrp_garp_master_refresh: int | None = key(
        _COUNT, "seconds between repeated gratuitous ARPs of a master (0: none; default: lvs-agent 5, keepalived 0)"
    )
    vrrp_garp_master_refresh_repeat: int | None = key(_COUNT, "gratuitous ARPs in a refresh", default=1)
    vrrp_garp_lower_prio_delay: int | None = key(
        _GARP_SECONDS,
        "seconds until the second set of gratuitous ARPs after a lower-priority advert (default: garp_master_delay)",
    )
    vrrp_garp_lower_prio_repeat: int | None = key(
        Int(0, 0x7FFFFFFF), "gratuitous ARPs after a lower-priority advert (default: garp_master_repeat)"
    )
    vrrp_down_timer_adverts: int | None = key(Int(1, 100), "missed adverts before a takeover", default=3)
    vrrp_garp_interval: float | None = key(
        Seconds(0.000001, zero_is_default=True), "delay between gratuitous ARPs on an interface", default=0.0
    )
    vrrp_gna_interval: float | None = key(
        Seconds(0.000001, zero_is_default=True),
        "delay between unsolicited neighbour advertisements on an interface",
        default=0.0,
    )
    vrrp_min_garp: bool | None = key(OnOff(), "one gratuitous ARP, no second set, no refresh")
    vrrp_garp_extra_if: GarpExtraIf | None = key(
        GarpExtraLine(1),
        "also send gratuitous ARPs of VMACs on other interfaces at this interval; all: also on those without a VMAC",
        legacy=("vrrp_vmac_garp_intvl",),
    )
    vrrp_lower_prio_no_advert: bool | None = key(OnOff(), "a MASTER sends no advert in response to a lower priority")
    vrrp_higher_prio_send_advert: bool | None = key(OnOff(), "a MASTER sends one more advert before it steps down")
    vrrp_version: int | None = key(Int(2, 3), "VRRP version of IPv4 instances", default=2)
    vrrp_iptables: tuple[str, ...] | None = key(
        Words(0, 2, 28),
        "iptables chains (in, out) for no_accept",
        ignored="nftables is used, in a table of its own",
        first=True,
    )
    vrrp_ipsets: tuple[str, ...] | None = key(
        Words(0, 6, 31), "names of the ipsets used with iptables", ignored="nftables is used, in a table of its own"
    )
    nftables: str | None = key(
        OptionalWord(31),
        "nftables table for VMACs and no_accept (default: lvs_agent; keepalived's is keepalived)",
        first=True,
    )
    nftables_priority: int | None = key(Int(-0x80000000, 0x7FFFFFFF), "priority of the nftables chains", default=-1)
    nftables_ifindex: bool | None = key(
        Flag(), "use interface indexes, not names, in nftables", ignored="the rules match addresses, not interfaces"
    )
    vrrp_check_unicast_src: bool | None = key(Flag(), "adverts must come from a configured unicast peer", guard=True)
    vrrp_skip_check_adv_addr: bool | None = key(OnOff(), "check the addresses in adverts only once for each master")
    vrrp_strict: bool | None = key(OnOff(), "refuse what the RFCs do not define")
    vrrp_priority: int | None = key(_NICE, "nice value of the VRRP, checker or BFD process", default=0)
    vrrp_no_swap: bool | None = key(
        Flag(), "lock the VRRP process in memory", ignored="the VRRP process is always locked in memory"
    )
    vrrp_rt_priority: int | None = key(_REAL_TIME, "real-time priority of the VRRP, checker or BFD process")
    vrrp_cpu_affinity: tuple[int, ...] | None = key(
        Numbers(0, 8191), "CPUs on which the VRRP, checker or BFD process may run"
    )
    vrrp_rlimit_rttime: int | None = key(
        Int(1, _U32), "microseconds of real-time CPU between two waits", default=10000, legacy=("vrrp_rlimit_rtime",)
    )
    nftables_ipvs: str | None = key(
        OptionalWord(31),
        "mark packets of virtual server groups in this nftables table (without a value: keepalived_ipvs)",
        first=True,
    )
    nftables_ipvs_priority: int | None = key(Int(-0x80000000, 0x7FFFFFFF), "priority of the nftables_ipvs table")
    nftables_ipvs_start_fwmark: int | None = key(
        Int(1, _U32), "lowest firewall mark of the nftables_ipvs table", default=1000
    )
    nftables_counters: bool | None = key(Flag(), "counters in the nftables rules")
    notify_fifo: Fifo | None = key(FifoLine(), "named pipe that gets all state changes")
    notify_fifo_script: Script | None = key(
        ScriptLine(), "script that reads the named pipe; it gets the pipe's path as its last argument"
    )
    vrrp_notify_fifo: Fifo | None = key(FifoLine(), "named pipe that gets VRRP state changes")
    vrrp_notify_fifo_script: Script | None = key(
        ScriptLine(), "script that reads the named pipe; it gets the pipe's path as its last argument"
    )
    vrrp_notify_priority_changes: bool | None = key(OnOff(), "also write priority changes to the pipes")
    fifo_write_vrrp_states_on_reload: bool | None = key(Flag(), "write all VRRP states to the pipes on reload")
    lvs_notify_fifo: Fifo | None = key(FifoLine(), "named pipe that gets virtual and real server changes")
    lvs_notify_fifo_script: Script | None = key(
        ScriptLine(), "script that reads the named pipe; it gets the pipe's path as its last argument"
    )
    checker_priority: int | None = key(_NICE, "nice value of the VRRP, checker or BFD process", default=0)
    checker_no_swap: bool | None = key(Flag(), "lock the checker process in memory")
    checker_rt_priority: int | None = key(_REAL_TIME, "real-time priority of the VRRP, checker or BFD process")
    checker_cpu_affinity: tuple[int, ...] | None = key(
        Numbers(0, 8191), "CPUs on which the VRRP, checker or BFD process may run"
    )
    checker_rlimit_rttime: int | None = key(
        Int(1, _U32), "microseconds of real-time CPU between two waits", legacy=("checker_rlimit_rtime",)
    )
    bfd_priority: int | None = key(_NICE, "nice value of the VRRP, checker or BFD process", default=0)
    bfd_no_swap: bool | None = key(
        Flag(), "lock the BFD process in memory", ignored="BFD runs where VRRP runs, which is locked in memory"
    )
    bfd_rt_priority: int | None = key(_REAL_TIME, "real-time priority of the VRRP, checker or BFD process")
    bfd_cpu_affinity: tuple[int, ...] | None = key(
        Numbers(0, 8191), "CPUs on which the VRRP, checker or BFD process may run"
    )
    bfd_rlimit_rttime: int | None = key(
        Int(1, _U32), "microseconds of real-time CPU between two waits", legacy=("bfd_rlimit_rtime",)
    )
    snmp_socket: str | None = key(OptionalWord(4095), "socket of the SNMP master agent", first=True)
    enable_traps: bool | None = key(Flag(), "send SNMP traps")
    enable_snmp_vrrp: bool | None = key(Flag(), "VRRP part of the KEEPALIVED-MIB", legacy=("enable_snmp_keepalived",))
    enable_snmp_rfc: bool | None = key(Flag(), "both RFC 2787 and RFC 6527 MIBs")
    enable_snmp_rfcv2: bool | None = key(Flag(), "RFC 2787 MIB")
    enable_snmp_rfcv3: bool | None = key(Flag(), "RFC 6527 MIB")
    enable_snmp_checker: bool | None = key(Flag(), "checker part of the KEEPALIVED-MIB")
    snmp_vs_stats_update_interval: float | None = key(
        Seconds(0.001, 30),
        "maximum age of the virtual or real servers' statistics in SNMP",
        default=5.0,
        since="2.3.0",
    )
    snmp_rs_stats_update_interval: float | None = key(
        Seconds(0.001, 30), "maximum age of the virtual or real servers' statistics in SNMP", default=5.0, since="2.3.0"
    )
    enable_dbus: bool | None = key(Flag(), "DBus interface")
    dbus_service_name: str | None = key(Word(), "name on D-Bus", default="org.keepalived.Vrrp1")
    dbus_no_interface_name: str | None = key(
        Word(),
        "name to use if an instance has no interface",
        default="none",
        since="2.3.0",
    )
    script_user: UserGroup | None = key(
        UserLine(), "user and group that scripts run as; :GROUP adds the supplementary groups"
    )
    enable_script_security: bool | None = key(
        Flag(), "do not run a script as root if other users can write to any part of its path", guard=True
    )
    vrrp_netlink_cmd_rcv_bufs: int | None = key(
        _BYTES, "size of the netlink socket's receive buffer in bytes", ignored=_READS_AGAIN
    )
    vrrp_netlink_cmd_rcv_bufs_force: bool | None = key(
        OnOff(), "set the size of the netlink receive buffer even if it exceeds rmem_max", ignored=_READS_AGAIN
    )
    vrrp_netlink_monitor_rcv_bufs: int | None = key(
        _BYTES, "size of the netlink socket's receive buffer in bytes", ignored=_READS_AGAIN
    )
    vrrp_netlink_monitor_rcv_bufs_force: bool | None = key(
        OnOff(), "set the size of the netlink receive buffer even if it exceeds rmem_max", ignored=_READS_AGAIN
    )
    process_monitor_rcv_bufs: int | None = key(
        _BYTES, "size of the netlink socket's receive buffer in bytes", ignored=_READS_AGAIN
    )
    process_monitor_rcv_bufs_force: bool | None = key(
        OnOff(), "set the size of the netlink receive buffer even if it exceeds rmem_max", ignored=_READS_AGAIN
    )
    lvs_netlink_cmd_rcv_bufs: int | None = key(
        _BYTES, "size of the netlink socket's receive buffer in bytes", ignored=_READS_AGAIN
    )
    lvs_netlink_cmd_rcv_bufs_force: bool | None = key(
        OnOff(), "set the size of the netlink receive buffer even if it exceeds rmem_max", ignored=_READS_AGAIN
    )
    lvs_netlink_monitor_rcv_bufs: int | None = key(
        _BYTES, "size of the netlink socket's receive buffer in bytes", ignored=_READS_AGAIN
    )
    lvs_netlink_monitor_rcv_bufs_force: bool | None = key(
        OnOff(), "set the size of the netlink receive buffer even if it exceeds rmem_max", ignored=_READS_AGAIN
    )
    rs_init_notifies: bool | None = key(OnOff(), "run notify_up for real servers that start up")
    no_checker_emails: bool | None = key(OnOff(), "no mails about checkers, only about quorum and servers")
    vrrp_rx_bufs_policy: tuple[str, ...] | None = key(
        Words(1, 3), "size of the receive buffers: MTU, ADVERT, or a number of bytes"
    )
    vrrp_rx_bufs_multiplier: int | None = key(
        Int(1, _U32), "number of adverts that the receive buffers can hold", default=3
    )
    vrrp_startup_delay: float | None = key(Seconds(0.001, 4294), "delay before VRRP starts")
    vrrp_delay_after_boot: float | None = key(
        Seconds(0.001, 4294), "shortest time after boot before VRRP starts", since="2.4.0"
    )
    log_unknown_vrids: bool | None = key(Flag(), "log adverts of virtual routers not configured here")
    vrrp_owner_ignore_adverts: bool | None = key(
        OnOff(), "an address owner ignores adverts, as in the RFC", since="2.3.3"
    )
    vmac_prefix: str | None = key(Word(), "prefix for the names of VMAC interfaces", default="vrrp", first=True)
    vmac_addr_prefix: str | None = key(
        Word(), "prefix for the names of VMAC interfaces of single addresses", first=True
    )
    umask: tuple[str, ...] | None = key(Words(1, 16), "umask of new files: octal, or S_IRUSR | S_IWUSR ...")
    random_seed: int | None = key(
        _COUNT,
        "seed of ${_RANDOM}",
        ignored="${_RANDOM} gives the same numbers at each reading; keepalived 2.2.7 ignores the seed too",
    )
    reload_check_config: str | None = key(
        OptionalWord(),
        "check the file before a reload; log file of the check",
    )
    reload_time_file: str | None = key(Word(), "file that holds the time of the next reload")
    reload_repeat: bool | None = key(Flag(), "keep the file that holds the reload time")
    reload_file: str | None = key(
        OptionalWord(), "file that exists while the configuration is read (without a value: keepalived.reload in /run)"
    )
    include_check: tuple[str, ...] | None = key(
        Words(0, 8), "what later include lines require: read, match, wildcard_match, brace_match (without a value: all)"
    )
    config_save_dir: str | None = key(Word(), "directory that gets a copy of every configuration loaded")
    tmp_config_directory: str | None = key(
        Word(),
        "directory for the copy of the configuration that the child processes read",
        ignored="the processes get the configuration from their parent",
    )
    data_use_instance: bool | None = key(OnOff(), "include the instance name in the names of the data files")
    json_version: int | None = key(Int(1, 2), "layout of the JSON dump", default=1, since="2.2.8")
    iproute_usr_dir: str | None = key(
        Word(),
        "directory of iproute2's shipped or changed tables",
        since="2.3.2",
        ignored="names are looked up in /etc/iproute2 and where distributions have them",
    )
    iproute_etc_dir: str | None = key(
        Word(),
        "directory of iproute2's shipped or changed tables",
        since="2.3.2",
        ignored="names are looked up in /etc/iproute2 and where distributions have them",
    )
    state_dump_file: str | None = key(Word(), "file for the state, statistics or JSON dump", since="2.3.3")
    stats_dump_file: str | None = key(Word(), "file for the state, statistics or JSON dump", since="2.3.3")
    json_dump_file: str | None = key(Word(), "file for the state, statistics or JSON dump", since="2.3.3")
