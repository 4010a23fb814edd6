# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemctl commands that run one engine and stop the other one; pure."""

from __future__ import annotations

from typing import Dict, Iterator, Mapping, NamedTuple, Optional, Tuple

ENGINES: Dict[str, str] = {"agent": "lvs-agent.service", "keepalived": "keepalived.service"}


class Unit(NamedTuple):
    """The state of a unit in `systemctl show`: LoadState, ActiveState and UnitFileState."""

    load: str
    active: str
    enabled: str

    @property
    def exists(self) -> bool:
        return self.load == "loaded"

    @property
    def runs(self) -> bool:
        return self.active in ("active", "reloading")

    @property
    def rests(self) -> bool:
        return self.active in ("inactive", "failed") and self.enabled != "enabled"


Command = Tuple[str, ...]


class UnitError(Exception):
    """The unit of the engine cannot be used. The message says why."""


def plan_commands(units: Mapping[str, Unit], engine: Optional[str], reload: bool, restart: bool) -> Tuple[Command, ...]:
    """The arguments for systemctl, in order, so that only `engine` runs. None stops all engines. Raises UnitError.

    A running engine gets a new configuration by a reload and not by a restart, because a restart gives up the virtual
    addresses. `restart` is for a new version of the program.
    """
    return tuple(_plan_commands(units, engine, reload, restart))


def _plan_commands(units: Mapping[str, Unit], engine: Optional[str], reload: bool, restart: bool) -> Iterator[Command]:
    for name, unit in units.items():
        if name != engine and unit.exists and not unit.rests:
            yield ("disable", "--now", ENGINES[name])
    if engine is None:
        return
    unit = units[engine]
    if not unit.exists:
        raise UnitError(f"{ENGINES[engine]} is {unit.load}: it cannot be started")
    if unit.enabled not in ("enabled", "static"):
        yield ("enable", ENGINES[engine])
    if not unit.runs:
        yield ("start", ENGINES[engine])
    elif restart:
        yield ("restart", ENGINES[engine])
    elif reload:
        yield ("reload", ENGINES[engine])


def restored(unit: Unit, enabled: bool, ran: bool) -> Tuple[Command, ...]:
    """The arguments for systemctl that enable and start keepalived again, if it was enabled and running before."""
    if not unit.exists:
        return ()
    enable = [("enable", ENGINES["keepalived"])] if enabled and unit.enabled != "enabled" else []
    return (*enable, *([("start", ENGINES["keepalived"])] if ran and not unit.runs else []))
