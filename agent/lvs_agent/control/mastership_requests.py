# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the operator's mastership requests in files, so that a new agent continues them.

The file next to the control socket has the requests with a time limit, in monotonic seconds, and a reboot ends it.
A standby is also kept on disk, by the wall clock. While the disk cannot be written, a third file next to the socket
replaces the one on disk, so that a restart does not undo the last request.
"""

from __future__ import annotations

import contextlib
import logging
import math
import os
import time
import zlib
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile

from ..damaged_state import list_damage

log = logging.getLogger("lvs-agent")

MastershipRequests = Mapping[str, tuple[str, float]]
"""By instance: takeover or standby, and when it ends in monotonic seconds. Without a time limit that is infinity."""


class _Standbys(NamedTuple):
    requests: MastershipRequests
    signatures: Mapping[str, signature.Signature]


def find_standby_path(state_directory: str, socket_path: str) -> str:
    """Return the file for standbys. With --socket, the state directory is the socket's, which a reboot may empty."""
    if state_directory == os.path.dirname(socket_path):
        return os.path.join(AGENT_STATE, f"standby-{zlib.crc32(os.fsencode(socket_path)):08x}.json")
    return os.path.join(state_directory, "standby.json")


class RequestsFile:
    """The present requests. The files are replaced atomically. Without `standby_path`, nothing survives a reboot."""

    def __init__(self, path: str, standby_path: str = "") -> None:
        self._limited = StateFile(path, _load_requests)
        self._unsaved = StateFile(f"{path}.unsaved", _load_standbys)
        self._disk = StateFile(standby_path, _load_standbys) if standby_path else None
        self.error = ""
        """Why the standbys on disk are not the present ones."""
        unsaved = self._unsaved.read()
        standbys = self._disk.read() if unsaved is None and self._disk else unsaved
        stored, self.signatures = standbys or _Standbys({}, {})
        requests = {**stored, **(self._limited.read() or {})}  # the monotonic clock is the more reliable one
        now = time.monotonic()
        self.requests: MastershipRequests = {name: (kind, end) for name, (kind, end) in requests.items() if end > now}
        damaged = [file for file in (self._limited, self._unsaved, self._disk) if file and file.damage]
        for file in damaged:
            log.error("%s", file.describe_damage())
        if self._limited.damage:
            self._store_requests()
        # They differ if one has ended meanwhile, or if only the first file has it.
        if damaged or unsaved is not None or stored.keys() != _select_standbys(self.requests).keys():
            self._store_standbys()

    def keep(self, requests: MastershipRequests, signatures: Mapping[str, signature.Signature] | None = None) -> None:
        """Replace the requests and write them to the files. Only the file of the standbys has room for signatures."""
        before, self.requests = self.requests, dict(requests)
        signed_before, self.signatures = self.signatures, signatures or {}
        if requests != before:
            self._store_requests()
        standbys = _select_standbys(requests)
        is_signed_anew = any(self.signatures.get(name) != signed_before.get(name) for name in standbys)
        if standbys != _select_standbys(before) or is_signed_anew or self.error:
            self._store_standbys()

    def retry(self) -> None:
        """Write the files for which that has failed."""
        if self._limited.write_error:
            self._store_requests()
        if self.error:
            self._store_standbys()

    def list_problems(self) -> Iterator[Finding]:
        """List why a request may have been lost, or would be."""
        yield from list_damage(self._limited, self._unsaved, self._disk)
        if self._limited.write_error:
            yield make_finding("state-not-saved", self._limited.path, self._limited.write_error)
        if self.error:
            yield make_finding("state-not-saved", "standby", self.error)

    def _store_requests(self) -> None:
        limited = {name: [kind, end] for name, (kind, end) in self.requests.items() if math.isfinite(end)}
        with contextlib.suppress(OSError):  # it is a problem, and is tried again
            self._limited.write(limited or None)

    def _store_standbys(self) -> None:
        """Write the standbys to the disk. If that fails, set `error`, and write them next to the socket."""
        if self._disk is None:
            return
        standbys = _select_standbys(self.requests)
        try:
            self._disk.write(_dump_standbys(standbys, self.signatures) if standbys else None)
        except OSError as error:
            text = f"{self._disk.path} cannot be written, so a reboot undoes the last request: {error.strerror}"
            try:
                self._unsaved.write(_dump_standbys(standbys, self.signatures))
            except OSError as second:
                text += f"; so does a restart: {self._unsaved.path}: {second.strerror}"
            if text != self.error:
                log.warning("%s", text)
            self.error = text
        else:
            self.error = ""
            with contextlib.suppress(OSError):
                self._unsaved.write(None)


def _select_standbys(requests: MastershipRequests) -> dict[str, float]:
    return {name: until for name, (kind, until) in requests.items() if kind == "standby"}


def _load_requests(document: Any) -> MastershipRequests:
    return {str(name): (str(kind), float(until)) for name, (kind, until) in document.items()}


def _dump_standbys(standbys: Mapping[str, float], signatures: Mapping[str, signature.Signature]) -> dict[str, object]:
    """Return the document for the disk. `seconds` count from the wall clock's time `written`; None is no limit."""
    now = time.monotonic()
    seconds = {name: until - now if math.isfinite(until) else None for name, until in standbys.items()}
    signed = {name: list(signatures[name]) for name in standbys if name in signatures}
    return {"written": time.time(), "seconds": seconds, **({"signatures": signed} if signed else {})}


def _load_standbys(document: Any) -> _Standbys:
    """Read the document of _dump_standbys, with the ends in monotonic time.

    A clock that is behind at boot, as on a host without a battery, does not make a standby longer than asked.
    """
    written = time.monotonic() - max(0.0, time.time() - float(document["written"]))
    requests = {
        str(name): ("standby", math.inf if seconds is None else written + float(seconds))
        for name, seconds in document["seconds"].items()
    }
    return _Standbys(requests, {name: signature.load(row) for name, row in document.get("signatures", {}).items()})
