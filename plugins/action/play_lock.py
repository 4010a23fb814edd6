# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of play_lock. plugin_utils/change/play_lock.py explains the lock."""

from __future__ import annotations

import hashlib
import os
import shutil
import socket
import time
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private, signing
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import lock_keeper_io, play_lock
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedAction

_SPEC = {"state": {"type": "str", "choices": ["locked", "waiting", "resumed", "released"], "required": True}}
POLL_INTERVAL = 1.0


class ActionModule(DelegatedAction):
    """Locks one director, or releases all that this run of Ansible has locked."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result = {**super().run(tmp, task_vars), "changed": False}
        self._variables = variables = task_vars or {}
        _validated, args = self.validate_argument_spec(_SPEC)  # type: ignore[no-untyped-call]
        markers = Path(constants.DEFAULT_LOCAL_TMP, "lvs-locks")  # type: ignore[attr-defined]
        if args["state"] == "released":
            shutil.rmtree(markers, ignore_errors=True)
            return result
        token = hashlib.sha256(f"{markers} {variables['lvs_change']['time']}".encode()).hexdigest()[:16]
        marker = markers / token
        if args["state"] != "locked":
            return {**result, **self._pause(marker, token, is_over=args["state"] == "resumed")}
        signing.sign_play(variables)  # a wrong reason must stop the play before its first change
        marker.mkdir(parents=True, exist_ok=True)
        for other in set(markers.iterdir()) - {marker}:  # of an earlier playbook of this run, which has failed
            shutil.rmtree(other, ignore_errors=True)
        if not (marker / "refused").exists() and (holder := self._lock(marker, token)):
            (marker / "refused").touch()  # the next director would only wait again
            return {**result, "failed": True, "msg": play_lock.describe_refusal(self.get_target(variables), holder)}
        return result

    def _pause(self, marker: Path, token: str, *, is_over: bool) -> dict[str, Any]:
        """Begin or end a wait in which a rollback may take the lock, if this play has locked the director."""
        if not self._find_receipt(marker).exists():
            return {}
        output = self._ask(play_lock.format_resumption(token) if is_over else play_lock.format_pause(token))
        if play_lock.LOST in output:
            return {"failed": True, "msg": play_lock.LOSS}
        return {"is_silent": is_over and play_lock.KEPT not in output}

    def _find_receipt(self, marker: Path) -> Path:
        """Return the controller's file that exists once this play has locked the task's director."""
        return marker / self.get_target(self._variables).encode().hex()[:255]

    def _lock(self, marker: Path, token: str) -> str:
        """Wait for as long as a dead controller's lock can last. Returns the play that still has the lock, or ''."""
        play_pid, user = os.getppid(), signature.find_user()
        this_play = (
            f"process {play_pid} of {user} on {socket.gethostname()}, since {time.strftime('%H:%M UTC', time.gmtime())}"
        )
        this_play = " ".join(this_play.split())
        is_rollback = self._variables["lvs_change"].get("kind") == "rollback"
        request = play_lock.format_request(token, this_play, is_urgent=is_rollback)
        renewal = play_lock.format_request(token, this_play)
        output = self._ask(request)
        deadline = time.monotonic() + play_lock.LEASE_TIME + POLL_INTERVAL
        if holder := play_lock.find_holder(output):
            self._display.display(f"{self.get_target(self._variables)}: waiting for another play: {holder}")
        while play_lock.find_holder(output) and time.monotonic() < deadline:
            time.sleep(POLL_INTERVAL)
            output = self._ask(request)
        if play_lock.TAKEN in output:
            self._find_receipt(marker).touch()
            release = play_lock.format_release(token)
            lock_keeper_io.start(
                play_pid, marker, lambda: self._ask_quietly(renewal), lambda: self._ask_quietly(release)
            )
        return play_lock.find_holder(output)

    def _ask(self, command: str) -> str:
        """A director that is dead, or refuses sudo, stops no play. The next task reports it."""
        try:
            return ansible_private.run_command(self, command, self._variables).stdout
        except AnsibleError:
            return ""

    def _ask_quietly(self, command: str) -> str:
        """The keeper has left Ansible's queue of messages."""
        self._display.verbosity = self._display.log_verbosity = 0
        return self._ask(command)
