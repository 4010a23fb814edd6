# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A command waits for no module that it does not use."""

from __future__ import annotations

import subprocess
import sys

import pytest

VRRP = """vrrp_instance V {
    interface eth0
    virtual_router_id 5
    priority 100
    virtual_ipaddress {
        10.0.0.100
    }
}
"""
SERVICE = """virtual_server 10.0.0.100 80 {
    lvs_sched wlc
    lvs_method DR
    protocol TCP
    real_server 10.0.0.3 80 {
        TCP_CHECK {
        }
    }
}
"""
LANGUAGE = "ansible_collections.lvs.cluster.plugins.module_utils"
ALWAYS_IDLE = {
    "asyncio",
    "ssl",
    "multiprocessing",
    "pickle",
    "pyroute2.iproute",
    "scapy",
    "yaml",
    "jinja2",
    "logging.handlers",
}
NEVER_FOR_ONE_ANSWER = {*ALWAYS_IDLE, "subprocess", "shutil", "pathlib", "datetime", "hashlib", "ctypes"}
NEEDS_SERVICES = {
    "lvs_agent.plan.checks",
    "lvs_agent.plan.own_checks",
    "lvs_agent.checks.protocols.http",
    "lvs_agent.ipvs.table",
}
NEEDS_ROUTERS = {"lvs_agent.plan.vrrp", "lvs_agent.vrrp.machine", "pyroute2", "pyroute2.netlink"}


def loaded(*words: str, imports=()) -> set[str]:
    program = f"import {', '.join(('sys', *imports))}; from lvs_agent.cli.main import main; main({list(words)!r}); "
    program += "print(*sys.modules, sep='\\n')"
    done = subprocess.run(
        [sys.executable, "-c", program],
        env={"PYTHONPATH": ":".join(sys.path)},
        capture_output=True,
        text=True,
        check=True,
    )
    return set(done.stdout.split())


@pytest.mark.parametrize(
    ("text", "idle"),
    [
        (VRRP, {*NEEDS_SERVICES, "lvs_agent.ipc.messages"}),
        (SERVICE, {*NEEDS_ROUTERS, *ALWAYS_IDLE, "shutil", "subprocess", "datetime"}),
    ],
    ids=("routers", "services"),
)
def test_a_check_loads_what_its_file_names(tmp_path, text, idle):
    path = tmp_path / "keepalived.conf"
    path.write_text(text)
    modules = loaded("check", str(path))
    assert "lvs_agent.config.load" in modules
    assert modules & ({"scapy", "yaml", "jinja2", f"{LANGUAGE}.conf.masking"} | idle) == set()


@pytest.mark.parametrize("words", [("status", "--socket", "/nonexistent"), ("drain", "--socket", "/nonexistent")])
def test_a_question_loads_what_sends_it(words):
    modules = loaded(*words)
    assert "lvs_agent.control.client" in modules
    assert not [name for name in modules if name.startswith(f"{LANGUAGE}.conf")]
    by_argparse = {"dataclasses"} if "_colorize" in modules else set()  # since Python 3.14
    assert modules & {*NEVER_FOR_ONE_ANSWER, "dataclasses", "logging"} <= by_argparse


def test_a_list_of_the_kernels_table_loads_no_language():
    modules = loaded("ipvs", "list")
    assert "lvs_agent.ipvs.netlink_io" in modules
    by_traceback = {"pathlib"} if "_missing_stdlib_info" in modules else set()  # since Python 3.15
    assert modules & NEVER_FOR_ONE_ANSWER <= by_traceback
    assert not [name for name in modules if name.startswith(f"{LANGUAGE}.conf")]


def test_no_process_loads_the_code_of_conntrack_sync_by_itself(tmp_path):
    path = tmp_path / "keepalived.conf"
    path.write_text(f"global_defs {{\n    peer 10.0.0.2\n    peer_key {'k' * 32}\n}}\n{VRRP}")
    processes = ("parent.start", "peers_process.child", "vrrp_process.child", "cli.release")
    modules = loaded("check", str(path), imports=[f"lvs_agent.{name}" for name in processes])
    assert {"lvs_agent.config.load", "lvs_agent.peers_process.directors"} <= modules
    assert not [name for name in modules if "conntrackd" in name or "conntrack_sync" in name]
