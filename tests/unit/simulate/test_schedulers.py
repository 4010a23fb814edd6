# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's choices: answers worked out by hand from its rules, and what has to hold for any servers."""

from __future__ import annotations

from collections import Counter
from fractions import Fraction

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from lvs_agent.simulate import maglev, schedulers
from lvs_agent.simulate.outcome import SCHEDULERS, Table, outcome
from lvs_agent.simulate.servers import Client, DesiredServer, ScheduledServer, Service, fold, update_list

PLAIN = Service()


def listed(*weights: int) -> tuple:
    """Servers a, b, c… in the kernel's order."""
    return tuple(ScheduledServer(chr(97 + i), 0x0A000001 + i, 80, weight, weight) for i, weight in enumerate(weights))


def many(count: int) -> list:
    """Clients all over the address space."""
    return [Client(i * 2246822519 % 2**32, 32768 + i % 28000, 0xC0000201) for i in range(count)]


def order(scheduler: str, servers: tuple, count: int, service: Service = PLAIN) -> str:
    return "".join(name or "-" for name in SCHEDULERS[scheduler](servers, many(count), service))


@pytest.mark.parametrize(
    ("number", "hashed"), [(0, 2596571888), (0x04030201, 906734036), (0xFFFFFFFF, 1959450338)]
)  # CPython 3.13 with PYTHONHASHSEED=0: hash(number.to_bytes(4, "little")) & 0xFFFFFFFF, SipHash-1-3 without a key
def test_the_hash_of_mh_is_siphash(number, hashed):
    assert maglev._hash(number, 0) == hashed


@pytest.mark.parametrize(
    ("weights", "turns"),
    [
        ([1, 1, 1], [1, 1, 1]),
        ([2000, 1000, 0], [2, 1, 0]),
        ([63, 1], [63, 1]),
        ([64, 3], [32, 1]),  # 7 bits are one too many
        ([65535, 1], [63, 1]),  # a small weight is never nothing
    ],
)
def test_turns_of_mh(weights, turns):
    assert maglev.turns(weights) == turns


@pytest.mark.parametrize(
    ("scheduler", "weights", "chosen"),
    [
        ("rr", (1, 5, 0, 1), "abdabdabd"),
        ("wrr", (4, 3, 2), "abc" + "aababcabc" + "aa"),  # the first round is short
        ("wrr", (2, 2), "ababab"),
        ("wrr", (3, 0), "aaaa"),
        ("lc", (1, 9, 1, 0), "abcabc"),
        ("wlc", (1, 2), "abbabb"),
        ("sed", (1, 3), "bbabbbab"),
        ("nq", (1, 3), "abbbbbab"),
        ("rr", (0, 0), "--"),
        ("wrr", (0,), "--"),
        ("wlc", (0,), "--"),
        ("mh", (0, 0), "--"),
        ("sh", (0,), "--"),
        ("dh", (), "--"),
        ("mh", (), "--"),
    ],
)
def test_the_order_of_servers(scheduler, weights, chosen):
    assert order(scheduler, listed(*weights), len(chosen)) == chosen


def test_connections_of_udp_never_count_as_active():
    """So sed always takes the greatest weight, and nq the first server."""
    udp = Service(active=False)
    assert order("sed", listed(1, 3, 3), 5, udp) == "bbbbb"
    assert order("nq", listed(1, 3, 3), 5, udp) == "aaaaa"
    assert order("wlc", listed(1, 2), 6, udp) == "abbabb"


def test_buckets_of_sh_are_dealt_by_weight():
    names = [server.name for server in schedulers.assign_buckets(listed(1, 3, 0))]
    assert "".join(names[:10]) == "abbbcabbbc"
    assert len(names) == 256


def test_sh_finds_a_bucket_by_the_address():
    """1, 2 and 3 times 0x61C88647 begin with 0x61, 0xC3 and, cut to 32 bits, 0x25."""
    assert [schedulers._bucket(number) for number in (1, 2, 3)] == [0x61, 0xC3, 0x25]
    servers = listed(1, 1)
    assert schedulers.source(servers, [Client(1, 1, 0)], PLAIN) == ["b"]
    assert schedulers.source(servers, [Client(1, 2, 0)], Service(port=True)) == ["b"]
    assert schedulers.source(servers, [Client(1, 0, 0)], Service(port=True)) == ["b"]


def test_without_fallback_the_clients_of_a_drained_server_are_refused():
    drained = (*listed(1), ScheduledServer("b", 2, 80, 0, 1), ScheduledServer("c", 3, 80, 1, 1))
    for scheduler in ("mh", "sh"):
        refused = outcome(scheduler, Table(listed(1, 1, 1)), Table(drained), many(3000)).refused
        assert 800 < refused < 1200
        helped = outcome(scheduler, Table(listed(1, 1, 1)), Table(drained, Service(fallback=True)), many(3000))
        assert helped.refused == 0


def test_dh_goes_by_what_is_asked_for():
    assert set(schedulers.destination(listed(1, 9, 1), many(50), PLAIN)) == {"abc"[schedulers._bucket(0xC0000201) % 3]}


@pytest.mark.parametrize("scheduler", ["mh", "sh"])
def test_shares_follow_the_weights(scheduler):
    counts = Counter(SCHEDULERS[scheduler](listed(1, 2, 5), many(4000), PLAIN))
    assert [counts[name] / 4000 for name in "abc"] == pytest.approx([1 / 8, 2 / 8, 5 / 8], abs=0.03)


def test_mh_moves_little_more_than_the_share_of_a_server_that_goes():
    before = listed(1, 1, 1, 1, 1)
    result = outcome("mh", Table(before), Table(before[:2] + before[3:]), many(4000))
    assert 0.17 < result.moved / 4000 < 0.25
    assert result.avoidable < 120
    assert outcome("sh", Table(before), Table(before[:2] + before[3:]), many(4000)).avoidable > 1200


RULES = {
    "lc": (schedulers.connections, lambda count, weight: Fraction(count)),
    "wlc": (schedulers.weighted_connections, Fraction),
    "sed": (schedulers.delay, lambda count, weight: Fraction(count + 1, weight)),
    "nq": (schedulers.idle, lambda count, weight: Fraction(count + 1, weight) if count else Fraction(-1)),
}


@settings(max_examples=30, deadline=None)
@given(st.sampled_from(sorted(RULES)), st.lists(st.integers(0, 65535), min_size=1, max_size=6))
def test_the_first_of_the_least_loaded_is_taken(name, weights):
    """As the kernel does it: through the whole list for every connection."""
    choose, load = RULES[name]
    servers, counts, want = listed(*weights), [0] * len(weights), []
    for _client in range(40):
        able = [i for i, weight in enumerate(weights) if weight]
        place = min(able, key=lambda i: load(counts[i], weights[i]), default=None)
        if place is not None:
            counts[place] += 1
        want.append(None if place is None else servers[place].name)
    assert choose(servers, many(40), PLAIN) == want


@settings(max_examples=30, deadline=None)
@given(st.lists(st.integers(0, 9), min_size=1, max_size=6))
def test_a_round_of_wrr_gives_each_its_weight(weights):
    servers = listed(*weights)
    divisor = schedulers.gcd(*weights) or 1
    whole = sum(weights) // divisor
    choices = schedulers.weighted_round_robin(servers, many(whole * 3), PLAIN)[-whole:] if whole else []
    assert Counter(choices) == {server.name: server.weight // divisor for server in servers if server.weight}


def test_a_server_that_is_new_or_back_stands_first_in_the_kernels_list():
    def table(*names: str, weight: int = 1) -> list:
        return [DesiredServer(name, ord(name), 80, weight) for name in names]

    first = update_list((), table("a", "b", "c"))
    assert [server.name for server in first] == ["c", "b", "a"]
    gone = update_list(first, table("a", "c"))
    assert [server.name for server in update_list(gone, table("a", "b", "c"))] == ["b", "c", "a"]
    drained = update_list(first, table("a", "b", "c", weight=0))
    assert {(server.weight, server.last_weight) for server in drained} == {(0, 1)}


@pytest.mark.parametrize(
    ("address", "family", "number"),
    [
        ("10.0.0.1", 4, 0x0A000001),
        ("10.0.0.1", 6, 0x0A000001),
        ("2001:db8::1", 6, 0x20010DB8 ^ 1),
        ("2001:db8::1", 4, 0x20010DB8),
        ("1:2:3:4:5:6:7:8", 6, 0x00010002 ^ 0x00030004 ^ 0x00050006 ^ 0x00070008),
    ],
)
def test_addresses_are_folded(address, family, number):
    assert fold(address, family) == number


def test_services_with_the_same_weights_share_one_computation(monkeypatch):
    runs = []
    monkeypatch.setitem(SCHEDULERS, "counted", lambda *args: runs.append(args) or schedulers.connections(*args))
    for number in range(3):
        table = Table([ScheduledServer(f"r{number}", number, 80, 1, 1)], Service(address=number))
        assert outcome("counted", table, table, many(5)).before == {f"r{number}": 5}
    assert len(runs) == 1
