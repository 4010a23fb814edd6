# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed server keeps its connections, but not for long if it gives errors while another one works."""

import contextlib
from operator import methodcaller

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checker_process.resets_io import Resets
from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2, R3
from .test_client_watch import OPEN, Traffic

TIMEOUT = 6
ERROR, SILENT = FailureKind.BAD_RESPONSE, FailureKind.SILENT
SHORT = f"bad_response_timeout {TIMEOUT}"


@contextlib.contextmanager
def start(*keywords, scheduler="wlc", priorities=(200,)):
    """Yield the site, whose `faults` has the kind of failure by server."""
    service = files.service(80, [R1, R2], "inhibit_on_failure", *map(files.own, keywords))
    service = service.replace("wrr", scheduler).replace("delay_loop 2", "delay_loop 1")
    service = service.replace("delay_before_retry 1", "delay_before_retry 0.2")
    service = service.replace("TCP_CHECK {", "HTTP_GET {\nurl {\npath /\n}")
    with linked_site.start(rest=service, priorities=priorities, link=None) as site:
        site.faults = {}

        def respond(check):
            kind = site.faults.get(check.endpoint.address)
            return 0.01, Outcome(False, "nonsense", kind=kind) if kind else Outcome(True, "")

        for director in site.directors:
            director.run_check = respond
        yield site


def read_weight(director):
    """Return that of R1; None if it has left the table."""
    (servers,) = director.kernel.destinations.values()
    return next((server.weight for server in servers.values() if server.address == R1), None)


def watch(site, seconds):
    """Return all weights that R1 has in that time."""
    director = site.directors[0]
    seen = {read_weight(director)}
    director.on_kernel_changed = lambda: seen.add(read_weight(director))
    site.run(seconds)
    return seen


def test_a_web_server_has_time_to_finish_and_leaves_after_9_seconds():
    with start("redispatch", "bad_response_grace 4") as site:
        director, site.faults[R1] = site.directors[0], ERROR
        assert None not in watch(site, 9)
        site.run(2)
        assert read_weight(director) is None
        assert director.peek("checker")["services"][0]["servers"][0]["reasons"] == ["down", "clients-moved"]
        site.faults.clear()
        site.run_until(lambda: read_weight(director))


@pytest.mark.parametrize(
    ("faults", "keywords", "scheduler"),
    [
        ({R1: SILENT}, [SHORT], "wlc"),
        ({R1: FailureKind.UNREACHABLE}, [SHORT], "wlc"),
        ({R1: FailureKind.REFUSED}, [SHORT], "wlc"),
        ({R1: ERROR, R2: ERROR}, [SHORT], "wlc"),
        ({R1: ERROR, R2: ERROR}, [SHORT, "fail_open"], "wlc"),
        ({R1: ERROR}, [SHORT, "floor 2"], "wlc"),
        ({R1: ERROR}, [SHORT], "mh"),
        ({R1: ERROR}, [], "wlc"),
        ({R1: ERROR}, ["redispatch", "bad_response_timeout 0"], "wlc"),
    ],
    ids=[
        "silent",
        "unreachable",
        "it finishes",
        "all fail",
        "fail_open",
        "floor",
        "a hash",
        "keepalived's file",
        "off",
    ],
)
def test_these_stay_in_the_table(faults, keywords, scheduler):
    with start(*keywords, scheduler=scheduler) as site:
        site.faults.update(faults)
        assert None not in watch(site, 2 * TIMEOUT if SHORT in keywords else 30)


@pytest.mark.parametrize("before", [{R1: ERROR, R2: ERROR}, {R1: SILENT}], ids=["a shared fault", "silence"])
def test_the_time_begins_with_an_error_beside_a_working_server(before):
    with start(SHORT, "fail_open") as site:
        site.faults.update(before)
        site.run(2 * TIMEOUT)
        site.faults = {R1: ERROR}
        assert None not in watch(site, TIMEOUT - 1)
        assert None in watch(site, 5)


def test_a_server_that_falls_silent_after_an_error_stays_until_its_next_error():
    with start(SHORT) as site:
        for kind, seconds, weight in ((ERROR, 3, 0), (SILENT, 2 * TIMEOUT, 0), (ERROR, 2, None), (SILENT, 3, None)):
            site.faults[R1] = kind
            site.run(seconds)
            assert read_weight(site.directors[0]) == weight


@pytest.mark.parametrize(
    "disturb",
    [methodcaller("kill", "checker"), methodcaller("restart"), methodcaller("reload")],
    ids=["a new checker", "a restart", "a reload"],
)
def test_the_time_and_its_end_are_remembered(disturb):
    with start(SHORT) as site:
        site.faults[R1] = ERROR
        site.run(TIMEOUT - 2)
        disturb(site.directors[0])
        site.run(4.5)
        disturb(site.directors[0])
        assert watch(site, 4) == {None}


def test_a_backup_keeps_its_copies_and_acts_as_soon_as_it_is_master():
    with start(SHORT, priorities=(200, 100)) as site:
        master, backup = site.directors
        site.faults[R1] = ERROR
        site.run(2 * TIMEOUT)
        assert (read_weight(master), read_weight(backup)) == (None, 0)
        assert master.request("standby")["ok"]
        site.run(1)
        assert (read_weight(master), read_weight(backup)) == (0, None)


@pytest.mark.parametrize("scheduler", ["wlc", "mh"])
@pytest.mark.parametrize(
    ("drain", "seconds_of_errors_before"),
    [
        (methodcaller("request", "drain", server=R1), 0),
        (methodcaller("request", "drain", server=R1), 3),
        (lambda director: director.reload(director.text.replace(f"{R1} 80 {{", f"{R1} 80 {{\nweight 0")), 3),
        (lambda director: director.reload(director.text.replace(R1, R3)), 0),
    ],
    ids=["drain", "drain after the errors have begun", "weight 0", "removed from the file"],
)
def test_a_drained_server_finishes_its_connections(monkeypatch, drain, seconds_of_errors_before, scheduler):
    freed = []
    Traffic(monkeypatch).connect(R1, OPEN)
    monkeypatch.setattr(Resets, "free_clients", lambda _resets, _service, servers: freed.extend(*servers.values()))
    with start(SHORT, "drain_timeout 300", scheduler=scheduler) as site:
        site.faults[R1] = ERROR
        site.run(seconds_of_errors_before)
        drain(site.directors[0])
        assert None not in watch(site, 3 * TIMEOUT)
        assert freed == []


def test_a_server_that_fails_and_then_leaves_the_file_does_not_give_errors_for_its_whole_drain_timeout(monkeypatch):
    freed = []
    Traffic(monkeypatch).connect(R1, OPEN)
    monkeypatch.setattr(Resets, "free_clients", lambda _resets, _service, servers: freed.extend(*servers.values()))
    with start(SHORT, "drain_timeout 300") as site:
        director, site.faults[R1] = site.directors[0], ERROR
        site.run(3)
        director.reload(director.text.replace(R1, R3))
        assert None not in watch(site, TIMEOUT - 3)
        assert None in watch(site, 4)
        assert [server.address for server in freed] == [R1]
