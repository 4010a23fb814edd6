# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What versions 1.4 and 1.5 have stored on the hosts of a cluster (tests/vectors/state) opens whole."""

from __future__ import annotations

import math
import re
import shutil
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import history_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, WEIGHT, Key, Period
from ansible_collections.lvs.cluster.plugins.module_utils.host import linux_io, real_server

from lvs_agent.control import mastership_requests
from lvs_agent.ipc import handover_file

DRAINED, WEIGHTED = Key(DRAIN, "192.168.140.139"), Key(WEIGHT, "192.168.140.137")
DRAINED_SINCE = {"1.4": 1799215022.1192143, "1.5": 1799492052.7462747}
CHILDREN = {
    "1.4": {"checker": (849, 6192), "peers": (850, 6232), "vrrp": (852, 6360)},
    "1.5": {"checker": (856, 2425), "peers": (857, 2435), "vrrp": (859, 2476)},
}
"""The pid and the start time of each process on d2."""


@pytest.fixture(params=["1.4", "1.5"])
def release(request):
    return request.param


@pytest.fixture
def hosts(release, tmp_path, monkeypatch):
    shutil.copytree(Path(__file__).parents[2] / "vectors/state" / release, tmp_path, dirs_exist_ok=True)
    monkeypatch.setattr(history_io, "STORE", str(tmp_path / "d2/var/lib/lvs-cluster/confirmed"))
    return tmp_path


@pytest.mark.parametrize("host", ["d1", "d2"])
def test_the_drain_and_the_weight_go_on(release, hosts, host):
    store = ledger_io.Store(str(hosts / host / "var/lib/lvs-agent"))
    assert store.read().ledger.settings == {DRAINED: Period(DRAINED_SINCE[release]), WEIGHTED: 7}
    assert not any(file.damage for file in store.files)


def test_the_standby_goes_on(hosts):
    stored = mastership_requests.RequestsFile(str(hosts / "none"), str(hosts / "d2/var/lib/lvs-agent/standby.json"))
    assert stored.requests["VIP_192.168.140.140"] == ("standby", math.inf)


def test_both_revisions_are_known(hosts):
    history = history_io.read_history()
    assert history[0].id == (hosts / "d2/var/lib/lvs-cluster/revision").read_text().split()[0]
    files = [revision.data for revision in history if revision.engine == "agent"]
    assert [re.findall(rb"delay_loop (\d+)", file) for file in files] == [[b"2", b"2"], [b"3", b"3"]]
    assert not history_io.describe_damage()


def test_who_prepared_a_host_is_known(hosts):
    director, server = (linux_io.read_record(f"{hosts}/{host}/var/lib/lvs-cluster/host.json") for host in ("d1", "r1"))
    assert "director" in director.owners
    assert real_server.owners(server) == ["default"]


def test_the_next_agent_finds_the_processes_that_serve(release, hosts, monkeypatch):
    monkeypatch.setattr(handover_file, "start_time", dict(CHILDREN[release].values()).get)
    orphans = handover_file.read(str(hosts / "d2/run/lvs-agent/succession.json"), "")
    assert {name: (orphan.pid, orphan.born) for name, orphan in orphans.items()} == CHILDREN[release]


def test_no_journal_is_left_from_which_a_rollback_would_restore_an_ended_drain(hosts):
    folder = hosts / "d1/var/lib/lvs-agent"
    store = ledger_io.Store(str(folder))
    store.write(store.read().record_commands({DRAINED: None}))
    assert sorted(path.name for path in folder.iterdir()) == ["ledger.json", "owner"]
    assert ledger_io.read(str(folder)).settings == {WEIGHTED: 7}


@pytest.mark.usefixtures("hosts")
def test_no_copy_is_left_that_would_make_the_revisions_look_outdated():
    rolled_back = history_io.read_history()[1:]
    history_io.write_history(rolled_back)
    assert [path.name for path in Path(history_io.STORE).iterdir()] == ["revisions.json"]
    assert history_io.read_history() == rolled_back
