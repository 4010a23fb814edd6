# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why `verify` fails with lvs_strict."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.strict import list_objections

from health.clusters import VIP, Cluster

NO_BACKUP = f"no-backup: no director could take over {VIP}: "


def test_a_sound_cluster_passes():
    assert list_objections(Cluster().survey()) == []


@pytest.mark.parametrize("code", ["in-standby", "file-edited", "not-reloaded", "reload-refused", "change-pending"])
def test_unfinished_work_fails_unless_it_is_ignored(code):
    cluster = Cluster()
    cluster.director("d2")["findings"].append(Finding("warning", code, "the cause", "the remedy"))
    assert list_objections(cluster.survey()) == [f"{code}: d2: the cause"]
    assert list_objections(cluster.survey(ignored=["in-standby"])) == [f"{code}: d2: the cause"] * (
        code != "in-standby"
    )


def test_different_revisions_fail():
    cluster = Cluster()
    cluster.director("d2")["revision"] = "other"
    assert list_objections(cluster.survey())[0].startswith("revisions-differ: ")


@pytest.mark.parametrize(
    ("report", "instance", "reason"),
    [
        ({"engine": ""}, {}, "d2 runs no engine"),
        ({}, {"state": "FAULT", "faults": ["eth0"]}, "d2 is in FAULT (eth0)"),
        ({}, {"failed": ["check service"]}, "d2 fails its tracked check service"),
        ({"table": {}}, {}, f"d2 has no server for TCP {VIP}:80"),
    ],
)
def test_one_working_backup_is_needed(report, instance, reason):
    for directors, expected in ((("d1", "d2"), [NO_BACKUP + reason]), (("d1", "d2", "d3"), [])):
        cluster = Cluster(directors=directors)
        cluster.director("d2").update(report)
        cluster.instance("d2").update(instance)
        assert list_objections(cluster.survey()) == expected
        assert list_objections(cluster.survey(ignored=["no-backup"])) == []


def test_a_dead_or_missing_director_is_no_backup():
    assert list_objections(Cluster().survey(without=["d2"])) == [NO_BACKUP + "d2 was not examined"]
    assert list_objections(Cluster(directors=("d1",)).survey()) == [NO_BACKUP + "there is no other director"]
