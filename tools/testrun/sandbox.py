# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one job apart from the machine, and reports what the job has changed or left behind.

The job gets its own temporary directory and home. With `--isolate` that directory is its /tmp, and it has its own
network namespace. A new address there is the job's doing, whereas the machine's addresses change with DHCP or Docker.
This process adopts the job's orphans, so its children at the end are exactly the processes that the job has left.
"""

from __future__ import annotations

import argparse
import contextlib
import ctypes
import fcntl
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path

from . import ROOT, machine

CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
EXIT_SECONDS = 10
"""How long a process may take to exit after its job. A guest's processes are still exiting at that moment."""
POLL_SECONDS = 0.02


def call_libc(function: str, *arguments: int) -> None:
    """Make a system call that Python 3.11 does not offer."""
    if getattr(ctypes.CDLL(None, use_errno=True), function)(*map(ctypes.c_ulong, arguments)):
        raise OSError(ctypes.get_errno(), function)


def mount(*words: str | Path) -> None:
    """Run the program of that name."""
    subprocess.run(["mount", "--no-mtab", *words], check=True)


def isolate_files(temporary: Path) -> None:
    """Enter a mount namespace with `temporary` as /tmp, which also catches fixed names such as keepalived's dumps."""
    temporary.mkdir()
    temporary.chmod(0o1777)
    call_libc("unshare", CLONE_NEWNS)
    mount("--make-rprivate", "/")
    for name in (ROOT, sys.base_prefix, sys.prefix, os.environ.get("LVS_LAB_CACHE", ROOT)):
        needed = Path(name).resolve()
        if needed.is_relative_to("/tmp") and needed.exists():
            mount_point = temporary / needed.relative_to("/tmp")
            mount_point.mkdir(parents=True, exist_ok=True)
            mount("--rbind", needed, mount_point)
    mount("--rbind", temporary, "/tmp")


def isolate_network() -> None:
    """Enter a network namespace with only a loopback interface, and a /run without the machine's named namespaces."""
    call_libc("unshare", CLONE_NEWNET)
    mount("-t", "sysfs", "sys", "/sys")
    mount("-t", "tmpfs", "-o", "mode=755", "run", "/run")
    with socket.socket() as sock:
        fcntl.ioctl(sock, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def run_command(command: list[str]) -> int:
    """Run a command and reap orphans as init would; return its status. A second interrupt kills the command."""
    child = os.posix_spawn(command[0], command, os.environ, setsigmask=(), setsigdef=(signal.SIGINT, signal.SIGPIPE))
    stop_signal = signal.SIGINT
    while True:
        if signal.sigwait({signal.SIGINT, signal.SIGCHLD}) == signal.SIGINT:
            os.kill(child, stop_signal)
            stop_signal = signal.SIGKILL
        statuses = reap_children()
        if child in statuses:
            return os.waitstatus_to_exitcode(statuses[child])


def reap_children() -> dict[int, int]:
    """Return the wait status of each child that has exited, by pid."""
    statuses = {}
    with contextlib.suppress(ChildProcessError):
        while (exited := os.waitpid(-1, os.WNOHANG))[0]:
            statuses[exited[0]] = exited[1]
    return statuses


def kill_leftovers() -> list[str]:
    """Kill the processes that do not exit by themselves, and describe them."""
    deadline = time.monotonic() + EXIT_SECONDS
    while machine.read_children() and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
        reap_children()
    lines = []
    while children := machine.read_children():  # the children of a killed process come next
        for pid, command in children.items():
            lines.append(f"left running, now killed: {command}")
            os.kill(pid, signal.SIGKILL)
        for pid in children:
            os.waitpid(pid, 0)
    return lines


def set_environment(home: Path) -> None:
    """Give the job a new home, and the same locale and umask for every user."""
    os.environ.setdefault("GIT_CONFIG_GLOBAL", os.path.expanduser("~/.gitconfig"))  # for safe.directory
    home.mkdir(exist_ok=True)
    os.environ["HOME"] = str(home)
    os.environ["LC_ALL"] = "C.UTF-8"
    os.umask(0o022)
    os.chdir(ROOT)


def run_job(options: argparse.Namespace) -> int:
    """Run the job and write the report. Return the job's exit status."""
    if options.isolate:
        isolate_files(options.temporary / "tmp")
        temporary = Path("/tmp")
        os.environ.pop("TMPDIR", None)
    else:
        temporary = options.temporary
        os.environ["TMPDIR"] = str(temporary)
    if options.isolate == "network":
        isolate_network()
    directories = [*machine.SYSTEM_DIRECTORIES, *map(str, (temporary, temporary.parent, os.path.expanduser("~"), ROOT))]
    set_environment(temporary / "home")

    def read_facts() -> set[str]:
        facts = machine.read_modes(directories)
        if options.isolate == "network":
            facts |= machine.read_network()
        return facts

    before = read_facts()
    status = run_command(options.command)
    differences = kill_leftovers() + machine.describe_differences(before, read_facts())
    options.report.write_text("\n".join(differences))
    return status


def main() -> int:
    """Return the job's exit status."""
    runner = os.getppid()
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, signal.SIGCHLD})
    call_libc("prctl", PR_SET_PDEATHSIG, signal.SIGINT)
    call_libc("prctl", PR_SET_CHILD_SUBREAPER, 1)
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--isolate", choices=("files", "network"), help="network includes files")
    parser.add_argument("temporary", type=Path, help="an empty directory; the caller removes it, unless it is killed")
    parser.add_argument("report", type=Path, help="gets a line for each difference")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    mounts = os.open("/proc/self/ns/mnt", os.O_RDONLY) if options.isolate else None
    status = run_job(options)
    if os.getppid() != runner:
        if mounts is not None:  # back to where no checkout is mounted below the directory
            call_libc("setns", mounts, CLONE_NEWNS)
        shutil.rmtree(options.temporary, ignore_errors=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
