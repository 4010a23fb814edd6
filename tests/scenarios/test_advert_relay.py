# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A peer link on the VIP's network carries the adverts that the network loses. Any other link changes nothing."""

import signal

import pytest

from lvs_agent.vrrp_process.advert_relay import TTL

from . import linked_site, test_best_host
from .directors import files
from .directors.files import GATEWAY, R1, VIP
from .directors.kernel import BACK, FRONT, find_interface
from .linked_site import THREE, start

RELAYED = "adverts-relayed"
DOWN_INTERVAL = 3.7
"""Three adverts and the skew time of priority 100, with a margin for the messages."""


def lose_adverts(*directors):
    for director in directors:
        director.dropped.add("adverts")


@pytest.fixture(params=["load balancer", "floating IP"])
def relaying(request):
    """A pair whose network has lost all adverts for a while."""
    is_floating = request.param == "floating IP"
    with test_best_host.start() if is_floating else start() as started:
        site = started[0] if is_floating else started
        lose_adverts(*site.directors)
        site.run(8)
        yield site, *site.directors


def test_nothing_moves_and_both_warn_until_adverts_pass_again(relaying):
    site, master, backup = relaying
    for _second in range(20):
        site.run(1)
        assert master.list_problems() == backup.list_problems() == [RELAYED]
    master.dropped.clear()
    backup.dropped.clear()
    site.run_until(lambda: master.list_problems() == backup.list_problems() == [], timeout=TTL + 3, step=0.5)
    assert site.list_masters() == []


@pytest.mark.parametrize(
    "fault",
    [linked_site.cut_power, linked_site.unplug, lambda master: master.isolated.add(FRONT)],
    ids=["power", "cable", "switch"],
)
def test_the_backup_replaces_a_master_that_fails(relaying, fault):
    site, master, backup = relaying
    fault(master)
    assert site.run_until(lambda: backup.holds(VIP)) < DOWN_INTERVAL


@pytest.mark.parametrize(
    "move", [lambda master: master.send_request("standby"), linked_site.stop], ids=["standby", "stop"]
)
def test_a_planned_move_leaves_no_gap(relaying, move):
    site, master, backup = relaying
    move(master)
    for _step in range(200):
        site.run(0.05)
        assert site.list_holders()
    assert site.list_holders() == [backup]
    assert RELAYED in backup.list_problems() or not master.is_running


@pytest.mark.parametrize("index", [0, 1], ids=["master", "backup"])
@pytest.mark.parametrize(
    "event",
    [linked_site.restart, linked_site.kill_peers, linked_site.kill_vrrp, lambda director: director.reload()],
    ids=["restart", "peers", "vrrp", "reload"],
)
def test_a_new_process_moves_nothing(relaying, event, index):
    site, master, _backup = relaying
    event(site.directors[index])
    site.run(15)
    assert site.list_holders() == [master]
    assert site.list_masters() == []


def test_a_dead_application_still_moves_the_vip_at_once():
    with test_best_host.start() as (site, master, backup):
        lose_adverts(master, backup)
        site.run(8)
        site.change(test_best_host.DEAD, master)
        assert site.await_holder(backup) < 0.8


@pytest.mark.parametrize("lines", [(), ("nopreempt",), ("version 3", "advert_int 0.2")])
@pytest.mark.parametrize("deaf", [(0, 1, 2), (1,), (2,)])
def test_a_split_brain_ends_when_the_link_returns(deaf, lines):
    with start(*lines, priorities=THREE) as site:
        first, second, third = site.directors
        for one, other in ((first, second), (first, third), (second, third)):
            site.cut_link(one, other)
        lose_adverts(*(site.directors[index] for index in deaf))
        site.run(10)
        assert len(site.list_holders()) > 1
        site.restore_links()
        site.run_until(lambda: site.list_holders() == [first], timeout=8)
        settled_at = site.now
        site.run(15)
        assert site.list_arrivals(since=settled_at) == []
        assert site.neighbours[VIP] == first.macs[FRONT]


def test_a_link_on_another_network_proves_nothing():
    with start(link=BACK) as site:
        master, backup = site.directors
        master.isolated.add(FRONT)
        assert site.run_until(lambda: backup.holds(VIP)) < DOWN_INTERVAL
        site.run(15)
        assert site.list_holders() == [master, backup]
        assert "two-masters" in backup.list_problems()


def test_copies_that_have_waited_in_a_stalled_process_are_void():
    with start() as site:
        master, backup = site.directors
        lose_adverts(master, backup)
        site.run(8)
        backup.kill("peers", signal.SIGSTOP)
        site.run(1.5)
        master.cut_power()
        site.run_until(lambda: backup.holds(VIP))
        backup.kill("peers", signal.SIGCONT)
        site.run(0.5)
        assert backup.holds(VIP)


def test_one_lost_advert_raises_no_alarm():
    with start() as site:
        master, backup = site.directors
        lose_adverts(backup)
        site.run(1)
        backup.dropped.clear()
        site.run(8)
        assert not any("peer link, so" in line for line in site.log)
        assert site.list_holders() == [master]


@pytest.mark.parametrize("is_grouped", [True, False])
def test_a_nat_gateway_is_not_separated_from_its_vip(is_grouped):
    def write_rest(priority):
        group = files.sync_group("G", ("V", "GW")) if is_grouped else ""
        return group + files.instance(priority, name="GW", address=GATEWAY) + files.service(80, [R1], method="NAT")

    with start(rest=write_rest) as site:
        lose_adverts(*site.directors)
        site.run(15)
        assert site.find_receiver(VIP) is site.find_receiver(GATEWAY)
        assert len(site.list_holders()) == (1 if is_grouped else 2)


def test_a_master_that_clients_cannot_resolve_is_replaced(relaying):
    """Its port loses broadcasts too, and the link lives on its neighbour entries."""
    site, master, backup = relaying
    master.dropped.add("probes")
    assert site.run_until(lambda: backup.holds(VIP)) < DOWN_INTERVAL
    for _second in range(15):
        site.run(1)
        assert backup.holds(VIP)
    assert "two-masters" in backup.list_problems()
    master.dropped.remove("probes")
    site.run_until(lambda: len(site.list_holders()) == 1, timeout=5)


@pytest.mark.parametrize(("first", "second"), [(VIP, GATEWAY), (GATEWAY, VIP)])
def test_a_link_on_the_network_of_only_one_vip_proves_nothing(first, second):
    addresses = files.block("virtual_ipaddress", *(f"{each}/24 dev {find_interface(each)}" for each in (first, second)))
    place = f"interface {FRONT}", "virtual_router_id 80"
    texts = (
        files.global_defs([other], interface=BACK) + files.block("vrrp_instance V", *place, priority, addresses)
        for other, priority in ((2, "priority 200"), (1, "priority 100"))
    )
    with linked_site.Site(*texts) as site:
        master, backup = site.directors
        site.run(15)
        assert site.list_holders() == [master]
        master.isolated.add(FRONT)
        assert site.run_until(lambda: backup.holds(VIP)) < DOWN_INTERVAL
