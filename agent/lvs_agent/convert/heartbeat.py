# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads ha.cf and haresources as heartbeat does: nodes, times, ping nodes, and the resources of each node. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from .names import is_address
from .source import LOST, MEANING, UNUSED, Source

TIMES = {"keepalive", "deadtime", "warntime", "initdead", "deadping"}
PINGS = {"ping", "ping6", "ping_group"}
LISTS = PINGS | {"node", "bcast", "mcast", "ucast", "ucast6", "mcast6", "serial", "respawn"}
KEYWORDS = TIMES | LISTS | {
    "auto_failback", "nice_failback", "udpport", "baud", "rds", "tipc", "hbaping", "failfast", "apiauth", "logfacility",
    "logfile", "debugfile", "debug", "use_logd", "rtprio", "realtime", "watchdog", "stonith", "stonith_host", "crm",
    "pacemaker", "autojoin", "hopfudge", "msgfmt", "compression", "compression_threshold", "traditional_compression",
    "hbgenmethod", "uuidfrom", "conn_logd_time", "coredumps", "coreroot", "env", "memreserve", "max_rexmit_delay",
    "use_apphbd", "quorum_server", "enable_config_writes", "crm_daemon_dir", "crmd_spawns_pengine", "log_badpack",
    "syslogmsgfmt", "cluster", "udp", "record_config_changes", "record_pengine_inputs",
}  # fmt: skip
FALSE = {"false", "off", "no", "n", "0"}
UNSUPPORTED = {
    "serial": "a second path between the directors needs a second network",
    "watchdog": "systemd has RuntimeWatchdogSec",
    "stonith": "Pacemaker has fencing",
    "stonith_host": "Pacemaker has fencing",
    "hbaping": "a vrrp_script can test the adapter",
}
ADDRESSES = {"IPaddr", "IPaddr2", "IPv6addr"}
_OTHER_DIRECTIVES = {
    "nameserver", "search", "domain", "options", "server", "pool", "peer", "bind", "listen", "listenaddress", "address",
    "gateway", "netmask", "allow", "deny", "restrict", "host", "hostname", "remote", "route",
    "default", "ip", "ifconfig",
}  # fmt: skip
"""Words that stand before an address in the files of other programs, such as resolv.conf."""


@dataclass
class Cluster:
    """The settings in ha.cf. times: in seconds. failback: whether addresses return to their owner."""

    nodes: list[str] = field(default_factory=list)
    times: dict[str, float] = field(default_factory=dict)
    interfaces: list[str] = field(default_factory=list)
    """The interfaces with broadcast or multicast."""
    ucasts: list[tuple[str, str]] = field(default_factory=list)
    """Interface and peer of each unicast line."""
    pings: list[tuple[str, ...]] = field(default_factory=list)
    """The ping nodes; addresses of one tuple count as one node."""
    ipfail: bool = False
    """Whether ipfail runs and has ping nodes to compare."""
    failback: bool = True
    lines: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class Resource:
    """One resource of a group: a script's name and its arguments."""

    name: str
    arguments: tuple[str, ...]


@dataclass(frozen=True)
class Group:
    """One line of haresources: the owner, and the resources in the order in which they are started."""

    line: int
    node: str
    resources: tuple[Resource, ...]


def _split_statements(text: str) -> list[list[str]]:
    """The words of each line, without comments and with continued lines joined."""
    joined = re.sub(r"\\[ \t\r]*\n", " ", re.sub(r"#.*", "", text))
    return [line.split() for line in joined.split("\n") if line.strip()]


def resembles_ha_cf(text: str) -> bool:
    """Whether at least half of the lines begin with a directive of ha.cf."""
    statements = _split_statements(text)
    return 2 * sum(words[0] in KEYWORDS for words in statements) >= len(statements)


def resembles_haresources(text: str) -> bool:
    """Whether each line is a host's name and resources, for the two nodes that such a cluster can have."""
    statements = _split_statements(text)
    nodes = {words[0].lower() for words in statements}
    if len(nodes) > 2 or nodes & _OTHER_DIRECTIVES:
        return False
    return all(re.fullmatch(r"[\w.-]+(?: [\w./-]+(?:::\S*)?)+", " ".join(words)) for words in statements)


def read_cluster(source: Source) -> Cluster:
    """Read ha.cf. Raises RefusedError if heartbeat would not start with it."""
    cluster, has_auto_failback, legacy = Cluster(), False, True
    for line_number, line in enumerate(source.lines, 1):
        words = re.split(r"[ \t,\r]+", line.partition("#")[0].strip())
        word, values = words[0], [value for value in words[1:] if value]
        if not word:
            continue
        if word not in KEYWORDS:
            raise source.refuse(
                line_number, f"heartbeat has no directive '{word}', and does not start with such a line"
            )
        if not values:
            raise source.refuse(line_number, f"{word} has no value")
        cluster.lines.setdefault(word, line_number)
        if word in ("crm", "pacemaker") and values[0].lower() not in FALSE:
            remedy = "its addresses are in the CIB; list them with crm configure show"
            raise source.refuse(line_number, "Pacemaker manages this cluster, so haresources is not read", remedy)
        if word in UNSUPPORTED:
            source.warn(LOST, line_number, f"{word} has no equivalent, and is not converted", UNSUPPORTED[word])
        elif word == "respawn" and not values[-1].endswith("ipfail"):
            source.warn(
                LOST, line_number, "the converted configuration does not start this program", "give it a systemd unit"
            )
        elif word == "initdead":
            source.note(
                UNUSED,
                line_number,
                "a director that starts waits only for the next advert",
                "vrrp_startup_delay waits longer",
            )
        if word in TIMES:
            cluster.times[word] = _parse_seconds(source, line_number, word, values[0])
        elif word == "nice_failback":
            if has_auto_failback:
                cluster.failback = values[0].lower() in FALSE
            legacy = cluster.failback
            message = f"heartbeat treats this as auto_failback {'off' if not cluster.failback else 'legacy'}"
            source.warn(MEANING, line_number, message, "a later auto_failback would win")
        elif word == "auto_failback":
            has_auto_failback, cluster.failback, legacy = (
                True,
                values[0].lower() not in FALSE,
                values[0].lower() == "legacy",
            )
        else:
            _apply_directive(cluster, line_number, word, values)
    _report_idle_pings(source, cluster, legacy=legacy)
    return cluster


def _report_idle_pings(source: Source, cluster: Cluster, *, legacy: bool) -> None:
    """Ping nodes move addresses only through ipfail, which ends at once with auto_failback legacy, the default."""
    remedy = "to give up the addresses with the gateway, track a vrrp_script that pings it, or use ping_node"
    if cluster.pings and not cluster.ipfail:
        line_number = min(cluster.lines[word] for word in PINGS if word in cluster.lines)
        source.warn(MEANING, line_number, "without ipfail, a ping node moves no address: it is left out", remedy)
    elif cluster.ipfail and not cluster.pings:
        source.note(UNUSED, cluster.lines["ipfail"], "without a ping node, ipfail does nothing")
    elif cluster.ipfail and legacy:
        message = "ipfail ends at once with auto_failback legacy, which is the default: the ping nodes are left out"
        source.warn(MEANING, cluster.lines["ipfail"], message, remedy)
    cluster.ipfail = cluster.ipfail and bool(cluster.pings) and not legacy


def _apply_directive(cluster: Cluster, line_number: int, word: str, values: list[str]) -> None:
    if word == "node":
        cluster.nodes += [value.lower() for value in values]
    elif word in ("bcast", "udp"):
        cluster.interfaces += values
    elif word in ("mcast", "mcast6"):
        cluster.interfaces.append(values[0])
    elif word in ("ucast", "ucast6"):
        cluster.ucasts.append((values[0], values[-1]))
    elif word in ("ping", "ping6"):
        cluster.pings += [(value,) for value in values]
    elif word == "ping_group":
        cluster.pings.append(tuple(values[1:]))
    elif word == "respawn" and values[-1].rsplit("/", 1)[-1] == "ipfail":
        cluster.ipfail, cluster.lines["ipfail"] = True, line_number


def _parse_seconds(source: Source, line_number: int, word: str, value: str) -> float:
    match = re.fullmatch(r"(\d+(?:\.\d+)?)(ms|us|s)?", value, re.IGNORECASE)
    if not match:
        raise source.refuse(line_number, f"{word}: '{value}' is not a valid duration")
    return float(match[1]) * {"ms": 1e-3, "us": 1e-6}.get((match[2] or "").lower(), 1)


def read_groups(source: Source, nodes: list[str]) -> tuple[Group, ...]:
    """Read haresources. nodes: those in ha.cf, empty if that is missing."""
    groups: list[Group] = []
    text, first_line = "", 0
    for line_number, line in enumerate(source.lines, 1):
        first_line = first_line or line_number
        code = line.partition("#")[0].rstrip()
        if code.endswith("\\"):
            text += code[:-1] + " "
            continue
        words = (text + code).split()
        if words:
            node = words[0].lower()
            if nodes and node not in nodes:
                raise source.refuse(first_line, f"'{words[0]}' is not a node in ha.cf", f"one of {', '.join(nodes)}")
            if len(words) == 1:
                raise source.refuse(first_line, f"{words[0]} has no resources")
            groups.append(Group(first_line, node, tuple(_parse_resource(word) for word in words[1:])))
        text, first_line = "", 0
    return tuple(groups)


def _parse_resource(word: str) -> Resource:
    name, *arguments = word.split("::")
    name = name.rpartition("/")[2] if name.rpartition("/")[2] in ADDRESSES else name
    if is_address(name.partition("/")[0]):
        return Resource("IPaddr", (name,))
    return Resource(
        name,
        ("::".join(arguments),)
        if name in ADDRESSES and ":" in "".join(arguments[:1]).partition("/")[0]
        else tuple(arguments),
    )
