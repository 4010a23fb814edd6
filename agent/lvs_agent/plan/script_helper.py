# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a process needs its helper for scripts and mails, which takes megabytes. Pure.

The helper is forked at a start or reload, so that no failover waits for a fork. A process with a priority or CPUs of
its own always gets one first, because a later helper would pass these settings on to the scripts.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .vrrp import Plan


def is_needed_by_vrrp(plan: Plan) -> bool:
    """Whether the VRRP process may run a script or nft, reset connections, start units, or send a mail."""
    process = plan.process
    if process.nice is not None or process.cpus or process.pipes:
        return True
    if process.mailing is not None and process.mailing.settings is not None:
        return True
    if plan.tracking.scripts or plan.no_accept.addresses:
        return True
    if any(each.commands is not None or each.units or each.ends_connections for each in plan.instances.values()):
        return True
    notified = [*(instance.scripts for instance in plan.instances.values()), *(group.scripts for group in plan.groups)]
    return any(scripts.by_notice or scripts.always for scripts in notified)


def is_needed_by_checker(document: model.Document) -> bool:
    """Whether the checker may run a notify script or send a mail. It runs each MISC_CHECK itself."""
    glob = effective.global_defs(document)
    if glob.checker_priority is not None or glob.checker_cpu_affinity:
        return True
    if glob.smtp_server or glob.notify_fifo or glob.lvs_notify_fifo:
        return True
    for service in document.virtual_servers:
        if service.quorum_up or service.quorum_down or service.failover_up or service.failover_down:
            return True
        if any(
            server.notify_up or server.notify_down for server in (*service.real_servers, *service.backup_real_servers)
        ):
            return True
    return False
