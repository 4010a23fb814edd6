# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Captures of the same segment by tcpdump and by the probe: both are told as the same timeline, and both are limited."""

from __future__ import annotations

import re
import socket
import subprocess
import threading

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.files_io import read_file
from ansible_collections.lvs.cluster.plugins.module_utils.incident import capture, capture_io, changes_io
from ansible_collections.lvs.cluster.plugins.module_utils.segment import socket_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import capture_events, holders, packets
from netns import Host, bridge, plug, wait
from speaker import Speaker

from lvs_agent.ipvs import sync

pytestmark = pytest.mark.netns(limit=200)

MOST = 300_000
"""The size of the captures. They end when they are full, which they are when enough is sent."""
INSTANCE = """vrrp_instance {name} {{
    version {version}
    interface eth0
    virtual_router_id {vrid}
    priority 200
    advert_int 1
    {guard}
    virtual_ipaddress {{
        {address}
    }}
}}
"""
KINDS = {
    "10.0.0.101": (2, "authentication {\n auth_type PASS\n auth_pass 1111\n }", "every 1 s, password"),
    "10.0.0.102": (2, "authentication {\n auth_type AH\n auth_pass 1111\n }", "every 1 s, AH"),
    "10.0.0.103": (3, "", "every 1 s"),
    "10.0.0.104": (3, f"auth_hmac {{\n key 7 {'k' * 40}\n active_key 7\n }}", "every 1 s, signed with key 7"),
    "fe80::105/64": (3, "track_bfd {\n B weight 10\n }", "every 1 s"),
}
"""How the adverts for each address are sent, and how they are told."""
BFD = "bfd_instance B {\n neighbor_ip 10.0.0.2\n source_ip 10.0.0.1\n min_tx 200\n min_rx 200\n}\n"
ADDRESSES = [address.partition("/")[0] for address in KINDS]


@pytest.fixture(scope="module")
def seen():
    """The captures of both programs on host b, by the program's name, while a director on host a lives and ends."""
    bridge("br0")
    director, other = Speaker("a", "lvs-agent"), Host("b")
    for number, host in enumerate((director, other), 1):
        plug(host, "eth0", "br0", f"10.0.0.{number}/24", f"fe80::{number}/64 nodad")
    instances = (
        INSTANCE.format(name=f"V{number}", vrid=number, version=version, guard=guard, address=address)
        for number, (address, (version, guard, _text)) in enumerate(KINDS.items(), 1)
    )
    director.conf.write_text(BFD + "".join(instances))
    taken = {}

    def take(program: str) -> None:
        with other:
            taken[program] = capture_io.capture_frames("eth0", ADDRESSES, 150, MOST, program)

    threads = [threading.Thread(target=take, args=(program,)) for program in ("tcpdump", "probe")]
    for thread in threads:
        thread.start()
    assert wait(lambda: len(other.read("/proc/net/packet").splitlines()) == 4, 20) is not None  # with a headline
    director.up()
    assert wait(lambda: all(director.has(address) for address in ADDRESSES), 20) is not None, director.log()
    record = sync.Record(6, "198.51.100.1", 4000, "10.0.0.101", 80, "10.0.0.11", 80)
    with director, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as master:
        master.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton("10.0.0.1"))
        for message in sync.datagrams(54, [record, record], 1472):
            master.sendto(message, ("224.0.0.81", 8848))
    director.down()
    assert all(thread.is_alive() for thread in threads), "the captures ended before the director"
    with director:
        segment = socket_io.Segment("eth0")
        while any(thread.is_alive() for thread in threads):
            segment.ask("10.0.0.150")  # nobody has it, and nothing is told of it
        segment.close()
    routers = holders.Routers({"a": changes_io.routers(read_file(str(director.conf), ask_machine=False).document)})
    yield taken, routers
    director.close()
    other.close()
    subprocess.run(["ip", "link", "del", "br0"], check=True)


def timeline(taken, routers):
    """[(time, text without times)]."""
    names = capture_events.Names({"a": ["10.0.0.1", "fe80::1"]}, routers)
    decoding = capture_events.capture("b", packets.read(taken.data, 0, 4e9), names)
    return [(one.at, re.sub(r"\d\d:\d\d:\d\d\.\d", "T", one.text)) for one in decoding.events]


def test_both_programs_give_the_same_timeline(seen) -> None:
    taken, routers = seen
    assert {name: one.by for name, one in taken.items()} == {"tcpdump": "tcpdump", "probe": "probe"}
    tcpdump, probe = (timeline(taken[name], routers) for name in ("tcpdump", "probe"))
    assert [text for _at, text in tcpdump] == [text for _at, text in probe]
    assert [at for at, _text in tcpdump] == pytest.approx([at for at, _text in probe], abs=0.05)


def test_each_kind_of_message_is_told(seen) -> None:
    taken, routers = seen
    texts = [text for _at, text in timeline(taken["probe"], routers)]
    for number, (address, (version, _guard, how)) in enumerate(KINDS.items(), 1):
        router = address.partition("/")[0]
        assert f"adverts of a for {router}: VRRP version {version}, VRID {number}, priority 200, {how}" in texts
        assert f"a gives {router} up: an advert with priority 0" in texts
        assert any(text.startswith(f"{router} is at a (") for text in texts)
    assert "BFD from a to 10.0.0.2 is Down" in texts, texts
    assert "a sends its connections with sync id 54: 2 in 1 messages until T" in texts


def test_a_capture_ends_when_it_is_full(seen) -> None:
    for taken in seen[0].values():
        assert taken.cut
        assert 0.9 * MOST < len(taken.data) <= MOST
        assert taken.frames == sum(1 for _one in capture.records(taken.data))


def test_the_filter_is_what_tcpdump_makes_of_the_expression(seen) -> None:
    words = ["tcpdump", "-i", "lo", "-y", "EN10MB", "-s", str(capture.SNAP_LENGTH), "-dd", capture.FILTER]
    done = subprocess.run(words, capture_output=True, text=True, check=True)
    steps = [
        tuple(int(number, 0) for number in re.findall(r"0x[0-9a-f]+|\d+", line)) for line in done.stdout.splitlines()
    ]
    assert tuple(steps) == capture.PROGRAM
