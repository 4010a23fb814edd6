# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that keepalived writes on signals, made from the agent's status, for exporters. Pure.

keepalived.data: exporters search for its labels and indentation. keepalived.stats: the same instances in the same
order. keepalived.json is in dumps_json.

A virtual address as keepalived prints it: `10.0.0.80/24 dev eth0 scope global set`.

Exporters take the address from the first word and the interface from the third one, even where that is another word.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from datetime import datetime
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .. import keepalived_text
from ..keepalived_text import script_command
from ..status_parts import read_instances, read_trackers
from .checker import general

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Instance, Status

    from ...plan.devices import Own

_SCOPES = {0: "global", 200: "site", 253: "link", 254: "host", 255: "nowhere"}
_WORDS = {
    "home": "home",
    "nodad": "-nodad",
    "mngtmpaddr": "mngtmpaddr",
    "noprefixroute": "noprefixroute",
    "autojoin": "autojoin",
    "no_track": "no_track",
}


def address_lines(own: Own, block: model.VrrpInstance, *, there: bool, excluded: bool) -> list[str]:
    """The advertised or the excluded addresses of a virtual router; there: whether they are set now."""
    addresses = keepalived_text.addresses(own, block, excluded=excluded)
    return [" ".join([*_words(each), *(["set"] if there else [])]) for each in addresses]


def _words(item: keepalived_text.AddressEntry) -> Iterator[str]:
    line, address = item.line, item.address
    six = len(address.address) == 16
    single = address.prefixlen == len(address.address) * 8
    yield str(ip_address(address.address)) + ("" if single else f"/{address.prefixlen}")
    if address.broadcast:
        yield f"brd {ip_address(address.broadcast)}"
    yield f"dev {address.interface}" + ("" if address.interface == item.base else f"@{item.base}")
    if line.use_vmac:
        yield "use_vmac"
    yield f"scope {_SCOPES.get(address.scope, address.scope)}"
    if address.label:
        yield f"label {address.label}"
    if address.peer:
        yield f"peer {ip_address(address.peer)}/{address.prefixlen}"
    for field, word in _WORDS.items():
        if getattr(line, field):
            yield word
    if six:
        yield {None: "preferred_lft forever", 0: "deprecated"}.get(
            address.preferred, f"preferred_lft {address.preferred}"
        )


STATES = {"INIT": 0, "BACKUP": 1, "MASTER": 2, "FAULT": 3}
ERRORS: tuple[tuple[str, str, tuple[str, ...]], ...] = (
    ("Length", "packet_len_err", ("truncated", "trailing", "ip_header")),
    ("TTL", "ip_ttl_err", ("ttl",)),
    ("Invalid Type", "invalid_type_rcvd", ("type",)),
    ("Advertisement Interval", "advert_interval_err", ("interval", "interval_zero")),
    ("Address List", "addr_list_err", ("count_zero", "addresses")),
)
"""Label in keepalived.stats, name in keepalived.json, the agent's causes."""
AUTHENTICATION: tuple[tuple[str, str, tuple[str, ...]], ...] = (
    ("Invalid Type", "invalid_authtype", ()),
    ("Type Mismatch", "authtype_mismatch", ("auth_type",)),
    ("Failure", "auth_failure", ("auth_data", "auth_replay")),
)
Counts = Mapping[str, Mapping[str, int]]
"""The counters of every instance at the time when the statistics were last cleared."""


class Running(NamedTuple):
    """A running virtual router: its block, its part of the status, and its own interfaces."""

    block: model.VrrpInstance
    now: Instance
    own: Own

    @property
    def base(self) -> str:
        """The interface in the file."""
        return self.block.interface or self.block.vrf or ""

    @property
    def interface(self) -> str:
        """The interface that keepalived shows."""
        from .. import keepalived_text  # noqa: PLC0415 - loaded already where virtual routers run, and needless elsewhere

        return keepalived_text.interface(self.own, self.block)

    def addresses(self, *, excluded: bool) -> list[str]:
        """Its addresses as keepalived prints them."""
        there = self.now["state"] == "MASTER"
        return address_lines(self.own, self.block, there=there, excluded=excluded)


def wanted_state(one: Instance) -> str:
    """The state that an instance would be in, if the other members of its sync group agreed."""
    return "MASTER" if one.get("wants_master") else one["state"]


def instances(document: model.Document, status: Status) -> list[Running]:
    """The running virtual routers in the file's order."""
    running = read_instances(status)
    if not running:
        return []
    from ...plan import devices  # noqa: PLC0415 - as above

    owns = devices.own(document)
    return [
        Running(block, running[block.name], owns[block.name])
        for block in document.vrrp_instances
        if block.name in running
    ]


def counts(status: Status) -> dict[str, dict[str, int]]:
    """The counters of every instance by keepalived's names."""
    return {name: name_counters(one) for name, one in read_instances(status).items()}


def name_counters(one: Instance) -> dict[str, int]:
    """An instance's counters by keepalived's names."""
    counter, discards = one.get("counters") or {}, one.get("discards") or {}
    totals = {
        "advert_rcvd": counter.get("advert_received", 0),
        "advert_sent": counter.get("advert_sent", 0),
        "become_master": counter.get("became_master", 0),
        "release_master": counter.get("released_master", 0),
    }
    for _label, name, causes in (*ERRORS, *AUTHENTICATION):
        totals[name] = sum(discards.get(cause, 0) for cause in causes)
    totals["pri_zero_rcvd"] = counter.get("pri_zero_received", 0)
    totals["pri_zero_sent"] = counter.get("pri_zero_sent", 0)
    return {name: int(number) for name, number in totals.items()}


def since(now: Mapping[str, int], cleared: Mapping[str, int]) -> dict[str, int]:
    """The counts since the statistics were cleared, or since the instance restarted if that was later."""
    whole = any(now[name] < number for name, number in cleared.items())
    return {name: number - (0 if whole else cleared.get(name, 0)) for name, number in now.items()}


class Script(NamedTuple):
    """A tracked script's present state."""

    good: bool
    runs: bool


def scripts(document: model.Document, status: Status) -> dict[str, Script]:
    """The tracked scripts by name, in the file's order. As in keepalived, those that nothing tracks are left out."""
    tracking = read_trackers(status)
    states = {block.name: tracking.get(f"script {block.name}") for block in document.vrrp_scripts}
    return {
        name: Script(now["verdict"] == "up", now.get("running", False))
        for name, now in states.items()
        if now is not None
    }


def stats(document: model.Document, status: Status, cleared: Counts) -> str:
    """keepalived.stats."""
    lines: list[str] = []
    for block, one, _own in instances(document, status):
        number = since(name_counters(one), cleared.get(block.name, {}))
        lines += [
            f"VRRP Instance: {block.name}",
            "  Advertisements:",
            f"    Received: {number['advert_rcvd']}",
            f"    Sent: {number['advert_sent']}",
            f"  Became master: {number['become_master']}",
            f"  Released master: {number['release_master']}",
            "  Packet Errors:",
            *(f"    {label}: {number[name]}" for label, name, _causes in ERRORS),
            "  Authentication Errors:",
            *(f"    {label}: {number[name]}" for label, name, _causes in AUTHENTICATION),
            "  Priority Zero:",
            f"    Received: {number['pri_zero_rcvd']}",
            f"    Sent: {number['pri_zero_sent']}",
        ]
    return "".join(f"{line}\n" for line in lines)


def data(document: model.Document, status: Status) -> str:
    """keepalived.data: the virtual routers, sync groups and scripts."""
    lines = [*general(document, os.uname().nodename), "------< VRRP Topology >------"]
    groups = {name: group.name for group in document.vrrp_sync_groups for name in group.group or ()}
    for running in instances(document, status):
        lines += _instance(document, running, groups.get(running.block.name))
    vrrp = status.get("vrrp")
    group_states = vrrp.get("groups") if vrrp else None
    if group_states:
        lines.append("------< VRRP Sync groups >------")
        for name, group in group_states.items():
            lines += [f" VRRP Sync Group = {name}, {group['state']}", "   VRRP member instances :"]
            lines += [f"     {member}" for member in group["members"]]
    states = scripts(document, status)
    if states:
        lines.append("------< VRRP Scripts >------")
        for script in document.vrrp_scripts:
            lines += _script(script, states[script.name]) if script.name in states else []
    return "".join(f"{line}\n" for line in lines)


def _instance(document: model.Document, running: Running, group: object) -> list[str]:
    block, one, _own = running
    garp, version = effective.garp(document, block), one["version"]
    moment = datetime.fromtimestamp(one["since"]).strftime("%a %b %d %H:%M:%S.%f %Y")  # noqa: DTZ006 - as keepalived
    interval = one["advert_int"]
    excluded = running.addresses(excluded=True)
    return [
        f" VRRP Instance = {block.name}",
        f"   VRRP Version = {version}",
        *([f"   Sync group = {group}"] if group else []),
        f"   State = {one['state']}",
        f"   Wantstate = {wanted_state(one)}",
        f"   Number of interface and track script faults = {len(one['faults'])}",
        f"   Last transition = {one['since']:.6f} ({moment})",
        f"   Interface = {_interface(running)}",
        f"   Using src_ip = {one['source']}",
        f"   Gratuitous ARP delay = {garp.master_delay}",
        f"   Gratuitous ARP repeat = {garp.master_repeat}",
        f"   Gratuitous ARP refresh = {garp.master_refresh}",
        f"   Gratuitous ARP refresh repeat = {garp.master_refresh_repeat}",
        f"   Gratuitous ARP lower priority delay = {garp.lower_prio_delay}",
        f"   Gratuitous ARP lower priority repeat = {garp.lower_prio_repeat}",
        f"   Virtual Router ID = {one['virtual_router_id']}",
        f"   Priority = {one['priority']}",
        f"   Effective priority = {one['effective_priority']}",
        f"   Total priority = {one['effective_priority']}",
        f"   Advert interval = {f'{interval:g} sec' if version == 2 else f'{round(interval * 1000)} milli-sec'}",
        f"   Accept = {'enabled' if effective.accept(document, block) else 'disabled'}",
        f"   Preempt = {'disabled' if effective.nopreempt(block) else 'enabled'}",
        f"   Virtual IP ({len(block.virtual_ipaddress)}):",
        *(f"     {line}" for line in running.addresses(excluded=False)),
        *(["   Virtual IP Excluded :", *(f"     {line}" for line in excluded)] if excluded else []),
        f"   Using smtp notification = {'yes' if effective.vrrp_smtp_alert(document, block) else 'no'}",
    ]


def _interface(running: Running) -> str:
    """The interface with what keepalived says of a macvlan or ipvlan."""
    block, interface = running.block, running.interface
    if interface == running.base:
        return interface
    below = ", xmit base i/f" if block.vmac_xmit_base else ""
    return f"{interface}, {'vmac' if block.use_ipvlan is None else 'ipvlan'} on {running.base}{below}"


def _script(script: model.VrrpScript, now: Script) -> list[str]:
    return [
        f" VRRP Script = {script.name}",
        f"   Command = {script_command(script.script) or ''}",
        f"   Interval = {script.interval or 1:g} sec",
        f"   Weight = {script.weight.weight if script.weight else 0}",
        f"   Rise = {script.rise or 1}",
        f"   Fall = {script.fall or 1}",
        f"   Status = {'GOOD' if now.good else 'BAD'}",
        f"   State = {'running' if now.runs else 'idle'}",
    ]
