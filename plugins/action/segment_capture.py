# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of segment_capture: finds the interface, and writes the file with times by the controller's clock."""

from __future__ import annotations

import base64
import pathlib
import time
import zlib
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.incident import capture
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, segment_interface
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import captures_io, clock_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Runs the module, then writes its capture."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        args, variables = dict(self._task.args), task_vars or {}
        host = str(variables.get("inventory_hostname", ""))
        try:
            if not args.get("interface"):
                args = segment_interface.complete_options(args, host, inventory.of_task(variables))
            clock = clock_io.measure(self, task_vars)
        except ValueError as error:
            result.update(failed=True, msg=str(error))
            return result
        result.update(old_python.explain_failure(self._execute_module(module_args=args, task_vars=task_vars)))
        result.pop("invocation", None)
        packed = result.pop("capture", None)
        if not isinstance(packed, str) or result.get("failed"):
            return result
        data = capture.shift_times(zlib.decompress(base64.b64decode(packed)), -clock.offset)
        place = pathlib.Path(str(args["dest"])) / captures_io.name(host, time.time())
        try:
            place.parent.mkdir(parents=True, exist_ok=True)
            place.write_bytes(data)
        except OSError as error:
            result.update(failed=True, msg=f"dest: {error}")
            return result
        result["file"] = str(place)
        return result
