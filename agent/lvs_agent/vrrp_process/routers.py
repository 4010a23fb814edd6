# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""All virtual routers of this host on one event loop: turns packets and kernel messages into events, executes effects.

Starts, reloads and stops them, keeps sync groups together and reports every state to the parent. The state machine
makes the decisions. Long because interfaces, sockets, tracking and groups are combined only here.
"""

from __future__ import annotations

import functools
import logging
import math
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from ..control import events
from ..ipc import messages
from ..link.settings_io import is_ipv6_router
from ..plan import vrrp as plan_vrrp
from ..throttle import Throttle
from ..vrrp import group, overheard, track
from ..vrrp.batching import MANY, next_wake
from ..vrrp.events import (
    AdvertReceived,
    Announce,
    ConfigChanged,
    Event,
    FaultCleared,
    FaultRaised,
    Notice,
    Notify,
    Paused,
    Resume,
    SendAdvert,
    Shutdown,
    Startup,
    TimerExpired,
)
from ..vrrp.pacing import Pacer
from ..vrrp.packet import Note
from ..vrrp.planned import LOWEST_PRIORITY
from ..vrrp.reasons import Reason
from ..vrrp.router import State
from . import acquisitions, advert_relay, arbiter, carry_over
from .address_log import log_addresses
from .continuity import Continuity, list_replacements
from .deafness import Deafness
from .floating_units import JOB_TIMEOUT, FloatingUnits
from .instance import VirtualRouter
from .kernel_view import KernelView
from .last_resort import LastResort
from .link_reasons import LinkReasons
from .mastership import Mastership, Ports
from .notices import Notices
from .packet_filter import TRACKED_AS, Filter
from .primary_role import PrimaryRole
from .refresh import Refresh
from .repairs import Repairs
from .resets import Resets
from .returning import Returning
from .sockets import AdvertSockets
from .stale_flows import StaleFlows
from .standings import list_standings
from .static_objects import StaticObjects
from .strangers import Strangers
from .sysctls import Sysctls, states_of
from .tracking import Tracking

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause

    from ..link import state as link
    from ..loop import Loop
    from ..notify.scripts import Job
    from ..vrrp import packet
    from ..vrrp.reasons import Failback
    from .host_io import Host

log = logging.getLogger("lvs-agent")

AUDIT_INTERVAL, ROUTES_AUDIT_INTERVAL = 1.0, 5.0
"""Seconds between two attempts at what has failed, and between two checks of routes and rules."""
PAUSE = 1.0
"""Seconds by which the audit is late when the host counts as paused."""
_EXPIRED = TimerExpired()
_advert_received = functools.lru_cache(maxsize=256)(AdvertReceived)  # a master repeats the same values
_FREQUENT = (TimerExpired, AdvertReceived)
_GROUP_NOTICES = {State.MASTER: Notice.MASTER, State.BACKUP: Notice.BACKUP, State.FAULT: Notice.FAULT}
_READ, _WRITE = 0x001, 0x004  # EPOLLIN, EPOLLOUT


class Routers:
    """All virtual routers of this host. `send_to_parent` sends to the parent."""

    def __init__(self, loop: Loop, send_to_parent: messages.Send, host: Host) -> None:
        self.loop, self.send_to_parent, self.scripts, self.clock = loop, send_to_parent, host.scripts, host.clock
        self.netlink, self.view = (
            host.netlink,
            KernelView(loop, host.monitor, self._on_link_messages, lambda: len(self.routers)),
        )
        self.static_objects = StaticObjects(self.netlink, self.view.read_all)
        self.pacer = Pacer(loop, host.announcer)
        self.plan = plan_vrrp.Plan()
        self.notices = Notices(self._run, lambda happened: send_to_parent(messages.Event(happened)))
        self.tracking = Tracking(
            loop,
            self._run,
            self._verdicts_changed,
            lambda states: send_to_parent(messages.BfdStates(dict(states))),
            self._save_soon,
        )
        self.filter = Filter(loop, self._start_job, self.tracking.set_verdict)
        self.routers: dict[str, VirtualRouter] = {}
        self.overheard: dict[str, overheard.Overheard] = {}  # since the last change of state, faults or interface
        self.sockets = AdvertSockets(loop, host.open_socket, self._on_advert)
        self.members: dict[str, tuple[str, ...]] = {}
        self.arbiter = arbiter.Arbiter(
            loop,
            arbiter.Ports(
                self.routers,
                self._list_members,
                self._deliver,
                self._begin_failback,
                self._end_takeover,
                self._report_standings_soon,
            ),
        )
        self.returning = Returning(loop, self.routers, self.arbiter, send_to_parent, self._save_soon)
        self.deafness = Deafness(loop, self.routers, self._list_members, self.arbiter, host.traffic)
        self.last_resort = LastResort(loop, self.routers, self.tracking, self.arbiter, self.send_to_parent)
        self.primary_role = PrimaryRole(
            loop, self.routers, self.tracking, self.arbiter, self._apply_tracking, send_to_parent
        )
        self.primary_role.list_peers = lambda: self.plan.process.peers
        self.link_reasons = LinkReasons(loop, self.routers, self.arbiter, self.returning, self.advertise)
        self.mastership = Mastership(
            loop,
            Ports(
                self.routers,
                self._groups,
                self._list_members,
                self.arbiter,
                self.returning,
                send_to_parent,
                lambda name: self.link_reasons.compared.unfit.get(name, ""),
                self.last_resort.refuse_takeover,
                self.primary_role.trust,
            ),
        )
        ports = acquisitions.Ports(self.routers, self._list_members, self.arbiter, self._run, self._save_soon)
        self.acquisitions = acquisitions.Acquisitions(loop, host.memory, ports)
        self.units = FloatingUnits(loop, host, ports, self.tracking, lambda: self.view.reported)
        self.continuity = Continuity(loop, host.memory, self.routers, self.tracking, self.returning, self._keep_records)
        self.repairs = Repairs(loop, self.routers, lambda: self.links)
        self.refresh = Refresh(loop, self.routers, host.listener, VirtualRouter.announce)
        self.resets = Resets(self.routers, self._start_job)
        self.stale_flows = StaleFlows(loop, self._start_job)
        self.relay = advert_relay.AdvertRelay(
            loop,
            advert_relay.Ports(
                self.routers, lambda: self.links, self._follow_advert, send_to_parent, host.reply_listener
            ),
        )
        self.strangers = Strangers(loop, host.stranger_listener, lambda: self.links)
        self._is_configuring = False
        self._verdict_passes = Throttle(loop, self._apply_verdicts, lambda: len(self.routers))
        self._applied: dict[str, object] = {}  # with many routers, the inputs of the last `_apply_tracking` of each
        self._removed: dict[str, State] = {}  # the last states of instances that a reload removes, while they stop
        self._notified_groups: dict[str, State] = {}  # so that no state is notified twice
        self.reloads = 0
        self._resumed: Mapping[str, str] = {}
        self._audit_at, self._routes_audit_at = math.inf, 0.0
        self._masters_due_at = math.inf  # when `_serve_masters` has work again
        self._is_report_due = False
        self._refused: set[str] = set()  # the masters of which the kernel has refused something
        self._standings: messages.Standings | None = None

    @property
    def links(self) -> link.Links:
        """The interfaces after debouncing."""
        return self.view.debounced

    # start, stop, reload

    def start(self, plan: plan_vrrp.Plan, resume: Mapping[str, str], wait: float = 0.0) -> None:
        """Prepare everything for `begin` from the kernel's links; no router becomes MASTER for `wait` seconds."""
        self.not_before = self.loop.now() + max(wait, plan.process.startup_delay)
        states = self.primary_role.former_states = states_of(resume)
        self.sysctls = Sysctls(resume, self._report)
        self.loop.watch(self.scripts.fileno(), _READ, lambda _events: self._on_scripts())
        self.plan, self.members = plan, plan.members
        self.view.start()
        self.view.configure(plan.delays, routes=plan.has_routes)
        self.notices.configure(plan)
        self._configure_host()
        self.continuity.recall(plan.instances, states)
        self._configure_tracking(presumed=bool(states))
        self._add_routers(plan, tuple(plan.instances))
        self._resumed = states

    def begin(self, *, handed: bool) -> None:
        """Start the routers that `start` prepared. handed: the previous process served until now, so the addresses that
        it left show which routers are MASTER; its last report may be out of date.
        """
        self._on_link_messages()
        new = tuple(name for name, each in self.routers.items() if each.machine.state is State.INIT)
        resumed, self._resumed = self._resumed, {}
        self._start(new, carry_over.resumed_masters(self.routers, resumed, self.links) if handed else resumed)
        self.continuity.begin()
        self._audit(self.loop.now())

    def stop(self, *, keep: bool) -> None:
        """Stop gracefully: masters send priority 0 and remove their addresses. keep: only notify of the stop."""
        for name, router in self.routers.items():
            if keep:
                self._notify(name, Notify(Notice.STOP, router.machine.priority))
            else:
                self._deliver(name, Shutdown())
        if not keep:
            self.loop.run_until(lambda: not self.units.is_stopping, JOB_TIMEOUT)
        self.relay.flush()
        if not keep:
            self.static_objects.release(self.view.read_all())
            self.sysctls.release()
            self.filter.close()
        if self._is_report_due:
            self._report()
        self.tracking.close()
        for each in self.plan.groups:
            self.notices.group(each, Notice.STOP)
        self.notices.notifier.close()
        self.scripts.close()

    def reload(self, plan: plan_vrrp.Plan) -> None:
        """Apply a new plan: changed instances get a ConfigChanged, removed ones stop, new ones start."""
        self.reloads += 1
        self._applied.clear()
        names = carry_over.goes_on({name: each.plan for name, each in self.routers.items()}, plan.instances)
        self._removed = {name: router.machine.state for name, router in self.routers.items() if name not in names}
        for name in self._removed:
            self._deliver(name, Shutdown())
            del self.routers[name]
        self._removed = {}
        self._rename(names)
        self.plan, self.members = plan, plan.members
        self._carry_groups_over()
        self._configure_host()
        self.tracking.presume_down(list_replacements(self.routers, plan.instances, self.tracking.verdicts))
        self._configure_tracking(presumed=True)
        self.notices.configure(plan, names)
        new = tuple(name for name in plan.instances if name not in self.routers)
        changed = [name for name, router in self.routers.items() if plan.instances[name] != router.plan]
        for name in changed:
            router = self.routers[name]
            log_addresses(plan.instances[name], router.plan)
            router.plan = plan.instances[name]
            router.place = router.read_place(self.links, self.plan.vips)
            self._prepare(router)
            router.sending.reset()
        if changed:
            self.sockets.arrange(self.routers.values(), self.links)
        for name in changed:
            router = self.routers[name]
            if router.settings() != router.machine.settings:
                self.arbiter.set_tracked(name, self._effective(router)[0])
                self._deliver(name, ConfigChanged(router.settings(), self.arbiter.decide(name).own))
            self._settle(router)
        self._regroup()
        self._add_routers(plan, new)
        self._start(new, {})
        self._apply_verdicts()
        self.static_objects.restore_routes(self.view.read_all())
        self._on_link_messages()
        self.repairs.repair_all()
        if plan.process.notify_states_on_reload:
            for router in self.routers.values():  # to the pipes only
                is_unfit = self.continuity.is_notified_unfit(f"instance {router.plan.name}")
                state = State.FAULT if is_unfit else router.machine.state
                self.notices.state(router.plan.name, state.value, router.machine.priority)

    def _rename(self, names: Mapping[str, str]) -> None:
        """Rename the routers that continue. `names`: new name by old name."""
        before = dict(self.routers)
        self.routers.clear()  # in place: other objects refer to this dict
        for name in before:
            self.loop.cancel(("vrrp", name))
        for name, router in before.items():
            if names[name] != name:
                log.info("(%s) was renamed to %s", name, names[name])
            self.routers[names[name]] = router
            self._wake(names[name])
        self.arbiter.rename(names)
        self.returning.rename(names)
        self.primary_role.rename(names)
        self.mastership.configure(names)
        self.continuity.rename(names)

    def _group_states(self) -> dict[str, State]:
        """The states of the sync groups whose running members agree."""
        states = {}
        for each in self.plan.groups:
            members = {name: self.routers[name].machine for name in each.members if name in self.routers}
            if members and (state := group.find_common_state(members)):
                states[each.name] = state
        return states

    def _carry_groups_over(self) -> None:
        """Let a new or renamed group begin in the state that its members have already, which is no news."""
        groups, known = self._groups(), self._notified_groups
        self._notified_groups = {name: state for name, state in known.items() if name in groups}
        for name, state in self._group_states().items():
            members = [member for member in groups[name] if member in self.routers]
            is_unanimous = all(self.routers[member].machine.state is state for member in members)
            if name not in known and is_unanimous:
                self._notified_groups[name] = state
                self.continuity.inherit_notice(f"group {name}", members[0])

    def _regroup(self) -> None:
        """Align the members of changed sync groups. As in keepalived, there is no MASTER notice for that."""
        for name in list(self.routers):
            self._deliver(name, group.Regrouped())
        groups = self._groups()
        for name, state in self._group_states().items():
            if state is State.MASTER:
                self._notified_groups[name] = state
            else:
                self._group_moved(self._list_members(groups[name][0])[0], state)

    def _configure_host(self) -> None:
        """Set what the plan's routers need beforehand: our interfaces, static objects, sysctls."""
        self.view.configure(self.plan.delays, routes=self.plan.has_routes)
        self.static_objects.configure(self.plan, self.view.read_all())
        self.sysctls.configure(self.plan, self.view.reported)
        self.pacer.configure(self.plan.paces)

    def _add_routers(self, plan: plan_vrrp.Plan, new: tuple[str, ...]) -> None:
        """Create the new routers and configure everything they use."""
        self.returning.wait = plan.process.peer_wait
        for name in new:
            log_addresses(plan.instances[name])
            self.routers[name] = VirtualRouter(
                plan.instances[name], self.netlink, self.pacer, self.clock, self.send_to_parent
            )
            self.routers[name].on_advertised = self.relay.on_advertised
            self.routers[name].on_stranger = self.strangers.on_advert
        self.relay.configure()
        self.sockets.log_unknown_vrids = plan.process.log_unknown_vrids
        for name in new:
            self._settle(self.routers[name])
        self._arrange_sockets()
        with self.arbiter.gather():
            self.acquisitions.configure()
            self.units.configure()
            self.link_reasons.apply()
            for name in self.routers:
                self.arbiter.update(name)

    def _start(self, new: tuple[str, ...], resume: Mapping[str, str]) -> None:
        """Start these routers, as MASTER where all members of the group were MASTER and still have their addresses."""
        started = []
        for name in new:
            router = self.routers[name]
            resumable = all(
                resume.get(member) == State.MASTER.value and not self.routers[member].missing(self.links)
                for member in self.members[name]
            )
            log.info("(%s) %s on %s", name, "resumes" if resumable else "starts", router.plan.interface)
            self.mastership.begin(name)
            # a delay applies to the whole group, so a new member of a running group has none
            if not resumable and set(new).issuperset(self.members[name]):
                self.returning.hold(name)
            self._deliver(name, Resume() if resumable else Startup(max(0.0, self.not_before - self.loop.now())))
            if not resumable:
                started.append(router)
        self.deafness.follow_links(self.view.reported)
        self.deafness.doubt(started)
        self.mastership.regroup()
        self._report()

    def _configure_tracking(self, *, presumed: bool) -> None:
        """Track what the plan tracks. Verdicts are applied only after the routers have their new plans, so that a
        tracked object added or removed by a reload causes no fault in a master.
        """
        self._is_configuring = True
        self.tracking.configure(self.plan.tracking, presumed=presumed)
        self.filter.configure(
            self.plan.no_accept, presumed=presumed and bool(self.tracking.verdicts.get(TRACKED_AS, 1))
        )
        self._track_interfaces()
        self._is_configuring = False

    # interfaces

    def _on_link_messages(self) -> None:
        changes = self.view.read()
        self.deafness.follow_links(self.view.reported)
        self.static_objects.update(self.view.reported, everything=changes.raised or changes.overflow)
        self.sysctls.update(self.view.reported, self.view.reported if changes.overflow else changes.settings)
        if changes.routes:
            self.static_objects.restore_routes(self.view.reported)
            self.repairs.routes_gone()
        if changes.settings or changes.overflow:
            for router in self.routers.values():
                if router.announcements.has_old_flags(is_ipv6_router):
                    self._prepare(router)
        self._track_interfaces()
        affected = [each for each in self.routers.values() if each.depends_on(changes.names)]
        for router in affected:
            router.listen(self.links)
        changed = [router for router in affected if router.read_place(self.links, self.plan.vips) != router.place]
        for router in changed:
            self._settle(router)
        if changed:
            self._arrange_sockets()
        self._apply_verdicts()
        self.repairs.schedule(affected)

    def _arrange_sockets(self) -> None:
        before = {name: router.socket_faults for name, router in self.routers.items()}
        self.sockets.arrange(self.routers.values(), self.links)
        for name, router in self.routers.items():
            if router.socket_faults != before[name]:
                self._apply_tracking(router)

    def _audit(self, now: float) -> None:
        """Try again what has failed, and check what the kernel changes without a message."""
        self._detect_pause(now)
        self._audit_at = self.loop.next_round(AUDIT_INTERVAL)
        self.loop.wake("audit", self._audit_at, self._audit)
        if any(router.socket_faults for router in self.routers.values()):
            self._arrange_sockets()
        for router in self.routers.values():
            router.sending.expire(now)
            if router.kernel.removal_errors:
                router.retry_removal()
            if router.causes or router.own_faults:
                self._apply_tracking(router)
            if router.announcements.error is not None and router.machine.state is State.MASTER:
                router.announce()
        refused = {name for name, router in self.routers.items() if router.kernel.refused}
        if refused != self._refused:
            self._refused = refused
            self._report_standings_soon()
        self.static_objects.retry(self.view.reported)
        self.sysctls.audit()
        if now >= self._routes_audit_at:  # there is no message about the removal of a route that another replaces
            self._routes_audit_at = self.loop.next_round(ROUTES_AUDIT_INTERVAL)
            self.static_objects.restore_routes(self.view.reported)
            self.repairs.routes_gone()

    def _detect_pause(self, now: float) -> None:
        """A pause may end before a backup's own timer is due, so only the audit, which runs each second, shows all."""
        if now - self._audit_at >= PAUSE:
            self._audit_at = math.inf
            for name in [name for name, router in self.routers.items() if router.machine.state is State.BACKUP]:
                self._deliver(name, Paused())

    def _settle(self, router: VirtualRouter) -> None:
        """Update a router after a change of its interface. New faults are handled first, with the old messages: the
        last advert must have the old source address, and addresses are removed from an interface even if it was
        renamed.
        """
        place = router.read_place(self.links, self.plan.vips)
        if router.machine.state is State.MASTER:
            self._raise_faults(router, (*place.faults, *self._effective(router)[1]))
        before, router.place = router.place, place
        router.listen(self.links)
        if router.machine.settings.source != router.place.source and router.place.source:
            self._deliver(router.plan.name, ConfigChanged(router.settings(), router.machine.own))
        self._prepare(router)
        was_master = router.machine.state is State.MASTER
        self._apply_tracking(router)
        if was_master and router.machine.state is State.MASTER and place.needs_announcing(before):
            settings = router.plan.settings
            router.execute(Announce(settings.addresses, settings.garp_master_repeat), lambda _notify: None)

    def _prepare(self, router: VirtualRouter) -> None:
        self.overheard.pop(router.plan.name, None)  # it may have come from another segment or virtual router
        router.prepare(self.links, is_ipv6_router)

    def _apply_tracking(self, router: VirtualRouter) -> None:
        """Pass the priority and then the faults that result from tracking and the interface to the state machine."""
        name = router.plan.name
        self._applied[name] = self._read_inputs(router)
        priority, faults = self._effective(router)
        with self.arbiter.gather():
            self.last_resort.detect(name)
            self.primary_role.detect(name)
            if self.arbiter.set_tracked(name, priority):
                self.arbiter.update(name)
        self._notify_fitness_soon(name)
        self._report_standings_soon()
        causes = (*router.place.faults, *router.own_faults, *faults)
        self._raise_faults(router, causes)
        before, router.causes = router.causes, causes
        left = set(causes)
        last = self.overheard.get(name) if overheard.are_failed_checks(before) else None
        for cause in before:
            if cause not in left:
                self._deliver(name, FaultCleared(cause))
        if last is not None and last.is_resignation and router.machine.state is State.BACKUP:
            self._deliver(name, last.advert)  # as if it came now: a promoted standby waits only for Skew_Time
            if self.tracking.roles and not router.machine.settings.syncs_connections:
                self.returning.exempt(name)
        elif last is not None and self.tracking.roles and router.machine.state is State.BACKUP:
            self._deliver(name, last.advert)  # or for nothing, if it shows a master whose role is in doubt
            self.primary_role.detect(name)

    def _raise_faults(self, router: VirtualRouter, causes: tuple[Cause, ...]) -> None:
        """Raise the faults that are not raised yet."""
        known = set(router.causes)
        new = tuple(cause for cause in causes if cause not in known)
        router.causes += new
        for cause in new:
            name, machine = router.plan.name, router.machine
            self.overheard.pop(name, None)
            self._deliver(name, FaultRaised(cause))
            if machine.state is State.MASTER and self.tracking.roles:
                # Standbys leave its resignation unanswered, so a primary that has restarted waits only for Skew_Time.
                resignation = AdvertReceived(0, machine.settings.advert_int, machine.settings.source)
                self.overheard[name] = overheard.Overheard(resignation, self.loop.now())

    def _effective(self, router: VirtualRouter) -> tuple[int, tuple[Cause, ...]]:
        return track.effective(
            router.plan.settings.priority, router.plan.tracked, self.primary_role.list_verdicts(router)
        )

    def _track_interfaces(self) -> None:
        """Pass the state of tracked interfaces to the tracking."""
        tracked = (each for plan in self.plan.instances.values() for each in plan.tracked)
        self.tracking.update_interfaces(self.links, {each.name for each in tracked if each.kind == "interface"})

    def _verdicts_changed(self) -> None:
        self.continuity.save_soon()
        if not self._is_configuring:
            self._verdict_passes.request()

    def _apply_verdicts(self) -> None:
        """Apply the present verdicts to all routers that track something, unless nothing is new for them."""
        for name, router in list(self.routers.items()):
            if router.plan.tracked:
                inputs = self._read_inputs(router)
                if inputs is None or inputs != self._applied.get(name):
                    self._apply_tracking(router)
                else:
                    self._report_standings_soon()
        self.units.on_verdicts()

    def _read_inputs(self, router: VirtualRouter) -> object:
        """Return all that the effect of tracking depends on, so that a router with unchanged inputs can be skipped.

        None: never skip it. That saves nothing with few routers, and a database's role depends on more than this.
        """
        tracking = self.tracking
        if len(self.routers) < MANY or tracking.roles:
            return None
        tracked = [
            (
                tracking.verdicts.get((each.kind, each.name)),
                tracking.find_fitness(each),
                each.name in tracking.held,
                each.name in tracking.failing_open,
            )
            for each in router.plan.tracked
        ]
        reasons = list(self.arbiter.list_reasons(router.plan.name))
        return router.plan, router.machine.state, router.place.faults, router.own_faults, reasons, tracked

    def announce(self, name: str, *, has_waited: bool = False) -> None:
        """Send gratuitous ARPs on request, if the router is MASTER.

        One whose new primary has no writes first awaits the advert of a former master, whose clients it must not draw.
        """
        router = self.routers.get(name)
        if router is None or router.machine.state is not State.MASTER:
            return
        if Reason.UNUSED_ELECTION in self.arbiter.list_reasons(name) and not has_waited:
            due = self.loop.now() + 2 * router.machine.settings.advert_int
            self.loop.wake(("announce", name), due, lambda _now: self.announce(name, has_waited=True))
        else:
            log.info("(%s) announces its addresses again", name)
            router.announce()

    def advertise(self, name: str) -> None:
        """Send an advert at once, if the router is MASTER and no planned switch is under way."""
        one = self.routers.get(name)
        if (
            one is not None
            and one.machine.state is State.MASTER
            and not (one.machine.farewells or one.machine.settle_at)
        ):
            one.advertise(one.machine.priority)

    def on_rival(self, name: str) -> None:
        """The peer link shows that another director is master too."""
        self.advertise(name)
        self.relay.suspect_rival(name)

    # events

    def _on_advert(self, router: VirtualRouter, heard: packet.ValidAdvert, now: float) -> None:
        advert = heard.advert
        router.sending.record_advert(
            heard.source if router.plan.peers else router.plan.group, advert.priority, advert.interval / 100, now
        )
        if advert.priority and (router.sending.is_blocked or router.sending.faults):
            self._check_sending(router, heard)
        self._follow_advert(router, heard, now)

    def _follow_advert(self, router: VirtualRouter, heard: packet.ValidAdvert, now: float) -> None:
        """Act on an advert, or on its copy from the peer link."""
        advert, name = heard.advert, router.plan.name
        if self.units.on_advert(router, heard.source, advert.priority):
            return
        priority = advert.priority or self.arbiter.interpret_resignation(name)
        event = _advert_received(priority, advert.interval / 100, heard.source, self.arbiter.scale_skew(name, priority))
        self.returning.check_pause(name, now)
        if router.machine.state is State.FAULT:
            self.overheard[name] = overheard.Overheard(event, now)
        if not advert.priority:
            self.mastership.on_resignation(name)
        state, preempt_at = router.machine.state, router.machine.preempt_at
        self._deliver(name, event, now)
        if router.machine.preempt_at != preempt_at or Note.ADDRESSES in heard.notes:
            self.continuity.save_soon()
        self.deafness.on_advert(router, state)
        self.returning.on_advert(name, advert.priority)
        if router.machine.state is State.MASTER:
            self.acquisitions.on_rival(name)
        if router.machine.state is not state:
            self._serve_masters()

    def _check_sending(self, router: VirtualRouter, heard: packet.ValidAdvert) -> None:
        """Another master is heard after our last advert failed: try again, and be in FAULT while that fails."""
        if router.sending.faults:
            if heard.advert.priority > LOWEST_PRIORITY:  # an advert at which that master does not yield
                router.advertise(LOWEST_PRIORITY)
        elif router.machine.state is State.MASTER and heard.advert.priority <= router.machine.priority:
            router.advertise(router.machine.priority)
            router.sending.give_up()
        self._apply_tracking(router)

    def _announce_source(self, name: str, rounds: int, now: float) -> None:
        """Announce a unicast backup's own address, once an interval. A master that has lost its ARP entry asks only
        once a second, and its adverts would not arrive in time.
        """
        router = self.routers.get(name)
        if rounds and router is not None and router.plan.peers and router.machine.state is State.BACKUP:
            router.announcements.send((router.place.source,), 1)
            again = functools.partial(self._announce_source, name, rounds - 1)
            self.loop.wake(("source", name), now + router.plan.settings.advert_int, again)

    def _due(self, name: str, ahead: float, now: float) -> None:
        router = self.routers.get(name)
        if router is None:
            return
        if now < ahead:
            self._deliver(name, _EXPIRED, ahead)
            return
        router.late(now)
        self.returning.check_pause(name, now)
        if router.machine.state is State.BACKUP:
            # after a stall the master's adverts wait in the socket: read them before treating it as gone
            self.sockets.read(router)
            self._detect_pause(now)
            group.rehearse({each: self.routers[each].machine for each in self.members[name]}, name, self.loop.now())
        was_backup, now = router.machine.state is State.BACKUP, self.loop.now()
        if was_backup:
            self.deafness.before_timer(router, now)
        self._deliver(name, _EXPIRED, now)
        if was_backup:
            self._serve_masters()

    def _serve_masters(self) -> None:
        """Run the masters' timers that are due, ahead of the other routers' changes of state.

        The loop works in the order of arrival. Hundreds of takeovers take seconds together, so the first new masters
        would be silent until the last one is done, and their backups would take over too.
        """
        now = self.loop.now()
        if now < self._masters_due_at or len(self.routers) < MANY:
            return
        self._masters_due_at = math.inf
        for name, router in self.routers.items():
            if router.machine.state is State.MASTER:
                when, ahead = next_wake(router.machine, now, len(self.routers))
                if when is not None and when <= now:
                    self._due(name, ahead, self.loop.now())
                elif when is not None:
                    self._masters_due_at = min(self._masters_due_at, when)
        # Leave half of the time to the takeovers, or they would hardly advance on an overloaded host.
        end = self.loop.now()
        self._masters_due_at = max(self._masters_due_at, end + (end - now))

    def _deliver(self, name: str, event: Event | group.Regrouped, now: float | None = None) -> None:
        """Deliver one event to one router, with all consequences for its sync group."""
        if self._deliver_quietly(name, event, now):
            return
        names = self._list_members(name)
        before = {each: self.routers[each].machine for each in names}
        after, done = group.step(before, name, event, self.loop.now() if now is None else now)
        for each in names:
            self.routers[each].machine = after[each]
        for each, effect in done:
            self.routers[each].execute(effect, functools.partial(self._notify, each))
        moved = [each for each in names if before[each].state is not after[each].state]
        for each in names:
            self._wake(each)
        for each in moved:
            self.routers[each].moved(before[each].state)
            self.arbiter.on_moved(each, before[each])
            self.acquisitions.on_moved(self.routers[each], before[each], resumed=isinstance(event, Resume))
            if before[each].state is State.MASTER:
                self.units.after_addresses(self.routers[each], functools.partial(self.resets.on_left_master, each))
            elif after[each].state is State.MASTER:
                self.primary_role.on_master(each)
                self.last_resort.on_master(each)
            has_vips_moved = State.MASTER in (before[each].state, after[each].state) and not isinstance(event, Resume)
            if has_vips_moved and not self.plan.process.has_copied_flows:
                router, is_master = self.routers[each], after[each].state is State.MASTER
                forget = functools.partial(self.stale_flows.on_moved, router.virtual, is_master=is_master)
                self.units.after_addresses(router, forget)
            self.overheard.pop(each, None)
            if before[each].state in (State.INIT, State.FAULT):
                self._announce_source(each, 2, self.loop.now())
        for each in moved:
            self.units.on_moved(self.routers[each], resumed=isinstance(event, Resume))
        if moved:
            self._report_soon()
            self.returning.moved({each: before[each].state for each in moved})
        if (moved and not isinstance(event, group.Regrouped)) or isinstance(event, FaultRaised):
            self._group_moved(name, group.find_common_state(after))

    def _deliver_quietly(self, name: str, event: Event | group.Regrouped, now: float | None) -> bool:
        """Deliver a timer or an advert to a router without a group, if it stays in its state; return whether it does.

        That is most of the work of this process: many routers send or receive ten adverts a second each.
        """
        if event.__class__ not in _FREQUENT or len(self.members.get(name, ())) > 1:
            return False
        router = self.routers[name]
        after, effects = group.alone(router.machine, event, self.loop.now() if now is None else now)
        if after.state is not router.machine.state:
            return False  # nothing was done yet
        router.machine = after
        for effect in effects:
            if effect.__class__ is SendAdvert:
                router.advertise(effect.priority)
            else:
                router.execute(effect, functools.partial(self._notify, name))
        self._wake(name)
        return True

    def _list_members(self, name: str) -> tuple[str, ...]:
        """Return the running members of an instance's sync group, at least itself."""
        members = self.members.get(name, (name,))
        return members if len(members) == 1 else tuple(each for each in members if each in self.routers)

    def _begin_failback(self, name: str, failback: Failback) -> None:
        self.returning.hold(name, failback)

    def _end_takeover(self, name: str) -> None:
        self.mastership.end_takeover(name)

    def _save_soon(self) -> None:
        self.continuity.save_soon()

    def _keep_records(self) -> None:
        self.acquisitions.keep_record()
        self.units.keep_record()

    def _groups(self) -> dict[str, tuple[str, ...]]:
        return {each.name: each.members for each in self.plan.groups}

    def _wake(self, name: str) -> None:
        router = self.routers[name].machine
        when, ahead = next_wake(router, self.loop.now(), len(self.routers))
        if when is not None and when < self._masters_due_at and router.state is State.MASTER:
            self._masters_due_at = when
        self.loop.wake(("vrrp", name), when, functools.partial(self._due, name, ahead))

    def _report_soon(self) -> None:
        """Report at once or, with many routers, once for all that change their state together."""
        if len(self.routers) < MANY:
            self._report()
        elif not self._is_report_due:
            self._is_report_due = True
            self.loop.wake("report", self.loop.now(), lambda _now: self._report())

    def _report(self) -> None:
        self._is_report_due = False
        states = {name: router.machine.state.value for name, router in self.routers.items()}
        self.send_to_parent(messages.States({**states, **self.sysctls.report}))

    def on_checks(self, message: messages.TrackedChecks) -> None:
        """Take the tracker's report. The standings quote a check, whose result may change while its verdict stays."""
        self.tracking.on_checks(message)
        self._report_standings_soon()

    def _report_standings_soon(self) -> None:
        if self.plan.process.peer_wait:
            self.loop.wake("standings", self.loop.now(), self._report_standings)

    def _report_standings(self, _now: float) -> None:
        standings = list_standings(self.routers, self.members, self.arbiter, self.tracking, self.primary_role)
        if standings != self._standings:
            self._standings = standings
            self.send_to_parent(standings)

    # notifications

    def _group_moved(self, name: str, after: State | None) -> None:
        """Notify of the state of an instance's group, unless it is undecided or was the last one notified."""
        if after is None or after is State.INIT:
            return
        notice = _GROUP_NOTICES[after]
        for each in self.plan.groups:
            before = self._notified_groups.get(each.name, State.INIT)
            if name in each.members and before is not after:
                log.info(events.VRRP_GROUP, each.name, before.value, after.value)
                if self.continuity.record_notice(f"group {each.name}", name, notice):
                    self.units.after_addresses(self.routers[name], functools.partial(self.notices.group, each, notice))
                self._notified_groups[each.name] = after

    def _notify(self, name: str, notify: Notify) -> None:
        router = self.routers[name]
        notice = notify.notice
        if name in self._removed and notice is Notice.STOP:  # as keepalived
            notice = Notice.DELETED if router.plan.notify_deleted else Notice.FAULT
            if notice is Notice.FAULT and self._removed[name] is State.FAULT:
                return
        if not self.continuity.record_notice(f"instance {name}", name, notice):
            return
        self._notify_fitness_soon(name)
        reason = router.reasons.became_master(router.machine.own) if notice is Notice.MASTER else ""
        state, source = router.machine.state.value, router.place.source
        tell = functools.partial(self.notices.instance, router.plan, notice, state, notify.priority, source, reason)
        if name in self._removed and not self._removed.keys() >= set(self.members[name]):
            tell()  # the units of its group go on running
        else:
            self.units.after_addresses(router, tell)

    def _notify_fitness_soon(self, name: str) -> None:
        """Wait for the end of the present event, in which the instance and its group may still change their state."""
        is_concerned = not self.arbiter.list_reasons(name).keys().isdisjoint((Reason.TRACKED_FAILS, Reason.UNIT_FAILED))
        if is_concerned or self.continuity.is_notified_unfit(f"instance {name}"):
            self.loop.wake(("fitness", name), self.loop.now(), lambda _now: self._notify_fitness(name))

    def _notify_fitness(self, name: str) -> None:
        """Tell the scripts of a backup FAULT when its application has failed, and BACKUP when it has recovered.

        With yield_on_failure it stays BACKUP, where keepalived has FAULT. A master that keeps the VIPs as the last
        resort is told nothing, because notify_fault often stops the service that it still gives.
        """
        if name not in self.routers:
            return
        members, was_unfit = self._list_members(name), self.continuity.is_notified_unfit(f"instance {name}")
        is_unfit = any(self.last_resort.is_unfit(member, was_unfit=was_unfit) for member in members)
        notice = Notice.FAULT if is_unfit else Notice.BACKUP
        for member in members:
            if self.continuity.record_fitness(f"instance {member}", is_unfit=is_unfit):
                router = self.routers[member]
                tell = functools.partial(self.notices.tell_instance, router.plan, notice, router.machine.priority)
                self.units.after_addresses(router, tell)
        for each in self.plan.groups:
            if name in each.members and self.continuity.record_fitness(f"group {each.name}", is_unfit=is_unfit):
                self.units.after_addresses(self.routers[name], functools.partial(self.notices.tell_group, each, notice))

    def _run(self, job: Job) -> None:
        self._start_job(replace(job, secure=self.plan.process.script_security))

    def _start_job(self, job: Job) -> None:
        self.scripts.start(job)
        self._watch_scripts()

    def _watch_scripts(self) -> None:
        events = _READ | (_WRITE if self.scripts.pending else 0)
        self.loop.watch(self.scripts.fileno(), events, lambda _events: self._on_scripts())

    def _on_scripts(self) -> None:
        if self.scripts.pending:
            self.scripts.flush()
            self._watch_scripts()
        try:
            results = self.acquisitions.take_results(self.scripts.results(), self.scripts.outputs)
            results = self.units.take_results(results, self.scripts.outputs)
            results = self.resets.take_results(results, self.scripts.outputs)
            results = self.stale_flows.take_results(results, self.scripts.outputs)
            self.tracking.ended(self.filter.ended(results), self.scripts.outputs)
        except EOFError:
            log.error("the helper that runs scripts died; starting another")
            self.loop.forget(self.scripts.fileno())
            self.scripts.revive()
            self.tracking.forget_running()
            self.notices.notifier.on_helper_replaced()
            self.filter.revived()
            self.units.on_helper_replaced()
            self.stale_flows.on_helper_replaced()
            self.scripts.flush()
            self._watch_scripts()
