# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says whether the daemon of a systemd unit runs, which its state `active` does not. Pure.

The unit of an init script stays active after its daemon has died, and so does an umbrella such as Debian's
postfix.service, which only pulls in its parts. But a script may also start no daemon, or one that leaves the unit. So
a missing process is a failure only where the unit has had one since the host booted.

The functions yield their questions and are sent the answers, so that D-Bus and systemctl can both supply them.
"""

from __future__ import annotations

import os
import re
from collections.abc import Generator
from typing import Callable, NamedTuple

ENDED, UNKNOWN = "active, but its daemon has ended", "active, but systemd sees no daemon"
RUNNING_STATES = ("active", "reloading", "refreshing", UNKNOWN)
UNUSABLE_STATES = ("not-found", "bad-setting", "error")
"""The values of LoadState for a unit that does not exist or has a faulty file."""
_DAEMON_TYPES = ("forking", "notify", "notify-reload", "dbus")
_KILLED = "2"
"""ExecMainCode after a signal: CLD_KILLED."""
_NO_TASKS = ("", "0", "[not set]", str(2**64 - 1))

Question = tuple[str, str]
"""A unit and one of its properties. The answer is the text that `systemctl show` prints."""


class Result(NamedTuple):
    """state: ActiveState, LoadState, ENDED or UNKNOWN. daemons: the unit and its parts, as far as they have one."""

    state: str
    daemons: tuple[str, ...] = ()


def examine(unit: str, had_daemon: Callable[[str], bool]) -> Generator[Question, str, Result]:
    """Return the state of a unit. had_daemon: tells whether a unit has had a daemon since the boot.

    Each `yield` asks for a property. A unit with a running daemon needs only the first.
    """
    sub_state = yield unit, "SubState"
    if sub_state == "running":
        return Result("active", (unit,))
    if sub_state == "dead":  # also any name that systemd cannot load
        load_state = yield unit, "LoadState"
        return Result("inactive" if load_state == "loaded" else load_state)
    if sub_state == "active" and unit.endswith(".target"):
        result = yield from _examine_parts(unit, had_daemon)
        return Result("active") if result.state == UNKNOWN else result
    if sub_state != "exited":
        return Result((yield unit, "ActiveState"))
    # The unit is active, but its main process has exited.
    if (yield unit, "Type") in _DAEMON_TYPES:
        return Result(ENDED if had_daemon(unit) else UNKNOWN)
    if (yield from is_umbrella(unit)):
        return (yield from _examine_parts(unit, had_daemon))
    if (yield unit, "ExecMainCode") == _KILLED:
        return Result(ENDED)
    has_left_process = (yield unit, "TasksCurrent") not in _NO_TASKS  # systemd would not notice its end
    return Result(UNKNOWN if has_left_process else "active")


def is_unwatchable(unit: str) -> Generator[Question, str, bool]:
    """Return whether systemd could not tell of the end of a unit's daemon. The unit need not be active."""
    result = yield from examine(unit, lambda _unit: False)
    if result.state == "inactive" and (yield from is_umbrella(unit)):
        return not (yield from list_parts(unit))
    return result.state == UNKNOWN


def is_umbrella(unit: str) -> Generator[Question, str, bool]:
    """Return whether a service does nothing by itself: it starts only `true`, and has no command to stop."""
    paths = re.findall(r"\bpath=(\S+)", (yield unit, "ExecStart"))
    if [os.path.basename(path) for path in paths] != ["true"]:
        return False
    return not (yield unit, "ExecStop")


def list_parts(unit: str) -> Generator[Question, str, list[str]]:
    """Return the units that stop with this one, and that it starts or that are instances of its template."""
    members = (yield unit, "ConsistsOf").split()
    started = (yield unit, "Wants").split() + (yield unit, "Requires").split()
    instance_prefix = unit.rpartition(".")[0] + "@"
    return sorted(member for member in members if member in started or member.startswith(instance_prefix))


def _examine_parts(unit: str, had_daemon: Callable[[str], bool]) -> Generator[Question, str, Result]:
    """Return the state of an umbrella: it runs while one of its parts does, and none has crashed.

    A stopped part is no failure, because an operator may well stop one of several.
    """
    states = {}
    for part in (yield from list_parts(unit)):
        states[part] = yield part, "ActiveState"
    running = [part for part, state in states.items() if state in RUNNING_STATES]
    failed = [part for part, state in states.items() if state == "failed"]
    if running:
        return Result(ENDED) if any(map(had_daemon, failed)) else Result("active", (unit, *running))
    return Result(ENDED if failed or had_daemon(unit) else UNKNOWN)
