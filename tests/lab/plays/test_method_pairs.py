# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every pair of NAT, DR, TUN and a firewall mark on one real server, IPv4 and IPv6: `make plays`.

Each pair has a real server and services of its own, all in one cluster. The tests follow one another.
"""

from __future__ import annotations

import itertools
from typing import NamedTuple

import plays
import pytest
from netns import becomes

pytestmark = pytest.mark.hosts

SETTLED = 60  # s
PAIRS = {f"r{n}": pair for n, pair in enumerate(itertools.combinations(("NAT", "DR", "TUN", "mark"), 2), 1)}
GATEWAYS = {4: "10.9.1.254/24 dev eth1", 6: "fd00:91::254/64 dev eth1"}


class Service(NamedTuple):
    """place: in the pair of its server, 0 or 1."""

    server: str
    place: int
    family: int

    @property
    def kind(self):
        return PAIRS[self.server][self.place]

    @property
    def number(self):
        """Its mark, and the last part of its address."""
        return 10 * plays.number_of(self.server) + 5 * self.place + (self.family == 6)

    @property
    def address(self):
        return f"10.9.0.{self.number}" if self.family == 4 else f"fd00:9::{self.number}"

    def describe(self):
        network = {4: ("10.9.0.", "10.9.1."), 6: ("fd00:9::", "fd00:91::")}[self.family][self.kind == "NAT"]
        real = {"address": f"{network}{plays.number_of(self.server)}"}
        words = {"lvs_sched": "rr", "delay_loop": 5, "TCP_CHECK": {"connect_port": 80, "connect_timeout": 5}}
        if self.kind == "mark":
            return {"fwmark": self.number, "lvs_method": "DR", "real_servers": [real], **words}
        endpoint = {"address": self.address, "port": 80, "protocol": "TCP"}
        return {**endpoint, "lvs_method": self.kind, "real_servers": [{**real, "port": 80}], **words}


SERVICES = [Service(*fields) for fields in itertools.product(PAIRS, (0, 1), (4, 6))]
MARKED = [one for one in SERVICES if one.kind == "mark"]
# The rules that set marks are the operator's.
MARK_RULES = "".join(
    f"{'iptables' if one.family == 4 else 'ip6tables'}-legacy -t mangle -A PREROUTING -d {one.address}"
    f" -p tcp --dport 80 -j MARK --set-mark {one.number}\n"
    for one in MARKED
)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = plays.up(tmp_path_factory.mktemp("pairs") / "lab", ("d1", *PAIRS), PAIRS)
    cluster.ssh("d1", f"printf %s {plays.quoted(MARK_RULES)} | tee -a /usr/local/sbin/lab-net | sh -e")
    yield cluster
    cluster.down()


def play(cluster, folder, services):
    """The director keeps all addresses, so that only the services differ from play to play."""
    description = plays.description([])
    for instance, family in zip(description["vrrp_instances"], (4, 6)):
        instance["virtual_ipaddress"] = [*(one.address for one in SERVICES if one.family == family), GATEWAYS[family]]
    description["virtual_servers"] = [one.describe() for one in services]
    marks = [{"fwmark": one.number, "addresses": [one.address], "ports": [80]} for one in services if one in MARKED]
    done = plays.Play(cluster, plays.inventory(folder, description, PAIRS, ["d1"]), lvs_fwmarks=marks)
    assert done.good, done.output
    assert "the cluster serves" in done.output, done.output


def wait_for(cluster, services):
    """Until these are served, and the real servers have the virtual addresses and routing rules of these alone."""

    def list_dark():
        return [
            one for one in services if plays.answers(cluster, one.kind, one.family, one.address) != {one.server: 10}
        ]

    becomes(list_dark, [], SETTLED)
    for name in PAIRS:
        own, state = (
            [one for one in services if one.server == name],
            cluster.ssh(name, "ip a; ip rule; ip -6 rule").stdout,
        )
        assert [one for one in SERVICES if f" {one.address}/" in state] == [one for one in own if one.kind != "NAT"]
        assert state.count("suppress_prefixlength") == sum(one.kind == "NAT" for one in own), state
        assert [gateway for gateway in GATEWAYS.values() if f" {gateway.split('/')[0]}/" in state] == []


def test_both_of_each_pair_are_served(cluster, tmp_path):
    play(cluster, tmp_path, SERVICES)
    wait_for(cluster, SERVICES)


def test_both_are_served_after_a_reboot_of_each_host(cluster):
    plays.reboot(cluster, *cluster.hosts)
    wait_for(cluster, SERVICES)


@pytest.mark.parametrize("removed", [0, 1])
def test_one_is_served_after_the_other_is_removed(cluster, tmp_path, removed):
    """The second play brings back what the first has removed, before it removes the other."""
    left = [one for one in SERVICES if one.place != removed]
    play(cluster, tmp_path, left)
    wait_for(cluster, left)
    plays.reboot(cluster, *PAIRS)
    wait_for(cluster, left)
