# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of services together with tracking, a failed `acquire`, a standby, a takeover and a return."""

import signal

import pytest

from . import linked_site as faults
from .directors import files
from .directors.files import R1, R2, VIP
from .linked_site import BOUND, MAIL, SERVICES, TRACK, WEB, lose, read_instance, start

WEIGHTED = SERVICES + files.script("app", "weight -20")
ACQUIRE = files.own('acquire "/bin/true app"')


def demote(site, director):
    director.failing_scripts.add("app")
    assert director.request("takeover")["ok"]
    site.run_until(lambda: director.read_status()["vrrp"]["acquisitions"]["V"]["demoted"], step=1)
    director.request("end")
    site.run(5)
    site.began_at = site.now


def test_one_service_is_no_reason_to_move_to_a_director_whose_tracking_fails():
    with start(TRACK, rest=WEIGHTED) as site:
        d1, d2 = site.directors
        d2.failing_scripts.add("app")
        lose(d1, R2)
        site.run(2 * BOUND)
        assert site.list_masters() == []
        d2.failing_scripts.clear()
        site.run(BOUND)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize(("line", "seconds"), [(TRACK, 5), (ACQUIRE, 15)], ids=["tracking", "acquire"])
def test_a_director_stops_yielding_to_one_that_becomes_degraded(line, seconds):
    with start(line, rest=WEIGHTED) as site:
        d1, d2 = site.directors
        lose(d1, R2)
        if line == TRACK:
            site.run(BOUND)
        d2.failing_scripts.add("app")
        site.run(seconds)
        assert site.list_masters() == ["d2", "d1"]
        site.run(2 * BOUND)
        assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize(("failing", "masters"), [("app", ["d2"]), ("uplink", [])])
def test_of_two_directors_with_failed_tracking_the_heavier_weight_counts(failing, masters):
    track = files.block("track_script", "app", "uplink")
    with start(track, rest=WEIGHTED + files.script("uplink", "weight -90")) as site:
        d1, d2 = site.directors
        d1.failing_scripts.add("app")
        d2.failing_scripts.add(failing)
        lose(d1, R2)
        site.run(BOUND)
        assert site.list_masters() == masters


@pytest.mark.parametrize(("floor", "weight"), [(files.own("floor 50%"), ""), ("", "weight -150"), ("", "")])
def test_a_tracked_quorum_outranks_the_comparison(floor, weight):
    rest = files.own(files.block("vrrp_track_check pool", f"quorum_of {VIP} 80", weight))
    rest += files.service(80, [R1], floor) + files.service(25, [R2])
    with start(files.own(files.block("track_check", "pool")), rest=rest) as site:
        d1, d2 = site.directors
        lose(d2, R2)
        site.run(BOUND)
        lose(d1, R1)
        site.run(BOUND + 4)
        assert site.list_served() == [WEB]
        site.run(30)
        assert site.list_masters() == ["d2"]


def test_a_demoted_director_is_tried_only_by_a_master_that_serves_nothing():
    with start(ACQUIRE) as site:
        d1, d2 = site.directors
        demote(site, d2)
        assert "192.0.2.2 is impaired" in d1.request("standby")["error"]
        lose(d1, R2)
        site.run(2 * BOUND)
        assert site.list_masters() == []
        faults.cut_back_end(d1)
        site.run(BOUND)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("fault", [faults.cut_back_end, faults.stop_forwarding, faults.remove_ipvs])
def test_a_master_in_standby_that_cannot_serve_hands_over_with_nopreempt(fault):
    with start("nopreempt", priorities=(200, 20)) as site:  # too low for a brief offer
        d1, d2 = site.directors
        assert d1.request("standby")["ok"]
        d2.stop()
        site.run(5)
        d2.start()
        site.run(10)
        assert site.list_holders() == [d1]
        fault(d1)
        site.run(BOUND)
        assert site.list_holders() == [d2]


def test_an_offer_that_nobody_takes_does_not_end_a_standby():
    with start() as site:
        d1, d2 = site.directors
        assert d1.request("standby")["ok"]
        d2.stop()
        repair = faults.remove_ipvs(d1)
        site.run(10)
        repair()
        d2.start()
        site.run(15)
        assert site.list_holders() == [d2]
        assert read_instance(d1)["effective_priority"] == 1


@pytest.mark.parametrize("line", ["", "nopreempt"])
def test_a_director_in_standby_serves_while_the_master_has_no_servers(line):
    with start(line) as site:
        d1, d2 = site.directors
        assert d1.request("standby")["ok"]
        repair = faults.cut_back_end(d2)
        site.run(BOUND)
        assert site.list_served() == [MAIL, WEB]
        site.run(30)
        repair()
        site.run(20)
        assert site.list_masters() == ["d2", "d1", "d2"]
        assert read_instance(d1)["priority_reasons"] == ["standby"]


@pytest.mark.parametrize("fault", [faults.cut_back_end, faults.remove_ipvs])
@pytest.mark.parametrize("is_cancelled", [True, False])
def test_the_end_of_a_takeover_gives_nothing_to_a_director_that_cannot_serve(fault, is_cancelled):
    with start() as site:
        d1, d2 = site.directors
        assert d2.request("takeover", seconds=40)["ok"]
        fault(d1)
        site.run(BOUND)
        if is_cancelled:
            assert d2.request("end")["ok"]
        site.run(45)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("is_cancelled", [True, False])
def test_a_takeover_and_its_end_set_the_filter_first(is_cancelled):
    with start() as site:
        d1, d2 = site.directors
        site.run(10)
        d1.nft_seconds = d2.nft_seconds = 0.8
        assert d2.request("takeover", seconds=15)["ok"]
        site.run(10)
        if is_cancelled:
            assert d2.request("end")["instances"] == {"V": "BACKUP"}
        site.run(10)
        assert [arrival.has_filter for arrival in site.list_arrivals(since=site.began_at)] == [True, True]


@pytest.mark.parametrize("order", ["fails first", "returns first", "link is cut", "peers process is stuck"])
def test_a_return_does_not_block_a_failover(order):
    with start(TRACK, rest=SERVICES + files.script("app", "weight -150")) as site:
        d1, d2 = site.directors
        d2.stop()
        site.run(3)
        if order == "fails first":
            d1.failing_scripts.add("app")
        d2.start(d2.text + files.service(81, [R1]))
        if order != "fails first":
            site.run(6)
            assert read_instance(d2)["priority_reasons"] == ["returning"]
        if order == "link is cut":
            site.cut_link(d1, d2)
        elif order == "peers process is stuck":
            d1.kill("peers", signal.SIGSTOP)
        d1.failing_scripts.add("app")
        site.run(6)
        assert site.list_holders() == [d2]


@pytest.mark.parametrize(("link", "seconds"), [("eth0", BOUND + 1), ("eth1", 15)])
def test_a_return_does_not_wait_for_a_master_that_has_lost_its_servers(link, seconds):
    with start(link=link) as site:
        d1, d2 = site.directors
        d1.stop()
        site.run(5)
        d1.start(d1.text + files.service(81, [R1]))
        site.run(6)
        faults.cut_back_end(d2)
        site.run(seconds)
        assert site.list_masters() == ["d2", "d1"]


def test_a_return_does_not_preempt_an_equal_priority():
    with start(priorities=(100, 100)) as site:
        site.run(10)
        assert [arrival.director.name for arrival in site.arrivals] == ["d1"]
