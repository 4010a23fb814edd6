# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether the user's own trackers change a VIP's priority; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks, list_members

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.vips import Vip

_BLOCKS = {
    "track_interface": (),
    "track_script": ("vrrp_script", "vrrp_scripts"),
    "track_check": ("vrrp_track_check", "vrrp_track_checks"),
    "track_process": ("vrrp_track_process", "vrrp_track_processes"),
    "track_bfd": ("bfd_instance", "bfd_instances"),
}
"""For each list of an instance, the keys of the blocks that it names."""


def tracks_weight(config: Block, vip: Vip) -> bool:
    """Return whether a list such as track_script, of the VIP or of its sync group, has something with a weight."""
    groups = [group for group in list_blocks(config, "vrrp_sync_group") if vip.name in list_members(group)]
    for owner in (vip.keywords, *groups):
        if owner.get("track_file"):  # it has a weight by default
            return True
        for word, block_keys in _BLOCKS.items():
            blocks = [block for key in block_keys for block in habits.as_list(config.get(key))]
            weighted = [str(block.get("name")) for block in blocks if isinstance(block, dict) and "weight" in block]
            if any(_has_weight(line, weighted) for line in habits.as_list(owner.get(word))):
                return True
    return False


def _has_weight(line: object, weighted: list[str]) -> bool:
    """line: a mapping, or a text such as `eth1 weight -20`. weighted: the names of the blocks that have a weight."""
    if isinstance(line, dict):
        return "weight" in line or str(line.get("name")) in weighted
    name, *options = str(line).split() or [""]
    return "weight" in options or name in weighted
