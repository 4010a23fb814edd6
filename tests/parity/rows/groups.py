# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several instances, and sync groups of them."""

from __future__ import annotations

from ..row import RECORDER, ROOT, OnPurpose, Row, block, script, tracked, vrrp

FAILS = "/usr/bin/test -e /run/good"
GOOD, BAD = "touch /run/good", "rm /run/good"


def inside(lines: str = "") -> str:
    """An instance on eth1."""
    return vrrp(lines, name="W", vrid=52, addresses="10.1.0.100/24").replace("eth0", "eth1")


def group(*lines: str, members: str = "V\nW") -> str:
    return block("vrrp_sync_group G", f"group {{\n{members}\n}}", *lines)


NOTIFY = f"notify {RECORDER}"

ROWS = (
    Row(
        "two-instances",
        "Two instances on two interfaces; one interface goes down",
        vrrp() + inside(),
        ("start", "ip link set eth1 down", "ip link set eth1 up", "stop"),
    ),
    Row(
        "group",
        "The same in a sync group",
        ROOT + group(NOTIFY) + vrrp() + inside(),
        ("start", "ip link set eth1 down", "ip link set eth1 up", "stop"),
    ),
    Row(
        "group-instance-notices",
        "The same with notify scripts of the instances too",
        ROOT + group(NOTIFY) + vrrp(NOTIFY) + inside(),
        ("start", "ip link set eth1 down", "ip link set eth1 up"),
    ),
    Row(
        "group-script",
        "A group with a tracked script that fails and is fine",
        ROOT + script(FAILS) + group(NOTIFY, tracked("script", "chk")) + vrrp() + inside(),
        (f"{GOOD}; start", BAD, GOOD),
        quick=True,
    ),
    Row(
        "group-script-first-run",
        "The script fails from the start",
        ROOT + script(FAILS) + group(NOTIFY, tracked("script", "chk")) + vrrp() + inside(),
        ("start", GOOD),
    ),
    Row(
        "group-member-weight",
        "A member's script has a weight; the group ignores it",
        ROOT
        + block("global_defs", "vrrp_notify_priority_changes")
        + script(FAILS, "weight -30")
        + group()
        + vrrp(tracked("script", "chk"))
        + inside(),
        (f"{GOOD}; start", BAD),
    ),
    Row(
        "group-tracking-weight",
        "The same with sync_group_tracking_weight",
        ROOT
        + block("global_defs", "vrrp_notify_priority_changes")
        + script(FAILS, "weight -30")
        + group("sync_group_tracking_weight")
        + vrrp(tracked("script", "chk"))
        + inside(),
        (f"{GOOD}; start", BAD),
    ),
    Row(
        "group-unknown-member",
        "A group names an instance that is not there",
        group(members="V\nW\nX") + vrrp() + inside(),
    ),
    Row("group-one-member", "A group of one", group(members="V") + vrrp()),
    Row("group-empty", "A group of nobody", group(members="") + vrrp()),
    Row(
        "group-twice",
        "An instance in two groups",
        group() + group(members="V\nW").replace("group G", "group H", 1) + vrrp() + inside(),
    ),
    Row(
        "group-behind-rival",
        "One member is master elsewhere: a rival with a higher priority on one segment",
        group() + vrrp() + inside(),
        ("lan: rival rival.conf\nstart", "lan: kill $(cat /run/rival)"),
        files={"rival.conf": vrrp("priority 200")},
    ),
    Row(
        "group-address-deleted",
        "Somebody deletes the VIP of one member of a sync group",
        group() + vrrp() + inside(),
        ("start", "ip addr del 10.1.0.100/24 dev eth1"),
        differs=OnPurpose("the agent restores what was deleted, and stays master", ("states", "lost")),
    ),
    Row(
        "track-group",
        "track_group: a static address that a group depends on is deleted",
        block("track_group T", "group {", "V", "}")
        + block("static_ipaddress", "10.1.0.50/24 dev eth1 track_group T")
        + vrrp(),
        ("start", "ip addr del 10.1.0.50/24 dev eth1", "ip addr add 10.1.0.50/24 dev eth1"),
    ),
)
