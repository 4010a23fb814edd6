# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds all that belongs to a hand-written keepalived setup on this host. It changes nothing."""

from __future__ import annotations

import dataclasses
import glob
import grp
import os
import pwd
import shutil
import stat
from collections.abc import Iterator
from typing import TypedDict

from ..conf import model
from ..conf.files_io import read_file
from ..engine import alias, service_options
from .other_tools import MAX_FILE_SIZE, text_of

FOLDER = "/etc/keepalived"
MAIN = f"{FOLDER}/keepalived.conf"
_KEY_FILE_WORDS = ("ca", "certificate", "key", "tls_ca", "tls_certificate", "tls_key", "smtp_ca_file")
_PACKAGED = ("/usr/", "/bin/", "/sbin/", "/lib/", "/etc/ssl/certs/", "/etc/pki/ca-trust/")
_NOT_PACKAGED = ("/usr/local/", "/usr/libexec/keepalived/")
_SCRIPT_SUFFIXES = (".sh", ".bash", ".py", ".pl", ".rb")


class File(TypedDict):
    """A file that can be installed again. role: `script`, `key file` or `setting`."""

    role: str
    content: str
    mode: str
    owner: str
    group: str


class Setup(TypedDict):
    """path, content: the main file. includes: texts by path. left: why a file cannot be installed again, by path."""

    path: str
    content: str
    includes: dict[str, str]
    files: dict[str, File]
    left: dict[str, str]
    users: list[str]


def read_setup() -> Setup | None:
    """The setup, or None without a configuration file. Raises OSError."""
    path = service_options.named_file({place: text_of(place) for place in service_options.FILES}) or MAIN
    if not os.path.isfile(path):
        return None
    includes: dict[str, str] = {}

    def note(kind: str, name: str, text: object) -> None:
        if kind == "file":
            includes[os.path.normpath(name)] = text if isinstance(text, str) else ""  # keepalived skips a missing one

    with open(path, encoding="utf-8", errors="surrogateescape", newline="") as file:
        content = file.read()
    values = list(_walk(read_file(path, ask_machine=False, text=content, noted=note).served))
    users = {value.user for _word, value in values if isinstance(value, (model.Script, model.UserGroup)) and value.user}
    setup = Setup(path=path, content=content, includes=includes, files={}, left={}, users=sorted(users - {"root"}))
    settings = (*service_options.FILES, *sorted(glob.glob(f"{alias.DROP_IN_FOLDER}/*.conf")))
    for role, name in (*_named_files(values), *(("setting", each) for each in settings if os.path.exists(each))):
        _add(setup, role, name)
    if os.path.isfile(alias.LOCAL_UNIT):
        setup["left"][alias.LOCAL_UNIT] = "it replaces keepalived's unit; only drop-ins apply to the agent"
    included = {path, *includes, *setup["files"], *setup["left"]}
    for name in sorted(glob.glob(f"{FOLDER}/**", recursive=True)):
        if os.path.isfile(name) and name not in included:
            setup["left"][name] = "the configuration does not name it; add it to director_scripts if a script needs it"
    return setup


def _walk(value: object, word: str = "") -> Iterator[tuple[str, object]]:
    """Every value in a document, with the name of its field."""
    yield word, value
    if isinstance(value, tuple):
        for item in value:
            yield from _walk(item, word)
    elif dataclasses.is_dataclass(value):
        for name, item in vars(value).items():
            yield from _walk(item, name)


def _named_files(values: list[tuple[str, object]]) -> Iterator[tuple[str, str]]:
    for word, value in values:
        if isinstance(value, model.Script) and value.argv:
            program = value.argv[0]
            yield "script", program if "/" in program else shutil.which(program) or program
            arguments = (part for argument in value.argv[1:] for part in argument.split())
            yield from (("script", part) for part in arguments if _is_script(part))
        elif isinstance(value, str) and word in ("peer_key", "value") and value.startswith("file:"):
            yield "key file", value[len("file:") :]
        elif isinstance(value, str) and word in _KEY_FILE_WORDS and value.startswith("/"):
            yield "key file", value


def _is_script(path: str) -> bool:
    """Whether an argument is a script. Others, such as a file whose existence is tested, are state and not setup."""
    return path.startswith("/") and (path.endswith(_SCRIPT_SUFFIXES) or text_of(path).startswith("#!"))


def _add(setup: Setup, role: str, path: str) -> None:
    reason = _find_obstacle(path)
    if reason:
        setup["left"][path] = reason
        return
    with open(path, "rb") as file:
        data, status = file.read(), os.fstat(file.fileno())
    try:
        content = data.decode()
    except UnicodeDecodeError:
        setup["left"][path] = "it is not UTF-8 text; copy it to a new host yourself"
        return
    owner = next((each.pw_name for each in pwd.getpwall() if each.pw_uid == status.st_uid), str(status.st_uid))
    group = next((each.gr_name for each in grp.getgrall() if each.gr_gid == status.st_gid), str(status.st_gid))
    mode = f"{stat.S_IMODE(status.st_mode):04o}"
    setup["files"][path] = File(role=role, content=content, mode=mode, owner=owner, group=group)


def _find_obstacle(path: str) -> str:
    if not os.path.isabs(path) or not os.path.isfile(path):
        return "there is no such file"
    if path.startswith(_PACKAGED) and not path.startswith(_NOT_PACKAGED):
        return "it belongs to the system; install its package on a new host"
    if os.path.islink(path):
        return f"it is a link to {os.readlink(path)}"
    return f"it is larger than {MAX_FILE_SIZE // 1024} KiB" if os.path.getsize(path) > MAX_FILE_SIZE else ""
