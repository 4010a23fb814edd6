# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the preflight inspect a director too, which saves every play one ssh command and one start of Python.

The preflight predicts the options of director_drift_info. That task takes the result only if it is recent, and if the
prediction was right. Otherwise it asks the director itself.
"""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import file_io
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import split_contents
from ansible_collections.lvs.cluster.plugins.module_utils.steps import look_io, preflight_io, probe_io
from ansible_collections.lvs.cluster.plugins.plugin_utils import steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory

if TYPE_CHECKING:
    from ansible.plugins.action import ActionBase
    from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import Values

MAX_AGE = 5.0
"""Seconds for which a result is used. A dead or slow host prolongs the preflight, and the VIPs may move meanwhile."""
CHECKED = ("digest", "needs", "version", "revision")
"""The options that come from cluster_check."""
VARIABLES = {
    "state": "director_state",
    "engine": "director_engine",
    "modules": "director_kernel_modules",
    "sysctls": "director_sysctls",
    "conn_tab_bits": "director_conn_tab_bits",
    "firewall": "director_firewall",
    "service_manager": "director_service_manager",
    "scripts": "director_scripts",
}
"""The other options, with the variables from which the role takes them."""


def examine_and_inspect(
    action: ActionBase, args: Values, checked: Values, variables: Values, *, reads_table: bool
) -> Values:
    """Return the result of cluster_health_info for a director, with `inspection` if it could be inspected."""
    options = _predict_options(action, checked, variables)
    if options is None:
        return steps.run_reading(action, probe_io, args, variables)
    options["reads_table"] = reads_table
    result = steps.run_reading(action, preflight_io, args, variables, {"inspection": options})
    if "inspection" in result:
        text = json.dumps(result["inspection"])  # Ansible would walk through a mapping at each use of the report
        result["inspection"] = {"result": text, "digest": _digest_options(options), "time": time.time()}
    return result


def reuse_result(earlier: Mapping[str, Any] | None, args: Values, *, reads_table: bool) -> Values | None:
    """Return the result in `inspection` of the preflight, if it answers director_drift_info with these options."""
    if not earlier or not 0 <= time.time() - earlier["time"] <= MAX_AGE:
        return None
    options = steps.validate_options(look_io, args)
    if options is None or _digest_options({**options, "reads_table": reads_table}) != earlier["digest"]:
        return None
    return dict(json.loads(earlier["result"]))


def _predict_options(action: ActionBase, checked: Mapping[str, Any], variables: Values) -> Values | None:
    """Return None if a variable is invalid, which director_drift_info reports."""
    own = inventory.of_task(variables).variables(variables["inventory_hostname"])
    args = {name: checked[name] for name in CHECKED if name in checked}
    try:
        args.update({option: inventory.plain(own[name]) for option, name in VARIABLES.items() if name in own})
        args["scripts"], args["_contents"] = split_contents(with_content(action, args.get("scripts"), variables))
    except (AnsibleError, OSError):
        return None
    return steps.validate_options(look_io, args)


def _digest_options(options: Values) -> str:
    """Plays print it with -v. A script may have a password, and so needs the slow hash."""
    data = json.dumps(sorted(options.items())).encode()
    return file_io.digest(data) if options["scripts"] else file_io.checksum(data)
