# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a virtual router is in FAULT, for the agent and the modules; pure."""

from __future__ import annotations

import enum
from collections.abc import Iterable
from typing import NamedTuple


class CauseKind(str, enum.Enum):
    """What has failed. The value for a tracked object is its kind in the plan and in the status."""

    INTERFACE = "interface"
    SCRIPT = "script"
    FILE = "file"
    PROCESS = "process"
    CHECK = "check"
    BFD = "bfd"
    PACKET_FILTER = "packet filter"

    SEVERAL_TRACKED = "several tracked"
    SYNC_GROUP = "sync group"
    INTERFACE_MISSING = "interface missing"
    INTERFACE_DOWN = "interface down"
    NO_ADDRESS = "no address"
    SOURCE_MISSING = "source missing"
    NO_PEER = "no peer"
    NO_SOCKET = "no socket"
    NO_MEMBERSHIP = "no membership"
    NO_PACKET_SOCKET = "no packet socket"
    NO_PERMISSION = "no permission"
    CANNOT_SEND = "cannot send"


_TEXTS = {
    CauseKind.INTERFACE: "interface {name}",
    CauseKind.SCRIPT: "script {name}",
    CauseKind.FILE: "file {name}",
    CauseKind.PROCESS: "process {name}",
    CauseKind.CHECK: "check {name}",
    CauseKind.BFD: "bfd {name}",
    CauseKind.PACKET_FILTER: "packet filter {name}",
    CauseKind.SEVERAL_TRACKED: "what it tracks",
    CauseKind.SYNC_GROUP: "sync group",
    CauseKind.INTERFACE_MISSING: "interface {name} is not there",
    CauseKind.INTERFACE_DOWN: "interface {name} is down",
    CauseKind.NO_ADDRESS: "interface {name} has no address to send from",
    CauseKind.SOURCE_MISSING: "source address {name} is not there",
    CauseKind.NO_PEER: "no unicast_peer",
    CauseKind.NO_SOCKET: "no VRRP socket{where}: {error}",
    CauseKind.NO_MEMBERSHIP: "no membership of the VRRP group{where}: {error}",
    CauseKind.NO_PACKET_SOCKET: "no packet socket on {name}: {error}",
    CauseKind.NO_PERMISSION: "no permission to set addresses (CAP_NET_ADMIN)",
    CauseKind.CANNOT_SEND: "adverts cannot be sent: {error}",
}
"""Keep these texts. The status has only them, and a play also reads the status of an older agent."""
_ENDS = {
    CauseKind.INTERFACE_MISSING: "interface {name} is back",
    CauseKind.INTERFACE_DOWN: "interface {name} is up",
    CauseKind.NO_ADDRESS: "interface {name} has an address to send from",
    CauseKind.SOURCE_MISSING: "source address {name} is back",
    CauseKind.NO_PEER: "it has a unicast_peer",
    CauseKind.NO_SOCKET: "the VRRP socket is open",
    CauseKind.NO_MEMBERSHIP: "it has joined the VRRP group",
    CauseKind.NO_PACKET_SOCKET: "the packet socket on {name} is open",
    CauseKind.NO_PERMISSION: "it may set addresses",
    CauseKind.CANNOT_SEND: "adverts can be sent",
}
"""The end of each cause whose text says what is wrong. The other texts only name an object."""


class Cause(NamedTuple):
    """One cause of FAULT. Its text is only for the log and the status."""

    kind: CauseKind
    name: str = ""
    """The tracked object, interface or address."""
    error: str = ""
    """The kernel's reason."""
    is_pending: bool = False
    """Whether the first result is still awaited. There is no notification of that, or each start would report FAULT."""

    def __str__(self) -> str:
        """Format it for the log and the status."""
        where = f" on {self.name}" if self.name else ""
        text = _TEXTS[self.kind].format(name=self.name, where=where, error=self.error)
        return f"{text} not known yet" if self.is_pending else text

    def describe_end(self) -> str:
        """Say why an instance leaves FAULT when this was its last cause."""
        if self.is_pending:
            return f"{self._replace(is_pending=False)} has its first result"
        return _ENDS[self.kind].format(name=self.name) if self.kind in _ENDS else f"{self} recovered"


GROUP_FAULT = Cause(CauseKind.SYNC_GROUP)
"""Another member of the sync group has a fault."""
GROUP_PENDING = Cause(CauseKind.SYNC_GROUP, is_pending=True)
"""Another member awaits a first result."""


def format_causes(causes: Iterable[Cause]) -> str:
    """Join their texts in alphabetical order."""
    return ", ".join(sorted(map(str, causes)))
