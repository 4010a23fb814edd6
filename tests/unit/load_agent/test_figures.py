# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs-load-agent: from the kernel's texts to the line, and what its arguments may be."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import program_io as program
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent.program_io import Figure

STAT = """\
cpu  100 10 40 800 50 1 9 40 7 0
cpu0 50 5 20 400 25 1 4 20 3 0
cpu1 50 5 20 400 25 0 5 20 4 0
intr 1 2 3
procs_running 5
procs_blocked 0
"""
TCP = b"""\
  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1 1 0 100 0 0 10 0
   1: 0100007F:0050 0100007F:C350 01 00000000:00000000 00:00000000 00000000     0        0 2 1 0 100 0 0 10 0
   2: 0100007F:0050 0100007F:C351 06 00000000:00000000 00:00000000 00000000     0        0 3 1 0 100 0 0 10 0
   3: 0100007F:C350 0100007F:0050 01 00000000:00000000 00:00000000 00000000     0        0 4 1 0 100 0 0 10 0
"""
TCP6 = b"   9: 00000000000000000000000001000000:0050 0000000000000000FFFF00000100007F:C352 01 0:0 00:0 0 0 0 7 1 0\n"
PROCESSOR, MEMORY = Figure("processor"), Figure("memory", importance=0)


def test_what_the_kernel_says():
    assert program.processor_times(STAT) == (200, 1050)
    assert program.processor_busy((100, 950), (200, 1050)) == 100
    assert program.processor_busy((150, 850), (200, 1050)) == 25
    assert program.queue_busy(STAT, most=4) == 50
    assert program.memory_busy("MemTotal:  1000 kB\nMemFree: 10 kB\nMemAvailable:  250 kB\n") == 75
    assert (program.connections(TCP, 80), program.connections(TCP, 50000), program.connections(TCP6, 80)) == (1, 1, 1)


@pytest.mark.parametrize(
    ("output", "busy"), [(b"25\n", 25), (b" 7.5 % of the workers\n", 7.5), (b"130", 130), (b"40%\n", 40)]
)
def test_a_command_says_a_number(output, busy):
    assert program.command_busy(output) == busy


@pytest.mark.parametrize("output", [b"", b"\n", b"busy 25\n", b"-5\n", b"nan\n", b"12x\n", b"\xff\n"])
def test_or_it_does_not_count(output):
    with pytest.raises(ValueError, match="not a number"):
        program.command_busy(output)


@pytest.mark.parametrize(
    ("busy", "load"),
    [
        ({}, None),
        ({PROCESSOR: None}, None),
        ({PROCESSOR: 30.0}, 30),
        ({PROCESSOR: 130.0}, 100),
        ({PROCESSOR: 60.0, Figure("run_queue", importance=3): 20.0}, 30),
        ({PROCESSOR: 60.0, Figure("run_queue"): None}, 60),
        ({PROCESSOR: 30.0, MEMORY: 89.0}, 30),  # below its threshold a figure without importance means nothing
        ({PROCESSOR: 30.0, MEMORY: 95.0}, 62.5),
        ({PROCESSOR: 30.0, MEMORY: 100.0}, 100),  # what is exhausted counts alone
        ({MEMORY: 50.0}, 0),
        ({Figure("memory", threshold=100): 100.0, PROCESSOR: 0.0}, 50),
    ],
)
def test_the_load(busy, load):
    assert program.load(busy) == load


def test_the_load_has_no_jumps():
    loads = [program.load({PROCESSOR: 20.0, MEMORY: value / 10}) for value in range(1001)]
    assert max(after - before for before, after in zip(loads, loads[1:])) < 2.5
    assert loads == sorted(loads)


@pytest.mark.parametrize(
    ("load", "floor", "line"),
    [(25.0, 10, b"75%\n"), (0.0, 10, b"100%\n"), (100.0, 10, b"10%\n"), (100.0, 1, b"1%\n"), (None, 10, b"")],
)
def test_the_line_is_never_below_the_floor(load, floor, line):
    assert program.line(load, floor) == line


def test_arguments():
    words = ["--allow", "192.0.2.2", "--allow", "2001:db8::/64", "--port", "3334", "--floor", "5"]
    chosen = program.settings([*words, "--figure", "connections", "port=80", "most=2000", "--figure", "memory"])
    assert [str(one) for one in chosen.allow] == ["192.0.2.2/32", "2001:db8::/64"]
    assert (chosen.port, chosen.floor) == (3334, 5)
    assert chosen.figures == (Figure("connections", port=80, most=2000), Figure("memory"))
    assert program.settings(["--allow", "192.0.2.2"]).figures == (PROCESSOR,)


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ("", "nobody would be answered"),
        ("--allow d1", "'d1' does not appear to be an IPv4 or IPv6 network; an address like 192.0.2.2"),
        ("--allow ::1 --port 0", "--port: '0' is not a number from 1 to 65535"),
        ("--allow ::1 --floor 0", "--floor: '0' is not a number from 1 to 100"),
        ("--allow ::1 --strange", "unrecognized arguments: --strange"),
        ("--allow ::1 --figure swap", "'swap' cannot be measured: processor, memory,"),
        ("--allow ::1 --figure memory port=80", "memory: 'port' is not known, only importance, threshold"),
        ("--allow ::1 --figure memory importance=nan", "memory: importance: 'nan' is not a number from 0 to 100"),
        ("--allow ::1 --figure connections port=80", "connections: most must be given"),
        ("--allow ::1 --figure command run=", "run='' is no command"),
        ("--allow ::1 --figure command run='", "quotes come in pairs"),
        ("--allow ::1 --figure memory --figure memory", "memory is there twice"),
    ],
)
def test_arguments_that_cannot_be_meant(arguments, words):
    with pytest.raises(program.SettingsError) as refused:
        program.settings(arguments.split())
    assert words in str(refused.value)


def test_metrics_are_text_whatever_a_command_is_called():
    busy = {PROCESSOR: 25.0, Figure("command", run='a "b"\n\\'): 50.0, MEMORY: None}
    text = program.metrics(busy, b"70%\n", 3)
    assert 'lvs_load_agent_busy_ratio{figure="processor"} 0.2500\n' in text
    assert r'lvs_load_agent_busy_ratio{figure="command a \"b\"\n\\"} 0.5000' in text
    assert "memory" not in text
    assert "lvs_load_agent_share_ratio 0.7\n" in text
    assert "lvs_load_agent_refused_total 3\n" in text


@pytest.mark.parametrize(
    ("method", "path", "status"),
    [(b"GET", b"/metrics", b"200"), (b"GET", b"/metrics?a", b"200"), (b"GET", b"/", b"404"), (b"PUT", b"/metrics", b"405")],
)  # fmt: skip
def test_http(method, path, status):
    head, _end, body = program.http(method, path, "x 1\n").partition(b"\r\n\r\n")
    assert head.split()[1] == status
    assert b"Content-Length: %d\r\n" % len(body) in head + b"\r\n"
    assert (body == b"x 1\n") is (status == b"200")
