# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a director who runs the play, and why."""

from __future__ import annotations

import socket
import time
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedModule

GENERAL_REASON = "lvs_reason"


def sign_play(variables: Mapping[str, Any], own_variable: str = GENERAL_REASON) -> signature.Signature:
    """Return who runs the play, and the reason in `own_variable` or else in lvs_reason.

    The reason is not templated, because it may come from a commit's message.
    """
    name = own_variable if own_variable in variables else GENERAL_REASON
    user = f"{signature.find_user()}@{socket.gethostname().partition('.')[0]}"[: signature.MAX_USER]
    reason = variables.get(name)
    try:
        return signature.sign(user, None if reason is None else str(reason), time.time())
    except ValueError as error:
        raise AnsibleActionFail(f"{name}: {error}") from None  # type: ignore[no-untyped-call]


class SignedModule(DelegatedModule):
    """The action of a module with the options `user` and `reason`. It fills in those that the task leaves out."""

    reason_variable = GENERAL_REASON

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module."""
        user, reason, _time = sign_play(task_vars or {}, self.reason_variable)
        self._task.args = {"user": user, "reason": reason, **self._task.args}
        return super().run(tmp, task_vars)
