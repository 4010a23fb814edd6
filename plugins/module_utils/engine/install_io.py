# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs and removes versions of the agent on a director."""

from __future__ import annotations

import contextlib
import glob
import os
import shutil
import subprocess
import sys
from collections.abc import Container
from typing import NamedTuple

from . import alias, layout


class PackageError(Exception):
    """The archive is damaged, or the agent cannot be installed on this host. The message says why."""


class Interpreter(NamedTuple):
    """A Python interpreter: its path, and its tag in the names of compiled files."""

    path: str
    tag: str


def interpreter(running: str = sys.executable) -> Interpreter:
    """The Python that runs the agent.

    It is the system's python3 if that is new enough, because its path stays the same when the distribution is upgraded.
    Otherwise it is the Python that runs this module (`running`).
    """
    system = layout.SYSTEM_PYTHON
    if os.path.realpath(system) == os.path.realpath(running):
        return Interpreter(system, str(sys.implementation.cache_tag))
    ask = f"import sys; print(sys.version_info >= {layout.OLDEST_PYTHON}, sys.implementation.cache_tag)"
    try:
        process = subprocess.run(  # pylint: disable=ansible-bad-function
            [system, "-ISc", ask], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=False
        )
        new_enough, tag = process.stdout.decode().split()
    except (OSError, ValueError):
        new_enough, tag = "", ""
    return Interpreter(system, tag) if new_enough == "True" else Interpreter(running, str(sys.implementation.cache_tag))


def read_installed_digest() -> str | None:
    """The digest of the version that the next start uses.

    None if no version is installed, or if it was compiled for another Python than the one that runs it now. In that
    case each start would compile it again, so it has to be reinstalled.
    """
    try:
        name = os.path.basename(os.readlink(layout.CURRENT))
    except OSError:
        return None
    return name if is_compiled(layout.version_directory(name)) else None


def is_compiled(directory: str) -> bool:
    """Whether a version is compiled for the Python that runs the agent."""
    return os.path.isfile(f"{directory}/__pycache__/__main__.{interpreter().tag}.pyc")


def content(path: str) -> str | None:
    """The text of a file, or None if it does not exist."""
    try:
        with open(path, encoding="utf-8") as file:
            return file.read()
    except OSError:
        return None


def small_files(python: str, config_file: str, *, systemd: bool) -> dict[str, str]:
    """The launcher and the unit, by path, and what this host needs for `keepalived`, sudo, D-Bus and needrestart."""
    files = {layout.LAUNCHER: layout.launcher(interpreter(python).path)}
    if not any(os.path.exists(path) for path in layout.DISTRIBUTIONS) and not _is_foreign(layout.COMMAND):
        files[layout.COMMAND] = layout.command()
    if os.path.exists(layout.RED_HAT_RELEASE) and _may_write(layout.SUDO_LAUNCHER):
        files[layout.SUDO_LAUNCHER] = files[layout.LAUNCHER]
    if os.path.isdir(os.path.dirname(layout.BUS_POLICY)):
        files[layout.BUS_POLICY] = layout.bus_policy()
    if systemd:
        files[layout.UNIT] = layout.unit(config_file)
        if _may_write(layout.NEEDRESTART):
            files[layout.NEEDRESTART] = layout.NEEDRESTART_TEXT
        overridden = any(alias.program_settings(text) for text in _read_drop_ins(alias.DROP_IN_FOLDER).values())
        if overridden or os.path.exists(layout.PROGRAM_DROP_IN):
            files[layout.PROGRAM_DROP_IN] = layout.program_drop_in(config_file)
    return files


def _read_drop_ins(folder: str) -> dict[str, str]:
    return {os.path.basename(path): content(path) or "" for path in glob.glob(f"{folder}/*.conf")}


def alias_warnings() -> list[str]:
    """What on this host keeps keepalived.service from being the agent in every respect."""
    warnings = alias.drop_in_warnings(_read_drop_ins(alias.DROP_IN_FOLDER), list(_read_drop_ins(f"{layout.UNIT}.d")))
    if os.path.realpath(alias.LOCAL_UNIT) == os.devnull:
        warnings.append(
            f"{alias.NAME} is masked, so a script that stops keepalived does not stop lvs-agent. To change that, run"
            " `systemctl unmask keepalived` while the agent is stopped."
        )
    policy = content(alias.POLICY) or ""
    if os.access(alias.POLICY, os.X_OK) and "keepalived" not in policy and "\nexit 101" not in policy:
        warnings.append(
            f"{alias.POLICY} belongs to this host and stays as it is. Make it exit with 101 for keepalived, or an"
            " upgrade of that package restarts lvs-agent and its removal stops it."
        )
    return warnings


def _may_write(path: str) -> bool:
    """Whether the directory exists and is writable, and has no foreign file of that name."""
    return os.access(os.path.dirname(path), os.W_OK) and not _is_foreign(path)


def _is_foreign(path: str) -> bool:
    """Whether a file exists there that this collection did not write. Such a file is not changed."""
    try:
        with open(path, "rb") as file:
            return b"collection lvs.cluster" not in file.read(4096)
    except OSError:
        return os.path.lexists(path)


def differing(files: dict[str, str]) -> list[dict[str, str]]:
    """A diff for each file that is missing or has another content."""
    return [
        {"before_header": path, "after_header": path, "before": content(path) or "", "after": text}
        for path, text in files.items()
        if content(path) != text
    ]


def switch(digest: str) -> None:
    """Make `digest` the version that the next start uses, in one atomic step."""
    link_current(layout.TOP, digest)


def link_current(top: str, digest: str) -> None:
    """Point the link `current` of a directory of versions to one of them, in one atomic step."""
    temporary = f"{top}/.current"
    if os.path.lexists(temporary):
        os.unlink(temporary)
    os.symlink(digest, temporary)
    os.replace(temporary, f"{top}/current")


def prune(current: str, needed: Container[str | None]) -> None:
    """Remove all versions but the current one and those that are needed."""
    for name in layout.list_outdated(os.listdir(layout.TOP), current, None):
        if name not in needed:
            shutil.rmtree(f"{layout.TOP}/{name}", ignore_errors=True)


def remove() -> None:
    """Remove all versions, the programs, the unit, and the agent's saved state."""
    for folder in (layout.TOP, layout.STATE):
        shutil.rmtree(folder, ignore_errors=True)
    for path in _existing_files():
        os.unlink(path)
    with contextlib.suppress(OSError):  # it stays if it has the administrator's drop-ins
        os.rmdir(os.path.dirname(layout.PROGRAM_DROP_IN))


def present() -> list[str]:
    """The paths that `remove` would remove."""
    return [*(path for path in (layout.TOP, layout.STATE) if os.path.lexists(path)), *_existing_files()]


def _existing_files() -> list[str]:
    """The existing small files that belong to this collection."""
    ours = (layout.LAUNCHER, layout.UNIT)
    places = (
        *ours,
        layout.COMMAND,
        layout.SUDO_LAUNCHER,
        layout.BUS_POLICY,
        layout.PROGRAM_DROP_IN,
        layout.NEEDRESTART,
    )
    return [path for path in places if os.path.lexists(path) and (path in ours or not _is_foreign(path))]
