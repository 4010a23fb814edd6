# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status as a person reads it."""

from __future__ import annotations

import copy
import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.cli.status_text import WIDTH, render, render_frame
from lvs_agent.monitoring import problems
from lvs_agent.monitoring.status_words import duration

SERVER = {
    "name": "[192.168.140.137]:tcp:80",
    "alive": True,
    "configured_weight": 1,
    "weight": 1,
    "reasons": [],
    "traffic": {"active": 12, "inactive": 30},
    "checks": [{"check": "TCP_CHECK", "ok": True, "text": "connected", "age": 2.5}],
}
DOWN = {**SERVER, "alive": False, "weight": None, "reasons": ["down"]}
STATUS = {
    "version": "0.1.0",
    "pid": 12,
    "config": {"file": "/etc/k.conf", "sha256": "ab" * 32, "last_refusal": []},
    "processes": {"vrrp": {"pid": 13, "deaths": 0}, "checker": {"pid": 14, "deaths": 0}},
    "vrrp": {
        "instances": {
            "VI_1": {
                "state": "MASTER",
                "since_seconds": 75.2,
                "interface": "eth0",
                "virtual_router_id": 51,
                "priority": 101,
                "effective_priority": 101,
                "virtual_ipaddress": ["192.168.140.140"],
                "master": "192.168.140.141",
                "faults": [],
                "why": "no director preempts it",
            }
        }
    },
    "checker": {
        "kernel": "ok",
        "refused": [],
        "services": [
            {
                "name": "[192.168.140.140]:tcp:80",
                "quorum_up": True,
                "sorry_server": {"name": "[127.0.0.1]:tcp:80", "in": False},
                "servers": [SERVER, {**SERVER, "name": "[192.168.140.139]:tcp:80", "checks": []}],
            }
        ],
    },
}

SCREEN = """\
No problems  (lvs-agent 0.1.0)

VRRP
  VI_1  MASTER  for 1 min 15 s  192.168.140.140

[192.168.140.140]:tcp:80  2 of 2 servers get clients
  [192.168.140.137]:tcp:80  up         12 connections
  [192.168.140.139]:tcp:80  unchecked  12 connections
  [127.0.0.1]:tcp:80        waits                      sorry server"""


def list_problems(status):
    return [problem.text for problem in problems.read(status)]


def test_a_healthy_director() -> None:
    assert render(STATUS, colour=False) == SCREEN
    assert list_problems(STATUS) == []


def test_colour_adds_nothing_but_colour() -> None:
    assert re.sub("\033\\[[0-9;]*m", "", render(STATUS, colour=True)) == SCREEN


ASKED = """\
VRRP
  VI_1  MASTER  for 1 min 15 s  192.168.140.140          eth0 vrid 51 priority 254 (raised from 101)
    takeover as asked, 9 min 20 s left
  G     MASTER                  sync group of VI_1 VI_2
  VI_1 is MASTER, because no director preempts it

[192.168.140.140]:tcp:80  2 of 2 servers get clients
  [192.168.140.137]:tcp:80  drained  12 connections  TCP_CHECK connected, 2 s ago; weight 1
  [192.168.140.139]:tcp:80  drained  12 connections  weight 1
  [127.0.0.1]:tcp:80        waits                    sorry server

Drained
  192.168.140.137     3 connections of 2 clients left  cut off in 1 min 5 s
  192.168.140.139:80  a file in /etc/lvs/maintenance

Agent
  pid           12
  file          /etc/k.conf  abababababab
  kernel table  12 changes, 2 repaired after changes by others, 0 refused
  sync daemon   master on eth0, id 51"""


def test_requests_groups_drains_and_the_table() -> None:
    status: dict = copy.deepcopy(STATUS)
    status["vrrp"]["instances"]["VI_1"]["effective_priority"] = 254
    status["vrrp"]["groups"] = {"G": {"state": "MASTER", "members": ["VI_1", "VI_2"]}}
    status["vrrp"]["mastership"] = {"VI_1": {"asked": "takeover", "seconds_left": 560.4}}
    status["checker"]["drains"] = [
        {"server": "192.168.140.137", "connections": 3, "clients": 2, "seconds_left": 65.0},
        {"server": "192.168.140.139:80", "maintenance": "/etc/lvs/maintenance"},
    ]
    for server in status["checker"]["services"][0]["servers"]:
        server["reasons"] = ["drained"]
    status["checker"]["counters"] = {"changes": 12, "repaired": 2, "refused": 0}
    status["checker"]["sync_daemons"] = [{"role": "master", "interface": "eth0", "id": 51}]
    assert render(status, colour=False, verbose=True).partition("\n\n")[2] == ASKED


def test_what_is_announced_to_which_routers() -> None:
    status: dict = copy.deepcopy(STATUS)
    status["checker"]["announced"] = {
        "withdrawn": False,
        "addresses": {"192.0.2.80": "announced", "2001:db8::80": "last resort"},
        "routers": {"192.0.2.1": "Established", "2001:db8::1": "Connect"},
    }
    shown = render(status, colour=False)
    assert shown.endswith("\n\nAnnounced\n  192.0.2.80    announced\n  2001:db8::80  last resort")
    assert list_problems(status) == [
        "the router 2001:db8::1 gets no routes: its BGP session is in state Connect",
        "2001:db8::80 is advertised only as a last resort",
    ]
    status["checker"]["announced"]["withdrawn"] = True
    assert "Announced (this director is withdrawn, as asked)" in render(status, colour=False)


def test_a_share_says_what_holds_for_this_director() -> None:
    share = {"share": 0.0, "directors": {}, "agreed": False, "drained": False, "trouble": ""}
    standby = {**share, "directors": {"192.0.2.3": 1.0}, "agreed": True, "drained": True}
    shown = render({**STATUS, "peers": {"shares": {"192.0.2.80": share, "192.0.2.81": standby}}}, colour=False)
    assert "  192.0.2.80  0.0 % of the clients here  no agreement known  moving\n" in shown
    assert "  192.0.2.81  0.0 % of the clients here  192.0.2.3 100 %     this director stands by\n" in shown


def test_a_picture_fits_the_terminal_and_is_drawn_over_the_one_before() -> None:
    picture = render_frame(render(STATUS, colour=True), "12:00:00", 6, 30)
    assert picture.startswith("\033[H12:00:00\033[K\n")
    assert picture.endswith("\033[K\033[J")
    lines = [re.sub("\033\\[[0-9;]*[mKHJ]", "", line) for line in picture.split("\n")]
    assert len(lines) == 6
    assert max(map(len, lines)) == 30
    assert lines[-1] == "... 5 more lines: lvs-agent st"
    painted = [line for line in picture.split("\n") if "\033[32m" in line]
    assert all(line.count("\033[0m") >= line.count("\033[32m") for line in painted)


@pytest.mark.parametrize(
    ("path", "value", "says"),
    [
        (("config", "last_refusal"), ["k.conf:3:1: error[x]: y"], "refused"),
        (("processes", "vrrp", "deaths"), 2, "died 2 times"),
        (("processes", "vrrp", "deaths"), 1, "died once"),
        (("processes", "checker", "silent"), True, "does not respond"),
        (("vrrp", "instances", "VI_1", "faults"), ["interface eth0 is down"], "VI_1 is in FAULT: interface eth0"),
        (("checker", "kernel"), "no IPVS", "cannot be used: no IPVS"),
        (("checker", "refused"), ["-A -t x"], "refuses -A -t x"),
        (("checker", "services", 0, "quorum_up"), False, "no quorum"),
        (("checker", "services", 0, "servers"), [DOWN], "every server is down"),
        (("checker", "services", 0, "servers"), [SERVER, DOWN], "is down"),
        (("vrrp",), None, None),
    ],
)
def test_trouble_stands_first(path: tuple, value: object, says: str) -> None:
    status: dict = copy.deepcopy(STATUS)
    place = status
    for step in path[:-1]:
        place = place[step]
    place[path[-1]] = value
    second = render(status, colour=False).splitlines()[1]
    assert (second.startswith("! ") and says in second) if says else second == ""


@given(st.lists(st.text("ab -:", min_size=1, max_size=260), min_size=5, max_size=5), st.booleans(), st.booleans())
def test_no_line_is_too_long_and_folding_loses_nothing(texts, colour, verbose) -> None:
    label, name, result, cause, address = texts
    status: dict = copy.deepcopy(STATUS)
    failed = [{"check": "X", "ok": False, "up": False, "text": result, "age": 1.0}]
    status["checker"]["services"][0].update(label=name, servers=[SERVER, {**DOWN, "label": label, "checks": failed}])
    status["vrrp"]["instances"]["VI_1"]["virtual_ipaddress"] = [address]
    status["problems"] = [{"code": "new", "severity": "critical", "subject": "", "text": cause}]
    shown = re.sub("\033\\[[0-9;]*m", "", render(status, colour=colour, verbose=verbose))
    assert max(map(len, shown.splitlines())) <= WIDTH == 100
    assert all("".join(text.split()) in "".join(shown.split()) for text in texts)


def test_no_remedy_comes_before_a_cause() -> None:
    rows = [
        {"code": "new", "severity": severity, "subject": "", "text": f"cause {number}", "remedy": f"remedy {number}"}
        for number, severity in enumerate(("critical", "critical", "warning"))
    ]
    assert render({**STATUS, "problems": rows}, colour=False).partition("\n\n")[0].splitlines() == [
        "Critical  (lvs-agent 0.1.0)",
        *("! cause 0", "! cause 1", "! cause 2"),
        *("help: remedy 0", "help: remedy 1"),
    ]


@pytest.mark.parametrize(
    ("keys", "reason"),
    [
        ({}, "kept because no server passes"),
        ({"floor": 1}, "kept by the floor of 1"),
        ({"one_primary": True}, "kept because it has not denied that it is the primary"),
    ],
)
def test_a_kept_server_has_only_its_own_reason(keys, reason) -> None:
    status: dict = copy.deepcopy(STATUS)
    kept = {**SERVER, "alive": False, "held": True, "reasons": ["kept"], "checks": []}
    status["checker"]["services"][0].update(keys, servers=[kept], sorry_server=None)
    assert render(status, colour=False).endswith(f" {reason}")


def test_a_udp_server_shows_its_flows() -> None:
    status: dict = copy.deepcopy(STATUS)
    status["checker"]["services"][0]["name"] = "[192.168.140.140]:udp:53"
    assert "  42 flows\n" in render(status, colour=False)


@pytest.mark.parametrize(
    ("seconds", "text"),
    [(0.85, "850 ms"), (12.9, "12 s"), (185, "3 min 5 s"), (7800, "2 h 10 min"), (356400, "4 d 3 h"), (86400, "1 d")],
)
def test_duration(seconds: float, text: str) -> None:
    assert duration(seconds) == text
