# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes keepalived's dump files on their signals, atomically: a temporary file is written and then renamed."""

from __future__ import annotations

import contextlib
import json
import logging
import os
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..status_parts import read_instances
from . import as_json, checker, vrrp
from .checker import file_name

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

    from ...plan.checks import Service

log = logging.getLogger("lvs-agent")


class Dumps:
    """Writes the dump that belongs to a signal's name. Statistics count from when they were last cleared."""

    def __init__(
        self,
        status: Callable[[Callable[[str], None]], None],
        document: Callable[[], model.Document],
        services: Callable[[], Mapping[str, Service]],
        status_file: str,
    ) -> None:
        """status: passes the status as JSON to a function. document, services: give what is served now."""
        self._status, self._document, self._services, self._status_file = status, document, services, status_file
        self._cleared: dict[str, dict[str, int]] = {}

    def signalled(self, name: str) -> Callable[[], None]:
        """The handler for the signal of that name."""
        return lambda: self.write(name)

    def write(self, name: str, done: Callable[[], None] = lambda: None) -> None:
        """Write the dump for the signal of that name, then call `done`."""

        def answered(status: str) -> None:
            self._write(name, json.loads(status))
            done()

        self._status(answered)

    def _data(self, document: model.Document, status: Status) -> dict[str, str]:
        """The contents of the files for DATA by path: one for each running part and one for the parent."""
        host, glob = os.uname().nodename, effective.global_defs(document)
        texts = {}
        if status.get("vrrp"):
            texts[glob.state_dump_file or _place(file_name(document, "keepalived.data"))] = vrrp.data(document, status)
        if status.get("checker"):
            text = checker.checkers(document, status, self._services(), host)
            texts[_place(file_name(document, "keepalived_check.data"))] = text
        if document.bfd_instances:
            text = checker.sessions(document, status, host)
            texts[_place(file_name(document, "keepalived_bfd.data"))] = text
        texts[_place(file_name(document, "keepalived_parent.data"))] = checker.parent(document, host)
        return texts

    def _write(self, name: str, status: Status) -> None:
        document = self._document()
        glob = effective.global_defs(document)
        if name == "DATA":
            for path, text in self._data(document, status).items():
                _replace(path, text)
        elif not status.get("vrrp") or (name == "JSON" and not read_instances(status)):
            log.info("no %s dump: no virtual router runs here", name)  # as in keepalived
        elif name == "JSON":
            _replace(glob.json_dump_file or _place("keepalived.json"), as_json.as_json(document, status, self._cleared))
        else:
            _replace(glob.stats_dump_file or _place("keepalived.stats"), vrrp.stats(document, status, self._cleared))
            if name == "STATS_CLEAR":
                self._cleared = vrrp.counts(status)
        _replace(self._status_file, json.dumps(status, indent=1))


def _place(name: str) -> str:
    """Where keepalived writes a dump: TMPDIR, or /tmp."""
    folder = os.environ.get("TMPDIR", "")
    return os.path.join(folder if os.path.isdir(folder) else "/tmp", name)  # noqa: S108 - keepalived's place


def _replace(path: str, text: str) -> None:
    """Replace a file, readable by root only."""
    try:
        replace_file(path, octets(text), sync=False)
        _close_after_writing(path)
        log.info("status written to %s", path)
    except OSError as error:
        log.error("cannot write the status to %s: %s", path, error.strerror)


def _close_after_writing(path: str) -> None:
    """Cause IN_CLOSE_WRITE under the file's final name: VyOS waits for that event of inotify(7)."""
    with contextlib.suppress(OSError):  # a quick reader has removed the file
        os.close(os.open(path, os.O_WRONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC))
