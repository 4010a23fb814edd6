# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No acknowledged row is lost through `services` or `track`, whatever happens to a real database or to the directors.

For one database and its table, after `tools/setup servers conda galera patroni`:

    .venv/bin/pytest -rP 'tests/lab/shipped/test_acknowledged_rows.py::test_no_row_is_lost_and_writes_resume[Redis]'

COUNT_LAST_RELEASE=1 also measures the last release, and COUNT_EVENTS=crash,return chooses the events.
"""

from __future__ import annotations

import os

import counted_databases as databases
import pytest
from counting_site import LIMIT, count_rows

KINDS = (
    databases.Postgresql,
    databases.Patroni,
    databases.Mariadb,
    databases.MariadbWithoutGrant,
    databases.MariadbPair,
    databases.Mysql,
    databases.Mysql9,
    databases.MysqlWithoutGrant,
    databases.MysqlPair,
    databases.Galera,
    databases.GroupReplication,
    databases.Redis,
    databases.LoneRedis,
)

pytestmark = [pytest.mark.netns(limit=LIMIT * len(KINDS)), pytest.mark.needs("uml", "tun", "history")]


@pytest.mark.parametrize("kind", KINDS)
def test_no_row_is_lost_and_writes_resume(kind):
    events = tuple(filter(None, os.environ.get("COUNT_EVENTS", "").split(",")))
    assert count_rows(kind, events) == []
