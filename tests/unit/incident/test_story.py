# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is told of nights whose truth is known: each event with its cause, as far as the logs prove it."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import report
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident.times import clock

from lvs_agent.control import events

from .journals import BEGIN, SERVICE, VIP, Host

UP, LOST = "down timer expired", "advert with higher priority"
SERVER = "192.0.2.11:80"


RELOAD = Path(__file__).parents[2] / "vectors" / "log" / "keepalived-2.2.7-reload.txt"
VECTORS = Path(__file__).parents[2] / "vectors" / "log" / "keepalived-2.2.7.txt"


def build_report(missing=None, **hosts):
    return report.report({name: host.answer() for name, host in hosts.items()}, missing or {}, BEGIN, BEGIN + 600)


def causes(incident, kind="vrrp-state"):
    return [
        (one["host"], round(one["at"] - BEGIN, 1), one["cause"]) for one in incident["events"] if one["kind"] == kind
    ]


def at(seconds):
    return clock(BEGIN + seconds)


def state(host, when, before, after, reason):
    return host.log(when, events.VRRP_STATE, "VI_1", before, after, reason)


def test_adverts_that_are_lost_one_way():
    d1 = state(Host(), 100.1, "MASTER", "BACKUP", LOST)
    d2 = state(Host(priority=150, preempt=False), 100.0, "BACKUP", "MASTER", UP)
    incident = build_report(d1=d1, d2=d2)
    assert causes(incident) == [
        (
            "d2",
            100.0,
            f"d1's adverts stopped reaching d2 at {at(96.4)}, though d1 was still master; 3.6 s later d2 took over",
        ),
        ("d1", 100.1, "d1 heard d2, which has higher priority, and stepped down"),
    ]
    assert [(one["sender"], one["host"]) for one in incident["missed"]] == [("d1", "d2")]
    assert [(one["host"], one["begin"], one["end"]) for one in incident["masters"]] == [
        ("d1", None, BEGIN + 100.1),
        ("d2", BEGIN + 100.0, None),
    ]


def test_a_higher_rank_proves_no_lost_advert():
    d1 = state(Host(), 100.1, "MASTER", "BACKUP", LOST)
    d2 = state(Host(priority=150), 100.0, "BACKUP", "MASTER", UP)
    assert causes(build_report(d1=d1, d2=d2))[0][2] == "it ranks higher than d1, which was master"


def test_two_masters_are_told():
    d1 = state(Host(priority=150), 10.0, "BACKUP", "MASTER", UP)
    d2 = state(Host(), 100.0, "BACKUP", "MASTER", UP)
    state(d2, 160.0, "MASTER", "BACKUP", LOST)
    incident = build_report(d1=d1, d2=d2)
    assert [(one["hosts"], one["end"] - one["begin"]) for one in incident["odd"] if one["hosts"]] == [
        (("d1", "d2"), 60.0)
    ]
    assert f"d1 and d2 were both master of {VIP} for 1 min 0 s, from {at(100)} to {at(160)}" in incident["summary"]


def test_a_director_that_logged_nothing_proves_nothing():
    incident = build_report(d1=state(Host(), 100.0, "BACKUP", "MASTER", UP), d2=Host())
    assert causes(incident) == [("d1", 100.0, "d1 heard no master")]
    assert incident["odd"] == []


def test_nobody():
    d1 = state(state(Host(), 50.0, "MASTER", "FAULT", "interface eth0 is down"), 100.0, "FAULT", "BACKUP", "recovered")
    incident = build_report(d1=d1, d2=state(Host(), 400.0, "FAULT", "BACKUP", "recovered"))
    assert [(one["hosts"], one["begin"] - BEGIN, one["end"] - BEGIN) for one in incident["odd"]] == [((), 50, 600)]


def test_a_power_cut():
    d1 = state(Host(priority=150), 10.0, "BACKUP", "MASTER", UP).start(130.0, last=97.0)
    state(d1, 140.0, "INIT", "BACKUP", "startup")
    d2 = state(Host(), 100.6, "BACKUP", "MASTER", UP)
    incident = build_report(d1=d1, d2=d2)
    why = (
        f"d1 went down without a shutdown (power, or a crash): its journal ends at {at(97)},"
        f" and it started again at {at(130)}"
    )
    assert ("d2", 100.6, why) in causes(incident)
    assert causes(incident, "start") == [
        ("d1", 130.0, "without a shutdown before: its power was cut, or it crashed; its journal ends 33.0 s before")
    ]
    nobody = [one for one in incident["odd"] if one["begin"] > BEGIN + 50]
    assert [(one["hosts"], round(one["end"] - one["begin"], 1)) for one in nobody] == [((), 3.6)]


def test_a_file_with_a_mistake():
    finding = "/etc/keepalived/keepalived.conf:8:23: error[out-of-range]: virtual_router_id: 999 is out of range"
    d1 = (
        Host()
        .log(100.0, events.REFUSED, "/etc/keepalived/keepalived.conf")
        .say(100.0, f"{finding}\n  help: less", level=4)
    )
    incident = build_report(d1=d1, d2=Host())
    (row,) = incident["events"]  # the mistake has no row of its own
    assert f"d1 at {at(100)}: {finding}" in incident["summary"]
    assert row["what"] == "/etc/keepalived/keepalived.conf is refused, the running configuration stays"
    assert row["cause"] == finding


def test_a_master_that_steps_down():
    d1 = Host(priority=150).say(99.9, "script web exit status 1")
    state(d1, 100.0, "MASTER", "FAULT", "script web")
    d2 = state(Host(), 100.6, "BACKUP", "MASTER", UP)
    assert causes(build_report(d1=d1, d2=d2)) == [
        ("d1", 100.0, "script web: exit status 1"),
        ("d2", 100.6, f"d1 stepped down at {at(100)}: script web"),
    ]


def test_a_link_that_is_down():
    d1 = Host(priority=150).hear(99.8, "e1000e 0000:00:19.0 eth0: NIC Link is Down")
    state(d1, 100.0, "MASTER", "FAULT", "interface eth0 is down")
    assert causes(build_report(d1=d1, d2=Host()))[0][2] == (
        "interface eth0 is down; the kernel: e1000e 0000:00:19.0 eth0: NIC Link is Down"
    )


def test_a_wrong_reload():
    d1 = state(Host(priority=150), 10.0, "BACKUP", "MASTER", UP)
    d2 = Host().log(98.0, events.RELOADED, "/etc/keepalived/keepalived.conf")
    d2.say(98.5, "(VI_1) discarded an advert from 192.0.2.1: auth_data", level=4)
    state(d2, 101.0, "BACKUP", "MASTER", UP)
    assert causes(build_report(d1=d1, d2=d2))[1][2] == (
        f"d2 refused d1's adverts: auth_data. d2 had reloaded its file at {at(98)}"
    )


def test_a_master_that_stood_still():
    d1 = state(Host(priority=150), 10.0, "BACKUP", "MASTER", UP)
    d1.say(105.0, "(VI_1) its own timer was served 8.123 s late: late_timer", level=4)
    d2 = state(Host(), 100.0, "BACKUP", "MASTER", UP)
    assert causes(build_report(d1=d1, d2=d2))[1][2] == "d1 sent no adverts in time: its timer fired 8.123 s late"


def test_a_master_for_a_moment_is_named():
    d1 = state(state(Host(priority=150), 100.004, "BACKUP", "MASTER", UP), 100.03, "MASTER", "INIT", "shutdown")
    d2 = state(Host(), 100.0, "MASTER", "BACKUP", LOST)
    assert causes(build_report(d1=d1, d2=d2))[0][2] == "d2 heard d1, which has higher priority, and stepped down"


def test_names_as_the_engines_log_them():
    d1 = Host()
    for second in (100.0, 110.0, 120.0):
        d1.log(second, events.SERVER_DOWN, "[192.0.2.11]:tcp:80", f"[{VIP}]:tcp:80")
        d1.log(second, events.QUORUM_DOWN, f"[{VIP}]:tcp:80", 0, 1)
        d1.log(second + 5, events.SERVER_UP, "[192.0.2.11]:tcp:80", f"[{VIP}]:tcp:80")
        d1.log(second + 5, events.QUORUM_UP, f"[{VIP}]:tcp:80", 1, 1)
    assert [(row["what"], row["count"]) for row in build_report(d1=d1)["events"]] == [
        (f"{SERVER} of {SERVICE} went down 3 times", 6),
        (f"{SERVICE} lost its quorum 3 times", 6),
    ]


def test_a_server_that_flaps_is_one_row():
    d1 = Host()
    for turn in range(20):
        d1.log(100.0 + 10 * turn, events.CHECK, "TCP_CHECK", SERVER, SERVICE, "failed", "connection refused")
        d1.log(100.0 + 10 * turn, events.SERVER_DOWN, SERVER, SERVICE)
        d1.log(105.0 + 10 * turn, events.CHECK, "TCP_CHECK", SERVER, SERVICE, "succeeded", "connected")
        d1.log(105.0 + 10 * turn, events.SERVER_UP, SERVER, SERVICE)
    incident = build_report(d1=d1)
    (row,) = incident["events"]
    assert (row["what"], row["count"]) == (f"{SERVER} of {SERVICE} went down 20 times", 40)
    assert row["cause"] == "TCP_CHECK failed: connection refused"
    assert len(incident["outages"]) == 20
    assert [(one["times"], one["seconds"]) for one in incident["servers"]] == [(20, 100.0)]
    assert incident["left_out"]["routine"] == 40
    assert incident["summary"] == [f"real servers that were down: {SERVER}"]


@pytest.mark.parametrize("ahead", [40.0, -40.0])
def test_a_wrong_clock_changes_no_order(ahead):
    d1 = state(Host(ahead), 100.1, "MASTER", "BACKUP", LOST)
    d2 = state(Host(priority=150, preempt=False), 100.0, "BACKUP", "MASTER", UP)
    incident = build_report(d1=d1, d2=d2)
    assert [one[:2] for one in causes(incident)] == [("d2", 100.0), ("d1", 100.1)]
    way = "ahead of" if ahead > 0 else "behind"
    assert f"d1's clock is 40.0 s {way} this controller's; the times here are corrected" in incident["summary"]


def test_a_clock_that_was_put_right_since():
    d1 = Host(lambda when: 40.0 if when < 200 else 0.0)
    state(d1, 100.1, "MASTER", "BACKUP", LOST)
    d1.say(210.0, "anything")
    d2 = state(Host(priority=150, preempt=False), 100.0, "BACKUP", "MASTER", UP)
    incident = build_report(d1=d1, d2=d2)
    assert [one[:2] for one in causes(incident)] == [("d2", 100.0), ("d1", 100.1)]
    assert [one["what"] for one in incident["events"] if one["kind"] == "clock"] == [
        "d1's clock was set back by 40.0 s"
    ]


def test_a_director_that_is_gone():
    incident = build_report({"d1": "No route to host"}, d2=state(Host(), 100.0, "BACKUP", "MASTER", UP))
    assert causes(incident) == [("d2", 100.0, "d2 heard no master; d1 could not be asked")]
    assert incident["summary"][0] == "d1 could not be asked: No route to host"
    assert incident["odd"] == []


def test_what_the_tasks_answered():
    d2 = {**state(Host(), 100.0, "BACKUP", "MASTER", UP).answer(), "since": BEGIN, "until": BEGIN + 600}
    incident = report.of_answers({"d1": {"unreachable": True, "msg": "No route\nto host"}, "d2": d2, "d3": {}})
    assert incident["summary"][:2] == [
        "d1 could not be asked: No route to host",
        "d3 could not be asked: it gave no answer",
    ]


@pytest.mark.parametrize(
    ("answer", "message"),
    [
        ({"msg": "no"}, "no director could be asked, so there is nothing to report:\n  d1: no"),
        ({"log": "x"}, "not what lvs.cluster.incident_log_info answers"),
        ({"log": "x", "since": 1, "until": 2, "clock": {}}, "not what lvs.cluster.incident_log_info answers"),
        (
            {"log": "eJyrBQAA/wB8", "since": 1, "until": 2, "clock": {}},
            "not what lvs.cluster.incident_log_info answers",
        ),
    ],
)
def test_what_is_no_log(answer, message):
    with pytest.raises(ValueError, match=re.escape(message)):
        report.of_answers({"d1": answer})


def test_keepalived():
    d1 = Host().say(
        100.1, "(VI_1) Master received advert from 192.0.2.2 with higher priority 150, ours 100", "Keepalived_vrrp"
    )
    d1.say(100.1, "(VI_1) Entering BACKUP STATE", "Keepalived_vrrp")
    d1.lines.insert(0, Host().say(1.0, "(VI_1) Entering MASTER STATE", "Keepalived_vrrp").lines[0])
    d2 = Host(priority=150, preempt=False).say(2.0, "(VI_1) Entering BACKUP STATE (init)", "Keepalived_vrrp")
    d2.say(100.0, "(VI_1) Entering MASTER STATE", "Keepalived_vrrp")
    d2.say(200.0, "TCP_CHECK on service [192.0.2.11]:tcp:80 failed after 1 retries.", "Keepalived_healthcheckers")
    d2.say(200.0, "Removing service [192.0.2.11]:tcp:80 from VS [192.0.2.80]:tcp:80", "Keepalived_healthcheckers")
    incident = build_report(d1=d1, d2=d2)
    assert [one[2].split(" at ")[0] for one in causes(incident)[2:]] == [
        "d1's adverts stopped reaching d2",
        "d1 heard d2, which has higher priority, and stepped down",
    ]
    assert causes(incident, "server-down") == [("d2", 200.0, "TCP_CHECK failed: after 1 retries")]
    assert [(one["server"], one["service"]) for one in incident["outages"]] == [(SERVER, SERVICE)]


def test_what_a_real_keepalived_logged():
    host = Host()
    vrrp, checker = VECTORS.read_text().split("-----\n")
    for begin, text in ((0, vrrp), (100, checker)):
        for line in text.splitlines():
            if not line.startswith("#"):
                second, message = line.split(" ", 1)
                host.say(begin + int(second), message, "Keepalived")
    incident = build_report(d1=host)
    assert [(when, cause) for _host, when, cause in causes(incident)] == [
        (0.0, ""),
        (4.0, "nobody was master"),
        (6.0, "script web failed (exited with status 1)"),
        (9.0, ""),
        (13.0, "nobody was master"),
        (14.0, "interface dum0 is down"),
        (15.0, ""),
    ]
    assert [(one["begin"] - BEGIN, one["end"] - BEGIN) for one in incident["masters"]] == [(4, 6), (13, 14)]
    assert [
        (cause, incident["servers"][index]["server"])
        for index, (*_place, cause) in enumerate(causes(incident, "server-down"))
    ] == [
        ("TCP_CHECK failed: after 1 retries", "127.0.0.1:80"),
        ("HTTP_CHECK failed", "127.0.0.2:80"),
    ]
    assert [cause for *_place, cause in causes(incident, "server-up")] == ["TCP succeeded"]


def test_a_wrong_reload_ends_keepalived():
    d1, d2 = Host(), Host()
    d1.router["instance"] = d2.router["instance"] = "V4"
    for line in RELOAD.read_text().splitlines():
        if not line.startswith("#"):
            second, message = line.split(" ", 1)
            d1.say(int(second), message, "Keepalived")
    d2.say(0, "(V4) Entering BACKUP STATE (init)", "Keepalived").say(10, "(V4) Entering MASTER STATE", "Keepalived")
    incident = build_report(d1=d1, d2=d2)
    why = "keepalived ended by itself: (/run/d1.conf: Line 6) number '999' outside range [1, 255]"
    assert causes(incident, "child-died") == [("d1", 7.0, why)]
    assert causes(incident)[-2:] == [("d1", 7.0, why), ("d2", 10.0, f"d1 stepped down at {at(7)}: {why}")]


def test_a_keepalived_that_stops_is_master_no_more():
    host = (
        Host()
        .say(1.0, "(VI_1) Entering MASTER STATE", "Keepalived_vrrp")
        .say(50.0, "Stopped Keepalived v2.2.7", "Keepalived")
    )
    assert [(one["begin"] - BEGIN, one["end"] - BEGIN) for one in build_report(d1=host)["masters"]] == [(1, 50)]


TARGET, SEEN = f"TCP {VIP}:80", "2 of 4 requests from 192.0.2.2 failed (HTTP status 502)"


def test_an_outage_leads_the_summary():
    d1 = Host(ahead=40.0).log(50.0, events.DRAIN, SERVER, "drained").log(100.0, events.NOT_SERVED, TARGET, SEEN)
    d1.log(130.0, events.SERVED_AGAIN, TARGET).log(200.0, events.NOT_SERVED, TARGET, SEEN)
    incident = build_report({"d3": "No route to host"}, d1=d1, d2=Host())
    start = f"{TARGET} was not served, as d1 reported at"
    assert incident["summary"][:2] == [
        f"{start} {at(100)}: {SEEN}; it was served again at {at(130)}, 30.0 s later",
        f"{start} {at(200)}: {SEEN}; its log shows no recovery",
    ]
    assert [one["kind"] for one in incident["events"]] == ["drain", "not-served", "served-again", "not-served"]


@pytest.mark.parametrize(
    ("vip", "target", "ends"),
    [(VIP, TARGET, True), (VIP, f"TCP {VIP}0:80", False), ("fd00::8", "UDP [fd00::8]:53", True)],
)
def test_a_move_of_its_vip_ends_the_report_of_an_outage_but_proves_no_recovery(vip, target, ends):
    d1 = state(Host().log(100.0, events.NOT_SERVED, target, SEEN), 150.0, "MASTER", "BACKUP", "standby")
    d1.router["addresses"] = [vip]
    ending = f" until {at(150)}, when it stopped being master" if ends else ""
    assert build_report(d1=d1)["summary"][0].endswith(f"its log shows no recovery{ending}")


@pytest.mark.parametrize(
    ("event", "arguments", "words"),
    [
        (events.SERVED_AGAIN, (TARGET,), "was not served, as d1 reported before this time"),
        (events.QUORUM_DOWN, (SERVICE, 0, 1), "has no quorum"),
        (events.SERVER_FAILS_OPEN, (SERVER, SERVICE), "no server passes"),
    ],
)
def test_other_signs_of_an_outage_come_before_earlier_events(event, arguments, words):
    d1 = Host().log(50.0, events.DRAIN, SERVER, "drained").log(100.0, event, *arguments)
    assert words in build_report(d1=d1)["summary"][0]


def test_an_application_that_fails_without_a_failover_is_told():
    d1 = Host().log(10.0, events.TRACKED, "check", "web", "is up: connected")
    d1.log(100.0, events.TRACKED, "check", "web", "is down: HTTP status code 503")
    assert build_report(d1=d1)["summary"] == [f"d1: check web is down: HTTP status code 503 at {at(100)}"]


@pytest.mark.parametrize(
    ("reason", "cause"),
    [
        ("standby", "d1 was asked to stand by"),
        ("check web fails", "d1 gave way: check web fails"),
        ("handed back", "d1 gave way: the takeover that was asked for is over: it handed the addresses back"),
    ],
)
def test_a_master_that_gives_way_has_lost_no_adverts(reason, cause):
    d1 = state(Host(priority=150), 100.2, "MASTER", "BACKUP", reason)
    incident = build_report(d1=d1, d2=state(Host(preempt=False), 100.0, "BACKUP", "MASTER", UP))
    assert (causes(incident)[0][2], incident["missed"]) == (cause, [])


def test_a_master_with_a_lowered_priority_has_lost_no_adverts():
    d1 = state(Host(priority=150).log(96.0, events.VRRP_PRIORITY, "VI_1", 150, 90), 100.1, "MASTER", "BACKUP", LOST)
    incident = build_report(d1=d1, d2=state(Host(), 100.0, "BACKUP", "MASTER", UP))
    assert (causes(incident)[0][2], incident["missed"]) == ("it ranks higher than d1, which was master", [])


def test_adverts_that_were_refused_have_arrived():
    d2 = Host().say(97.0, "(VI_1) discarded an advert from 192.0.2.1: wrong password")
    incident = build_report(
        d1=state(Host(priority=150), 10.0, "BACKUP", "MASTER", UP), d2=state(d2, 100.0, "BACKUP", "MASTER", UP)
    )
    assert (causes(incident)[-1][2], incident["missed"]) == ("d2 refused d1's adverts: wrong password", [])
