# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the notify scripts of instances and sync groups. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ..vrrp.events import Notice

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


@dataclass(frozen=True)
class Scripts:
    """The script for each notice; `always` then runs with the arguments INSTANCE|GROUP NAME STATE PRIORITY."""

    by_notice: Mapping[Notice, model.Script]
    always: model.Script | None = None


def plan_scripts(block: model.VrrpInstance | model.VrrpSyncGroup) -> Scripts:
    """The notify scripts of a vrrp_instance or vrrp_sync_group."""
    by_notice = {
        Notice.MASTER: block.notify_master,
        Notice.BACKUP: block.notify_backup,
        Notice.FAULT: block.notify_fault,
        Notice.STOP: block.notify_stop,
        Notice.DELETED: _find_deletion_script(block),
        Notice.MASTER_RX_LOWER_PRI: getattr(block, "notify_master_rx_lower_pri", None),
    }
    return Scripts({notice: script for notice, script in by_notice.items() if script is not None}, block.notify)


def _find_deletion_script(block: model.VrrpInstance | model.VrrpSyncGroup) -> model.Script | None:
    """The script of notify_deleted, which may also have none."""
    script: model.Script | None = getattr(block, "notify_deleted", None)
    return script if script is not None and script.argv else None
