# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers for the next agent which probes have passed, so that a restart in an outage ends no alarm. Pure."""

from __future__ import annotations

import zlib
from collections.abc import Collection
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..memory import Memory
    from .plan import Probe


class Passes:
    """A pass counts only for the same sender, request and forwarding methods."""

    def __init__(self, memory: Memory) -> None:
        self._memory = memory
        self._digests = memory.recall(int)
        for subject, digest in self._digests.items():
            memory.keep(subject, digest)

    def has_passed(self, sender: str, probe: Probe, methods: Collection[int]) -> bool:
        """Return whether this director has seen the probe served."""
        return self._digests.get(_name_subject(sender, probe)) == _digest(probe, methods)

    def add(self, sender: str, probe: Probe, methods: Collection[int]) -> None:
        """Note a served probe."""
        subject = _name_subject(sender, probe)
        self._digests[subject] = _digest(probe, methods)
        self._memory.keep(subject, self._digests[subject])

    def discard(self, sender: str, probe: Probe) -> None:
        """Note that a probe fails with an excuse, which the next agent may be unable to see."""
        subject = _name_subject(sender, probe)
        self._digests.pop(subject, None)
        self._memory.forget(subject)

    def save(self) -> None:
        """Store what has changed."""
        self._memory.save()


def _name_subject(sender: str, probe: Probe) -> str:
    return f"{sender} {probe.target['service']}"


def _digest(probe: Probe, methods: Collection[int]) -> int:
    request = probe.target["request"]
    parts = (request["payload"], request["tls_name"], probe.has_snat, sorted(methods))
    return zlib.crc32(repr(parts).encode(), request.get("is_dns", False))
