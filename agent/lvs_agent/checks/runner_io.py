# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manages all checks of a process on its event loop, and what they share. Task subclasses run the attempts."""

from __future__ import annotations

import errno
import logging
from typing import TYPE_CHECKING, Callable, Dict, Iterator, Mapping, Optional, Tuple, Type, Union, get_args

from .agent import AgentCheck
from .agent_io import AgentTask
from .bfd import BfdCheck, BfdTask
from .datagram_io import DatagramTask
from .dns import DnsCheck
from .file_io import FileTask, Texts
from .ftp import FtpCheck
from .http import HttpCheck
from .ldap import LdapCheck
from .mail import ImapCheck, PopCheck
from .misc import MiscCheck
from .mysql import MysqlCheck
from .nntp import NntpCheck
from .outcome import Conversation, Outcome
from .path_io import Paths
from .pgsql import PgsqlCheck
from .ping import PingCheck
from .radius import RadiusCheck
from .scheduler import Schedule, State, begin, carry_over
from .script_io import ScriptTask
from .simpletcp import SimpletcpCheck
from .sip import SipCheck, SipStreamCheck
from .smtp import SmtpCheck
from .stream_io import Connecting, StreamTask
from .task import Key, Last, Task
from .tcp import ACCEPTED, TcpCheck
from .track_file import FileCheck
from .udp import UdpCheck

if TYPE_CHECKING:
    import ssl

    from ..loop import Loop
    from .tls_settings import Tls

SecuredCheck = Union[HttpCheck, SimpletcpCheck, FtpCheck, ImapCheck, PopCheck, LdapCheck, NntpCheck, SipStreamCheck]
StreamCheck = Union[SecuredCheck, TcpCheck, SmtpCheck, MysqlCheck, PgsqlCheck, AgentCheck]
DatagramCheck = Union[DnsCheck, UdpCheck, PingCheck, RadiusCheck, SipCheck]
Check = Union[StreamCheck, DatagramCheck, MiscCheck, FileCheck, BfdCheck]
TASKS: Dict[type, Type[Task]] = {
    **dict.fromkeys(get_args(StreamCheck), StreamTask),
    **dict.fromkeys(get_args(DatagramCheck), DatagramTask),
    AgentCheck: AgentTask,
    MiscCheck: ScriptTask,
    FileCheck: FileTask,
    BfdCheck: BfdTask,
}
_DAY = 86400.0

Told = Callable[[Key, State, State, Outcome], None]
"""(key, state before, state after, outcome): called for a first or changed verdict, and for one with a weight."""

_LOG = logging.getLogger("checks")


class Runner:
    """All checks of one process."""

    def __init__(self, loop: Loop, told: Told, share: Callable[[], float]) -> None:
        """share: returns a number from 0 to 1 for each new check, its position in the warmup."""
        self.loop = loop
        self.told = told
        self.runs = 0
        self.not_made: Dict[str, int] = {}
        """The attempts that could not be made, by errno name; they gave no verdict."""
        self.forbidden: Optional[Callable[[str], Optional[str]]] = None
        """Returns why root must not run a script, or None (enable_script_security); unset: root runs all scripts."""
        self.bfd_sessions: Mapping[str, int] = {}
        """The known states of BFD sessions, 1 or 0."""
        self.suspended: Optional[Callable[[Key], bool]] = None
        """Returns whether a check is suspended (ha_suspend); its verdict stays unchanged. None: no check is."""
        self._share = share
        self._tasks: Dict[Key, Task] = {}
        self._contexts: Dict[Tls, ssl.SSLContext] = {}
        self._warned: Dict[Key, float] = {}
        self.connecting = Connecting(loop)
        self.paths = Paths()
        self.texts = Texts()

    def load(
        self,
        wanted: Mapping[Key, Tuple[Schedule, Check]],
        known: Callable[[Key], Optional[bool]],
        *,
        reloaded: bool = False,
    ) -> None:
        """Run exactly these checks. Existing ones keep their verdicts; known(key) gives that of a new one, if known."""
        now = self.loop.now()
        for key in [key for key in self._tasks if key not in wanted]:
            self._tasks.pop(key).retire()
            self._warned.pop(key, None)
        self._contexts.clear()
        self.texts.configure({check.path for _schedule, check in wanted.values() if check.__class__ is FileCheck})
        for key, (schedule, check) in wanted.items():
            task = self._tasks.get(key)
            if task is None:
                state = begin(schedule, now, self._share(), up=known(key), reloaded=reloaded)
                self._tasks[key] = TASKS[type(check)](self, key, schedule, check, state)
            elif task.schedule is not schedule and task.schedule != schedule:
                task.state = carry_over(schedule, task.state, now)
                task.schedule = schedule
                if task.started is None:
                    task.wait()

    def stop(self) -> None:
        """End all checks and their running attempts."""
        self.load({}, lambda _key: None)
        self.paths.restore()
        self.texts.close()

    def resume(self, which: Callable[[Key], bool]) -> None:
        """Run these checks again after a suspension."""
        for key, task in self._tasks.items():
            if which(key):
                task.resume()

    def hear(self, bfd_sessions: Mapping[str, int]) -> None:
        """Take new states of BFD sessions."""
        self.bfd_sessions = bfd_sessions
        for task in self._tasks.values():
            if task.check.__class__ is BfdCheck:
                task.start(self.loop.now())

    def state(self, key: Key) -> Optional[State]:
        """The state of one check."""
        task = self._tasks.get(key)
        return task.state if task is not None else None

    def results(self) -> Iterator[Tuple[Key, State, Optional[Last]]]:
        """Every check with its state and its last attempt."""
        for key, task in self._tasks.items():
            yield key, task.state, task.last

    def converse(self, check: StreamCheck, step: int) -> Conversation:
        """Start a conversation for this check, with TLS if configured. After its last step a run only connects."""
        if step >= check.steps:
            return ACCEPTED
        talk = check.converse(step)
        tls = getattr(check, "tls", None)
        if tls is None:
            return talk
        from .tls_io import TlsConversation, context  # noqa: PLC0415 - ssl takes time at the start, and memory

        secured: SecuredCheck = check  # type: ignore[assignment]
        made = self._contexts.get(tls)
        if made is None:
            made = self._contexts[tls] = context(tls)
        name = secured.server_name(step)
        return TlsConversation(made, name or (check.endpoint.address if tls.verify else None), talk, tls)

    def warn(self, key: Key, name: str, text: str) -> None:
        """Log a warning, at most once a day for each check."""
        now = self.loop.now()
        if now - self._warned.get(key, -_DAY) >= _DAY:
            self._warned[key] = now
            _LOG.warning("%s of %s for %s: %s", name, getattr(key, "server", "?"), getattr(key, "service", "?"), text)

    def complain(self, what: str, error: OSError) -> None:
        """Count an attempt that could not be made; log the first and then every thousandth."""
        name = errno.errorcode.get(error.errno or 0, "?")
        count = self.not_made[name] = self.not_made.get(name, 0) + 1
        if count % 1000 == 1:
            _LOG.error("%s could not be tried (%s): %s; such attempts so far: %d", what, name, error, count)
