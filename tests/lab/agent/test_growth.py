# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No process of a linked pair grows in memory or descriptors, with time or with the number of events.

Each test repeats one round. It compares the highest readings after a warm-up with the lowest after further rounds, so a
buffer that comes and goes passes. If a process has grown, these rounds count as its warm-up and are repeated: a cache
or a window of samples fills up, and a leak goes on.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection
from pathlib import Path

import pytest
from agent_cluster import LOAD
from netns import becomes, private_state
from quick_start import Cluster, Site

from lvs_agent.control import unix

ROUNDS = 100
"""A round is a second, or two events. The warm-up has a third as many."""
READINGS = 5
"""After so many of the last rounds, the processes are measured."""
ALLOWED_KB = 128
ATTEMPTS = 3
MANY_SERVERS = [f"10.3.{number // 250}.{number % 250 + 1}" for number in range(1000)]


def ask(director, command, **fields):
    """Repeat the request while it is refused, as a standby is until the partner has reported the end of its own."""

    def find_refusal():
        response = unix.ask({"command": command, **fields}, f"{director.folder}/control.sock", 60)
        return None if response["ok"] else response

    becomes(find_refusal, None)


def edit(director, old, new):
    file = director.folder / "conf"
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))
    ask(director, "reload")


def serve(host):
    """Start a web server without threads, which cost a guest too much."""
    host.start(str(LOAD), "serve", host.name, "0.0.0.0", "80", log=f"/run/{host.name}-web.log")


class Pair(Cluster):
    """Two directors with metrics. Without `servers` they have the README's floating IP, else its load balancer."""

    def __init__(self, site, servers=(), **service):
        super().__init__(site, "agent")
        self.servers, self.title = list(servers), f"{len(servers)} servers" if servers else "floating IP"
        self._reloads = itertools.count()
        purpose = {"track": {"port": 80, "path": "/health"}}
        if servers:
            purpose = {"services": [{"type": "http", "real_servers": self.servers, **service}]}
        self.install({"vip": f"{self.vip}/24", "interface": "eth0", "global_defs": {"metrics": "127.0.0.1"}, **purpose})

    def list_masters(self):
        return [director for director in self.directors if director.has(self.vip)]

    def is_healthy(self):
        try:
            problems = [row["code"] for director in self.directors for row in director.status()["problems"]]
        except OSError as error:
            return error
        return problems or len(self.list_masters()) == 1

    def is_down(self):
        codes = [{row["code"] for row in director.status()["problems"]} for director in self.directors]
        return all(codes)

    def scrape(self):
        for path in ("/metrics", "/metrics", "/"):
            with self.directors[0], contextlib.closing(HTTPConnection("127.0.0.1", 9650, timeout=60)) as connection:
                connection.request("GET", path)
                response = connection.getresponse()
                assert (response.status, bool(response.read())) == (200, True)

    def reload(self):
        """Replace a server or the tracked path by one that the agent has never seen, and put it back."""
        number = next(self._reloads)
        old, new = (
            (f"{self.servers[0]} 80", f"10.4.{number // 250}.{number % 250 + 1} 80")
            if self.servers
            else ("/health", f"/page{number}")
        )
        edit(self.directors[0], old, new)
        edit(self.directors[0], new, old)

    def drain(self):
        for command in ("drain", "undrain"):
            ask(self.directors[0], command, server=self.servers[0])

    def fail_over(self):
        for master, backup in (self.directors, self.directors[::-1]):
            ask(master, "standby")
            becomes(self.list_masters, [backup], 30)
            ask(master, "end")


def measure(pairs):
    """RssAnon in kB and the number of descriptors, by process."""
    usage = {}
    for pair in pairs:
        for director in pair.directors:
            for pid in director.list_pids():
                with contextlib.suppress(OSError, IndexError):  # a helper that has just ended
                    name = Path(f"/proc/{pid}/comm").read_text().strip()
                    memory = int(Path(f"/proc/{pid}/status").read_text().partition("RssAnon:")[2].split()[0])
                    if name.startswith("lvs-"):
                        usage[f"{pair.title}, {director.name}, {name} {pid}"] = (
                            memory,
                            len(os.listdir(f"/proc/{pid}/fd")),
                        )
    return usage


def repeat(pairs, one_round, count):
    """The readings of each process that has lived through the last rounds."""
    readings = []
    with ThreadPoolExecutor() as threads:
        for number in range(count):
            list(threads.map(one_round, pairs))
            if number >= count - READINGS:
                readings.append(measure(pairs))
    return {name: [each[name] for each in readings] for name in readings[0] if all(name in each for each in readings)}


def has_grown(name, before, after):
    memory, descriptors = map(max, zip(*before[name]))
    last_memory, last_descriptors = map(min, zip(*after[name]))
    print(f"{name}: {memory} -> {last_memory} kB, {descriptors} -> {last_descriptors} descriptors")
    return last_memory > memory + ALLOWED_KB or last_descriptors > descriptors


def assert_no_growth(pairs, one_round, rounds=ROUNDS):
    before = repeat(pairs, one_round, rounds // 3)
    growing = list(before)
    assert growing
    for _attempt in range(ATTEMPTS):
        after = repeat(pairs, one_round, rounds)
        assert after.keys() == before.keys()
        before, growing = after, [name for name in growing if has_grown(name, before, after)]
        if not growing:
            break
    assert growing == []


def pass_second(_pair):
    time.sleep(1)


def await_health(pairs):
    for pair in pairs:
        becomes(pair.is_healthy, expected=True, limit=60)


@contextlib.contextmanager
def running(pairs):
    try:
        for pair in pairs:
            for director in pair.directors:
                pair.start(director)
        await_health(pairs)
        yield pairs
    finally:
        for director in (director for pair in pairs for director in pair.directors):
            print(director.log()[-3000:])
            director.cut()


class Soak:
    """These tests come before those of events, because a leak could hide in the memory that a reload has freed."""

    def test_idle(self, pairs):
        assert_no_growth(pairs, pass_second)

    def test_with_a_dead_partner(self, pairs):
        for pair in pairs:
            pair.directors[1].stop(pair.directors[1].program, limit=30)
        try:
            assert_no_growth(pairs, pass_second)
        finally:
            for pair in pairs:
                pair.start(pair.directors[1])
            await_health(pairs)

    def test_with_dead_servers(self, pairs):
        hosts = list(pairs[0].site.servers.values()) or pairs[0].directors
        for host in hosts:
            (web,) = (program for program in host.programs if program.args[0] == str(LOAD))
            host.stop(web, signal.SIGKILL)
        try:
            for pair in pairs:
                becomes(pair.is_down, expected=True, limit=30)
            assert_no_growth(pairs, pass_second)
        finally:
            for host in hosts:
                serve(host)
            await_health(pairs)


@pytest.mark.netns(limit=600)
class TestFloatingIp(Soak):
    @pytest.fixture(scope="class")
    @classmethod
    def pairs(cls):
        with private_state(), contextlib.closing(Site(servers={})) as site:
            pair = Pair(site)
            for director in pair.directors:
                serve(director)
            with running([pair]) as pairs:
                yield pairs

    @pytest.mark.parametrize("event", [Pair.scrape, Pair.fail_over, Pair.reload])
    def test_events(self, pairs, event):
        assert_no_growth(pairs, event)


@pytest.mark.uml(limit=900, mem="1500M")
class TestLoadBalancers(Soak):
    """Both sizes run at the same time. The large one checks less often, because a guest is slow."""

    @pytest.fixture(scope="class")
    @classmethod
    def pairs(cls):
        for number in (1, 2, 3):  # all hosts of a guest share one ARP table
            Path(f"/proc/sys/net/ipv4/neigh/default/gc_thresh{number}").write_text("8192")
        with contextlib.closing(Site(web=False)) as site:
            for server in site.servers.values():
                serve(server)
            site.servers["r1"].batch(*(f"address add {address}/16 dev eth0" for address in MANY_SERVERS))
            small = Pair(site, site.addresses.values())
            large = Pair(site, MANY_SERVERS, delay_loop=25, max_delay_loop=0, TCP_CHECK=False)
            for director in large.directors:
                director.batch(f"address add 10.3.255.{director.last}/16 dev eth0")
            with running([small, large]) as pairs:
                yield pairs

    @pytest.mark.parametrize(
        ("event", "rounds"), [(Pair.drain, ROUNDS), (Pair.reload, ROUNDS), (Pair.scrape, ROUNDS), (Pair.fail_over, 25)]
    )
    def test_events(self, pairs, event, rounds):
        for director in pairs[1].directors:  # its checks would take most of the guest's processor
            edit(director, "delay_loop 25", "delay_loop 2500")
        try:
            assert_no_growth(pairs, event, rounds)
        finally:
            for director in pairs[1].directors:
                edit(director, "delay_loop 2500", "delay_loop 25")
