# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops the systemd units of `run`, and keeps systemd from starting them on a host without the VIPs.

A drop-in makes each unit depend on a file in /run, its permit. That holds at a boot, for a package's scripts and for an
operator alike, and leaves the unit enabled or disabled as it was. Functions that act return what has failed, or ''.
"""

from __future__ import annotations

import contextlib
import glob
import os
import re
import time
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from ..atomic_io import replace_file
from ..optional_io import read_text
from ..paths import UNIT_FOLDER
from ..programs_io import ProgramResult, run_program
from . import daemons
from .daemons_io import SeenDaemons, ask_systemctl, list_processes, show_unit

DROP_IN = "lvs-agent-run.conf"
EXIT_TIME = 10.0
"""Seconds that a daemon gets to exit after its unit has stopped. Many init scripts only send the signal."""
FORK_TIME = 1.0
"""Seconds after the start of a unit in which its daemon may still detach. Later processes are that daemon's work."""
_PERMIT = re.compile(r"^ConditionPathExists=(.+)$", re.MULTILINE)


def find_permits(path: str) -> str:
    """Return the folder for the permits of the agent with this control socket or handover file."""
    return os.path.join(os.path.dirname(path), "units")


def start_units(units: Sequence[str], permits: str) -> str:
    """Start each unit after the one before it. Those that run already are left alone."""
    families = _confine(units, permits)
    os.makedirs(permits, exist_ok=True)
    for unit in units:
        Path(permits, unit).touch()
    for unit, family in families.items():
        if _has_ended(unit, permits):
            _systemctl("stop", "--", *family)  # systemd would not start a unit that it calls active
        _systemctl("reset-failed", "--", *family)  # systemd refuses a unit that has failed too often
        result = _systemctl("start", "--", *family)
        if result.status:
            return f"{unit} did not start: {_summarise(result)}"
    return ""


def _has_ended(unit: str, permits: str) -> bool:
    """Return whether systemd calls a unit active although its daemon has ended."""
    return ask_systemctl(daemons.examine(unit, SeenDaemons(permits).has)).state == daemons.ENDED


def stop_units(units: Sequence[str], permits: str, *, were_serving: bool = False) -> str:
    """Stop the units in reverse order. systemd kills one that exceeds its TimeoutStopSec.

    were_serving: the units have worked until now, so in doubt they count as still running.
    """
    for unit in units:
        Path(permits, unit).unlink(missing_ok=True)
    failures = []
    for family in reversed(_confine(units, permits).values()):
        processes = {member: list_processes(member) for member in family}
        result = _systemctl("stop", "--", *family)
        for member in family:
            shown = show_unit(member)
            had_daemon = bool(processes[member]) or SeenDaemons(permits).has(member)
            if shown["ActiveState"] not in ("inactive", "failed", ""):
                failures.append(f"{member} did not stop: {_summarise(result) or 'it is ' + shown['ActiveState']}")
            elif survivors := _wait_for_daemon(member, shown, processes[member], was_serving=were_serving):
                failures.append(f"{member} did not stop: its process {min(survivors)} still runs")
            elif were_serving and not had_daemon and _has_failed_command(shown):
                failures.append(f"{member} did not stop: undo its work, and run `systemctl reset-failed {member}`")
    return "; ".join(failures)


def _has_failed_command(shown: Mapping[str, str]) -> bool:
    """Return whether a unit that needs no process to be active has failed, so that its effect may last."""
    return shown["ActiveState"] == "failed" and shown["RemainAfterExit"] == "yes"


def _wait_for_daemon(
    unit: str, shown: Mapping[str, str], before: Mapping[int, float], *, was_serving: bool
) -> set[int]:
    """Wait up to EXIT_TIME for the daemon of a stopped service to exit, and return its pids that still run.

    shown: the unit's properties. before: its pids before the stop, with their start times. Not all of them need be
    the daemon: KillMode=process, which every init script has, spares its sessions and helpers on purpose.
    """
    if not before or not unit.endswith(".service"):
        return set()
    if shown["KillMode"] not in ("process", "none"):
        return _wait_for_exit(unit, shown, set(before))
    main_pid = 0 if shown["Type"] == "oneshot" else int(shown["ExecMainPID"] or 0)
    if main_pid:
        return _wait_for_exit(unit, shown, {main_pid})
    if shown["ActiveState"] == "failed":
        return set(list_processes(unit))
    # systemd knows no main process, so the daemon is among those that began with the unit.
    detached_at = _read_time(shown, "ActiveEnter") + FORK_TIME
    candidates = {pid for pid, began_at in before.items() if began_at <= detached_at}
    survivors = _wait_for_exit(unit, shown, candidates)
    may_be_helpers = survivors != candidates or not was_serving
    return set() if may_be_helpers else survivors


def _wait_for_exit(unit: str, shown: Mapping[str, str], pids: set[int]) -> set[int]:
    """Return those of `pids` that are still in the unit EXIT_TIME after its stop."""
    deadline = min(_read_time(shown, "InactiveEnter"), time.monotonic()) + EXIT_TIME
    while (survivors := pids.intersection(list_processes(unit))) and time.monotonic() < deadline:
        time.sleep(0.05)
    return survivors


def _read_time(shown: Mapping[str, str], event: str) -> float:
    """Return the time of an event in a unit's life, in monotonic seconds."""
    return int(shown[f"{event}TimestampMonotonic"] or 0) / 1e6


def list_confined(permits: str) -> dict[str, str]:
    """Return the unit of `run` that each of one agent's drop-ins belongs to, by the drop-in's path."""
    confined = {}
    for path in sorted(glob.glob(f"{UNIT_FOLDER}/*.d/{DROP_IN}")):
        match = _PERMIT.search(read_text(path))
        if match and os.path.dirname(match[1]) == permits:
            confined[path] = os.path.basename(match[1])
    return confined


def free_units(permits: str, kept: Collection[str] = ()) -> str:
    """Remove the drop-ins of all units but `kept`, and start the enabled ones among them, as a boot would."""
    freed = {path: unit for path, unit in list_confined(permits).items() if unit not in kept}
    for path, unit in freed.items():
        os.unlink(path)
        Path(permits, unit).unlink(missing_ok=True)
        with contextlib.suppress(OSError):  # it has other drop-ins
            os.rmdir(os.path.dirname(path))
    if freed:
        _systemctl("daemon-reload")
    units = dict.fromkeys(freed.values())
    enabled = [unit for unit in units if _systemctl("is-enabled", "--", unit).stdout.startswith("enabled")]
    return _summarise(_systemctl("start", "--no-block", "--", *enabled)) if enabled else ""


def _confine(units: Sequence[str], permits: str) -> dict[str, list[str]]:
    """Write the drop-ins that are missing, and return each unit's family: its own name, and those of its parts.

    Debian's postfix.service and openvpn.service do nothing but pull in instances of a template. systemd would start
    those even if it skips the unit, would not wait for their stop, and calls the unit active after they have died.
    """
    families, needs_reload = {}, False
    for unit in units:
        shown = show_unit(unit)
        if shown["LoadState"] != "loaded":
            families[unit] = [unit]
            continue
        name = shown["Id"]
        parts = sorted(set(shown["ConsistsOf"].split()).intersection(f"{shown['Wants']} {shown['Requires']}".split()))
        instances = [part for part in parts if part.startswith(f"{name.rpartition('.')[0]}@")]
        families[unit] = [name, *parts]
        needs_reload |= shown["NeedDaemonReload"] == "yes"
        for member in families[unit]:
            needs_reload |= _write_drop_in(member, os.path.join(permits, unit), instances if member == name else [])
    if needs_reload:
        _systemctl("daemon-reload")
    return families


def _write_drop_in(unit: str, permit: str, instances: Sequence[str]) -> bool:
    """Make a unit depend on its permit and on these instances. Return whether the drop-in has changed."""
    path = f"{UNIT_FOLDER}/{unit}.d/{DROP_IN}"
    text = "# Written by lvs-agent for `run`: this unit starts only on the host that has the VIP.\n"
    text += f"[Unit]\nConditionPathExists={permit}\n" + "".join(f"BindsTo={instance}\n" for instance in instances)
    if read_text(path) == text.strip():
        return False
    os.makedirs(os.path.dirname(path), 0o755, exist_ok=True)
    replace_file(path, text.encode(), 0o644)
    return True


def _systemctl(*words: str) -> ProgramResult:
    return run_program(("systemctl", *words), timeout=None)


def _summarise(result: ProgramResult) -> str:
    """Return the first line of a failed command's error, or '' if it has succeeded."""
    return result.stderr.strip().partition("\n")[0].rstrip(".") if result.status else ""
