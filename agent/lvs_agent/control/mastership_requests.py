# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the operator's mastership requests in files, so that a new agent continues them.

The file next to the control socket has the requests with a time limit, in monotonic seconds, and a reboot ends it.
A standby is also kept on disk, by the wall clock. Earlier agents read only the first file. While the disk cannot be
written, a third file next to the socket replaces the one on disk, so that a restart does not undo the last request.
"""

from __future__ import annotations

import contextlib
import json
import logging
import math
import os
import time
import zlib
from collections.abc import Mapping
from typing import Any, Callable

from ..atomic_io import replace_file, sync_folder
from ..paths import AGENT_STATE

log = logging.getLogger("lvs-agent")

MastershipRequests = Mapping[str, tuple[str, float]]
"""By instance: takeover or standby, and when it ends in monotonic seconds. Without a time limit that is infinity."""


def find_standby_path(state_directory: str, socket_path: str) -> str:
    """Return the file for standbys. With --socket, the state directory is the socket's, which a reboot may empty."""
    if state_directory == os.path.dirname(socket_path):
        return os.path.join(AGENT_STATE, f"standby-{zlib.crc32(os.fsencode(socket_path)):08x}.json")
    return os.path.join(state_directory, "standby.json")


class RequestsFile:
    """The present requests. The files are replaced atomically. Without `standby_path`, nothing survives a reboot."""

    def __init__(self, path: str, standby_path: str = "") -> None:
        self.path, self.standby_path = path, standby_path
        self.error = ""
        """Why the standbys on disk are not the present ones."""
        self._unsaved_path = f"{path}.unsaved"
        self._is_unsaved = os.path.exists(self._unsaved_path)
        source = self._unsaved_path if self._is_unsaved else standby_path
        stored = self._read(source, _load_standbys) if source else {}
        requests = {**stored, **self._read(path, _load_requests)}  # the monotonic clock is the more reliable one
        now = time.monotonic()
        self.requests: MastershipRequests = {name: request for name, request in requests.items() if request[1] > now}
        self._is_stored = stored.keys() == _select_standbys(self.requests).keys() and not self.error
        if not self._is_stored and not self.error:  # one has ended meanwhile, or an earlier agent has accepted it
            self._store_standbys()
        self.retry()

    def keep(self, requests: MastershipRequests) -> None:
        """Replace the requests and write them to the files."""
        before, self.requests = self.requests, dict(requests)
        if requests != before:
            self._store_requests()
        if _select_standbys(requests) != _select_standbys(before) or not self._is_stored:
            self._store_standbys()

    def retry(self) -> None:
        """Write the standbys to the disk if that has failed."""
        if self._is_unsaved:
            self._store_standbys()

    def _read(self, path: str, load: Callable[[Any], MastershipRequests]) -> MastershipRequests:
        try:
            with open(path, encoding="utf-8") as file:
                return load(json.load(file))
        except (FileNotFoundError, NotADirectoryError):
            pass
        except (OSError, ValueError, TypeError, LookupError, AttributeError) as error:
            log.warning("%s is not used: %s", path, error)
            if path == self.standby_path:
                self.error = f"{path} cannot be read, so a standby may have been lost: {error}"
        return {}

    def _store_requests(self) -> None:
        limited = {name: request for name, request in self.requests.items() if math.isfinite(request[1])}
        try:
            if not limited:
                os.unlink(self.path)
                return
            replace_file(self.path, json.dumps(limited).encode(), sync=False)
        except FileNotFoundError:
            pass
        except OSError as error:
            log.warning("cannot write %s: %s; a new agent will not know what was asked", self.path, error.strerror)

    def _store_standbys(self) -> None:
        if not self.standby_path:
            return
        standbys, folder = _select_standbys(self.requests), os.path.dirname(self.standby_path)
        try:
            if standbys:
                os.makedirs(folder, mode=0o700, exist_ok=True)
                replace_file(self.standby_path, json.dumps(_dump_standbys(standbys), indent=1).encode())
                sync_folder(folder)
            elif os.path.lexists(self.standby_path):  # a read-only disk also refuses to remove what it does not have
                os.unlink(self.standby_path)
                sync_folder(folder)
        except OSError as error:
            text = f"{self.standby_path} cannot be written, so a reboot undoes the last request: {error.strerror}"
            try:
                replace_file(self._unsaved_path, json.dumps(_dump_standbys(standbys)).encode(), sync=False)
            except OSError as second:
                text += f"; so does a restart: {self._unsaved_path}: {second.strerror}"
            if text != self.error:
                log.warning("%s", text)
            self.error = text
        else:
            self.error = ""
            with contextlib.suppress(OSError):
                os.unlink(self._unsaved_path)
        self._is_stored, self._is_unsaved = not self.error, bool(self.error)


def _select_standbys(requests: MastershipRequests) -> dict[str, float]:
    return {name: until for name, (kind, until) in requests.items() if kind == "standby"}


def _load_requests(document: Any) -> MastershipRequests:
    return {str(name): (str(kind), float(until)) for name, (kind, until) in document.items()}


def _dump_standbys(standbys: Mapping[str, float]) -> dict[str, object]:
    """`seconds` count from `written`, which is a time of the wall clock. None: no time limit."""
    now = time.monotonic()
    seconds = {name: until - now if math.isfinite(until) else None for name, until in standbys.items()}
    return {"written": time.time(), "seconds": seconds}


def _load_standbys(document: Any) -> MastershipRequests:
    """A clock that is behind at boot, as on a host without a battery, does not make a standby longer than asked."""
    written = time.monotonic() - max(0.0, time.time() - float(document["written"]))
    return {
        str(name): ("standby", math.inf if seconds is None else written + float(seconds))
        for name, seconds in document["seconds"].items()
    }
