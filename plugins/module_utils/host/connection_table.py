# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the size of the hash table in which IPVS keeps its connections; pure.

The size is a parameter of the module ip_vs, so it takes effect only when the module is loaded. Unloading it would drop
all services and connections; a director that has it loaded gets the new size at its next boot.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from .settings import MODULE_OPTIONS

FILE = f"{MODULE_OPTIONS}/00-lvs-director.conf"  # read first: the last of several values counts
COMMAND_LINE = "/proc/cmdline"
MIN_BITS, MAX_BITS = 8, 20
"""What every kernel takes. Linux 6.1 replaces a value outside of them by its default."""
DEFAULT_BITS = 12
"""That of Debian's kernels."""
MEMORY_BITS_PER_BUCKET = 13
"""One bucket of 8 bytes for each 8 KiB: a thousandth of the memory. More would slow down each reading of the list of
connections, which passes the empty buckets too."""
_OPTION = re.compile(r"^[ \t]*(?:options|install)[ \t]+ip[_-]vs[ \t].*\bconn[_-]tab[_-]bits=(\d+)", re.MULTILINE)
_ARGUMENT = re.compile(r".*\bip[_-]vs\.conn[_-]tab[_-]bits=(\d+)")


class Option(NamedTuple):
    """A value of conn_tab_bits, and the file that has it."""

    bits: int
    path: str


class Facts(NamedTuple):
    """memory: in bytes. options: in the order in which the kernel gets them. loaded_bits: 0 if ip_vs is not loaded.
    unapplied: the files of the options that were written since the boot."""

    memory: int = 0
    options: tuple[Option, ...] = ()
    loaded_bits: int = 0
    is_built_in: bool = False
    unapplied: tuple[str, ...] = ()


class Choice(NamedTuple):
    """bits: for FILE; 0 if there is to be no such file."""

    bits: int
    warnings: tuple[str, ...] = ()


def parse_options(texts: Mapping[str, str]) -> tuple[Option, ...]:
    """The values in files of modprobe.d(5) and in COMMAND_LINE. texts: by path."""
    return tuple(
        Option(int(bits), path)
        for path, text in texts.items()
        for bits in (_ARGUMENT if path == COMMAND_LINE else _OPTION).findall(text.replace("\\\n", ""))
    )


def compute_bits(memory: int) -> int:
    """The size for so many bytes. They are rounded up, because the kernel reports a little less than is installed."""
    return max(DEFAULT_BITS, min(MAX_BITS, (memory - 1).bit_length() - MEMORY_BITS_PER_BUCKET))


def choose(wanted: int | None, modules: Sequence[str], facts: Facts) -> Choice:
    """What to write for a director that loads these modules. Raises ValueError.

    wanted: None for a size by the memory, 0 for none.
    """
    if wanted and not MIN_BITS <= wanted <= MAX_BITS:
        raise ValueError(
            f"conn_tab_bits: {wanted} is out of range: use {MIN_BITS} to {MAX_BITS} (the table gets 2 to this power"
            " buckets), or 0 to leave the size to the kernel"
        )
    if wanted == 0 or not any(name.replace("-", "_").startswith("ip_vs") for name in modules):
        return Choice(0)
    foreign = [option for option in facts.options if option.path != FILE]
    if foreign or facts.is_built_in:
        if wanted is None or wanted == (foreign[-1].bits if foreign else facts.loaded_bits):
            return Choice(0)
        reason = (
            f"{foreign[-1].path} sets {foreign[-1].bits}; remove one of the two"
            if foreign
            else f"ip_vs is built into the kernel; boot it with ip_vs.conn_tab_bits={wanted}"
        )
        return Choice(0, (f"conn_tab_bits {wanted} is not applied: {reason}",))
    option = Option(wanted or compute_bits(facts.memory), FILE)
    if option not in facts.options and 0 < facts.loaded_bits < option.bits:
        return Choice(option.bits, (f"{describe_growth(option, facts)}: reboot this director when it suits you",))
    return Choice(option.bits)


def find_pending(facts: Facts) -> Option | None:
    """The option by which the next boot enlarges the table. One that the last boot did not follow does not count: some
    kernels limit the size by the memory."""
    if not facts.options or facts.is_built_in:
        return None
    last = facts.options[-1]
    return last if last.path in facts.unapplied and 0 < facts.loaded_bits < last.bits else None


def describe_growth(option: Option, facts: Facts) -> str:
    """What the next boot changes."""
    return (
        f"the IPVS connection table has {2**facts.loaded_bits} buckets, and gets the {2**option.bits} of {option.path}"
        " at the next boot"
    )
