# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracked files, processes, source addresses and BFD sessions."""

from __future__ import annotations

from ..row import OnPurpose, Row, block, tracked, vrrp

PRIORITIES = block("global_defs", "vrrp_notify_priority_changes")
FILE = tracked("file", "f")
PROCESS = tracked("process", "p")


def file(*lines: str) -> str:
    return block("track_file f", 'file "/run/number"', *lines)


ROWS = (
    Row(
        "file-zero",
        "weight 0: any number but 0 in the file is a FAULT",
        file("weight 0") + vrrp(FILE),
        ("echo 0 >/run/number; start", "echo 1 >/run/number", "echo 0 >/run/number"),
        quick=True,
    ),
    Row(
        "file-rewritten",
        "The same number is written again and again",
        file("weight 0") + vrrp(FILE),
        ("echo 0 >/run/number; start", "for i in $(seq 50); do echo 0 >/run/number; done"),
        quick=True,
    ),
    Row(
        "file-rewritten-slowly",
        "The writer opens the file, waits, and writes",
        file("weight 0") + vrrp(FILE),
        ("echo 0 >/run/number; start", "{ sleep 1; echo 0; } >/run/number"),
        quick=True,
    ),
    Row(
        "file-weight",
        "With weight 2 the priority moves by twice the number",
        PRIORITIES + file("weight 2") + vrrp(FILE),
        ("echo 0 >/run/number; start", "echo 10 >/run/number", "echo -20 >/run/number"),
    ),
    Row(
        "file-replaced",
        "Another file is renamed into its place",
        PRIORITIES + file("weight 1") + vrrp(FILE),
        ("echo 0 >/run/number; start", "echo 7 >/run/next; mv /run/next /run/number"),
    ),
    Row(
        "file-missing",
        "The file is not there, then it is",
        PRIORITIES + file("weight 1") + vrrp(FILE),
        ("start", "echo 7 >/run/number", "rm /run/number"),
    ),
    Row(
        "file-init",
        "init_file 5 creates a tracked file",
        PRIORITIES + file("weight 1", "init_file 5") + vrrp(FILE),
        ("start", "cat /run/number"),
        differs=OnPurpose("a change of priority is reported only after the instance's first state", ("states",)),
    ),
    Row(
        "file-words",
        "A tracked file has no number",
        PRIORITIES + file("weight 1") + vrrp(FILE),
        ("echo 5 >/run/number; start", "echo five >/run/number"),
        differs=OnPurpose("a change of priority is reported only after the instance's first state", ("states",)),
    ),
    Row(
        "file-folder-missing",
        "A tracked file's directory appears later",
        PRIORITIES + block("track_file f", 'file "/run/far/number"', "weight 1") + vrrp(FILE),
        ("start", "mkdir /run/far; echo 7 >/run/far/number"),
        differs=OnPurpose("the agent finds the file even if its directory is created after the start", ("states",)),
    ),
    Row(
        "process",
        "A tracked process is there, ends, and comes back",
        block("vrrp_track_process p", "process sleep 98765") + vrrp(PROCESS),
        ("sleep 98765 & echo $! >/run/sleeper; start", "kill $(cat /run/sleeper)", "sleep 98765 &"),
        guest=True,
        differs=OnPurpose(
            "processes are tracked in a network namespace too, where the kernel sends keepalived no process events",
            ("states", "addresses", "lost"),
        ),
    ),
    Row(
        "process-gone",
        "A tracked process is not there",
        block("vrrp_track_process p", "process no-such-process") + vrrp(PROCESS),
        guest=True,
    ),
    Row(
        "process-weight",
        "A tracked process with a weight is not there",
        PRIORITIES + block("vrrp_track_process p", "process no-such-process", "weight 20") + vrrp(PROCESS),
        guest=True,
    ),
    Row(
        "source-address",
        "track_src_ip: the source address is deleted and comes back",
        vrrp("mcast_src_ip 10.0.0.11\ntrack_src_ip"),
        (
            "ip addr add 10.0.0.11/24 dev eth0; start",
            "ip addr del 10.0.0.11/24 dev eth0",
            "ip addr add 10.0.0.11/24 dev eth0",
        ),
        differs=OnPurpose("it goes to FAULT, as track_src_ip is documented to do", ("states", "addresses", "lost")),
    ),
    Row("source-address-missing", "mcast_src_ip that the host does not have", vrrp("mcast_src_ip 10.0.0.11")),
    Row(
        "unicast-source-missing",
        "unicast_src_ip that the host does not have",
        vrrp("unicast_src_ip 10.0.0.11\nunicast_peer {\n10.0.0.9\n}"),
        differs=OnPurpose(
            "the agent reports FAULT only once; keepalived 2.3.3 becomes a second master, which its peers' adverts cannot reach",
            ("states",),
        ),
    ),
    Row(
        "bfd",
        "A BFD session whose neighbour comes and goes",
        block("bfd_instance b", "source_ip 10.0.0.1", "neighbor_ip 10.0.0.9", "min_rx 200", "min_tx 200")
        + vrrp(tracked("bfd", "b")),
        (
            "start",
            "lan: keepalived -n -l -f /run/far.conf >>/run/log 2>&1 & echo $! >/run/rival",
            "lan: kill $(cat /run/rival)",
        ),
        files={
            "far.conf": block(
                "bfd_instance b", "source_ip 10.0.0.9", "neighbor_ip 10.0.0.1", "min_rx 200", "min_tx 200"
            )
            + vrrp(tracked("bfd", "b"), vrid=99, addresses="10.0.0.99/24")
        },
        quiet=5,
    ),
    Row(
        "bfd-ipv6",
        "The same over IPv6",
        block("bfd_instance b", "source_ip fd00::1", "neighbor_ip fd00::9", "min_rx 200", "min_tx 200")
        + vrrp(tracked("bfd", "b")),
        ("start", "lan: keepalived -n -l -f /run/far.conf >>/run/log 2>&1 & echo $! >/run/rival"),
        files={
            "far.conf": block("bfd_instance b", "source_ip fd00::9", "neighbor_ip fd00::1", "min_rx 200", "min_tx 200")
            + vrrp(tracked("bfd", "b"), vrid=99, addresses="10.0.0.99/24")
        },
        quiet=5,
    ),
    Row("track-undeclared", "track_file names one that is not declared", vrrp(tracked("file", "other"))),
)
