# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which server the modules for drains and weights take a name for, and what the playbooks learn if there is none."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import target_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.plan import Target

NAMES = {
    "[10.0.0.1]:tcp:80": "web",
    "[2001:db8::1]:tcp:80": "web",
    "[10.0.0.2]:tcp:81": "a",
    "[10.0.0.2]:tcp:82": "b",
    "[10.0.0.2]:tcp:83": "b",
    "[10.0.0.3]:tcp:80": "twin",
    "[10.0.0.4]:tcp:80": "twin",
}


@pytest.fixture(autouse=True)
def status(monkeypatch):
    servers = [{"name": key, "label": name} for key, name in NAMES.items()]
    status = {"processes": {"checker": {}}, "checker": {"services": [{"servers": servers}]}}
    monkeypatch.setattr(target_io, "ask_agent", lambda _command: {"status": status})
    return status


@pytest.mark.parametrize(
    ("servers", "port", "target"),
    [
        (["10.9.9.9", "2001:DB8::9"], 80, Target(("10.9.9.9", "2001:db8::9"), 80)),
        (["web"], None, Target(("10.0.0.1", "2001:db8::1"))),
        (["web", "10.9.9.9", "elsewhere"], None, Target(("10.0.0.1", "2001:db8::1", "10.9.9.9"))),
        (["a"], None, Target(("10.0.0.2",), 81)),
        (["b"], 83, Target(("10.0.0.2",), 83)),
        (["b:82"], None, Target(("10.0.0.2",), 82)),
    ],
)
def test_addresses_and_names(servers, port, target):
    assert target_io.join_targets(target_io.read_targets(servers, port)) == target


@pytest.mark.parametrize(
    ("servers", "keys"),
    [(["typo"], ["real_servers"]), (["twin"], ["refused"]), (["b"], ["refused"]), (["web", "a"], ["refused"])],
)
def test_a_text_that_names_no_single_server(servers, keys):
    with pytest.raises(target_io.TargetError) as caught:
        target_io.join_targets(target_io.read_targets(servers, None))
    assert list(caught.value.result) == ["msg", *keys]


def test_a_silent_checker_is_a_failure_and_no_other_cluster(status):
    del status["checker"]
    with pytest.raises(target_io.TargetError) as caught:
        target_io.read_targets(["web"], None)
    assert list(caught.value.result) == ["msg"]
