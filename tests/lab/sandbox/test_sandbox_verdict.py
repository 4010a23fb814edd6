# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sandbox reads a repository as `site` does, and its verdict has the doubts."""

from __future__ import annotations

import pytest
from user_project import Project

pytestmark = pytest.mark.netns(limit=600)


def test_stated_facts_count_and_typos_reach_the_verdict(tmp_path):
    project = Project(tmp_path, "haproxy")
    project.files["playbooks/group_vars/all.yml"] = project.files.pop("group_vars/all.yml")
    stated = {f"d{number}": {"interfaces": {"eth1": [f"10.7.0.{number}/24"]}} for number in (1, 2)}
    project.settings.update(lvs_sandbox_playbook_dir="playbooks", lvs_sandbox_hosts=stated, lvs_sandbox_faults=[])
    project.cluster["vrrp_instances"][0].update(
        interface="{{ ansible_facts.default_ipv4.interface }}",
        mcast_src_ip="{{ ansible_facts.eth1.ipv4.address }}",
        notify="/etc/keepalived/notfy.sh",
    )
    project.variables["lvs_require_servng"] = True
    assert project.run() == 0
    verdict = project.output.partition("PASSED")[2]
    assert "NOT PROVED: what depends on a script: /etc/keepalived/notfy.sh does not exist" in verdict
    assert "WARNING: lvs_require_servng" in verdict
    assert "ASSUMED: d1, d2: the facts are as" in verdict
