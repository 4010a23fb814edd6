# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel has what the file says, whatever changed it and across reloads; or the status names what it lacks."""

from __future__ import annotations

import os
import signal

import pytest
from netns import becomes, seen_during, wait
from vrrp_pair import instance
from vrrp_segment import VIP, segment

pytestmark = pytest.mark.netns(limit=300)


@pytest.fixture
def lan():
    with segment() as hosts:
        yield hosts


def routed(address: str, route: str = "default via 198.51.100.1 dev eth1") -> str:
    return instance(100, f"virtual_routes {{\n{route}\n}}", addresses=f"{VIP}\n{address} dev eth1")


def gateway(director) -> str:
    """The next hop that the kernel chooses for a far address."""
    words = director.run("ip", "route", "get", "203.0.113.1", check=False).split()
    return words[words.index("via") + 1] if "via" in words else ""


def test_lost_messages_about_interfaces(lan) -> None:
    lan.d1.serve(instance(100))
    becomes(lan.holders, ["d1"])
    child = lan.d1.child()
    for pid in (lan.d1.program.pid, child):
        os.kill(pid, signal.SIGSTOP)
    burst = (f"link set eth1 mtu {1400 + number % 2}" for number in range(2200))
    lan.d1.batch("link set eth0 down", *burst, "link set eth0 up")
    assert wait(lambda: "state UP" in lan.d1.run("ip", "link", "show", "eth0"), 5) is not None
    for pid in (child, lan.d1.program.pid):
        os.kill(pid, signal.SIGCONT)
    assert wait(lambda: "the kernel dropped" in lan.d1.log(), 5) is not None
    assert seen_during(1, lan.d1.state) == {"MASTER"}


def test_a_virtual_route_goes_before_the_hosts_own(lan) -> None:
    lan.d1.batch("route add default via 10.0.0.9")
    lan.d1.serve(routed("198.51.100.4/24"))
    becomes(lambda: gateway(lan.d1), "198.51.100.1")
    lan.d1.batch("route replace default via 10.0.0.8")  # replaces ours, without a message about that
    becomes(lambda: gateway(lan.d1), "198.51.100.1")
    assert "set the missing route to 0.0.0.0/0" in lan.d1.log()
    lan.d1.down()
    assert [line.split()[2] for line in lan.d1.run("ip", "route", "show", "default").splitlines()] == [
        "10.0.0.8",
        "10.0.0.9",
    ]


def test_a_reload_keeps_the_routes_that_needed_the_old_address(lan) -> None:
    static = "static_routes {\n192.0.2.0/24 via 198.51.100.1 dev eth1\n}\n"
    lan.d1.serve(static + routed("198.51.100.4/24"))
    becomes(lambda: lan.d1.run("ip", "route").count("via 198.51.100.1"), 2)
    for address in ("198.51.100.5/24", "198.51.100.5/25"):
        lan.d1.reload(static + routed(address))
        assert lan.d1.run("ip", "route").count("via 198.51.100.1") == 2
    assert not lan.d1.problems()


def test_a_refused_route_is_a_problem_until_it_can_be_set(lan) -> None:
    lan.d1.serve(routed("192.0.2.4/24"))
    assert wait(lambda: "the kernel refuses route to 0.0.0.0/0" in lan.d1.problems(), 5) is not None
    lan.d1.batch("addr add 198.51.100.4/24 dev eth1")
    becomes(lambda: (gateway(lan.d1), lan.d1.problems()), ("198.51.100.1", ""))


def test_a_static_address_without_its_interface_and_an_address_on_a_backup_are_problems(lan) -> None:
    lan.d1.serve("static_ipaddress {\n192.0.2.4/24 dev eth7\n}\n" + instance(100).replace("int 0.2", "int 40"))
    assert "192.0.2.4 on eth7 is not set: there is no interface eth7" in lan.d1.problems()
    lan.d1.batch("link add eth7 type veth", f"addr add {VIP}/32 dev eth0")
    assert wait(lambda: f"{VIP} on eth0 is set although" in lan.d1.problems(), 5) is not None
    lan.d1.batch(f"addr del {VIP}/32 dev eth0")
    becomes(lan.d1.problems, "VI_1 is BACKUP and has heard no master yet")


def test_the_hosts_address_stays_when_a_primary_virtual_one_goes(lan) -> None:
    lan.d1.sysctl(**{f"net/ipv4/conf/{name}/promote_secondaries": 0 for name in ("all", "eth1")})
    lan.d1.serve(instance(100, addresses=f"{VIP}\n198.51.100.4/24 dev eth1"))
    becomes(lan.holders, ["d1"])
    lan.d1.batch("addr add 198.51.100.7/24 dev eth1")
    lan.d1.status()  # it has read the kernel's message
    lan.d1.down()
    assert lan.d1.has("198.51.100.7")
    assert lan.d1.setting("ipv4/conf/eth1/promote_secondaries") == 0


def test_a_macvlan_with_read_only_sysctls_and_others_that_reset_them(lan) -> None:
    read_only = 'mount --bind /proc/sys /proc/sys && mount -o remount,ro,bind /proc/sys && exec "$@"'
    wanted = {"eth0/arp_ignore": 1, "eth0/arp_announce": 2, "vrrp.51/rp_filter": 2, "vrrp.51/arp_ignore": 1}

    def values() -> dict:
        return {path: lan.d1.setting(f"ipv4/conf/{path}") for path in wanted}

    lan.d1.serve(instance(100, "use_vmac"), "unshare", "-m", "sh", "-c", read_only, "sh")
    becomes(lan.holders, ["d1"])
    assert values() == wanted
    lan.resolve()
    assert lan.neighbour() == "00:00:5e:00:01:33"
    lan.d1.sysctl(**{f"net/ipv4/conf/{path}": value - 1 for path, value in wanted.items()})
    becomes(values, wanted)
    lan.d1.down()
    assert lan.d1.setting("ipv4/conf/eth0/arp_ignore") == 0


def test_the_rules_of_no_accept_return_after_a_flush(lan) -> None:
    lan.d1.serve(instance(100, "no_accept"))
    becomes(lan.holders, ["d1"])
    lan.d1.run("nft", "flush ruleset")
    assert wait(lambda: f"{VIP} drop" in lan.d1.run("nft", "list ruleset"), 7, 0.3) is not None
    assert "MASTER ->" not in lan.d1.log()


def grouped(names: str) -> str:
    link = "global_defs {\n@lvs_agent peer 10.0.0.2\n@lvs_agent peer_key " + "k" * 40 + "\n}\n"
    group = "vrrp_sync_group G {\ngroup {\n" + "\n".join(names) + "\n}\n}\n"
    members = (instance(150, "nopreempt", name, 51 + at, f"10.0.0.10{at}") for at, name in enumerate(names))
    return link + group + "".join(members)


def test_a_reload_adds_a_member_to_a_group_that_serves(lan) -> None:
    lan.d1.serve(grouped("AB"))
    becomes(lan.holders, ["d1"], 20)
    lan.d2.serve(grouped("AB").replace("peer 10.0.0.2", "peer 10.0.0.1").replace("priority 150", "priority 100"))
    becomes(lambda: lan.d2.status()["returning"], {}, 20)
    lan.d1.reload(grouped("ABC"))
    assert wait(lambda: lan.d1.has("10.0.0.102"), 5) is not None
    assert "MASTER ->" not in lan.d1.log()
    assert lan.holders() == ["d1"]


RELOADS = {
    "an address with a macvlan of its own": (
        instance(100),
        instance(100, addresses=f"{VIP}\n198.51.100.4 dev eth1 use_vmac"),
    ),
    "a static source address": (
        instance(100),
        "static_ipaddress {\n10.0.0.7/32 dev eth0\n}\n"
        + instance(100, "unicast_src_ip 10.0.0.7\nunicast_peer {\n10.0.0.2\n}"),
    ),
    "an address moves to an earlier instance": (
        instance(100) + instance(100, "", "B", 52, "10.0.0.101\n198.51.100.4"),
        instance(100, addresses=f"{VIP}\n198.51.100.4") + instance(100, "", "B", 52, "10.0.0.101"),
    ),
}


@pytest.mark.parametrize("change", RELOADS)
def test_a_master_stays_one_with_all_its_addresses(lan, change: str) -> None:
    before, after = RELOADS[change]
    lan.d1.serve(before)
    becomes(lambda: {each["state"] for each in lan.d1.status()["instances"].values()}, {"MASTER"})
    lan.d1.reload(after)
    assert lan.d1.has(VIP)
    assert lan.d1.has("198.51.100.4") == ("198.51.100.4" in after)
    assert "MASTER ->" not in lan.d1.log()
