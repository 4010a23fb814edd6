# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and drop-ins for the units of `run`. tests/lab/floating/test_page_one_host.py has a real systemd."""

from __future__ import annotations

import io

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.engine import daemons_io
from ansible_collections.lvs.cluster.plugins.module_utils.engine import floating_units_io as units_io
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_io, expectations
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import ProgramResult

UNITS = ("milter.service", "postfix.service")
PART = "postfix@-.service"
MAIL = """@lvs_agent vrrp_track_check mail {
@lvs_agent client_port 25
@lvs_agent TCP_CHECK {
@lvs_agent connect_port 25
@lvs_agent }
@lvs_agent }
vrrp_instance V {
interface eth0
virtual_router_id 80
@lvs_agent run postfix
@lvs_agent track_check {
@lvs_agent mail
@lvs_agent }
virtual_ipaddress {
192.0.2.80
}
}
"""


class Systemd:
    def __init__(self):
        self.commands, self.failing, self.shown = [], set(), ""

    def run(self, words, **_options):
        verb, unit = words[1], words[-1]
        if verb == "show":
            parts = PART if unit == "postfix.service" else ""
            lines = f"Id={unit}\nLoadState=loaded\nWants={parts} a.target\nRequires=\nConsistsOf={parts} b.service"
            lines += "\nActiveState=active" * (("stop", unit) in self.failing)
            return ProgramResult(0, "\n".join([lines, "NeedDaemonReload=no", *self.shown.split()]), "")
        if verb == "is-enabled":
            return ProgramResult(0, "enabled\n" if unit == "postfix.service" else "disabled\n", "")
        if verb in ("start", "stop", "daemon-reload"):
            self.commands.append(" ".join(word for word in words[1:] if not word.startswith("--")))
        return ProgramResult(int((verb, unit) in self.failing), "", "Job failed.\nSee the journal.\n")


@pytest.fixture
def systemd(monkeypatch, tmp_path):
    model = Systemd()
    monkeypatch.setattr(units_io, "UNIT_FOLDER", str(tmp_path / "system"))
    monkeypatch.setattr(units_io, "run_program", model.run)
    monkeypatch.setattr(daemons_io, "run_program", model.run)
    monkeypatch.setattr(units_io, "list_processes", lambda _unit: {})
    return model


def test_units_keep_their_order_and_only_a_new_drop_in_reloads_systemd(systemd, tmp_path):
    permits = tmp_path / "units"
    assert units_io.start_units(UNITS, str(permits)) == ""
    assert sorted(path.name for path in permits.iterdir()) == list(UNITS)
    assert units_io.stop_units(UNITS, str(permits)) == ""
    assert list(permits.iterdir()) == []
    assert systemd.commands == [
        "daemon-reload",
        "start milter.service",
        f"start postfix.service {PART}",
        f"stop postfix.service {PART}",
        "stop milter.service",
    ]


def test_a_failed_start_ends_the_series_and_a_failed_stop_does_not(systemd, tmp_path):
    systemd.failing = {("start", "milter.service"), ("stop", PART)}
    assert units_io.start_units(UNITS, str(tmp_path)) == "milter.service did not start: Job failed"
    assert systemd.commands[-1] == "start milter.service"
    assert units_io.stop_units(UNITS, str(tmp_path)) == f"{PART} did not stop: Job failed"
    assert systemd.commands[-1] == "stop milter.service"


SCRIPT = "Type=forking KillMode=process RemainAfterExit=yes ActiveEnterTimestampMonotonic=5000000 ActiveState="
SSHD = "Type=notify KillMode=process ExecMainPID=10 ActiveState="
ONE_SHOT = "Type=oneshot KillMode=control-group RemainAfterExit=yes ActiveState="
BEGAN_AT = {10: 5.0, 11: 5.0, 20: 900.0}


@pytest.mark.parametrize(
    ("shown", "before", "after", "were_serving", "failure"),
    [
        pytest.param(f"{SCRIPT}failed", [10], [10], False, "process 10", id="a script fails"),
        pytest.param(f"{SCRIPT}failed", [10], [], True, "", id="it fails after the daemon's end"),
        pytest.param(f"{SCRIPT}failed", [], [], False, "", id="it fails because the daemon has died"),
        pytest.param(f"{SCRIPT}inactive", [10, 20], [10], True, "process 10", id="it misses the daemon"),
        pytest.param(f"{SCRIPT}inactive", [10, 20], [20], True, "", id="it leaves a delivery"),
        pytest.param(f"{SCRIPT}inactive", [10, 11], [11], True, "", id="it leaves a helper"),
        pytest.param(f"{SCRIPT}inactive", [11], [11], False, "", id="a crash has left a helper"),
        pytest.param(f"{SSHD}failed", [20], [20], False, "", id="a crash has left a session"),
        pytest.param(f"{SSHD}failed", [10, 20], [10, 20], False, "process 10", id="a timeout without SIGKILL"),
        pytest.param(
            "KillMode=mixed ExecMainPID=10 ActiveState=failed", [10, 20], [20], True, "process 20", id="worker"
        ),
        pytest.param(
            "KillMode=mixed ExecMainPID=10 ActiveState=failed", [10], [], True, "", id="killed at the timeout"
        ),
        pytest.param(f"{ONE_SHOT}inactive", [], [], True, "", id="a one-shot"),
        pytest.param(f"{ONE_SHOT}failed", [], [], True, "reset-failed", id="its stop fails"),
        pytest.param(f"{ONE_SHOT}failed", [], [], False, "", id="it had failed before"),
        pytest.param(f"{ONE_SHOT}failed", [10], [], True, "", id="systemd has killed what it started"),
    ],
)
def test_a_unit_has_stopped_when_its_daemon_has(
    systemd, tmp_path, monkeypatch, shown, before, after, were_serving, failure
):
    def list_processes(_unit):
        return {pid: BEGAN_AT[pid] for pid in (after if "stop app.service" in systemd.commands else before)}

    systemd.shown = shown
    monkeypatch.setattr(units_io, "list_processes", list_processes)
    monkeypatch.setattr(units_io, "EXIT_TIME", 0.0)
    result = units_io.stop_units(["app.service"], str(tmp_path / "units"), were_serving=were_serving)
    assert (failure in result, bool(result)) == (True, bool(failure))


@pytest.mark.parametrize("had_daemon", [True, False])
def test_only_a_unit_whose_daemon_has_ended_is_stopped_before_its_start(systemd, tmp_path, had_daemon):
    systemd.shown = "Type=forking SubState=exited"
    if had_daemon:
        daemons_io.SeenDaemons(str(tmp_path / "units")).add("app.service")
    assert units_io.start_units(["app.service"], str(tmp_path / "units")) == ""
    assert systemd.commands[1:] == ["stop app.service"] * had_daemon + ["start app.service"]


def test_freeing_starts_the_enabled_ones_and_spares_another_agent_s(systemd, tmp_path):
    units_io.stop_units(UNITS, str(tmp_path / "units"))
    units_io.stop_units(["other.service"], str(tmp_path / "other"))
    assert f"BindsTo={PART}" in (tmp_path / "system/postfix.service.d" / units_io.DROP_IN).read_text()
    assert units_io.free_units(str(tmp_path / "units")) == ""
    assert [path.name for path in (tmp_path / "system").iterdir()] == ["other.service.d"]
    assert systemd.commands[-2:] == ["daemon-reload", "start postfix.service"]


@pytest.mark.parametrize(
    ("state", "is_open", "is_pending"),
    [
        ("waiting", True, True),
        ("starting", True, True),
        ("stopping", True, True),
        ("running", False, False),
        ("failed", False, False),
        ("stopped", False, True),
        ("stopped", True, False),
    ],
)
def test_the_verdict_waits_for_units_that_are_on_their_way(monkeypatch, state, is_open, is_pending):
    def connect(endpoint, **_options):
        assert endpoint == ("192.0.2.80", 25)
        if not is_open:
            raise ConnectionRefusedError
        return io.BytesIO()

    status = {"vrrp": {"units": {"V": {"state": state}}}}
    monkeypatch.setattr(director_io, "ask_agent", lambda _command: {"ok": True, "status": status})
    monkeypatch.setattr(director_io.socket, "create_connection", connect)
    assert director_io._are_units_pending(expectations.derive(conf.read(MAIL, "d1").document)) is is_pending
