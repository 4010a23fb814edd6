# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the file says of the host: static things, delays, paces, the packet filter; and the pure parts that obey it."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from scenarios.directors.processes import LoneLoop

from lvs_agent.bfd.session import Config
from lvs_agent.link import debounce
from lvs_agent.link.debounce import DebouncedState, Delay
from lvs_agent.link.no_accept import NoAcceptFilter
from lvs_agent.link.state import Address, Hop, Interface, Route, Rule
from lvs_agent.plan import process as plan_process
from lvs_agent.plan.bfd import BfdPeer
from lvs_agent.vrrp.pacing import Pace, Pacer
from lvs_agent.vrrp.process import Pattern, ProcessState, Quorum, after_count
from lvs_agent.vrrp.track import Tracked

from .test_plan_vrrp import findings_of, one, planned
from .vectors import ip

STATIC = """
track_group G {
    group {
        VI_1
    }
}
static_ipaddress {
    10.1.0.1/24 dev eth1 track_group G
    10.2.0.1/24
}
static_routes {
    192.0.2.0/24 via 10.1.0.254 dev eth1
}
static_rules {
    from 10.1.0.0/24 table 100 preference 5
}
"""


def test_static_things_stand() -> None:
    plan = planned(before=STATIC)
    first = Address(ip("10.1.0.1"), 24, "eth1")
    assert plan.static_objects == (
        first,
        Address(ip("10.2.0.1"), 24, "eth0"),
        Route(ip("192.0.2.0"), 24, (Hop(ip("10.1.0.254"), "eth1"),)),
        Rule(4, 5, 100, source=(ip("10.1.0.0"), 24)),
    )
    assert plan.restored_addresses == {first, Address(ip("10.2.0.1"), 24, "eth0")}
    assert plan.instances["VI_1"].tracked == (Tracked("interface", "eth1", 0),)


def test_delays_and_settings() -> None:
    plan = planned("promote_secondaries", before="interface_up_down_delays {\n eth0 0.5\n eth1 1 2\n}")
    assert plan.delays == {"eth0": Delay(0.5, 0.5), "eth1": Delay(1.0, 2.0)}
    assert plan.settings == {"ipv4/conf/eth0/promote_secondaries": 1}


def test_a_short_change_does_not_count() -> None:
    delays = {"eth0": Delay(down=1.0, up=2.0)}
    steadies: dict[str, DebouncedState] = {}
    seen = []
    for now, up in [
        (0, True),
        (1, False),
        (1.5, True),
        (2, False),
        (2.9, False),
        (3, False),
        (4, True),
        (5.9, True),
        (6, True),
    ]:
        links = {1: Interface(1, "eth0", 0x1043 if up else 0x1002, b"", 0)}
        steadies = debounce.debounce(steadies, links, delays, now)
        view = debounce.view(links, steadies)
        seen.append((now, view[1].up, debounce.wake_at(steadies, delays)))
    assert seen == [
        (0, True, None),
        (1, True, 2.0),
        (1.5, True, None),
        (2, True, 3.0),
        (2.9, True, 3.0),
        (3, False, None),
        (4, False, 6.0),
        (5.9, False, 6.0),
        (6, True, None),
    ]
    assert debounce.debounce(steadies, {}, delays, 7) == {}, "one that is gone is gone"


GROUPS = "garp_group {\n garp_interval 0.1\n gna_interval 0.2\n interfaces {\n eth0\n eth1\n }\n}"


@pytest.mark.parametrize(
    ("before", "paces"),
    [
        ("", {}),
        ("global_defs {\n vrrp_garp_interval 0.5\n}", {"eth0": Pace("eth0", 0.5, 0.0), "eth1": Pace("eth1", 0.5, 0.0)}),
        (GROUPS, {"eth0": Pace("garp_group 0", 0.1, 0.2), "eth1": Pace("garp_group 0", 0.1, 0.2)}),
    ],
)
def test_paces(before: str, paces: dict) -> None:
    assert planned(addresses="10.0.0.1\n10.0.0.2 dev eth1", before=before).paces == paces


class Sent:
    def __init__(self, clock: LoneLoop) -> None:
        self.clock, self.frames = clock, []

    def send(self, interface, _index, frames) -> int | None:
        frames = getattr(frames, "frames", frames)
        self.frames += [(round(self.clock.now(), 3), interface, bytes(frame)[:1]) for frame in frames]
        return None


class Bundle:
    def __init__(self, *frames: bytes) -> None:
        self.frames = frames

    def __len__(self) -> int:
        return len(self.frames)


def test_announcements_keep_their_pace_and_what_is_no_longer_true_is_not_sent() -> None:
    arp = [name + bytes(11) + b"\x08\x06" for name in (b"a", b"b", b"c")]
    clock = LoneLoop()
    sent = Sent(clock)
    counted: list[int] = []
    pacer = Pacer(clock, sent)

    def done(count: int, refused: int | None) -> None:
        assert refused is None
        counted.append(count)

    pacer.send("VI", "eth9", 9, Bundle(*arp), done)  # type: ignore[arg-type]
    pacer.configure({"eth0": Pace("lane", 0.1, 0.2), "eth1": Pace("lane", 0.1, 0.2)})
    pacer.send("VI", "eth0", 1, Bundle(*arp[:2]), done)  # type: ignore[arg-type]
    pacer.send("VJ", "eth1", 2, Bundle(*arp), done)  # type: ignore[arg-type]
    pacer.forget("VJ", frozenset(arp[1:2]))
    clock.advance(10)
    assert sent.frames == [
        (0.0, "eth9", b"a"),
        (0.0, "eth9", b"b"),
        (0.0, "eth9", b"c"),
        (0.0, "eth0", b"a"),
        (0.1, "eth0", b"b"),
        (0.2, "eth1", b"a"),
        (0.3, "eth1", b"c"),
    ]
    assert counted == [3, 1, 1, 1, 1]


@pytest.mark.parametrize(
    ("lines", "accepts"),
    [
        ("", True),
        ("no_accept", False),
        ("no_accept\npriority 255", False),
        ("strict_mode on\nversion 3", False),
        ("strict_mode on\nversion 3\naccept", True),
        ("strict_mode on\npriority 255", True),
    ],
)
def test_who_accepts(lines: str, accepts: bool) -> None:
    plan = planned(lines)
    assert plan.instances["VI_1"].accepts is accepts
    assert plan.no_accept.addresses == (frozenset() if accepts else {ip("192.0.2.100")})
    assert plan.instances["VI_1"].tracked == (() if accepts else (Tracked("packet filter", "no_accept", 0),))


def test_the_rules_of_the_packet_filter() -> None:
    assert NoAcceptFilter().plan_table() is None
    table = NoAcceptFilter(
        frozenset({ip("10.0.0.2"), ip("10.0.0.1"), ip("fe80::1")}), "mine", 5, counters=True
    ).plan_table()
    assert "; ".join(table.content) == (
        "add chain inet mine input { type filter hook input priority 5; policy accept; }; "
        "add rule inet mine input icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept; "
        "add rule inet mine input ip daddr { 10.0.0.1, 10.0.0.2 } counter drop; "
        "add rule inet mine input ip6 daddr { fe80::1 } counter drop"
    )


BEFORE = """
track_file F {{
    file /run/f
    {file}
}}
vrrp_track_process P {{
    process haproxy -f x
    {process}
}}
"""


@pytest.mark.parametrize(
    ("file", "process", "lines", "tracked"),
    [
        ("", "", "F", Tracked("file", "F", 1)),
        ("weight 5", "", "F", Tracked("file", "F", 5)),
        ("weight 5 reverse", "", "F", Tracked("file", "F", 5, True)),
        ("weight 5", "", "F weight 0", Tracked("file", "F", 0)),
        ("", "", "P", Tracked("process", "P", 0)),
        ("", "weight 0", "P", Tracked("process", "P", 0)),
        ("", "weight 10", "P weight -20", Tracked("process", "P", -20)),
    ],
)
def test_tracked_files_and_processes(file: str, process: str, lines: str, tracked: Tracked) -> None:
    plan = planned(f"track_{tracked.kind} {{\n {lines}\n}}", before=BEFORE.format(file=file, process=process))
    assert plan.instances["VI_1"].tracked == (tracked,)
    assert (list(plan.tracking.files), list(plan.tracking.processes)) == (
        ([tracked.name], []) if tracked.kind == "file" else ([], [tracked.name])
    )


def test_a_tracked_neighbour() -> None:
    before = "bfd_instance B {\n neighbor_ip 10.0.0.2\n source_ip 10.0.0.1\n min_tx 50\n min_rx 60\n multiplier 3\n max_hops 2\n}"
    plan = planned("track_bfd {\n B weight -20\n}", before=before)
    assert plan.instances["VI_1"].tracked == (Tracked("bfd", "B", -20),)
    config = Config(min_tx=0.05, min_rx=0.06, multiplier=3)
    assert plan.tracking.bfd_sessions == {"B": BfdPeer("10.0.0.2", config, "10.0.0.1", max_hops=2)}
    assert planned(before=before).tracking.bfd_sessions == {}, "nobody tracks it"


@pytest.mark.parametrize(
    ("process", "quorum"),
    [
        ("", Quorum()),
        ("quorum 2\nquorum_max 3", Quorum(2, 3)),
        ("quorum_max 0", Quorum(0, 0)),
        ("delay 1", Quorum(fork_delay=1.0, terminate_delay=1.0)),
        ("delay 1\nfork_delay 2", Quorum(fork_delay=2.0, terminate_delay=1.0)),
    ],
)
def test_the_quorum_of_a_process(process: str, quorum: Quorum) -> None:
    plan = planned("track_process {\n P\n}", before=BEFORE.format(file="", process=process))
    assert plan.tracking.processes["P"].quorum == quorum


@pytest.mark.parametrize(
    ("pattern", "name", "line", "fits"),
    [
        (Pattern(("sshd",)), "sshd", (), True),
        (Pattern(("ssh",)), "sshd", (), False),
        (Pattern(("a-very-long-name-indeed",)), "a-very-long-nam", (), True),
        (Pattern(("a", "b")), "x", ("a", "b"), True),
        (Pattern(("a", "b")), "x", ("a", "b", "c"), False),
        (Pattern(("a", "b"), "partial"), "x", ("a", "b", "c"), True),
        (Pattern(("a", "b", "c"), "partial"), "x", ("a", "b"), False),
        (Pattern(("a", "b", "c"), "initial"), "x", ("a", "b", "cde", "f"), True),
        (Pattern(("a", "b", "c"), "initial"), "x", ("a", "bb", "cde"), False),
        (Pattern(("a", "b", "c"), "initial"), "x", ("a", "b"), False),
        (Pattern(("a",), "exact"), "x", ("a",), True),
        (Pattern(("a",), "exact"), "x", ("a", "b"), False),
        (Pattern(("/bin/a",), "", full=True), "a", ("/bin/a",), True),
        (Pattern(("/bin/a",), "", full=True), "a", ("/bin/a", "b"), True),
        (Pattern(("/bin/a",), "initial"), "a", ("/bin/a", "b"), True),
        (Pattern(("/bin/a",), "", full=True), "a", (), False),
    ],
)
def test_which_process_counts(pattern: Pattern, name: str, line: tuple, fits: bool) -> None:
    assert pattern.matches(name, line) is fits


def test_a_process_counts_after_its_delays() -> None:
    quorum = Quorum(1, 2, fork_delay=1.0, terminate_delay=2.0)
    standing = ProcessState()
    seen = []
    for now, count in [(0, 1), (1, 0), (2, 1), (3, 0), (5, 0), (6, 3), (7, 2), (8, 2), (9, 3), (11, 3)]:
        standing = after_count(standing, quorum, count, now)
        seen.append((now, standing.up, standing.wake_at(quorum)))
    assert seen == [
        (0, True, None),
        (1, True, 3.0),
        (2, True, None),
        (3, True, 5.0),
        (5, False, None),
        (6, False, None),
        (7, False, 8.0),
        (8, True, None),
        (9, True, 11.0),
        (11, False, None),
    ]


@pytest.mark.parametrize(
    ("lines", "attribute", "value"),
    [
        ("nopreempt", "steps_down_if_late", False),
        ("nopreempt\ntimer_expired_backup", "steps_down_if_late", True),
        ("timer_expired_backup", "steps_down_if_late", False),
        ("nopreempt\ntimer_expired_backup 101", "steps_down_if_late", True),
        ("nopreempt\ntimer_expired_backup 100", "steps_down_if_late", True),
        ("garp_extra_if 60", "garp_extra", 60.0),
        ("garp_extra_if 60", "garp_extra_addresses", ()),
        ("garp_extra_if all 60", "garp_extra_addresses", (Address(ip("10.0.0.2"), 32, "eth1"),)),
        ("use_vmac\ngarp_extra_if 60", "garp_extra_addresses", ()),
        ("use_vmac\nvmac_xmit_base\ngarp_extra_if 60", "garp_extra_addresses", (Address(ip("10.0.0.1"), 32, "vrrp.51"),)),
        ("use_vmac\nuse_vmac_addr\ngarp_extra_if 60", "garp_extra_addresses", (Address(ip("10.0.0.2"), 32, "vrrp1.51"),)),
        ("strict_mode on\nversion 3\nstate MASTER", "start_master", False),
    ],
)  # fmt: skip
def test_settings_that_have_to_be_thought_about(lines: str, attribute: str, value: object) -> None:
    assert getattr(one(lines, "10.0.0.1\n10.0.0.2 dev eth1").settings, attribute) == value


@pytest.mark.parametrize(
    ("words", "mask"), [("022", 0o22), ("0x12", 0o22), ("18", 0o22), ("IWGRP | IWOTH", 0o22), ("S_IRWXO", 0o7)]
)
def test_umask(words: str, mask: int) -> None:
    document = conf.read(f"global_defs {{\n umask {words}\n}}", "x.conf").document
    assert plan_process.umask(effective.global_defs(document)) == mask


UNICAST = "unicast_src_ip 10.0.0.1\nunicast_peer {{\n 10.0.0.2 {}\n}}\n{}"


@pytest.mark.parametrize(
    ("peer", "lines", "ttls"),
    [
        ("", "", {ip("10.0.0.2"): (0, 255)}),
        ("min_ttl 250", "", {ip("10.0.0.2"): (250, 255)}),
        ("max_ttl 64", "", {ip("10.0.0.2"): (0, 64)}),
        ("min_ttl 60 max_ttl 64", "unicast_ttl 64", {ip("10.0.0.2"): (60, 64)}),
        ("", "unicast_ttl 64", {ip("10.0.0.2"): (0, 255)}),
    ],
)
def test_ttls_of_peers(peer: str, lines: str, ttls: dict) -> None:
    assert one(UNICAST.format(peer, lines)).ttls == ttls


def test_an_instance_without_an_interface_needs_devices_for_its_addresses() -> None:
    words = [text for level, text in findings_of("", "10.0.0.100") if level == "error"]
    assert words == []
    text = UNICAST.format("", "vrf red")
    plan = planned(text, "10.0.0.100 dev eth1")
    assert plan.instances["VI_1"].interface == "eth0", "an interface goes before a VRF"


@pytest.mark.parametrize(
    ("neighbour", "lines", "ttls"),
    [
        ("10.0.0.2", "", (255, 255)),
        ("fd77::1", "", (255, 64)),
        ("fd77::1", "hoplimit 255", (255, 255)),
        ("10.0.0.2", "ttl 10", (10, 10)),
        ("10.0.0.2", "max_hops 2", (255, 253)),
        ("fd77::1", "max_hops 2", (255, 62)),
        ("10.0.0.2", "max_hops -1", (255, 0)),
    ],
)
def test_ttls_of_bfd(neighbour: str, lines: str, ttls: tuple[int, int]) -> None:
    """What is sent, and the least that is heard: keepalived's own IPv6 packets leave with 64."""
    before = f"bfd_instance B {{\n neighbor_ip {neighbour}\n {lines}\n}}"
    (plan,) = planned("track_bfd {\n B\n}", before=before).tracking.bfd_sessions.values()
    assert (plan.sent_ttl, plan.min_ttl) == ttls
