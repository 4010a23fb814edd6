# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""track_file and FILE_CHECK: reads files, and reports that they may have changed (inotify(7)).

A change counts when the writer has closed the file, or when the file was renamed, deleted or moved there, because
during a write it may be empty or incomplete. The directory is watched, so that files created later are noticed too.
"""

from __future__ import annotations

import contextlib
import ctypes
import logging
import os
import struct
from collections.abc import Collection, Iterable

log = logging.getLogger("lvs-agent")

MAX_READ_SIZE = 128
"""The most bytes to read; a number is shorter."""
_CHANGES = 0x8 | 0x40 | 0x80 | 0x200  # IN_CLOSE_WRITE, MOVED_FROM, MOVED_TO, DELETE
_OVERFLOW = 0x4000  # IN_Q_OVERFLOW
_EVENT = struct.Struct("=iIII")
_FLAGS = os.O_NONBLOCK | os.O_CLOEXEC


class Watch:
    """Watches the directories of files; `fileno` is readable after a change in one of them."""

    def __init__(self) -> None:
        self._libc = ctypes.CDLL(None, use_errno=True)
        self._descriptor = self._libc.inotify_init1(_FLAGS)
        self._folders: dict[str, int] = {}
        self._files: dict[str, str] = {}  # the resolved path of each file

    def fileno(self) -> int:
        """The descriptor for the event loop; -1 if the kernel allows no more inotify instances."""
        return int(self._descriptor)

    def configure(self, paths: Iterable[str]) -> list[str]:
        """Watch only the directories of these files; return the files that have to be read now.

        These are the files in new directories, and always those in directories that are missing or cannot be watched.
        """
        files = {path: os.path.realpath(path) for path in paths}
        needed_folders = {os.path.dirname(file) for file in files.values()}
        for folder in self._folders.keys() - needed_folders:
            self._libc.inotify_rm_watch(self._descriptor, self._folders[folder])
        numbers = {}
        for folder in sorted(needed_folders):
            number = self._libc.inotify_add_watch(self._descriptor, os.fsencode(folder), _CHANGES)
            if number >= 0:
                numbers[folder] = number
        unchanged = {folder for folder, number in numbers.items() if self._folders.get(folder) == number}
        before, self._files, self._folders = self._files, files, numbers
        return [
            path for path, file in files.items() if os.path.dirname(file) not in unchanged or before.get(path) != file
        ]

    def changed(self) -> list[str]:
        """The files that may have changed."""
        folders = {number: folder for folder, number in self._folders.items()}
        changed = set()
        with contextlib.suppress(BlockingIOError):
            while True:
                data, at = os.read(self._descriptor, 1 << 16), 0
                while at + _EVENT.size <= len(data):
                    number, mask, _cookie, length = _EVENT.unpack_from(data, at)
                    at += _EVENT.size + length
                    if mask & _OVERFLOW:
                        return list(self._files)
                    name = os.fsdecode(data[at - length : at].rstrip(b"\0"))
                    changed.add(os.path.join(folders.get(number, ""), name))
        return [path for path, file in self._files.items() if file in changed]

    def close(self) -> None:
        """Close the inotify descriptor."""
        if self._descriptor >= 0:
            os.close(self._descriptor)
            self._descriptor = -1


def read(path: str) -> str:
    """Read the beginning of a file; '' if it cannot be read. A FIFO does not block."""
    try:
        descriptor = os.open(path, os.O_RDONLY | _FLAGS)
    except OSError:
        return ""
    try:
        return os.read(descriptor, MAX_READ_SIZE).decode("ascii", "replace")
    except OSError:
        return ""
    finally:
        os.close(descriptor)


def initialise(name: str, path: str, value: int, *, overwrite: bool) -> None:
    """Write `value` to the track_file `name` if it does not exist or may be overwritten. A failure is logged."""
    flags = os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC | (os.O_TRUNC if overwrite else os.O_EXCL)
    try:
        with open(os.open(path, flags, 0o644), "wb") as file:
            file.write(b"%d\n" % value)
    except FileExistsError:
        return
    except OSError as error:
        log.error("track_file %s: %s cannot be created: %s", name, path, error.strerror)


class Texts:
    """The contents of files after their writers closed them."""

    def __init__(self) -> None:
        self._watch: Watch | None = None
        self._texts: dict[str, str] = {}
        self._polled_at = 0.0

    def configure(self, paths: Collection[str]) -> None:
        """Track these files from now on."""
        if self._watch is None and paths:
            self._watch = Watch()
        self._texts = {path: self._texts[path] if path in self._texts else read(path) for path in paths}
        if self._watch is not None:
            self._watch.configure(paths)

    def text(self, path: str, now: float) -> str:
        """The content of one file. Changes are collected once per `now`, for all files."""
        if self._watch is not None and now != self._polled_at:
            self._polled_at = now
            for changed in {*self._watch.configure(self._texts), *self._watch.changed()}:
                self._texts[changed] = read(changed)
        return self._texts[path]

    def close(self) -> None:
        """Close the watch."""
        if self._watch is not None:
            self._watch.close()
            self._watch = None
