# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    """The options of a module whose command the agent records."""

    DOCUMENTATION = r"""
options:
  user:
    description: Who gives the command, for the status and the log. By default C(USER@HOST) of the controller.
    type: str
    version_added: 1.6.0
  reason:
    description: Why, in at most 200 characters. By default the variable C(lvs_reason).
    type: str
    version_added: 1.6.0
"""
