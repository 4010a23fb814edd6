# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tracked database gets several queries for each login, and each of them has a fresh answer."""

from __future__ import annotations

import tempfile
from pathlib import Path

import pytest
import service_servers
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping, read
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.expansion import expand

from lvs_agent.checks import session_io
from lvs_agent.checks.runner_io import Runner
from lvs_agent.loop import Loop
from lvs_agent.plan import track_checks

pytestmark = pytest.mark.netns(limit=120)

# Each gives rows, except as the third query of its session.
PGSQL = "select 1 where set_config('lab.n', concat(current_setting('lab.n', true), 'x'), false) <> 'xxx'"
MYSQL = "select 1 from (select @n := coalesce(@n, 0) + 1 as n) a, (select 1 union select 2) b where n <> 3"


@pytest.fixture(scope="module", autouse=True)
def _servers():
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        started = service_servers.start_all(Path(folder), (service_servers.mariadb, service_servers.postgresql))
        yield
        service_servers.stop_all(started)


def ask(kind, word, query, count):
    """Return for each attempt whether it has passed."""
    track = {"type": kind, "login": "check", "password": "secret", "one_primary": True, word: {"request": query}}
    config = expand({"vip": "192.0.2.80/24", "interface": "eth0", "track": track}, "c", has_keepalived=False).config
    del config["peer_link"]
    (condition,) = track_checks.plan(read(mapping.described(config, "c").text, "f").document)["service"].conditions
    loop, outcomes = Loop(), []

    def note(_key, _state, outcome):
        outcomes.append(outcome)
        if len(outcomes) == count:
            loop.stop()

    runner = Runner(loop, lambda *_change: None, lambda: 0.0)
    runner.context.on_attempt = note
    runner.load({"key": (condition.schedule, condition.check)}, lambda _key: None)
    loop.wake("limit", loop.now() + 30, lambda _now: loop.stop())
    loop.run()
    runner.stop()
    assert [one.text for one in outcomes if not one.ok and one.kind is not FailureKind.REPLICA] == []
    return [one.ok for one in outcomes]


@pytest.mark.parametrize(
    "check", [("postgresql", "PGSQL_CHECK", PGSQL), ("mysql", "MYSQL_CHECK", MYSQL)], ids=["pg", "my"]
)
@pytest.mark.parametrize(("seconds", "passes"), [(60.0, [True, True, False, True, True]), (0.0, [True] * 5)])
def test_the_queries_share_a_session_until_a_login_is_due(monkeypatch, check, seconds, passes):
    monkeypatch.setattr(session_io, "LOGIN_INTERVAL", seconds)
    assert ask(*check, len(passes)) == passes
