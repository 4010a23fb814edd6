# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs conntrackd as a child of this process, and gives it commands (conntrackd(8))."""

from __future__ import annotations

import contextlib
import os
import re
import select
import socket
import subprocess
import time
from collections.abc import Collection
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.network import CONNTRACKD_PORT
from ansible_collections.lvs.cluster.plugins.module_utils.paths import SYSTEM_SEARCH_PATH
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import run_program

from ..system.addresses_io import list_addresses
from ..system.nftables import PLAIN_INTERFACE
from . import settings
from .copying import Counters, Task

if TYPE_CHECKING:
    from ..loop import Loop

TIMEOUT = 30.0
"""Seconds after which a conntrackd that does not respond is replaced."""
MAX_ADDRESSES = 200
"""The most addresses that one report names."""
_START_POLL_INTERVAL = 0.02
_CONFINED = ("setpriv", "--pdeathsig=KILL", "--bounding-set=-sys_nice")
"""It must end with the agent, which keeps its copies harmless. It would take a real-time priority above VRRP's."""
_DISOWN = ("-f", "internal")
_COMMANDS = {
    Task.READ: (),
    Task.DISOWN_ALL: (_DISOWN,),
    # Only after the second reading of the kernel's table are the entries sent as updates, which replace no live entry.
    Task.SEND_ALL: (_DISOWN, ("-R",), ("-R",), ("-B",)),
}


class ConntrackdError(Exception):
    """A command has failed. The message says why."""


def find_path(partner: str) -> settings.Path:
    """Return how this host reaches its partner. Raises OSError."""
    with socket.socket(_find_family(partner), socket.SOCK_DGRAM) as probe:
        probe.connect((partner, CONNTRACKD_PORT))
        address = probe.getsockname()[0]
    interfaces = sorted(filter(PLAIN_INTERFACE.match, list_addresses().get(address, ())))
    if not interfaces:
        raise OSError(f"no interface with a plain name has {address}")
    return settings.Path(interfaces[0], address, partner)


def list_own_addresses(vips: Collection[str]) -> list[str]:
    """Return the addresses that stay with this host, and that it can use through a router. Raises OSError."""
    fixed = set(map(ip_address, list_addresses())).difference(map(ip_address, vips))
    routable = [str(address) for address in fixed if not address.is_link_local and not address.is_loopback]
    return sorted(routable)[:MAX_ADDRESSES]


def _check_port(address: str) -> None:
    """Raise OSError if another program has conntrackd's port. Two of them would share it without a word."""
    with socket.socket(_find_family(address), socket.SOCK_DGRAM) as probe:
        try:
            probe.bind((address, CONNTRACKD_PORT))
        except OSError as error:
            raise OSError(f"UDP port {CONNTRACKD_PORT}: {error.strerror}; stop a conntrackd of your own") from error


def _find_family(address: str) -> socket.AddressFamily:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def parse_counters(statistics: str, queues: str) -> Counters:
    """Read the output of `-s` and `-s queue`. Raises ConntrackdError."""
    active = re.search(r"current active connections:\s*(\d+)", statistics)
    received = re.search(r"(\d+) Pckts recv", statistics)
    if active is None or received is None:
        raise ConntrackdError("its statistics have an unknown form")
    _before, _heading, of_copies = statistics.partition("external inject")
    refusals = re.findall(r"(?:created|updated):.*failed:\s*(\d+)", of_copies)
    queued = re.findall(r"current elements:\s*(\d+)", queues)
    return Counters(
        own=int(active[1]), queued=sum(map(int, queued)), packets=int(received[1]), refused=sum(map(int, refusals))
    )


class Conntrackd:
    """One run of the program. `on_end` gets its last complaint if it ends by itself."""

    def __init__(
        self, loop: Loop, path: settings.Path, folder: str, ignored: set[str], on_end: Callable[[str], None]
    ) -> None:
        """Write its file into the folder, and start it. ignored: the routers' own addresses. Raises OSError."""
        self.ignored = ignored
        self._loop, self._folder, self._on_end = loop, folder, on_end
        file_path = f"{folder}/{settings.FILE}"
        self._command = ("conntrackd", "-C", file_path)
        self._complaint = ""
        _check_port(path.address)
        self._remove_files()
        with open(file_path, "w", encoding="ascii") as file:
            file.write(settings.write_file(path, folder, ignored))
        search_path = f"{os.environ.get('PATH', SYSTEM_SEARCH_PATH)}:{SYSTEM_SEARCH_PATH}"
        self._reader, writer = os.pipe()
        try:
            self._process = subprocess.Popen(
                (*_CONFINED, *self._command),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=writer,
                env={**os.environ, "PATH": search_path},
                umask=0o077,
            )
        except OSError:
            os.close(self._reader)
            raise
        finally:
            os.close(writer)
        loop.watch(self._reader, select.EPOLLIN, self._read_complaints)

    def _read_complaints(self, _events: int) -> None:
        """Read conntrackd's stderr, keep the first error, and call `on_end` with that when the pipe closes.

        The other lines stay out of the agent's log, because they name connections.
        """
        output = os.read(self._reader, 65536).decode(errors="replace")
        if not output:
            self._on_end(self._complaint.replace("[ERROR] ", "") or "it has ended")
        for line in output.splitlines():
            is_error = "[ERROR]" in line or line.startswith("setpriv:")
            if is_error and not self._complaint:
                self._complaint = line[max(0, line.find("[ERROR]")) :]  # without the time before the mark

    def perform(self, task: Task) -> Counters | ConntrackdError:
        """Give conntrackd a task, and return its counters afterwards. This blocks, and may run in another thread."""
        deadline = time.monotonic() + TIMEOUT
        while not os.path.exists(f"{self._folder}/{settings.SOCKET}") and self._is_starting(deadline):
            time.sleep(_START_POLL_INTERVAL)
        try:
            for arguments in _COMMANDS[task]:
                self._ask(*arguments)
            return parse_counters(self._ask("-s"), self._ask("-s", "queue"))
        except ConntrackdError as error:
            return error

    def _is_starting(self, deadline: float) -> bool:
        return self._process.returncode is None and time.monotonic() < deadline

    def _ask(self, *arguments: str) -> str:
        """Run conntrackd's client with these arguments, and return its output. Raises ConntrackdError."""
        result = run_program((*self._command, *arguments), timeout=TIMEOUT)
        if result.status:
            raise ConntrackdError(f"`conntrackd {' '.join(arguments)}` has failed: {result.stderr.strip()[-200:]}")
        return result.stdout

    def close(self) -> None:
        """Kill conntrackd, and remove its files. The copied connections stay in the kernel."""
        self._loop.forget(self._reader)
        os.close(self._reader)
        self._process.kill()
        self._process.wait()
        self._remove_files()

    def _remove_files(self) -> None:
        for name in (settings.FILE, settings.SOCKET, settings.LOCK):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(f"{self._folder}/{name}")
