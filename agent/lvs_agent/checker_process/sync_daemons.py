# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs_sync_daemon: the kernel's daemons that synchronise connections between directors, run as keepalived does.

With a vrrp_instance the director sends (master daemon) while the instance is MASTER and receives (backup daemon)
otherwise; without one it does both, and so do all directors of an instance with active_active. The default id is the
virtual router's, or 0 without an instance. Running daemons that the file does not configure are left alone, unless an
earlier file configured them.

If the file names other directors (@lvs_agent peer), a MASTER receives too, because connections from the old master
still arrive after the switch. This is not done with the sysctl backup_only, which stops forwarding while a backup
daemon runs. There a former MASTER also goes on sending for FLUSH_TIME: the next one fetches its last connections, but a
third director does not.
"""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.stats import STATE_BACKUP, STATE_MASTER, Daemon
from ..ipvs.sync_interface_io import find_index, is_deaf
from ..ipvs.sysctls_io import large_sync_socket, read_switch
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import SyncDaemon

    from ..ipvs.netlink_io import Ipvs

log = logging.getLogger("checker")

FLUSH_TIME = 4.0
"""Seconds in which a master daemon has sent what it holds: every second it sends a buffer that is two seconds old. What
it holds when it is stopped is lost."""
MIN_BACKUP_MAXLEN = 1024
"""The kernel raises a backup daemon's maxlen to this, and drops a longer message."""
_ROLE_NAMES = {STATE_MASTER: "master", STATE_BACKUP: "backup"}


def backup_only() -> bool:
    """Whether this kernel forwards nothing while a backup daemon runs."""
    return bool(read_switch("backup_only"))


def desired_daemons(
    document: model.Document,
    states: Mapping[str, str],
    is_backup_only: Callable[[], bool] = backup_only,
    yielded: Collection[str] = (),
) -> tuple[Daemon, ...] | None:
    """The daemons that should run while the instances are in these states; None if the file has no lvs_sync_daemon.

    yielded: the instances that went from MASTER to BACKUP less than FLUSH_TIME ago.
    """
    configured = effective.sync_daemon(document)
    if configured is None:
        return None
    numbers = {block.name: block.virtual_router_id or 0 for block in document.vrrp_instances}
    shared = {block.name for block in document.vrrp_instances if block.active_active}
    syncid = numbers.get(configured.instance or "", 0) if configured.id is None else configured.id
    roles: tuple[int, ...] = (STATE_MASTER, STATE_BACKUP)
    if configured.instance in shared:
        roles = (STATE_MASTER,) if is_backup_only() else roles
    elif configured.instance is not None:
        is_master = states.get(configured.instance) == "MASTER"
        may_do_both = is_master or configured.instance in yielded
        if not (may_do_both and effective.global_defs(document).peers and not is_backup_only()):
            roles = (STATE_MASTER,) if is_master else (STATE_BACKUP,)
    # A small maxlen is meant for the sender. The receiver keeps the kernel's default, so that it still hears a master
    # whose file has no maxlen yet.
    maxlen = configured.maxlen or 0
    lengths = {STATE_MASTER: maxlen, STATE_BACKUP: maxlen if maxlen >= MIN_BACKUP_MAXLEN else 0}
    options = (configured.group or "", configured.port or 0, configured.ttl or 0)
    return tuple(Daemon(role, configured.interface, syncid, lengths[role], *options) for role in roles)


def assume_states(document: model.Document, current: tuple[Daemon, ...]) -> Mapping[str, str]:
    """The states until the VRRP process has sent them. After a restart, a master must go on sending meanwhile: the
    kernel tells of a connection once, and again only after 50 packets.
    """
    is_sending = any(daemon.state == STATE_MASTER for daemon in current)
    return {block.name: "MASTER" for block in document.vrrp_instances if is_sending}


def plan_changes(
    current: tuple[Daemon, ...], desired: tuple[Daemon, ...]
) -> tuple[tuple[int, ...], tuple[Daemon, ...]]:
    """The roles to stop and then the daemons to start, to get from `current` to `desired`. A 0 or '' in a wanted daemon
    leaves the value to the kernel and is no difference.
    """
    running = {daemon.state: daemon for daemon in current}
    start = tuple(daemon for daemon in desired if not _matches(running.get(daemon.state), daemon))
    unchanged = {daemon.state for daemon in desired if daemon not in start}
    return tuple(state for state in running if state not in unchanged), start


def _matches(running: Daemon | None, desired: Daemon) -> bool:
    if running is None or (running.interface, running.syncid) != (desired.interface, desired.syncid):
        return False
    pairs = (
        (running.maxlen, desired.maxlen),
        (running.group, desired.group),
        (running.port, desired.port),
        (running.ttl, desired.ttl),
    )
    return all(not configured or configured == actual for actual, configured in pairs)


class SyncDaemons:
    """Runs the kernel's sync daemons by the document and the states of the instances."""

    def __init__(self) -> None:
        self.states: dict[str, str] = {}
        self.yielded: set[str] = set()
        """As for `desired_daemons`."""
        self.running: tuple[Daemon, ...] = ()
        """The kernel's daemons at the last `reconcile`."""
        self.refused = ""
        """Why the kernel refused a daemon; '' if it did not."""
        self.configured = False
        """Whether this file, or the previous checker's, configures daemons."""
        self._indexes: dict[str, int] = {}
        """The index of the daemons' interface at the last `reconcile`."""

    def reconcile(self, ipvs: Ipvs, document: model.Document) -> int:
        """Start and stop the kernel's daemons as needed; return how many were started and stopped. Raises OSError if
        IPVS cannot be accessed.
        """
        is_configured = effective.sync_daemon(document) is not None
        if not is_configured and not self.configured:
            return 0
        self.configured = is_configured
        current = ipvs.daemons()
        desired = desired_daemons(document, self.states or assume_states(document, current), yielded=self.yielded) or ()
        stop, start = plan_changes(current, desired)
        if self._has_lost_interface(current, desired, document.net_namespace_ipvs):
            stop, start = tuple(daemon.state for daemon in current), desired
        if stop or start:
            with large_sync_socket(document.net_namespace_ipvs):
                self._change(ipvs, stop, start)
            current = ipvs.daemons()
        self.running = current
        return len(stop) + len(start)

    def _has_lost_interface(
        self, current: tuple[Daemon, ...], desired: tuple[Daemon, ...], namespace: str | None
    ) -> bool:
        """A master daemon shows no sign of it, so the interface's index is remembered."""
        with contextlib.suppress(OSError), inside(namespace):
            before, self._indexes = self._indexes, {each.interface: find_index(each.interface) for each in desired}
            is_remade = any(before.get(name, index) != index for name, index in self._indexes.items())
            return is_remade or any(map(is_deaf, current))
        return False

    def _change(self, ipvs: Ipvs, stop: tuple[int, ...], start: tuple[Daemon, ...]) -> None:
        refusal = ""
        for state in stop:
            try:
                ipvs.stop_daemon(state)
                log.info("the %s sync daemon is stopped", _ROLE_NAMES[state])
            except ProcessLookupError:
                continue
        for daemon in start:
            try:
                ipvs.start_daemon(daemon)
                log.info(
                    "the %s sync daemon runs on %s, id %d", _ROLE_NAMES[daemon.state], daemon.interface, daemon.syncid
                )
            except OSError as error:
                refusal = f"the {_ROLE_NAMES[daemon.state]} sync daemon on {daemon.interface}: {error.strerror}"
        if refusal and refusal != self.refused:
            log.error("the kernel refuses %s", refusal)
        self.refused = refusal

    def stop(self, ipvs: Ipvs) -> None:
        """Stop the daemons if the file configures them."""
        if self.configured:
            self._change(ipvs, tuple(daemon.state for daemon in ipvs.daemons()), ())

    def status(self) -> list[SyncDaemon]:
        """The running daemons, ready for JSON."""
        return [
            {
                "role": _ROLE_NAMES[daemon.state],
                "interface": daemon.interface,
                "id": daemon.syncid,
                "group": daemon.group,
                "port": daemon.port,
                "ttl": daemon.ttl,
                "maxlen": daemon.maxlen,
            }
            for daemon in self.running
        ]
