# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_drift_info: writes the file from the description, and finds the expected version of the
agent."""

from __future__ import annotations

import secrets
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils.change.messages import Preview
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import split_contents
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.health.dns_servers import summarize_pools
from ansible_collections.lvs.cluster.plugins.module_utils.steps import look_ahead_io
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import configuration, guard, inspection
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.running import runs_confirmed
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Runs the module with the expected state of the director. Without a description, the module only returns the
    state."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args, variables = dict(self._task.args), task_vars or {}
        if args.get("description") is not None:
            try:
                config = configuration.read_configuration(args, variables)
                version = archive.find_version() if args.get("engine", "agent") == "agent" else ""
            except (configuration.ConfigurationError, archive.ArchiveError) as error:
                return {**result, "failed": True, "msg": str(error)}
            args.update(digest=digest(octets(config.text)), needs=config.find_needs(variables), version=version)
        args.pop("description", None)
        try:
            args["scripts"], args["_contents"] = split_contents(with_content(self, args.get("scripts"), variables))
        except (AnsibleError, OSError) as error:
            result.update(failed=True, msg=f"scripts: {error}")
            return result
        earlier, shows_diff = args.pop("earlier", None), bool(self._task.diff)
        reused = inspection.reuse_result(earlier, args, reads_table=shows_diff)
        result.update(reused or steps.run_reading(self, look_ahead_io, args, task_vars, {"reads_table": shows_diff}))
        result.pop("invocation", None)
        if "differs" not in result:
            return result
        pools = _find_wanted_pools(variables) if args.get("revision") and result["differs"] else set()
        if "preview" in result:
            result["expected"] = _derive_running(Preview.load(result["preview"]), args, variables)
        is_unmanaged = args.get("service_manager", "systemd") != "systemd"  # something else may run its engine
        is_new = result.pop("is_new", False)
        may_run_file = result["director"]["engine"] or (is_unmanaged and not is_new)
        replaces_file = may_run_file and "file" in result["differs"] and not result["leaves"]
        if result["standing"] is None or pools or (replaces_file and not result.get("expected")):
            info: dict[str, Any] = self._execute_module(
                module_name="lvs.cluster.director_info",
                module_args={"path": configuration.get_path(args)},
                task_vars=task_vars,
            )
            if "standing" not in info:
                return info
            if pools and runs_confirmed(info):
                result["keeps_pools"] = pools <= summarize_pools(info["expected"])
            result["expected"] = info["expected"]
            if result["standing"] is None or not is_unmanaged:
                result["standing"] = info["standing"]
        if "file" in result["differs"]:  # the addresses that count are those of the file that the host has
            result["director"] = {**result["director"], "holds": result["standing"]["holds"]}
        result["token"] = secrets.token_hex(8)
        return result


def _find_wanted_pools(variables: dict[str, Any]) -> set[tuple[object, ...]]:
    """Return the DNS pools that the playbook's check has found for this director."""
    host = variables["inventory_hostname"]
    for cluster in variables.get("lvs_checked", {}).get("expected", {}).values():
        if host in cluster["directors"]:
            return summarize_pools(cluster["directors"][host])
    return set()


def _derive_running(preview: Preview, args: dict[str, Any], variables: dict[str, Any]) -> object:
    """Return what director_info would return as `expected`, without running it."""
    text = preview.loaded or preview.before
    document = guard.read_document(text, configuration.get_path(args), configuration.get_config_id(variables))
    return expectations.derive(document) if document else None
