# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The identities of a virtual service and of a real server, which the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey, ServiceKey

__all__ = ["ServerKey", "ServiceKey"]
