# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of the module sandbox: it runs on the controller only."""

from __future__ import annotations

import json
import os
import textwrap
import time
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible_collections.lvs.cluster.plugins.plugin_utils import facts, project
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedAction
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import blueprint, launch_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.report_io import Event

_SPEC = {
    "inventory": {"type": "list", "elements": "str"},
    "playbook_dir": {"type": "str"},
    "arguments": {"type": "list", "elements": "str", "default": []},
    "prepare": {"type": "str"},
    "hosts": {"type": "dict", "default": {}},
    "faults": {"type": "list", "elements": "str", "choices": list(blueprint.FAULTS), "default": list(blueprint.FAULTS)},
    "strict": {"type": "bool", "default": False},
    "blueprint": {"type": "path"},
    "facts": {"type": "dict"},
}
_PASSED_ON = {"extra_vars": "--extra-vars", "vault_ids": "--vault-id", "vault_password_files": "--vault-password-file"}
_OWN_VARIABLES = [f"lvs_sandbox_{option}" for option in _SPEC if option not in ("blueprint", "facts")]
_OF_THE_CLUSTER = ("lvs_", "director_", "real_server_")
_SEEN = "lvs_sandbox_seen"
"""Inside the sandbox: those of its own variables that the play outside has."""


class ActionModule(DelegatedAction):
    """Runs the test, and shows its steps as they happen."""

    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = {**super().run(tmp, task_vars), "changed": False}
        args = inventory.plain(self.validate_argument_spec(_SPEC)[1])  # type: ignore[no-untyped-call]
        variables = task_vars or {}
        if args["facts"] is not None:
            return {**result, "ansible_facts": {f"ansible_{name}": value for name, value in args["facts"].items()}}
        try:
            if args["blueprint"]:
                self._write_blueprint(args["blueprint"], variables)
                return result
            _refuse_play_variables(variables)
            request = self._make_request(args, variables)
            _prepare_environment()
            return {**result, **self._run_test(request, is_strict=args["strict"])}
        except blueprint.SandboxError as error:
            self._display.display(f"\nFAILED: {error}\n", color="red")  # a result would show it as one line of JSON
            return {**result, "failed": True, "msg": " ".join(str(error).splitlines()[:2])}

    def _write_blueprint(self, path: str, variables: dict[str, Any]) -> None:
        known = inventory.of_task(variables)
        use = facts.find_use(self.scope, known)
        made_up = facts.assume_addresses(self.scope, known, use)
        assumed = facts.assume_facts(self.scope, known, inventory.plain(variables[facts.STATED]))
        for host in (*known.every_director(), *known.groups.get(known.real_servers_group, ())):
            for name in _OWN_VARIABLES:
                if name in known.variables(host) and name not in variables[_SEEN]:
                    raise blueprint.SandboxError(
                        f"{name} is set for {host} in the inventory, where it has no effect: move it to the vars of"
                        " the import of lvs.cluster.sandbox, or pass it with -e"
                    )
        sources, warnings = variables["ansible_inventory_sources"], variables["lvs_check_result"]["warned"]
        described = blueprint.describe_inventory(known, sources, warnings, assumed, use.network_hosts)
        described["made_up"] = {host: list(addresses) for host, addresses in made_up.items()}
        Path(path).write_text(json.dumps(inventory.plain(described)), encoding="utf-8")

    def _make_request(self, args: dict[str, Any], variables: dict[str, Any]) -> blueprint.Request:
        root = Path(os.environ.get("MOLECULE_PROJECT_DIRECTORY") or Path.cwd())
        for name in filter(None, [*(args["inventory"] or ()), args["prepare"], args["playbook_dir"]]):
            if not (root / name).exists():
                raise blueprint.SandboxError(f"{root / name} does not exist: give a path from {root}")
        sources = [str(source) for source in variables["ansible_inventory_sources"] if not _is_of_molecule(source)]
        arguments = [
            f"{option}={value}" for key, option in _PASSED_ON.items() for value in context.CLIARGS.get(key) or ()
        ]
        hosts = blueprint.read_stated_hosts(args["hosts"])
        told = {
            _SEEN: [name for name in _OWN_VARIABLES if name in variables],
            facts.STATED: {host: stated["interfaces"] for host, stated in hosts.items()},
        }
        arguments += ["--extra-vars", json.dumps(told)]
        return {
            "project": str(root),
            "playbook_dir": str(root / args["playbook_dir"]) if args["playbook_dir"] else _find_playbook_dir(),
            "inventories": args["inventory"] or [source for source in sources if Path(source).exists()],
            "arguments": [*args["arguments"], *arguments],
            "prepare": str(root / args["prepare"]) if args["prepare"] else "",
            "hosts": hosts,
            "faults": args["faults"],
            "is_verbose": self._display.verbosity > 0,
        }

    def _run_test(self, request: blueprint.Request, *, is_strict: bool) -> dict[str, object]:
        began = time.monotonic()
        lines = []
        assumed: list[str] = []
        unproved: list[str] = []
        warned: list[str] = []
        kept = {Event.ASSUMED: assumed, Event.UNPROVED: unproved, Event.UNABLE: unproved, Event.WARNING: warned}
        for event, text in launch_io.run_sandbox(request):
            if event is Event.UNABLE and is_strict:
                raise blueprint.SandboxError(f"lvs_sandbox_strict is set, and this machine cannot prove {text}")
            if event in kept and text not in kept[event]:
                kept[event].append(text)
            if event is Event.STEP:
                lines.append(f"{time.monotonic() - began:4.0f} s  {text}")
            elif event in (Event.DETAIL, Event.WARNING):
                lines.append(textwrap.indent(text, " " * 10))
            else:
                continue
            self._display.display(lines[-1])
        doubts = [*(f"NOT PROVED: {text}" for text in unproved), *(f"WARNING: {text}" for text in warned)]
        headline = f"PASSED in {time.monotonic() - began:.0f} s, {'but' if doubts else 'on these assumptions'}"
        ending = "\n".join([headline, *doubts, *(f"ASSUMED: {text}" for text in assumed)])
        self._display.display(f"\n{ending}\n\n", color="yellow" if doubts else "green")
        return {"lines": lines, "unproved": unproved, "assumed": assumed, "warned": warned}


def _find_playbook_dir() -> str:
    """Molecule's playbook is in the scenario, while the one that deploys is usually at the top of the project."""
    importer = project.find_directory()
    if importer and project.select_with_variables([importer]):
        return str(importer)
    return os.environ.get("MOLECULE_PROJECT_DIRECTORY") or str(importer or "")


def _refuse_play_variables(variables: dict[str, Any]) -> None:
    """The test would pass without them. Nothing is templated, because a lookup would run outside the sandbox."""
    passed_on = variables["hostvars"].raw_get(variables["inventory_hostname"])
    for name, value in variables.items():
        if name.startswith(_OF_THE_CLUSTER) and name not in _OWN_VARIABLES and (name, value) not in passed_on.items():
            raise blueprint.SandboxError(
                f"{name} is set in the play, where the plays in the sandbox cannot see it. Move it to the inventory,"
                f" or write lvs_sandbox_arguments: [-e, {name}=VALUE]. Its own variables: {', '.join(_OWN_VARIABLES)}"
            )


def _is_of_molecule(path: str) -> bool:
    directory = os.environ.get("MOLECULE_EPHEMERAL_DIRECTORY")
    return bool(directory and Path(path).is_relative_to(directory))


def _prepare_environment() -> None:
    """The plays in the sandbox use this collection, and the project's ansible.cfg instead of Molecule's."""
    if _is_of_molecule(os.environ.get("ANSIBLE_CONFIG", "")):
        del os.environ["ANSIBLE_CONFIG"]
    others = constants.config.get_config_value("COLLECTIONS_PATHS")
    os.environ["ANSIBLE_COLLECTIONS_PATH"] = os.pathsep.join([launch_io.COLLECTIONS, *others])
