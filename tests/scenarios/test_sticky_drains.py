# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sticky clients during a drain: what the agent does with the table and with expire_quiescent_template."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.ipvs import sysctls_io
from lvs_agent.ipvs.stats import DestinationStats

from . import linked_site
from .directors import files, kernel
from .directors.files import R1, R2, R3
from .test_changed_members import STICKY, Site


@pytest.fixture
def site(monkeypatch):
    """Each server has a sticky client. lost: the servers whose clients the kernel would ever have moved."""

    def write_switch(_expiry, value):
        started.expires = bool(value)
        note_losses()

    def note_losses():
        started.lost.update(server for server, weight in started.read().items() if started.expires and not weight)

    monkeypatch.setattr(kernel, "DestinationStats", lambda server, *rest: DestinationStats(server, 0, 0, 1, rest[-1]))
    monkeypatch.setattr(sysctls_io.TemplateExpiry, "_write", write_switch)
    monkeypatch.setattr(sysctls_io, "read_switch", lambda *_name: started.expires)
    service = files.service(80, [R1, R2, R3], "inhibit_on_failure", STICKY)
    with linked_site.start(rest=service, priorities=(200,), link=None) as cluster:
        started = Site(cluster, ())
        started.expires, started.lost, started.master.on_kernel_changed = True, set(), note_losses
        cluster.run(10)
        assert started.master.request("drain", server=R2, sticky=60)["ok"]
        yield started


def test_they_stay_until_the_deadline_also_with_a_new_process(site):
    site.cluster.run(20)
    site.master.kill("checker")
    site.cluster.run(39)
    assert (site.read(), site.lost) == ({R1: 1, R2: 0, R3: 1}, set())
    site.cluster.run(2)
    assert (site.expires, site.lost) == (True, {R2})


def test_a_drain_without_a_wait_moves_them_at_once(site):
    assert site.master.request("drain", server=R2)["ok"]
    assert site.lost == {R2}


def test_a_failed_server_loses_its_clients_and_stays_in_the_table(site):
    site.faults[R3] = FailureKind.REFUSED
    site.cluster.run(15)
    assert (site.read(), site.lost) == ({R1: 1, R2: 1, R3: 0}, {R3})
    limits = {one.address: one.upper for pool in site.master.kernel.destinations.values() for one in pool.values()}
    assert limits == {R1: 0, R2: 1, R3: 0}
    site.faults.clear()
    site.cluster.run(15)
    assert (site.read(), site.lost) == ({R1: 1, R2: 0, R3: 1}, {R3})


def test_a_drained_server_that_fails_loses_them(site):
    site.faults[R2] = FailureKind.REFUSED
    site.cluster.run(15)
    assert (site.read(), site.lost) == ({R1: 1, R2: 0, R3: 1}, {R2})
