# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What clients lose behind wlc with the corrected weights. Each server can do 13 requests a second."""

import pytest
from wlc_model import Site

WARM_UP = 20


def change(site, numbers, **settings):
    for number in numbers:
        vars(site.servers[number]).update(settings)


def measure(rate, seconds, numbers, settings, **arguments):
    """Return the site after a fault, and the share of the clients that the fault has cost."""
    site = Site(**arguments)
    site.run(WARM_UP, rate)
    change(site, numbers, **settings)
    return site, site.run(seconds, rate)


@pytest.mark.parametrize(
    ("rate", "numbers", "standing"),
    [(30, [1], 100), (20, [0, 2], 20), (30, [0, 2], 2000)],
    ids=["one has stale connections", "two have idle ones", "thousands of them"],
)
def test_standing_connections_overload_no_server(rate, numbers, standing):
    _site, uncorrected = measure(rate, 60, numbers, {"standing": standing}, corrects=False)
    _site, lost = measure(rate, 60, numbers, {"standing": standing})
    assert lost < uncorrected / 5


@pytest.mark.parametrize("fault", [{"work": 0.6}, {"hangs_for": 10}], ids=["slow", "hanging"])
def test_a_failing_server_is_avoided_during_a_correction(fault):
    site, _lost = measure(20, 20, [0, 2], {"standing": 20})
    change(site, [0], **fault)
    assert site.run(60, 20) < 0.05  # its full share would lose a sixth, or a third


@pytest.mark.parametrize("fault", [{"work": 2}, {"hangs_for": 10}], ids=["slow", "hanging"])
def test_the_stale_connections_of_one_server_excuse_no_pile_on_another(fault):
    def lose(*, corrects):
        site, _lost = measure(20, 20, [0], {"standing": 100}, corrects=corrects, workers=4)
        change(site, [1], **fault)
        return site.run(120, 20)

    assert lose(corrects=True) < lose(corrects=False) + 0.03


def test_the_correction_ends_with_the_standing_connections():
    site, _lost = measure(20, 20, [0, 2], {"standing": 20})
    change(site, [0, 2], standing=0)
    site.run(2, 20)
    assert site.has_corrected
    assert not site.correction.factors


def test_a_correction_keeps_the_shares_of_the_weights():
    site = Site(workers=20)
    change(site, [0], weight=2)
    change(site, [1], standing=50)
    site.run(30, 100)
    assert site.servers[0].total == pytest.approx(2 * site.servers[2].total, rel=0.2)
    assert site.servers[1].total == pytest.approx(site.servers[2].total, rel=0.5)


@pytest.mark.parametrize(("keeps", "share"), [(1, 1), (0.3, 1 / 3)], ids=["websockets", "some keep-alives"])
def test_a_returning_server_catches_up_with_lasting_connections(keeps, share):
    site = Site(workers=20, keeps=keeps)
    change(site, [0, 2], standing=1000)
    site.run(20, 40)
    assert site.servers[1].total >= share * sum(server.total for server in site.servers)


@pytest.mark.parametrize("seed", range(1, 9))
def test_a_returning_server_gets_its_share_of_a_pool_without_idle_connections(seed):
    """The others have connections at every look, but those are their load."""
    site = Site(workers=100, queue=0, work=10, seed=seed)
    site.run(2 * WARM_UP, 25)
    change(site, [1], weight=0)
    site.run(5, 25)
    before = site.servers[1].total
    change(site, [1], weight=1)
    site.run(60, 25)
    assert not site.has_corrected
    assert site.servers[1].total - before > 0.3 * 60 * 25


def test_a_server_that_was_slow_once_takes_the_clients_of_slow_ones():
    site, _lost = measure(30, 30, [1], {"work": 2}, work=0.01, workers=4, queue=20)
    change(site, [1], work=0.01)
    site.run(60, 30)
    change(site, [0, 2], work=2)
    assert site.run(60, 30) == 0


@pytest.mark.parametrize(
    ("rate", "numbers", "settings"),
    [
        (34, [], {}),
        (20, [1], {"work": 0.6}),
        (12, [1, 2], {"work": 1.8}),
        (25, [1], {"work": 0.04}),
        (25, [1], {"work": 0.002}),
        (20, [0, 1, 2], {"work": 0.005}),
        (20, [1], {"hangs_for": 10}),
    ],
    ids=[
        "busy",
        "one is slow",
        "two are very slow",
        "one is faster",
        "one has a cache",
        "all become fast",
        "one hangs",
    ],
)
def test_wlc_is_left_alone_where_connections_are_the_load(rate, numbers, settings):
    site, _lost = measure(rate, 120, numbers, settings)
    assert not site.has_corrected
