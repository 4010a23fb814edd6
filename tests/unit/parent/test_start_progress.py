# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A start that makes progress keeps systemd's watchdog quiet, also before it has a loop."""

from __future__ import annotations

import os
import socket
import subprocess
import sys

import pytest

PROGRAM = """
import sys, time, types
def work():
    began = time.process_time()
    while time.process_time() < began + 0.2:
        pass
    return 0
sys.modules["lvs_agent.cli.main"] = types.SimpleNamespace(main=work)
sys.modules["lvs_agent.config.prepared_table_io"] = types.SimpleNamespace(send=len)
from lvs_agent import __main__
from lvs_agent.system import systemd_io
systemd_io.MAX_START_TIME = int(sys.argv.pop())
sys.argv[1:] = ["run"]
__main__.main()
systemd_io.end_progress()
systemd_io.notify("READY=1")
"""


@pytest.mark.parametrize(("limit", "reports"), [(90, True), (0, False)])
def test_a_busy_start_reports_until_its_limit(tmp_path, limit, reports):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        name = f"lvs-test-{os.getpid()}-{tmp_path.name}"
        manager.bind(f"\0{name}")
        manager.settimeout(120)
        environment = {"PYTHONPATH": ":".join(sys.path), "NOTIFY_SOCKET": f"@{name}", "WATCHDOG_USEC": "30000000"}
        with subprocess.Popen([sys.executable, "-c", PROGRAM, str(limit)], env=environment):
            messages = list(iter(lambda: manager.recv(99), b"READY=1"))
    assert (b"WATCHDOG=1" in messages) == reports
