# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a function of the agent in a fork of the helper, as if it were a script."""

from __future__ import annotations

import contextlib
import os
import signal
from typing import Callable

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets


class ForkedCall:
    """Has `pid` and `wait` as a subprocess.Popen. The function returns what failed; then the exit status is 1."""

    def __init__(self, function: Callable[[], str], output: int) -> None:
        """output: the descriptor that gets the failure, or a negative number."""
        self.pid = os.fork()
        if self.pid == 0:
            status = 1
            try:
                status = _call(function, output)
            finally:  # the helper's code must never continue in the fork
                os._exit(status)
        with contextlib.suppress(OSError):
            os.setpgid(self.pid, self.pid)  # the helper signals the group

    def wait(self) -> int:
        """Return the exit status, or the negated number of the signal."""
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])


def _call(function: Callable[[], str], output: int) -> int:
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    os.closerange(3, output)  # the owner has to notice the end of the helper
    os.closerange(max(3, output + 1), 1 << 16)
    try:
        failure = function()
    except Exception as error:  # noqa: BLE001 - reported as the failure
        failure = repr(error)
    if failure and output >= 0:
        os.write(output, octets(failure))
    return 1 if failure else 0
