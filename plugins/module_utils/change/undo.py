# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reverts an unconfirmed change if its guard is gone, with a script and the old file, which are saved before the
change.

UNIT runs the script at the next boot, before any engine starts. The unit WAITER waits for the lock of the guard, and
starts UNIT when the guard has ended. When the guard finishes normally, it removes all of this.
"""

from __future__ import annotations

import json
import os
import shlex
import time
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ..atomic_io import sync_folder
from ..director_files import file_io as configuration
from ..engine import layout
from ..engine.commands import ENGINES, switch_back_script
from ..paths import UNDO_SCRIPT as SCRIPT
from ..paths import UNIT_FOLDER
from .snapshot_io import run

if TYPE_CHECKING:
    from ..director_files.original_state import File
    from ..signature import Signature

FOLDER = os.path.dirname(SCRIPT)
OLD = f"{FOLDER}/old.conf"
UNITS = UNIT_FOLDER
UNIT = "lvs-take-back.service"
WAITER = "lvs-guard.service"
TIMEOUT = 60.0
"""The time in seconds to wait until the old engine runs again."""
REASON = "its guard, or the director, ended before it was confirmed"
LOG_NAME, LOG_PREFIX = "lvs-guard", "reverting the change: "
"""The identifier and the beginning of the line in the journal from which `incident` learns of a revert."""
_UNIT = f"""\
# Written by the Ansible collection lvs.cluster; here only while a change of this director is not confirmed.
[Unit]
Description=Taking back a change of this director that nobody confirmed
ConditionPathExists={SCRIPT}
Before={" ".join(ENGINES.values())}

[Service]
Type=oneshot
ExecStart=/bin/sh {SCRIPT}

[Install]
WantedBy=multi-user.target
"""


class UndoError(Exception):
    """A systemd command failed. The message has its error output."""


def script(
    path: str,
    old: bool,
    engine: str | None,
    engine_was: str | None,
    program_was: str | None,
    state: str,
    others: Mapping[str, File] | None = None,
) -> str:
    """The shell script that restores the file, the version of the agent, and the engine; pure.

    old: whether there was a file before. others: scripts and other files that the change replaces, as they were. The
    script does not wait for an engine to start, because the engines start only after
    the unit that runs this script.
    """
    quoted, fresh = shlex.quote(path), shlex.quote(f"{os.path.dirname(path)}/.{os.path.basename(path)}-back")
    lines = [
        "set -e",
        "umask 077",
        "order=reload-or-restart",
        f"logger -t {LOG_NAME} {shlex.quote(LOG_PREFIX + REASON)} 2>/dev/null || :",
    ]
    lines += [f"cp {OLD} {fresh}", f"chmod 640 {fresh}", _format_move(fresh, quoted)] if old else [f"rm -f {quoted}"]
    lines += _restore_lines(others or {})
    digest = shlex.quote(os.path.basename(program_was or ""))
    if program_was and engine_was == "agent":
        other = f'[ "$(readlink {layout.CURRENT})" = {digest} ]'
        switch = f"ln -sfn {digest} {layout.TOP}/.current; mv -T {layout.TOP}/.current {layout.CURRENT}"
        lines.append(f"{other} || {{ {switch}; order=restart; }}")
    if engine and engine != engine_was:
        lines += switch_back_script(engine, engine_was)
    if engine_was:
        lines.append(f"systemctl reset-failed {ENGINES[engine_was]} 2>/dev/null || :")
        lines.append(f"systemctl --no-block $order {ENGINES[engine_was]} || :")
    # The script is deleted only when everything else is on disk. If it is interrupted, it runs again.
    lines += ["sync", f"rm {SCRIPT}", f"rm -rf {FOLDER} {UNITS}/multi-user.target.wants/{UNIT} {UNITS}/{UNIT}"]
    lines.append(f"rmdir {os.path.dirname(FOLDER)} 2>/dev/null || :")
    lines += [f"mkdir -p {os.path.dirname(state)}", f"grep -qs '\"back\"' {state} ||"]
    result = json.dumps({"state": "back", "reasons": [REASON], "at": 0})
    return "\n".join([*lines, f"  printf '%s' {shlex.quote(result)} >{state}", ""])


def _format_move(source: str, target: str) -> str:
    """The line that replaces a file and keeps its SELinux label. The paths are quoted."""
    return f"chcon --reference={target} {source} 2>/dev/null || :; mv {source} {target}"


def _restore_lines(files: Mapping[str, File]) -> list[str]:
    """The lines that restore these files from their copies. A new unit stays, because it has to be stopped."""
    lines = []
    for number, (path, file) in enumerate(files.items()):
        quoted, fresh = shlex.quote(path), shlex.quote(f"{path}.lvs-back")
        if file.link is not None:
            lines.append(f"ln -sfn {shlex.quote(file.link)} {quoted}")
        elif file.content is not None:
            lines.append(f"install -m {file.mode:o} -o {file.uid} -g {file.gid} {FOLDER}/{number} {fresh}")
            lines.append(_format_move(fresh, quoted))
        elif not path.startswith(UNITS) and path not in layout.PROGRAMS:
            lines.append(f"rm -f {quoted}")
    return [*lines, "systemctl daemon-reload || :"] if any(path.startswith(UNITS) for path in files) else lines


def arm(text: str, old: bytes | None, lock: str, others: Mapping[str, File] | None = None) -> None:
    """Save the script and the old files, and start the unit that waits for the lock of the guard. Raises UndoError."""
    os.makedirs(FOLDER, mode=0o700, exist_ok=True)
    wants = f"{UNITS}/multi-user.target.wants"
    os.makedirs(wants, exist_ok=True)
    if old is not None:
        configuration.replace(OLD, old, 0o600)
    for number, file in enumerate((others or {}).values()):
        configuration.replace(f"{FOLDER}/{number}", file.data or b"", 0o600)
    configuration.replace(f"{UNITS}/{UNIT}", _UNIT.encode(), 0o644)
    if not os.path.lexists(f"{wants}/{UNIT}"):
        os.symlink(f"{UNITS}/{UNIT}", f"{wants}/{UNIT}")
    configuration.replace(SCRIPT, text.encode(), 0o600)
    for folder in (wants, UNITS, FOLDER, os.path.dirname(FOLDER), os.path.dirname(os.path.dirname(FOLDER))):
        sync_folder(folder)
    words = ["systemd-run", "--quiet", "--collect", f"--unit={WAITER}", "flock", lock, "systemctl", "start", UNIT]
    status, _out, error = run(words)
    if status:
        raise UndoError(f"{' '.join(words)}: exit {status}: {error.strip()}")


def log_revert(reason: str) -> None:
    """Note a revert in the journal."""
    run(["logger", "-t", LOG_NAME, "-p", "warning"], LOG_PREFIX + " ".join(reason.split()))


def log_revision(revision: str, signature: Signature) -> None:
    """Note in the journal who has installed a revision, and why. `incident` shows this line."""
    if revision and not signature.is_empty:
        run(["logger", "-t", LOG_NAME], f"confirmed the revision {revision}{signature.format_suffix()}")


def is_armed() -> bool:
    """Whether there is an unconfirmed change."""
    return os.path.exists(SCRIPT)


def disarm(*folders: str) -> None:
    """Remove the script, the old file and the units, after the new files in `folders` have been written to disk.

    systemd may keep UNIT in memory until its next reload. Without the script it does nothing.
    """
    for folder in filter(os.path.isdir, folders):
        sync_folder(folder)
    if is_armed():
        os.unlink(SCRIPT)
        sync_folder(FOLDER)
    run(["systemctl", "stop", WAITER])
    for path in list_pending_files():
        os.unlink(path)
    for folder in (FOLDER, os.path.dirname(FOLDER)):
        if os.path.isdir(folder) and not os.listdir(folder):
            os.rmdir(folder)


def list_pending_files() -> list[str]:
    """The existing files of an unconfirmed change."""
    inside = [f"{FOLDER}/{name}" for name in os.listdir(FOLDER)] if os.path.isdir(FOLDER) else []
    return [*inside, *filter(os.path.lexists, (f"{UNITS}/multi-user.target.wants/{UNIT}", f"{UNITS}/{UNIT}"))]


def take_back() -> None:
    """Revert the change of a guard that is gone, and wait for the engine. Raises UndoError."""
    status, _out, error = run(["systemctl", "start", UNIT])
    if status or is_armed():
        raise UndoError(f"{UNIT} did not revert the unconfirmed change: {error.strip()}")
    ends = time.monotonic() + TIMEOUT
    while time.monotonic() < ends:
        jobs = run(["systemctl", "list-jobs"])[1]
        if not any(name in jobs for name in ENGINES.values()):
            return
        time.sleep(0.2)
