# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A play prints a warning that several directors have once, with their names."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, render


def test_a_shared_description_is_warned_about_once() -> None:
    config = {"vrrp_scripts": [{"name": "c", "script": "/bin/a | b"}], "global_defs": {"nftables": "disabled"}}
    out = check.check({host: render.render_description(config, "lvs_cluster") for host in ("d1", "d2")}, {})
    folded = check.fold_warnings(out)
    assert len(folded) == len(out.warnings["d1"]) == len(out.warnings["d2"]) > 1
    assert all(one.startswith("d1, d2: lvs_cluster.") for one in folded), folded


def test_only_equal_warnings_are_folded() -> None:
    warnings = {"d1": ["d1:a.conf:1:1: x", "d1: y"], "d10": ["d10:a.conf:1:1: x", "d10: z"]}
    out = check.Outcome([], ["d1: w", "d10: w", "r1: w", "v"], warnings, {}, {})
    assert check.fold_warnings(out) == ["d1, d10: a.conf:1:1: x", "d1: y", "d10: z", "d1, d10: w", "r1: w", "v"]
