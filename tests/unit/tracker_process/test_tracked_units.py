# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a tracked unit, from a mock of systemd on a socket of the test."""

from __future__ import annotations

import contextlib
import socket
import threading
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.engine.daemons import ENDED, Result
from ansible_collections.lvs.cluster.plugins.module_utils.engine.daemons_io import SeenDaemons
from jeepney.low_level import HeaderFields, Parser
from jeepney.wrappers import DBusAddress, new_error, new_method_return, new_signal

from lvs_agent.ipc import messages
from lvs_agent.loop import Loop
from lvs_agent.tracker_process import units_io
from lvs_agent.tracker_process.child import Tracker

FILE = """@lvs_agent vrrp_track_check web {
@lvs_agent   unit a
@lvs_agent }
vrrp_instance V {
  interface eth0
  virtual_router_id 5
  virtual_ipaddress {
    10.0.0.9
  }
  @lvs_agent track_check {
  @lvs_agent   web
  @lvs_agent }
}
"""


def serve(listener, properties, calls, refused=""):
    connection, parser = listener.accept()[0], Parser()
    with connection, contextlib.suppress(ConnectionResetError):
        connection.recv(4096)
        connection.sendall(b"OK " + b"0" * 32 + b"\r\n")
        while data := connection.recv(4096):
            for call in parser.feed(data.removeprefix(b"BEGIN\r\n")):
                member = call.header.fields[HeaderFields.member]
                calls.append((connection, member, *call.body[-1:]))
                if member == "Get":
                    answer = new_method_return(call, "v", (("s", properties[call.body[1]]),))
                else:
                    answer = new_error(call, "lab.Refused") if member == refused else new_method_return(call)
                with contextlib.suppress(BrokenPipeError):
                    connection.sendall(answer.serialise(serial=1))


@pytest.mark.parametrize(
    ("active", "load", "text", "up", "unchecked"),
    [
        ("active", "loaded", "active", True, False),
        ("active", "not-found", "active", True, False),
        ("failed", "loaded", "failed", False, False),
        ("inactive", "loaded", "inactive", False, False),
        ("inactive", "masked", "masked", False, False),
        ("inactive", "not-found", "not-found", False, True),
        ("inactive", "bad-setting", "bad-setting", False, True),
    ],
)
def test_a_unit_that_does_not_exist_differs_from_a_stopped_one(
    tmp_path, monkeypatch, active, load, text, up, unchecked
):
    monkeypatch.setenv("DBUS_SYSTEM_BUS_ADDRESS", f"unix:path={tmp_path}/bus")
    loop, reports = Loop(), []

    def receive(message):
        if isinstance(message, messages.TrackedChecks) and message.verdicts:
            reports.append(message)
            loop.stop()

    with socket.create_server(f"{tmp_path}/bus", family=socket.AF_UNIX) as listener:
        detail = {"active": "running", "inactive": "dead"}.get(active, active)
        properties = {"ActiveState": active, "SubState": detail, "LoadState": load, "Id": "a.service"}
        threading.Thread(target=serve, args=(listener, properties, []), daemon=True).start()
        tracker = Tracker(loop, receive, {})
        tracker.configure(conf.read(FILE, "f").document)
        loop.wake("limit", loop.now() + 20, lambda _now: loop.stop())
        loop.run()
        tracker._units._close("")
    (report,) = reports
    assert report.texts["web"] == f"a.service: {text}"
    assert (report.verdicts["web"], "web" in report.unchecked) == (up, unchecked)


@pytest.mark.parametrize(("refused", "questions"), [("", range(2, 8)), ("Subscribe", [20]), ("AddMatch", [20])])
def test_a_running_unit_is_asked_again_after_a_signal(tmp_path, monkeypatch, refused, questions):
    monkeypatch.setenv("DBUS_SYSTEM_BUS_ADDRESS", f"unix:path={tmp_path}/bus")
    monkeypatch.setattr(units_io, "TRUST_TIME", 600.0)
    monkeypatch.setattr(units_io, "DAEMON_TIME", 0.0)
    loop, calls, properties = Loop(), [], {"SubState": "running", "Type": "forking", "Id": "real.service"}
    units = units_io.Units(loop, SeenDaemons(f"{tmp_path}/any"))

    def ask():
        """Return the state, after all else that the mock has sent before it."""
        states = []

        def on_state(state):
            states.append(state)
            units._get("alias.service", "Id", lambda _name: loop.stop())

        units.ask("alias.service", on_state)
        loop.wake("limit", loop.now() + 20, lambda _now: loop.stop())
        loop.run()
        return states[0]

    with socket.create_server(f"{tmp_path}/bus", family=socket.AF_UNIX) as listener:
        threading.Thread(target=serve, args=(listener, properties, calls, refused), daemon=True).start()
        assert [ask() for _round in range(20)] == ["active"] * 20
        assert [call[-1] for call in calls].count("SubState") in questions
        rules = [call[-1] for call in calls if call[1] == "AddMatch"]
        assert [units_io.object_path("real.service") in rule for rule in rules] == [True] * (refused != "Subscribe")
        properties["SubState"] = "exited"
        change = new_signal(DBusAddress("/unit", interface="org.freedesktop.DBus.Properties"), "PropertiesChanged")
        calls[0][0].sendall(change.serialise(serial=2))
        ask()
        assert ask() == ENDED
        units._close("")


def test_a_slow_systemd_gets_no_second_question_about_a_unit(monkeypatch):
    units, questions, states = units_io.Units(Loop(), SeenDaemons("")), [], []
    monkeypatch.setattr(units, "_get", lambda _unit, _name, on_value: questions.append(on_value))
    for _poll in range(3):
        units.ask("a.service", states.append)
    (on_value,) = questions
    on_value("running")
    assert states == ["active"] * 3


def test_a_process_that_leaves_the_unit_at_once_is_not_its_daemon(tmp_path, monkeypatch):
    loop, seen = Loop(), SeenDaemons(f"{tmp_path}/any")
    units = units_io.Units(loop, seen)
    running = Result("active", ("a.service",))
    for now, result, is_seen in [
        (0, running, False),
        (0.2, Result("inactive"), False),
        (9, running, False),
        (10, running, True),
    ]:
        monkeypatch.setattr(units, "_loop", SimpleNamespace(now=lambda now=now: now))
        units._keep_result("a.service", result, [], is_current=False)
        assert seen.has("a.service") is is_seen
