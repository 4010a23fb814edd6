# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks systemd for the state of units over D-Bus, without waiting and without starting a process.

Each question wakes systemd and the bus. So a running unit is seldom asked again until systemd signals a change.
"""

from __future__ import annotations

import os
import select
import socket
from typing import TYPE_CHECKING, Callable

from jeepney.auth import BEGIN, AuthenticationError, Authenticator
from jeepney.bus import find_system_bus
from jeepney.bus_messages import DBus, MatchRule
from jeepney.low_level import HeaderFields, Message, MessageType, Parser
from jeepney.wrappers import DBusAddress, Properties, new_method_call

if TYPE_CHECKING:
    from ..loop import Loop

PRIVATE_SOCKET = "/run/systemd/private"
"""systemd's own socket, for hosts without a system bus."""
RUNNING_STATES = ("active", "reloading", "refreshing")
UNUSABLE_STATES = ("not-found", "bad-setting", "error")
"""The values of LoadState for a unit that does not exist or has a faulty file."""
RECONNECT_AFTER = 5.0
"""Seconds without an answer after which the connection is made again."""
TRUST_TIME = 2.0
"""Seconds for which a unit counts as running without a signal. A systemd that hangs sends none."""
_SYSTEMD = "org.freedesktop.systemd1"
_MANAGER = DBusAddress("/org/freedesktop/systemd1", _SYSTEMD, f"{_SYSTEMD}.Manager")


def object_path(unit: str) -> str:
    """The path of a unit's object (sd_bus_path_encode(3))."""
    label = "".join(
        chr(byte) if bytes([byte]).isalpha() or (position and bytes([byte]).isdigit()) else f"_{byte:02x}"
        for position, byte in enumerate(unit.encode())
    )
    return f"/org/freedesktop/systemd1/unit/{label}"


class Units:
    """One connection to systemd, made when it is needed. `error` says why the last one failed."""

    def __init__(self, loop: Loop) -> None:
        self.error = ""
        self._loop = loop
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

    def ask(self, unit: str, answer: Callable[[str], None]) -> None:
        """Call `answer` with the unit's ActiveState; never, if systemd does not report it.

        systemd calls every name that it cannot load inactive. The answer for such a unit is its LoadState.
        """
        known, until = self._running.get(unit, ("", 0.0))
        if self._loop.now() < until:
            answer(known)
            return

        def on_active_state(state: str) -> None:
            if state in RUNNING_STATES and is_watched:
                self._running[unit] = state, self._loop.now() + TRUST_TIME
            elif state in RUNNING_STATES and self._is_subscribed and unit not in self._is_watched:
                self._watch(unit)
            if state == "inactive":
                self._get(unit, "LoadState", lambda load_state: answer(state if load_state == "loaded" else load_state))
            else:
                answer(state)

        is_watched = self._is_watched.get(unit)
        self._get(unit, "ActiveState", on_active_state)

    def _watch(self, unit: str) -> None:
        """Request the signals of a unit. They have its real name, such as mariadb.service for mysql.service."""

        def on_name(name: str) -> None:
            rule = MatchRule(type="signal", sender=_SYSTEMD, path=object_path(name))
            self._call(DBus().AddMatch(rule), lambda _reply: self._is_watched.update({unit: True}))

        self._is_watched[unit] = False
        self._get(unit, "Id", on_name)

    def _get(self, unit: str, name: str, answer: Callable[[str], None]) -> None:
        question = Properties(DBusAddress(object_path(unit), _SYSTEMD, f"{_SYSTEMD}.Unit")).get(name)
        self._call(question, lambda reply: answer(reply.body[0][1]))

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
        answer = self._waiting.pop(message.header.fields.get(HeaderFields.reply_serial), None)
        if answer is None:
            return
        self._last_activity_at = self._loop.now()
        if message.header.message_type is MessageType.method_return:
            self.error = ""
            answer(message)
        else:
            self.error = str(message.body[0] if message.body else message.header.fields.get(HeaderFields.error_name))

    def _close(self, reason: str) -> None:
        self.error = reason
        self._waiting.clear()
        self._is_subscribed, self._is_watched, self._running = False, {}, {}
        if self._socket is not None:
            self._loop.forget(self._socket.fileno())
            self._socket.close()
            self._socket = None
