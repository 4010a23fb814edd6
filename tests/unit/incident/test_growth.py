# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of routine work: a VIP that comes or goes is no outage, and each command is told once, with its user."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import undo
from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import page

from lvs_agent.control import events

from .journals import BEGIN, VIP, Host
from .test_story import UP, at, build_report, causes, state

ALICE = Signature("alice", "<b>new disk</b>", BEGIN)
STEPS = {
    "add": lambda host, when: state(host.log(when, events.RELOADED, "f"), when + 0.01, "INIT", "BACKUP", "startup"),
    "add-in-fault": lambda host, when: state(host.log(when, events.RELOADED, "f"), when, "INIT", "FAULT", "script a"),
    "start": lambda host, when: state(host.say(when - 1, "lvs-agent 1.6, Python 3"), when, "INIT", "BACKUP", "startup"),
    "elect": lambda host, when: state(host, when, "BACKUP", "MASTER", UP),
    "reload": lambda host, when: host.log(when, events.RELOADED, "f"),
    "remove": lambda host, when: state(host.log(when, events.RELOADED, "f"), when, "MASTER", "INIT", "shutdown"),
    "remove-backup": lambda host, when: state(host.log(when, events.RELOADED, "f"), when, "BACKUP", "INIT", "shutdown"),
    "stop": lambda host, when: state(host, when, "MASTER", "INIT", "shutdown").say(when + 1, "stopped"),
    "stop-backup": lambda host, when: state(host, when, "BACKUP", "INIT", "shutdown").say(when + 1, "stopped"),
    "confirm": lambda host, when: host.say(when, "confirmed the revision 1 by alice", by="lvs-guard"),
    "start-other": lambda host, when: other(host.say(when - 1, "lvs-agent 1.6, Python 3"), when, "INIT", "BACKUP"),
    "start-both": lambda host, when: other(STEPS["start"](host, when), when, "INIT", "BACKUP"),
    "stop-other": lambda host, when: other(host, when, "BACKUP", "INIT").say(when + 1, "stopped"),
    "start-empty": lambda host, when: host.say(when, "lvs-agent 1.6, Python 3"),
    "stop-empty": lambda host, when: host.say(when, "stopped"),
    "name-vips": lambda host, when: host.log(when, events.VRRP_ADDRESSES, "VI_1", VIP),
    "rename": lambda host, _when: host.router.update(instance="other"),
    "elect-other": lambda host, when: host.log(when, events.VRRP_STATE, "other", "BACKUP", "MASTER", UP),
    "unfile": lambda host, _when: host.router.update(instance="other", addresses=["192.0.2.99"]),
}
NIGHTS = {
    "a VIP is added": ("add 130", "add 100, elect 103", []),
    "the backup waits for the master's turn": ("add 130, elect 131", "add 100", []),
    "nobody takes it after the last turn": ("add 130, elect 160", "add 100", [(100, 160)]),
    "a VIP is removed": ("remove 200, unfile 0", "remove-backup 170, unfile 0", []),
    "it is removed and comes back": ("remove 200, add 430", "remove-backup 170, add 400, elect 403", []),
    "it is removed beside a stopped director": ("remove 200, unfile 0", "stop-backup 100, unfile 0", []),
    "a new VIP gets no master": ("add-in-fault 130", "add-in-fault 100", [(100, 600)]),
    "a new VIP gets its master late": ("add 300, elect 303", "add-in-fault 100", [(100, 303)]),
    "only a stopped director keeps it": ("remove 200, unfile 0", "stop-backup 100", [(200, 600)]),
    "a director joins a stopped one": ("stop -50", "add 100, elect 103", [(0, 103)]),
    "all engines are down": ("stop 200, start 300, elect 303", "stop-backup 100", [(200, 303)]),
    "they stop after a reload": ("reload 199, stop 200", "reload 99, stop-backup 100", [(200, 600)]),
    "they start before a reload": ("start 100, reload 101, elect 103", "start 130, reload 131", [(0, 103)]),
    "the first play": ("start 100, elect 104, confirm 110", "start 101, confirm 110", []),
    "a play starts stopped engines": ("stop -50, start 100, elect 104, confirm 110", "stop-backup -50", [(0, 104)]),
    "it gets another VRID": ("remove 200, add 200, elect 203", "remove-backup 200, add 200", [(200, 203)]),
}
RESTARTS = {
    "a VIP is added": ("stop-other 100, start-both 130, elect 133", "stop-other 200, start-both 230", []),
    "it is added after an earlier stop": ("stop-other -50, start-both 130, elect 133", "unfile 0", []),
    "the first VIP is added": ("stop-empty 100, start 130, elect 133", "stop-empty 200, start 230", []),
    "a new VIP gets its master late": ("stop-other 100, start-both 130, elect 200", "unfile 0", [(130, 200)]),
    "a VIP is removed": (
        "name-vips 1, stop 200, start-other 230, unfile 0",
        "name-vips 1, stop-backup 100, start-other 130, unfile 0",
        [],
    ),
    "the last VIP is removed": (
        "stop 200, start-empty 230, unfile 0",
        "stop-backup 100, start-empty 130, unfile 0",
        [],
    ),
    "it is removed and comes back": (
        "name-vips 1, stop 200, start-other 230, stop-other 300, start-both 330, elect 333",
        "name-vips 1, stop-backup 100, start-other 130",
        [],
    ),
    "it comes back after an earlier removal": (
        "stop -300, start-other -200, stop-other 100, start-both 130, elect 133",
        "unfile 0",
        [],
    ),
    "a stopped director keeps it": (
        "name-vips 1, stop 200, start-other 230, unfile 0",
        "stop-backup 100",
        [(200, 600)],
    ),
    "the start fails": ("stop 200, start-empty 230", "stop-backup 100, start-empty 130", [(200, 600)]),
    "the second start works": ("stop 200, start-empty 230, start 300, elect 303", "stop-backup 100", [(200, 303)]),
    "its instance is renamed": (
        "name-vips 1, stop 200, start-other 230, elect-other 233, rename 0",
        "name-vips 1, stop-backup 100, start-other 300, rename 0",
        [(200, 230), (230, 233)],
    ),
}


def other(host, when, before, after):
    return host.log(when, events.VRRP_STATE, "other", before, after, "shutdown" if after == "INIT" else "startup")


def live(steps):
    host = Host()
    for step in steps.split(", "):
        name, when = step.split()
        STEPS[name](host, float(when))
    return host


@pytest.mark.parametrize("name", NIGHTS)
def test_a_vip_lacks_a_master_only_while_a_director_has_it_in_its_file(name):
    d1, d2, outages = NIGHTS[name]
    incident = build_report(d1=live(d1), d2=live(d2))
    assert [(round(one["begin"] - BEGIN), round(one["end"] - BEGIN)) for one in incident["odd"]] == outages


@pytest.mark.parametrize("name", RESTARTS)
def test_the_same_holds_for_a_file_that_is_edited_while_the_agent_is_stopped(name):
    d1, d2, outages = RESTARTS[name]
    rows = [row for row in build_report(d1=live(d1), d2=live(d2))["odd"] if row["router"] in (VIP, "VI_1")]
    assert [(round(row["begin"] - BEGIN), round(row["end"] - BEGIN)) for row in rows] == outages


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ("add 100, remove-backup 200", ["a reload added it to the file", "a reload removed it from the file"]),
        ("remove 200, add 200", ["a reload started it anew"] * 2),
        ("start 100, reload 199, stop-backup 200", ["its engine started", "its engine was stopped"]),
    ],
)
def test_a_reload_is_no_start_or_stop_of_the_engine(steps, expected):
    assert [cause for _host, _at, cause in causes(build_report(d1=live(steps)))] == expected


@pytest.mark.parametrize("is_logged", [True, False])
def test_a_revert_has_the_exception_without_its_traceback(is_logged):
    error = "ModuleNotFoundError: No module named 'x'"
    trace = f'Traceback (most recent call last):\n  File "a.py", line 1\n{error}\nlvs-agent.service: Failed'
    reason, d1 = f"systemctl start: exit 1\nThe last lines of its journal:\n{trace}", Host()
    if is_logged:
        d1.say(100.0, undo.LOG_PREFIX + " ".join(reason.split()), undo.LOG_NAME, 4)
        d1.say(100.0, 'File "b.py", line 2', undo.LOG_NAME, 4)
    else:
        d1.changes.append({"at": BEGIN + 100, "what": "taken back", "reasons": [reason], "difference": []})
    incident = build_report(d1=d1)
    assert incident["summary"] == [
        f"the configuration of d1 was reverted at {at(100)}: systemctl start: exit 1 {error}"
    ]
    assert ".py" not in str(incident["events"])


@pytest.mark.parametrize(
    "line",
    [
        (events.DRAIN, "192.0.2.11", "drained"),
        (events.WEIGHT_REQUEST, "192.0.2.11", "weight 5"),
        (events.REQUEST, "VI_1", "standby", 60),
        (events.REQUEST, "VI_1", "takeover", 60),
        (events.ELECTED, "192.0.2.11", "db"),
    ],
)
def test_a_command_is_told_once_with_its_user_and_reason(line):
    event, *words = line
    signed = event.add_signature(ALICE)
    d1, d2 = Host().log(100.0, signed, *words).log(300.0, signed, *words), Host().log(100.2, signed, *words)
    text = f"{event.line % tuple(words)} by alice: {ALICE.reason}"
    assert build_report(d1=d1, d2=d2)["summary"] == [f"d1, d2: {text} at {at(100)}", f"d1: {text} at {at(300)}"]


def test_a_revision_is_logged_and_told_with_its_user_and_reason(monkeypatch):
    d1, d2 = Host(), Host()
    for host, when in ((d2, 100.0), (d1, 200.0)):
        monkeypatch.setattr(undo, "run", lambda words, text, host=host, when=when: host.say(when, text, words[2]))
        undo.log_revision("3f9c", ALICE)
        undo.log_revision("3f9c", UNSIGNED)
    incident = build_report(d1=d1, d2=d2)
    assert incident["summary"] == [f"d1, d2: confirmed the revision 3f9c by alice: {ALICE.reason} at {at(100)}"]
    assert ALICE.reason not in page.page(incident)
