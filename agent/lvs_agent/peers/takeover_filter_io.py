# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets and removes the rules of takeover_filter.py or partition_filter.py: by nft, else by iptables."""

from __future__ import annotations

import contextlib
import logging
import os

from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import TIMED_OUT, run_program

from ..system.nftables_io import INET, lacks_rules
from .partition_filter import TABLE, PartitionFilter
from .takeover_filter import TakeoverFilter

log = logging.getLogger("peers")

_RESTORE: tuple[tuple[str, str], ...] = (
    ("iptables-restore", "ip6tables-restore"),
    ("iptables-legacy-restore", "ip6tables-legacy-restore"),
)


class Rules:
    """The rules on this host."""

    def __init__(self) -> None:
        self._wanted: TakeoverFilter | PartitionFilter | None = None
        self._by: tuple[str, ...] = ()
        """The programs that may have set rules."""
        self._failing: set[str] = set()
        """The programs that refused the rules while another one worked."""
        self._is_set = self._warned = False

    def set(self, wanted: TakeoverFilter | PartitionFilter) -> bool:
        """Set the rules, and return whether that worked. If not, log once that young connections may break."""
        is_empty = not wanted.addresses and not wanted.servers
        # a renewal leaves no moment without rules: nft replaces them in one transaction, and iptables' do not expire
        if self._by != ("nft",) or is_empty:
            if self._is_set and (wanted == self._wanted or self._replace_by_iptables(wanted)):
                self._wanted = wanted
                return True
            self.remove()
        self._wanted = wanted
        worked = is_empty or self._set(("nft", wanted.nft())) or self._set_by_iptables(wanted)
        if not worked:
            self._failing.clear()
            if not self._warned:
                log.warning("neither nft nor iptables works here: a failover breaks the newest connections")
        self._is_set, self._warned = worked, not worked
        return worked

    def is_lost(self, present: TakeoverFilter | PartitionFilter) -> bool:
        """Return whether another program has removed a partition filter. Takeover filters are renewed anyway."""
        if not isinstance(present, PartitionFilter):
            return False
        is_lost = lacks_rules(INET, TABLE, 1) if self._by == ("nft",) else _lacks_iptables_rules(present)
        self._is_set = not is_lost
        return is_lost

    def _replace_by_iptables(self, wanted: TakeoverFilter | PartitionFilter) -> bool:
        """Replace the rules of each family in one transaction, if the same families have rules afterwards."""
        texts = {wide: wanted.iptables(wide=wide) for wide in (False, True)}
        programs = {program.startswith("ip6"): program for program in self._by if program != "nft"}
        if len(programs) != len(self._by) or programs.keys() != {wide for wide, text in texts.items() if text}:
            return False
        removal = wanted.iptables_removal().removesuffix("COMMIT\n")
        for wide, program in programs.items():
            if not _run((program, "--noflush"), removal + texts[wide].removeprefix("*mangle\n")):
                return False
        return True

    def _set_by_iptables(self, wanted: TakeoverFilter | PartitionFilter) -> bool:
        texts = [wanted.iptables(wide=wide) for wide in (False, True)]
        return any(
            all(not text or self._set((program, "--noflush"), text) for program, text in zip(programs, texts))
            for programs in _RESTORE
        )

    def _set(self, words: tuple[str, ...], text: str = "") -> bool:
        worked = False if words[0] in self._failing else _run(words, text)
        if worked is False:
            self._failing.add(words[0])
        elif words[0] not in self._by:
            self._by += words[:1]
        return bool(worked)

    def remove(self) -> bool:
        """Remove the rules. Return False if a program took too long, so that some may be left."""
        self._is_set = False
        if self._wanted is not None:
            self._by = tuple(program for program in self._by if _remove(program, self._wanted) is None)
        return not self._by

    def remove_leftovers(self) -> None:
        """Remove the rules of both filters that a killed process may have left."""
        kinds = (PartitionFilter(), TakeoverFilter())
        if not _run(("nft", "; ".join(kind.nft_removal() for kind in kinds))):
            self._failing.add("nft")
            for program in _find_legacy_programs():
                for kind in kinds:
                    _remove(program, kind)


def _lacks_iptables_rules(wanted: PartitionFilter) -> bool:
    """Return whether the rules of a family are known to be gone. It runs no program."""
    try:
        lists = os.listdir("/proc/net/xt_recent")
    except OSError:
        return False
    return any(
        wanted.iptables(wide=wide) and wanted.name_list("young", wide=wide) not in lists for wide in (False, True)
    )


def _remove(program: str, kind: TakeoverFilter | PartitionFilter) -> bool | None:
    if program == "nft":
        return _run(("nft", kind.nft_removal()))
    return _run((program, "--noflush"), kind.iptables_removal())


def _find_legacy_programs() -> list[str]:
    """The programs that can reach a loaded table `mangle` of the kernel's older packet filter."""
    programs: list[str] = []
    for family, name in enumerate(("ip_tables_names", "ip6_tables_names")):
        with contextlib.suppress(OSError), open(f"/proc/net/{name}", encoding="ascii") as file:
            programs += [pair[family] for pair in _RESTORE] if "mangle" in file.read().split() else []
    return programs


def _run(words: tuple[str, ...], text: str = "") -> bool | None:
    """Whether the program succeeded; None if it took too long, so that this is not known."""
    result = run_program(words, text)
    if result.status:
        log.debug("%s: %s", words[0], result.stderr.strip())
    return None if result.status == TIMED_OUT else result.status == 0
