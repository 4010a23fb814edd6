# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks systemd for the state of units over D-Bus, without waiting and without starting a process.

Each question wakes systemd and the bus. So a running unit is seldom asked again until systemd signals a change.
"""

from __future__ import annotations

import math
import os
import re
import select
import socket
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.engine import daemons
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from jeepney.auth import BEGIN, AuthenticationError, Authenticator
from jeepney.bus import find_system_bus
from jeepney.bus_messages import DBus, MatchRule
from jeepney.low_level import HeaderFields, Message, MessageType, Parser
from jeepney.wrappers import DBusAddress, Properties, new_method_call

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.engine.daemons_io import SeenDaemons

    from ..loop import Loop

PRIVATE_SOCKET = "/run/systemd/private"
"""systemd's own socket, for hosts without a system bus."""
RECONNECT_AFTER = 5.0
"""Seconds without an answer after which the connection is made again."""
TRUST_TIME = 2.0
"""Seconds for which a unit counts as running without a signal. A systemd that hangs sends none."""
DAEMON_TIME = 0.5
"""Seconds after which a unit's process counts as its daemon. One that `su` starts leaves the unit before that."""
_SERVICE_PROPERTIES = ("Type", "ExecStart", "ExecStop", "ExecMainCode", "TasksCurrent")
_SYSTEMD = "org.freedesktop.systemd1"
_MANAGER = DBusAddress("/org/freedesktop/systemd1", _SYSTEMD, f"{_SYSTEMD}.Manager")


def object_path(unit: str) -> str:
    """Return the D-Bus path of a unit. All but letters and later digits is escaped, as in sd_bus_path_encode(3)."""
    label = re.sub(rb"^[0-9]|[^A-Za-z0-9]", lambda match: b"_" + match[0].hex().encode(), unit.encode())
    return f"/org/freedesktop/systemd1/unit/{label.decode()}"


def _format_property(value: Any) -> str:
    """Return a value as `systemctl show` prints it; of a command only the program."""
    if isinstance(value, list):
        return " ".join(item if isinstance(item, str) else f"path={item[0]}" for item in value)
    return str(value)


class Units:
    """One connection to systemd, made when it is needed. `error` says why the last one failed."""

    def __init__(self, loop: Loop, seen_daemons: SeenDaemons) -> None:
        self.error = ""
        self.lone: list[str] = []
        """The units beside which no port, process or script is tracked."""
        self._states: dict[str, str] = {}
        self._loop, self._seen_daemons = loop, seen_daemons
        self._socket: socket.socket | None = None
        self._authenticator, self._parser = Authenticator(), Parser()
        self._unsent = b""
        self._serial = 0
        self._reply_handlers: dict[int, Callable[[Message], None]] = {}
        """By the serial number of the call."""
        self._last_activity_at = 0.0
        self._is_subscribed = False
        self._is_watched: dict[str, bool] = {}
        """By unit, whether its signals arrive. It has no entry until they have been requested."""
        self._running: dict[str, tuple[str, float]] = {}
        """By unit, the last state and until when it holds."""
        self._pending: dict[str, tuple[float, list[Callable[[str], None]]]] = {}
        """By unit, since when systemd is being asked, and who waits for the result."""
        self._signal_count = 0
        self._daemon_since: dict[str, float] = {}

    def ask(self, unit: str, answer: Callable[[str], None]) -> None:
        """Call `answer` with the unit's state, as daemons.py judges it; never, if systemd does not respond."""
        cached_state, trusted_until = self._running.get(unit, ("", 0.0))
        if self._loop.now() < trusted_until:
            answer(cached_state)
            return
        began_at, answers = self._pending.get(unit, (-math.inf, []))
        if self._loop.now() - began_at <= RECONNECT_AFTER:  # further questions would only keep a slow systemd busy
            answers.append(answer)
        else:
            self._examine(unit, [answer])

    def _examine(self, unit: str, answers: list[Callable[[str], None]]) -> None:
        """Ask systemd for each property that `daemons.examine` wants, and call `answers` with the resulting state."""
        self._pending[unit] = self._loop.now(), answers
        questions, signals_before = daemons.examine(unit, self._seen_daemons.has), self._signal_count
        was_watched: dict[str, bool] = {}  # by asked unit, at its first question

        def ask_systemd(asked_unit: str, property_name: str) -> None:
            was_watched.setdefault(asked_unit, self._is_watched.get(asked_unit, False))
            self._get(asked_unit, property_name, on_value)

        def on_value(value: str) -> None:
            try:
                ask_systemd(*questions.send(value))
            except StopIteration as end:
                result: daemons.Result = end.value
                is_current = all(was_watched.values()) and signals_before == self._signal_count
                self._keep_result(unit, result, list(was_watched), is_current=is_current)
                self._pending.pop(unit, None)
                for answer in answers:
                    answer(result.state)

        ask_systemd(*next(questions))

    def _keep_result(self, unit: str, result: daemons.Result, asked: list[str], *, is_current: bool) -> None:
        """Store a unit's state. If the unit runs, record its daemons, cache the state, and request signals.

        asked: the units whose properties gave the result. is_current: none of them can have changed meanwhile.
        """
        now = self._loop.now()
        self._states[unit] = result.state
        if not result.daemons:
            self._daemon_since.pop(unit, None)
        is_young = bool(result.daemons) and now - self._daemon_since.setdefault(unit, now) < DAEMON_TIME
        if is_young or result.state not in (*daemons.RUNNING_STATES, daemons.ENDED):
            return
        for name in result.daemons:
            self._seen_daemons.add(name)
        if is_current:
            self._running[unit] = result.state, now + TRUST_TIME
        for name in asked:
            if self._is_subscribed and name not in self._is_watched:
                self._watch(name)

    def list_problems(self) -> list[Finding]:
        """List the units whose daemon nothing watches."""
        return [
            make_finding("unit-unwatched", unit, f"{unit} is {daemons.UNKNOWN}, so no failure of it moves the VIP")
            for unit in self.lone
            if self._states.get(unit) == daemons.UNKNOWN
        ]

    def _watch(self, unit: str) -> None:
        """Request the signals of a unit. They have its real name, such as mariadb.service for mysql.service."""

        def on_name(name: str) -> None:
            rule = MatchRule(type="signal", sender=_SYSTEMD, path=object_path(name))
            self._call(DBus().AddMatch(rule), lambda _reply: self._is_watched.update({unit: True}))

        self._is_watched[unit] = False
        self._get(unit, "Id", on_name)

    def _get(self, unit: str, property_name: str, answer: Callable[[str], None]) -> None:
        """Ask for a property of a unit, and call `answer` with its value as text."""
        interface = "Service" if property_name in _SERVICE_PROPERTIES else "Unit"
        question = Properties(DBusAddress(object_path(unit), _SYSTEMD, f"{_SYSTEMD}.{interface}")).get(property_name)
        self._call(question, lambda reply: answer(_format_property(reply.body[0][1])))

    def _call(self, message: Message, on_reply: Callable[[Message], None]) -> None:
        """Send a method call, over a new connection if there is none or the present one is silent."""
        if self._reply_handlers and self._loop.now() - self._last_activity_at > RECONNECT_AFTER:
            self._close("no answer")
        if not self._reply_handlers:
            self._last_activity_at = self._loop.now()
        try:
            if self._socket is None:
                self._connect()
            self._send(message)
            self._reply_handlers[self._serial] = on_reply
        except (OSError, RuntimeError) as error:  # jeepney raises RuntimeError for an address that it cannot use
            self._close(str(error))

    def _connect(self) -> None:
        """Connect to the system bus and subscribe to systemd's signals. Without a bus, use systemd's own socket."""
        bus = find_system_bus()
        has_bus = bus.startswith("\0") or os.path.exists(bus)  # an abstract socket has no file
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        self._socket.connect(bus if has_bus else PRIVATE_SOCKET)
        self._authenticator, self._parser, self._unsent = Authenticator(), Parser(), BEGIN
        self._socket.sendall(self._authenticator.data_to_send())
        self._loop.watch(self._socket.fileno(), select.EPOLLIN, self._receive)
        if has_bus:
            self._send(DBus().Hello())
            self._send(new_method_call(_MANAGER, "Subscribe"))
            self._reply_handlers[self._serial] = self._on_subscribed

    def _on_subscribed(self, _reply: Message) -> None:
        self._is_subscribed = True

    def _send(self, message: Message) -> None:
        self._serial = self._serial % 0xFFFFFFFF + 1
        self._unsent += message.serialise(serial=self._serial)
        self._flush()

    def _flush(self) -> None:
        if self._socket is not None and self._unsent and self._authenticator.authenticated:
            sent_bytes = self._socket.send(self._unsent)
            self._unsent = self._unsent[sent_bytes:]

    def _receive(self, _events: int) -> None:
        try:
            data = self._socket.recv(65536) if self._socket is not None else b""
            if not data:
                self._close("the connection was closed")
            elif self._authenticator.authenticated:
                for message in self._parser.feed(data):
                    self._handle(message)
            else:
                self._authenticator.feed(data)
                self._flush()
        except BlockingIOError:
            return
        except (OSError, AuthenticationError) as error:
            self._close(str(error))

    def _handle(self, message: Message) -> None:
        """Pass a reply to its handler, or note its error. Any signal makes all cached states invalid."""
        if message.header.message_type is MessageType.signal:
            self._running.clear()
            self._signal_count += 1
        on_reply = self._reply_handlers.pop(message.header.fields.get(HeaderFields.reply_serial), None)
        if on_reply is None:
            return
        self._last_activity_at = self._loop.now()
        if message.header.message_type is MessageType.method_return:
            self.error = ""
            on_reply(message)
        else:
            self._pending.clear()
            self.error = str(message.body[0] if message.body else message.header.fields.get(HeaderFields.error_name))

    def _close(self, reason: str) -> None:
        self.error = reason
        self._reply_handlers.clear()
        self._pending.clear()
        self._is_subscribed, self._is_watched, self._running = False, {}, {}
        if self._socket is not None:
            self._loop.forget(self._socket.fileno())
            self._socket.close()
            self._socket = None
