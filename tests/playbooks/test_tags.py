# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planner reads the tags as Ansible does."""

from __future__ import annotations

import itertools

from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.tags import TAGS, select_tags


def test_ansible_would_run_a_task_with_each_selected_tag():
    words = ("all", "tagged", "untagged", "directors", "lvs", "other")
    for inherited, run, skipped in itertools.product(([], ["lvs"], ["never", "lvs"], ["always"]), words, words):
        for tag in TAGS:
            task = Task(Block(Play()))
            task.tags = [tag, *inherited]
            assert (tag in select_tags(inherited, [run], [skipped])) == task.evaluate_tags({run}, {skipped}, {})
