# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's examples for tests that edit their keywords."""

from __future__ import annotations

import json

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import networks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.expansion import expand


def write_out(description: dict, engine: str = "agent") -> dict:
    """Return the long form, with the networks that `check` assumes. No two parts of it are the same object."""
    expansion = expand(description, "lvs_cluster", has_keepalived=engine == "keepalived")
    assert expansion.errors == []
    return json.loads(json.dumps(networks.Resolver("d1", {"interfaces": []}, expansion.config).resolve("lvs_cluster")))
