# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VRRP child's status, ready for JSON. No I/O."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from ..link.state import Address
from ..vrrp import group
from ..vrrp.router import State
from .interface import text
from .standings import explain_state

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Instance, Tracked, VrrpRouters

    from ..vrrp.reasons import Reason
    from .instance import VirtualRouter
    from .routers import Routers


def report(routers: Routers, rivals: Mapping[str, str]) -> VrrpRouters:
    """Return the status of all virtual routers; durations are in seconds. rivals: their descriptions, by master."""
    now, every, tracking = routers.loop.now(), routers.routers, routers.tracking
    part: VrrpRouters = {
        "instances": {
            name: instance(
                router,
                [
                    *(routers.primary_role.describe(router, each) for each in router.plan.tracked),
                    *map(tracking.describe, routers.units.list_passed(router)),
                    *tracking.describe_left_out(name),
                ],
                now,
                standby=_is_replica(routers, name, now),
                reasons=routers.arbiter.decide(name).reasons,
                why=_explain_state(routers, name),
            )
            for name, router in every.items()
        },
        "groups": {
            each.name: {
                "state": group.state({n: every[n].machine for n in each.members}).value,
                "members": list(each.members),
            }
            for each in routers.plan.groups
        },
        "mastership": routers.mastership.status(),
        "returning": routers.returning.status(),
        "acquisitions": routers.acquisitions.status(),
        "units": routers.units.status(),
        "tracking": tracking.status(),
        "notify_fifo": routers.notices.notifier.status(),
        "lateness_seconds": round(routers.loop.lateness, 6),
        "stalls": routers.loop.stalls,
        "packets_for_others": routers.sockets.unheard,
        "reloads": routers.reloads,
    }
    for name, rival in rivals.items():
        part["instances"][name]["rival"] = rival
    return part


def _explain_state(routers: Routers, name: str) -> str:
    line = explain_state(routers.routers[name], routers.arbiter, routers.tracking.verdicts)
    obstacles = routers.link_reasons.compared.obstacles.get(name)
    return f"{line}; {obstacles}" if obstacles else line


def _is_replica(routers: Routers, name: str, now: float) -> bool:
    """Whether only a standby database keeps the router and its sync group in FAULT, while another host is master."""
    last = routers.overheard.get(name)
    if last is None or not last.has_master(now):
        return False
    members = [routers.routers[each] for each in routers.members.get(name, (name,))]
    replicas = routers.tracking.list_replicas().union(*map(routers.primary_role.list_replicas, members))
    causes = {cause for each in members for cause in each.causes}
    return bool(causes) and causes <= {Cause(CauseKind(kind), each) for kind, each in replicas}


def instance(
    one: VirtualRouter,
    tracked: list[Tracked],
    now: float,
    *,
    standby: bool = False,
    reasons: tuple[Reason, ...] = (),
    why: str = "",
) -> Instance:
    """JSON-able; `since` in seconds since the epoch, durations in seconds."""
    router, settings = one.machine, one.plan.settings
    return {
        "state": router.state.value,
        "wants_master": router.wants_master,
        "since": round(one.since, 3),
        "since_seconds": 0.0 if router.state is State.INIT else round(now - router.since, 3),
        "reason": router.reason,
        "why": why,
        "priority_reasons": [reason.value for reason in reasons],
        "interface": one.plan.interface,
        "virtual_router_id": settings.vrid,
        "version": settings.version,
        "priority": settings.priority,
        "effective_priority": router.priority,
        "advert_int": settings.advert_int,
        "virtual_ipaddress": [text(address) for address in one.plan.advertised],
        "virtual_ipaddress_excluded": [
            text(address.address) for address in one.plan.addresses if address.address not in one.plan.advertised
        ],
        "refused_addresses": {
            text(refused.address): os.strerror(number)
            for refused, number in one.kernel.refused.items()
            if isinstance(refused, Address)
        },
        "source": text(one.place.source),
        "unicast_peer": [text(peer) for peer in one.plan.peers],
        "master": text(router.master or b""),
        "master_priority": router.master_priority,
        "faults": sorted(map(str, router.faults)),
        "standby": standby,
        "heard_from": text(one.reasons.heard_from),
        "master_reason": one.reasons.master,
        "protocol_error": one.reasons.protocol_error,
        "counters": dict(sorted(one.counters.items())),
        "discards": dict(sorted(one.discards.items())),
        "tracked": tracked,
    }
