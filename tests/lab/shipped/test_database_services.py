# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The database types as services, with the servers that users install."""

from __future__ import annotations

import pytest
from database_life import run_as_service
from shipped_databases import Galera, Mysql, Mysql9, Patroni, Postgresql, Postgresql18
from shipped_redis import Redis, Valkey

pytestmark = pytest.mark.uml(limit=1800, mem="2G")


@pytest.mark.parametrize("kind", [Postgresql, Postgresql18, Patroni, Mysql, Mysql9, Galera, Redis, Valkey])
def test_clients_write_after_a_deployment_a_restart_and_a_fault(kind):
    run_as_service(kind)
