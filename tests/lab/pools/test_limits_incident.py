# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of the incident page (docs/limits.md) at their edge and ten times beyond, from the input to the page."""

from __future__ import annotations

import base64
import json
import os
import socket
import struct
import time
import zlib
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.incident import capture, capture_io, journal, journal_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import captures_io, page, report
from limit_trials import MIB, Row, edge_and_beyond, trying
from netns import Host, bridge, plug

from lvs_agent.control import events

pytestmark = pytest.mark.netns(limit=300)

BEGIN, LENGTH = 1_765_000_000, 100_000
MACS = bytes.fromhex("ffffffffffff020000000001")


def line(second, **fields):
    """A line of journalctl."""
    stamps = {"__REALTIME_TIMESTAMP": (BEGIN + second) * 10**6, "__MONOTONIC_TIMESTAMP": second * 10**6}
    return json.dumps({**stamps, "_BOOT_ID": "b", "SYSLOG_IDENTIFIER": "lvs-agent", **fields})


def entry(second, event, *arguments):
    return journal.entry(line(second, MESSAGE=event.line % arguments, **event.journal_fields(arguments)))


def build_report(files=(), **parts):
    """The report and the page of a director whose log has these parts."""
    log = {name: [] for name in ("entries", "kernel", "before", "starts", "left_out", "changes", "routers")}
    log.update(parts, now={"at": BEGIN + LENGTH, "mono": LENGTH, "boot": "b"})
    packed = base64.b64encode(zlib.compress(json.dumps(log).encode())).decode()
    answer = {"log": packed, "clock": {"offset": 0.0, "uncertainty": 0.0}}
    incident = report.report({"d1": answer}, {}, BEGIN, BEGIN + LENGTH, files)
    return incident, page.page(incident)


def pcap(frames):
    data = capture.header() + b"".join(capture.record(BEGIN + n / 10, frame) for n, frame in enumerate(frames))
    return report.CaptureFile("d1", "d1.pcap", data)


def servers(count):
    down = (entry(1 + n, events.SERVER_DOWN, f"192.0.2.11:{1 + n}", "TCP 192.0.2.80:80") for n in range(count))
    return {"entries": list(down)}


def masters(count):
    moves = (entry(1 + n, events.VRRP_STATE, f"VI_{n}", "BACKUP", "MASTER", "") for n in range(count))
    return {"entries": list(moves)}


def adverts(count):
    """Each has another priority than the one before, and so a row of its own."""
    head = MACS + struct.pack("!HBBHHHBBH8B", 0x800, 0x45, 0, 40, 7, 0, 255, 112, 0, 192, 0, 2, 1, 224, 0, 0, 18)
    frames = (head + bytes((0x21, 51, 100 + n % 2, 1, 0, 1, 0, 0, 192, 0, 2, 80)) + bytes(8) for n in range(count))
    return {"files": [pcap(frames)]}


def captures(count):
    return {"files": [report.CaptureFile("d1", f"{n}.pcap", b"", problem="Permission denied") for n in range(count)]}


@edge_and_beyond
@pytest.mark.parametrize(("count", "size"), [(100_000, 200), (256 * MIB // 16384, 16384)], ids=["lines", "bytes"])
def test_log_lines(tmp_path, monkeypatch, count, size, times):
    """A mock journalctl prints them; those beyond the limit are a minute later."""
    early, late = (line(second, MESSAGE="x").ljust(size - 1) for second in (0, 60))
    program = tmp_path / "journalctl"
    program.write_text(f"#!/bin/sh\nyes '{early}' | head -n {count}\nyes '{late}' | head -n {count * (times - 1)}\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    bounds = journal_io.Bounds(journal_io.LINES, journal_io.MEBIBYTES * MIB)
    with trying(Row("incident", "log lines read on a director"), times):
        entry_count = len(journal_io.read([], journal.ENGINES, bounds))
    assert entry_count == count
    since = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(BEGIN + 60))
    assert (f"not read: lines after {since}" in build_report(left_out=bounds.left_out)[1]) is (times > 1)


@edge_and_beyond
def test_events(times):
    """The most important one is the last."""
    last = entry(LENGTH - 1, events.VRRP_STATE, "VI_1", "BACKUP", "MASTER", "down timer expired")
    entries = [*servers(2000 * times - 1)["entries"], last]
    with trying(Row("incident", "events on the page"), times):
        incident, text = build_report(entries=entries)
    assert text.count('<span class="said">') == 2000
    assert incident["events"][-1]["kind"] == "vrrp-state"
    assert (f"and {2000 * (times - 1)} less important ones" in text) is (times > 1)


@edge_and_beyond
@pytest.mark.parametrize("table", [servers, masters, adverts, captures])
def test_other_tables(table, times):
    parts = table(1000 * times)
    with trying(Row("incident", "rows of each other table"), times):
        incident, text = build_report(**parts)
    assert len(incident[table.__name__]) == 1000
    more = 1000 * (times - 1) + incident["left_out"]["odd"]
    assert (f"and {more} rows of the other tables" in text) is (times > 1), incident["left_out"]


@pytest.fixture(scope="module")
def segment():
    """A host, and the packet socket of its neighbor."""
    bridge("br0")
    hosts = Host("a"), Host("b")
    for number, host in enumerate(hosts, 1):
        plug(host, "eth0", "br0", f"10.0.0.{number}/24")
    with hosts[1]:
        sock = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        sock.bind(("eth0", 0))
    with sock:
        yield hosts[0], sock
    for host in hosts:
        host.close()


@edge_and_beyond
@pytest.mark.parametrize("program", [capture_io.PROBE, capture_io.TCPDUMP])
def test_a_capture(segment, program, times):
    """Frames come until it ends, as the kernel may drop some; beyond the edge in bursts ten times as long."""
    host, sock = segment
    frame = MACS + b"\x08\x06" + bytes(1400)

    def take():
        with host:
            return capture_io.capture_frames("eth0", [], 120, capture_io.MEBIBYTES * MIB, program)

    with trying(Row("incident", "a capture by `lvs.cluster.segment`"), times), ThreadPoolExecutor() as pool:
        taking, sent = pool.submit(take), 0
        while not taking.done() or sent < 8 * MIB * times:
            sent += sum(sock.send(frame) for _one in range(50 * times))
            time.sleep(0.002)
    assert taking.result().cut
    assert 0 <= 8 * MIB - len(taking.result().data) < len(capture.record(0, frame))


@edge_and_beyond
def test_captures_on_a_director(tmp_path, times):
    paths, left_out = [tmp_path / f"{age}.pcap" for age in range(4 * times)], []
    for age, path in enumerate(paths):
        path.touch()
        os.truncate(path, 4 * MIB)
        os.utime(path, (BEGIN, BEGIN + LENGTH - age))
    with trying(Row("incident", "captures read on a director"), times):
        stored_files = capture_io.read_stored([f"{tmp_path}/*.pcap"], BEGIN, left_out)
    sizes = {one["path"]: len(base64.b64decode(one["data"])) for one in stored_files}
    assert sizes == {str(path): 4 * MIB for path in paths[:4]}
    text = build_report(left_out=left_out)[1]
    assert [path for path in paths if f"{path}: more than 16 MiB" in text] == paths[4:]


@edge_and_beyond
def test_a_large_capture_on_the_controller(tmp_path, times):
    path = tmp_path / "d1.pcap"
    path.write_bytes(pcap([MACS + b"\x88\xb5" + bytes(2018)] * (64 * MIB // 2048)).data)
    os.truncate(path, 64 * MIB * times)
    with trying(Row("incident", "captures read on the controller"), times):
        incident, text = build_report(captures_io.list_captures(tmp_path, 0))
    path.unlink()
    assert ("messages" in incident["captures"][0]) is (times == 1)
    assert ("could not be read: it is larger than 64 MiB" in text) is (times > 1)


@edge_and_beyond
def test_different_frames_on_the_controller(times):
    """They have an experimental EtherType, which scapy reads fastest."""
    file = pcap(MACS + struct.pack("!HI", 0x88B5, number) for number in range(30_000 * times))
    with trying(Row("incident", "captures read on the controller"), times):
        incident, text = build_report([file])
    assert incident["captures"][0]["end"] == pytest.approx(BEGIN + 30_000 / 10, abs=0.15)
    assert ("and more that were not read" in text) is (times > 1)
