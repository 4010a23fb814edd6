# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every child does when its parent speaks."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import Document, TrackFile

from lvs_agent.ipc import messages
from lvs_agent.ipc.channel import pair
from lvs_agent.ipc.child_loop import follow_parent
from lvs_agent.loop import Loop


@pytest.fixture
def loop():
    loop = Loop()
    yield loop
    loop.close()


@pytest.fixture
def ends(loop):
    """The parent's end of a channel and the child's, which are closed before the loop is."""
    ours, theirs = pair(Document())
    yield ours, theirs
    ours.close()
    theirs.close()


def test_a_child_answers_and_ends_when_it_is_told(ends, loop):
    ours, theirs = ends
    heard = []
    handlers = {messages.Announce: heard.append, messages.Stop: heard.append}
    follow_parent(theirs, loop, heard.append, lambda: {"runs": True}, handlers=handlers)
    document = Document(track_files=(TrackFile(name="a"),))
    ours.reload(document)
    own, stop = messages.Announce("VI_1"), messages.Stop(keep=True)
    for message in (own, messages.Done(3), "no message", messages.AskStatusPart(7), stop):
        ours.send(message)
    loop.run()
    assert heard == [document, own, stop]
    assert ours.receive() == [messages.Reloaded(), messages.StatusPart(7, {"runs": True})]


def test_what_was_said_first_is_handled_at_once(ends, loop):
    ours, theirs = ends
    heard = []
    later, first = messages.Done(1), messages.Journal("path")
    for message in (later, first, messages.Stop(keep=False)):
        ours.send(message)
    handlers = {messages.Journal: heard.append, messages.Done: heard.append}
    follow_parent(theirs, loop, heard.append, handlers=handlers, first={messages.Journal})
    assert heard == [first]
    loop.run()
    assert heard == [first, later]


@pytest.mark.parametrize("outlives", [False, True])
def test_without_a_parent_it_ends_unless_it_may_go_on(ends, loop, outlives):
    ours, theirs = ends
    gone = []

    def alone():
        gone.append(True)
        loop.stop()

    follow_parent(theirs, loop, print, without_parent=alone if outlives else None)
    ours.close()
    loop.run()
    assert gone == [True] * outlives
