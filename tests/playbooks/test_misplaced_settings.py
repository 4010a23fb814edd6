# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A secret in the place of any other variable is not printed. The list of the variables needs Ansible."""

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings
from plugin_utils.test_misplaced_secrets import MISPLACED, SHORT, list_shown_lines


@pytest.mark.parametrize("name", sorted(name for name in settings.list_names() if name.startswith("lvs_")))
def test_every_shape_in_another_setting(name):
    leaks = {shape: list_shown_lines(SHORT, with_diff=False, **{name: value}) for shape, value in MISPLACED.items()}
    assert {shape: lines for shape, lines in leaks.items() if lines} == {}
