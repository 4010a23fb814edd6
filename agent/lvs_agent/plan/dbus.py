# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a file enables D-Bus. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

NAME = "org.keepalived.Vrrp1"


def wanted(document: model.Document) -> bool:
    """Whether D-Bus is enabled; as in keepalived only with virtual routers."""
    return bool(effective.global_defs(document).enable_dbus and document.vrrp_instances)


def name(document: model.Document) -> str:
    """The name on the bus."""
    return effective.global_defs(document).dbus_service_name or NAME
