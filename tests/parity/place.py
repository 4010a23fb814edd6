# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host of its own in two hundredths of a second: namespaces for network, processes and mounts, and this machine's files
below an overlay in memory, so that whatever happens there happens to nobody else.
"""

from __future__ import annotations

import os
import signal
import subprocess
import time
from pathlib import Path

from . import ROOT

HOST = """set -e
mount -t tmpfs tmpfs /mnt; mkdir /mnt/changed /mnt/work /mnt/root
mount -t overlay overlay -o lowerdir=/,upperdir=/mnt/changed,workdir=/mnt/work /mnt/root
cd /mnt/root
mount -t proc proc proc; mount -t sysfs sysfs sys; mount --rbind /dev dev
mount -t tmpfs -o mode=755 tmpfs run; mount -t tmpfs -o mode=1777 tmpfs tmp
echo "$0" >proc/sys/kernel/hostname; ip link set lo up; echo 1 >proc/sys/net/ipv6/conf/default/addr_gen_mode
exec chroot . sh -c ': >/run/here; sleep infinity & wait'
"""
LIMIT = 120  # s for one step
PAUSE = 1.5 if os.environ.get("LAB") == "uml" else 0.2
"""Seconds between two looks while a step waits. Each starts programs, which is slow in a guest."""
WORDS = ROOT / "tests" / "parity" / "words.sh"


def _find_child(pid: int) -> int:
    """Return the pid of the only child of a process, or 0."""
    try:
        return int(Path(f"/proc/{pid}/task/{pid}/children").read_text() or 0)
    except FileNotFoundError:  # a kernel without CONFIG_PROC_CHILDREN; pgrep reads all of /proc
        return int(subprocess.run(["pgrep", "-P", str(pid)], stdout=subprocess.PIPE, check=False).stdout or 0)


class Place:
    """One host. `sh` runs a line there; `root` shows its files."""

    def __init__(self, name: str, environment: dict[str, str]) -> None:
        if "LAB" not in os.environ:
            raise RuntimeError("hosts are made in a guest or in a private namespace only")
        command = ["unshare", "--net", "--mount", "--pid", "--uts", "--fork", "--kill-child=KILL"]
        command += ["--propagation", "private", "sh", "-c", HOST, name]
        self._maker = subprocess.Popen(command, stderr=subprocess.DEVNULL)  # it complains when its child is killed
        self._environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LAB": str(ROOT / "tests" / "lab"), **environment}
        self._environment["PAUSE"] = str(PAUSE)
        self.pid = 0
        end = time.monotonic() + 60
        while not (self.pid and (self.root / "run" / "here").exists()):
            if time.monotonic() > end or self._maker.poll() is not None:
                raise RuntimeError(f"{name}: no such host could be made")
            time.sleep(0.05)
            if not self.pid:
                self.pid = _find_child(self._maker.pid)
        if not (self.root / WORDS.relative_to("/")).exists():  # no engine would start, and all rows be the same
            self.close()
            raise RuntimeError(f"{name} does not see {ROOT}: use a checkout on the root file system, outside /tmp")

    @property
    def root(self) -> Path:
        """Its files, from here."""
        return Path(f"/proc/{self.pid}/root")

    def sh(self, lines: str) -> str:
        """Run shell lines there, to their end; what they print."""
        enter = ["nsenter", "-t", str(self.pid), "--net", "--mount", "--pid", "--uts", "--root", "--wd"]
        # what stays in the background must not hold the pipe
        script = f". {WORDS}\n{{ {lines}\n}} >/run/said 2>&1 </dev/null"
        try:
            subprocess.run([*enter, "sh", "-c", script], env=self._environment, timeout=LIMIT, check=False)
        except subprocess.TimeoutExpired:
            return f"no end within {LIMIT} s"
        return self.read("said")

    def read(self, name: str) -> str:
        """A file below its /run; nothing when there is none."""
        try:
            return (self.root / "run" / name).read_text(errors="replace")
        except FileNotFoundError:
            return ""

    def size(self, name: str) -> int:
        """Of a file below its /run."""
        try:
            return (self.root / "run" / name).stat().st_size
        except FileNotFoundError:
            return 0

    def write(self, name: str, text: str) -> None:
        """A file of its own; one that begins with #! can be run."""
        path = self.root / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755 if text.startswith("#!") else 0o644)

    def close(self) -> None:
        """End it with all that runs there."""
        if self.pid:
            os.kill(self.pid, signal.SIGKILL)
        self._maker.wait()


def cable(one: Place, other: Place, device: str, number: int) -> None:
    """Both hosts get `device`, with MAC addresses that are the same in every run."""
    macs = (f"02:00:00:00:0{number}:01", f"02:00:00:00:0{number}:02")
    make = f"ip link add {device} address {macs[0]} type veth peer name {device} address {macs[1]} netns {other.pid}"
    subprocess.run(["nsenter", "-t", str(one.pid), "--net", *make.split()], check=True)
