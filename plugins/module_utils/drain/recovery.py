# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells from the agent's status whether a real server has passed its checks since a given moment; pure.

That a server is up does not show this: its last check may be older than a deploy, and it stays up during the retries.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from ..service_key import ServerKey

if TYPE_CHECKING:
    from ..conf import model
    from ..status_types import Check, ServerStatus, Status
    from .plan import Target

_NOT_PERIODIC = ("FILE_CHECK", "BFD_CHECK", "agent_check")
"""The first two have a result only when something changes, and the last takes no server down."""
_ROUNDING = 0.01
"""Seconds by which the times in the status may be wrong."""


class Count(NamedTuple):
    """The runs of a check that have passed in a row. A run that began before the time `until` is not counted again."""

    passes: int
    until: float


class Passes:
    """Counts the results of a server's checks. document: the director's file. began: when results begin to count."""

    def __init__(self, target: Target, document: model.Document | None, began: float) -> None:
        self._target, self._began = target, began
        self._needed = _count_runs(document) if document else {}
        self.counts: dict[tuple[str, str, int], Count] = {}

    def list_waits(self, status: Status | None, asked: float, answered: float) -> list[str]:
        """Count the new results, and return what the server still lacks. The status was made between the two times."""
        checker = status.get("checker") if status else None
        if not checker:
            return ["the agent does not respond"]
        waits = []
        for service in checker["services"]:
            for server in () if service.get("suspended") else service["servers"]:
                endpoint = ServerKey.parse(server["name"]).endpoint
                if self._target.matches(endpoint, None):
                    reasons = list(self._list_reasons(service["name"], server, asked, answered))
                    waits += [f"{endpoint} of {service['name']}: {reason}" for reason in reasons[:1]]
        return waits

    def _list_reasons(self, service: str, server: ServerStatus, asked: float, answered: float) -> Iterator[str]:
        """A healthy replica fails the check for the primary, as it should."""
        is_replica = server.get("standby", False)
        checks = [check for check in server["checks"] if check["check"] not in _NOT_PERIODIC]
        for check in checks:
            if not check.get("ok", True) and not is_replica:
                yield f"{check['check']} fails: {check.get('text')}"
        for number, check in enumerate(checks):
            key = (service, server["name"], number)
            count = self.counts.get(key, Count(0, self._began))
            self.counts[key] = count = _add_result(count, check, asked, answered, is_replica=is_replica)
            if count.passes < self._needed.get(check["check"], 1):
                yield f"{check['check']} has not run often enough yet; allow more time"
        if not server["alive"] and not is_replica:
            yield "it is still down"


def _add_result(count: Count, check: Check, asked: float, answered: float, *, is_replica: bool) -> Count:
    if "age" not in check or asked - check["age"] - check["took"] < count.until:
        return count
    return Count(count.passes + 1 if check["ok"] or is_replica else 0, answered - check["age"] + _ROUNDING)


def _count_runs(document: model.Document) -> dict[str, int]:
    """Return by keyword how many runs test everything. One run requests one url, or may only connect."""
    runs: dict[str, int] = {}
    for service in document.virtual_servers:
        for check in (check for server in service.server_blocks for check in server.checks):
            own = max(len(getattr(check, "urls", ())), (getattr(check, "connects", 0) or 0) + 1)
            keyword = getattr(check, "keyword", "")
            runs[keyword] = max(own, runs.get(keyword, 1))
    return runs
