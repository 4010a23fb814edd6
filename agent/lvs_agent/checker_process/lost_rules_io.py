# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the services that pass their checks and serve no client, because this host has lost a rule or a sysctl.

The marks of nftables_ipvs do not count: each member of a group serves without them. A master that reported such a
service as failed could yield to a director on which it does fail.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from ..ipvs.table import Forward
from .host_settings_io import list_lost_settings
from .service_rules_io import list_missing_rules

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.checks import Service


def find_lost_rules(document: model.Document, services: Iterable[Service]) -> frozenset[str]:
    """Return the names of these services. The status has a problem for each cause."""
    codes = {finding.code for finding in (*list_missing_rules(document), *list_lost_settings(document))}
    if not codes:
        return frozenset()
    return frozenset(service.name for service in services if _is_broken(service, codes))


def _is_broken(service: Service, codes: set[str]) -> bool:
    if service.block.snat and "snat-missing" in codes:
        return True
    if service.block.ports and "mark-not-set" in codes:
        return True
    methods = {service.destinations[key].forward for key in service.real_servers}
    if Forward.MASQ not in methods:
        return "conntrack" in codes
    return len(methods) == 1 and "answers-blocked" in codes
