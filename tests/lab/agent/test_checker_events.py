# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checker sends events only while SNMP is on. A stop makes one for each real server."""

from __future__ import annotations

import os

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.ipc import channel, messages
from lvs_agent.parent import children
from lvs_agent.parent.options import Options

pytestmark = pytest.mark.netns

PLAIN = "virtual_server 192.0.2.1 80 {\n protocol TCP\n real_server 192.0.2.11 80 {\n }\n}\n"
WITH_SNMP = "global_defs {\n enable_snmp_checker\n enable_traps\n}\n" + PLAIN
OF_A_STOP = ["ServerMoved", "QuorumMoved"]


@pytest.mark.parametrize(
    ("texts", "option", "expected"),
    [
        pytest.param([PLAIN], False, [], id="off"),
        pytest.param([WITH_SNMP], False, OF_A_STOP, id="by the file"),
        pytest.param([PLAIN], True, OF_A_STOP, id="by -x"),
        pytest.param([PLAIN, WITH_SNMP], False, OF_A_STOP, id="switched on by a reload"),
        pytest.param([WITH_SNMP, PLAIN], False, [], id="switched off by a reload"),
    ],
)
def test_events_of_a_stop(texts, option, expected) -> None:
    first, *later = [conf.read(text, "keepalived.conf").document for text in texts]
    kinds = children.kinds(Options("keepalived.conf", snmp=option), lambda: None)
    checker = next(kind for kind in kinds if kind.fills_table)
    ours, theirs = channel.pair(first)
    for document in later:
        ours.reload(document)
    ours.send(messages.AskStatusPart(1))  # its answer comes after all events of the start and the reloads
    ours.send(messages.Stop(keep=False))
    pid = os.fork()
    if pid == 0:
        status = 1
        try:
            status = checker.run(theirs, first, {})
        finally:
            os._exit(status)
    assert os.waitpid(pid, 0)[1] == 0
    unread = ours.unread()
    after = unread[[type(each) for each in unread].index(messages.StatusPart) :]
    assert [type(each.what).__name__ for each in after if isinstance(each, messages.Event)] == expected
    ours.close()
    theirs.close()
