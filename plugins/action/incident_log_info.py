# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of incident_log_info: the time window, and the offset of the host's clock."""

from __future__ import annotations

import time
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import clock_io, times


class ActionModule(ActionBase):
    """Looks at the clock a few times, then runs the module."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        args = dict(self._task.args)
        try:
            since, until = times.window(str(args.get("since", "-1h")), str(args.get("until", "now")), time.time())
            clock = clock_io.measure(self, task_vars)
        except ValueError as error:
            result.update(failed=True, msg=str(error))
            return result
        args.update(times.on_host(since, until, clock.offset))
        result.update(old_python.explain_failure(self._execute_module(module_args=args, task_vars=task_vars)))
        result.pop("invocation", None)
        result.update(clock=clock._asdict(), since=since, until=until)
        return result
