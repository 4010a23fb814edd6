# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs the addresses of a virtual router, so that the journal has them when the file has changed."""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING

from ..control import events
from .interface import text

if TYPE_CHECKING:
    from ..plan.vrrp import Instance

log = logging.getLogger("lvs-agent")


def log_addresses(plan: Instance, before: Instance | None = None) -> None:
    """Log the addresses of a router that is new, or that a reload gives other addresses or another name."""
    if before is not None and {each.address for each in before.addresses} != {each.address for each in plan.addresses}:
        log.info(events.VRRP_ADDRESSES_CHANGED, plan.name, _format_addresses(plan), _format_addresses(before))
    elif before is None or before.name != plan.name:
        log.info(events.VRRP_ADDRESSES, plan.name, _format_addresses(plan))


def _format_addresses(plan: Instance) -> str:
    return " ".join(text(each.address) for each in plan.addresses) or "none"
