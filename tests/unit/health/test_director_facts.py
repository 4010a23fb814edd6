# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts that several commands share: forwarding by interface, the routing daemon, and keepalived's state."""

from __future__ import annotations

import pathlib
import socket
import subprocess
import sys
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.engine import keepalived_io
from ansible_collections.lvs.cluster.plugins.module_utils.health import (
    director_checks,
    director_io,
    engine_state,
    forwarding_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.snapshot import list_findings

from lvs_agent.checker_process import bird_io, host_settings_io
from lvs_agent.cli import status_text
from lvs_agent.monitoring import metrics, problems
from lvs_agent.monitoring.page import directors
from lvs_agent.plan import checks

from .clusters import ADDRESSES, SCRIPT, TRACKING, VIP, expect, links, router, service
from .test_host_checks import HEALTHY

DUMP = pathlib.Path(__file__).parents[2] / "vectors/dumps/keepalived-2.2.7/keepalived.data"


def write_files(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def format_route(interface, network, mask):
    network, mask = (f"{int.from_bytes(socket.inet_aton(text), sys.byteorder):08X}" for text in (network, mask))
    return f"{interface} {network} 0 1 0 0 0 {mask}\n"


@pytest.mark.parametrize(
    ("method", "off", "codes"), [("NAT", "eth0", ["forwarding-off"]), ("NAT", "up", []), ("DR", "eth0", [])]
)
def test_status_and_doctor_see_forwarding_off_on_the_interface_of_nat_servers(
    method, off, codes, tmp_path, monkeypatch
):
    routes = "Iface\n" + format_route("up", "0.0.0.0", "0.0.0.0") + format_route("eth0", "192.0.2.0", "255.255.255.0")
    write_files(tmp_path / "proc", {"net/route": routes, "net/ip_vs": "", f"sys/net/ipv4/conf/{off}/forwarding": "0"})
    monkeypatch.setattr(forwarding_io, "is_remote", lambda _address: True)
    document = conf.read(service(method), "k.conf").document
    reported = host_settings_io.list_lost_settings(document, tmp_path, checks.plan(document).services.values())
    assert [problem.code for problem in reported] == codes

    blocked = dict(forwarding_io.list_blocked(ADDRESSES.values(), tmp_path))
    facts = director_checks.Facts(links("192.0.2.1/24"), [], {}, [], {}, 0, [], True, not_forwarded=blocked)
    assert [finding.code for finding in director_checks.check_director(expect(service(method)), facts)] == codes


@pytest.mark.parametrize(
    ("program", "namespace", "works"), [("bgpd", "self", True), ("bird", "other", False), ("sshd", "self", False)]
)
def test_without_bird_another_routing_daemon_must_run_here(program, namespace, works, tmp_path):
    write_files(tmp_path, {"7/comm": f"{program}\n", "self/net/dev": "", "other/net/dev": ""})
    (tmp_path / "7/net").symlink_to(tmp_path / namespace / "net")
    assert (bird_io.read_routing(str(tmp_path / "none"), tmp_path).daemon == "ok") is works


def test_a_frozen_bird_does_not_work(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(bird_io, "ANSWER_TIMEOUT", 0.001)
    with socket.socket(socket.AF_UNIX) as bird:
        bird.bind("ctl")
        bird.listen()
        assert bird_io.read_routing("ctl", tmp_path).daemon == "BIRD does not respond at ctl"


@pytest.mark.parametrize(
    ("changes", "expected", "reaches"),
    [
        ({}, [], True),
        ({"daemon": "gone"}, ["critical routing-daemon-down"], False),
        ({"routers": {"a": "Idle"}}, ["critical bgp-session-down"], False),
        ({"routers": {"a": "Idle", "b": "Established"}}, ["critical bgp-session-down"], True),
        ({"withdrawn": True, "addresses": {VIP: "withdrawn"}}, ["critical not-announced"], True),
        ({"addresses": {VIP: "last resort"}}, ["warning announced-last-resort"], True),
    ],
)
def test_a_vip_that_the_routers_do_not_get_is_a_problem(changes, expected, reaches):
    announced = {"daemon": "ok", "withdrawn": False, "routers": {}, "addresses": {VIP: "announced"}, **changes}
    status = {"config": {"last_refusal": []}, "processes": {}, "checker": {"kernel": "ok", "announced": announced}}
    assert [f"{problem.severity} {problem.code}" for problem in problems.collect(status)] == expected
    assert engine_state.reaches_routers(status) is reaches


@pytest.mark.parametrize(
    ("daemon", "sessions", "is_announced"),
    [
        ("ok", {}, True),
        ("gone", {}, False),
        ("ok", {"a": "Idle"}, False),
        ("ok", {"a": "Idle", "b": "Established"}, True),
    ],
)
def test_no_output_calls_a_vip_announced_that_reaches_no_router(daemon, sessions, is_announced):
    announced = {"daemon": daemon, "withdrawn": False, "routers": sessions, "addresses": {VIP: "announced"}}
    screen = status_text.Screen(colour=False)
    status_text._add_announcements(screen, announced)
    text = screen.lines[-1]
    badge, _cells = directors._list_routes(announced)[0]
    ((_labels, value),) = metrics._sample_announcements({"checker": {"announced": announced}})
    assert ["announced" in text, badge.kind == "good", value == 1] == [is_announced] * 3


def test_a_wrapper_script_is_not_killed_by_the_request_for_a_dump():
    with subprocess.Popen(["sh", "-c", "echo; read line"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as wrapper:
        wrapper.stdout.readline()
        assert keepalived_io.read_dump(wrapper.pid).instances == {}
        wrapper.communicate(b"\n")
    assert wrapper.returncode == 0


def test_a_dump_of_keepalived_has_states_priorities_and_processes():
    text = DUMP.read_text()
    state = keepalived_io.parse_dump(text + " VRRP Track process = p\n   Process = a\n   Have quorum = false\n")
    assert len(state.instances) == len(state.priorities) == text.count("\n VRRP Instance = ") > 0
    assert state.processes["p"] is False


@pytest.mark.parametrize(
    ("active", "dumped", "is_guarded", "state"),
    [
        ("active", {"V": "FAULT"}, False, "FAULT"),
        ("active", {}, False, "BACKUP"),
        ("active", {"V": "FAULT"}, True, "BACKUP"),
        ("activating", {"V": "FAULT"}, False, "BACKUP"),
    ],
)
def test_the_journal_only_stands_in_for_a_dump(active, dumped, is_guarded, state, monkeypatch, tmp_path):
    outputs = {
        "systemctl": f"Id=keepalived.service\nActiveState={active}\nMainPID=7",
        "journalctl": "(V) Entering BACKUP STATE",
    }
    monkeypatch.setattr(keepalived_io, "UNDO_SCRIPT", tmp_path if is_guarded else tmp_path / "none")
    monkeypatch.setattr(keepalived_io, "read_dump", lambda _pid: SimpleNamespace(instances=dumped))
    assert keepalived_io.read_unit_state(lambda program, *_words: outputs[program]).instances == {"V": state}


def test_doctor_sees_a_keepalived_in_fault_and_without_servers(monkeypatch):
    state = keepalived_io.State({"V": "FAULT"}, {}, {"primary": False}, {})
    monkeypatch.setattr(keepalived_io, "read_unit_state", lambda _run: state)
    monkeypatch.setattr(director_io, "_read_weights", lambda _expected: {})
    monkeypatch.setattr(director_io, "check_boot", lambda _engine: [])
    monkeypatch.setattr(director_io.facts_io, "collect_facts", lambda *_host: HEALTHY)
    expected = expect(SCRIPT.replace("/bin/true", "/no/such") + router(TRACKING) + service())
    unchecked, fault, outage = list_findings(expected, director_io.take_snapshot(expected, {}, "keepalived", None))
    assert unchecked.code == "tracked-unchecked"
    assert (fault[:3], outage[:2]) == (("error", "vrrp-fault", "V is in FAULT: script primary"), ("error", "no-server"))
