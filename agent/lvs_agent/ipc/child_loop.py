# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Handles the parent's messages that all child processes have in common: reload, status, stop."""

from __future__ import annotations

import gc
import signal
from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING, Any, Callable

from ..control.recent import keep_events
from .messages import AskStatusPart, Message, Reload, Reloaded, StatusPart, Stop

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding

    from ..loop import Loop
    from .channel import Channel

Handlers = Mapping[type, Callable[[Any], object]]
"""Functions by the type of a message, called with the message."""


def follow_parent(
    channel: Channel,
    loop: Loop,
    reload: Callable[[model.Document], object],
    status: Callable[[], object] | None = None,
    *,
    problems: Callable[[], Iterable[Finding]] = tuple,
    handlers: Handlers | None = None,
    first: Collection[type] = (),
    without_parent: Callable[[], None] | None = None,
) -> None:
    """Handle the parent's messages on this loop; Stop and SIGTERM end the loop.

    reload: applies a new document. status: gives the child's status. handlers: for other messages; one for Stop is
    called before the loop ends. first: types of messages to handle now if they were sent before the child started.
    without_parent: called when the parent is gone; by default the loop ends. problems: gives what is wrong now.
    """
    own, recent = handlers or {}, keep_events()

    def on_message(message: Message) -> None:
        if isinstance(message, Reload):
            reload(message.document)
            channel.send(Reloaded())
        elif isinstance(message, AskStatusPart) and status is not None:
            channel.send(StatusPart(message.number, status(), tuple(problems()), tuple(recent.entries)))
        elif type(message) in own:
            own[type(message)](message)
        if isinstance(message, Stop):
            loop.stop()

    if first:
        channel.before(first, on_message)
    channel.attach(loop, on_message, without_parent or loop.stop)
    loop.on_signal(signal.SIGTERM, loop.stop)


def collect_new_garbage() -> None:
    """Turn the garbage collector on, but only for later objects. A process calls this at its start, never repeatedly.

    Collecting older objects would copy the pages that forks share, and could close a descriptor that has been reused.
    """
    gc.freeze()
    gc.enable()


def freeze_heap() -> None:
    """Spare later collections the plans with which a child starts."""
    gc.collect()
    collect_new_garbage()
