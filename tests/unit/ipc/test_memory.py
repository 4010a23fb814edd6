# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which process gets the records of another, and what an edited server or tracked object inherits."""

from __future__ import annotations

import errno
import os
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.bfd_process import sessions
from lvs_agent.checker_process.adoption import Adoption
from lvs_agent.checker_process.records import Recorder, parse_pool
from lvs_agent.ipc import memory_io
from lvs_agent.memory import Memory
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan import tracking as plan_tracking
from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.pool import state as pool_state
from lvs_agent.vrrp_process.continuity import infer_record, parse_record
from lvs_agent.vrrp_process.tracking import Tracking

SERVER = "[10.0.0.1]:tcp:80"


@pytest.fixture
def handover(tmp_path):
    path = str(tmp_path / "succession.json")
    save(path, 1)
    return path


def save(path, value):
    memory = memory_io.open_memory(path, "checker")
    memory.keep("caf\udce9\n", value)
    memory.save()


def recall(path):
    return list(memory_io.open_memory(path, "checker").recall(int).values())


@pytest.mark.parametrize(("predecessor", "expected"), [("the writer", [1]), ("another", []), ("none", [])])
def test_only_the_successor_of_the_writer_gets_the_records(handover, predecessor, expected):
    pids = {"the writer": os.getpid(), "another": os.getpid() + 1}
    memory_io.discard(handover, "checker", unless_of=pids.get(predecessor))
    assert recall(handover) == expected


def test_a_full_disk_leaves_no_outdated_records(handover, monkeypatch):
    monkeypatch.setattr(memory_io, "replace_file", mock.Mock(side_effect=OSError(errno.ENOSPC, "full")))
    save(handover, 2)
    assert recall(handover) == []


def test_another_format_is_not_read(handover, monkeypatch):
    monkeypatch.setattr(memory_io, "FORMAT", "memory-2")
    assert recall(handover) == []


def test_the_first_format_is_read():
    text = '["web",[{"a":[["TCP_CHECK",7,false,0]],"b":[]},true,"",false,["a"],{"b":5},{"b":[50,false,null]},false]]'
    pool = Memory(text).recall(parse_pool)["web"]
    assert (pool.servers["a"][0].up, pool.quorum_up, pool.held, pool.loads["b"].share) == (False, True, ("a",), 50)
    text = '["routers",[[["script","s",0]],{"s":[2,3,1]},{"instance V":"FAULT"},{"V":9}]]'
    routers = Memory(text).recall(parse_record)["routers"]
    assert (routers.verdicts, routers.scores, routers.failbacks) == ([("script", "s", 0)], {"s": (2, 3, 1)}, {"V": 9})


def plan_service(checks):
    blocks = "".join(f"{check[:-1]}_CHECK {{\nconnect_port {check[-1]}\n}}\n" for check in checks.split())
    text = f"virtual_server 192.0.2.1 80 {{\nprotocol TCP\nreal_server 10.0.0.1 80 {{\n{blocks}}}\n}}\n"
    (service,) = plan_checks.plan(conf.read(text, "f").document).services.values()
    return service


@pytest.mark.parametrize(
    ("checks", "failed_ports"),
    [
        ("TCP2 TCP1", [1]),
        ("TCP3 TCP2", [3]),
        ("TCP1 TCP3", [1]),
        ("SMTP3 TCP2", [3]),
        ("TCP3 TCP4", [3, 4]),
        ("TCP2", []),
    ],
)
def test_the_replacement_of_a_failed_check_has_to_succeed(checks, failed_ports):
    old, new = plan_service("TCP1 TCP2"), plan_service(checks)
    failed = frozenset(key for key in old.pool.by_key[SERVER].checks if key.check.endpoint.port == 1)
    record = Recorder(bool).record_pool(old, pool_state.initial_state(old.pool, {SERVER: failed})[0])
    state, _effects = Adoption({old.name: record}, [new.name], frozenset(), lambda _key: None).begin_pool(new)
    assert sorted(key.check.endpoint.port for key in state.server_states[SERVER].failed) == failed_ports


@pytest.mark.parametrize("failing", ["a", "b"])
def test_checks_that_differ_only_in_a_header_keep_their_own_verdicts(failing):
    check = "HTTP_GET {{\nurl {{\npath /\n@lvs_agent header X-Site {}\n}}\n}}\n"
    checks = check.format("a") + check.format("b")
    text = f"virtual_server 192.0.2.1 80 {{\nprotocol TCP\nreal_server 10.0.0.1 80 {{\n{checks}}}\n}}\n"
    (service,) = plan_checks.plan(conf.read(text, "f").document).services.values()
    (key,) = (key for key in service.pool.by_key[SERVER].checks if key.check.urls[0].headers[0][1] == failing)
    record = Recorder(bool).record_pool(service, pool_state.initial_state(service.pool, {SERVER: frozenset({key})})[0])
    adoption = Adoption({service.name: record}, [service.name], frozenset(), lambda _key: None)
    assert adoption.begin_pool(service)[0].server_states[SERVER].failed == {key}


@pytest.mark.parametrize("new_name", ["a", "b"])
@pytest.mark.parametrize(
    ("kind", "block"),
    [
        ("process", "vrrp_track_process {} {{\nprocess no-such-name\nterminate_delay {}\n}}"),
        ("bfd", "bfd_instance {} {{\nneighbor_ip 192.0.2.2\nmultiplier {}\n}}"),
    ],
)
def test_an_edited_object_that_is_down_stays_down(monkeypatch, kind, block, new_name):
    for name in ("Sender", "Receiver"):
        monkeypatch.setattr(sessions, name, mock.Mock())
    monkeypatch.setattr("lvs_agent.vrrp.processes_io.pids", list)
    tracking = Tracking(mock.Mock(now=float), list, tuple, len)
    for name, number, presumed in (("a", 3, False), (new_name, 4, True)):
        document = conf.read(block.format(name, number), "f").document
        tracking.configure(plan_tracking.plan(document, {(kind, name)}), presumed=presumed)
        assert tracking.verdicts == {(kind, name): 0}


@pytest.mark.parametrize(
    ("state", "weight", "is_presumed_up"),
    [("MASTER", 20, True), ("MASTER", -20, False), ("BACKUP", 20, False), ("BACKUP", 0, True)],
)
def test_without_a_record_a_fault_costs_another_master_no_priority(state, weight, is_presumed_up):
    text = "vrrp_script s {\nscript /bin/true\n}\n"
    for vrid, line in ((1, "s"), (2, f"s weight {weight}")):
        text += f"vrrp_instance V{vrid} {{\ninterface eth0\nvirtual_router_id {vrid}\ntrack_script {{\n{line}\n}}\n"
        text += f"virtual_ipaddress {{\n192.0.2.{vrid}\n}}\n}}\n"
    record = infer_record(plan_vrrp.plan(conf.read(text, "f").document).instances, {"V1": "FAULT", "V2": state})
    assert record.verdicts == ([] if is_presumed_up else [("script", "s", None)])
