# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host of the sandbox: namespaces with their own network, files and processes, and calls of functions in them.

All of this runs below the first process of a PID namespace. A process ID here cannot name a process of the machine,
and the kernel ends all hosts with that first process.
"""

from __future__ import annotations

import os
import pickle
import signal
import socket
import subprocess
import sys
import traceback
from collections.abc import Sequence
from pathlib import Path
from typing import Callable, Generic, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils.paths import SEARCH_PATH, SETTINGS_FOLDER
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import root_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import SandboxError

_T = TypeVar("_T")
_NAMESPACES = {"net": 0x40000000, "uts": 0x4000000, "ipc": 0x8000000, "pid": 0x20000000, "mnt": 0x20000}
_PR_CAPBSET_DROP = 24
_OVER_THE_MACHINE = {"SYS_MODULE": 16, "SYS_RAWIO": 17, "SYS_BOOT": 22, "SYS_TIME": 25, "MKNOD": 27}
_SYSTEM = ("/bin", "/etc", "/lib", "/lib64", "/nix", "/opt", "/sbin", "/usr")
_OF_A_DIRECTOR = ("/etc/keepalived", "/etc/bird", SETTINGS_FOLDER, "/usr/local/lib/lvs-agent")
ENVIRONMENT = {"PATH": SEARCH_PATH, "HOME": "/root", "LANG": "C.UTF-8"}


class Call(Generic[_T]):
    """A function that runs in a fork, which saves the start of Python."""

    def __init__(self, function: Callable[[], _T]) -> None:
        self._reader, writer = os.pipe()
        self._pid = os.fork()
        if self._pid:
            os.close(writer)
            return
        try:
            with os.fdopen(writer, "wb") as pipe:
                try:
                    pipe.write(pickle.dumps((function(), "")))
                except (SandboxError, OSError) as error:
                    pipe.write(pickle.dumps((None, str(error))))
                except Exception:  # noqa: BLE001 - the caller reports it
                    pipe.write(pickle.dumps((None, traceback.format_exc())))
        finally:
            os._exit(0)

    def wait(self) -> _T:
        """Return the result. Raises SandboxError."""
        with os.fdopen(self._reader, "rb") as pipe:
            data = pipe.read()
        os.waitpid(self._pid, 0)
        if not data:
            raise SandboxError("a process of the sandbox was killed: check the machine's memory")
        result: _T
        result, error = pickle.loads(data)  # noqa: S301 - from our own fork
        if error:
            raise SandboxError(error)
        return result


def start_daemon(prepare: Callable[[], Callable[[], object]]) -> int:
    """Fork, prepare, and go on with the function that this returns. Return the ID then. Raises SandboxError."""
    reader, writer = os.pipe()
    pid = os.fork()
    if not pid:
        try:
            os.closerange(3, writer)  # a caller would wait for the end of its pipe
            os.closerange(writer + 1, 1024)
            try:
                serve = prepare()
            except Exception as error:  # noqa: BLE001 - the caller reports it
                os.write(writer, str(error).encode())
            else:
                os.close(writer)
                serve()
        finally:
            os._exit(0)
    os.close(writer)
    with os.fdopen(reader, encoding="utf-8") as pipe:
        if message := pipe.read():
            raise SandboxError(message)
    return pid


def run_checked(words: Sequence[str], text: str = "") -> None:
    """Run a program with a text as its input. Raises SandboxError."""
    done = subprocess.run(words, input=text, env=ENVIRONMENT, capture_output=True, text=True, check=False)
    if done.returncode:
        raise SandboxError(f"{socket.gethostname()}: {' '.join(words)}: {done.stderr.strip()}\n{text}")


class Host:
    """is_controller: it sees all files of the machine and all hosts' processes, for Ansible. Raises SandboxError."""

    def __init__(self, name: str, *, is_controller: bool = False) -> None:
        self.name, self._is_controller = name, is_controller
        self._namespaces = [kind for kind in _NAMESPACES if kind != "pid" or not is_controller]
        self.pid = Call(self._create).wait()

    def begin(self, function: Callable[[], _T]) -> Call[_T]:
        """Begin a function on the host."""

        def enter() -> _T:
            for descriptor in [os.open(f"/proc/{self.pid}/ns/{kind}", os.O_RDONLY) for kind in self._namespaces]:
                root_io.call_libc("setns", descriptor, 0)
            for capability in _OVER_THE_MACHINE.values():
                root_io.call_libc("prctl", _PR_CAPBSET_DROP, capability, 0, 0, 0)
            return Call(function).wait()  # only a child is in the PID namespace

        return Call(enter)

    def call(self, function: Callable[[], _T]) -> _T:
        """Run a function on the host, and return its result."""
        return self.begin(function).wait()

    def read(self, path: str) -> str:
        """Return the text of one of the host's files."""
        return self.call(lambda: Path(path).read_text(encoding="utf-8", errors="replace"))

    def kill(self) -> None:
        """End all of its processes at once."""
        os.kill(self.pid, signal.SIGKILL)

    def _create(self) -> int:
        root_io.call_libc("unshare", sum(_NAMESPACES[kind] for kind in self._namespaces))
        return start_daemon(self._boot)

    def _boot(self) -> Callable[[], object]:
        if self._is_controller:
            root_io.enter_new_root(map(str, Path("/").iterdir()))
        else:
            code = [sys.base_prefix, sys.prefix, str(Path(__file__).parents[3])]
            code += [path for path in sys.path if path.endswith("-packages")]
            root_io.enter_new_root([*_SYSTEM, *code, *map(os.path.realpath, code)])
            socket.sethostname(self.name[:64])
            _make_fresh_directories()
        signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # the kernel reaps orphans
        return signal.pause


def _make_fresh_directories() -> None:
    for name in ("root", "run/lock", "tmp", "var/lib", "var/log", "var/tmp"):
        Path("/", name).mkdir(parents=True, exist_ok=True)
    Path("/var/run").symlink_to("/run")
    for name in _OF_A_DIRECTOR:  # the machine may be one itself
        if Path(name).is_dir():
            root_io.mount("tmpfs", name, "mode=755")
