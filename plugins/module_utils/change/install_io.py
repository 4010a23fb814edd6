# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs a revision on this director. A change, its revert and a rollback are all this one operation."""

from __future__ import annotations

import os
import time
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Callable

from ..director_files import file_io, original_state, scripts
from ..drain import engines_io, records_io
from ..engine import commands, layout, systemd_io
from ..engine import install_io as package
from ..host import ipvs_table, linux_io, settings
from ..host.ipvs_table_io import read_table_text
from ..host.module import list_removed_units, needs_reload
from . import history_io, loaded_io
from .snapshot_io import DirectorState, run, run_tool

if TYPE_CHECKING:
    from ..director_files.original_state import File
    from .revision import Revision

START_DELAY = 1.0
"""The time in seconds that a started engine gets to fill the kernel's table."""
ERRORS = (
    OSError,
    systemd_io.ServiceError,
    commands.UnitError,
    linux_io.HostError,
    settings.RecordError,
    settings.ConflictError,
    package.PackageError,
)
"""What the functions of this file raise."""


def list_differing(files: Mapping[str, File]) -> list[str]:
    """The paths of the files that have another content, mode or owner on this host."""
    return [
        path
        for path, file in files.items()
        if original_state.read_file_state(path)._replace(folder=file.folder) != file
    ]


def plan_settings(revision: Revision) -> tuple[settings.Plan, bool]:
    """The steps to the revision's kernel modules, sysctls and firewall rules, and whether anything changes."""
    record = linux_io.read_record()
    target = settings.with_owners(record, revision.wants)
    if not revision.wants:
        return settings.Plan((), record, record), False
    plan = settings.plan(record, target, linux_io.read_facts(run_tool, settings.list_needed_settings(record, target)))
    return plan, bool(plan.steps) or plan.after != record


def plan_commands(
    revision: Revision, director: DirectorState, changed: Collection[str]
) -> tuple[commands.Command, ...]:
    """The arguments for systemctl that make the director run the revision. changed: the files that differ."""
    units = dict(director.units)
    if revision.engine and not units[revision.engine].exists:
        units[revision.engine] = units[revision.engine]._replace(
            load="loaded", enabled="disabled"
        )  # it is installed first
    outdated = os.path.basename(director.program or "") != revision.program if revision.program else director.outdated
    restart = outdated and revision.engine == "agent" and director.program is not None
    return commands.plan_commands(units, revision.engine, bool(changed) or director.stale, restart)


def install(revision: Revision, *, check: Callable[[], None] | None = None) -> None:
    """Make the director run the revision, and change only what differs. Raises ERRORS.

    check: called when all but the configuration file and the engine are in place; an exception stops the change.
    """
    director = DirectorState(run_tool, revision.path)
    changed, own = list_differing(revision.files), list_differing(revision.own_files)
    orders = plan_commands(revision, director, changed)
    present = {path for path, file in {**revision.files, **revision.own_files}.items() if file.content is not None}
    _write_files(revision, [path for path in changed if path in present and path != revision.path])
    if revision.engine:
        _apply_settings(revision)
    if check is not None:
        check()
    if revision.program and package.read_installed_digest() != revision.program:
        if not os.path.isdir(layout.version_directory(revision.program)):
            raise package.PackageError(f"version {revision.program} of lvs-agent is no longer on this director")
        package.switch(revision.program)
    _write_own_files(revision, [one for one in own if one in present], reload=not commands.reloads_before_start(orders))
    if revision.path not in revision.foreign:
        original_state.remember(revision.path, original_state.read_file_state(revision.path))
    _write_files(revision, [path for path in changed if path in present and path == revision.path])
    _run_engine(revision, director, orders)
    # Files are removed only when no engine uses them any more.
    _write_files(revision, [path for path in changed if path not in present])
    _write_own_files(revision, [path for path in own if path not in present], reload=True)
    for path in revision.foreign:
        original_state.put_back(path)
    if not revision.engine:
        _apply_settings(revision)


def _run_engine(revision: Revision, director: DirectorState, orders: Sequence[commands.Command]) -> None:
    if revision.keepalived is None:
        original_state.remember_services(director.units)
    starts = any(order[0] in ("start", "restart") for order in orders)
    had_services = bool(ipvs_table.servers_by_service(read_table_text()))
    drains = engines_io.list_drains(director.engine, _read_rows()) if starts else []
    if drains and revision.engine == "agent":
        engines_io.give_to_agent(drains)
    if starts:
        run(["systemctl", "reset-failed", *commands.ENGINES.values()])
    try:
        systemd_io.carry_out(run_tool, orders)
    except systemd_io.RefusedFileError:
        loaded = loaded_io.find_loaded(director, history_io.read_history()) or director.before
        if not starts or not loaded:
            raise
        # The file may have keywords that only the new version knows. So that starts with the old file, and reloads.
        _write_files(revision.with_data(loaded), [revision.path])
        systemd_io.carry_out(run_tool, orders)
        _write_files(revision, [revision.path])
        systemd_io.carry_out(run_tool, [("reload", commands.ENGINES["agent"])])
    if revision.keepalived is not None and original_state.service() is not None:
        unit = systemd_io.read_units(run_tool)["keepalived"]
        systemd_io.carry_out(run_tool, commands.restore_commands(unit, *revision.keepalived))
        original_state.forget_services()
    if starts and revision.engine == "agent" and records_io.weights():
        records_io.remember_weights({})
    elif revision.engine == "keepalived":
        engines_io.give_to_keepalived(drains, _read_rows, run_tool)
    if starts and (director.engine or had_services):  # otherwise there is no earlier table to compare with
        time.sleep(START_DELAY)


def _read_rows() -> list[ipvs_table.Row]:
    return list(ipvs_table.rows(read_table_text()))


def _apply_settings(revision: Revision) -> None:
    plan, differs = plan_settings(revision)
    if differs:
        missing = linux_io.missing_modules(run_tool, plan)
        if missing:
            raise linux_io.HostError("\n".join(missing))
        linux_io.carry_out(run_tool, plan)
        if needs_reload(plan.steps):
            linux_io.reload_units(run_tool)
        linux_io.forget_units(run_tool, list_removed_units(plan.steps))


def _write_files(revision: Revision, paths: Sequence[str]) -> None:
    """Write files of the user. What was there before the first change is saved for `state: absent`."""
    for path in paths:
        if path not in revision.foreign:
            original_state.remember(path, original_state.read_file_state(path))
            if path != revision.path:
                scripts.note_written([path])
        original_state.write_file_state(path, revision.files[path])


def _write_own_files(revision: Revision, paths: Sequence[str], *, reload: bool) -> None:
    for path in paths:
        original_state.write_file_state(path, revision.own_files[path])
    if reload and any(path.startswith(settings.UNITS) for path in paths):
        linux_io.reload_units(run_tool)


def prune_programs(history: Sequence[Revision]) -> None:
    """Remove the versions of the agent that no revision needs."""
    if current := package.read_installed_digest():
        package.prune(current, {revision.program for revision in history})


def make_file(data: bytes, mode: int = file_io.MODE) -> File:
    """A file of root."""
    return original_state.File(data.decode("latin-1"), True, mode, os.geteuid(), os.getegid())
