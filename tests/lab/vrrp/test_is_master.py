# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent is-master` as a cron job runs it: for any user, and silent unless something is wrong."""

from __future__ import annotations

import os
import subprocess

import pytest
from plain_directors import VIP, Segment, instance

from lvs_agent.control import unix

pytestmark = pytest.mark.netns(limit=120)

NOBODY = 65534


@pytest.fixture
def segment():
    segment = Segment()
    yield segment
    segment.close()


def ask(director, *words):
    done = subprocess.run(director.command("is-master", *words), capture_output=True, text=True, check=False)
    assert not done.stdout
    assert bool(done.stderr) is (done.returncode > 1)
    return done.returncode


def test_the_exit_status_follows_the_vip_and_the_agent(segment):
    master, backup = segment.add(), segment.add()
    assert ask(master) == 3
    master.up(instance(150))
    master.expect(lambda: master.has(VIP))
    backup.up(instance(100))
    assert [ask(master, *words) for words in ((), ("A",), (VIP,), ("10.9.0.101",))] == [0, 0, 0, 2]
    assert [ask(backup), ask(backup, VIP)] == [1, 1]
    assert master.ask("standby")["ok"]
    assert [ask(master), ask(backup)] == [1, 0]
    backup.stop(backup.program)
    assert ask(backup) == 3


def test_any_user_may_ask_and_do_nothing_else(segment):
    master = segment.add()
    master.up(instance(150))
    master.expect(lambda: master.has(VIP))
    public = master.socket + unix.PUBLIC_SUFFIX
    os.seteuid(NOBODY)
    try:
        assert unix.ask({"command": "is-master"}, public) == {"verdict": 0, "text": "MASTER"}
        for request in ({"command": "standby"}, {"command": "status"}, {"command": "is-master", "name": [1]}):
            assert unix.ask(request, public)["verdict"] == 2
        with pytest.raises(PermissionError):
            master.status()
    finally:
        os.seteuid(0)
