# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls systemd, and the running agent over its socket."""

from __future__ import annotations

import functools
import hashlib
import json
import os
import socket
import time
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, cast

from ..optional_io import read_text
from ..paths import CONTROL_SOCKET, SYSTEMD_MARKER
from ..signature import send_to_any_version
from . import alias, floating_units_io, layout, versions
from .commands import ADD_ALIAS, ENGINES, REMOVE_ALIAS, Command, Unit

if TYPE_CHECKING:
    from ..interfaces import Run
    from ..status_types import Response, Status


CONTROL = CONTROL_SOCKET
_ANSWER_TIMEOUT = 20.0  # seconds to wait for an answer of the agent, which may have to ask its child processes first
RESTART_PATIENCE = 20.0
"""The time in seconds for which a restart of the agent may make no progress."""
RESTART_TIMEOUT = 90.0
"""The longest time in seconds for a restart that makes progress. systemd allows as much for a start."""
_RELOAD_AGENT: Command = ("reload", ENGINES["agent"])
_DISABLE_AGENT: Command = ("disable", "--now", ENGINES["agent"])
_RESTART_AGENT: Command = ("restart", ENGINES["agent"])
_SHOW_ATTEMPTS = 3
_PROPERTIES = ("Id", "LoadState", "ActiveState", "UnitFileState")


class ServiceError(Exception):
    """A systemd command failed. The message has its error output and the end of the unit's journal."""


class RefusedFileError(ServiceError):
    """The agent goes on with its old configuration file."""


def show_engines(run: Run, properties: Sequence[str]) -> list[dict[str, str]]:
    """These properties, among them Id, of each engine's unit. Raises ServiceError.

    On a very busy host systemctl can time out, or end with status 0 and no output. That says nothing about the units,
    so it is asked again.
    """
    words = ["systemctl", "show", f"--property={','.join(properties)}", *ENGINES.values()]
    failure = ""
    for _attempt in range(_SHOW_ATTEMPTS):
        status, text, error = run(words)
        blocks = [dict(row.split("=", 1) for row in part.splitlines() if "=" in row) for part in text.split("\n\n")]
        if not status and sum("Id" in block for block in blocks) == len(ENGINES):
            return [block for block in blocks if "Id" in block]
        failure = f"exit {status}: {error.strip() or repr(text)}"
    raise ServiceError(f"{' '.join(words)}: {failure}")


def read_units(run: Run) -> dict[str, Unit]:
    """The units of all engines. Raises ServiceError.

    While keepalived's name is an alias of the agent, its unit is given as it will be without the alias.
    """
    if not os.path.isdir(SYSTEMD_MARKER):
        raise ServiceError(
            "systemd does not run this host: set service_manager (director_service_manager) to none,"
            " or for tests lvs_container to true"
        )
    blocks = show_engines(run, _PROPERTIES)
    names = {service: engine for engine, service in ENGINES.items()}
    units = {
        names[block["Id"]]: Unit(block["LoadState"], block["ActiveState"], block.get("UnitFileState", ""))
        for block in blocks
        if block["Id"] in names
    }
    merged = all(block["Id"] == ENGINES["agent"] for block in blocks)
    if merged:
        installed = any(os.access(path, os.X_OK if "init.d" in path else os.F_OK) for path in alias.ORIGINAL_UNITS)
        units["keepalived"] = Unit("loaded", "inactive", "disabled") if installed else Unit("not-found", "inactive", "")
    missing = set(ENGINES) - set(units)
    if missing:
        raise ServiceError(f"systemctl show does not list {', '.join(sorted(missing))}: {blocks}")
    linked = os.path.realpath(alias.LINK) == os.path.realpath(layout.UNIT)
    saved = any(os.path.lexists(path + alias.SAVED_SUFFIX) for path in (alias.LOCAL_UNIT, alias.LINK))
    complete = linked and (merged or units["keepalived"].load == "masked")
    units["agent"] = units["agent"]._replace(has_alias=linked or merged or saved, lacks_alias=not complete)
    return units


def ask_agent(command: str, path: str = CONTROL, **words: object) -> Response | None:
    """The answer of the running agent to a command. None if no agent answers. words: the arguments of the command."""
    request = {"command": command, **words}
    return cast("Response | None", send_to_any_version(functools.partial(_send_request, path), request))


def _send_request(path: str, request: Mapping[str, object]) -> Response | None:
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as control:
            control.settimeout(_ANSWER_TIMEOUT)
            control.connect(path)
            control.sendall(json.dumps(request).encode() + b"\n")
            with control.makefile("rb") as lines:
                answer = json.loads(lines.readline() or b"null")
    except (OSError, ValueError):
        return None
    return cast("Response", answer) if isinstance(answer, dict) else None


def describe_old_agent() -> str:
    """Return why a play must leave the running agent alone, or ''."""
    return versions.describe_too_old((ask_agent("ping") or {}).get("version", ""))


def extract_status(response: Response | None) -> Status | None:
    """Return the status in the agent's response to `status`, or None if there is none."""
    return response.get("status") if response and response.get("ok") else None


def is_stale(answer: Response | None) -> bool:
    """Whether the configuration file has changed since the agent loaded it. answer: the agent's answer to `status`."""
    if not answer or not answer.get("ok"):
        return False
    config = answer["status"]["config"]
    try:
        with open(config["file"], "rb") as file:
            return bool(hashlib.sha256(file.read()).hexdigest() != config["sha256"])
    except OSError:
        return False


def is_outdated(answer: Response | None) -> bool:
    """Whether the running agent is another version than the installed one. That is so if a play ended before the
    restart."""
    if not answer or not answer.get("ok"):
        return False
    version = os.path.basename(answer["status"].get("program", ""))  # the Debian package has it in another directory
    return os.path.islink(layout.CURRENT) and version != os.path.basename(os.path.realpath(layout.CURRENT))


def _reload_agent(run: Run) -> None:
    """Reload the agent over its control socket. Unlike systemd, the agent then reports whether it accepted the file."""
    answer = ask_agent("reload")
    if answer is None:
        _run_checked(run, ["systemctl", *_RELOAD_AGENT])
    elif not answer["ok"]:
        refused = "\n".join(answer.get("findings", ()) or [str(answer.get("error"))])
        raise RefusedFileError(f"lvs-agent keeps its old configuration, because it refuses the new one:\n{refused}")


def _restart_agent(run: Run) -> None:
    """Replace the running agent by the installed version without an interruption, over its control socket.

    An agent that does not respond is restarted by systemd.
    """
    # A restart that also loads a changed file ends the old VRRP process before the new one is ready.
    before = ask_agent("status")
    if is_stale(before):
        _reload_agent(run)
        ask_agent("status")  # the children answer it after they have applied the file
    answer = ask_agent("restart")
    if answer is None:
        _run_checked(run, ["systemctl", *_RESTART_AGENT])
        return
    if not answer["ok"]:
        refused = "\n".join(answer.get("findings", ()) or [str(answer.get("error"))])
        raise ServiceError(f"lvs-agent was not restarted, because it refuses its configuration:\n{refused}")
    status = extract_status(before)
    _wait_for_restart(status.get("pid", 0) if status else 0)


def _wait_for_restart(parent: int) -> None:
    """Wait until the new agent is ready, as long as its starting processes use the CPU. Raises ServiceError.

    parent: the pid of the agent, which a restart keeps. The old children serve meanwhile.
    """
    began = progressed = time.monotonic()
    first_pids: dict[str, int] = {}  # a child that dies again and again makes no progress
    seen: set[tuple[str, int]] = set()
    while True:
        answer = ask_agent("status")
        status = extract_status(answer)
        starting = _list_starting(status) if status else {"parent": parent}
        if not starting and not is_outdated(answer):
            return
        usage = {(name, _read_cpu_ticks(first_pids.setdefault(name, pid))) for name, pid in starting.items() if pid}
        now = time.monotonic()
        if not usage <= seen:
            progressed = now
            seen |= usage
        if now - progressed > RESTART_PATIENCE or now - began > RESTART_TIMEOUT:
            waiting = f"not ready: {', '.join(starting)}" if starting else "the old program still runs"
            raise ServiceError(
                f"lvs-agent did not restart with the installed version within {now - began:.0f} s ({waiting}):"
                " see `journalctl -u lvs-agent` and the load of this director"
            )
        time.sleep(0.1)


def _list_starting(status: Status) -> dict[str, int]:
    """Return the pid of each child that is not ready, or 0 if it has none."""
    processes = status.get("processes", {})
    return {name: int(process.get("pid") or 0) for name, process in processes.items() if not process.get("ready")}


def _read_cpu_ticks(pid: int) -> int:
    """Return the CPU time of a process (utime and stime in proc_pid_stat(5)), or 0 if it is gone."""
    fields = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
    return sum(map(int, fields[11:13]))


def carry_out(run: Run, orders: Sequence[Command]) -> None:
    """Run the commands in order. Raises ServiceError at the first one that fails."""
    for order in orders:
        if order in (ADD_ALIAS, REMOVE_ALIAS):
            _change_alias(run, order)
            continue
        if order == _RELOAD_AGENT:
            _reload_agent(run)
            continue
        if order == _RESTART_AGENT:
            _restart_agent(run)
            continue
        try:
            _run_checked(run, ["systemctl", *order])
        except ServiceError as error:
            raise ServiceError(f"{error}\n{_journal(run, order[-1])}") from error
        if order == _DISABLE_AGENT:  # nothing would start the units of `run` any more
            floating_units_io.free_units(floating_units_io.find_permits(CONTROL))


def _change_alias(run: Run, order: Command) -> None:
    lines = alias.add_script() if order == ADD_ALIAS else alias.remove_script()
    status, _out, error = run(["sh", "-ec", "\n".join(lines)])
    if status:
        raise ServiceError(f"{' '.join(order)}: exit {status}: {error.strip()}")


def _journal(run: Run, service: str) -> str:
    words = ["journalctl", "--no-pager", "--lines=20", "--output=cat", f"--unit={service}"]
    return f"The last lines of its journal:\n{run(words)[1]}".strip()


def _run_checked(run: Run, words: list[str]) -> str:
    status, out, error = run(words)
    if status:
        raise ServiceError(f"{' '.join(words)}: exit {status}: {error.strip()}")
    return out
