# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and sets the sysctls of IPVS (ipvs-sysctl.rst in the kernel's documentation)."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.lvs.cluster.plugins.module_utils.paths import STICKY_MARKER

from ..system.namespaces_io import inside

SYNC_SOCKET_SIZE = 16 << 20
"""Bytes. A backup daemon's socket usually holds about 250 datagrams, and with `maxlen 44` each is one connection."""


def read_switch(name: str, namespace: str | None = None) -> bool | None:
    """Return whether a sysctl of net.ipv4.vs is on; None if it cannot be read."""
    try:
        with inside(namespace), open(f"/proc/sys/net/ipv4/vs/{name}", encoding="ascii") as file:
            return file.read().strip() != "0"
    except OSError:
        return None


class TemplateExpiry:
    """Turns expire_quiescent_template off for a while. A file in `folder` tells the next process, and plays."""

    _NAME = "expire_quiescent_template"

    def __init__(self, folder: str, namespace: str | None) -> None:
        self._marker, self._namespace = Path(folder, STICKY_MARKER), namespace
        self.is_suspended = bool(folder) and self._marker.exists()

    def is_usually_on(self) -> bool:
        """Return whether the host has it on, but for `suspend`."""
        return self.is_suspended or bool(read_switch(self._NAME, self._namespace))

    def suspend(self) -> bool:
        """Turn it off, also if another program has turned it on again. Return whether that has worked."""
        try:
            if not self.is_suspended:
                self._marker.touch()
                self.is_suspended = True
            self._write(0)
        except OSError:
            return False
        return True

    def restore(self) -> None:
        """Undo `suspend`. After an error, the next call tries again."""
        if self.is_suspended:
            with contextlib.suppress(OSError):
                self._write(1)
                self._marker.unlink(missing_ok=True)
                self.is_suspended = False

    def _write(self, value: int) -> None:
        with inside(self._namespace):
            Path("/proc/sys/net/ipv4/vs", self._NAME).write_text(str(value), encoding="ascii")


def schedules_any_segment(namespace: str | None) -> bool:
    """Return whether IPVS passes the segments of an unknown TCP connection to a server, and not to this host."""
    return bool(read_switch("sloppy_tcp", namespace)) and not read_switch("backup_only", namespace)


@contextlib.contextmanager
def large_sync_socket(namespace: str | None) -> Iterator[None]:
    """A sync daemon that starts meanwhile gets a socket of SYNC_SOCKET_SIZE, as far as the sysctls can be written.

    The kernel reads sync_sock_size only then, and cuts it down to rmem_max (set_sock_size in ip_vs_sync.c). Both get
    their values back, because rmem_max holds for every program of the host.
    """
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(OSError):
            stack.enter_context(_at_least("ipv4/vs/sync_sock_size", SYNC_SOCKET_SIZE, namespace))
            stack.enter_context(_at_least("core/rmem_max", SYNC_SOCKET_SIZE, None))
        yield


@contextlib.contextmanager
def _at_least(name: str, least: int, namespace: str | None) -> Iterator[None]:
    def write(value: int) -> None:
        with inside(namespace), open(f"/proc/sys/net/{name}", "w", encoding="ascii") as file:
            file.write(str(value))

    with inside(namespace), open(f"/proc/sys/net/{name}", encoding="ascii") as file:
        before = int(file.read())
    write(max(before, least))
    try:
        yield
    finally:
        write(before)
