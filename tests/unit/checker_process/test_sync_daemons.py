# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which sync daemons a file asks for in which state, and what leads there."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.checker_process.sync_daemons import desired_daemons, plan_changes
from lvs_agent.ipvs.stats import STATE_BACKUP, STATE_MASTER, Daemon

INSTANCE = "vrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n priority 1\n virtual_ipaddress {\n 192.0.2.1\n }\n}\n"
MASTER, BACKUP = STATE_MASTER, STATE_BACKUP


@pytest.mark.parametrize(
    ("line", "states", "daemons"),
    [
        ("", {}, None),
        ("lvs_sync_daemon eth1", {}, [(MASTER, "eth1", 0), (BACKUP, "eth1", 0)]),
        ("lvs_sync_daemon eth1 id 3", {"VI_1": "MASTER"}, [(MASTER, "eth1", 3), (BACKUP, "eth1", 3)]),
        ("lvs_sync_daemon eth1 VI_1", {}, [(BACKUP, "eth1", 51)]),
        ("lvs_sync_daemon eth1 VI_1", {"VI_1": "MASTER"}, [(MASTER, "eth1", 51)]),
        ("lvs_sync_daemon eth1 VI_1", {"VI_1": "FAULT"}, [(BACKUP, "eth1", 51)]),
        (
            "lvs_sync_daemon eth1 VI_1 id 7 maxlen 1200 port 8900 ttl 3 group ff02::82",
            {"VI_1": "MASTER"},
            [(MASTER, "eth1", 7, 1200, "ff02::82", 8900, 3)],
        ),
    ],
)
def test_what_is_wanted(line, states, daemons) -> None:
    document = read(f"global_defs {{\n {line}\n}}\n{INSTANCE}", "x").document
    assert desired_daemons(document, states) == (None if daemons is None else tuple(Daemon(*each) for each in daemons))


@pytest.mark.parametrize(("only", "roles"), [(False, (MASTER, BACKUP)), (True, (MASTER,))])
def test_all_directors_send_and_receive_with_active_active(only: bool, roles: tuple[int, ...]) -> None:
    text = f"global_defs {{\n lvs_sync_daemon eth0 VI_1\n}}\n{INSTANCE}".replace(
        "VI_1 {", "VI_1 {\n @lvs_agent active_active"
    )
    daemons = desired_daemons(read(text, "x").document, {"VI_1": "BACKUP"}, lambda: only)
    assert tuple(daemon.state for daemon in daemons or ()) == roles


@pytest.mark.parametrize(
    ("peer", "only", "yielded", "roles"),
    [
        ("@lvs_agent peer 192.0.2.3", False, {"VI_1"}, (MASTER, BACKUP)),
        ("@lvs_agent peer 192.0.2.3", False, {"VI_2"}, (BACKUP,)),
        ("@lvs_agent peer 192.0.2.3", True, {"VI_1"}, (BACKUP,)),
        ("", False, {"VI_1"}, (BACKUP,)),
    ],
)
def test_a_linked_master_that_has_yielded_still_sends(peer: str, only: bool, yielded: set, roles: tuple) -> None:
    document = read(f"global_defs {{\n lvs_sync_daemon eth0 VI_1\n {peer}\n}}\n{INSTANCE}", "x").document
    daemons = desired_daemons(document, {"VI_1": "BACKUP"}, lambda: only, yielded)
    assert tuple(daemon.state for daemon in daemons or ()) == roles


RUNS = Daemon(MASTER, "eth0", 7, 1472, "224.0.0.81", 8848, 1)


@pytest.mark.parametrize(
    ("have", "want", "stop", "start"),
    [
        ((), (Daemon(MASTER, "eth0", 7),), (), 1),
        ((RUNS,), (Daemon(MASTER, "eth0", 7),), (), 0),
        ((RUNS,), (Daemon(MASTER, "eth0", 7, 1472, "224.0.0.81", 8848, 1),), (), 0),
        ((RUNS,), (Daemon(MASTER, "eth0", 8),), (MASTER,), 1),
        ((RUNS,), (Daemon(MASTER, "eth1", 7),), (MASTER,), 1),
        ((RUNS,), (Daemon(MASTER, "eth0", 7, ttl=2),), (MASTER,), 1),
        ((RUNS,), (Daemon(BACKUP, "eth0", 7),), (MASTER,), 1),
        ((RUNS,), (), (MASTER,), 0),
    ],
)
def test_what_leads_there(have, want, stop, start) -> None:
    stopped, started = plan_changes(have, want)
    assert (stopped, len(started)) == (stop, start)


def test_a_small_maxlen_leaves_the_receiver_able_to_hear_full_messages():
    document = read("global_defs {\n lvs_sync_daemon eth0 maxlen 44\n}\n", "x").document
    assert {daemon.state: daemon.maxlen for daemon in desired_daemons(document, {})} == {MASTER: 44, BACKUP: 0}
