# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules behind a blue/green switch and a canary, with a simulated director."""

from __future__ import annotations

import ipaddress
import json

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.lvs.cluster.plugins.module_utils.drain import target_io
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.host.ipvs_table import Row
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.modules import real_server_state, real_server_weight
from scenarios import linked_site
from scenarios.directors import files
from scenarios.directors.files import R1, R2, R3
from scenarios.test_changed_members import Site

WEB = ServiceKey.parse("TCP 192.0.2.80:80")


@pytest.fixture
def site(monkeypatch):
    """R1 and R2 serve port 80, and R3 is drained."""
    service = files.service(80, [R1, R2, R3], "inhibit_on_failure").replace("wrr", "wlc")
    with linked_site.start(rest=service, priorities=(200,), link=None) as cluster:
        started = Site(cluster, ())

        def read_table(_configured=()):
            return [Row(WEB, f"{address}:80", weight, 0, 0) for address, weight in started.read().items()]

        for module in (real_server_state, real_server_weight, target_io):
            monkeypatch.setattr(module, "ask_agent", started.master.request)
            monkeypatch.setattr(module, "describe_old_agent", str, raising=False)
        monkeypatch.setattr(real_server_state, "table", read_table)
        monkeypatch.setattr(real_server_state.records_io, "release_drain", lambda _target: None)
        started.cluster.run(10)
        assert started.master.request("drain", server=R3)["ok"]
        yield started


@pytest.fixture
def run(capsys):
    def run_module(module, *, check=False, **options):
        capsys.readouterr()
        with patch_module_args({**options, "_ansible_check_mode": check}), pytest.raises(SystemExit):
            module.main()
        return json.loads(capsys.readouterr().out.strip().splitlines()[-1])

    return run_module


def test_a_group_is_judged_as_a_whole_and_beside_its_replacement(site, run):
    assert run(real_server_state, check=True, server=[R1, R2])["refused"]
    assert run(real_server_state, check=True, server=[R1, R2], replacement=[R3], floor=2)["refused"]
    assert run(real_server_state, check=True, server=[R1, R2], replacement=[R2])["refused"]
    seen = run(real_server_state, check=True, server=[R1, R2, "10.9.9.9"], replacement=[R3])
    assert (seen["known"], site.read()) == ([R1, R2, R3], {R1: 1, R2: 1, R3: 0})
    assert run(real_server_state, server=[R3], state="serving")["changed"]
    assert run(real_server_state, server=[R1, R2], replacement=[R3], user="alice", reason="{{ x }}")["changed"]
    assert site.read() == {R1: 0, R2: 0, R3: 1}
    assert [row["asked_by"]["reason"] for row in site.master.peek("checker")["drains"]] == ["{{ x }}"] * 2


def test_no_switch_goes_to_servers_that_fail(site, run):
    site.faults[R3] = FailureKind.REFUSED
    site.cluster.run(30)
    assert run(real_server_state, check=True, server=[R1, R2], replacement=[R3])["refused"]


def test_a_wait_ends_when_somebody_undoes_the_drain(site, run, monkeypatch):
    rows = real_server_state.table()
    monkeypatch.setattr(real_server_state, "table", lambda _known=(): [row._replace(active=1) for row in rows])
    monkeypatch.setattr(real_server_state.time, "sleep", lambda _seconds: site.master.request("undrain", server=R1))
    assert "somebody has returned" in run(real_server_state, server=[R1])["msg"]


def test_weights_for_a_group_name_the_scheduler_for_a_canary(site, run, monkeypatch):
    warnings = []
    monkeypatch.setattr(real_server_weight.AnsibleModule, "warn", lambda _module, text: warnings.append(text))
    result = run(real_server_weight, server=[R1, R2], weight=10)
    assert (result["known"], site.read()) == ([R1, R2], {R1: 10, R2: 10, R3: 0})
    assert "lvs_sched wrr" in warnings[0]
    assert result["notes"] == warnings


@pytest.mark.parametrize(
    ("flags", "server", "is_sticky"),
    [("persistent 60 FFFFFFFF", R1, True), ("persistent 60 FFFFFFFF", R2, False), ("", R1, False)],
)
def test_check_mode_tells_of_sticky_sessions(site, run, monkeypatch, flags, server, is_sticky):
    text = f"TCP C0000250:0050 wlc {flags}\n -> {ipaddress.ip_address(R1).packed.hex()}:0050 Route 1 0 0\n"
    monkeypatch.setattr(real_server_state.ipvs_table_io, "read_table_text", lambda: text)
    assert run(real_server_state, check=True, server=[server])["is_sticky"] is is_sticky
