# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A floating IP follows Debian's PostgreSQL, which admits only TLS. The other databases are in tests/lab/shipped."""

from __future__ import annotations

import pytest
from database_life import run_tracked
from shipped_databases import Postgresql

pytestmark = pytest.mark.netns(limit=120)


def test_clients_write_after_a_deployment_a_restart_and_a_switchover():
    run_tracked(Postgresql)
