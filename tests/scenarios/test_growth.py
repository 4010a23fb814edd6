# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reload adds or removes a VIP: the others stay where they are, and their scripts do not run."""

import pytest

from .directors import files
from .directors.files import GATEWAY, VIP, own
from .mastership.runs import HostCluster

THIRD = "192.0.2.81"
SCRIPTS = [f'notify_{state} "/bin/true told {state}"' for state in ("master", "backup", "fault", "stop")]


def write(number, addresses, *lines, group="G"):
    """As the short form does, it gives the scripts to the group if there is one."""
    names = [f"V{address}" for address in addresses]
    text = files.global_defs([3 - number], syncs=False)
    for name, address in zip(names, addresses):
        scripts = ['notify "/bin/true each"', *(SCRIPTS if len(names) == 1 else ())]
        text += files.instance(210 - 10 * number, "version 3", *lines, *scripts, name=name, address=address)
    return text + (files.sync_group(group, names, *SCRIPTS) if len(names) > 1 else "")


def list_calls(director, word):
    return [argv[2:] for _time, argv in director.scripts_run if argv[1:2] == (word,)]


def reload_both(cluster, *arguments, **options):
    for director in cluster.directors:
        director.scripts_run.clear()
    for number in (2, 1):
        assert cluster.directors[number - 1].reload(write(number, *arguments, **options))["ok"]
        cluster.run(8)


@pytest.mark.parametrize("line", ["", "nopreempt", own("run mail")], ids=["preempt", "nopreempt", "run"])
@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([VIP], [GATEWAY, VIP]),
        ([VIP], [VIP, GATEWAY, THIRD]),
        ([VIP, THIRD], [VIP, THIRD, GATEWAY]),
        ([GATEWAY, VIP, THIRD], [VIP, THIRD]),
        ([VIP, GATEWAY], [VIP]),
    ],
)
def test_only_the_new_or_removed_vip_has_news(before, after, line):
    with HostCluster(*(write(number, before, line) for number in (1, 2))) as cluster:
        d1, d2 = cluster.directors
        cluster.run(12)
        began, units = cluster.now, d1.units
        reload_both(cluster, after, line)
        assert [cluster.list_holders(address) for address in after] == [[d1]] * len(after)
        assert not any(cluster.list_holders(address) for address in before if address not in after)
        assert (cluster.list_arrivals(VIP, began), d1.units, d1.unit_violations) == ([], units, [])
        for director, state in ((d1, "MASTER"), (d2, "BACKUP")):
            news = [(f"V{one}", state) for one in after if one not in before]
            news += [(f"V{one}", "FAULT") for one in before if one not in after]
            assert [call[1:3] for call in list_calls(director, "each")] == news
            assert list_calls(director, "told") == []
        d1.send_request("standby", seconds=600)
        cluster.run(8)
        assert (list_calls(d1, "told"), list_calls(d2, "told")) == ([("backup",)], [("master",)])


def test_a_new_name_of_a_group_is_no_news():
    with HostCluster(*(write(number, [VIP, THIRD]) for number in (1, 2))) as cluster:
        cluster.run(12)
        reload_both(cluster, [VIP, THIRD], group="H")
        assert [director.scripts_run for director in cluster.directors] == [[], []]


@pytest.mark.parametrize("intervals", [(0.2, 1), (1, 0.2)])
def test_directors_may_get_a_new_interval_one_after_the_other(intervals):
    with HostCluster(*(write(number, [VIP], f"advert_int {intervals[0]}") for number in (1, 2))) as cluster:
        cluster.run(12)
        reload_both(cluster, [VIP], f"advert_int {intervals[1]}")
        assert [(each.scripts_run, each.list_problems()) for each in cluster.directors] == [([], [])] * 2
