# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: hand_over_steps
short_description: Decide the steps of a planned move of VIPs (playbook step)
version_added: 1.4.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from collections.abc import Mapping
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.ansible_private import mark_as_data
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import hand_over
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain


def hand_over_steps(wanted: Mapping[str, Any], is_check_mode: object, *results: Any, **named: Any) -> object:
    """Return the steps. Their messages quote hosts and users, so they must never be templated.

    wanted: a `kind` of hand_over.KINDS, and its fields. The further arguments are those of hand_over.Results.
    """
    fields = plain(wanted)
    move = hand_over.KINDS[fields.pop("kind")](**fields)
    steps = hand_over.decide_steps(move, hand_over.Results(*results, **named), is_check_mode=bool(is_check_mode))
    return mark_as_data(steps)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"hand_over_steps": hand_over_steps}
