# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of services together with weighted tracking, a failed `acquire`, and a master in standby."""

from __future__ import annotations

import pytest

from lvs_agent.ipc import messages

from .cluster import faults
from .cluster.world import simulated_sockets
from .test_able_master import BOUND, HTTPS, Site


@pytest.fixture(autouse=True)
def _sockets():
    with simulated_sockets():
        yield


def degrade(site, name, kind):
    """As the VRRP process reports it. kind: tracking, demoted, or "" for neither."""
    tracking, demoted = (frozenset([name] if kind == each else []) for each in ("tracking", "demoted"))
    site.machines[name].peers.on_degraded(messages.Degraded(tracking, demoted))


@pytest.mark.parametrize("kind", ["tracking", "demoted"])
def test_one_service_is_no_reason_to_move_to_a_degraded_director(kind):
    site = Site()
    degrade(site, "d2", kind)
    faults.unreachable_pool(site, "d1", HTTPS)
    site.wait(2 * BOUND)
    assert site.list_masters() == []
    degrade(site, "d2", "")
    site.wait(BOUND)
    assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("kind", ["tracking", "demoted"])
def test_a_director_stops_yielding_to_one_that_becomes_degraded(kind):
    site = Site()
    faults.unreachable_pool(site, "d1", HTTPS)
    site.wait(BOUND)
    degrade(site, "d2", kind)
    site.wait(5.0)
    assert site.list_masters() == ["d2", "d1"]
    site.wait(2 * BOUND)
    assert site.list_masters() == ["d2", "d1"]


def test_the_same_failed_tracking_on_both_does_not_prevent_a_handover():
    site = Site()
    for name in site.nodes:
        degrade(site, name, "tracking")
    faults.unreachable_pool(site, "d1", HTTPS)
    site.wait(BOUND)
    assert site.list_masters() == ["d2"]


def test_a_demoted_director_is_tried_by_a_master_that_serves_nothing_but_not_by_a_standby():
    site = Site()
    degrade(site, "d2", "demoted")
    site.wait(1.0)
    assert "d2 is impaired" in site.ask("d1", "standby")["error"]
    faults.dead_back_end(site, "d1", "")
    site.wait(BOUND)
    assert site.list_masters() == ["d2"]


def leave_in_standby_as_the_last(site):
    """Return what boots d2 again."""
    assert site.ask("d1", "standby")["ok"]
    boot = faults.stop(site, "d2", "")
    site.wait(5.0)
    assert site.list_answering() == ["d1"]
    return boot


@pytest.mark.parametrize("fault", [faults.dead_back_end, faults.no_forwarding, faults.no_ipvs])
def test_a_master_in_standby_that_cannot_serve_hands_over_with_nopreempt(fault):
    site = Site(preempt=False)
    leave_in_standby_as_the_last(site)()
    site.wait(10.0)
    fault(site, "d1", "")
    site.wait(BOUND)
    assert site.list_answering() == ["d2"]


def test_an_offer_that_nobody_takes_does_not_end_a_standby():
    site = Site()
    boot = leave_in_standby_as_the_last(site)
    repair = faults.no_ipvs(site, "d1", "")
    site.wait(10.0)
    repair()
    boot()
    site.wait(15.0)
    assert (site.list_answering(), site.routers["d1"].priority) == (["d2"], 1)


def test_with_active_active_a_weight_moves_no_clients_and_so_keeps_none():
    site = Site(shared=True)
    degrade(site, "d2", "tracking")
    faults.dead_back_end(site, "d1", "")
    site.wait(BOUND)
    assert site.list_answering() == ["d2"]
