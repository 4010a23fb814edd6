# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_commit: checks the configuration, shows the changes, starts the change and confirms
it."""

from __future__ import annotations

import json
import os
import typing as t

from ansible_collections.lvs.cluster.plugins.action.keepalived_config import PATH, without_texts
from ansible_collections.lvs.cluster.plugins.action.keepalived_config import ActionModule as KeepalivedConfig
from ansible_collections.lvs.cluster.plugins.module_utils.change import director_io
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import guard
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import render


class ActionModule(KeepalivedConfig):
    """Reads the state of the director, applies the change and confirms it. In check mode, or without a change, it only
    reads."""

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result: dict[str, t.Any] = super(KeepalivedConfig, self).run(tmp, task_vars)
        self._play = os.getppid()
        self._warned: list[str] = []
        args = {key: value for key, value in self._task.args.items() if not key.startswith("_")}
        variables = task_vars or {}
        state = args.get("state", "present")
        if state == "absent":
            result.update(self._execute_module(module_args=without_texts(args), task_vars=variables))
            return result
        if state == "previous":
            good = self._step("look", without_texts(args), variables)
            if good.get("failed"):
                result.update(good, warnings=self._warned)
                return result
            made = render.Described(from_octets(bytes.fromhex(good["_good"])), [], [])
            args = {**args, "state": "present", "engine": good["_good_engine"], "_digest": good["_good_digest"]}
        else:
            made = self._described(args, variables)
            if made.text is None:
                result.update(failed=True, msg="\n".join([*made.errors, *made.notes]))
                return result
        result.update(self._commit(made, args, variables))
        return result

    def _commit(self, made: render.Described, args: dict[str, t.Any], variables: dict[str, t.Any]) -> dict[str, t.Any]:
        text, path, engine = made.text or "", str(args.get("path") or PATH), str(args.get("engine", "agent"))
        known, passed = self._check(made, path, engine, variables)
        if not passed:
            return known
        known_there = "_digest" in args  # the text comes from the director and is masked here
        args.setdefault("_digest", digest(octets(text)))
        args = without_texts(args)
        found = self._step("look", args, variables)
        if found.get("failed") or not found.get("changed"):
            return self._answer(known, found, engine)
        config_id = str(variables.get("inventory_hostname", "")).split(".", 1)[0]
        before = from_octets(bytes.fromhex(found["_before"]))
        old = guard.document(before, path, config_id)
        wanted = guard.document(text, path, config_id)
        if wanted is None:
            return {"failed": True, "msg": f"{path} is empty: there is nothing to serve"}
        limit = int(args.get("watch", 20))
        seconds, odd = guard.watch_time(old, wanted, anew=bool(found["_anew"]), limit=limit)
        known["warnings"] = [*known["warnings"], *([odd] if odd else [])]
        known["diff"] = [
            *self._texts(path, (before, text), (old, wanted), found),
            {"prepared": "".join(f"systemctl {order}\n" for order in found["orders"])},
            *self._kernel(old, wanted, found),
        ]
        if self._task.check_mode:
            return self._answer(known, found, engine)
        expected = guard.expected(wanted, engine)
        listen = guard.expected(old, engine).interfaces if old else ()
        args["_expected"] = {**expected.as_json(), "listen": list(listen)}
        args["watch"] = int(seconds + 0.999)
        known["watched"] = float(args["watch"])
        if not known_there:
            args["_source"] = self._bring(text)
        answer = self._step("apply", args, variables)
        if not answer.get("failed"):
            answer = {**answer, **self._confirmed()}
        return self._answer(known, answer, engine)

    @staticmethod
    def _texts(path: str, texts: tuple[str, str], documents: tuple[t.Any, t.Any], found: t.Any) -> list[dict[str, str]]:
        """The differences of the file and of its meaning."""
        if not found["_differ"]:
            return []
        return [output.diff(path, *texts, differ=True), guard.model_diff(*documents)]

    def _confirmed(self) -> dict[str, t.Any]:
        """Confirm the change to the guard, and return the final state. This runs no module, because that could take too
        long.

        Ansible's worker processes have their own sessions and can outlive a play that was killed. Such a worker must
        not confirm.
        """
        if os.getppid() != self._play:
            return {"failed": True, "msg": "the play is gone: nothing is confirmed, the director takes it back"}
        command = self._low_level_execute_command(director_io.CONFIRMATION)
        try:
            said = json.loads(command["stdout"].strip())
        except ValueError:
            return {"failed": True, "msg": f"the guard does not answer: {command['stdout']}{command['stderr']}"}
        return director_io.outcome(said)

    def _kernel(self, old: t.Any, wanted: t.Any, found: dict[str, t.Any]) -> list[dict[str, str]]:
        """The changes in the kernel's IPVS table, as a diff."""
        if found["_table"] is None:
            return [{"prepared": "the kernel's IPVS table cannot be read in full: no lvs-agent and no ipvsadm there\n"}]
        lines = guard.kernel_diff(old, wanted, found["_table"], found["_connections"])
        for warning in guard.cut_connection_warnings(lines):
            # Shown now, because a warning in the task's result would appear after the change.
            self._display.warning(warning)
        shown = "".join(f"{line}\n" for line in lines)
        return [{"prepared": f"the kernel's IPVS table:\n{shown}"}] if lines else []

    def _step(self, step: str, args: dict[str, t.Any], variables: dict[str, t.Any]) -> dict[str, t.Any]:
        answer: dict[str, t.Any] = self._execute_module(module_args={**args, "_step": step}, task_vars=variables)
        answer.pop("invocation", None)
        self._warned += answer.pop("warnings", ())
        return answer

    def _answer(self, known: dict[str, t.Any], found: dict[str, t.Any], engine: str) -> dict[str, t.Any]:
        """The result of the task: the module's result without the values that only this plugin needs."""
        said = {key: value for key, value in found.items() if not key.startswith("_") or key.startswith("_ansible")}
        said["warnings"] = [*known.pop("warnings", ()), *self._warned]
        known.pop("needs", None)
        return {**known, **said, "engine": engine}
