# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""conntrack_sync with real agents and the real conntrackd. The tests share one pair, and leave it healthy."""

import os
import re
import signal
import socket
import struct

import pytest
from netns import becomes, wait
from routed_flows import PORTS
from router_pair import NONE_BROKEN, SERVER, ask, count_entries, find_conntrackd, routers, signal_conntrackd

pytestmark = pytest.mark.netns(limit=300)


@pytest.fixture(scope="module")
def pair():
    with routers() as pair:
        pair.install(pair.describe(advert_int=0.5))
        for router in pair.directors:
            pair.start(router)
        yield pair


@pytest.fixture(autouse=True)
def _logs(pair):
    yield
    for router in pair.directors:
        print(router.name, *[line for line in router.log().splitlines() if " DEBUG " not in line][-40:], sep="\n")


def list_flows(router):
    """Return the client's open flows that the router knows."""
    lines = [line for line in router.run("conntrack", "-L").splitlines() if "ESTABLISHED" in line or "udp" in line]
    return set(re.findall(r"src=(?:10.1.0.9|fd01::9) \S+ sport=\d+ dport=700\d", "\n".join(lines)))


def count_own_entries(router):
    """Return how many entries conntrackd would report the end of."""
    return int(router.run("conntrackd", "-C", f"{router.folder}/conntrackd.conf", "-s").split()[5])


def stand_by(pair, master, backup):
    ask(master, "standby")
    becomes(pair.list_masters, [backup])
    ask(master, "end")


def test_a_planned_move_and_its_return_break_nothing(pair):
    master, backup = pair.await_health()
    with pair.open_flows() as flows:
        for giver, taker in ((master, backup), (backup, master)):
            stand_by(pair, giver, taker)
            assert flows.count_broken() == NONE_BROKEN
            pair.await_health()


def test_a_copy_that_ends_on_the_former_master_ends_no_connection(pair):
    master, backup = pair.await_health()
    with pair.open_flows() as flows:
        stand_by(pair, master, backup)
        becomes(lambda: count_own_entries(master), 0)
        master.run("conntrack", "-F")
        assert flows.count_broken() == NONE_BROKEN
        stand_by(pair, backup, master)  # this move waits for a new copy
        assert flows.count_broken() == NONE_BROKEN


def test_the_backup_can_use_the_master_as_its_gateway(pair):
    master, backup = pair.await_health()
    source, server = "10.1.0.77", "10.2.0.9"
    master.batch(f"route add {server} via 10.0.0.9")
    backup.batch(f"address add {source}/24 dev eth1", f"route add {server} via {pair.gateway} src {source}")
    for router in pair.directors:
        becomes(
            lambda router=router: source in str(router.run("cat", f"{router.folder}/conntrackd.conf", check=False)),
            True,
        )
    for _connection in range(20):
        with backup, socket.create_connection((server, PORTS["idle"]), 10) as connection:
            for _request in range(10):
                connection.sendall(b".")
                assert connection.recv(1000)
    assert pair.vip not in backup.run("conntrack", "-L", "-s", source)


def test_a_flow_that_reuses_its_ports_is_copied_with_its_new_translation(pair):
    master, backup = pair.await_health()

    def read_translation(router):
        return re.findall(
            rf"dst={pair.vip} \S+ dport=(\d+)", router.run("conntrack", "-L", "-p", "tcp", "--sport", "999")
        )

    def connect():
        with pair.inside, socket.create_connection((SERVER[0], PORTS["idle"]), 10, ("", 999)) as connection:
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    connect()
    becomes(lambda: len(read_translation(backup)), 1)
    signal_conntrackd(master, signal.SIGSTOP)  # as on a busy router, it gets several events at once
    connect()
    signal_conntrackd(master, signal.SIGCONT)
    (translation,) = read_translation(master)
    becomes(lambda: read_translation(backup), [translation], 2)


def test_a_router_that_returns_takes_over_only_with_a_complete_copy(pair):
    master, backup = pair.await_health()
    backup.stop(backup.program, limit=30)
    assert (find_conntrackd(backup), backup.run("nft", "list", "tables")) == (None, "table inet router\n")
    backup.run("conntrack", "-F")
    with pair.open_flows() as flows:
        pair.fill(5000)
        becomes(lambda: count_entries(master) >= 5000, expected=True)
        file = (backup.folder / "conf").read_text()
        preferred = file.replace("nopreempt", "").replace(f"priority {backup.priority}", "priority 220")
        backup.start_engine("agent", preferred)
        becomes(pair.list_masters, [backup], 30)
        assert count_entries(backup) >= 5000
        assert flows.count_broken() == NONE_BROKEN
        (backup.folder / "conf").write_text(file)
        ask(backup, "reload")
        backup.stop(backup.program, limit=30)
        becomes(pair.list_masters, [master])
        assert flows.count_broken() == NONE_BROKEN
    pair.start(backup)


def test_a_crash_breaks_nothing_although_conntrackd_has_died_before(pair):
    master, backup = pair.await_health()
    with pair.open_flows() as flows:
        assert len(list_flows(master)) >= 18
        becomes(lambda: list_flows(master) - list_flows(backup), set())
        signal_conntrackd(backup, signal.SIGKILL)
        becomes(lambda: "conntrackd-down" in str(backup.status()["problems"]), expected=True)
        master.connect_switches(connected=False)
        becomes(lambda: backup.has(pair.vip), expected=True)
        assert flows.count_broken() == NONE_BROKEN
    master.connect_switches(connected=True)


def test_flows_that_expire_on_a_master_that_is_cut_off_outlive_its_return(pair):
    master, backup = pair.await_health()
    if master.priority > backup.priority:  # the one that is cut off must lose the election afterwards
        stand_by(pair, master, backup)
        master, backup = pair.await_health()
    with pair.open_flows() as flows:
        becomes(lambda: list_flows(master) - list_flows(backup), set())
        master.connect_switches(connected=False)
        becomes(lambda: backup.has(pair.vip), expected=True)
        becomes(lambda: count_own_entries(master) < 18, expected=True)
        master.run("conntrack", "-F")
        master.connect_switches(connected=True)
        assert pair.await_health() == (backup, master)
        becomes(lambda: list_flows(backup) - list_flows(master), set())  # so the two conntrackd have talked
        assert flows.count_broken() == NONE_BROKEN


def test_a_conntrackd_that_hangs_is_a_problem_on_both_routers_and_holds_no_move_up(pair):
    master, backup = pair.await_health()
    pid = find_conntrackd(backup)
    assert os.sched_getscheduler(pid) == os.SCHED_OTHER
    os.kill(pid, signal.SIGSTOP)
    expected = [["conntrackd-behind" if router is master else "conntrackd-down"] for router in pair.directors]
    becomes(pair.list_problems, expected, 30)
    assert pair.list_masters() == [master]
    stand_by(pair, master, backup)
    signal_conntrackd(backup, signal.SIGKILL)


@pytest.mark.parametrize("source", ["10.0.0.9", "partner"])
def test_no_stranger_reaches_conntrackd(pair, source):
    master, backup = pair.await_health()
    address = f"10.0.0.{master.last}" if source == "partner" else source
    backup.run("nft", "add table probe; add chain probe late { type filter hook input priority 10; }")
    backup.run("nft", "add rule probe late udp sport 9 udp dport { 3780, 3781 } counter")
    with pair.site.client, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_TRANSPARENT, 1)
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 254 if source == "partner" else 255)
        sender.bind((address, 9))
        for port in (3780, 3781):
            sender.sendto(b"entry", (f"10.0.0.{backup.last}", port))
    assert wait(lambda: "packets 0" not in backup.run("nft", "list", "table", "probe"), 10) is not None
    assert "packets 1 " in backup.run("nft", "list", "table", "probe")
    backup.run("nft", "delete table probe")
