# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the daemon of each kind of unit runs. tests/lab/floating/test_daemons_on_hosts.py has a real systemd."""

from __future__ import annotations

from collections import defaultdict

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.track_check import list_lone_units
from ansible_collections.lvs.cluster.plugins.module_utils.engine import daemons, daemons_io
from ansible_collections.lvs.cluster.plugins.module_utils.engine.daemons import ENDED, UNKNOWN

EXITED = {"ActiveState": "active", "SubState": "exited"}
SCRIPT = {**EXITED, "Type": "forking"}
ONE_SHOT = {**EXITED, "Type": "oneshot", "ExecStart": "{ path=/usr/bin/wg-quick ; }", "TasksCurrent": "[not set]"}
EMPTY = {**ONE_SHOT, "ExecStart": "{ path=/bin/true ; argv[]=/bin/true ; }"}
UMBRELLA = {**EMPTY, "ConsistsOf": "a@1.service a@2.service other.service"}
STOPPED = {"ActiveState": "inactive", "SubState": "dead", "LoadState": "loaded"}


def ask(monkeypatch, questions, unit, parts=()):
    shown = {f"a@{number}.service": {"ActiveState": state} for number, state in enumerate(parts, 1)}
    monkeypatch.setattr(daemons_io, "show_unit", lambda name: defaultdict(str, shown.get(name, unit)))
    return daemons_io.ask_systemctl(questions)


@pytest.mark.parametrize(
    ("unit", "parts", "at_first", "after_a_daemon"),
    [
        ({**SCRIPT, "SubState": "running"}, (), "active", "active"),
        (SCRIPT, (), UNKNOWN, ENDED),
        ({**SCRIPT, "SubState": "reload", "ActiveState": "reloading"}, (), "reloading", "reloading"),
        ({**EXITED, "Type": "simple", "ExecMainCode": "1"}, (), "active", "active"),
        ({**EXITED, "Type": "simple", "ExecMainCode": "2"}, (), ENDED, ENDED),
        (ONE_SHOT, (), "active", "active"),
        ({**ONE_SHOT, "ConsistsOf": "a@1.service"}, ("failed",), "active", "active"),
        ({**ONE_SHOT, "TasksCurrent": "1"}, (), UNKNOWN, UNKNOWN),
        ({**EMPTY, "ExecStop": "{ path=/bin/umount ; }"}, (), "active", "active"),
        ({"ActiveState": "active", "SubState": "mounted"}, (), "active", "active"),
        (EMPTY, (), UNKNOWN, ENDED),
        (UMBRELLA, ("active", "inactive"), "active", "active"),
        (UMBRELLA, ("reloading", "failed"), "active", ENDED),
        (UMBRELLA, ("inactive", "inactive"), UNKNOWN, ENDED),
        (UMBRELLA, ("inactive", "failed"), ENDED, ENDED),
    ],
)
def test_the_state_of_a_unit(monkeypatch, unit, parts, at_first, after_a_daemon):
    assert ask(monkeypatch, daemons.examine("a.service", lambda _unit: False), unit, parts).state == at_first
    assert ask(monkeypatch, daemons.examine("a.service", lambda _unit: True), unit, parts).state == after_a_daemon


@pytest.mark.parametrize(("parts", "state"), [((), "active"), (("active",), "active"), (("failed",), ENDED)])
def test_a_target_follows_its_parts(monkeypatch, parts, state):
    names = "a@1.service" * len(parts)
    target = {"SubState": "active", "ConsistsOf": names, "Wants": names}
    assert ask(monkeypatch, daemons.examine("b.target", lambda _unit: False), target, parts).state == state


@pytest.mark.parametrize(
    ("unit", "is_unwatchable"),
    [(SCRIPT, True), (EMPTY, True), ({**EMPTY, **STOPPED}, True), (ONE_SHOT, False), ({}, False)]
    + [({**unit, **STOPPED}, False) for unit in (SCRIPT, UMBRELLA, ONE_SHOT)],
)
def test_the_units_for_which_a_play_asks(monkeypatch, unit, is_unwatchable):
    assert ask(monkeypatch, daemons.is_unwatchable("a.service"), unit) is is_unwatchable


@pytest.mark.parametrize(
    ("condition", "lines", "lone"),
    [
        ("", "", ["a.service", "b.service"]),
        ("TCP_CHECK {\nconnect_port 25\n}", "", []),
        ("", "track_process {\np\n}", []),
    ],
)
def test_a_port_or_a_process_is_enough(condition, lines, lone):
    text = f"vrrp_track_check c {{\nunit b\n{condition}\n}}\nvrrp_instance V {{\ninterface eth0\nvirtual_router_id 5\nrun a\ntrack_check {{\nc\n}}\n{lines}\n}}\n"
    text = "".join(f"@lvs_agent {line}\n" for line in text.splitlines() if line)
    assert list_lone_units(conf.read(text, "f").document) == lone
