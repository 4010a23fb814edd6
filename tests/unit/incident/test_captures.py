# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is told of captured frames, made by others: keepalived, Linux, and the agent's encoders."""

from __future__ import annotations

import re
import struct
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.incident import capture
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import packets, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident.times import clock

from lvs_agent.bfd.packet import Control, State
from lvs_agent.control import events
from lvs_agent.ipvs import sync

from .journals import BEGIN, VIP, Host

VECTORS = Path(__file__).parents[2] / "vectors"
GROUP = "224.0.0.81"


def recorded(name):
    """The frames of a file by their description."""
    lines = [line for line in (VECTORS / name).read_text().splitlines() if line and not line.startswith("#")]
    matches = (re.fullmatch(r"(.+?):?\s+([0-9a-f]+)", line) for line in lines)
    return {one[1]: bytes.fromhex(one[2]) for one in matches if one}


KEEPALIVED = recorded("vrrp/keepalived-2.2.7.frames")
LINUX = recorded("drill/segment.frames")


def datagram(port, payload, source="192.0.2.1", destination="192.0.2.2"):
    """An Ethernet frame with UDP."""
    packed = [bytes(int(part) for part in one.split(".")) for one in (source, destination)]
    udp = struct.pack("!HHHH", 50000, port, 8 + len(payload), 0) + payload
    head = struct.pack("!BBHHHBBH", 0x45, 0, 20 + len(udp), 7, 0, 255, 17, 0) + packed[0] + packed[1]
    return bytes.fromhex("01005e000051020000000001") + b"\x08\x00" + head + udp


def advert(source=1, priority=101, vrid=51):
    """An advert of VRRP version 2 for VIP."""
    message = struct.pack("!BBBBBBH", 0x21, vrid, priority, 1, 0, 1, 0) + bytes((192, 0, 2, 80)) + bytes(8)
    addresses = bytes((192, 0, 2, source, 224, 0, 0, 18))
    head = struct.pack("!BBHHHBBH", 0x45, 0, 20 + len(message), 7, 0, 255, 112, 0) + addresses
    return bytes.fromhex(f"01005e0000120200000000{source:02x}0800") + head + message


def pcap(*frames):
    """A file with (seconds after BEGIN, frame)."""
    return capture.header() + b"".join(capture.record(BEGIN + at, frame) for at, frame in frames)


def read(*frames):
    return packets.read(pcap(*frames), 0, 4e9).packets


@pytest.mark.parametrize(
    ("frame", "version", "priority", "interval", "authentication"),
    [
        (KEEPALIVED["advert vrid 51 version 2 priority 101"], 2, 101, 1, ""),
        (KEEPALIVED["advert vrid 52 version 2 priority 101"], 2, 101, 1, "password"),
        (KEEPALIVED["advert-ah sequence 1 priority 101"], 2, 101, 1, "AH"),
        (KEEPALIVED["advert vrid 54 version 3 priority 200"], 3, 200, 0.5, ""),
    ],
)
def test_adverts_of_keepalived(frame, version, priority, interval, authentication):
    (one,) = read((0, frame))
    assert (one.version, one.priority, one.interval, one.authentication) == (
        version,
        priority,
        interval,
        authentication,
    )
    assert one.source == "192.168.140.7"


def test_who_has_an_address():
    messages = read(*((0, LINUX[name]) for name in ("arp reply", "arp request", "gratuitous arp", "solicitation")))
    assert [(one.address, one.mac[-2:], one.announced) for one in messages] == [
        ("10.1.0.1", "01", False),
        ("10.1.0.1", "01", False),
        ("10.1.0.100", "01", True),
        ("fd00::a", "0a", False),
    ]


def test_connections_and_bfd():
    record = sync.Record(6, "198.51.100.1", 4000, VIP, 80, "192.0.2.11", 80)
    (message,) = sync.datagrams(54, [record, record], 1472)
    session = Control(State.DOWN, 1, 0, 300_000, 300_000, 3, diagnostic=1).encode()
    connections, bfd = read((0, datagram(8848, message, destination=GROUP)), (1, datagram(3784, session)))
    assert (connections.syncid, connections.connections) == (54, 2)
    assert (bfd.source, bfd.destination, bfd.state, bfd.reason) == (
        "192.0.2.1",
        "192.0.2.2",
        "Down",
        "it heard nothing in time",
    )


@pytest.mark.parametrize("data", [b"", b"no capture at all" * 9, pcap((0, advert()))[:50]])
def test_what_is_no_capture(data):
    with pytest.raises(packets.CaptureError, match="it is not a capture file"):
        packets.read(data, 0, 4e9)


def test_a_file_that_was_cut_off():
    data = pcap((0, advert()), (1, advert()))
    kept, count, cut = capture.trim(data, len(data) - 1)
    assert (len(kept), count, cut) == (24 + 16 + len(advert()), 1, True)
    assert capture.trim(data[:-1], len(data)) == (kept, 1, False)


def test_times_of_another_clock():
    data = pcap((0.25, advert()))
    assert capture.shift_times(capture.shift_times(data, -40.5), 40.5) == data
    assert packets.read(capture.shift_times(data, 40), 0, 4e9, ahead=40).packets[0].at == pytest.approx(BEGIN + 0.25)


def lost(**captured):
    """The causes that are told when d2 hears nothing of d1 from 96.4 s on, with these captures."""
    d1, d2 = Host(priority=150), Host()
    d1.log(10.0, events.VRRP_STATE, "VI_1", "BACKUP", "MASTER", "down timer expired")
    d2.log(10.0, events.VRRP_STATE, "VI_1", "MASTER", "BACKUP", "advert with higher priority")
    d2.log(100.0, events.VRRP_STATE, "VI_1", "BACKUP", "MASTER", "down timer expired")
    d1.addresses, d2.addresses = ["192.0.2.1", VIP], ["192.0.2.2"]
    files = [report.CaptureFile(host, f"{host}.pcap", data) for host, data in captured.items()]
    answers = {"d1": d1.answer(), "d2": d2.answer()}
    return report.report(answers, {}, BEGIN, BEGIN + 600, files)


def test_a_capture_proves_where_adverts_were_lost():
    sent = pcap(*((at, advert()) for at in range(90, 110)))
    none = pcap((90, LINUX["arp reply"]), *((at, advert()) for at in range(90, 96)), (110, LINUX["arp reply"]))
    for captured, proved in (
        ({}, "d2 took over"),
        ({"d2": sent}, "d2 took over. The capture on d2 has them: its own firewall or engine refused them"),
        ({"d2": none}, "d2 took over. The capture on d2 has none of them"),
        ({"d1": sent}, "d2 took over. d1 sent them, as its capture shows"),
        ({"d1": sent, "d2": none}, "d2 took over. d1 sent them, as its capture shows: the network lost them"),
        ({"d1": none, "d2": none}, "d2 took over. d1 sent none, as its capture shows"),
    ):
        causes = [row["cause"] for row in lost(**captured)["events"] if row["what"].startswith("d2 became master")]
        assert causes[0].endswith(proved), captured


@pytest.mark.parametrize("seconds", [range(98, 110), range(90, 99)], ids=["begins late", "ends early"])
def test_a_capture_of_part_of_the_silence_proves_only_what_it_has(seconds):
    def find_cause(frame):
        events = lost(d2=pcap(*((at, frame) for at in seconds)))["events"]
        return next(row["cause"] for row in events if row["what"].startswith("d2 became master"))

    assert find_cause(advert()).endswith("The capture on d2 has them: its own firewall or engine refused them")
    assert find_cause(LINUX["arp reply"]).endswith("d2 took over")


def test_the_changes_are_told_and_not_each_message():
    frames = [(at, advert()) for at in range(90, 100)] + [(100, advert(priority=0))]
    frames += [(at, advert(source=2, priority=100)) for at in range(101, 105)] + [(120, LINUX["arp reply"])]
    incident = lost(d2=pcap(*frames))
    assert [row["what"] for row in incident["events"] if row["kind"] == "captured"] == [
        f"adverts of d1 for {VIP}: VRRP version 2, VRID 51, priority 101, every 1 s",
        f"d1 gives {VIP} up: an advert with priority 0",
        f"adverts of d2 for {VIP}: VRRP version 2, VRID 51, priority 100, every 1 s",
        f"no more adverts of d2 for {VIP}: the last one was sent at {clock(BEGIN + 104)}",
    ]
    assert [(one["sender"], one["priority"], one["adverts"]) for one in incident["adverts"]] == [
        ("d1", 101, 10),
        ("d1", 0, 1),
        ("d2", 100, 4),
    ]


def test_a_file_that_cannot_be_read_is_named():
    (row,) = lost(d2=b"?")["captures"]
    assert row["problem"].startswith("it is not a capture file")
