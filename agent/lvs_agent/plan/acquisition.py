# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the `acquire` and `verify` commands of an instance. Pure."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.vrrp import (
    ACQUIRE_ATTEMPTS,
    ACQUIRE_TIMEOUT,
    VERIFY_INTERVAL,
)

from ..vrrp.acquisition import Settings

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


@dataclass(frozen=True)
class Commands:
    """The commands with their users. One without `argv` cannot be run on this host, and fails each time."""

    acquire: model.Script
    verify: model.Script | None
    settings: Settings


def plan_commands(document: model.Document, block: model.VrrpInstance) -> Commands | None:
    """Return the commands of an instance, or None if it has none."""
    if block.acquire is None:
        return None
    owner = effective.global_defs(document).script_user
    settings = Settings(
        has_verify=block.verify is not None,
        timeout=block.acquire_timeout or ACQUIRE_TIMEOUT,
        interval=block.verify_interval or VERIFY_INTERVAL,
        attempts=block.acquire_attempts or ACQUIRE_ATTEMPTS,
    )
    verify = None if block.verify is None else _assign_user(block.verify, owner)
    return Commands(_assign_user(block.acquire, owner), verify, settings)


def _assign_user(script: model.Script, owner: model.UserGroup | None) -> model.Script:
    if script.user is None and owner is not None:
        return replace(script, user=owner.user, group=owner.group)
    return script
