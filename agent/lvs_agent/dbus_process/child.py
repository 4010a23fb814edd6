# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The D-Bus child process: serves keepalived's name on the system bus and passes requests on to the parent."""

from __future__ import annotations

import json
import logging
from typing import TYPE_CHECKING

from jeepney.auth import AuthenticationError, Authenticator
from jeepney.bus_messages import DBus
from jeepney.low_level import HeaderFields, MessageFlag, MessageType, Parser
from jeepney.wrappers import new_method_return

from ..control import reconnecting
from ..ipc import messages
from ..ipc.child_loop import follow_parent
from ..ipc.events import InstanceMoved
from ..loop import Loop
from ..plan import monitoring as plan_dbus
from ..plan import runnable
from . import objects
from .bus_io import connect, machine

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status
    from jeepney.low_level import Message

    from ..ipc.channel import Channel
    from ..ipc.events import StateEvent

log = logging.getLogger("lvs-agent")

_OWNED = (1, 4)
"""Results of RequestName that mean we own the name; 2 means queued until the present owner releases it."""


def run(channel: Channel, document: model.Document) -> int:
    """Run the D-Bus process until Stop, SIGTERM, or the parent's end."""
    loop = Loop()
    service = Service(loop, channel.send)

    def on_event(event: StateEvent) -> None:
        if isinstance(event, InstanceMoved):
            service.on_state_change(event.name, event.state)

    follow_parent(
        channel,
        loop,
        service.configure,
        handlers={
            messages.Status: lambda message: service.on_status(json.loads(message.text)),
            messages.Event: lambda message: on_event(message.what),
            messages.Done: lambda message: service.done(message.number),
        },
    )
    service.configure(document)
    channel.send(messages.Ready())
    loop.run()
    service.close()
    return 0


class Service:
    """The D-Bus service. `send` sends to the parent."""

    def __init__(self, loop: Loop, send: messages.Send) -> None:
        self._send_to_parent = send
        self._connection = reconnecting.Connection(
            loop, "D-Bus", connect, self._on_connected, self._on_data, self._on_lost
        )
        self._objects = objects.Objects("", {})
        self._name = ""
        self._states: dict[str, str] = {}
        self._authenticator: Authenticator | None = None
        self._parser = Parser()
        self._serial = 0
        self._pending_calls: dict[int, str] = {}
        """Our unanswered calls to the bus, by serial number."""
        self._number = 0
        self._waiting: dict[int, Message] = {}
        """Clients' calls that the parent is handling, by number."""
        self._serves = False

    def configure(self, document: model.Document) -> None:
        """Serve this document's virtual routers from now on."""
        document = runnable.without_unrunnable_scripts(document, lambda *_words: None)
        name, first = plan_dbus.dbus_name(document), not self._name
        name_changed = name != self._name
        self._objects, self._name = objects.objects(document), name
        self._connection.configure("the system bus", reconnect=name_changed)
        if self._serves and not first:
            self._send(objects.signal(self._objects, "VrrpReloaded"))
        self._send_to_parent(messages.AskStatus())

    # -- the bus -------------------------------------------------------------------

    def _on_connected(self) -> None:
        self._authenticator, self._parser, self._serial = Authenticator(), Parser(), 0
        self._connection.send(self._authenticator.data_to_send() or b"")

    def _on_lost(self) -> None:
        self._serves, self._authenticator = False, None
        self._pending_calls.clear()
        self._waiting.clear()
        self._report()

    def _on_data(self, data: bytes) -> None:
        if self._authenticator is not None and not self._authenticator.authenticated:
            try:
                self._authenticator.feed(data)
            except AuthenticationError as error:
                self._connection.give_up(str(error))
                return
            if self._authenticator.authenticated:
                self._connection.send(b"BEGIN\r\n")
                self._call_bus("hello", DBus().Hello())
            return
        try:
            messages = self._parser.feed(data)
        except (ValueError, KeyError, IndexError, AssertionError) as error:
            self._connection.give_up(f"it sent an invalid message: {error}")
            return
        for message in messages:
            self._on_message(message)

    def _on_message(self, message: Message) -> None:
        kind, fields = message.header.message_type, message.header.fields
        if kind is MessageType.method_call:
            self._call(message)
        elif kind in (MessageType.method_return, MessageType.error):
            purpose = self._pending_calls.pop(fields.get(HeaderFields.reply_serial, -1), "")
            if kind is MessageType.error and purpose:
                self._connection.give_up(" ".join(map(str, message.body)) or str(fields.get(HeaderFields.error_name)))
            elif purpose == "hello":
                self._call_bus("name", DBus().RequestName(self._name))
            elif purpose == "name":
                self._on_name_result(owned=message.body[0] in _OWNED)

    def _on_name_result(self, *, owned: bool) -> None:
        if not owned:
            log.warning(
                "D-Bus: another process owns the name %s; the agent gets it when that process releases it", self._name
            )
        self._serves = True
        self._report()
        self._send(objects.signal(self._objects, "VrrpStarted"))
        for name, state in self._states.items():
            self._signal_state(name, state)

    def _call(self, call: Message) -> None:
        answer = objects.answer(call, self._objects, self._states, machine())
        if isinstance(answer, objects.Request):
            self._number += 1
            self._waiting[self._number] = call
            self._send_to_parent(messages.Perform(self._number, answer.action, answer.router))
        elif not call.header.flags & MessageFlag.no_reply_expected:
            self._send(answer)

    def done(self, number: int) -> None:
        """The parent has handled a call."""
        call = self._waiting.pop(number, None)
        if call is not None and not call.header.flags & MessageFlag.no_reply_expected:
            self._send(new_method_return(call))

    def _call_bus(self, purpose: str, message: Message) -> None:
        self._pending_calls[self._serial + 1] = purpose
        self._send(message)

    def _send(self, message: Message) -> None:
        self._serial += 1
        self._connection.send(message.serialise(serial=self._serial))

    # -- states --------------------------------------------------------------------

    def on_status(self, status: Status) -> None:
        """Take the states of the virtual routers from a status."""
        vrrp = status.get("vrrp")
        running = vrrp["instances"] if vrrp else {}
        for name, one in running.items():
            if self._states.get(name) != one["state"]:
                self.on_state_change(name, one["state"])
        self._states = {name: one["state"] for name, one in running.items()}

    def on_state_change(self, name: str, state: str) -> None:
        """Signal a virtual router's change of state."""
        self._states[name] = state
        if self._serves:
            self._signal_state(name, state)

    def _signal_state(self, name: str, state: str) -> None:
        for message in objects.changed(self._objects, name, state):
            self._send(message)

    def _report(self) -> None:
        self._send_to_parent(
            messages.States(
                {
                    "state": "serving" if self._serves else "away",
                    "where": self._name,
                    "trouble": self._connection.error,
                },
            )
        )

    def close(self) -> None:
        """Signal the stop and close the connection, which releases the name."""
        if self._serves:
            self._send(objects.signal(self._objects, "VrrpStopped"))
        self._connection.close()
