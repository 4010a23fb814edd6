# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key of the peer link that the roles manage on a director.

It belongs to no revision: a revert or a rollback leaves it alone, and so every revision finds the key of its peers.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import re
import secrets

from ..atomic_io import replace_file, sync_folder
from ..paths import PEER_KEY_FILE

MODE = 0o600
_KEY = re.compile(r"[!-~]{32,64}")


def is_key(text: str) -> bool:
    """Return whether the agent accepts this text as a key."""
    return _KEY.fullmatch(text) is not None


def read_key(path: str = PEER_KEY_FILE) -> str:
    """Return the key, or '' if the file is missing or damaged. Raises OSError."""
    try:
        with open(path, encoding="latin-1") as file:
            text = file.read(1024).rstrip("\r\n")
    except FileNotFoundError:
        return ""
    return text if is_key(text) else ""


def make_fingerprint(key: str) -> str:
    """Return a text by which plays compare keys, and which may be shown. It is '' for no key."""
    return hashlib.sha256(f"lvs.cluster peer key {key}".encode()).hexdigest()[:16] if key else ""


def is_private(path: str = PEER_KEY_FILE) -> bool:
    """Return whether only this user can read the file. Raises OSError."""
    facts = os.stat(path)
    return facts.st_mode & 0o777 == MODE and facts.st_uid == os.geteuid()


def create_key(path: str = PEER_KEY_FILE) -> str:
    """Make a key unless there is one, and return the one in place. Several directors may ask at the same time."""
    folder = os.path.dirname(path)
    os.makedirs(folder, exist_ok=True)
    lock = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        key = read_key(path)
        if not key:
            key = secrets.token_hex(32)
            write_key(key, path)
        return key
    finally:
        os.close(lock)


def write_key(key: str, path: str = PEER_KEY_FILE) -> None:
    """Replace the key. Raises OSError."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    replace_file(path, f"{key}\n".encode(), MODE)
    sync_folder(os.path.dirname(path))


def list_paths() -> list[str]:
    """Return the paths that `remove_key` would remove."""
    return [PEER_KEY_FILE] if os.path.lexists(PEER_KEY_FILE) else []


def remove_key() -> None:
    """Delete the key. Raises OSError."""
    with contextlib.suppress(FileNotFoundError):
        os.unlink(PEER_KEY_FILE)
