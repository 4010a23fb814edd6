# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replica behind a balanced VIP gets no clients, and is a problem only if something else is wrong with it."""

import pytest

from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2

CHECK = files.block("HTTP_GET", files.block("url", "path /primary"))
SERVICE = files.service(5432, [R1, R2], files.own("standby_status 503")).replace(files.CHECK, CHECK)


@pytest.mark.parametrize(
    ("statuses", "problems"),
    [({R1: 200, R2: 503}, []), ({R1: 200, R2: 500}, ["server-down"]), ({R1: 503, R2: 503}, ["all-servers-down"])],
)
def test_only_a_healthy_replica_beside_a_primary_is_no_problem(statuses, problems):
    def respond(check):
        status = statuses[check.endpoint.address]
        return 0.01, Outcome(status == 200, "nonsense", status=status)

    with linked_site.start(rest=SERVICE, priorities=(200,), link=None) as site:
        (director,) = site.directors
        director.run_check = respond
        site.run(10)
        assert sorted(director.list_problems()) == problems
        assert all(server.address != R2 for each in director.kernel.destinations.values() for server in each.values())


def test_a_slow_check_that_began_in_an_outage_does_not_fail_after_it():
    service = files.service(5432, [R1], files.own("reset_connections"))
    checks = f"{files.CHECK}\n{CHECK}".replace("HTTP_GET {", "HTTP_GET {\nconnect_timeout 15\nretry 0")
    with linked_site.start(rest=service.replace(files.CHECK, checks), priorities=(200,), link=None) as site:
        (director,) = site.directors
        (servers,) = director.kernel.destinations.values()
        repair = linked_site.cut_back_end(director)
        site.run_until(lambda: not servers)
        repair()
        site.run_until(lambda: servers)
        for _step in range(30):
            site.run(0.5)
            assert servers


def test_a_master_that_loses_all_servers_yields_before_it_ends_their_connections():
    service = files.service(5432, [R1, R2], files.own("reset_connections")).replace("delay_loop 2", "delay_loop 1")
    with linked_site.start(rest=service) as site:
        master, backup = site.directors
        (servers,) = master.kernel.destinations.values()
        linked_site.cut_back_end(master)
        site.run_until(lambda: len(servers) < 2)
        assert site.list_holders() == [backup]
