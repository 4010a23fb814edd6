# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_commit: checks the configuration, previews the change, starts it and confirms it.

plugin_utils/change/turn.py has the decisions, and module_utils/change/messages.py what is sent.
"""

from __future__ import annotations

import os
import secrets
import time
from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance, guard_states, messages, state_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.messages import (
    ApplyRequest,
    ApplyResult,
    Payload,
    Preview,
    PreviewRequest,
    Target,
    WatchPlan,
)
from ansible_collections.lvs.cluster.plugins.module_utils.change.watch import CANCELLED
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import split_contents
from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.module_utils.steps import commit_io
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private, old_python, signing, steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    configuration,
    edits,
    ending,
    impact,
    losses,
    naming,
    waiting,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import FORCE
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.turn import (
    Turn,
    TurnError,
    check_confirmation,
    explain_cancellation,
    make_rejection,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import is_short
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction

Values = dict[str, Any]
CONFIRMATION_TIME = 8
"""The seconds of confirm_within that the witnesses must leave for the confirmation."""


class ActionModule(ScopedAction):
    """Reads the state of the director, applies the change and confirms it. In check mode, or without a change, it only
    reads."""

    _variables: Values | None = None

    def run(self, tmp: Any = None, task_vars: Values | None = None) -> Values:
        """See the documentation of the module."""
        self._result: Values = {**super().run(tmp, task_vars), "warnings": []}
        self._play = os.getppid()
        self._variables = variables = task_vars or {}
        args = configuration.remove_texts(self._task.args)
        self._options = {name: value for name, value in args.items() if not name.startswith(("_", "private_"))}
        change = self._options["change"] = dict(args.get("change") or {})
        self._is_checked = bool(change.get("revision"))  # the play has checked this description, and warned
        change["signature"] = list(signing.sign_play(variables))
        try:
            answer = self._run_state(args.get("state", "present"), variables)
        except TurnError as error:
            answer = {**error.result, "revision": ""}
        except AnsibleConnectionFailure as error:
            if "token" not in change:
                raise
            # An unreachable host would end the playbook here, and the other directors would not be reverted.
            answer = {
                "failed": args.get("state") != "settled",
                "lost": True,
                "msg": f"the connection was lost: {error}",
            }
            answer["rejection"] = answer["msg"] if change.get("release") else ""
        if change.get("returns_rejection") and answer.get("failed") and not answer.get("lost"):
            return {"changed": False, "warnings": self._result["warnings"], **ending.defer_rejection(answer["msg"])}
        if "token" in change:
            answer["token"] = change["token"]
        return {**self._result, **answer}

    def _run_state(self, state: str, variables: Values) -> Values:
        """Return the result of the task. Raises TurnError, like all methods below."""
        earlier = inventory.plain(self._options["change"].pop("preview", None))
        self._accepted = inventory.plain(self._templar.template(variables.get(acceptance.VARIABLE) or []))
        if error_message := acceptance.find_error(self._accepted):
            if state == "present":
                raise TurnError(error_message)
            self._accepted = []  # a wrong value must not prevent a revert
        self._witnesses = inventory.plain(self._options["change"].pop("witnesses", None) or {})
        if state == "confirmed":
            change = self._options["change"]
            return self._conclude(inventory.plain(change.pop("applied")), inventory.plain(change.pop("witnessed")))
        if state == "present":
            return self._install(variables, Preview.load(earlier) if earlier else None)
        if state == "previous":
            return self._commit(Target(), None)
        answer = self._run_step(None)
        if state == "finished" and not self._options["change"].get("seconds"):
            for line in waiting.announce_wait(str(variables.get("inventory_hostname")), answer["removed"]):
                self._display.display(line)
        return answer

    def _install(self, variables: Values, earlier: Preview | None) -> Values:
        """Check the configuration, and commit it. earlier: a preview from before the turns."""
        self.scope.agree_with_directors()
        try:
            config = configuration.read_configuration(self._task.args, variables)
            config.require_facts()
        except configuration.ConfigurationError as error:
            raise TurnError(str(error)) from error
        options, change = self._options, self._options["change"]
        if not self._is_checked:
            self._warn(config.warnings)
        target = Target(digest(octets(config.text)))
        if options.get("host") is not None:
            try:
                scripts = with_content(self, options["host"].get("scripts"), variables)
                if options.get("engine", "agent") == "agent":
                    target = replace(target, version=change.get("version") or archive.find_version())
            except (AnsibleError, OSError, archive.ArchiveError) as error:
                raise TurnError(str(error)) from error
            options["host"] = {**options["host"], "scripts": scripts}
            target = replace(target, needs=config.find_needs(variables))
            change["revision"] = change.get("revision") or naming.name_alone(self, variables, config.text)
        if earlier and (earlier.digest != target.digest or self._task.check_mode):
            earlier = None
        return {"findings": [*config.notes, *config.warnings], **self._commit(target, config.text, earlier)}

    def _commit(self, target: Target, text: str | None, earlier: Preview | None = None) -> Values:
        """Show and make the change. text: the new file, or None for a revision that the director has stored."""
        variables = self._variables or {}
        shows_diff = bool(self._task.diff or self._task.check_mode)
        preview = earlier or self._preview(PreviewRequest(target, shows_diff))
        self._result.update(orders=list(preview.orders), engine=preview.engine or None)
        answer: Values = {"changed": preview.changed, "revision": preview.revision}
        if not preview.changed:
            return answer
        turn = Turn.read(preview, configuration.get_path(self._options), configuration.get_config_id(variables), text)
        if "token" not in self._options["change"] and self._options.get("host") is not None:
            turn.check_alone(_list_peers(variables))
        if text is not None and not self._is_checked:
            self._check_losses(turn)
        answer["diff"] = turn.list_diffs()
        if "token" in self._options["change"] and preview.file_differs and turn.wanted:
            answer["edits"] = edits.list_edits(turn.old, turn.wanted)
            answer["drain_time"] = turn.find_drain_time()
        if turn.needs_table(shows_diff=shows_diff):
            answer["diff"] += self._compare_table(turn, target)
        known_warnings = list(self._result["warnings"])
        self._warn(preview.warnings)
        plan = self._plan_watch(turn, target)
        if not self._task.check_mode:
            fingerprint = earlier.fingerprint if earlier else ""
            request = ApplyRequest(replace(target, digest=preview.digest), secrets.token_hex(8), plan, fingerprint)
            applied = self._apply(request, turn)
            if applied.is_outdated:
                self._result["warnings"] = known_warnings
                return self._commit(target, text)
            answer.update(revision=applied.revision, standing=applied.standing and applied.standing.dump())
            if plan and "token" in self._options["change"]:
                answer["untouched"] = plan.expected.untouched.dump()
            if plan and plan.is_witnessed:
                answer["pending"] = self._describe_pending(request.token, plan, turn)
        self._warn([turn.describe_hand_edit(str(variables.get("inventory_hostname")))])
        return answer

    def _describe_pending(self, token: str, plan: WatchPlan, turn: Turn) -> Values:
        """Return what the witnesses and `_conclude` need. A slow witness must not make the guard give up."""
        limit = max(int(self._options.get("confirm_within", 28)) - CONFIRMATION_TIME, plan.seconds)
        timeout = max(1, limit // len(self._witnesses))
        settling = turn.estimate_settling_time(plan)
        return {
            "token": token,
            "seconds": plan.seconds,
            "may_move_vips": bool(settling),
            "witnesses": self._witnesses,
            "timeout": timeout,
            "settled": time.time() + settling,
            "until": time.time() + min(plan.seconds, timeout / 2),
        }

    def _conclude(self, applied: Values, witnessed: list[Values]) -> Values:
        """Confirm a change if its guard and its witnesses have found it good, and otherwise have it reverted."""
        kept = ("revision", "standing", "untouched", "edits", "drain_time")
        answer: Values = {name: applied[name] for name in kept if name in applied}
        answer.update(changed=False, was_changed=applied.get("changed"))
        pending = applied.get("pending")
        if not pending:
            return answer
        failures = {}
        for result in witnessed:
            failures.update(result.get("failures", {}))
            if "failures" not in result:
                self._warn([f"{result['item']} could not watch the services, so they are compared after the change"])
        if failures:
            output = ansible_private.run_command(self, state_io.format_cancellation(pending["token"]), self._variables)
            states = [state for state in steps.find_objects(output.stdout) if state.get("state") == guard_states.BACK]
            raise explain_cancellation(states[-1]["reasons"] if states else [CANCELLED], failures, self._accepted)
        # The confirmation is a second command, because it must show that the play has outlived the watch.
        wait = state_io.format_wait(guard_states.GOOD, pending["seconds"] + commit_io.GUARD_TIMEOUT)
        ansible_private.run_command(self, wait, self._variables)
        self._warn(self._confirm(pending["token"]).get("warnings", ()))
        if pending["may_move_vips"]:
            self._options["state"] = "settled"
            answer["standing"] = self._run_step(None)["standing"]
        return answer

    def _is_protected(self) -> bool:
        default = is_short(self._task.args.get("description"))
        value = self._templar.template((self._variables or {}).get(losses.PROTECT, default) or False)
        try:
            return bool(boolean(value))  # type: ignore[no-untyped-call]
        except TypeError as error:
            raise TurnError(f"{losses.PROTECT}: {quote_value(value)} is neither true nor false") from error

    def _check_losses(self, turn: Turn) -> None:
        is_protected = self._is_protected()
        text = losses.describe_unaccepted(turn.list_losses(), self._accepted, is_protected=is_protected)
        if text and is_protected:
            raise TurnError(f"Nothing was changed: {text}")
        self._warn([text])

    def _preview(self, request: PreviewRequest) -> Preview:
        return Preview.load(self._run_step(request)[messages.RESPONSE])

    def _compare_table(self, turn: Turn, target: Target) -> list[Any]:
        """Return the diff of the kernel's table, and warn of connections that the change cuts."""
        preview = turn.preview if turn.preview.table else self._preview(PreviewRequest(target, reads_table=True))
        diff, warnings = turn.compare_table(preview.table, preview.connections)
        for warning in warnings:
            # Shown now, because a warning in the task's result would appear after the change.
            self._display.warning(warning)
        return diff

    def _plan_watch(self, turn: Turn, target: Target) -> WatchPlan | None:
        """Plan the guard's work, and provide the code for its trial. Returns None if only the id is new."""
        change = self._options["change"]
        if not (turn.preview.orders or turn.preview.diffs or change.get("hold")):
            return None
        limit = int(self._options.get("watch", 20))
        plan, warning = turn.plan_watch(limit, self._accepted, is_revert=bool(change.get("discard")))
        self._warn([warning])
        expected = replace(plan.expected, is_protected=self._is_protected())
        self._witnesses = impact.narrow_witnesses(self._witnesses, expected.untouched)
        plan = replace(plan, expected=expected, is_witnessed=bool(self._witnesses))
        self._result["watched"] = float(plan.seconds)
        if self._task.check_mode or not turn.has_checks_to_try():
            return plan
        if target.version:
            return replace(plan, trial_code=layout.version_directory(target.version))
        return replace(plan, trial_code=ansible_private.send_file(self, archive.build().compress(), "checks.zip.gz"))

    def _apply(self, request: ApplyRequest, turn: Turn) -> ApplyResult:
        """Send what the director lacks, start the change, and confirm it unless the director is held."""
        change, host = self._options["change"], self._options.get("host")
        if turn.preview.wants_archive and not change.get("has_version"):
            path = ansible_private.send_file(self, archive.build().compress(), "lvs-agent.zip.gz")
            request = replace(request, archive=path)
        if turn.text is not None:
            request = replace(request, payload=Payload(turn.text, inventory.plain(host["scripts"]) if host else ()))
        applied = ApplyResult.load(self._run_step(request)[messages.RESPONSE])
        if applied.rejection is not None:
            raise make_rejection(applied.rejection)
        if request.watch and not request.watch.is_witnessed and not applied.is_outdated and not change.get("hold"):
            self._confirm(request.token)
        return applied

    def _confirm(self, token: str) -> Values:
        """Confirm the change to the guard, and return its final state. A module could take too long for this.

        Ansible's worker processes have their own sessions and can outlive a play that was killed. Such a worker must
        not confirm.
        """
        if os.getppid() != self._play:
            raise TurnError("the play was interrupted before it confirmed the change, so the director reverts it")
        output = ansible_private.run_command(self, state_io.format_confirmation(token), self._variables)
        return dict(check_confirmation(steps.find_objects(output.stdout), token, steps.quote_output(*output)))

    def _run_step(self, request: PreviewRequest | ApplyRequest | None) -> Values:
        """Run the module's step on the director, from the agent's directory if it can."""
        options = dict(self._options)
        if options.get("host"):
            is_in_payload = isinstance(request, ApplyRequest) and request.payload is not None
            scripts, options["_contents"] = split_contents(
                () if is_in_payload else options["host"].get("scripts") or ()
            )
            options["host"] = {**options["host"], "scripts": scripts}
        version = (request and request.target.version) or options["change"].get("version")
        answer = steps.run_installed(self, commit_io, version, options, {messages.REQUEST: request and request.dump()})
        if answer is None:
            if isinstance(request, ApplyRequest) and request.payload:
                # Without pipelining, options would lie in a temporary file during the watch.
                path = ansible_private.send_file(self, request.payload.dump().encode(), "sent")
                request = replace(request, payload=None, payload_path=path)
            if request:
                options[messages.REQUEST] = request.dump()
            answer = dict(self._execute_module(module_args=dict(options), task_vars=self._variables))
        answer.pop("invocation", None)
        self._warn(answer.pop("warnings", ()))
        for name in list(answer):
            if name.startswith(("_ansible", "ansible_facts", "deprecations")):
                self._result[name] = answer.pop(name)
        answer = old_python.explain_failure(answer)
        if answer.get("failed"):
            raise TurnError(str(answer.get("msg")), **answer)
        return answer

    def _warn(self, warnings: Iterable[Any]) -> None:
        for warning in warnings:
            if warning and warning not in self._result["warnings"]:
                self._result["warnings"].append(warning)


def _list_peers(variables: Values) -> list[str]:
    """The other directors of this one's cluster. None count with director_force."""
    if "hostvars" not in variables:
        return []
    own = str(variables["inventory_hostname"])
    known = inventory.of_task(variables)
    if boolean(known.variables(own).get(FORCE, False), strict=False):  # type: ignore[no-untyped-call]
        return []
    return [host for host in known.directors(own) if host != own] if known.is_director(own) else []
