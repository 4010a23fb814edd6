# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks systemd for the state of units over D-Bus, without waiting and without starting a process.

Each question wakes systemd and the bus. So a running unit is seldom asked again until systemd signals a change.
"""

from __future__ import annotations

import math
import os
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
_OF_SERVICE = ("Type", "ExecStart", "ExecStop", "ExecMainCode", "TasksCurrent")
_SYSTEMD = "org.freedesktop.systemd1"
_MANAGER = DBusAddress("/org/freedesktop/systemd1", _SYSTEMD, f"{_SYSTEMD}.Manager")


def object_path(unit: str) -> str:
    """The path of a unit's object (sd_bus_path_encode(3))."""
    label = "".join(
        chr(byte) if bytes([byte]).isalpha() or (position and bytes([byte]).isdigit()) else f"_{byte:02x}"
        for position, byte in enumerate(unit.encode())
    )
    return f"/org/freedesktop/systemd1/unit/{label}"


def _format_property(value: Any) -> str:
    """Return a value as `systemctl show` prints it; of a command only the program."""
    if isinstance(value, list):
        return " ".join(item if isinstance(item, str) else f"path={item[0]}" for item in value)
    return str(value)


class Units:
    """One connection to systemd, made when it is needed. `error` says why the last one failed."""

    def __init__(self, loop: Loop, seen: SeenDaemons) -> None:
        self.error = ""
        self.lone: list[str] = []
        """The units beside which no port, process or script is tracked."""
        self._states: dict[str, str] = {}
        self._loop, self._seen = loop, seen
        self._socket: socket.socket | None = None
        self._authenticator, self._parser = Authenticator(), Parser()
        self._queued = b""
        self._serial = 0
        self._waiting: dict[int, Callable[[Message], None]] = {}
        self._last_activity_at = 0.0
        self._is_subscribed = False
        self._is_watched: dict[str, bool] = {}
        """By unit, whether its signals arrive. It has no entry until they have been requested."""
        self._running: dict[str, tuple[str, float]] = {}
        """By unit, the last state and until when it holds."""
        self._pending: dict[str, tuple[float, list[Callable[[str], None]]]] = {}
        """By unit, since when systemd is being asked, and who waits for the result."""
        self._signals = 0
        self._daemon_since: dict[str, float] = {}

    def ask(self, unit: str, answer: Callable[[str], None]) -> None:
        """Call `answer` with the unit's state, as daemons.py judges it; never, if systemd does not respond."""
        known, until = self._running.get(unit, ("", 0.0))
        if self._loop.now() < until:
            answer(known)
            return
        began_at, answers = self._pending.get(unit, (-math.inf, []))
        if self._loop.now() - began_at <= RECONNECT_AFTER:  # further questions would only keep a slow systemd busy
            answers.append(answer)
        else:
            self._examine(unit, [answer])

    def _examine(self, unit: str, answers: list[Callable[[str], None]]) -> None:
        """Put the questions of daemons.py to systemd one after another, and give the resulting state to `answers`."""
        self._pending[unit] = self._loop.now(), answers
        questions, signals = daemons.examine(unit, self._seen.has), self._signals
        was_watched: dict[str, bool] = {}

        def put(question: daemons.Question) -> None:
            was_watched.setdefault(question[0], self._is_watched.get(question[0], False))
            self._get(*question, on_value)

        def on_value(value: str) -> None:
            try:
                put(questions.send(value))
            except StopIteration as end:
                is_current = all(was_watched.values()) and signals == self._signals
                self._keep_result(unit, end.value, list(was_watched), is_current=is_current)
                self._pending.pop(unit, None)
                for answer in answers:
                    answer(end.value.state)

        put(next(questions))

    def _keep_result(self, unit: str, result: daemons.Result, asked: list[str], *, is_current: bool) -> None:
        """Record the daemons, and spare further questions while signals would tell of a change in the asked units."""
        now, self._states[unit] = self._loop.now(), result.state
        since = self._daemon_since[unit] = min(now, self._daemon_since.get(unit, now)) if result.daemons else math.inf
        is_young = bool(result.daemons) and now - since < DAEMON_TIME
        if is_young or result.state not in (*daemons.RUNNING_STATES, daemons.ENDED):
            return
        for name in result.daemons:
            self._seen.add(name)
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

    def _get(self, unit: str, name: str, answer: Callable[[str], None]) -> None:
        interface = "Service" if name in _OF_SERVICE else "Unit"
        question = Properties(DBusAddress(object_path(unit), _SYSTEMD, f"{_SYSTEMD}.{interface}")).get(name)
        self._call(question, lambda reply: answer(_format_property(reply.body[0][1])))

    def _call(self, message: Message, on_reply: Callable[[Message], None]) -> None:
        if self._waiting and self._loop.now() - self._last_activity_at > RECONNECT_AFTER:
            self._close("no answer")
        if not self._waiting:
            self._last_activity_at = self._loop.now()
        try:
            if self._socket is None:
                self._connect()
            self._send(message)
            self._waiting[self._serial] = on_reply
        except (OSError, RuntimeError) as error:  # jeepney raises RuntimeError for an address that it cannot use
            self._close(str(error))

    def _connect(self) -> None:
        bus = find_system_bus()
        direct = not bus.startswith("\0") and not os.path.exists(bus)
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        self._socket.connect(PRIVATE_SOCKET if direct else bus)
        self._authenticator, self._parser, self._queued = Authenticator(), Parser(), BEGIN
        self._socket.sendall(self._authenticator.data_to_send())
        self._loop.watch(self._socket.fileno(), select.EPOLLIN, self._receive)
        if not direct:
            self._send(DBus().Hello())
            self._send(new_method_call(_MANAGER, "Subscribe"))
            self._waiting[self._serial] = self._on_subscribed

    def _on_subscribed(self, _reply: Message) -> None:
        self._is_subscribed = True

    def _send(self, message: Message) -> None:
        self._serial = self._serial % 0xFFFFFFFF + 1
        self._queued += message.serialise(serial=self._serial)
        self._flush()

    def _flush(self) -> None:
        if self._socket is not None and self._queued and self._authenticator.authenticated:
            self._queued = self._queued[self._socket.send(self._queued) :]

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
        if message.header.message_type is MessageType.signal:
            self._running.clear()
            self._signals += 1
        answer = self._waiting.pop(message.header.fields.get(HeaderFields.reply_serial), None)
        if answer is None:
            return
        self._last_activity_at = self._loop.now()
        if message.header.message_type is MessageType.method_return:
            self.error = ""
            answer(message)
        else:
            self._pending.clear()
            self.error = str(message.body[0] if message.body else message.header.fields.get(HeaderFields.error_name))

    def _close(self, reason: str) -> None:
        self.error = reason
        self._waiting.clear()
        self._pending.clear()
        self._is_subscribed, self._is_watched, self._running = False, {}, {}
        if self._socket is not None:
            self._loop.forget(self._socket.fileno())
            self._socket.close()
            self._socket = None
