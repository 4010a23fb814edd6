# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The periodic work of an idle VRRP process shares one wake-up a second."""

from __future__ import annotations

import contextlib
from unittest import mock

from lvs_agent.loop import Loop
from lvs_agent.notify.supervision import Supervision
from lvs_agent.vrrp_process.refresh import Refresh
from lvs_agent.vrrp_process.routers import Routers


def test_audit_refresh_and_supervision_have_the_same_deadline():
    with contextlib.closing(Loop()) as loop:
        clock, timers = [loop.now()], {}
        loop.now = lambda: clock[0]
        loop.wake = lambda key, when, due: timers.update({key: (when, due)})
        routers = mock.Mock(loop=loop, routers={}, _routes_audit_at=0.0)
        routers._audit = lambda now: Routers._audit(routers, now)
        for begin in (
            lambda: Refresh(loop, {}, mock.Mock(), print),
            lambda: routers._audit(loop.now()),
            lambda: Supervision(loop, mock.Mock(pid=0, awaited={}), mock.Mock()),
        ):
            clock[0] += 0.01
            begin()
        for _second in range(3):
            assert len(timers) == 3
            (clock[0],) = {when for when, _due in timers.values()}
            for _when, due in list(timers.values()):
                clock[0] += 0.01
                due(clock[0])
