# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets and removes the rules of takeover_filter.py or partition_guard.py: by nft, else by iptables."""

from __future__ import annotations

import contextlib
import logging
import os
import subprocess
from typing import TYPE_CHECKING

from ..paths import SYSTEM_SEARCH_PATH

if TYPE_CHECKING:
    from .partition_guard import PartitionGuard
    from .takeover_filter import TakeoverFilter

log = logging.getLogger("peers")

COMMAND_TIMEOUT = 5.0
_RESTORE: tuple[tuple[str, str], ...] = (
    ("iptables-restore", "ip6tables-restore"),
    ("iptables-legacy-restore", "ip6tables-legacy-restore"),
)


class Rules:
    """The rules on this host."""

    def __init__(self) -> None:
        self._wanted: TakeoverFilter | PartitionGuard | None = None
        self._by: tuple[str, ...] = ()
        """The programs that may have set rules."""
        self._failing: set[str] = set()
        """The programs that refused the rules while another one worked."""

    def set(self, wanted: TakeoverFilter | PartitionGuard) -> None:
        """Set the rules. If no program works, log that connections a few seconds old may break at the switch."""
        self.remove()
        self._wanted = wanted
        if not wanted.addresses:
            return
        if self._set(("nft", wanted.nft())):
            return
        for programs in _RESTORE:
            texts = [wanted.iptables(wide=wide) for wide in (False, True)]
            if all(not text or self._set((program, "--noflush"), text) for program, text in zip(programs, texts)):
                return
        self._failing.clear()
        log.warning("neither nft nor iptables works here: connections that began in this moment may break")

    def _set(self, words: tuple[str, ...], text: str = "") -> bool:
        worked = False if words[0] in self._failing else _run(words, text)
        if worked is False:
            self._failing.add(words[0])
        else:
            self._by += words[:1]
        return bool(worked)

    def remove(self) -> None:
        """Remove the rules."""
        by, self._by = self._by, ()
        for program in by:
            if self._wanted is not None:
                _remove(program, self._wanted)

    def remove_leftovers(self, *kinds: TakeoverFilter | PartitionGuard) -> None:
        """Remove rules of these kinds that a killed process may have left."""
        if not _run(("nft", "; ".join(kind.nft_removal() for kind in kinds))):
            self._failing.add("nft")
            for program in _find_legacy_programs():
                for kind in kinds:
                    _remove(program, kind)


def _remove(program: str, kind: TakeoverFilter | PartitionGuard) -> None:
    if program == "nft":
        _run(("nft", kind.nft_removal()))
    else:
        _run((program, "--noflush"), kind.iptables_removal())


def _find_legacy_programs() -> list[str]:
    """The programs that can reach a loaded table `mangle` of the kernel's older packet filter."""
    programs: list[str] = []
    for family, name in enumerate(("ip_tables_names", "ip6_tables_names")):
        with contextlib.suppress(OSError), open(f"/proc/net/{name}", encoding="ascii") as file:
            programs += [pair[family] for pair in _RESTORE] if "mangle" in file.read().split() else []
    return programs


def _run(words: tuple[str, ...], text: str = "") -> bool | None:
    """Whether the program succeeded; None if it took too long, so that this is not known."""
    try:
        done = subprocess.run(
            words,
            input=text.encode(),
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            timeout=COMMAND_TIMEOUT,
            check=False,
            env={**os.environ, "PATH": f"{os.environ.get('PATH', '')}:{SYSTEM_SEARCH_PATH}"},
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        log.debug("%s: %s", words[0], error)
        return False if isinstance(error, OSError) else None
    if done.returncode:
        log.debug("%s: %s", words[0], done.stderr.decode(errors="replace").strip())
    return done.returncode == 0
