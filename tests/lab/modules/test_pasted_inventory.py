# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory with a template beside it is read from wherever the playbook lies, as the page has it."""

from __future__ import annotations

import os
import subprocess
import sys

import pages
import pytest

pytestmark = pytest.mark.netns


def test_a_keepalived_conf_beside_the_inventory_is_found(tmp_path):
    for name, start in (("inventory.yml", "# inventory.yml"), ("keepalived.conf.j2", "vrrp_instance")):
        (tmp_path / name).write_text(pages.shown("from-keepalived#keep-your-file", start))
    playbook = "- hosts: directors\n  gather_facts: false\n  tasks: [{lvs.cluster.cluster_check: , run_once: true}]\n"
    (tmp_path / "elsewhere").mkdir()
    (tmp_path / "elsewhere" / "look.yml").write_text(playbook)
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "-i", "inventory.yml", "elsewhere/look.yml"],
        cwd=tmp_path, env=dict(os.environ, ANSIBLE_NOCOLOR="1"), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Unable to find" not in done.stdout + done.stderr
