# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that fails open goes on doing so in a new process, and the status says so."""

import pytest

from . import linked_site
from .directors import files
from .directors.files import R1, R2


def list_serving(director):
    (servers,) = director.kernel.destinations.values()
    return sorted(server.address for server in servers.values() if server.weight)


@pytest.mark.parametrize("disturb", [linked_site.restart, linked_site.kill_checker])
def test_all_serve_until_one_recovers(disturb):
    with linked_site.start(rest=files.service(80, [R1, R2], files.own("fail_open"))) as site:
        master = site.directors[0]
        site.dead_servers.add(R1)
        site.run_until(lambda: list_serving(master) == [R2])
        site.dead_servers.add(R2)
        site.run_until(lambda: list_serving(master) == [R1, R2])
        disturb(master)
        for _step in range(50):
            site.run(0.1)
            assert list_serving(master) == [R1, R2]
        assert any("fails open" in problem["text"] for problem in master.read_status()["problems"])
        site.dead_servers.remove(R1)
        site.run_until(lambda: list_serving(master) == [R1])


def test_a_master_that_has_lost_its_servers_still_yields():
    with linked_site.start(rest=files.service(80, [R1, R2], files.own("fail_open"))) as site:
        linked_site.cut_back_end(site.directors[0])
        site.run(linked_site.BOUND)
        assert site.list_holders() == [site.directors[1]]


@pytest.mark.parametrize(("keyword", "limited"), [(files.own("sloppy_tcp"), {R1}), ("", set())])
def test_a_hashed_service_avoids_a_silent_server_before_it_is_down(keyword, limited):
    service = files.service(80, [R1, R2], "mh-fallback", "inhibit_on_failure", keyword)
    with linked_site.start(rest=service.replace("wrr", "mh").replace("retry 1", "retry 3")) as site:
        (servers,) = site.directors[0].kernel.destinations.values()
        site.dead_servers.add(R1)
        site.run(5)
        assert list_serving(site.directors[0]) == [R1, R2]
        assert {server.address for server in servers.values() if server.upper} == limited
        site.dead_servers.clear()
        site.run_until(lambda: not any(server.upper for server in servers.values()), timeout=5)


@pytest.mark.parametrize("seconds", [2.0, 2.4, 2.8, 3.2, 3.6, 4.0])
def test_a_short_loss_of_all_servers_leaves_the_hash_as_it_is(seconds):
    service = files.service(80, [R1, R2], "mh-fallback", "inhibit_on_failure", files.own("sloppy_tcp\nfail_open"))
    service = service.replace("wrr", "mh").replace("delay_loop 2", "delay_loop 1")
    with linked_site.start(rest=service, priorities=(200,), link=None) as site:
        site.clock.call_later(seconds, linked_site.cut_back_end(site.directors[0]))
        for _step in range(200):
            site.run(0.05)
            assert list_serving(site.directors[0]) == [R1, R2]
