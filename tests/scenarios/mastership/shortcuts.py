# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaves out work that decides nothing, for long runs. test_mastership.py compares the results."""

import contextlib
import pickle
from unittest import mock

from lvs_agent.parent.watchdog import Watchdog
from lvs_agent.peers_process import wire

from ..directors.processes import running

_check_child = Watchdog._check


def _check_stopped_child(watchdog, child, watch, now):
    """In virtual time, every other child responds to a ping."""
    if running.process.director.processes[child.pid].is_stopped:
        _check_child(watchdog, child, watch, now)


@contextlib.contextmanager
def take_shortcuts():
    """The messages of the link are not validated."""
    pickled = mock.patch.multiple(wire, encode=pickle.dumps, decode=pickle.loads, GREETING=pickle.dumps(None))
    with pickled, mock.patch.object(Watchdog, "_check", _check_stopped_child):
        yield
