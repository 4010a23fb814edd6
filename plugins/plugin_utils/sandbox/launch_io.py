# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the sandbox from Ansible, and reads its events."""

from __future__ import annotations

import json
import os
import select
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO, TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import plays_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import SandboxError
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.report_io import Event

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import Request

COLLECTIONS = str(Path(__file__).parents[6])
_START = f"import sys; sys.path[0] = {COLLECTIONS!r}; from {__package__}.main_io import main; main()"
_NAMESPACES = ("--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")


def run_sandbox(request: Request) -> Iterator[tuple[Event, str]]:
    """List the events of a test. Without namespaces it is only the check. Raises SandboxError."""
    reason = "it needs Linux, with unshare and setpriv of util-linux"
    if shutil.which("unshare") and shutil.which("setpriv"):
        has_begun = False
        with tempfile.TemporaryFile() as errors:
            for event, text in _read_events(request, errors):
                has_begun = True
                if event is Event.FAILED:
                    raise SandboxError(text)
                if event is Event.PASSED:
                    return
                yield event, text
            errors.seek(0)
            reason = errors.read().decode(errors="replace").strip()
        if has_begun or not reason or "Traceback" in reason:
            raise SandboxError(f"the sandbox has ended without a result: {reason or 'it was killed'}")
    yield Event.STEP, "check the inventory"
    with tempfile.TemporaryDirectory() as directory:
        plays_io.run_playbook(request, Path(directory), plays_io.CHECKS, [f"-elvs_sandbox_blueprint={os.devnull}"])
    remedy = "Run it as root (in a container: privileged), or allow user namespaces"
    yield Event.UNABLE, f"anything but the check, as this machine allows no sandbox ({reason}). {remedy}"


def _read_events(request: Request, errors: IO[bytes]) -> Iterator[tuple[Event, str]]:
    """The sandbox dies with this process, and with the play, which Ansible's workers can outlive."""
    as_root = ["--map-root-user"] if os.geteuid() else []
    command = ["setpriv", "--pdeathsig=KILL", "unshare", *as_root, *_NAMESPACES, sys.executable, "-c", _START]
    play = os.getppid()
    with tempfile.TemporaryFile() as given:
        given.write(json.dumps(request).encode())
        given.seek(0)
        process = subprocess.Popen(
            command, bufsize=0, stdin=given, stdout=subprocess.PIPE, stderr=errors, start_new_session=True
        )
    with process:
        try:
            while process.stdout and os.getppid() == play:
                if select.select([process.stdout], [], [], 1)[0]:
                    line = process.stdout.readline()
                    if not line:
                        return
                    kind, text = json.loads(line)
                    yield Event(kind), text
        finally:
            process.kill()
