# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start, stop, signals, options, exit status."""

from __future__ import annotations

from ..row import RECORDER, ROOT, OnPurpose, Row, block, vrrp

BLUE = (
    "ip netns add blue; ip link add name there type veth peer name eth0 netns blue; ip link set there up; "
    "ip -n blue link set eth0 up; ip -n blue addr add 10.0.0.2/24 dev eth0"
)
"""Another namespace on the director, with an eth0 of its own."""

ROWS = (
    Row("alone", "One instance starts with no other router there, and stops", vrrp(), ("start", "stop"), quick=True),
    Row("state-master", "The same with state MASTER", vrrp("state MASTER"), ("start", "stop")),
    Row("owner", "The owner of the address starts: priority 255", vrrp("priority 255"), ("start", "stop")),
    Row(
        "address-is-there",
        "The virtual address is on the interface already, as somebody set it by hand",
        vrrp(),
        ("ip addr add 10.0.0.100/24 dev eth0; start", "stop"),
        quick=True,
    ),
    Row("interrupted", "SIGINT, as Ctrl-C sends it", vrrp(), ("start", "stop INT")),
    Row("killed", "The first process is killed", vrrp(), ("start", "signal KILL"), quick=True),
    Row(
        "killed-and-started",
        "The main process is killed, and the engine is started again",
        vrrp(),
        ("start", "signal KILL; sleep 1; start", "stop"),
        differs=OnPurpose(
            "the old agent's other processes go on serving until those of the new agent are ready", ("lost", "states")
        ),
        quick=True,
    ),
    Row(
        "child-killed",
        "The process that holds the addresses is killed",
        vrrp(),
        ("start", "kill -9 $(children | head -n 1)"),
        differs=OnPurpose("the addresses stay where they are while the process is started again", ("lost", "states")),
    ),
    Row(
        "child-killed-no-respawn",
        "The same with -R (--dont-respawn)",
        vrrp(),
        ("start -R", "kill -9 $(children | head -n 1)"),
        quick=True,
    ),
    Row("keep-addresses", "It stops with -V (--dont-release-vrrp)", vrrp(), ("start -V", "stop")),
    Row("only-vrrp", "-P: VRRP alone", vrrp(), ("start -P", "stop")),
    Row("only-checks", "-C: health checks alone, in a file with an instance", vrrp(), ("start -C", "stop"), quick=True),
    Row("no-file", "The file is not there", vrrp(), ('rm "$conf"; start',), quick=True),
    Row("other-file", "-f names a file that is not there", vrrp(), ("start -f /run/none.conf",)),
    Row("folder-for-file", "The file is a folder", vrrp(), ('rm "$conf"; mkdir "$conf"; start',)),
    Row("empty-file", "The file is empty", "", ("start", "stop"), plain=True, quick=True),
    Row(
        "comments-alone", "The file has comments and nothing else", "# nothing\n! yet\n", ("start", "stop"), plain=True
    ),
    Row(
        "second-engine",
        "A second one is started by hand beside the first, and interrupted",
        vrrp(),
        ("start", "{ timeout -s INT 8 $ENGINE -n -l >/run/second 2>&1; } || true", "stop"),
        quick=True,
    ),
    Row(
        "daemon",
        "Without -n: it goes to the background, and its pid file ends it",
        vrrp(),
        (
            "$ENGINE -l; echo $?; patiently test -s /run/keepalived.pid",
            "kill $(cat /run/keepalived.pid); patiently test ! -e /run/keepalived.pid",
        ),
    ),
    Row(
        "pid-files",
        "-p and -r name the pid files",
        vrrp(),
        (
            "start -p /run/one.pid -r /run/two.pid; patiently test -s /run/two.pid; ls /run | grep pid",
            "stop; ls /run | grep pid",
        ),
    ),
    Row(
        "old-pid-file",
        "A pid file of a process that is long gone lies there",
        vrrp(),
        ("echo 31000 >/run/keepalived.pid; start",),
        quick=True,
    ),
    Row("test-good", "-t with a file that is right", vrrp(), ("$ENGINE -t >/dev/null 2>&1; echo $?",), plain=True),
    Row(
        "test-bad",
        "-t with an unknown keyword",
        vrrp("no_such_word"),
        ("$ENGINE -t >/dev/null 2>&1; echo $?",),
        plain=True,
    ),
    Row(
        "test-no-file",
        "The exit status of -t for a file that does not exist",
        "",
        ('rm "$conf"; $ENGINE -t >/dev/null 2>&1; echo $?',),
        differs=OnPurpose("a file that cannot be read is not valid", ("said",)),
    ),
    Row("unknown-option", "An unknown option", vrrp(), ("$ENGINE --no-such-option >/dev/null 2>&1; echo $?",)),
    Row(
        "config-id",
        "Lines for another director (@other), and for this one by -i",
        vrrp("@one priority 77\n@other priority 66"),
        ("start -i one", "stop"),
        quick=True,
    ),
    Row(
        "config-id-host",
        "Without -i the short host name decides",
        vrrp("@director priority 77\n@^director priority 66"),
        ("start", "stop"),
    ),
    Row(
        "signal-data",
        "SIGUSR1 and SIGUSR2 ask for data; it serves on",
        vrrp(),
        ("start", "signal USR1; signal USR2; sleep 1; signal USR1"),
    ),
    Row("signal-json", "SIGRTMIN+2 asks for keepalived's JSON", vrrp(), ("start", "signal 36; sleep 1")),
    Row(
        "signum",
        "--signum says which signals they are",
        vrrp(),
        ("for name in RELOAD STOP DATA STATS JSON; do $ENGINE --signum=$name; done",),
    ),
    Row(
        "startup-script",
        "startup_script and shutdown_script",
        ROOT + block("global_defs", f'startup_script "{RECORDER} up"', f'shutdown_script "{RECORDER} down"') + vrrp(),
        ("start", "stop"),
    ),
    Row(
        "startup-delay",
        "vrrp_startup_delay 6 with a tracked script that is fine",
        ROOT
        + block("global_defs", "vrrp_startup_delay 6")
        + block("vrrp_script ok", 'script "/usr/bin/true"', "interval 1")
        + vrrp("track_script {\nok\n}"),
        ("start; sleep 3; ip -o addr | grep -c 10.0.0.100", "sleep 4"),
        quiet=4,
    ),
    Row(
        "net-namespace",
        "net_namespace: the address belongs into another namespace",
        "net_namespace blue\n" + vrrp(),
        (
            f"{BLUE}; start",
            "ip -n blue -o addr | grep -o 10.0.0.100",
            "stop; ip -n blue -o addr | grep -c 10.0.0.100",
        ),
    ),
    Row(
        "net-namespace-missing",
        "net_namespace names a namespace that does not exist",
        "net_namespace blue\n" + vrrp(),
        differs=OnPurpose("the agent could not serve, so its exit status reports an error", ("status",)),
    ),
    Row(
        "namespace-option",
        "-s names the namespace",
        vrrp(),
        (
            f"{BLUE}; start -s blue",
            "ip -n blue -o addr | grep -o 10.0.0.100",
        ),
    ),
)
