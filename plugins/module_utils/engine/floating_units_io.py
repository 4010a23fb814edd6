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
from collections.abc import Collection, Sequence
from pathlib import Path

from ..atomic_io import replace_file
from ..optional_io import read_text
from ..paths import UNIT_FOLDER
from ..programs_io import ProgramResult, run_program

DROP_IN = "lvs-agent-run.conf"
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
        _systemctl("reset-failed", "--", *family)  # systemd refuses a unit that has failed too often
        result = _systemctl("start", "--", *family)
        if result.status:
            return f"{unit} did not start: {_summarise(result)}"
    return ""


def stop_units(units: Sequence[str], permits: str) -> str:
    """Stop each unit before the one that precedes it. systemd kills one that exceeds its TimeoutStopSec."""
    for unit in units:
        Path(permits, unit).unlink(missing_ok=True)
    failures = []
    for unit, family in reversed(_confine(units, permits).items()):
        result = _systemctl("stop", "--", *family)
        if result.status and not _systemctl("is-active", "--", *family).status:
            failures.append(f"{unit} did not stop: {_summarise(result)}")
    return "; ".join(failures)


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
        shown = _systemctl("show", "-p", "Id,LoadState,Wants,Requires,ConsistsOf,NeedDaemonReload", "--", unit).stdout
        values = {key: text.split() for key, _sign, text in (line.partition("=") for line in shown.splitlines())}
        if values.get("LoadState") != ["loaded"]:
            families[unit] = [unit]
            continue
        name = values["Id"][0]
        parts = sorted(set(values["ConsistsOf"]).intersection((*values["Wants"], *values["Requires"])))
        instances = [part for part in parts if part.startswith(f"{name.rpartition('.')[0]}@")]
        families[unit] = [name, *parts]
        needs_reload |= values["NeedDaemonReload"] == ["yes"]
        for member in families[unit]:
            needs_reload |= _write_drop_in(member, os.path.join(permits, unit), instances if member == name else [])
    if needs_reload:
        _systemctl("daemon-reload")
    return families


def _write_drop_in(unit: str, permit: str, instances: Sequence[str]) -> bool:
    """Return whether the file has changed."""
    path = f"{UNIT_FOLDER}/{unit}.d/{DROP_IN}"
    text = "# Written by lvs-agent for `run`: this unit starts only on the host that has the VIP.\n"
    text += f"[Unit]\nConditionPathExists={permit}\n" + "".join(f"BindsTo={each}\n" for each in instances)
    if read_text(path) == text.strip():
        return False
    os.makedirs(os.path.dirname(path), 0o755, exist_ok=True)
    replace_file(path, text.encode(), 0o644)
    return True


def _systemctl(*words: str) -> ProgramResult:
    return run_program(("systemctl", *words), timeout=None)


def _summarise(result: ProgramResult) -> str:
    return result.stderr.strip().partition("\n")[0].rstrip(".") if result.status else ""
