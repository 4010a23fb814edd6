# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a command to the changes of the ledger that give it its effect, however the server was spelled. Pure.

ADDRESS and ADDRESS:PORT are different keys for the same server. Changing only the one that the command names would
leave the server drained under the other. That gets a tombstone even if nothing is set for it here, so that a command
on another director shows as a conflict. Shared with the agent.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from .ledger import ALL_PORTS, DRAIN, Key, Period, Setting


def plan_changes(
    settings: Mapping[Key, Setting], key: Key, setting: Setting | None, ports: Collection[int]
) -> dict[Key, Setting | None]:
    """Return the new setting of each affected key; None ends one. Raises ValueError with a text for the operator.

    ports: those on which the address is a server.
    """
    if key.port == ALL_PORTS:
        ended = [each for each in settings if each.whole == key]
        if not isinstance(setting, Period):  # two drains do not contradict each other
            ended += (key._replace(port=port) for port in sorted(ports))
        return {**dict.fromkeys(ended), key: setting}
    whole = settings.get(key.whole)
    if whole is None and setting is None and key.port in ports:
        return {key.whole: None, key: None}
    would_cut = isinstance(whole, Period) and whole.deadline is not None
    if whole is None or (setting is not None and not would_cut):
        return {key: setting}
    if key.port not in ports or ALL_PORTS in ports:
        remedy = "write it" if key.kind == DRAIN else "reset it"
        raise ValueError(f"the {key.kind} is set for all ports of {key.address}: {remedy} without a port")
    changes: dict[Key, Setting | None] = {key.whole: None, key: setting}
    for other in (key._replace(port=port) for port in sorted(ports)):
        if other not in settings:
            changes.setdefault(other, whole)
    return changes


def apply_changes(settings: Mapping[Key, Setting], changes: Mapping[Key, Setting | None]) -> dict[Key, Setting]:
    """Return the settings after these changes."""
    return {key: setting for key, setting in {**settings, **changes}.items() if setting is not None}
