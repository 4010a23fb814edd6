# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an earlier version left on the hosts of a cluster (tests/vectors/state) is read, gone on with, and undone."""

from __future__ import annotations

import json
import os
import shutil
import stat
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import history_io, present_io
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import original_state
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Key, Period
from ansible_collections.lvs.cluster.plugins.module_utils.host import linux_io, real_server, units
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Setting, plan, with_owners

from lvs_agent.control import mastership_requests
from lvs_agent.ipc import handover_file

STATE = Path(__file__).parents[2] / "vectors" / "state"
PATH = "/etc/keepalived/keepalived.conf"
OLD = b"""# by hand \xc3\xa4
vrrp_instance OLD {
    interface eth0
    virtual_router_id 77
    priority 100
    virtual_ipaddress {
        10.9.0.77
    }
}
"""

pytestmark = pytest.mark.parametrize("kept", sorted(STATE.glob("format-*")), ids=lambda p: p.name)


def record(kept, host):
    return linux_io.read_record(str(kept / host / "var/lib/lvs-cluster/host.json"))


@pytest.mark.parametrize("host", ["d1", "d2", "r1"])
def test_every_setting_goes_back_to_what_it_was(kept, host):
    """Each value that the file names, in the order opposite to that in which they were set."""
    rows = json.loads((kept / host / "var/lib/lvs-cluster/host.json").read_text())
    state = record(kept, host)
    now = {setting: value for want in state.owners.values() for setting, value in want.items()}
    planned = plan(state, with_owners(state, dict.fromkeys(state.owners)), now)
    assert [(one.setting.kind.name, one.setting.name, one.value) for one in planned.steps] == [
        (kind, name, value)
        for kind, name, value in sorted(rows["before"], key=lambda row: (Kind[row[0]], row[1]), reverse=True)
        if value != now[Setting(Kind[kind], name)]
    ]
    assert not planned.after


def test_what_is_as_it_was_stays_unchanged(kept):
    """The unit of a real server by DR or TUN: a play with this version changes nothing where nothing changed."""
    want = record(kept, "r1").owners[f"{real_server.OWNER}default"]
    live = {setting: value for setting, value in want.items() if setting.kind <= Kind.RULE}
    unit = Setting(Kind.FILE, "/etc/systemd/system/lvs-real-server@default.service")
    assert units.at_boot("default", live)[unit] == want[unit]


def test_who_prepared_a_host_is_known(kept):
    assert list(record(kept, "d1").owners) == ["director"]
    assert real_server.owners(record(kept, "r1")) == ["default"]


def test_a_director_s_own_file_and_service_are_put_back(kept, tmp_path, monkeypatch):
    shutil.copytree(kept / "d1/var/lib/lvs-cluster", tmp_path / "lib")
    monkeypatch.setattr(original_state, "FOLDER", str(tmp_path / "lib/before"))
    assert original_state.service() == (True, True)
    was = original_state.file(PATH)
    assert (was.data, was.mode, was.uid, was.gid) == (OLD, 0o604, 0, 0)
    if os.geteuid() == 0:
        place, there = original_state._place(PATH), tmp_path / "keepalived.conf"
        monkeypatch.setattr(original_state, "_place", lambda _name: place)
        there.write_text("ours")
        original_state.put_back(str(there))
        assert (there.read_bytes(), stat.S_IMODE(there.stat().st_mode)) == (OLD, 0o604)


def test_what_was_confirmed_is_gone_back_to(kept, monkeypatch):
    folder = kept / "d1/var/lib/lvs-cluster/confirmed"
    monkeypatch.setattr(history_io, "STORE", str(folder))
    present = (folder / "current.conf").read_bytes()
    history = present_io.read_history(PATH)
    assert [(one.data, one.engine) for one in history] == [(present, "agent"), (OLD, "keepalived")]
    monkeypatch.setattr(history_io, "STORE", str(kept / "d2/var/lib/lvs-cluster/confirmed"))
    assert present_io.read_history(PATH)[0].id == history[0].id, "both directors give it the same name"


def test_drains_go_on(kept):
    settings = ledger_io.read(str(kept / "d2/var/lib/lvs-agent")).settings
    assert settings == {Key(DRAIN, "10.9.0.12"): Period(1797561271.7038436)}


def test_requests_for_the_mastership_go_on(kept, monkeypatch):
    monkeypatch.setattr(mastership_requests.time, "monotonic", lambda: 600.0)
    asked = mastership_requests.RequestsFile(str(kept / "d2/run/lvs-agent/mastership.json")).requests
    assert asked == dict.fromkeys(("V4", "V6"), ("takeover", 86962.438100608))


def test_who_serves_is_found_by_the_next_agent(kept, monkeypatch):
    monkeypatch.setattr(handover_file, "start_time", {871: 35812, 872: 35852}.get)
    path = str(kept / "d2/run/lvs-agent/succession.json")
    orphans = handover_file.read(path, json.loads(Path(path).read_text())["sha256"])
    assert {name: each.pid for name, each in orphans.items()} == {"vrrp": 871, "checker": 872}
    assert orphans["vrrp"].states == {"V4": "MASTER", "V6": "MASTER"}
