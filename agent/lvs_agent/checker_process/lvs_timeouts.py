# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs_timeouts: how long the kernel keeps idle connections, set at start and at every reload as in keepalived.

Timeouts that the file does not set keep their original values. All are restored when the file no longer has the
keyword, and at stop.
"""

from __future__ import annotations

import json
import logging
from dataclasses import astuple
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.stats import Timeouts

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.netlink_io import Ipvs

log = logging.getLogger("checker")


class LvsTimeouts:
    """Sets and restores the kernel's timeouts."""

    def __init__(self) -> None:
        self.original: Timeouts | None = None
        """The values before the first change by this or an earlier process; None while nothing is changed."""
        self.changed: Callable[[], None] = lambda: None
        """Called when the result of `handover` changes."""

    def configure(self, state: str) -> None:
        """Continue from the `handover` of the previous process."""
        if state:
            self.original = Timeouts(*json.loads(state))

    def handover(self) -> str:
        """The original values for the next process; '' when there is nothing to restore."""
        return "" if self.original is None else json.dumps(astuple(self.original))

    def reconcile(self, ipvs: Ipvs, document: model.Document) -> int:
        """Set the kernel's timeouts by the document; return 1 if they had to change, else 0. Raises OSError."""
        configured = effective.global_defs(document).lvs_timeouts
        if configured is None:
            return self.restore(ipvs)
        current = ipvs.timeouts()
        if self.original is None:
            self.original = current
            self.changed()
        original = self.original
        return self._set(
            ipvs,
            current,
            Timeouts(
                configured.tcp or original.tcp, configured.tcpfin or original.tcp_fin, configured.udp or original.udp
            ),
        )

    def restore(self, ipvs: Ipvs) -> int:
        """Restore the original timeouts; return 1 if the kernel's had to change, else 0. Raises OSError."""
        if self.original is None:
            return 0
        change_count = self._set(ipvs, ipvs.timeouts(), self.original)
        self.original = None
        self.changed()
        return change_count

    @staticmethod
    def _set(ipvs: Ipvs, current: Timeouts, desired: Timeouts) -> int:
        if current == desired:
            return 0
        ipvs.set_timeouts(desired)
        log.info("timeouts of connections: tcp %d s, tcpfin %d s, udp %d s", desired.tcp, desired.tcp_fin, desired.udp)
        return 1
