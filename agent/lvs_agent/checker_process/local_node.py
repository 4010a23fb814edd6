# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup director that is also a DR or TUN server must serve what the master sends it. No I/O.

It has the VIP and the service, so IPVS would schedule these packets again, and send a part of them back for ever.

The kernel's remedy is the bypass: with net.ipv4.vs.backup_only, IPVS ignores all packets while a backup sync daemon
runs. That holds for the whole host. While anything else needs IPVS, the service is pinned instead: only the local
server gets new connections. A pin is second best, because a client that reuses its port still meets its old entry.
"""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Collection, Iterable, Iterator, Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.network import normalise_address
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    lower_to_warning,
    make_finding,
)

from ..ipvs.stats import PLACEHOLDER, STATE_BACKUP
from ..ipvs.table import Entry, Forward, Table
from ..pool.decision import Pin

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.netlink_io import Ipvs
    from ..ipvs.table import Service as KernelService
    from ..plan.checks import Service

log = logging.getLogger("checker")

SETTLING_TIME = 4.0
"""Seconds from a change of state to the bypass. Until then a former master forwards late packets, which its own TCP
would reset, and notify scripts can set the VIP on lo, or start their own sync daemon."""
RETRY_DELAY = 1.0


class Kernel(NamedTuple):
    """The access to the host; by default one without addresses. Each function may raise OSError."""

    list_addresses: Callable[[], Mapping[str, set[str]]] = dict
    """Returns the interfaces of each address."""
    accepts: Callable[[str], bool] = lambda _address: False
    """Returns whether packets to an address are delivered locally."""
    is_backup_only: Callable[[], bool] = lambda: False
    set_backup_only: Callable[[bool], None] = lambda _value: None
    has_nat_chain: Callable[[], bool] = lambda: False
    """Returns whether the firewall can redirect packets."""


class Role(NamedTuple):
    """The part of this host in a service that another director schedules."""

    server: str
    vips: frozenset[str]


def infer_states(document: model.Document, addresses: Mapping[str, set[str]]) -> dict[str, str]:
    """Find the masters by their VIPs. The table is set before the VRRP process starts, and gets packets at once."""
    states = {}
    for instance in document.vrrp_instances:
        for item in instance.all_addresses:
            interfaces = addresses.get(normalise_address(item.address), set())
            has_own_device = instance.use_vmac or instance.use_ipvlan or item.use_vmac
            if (item.dev or instance.interface) in interfaces or (has_own_device and interfaces - {"lo"}):
                states[instance.name] = "MASTER"
    return states


def list_idle_vips(document: model.Document, states: Mapping[str, str]) -> frozenset[str]:
    """Return the VIPs to whose clients another director attends."""
    if document.net_namespace_ipvs or effective.global_defs(document).announce_table is not None:
        return frozenset()
    idle: set[str] = set()
    held: set[str] = set()
    for instance in document.vrrp_instances:
        is_held = instance.active_active or states.get(instance.name) == "MASTER"
        for item in instance.all_addresses:
            (held if is_held else idle).add(normalise_address(item.address))
    return frozenset(idle - held)


def list_vips(service: Service) -> frozenset[str]:
    """Return the addresses of a service; none for a mark that the operator's own rules set."""
    if service.block.ports_address:
        return frozenset({normalise_address(service.block.ports_address)})
    return frozenset(place.key.address for place in service.services if place.key.address)


def find_local_server(service: Service, own: Collection[str]) -> str | None:
    """Return the DR or TUN server that is this host, if the service has other hosts too."""
    local, has_remote = None, False
    for key in service.real_servers:
        destination = service.destinations[key]
        if destination.address not in own:
            has_remote = True
        elif destination.forward is not Forward.MASQ and not ip_address(destination.address).is_loopback:
            local = local or key
    return local if has_remote else None


def is_local_node(kernel: Kernel, document: model.Document, services: Iterable[Service]) -> bool:
    """Return whether another director may send packets for a VIP here, which a plain table would schedule again."""
    if not list_idle_vips(document, {}):
        return False
    try:
        own = kernel.list_addresses()
    except OSError:
        return True
    return any(find_local_server(service, own) for service in services)


def drop_remote_servers(table: Table, own: Collection[str]) -> Table:
    """Return bypassed or pinned services as they can stay without an agent.

    Neither the bypass nor a weight of 0 can stay, because keepalived undoes neither. It does add what is missing.
    """
    kept = {}
    for key, entry in table.items():
        local = tuple(each for each in entry.destinations if each.address in own and each.weight)
        if local:  # a service without a server would refuse the master's packets
            kept[key] = Entry(entry.service, local)
    return kept


def _has_notifiers(document: model.Document) -> bool:
    blocks: list[model.VrrpInstance | model.VrrpSyncGroup] = [*document.vrrp_instances, *document.vrrp_sync_groups]
    return any(block.notify or block.notify_backup for block in blocks)


class LocalNode:
    """Chooses between bypass and pin, and sets the bypass."""

    def __init__(self, kernel: Kernel) -> None:
        self._kernel = kernel
        self.owns_sysctl = False
        """Whether this checker or an earlier one has turned backup_only on."""
        self.on_changed: Callable[[], None] = lambda: None
        """Called when `owns_sysctl` or `local_services` has changed."""
        self.has_foreign_services = False
        self._settles_at = 0.0
        self._roles: dict[str, Role] = {}
        self._pinned: dict[str, Role] = {}
        self._missing_vips: list[str] = []
        self._was_master = False
        self._lacks_states = False
        self._is_synced = False
        self._is_bypassed: bool | None = None
        """None until it is known what an earlier agent has left."""
        self._refusal = ""
        self._error = ""

    def update(
        self, ipvs: Ipvs, document: model.Document, services: Collection[Service], states: Mapping[str, str], now: float
    ) -> bool:
        """Follow the states of the instances; return whether the table has to be set again."""
        self._lacks_states = bool(document.vrrp_instances) and not states
        before = (self._roles, self._pinned)
        try:
            if self._lacks_states:
                states = infer_states(document, self._kernel.list_addresses())
            self._choose(ipvs, document, services, states, now)
            self._error = ""
        except OSError as error:
            self._error = str(error)
            self._pinned = {}  # this host may be master by now
            with contextlib.suppress(OSError):
                self.end_bypass(ipvs)
        if before[0] != self._roles:
            self.on_changed()
        return before != (self._roles, self._pinned)

    @property
    def local_services(self) -> Collection[str]:
        """The names of the services that are bypassed or pinned."""
        return self._roles.keys()

    def find_next_update(self, now: float) -> float | None:
        """Return when `update` is due without an event."""
        if self._error or (self._lacks_states and self._roles):
            return now + RETRY_DELAY
        return self._settles_at if now < self._settles_at else None

    def _choose(
        self, ipvs: Ipvs, document: model.Document, services: Collection[Service], states: Mapping[str, str], now: float
    ) -> None:
        daemon = effective.sync_daemon(document)
        self._is_synced = daemon is not None
        is_master = "MASTER" in states.values()
        self._was_master |= is_master
        idle = list_idle_vips(document, states)
        roles = self._find_roles(services, idle, is_master=is_master)
        if roles and daemon and daemon.instance and not self.owns_sysctl and self._kernel.is_backup_only():
            roles = {}  # the operator has set up the bypass
        if daemon and not daemon.instance and not self.owns_sysctl and self._kernel.is_backup_only():
            # A killed agent has left it. This backup daemon always runs, so a master would forward nothing.
            self.owns_sysctl = bool(self._find_roles(services, list_idle_vips(document, {}), is_master=False))
        if roles.keys() - self._roles.keys() or (roles and self._lacks_states):
            self._settles_at = now + SETTLING_TIME
        is_settled = now >= self._settles_at
        looping = {name: role for name, role in roles.items() if any(map(self._kernel.accepts, role.vips))}
        self._roles = roles
        self._pinned = roles  # also without the VIP, which a script may set at any time
        self._missing_vips = []
        missing = {vip for name in roles.keys() - looping.keys() for vip in roles[name].vips}
        # A script may redirect the packets instead.
        if missing and is_settled and not (_has_notifiers(document) and self._kernel.has_nat_chain()):
            self._missing_vips = sorted(missing)
        must_wait = not (is_settled or self.owns_sysctl) and (self._was_master or _has_notifiers(document))
        if not looping or must_wait or self._needs_ipvs(services, idle):
            self.end_bypass(ipvs)
        elif self._begin_bypass(ipvs):
            self._pinned = {}

    def _find_roles(self, services: Iterable[Service], idle: frozenset[str], *, is_master: bool) -> dict[str, Role]:
        if not idle:
            return {}
        own = set(self._kernel.list_addresses()) - idle
        roles = {}
        for service in services:
            server = find_local_server(service, own)
            if server is None:
                continue
            vips = list_vips(service)
            if not vips and not is_master:
                vips = idle
            if vips <= idle or not service.has_group_mark:  # one mark would pin the VIPs of both directors
                roles[service.name] = Role(server, vips & idle)
        return {name: role for name, role in roles.items() if role.vips}

    def _needs_ipvs(self, services: Iterable[Service], idle: frozenset[str]) -> bool:
        for service in services:
            vips = list_vips(service)
            # With sloppy_tcp, a connection that has bypassed IPVS would be hashed to another host after a takeover.
            if service.block.sloppy_tcp or service.paths or not vips or not vips <= idle:
                return True
        return self.has_foreign_services

    def _begin_bypass(self, ipvs: Ipvs) -> bool:
        """Return whether it is in force. A container may forbid it."""
        has_daemon = any(daemon.state == STATE_BACKUP for daemon in ipvs.daemons())
        if self._is_synced and not has_daemon:  # the file's daemon follows another instance, or is refused
            return False
        try:
            if not self._kernel.is_backup_only():
                self._kernel.set_backup_only(True)
                self.owns_sysctl = True
                self.on_changed()
            if not has_daemon:
                ipvs.start_daemon(PLACEHOLDER)
        except OSError as error:
            if str(error) != self._refusal:
                log.info("backup_only cannot be used, so this backup gives the other servers weight 0: %s", error)
            self._refusal = str(error)
            return False
        if not self._is_bypassed:
            log.info("this backup is a real server: it schedules nothing until it is master (backup_only)")
        self._is_bypassed = True
        return True

    def end_bypass(self, ipvs: Ipvs) -> None:
        """Undo what this agent or an earlier one has set. Raises OSError."""
        if self.owns_sysctl:
            self._kernel.set_backup_only(False)
            self.owns_sysctl = False
            self.on_changed()
        if self._is_bypassed is not False and any(daemon.is_placeholder for daemon in ipvs.daemons()):
            ipvs.stop_daemon(STATE_BACKUP)
        self._is_bypassed = False

    def find_pin(self, service: Service, place: KernelService) -> Pin | None:
        """Return how one of a virtual server's kernel services is pinned, if it is."""
        role = self._pinned.get(service.name)
        if role is None or role.server not in service.real_servers:
            return None
        if place.key.address and place.key.address not in role.vips:
            return None
        # Weight 0 does not stop dh, nor the persistent clients that this director remembers from its time as master.
        removes_others = place.scheduler == "dh" or bool(place.timeout and not self._is_synced)
        # The operator's own rules for a mark usually leave the master's packets unmarked.
        return Pin(role.server, removes_others, needs_weight=not list_vips(service))

    def list_problems(self) -> Iterator[Finding]:
        """Report errors, and missing VIPs. Only `doctor` reads the firewall, which may redirect their packets."""
        if self._error and (self._roles or self.owns_sysctl):
            text = f"this director is a real server, and cannot switch between backup and master: {self._error}"
            yield make_finding("local-node-loop", "", text)
        for vip in self._missing_vips:
            text = f"this backup is a real server and lacks {vip}, so it loses the clients that the master sends it"
            remedy = "set arp_ignore=1 and arp_announce=2, then add the VIP to lo"
            yield lower_to_warning(make_finding("address-missing", vip, f"{text}; {remedy}"))
