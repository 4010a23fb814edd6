# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of keepalived_config: checks the text before the host is changed, and masks secrets in the output."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    director_needs,
    inventory,
    render,
    yaml_numbers_io,
)

PATH = CONFIG_FILE


def without_texts(args: dict[str, object]) -> dict[str, object]:
    """The module's arguments without the configuration, because Ansible prints all arguments with -vvv."""
    return {key: value for key, value in args.items() if key not in ("content", "config", "description")}


class ActionModule(ActionBase):
    """Fails if the text has errors. Otherwise it runs the module and adds findings, needs and the diff."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = dict(self._task.args)
        path = str(args.get("path") or PATH)
        text = ""
        if args.get("state", "present") == "present":
            rendered = self._render_text(args, task_vars or {})
            if rendered.text is None:
                result.update(failed=True, msg="\n".join([*rendered.errors, *rendered.notes]))
                return result
            text = rendered.text
            known, passed = self._check(rendered, path, str(args.get("engine", "agent")), task_vars or {})
            result.update(known)
            if not passed:
                return result
            result["findings"] = [*rendered.notes, *result["findings"]]
            result["warnings"] = [*rendered.notes, *result["warnings"]]
            args["_digest"] = digest(octets(text))
        args = without_texts(args)
        answer: dict[str, Any] = self._execute_module(module_args=args, task_vars=task_vars)
        if text and answer.get("changed") and not self._task.check_mode:
            args["_source"] = self._bring(text)
            answer = self._execute_module(module_args=args, task_vars=task_vars)
        answer.pop("invocation", None)
        before, after = (from_octets(bytes.fromhex(answer.pop(name, ""))) for name in ("_before", "_after"))
        differ = answer.pop("_differ", None)
        result["warnings"] = [*result.get("warnings", ()), *answer.pop("warnings", ())]
        result.update(answer)
        if result.get("changed"):
            result["diff"] = output.diff(path, before, text or after, differ=differ)
        return result

    def _bring(self, text: str) -> str:
        """Copy the text to a file in the host's temporary directory for this task, which Ansible removes. Returns its
        path.

        The text is not passed as an argument, because Ansible logs arguments.
        """
        return self._send(octets(text), "keepalived.conf")

    def _send(self, data: bytes, name: str) -> str:
        """Write a file in the host's temporary directory for this task, and return its path."""
        shell = self._connection._shell  # noqa: SLF001 - as Ansible's own copy does it
        if not shell.tmpdir:
            self._make_tmp_path()
        path: str = shell.join_path(shell.tmpdir, name)
        self._transfer_data(path, data)
        self._fixup_perms2((shell.tmpdir, path))  # type: ignore[no-untyped-call]
        return path

    @staticmethod
    def _render_text(args: dict[str, object], task_vars: dict[str, Any]) -> render.Rendering:
        """The text from `content`, `config` or `description`. Removes `config` and `description` from the arguments."""
        content = args.get("content")
        config, whole = args.pop("config", None), args.pop("description", None)
        if [content, config, whole].count(None) != 2:
            error = "state=present needs exactly one of content, config and description"
            return render.Rendering(None, [error], [])
        if whole is not None:
            host, known = str(task_vars["inventory_hostname"]), inventory.of_task(task_vars)
            name = "director_config" if "director_config" in task_vars else "lvs_cluster"
            rendered = render.of_host(inventory.plain(whole), host, known, name)
            # Before ansible-core 2.19, only the variable has the positions, not an argument that refers to it.
            sources = [(name, whole), (name, task_vars.get(name))]
        else:
            rendered = render.render_description(inventory.plain(content if config is None else config), "config")
            sources = [("config", config)]
        return rendered._replace(notes=[*rendered.notes, *yaml_numbers_io.find_changed_numbers(sources)])

    def _check(
        self, rendered: render.Rendering, path: str, engine: str, task_vars: dict[str, Any]
    ) -> tuple[dict[str, Any], bool]:
        config_id = str(task_vars.get("inventory_hostname", "")).split(".", 1)[0]
        checked = director_needs.check(rendered.text or "", path, config_id, engine, rendered.render_finding)
        if checked.document is None:
            return {"failed": True, "msg": "\n".join([*checked.errors, *checked.warnings])}, False
        known, host = inventory.of_task(task_vars), str(task_vars["inventory_hostname"])
        return {
            "findings": checked.warnings,
            "warnings": list(checked.warnings),
            "needs": director_needs.all_needs(checked.document, host, known),
        }, True
