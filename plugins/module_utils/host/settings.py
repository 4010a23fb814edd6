# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans changes to a host's settings, and keeps a record of the previous values so that they can be restored; pure.

A setting is, for example, a kernel module, a sysctl, a link, an address, a route, a rule, a directory, a file or a
symbolic link. Its value is a text, or None if it does not exist. An owner is a part of this collection that needs
settings: the director, or the real server of one cluster. One host can have several owners, and a setting stays as long
as one of them needs it. The record has the value of each setting from before the first change. When the last owner no
longer needs the setting, that value is restored.

This file contains nothing about LVS, Ansible or keepalived. linux_io.py reads and changes the host.
"""

from __future__ import annotations

import enum
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Optional

from ..paths import UNIT_FOLDER

UNITS = UNIT_FOLDER
"""The directory for units of the local administrator."""
MODULE_OPTIONS = "/etc/modprobe.d"
"""The directory for options of kernel modules. Its files are written before any module is loaded."""


class Kind(enum.IntEnum):
    """The kinds of settings, in the order in which they are set. They are restored in reverse order.

    Sysctls come before addresses: the host would answer ARP for an address that exists before arp_ignore is set. In
    reverse, the address is removed before arp_ignore is restored. Modules and tunnels come first, because they create
    links and their sysctls. The record has the names of the kinds, not their numbers.
    """

    MODULE = 1
    TUNNEL = 2
    GUE_PORT = 3
    SYSCTL = 4
    LINK = 5
    ADDRESS = 6
    ROUTE = 7
    RULE = 8
    DIRECTORY = 9
    FILE = 10
    SYMLINK = 11
    TABLE = 12
    CHAIN = 13
    IPTABLES_RULE = 14
    FIREWALLD_OPTION = 15
    ZONE_INTERFACE = 16
    RICH_RULE = 17
    UFW_RULE = 18
    SELINUX_BOOLEAN = 19
    UNIT = 20


class Setting(NamedTuple):
    """One setting of a host. Examples of names: `ip_vs`, `net.ipv4.ip_forward`, `tunl0`, `192.0.2.1/32 lo`,
    `/etc/a.conf`.

    A route: `4 table 20001 default via 192.0.2.1`. A rule: `4 18481 from 192.0.2.9 lookup 20001` (family, priority, and
    the rest as in ip-rule(8)). An nftables table: its family, its name, and the file that creates it. A rich rule of
    firewalld: `zone=` with the zone, if it is known, and the rule. A systemd unit: its name.

    A tunnel: its name and the words of ip-link(8). A GUE port: `4 6080`. A chain in the operator's nftables table:
    family, table, base chain, its name, and the script that attaches it. A rule of iptables: the program, the chain
    and the rest. An interface in a zone of firewalld: `zone=internal vrrp.51`. A rule of ufw that forwards starts
    with `route`.
    """

    kind: Kind
    name: str


# The value of a setting. MODULE: "loaded"; SYSCTL: its text; LINK: "up" or "down"; ADDRESS, ROUTE, RULE, DIRECTORY,
# RICH_RULE and UFW_RULE: "present"; FILE: its content; SYMLINK: its target; TABLE: the digest in the name of its chain
# `digest_...`; UNIT: "active". None if the setting does not exist. CHAIN is like TABLE; an option of firewalld has
# its text, a boolean of SELinux "on" or "off"; the other kinds are "present". A route through lo is "local". What only
# one of firewalld's configurations has is "running" or "permanent".
Value = Optional[str]
Desired = Mapping[Setting, str]
Facts = Mapping[Setting, Value]


@dataclass(frozen=True)
class Record:
    """What the collection changed on a host. owners: the settings of each owner. before: the previous values."""

    owners: Mapping[str, Desired] = field(default_factory=dict)
    before: Facts = field(default_factory=dict)

    def __bool__(self) -> bool:
        return bool(self.owners or self.before)


class Step(NamedTuple):
    """One change: the setting, its current value (None: it does not exist), and its new value (None: remove it).
    If both values of a unit are equal, the unit is restarted.
    """

    setting: Setting
    now: Value
    value: Value


class Plan(NamedTuple):
    """The steps in order, the record to save before the first step, and the record to save after the last one."""

    steps: tuple[Step, ...]
    during: Record
    after: Record


class ConflictError(Exception):
    """Two owners need different values of one setting. The message names both owners and the setting."""


class RecordError(Exception):
    """The text is not a valid record. The message says why."""


def merge_owners(owners: Mapping[str, Desired]) -> Desired:
    """The settings of all owners together. Raises ConflictError.

    Owners may differ in rp_filter: its loose mode, 2, also serves one that has switched the filter off.
    """
    union: dict[Setting, str] = {}
    by: dict[Setting, str] = {}
    for owner, desired in sorted(owners.items()):
        for setting, value in desired.items():
            if setting.name.endswith(".rp_filter"):
                union[setting] = max(value, union.get(setting, value))
            elif union.setdefault(setting, value) != value:
                raise ConflictError(f"{setting.name}: {by[setting]} wants {union[setting]!r}, {owner} wants {value!r}")
            by.setdefault(setting, owner)
    return union


def with_owner(record: Record, owner: str, desired: Desired | None) -> Record:
    """The record after `owner` changes its settings to `desired`. None or an empty mapping removes the owner."""
    owners = {name: old for name, old in record.owners.items() if name != owner}
    if desired:
        owners[owner] = with_directories(desired)
    return Record(owners, record.before)


def with_owners(record: Record, desired_by_owner: Mapping[str, Desired | None]) -> Record:
    """The record after several owners change their settings."""
    for owner, desired in desired_by_owner.items():
        record = with_owner(record, owner, desired)
    return record


def list_needed_settings(record: Record, changed: Record) -> tuple[Setting, ...]:
    """The settings whose current values `plan` needs, sorted."""
    return tuple(sorted(set(merge_owners(changed.owners)) | set(record.before)))


def plan(record: Record, changed: Record, facts: Facts) -> Plan:
    """The steps that change a host with `record` and `facts` to the settings in `changed`. Raises ConflictError.

    New and different settings are set first, in the order of their kinds. Services whose file has changed are
    restarted. Then settings that no owner needs any more are restored, in reverse order. A sysctl that no longer exists
    is skipped, because it disappeared with its module.
    """
    desired = merge_owners(changed.owners)
    sets = [
        Step(setting, facts.get(setting), value)
        for setting, value in sorted(desired.items())
        if facts.get(setting) != value
    ]
    sets.sort(key=lambda step: (step.setting.kind, is_ipv6_forwarding(step.setting.name)))
    sets.sort(key=lambda step: not step.setting.name.startswith(MODULE_OPTIONS))
    files = {step.setting.name for step in sets if step.setting.kind is Kind.FILE}
    sets += [  # a running service uses the old file until it is restarted
        Step(setting, value, value)
        for setting, value in sorted(desired.items())
        if setting.kind is Kind.UNIT and facts.get(setting) == value and f"{UNITS}/{setting.name}" in files
    ]
    kept = {*desired, *_list_idle_schedulers(record, desired)}
    backs = [
        Step(setting, facts.get(setting), value)
        for setting, value in sorted(record.before.items(), reverse=True)
        if setting not in kept and facts.get(setting) not in (value, None if setting.kind is Kind.SYSCTL else value)
    ]
    before = dict(record.before)
    for setting in desired:
        before.setdefault(setting, facts.get(setting))
    still_owned = {setting: value for setting, value in before.items() if setting in kept}
    # The kernel cannot route through a gateway as long as the host has that address itself.
    freed = {step.setting.name.split("/")[0] for step in backs if step.setting.kind is Kind.ADDRESS and not step.value}
    last = [step for step in sets if step.setting.kind is Kind.ROUTE and gateway(step.setting) in freed]
    steps = [*(step for step in sets if step not in last), *backs, *last]
    return Plan(tuple(steps), Record(changed.owners, before), Record(changed.owners, still_owned))


def only_adds_units(steps: Iterable[Step]) -> bool:
    """Whether the steps change no unit that systemd may know: they only add services, and start them at boot."""
    for setting, now, _value in steps:
        is_read_by_systemd = setting.kind in (Kind.FILE, Kind.SYMLINK) and setting.name.startswith("/etc/systemd/")
        is_unit = setting.name.rpartition("/")[0] in (UNITS, f"{UNITS}/multi-user.target.wants")
        if is_read_by_systemd and (now is not None or not is_unit):
            return False
    return True


def is_ipv6_forwarding(name: str) -> bool:
    """Whether this sysctl switches IPv6 forwarding. It is set last, because it reads each interface's accept_ra."""
    return name.startswith("net.ipv6.conf.") and name.endswith(".forwarding")


def _list_idle_schedulers(record: Record, desired: Desired) -> list[Setting]:
    """The modules of IPVS that stay, with their record, until ip_vs goes.

    The engine still uses a scheduler when the settings for its next file are made, so it could not be unloaded then.
    """
    if Setting(Kind.MODULE, "ip_vs") not in desired:
        return []
    return [one for one in record.before if one.kind is Kind.MODULE and one.name.startswith("ip_vs_")]


def predict_state(planned: Plan, facts: Facts) -> tuple[Record, Facts]:
    """The record and the facts after the steps of a plan."""
    return planned.after, {**facts, **{step.setting: step.value for step in planned.steps}}


def with_directories(desired: Desired) -> Desired:
    """`desired` with the directories of its files and links, so that directories that this collection creates are
    removed with them."""
    paths = [s.name.rsplit("/", 1)[0] for s in desired if s.kind in (Kind.FILE, Kind.SYMLINK)]
    return {**desired, **{Setting(Kind.DIRECTORY, path): "present" for path in paths}}


def family(setting: Setting) -> str | None:
    """The address family of a route or rule, "4" or "6". None for other settings."""
    return setting.name[0] if setting.kind in (Kind.ROUTE, Kind.RULE) else None


def gateway(route: Setting) -> str:
    """The address of a route's next hop."""
    return route.name.rsplit(" ", 1)[1]


def ip_words(setting: Setting, order: str) -> str:
    """The arguments of `ip -4` or `ip -6` that add or delete a route or rule. order: `add`, `replace` or `del`."""
    _family, *rest = setting.name.split()
    if setting.kind is Kind.RULE:
        return f"rule {order} pref {' '.join(rest)}"
    _word, table, *route = rest
    return f"route {order} {' '.join(route)} table {table}"


def to_text(record: Record) -> str:
    """The record as JSON. It is sorted, so that equal records give equal texts."""
    return (
        json.dumps(
            {
                "version": 1,
                "owners": {owner: _rows(desired) for owner, desired in record.owners.items()},
                "before": _rows(record.before),
            },
            indent=1,
            sort_keys=True,
        )
        + "\n"
    )


def from_text(text: str) -> Record:
    """The record from a text of `to_text`. Raises RecordError."""
    try:
        tree = json.loads(text)
        if tree["version"] != 1:
            raise RecordError(f"version {tree['version']!r} is not known here, only 1 is")
        owners = {str(owner): _settings(rows) for owner, rows in tree["owners"].items()}
        if any(value is None for desired in owners.values() for value in desired.values()):
            raise RecordError("an owner wants a setting without a value")
        return Record(
            {o: {s: v for s, v in w.items() if v is not None} for o, w in owners.items()}, _settings(tree["before"])
        )
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise RecordError(f"not a record of this collection: {error!r}") from error


def _rows(values: Mapping[Setting, Value]) -> list[list[Value]]:
    return [[setting.kind.name, setting.name, value] for setting, value in sorted(values.items())]


def _settings(rows: Any) -> dict[Setting, Value]:
    values: dict[Setting, Value] = {}
    for kind, name, value in rows:
        if not isinstance(name, str) or not (value is None or isinstance(value, str)):
            raise RecordError(f"not a setting: {[kind, name, value]!r}")
        values[Setting(Kind[kind], name)] = value
    return values
