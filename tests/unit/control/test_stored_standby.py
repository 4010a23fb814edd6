# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a reboot leaves of the operator's requests."""

from __future__ import annotations

import json
import math
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONTROL_SOCKET
from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature

from lvs_agent.control import mastership_requests, requests
from lvs_agent.control.mastership_requests import RequestsFile, find_standby_path

NOON = 1_800_000_000.0


@pytest.fixture
def host(tmp_path, monkeypatch):
    def start(monotonic=5000.0, wall=NOON):
        monkeypatch.setattr(
            mastership_requests, "time", SimpleNamespace(monotonic=lambda: monotonic, time=lambda: wall)
        )
        return RequestsFile(str(run), str(disk))

    def reboot(wall):
        run.unlink(missing_ok=True)
        return start(20.0, wall)

    run, disk = tmp_path / "mastership.json", tmp_path / "lib/standby.json"
    return SimpleNamespace(start=start, reboot=reboot, run=run, disk=disk)


@pytest.mark.parametrize(
    ("asked", "wall", "kept"),
    [
        (("standby", 8600.0), NOON + 600, {"V": ("standby", 3020.0)}),
        (("standby", 8600.0), NOON + 3601, {}),
        (("standby", 8600.0), 0.0, {"V": ("standby", 3620.0)}),
        (("standby", math.inf), NOON + 1e8, {"V": ("standby", math.inf)}),
        (("takeover", 8600.0), NOON + 600, {}),
    ],
)
def test_a_reboot(host, asked, wall, kept):
    host.start().keep({"V": asked})
    assert host.reboot(wall).requests == kept
    assert host.disk.exists() is bool(kept)


@pytest.mark.parametrize("later", [{}, {"V": ("takeover", 6000.0)}])
def test_an_ended_standby_does_not_return(host, later):
    host.start().keep({"V": ("standby", math.inf)})
    host.start().keep(later)
    assert host.reboot(NOON).requests == {}


def test_a_step_of_the_wall_clock_does_not_change_a_restart(host):
    host.start().keep({"V": ("standby", 8600.0)})
    assert host.start(wall=NOON + 86400).requests == {"V": ("standby", 8600.0)}


def test_the_file_of_earlier_agents_keeps_its_format(host):
    host.run.write_text('{"V": ["standby", 8600.0]}')
    keeper = host.start()
    keeper.keep({**keeper.requests, "W": ("standby", math.inf)})
    assert json.loads(host.run.read_text()) == {"V": ["standby", 8600.0]}
    assert list(host.reboot(NOON).requests) == ["V", "W"]


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"written": 1, "seconds": {"V": "x"}}'])
def test_a_damaged_file_is_kept_and_reported_until_it_is_removed(host, text):
    host.disk.parent.mkdir()
    host.disk.write_text(text)
    keeper = host.start()
    assert keeper.requests == {}
    keeper.keep({"V": ("standby", math.inf)})
    assert [problem.code for problem in host.start().list_problems()] == ["state-damaged"]
    kept = host.disk.with_name("standby.json.damaged")
    assert kept.read_text() == text
    kept.unlink()
    assert not list(keeper.list_problems())


def test_a_standby_that_cannot_be_stored_is_reported(host):
    host.disk.parent.write_text("no directory")
    keeper = host.start()
    keeper.keep({"V": ("standby", math.inf)})
    assert "a reboot undoes the last request" in keeper.error


def test_the_file_is_never_beside_the_control_socket():
    assert find_standby_path("/state", CONTROL_SOCKET) == "/state/standby.json"
    first, second = (find_standby_path(folder, f"{folder}/sock") for folder in ("/run/a", "/run/b"))
    assert first.startswith("/var/lib/lvs-agent/standby-")
    assert first != second


def test_only_a_standby_can_be_unlimited():
    assert requests.CHILDREN["standby"][1]({"seconds": None}) == ("mastership", ("standby", (), math.inf))
    with pytest.raises(ValueError, match="from 1 to"):
        requests.CHILDREN["takeover"][1]({"seconds": None})


def test_a_standby_keeps_its_user_and_reason(tmp_path):
    paths, signatures = (str(tmp_path / "run.json"), str(tmp_path / "disk.json")), {"V": Signature("alice", "fan", 1.0)}
    RequestsFile(*paths).keep({"V": ("standby", math.inf)}, signatures)
    assert RequestsFile(*paths).signatures == signatures
