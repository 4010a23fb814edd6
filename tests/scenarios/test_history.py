# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names and history of servers, from a checker in virtual time to the status, the page, the metrics and the log."""

from __future__ import annotations

import logging
import os

import pytest

from lvs_agent.checker_process.history import FLAP_WINDOW, History
from lvs_agent.checker_process.log_names import NameFilter
from lvs_agent.cli import status_text
from lvs_agent.control import events
from lvs_agent.ipc import memory_io
from lvs_agent.monitoring import metrics, problems, public_status
from lvs_agent.monitoring.page.view import View

from .directors.instant import simulation
from .pools.cases import PRIMARIES, VIP
from .pools.director import Director

ONE, TWO = PRIMARIES
SERVICE, SERVER = f"[{VIP}]:tcp:80", f"[{TWO}]:tcp:80"


@pytest.fixture(autouse=True)
def _host():
    with simulation():
        yield


def start(*features):
    director = Director(features)
    director.start()
    director.clock.advance(20)
    return director


def fail_and_return(director, times=1):
    for _time in range(times):
        director.faults[TWO] = "fail"
        director.clock.advance(20)
        director.faults.clear()
        director.clock.advance(20)


def read_status(director):
    config = {"file": "k.conf", "sha256": "", "last_refusal": [], "loaded_at": 0.0, "reloads": {}}
    checker = director.peek("checker")
    return {
        "version": "1",
        "pid": 1,
        "config": config,
        "processes": {},
        "checker": checker,
        "time": director.cluster.now,
    }


def list_codes(director):
    return [problem.code for problem in problems.collect(read_status(director))]


def render_page(status, secrets=(), known_since=0.0):
    public_status.make_public(status, [], secrets, known_since)
    return "".join(part.text for part in View(status).render(""))


def test_the_status_has_names_history_and_balancing():
    director = start()
    fail_and_return(director)
    assert status_text.render(read_status(director), colour=False, verbose=True).splitlines()[2:7] == [
        f"web {SERVICE}  2 of 2 servers get clients  NAT wrr",
        f"      [{ONE}]:tcp:80  up  for 1 min  TCP_CHECK good, 1 s ago; weight 10",
        f"  r0  {SERVER}  up  for 16 s",
        "    TCP_CHECK good, 766 ms ago; weight 10; 2 transitions; last failure 36 s ago: TCP_CHECK bad",
        "",
    ]


@pytest.mark.parametrize("features", [(), ("HTTP_GET",)])
def test_a_rising_server_shows_its_progress_and_why_it_failed(features):
    director = start("rise", *features)
    director.faults[TWO] = "fail"
    director.clock.advance(20)
    assert "last failure" not in status_text.render(read_status(director), colour=False), "its check says the same"
    director.faults.clear()
    director.clock.advance(4)
    director.edit("labels")
    for text in (status_text.render(read_status(director), colour=False), render_page(read_status(director))):
        assert "1 of 2 successes" in text
        assert "last failure" in text
        assert "r1 is down, rising" in text


def test_a_flapping_server_is_a_warning_until_it_is_steady():
    director = start()
    fail_and_return(director, 2)
    assert list_codes(director) == []
    director.replace_process("checker")
    fail_and_return(director)
    assert list_codes(director) == ["server-flapping"]
    assert "up, flapping" in render_page(read_status(director))
    director.clock.advance(FLAP_WINDOW - 100)
    assert list_codes(director) == []
    assert director.read_servers()[TWO]["transitions"] == 6


def test_restarts_of_a_drained_server_are_no_flapping():
    director = start()
    director.toggle_drain(TWO)
    fail_and_return(director, 3)
    director.toggle_drain(TWO)
    assert list_codes(director) == []


def test_waiting_for_the_first_check_is_no_transition():
    director = start("alpha")
    director.edit("port")
    director.clock.advance(20)
    assert [server["transitions"] for server in director.read_servers().values()] == [0, 0]


def test_a_server_keeps_its_history_when_its_service_moves():
    director = start()
    fail_and_return(director)
    before = director.read_servers()[TWO]
    director.edit("port")
    assert director.read_servers()[TWO]["last_failure"] == before["last_failure"]
    assert list(director.checker.pools.history.services) == [f"[{VIP}]:tcp:81"]


@pytest.mark.parametrize("text", ["", "no JSON", f'["{SERVICE}",{{"{SERVER}":[1]}}]'])
def test_without_usable_records_the_history_begins_anew(text):
    director = start()
    director.faults[TWO] = "fail"
    director.clock.advance(20)
    director.write_memory("checker-history", text)
    director.start()
    director.clock.advance(20)
    server = director.read_servers()[TWO]
    assert (server["alive"], server["transitions"], server["last_failure"]["text"]) == (False, 0, "bad")


@pytest.mark.parametrize(("is_successor", "expected"), [(True, 3), (False, None)])
def test_the_first_format_is_read_only_by_the_successor_of_its_writer(tmp_path, is_successor, expected):
    path = str(tmp_path / "succession.json")
    record = '["web",{"a":[false,7.5,3,[2.0,7.5],[7.5,"TCP_CHECK","refused"]]}]'
    (tmp_path / "succession.json.checker-history").write_text(f"memory-1 {os.getpid()}\n{record}")
    memory_io.discard(path, "checker", unless_of=os.getpid() + (not is_successor))
    services = History(memory_io.open_memory(path, "checker-history")).services
    assert (services["web"]["a"].transitions if services else None) == expected


@pytest.mark.parametrize(("since", "secrets", "shown"), [(0, [], "bad"), (0, ["bad"], "********"), (50, [], "")])
def test_the_page_shows_no_secret_in_the_last_failure_nor_one_of_an_earlier_file(since, secrets, shown):
    director = start()
    fail_and_return(director)
    status = read_status(director)
    assert f"ago: TCP_CHECK {shown}".strip() + "<" in render_page(status, secrets, since)
    assert status["checker"]["services"][0]["servers"][1]["last_failure"]["text"] == shown


def test_a_rename_changes_only_the_info_metrics():
    director = start()
    before = metrics.render(read_status(director)).splitlines()
    director.edit("labels")
    assert [line for line in metrics.render(read_status(director)).splitlines() if line not in before] == [
        f'lvs_agent_virtual_server_info{{virtual_server="{SERVICE}",virtual_server_name="shop",method="NAT",scheduler="wrr"}} 1.0',
        f'lvs_agent_real_server_info{{virtual_server="{SERVICE}",real_server="[{ONE}]:tcp:80",real_server_name="r0"}} 1.0',
        f'lvs_agent_real_server_info{{virtual_server="{SERVICE}",real_server="{SERVER}",real_server_name="r1"}} 1.0',
    ]


def test_an_odd_name_stays_text():
    odd = '<b>%s\\"\x1b'
    status = read_status(start())
    status["checker"]["services"][0]["label"] = status["checker"]["services"][0]["servers"][0]["label"] = odd
    assert 'real_server_name="<b>%s\\\\\\"\\\\x1b"' in metrics.render(status)
    assert "<b>" not in render_page(status)
    assert events.SERVER_UP.add_names("", odd).line % ("a", "b") == '<b>%s\\"\\x1b: a of b is up'


@pytest.mark.parametrize(
    ("event", "arguments", "prefix", "fields"),
    [
        (events.SERVER_DOWN, (SERVER, SERVICE), "web/r0: ", {"REAL_SERVER_NAME": "r0", "VIRTUAL_SERVER_NAME": "web"}),
        (events.SERVER_DOWN, (f"[{ONE}]:tcp:80", SERVICE), "web: ", {"VIRTUAL_SERVER_NAME": "web"}),
        (events.QUORUM_UP, (SERVICE, 1, 1), "web: ", {"VIRTUAL_SERVER_NAME": "web"}),
        (events.DRAIN, (TWO, "drained"), "r0: ", {"REAL_SERVER_NAME": "r0"}),
        (events.DRAIN, (ONE, "drained"), "", {}),
        (events.TABLE_REPAIRED, (1,), "", {}),
    ],
)
@pytest.mark.parametrize("is_removed", [False, True])
def test_the_log_gets_names_and_keeps_its_fields(event, arguments, prefix, fields, is_removed):
    services = start().checker.plan.services
    names = NameFilter(lambda: {} if is_removed and event is not events.DRAIN else services)
    names.former = services if is_removed else {}
    record = logging.LogRecord("checker", logging.INFO, "", 0, event, arguments, None)
    assert names.filter(record)
    assert (record.msg, record.getMessage()) == (event, prefix + event.line % arguments)
    added = {f"LVS_{key}": name for key, name in fields.items()}
    assert record.msg.journal_fields(arguments) == {**event.journal_fields(arguments), **added}
