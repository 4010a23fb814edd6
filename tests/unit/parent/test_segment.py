# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's looks at its segment: what is looked for, and which findings count."""

from __future__ import annotations

import logging

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from ansible_collections.lvs.cluster.plugins.module_utils.segment.local_findings import Router
from scenarios.directors.processes import LoneLoop

from lvs_agent.plan import segment as plan_segment
from lvs_agent.segment_process import RECHECK_DELAY, Watcher

TEXT = """
global_defs {
    @lvs_agent segment_watch 60
}
vrrp_instance A {
    interface eth0
    virtual_router_id 51
    priority 100
    virtual_ipaddress {
        192.0.2.80/24
        198.51.100.80/24 dev eth1
    }
    virtual_ipaddress_excluded {
        192.0.2.81
        198.51.100.81 dev eth1
    }
}
vrrp_instance B {
    interface eth1
    virtual_router_id 52
    priority 100
    virtual_ipaddress {
        fe80::80
        2001:db8::80
    }
}
virtual_server 192.0.2.80 80 {
    lvs_sched rr
    lvs_method DR
    sorry_server 127.0.0.1 80
    real_server 192.0.2.11 80 {
    }
    real_server 2001:0db8::11 80 {
    }
}
"""


def document(text: str = TEXT):
    return read(text, "k.conf").document


def test_what_is_looked_for() -> None:
    assert plan_segment.check_interval(document()) == 60
    assert plan_segment.check_interval(document("global_defs {\n@lvs_agent segment_watch 60\n}\n")) is None
    assert plan_segment.check_interval(document(TEXT.replace("@lvs_agent segment_watch 60", ""))) is None
    assert plan_segment.group_routers(document()) == {
        "eth0": (Router(51, ("192.0.2.80", "198.51.100.80"), ("192.0.2.81",)),),
        "eth1": (Router(52, ("fe80::80", "2001:db8::80")),),
    }
    assert plan_segment.list_server_addresses(document()) == {"192.0.2.11", "2001:db8::11"}


def find_next_look(watcher) -> float:
    (deadline,) = watcher.loop.deadlines.values()
    return deadline - watcher.loop.now()


ONE = {"code": "split-brain", "host": "d2", "address": "192.0.2.80", "what": "w", "mend": "m"}
OTHER = {**ONE, "host": "d3", "what": "x"}


@pytest.fixture
def watcher():
    watcher = Watcher(LoneLoop(100.0), document())
    watcher.check_count = 1
    return watcher


def test_a_finding_counts_when_two_looks_in_a_row_have_it(watcher, caplog) -> None:
    caplog.set_level(logging.INFO)
    steps = [
        ([ONE], [], RECHECK_DELAY),
        ([], [], 60),
        ([ONE], [], RECHECK_DELAY),
        ([{**ONE, "what": "said otherwise"}, OTHER], ["d2"], RECHECK_DELAY),
        ([ONE, OTHER], ["d2", "d3"], 60),
        ([OTHER], ["d3"], 60),
        ([], [], 60),
    ]
    for findings, certain, due in steps:
        watcher._judge(findings, "")
        assert ([row["host"] for row in watcher.status()["findings"]], find_next_look(watcher)) == (certain, due)
    log_lines = [record.getMessage().partition(")")[0] + ")" for record in caplog.records]
    new, over = "segment: split-brain ({})", "segment: no longer split-brain ({})"
    assert log_lines == [new.format("d2"), new.format("d3"), over.format("d2"), over.format("d3")]


def test_a_look_that_fails_is_told_once_and_changes_nothing(watcher, caplog) -> None:
    watcher._judge([ONE], "")
    watcher._judge([ONE], "")
    caplog.clear()
    for _turn in range(2):
        watcher._judge(None, "eth0: No such device")
    assert [record.getMessage() for record in caplog.records] == ["the segment check failed: eth0: No such device"]
    assert watcher.status() == {"findings": [ONE], "looks": 1, "age": 100.0, "failed": "eth0: No such device"}
    assert find_next_look(watcher) == 60
