# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The BFD child process: sessions that no virtual router tracks, for the checker's BFD_CHECKs."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipc import messages
from ..ipc.child_loop import follow_parent, freeze_heap
from ..ipc.handover_file import ORPHAN_TIME
from ..loop import Loop
from ..plan import bfd as plan_bfd
from ..plan import process as plan_process
from ..realtime import real_time
from .sessions import BfdSessions

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipc.channel import Channel


def run(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
    """Run the BFD process until Stop, SIGTERM or the parent's end; then end the sessions administratively."""
    loop = Loop()
    scheduling = real_time(plan_process.plan_bfd(effective.global_defs(document)))

    def settled(states: Mapping[str, int]) -> None:
        channel.send(messages.States({name: str(up) for name, up in states.items()}))  # for the next BFD process
        channel.send(messages.BfdStates(dict(states)))

    sessions = BfdSessions(loop, lambda _name, _up: None, settled)

    def configure(new_document: model.Document, *, presumed: bool) -> None:
        sessions.configure(
            plan_bfd.bfd_sessions(new_document, plan_bfd.list_checked_sessions(new_document)), presumed=presumed
        )

    follow_parent(
        channel,
        loop,
        lambda new_document: configure(new_document, presumed=False),
        lambda: {"sessions": sessions.status(), "process": {"pid": os.getpid(), **scheduling}},
        without_parent=lambda: loop.wake("orphaned", loop.now() + ORPHAN_TIME, lambda _now: loop.stop()),
    )
    configure(document, presumed=bool(resume))
    channel.send(messages.Ready())
    freeze_heap()
    loop.run()
    sessions.close()
    return 0
