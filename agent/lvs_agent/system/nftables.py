# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nft(8) commands that remove or replace a table. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import NamedTuple

PLAIN_INTERFACE = re.compile(r"[\w.@+-]+\Z", re.ASCII)
"""nft and ip's batches have no way to quote every name of an interface."""


class Table(NamedTuple):
    """A table, of the family inet or netdev."""

    name: str
    content: tuple[str, ...]
    """The commands that add its sets, chains and rules."""
    namespace: str | None = None
    """The name of its network namespace, if that is not the agent's."""
    family: str = "inet"

    def count_rules(self) -> int:
        """Return how many rules the kernel lists for it."""
        return sum(command.startswith("add rule ") for command in self.content)


def name_table(name: str, instance: str | None) -> str:
    """Return the name that a table has for the agent with this `instance`."""
    return re.sub(r"\W", "_", f"{name}_{instance}", flags=re.ASCII) if instance else name


def keep_nat(name: str) -> Table:
    """Return a table that begins no NAT. Without any such chain, the kernel would stop translating open connections."""
    chain = f"inet {name} keep"
    rules = (f"add chain {chain} {{ type nat hook postrouting priority 90; }}", f"add rule {chain} ct state new accept")
    return Table(name, rules)


def change_table(present: Table | None, wanted: Table | None) -> str:
    """Return commands that replace one table by another in one transaction. None is no table."""
    commands = [] if present is None else [remove_table(present.family, present.name)]
    if wanted is not None:
        commands.append(replace_table(wanted.family, wanted.name, wanted.content))
    return "\n".join(commands)


def remove_table(family: str, name: str) -> str:
    """Return commands that remove a table, whether or not it exists."""
    return f"add table {family} {name}\ndelete table {family} {name}"


def replace_table(family: str, name: str, content: Iterable[str]) -> str:
    """Return commands that replace a table in one transaction. content: those that add its sets, chains and rules."""
    return "\n".join((remove_table(family, name), f"add table {family} {name}", *content))
