# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the new and changed health checks of a revision in the background, with the agent's code.

An engine takes a server out only after its warmup and all retries, which can be minutes after the change was confirmed.
keepalived also does not tell why a check fails.
"""

from __future__ import annotations

import contextlib
import gzip
import json
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Mapping
from typing import TYPE_CHECKING, NamedTuple

from ..engine.install_io import interpreter
from ..service_key import ServiceKey
from ..text import from_octets
from .snapshot_io import own_addresses

if TYPE_CHECKING:
    from .revision import Revision

ATTEMPT_TIMEOUT = 20.0
TRIAL_TIMEOUT = 90.0
"""Seconds for one attempt of all checks, and for the whole trial."""
_PROGRAM = "import sys; sys.path.insert(0, sys.argv[1]); from lvs_agent.prove.trial_io import main; main()"


class TrialResult(NamedTuple):
    """failing: the result of the failed check, by service and server. warning: why not all checks were judged.

    dead: see View.dead.
    """

    failing: dict[ServiceKey, dict[str, str]]
    warning: str = ""
    dead: Mapping[ServiceKey, frozenset[str]] = {}


class Trial:
    """One run of lvs_agent/prove/trial_io.py. It leaves no file behind."""

    def __init__(self, code: str, before: Revision, wanted: Revision) -> None:
        """Start the trial. code: the directory of an installed agent, or its compressed archive."""
        self._result: TrialResult | None = None
        self._deadline = time.monotonic() + TRIAL_TIMEOUT
        self._files = contextlib.ExitStack()
        try:
            self._start(code, _format_request(before, wanted))
        except (OSError, EOFError) as error:
            self._files.close()
            self._result = _explain_error(str(error))

    def _start(self, code: str, request: bytes) -> None:
        files = [self._files.enter_context(tempfile.TemporaryFile()) for _number in range(4)]  # noqa: SIM115
        archive, stdin, self._stdout, self._stderr = files
        if not os.path.isdir(code):
            with gzip.open(code) as compressed:
                archive.write(compressed.read())
            archive.flush()
            code = f"/proc/self/fd/{archive.fileno()}"
        stdin.write(request)
        stdin.seek(0)
        self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [interpreter().path, "-ISB", "-X", "utf8", "-c", _PROGRAM, code],
            stdin=stdin,
            stdout=self._stdout,
            stderr=self._stderr,
            pass_fds=[archive.fileno()],
        )

    def poll(self) -> TrialResult | None:
        """Return the result, or None while the checks run."""
        if self._result is None and (self._process.poll() is not None or time.monotonic() > self._deadline):
            return self.finish(0.0)
        return self._result

    def finish(self, timeout: float) -> TrialResult:
        """Wait up to `timeout` seconds for the result, and end the process."""
        if self._result is None:
            with self._files:
                self._result = self._read_result(timeout)
        return self._result

    def _read_result(self, timeout: float) -> TrialResult:
        try:
            status = self._process.wait(timeout)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
            return _explain_error("they took too long")
        if status:
            self._stderr.seek(0)
            last_line = self._stderr.read().decode(errors="replace").strip().rpartition("\n")[2]
            return _explain_error(last_line or f"exit status {status}")
        self._stdout.seek(0)
        result = json.load(self._stdout)
        failing = {ServiceKey.parse(name): servers for name, servers in result["failing"].items()}
        dead = {ServiceKey.parse(name): frozenset(servers) for name, servers in result.get("dead", {}).items()}
        if result["undecided"]:
            reason = f"this director cannot run them, or they take over {ATTEMPT_TIMEOUT:g} s"
            return TrialResult(failing, f"{result['undecided']} of the new checks were not judged: {reason}", dead)
        return TrialResult(failing, dead=dead)


def _format_request(before: Revision, wanted: Revision) -> bytes:
    scripts = {path: file for path, file in wanted.files.items() if path != wanted.path}
    request = {
        "path": wanted.path,
        "old": _format_config(before),
        "new": _format_config(wanted),
        "has_new_scripts": any(file != before.files.get(path) for path, file in scripts.items()),
        "addresses": sorted(own_addresses()),
        "timeout": ATTEMPT_TIMEOUT,
    }
    return json.dumps(request).encode()


def _format_config(revision: Revision) -> str:
    """Return a text in which the agent's code finds the checks that the revision's engine runs."""
    text = from_octets(revision.data or b"")
    if revision.engine == "keepalived":  # it takes @lvs_agent for the name of another host
        return re.sub(r"^([ \t]*@\^?)lvs_agent(?=\s)", r"\1another_host", text, flags=re.MULTILINE)
    return text


def _explain_error(reason: str) -> TrialResult:
    return TrialResult({}, f"the new checks could not be tried ({reason}); run lvs.cluster.verify after their retries")
