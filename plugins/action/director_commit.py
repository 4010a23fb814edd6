# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_commit: checks the configuration, shows the changes, starts the change and confirms
it."""

from __future__ import annotations

import json
import os
import secrets
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible_collections.lvs.cluster.plugins.action.keepalived_config import PATH, without_texts
from ansible_collections.lvs.cluster.plugins.action.keepalived_config import ActionModule as KeepalivedConfig
from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance, state_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import ExpectedState
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import split_contents
from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
from ansible_collections.lvs.cluster.plugins.module_utils.steps import commit_io
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import guard, old_python, steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import naming
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, render

Values = dict[str, Any]


class ActionModule(KeepalivedConfig):
    """Reads the state of the director, applies the change and confirms it. In check mode, or without a change, it only
    reads."""

    def run(self, tmp: Any = None, task_vars: Values | None = None) -> Values:
        """See the documentation of the module."""
        result: Values = super(KeepalivedConfig, self).run(tmp, task_vars)
        self._play = os.getppid()
        self._variables = task_vars or {}
        self._warnings: list[str] = []
        args = {key: value for key, value in self._task.args.items() if not key.startswith("_")}
        change = args["change"] = dict(args.get("change") or {})
        earlier = inventory.plain(change.pop("preview", None))
        state = args.get("state", "present")
        self._accepted = inventory.plain(self._templar.template(self._variables.get(acceptance.VARIABLE) or []))
        if error_message := acceptance.find_error(self._accepted):
            if state == "present":
                return {**result, "failed": True, "msg": error_message}
            self._accepted = []  # a wrong value must not prevent a revert
        try:
            if state == "present":
                answer = self._install(args, earlier)
            elif state == "previous":
                answer = self._commit(without_texts(args), None)
            else:
                answer = self._step(None, without_texts(args))
        except AnsibleConnectionFailure as error:
            if "token" not in change:
                raise
            # An unreachable host would end the playbook here, and the other directors would not be reverted.
            answer = {"failed": state != "settled", "lost": True, "msg": f"the connection was lost: {error}"}
            answer["rejection"] = answer["msg"] if change.get("release") else ""
        result.update({key: one for key, one in answer.items() if key[0] != "_" or key.startswith("_ansible")})
        result["warnings"] = self._warnings
        if "token" in change:
            result["token"] = change["token"]
        return result

    def _install(self, args: Values, earlier: Values | None) -> Values:
        """Check the description, and complete the options. earlier: a preview from the inspection."""
        rendered, engine = self._render_text(args, self._variables), str(args.get("engine", "agent"))
        if rendered.text is None:
            return {"failed": True, "msg": "\n".join([*rendered.errors, *rendered.notes])}
        known, passed = self._check(rendered, str(args.get("path") or PATH), engine, self._variables)
        if not passed:
            return known
        if not args["change"].get("revision"):  # otherwise the play has checked this description and warned
            self._warnings += known["warnings"]
        args = {**without_texts(args), "_digest": digest(octets(rendered.text))}
        if args.get("host") is not None:
            try:
                scripts = with_content(self, args["host"].get("scripts"), self._variables)
                args["_version"] = (
                    (args["change"].get("version") or archive.build().digest) if engine == "agent" else ""
                )
            except (AnsibleError, OSError, archive.ArchiveError) as error:
                return {"failed": True, "msg": str(error)}
            args.update(host={**args["host"], "scripts": scripts}, _needs=known["needs"])
            args["change"]["revision"] = args["change"].get("revision") or self._name_revision(rendered.text)
        answer = self._commit_as_previewed(args, rendered.text, earlier) or self._commit(args, rendered.text)
        return {"findings": [*rendered.notes, *known["findings"]], **answer}

    def _name_revision(self, text: str) -> str:
        """The id that the playbook `site` would give the revision. '' if the inventory describes another one."""
        known, own = inventory.of_task(self._variables), str(self._variables["inventory_hostname"])
        try:
            hosts = known.clusters().get(known.cluster_name(own), ())
            texts = {one: render.of_host(known.description(one) or "", one, known, "lvs_cluster").text for one in hosts}
            digests = {host: digest(octets(one or "")) for host, one in texts.items()}
            return naming.name_revision(self, self._variables, digests) if texts.get(own) == text else ""
        except (AnsibleError, OSError):  # the variables of another director cannot be read in this play
            return ""

    def _commit_as_previewed(self, args: Values, text: str, preview: Values | None) -> Values | None:
        """Make the change by a preview from before the turns. None if it does not hold; then nothing was done."""
        if not preview or preview["_wanted_digest"] != args["_digest"] or self._task.check_mode:
            return None
        if self._task.diff and not preview["_has_table"]:
            return None
        warnings = list(self._warnings)
        self._warnings += [one for one in preview.pop("warnings") if one not in warnings]
        change = {**args["change"], "fingerprint": preview["_fingerprint"]}
        answer = self._commit({**args, "change": change}, text, preview)
        if answer.get("_is_outdated"):
            self._warnings = warnings
            return None
        return answer

    def _commit(self, args: Values, text: str | None, preview: Values | None = None) -> Values:
        """Show and make the change. text: the new file, or None for a revision that the director has stored."""
        shows_table = bool(self._task.diff or self._task.check_mode)
        preview = preview or self._step("look", {**args, "_table": shows_table})
        if preview.get("failed") or not preview.get("changed"):
            return {**preview, "engine": preview.get("_engine")}
        path = str(args.get("path") or PATH)
        config_id = str(self._variables.get("inventory_hostname", "")).split(".", 1)[0]
        before, stored = (from_octets(bytes.fromhex(preview[name])) for name in ("_before", "_wanted"))
        after = stored if text is None else text
        # Both are masked, so that the secrets do not count as a difference.
        old, wanted = (guard.document(one, path, config_id) for one in (before, output.masked(after, output.READS)))
        wanted = wanted or guard.document(after, path, config_id)  # a mask may stand where it is no valid value
        if wanted is None and text is not None:
            return {"failed": True, "msg": f"{path} is empty: there is nothing to serve"}
        preview["engine"] = preview["_engine"]
        preview["diff"] = [*self._texts(path, (before, after), (old, wanted), preview), *preview["_diffs"]]
        preview["diff"].append({"prepared": "".join(f"systemctl {order}\n" for order in preview["orders"])})
        if wanted and preview["orders"] and (shows_table or guard.may_cut_connections(wanted, preview["_connections"])):
            with_table = preview if shows_table else self._step("look", args)
            if with_table.get("failed"):
                return with_table
            preview["diff"] += self._kernel(old, wanted, with_table)
        if preview["orders"] or preview["_diffs"] or args["change"].get("hold"):
            args = {**args, **self._plan_watch(args, old, wanted, preview)}
            preview["watched"] = float(args["watch"])
            # With its secrets, so that a check counts as new if its password may have changed.
            unmasked = None if text is None or self._task.check_mode else guard.document(text, path, config_id)
            if unmasked and guard.has_checks_to_try(old, unmasked, others=bool(preview["_diffs"])):
                args["_expected"]["trial_code"] = self._provide_agent_code(args)
        answer = {} if self._task.check_mode else self._apply(args, text, preview)
        return {**preview, **answer, **({"revision": ""} if answer.get("failed") else {})}

    def _provide_agent_code(self, args: Values) -> str:
        """Return the path of this version's code on the director. Without the agent, send it for this task only."""
        if args.get("_version"):
            return layout.version_directory(args["_version"])
        return self._send(archive.build().compress(), "checks.zip.gz")

    def _plan_watch(self, args: Values, old: Any, wanted: Any, preview: Values) -> Values:
        """The options that say what to watch, and for how long."""
        engine, limit = preview["_engine"] or "", int(args.get("watch", 20))
        if wanted is None:
            return {"watch": 1, "_expected": {**ExpectedState(engine).as_json(), "listen": []}}
        others = bool(preview["_diffs"]) or old == wanted
        seconds, warning = guard.watch_time(old, wanted, restarts=bool(preview["_anew"]), limit=limit, others=others)
        self._warnings += [warning] if warning else []
        expected = guard.build_expected_state(wanted, engine)
        if not preview["_anew"] and not others and guard.changes_only_services(old, wanted):
            expected = replace(expected, routers=())
        previous = guard.build_expected_state(old, engine) if old else ExpectedState()
        removed = guard.list_removed_servers(previous, expected)
        was_confirmed = args.get("state") == "previous"
        expected = replace(expected, removed=removed, accepted=tuple(self._accepted), was_confirmed=was_confirmed)
        if not args["change"].get("discard"):  # a revert has nothing better to return to
            expected = guard.add_replacements(expected, previous, wanted)
        listen = previous.interfaces
        return {"watch": int(seconds + 0.999), "_expected": {**expected.as_json(), "listen": list(listen)}}

    def _apply(self, args: Values, text: str | None, preview: Values) -> Values:
        """Send what the director lacks, start the change, and confirm it unless the director is held."""
        args = {**args, "_token": secrets.token_hex(8), "_digest": preview["_wanted_digest"]}
        if preview["_wants_archive"] and not args["change"].get("has_version"):
            args["_archive"] = self._send(archive.build().compress(), "lvs-agent.zip.gz")
        sent = None
        if text is not None:
            sent = {"data": octets(text).hex(), "scripts": args["host"]["scripts"] if args.get("host") else []}
            args["host"] = {**args["host"], "scripts": []} if args.get("host") else None
        answer = self._step("apply", args, sent)
        if answer.get("failed") or answer.get("_is_outdated") or "_expected" not in args or args["change"].get("hold"):
            return answer
        confirmed = self._confirm(args["_token"])
        return confirmed if confirmed.get("failed") else answer

    @staticmethod
    def _texts(path: str, texts: tuple[str, str], documents: tuple[Any, Any], preview: Any) -> list[dict[str, str]]:
        """The differences of the file and of its meaning."""
        if not preview["_differ"]:
            return []
        meaning = [guard.model_diff(*documents)] if all(documents) else []  # all of a first file is new
        return [output.diff(path, *texts, differ=True), *meaning]

    def _confirm(self, token: str) -> dict[str, Any]:
        """Confirm the change to the guard, and return the final state. This runs no module, because that could take too
        long.

        Ansible's worker processes have their own sessions and can outlive a play that was killed. Such a worker must
        not confirm.
        """
        if os.getppid() != self._play:
            return {"failed": True, "msg": "the play is gone: nothing is confirmed, the director takes it back"}
        command = self._low_level_execute_command(state_io.format_confirmation(token))
        try:
            state = json.loads(command["stdout"].strip())
        except ValueError:
            return {"failed": True, "msg": f"the guard does not answer: {command['stdout']}{command['stderr']}"}
        if state.get("state") != "back" and (state.get("state"), state.get("token")) != ("confirmed", token):
            return {"failed": True, "msg": "the change was not confirmed: its guard hangs, or another play took over"}
        return state_io.format_result(state)

    def _kernel(self, old: Any, wanted: Any, preview: dict[str, Any]) -> list[dict[str, str]]:
        """The changes in the kernel's IPVS table, as a diff."""
        if preview["_table"] is None:
            return [{"prepared": "the kernel's IPVS table cannot be read in full: no lvs-agent and no ipvsadm there\n"}]
        lines = guard.kernel_diff(old, wanted, preview["_table"], preview["_connections"], preview.get("_weights", ()))
        for warning in guard.cut_connection_warnings(lines):
            # Shown now, because a warning in the task's result would appear after the change.
            self._display.warning(warning)
        shown = "".join(f"{line}\n" for line in lines)
        return [{"prepared": f"the kernel's IPVS table:\n{shown}"}] if lines else []

    def _step(self, step: str | None, args: Values, sent: Values | None = None) -> Values:
        """Run a step on the director. sent: the file and the scripts, which can hold keys."""
        options = {**args, "_step": step} if step else args
        if options.get("host"):
            scripts, contents = split_contents(options["host"].get("scripts") or ())
            options = {**options, "host": {**options["host"], "scripts": scripts}, "_contents": contents}
        version = options.get("_version") or options["change"].get("version")
        answer = steps.run_installed(self, commit_io, version, options, {"_sent": sent})
        if answer is None:
            if sent is not None:  # without pipelining, options would lie in a temporary file during the watch
                options = {**options, "_source": self._send(json.dumps(sent).encode(), "sent")}
            answer = self._execute_module(module_args=options, task_vars=self._variables)
        answer.pop("invocation", None)
        warnings: Any = answer.pop("warnings", ())
        self._warnings += [one for one in warnings if one not in self._warnings]
        return old_python.explain_failure(answer)
