# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director reports about its next boot, and about the DNS pools that it has already."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine.commands import Unit
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_io, dns_servers

from .clusters import expect, router, service

POOL = router() + service(extra="@lvs_agent dns_pool web.test {\n@lvs_agent network 192.0.2.0/28\n@lvs_agent }")


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
@pytest.mark.parametrize(
    ("active", "enabled", "codes"),
    [
        ("active", "enabled", []),
        ("active", "disabled", ["not-enabled"]),
        ("active", "masked", ["not-enabled"]),
        ("active", "enabled-runtime", ["not-enabled"]),
        ("inactive", "disabled", []),  # something else has started the engine
    ],
)
def test_an_engine_that_will_not_start_at_boot(monkeypatch, tmp_path, engine, active, enabled, codes):
    monkeypatch.setattr(director_io, "UNIT_DIRECTORY", str(tmp_path))
    monkeypatch.setattr(director_io, "read_units", lambda _run: {engine: Unit("loaded", active, enabled)})
    assert [finding.code for finding in director_io.check_boot(engine)] == codes


@pytest.mark.parametrize(
    ("old", "new", "is_same"),
    [("TCP_CHECK", "weight 2\nTCP_CHECK", True), ("/28", "/27", False), ("DR", "TUN", False), ("web.", "a.", False)],
)
def test_which_changes_can_bring_a_server_of_a_pool_new_clients(old, new, is_same):
    changed = dns_servers.summarize_pools(expect(POOL.replace(old, new)))
    assert (changed == dns_servers.summarize_pools(expect(POOL))) == is_same
