# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sync protocol's bytes beside a real ip_vs: what its master daemon sends is read, what we write its backup takes."""

from __future__ import annotations

import contextlib
import io
import os
import socket
import subprocess
import time
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from netns import Host, becomes, bridge, get, plug, wait
from sync_records import read_datagram

from lvs_agent.checker_process.sync_daemons import MIN_BACKUP_MAXLEN, SyncDaemons, plan_changes
from lvs_agent.ipvs import sync
from lvs_agent.ipvs.diff import diff
from lvs_agent.ipvs.netlink_io import CONNECTIONS, Ipvs
from lvs_agent.ipvs.restore import read
from lvs_agent.ipvs.stats import STATE_BACKUP, STATE_MASTER, Daemon
from lvs_agent.ipvs.table import Forward
from lvs_agent.loop import Loop
from lvs_agent.peers_process import copies, wire
from lvs_agent.peers_process.exchange import Exchange
from lvs_agent.peers_process.transfer_io import LENGTH, ConnectionReceiver, Receipt

pytestmark = pytest.mark.uml(limit=120)

GROUP, PORT = "224.0.0.81", 8848
ESTABLISHED, SYN_RECV, FIN_WAIT = 1, 3, 4  # IP_VS_TCP_S_*


@pytest.fixture(scope="module", autouse=True)
def modules():
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)


@pytest.fixture
def hosts():
    bridge("lan")
    hosts = {name: Host(name) for name in ("client", "director", "server", "listener")}
    for number, host in enumerate(hosts.values(), 10):
        plug(host, "eth0", "lan", f"10.1.0.{number}/24", f"2001:db8::{number}/64")
        host.batch("route add default dev eth0")
    yield hosts
    for host in hosts.values():
        host.close()
    subprocess.run(["ip", "link", "del", "lan"], check=True)


def test_what_the_master_daemon_sends(hosts):
    director, server = hosts["director"], hosts["server"]
    director.batch("addr add 10.1.0.100/32 dev eth0")
    server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
    server.batch("addr add 10.1.0.100/32 dev lo")
    server.web()
    with hosts["listener"]:
        heard = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        heard.bind((GROUP, PORT))
        heard.setsockopt(
            socket.IPPROTO_IP,
            socket.IP_ADD_MEMBERSHIP,
            socket.inet_aton(GROUP) + socket.inet_aton("10.1.0.13"),
        )
    heard.settimeout(6)
    with director, Ipvs() as ipvs:
        table = "-A -t 10.1.0.100:80 -s rr -p 60\n-a -t 10.1.0.100:80 -r 10.1.0.12:80 -g\n"
        assert ipvs.apply(diff({}, read(table))) == ()
        ipvs.start_daemon(Daemon(STATE_MASTER, "eth0", 7))
    with hosts["client"]:
        assert [get("10.1.0.100") for _ in range(5)] == ["server"] * 5
    records, raw = [], []
    while len({(record.client_port) for record in records}) < 6:  # five connections and their template
        datagram = heard.recv(65535)
        syncid, batch = read_datagram(datagram)
        assert syncid == 7
        raw.append(datagram)
        records += batch
    heard.close()
    # Byte for byte what we would have sent.
    for datagram in raw:
        assert list(sync.datagrams(7, read_datagram(datagram)[1], 1472)) == [datagram]
    with director, Ipvs() as ipvs:
        known = {(entry.client, entry.client_port, entry.destination) for entry in ipvs.connections()}
        ipvs.stop_daemon(STATE_MASTER)
    assert {(record.client, record.client_port, record.destination) for record in records} == known
    templates = [record for record in records if record.flags & sync.F_TEMPLATE]
    assert {(record.client, record.client_port, record.virtual_port) for record in templates} == {("10.1.0.10", 0, 80)}
    assert {record.flags & 7 for record in records} == {Forward.DR}


@pytest.mark.parametrize("group", ["", "ff02::81"])
def test_a_master_relays_its_daemon_without_reading_its_table(hosts, monkeypatch, group):
    monkeypatch.setattr(copies, "SUBSCRIPTION", 600)
    director, clients = hosts["director"], set()
    director.batch("addr add 10.1.0.100/32 dev eth0", "addr add fe80::11/64 dev eth0 nodad")
    hosts["server"].sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
    hosts["server"].batch("addr add 10.1.0.100/32 dev lo")
    hosts["server"].web()

    def send(*bodies):
        for syncid, records in (read_datagram(wire.decode(body).data) for body in bodies):
            clients.update((syncid, record.client) for record in records)

    with contextlib.closing(Loop()) as loop, contextlib.closing(Exchange(loop)) as exchange:
        with director, Ipvs() as ipvs:
            assert not ipvs.apply(diff({}, read("-A -t 10.1.0.100:80 -s rr\n-a -t 10.1.0.100:80 -r 10.1.0.12:80 -g\n")))
            ipvs.start_daemon(Daemon(STATE_MASTER, "eth0", 7, 44, group))
            exchange.give_copies(Mock(send=send, full=False), 9)
        with hosts["client"]:
            assert [get("10.1.0.100", timeout=10) for _ in range(2)] == ["server"] * 2
        assert loop.run_until(lambda: clients, 30)
    assert clients == {(9, "10.1.0.10")}


def test_the_socket_of_the_backup_daemon_holds_a_burst(hosts, request):
    """The sender runs at real-time priority, so the daemon falls behind."""
    flags, count = sync.F_NOOUTPUT | Forward.DR, 3000
    records = (
        sync.Record(6, "10.2.0.1", port, "10.1.0.100", 80, "10.1.0.12", 80, flags, ESTABLISHED, 0, 900)
        for port in range(1, count + 1)
    )
    datagrams, limit = list(sync.datagrams(0, records, 44)), Path("/proc/sys/net/core/rmem_max")
    text = "net_namespace_ipvs director\nglobal_defs {\n lvs_sync_daemon eth0\n}\n"
    before = limit.read_text()
    with hosts["director"]:
        ipvs = Ipvs()
    request.addfinalizer(ipvs.close)
    assert not ipvs.apply(diff({}, read("-A -t 10.1.0.100:80 -s rr\n-a -t 10.1.0.100:80 -r 10.1.0.12:80 -g\n")))
    assert SyncDaemons().reconcile(ipvs, conf.read(text, "conf").document) == 2
    assert (limit.read_text(), hosts["director"].read("/proc/sys/net/ipv4/vs/sync_sock_size")) == (before, "0\n")
    Path("/proc/sys/net/core/netdev_max_backlog").write_text(str(10 * count))  # the switch floods through it too
    with hosts["director"], socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as out:
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
        try:
            for datagram in datagrams:
                out.sendto(datagram, (GROUP, PORT))
        finally:
            os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    drops = [line.split()[-1] for line in hosts["director"].read("/proc/thread-self/net/udp").splitlines()[1:]]
    assert set(drops) == {"0"}
    becomes(lambda: ipvs.stats()[0].destinations[0].active, count)


def test_the_backup_daemon_takes_what_we_write(hosts):
    director, listener = hosts["director"], hosts["listener"]
    with director, Ipvs() as ipvs:
        ipvs.start_daemon(Daemon(STATE_BACKUP, "eth0", 9))
    common = sync.F_NOOUTPUT | Forward.DR
    sent = [
        sync.Record(6, "10.0.0.1", 4000 + n, "10.1.0.100", 80, "10.1.0.12", 80, common, ESTABLISHED, 0, 900)
        for n in range(60)
    ]
    sent.append(sync.Record(6, "10.0.0.1", 0, "10.1.0.100", 80, "10.1.0.12", 80, common | sync.F_TEMPLATE, 0, 0, 360))
    sent.append(
        sync.Record(6, "2001:db8::1", 5000, "2001:db8::64", 80, "2001:db8::12", 80, common, ESTABLISHED, 0, 900)
    )
    deltas = sync.Sequences(1, 2, 3, 4, 5, 6)
    flags = sync.F_IN_SEQ | sync.F_OUT_SEQ | Forward.MASQ
    sent.append(sync.Record(6, "10.0.0.2", 6000, "10.1.0.100", 21, "10.1.0.12", 21, flags, ESTABLISHED, 0, 900, deltas))
    datagrams = list(sync.datagrams(9, sent, 1472))
    assert len(datagrams) == 2
    assert max(map(len, datagrams)) <= 1472
    with listener, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as out:
        out.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton("10.1.0.13"))
        for datagram in datagrams:
            # Of another cluster's id, and cut short: dropped.
            out.sendto(datagram[:1] + b"\5" + datagram[2:], (GROUP, PORT))
            out.sendto(datagram[:-1], (GROUP, PORT))
        time.sleep(0.3)
    with director, Ipvs() as ipvs:
        assert list(ipvs.connections()) == []
    with listener, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as out:
        out.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton("10.1.0.13"))
        for datagram in datagrams:
            out.sendto(datagram, (GROUP, PORT))
    with director, Ipvs() as ipvs:
        assert wait(lambda: len(list(ipvs.connections())) == len(sent), 10), list(ipvs.connections())
        have = {
            (entry.client, entry.client_port, entry.virtual, entry.virtual_port, entry.destination, entry.state)
            for entry in ipvs.connections()
        }
        ipvs.stop_daemon(STATE_BACKUP)
    assert have == {
        (
            record.client,
            record.client_port,
            record.virtual,
            record.virtual_port,
            record.destination,
            "ESTABLISHED" if record.state else "NONE",
        )
        for record in sent
    }


@pytest.mark.parametrize(("group", "maxlen"), [("", 0), ("ff02::81", 0), ("", 1200), ("", MIN_BACKUP_MAXLEN)])
def test_the_backup_daemon_is_seen_to_have_read_what_it_is_given(hosts, group, maxlen):
    flags = sync.F_NOOUTPUT | Forward.DR
    records = (
        sync.Record(6, "10.2.0.1", port, "10.1.0.100", 80, "10.1.0.12", 80, flags, ESTABLISHED, 0, 900)
        for port in range(1, 2001)
    )
    datagrams, receipt, passed = list(sync.datagrams(7, records, LENGTH)), Receipt(), []
    daemon = Daemon(STATE_BACKUP, "eth0", 7, maxlen, group)
    hosts["director"].batch("addr add fe80::11/64 dev eth0 nodad")
    with hosts["director"], Ipvs() as ipvs, contextlib.closing(Loop()) as loop:
        assert ipvs.apply(diff({}, read("-A -t 10.1.0.100:80 -s rr\n-a -t 10.1.0.100:80 -r 10.1.0.12:80 -g\n"))) == ()
        ipvs.start_daemon(daemon)
        with contextlib.closing(ConnectionReceiver(loop, ipvs.daemons()[0], io.StringIO)) as receiver:
            for datagram in datagrams:
                receiver.take(datagram, receipt)
            receiver.when_in(lambda: passed.append(True))
            assert loop.run_until(lambda: passed, 30)
        assert receipt == Receipt(len(datagrams))
        assert wait(lambda: ipvs.stats()[0].destinations[0].active == 2000, 10) is not None
        assert plan_changes(ipvs.daemons(), (daemon,)) == ((), ()), "it would be restarted again and again"


@pytest.mark.parametrize(
    ("earlier", "server"),
    [(FIN_WAIT, "10.1.0.12"), (FIN_WAIT, "10.1.0.13"), (SYN_RECV, "10.1.0.12")],
    ids=["its port was used before", "with another server", "its handshake was transferred"],
)
def test_an_open_connection_replaces_an_entry_that_would_expire_under_it(hosts, earlier, server):
    flags = sync.F_NOOUTPUT | Forward.DR
    old_flags = flags | (sync.F_INACTIVE if earlier == FIN_WAIT else 0)
    old = sync.Record(6, "10.2.0.1", 4000, "10.1.0.100", 80, server, 80, old_flags, earlier, 0, 60)
    new = sync.Record(6, "10.2.0.1", 4000, "10.1.0.100", 80, "10.1.0.12", 80, flags, ESTABLISHED, 0, 900)
    table = "-A -t 10.1.0.100:80 -s rr\n" + "".join(f"-a -t 10.1.0.100:80 -r 10.1.0.{n}:80 -g\n" for n in (12, 13))

    def list_entries():
        return [line.split()[5:8:2] for line in Path(CONNECTIONS).read_text().splitlines()[1:]]

    with hosts["director"], Ipvs() as ipvs, contextlib.closing(Loop()) as loop:
        assert ipvs.apply(diff({}, read(table))) == ()
        ipvs.start_daemon(Daemon(STATE_BACKUP, "eth0", 7))
        with contextlib.closing(ConnectionReceiver(loop, ipvs.daemons()[0], Path(CONNECTIONS).open)) as receiver:
            for record in (old, new):
                results = []
                receiver.compare(sync.datagrams(7, [record], LENGTH), results.append)
                assert loop.run_until(results.__len__, 30)
                assert wait(list_entries, 10) is not None
        assert wait(lambda: list_entries() == [["0A01000C", "ESTABLISHED"]], 2) is not None, list_entries()
