# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether this host can run a script of the configuration, and as which user, in the same way as keepalived.

A command without a slash is searched for in PATH. A script is not run if it does not exist, if its user may not run it,
if it has no #! line, or if enable_script_security forbids it. The instance or server that uses it continues without it.
This only reads files and users, and changes nothing.

Checks the interfaces, addresses and sysctls of the host for its own configuration file. Reads /proc.
"""

from __future__ import annotations

import grp
import os
import pwd
import re
import stat
from dataclasses import replace
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ...script_security_io import DEFAULT_USER, has_acl, insecure

if TYPE_CHECKING:
    from ..kinds.values import Script, UserGroup

HAS_CRLF = "has Windows line ends (CRLF), so its interpreter is not found"
FORBIDDEN = "enable_script_security: "
_HEAD_SIZE = 256  # the number of bytes of a script that are read


class Refusal(NamedTuple):
    """The reason why a script is not run. missing: the file does not exist."""

    reason: str
    missing: bool = False


class _User(NamedTuple):
    name: str
    uid: int
    gid: int


class Machine:
    """Answers questions about the host for which a file is intended. Called with a path, it returns whether that
    exists."""

    def __call__(self, path: str) -> bool:
        """Whether the file exists."""
        return os.path.exists(path)

    def has(self, program: str) -> bool:
        """Whether root can run this program."""
        import shutil  # noqa: PLC0415 - it imports all compression modules, and most files need no program

        return shutil.which(program) is not None or shutil.which(program, path="/usr/sbin:/sbin") is not None

    def lacks(self, owner: UserGroup | None) -> str:
        """The user or group that does not exist on this host. '' if both exist."""
        try:
            if owner is not None:
                _user(owner.user, owner.group)
        except KeyError as error:
            return str(error.args[0])
        return ""

    def runs(self, script: Script, owner: UserGroup | None, *, secure: bool) -> Script | Refusal:
        """The script with the full path of its program, or the reason why it is not run.

        owner: the user for scripts without one (None: the default user). secure: enable_script_security.
        """
        try:
            user = _user(script.user, script.group) if script.user else _owner(owner, secure=secure)
        except KeyError as error:
            return Refusal(str(error.args[0]))
        program = script.argv[0]
        if program[:1] == "<" and program[1:].lstrip(" \t")[:1] == "/":  # keepalived: whether that file can be opened
            return replace(script, argv=("/bin/sh", "-c", 'exec < "$0"', program[1:].lstrip(" \t"), *script.argv[1:]))
        resolved = os.path.join("/", program) if "/" in program else _on_path(program, user)
        if isinstance(resolved, Refusal):
            return resolved
        refusal = _refusal(resolved, user, secure=secure)
        if refusal is not None:
            return refusal
        return script if resolved == program else replace(script, argv=(resolved, *script.argv[1:]))


def _owner(owner: UserGroup | None, *, secure: bool) -> _User:
    """The user for a script without one. Raises KeyError with the reason if there is none."""
    if owner is not None:
        return _user(owner.user, owner.group)
    try:
        return _user(DEFAULT_USER, None)
    except KeyError:
        if secure:
            message = f"enable_script_security forbids root, and there is neither script_user nor a user {DEFAULT_USER}"
            raise KeyError(message) from None
        return _User("root", 0, 0)


def _user(name: str, group: str | None) -> _User:
    """The user with this name and group. Raises KeyError with the reason if one of them does not exist."""
    try:
        entry = pwd.getpwuid(int(name)) if name.isdigit() else pwd.getpwnam(name)
    except (KeyError, OverflowError):
        raise KeyError(f"there is no user {name}") from None
    group = (group or "").lstrip(":")
    try:
        gid = int(group) if group.isdigit() else grp.getgrnam(group).gr_gid if group else entry.pw_gid
    except KeyError:
        raise KeyError(f"there is no group {group}") from None
    return _User(name, entry.pw_uid, gid)


def _on_path(program: str, user: _User) -> str | Refusal:
    """The path of a command without a slash, for this user."""
    unusable_path = ""
    for folder in (os.environ.get("PATH") or os.confstr("CS_PATH") or "").split(":"):
        path = os.path.join("/", folder, program)
        if os.path.isfile(path):
            if _may_run(path, user):
                return path
            unusable_path = unusable_path or path
    if unusable_path:
        return Refusal(f"user {user.name} may not run {unusable_path}")
    return Refusal(f"{program} is not on PATH", missing=True)


def _refusal(path: str, user: _User, *, secure: bool) -> Refusal | None:
    try:
        status = os.stat(path)
    except FileNotFoundError:
        return Refusal(f"{path} does not exist", missing=True)
    except OSError as error:
        return Refusal(f"{path}: {error.strerror}")
    if not stat.S_ISREG(status.st_mode):
        return Refusal(f"{path} is not a regular file")
    if not _may_run(path, user):
        return Refusal(f"user {user.name} may not run {path}")
    as_root = not user.uid or not user.gid or (status.st_mode & stat.S_ISUID and not status.st_uid)
    unsafe = insecure(path) if secure and as_root else None
    return Refusal(FORBIDDEN + unsafe) if unsafe else _no_program(path)


def _may_run(path: str, user: _User) -> bool:
    """Whether this user may run the file, by the modes of the file and its directories, without supplementary
    groups."""
    real = os.path.realpath(path)
    folders = [real[:end] or "/" for end, letter in enumerate(real) if letter == "/"]
    return _may_use(real, user, everybody=True) and all(_may_use(folder, user) for folder in folders)


def _may_use(path: str, user: _User, *, everybody: bool = False) -> bool:
    """Whether the user has the x permission. everybody: root needs an x bit too."""
    try:
        status = os.stat(path)
    except OSError:
        return False
    if user.uid == 0:
        return not everybody or bool(status.st_mode & 0o111)
    shift = 6 if status.st_uid == user.uid else 3 if status.st_gid == user.gid else 0
    return bool(status.st_mode >> shift & 1) or has_acl(path)  # the kernel decides then


def _no_program(path: str) -> Refusal | None:
    """Why the kernel cannot start the file: it is a text without a #! line, or its #! line names a missing program."""
    try:
        with open(path, "rb") as file:
            beginning = file.read(_HEAD_SIZE)
    except OSError:
        return None
    if beginning[:2] == b"#!":
        line = beginning[2:].split(b"\n")[0]
        words = line.split()
        if len(words) == 1 and line.endswith(words[0] + b"\r"):  # the kernel takes the CR for a part of the name
            return Refusal(f"{path} {HAS_CRLF}")
        if words and not os.path.exists(words[0]):
            return Refusal(f"{path} needs the interpreter {os.fsdecode(words[0])}, which does not exist")
        return None
    return None if b"\0" in beginning else Refusal(f"{path} has no #! line")


_LOCAL = re.compile(r"\|-- ([0-9.]+)\n\s+/32 host LOCAL")


class OwnHost(Machine):
    """The host to which the configuration file belongs. proc: the path of /proc."""

    def __init__(self, proc: str = "/proc") -> None:
        self._proc = proc

    def _text(self, name: str) -> str | None:
        try:
            with open(f"{self._proc}/{name}", encoding="ascii", errors="replace") as file:
                return file.read()
        except OSError:
            return None

    def has_interface(self, name: str) -> bool | None:
        """Whether the host has this interface. None if that is not known."""
        text = self._text("net/dev")
        return None if text is None else any(line.split(":")[0].strip() == name for line in text.splitlines()[2:])

    def has_address(self, address: str) -> bool | None:
        """Whether an interface has this address. None if that is not known."""
        where = ip_address(address.partition("%")[0])
        text = self._text("net/fib_trie" if where.version == 4 else "net/if_inet6")
        if text is None:
            return None
        return str(where) in _LOCAL.findall(text) if where.version == 4 else f"{int(where):032x}" in text

    def setting(self, name: str) -> str | None:
        """The value of a sysctl such as net/ipv4/ip_forward. None if it does not exist."""
        text = self._text(f"sys/{name}")
        return None if text is None else text.strip()

    def behind_link(self, path: str) -> str | None:
        """The real path of a program if its directory path contains a symbolic link, otherwise None."""
        folder = os.path.dirname(path)
        real = os.path.realpath(folder)
        name = os.path.join(real, os.path.basename(path))
        return name if path.startswith("/") and real != os.path.normpath(folder) and os.path.exists(name) else None
