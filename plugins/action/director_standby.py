# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_standby."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.plugin_utils.signing import SignedModule


class ActionModule(SignedModule):
    """Runs the module in the name of the play's user, with `delegate_to` on the right host."""
