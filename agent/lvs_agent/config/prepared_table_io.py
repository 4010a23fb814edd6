# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the prepared table at the start of the agent, and writes it for the next start.

`send` runs before all other modules are imported, because a director that has booted serves nobody until it returns.
This file therefore imports as little as prepared_table.py.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE, OTHER_AGENTS, PID_FILE

from .. import __version__
from ..ipvs.socket_io import IpvsSocket, NoIpvsError
from ..system import surroundings_io
from .prepared_table import FILE, FOLDER, MAX_FILE_SIZE, DamagedTableError, PreparedTable, digest, listing, unpack

_EXTRA_READ_SIZE = 1 << 16
"""Bytes to read beyond the size of a file, which is 0 in /proc. read() reserves memory for all that it is asked for."""
_IDLE_LEDGER = b'{"idle": true'
"""The beginning of a ledger without a drain or a weight (module_utils/drain/ledger_io.py)."""
STATE = AGENT_STATE
WRITTEN = "written"


def path_of(folder: str) -> str:
    """The path of the prepared table."""
    return os.path.join(folder, "prepared-table")


def identity(words: Sequence[str], folder: str) -> str:
    """What a prepared table belongs to besides files: the program, the host, the agent, and the command line.

    A restart adds -n to the command line (parent/start.py).
    """
    added = len(words) > 1 and words[-1] == "-n" and not words[-2].startswith("-")
    program = (__version__, os.path.dirname(os.path.abspath(__file__)))  # an installed version has its own folder
    agent = (surroundings_io.find_namespace_name(), surroundings_io.is_service())
    return repr((*program, os.uname().nodename, *agent, folder, *(words[:-1] if added else words)))


def answer(question: str) -> str:
    """The present answer to a question about a path."""
    path = question.partition(" ")[2]
    try:
        if question.startswith(FILE):
            with open(path, "rb") as file:
                return digest(file.read(min(MAX_FILE_SIZE, os.fstat(file.fileno()).st_size + _EXTRA_READ_SIZE)))
        if question.startswith(FOLDER):
            return listing(os.listdir(path))
        if os.path.isdir(path):
            return "drains" if os.listdir(path) else ""
        with open(path, "rb") as file:
            return "" if file.read(len(_IDLE_LEDGER)) == _IDLE_LEDGER else "drains"
    except FileNotFoundError:
        return ""
    except OSError as error:
        return str(error)


def send(words: Sequence[str]) -> bool:
    """Send the prepared table if it is that of this command line, and the kernel has no service yet; return whether it
    was sent. A damaged one is ignored with a message.

    Nothing is sent where another engine may run, nor where the processes of a former agent go on.
    """
    found = _find(words)
    if found is None:
        return False
    path, prepared = found
    try:
        if any(answer(question) != recorded for question, recorded in prepared.inputs.items()):
            return False
        if os.path.exists(prepared.left) or _is_running(PID_FILE):
            return False
        with _ipvs() as ipvs:
            if not ipvs.is_empty():
                return False
            _write(prepared.left, prepared.report.encode())
            ipvs.send_all(prepared.batches)  # what is refused the checker repeats and logs
    except (FileNotFoundError, NoIpvsError):
        return False
    except (OSError, ValueError) as error:
        _warn_unused(path, error)
        return False
    return True


def _find(words: Sequence[str]) -> tuple[str, PreparedTable] | None:
    """The path and content of this command line's table. The agent's directory is known only after reading the file."""
    others = os.path.join(STATE, OTHER_AGENTS)
    if "--socket" in words[:-1]:
        folders = [os.path.dirname(words[words.index("--socket") + 1])]
    elif os.access(others, os.R_OK):
        folders = [STATE, *(os.path.join(others, name) for name in os.listdir(others))]
    else:
        folders = [STATE]
    for path in map(path_of, folders):
        try:
            prepared = unpack(_read(path))
            if prepared.identity == identity(words, os.getcwd()):
                return path, prepared
        except (FileNotFoundError, PermissionError):
            continue
        except (OSError, ValueError) as error:
            _warn_unused(path, error)
    return None


def _warn_unused(path: str, error: Exception) -> None:
    print(f"lvs-agent: the prepared table {path} is not used: {error}", file=sys.stderr)


def remove_sent_services(words: Sequence[str]) -> None:
    """Remove the services that `send` has sent for this command line, because the agent does not start."""
    import json  # noqa: PLC0415 - see above

    from ..ipc import handover_file  # noqa: PLC0415
    from ..ipvs.diff import diff  # noqa: PLC0415
    from ..ipvs.netlink_io import Ipvs  # noqa: PLC0415
    from ..ipvs.table import ServiceKey  # noqa: PLC0415

    found = _find(words)
    if found is None:
        return
    left = found[1].left
    report = handover_file.last_report("checker", left)
    if "prepared" not in report:
        return  # nothing was sent
    try:
        with Ipvs() as ipvs:
            ipvs.apply(diff(ipvs.dump([ServiceKey(*key) for key in json.loads(report["services"])]), {}))
        os.unlink(left)
    except OSError as error:
        print(f"lvs-agent: the prepared table stays in the kernel: {error}", file=sys.stderr)


def _ipvs() -> IpvsSocket:
    """The socket; at the first start after boot the module may have to be loaded."""
    try:
        return IpvsSocket()
    except NoIpvsError:
        os.waitpid(os.posix_spawnp("modprobe", ["modprobe", "-q", "ip_vs"], os.environ), 0)
        return IpvsSocket()


def _is_running(pid_file: str) -> bool:
    """Whether a pid file names a running process."""
    try:
        with open(pid_file, encoding="ascii") as file:
            return os.path.exists(f"/proc/{int(file.read())}")
    except (OSError, ValueError):
        return False


def _read(path: str) -> bytes:
    """The content of a file that only the user of this process can have written. Raises OSError, DamagedTableError."""
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC)
    with open(descriptor, "rb") as file:
        status = os.fstat(descriptor)
        if (
            status.st_mode & 0o170077 != 0o100000 or status.st_uid != os.geteuid()
        ):  # a regular file, for its owner alone
            raise DamagedTableError("users other than root may have written it")
        if status.st_size > MAX_FILE_SIZE:
            raise DamagedTableError(f"it is larger than {MAX_FILE_SIZE >> 20} MiB")
        return file.read(status.st_size)


def write_input(path: str) -> None:
    """Write the table on standard input, and print WRITTEN or the reason why not (parent/table_store_io.py)."""
    data = sys.stdin.buffer.read()
    unpack(data)  # only a part has come if the parent has ended
    try:
        write(path, data)
    except OSError as error:
        print(error.strerror)
    else:
        print(WRITTEN)


def write(path: str, data: bytes) -> None:
    """Write the packed table for the next start, if it differs from the one that is there. Raises OSError."""
    try:
        if _read(path) == data:
            return
    except (OSError, DamagedTableError):
        pass  # it is replaced
    os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
    _write(path, data)


def _write(path: str, data: bytes) -> None:
    """Replace a file atomically, readable for root only."""
    os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
    replace_file(path, data)  # with fsync: a director may start next after a power cut
