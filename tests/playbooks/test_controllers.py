# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A controller need not be Linux: whatever is imported there imports without Linux' constants and functions."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]

# What the modules of macOS' Python do not have (its documentation marks them as Linux' or not available there).
WITHOUT = r"""
import importlib, json, os, select, signal, socket, sys
for name in [name for name in dir(select) if name.startswith(("EPOLL", "epoll"))]:
    delattr(select, name)
LINUX = ("AF_NETLINK", "AF_PACKET", "AF_VSOCK", "AF_ALG", "NETLINK_", "PACKET_", "SO_MARK", "SO_BINDTODEVICE", "SO_DOMAIN",
         "SO_PROTOCOL", "SO_PRIORITY", "SO_PASSCRED", "SO_PEERCRED", "SOCK_CLOEXEC", "SOCK_NONBLOCK", "IP_TRANSPARENT",
         "TCP_USER_TIMEOUT", "TCP_DEFER_ACCEPT", "TCP_QUICKACK", "TCP_SYNCNT", "TCP_LINGER2",
         "IPPROTO_UDPLITE", "IPPROTO_MPTCP", "MSG_CMSG_CLOEXEC", "MSG_ERRQUEUE", "MSG_NOSIGNAL", "EAI_ADDRFAMILY")
for name in [name for name in dir(socket) if name.startswith(LINUX)]:
    delattr(socket, name)
for module, names in {
    os: ("sched_setscheduler", "sched_setaffinity", "sched_getaffinity", "sched_param", "SCHED_RR", "SCHED_FIFO",
         "setns", "unshare", "CLONE_NEWNET", "eventfd", "memfd_create", "pidfd_open", "getrandom", "setresuid", "getresuid",
         "posix_fadvise", "O_TMPFILE", "O_PATH", "splice", "P_PIDFD"),
    signal: ("SIGRTMIN", "SIGRTMAX", "SIGPWR", "SIGPOLL", "SIGSTKFLT", "sigtimedwait", "sigwaitinfo"),
}.items():
    for name in names:
        if hasattr(module, name):
            delattr(module, name)
failed = {}
for name in json.loads(sys.argv[1]):
    try:
        importlib.import_module(name)
    except Exception as error:
        failed[name] = f"{type(error).__name__}: {error}"
print(json.dumps(failed))
"""


def test_all_that_a_controller_imports():
    names = [
        f"ansible_collections.lvs.cluster.{'.'.join(path.relative_to(ROOT).with_suffix('').parts)}"
        for folder in ("action", "plugin_utils")
        for path in sorted((ROOT / "plugins" / folder).rglob("*.py"))
    ]
    path = os.pathsep.join([str(ROOT / "agent"), str(ROOT / ".ansible/collections")])
    done = subprocess.run(
        [sys.executable, "-W", "ignore", "-c", WITHOUT, json.dumps(names)],
        env={**os.environ, "PYTHONPATH": path}, capture_output=True, text=True, check=True,
    )  # fmt: skip
    failed = json.loads(done.stdout.splitlines()[-1])
    assert not failed, "\n".join(f"{name}: {why}" for name, why in failed.items())
