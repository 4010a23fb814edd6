# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans what the parent process does itself: scripts at start and stop, timed reloads, pid files. Pure."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.paths import PID_FOLDER

from ..peers.takeover import MAX_HANDOVER_DURATION
from . import refusals, sources

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..system.nftables import Table

VRRP_PARTS = ("vrrp_instances", "static_ipaddress", "static_routes", "static_rules")
"""The parts of a document that the VRRP process handles."""
STOP_TIMEOUT = 10.0
"""The default time in seconds for the children to stop."""
UNIT_STOP_TIMEOUT = 90.0
"""Seconds more for each unit of `run`: systemd's default."""
ANNOUNCE_DELAY = 10.0
"""The default of announce_delay."""
_FORMS = {8: "%H:%M:%S", 17: "%y-%m-%d %H:%M:%S", 19: "%Y-%m-%d %H:%M:%S"}
"""The formats of reload_time_file's first line, by its length."""


@dataclass(frozen=True)
class ParentSettings:
    """startup, shutdown: scripts, with their time limits in seconds. reload_file: exists while the configuration is
    read. timetable: the file with the time of the next reload (reload_time_file); repeat: keep that file. report: the
    file for the findings of a reload. stop_timeout: seconds for the children to stop. pid_name: the prefix of pid files
    in PID_FOLDER, None for no such files. name: the parent's process name.
    """

    startup: model.Script | None = None
    startup_limit: float = 10.0
    shutdown: model.Script | None = None
    shutdown_limit: float = 10.0
    reload_file: str = ""
    timetable: str = ""
    repeat: bool = False
    report: str = ""
    stop_timeout: float = STOP_TIMEOUT
    pid_name: str | None = None
    name: str = "lvs-agent"
    ipvs_optional: bool = False
    advert_int: float = 1.0
    """The shortest one of the file, in seconds."""
    tables: tuple[Table | None, ...] = ()


def plan(document: model.Document, script_user: model.UserGroup | None = None) -> ParentSettings:
    """Make the plan. script_user: runs scripts that name no user (None: root)."""

    def owned(script: model.Script | None) -> model.Script | None:
        if script is None or script.user or script_user is None:
            return script
        return replace(script, user=script_user.user, group=script_user.group)

    glob = effective.global_defs(document)
    instance = f"{document.instance}_" if document.instance else ""
    own_folder = bool(document.use_pid_dir or document.instance)
    marker = glob.reload_file
    if marker == "":
        marker = f"{PID_FOLDER}/{instance}keepalived.reload" if own_folder else "/run/keepalived.reload"
    handover = MAX_HANDOVER_DURATION if glob.peer_key else 0.0
    return ParentSettings(
        startup=owned(glob.startup_script),
        startup_limit=float(glob.startup_script_timeout or 10),
        shutdown=owned(glob.shutdown_script),
        shutdown_limit=float(glob.shutdown_script_timeout or 10),
        reload_file=marker or "",
        timetable=glob.reload_time_file or "",
        repeat=bool(glob.reload_repeat),
        report=glob.reload_check_config or "",
        stop_timeout=float(document.child_wait_time or STOP_TIMEOUT) + _announce_delay(glob) + handover,
        pid_name=instance if own_folder else None,
        name=glob.process_name or "lvs-agent",
        ipvs_optional=bool(glob.ipvs_optional),
    )


def list_tables(document: model.Document) -> tuple[Table | None, ...]:
    """Return the tables of nftables that the parent keeps, each in its place, and None for one that is not needed."""
    return (*refusals.plan(document), *sources.plan(document))


def _announce_delay(glob: model.GlobalDefs) -> float:
    """How long the checker may serve on before it stops."""
    if glob.announce_table is None:
        return 0.0
    return ANNOUNCE_DELAY if glob.announce_delay is None else glob.announce_delay


class Due(NamedTuple):
    """The time of a reload in seconds since the epoch. dated: whether the file gave a date too."""

    at: float
    dated: bool


def due(line: str, now: float) -> Due | str:
    """Parse the first line of reload_time_file: a time, or date and time, with Z for UTC. Returns an error text if it
    is invalid or a past date. A past time without date means tomorrow.
    """
    from datetime import datetime, timedelta, timezone  # noqa: PLC0415 - few files have a reload_time_file

    text = line.rstrip("\n")
    zone = timezone.utc if text.endswith("Z") else None
    text = text[:-1] if zone else text
    form = _FORMS.get(len(text))
    today = datetime.fromtimestamp(now, zone)
    try:
        if form is None:
            raise ValueError
        moment = datetime.strptime(text, form)  # noqa: DTZ007 - the zone follows
    except ValueError:
        return f"{line.strip()!r} is not a valid time: write HH:MM:SS or YYYY-MM-DD HH:MM:SS, with a Z for UTC"
    dated = len(text) > 8
    if not dated:
        moment = moment.replace(year=today.year, month=today.month, day=today.day)
    moment = moment.replace(tzinfo=zone)
    if moment.timestamp() <= now:
        if dated:
            return f"{line.strip()} is in the past"
        moment += timedelta(days=1)
    return Due(moment.timestamp(), dated)
