# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What all checks of a process share: the event loop, counters, TLS contexts, watched files, and their owner."""

from __future__ import annotations

import errno
import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Callable

from ..system import open_files_io
from ..system.watched_files_io import Texts
from .connecting_io import Connecting
from .outcome import Conversation, Expiry, Outcome
from .path_io import Paths
from .protocols.http import HttpCheck
from .protocols.tcp import ACCEPTED
from .scheduler import State
from .slots import Slots
from .starttls import StartTls, Upgradable
from .tls_settings import TlsCheck

if TYPE_CHECKING:
    import ssl

    from ..loop import Loop
    from .refusal_queue import RefusalQueue
    from .tls_settings import Tls
    from .transports import StreamCheck

Key = Any
"""The owner's key for a check; hashable."""

_DAY = 86400.0

OnResult = Callable[[Key, State, State, Outcome], None]
"""(key, state before, state after, outcome): called for a first or changed verdict, and for one with a weight."""

_LOG = logging.getLogger("checks")


class Context:
    """Given to each check."""

    def __init__(self, loop: Loop, on_result: OnResult) -> None:
        self.loop = loop
        self.on_result = on_result
        self.tasks: dict[Key, Any] = {}
        """The task of each check (task.py); equal checks may have the same one."""
        self.runs = 0
        self.local_errors: dict[str, int] = {}
        """The attempts that could not be made, by errno name; they gave no verdict."""
        self.repeating: set[object] = set()
        """The tasks of failed checks that are run again at once, until they fail again or are up."""
        self.failing: dict[Key, str] = {}
        """The checks whose last attempt could not be made, and why."""
        self.needs_verdicts = False
        """Whether an attempt that cannot be made fails, for a command that waits for the verdict of every check."""
        self.slots = Slots(open_files_io.read_limit())
        self.refuse_script: Callable[[str], str | None] | None = None
        """Returns why root must not run a script, or None (enable_script_security); unset: root runs all scripts."""
        self.bfd_sessions: Mapping[str, int] = {}
        """The known states of BFD sessions, 1 or 0."""
        self.suspended: Callable[[Key], bool] | None = None
        """Returns whether a check is suspended (ha_suspend); its verdict stays unchanged. None: no check is."""
        self.on_postponed: Callable[[Key, OSError], None] | None = None
        """Called after every attempt that could not be made."""
        self.on_attempt: Callable[[Key, State, Outcome], None] | None = None
        """Called after every attempt, for an owner that counts the results itself."""
        self.refusal_queues: dict[str, RefusalQueue] = {}
        """For each address with a check that takes silence for health."""
        self.resolving: dict[str, set[object]] = {}
        """By service, each UPSTREAM_CHECK that has had an answer to one of its last queries."""
        self.answered_domains: dict[tuple[str, tuple[str, ...]], set[int]] = {}
        """By service and the domains of its UPSTREAM_CHECK, the numbers of those that have ever had an answer."""
        self.answering_hosts: set[str] = set()
        """The addresses that have ever answered an optional ping."""
        self.on_first_answer: Callable[[], object] = lambda: None
        self.outranked: set[Key] = set()
        """The checks that fail on a read-only server, because their service has a primary that accepts writes."""
        self.tls_servers: set[str] = set()
        """The addresses and ports of the databases that have ever offered TLS."""
        self.certificates: dict[Key, dict[int, Expiry]] = {}
        """What each check has last seen, by its url."""
        self._contexts: dict[Tls, ssl.SSLContext] = {}
        self._warned: dict[Key, float] = {}
        self.connecting = Connecting(loop)
        self.paths = Paths()
        self.texts = Texts()

    def forget(self, key: Key) -> None:
        """Forget a check that was removed."""
        self._warned.pop(key, None)
        self.failing.pop(key, None)
        self.outranked.discard(key)
        self.certificates.pop(key, None)

    def forget_certificates(self) -> None:
        """Read the files for TLS again at their next use."""
        self._contexts.clear()

    def converse(self, check: StreamCheck, step: int) -> Conversation:
        """Start a conversation for this check, with TLS if configured. After its last step a run only connects.

        Raises OSError if a certificate or key cannot be loaded, and ValueError if a setting cannot be sent.
        """
        if step >= check.steps:
            return ACCEPTED
        conversation: Conversation = check.converse(step)
        if not isinstance(check, (TlsCheck, HttpCheck)) or check.tls is None:
            return conversation
        tls = check.tls
        if tls.is_optional and not isinstance(conversation, Upgradable):  # it logs in nowhere, and so has no secret
            return conversation
        from .tls_io import TlsConversation, create_context  # noqa: PLC0415 - ssl takes time at the start, and memory

        tls_context = self._contexts.get(tls)
        if tls_context is None:
            tls_context = self._contexts[tls] = create_context(tls)
        name = check.server_name(step)
        name = name or (check.endpoint.address if tls.verify else None)
        secured = TlsConversation(tls_context, name, conversation, tls)
        if isinstance(conversation, Upgradable):
            return StartTls(conversation, secured, is_optional=tls.is_optional)
        return secured

    def note_certificate(self, key: Key, step: int, expiry: Expiry | None, *, is_up: bool) -> None:
        """Keep what an attempt has seen. Of a server that is down for another reason, nothing is known any more."""
        if expiry is not None:
            self.certificates.setdefault(key, {})[step] = expiry
        elif not is_up:
            self.certificates.pop(key, None)

    def warn(self, key: Key, name: str, text: str) -> None:
        """Log a warning, at most once a day for each check."""
        now = self.loop.now()
        if now - self._warned.get(key, -_DAY) >= _DAY:
            self._warned[key] = now
            _LOG.warning("%s of %s for %s: %s", name, getattr(key, "server", "?"), getattr(key, "service", "?"), text)

    def count_local_error(self, check_name: str, error: OSError) -> None:
        """Count an attempt that could not be made; log the first and then every thousandth."""
        name = errno.errorcode.get(error.errno or 0, "?")
        count = self.local_errors[name] = self.local_errors.get(name, 0) + 1
        if count % 1000 == 1:
            _LOG.error("%s could not be tried (%s): %s; such attempts so far: %d", check_name, name, error, count)
