# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks, updates the pools with their verdicts, and keeps the kernel's IPVS table in
line with the pools.

It does not cache the kernel's table: every change is the difference between a new dump and the wanted table, and a
comparison every RECONCILE_INTERVAL repairs changes by other programs. Services that no virtual_server names are not
changed. Long because checks, pools, table and sync daemons are combined only here.
"""

from __future__ import annotations

import json
import logging
import select
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import (
    TYPE_CHECKING,
    Callable,
    cast,
)

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import insecure

from .. import realtime
from ..checks.protocols.track_file import FileCheck
from ..checks.runner_io import Runner
from ..control import events
from ..ipvs.diff import diff
from ..ipvs.table import ServiceKey
from ..plan import checks as plan_checks
from ..plan import mail as plan_mail
from ..plan import process as plan_process
from ..plan import requested, runnable, track_checks
from ..pool import events as pool_events
from ..pool import state as pool_state
from ..system.title_io import rename
from ..system.watched_files_io import initialise, read
from . import dns_journal, snmp_events
from . import status as checker_status
from .adoption import Adoption
from .dns_pools import DnsPools
from .drains import FALLBACK_SCHEDULERS, Drains, IsRestored
from .history import Failure, History
from .kernel_table_io import RECONCILE_INTERVAL, KernelTable
from .loads import Loads
from .local_node import LocalNode, is_local_node
from .lvs_timeouts import LvsTimeouts
from .method_changes_io import MethodChanges
from .notices import CheckChange, Notices, default_user
from .packets_io import count_packets
from .records import Recorder, list_checks, parse_pool
from .route_watch_io import RouteWatch
from .stall_watch import StallWatch
from .stranded import drop_failed_servers
from .sync_daemons import FLUSH_TIME, SyncDaemons

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import CheckerHost

    from ..checks import scheduler
    from ..checks.outcome import AgentAnswer, Outcome
    from ..dns_pool.members import Observation
    from ..ipc.events import StateEvent
    from ..ipvs.table import Entry, Table
    from ..loop import Loop
    from ..plan.checkers import CheckKey
    from ..pool.idle import Packets
    from .announcements_io import Announcements
    from .dns_members import FollowedPool
    from .ha_suspend import Presence
    from .host_io import Host

log = logging.getLogger("checker")

ACCEPT_LOCAL = "accept_local"
"""The key in `handover` for the original accept_local settings, as JSON by interface."""

TIMEOUTS = "timeouts"
"""The key in `handover` for the kernel's original timeouts."""

BYPASS_KEY = "backup_only"
"""The key in `handover` that is set while the sysctl of this name has to be turned off again."""

LOCAL_SERVICES_KEY = "local_services"
"""The key in `handover` for the services that are bypassed or pinned."""

ANNOUNCES_KEY = "announces"
"""The key in `handover` that is set while this process writes announcements."""

PREPARED = "prepared"
"""The key in the states of a start whose table was sent before (prepared_table.py): no check has run for it."""

UPDATE_BACKOFF_FACTOR = 4.0
"""After a table update that took t seconds the next waits this factor times t; verdicts are collected meanwhile."""


class Checker:
    """Checks, pools and the kernel's table of one document."""

    def __init__(
        self, loop: Loop, document: model.Document, host: Host, planned: plan_checks.Plan | None = None
    ) -> None:
        self.loop, self.host, self.scripts = loop, host, host.scripts
        self.document = document = runnable.without_unrunnable_scripts(document, log.warning)
        self.plan = plan_checks.plan(document, default_user(document), planned)
        self.states: dict[str, pool_state.State] = {}
        self.runner = Runner(loop, self._on_result, host.random, merge=True)
        self.stalls = StallWatch(loop, self.runner.context, self._sync_services)
        self.notices = Notices(host.scripts.start)
        self.notices.configure_services(self.plan.services.values())
        self.send_event: Callable[[StateEvent], None] | None = None
        """Passes changes on to SNMP; None while SNMP is off."""
        self.on_verdicts: Callable[[Iterable[str]], None] = lambda _names: None
        """Called with the virtual servers whose pools have got new verdicts."""
        self.on_replanned: Callable[[], None] = lambda: None
        """Called when DNS has changed the plan."""
        self.drains = Drains(loop, host.clock, self._on_drains_changed)
        self.weights: requested.Overrides = {}
        """The ledger's run-time weights."""
        self.dns = DnsPools(
            loop, host.open_lookups, host.clock, self._observe_members, self._on_members_reviewed, self._sync_services
        )
        self.state_folder = ""
        self.loads = Loads()
        self._load_changed: set[str] = set()
        """Virtual servers in which an agent's answer changed a weight since the last `_apply_verdicts`."""
        self.methods = MethodChanges(lambda: self.document.net_namespace_ipvs)
        self._route_watch = RouteWatch(loop, self._repair_routes)
        self.table = KernelTable(lambda: self.document.net_namespace_ipvs, host.open_ipvs)
        self._verdicts: dict[str, list[pool_state.Verdict]] = {}
        self._changes: dict[str, list[CheckChange]] = {}
        self._foreign: set[ServiceKey] = set()
        """Services of ours that another program had set before the agent started: a stop leaves them."""
        self._next_update = 0.0
        self._slow_starting: set[str] = set()
        """Virtual servers with a slow start in progress."""
        self.weights_time = 0.0
        """The time for which slow-start weights were last computed."""
        self.sync, self.timeouts = SyncDaemons(), LvsTimeouts()
        self.local_node = LocalNode(host.local_node)
        self.presence: Presence | None = None
        self._tracked: frozenset[str] = frozenset()
        """Only with ha_suspend: the virtual servers that quorum_of names."""
        self.announcements: Announcements | None = None
        """Only with announce_table."""
        self.process = plan_process.Process()
        """The process's own settings: name, priority, memory."""
        self.history = History(host.history)
        self._memory = host.memory
        self._recorder = Recorder(self._has_result)
        self._inherited: set[CheckKey] = set()
        """Checks whose verdict was reported before they began, so that a first result which agrees is no news."""
        self._unsaved: set[str] = set()
        """Virtual servers whose record in the memory is out of date."""

    # -- start, reload, stop ---------------------------------------------------

    def open_state(self, folder: str) -> None:
        """Keep state in this directory."""
        self.state_folder = folder
        self.dns.file = dns_journal.open_file(folder)
        self.methods.open(folder)

    def _apply_requests(self) -> None:
        """Bring the plan in line with what operators have asked for."""
        self.plan = requested.with_drains(requested.with_weights(self.plan, self.weights), self.drains.is_drained)

    def _follow_requests(self) -> None:
        """Apply changed requests and waiting verdicts. Backup servers may then take over or give way."""
        self._apply_requests()
        for name, service in self.plan.services.items():
            if service.pool.has_fallback:
                self._verdicts.setdefault(name, [])
        self._apply_verdicts()

    def start(self, resume: Mapping[str, str]) -> None:
        """Continue from the previous checker, bring the kernel's table up to date and start the checks. Services of the
        previous checker that the document does not name are removed.
        """
        self.loop.watch(self.scripts.fileno(), select.EPOLLIN, self._on_scripts)
        self._set_process()
        self._apply_requests()
        self.runner.context.paths.original.update(json.loads(resume.get(ACCEPT_LOCAL, "{}")))
        self.sync.configured = bool(resume.get("sync"))
        self.local_node.owns_sysctl = bool(resume.get(BYPASS_KEY))
        self.timeouts.configure(resume.get(TIMEOUTS, ""))
        self.host.load_module()
        current = self.table.dump()
        self.dns.configure(self.document, lambda: current)
        if self.dns.pools:
            self._plan_services()
        if effective.global_defs(self.document).lvs_flush and current is not None:
            self.table.to_remove |= set(current)
        previous_keys = {ServiceKey(*key) for key in json.loads(resume.get("services", "[]"))}
        self.table.to_remove |= previous_keys & set(current or ()) - self._own_keys()
        self._foreign = self._own_keys() & set(current or ()) - previous_keys - self.table.to_remove
        self.methods.update(self.plan, current)
        self._watch_routes()
        if PREPARED in resume or "services" not in resume:
            self._initialise_files(is_start=True)
        self.local_node.has_foreign_services = bool(set(current or ()) - self._own_keys() - self.table.to_remove)
        self._prepare_local_node()
        self._start_pools(current, is_prepared=PREPARED in resume)
        self._sync_settings(self.sync, self.timeouts)
        self._update_local_node()
        self._announce()
        self.loop.wake("reconcile", self.loop.now() + RECONCILE_INTERVAL, self._reconcile)
        log.info("%d virtual servers, %d checks", len(self.plan.services), len(self.plan.checks))

    def _start_pools(self, current: Table | None, *, is_prepared: bool) -> None:
        """Begin each pool from the previous checker's record, else from the kernel's table."""
        records = self._memory.recall(parse_pool)
        adoption = Adoption(records, self.plan.services, self._down_by_files(), self._read_verdict)
        table = {} if is_prepared or current is None else current
        now = self.weights_time = self.loop.now()
        effects = {}
        for name, service in self.plan.services.items():
            if name in records:
                self.states[name], effects[name] = adoption.begin_pool(service)
                self.loads.restore(service, self.states[name], now)
            else:
                state, effects[name] = adoption.adopt_table(service, table, self.drains.is_expired)
                self.states[name] = self.loads.resume(service, state, plan_checks.known_shares(service, table), now)
        self._sync_table(current)
        for name, service in self.plan.services.items():  # after the table is set: logging may take long
            self._report(service, _split_removals(service, effects[name])[1])
        self._inherited = adoption.reported_down
        if records:
            mailed = plan_mail.MAILED_AT_FIRST
            self._inherited |= {key for key, up in adoption.verdicts.items() if up and key.check.name in mailed}
        self.history.adopt_pools(self.states, self.states, now)
        self._load_checks(adoption, continues=bool(records))
        self._save(self.states)
        self._resume_slow_starts()

    def _load_checks(self, adoption: Adoption, *, continues: bool) -> None:
        """Run the plan's checks. continues: servers have clients already, so new checks get all their retries."""
        self._configure_presence()
        self.runner.load(self.plan.checks, adoption.verdicts.get, reloaded=continues)
        self.stalls.configure(self.plan.services.values())
        if adoption.edited:
            self.runner.repeat_failed(adoption.edited)

    def _resume_slow_starts(self) -> None:
        self._slow_starting = {name for name, state in self.states.items() if state.slow_starts}
        self._update_weights()

    def _save(self, names: Iterable[str] = ()) -> None:
        """Save the records of these pools, and of all others that have changed."""
        for name in self._unsaved.union(names):
            self._memory.keep(name, self._recorder.record_pool(self.plan.services[name], self.states[name]))
        self._unsaved.clear()
        self._memory.save()
        self.history.save()

    def reload(self, document: model.Document) -> None:
        """Apply a new document. adoption.py has what continues of the pools that it changes."""
        self._apply_verdicts()
        self._update_weights()  # slow starts so far count by the old configuration
        before = self.plan
        self.document = document = runnable.without_unrunnable_scripts(document, log.warning)
        self._set_process()
        self.dns.configure(document, self.table.dump)
        self._plan_services()
        for line in checker_status.describe_removals(before.services, self.plan.services):
            log.info(*line)
        self._initialise_files(is_start=False)
        changed = self._continue_from(before)
        if len(changed) <= len(self.states) // 10:  # comparing the whole table takes much longer
            self._sync_services(changed)
        self._sync_table()
        self._resume_slow_starts()
        self._sync_settings(self.sync, self.timeouts)
        self._update_local_node()
        self._announce()

    def _plan_services(self) -> None:
        """Plan the document with the servers from DNS and the requests of operators."""
        self.plan = plan_checks.plan(self.dns.expand(self.document), default_user(self.document), self.plan)
        self.notices.configure_services(self.plan.services.values())
        self._apply_requests()

    def _continue_from(self, before: plan_checks.Plan) -> list[str]:
        """Carry the pools and checks of an earlier plan over to the present one; return the pools that differ."""
        self.methods.update(self.plan)
        self._watch_routes()
        self.loads.configure(self.plan.services, before.services)
        changed = [name for name, service in self.plan.services.items() if service is not before.services.get(name)]
        self._reload_pools(before.services, changed)
        old_keys = {key for service in before.services.values() for key in service.keys}
        self.table.to_remove |= old_keys - self._own_keys()
        self._foreign -= self.table.to_remove
        if self._prepare_local_node():
            return list(self.plan.services)
        return changed

    def _observe_members(self, name: str, pool: FollowedPool) -> Observation:
        if name in self._verdicts:  # else a check would have a result that its pool does not know
            self._apply_verdicts()
        service = self.plan.services[name]
        if pool.has_draining:
            pool.count_connections(self.table.read_stats({place.key for place in service.services}))
        drained = self.drains.find_drained(service)
        return pool.observe(service, self.states[name], drained, self._has_result, self.runner.context.tasks)

    def _on_members_reviewed(self, changed: list[str]) -> None:
        """Apply the changed members of DNS pools, and keep the order on which sh and mh depend."""
        if changed:
            self._apply_verdicts()
            before, old_keys = self.plan, self._own_keys()
            self._plan_services()
            self._sync_services([*dict.fromkeys([*changed, *self._continue_from(before)])])
            if self._own_keys() != old_keys:  # the private services of data_path
                self._sync_table()
            self._resume_slow_starts()
            self._announce()
            self.on_replanned()
        pools = (self.plan.services[name] for name in self.dns.pools)
        hashed = [service for service in pools if service.block.lvs_sched in FALLBACK_SCHEDULERS]
        if hashed:
            self.table.restore_order(entry for service in hashed for entry in self._entries(service))

    def _reload_pools(self, before: Mapping[str, plan_checks.Service], changed: Sequence[str]) -> None:
        """Continue the changed pools. Removals are reported first: a new pool's scripts may manage the same address."""
        services, old = self.plan.services, self.states
        records = {}
        for name, service in before.items():
            if service is not services.get(name):
                records[name] = self._recorder.record_pool(service, old[name])
        adoption = Adoption(records, services, self._down_by_files(), self._read_verdict)
        begun = {name: adoption.begin_pool(services[name]) for name in changed}
        self.states = {name: begun[name][0] if name in begun else old[name] for name in services}
        self.history.adopt_pools(self.states, changed, self.loop.now())
        self._inherited = (self._inherited & self.plan.checks.keys()) | adoption.reported_down
        self._recorder = Recorder(self._has_result)
        self._load_checks(adoption, continues=True)
        for name in records:
            if name in services:
                self._report_removed(before[name], _split_removals(services[name], begun[name][1])[0])
            else:
                self._report_removed(before[name], pool_state.removal_effects(before[name].pool, old[name]))
                self._memory.forget(name)
        for name, (_state, effects) in begun.items():
            self._report(services[name], _split_removals(services[name], effects)[1])
        self._save(changed)

    def _configure_presence(self) -> None:
        pairs = ((name, service.suspend_addresses) for name, service in self.plan.services.items())
        awaits = {name: addresses for name, addresses in pairs if addresses}
        if awaits and self.presence is None:
            from .ha_suspend import Presence  # noqa: PLC0415 - importing it takes 0.2 s, and few need it

            presence = Presence(self.loop, lambda names: self.runner.resume(lambda key: key.service in names))
            self.runner.context.suspended = lambda key: key.service in presence.suspended and not self._ends_fault(key)
            self.presence = presence
        if self.presence is not None:
            self.presence.configure(awaits)
            self._tracked = track_checks.list_tracked_services(self.document)

    def _ends_fault(self, key: CheckKey) -> bool:
        """Whether a check has to run in spite of ha_suspend: with quorum_of, the VIP returns only after its success."""
        return key.service in self._tracked and self._read_verdict(key) is False

    def _report_removed(self, service: plan_checks.Service, effects: tuple[pool_events.Effect, ...]) -> None:
        """Report servers or a whole service that a reload removed, by the notifications of the old configuration."""
        self._report(service, effects)
        self.notices.mail_removals(service, effects, stopping=False)

    def on_vrrp_states(self, states: Mapping[str, str]) -> None:
        """Take the states of the VRRP instances from the parent."""
        yielded = {
            name for name, state in states.items() if (self.sync.states.get(name), state) == ("MASTER", "BACKUP")
        }
        if yielded:
            self.sync.yielded |= yielded
            self.loop.wake("sync flushed", self.loop.now() + FLUSH_TIME, self._on_sync_flushed)
        self.sync.states = dict(states)
        self._update_local_node()  # first: a new master forwards nothing until then
        self._sync_settings(self.sync)

    def _prepare_local_node(self) -> bool:
        """Choose bypass or pin before a plan reaches the table; return whether that changes any service.

        The master sends clients to a real server whether or not that server's own agent is ready.
        """
        node, services, now = self.local_node, self.plan.services.values(), self.loop.now()
        if not is_local_node(self.host.local_node, self.document, services):
            return False
        self._sync_settings(self.sync)  # the bypass needs the backup daemon
        if self.table.ipvs is None:
            return False
        self.loop.wake("local node", now, self._update_local_node)
        return node.update(self.table.ipvs, self.document, services, self.sync.states, now)

    def _update_local_node(self, _now: float = 0.0) -> None:
        """Keep a backup that is a real server from scheduling the master's packets again."""
        node, now = self.local_node, self.loop.now()
        if self.table.ipvs is None and node.owns_sysctl:
            self.table.dump([])  # opens it
        if self.table.ipvs is None:
            return
        if node.update(self.table.ipvs, self.document, self.plan.services.values(), self.sync.states, now):
            self._sync_table()
        self.loop.wake("local node", node.find_next_update(now), self._update_local_node)

    def _on_sync_flushed(self, _now: float) -> None:
        self.sync.yielded.clear()
        self._sync_settings(self.sync)

    def _sync_settings(self, *settings: SyncDaemons | LvsTimeouts) -> int:
        """Correct the kernel's IPVS settings outside the table; return how many had to change."""
        try:
            return (
                sum(each.reconcile(self.table.ipvs, self.document) for each in settings)
                if self.table.ipvs is not None
                else 0
            )
        except OSError as error:
            self.table.close_after_error(error)
            return 0

    def handover(self) -> dict[str, str]:
        """The state that the next checker continues from: our services and the settings changed in the kernel."""
        own = (self._own_keys() | self.table.to_remove) - self._foreign
        services = [tuple(vars(key).values()) for key in own]
        local_services = []
        for name in self.plan.services.keys() & self.local_node.local_services:
            local_services += [tuple(vars(place.key).values()) for place in self.plan.services[name].services]
        return {
            "services": json.dumps(services),
            ACCEPT_LOCAL: json.dumps(self.runner.context.paths.original),
            TIMEOUTS: self.timeouts.handover(),
            "sync": "asked" if self.sync.configured else "",
            BYPASS_KEY: "set" if self.local_node.owns_sysctl else "",
            LOCAL_SERVICES_KEY: json.dumps(local_services),
            ANNOUNCES_KEY: "yes" if self.announcements is not None else "",
        }

    def _own_keys(self) -> set[ServiceKey]:
        return {key for service in self.plan.services.values() for key in service.keys}

    def stop(self) -> None:
        """End all checks and remove our services from the kernel, as keepalived does. Announced addresses are withdrawn
        first.
        """
        self._route_watch.close()
        if self.announcements is not None:
            self.announcements.withdraw_and_wait(self.count_packets)
        for name, service in self.plan.services.items():
            self._memory.keep(name, self._recorder.record_pool(service, self.states[name])._replace(stopped=True))
        self._memory.save()
        self.stalls.configure(())
        self.runner.stop()
        self.dns.close()
        if self.presence is not None:
            self.presence.close()
        for name, service in self.plan.services.items():
            effects = pool_state.stop(service.pool, self.states[name])
            self._report(service, effects, stopping=True)
            self.notices.mail_removals(service, effects, stopping=True)
        current = self.table.dump()
        if current is not None and self.table.ipvs is not None:
            flush_all = effective.global_defs(self.document).lvs_flush_on_stop == "ALL"
            owned = (self._own_keys() | self.table.to_remove) - self._foreign
            to_remove = current if flush_all else {key: entry for key, entry in current.items() if key in owned}
            self.table.apply(diff(to_remove, {}))
            try:
                self.local_node.end_bypass(self.table.ipvs)
                self.sync.stop(self.table.ipvs)
                self.timeouts.restore(self.table.ipvs)
            except OSError as error:
                log.error("sync daemons and timeouts: %s", error)
            self.table.ipvs.close()
        if self.announcements is not None:
            self.announcements.close()
        self.methods.stop()
        self.notices.close()

    def _set_process(self) -> None:
        """Apply the document's settings for scripts, notifications, maintenance_dir and the process itself."""
        process = plan_process.plan_checker(effective.global_defs(self.document))
        realtime.apply_configured(process, self.process)
        if process.name != self.process.name:
            rename(process.name or "lvs-checker")
        self.process = process
        self.notices.configure(self.document, default_user(self.document))
        self.drains.watch(effective.global_defs(self.document).maintenance_dir)
        secure = effective.global_defs(self.document).enable_script_security
        self.runner.context.refuse_script = insecure if secure else None
        glob = effective.global_defs(self.document)
        if glob.announce_table is not None and self.announcements is None:
            from .announcements_io import Announcements  # noqa: PLC0415 - it imports pyroute2, and few need it

            self.announcements = Announcements()
            self.announcements.open(self.state_folder)
        if self.announcements is not None:
            self.announcements.configure(glob, self.document.net_namespace_ipvs)

    def _watch_routes(self) -> None:
        protocols = self.methods.list_protocols()
        if self.announcements is not None:
            protocols += self.announcements.list_protocols()
        self._route_watch.configure(protocols, self.document.net_namespace_ipvs)

    def _repair_routes(self) -> None:
        self._announce(repair=True)
        self.methods.repair()

    def _announce(self, *, repair: bool = False) -> None:
        """Announce the virtual addresses by the present states of the pools. repair: also undo changes by others."""
        if self.announcements is None or self.announcements.table is None:
            return
        services = ((service, self.states[name]) for name, service in self.plan.services.items())
        self.announcements.update(
            services,
            reachable=not self.table.access_error,
            settled=self.announcements.checks_settled or self.settled(),
            repair=repair,
        )

    def count_packets(self) -> Packets:
        """Return how many packets have come so far."""
        keys = {place.key for service in self.plan.services.values() for place in service.services}
        return count_packets(self.table.ipvs, keys, self.document.net_namespace_ipvs)

    def list_drained(self) -> list[str]:
        """The virtual servers that could take new connections, but do not because of drains."""
        if not self.drains.drains and not self.drains.files:
            return []
        return [
            name
            for name, service in self.plan.services.items()
            if not _takes_connections(self._client_entries(service))
            and _takes_connections(plan_checks.client_entries(service, self.states[name], self.weights_time))
        ]

    def follow_weights(self, weights: requested.Overrides) -> None:
        """Take the ledger's run-time weights."""
        if weights != self.weights:
            self.weights = weights
            self._follow_requests()
            self._sync_table()

    def _on_drains_changed(self, is_restored: IsRestored) -> None:
        """Update the table after drains changed, and begin the slow start of servers that serve again."""
        self._follow_requests()
        now = self.loop.now()
        for name, service in self.plan.services.items():
            if service.pool.slow_start:
                keys = [key for key in service.real_servers if is_restored(*service.destinations[key].key)]
                self.states[name] = pool_state.begin_slow_start(self.states[name], keys, now)
                if self.states[name].slow_starts:
                    self._slow_starting.add(name)
        self._save(self._slow_starting)
        self._update_weights()
        self._sync_table()

    def _on_scripts(self, _bits: int) -> None:
        """Read the reports of the helper that runs scripts, and replace the helper if it has exited."""
        try:
            self.scripts.results()
        except EOFError:
            self.loop.forget(self.scripts.fileno())
            self.scripts.revive()
            log.error("the helper that runs scripts died and is replaced")
            self.loop.watch(self.scripts.fileno(), select.EPOLLIN, self._on_scripts)
            self.notices.restart_readers()
            self.scripts.flush()

    def status(self) -> str:
        """The status of all checks and pools, as JSON."""
        rest: CheckerHost = {
            "counters": {
                "changes": self.table.counters["changes"],
                "refused": self.table.counters["refused"],
                "reconciles": self.table.counters["reconciles"],
                "repaired": self.table.counters["repaired"],
                "checks": self.runner.context.runs,
                "not_made": dict(self.runner.context.local_errors),
                "lateness": round(self.loop.lateness, 4),
            },
            "drains": self.drains.status(),
            "pipes": self.notices.status(),
            "refused": [*self.table.refused, *([self.sync.refused] if self.sync.refused else [])],
            "sync_daemons": self.sync.status(),
            "kernel": self.table.access_error or "ok",
        }
        if self.weights:
            rest["weights"] = checker_status.list_weights(self.weights)
        announced = self.announcements.status() if self.announcements is not None else None
        if announced is not None:
            rest["announced"] = announced
            rest["refused"] += [announced["refused"]] if announced["refused"] else []
        pools = ((service, self.states[name]) for name, service in self.plan.services.items())
        results = self.runner.results()
        return checker_status.report(
            pools,
            results,
            self.loads,
            rest,
            now=self.loop.now(),
            weights_time=self.weights_time,
            histories=self.history.services,
            count_rise=lambda key: self.plan.checks[key][0].rise,
            find_drained=self.drains.find_drained,
            dns_pools=self.dns.status(),
            suspended=self.presence.suspended if self.presence else (),
        )

    # -- verdicts --------------------------------------------------------------

    def _on_result(self, key: CheckKey, before: scheduler.State, after: scheduler.State, outcome: Outcome) -> None:
        """Record a check's result. All verdicts of one loop iteration are applied together."""
        if key.server in self.plan.services[key.service].leaving:  # the review of its DNS pool reads the result
            if before.up and not after.up:
                log.info(events.CHECK, key.check.name, key.server, key.service, "failed", outcome.text)
            return
        first = after.has_run is not before.has_run and outcome.ok is after.up
        if outcome.answer is not None and self._apply_load(
            key, outcome.answer, verdict_unchanged=after.up is before.up and not first
        ):
            return
        if after.up is not before.up or first:
            word = "succeeded" if after.up else "failed"
            log.info(events.CHECK, key.check.name, key.server, key.service, word, outcome.text)
        elif not outcome.ok:
            log.info(events.CHECK_FAILED_ONCE, key.check.name, key.server, key.service, outcome.text)
        if not after.up and not outcome.ok:
            failure = Failure(self.loop.now(), key.check.name, outcome.text)
            self.history.record_failure(key.service, key.server, failure, was_up=before.up)
        if before.has_run and after.up is not before.up:
            self._allow_for_outage(key, has_passed=after.up)
        is_news = first and key not in self._inherited
        if not after.up and not before.has_run:
            self._unsaved.add(key.service)
        if after.up is not before.up or (is_news and key.check.name in plan_mail.MAILED_AT_FIRST):
            change = CheckChange(key.server, key.check.name, outcome.text, after.up)
            self._changes.setdefault(key.service, []).append(change)
        # keepalived notifies of a server that is down from the start once its retries are used up, never for HTTP_GET
        is_initial = is_news and not after.failures
        verdict = pool_state.Verdict(key.server, key, after.up, is_initial, outcome.weight, outcome.delta)
        self._verdicts.setdefault(key.service, []).append(verdict)
        self.loop.wake("verdicts", max(self.loop.now(), self._next_update), self._on_verdicts)

    def _allow_for_outage(self, key: CheckKey, *, has_passed: bool) -> None:
        """A check's verdict has changed, perhaps because this director has lost its network or got it back."""
        service = self.plan.services[key.service]
        if not has_passed:
            if self.states[key.service].server_states[key.server].up:
                self.stalls.note_failure(key.service)
            return
        if service.block.reset_connections or service.block.sloppy_tcp:  # a slower check would time out only now
            self.runner.restart_attempts(list_checks(service.pool.by_key[key.server]))
        if key.service in self.stalls.list_doubts():
            waiting = self._verdicts.get(key.service, ())
            self.runner.repeat_failed(cast("CheckKey", verdict.check) for verdict in waiting)

    def _apply_load(self, key: CheckKey, answer: AgentAnswer | tuple[()], *, verdict_unchanged: bool) -> bool:
        """Apply a load agent's answer; return whether nothing else is to be done with the result."""
        state = self.loads.apply_answer(
            self.plan.services[key.service], self.states[key.service], key.server, answer, self.loop.now()
        )
        if state is not None:
            self.states[key.service] = state
            self._load_changed.add(key.service)
            self._unsaved.add(key.service)
            if self.plan.services[key.service].pool.has_fallback:
                self._verdicts.setdefault(key.service, [])  # an agent can drain the last server of a pool
            self.loop.wake("verdicts", max(self.loop.now(), self._next_update), self._on_verdicts)
        return verdict_unchanged

    def end_backoff(self, now: float) -> None:
        """Apply the next verdicts at once, however long the last update of the table took."""
        self._next_update = now
        self._on_verdicts(now)

    def _on_verdicts(self, _now: float) -> None:
        """Apply the verdicts that are not in doubt. Linked directors are compared by the others too."""
        doubts = self.stalls.list_doubts()
        verdicts = {name: self._verdicts.pop(name) for name in doubts if name in self._verdicts}
        changes = {name: self._changes.pop(name) for name in doubts if name in self._changes}
        self._apply_verdicts()
        if verdicts:
            self._verdicts.update(verdicts)
            self._changes.update(changes)
            self.loop.wake("doubts", min(doubts.values()), self._on_verdicts)
            self.on_verdicts(verdicts)

    def _apply_verdicts(self) -> None:
        """Update the pools with the new verdicts, and the table for pools that changed."""
        new, self._verdicts = self._verdicts, {}
        changes, self._changes = self._changes, {}
        changed, self._load_changed = list(self._load_changed), set()
        for name, verdicts in new.items():
            service, before = self.plan.services[name], self.states[name]
            self.states[name], effects = pool_state.step(service.pool, before, verdicts, self.loop.now())
            if self.states[name].slow_starts:
                self._slow_starting.add(name)
            if verdicts:
                servers = [str(verdict.server) for verdict in verdicts]
                drained = self.drains.find_drained(service)
                self.history.record_states(name, self.states[name], servers, drained, self.loop.now())
            if service.block.fail_open:  # the first server to recover should not get all clients for long
                for server in set(before.held).difference(self.states[name].held):
                    self.runner.repeat_failed(list_checks(service.pool.by_key[server]))
            self._report(service, effects)
            self.notices.mail_check_changes(service, changes.get(name, ()), self.states[name], effects)
            if effects and name not in changed:
                changed.append(name)
            if self.states[name] != before:
                self._unsaved.add(name)
        self._save()  # before the table changes, so that the next process never takes a change back
        if changed:
            self._update_weights(changed)
        if changed or (self.announcements is not None and not self.announcements.checks_settled):
            self._announce()
        self.on_verdicts(new)

    def _update_weights(self, changed: Sequence[str] = ()) -> None:
        """Update the table for `changed` virtual servers and for slow starts, and schedule the next slow-start step."""
        now = self.weights_time = self.loop.now()
        names = [name for name in self._slow_starting if name in self.states and name not in changed]
        self._sync_services([*changed, *names])
        for name in names:
            self.states[name] = pool_state.finish_slow_start(self.plan.services[name].pool, self.states[name], now)
        moments = {
            name: pool_state.next_weight_change(self.plan.services[name].pool, self.states[name], now)
            for name in self._slow_starting & set(self.states)
        }
        self._slow_starting = {name for name, moment in moments.items() if moment is not None}
        due = min((moment for moment in moments.values() if moment is not None), default=None)
        self.loop.wake("slow start", due, lambda _now: self._update_weights())

    def settled(self) -> bool:
        """Whether every check that is not suspended has a result."""
        suspended = self.runner.context.suspended
        return self.dns.is_settled() and all(
            state.has_run or (suspended is not None and suspended(key)) for key, state, _last in self.runner.results()
        )

    def _initialise_files(self, *, is_start: bool) -> None:
        """Create the files of FILE_CHECKs that have an init_file. As in keepalived, only a start overwrites one."""
        if not self.document.track_files:
            return
        from ..plan.tracking import plan_checked_files  # noqa: PLC0415 - it imports VRRP and BFD, and few need it

        for name, plan in plan_checked_files(self.document).items():
            if plan.initial is not None:
                initialise(name, plan.path, plan.initial, overwrite=is_start and plan.overwrite)

    def _down_by_files(self) -> frozenset[CheckKey]:
        """The new FILE_CHECKs that fail by the file's present content, so that their servers do not start as up."""
        if not self.document.track_files:
            return frozenset()
        files = [(key, check) for key, (_schedule, check) in self.plan.checks.items() if isinstance(check, FileCheck)]
        return frozenset(
            key for key, check in files if self.runner.state(key) is None and not check.evaluate(read(check.path)).ok
        )

    def _read_verdict(self, key: CheckKey) -> bool | None:
        state = self.runner.state(key)
        return None if state is None else state.up

    def _has_result(self, key: CheckKey) -> bool:
        """Whether a failed check is known to fail. Otherwise alpha only presumes it."""
        state = self.runner.state(key)
        return key in self._inherited or (state is not None and state.has_run)

    def _report(
        self, service: plan_checks.Service, effects: tuple[pool_events.Effect, ...], *, stopping: bool = False
    ) -> None:
        """Log the changes of a pool, run the notify scripts and inform SNMP."""
        for effect in effects:
            log.info(*checker_status.describe(service, effect))
            self.notices.notify(service, effect)
        if self.send_event is None:
            return
        state = self.states.get(service.name)
        snmp_changes = (
            snmp_events.stop(service, state) if stopping and state else snmp_events.changes(service, state, effects)
        )
        for each in snmp_changes:
            self.send_event(each)

    # -- the kernel's table ------------------------------------------------------

    def _reconcile(self, now: float) -> None:
        self.table.counters["reconciles"] += 1
        if self.scripts.pending:
            self.scripts.flush()
        self._on_verdicts(now)
        change_count = self._sync_table() + self._sync_settings(self.sync, self.timeouts)
        self._repair_routes()
        if change_count:
            self.table.counters["repaired"] += change_count
            log.warning(events.TABLE_REPAIRED, change_count)
        self.loop.wake("reconcile", now + self.table.find_reconcile_delay(), self._reconcile)
        self._update_local_node()

    def _sync_services(self, names: list[str]) -> None:
        """Like _sync_table, for these virtual servers only."""
        started = self.loop.now()
        services = [self.plan.services[name] for name in names]
        current = self.table.dump([key for service in services for key in service.keys])
        if current is not None:
            entries = [entry for service in services for entry in self._entries(service)]
            self.table.update(current, {entry.service.key: entry for entry in entries})
        now = self.loop.now()
        self._next_update = now + UPDATE_BACKOFF_FACTOR * (now - started)

    def _entries(self, service: plan_checks.Service) -> Iterator[Entry]:
        entries = (self.stalls.limit_servers(service, entry) for entry in self._client_entries(service))
        if effective.has_udp_flows(service.block) and self.table.expires_connections():
            entries = (drop_failed_servers(service, self.states[service.name], entry) for entry in entries)
        yield from self.local_node.pin_entries(service, entries)
        yield from service.paths  # a drained server is still checked

    def _client_entries(self, service: plan_checks.Service) -> Iterator[Entry]:
        entries = plan_checks.client_entries(service, self.states[service.name], self.weights_time)
        group_keys = [place.key for place in service.services] if service.has_group_mark else ()
        return self.drains.apply(self.dns.complete_entries(service.name, entries), group_keys)

    def _sync_table(self, current: Table | None = None) -> int:
        """Bring the kernel's table in line with the pools; return the number of changes."""
        started = self.loop.now()
        current = self.table.dump() if current is None else current
        change_count = 0
        if current is not None:
            desired = {e.service.key: e for name in self.states for e in self._entries(self.plan.services[name])}
            owned = {key: entry for key, entry in current.items() if key in desired or key in self.table.to_remove}
            self.local_node.has_foreign_services = len(owned) < len(current)
            change_count = self.table.update(owned, desired, is_whole=True)
        now = self.loop.now()
        self._next_update = now + UPDATE_BACKOFF_FACTOR * (now - started)
        return change_count


def _takes_connections(entries: Iterable[Entry]) -> bool:
    return any(destination.weight for entry in entries for destination in entry.destinations)


def _split_removals(
    service: plan_checks.Service, effects: Iterable[pool_events.Effect]
) -> tuple[tuple[pool_events.Effect, ...], tuple[pool_events.Effect, ...]]:
    """Return the effects about servers that the service no longer has, and the other effects."""
    removals, others = [], []
    for effect in effects:
        if isinstance(effect, pool_events.ServerDown) and effect.server not in service.real_servers:
            removals.append(effect)
        else:
            others.append(effect)
    return tuple(removals), tuple(others)
