# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's real processes probe and judge, and no result moves a VIP."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2


def list_codes(director, severity="critical"):
    return [problem["code"] for problem in director.read_status()["problems"] if problem["severity"] == severity]


@pytest.mark.parametrize("server", [R1, R2])
def test_a_server_that_passes_its_check_and_fails_clients_is_reported(server):
    with linked_site.start(rest=files.service(80, [R1, R2])) as site:
        master, backup = site.directors
        site.run(30)
        site.broken_paths.add(server)
        site.run_until(lambda: list_codes(backup) == ["not-served"], timeout=60, step=1)
        assert site.list_holders() == [master]
        site.broken_paths.clear()
        site.run_until(lambda: not list_codes(backup), timeout=20, step=1)


@pytest.mark.parametrize(
    ("kind", "severity"),
    [
        (FailureKind.BAD_RESPONSE, "warning"),
        (FailureKind.SILENT, "warning"),
        (FailureKind.REFUSED, "critical"),
        (FailureKind.UNREACHABLE, "critical"),
    ],
)
def test_a_service_that_fails_open_is_critical_only_if_its_servers_cannot_be_reached(kind, severity):
    service = files.service(80, [R1, R2], files.own("fail_open"))
    service = service.replace("TCP_CHECK {", "HTTP_GET {\nurl {\npath /health\n}")
    with linked_site.start(rest=service, priorities=(200,), link=None) as site:
        (master,) = site.directors
        master.run_check = lambda _check: (0.01, Outcome(False, "nonsense", kind=kind))
        site.run_until(lambda: "all-servers-down" in list_codes(master, severity), timeout=30, step=1)


@pytest.mark.parametrize("stops", [False, True])
def test_a_restart_in_an_outage_does_not_end_the_alarm(stops):
    with linked_site.start(rest=files.service(80, [R1, R2])) as site:
        master, backup = site.directors
        site.run(30)
        site.broken_paths.update((R1, R2))
        site.run_until(lambda: list_codes(master) == ["not-served"], timeout=60, step=1)
        for director in (backup, master):
            if stops:
                director.stop()
                site.run(10)
                director.start()
            else:
                director.restart()
            site.run(5)
        site.run(90)
        assert list_codes(master) == ["not-served"]
