# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The database types in `track`, with the servers that users install. Debian's PostgreSQL is in tests/lab/vrrp."""

from __future__ import annotations

import pytest
from database_life import run_tracked
from shipped_databases import Galera, GroupReplication, GroupReplication9, Mysql, Mysql9, Patroni, Postgresql18
from shipped_redis import Redis, Valkey

pytestmark = pytest.mark.netns(limit=1800)


@pytest.mark.parametrize(
    "kind", [Postgresql18, Patroni, Mysql, Mysql9, Galera, GroupReplication, GroupReplication9, Redis, Valkey]
)
def test_clients_write_after_a_deployment_a_restart_and_a_fault(kind):
    run_tracked(kind)
