# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs Ansible on the user's inventory, on a controller that has no network and writes no file of the machine."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.engine.layout import OLDEST_PYTHON, SYSTEM_PYTHON
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io
from ansible_collections.lvs.cluster.plugins.plugin_utils import project, steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import FOUND
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import SandboxError

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import Blueprint, Request
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.host_io import Host
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.network_io import Network

DIRECTORY = Path("/lvs-sandbox")
_PLAYS = Path(__file__).parents[3] / "playbooks" / "plays"
CHECKS = ("lvs.cluster.check", str(_PLAYS / "sandbox_blueprint.yml"))
_START = "import sys; sys.path[:] = filter(None, sys.path); from ansible.__main__ import main; main()"
"""`python -m ansible` would import from the working directory, where a user may have a random.py."""
_FIRST_PLAY = "PLAY [Set up the directors]"
_TIMEOUT = 3600
_SETTINGS = {
    "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default",
    "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
    "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "0",
    "ANSIBLE_LOG_PATH": os.devnull,
    "ANSIBLE_NOCOLOR": "1",
    "ANSIBLE_FORCE_COLOR": "0",
    "ANSIBLE_NOCOWS": "1",
    "ANSIBLE_STRATEGY": "ansible.builtin.linear",
    "ANSIBLE_ASK_PASS": "0",
    "ANSIBLE_BECOME_ASK_PASS": "0",
    "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "1",
}
_OVERRIDES = {
    "ansible_connection": "lvs.cluster.sandbox",
    "ansible_become": False,
    "ansible_pipelining": True,
    "ansible_shell_type": "sh",
    "ansible_shell_executable": "/bin/sh",
    "ansible_remote_tmp": str(DIRECTORY / "tmp"),
    "lvs_container": True,
    "director_service_manager": "container",
    "real_server_service_manager": "container",
}
"""They make the plays work. The isolation does not depend on them."""


def run_playbook(request: Request, directory: Path, playbooks: Sequence[str], arguments: Sequence[str]) -> str:
    """Return the output. directory: for temporary files. Raises SandboxError."""
    directory.mkdir(exist_ok=True)
    if not (directory / "vars_plugins").exists():  # Ansible does not find it for a file of plays/
        (directory / "vars_plugins").symlink_to(_PLAYS.parent / "vars_plugins")
    playbook = directory / "sandbox.yml"
    playbook.write_text(json.dumps([{"import_playbook": name} for name in playbooks]), encoding="utf-8")
    inventories = [f"--inventory={source}" for source in request["inventories"]]
    settings = {**_SETTINGS, "ANSIBLE_LOCAL_TEMP": str(directory / "local"), "TMPDIR": str(directory)}
    settings["ANSIBLE_DISPLAY_OK_HOSTS"] = str(request["is_verbose"])
    settings[project.OF_THE_SANDBOX] = request["playbook_dir"]
    done = subprocess.run(
        [sys.executable, "-c", _START, "playbook", str(playbook), *inventories, *request["arguments"], *arguments],
        cwd=request["project"],
        env={**os.environ, **settings},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        timeout=_TIMEOUT,
        check=False,
    )
    if done.returncode:
        raise SandboxError(_explain_failure(done.stdout))
    return done.stdout


def _explain_failure(output: str) -> str:
    """Return each failed task with its host and its message, or else the whole output."""
    lines = []
    for task in output.split("\nTASK [")[1:]:
        for failure in re.finditer(r"^(?:fatal|failed): \[(.*?)\].*? => ", task, re.MULTILINE):
            result: dict[str, object] = next(steps.find_objects(task[failure.end() :]), {})
            lines.append(f"{failure[1]}: {task.partition(']')[0]}:")
            lines += [str(result[key]) for key in ("msg", "stderr", "module_stderr") if result.get(key)]
    return "\n".join(lines) or output.strip()


def _choose_python() -> str:
    """Prefer the system's, as real hosts do."""
    is_usable = host_io.run(SYSTEM_PYTHON, "-Ic", f"import ctypes, sys; sys.exit(sys.version_info < {OLDEST_PYTHON})")
    return os.path.realpath(sys.executable) if is_usable is None else SYSTEM_PYTHON


class Controller:
    """show: prints a play's output. All methods raise SandboxError."""

    def __init__(self, host: Host, request: Request, show: Callable[[str], None]) -> None:
        self._host, self._request, self._show = host, request.copy(), show
        self._limit: list[str] = []
        self._facts: dict[str, dict[str, object]] = {}

    def check_inventory(self) -> Blueprint:
        """Run `check`, and return what the inventory describes."""
        path = str(DIRECTORY / "blueprint.json")
        self._play(CHECKS, {"lvs_sandbox_blueprint": path})
        blueprint: Blueprint = json.loads(self._host.read(path))
        return blueprint

    def add_hosts(self, network: Network, blueprint: Blueprint) -> None:
        """Tell Ansible where the hosts are. A server that only the configuration names joins the inventory."""
        directors = [host for cluster in blueprint["clusters"].values() for host in cluster["texts"]]
        groups = {}
        for group, names in (("directors", directors), ("servers", list(network.layout.servers))):
            hosts: dict[str, dict[str, object]] = {}
            for name in names:
                hosts[name] = {"lvs_sandbox_pid": network.hosts[name].pid}
                if name not in blueprint["addresses"]:
                    hosts[name]["lvs_address"] = network.layout.servers[name]
            groups[f"lvs_sandbox_{group}"] = {"hosts": hosts, "vars": {"real_server_only": list(blueprint["clusters"])}}
        self._limit = [f"--limit={','.join(groups)},localhost"]
        groups["all"] = {"hosts": {name: {FOUND: found} for name, found in blueprint["found"].items()}}
        self._facts = blueprint["facts"]
        path = DIRECTORY / "inventory" / "hosts.yml"

        def write() -> None:
            path.parent.mkdir()
            path.write_text(json.dumps(groups), encoding="utf-8")

        self._host.call(write)
        self._request["inventories"] = [*blueprint["inventories"], str(path)]

    def converge(self) -> list[str]:
        """Run the user's playbook `prepare`, and the roles twice. Return what the roles have left out.

        It is one run of Ansible, which then packs each module only once.
        """
        playbooks = [self._request["prepare"]] if self._request["prepare"] else []
        playbooks += [str(_PLAYS / "sandbox_roles.yml")] * 2
        output = self._play(
            playbooks, {"ansible_python_interpreter": _choose_python(), "lvs_sandbox_facts": self._facts}
        )
        second = output.rpartition(_FIRST_PLAY)[2].partition("PLAY RECAP")[0]
        if "\nchanged: " in second:
            tasks = second[second.find("TASK [") :].strip()
            raise SandboxError(f"the second run has changed a host; look for a value that varies:\n{tasks}")
        # Before 2.19, Ansible wraps its warnings.
        omissions = re.findall(r"left out in this container: (.*(?:\n(?!\[|\w+: ).+)*)", output)
        return [" ".join(text.split()) for text in omissions]

    def _play(self, playbooks: Sequence[str], variables: Mapping[str, object]) -> str:
        arguments = [*self._limit, "--extra-vars", json.dumps({**_OVERRIDES, **variables})]
        output = self._host.call(lambda: run_playbook(self._request, DIRECTORY, playbooks, arguments))
        if self._request["is_verbose"]:
            self._show(output)
        return output
