# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a process a root directory of its own: the machine's files, below a layer in memory that takes all writes.

A socket cannot be reached through such a layer. That closes the ways out that need no route: ssh's ControlPath and
agent, Docker, D-Bus and systemd. No directory of the machine is ever bound, because its sockets would work.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import re
import shutil
import uuid
from collections.abc import Iterable
from pathlib import Path

MEMORY = "/dev/shm"  # noqa: S108 - the sandbox mounts its own there
_READ_ONLY, _NO_PROGRAMS, _REMOUNT, _BIND, _DETACH = 1, 2 | 4 | 8, 32, 4096, 2
_NEVER_MIRRORED = re.compile(r"/(proc|sys|dev|snap|(run|var/lib)/(docker|containerd|containers|kubelet|netns))(/|\Z)")
_DEVICES = ("null", "zero", "full", "random", "urandom")
_MAX_COPIED_SIZE = 1 << 20
_WRITTEN = ("etc/*", "etc/*/*", "etc/systemd/system/*", "usr/*", "usr/local/*", "usr/local/lib/systemd/**", "opt/*")


def call_libc(name: str, *arguments: str | int | None) -> None:
    """Call a function that the module os lacks. Raises OSError."""
    values = [os.fsencode(one) if isinstance(one, str) else ctypes.c_ulong(one or 0) for one in arguments]
    if getattr(ctypes.CDLL(None, use_errno=True), name)(*values):
        number = ctypes.get_errno()
        call = " ".join([name, *(one for one in arguments[:2] if isinstance(one, str))])
        raise OSError(number, f"{call}: {os.strerror(number)}")


def mount(kind: str, target: str, options: str = "", flags: int = 0) -> None:
    """Mount a new file system. Raises OSError."""
    Path(target).mkdir(parents=True, exist_ok=True)
    call_libc("mount", kind, target, kind, flags, options)


def is_real_root() -> bool:
    """Return whether this process is root of the machine, and not only of a user namespace."""
    users = Path("/proc/self/uid_map")
    return os.geteuid() == 0 and (not users.exists() or users.read_text(encoding="ascii").split()[2] == "4294967295")


def enter_new_root(paths: Iterable[str]) -> None:
    """Make a root with these paths of the machine, and drop the old one. Needs a new mount namespace."""
    root = _Root()
    mirrored: list[Path] = []
    for path in sorted(map(Path, paths)):
        if not any(path.is_relative_to(other) for other in mirrored):
            root.mirror(path)
            mirrored.append(path)
    if not Path(root.top, "usr/bin/env").exists():
        raise OSError(f"no overlay can be mounted on /usr: {root.error}")
    _mount_kernel_files(root.top)
    os.chdir(root.top)
    call_libc("pivot_root", ".", ".")
    call_libc("umount2", ".", _DETACH)
    os.chdir("/")


class _Root:
    def __init__(self) -> None:
        lines = Path("/proc/self/mounts").read_bytes().splitlines()
        self._mounts = {Path(os.fsdecode(line.split()[1]).replace("\\040", " ")) for line in lines}
        # In a user namespace, root's directories belong to nobody. One that the upper layer has too is ours.
        self._written = [] if is_real_root() else _list_written_directories()
        self.error = ""
        self.top = _make_directory()
        mount("tmpfs", self.top, "mode=755")

    def mirror(self, path: Path) -> None:
        """What the user cannot read is left out."""
        target = Path(f"{self.top}{path}")
        if _NEVER_MIRRORED.match(str(path)):
            return
        with contextlib.suppress(OSError):
            target.parent.mkdir(parents=True, exist_ok=True)
            if path.is_symlink():
                target.symlink_to(os.path.realpath(path))
            elif path.is_dir():
                self._mirror_directory(path, target)
            elif path.is_file() and path.stat().st_size <= _MAX_COPIED_SIZE:
                shutil.copy(path, target)

    def _mirror_directory(self, path: Path, target: Path) -> None:
        below = {one for one in self._mounts if path in one.parents}
        try:
            self._overlay(path, target)
            rest = [one for one in below if below.isdisjoint(one.parents)]
        except OSError as error:  # a user namespace must not look under the mounts in a directory
            self.error = str(error)
            rest = list(path.iterdir()) if below else []
        for entry in rest:
            self.mirror(entry)

    def _overlay(self, path: Path, target: Path) -> None:
        upper, work = _make_directory(), _make_directory()
        shutil.copymode(path, upper)
        for directory in self._written:
            if path in directory.parents:
                Path(upper, directory.relative_to(path)).mkdir(parents=True, exist_ok=True)
        os.chdir(path)  # its name may have commas and colons
        mount("overlay", str(target), f"lowerdir=.,upperdir={upper},workdir={work}")


def _make_directory() -> str:
    """Each host is a fork with pid 1, so `tempfile` would try the same names in all of them, and give up after 20."""
    path = Path(MEMORY, uuid.uuid4().hex)
    path.mkdir(mode=0o700)
    return str(path)


def _list_written_directories() -> list[Path]:
    """The user's own are among them: below one of root's, as in /var/lib/jenkins, a write would fail with EOVERFLOW."""
    paths = [Path.cwd(), Path(os.environ.get("HOME", "/")).resolve()]
    paths += [path for pattern in _WRITTEN for path in Path("/").glob(pattern)]
    return [path for path in paths if _is_directory(path)]


def _is_directory(path: Path) -> bool:
    return os.access(path, os.R_OK | os.X_OK) and path.is_dir() and path.resolve() == path


def _mount_kernel_files(top: str) -> None:
    """Only the sysctls of the own network can be written, and there is no disk."""
    mount("proc", f"{top}/proc", flags=_NO_PROGRAMS)
    mount("sysfs", f"{top}/sys", flags=_READ_ONLY | _NO_PROGRAMS)
    for path in (*Path(top, "proc/sys").iterdir(), Path(top, "proc/sysrq-trigger"), Path(top, "proc/irq")):
        if path.name != "net" and path.exists():
            call_libc("mount", str(path), str(path), None, _BIND, None)
            call_libc("mount", None, str(path), None, _REMOUNT | _BIND | _READ_ONLY | _NO_PROGRAMS, None)
    mount("tmpfs", f"{top}{MEMORY}")
    for name in _DEVICES:
        Path(top, "dev", name).touch()
        call_libc("mount", f"/dev/{name}", f"{top}/dev/{name}", None, _BIND, None)
    for name, target in (("fd", ""), ("stdin", "0"), ("stdout", "1"), ("stderr", "2")):
        Path(top, "dev", name).symlink_to(f"/proc/self/fd/{target}")
