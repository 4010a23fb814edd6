# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master that reaches only a few of the servers yields to a director that reaches them all."""

import pytest

from . import linked_site
from .directors import files
from .directors.files import R1, R2, R3

WEB = files.service(80, [R1, R2, R3])
BOUND = linked_site.BOUND + linked_site.DELAY_LOOP + 8


@pytest.mark.parametrize(("servers", "lost"), [([R1, R2, R3], [R2, R3]), ([R1, R2], [R2])])
def test_the_vip_moves_once_and_returns_after_the_repair(servers, lost):
    with linked_site.start(rest=files.service(80, servers)) as site:
        master, backup = site.directors
        repair = linked_site.lose(master, *lost)
        site.run(BOUND)
        assert site.list_holders() == [backup]
        site.run(40)
        repair()
        site.run(30)
        assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize(
    ("rest", "lost_by_master", "lost_by_backup"),
    [
        (WEB, [R3], []),
        (WEB, [R2, R3], [R1, R2]),
        (WEB.replace("wrr", "fo"), [R2, R3], []),
        (files.service(80, [R1, R2]) + files.service(25, [R1, R3]), [R2], [R3]),
    ],
    ids=["most servers are left", "both funnel", "one server is enough", "the backup funnels another service"],
)
def test_the_vip_stays_where_a_move_would_not_help(rest, lost_by_master, lost_by_backup):
    with linked_site.start(rest=rest) as site:
        linked_site.lose(site.directors[1], *lost_by_backup)
        linked_site.lose(site.directors[0], *lost_by_master)
        site.run(2 * BOUND)
        assert site.list_masters() == []


@pytest.mark.parametrize("seed", range(3))
def test_servers_that_die_and_recover_move_nothing(seed):
    with linked_site.start(rest=WEB, seed=seed) as site:
        site.dead_servers.update((R2, R3))
        site.run(BOUND + seed / 2)
        site.dead_servers.clear()
        site.run(BOUND)
        assert site.list_masters() == []


def test_a_fault_that_follows_the_vip_does_not_move_it_for_ever():
    with linked_site.start(rest=WEB) as site:
        site.fails_with_vip.update(dict.fromkeys((R2, R3), files.VIP))
        site.run(200)
        assert site.list_masters() == ["d2", "d1", "d2", "d1"]
