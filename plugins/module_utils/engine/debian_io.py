# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Activates the version of the Debian package, after an installation and after an upgrade of Python.

dpkg replaces files while the agent runs, and the agent imports some of its modules late. So the package contains the
archive, and each version is unpacked into a directory of its own, which stays while an agent runs from it.
"""

from __future__ import annotations

import contextlib
import glob
import hashlib
import os
import shutil
import subprocess
import sys

from ..paths import CONTROL_SOCKET
from . import install_io, layout, systemd_io, unpack_io

ARCHIVE = "/usr/share/lvs-agent/lvs-agent.zip"
PROGRAM = "/usr/bin/lvs-agent"


def activate() -> None:
    """Unpack the archive, and restart the running agents without an interruption. An agent that refuses serves on."""
    with open(ARCHIVE, "rb") as file:
        archive = file.read()
    digest = hashlib.sha256(archive).hexdigest()[:16]
    directory = f"{layout.PACKAGED_TOP}/{digest}"
    previous = os.path.basename(os.path.realpath(f"{layout.PACKAGED_TOP}/current"))
    is_new_python = not install_io.is_compiled(directory)
    if not os.path.isdir(directory):
        unpack_io.write_version(archive, directory)
    elif is_new_python:
        unpack_io.compile_files(directory, directory)
    install_io.link_current(layout.PACKAGED_TOP, digest)
    for path, version in _find_running_versions().items():
        if version != digest or is_new_python:
            _restart(path)
    if previous == digest:
        return
    in_use = set(_find_running_versions().values())
    for name in layout.list_outdated(os.listdir(layout.PACKAGED_TOP), digest, previous):
        if name not in in_use:
            shutil.rmtree(f"{layout.PACKAGED_TOP}/{name}")


def _find_running_versions() -> dict[str, str]:
    """Return the version of each agent that runs from the package, by its control socket."""
    run_directory, name = os.path.split(CONTROL_SOCKET)
    versions = {}
    for path in glob.glob(f"{run_directory}/**/{name}", recursive=True):
        if os.path.islink(path):  # to the socket of the only agent
            continue
        status = systemd_io.extract_status(systemd_io.ask_agent("status", path))
        top, version = os.path.split(status.get("program", "") if status else "")
        if top == os.path.realpath(layout.PACKAGED_TOP):
            versions[path] = version
    return versions


def _restart(path: str) -> None:
    """Restart the agent with this control socket."""
    words = [PROGRAM, "restart", "--socket", path]
    with contextlib.suppress(OSError):
        if not subprocess.run(words, stdin=subprocess.DEVNULL, check=False).returncode:  # pylint: disable=ansible-bad-function
            return
    sys.stderr.write(f"lvs-agent: not restarted. Correct the error above, and run: {' '.join(words)}\n")
