# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains across a change of engine, and in `doctor`."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import engines_io, plan, records_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Key
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

from lvs_agent.cli import doctor

ONE, TWO = Key(DRAIN, "10.0.0.1"), Key(DRAIN, "10.0.0.2")


@pytest.fixture
def rows(tmp_path, monkeypatch):
    """keepalived's table after it was given the drains of both servers."""

    def run_ipvsadm(words):
        next(row for row in table if row.destination in words).weight = int(words[-1])
        return 0, "", ""

    monkeypatch.setattr(engines_io, "AGENT_STATE", str(tmp_path))
    monkeypatch.setattr(
        engines_io, "time", SimpleNamespace(monotonic=iter(range(99)).__next__, sleep=float, time=float)
    )
    monkeypatch.setattr(records_io, "WEIGHTS", str(tmp_path / "drained.json"))
    service = ServiceKey.parse("TCP 192.0.2.80:80")
    table = [SimpleNamespace(service=service, destination=f"10.0.0.{n}:80", method="DR", weight=3) for n in (1, 2)]
    engines_io.give_to_keepalived([ONE, TWO], lambda: table, run_ipvsadm)
    return table


def test_keepalived_keeps_its_last_server_and_the_weight_to_restore(rows):
    assert [row.weight for row in rows] == [0, 3]
    assert records_io.weights() == {"TCP 192.0.2.80:80 -> 10.0.0.1:80": 3}


def test_the_agent_gets_a_drain_until_it_is_ended_under_keepalived(rows):
    engines_io.give_to_agent(engines_io.list_drains("keepalived", rows))
    assert engines_io.list_drains("agent", rows) == [ONE]
    engines_io.end_stored_drains(plan.Target((ONE.address,), 80), rows)
    assert engines_io.list_drains("agent", rows) == []


def test_a_drain_that_keepalived_has_ended_does_not_return(rows):
    rows[0].weight = 3
    assert engines_io.list_drains("keepalived", rows) == []


@pytest.mark.parametrize(
    ("code", "status"), [("server-drained", 0), ("in-standby", 0), ("drain-deferred", 1), ("all-servers-drained", 2)]
)
def test_doctor_only_notes_what_the_operator_has_asked_for(tmp_path, monkeypatch, capsys, code, status):
    (tmp_path / "conf").write_text("global_defs {\n}\n")
    monkeypatch.setattr(doctor, "os", SimpleNamespace(geteuid=int))
    monkeypatch.setattr(doctor, "examine_host", lambda *_arguments: [make_finding(code, "", "a cause")])
    assert doctor.main([str(tmp_path / "conf"), "--socket", str(tmp_path / "socket")]) == status
    assert f"[{code}]" in capsys.readouterr().out


def test_a_deferred_drain_is_not_carried_to_keepalived(rows):
    engines_io.give_to_agent([ONE, TWO])
    rows.append(SimpleNamespace(service=rows[0].service, destination="10.0.0.2:443", weight=0))
    assert engines_io.list_drains("agent", rows) == [ONE, TWO._replace(port=443)]
