# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The documentation of the modules and filters that only the collection itself calls.

    Such a module lists its options only because ansible-test compares them with its argument spec.
    """

    DOCUMENTATION = r"""
description:
  - An internal step of the roles and playbooks of this collection. Use those instead.
  - Its name, its options and its results can change in any release.
options: {}
"""
