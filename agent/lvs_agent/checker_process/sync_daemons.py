# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs_sync_daemon: the kernel's daemons that synchronise connections between directors, run as keepalived does.

With a vrrp_instance the director sends (master daemon) while the instance is MASTER and receives (backup daemon)
otherwise; without one it does both, and so do all directors of an instance with active_active. The default id is the
virtual router's, or 0 without an instance. Running daemons that the file does not configure are left alone, unless an
earlier file configured them.

If the file names other directors (@lvs_agent peer), a MASTER receives too, because connections from the old master
still arrive after the switch. This is not done with the sysctl backup_only, which stops forwarding while a backup
daemon runs.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.stats import STATE_BACKUP, STATE_MASTER, Daemon

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.netlink_io import Ipvs
    from ..status_types import SyncDaemon

log = logging.getLogger("checker")

_WORDS = {STATE_MASTER: "master", STATE_BACKUP: "backup"}


def backup_only() -> bool:
    """Whether this kernel forwards nothing while a backup daemon runs."""
    try:
        with open("/proc/sys/net/ipv4/vs/backup_only", encoding="ascii") as file:
            return file.read().strip() != "0"
    except OSError:
        return False


def wanted(
    document: model.Document, states: Mapping[str, str], only: Callable[[], bool] = backup_only
) -> tuple[Daemon, ...] | None:
    """The daemons that should run while the instances are in these states; None if the file has no lvs_sync_daemon."""
    said = effective.global_defs(document).lvs_sync_daemon
    if said is None:
        return None
    numbers = {block.name: block.virtual_router_id or 0 for block in document.vrrp_instances}
    shared = {block.name for block in document.vrrp_instances if block.active_active}
    syncid = numbers.get(said.instance or "", 0) if said.id is None else said.id
    roles: tuple[int, ...] = (STATE_MASTER, STATE_BACKUP)
    if said.instance in shared:
        roles = (STATE_MASTER,) if only() else roles
    elif said.instance is not None:
        if states.get(said.instance) != "MASTER":
            roles = (STATE_BACKUP,)
        elif not effective.global_defs(document).peers or only():
            roles = (STATE_MASTER,)
    more = (said.maxlen or 0, said.group or "", said.port or 0, said.ttl or 0)
    return tuple(Daemon(role, said.interface, syncid, *more) for role in roles)


def steps(have: tuple[Daemon, ...], want: tuple[Daemon, ...]) -> tuple[tuple[int, ...], tuple[Daemon, ...]]:
    """The roles to stop and then the daemons to start, to get from `have` to `want`. A 0 or '' in a wanted daemon
    leaves the value to the kernel and is no difference.
    """
    running = {daemon.state: daemon for daemon in have}
    start = tuple(daemon for daemon in want if not _fits(running.get(daemon.state), daemon))
    leave = {daemon.state for daemon in want if daemon not in start}
    return tuple(state for state in running if state not in leave), start


def _fits(runs: Daemon | None, want: Daemon) -> bool:
    if runs is None or (runs.interface, runs.syncid) != (want.interface, want.syncid):
        return False
    pairs = ((runs.maxlen, want.maxlen), (runs.group, want.group), (runs.port, want.port), (runs.ttl, want.ttl))
    return all(not said or said == real for real, said in pairs)


class SyncDaemons:
    """Runs the kernel's sync daemons by the document and the states of the instances."""

    def __init__(self) -> None:
        self.states: dict[str, str] = {}
        self.running: tuple[Daemon, ...] = ()
        """The kernel's daemons at the last `look`."""
        self.refused = ""
        """Why the kernel refused a daemon; '' if it did not."""
        self.asked = False
        """Whether this file, or the previous checker's, configures daemons."""

    def look(self, ipvs: Ipvs, document: model.Document) -> int:
        """Start and stop the kernel's daemons as needed; return how many were started and stopped. Raises OSError if
        IPVS cannot be accessed.
        """
        want = wanted(document, self.states)
        if want is None and not self.asked:
            return 0
        self.asked = want is not None
        have = ipvs.daemons()
        stop, start = steps(have, want or ())
        if stop or start:
            self._change(ipvs, stop, start)
            have = ipvs.daemons()
        self.running = have
        return len(stop) + len(start)

    def _change(self, ipvs: Ipvs, stop: tuple[int, ...], start: tuple[Daemon, ...]) -> None:
        trouble = ""
        for state in stop:
            try:
                ipvs.stop_daemon(state)
                log.info("the %s sync daemon is stopped", _WORDS[state])
            except ProcessLookupError:
                continue
        for daemon in start:
            try:
                ipvs.start_daemon(daemon)
                log.info("the %s sync daemon runs on %s, id %d", _WORDS[daemon.state], daemon.interface, daemon.syncid)
            except OSError as error:
                trouble = f"the {_WORDS[daemon.state]} sync daemon on {daemon.interface}: {error.strerror}"
        if trouble and trouble != self.refused:
            log.error("the kernel refuses %s", trouble)
        self.refused = trouble

    def stop(self, ipvs: Ipvs) -> None:
        """Stop the daemons if the file configures them."""
        if self.asked:
            self._change(ipvs, tuple(daemon.state for daemon in ipvs.daemons()), ())

    def status(self) -> list[SyncDaemon]:
        """The running daemons, ready for JSON."""
        return [
            {
                "role": _WORDS[daemon.state],
                "interface": daemon.interface,
                "id": daemon.syncid,
                "group": daemon.group,
                "port": daemon.port,
                "ttl": daemon.ttl,
                "maxlen": daemon.maxlen,
            }
            for daemon in self.running
        ]
