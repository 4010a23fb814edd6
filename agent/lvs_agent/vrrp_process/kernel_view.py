# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the kernel reports about interfaces and addresses, kept up to date from its messages and debounced."""

from __future__ import annotations

import logging
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable

from ..link import debounce
from ..link import state as link
from ..throttle import Throttle

if TYPE_CHECKING:
    from ..link.netlink_io import Monitor
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

MAX_READS = 256
"""How often `read_all` reads at most, so that an endless stream of messages does not hold up the process."""
_READ = 0x001  # EPOLLIN


@dataclass
class Changes:
    """What happened to the interfaces.

    names: those whose debounced state or addresses are new, also under their old names.
    routes: routes or rules may be lost. raised: an interface was set up, perhaps after a moment of being down.
    settings: the indexes of interfaces whose sysctls changed. overflow: messages were lost, so anything may have.
    """

    names: set[str] = field(default_factory=set)
    routes: bool = False
    raised: bool = False
    settings: set[int] = field(default_factory=set)
    overflow: bool = False


class KernelView:
    """`changed` is called when there is something to `read`."""

    def __init__(
        self, loop: Loop, monitor: Monitor, changed: Callable[[], None], count_routers: Callable[[], int]
    ) -> None:
        self.reported: link.Links = {}
        self.debounced: link.Links = {}
        self._loop, self._changed = loop, Throttle(loop, changed, count_routers).request
        self._monitor = monitor
        self._steadies: debounce.DebouncedStates = {}
        self._delays: debounce.Delays = {}
        self._changes = Changes()
        self._last_read: link.Links = {}

    def start(self) -> None:
        """Read the present state and follow it from now on."""
        self._loop.watch(self._monitor.fileno(), _READ, self._on_readable)
        self._dump()

    def _on_readable(self, _events: int) -> None:
        self._read_some()  # or the socket would stay readable during a pause
        self._changed()

    def configure(self, delays: debounce.Delays, *, routes: bool) -> None:
        """Set the delays by interface. routes: whether the removal of routes and rules has to be noticed."""
        self._delays = delays
        self._monitor.routes(enabled=routes)
        self._debounce()

    def read(self) -> Changes:
        """Read a limited number of messages; return the changes since the last call."""
        self._read_some()
        self._debounce()
        changes, self._changes = self._changes, Changes()
        changes.names, self._last_read = link.changed_names(self._last_read, self.debounced), self.debounced
        return changes

    def read_all(self) -> link.Links:
        """Read all waiting messages, to see the result of a change. `changed` is called for them afterwards."""
        before = self.reported
        for _read in range(MAX_READS):
            if not self._read_some():
                break
        self._debounce()
        if self.reported is not before:
            self._loop.wake("kernel messages", self._loop.now(), lambda _now: self._changed())
        return self.reported

    def _dump(self) -> None:
        links: link.Links = {}
        for message in self._monitor.dump():
            links = link.apply(links, message)
        self.reported = links

    def _read_some(self) -> bool:
        """False if there were no messages."""
        changes = self._changes
        try:
            messages = self._monitor.messages()
        except OverflowError:
            log.warning("the kernel dropped messages about interfaces; reading all of them again")
            self._dump()
            changes.routes = changes.overflow = True
            return True
        for message in messages:
            if link.lacks_routes(self.reported, message):
                changes.routes = True
                changes.raised |= isinstance(message, link.LinkSeen)
            elif isinstance(message, link.SettingChanged):
                changes.settings.add(message.index)
            self.reported = link.apply(self.reported, message)
        return bool(messages)

    def _debounce(self) -> None:
        self._steadies = debounce.debounce(self._steadies, self.reported, self._delays, self._loop.now())
        self.debounced = debounce.view(self.reported, self._steadies)
        self._loop.wake("debounce", debounce.wake_at(self._steadies, self._delays), lambda _now: self._changed())
