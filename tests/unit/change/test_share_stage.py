# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a change merges the drains and weights of a cluster's directors."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import stages
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster, Director, Kind, Stage

DRAIN, NOTHING = frozenset({"the drain of r1"}), frozenset()
LEFT_OUT = {"is_selected": False, "inspected": None, "wants_agent": False}


@pytest.mark.parametrize(
    ("d1", "d2", "asked"),
    [
        ({"overrides": DRAIN}, {"overrides": DRAIN}, {}),
        ({}, {}, {}),
        ({"overrides": DRAIN}, {"overrides": NOTHING}, {"d1": ["d2"], "d2": ["d1"]}),
        ({}, {"overrides": NOTHING}, {"d1": ["d2"], "d2": ["d1"]}),
        ({}, LEFT_OUT, {"d1": ["d2"]}),
        ({"overrides": DRAIN}, LEFT_OUT, {}),
        ({"overrides": DRAIN}, {"wants_agent": False}, {}),
        ({}, {"inspected": None, "wants_agent": False}, {}),
    ],
    ids=["same", "first play", "missed", "reinstalled", "with --limit", "running with --limit", "keepalived", "dead"],
)
def test_a_director_gets_the_drains_that_it_may_have_missed(d1, d2, asked):
    director = Director(inspected=DirectorStanding("new", "agent"), revision="new", wants_agent=True)
    cluster = Cluster({"d1": replace(director, **d1), "d2": replace(director, **d2)})
    (row,) = (row for row in stages.PLAYS[stages.Play.SUPPLY] if row.stage is Stage.SHARE)
    requests = row.plan(Change(Kind.SITE, {"default": cluster}))
    assert {host: list(request.hosts) for host, request in requests.items()} == asked
