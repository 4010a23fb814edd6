# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two masters are reported without a peer link or a keyword, and a proxy is no second master."""

from __future__ import annotations

import contextlib
import functools
import json
import socket
import subprocess
import threading

import pytest
from netns import becomes, plug, seen_during
from vrrp_pair import instance
from vrrp_segment import VIP, segment

from lvs_agent.vrrp_process import split_brain

pytestmark = pytest.mark.netns(limit=600)

VIP6 = "fd00::100"
TIME_TO_REPORT = split_brain.PROBE_INTERVAL + split_brain.MIN_ROUNDS + 3
KINDS = {
    "IPV4": ("", VIP),
    "IPV6": ("", f"{VIP6}/64"),
    "VMAC4": ("use_vmac", "10.0.0.101"),
    "VMAC6": ("use_vmac", "fd00::101/64"),
    "NO_REFRESH": ("garp_master_refresh 0", "10.0.0.102"),
}


@pytest.fixture
def lan():
    with segment() as hosts:
        yield hosts


def write_all_kinds(priority: int, first_vrid: int = 51) -> str:
    return "".join(
        instance(priority, f"{lines}\ngarp_master_delay 1000", name, vrid, address)
        for vrid, (name, (lines, address)) in enumerate(KINDS.items(), first_vrid)
    )


def set_port(director, *words: str) -> None:
    subprocess.run(["bridge", "link", "set", "dev", f"{director.name}-eth0", *words], check=True)


def list_split(director, words: str = "") -> frozenset[str]:
    rows = director.ask()["problems"]
    rows = [row for row in rows if row["code"] == "two-masters" and words in row["text"]]
    return frozenset(subject for row in rows for subject in row["subjects"])


def run_command(director, *words: str) -> str:
    with director:
        return subprocess.run(director.agent(*words), capture_output=True, text=True, check=False).stdout


def check_segment(director) -> list[dict]:
    return json.loads(run_command(director, "segment", "--format", "json", str(director.conf)))


@pytest.mark.parametrize("engine", ["lvs-agent", "keepalived"])
def test_the_switch_passes_no_multicast(lan, engine):
    for director in (lan.d1, lan.d2):
        set_port(director, "mcast_flood", "off")
    lan.d1.serve(write_all_kinds(150))
    becomes(lan.holders, ["d1"])
    lan.resolve()
    lan.d2.engine = engine
    lan.d2.conf.write_text(write_all_kinds(100))
    lan.d2.up()
    becomes(lan.neighbour, lan.d2.mac())
    becomes(lambda: list_split(lan.d1, "multicast"), set(KINDS), TIME_TO_REPORT)
    assert seen_during(2, lan.neighbour) == {lan.d2.mac()}
    assert "error[two-masters]" in run_command(lan.d1, "doctor")
    rows = [row for row in check_segment(lan.d1) if "split brain" in row["what"] and "multicast" in row["mend"]]
    assert len({row["address"] for row in rows}) == len(KINDS)
    for director in (lan.d1, lan.d2):
        set_port(director, "mcast_flood", "on")
    becomes(lan.d1.problems, "")


def test_the_peer_link_carries_the_adverts_of_all_kinds_that_clients_can_resolve(lan):
    set_port(lan.d2, "mcast_flood", "off")
    for director, other, priority in ((lan.d1, "10.0.0.2", 150), (lan.d2, "10.0.0.1", 100)):
        link = f"global_defs {{\n@lvs_agent peer {other}\n@lvs_agent peer_key {'k' * 40}\n}}\n"
        director.serve(link + write_all_kinds(priority))
    for director, state in ((lan.d1, "MASTER"), (lan.d2, "BACKUP")):
        becomes(functools.partial(list_relayed, director), dict.fromkeys(KINDS, state), TIME_TO_REPORT)
    set_port(lan.d1, "mcast_flood", "off")  # ARP still reaches the master, but neighbour discovery does not
    becomes(lambda: list_split(lan.d2), {"IPV6", "VMAC6"}, TIME_TO_REPORT)
    becomes(lambda: list_relayed(lan.d2), dict.fromkeys(("IPV4", "VMAC4", "NO_REFRESH"), "BACKUP"))
    lan.d1.kill()
    becomes(lambda: {each["state"] for each in lan.d2.ask()["vrrp"]["instances"].values()}, {"MASTER"})


def list_relayed(director) -> dict[str, str]:
    status = director.ask()
    names = [name for row in status["problems"] if row["code"] == "adverts-relayed" for name in row["subjects"]]
    return {name: status["vrrp"]["instances"][name]["state"] for name in names}


def test_adverts_are_lost_one_way(lan):
    set_port(lan.d2, "mcast_flood", "off")
    lan.d1.serve(write_all_kinds(150))
    lan.d2.serve(write_all_kinds(100))
    becomes(lambda: list_split(lan.d1, "lost one way"), set(KINDS), TIME_TO_REPORT)
    becomes(lambda: list_split(lan.d2, "no advert arrives from it"), set(KINDS), TIME_TO_REPORT)


def test_the_vrids_differ(lan):
    lan.d1.serve(write_all_kinds(150))
    lan.d2.serve(write_all_kinds(100, first_vrid=61))
    becomes(lambda: list_split(lan.d1, "the same virtual_router_id"), set(KINDS), TIME_TO_REPORT)
    assert [row["code"] for row in check_segment(lan.d1)] == ["split-brain"] * len(KINDS)


def test_unicast_adverts_go_astray(lan):
    for director in (lan.d1, lan.d2):
        director.serve(instance(100, "unicast_peer {\n10.0.0.9\n}"))
    becomes(lambda: list_split(lan.d1, "compare unicast_peer"), {"VI_1"}, TIME_TO_REPORT)


def test_differing_passwords_are_reported_once(lan):
    for director in (lan.d1, lan.d2):
        lines = f"authentication {{\nauth_type PASS\nauth_pass {director.name}\n}}"
        director.serve(instance(100, lines).replace("advert_int 0.2", "advert_int 1").replace("version 3", "version 2"))
    becomes(lambda: "so both are MASTER" in lan.d1.problems(), True, TIME_TO_REPORT)
    assert seen_during(TIME_TO_REPORT, lambda: list_split(lan.d1)) == {frozenset()}


@contextlib.contextmanager
def reply_to_all_arp(host):
    """Linux's own proxy ARP ignores probes; that of some routers and clouds does not."""
    with host:
        sock = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        sock.bind(("eth0", 0x0806))
    sock.settimeout(0.1)
    mac, done = sock.getsockname()[4], threading.Event()

    def reply():
        while not done.is_set():
            with contextlib.suppress(socket.timeout):
                frame = sock.recv(99)
                if frame[21] == 1 and frame[28:32] != frame[38:42]:
                    sock.send(frame[22:28] + mac + frame[12:21] + b"\2" + mac + frame[38:42] + frame[22:32])

    thread = threading.Thread(target=reply)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
        sock.close()


def test_a_proxy_is_no_rival_and_hides_none(lan):
    lan.client.sysctl(**{"net/ipv6/conf/all/forwarding": 1, "net/ipv6/conf/eth0/proxy_ndp": 1})
    lan.client.batch(f"neigh add proxy {VIP6} dev eth0")
    with reply_to_all_arp(lan.client):
        lan.d1.serve(write_all_kinds(150))
        assert seen_during(TIME_TO_REPORT, lambda: list_split(lan.d1)) == {frozenset()}
        assert check_segment(lan.d1) == []
        lan.d2.batch(f"addr add {VIP}/32 dev eth0")
        becomes(lambda: list_split(lan.d1), {"IPV4"}, TIME_TO_REPORT)


@pytest.mark.parametrize("path", ["second card", "hairpin"])
def test_a_master_is_not_its_own_rival(lan, path):
    if path == "hairpin":
        set_port(lan.d1, "hairpin", "on")
    else:
        plug(lan.d1, "eth2", "br0", "10.0.0.21/24")
        lan.d1.sysctl(**{"net/ipv4/conf/all/arp_ignore": 0, "net/ipv4/conf/eth2/arp_ignore": 0})
    lan.d1.serve(write_all_kinds(150))
    becomes(lan.holders, ["d1"])
    assert seen_during(TIME_TO_REPORT, lambda: list_split(lan.d1)) == {frozenset()}
