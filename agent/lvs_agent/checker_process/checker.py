# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Joins the parts of the checker process, and gives the order of a start, a reload and a stop.

Results flow from checks.py through verdicts.py and pools.py to table_writer.py. A comparison every RECONCILE_INTERVAL
repairs what other programs have changed in the table and in kernel_settings.py. inheritance.py is for the next process.
Long because the order of all these steps is in one place.
"""

from __future__ import annotations

import logging
import select
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure

from .. import realtime
from ..checks import certificates_io
from ..checks.runner_io import Runner
from ..control import events
from ..ipc import messages
from ..ipvs.sysctls_io import TemplateExpiry
from ..plan import checks as plan_checks
from ..plan import process as plan_process
from ..plan import requested, runnable
from ..system.title_io import rename
from . import dns_journal, pings_io
from . import status as checker_status
from .checks import Checks, initialise_files
from .dns_pools import DnsPools
from .drains import Drains, IsRestored
from .inheritance import Inheritance
from .kernel_settings import KernelSettings
from .kernel_table_io import RECONCILE_INTERVAL, RETRY_DELAY, KernelTable
from .method_changes_io import MethodChanges
from .notices import default_user
from .observations import Observations
from .packets_io import count_packets
from .pools import Pools
from .removed_servers import RemovedServers
from .repairs import Repairs
from .route_watch_io import RouteWatch
from .sticky_drains import StickyDrains
from .table_writer import TableWriter, list_keys
from .verdicts import Verdicts

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.drain.named_servers import Target
    from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature
    from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile

    from ..checks import scheduler
    from ..checks.outcome import Outcome
    from ..dns_pool.members import Observation
    from ..loop import Loop
    from ..plan.checkers import CheckKey
    from ..pool import state as pool_state
    from ..pool.idle import Packets
    from .announcements_io import Announcements
    from .dns_members import FollowedPool
    from .host_io import Host

log = logging.getLogger("checker")


class Observers(NamedTuple):
    """Whom a checker informs."""

    send: messages.Send
    """Sends to the parent."""
    on_verdicts: Callable[[Iterable[str]], None]
    """Called with the virtual servers whose pools have got new verdicts."""
    on_replanned: Callable[[], None]
    """Called when DNS has changed the plan."""
    has_snmp: Callable[[model.Document], bool]
    """Whether a document needs the SNMP process, the only receiver of events."""


class Checker:
    """Checks, pools and the kernel's table of one document."""

    def __init__(
        self, loop: Loop, document: model.Document, host: Host, observers: Observers, planned: plan_checks.Plan | None
    ) -> None:
        self.loop, self.host, self._observers = loop, host, observers
        document = runnable.without_unrunnable_scripts(document, log.warning)
        plan = plan_checks.plan(document, default_user(document), planned)
        self.runner = Runner(loop, self._on_result, host.random, merge=True)
        self.runner.context.paths.changed = self.send_inheritance
        self.checks = Checks(loop, self.runner)
        self.observed = Observations()
        self.pools = Pools(loop, host, document, plan, self.checks, observers.send)
        self.drains = Drains(loop, host.clock, self._on_drains_changed)
        self.dns = DnsPools(
            loop, host.open_lookups, host.clock, self._observe_members, self._follow_members, self._write_services
        )
        self.table = KernelTable(lambda: self.document.net_namespace_ipvs, host.open_ipvs)
        self.table.on_access_change = lambda error: observers.send(messages.TableState(error))
        self.settings = KernelSettings(
            loop, host.local_node, self.table, self.pools, self._write_all, self.send_inheritance
        )
        self.removed = RemovedServers(
            loop, self.table, self.pools, self.runner, is_serving=self.is_serving, on_ended=self._follow_members
        )
        local_node = self.settings.local_node
        self.writer = TableWriter(
            loop,
            self.table,
            self.pools,
            drains=self.drains,
            dns=self.dns,
            removed=self.removed,
            observed=self.observed,
            local_node=local_node,
        )
        self.verdicts = Verdicts(
            loop,
            self.checks,
            self.pools,
            self.writer,
            drains=self.drains,
            observed=self.observed,
            on_applied=self._announce,
            on_verdicts=observers.on_verdicts,
        )
        primaries = self.checks.primaries
        primaries.is_serving, primaries.find_drained = self.is_serving, self.drains.find_drained
        primaries.on_changed, primaries.on_elected = self.verdicts.review, self._publish_primaries
        self.methods = MethodChanges(lambda: self.document.net_namespace_ipvs)
        self.repairs = Repairs()
        self._route_watch = RouteWatch(loop, self._repair_routes)
        self.announcements: Announcements | None = None
        """Only with announce_table."""
        self.weights: requested.Overrides = {}
        """The ledger's run-time weights."""
        self.weight_signatures: Mapping[Target, Signature] = {}
        self.sticky = StickyDrains(
            loop, self.table, self.pools, self.writer, drains=self.drains, observed=self.observed, local_node=local_node
        )
        self.pings_file: StateFile[set[str]] | None = None
        self.state_folder = ""
        self.process = plan_process.Process()
        """The process's own settings: name, priority, memory."""

    @property
    def document(self) -> model.Document:
        """The running document."""
        return self.pools.document

    @property
    def plan(self) -> plan_checks.Plan:
        """Its plan, with the servers from DNS and the requests of operators."""
        return self.pools.plan

    @property
    def states(self) -> Mapping[str, pool_state.State]:
        """The pools by virtual server."""
        return self.pools.states

    def open_state(self, folder: str) -> None:
        """Keep state in this directory."""
        self.state_folder = folder
        self.dns.file = dns_journal.open_file(folder)
        self.methods.open(folder)
        self.sticky.expiry = TemplateExpiry(folder, self.document.net_namespace_ipvs)
        self.pings_file = pings_io.open_file(folder, self.runner.context)

    def start(self, inheritance: Inheritance) -> None:
        """Continue from the previous checker, bring the kernel's table up to date and start the checks. Services of the
        previous checker that the document does not name are removed.
        """
        self.loop.watch(self.host.scripts.fileno(), select.EPOLLIN, self._on_scripts)
        self._set_process()
        self._apply_requests()
        self.runner.context.paths.original.update(inheritance.accept_local)
        self.settings.inherit(inheritance)
        self.observed.broken_paths, self.observed.errors = inheritance.broken_paths, inheritance.errors
        self.checks.primaries.inherit_primaries(inheritance.primaries)
        self.host.load_module()
        current = self.table.dump()
        self.dns.configure(self.document, lambda: current)
        if self.dns.pools:
            self._plan_services()
        self.removed.adopt(self.plan, {})
        self.writer.adopt_services(set(current or ()), inheritance.services)
        self.methods.update(self.plan, current)
        self._watch_routes()
        if inheritance.is_first:
            initialise_files(self.document, is_start=True)
        self.settings.prepare_local_node()
        checked = {} if inheritance.is_prepared or current is None else current
        self.pools.start(checked, self.drains, lambda: self.writer.write_first(current))
        self.sticky.review()
        self.writer.resume_slow_starts()
        if inheritance.primaries:
            self._publish_primaries()
        self.settings.reconcile()
        self.settings.update_local_node()
        self._announce()
        self.loop.wake("reconcile", self.loop.now() + RECONCILE_INTERVAL, self._reconcile)
        log.info("%d virtual servers, %d checks", len(self.plan.services), len(self.plan.checks))

    def reload(self, document: model.Document) -> None:
        """Apply a new document. adoption.py has what continues of the pools that it changes."""
        self.verdicts.apply_all()
        self.writer.update_weights()  # slow starts so far count by the old configuration
        before = self.plan
        self.pools.document = document = runnable.without_unrunnable_scripts(document, log.warning)
        self._set_process()
        self.dns.configure(document, self.table.dump)
        self._plan_services(is_new_file=True)
        for line in checker_status.describe_removals(before.services, self.plan.services):
            log.info(*line)
        initialise_files(document, is_start=False)
        changed = self._continue_from(before)
        if len(changed) <= len(self.states) // 10:  # comparing the whole table takes much longer
            self.writer.write_services(changed)
        self.writer.write_all()
        self.writer.resume_slow_starts()
        self.settings.reconcile()
        self.settings.update_local_node()
        self._announce()

    def stop(self) -> None:
        """End all checks and remove our services from the kernel, as keepalived does. Announced addresses are withdrawn
        first.
        """
        self._route_watch.close()
        if self.announcements is not None:
            self.announcements.withdraw_and_wait(self.count_packets)
        self.pools.stop()
        self.loop.cancel(self.sticky)
        self.sticky.expiry.restore()
        self.dns.close()
        current = self.table.dump()
        if current is not None and self.table.ipvs is not None:
            self.writer.remove_services(current)
            self.settings.restore()
            self.table.ipvs.close()
        if self.announcements is not None:
            self.announcements.close()
        self.methods.stop()
        self.pools.notices.notifier.close()

    def handover(self) -> dict[str, str]:
        """The state that the next checker continues from: our services and the settings changed in the kernel."""
        services, node = self.plan.services, self.settings.local_node
        local = [services[name] for name in services.keys() & node.local_services]
        return Inheritance(
            services=self.writer.list_owned(),
            local_services=frozenset(place.key for service in local for place in service.services),
            accept_local=self.runner.context.paths.original,
            timeouts=self.settings.timeouts.handover(),
            has_sync_daemons=self.settings.sync.configured,
            owns_backup_only=node.owns_sysctl,
            announces=self.announcements is not None,
            broken_paths=self.observed.broken_paths,
            errors=self.observed.errors,
            primaries=self.checks.primaries.list_primaries(),
        ).encode()

    def send_inheritance(self) -> None:
        """Let the parent keep the present `handover`."""
        self._observers.send(messages.States(self.handover()))

    def _publish_primaries(self) -> None:
        primaries = self.checks.primaries
        self._observers.send(messages.OwnPrimaries(primaries.list_primaries(), primaries.list_records()))
        self.send_inheritance()

    def settled(self) -> bool:
        """Whether DNS has responded, and every check that is not suspended has a result."""
        return self.dns.is_settled() and self.checks.are_settled()

    def is_serving(self) -> bool:
        """Whether clients come to this director."""
        return self.shares_clients() or "MASTER" in self.settings.sync.states.values()

    def shares_clients(self) -> bool:
        """Whether they come although it is no master."""
        instances = self.document.vrrp_instances
        is_routed = effective.global_defs(self.document).announce_table is not None
        return is_routed or not instances or any(instance.active_active for instance in instances)

    def count_packets(self) -> Packets:
        """Return how many packets have come so far."""
        keys = {place.key for service in self.plan.services.values() for place in service.services}
        return count_packets(self.table.ipvs, keys, self.document.net_namespace_ipvs)

    def follow_weights(self, weights: requested.Overrides) -> None:
        """Take the ledger's run-time weights."""
        if weights != self.weights:
            self.weights = weights
            self._follow_requests()
            self.writer.write_all()

    def _apply_requests(self) -> None:
        """Bring the plan in line with what operators have asked for."""
        self.pools.plan = requested.with_drains(requested.with_weights(self.plan, self.weights), self.drains.is_drained)

    def _follow_requests(self) -> None:
        """Apply changed requests and waiting verdicts. Backup servers may then take over or give way."""
        self._apply_requests()
        for name, service in self.plan.services.items():
            if service.pool.has_fallback:
                self.verdicts.waiting.setdefault(name, [])
        self.verdicts.apply_all()

    def _on_drains_changed(self, is_restored: IsRestored) -> None:
        self.sticky.review()
        self._follow_requests()
        self.pools.begin_slow_starts(is_restored)
        self.writer.update_weights()
        self.writer.write_all()

    def _plan_services(self, *, is_new_file: bool = False) -> None:
        """Plan the document with the servers from DNS, the removed ones, and the requests of operators."""
        document, user = self.dns.expand(self.document), default_user(self.document)
        plan = plan_checks.plan(document, user, self.plan)
        if is_new_file:
            self.removed.adopt(plan, self.plan.services)
        with_removed = self.removed.add_checks(document)
        self.pools.plan = plan if with_removed is document else plan_checks.plan(with_removed, user, plan)
        self.pools.notices.configure_services(self.plan.services.values())
        self._apply_requests()

    def _continue_from(self, before: plan_checks.Plan) -> list[str]:
        """Carry the pools and checks of an earlier plan over to the present one; return the pools that differ."""
        self.methods.update(self.plan)
        self._watch_routes()
        self.pools.loads.configure(self.plan.services, before.services)
        changed = [name for name, service in self.plan.services.items() if service is not before.services.get(name)]
        self.pools.reload(before.services, changed)
        self.writer.drop_services(before)
        if self.settings.prepare_local_node():
            return list(self.plan.services)
        return changed

    def _observe_members(self, name: str, pool: FollowedPool) -> Observation:
        if name in self.verdicts.waiting:  # else a check would have a result that its pool does not know
            self.verdicts.apply_all()
        service = self.plan.services[name]
        if pool.has_draining:
            pool.count_connections(self.table.read_stats({place.key for place in service.services}))
        drained = self.drains.find_drained(service)
        return pool.observe(service, self.states[name], drained, self.checks.has_result, self.runner.context.tasks)

    def _follow_members(self, changed: list[str]) -> None:
        """Apply the changed members of DNS pools or removed servers, and keep the order on which sh and mh depend."""
        if changed:
            self.verdicts.apply_all()
            before = self.plan
            self._plan_services()
            self.writer.write_services([*dict.fromkeys([*changed, *self._continue_from(before)])])
            if list_keys(self.plan) != list_keys(before):  # the private services of data_path
                self.writer.write_all()
            self.writer.resume_slow_starts()
            self._announce()
            self._observers.on_replanned()
            self.send_inheritance()
        self.writer.restore_order()

    def _set_process(self) -> None:
        """Apply the document's settings for scripts, notifications, maintenance_dir and the process itself."""
        process = plan_process.plan_checker(effective.global_defs(self.document))
        realtime.apply_configured(process, self.process)
        if process.name != self.process.name:
            rename(process.name or "lvs-checker")
        self.process = process
        self.pools.has_snmp = self._observers.has_snmp(self.document)
        self.pools.notices.configure(self.document, default_user(self.document))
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

    def _on_scripts(self, _bits: int) -> None:
        """Read the reports of the helper that runs scripts, and replace the helper if it has exited."""
        try:
            self.host.scripts.results()
        except EOFError:
            self.loop.forget(self.host.scripts.fileno())
            self.host.scripts.revive()
            log.error("the helper that runs scripts died and is replaced")
            self.loop.watch(self.host.scripts.fileno(), select.EPOLLIN, self._on_scripts)
            self.pools.notices.notifier.on_helper_replaced()
            self.host.scripts.flush()

    def _reconcile(self, now: float) -> None:
        self.table.counters["reconciles"] += 1
        if self.host.scripts.pending:
            self.host.scripts.flush()
        self.verdicts.apply_certain(now)
        added, had_failed = self.table.counters["added"], bool(self.table.failures or self.table.access_error)
        change_count = self.writer.write_all() + self.settings.reconcile()
        if self.table.counters["added"] > added and not had_failed:
            self.repairs.note_repair(now)
        self._repair_routes()
        if change_count:
            self.table.counters["repaired"] += change_count
            log.warning(events.TABLE_REPAIRED, change_count)
        delay = RETRY_DELAY if self.repairs.is_contested(now) else self.table.find_reconcile_delay()
        self.loop.wake("reconcile", now + delay, self._reconcile)
        self.settings.update_local_node()

    # These serve parts that are made before the part which does the work.

    def _on_result(self, key: CheckKey, before: scheduler.State, after: scheduler.State, outcome: Outcome) -> None:
        self.verdicts.record_result(key, before, after, outcome)

    def _write_services(self, names: list[str]) -> None:
        self.writer.write_services(names)

    def _write_all(self) -> None:
        self.writer.write_all()

    def status(self) -> status_types.Checker:
        """Return the checker's part of the status."""
        rest: status_types.CheckerHost = {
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
            "pipes": self.pools.notices.notifier.status(),
            "refused": [*self.table.refused, *([self.settings.sync.refused] if self.settings.sync.refused else [])],
            "sync_daemons": self.settings.sync.status(),
            "kernel": self.table.access_error or "ok",
        }
        if self.weights:
            rest["weights"] = checker_status.list_weights(self.weights, self.weight_signatures)
        if chosen := self.checks.primaries.list_chosen():
            rest["elections"] = chosen
        if seen := certificates_io.list_rows(self.runner.context.certificates):
            rest["certificates"] = seen
        if removed := list(self.removed.status()):
            rest["removed"] = removed
        announced = self.announcements.status() if self.announcements is not None else None
        if announced is not None:
            rest["announced"] = announced
            rest["refused"] += [announced["refused"]] if announced["refused"] else []
        pools = ((service, self.states[name]) for name, service in self.plan.services.items())
        results = self.runner.results()
        services = checker_status.list_services(
            pools,
            results,
            self.pools.loads,
            now=self.loop.now(),
            decide=self.writer.decide_servers,
            histories=self.pools.history.services,
            count_rise=lambda key: self.plan.checks[key][0].rise,
            dns_pools=self.dns.status(),
            suspended=self.checks.presence.suspended if self.checks.presence else (),
        )
        return {"services": services, **rest}
