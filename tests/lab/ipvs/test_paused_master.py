# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Short downloads through a real ip_vs while the master is interrupted until the backup takes over, and then goes on.

The filter is iptables, or nftables with LVS_LAB_KERNEL=new. `pytest -rP` prints the counts.
"""

import contextlib
import itertools
import os
import signal
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.network import PEER_PORT
from failover_pair import FLUSH, GATE, VIP, Lab
from netns import wait

pytestmark = pytest.mark.uml(limit=1200)

CLIENTS = "198.18.0.0/16"
NUMBERS = itertools.count()
RATE = 10


@pytest.fixture(scope="module")
def lab():
    with contextlib.closing(Lab(advert_int=0.2)) as lab:
        lab.client.batch(f"route add local {CLIENTS} dev lo")
        yield lab


def download(connection, number):
    """Return whether five bytes arrive, which takes over two seconds. Each download is another client."""
    with connection:
        connection.settimeout(30)
        connection.bind((f"198.18.{number // 250}.{number % 250 + 1}", 0))
        try:
            connection.connect((VIP, 80))
            return all(connection.recv(1) for _byte in range(5))
        except OSError:
            return False


@contextlib.contextmanager
def start_downloads(client):
    """Give a list of futures, which are all done when the block has ended."""
    futures, stop = [], threading.Event()

    def keep_starting():
        while not stop.wait(1 / RATE):
            with client:
                connection = socket.socket()
            futures.append(pool.submit(download, connection, next(NUMBERS)))

    with ThreadPoolExecutor(200) as pool:
        starter = pool.submit(keep_starting)
        try:
            yield futures
        finally:
            stop.set()
            starter.result()


@contextlib.contextmanager
def stall(master):
    pids = master.list_pids()
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
    yield
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGCONT)


@contextlib.contextmanager
def pause(master):
    with stall(master):
        master.connect_switches(connected=False)
        yield
        master.connect_switches(connected=True)


@contextlib.contextmanager
def lose_adverts(master):
    """The peer link is lost too, or it would carry the adverts and prevent the failover."""
    matches = ("-p 112", f"-p tcp --dport {PEER_PORT}", f"-p tcp --sport {PEER_PORT}")
    for match in matches:
        master.run("iptables-legacy", "-A", "OUTPUT", *match.split(), "-j", "DROP")
    yield
    for match in matches:
        master.run("iptables-legacy", "-D", "OUTPUT", *match.split(), "-j", "DROP")


@contextlib.contextmanager
def kill_vrrp(master):
    """The parent starts the next one only after the failover."""
    pid = master.status()["processes"]["vrrp"]["pid"]
    master.program.send_signal(signal.SIGSTOP)
    os.kill(pid, signal.SIGKILL)
    yield
    master.program.send_signal(signal.SIGCONT)


INTERRUPTIONS = [(pause, 0), (pause, 1.5), (stall, 0), (stall, 1.5), (lose_adverts, 0.3)]
"""Each with the seconds for which it lasts after the failover."""


def count_lost(lab, method, engine, interruptions):
    lost = 0
    with lab.pair(method, engine) as (d1, d2):
        lab.client.batch("neigh flush dev eth0")
        for host in (d1, d2, *lab.servers):
            gateway = GATE if method == "NAT" and host in lab.servers else "10.0.0.9"
            host.batch(f"route replace {CLIENTS} via {gateway}", "neigh flush all")
        assert engine != "agent" or wait(lambda: "are here" in d2.log(), 60, 0.2) is not None
        for interrupt, seconds in interruptions:
            with start_downloads(lab.client) as futures:
                time.sleep(FLUSH)
                with interrupt(d1):
                    assert wait(lambda: d2.has(VIP), 20) is not None
                    time.sleep(seconds)
                assert wait(lambda: d1.has(VIP) and not d2.has(VIP), 60, 0.1) is not None
                time.sleep(1)
            count = sum(not future.result() for future in futures)
            print(f"{engine}, {method}, {interrupt.__name__} + {seconds} s: {count} of {len(futures)} lost")
            lost += count
    return lost


@pytest.mark.parametrize("method", ["DR", "NAT", "TUN"])
def test_the_agent_loses_no_connection(lab, method):
    assert count_lost(lab, method, "agent", [*INTERRUPTIONS, (kill_vrrp, 0.3)]) == 0


@pytest.mark.parametrize("method", ["DR", "NAT"])
def test_keepalived_loses_some(lab, method):
    assert count_lost(lab, method, "keepalived", INTERRUPTIONS) > 0


def test_the_rules_return_after_a_firewall_s_reload(lab):
    with lab.pair("DR", "agent") as (_d1, d2):
        assert wait(lambda: d2.has_partition_filter() and not d2.status()["vrrp"]["returning"], 60, 1) is not None
        for _reload in range(2):
            d2.run("iptables-legacy", "-t", "mangle", "-F")
            d2.run("nft", "flush", "ruleset", check=False)
            assert wait(d2.has_partition_filter, 60, 1) is not None
