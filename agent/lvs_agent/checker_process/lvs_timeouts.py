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
        self.before: Timeouts | None = None
        """The values before the first change by this or an earlier process; None while nothing is changed."""
        self.changed: Callable[[], None] = lambda: None
        """Called when the result of `handover` changes."""

    def configure(self, told: str) -> None:
        """Continue from the `handover` of the previous process."""
        if told:
            self.before = Timeouts(*json.loads(told))

    def handover(self) -> str:
        """The original values for the next process; '' when there is nothing to restore."""
        return "" if self.before is None else json.dumps(astuple(self.before))

    def look(self, ipvs: Ipvs, document: model.Document) -> int:
        """Set the kernel's timeouts by the document; return 1 if they had to change, else 0. Raises OSError."""
        said = effective.global_defs(document).lvs_timeouts
        if said is None:
            return self.restore(ipvs)
        have = ipvs.timeouts()
        if self.before is None:
            self.before = have
            self.changed()
        was = self.before
        return self._set(ipvs, have, Timeouts(said.tcp or was.tcp, said.tcpfin or was.tcp_fin, said.udp or was.udp))

    def restore(self, ipvs: Ipvs) -> int:
        """Restore the original timeouts; return 1 if the kernel's had to change, else 0. Raises OSError."""
        if self.before is None:
            return 0
        made = self._set(ipvs, ipvs.timeouts(), self.before)
        self.before = None
        self.changed()
        return made

    @staticmethod
    def _set(ipvs: Ipvs, have: Timeouts, want: Timeouts) -> int:
        if have == want:
            return 0
        ipvs.set_timeouts(want)
        log.info("timeouts of connections: tcp %d s, tcpfin %d s, udp %d s", want.tcp, want.tcp_fin, want.udp)
        return 1
