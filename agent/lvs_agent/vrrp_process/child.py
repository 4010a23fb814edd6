# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VRRP child process, from start to exit.

It stops gracefully (adverts with priority 0, addresses removed) on Stop, on SIGTERM, and when the parent is gone and
no new one takes over. SIGKILL and an unhandled exception leave everything in the kernel for the next VRRP process.
"""

from __future__ import annotations

import gc
import logging
import os
import signal
import time
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import floating_units
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine
from ansible_collections.lvs.cluster.plugins.module_utils.engine.floating_units_io import find_permits, stop_units
from ansible_collections.lvs.cluster.plugins.module_utils.health import file_rules
from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure

from ..ipc import handover_file, messages
from ..ipc.child_loop import follow_parent, freeze_heap
from ..loop import Loop
from ..notify.scripts import Scripts
from ..notify.supervision import Supervision
from ..plan import runnable, script_helper
from ..plan import shares as plan_shares
from ..plan import tracking as plan_tracking
from ..plan import vrrp as plan_vrrp
from ..realtime import real_time
from ..system import nftables_io, open_files_io
from ..system.title_io import rename
from ..vrrp.listener_io import Listener
from ..vrrp.tap_io import Tap
from . import problems, status
from .delayed_requests import DelayedRequests
from .dropped_adverts import DroppedAdverts
from .host_io import Host
from .leftovers_io import remove_objects
from .path_filter_io import fails_path_filter
from .planned_stop import PlannedStop
from .routers import Routers
from .shared_addresses import PlainService, SharedAddresses
from .split_brain import SplitBrain

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding

    from ..ipc.channel import Channel
    from ..ipc.direct_io import DirectLine
    from ..link import state as link

log = logging.getLogger("lvs-agent")


def run(
    channel: Channel, document: model.Document, resume: Mapping[str, str], line: DirectLine, *, keep: bool = False
) -> int:
    """Serve until Stop, SIGTERM or the parent's end; return 0 after a graceful stop.

    line: leads to the peers process. keep: leave addresses, routes and rules in the kernel.
    """
    open_files_io.raise_limit()
    gc.disable()  # objects made before it serves live as long as the process
    plan = make_plan(document)
    file_problems = _list_file_problems(document)
    loop = Loop()
    scripts = Scripts(insecure, on_demand=not script_helper.is_needed_by_vrrp(plan))
    if plan.process.name:
        rename(plan.process.name)

    def send(message: messages.Message) -> None:
        channel.send(message)
        if isinstance(message, messages.States):
            shared.request_update()

    def reload(document: model.Document) -> None:
        new_plan = make_plan(document)
        if script_helper.is_needed_by_vrrp(new_plan):
            scripts.launch()
        routers.reload(new_plan)
        file_problems[:] = _list_file_problems(document)
        shared.configure(plan_shares.plan(document))

    routers = Routers(loop, send, Host.open(loop, scripts, channel.handover_path))
    shared = SharedAddresses(loop, routers.routers, line, PlainService(routers.netlink, routers.pacer.announcer))
    dropped = DroppedAdverts(loop, routers.routers, Tap().read, fails_path_filter)
    split_brain = SplitBrain(loop, routers.routers, Listener(loop, only_replies=True), dropped, lambda: routers.links)

    stays = [keep]
    handover = PlannedStop(routers, shared)
    requests = DelayedRequests(routers.mastership, lambda: bool(routers.returning.wait))

    def on_stop(message: messages.Stop) -> None:
        stays.append(message.keep)
        handover.on_stop()

    def begin(message: messages.Begin) -> None:
        routers.begin(handed=message.after_another)
        channel.send(messages.Ready())

    follow_parent(
        channel,
        loop,
        reload,
        lambda: {
            **status.report(routers, split_brain.describe_rivals()),
            "fallback": shared.status(),
            "process": {"pid": os.getpid(), **scheduling},
        },
        handlers={
            messages.Begin: begin,
            messages.Impaired: lambda message: routers.last_resort.report("checker", message.reason),
            messages.Compared: routers.link_reasons.follow,
            messages.PeerPrimaries: routers.primary_role.on_peer,
            messages.OwnPrimaries: lambda message: routers.primary_role.on_records(message.records),
            messages.TrackedPrimaries: lambda message: routers.primary_role.inherit(message.reports),
            messages.Stop: on_stop,
            messages.MayYield: handover.on_progress,
            messages.HandedOver: handover.on_progress,
            messages.Returned: lambda message: routers.returning.returned(
                switch=message.switch, held_back=message.held_back
            ),
            messages.ExtendReturn: lambda message: routers.returning.extend(message.routers),
            messages.GiveWay: lambda message: routers.link_reasons.give_way(gives=message.gives),
            messages.Advertise: lambda message: routers.on_rival(message.router),
            messages.Relayed: routers.relay.on_message,
            messages.Announce: lambda message: routers.announce(message.router),
            messages.Request: requests.ask,
            messages.SuccessorPrepared: requests.on_prepared,
            messages.MastershipRequests: lambda message: routers.mastership.resume(
                message.requests, message.signatures
            ),
            messages.TrackedChecks: routers.on_checks,
        },
        first={
            messages.Impaired,
            messages.Compared,
            messages.MastershipRequests,
            messages.TrackedChecks,
            messages.TrackedPrimaries,
        },
        problems=lambda: [
            *problems.find(routers),
            *routers.last_resort.list_problems(),
            *routers.primary_role.list_problems(),
            *routers.acquisitions.list_problems(),
            *routers.units.list_problems(),
            *routers.resets.list_problems(),
            *routers.notices.notifier.list_problems(),
            *dropped.list_problems(routers.links),
            *routers.relay.list_problems(),
            *file_problems,
        ],
        without_parent=handover_file.make_orphan_handler(loop, channel.handover_path),
    )
    loop.on_signal(signal.SIGTERM, handover.on_terminated)
    routers.start(plan, resume, plan.process.after_boot - time.clock_gettime(time.CLOCK_BOOTTIME))
    Supervision(loop, scripts, routers.notices.notifier, partial(_report_overdue, routers))
    shared.configure(plan_shares.plan(document))
    freeze_heap()
    # Only now: on a host with one processor, preparing at real-time priority holds up the previous process's adverts.
    scheduling = real_time(plan.process)
    channel.send(messages.Prepared())  # Begin follows when the previous process has ended and the IPVS table is set
    loop.run()  # an exception ends the process; the next one finds all addresses still set
    if not stays[-1]:
        handover.run()
    routers.stop(keep=stays[-1])
    if not stays[-1]:
        shared.close()
    channel.send(messages.Released())
    scripts.wait()
    return 0


def make_plan(document: model.Document) -> plan_vrrp.Plan:
    """The plan with the scripts that can be run on this host, and a list of the tracked ones that cannot."""
    kept = runnable.without_unrunnable_scripts(document, log.warning)
    plan, reasons = plan_vrrp.plan(kept), runnable.explain_removals(document, kept, Machine())
    if not reasons:
        return plan
    return replace(plan, tracking=replace(plan.tracking, left_out=plan_tracking.list_left_out(document, reasons)))


def _report_overdue(routers: Routers, programs: list[str]) -> None:
    routers.last_resort.report("scripts", f"the result of {', '.join(programs)} is overdue" if programs else "")


def _list_file_problems(document: model.Document) -> list[Finding]:
    left_out = runnable.list_unrunnable_notifiers(replace(document, virtual_servers=()), Machine())
    return [*left_out, *file_rules.check_accept_mode(document)]


def release(document: model.Document, path: str, but: model.Document | None = None) -> None:
    """Remove a document's addresses, routes and rules from this host, except those that `but` has too.

    Only for a document whose virtual routers no longer run. Its units stop first. path: the agent's control socket, or
    its handover file.
    """
    kept = floating_units.list_units(but) if but is not None else ()
    units = [unit for unit in floating_units.list_units(document) if unit not in kept]
    if units and (failure := stop_units(units, find_permits(path))):
        log.error("%s", failure)
    stays = _objects_of(plan_vrrp.plan(but)) if but is not None else {}
    plan = plan_vrrp.plan(document)
    gone = [thing for thing in _objects_of(plan) if thing not in stays]
    shared = {address for one in plan_shares.plan(but) for address in one.addresses} if but is not None else set()
    gone += [each for one in plan_shares.plan(document) for each in one.addresses if each not in {*stays, *shared}]
    remove_objects(gone)
    if but is None:
        nftables_io.remove(plan.no_accept.plan_table())


def _objects_of(plan: plan_vrrp.Plan) -> dict[link.KernelObject, None]:
    return dict.fromkeys(
        (*plan.static_objects, *(thing for each in plan.instances.values() for thing in each.master_objects))
    )
