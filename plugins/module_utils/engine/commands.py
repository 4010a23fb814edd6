# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemctl commands that run one engine and stop the other one; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from . import alias

ENGINES: dict[str, str] = {"agent": "lvs-agent.service", "keepalived": "keepalived.service"}


class Unit(NamedTuple):
    """The state of a unit in `systemctl show`: LoadState, ActiveState and UnitFileState.

    has_alias, lacks_alias: for the agent, whether any part of its second name (alias.py) is there, or is missing.
    """

    load: str
    active: str
    enabled: str
    has_alias: bool = False
    lacks_alias: bool = False

    @property
    def exists(self) -> bool:
        return self.load == "loaded"

    @property
    def runs(self) -> bool:
        return self.active in ("active", "reloading")

    @property
    def rests(self) -> bool:
        return self.active in ("inactive", "failed") and self.enabled != "enabled"


Command = tuple[str, ...]
"""The arguments for systemctl, or one of the two commands below, which alias.py implements."""
ADD_ALIAS: Command = ("alias", alias.NAME)
REMOVE_ALIAS: Command = ("unalias", alias.NAME)


class UnitError(Exception):
    """The unit of the engine cannot be used. The message says why."""


def plan_commands(units: Mapping[str, Unit], engine: str | None, reload: bool, restart: bool) -> tuple[Command, ...]:
    """The arguments for systemctl, in order, so that only `engine` runs. None stops all engines. Raises UnitError.

    A running engine gets a new configuration by a reload and not by a restart, because a restart gives up the virtual
    addresses. `restart` is for a new version of the program.
    """
    orders: list[Command] = []
    for name, unit in units.items():
        if name != engine and unit.exists and not unit.rests:
            orders.append(("disable", "--now", ENGINES[name]))
        if name != engine and unit.has_alias:
            orders.append(REMOVE_ALIAS)
    if engine is None:
        return tuple(orders)
    unit = units[engine]
    if not unit.exists:
        raise UnitError(f"{ENGINES[engine]} is {unit.load}: it cannot be started")
    if unit.enabled not in ("enabled", "static"):
        orders.append(("enable", *(["--no-reload"] if unit.lacks_alias and not unit.runs else []), ENGINES[engine]))
    if unit.lacks_alias and not unit.runs:
        orders.append(ADD_ALIAS)
    if not unit.runs:
        orders.append(("start", ENGINES[engine]))
    elif restart or reload:
        orders.append(("restart" if restart else "reload", ENGINES[engine]))
    if unit.lacks_alias and unit.runs:
        orders.append(ADD_ALIAS)  # last: its new parent continues without a gap only with the file that is loaded
    return tuple(orders)


def reloads_before_start(orders: Sequence[Command]) -> bool:
    """Whether the commands make systemd read its unit files before they start the engine. Each reload takes seconds."""
    return list(orders[-2:]) == [ADD_ALIAS, ("start", ENGINES["agent"])]


def switch_back_script(engine: str, previous: str | None) -> list[str]:
    """The shell lines that stop and disable `engine` and enable `previous`, wherever the switch was interrupted."""
    stop = f"systemctl disable --now {ENGINES[engine]} || :"
    # While the alias is there, keepalived's name would stop the agent.
    lines = [stop, *alias.remove_script()] if engine == "agent" else [f"[ -L {alias.LINK} ] || {stop}"]
    if previous == "agent":
        lines += [f"if ! systemctl is-active --quiet {ENGINES[previous]}; then", *alias.add_script(), "fi"]
    return [*lines, *([f"systemctl enable {ENGINES[previous]} || :"] if previous else [])]


def restore_commands(unit: Unit, enabled: bool, ran: bool, engine: str = "keepalived") -> tuple[Command, ...]:
    """The arguments for systemctl that enable and start an engine again, if it was enabled and running before."""
    if not unit.exists:
        return ()
    enable = [("enable", ENGINES[engine])] if enabled and unit.enabled != "enabled" else []
    return (*enable, *([("start", ENGINES[engine])] if ran and not unit.runs else []))
