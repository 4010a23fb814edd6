# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the helper end the connections of a former master: `reset_connections`, and the flows of `send_from_vip`."""

from __future__ import annotations

import functools
import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..link.connections_io import end_connections
from ..notify.job import Job, describe_failure

if TYPE_CHECKING:
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

_IDENT = "\0reset "


class Resets:
    """Starts the resets, and keeps the failure of the last one of each instance."""

    def __init__(self, routers: Mapping[str, VirtualRouter], start: Callable[[Job], None]) -> None:
        self._routers, self._start = routers, start
        self._failures: dict[str, str] = {}

    def on_left_master(self, name: str) -> None:
        """Call it after the addresses are removed."""
        router = self._routers.get(name)
        if router is not None and router.plan.ends_connections:
            keyword = "reset_connections" if router.plan.resets_connections else "send_from_vip"
            call = functools.partial(
                end_connections,
                name,
                router.virtual,
                outgoing=router.plan.sends_from_vip,
                keeps_tcp=router.plan.finishes_connections,
                incoming=router.plan.resets_connections,
            )
            self._start(Job((f"of {name}",), ident=_IDENT + name, capture=True, keyword=keyword, call=call))

    def take_results(self, results: list[tuple[str, int]], outputs: Mapping[str, str]) -> list[tuple[str, int]]:
        """Evaluate the results of resets, and return the others. outputs: the failures, by ident."""
        others = []
        for ident, status in results:
            if not ident.startswith(_IDENT):
                others.append((ident, status))
                continue
            name = ident[len(_IDENT) :]
            self._failures.pop(name, None)
            if status:
                failure = outputs.get(ident) or f"its process {describe_failure(status)}"
                self._failures[name] = f"({name}) its connections were not reset at the last move: {failure}"
                log.error("%s", self._failures[name])
        return others

    def list_problems(self) -> list[Finding]:
        """One problem for each instance whose last reset failed."""
        return [
            make_finding("reset-failed", name, text)
            for name, text in self._failures.items()
            if name in self._routers and self._routers[name].plan.ends_connections
        ]
