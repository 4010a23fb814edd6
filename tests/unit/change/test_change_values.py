# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that a change passes between directors and controller, and the report of a play that failed."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change import adverts, judge
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision, make_unique
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Entry, Hold, Standing
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import transaction
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.progress import Director, Progress

VIP = "192.0.2.80"


def read(**instances):
    """A file with these instances, each as (VRID, last byte of its address)."""
    text = "".join(
        f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {vrid}\n"
        f"virtual_ipaddress {{\n192.0.2.{end}\n}}\n}}\n"
        for name, (vrid, end) in instances.items()
    )
    return conf.read(text, "keepalived.conf").document


def routers(**instances):
    return adverts.list_routers(read(**instances))


def test_a_hold_survives_json_alone_and_in_a_standing():
    hold = Hold(("V", "W"), "d1", "digest", 150.0)
    assert Hold.load(json.loads(json.dumps(hold.dump()))) == hold
    standing = Standing("new", "agent", (), routers(V=(51, 80)), pending=True, hold=hold)
    assert Standing.load(standing.dump()) == standing


def test_a_director_without_a_file_or_an_engine_has_no_revision():
    document = read(V=(51, 80))
    assert adverts.list_routers(None) == ()
    assert adverts.name_by_content(None, "agent") == adverts.name_by_content(document, None) == "none"
    assert adverts.name_by_content(document, "agent") != "none"


@pytest.mark.parametrize("taken", [(), ("a",), ("a", "ax"), ("ax", "a"), ("ax",)])
def test_a_new_id_hides_no_revision_of_the_history(taken):
    name = make_unique("a", [Revision(one, "conf", "agent", {}) for one in taken])
    assert name not in taken
    assert (name == "a") == ("a" not in taken)


def test_only_servers_of_a_service_with_a_backup_pool_wait():
    servers = [{"name": "[192.0.2.11]:tcp:80", "alive": True}, {"name": "[192.0.2.12]:tcp:80", "alive": True}]
    servers[1]["backup"] = True
    plain = {"name": f"[{VIP}]:tcp:81", "servers": servers[:1]}
    pooled = {"name": f"[{VIP}]:tcp:80", "servers": servers, "backup_pool": {"in": False}}
    assert judge.list_waiting([plain, pooled]) == {pooled["name"]: {"192.0.2.12:80"}}


KEPT = (Entry("new", 2.0, real_servers={"r1": []}), Entry("old", 1.0, real_servers={"r1": []}))
OLD, NEW = Standing("old", "agent", history=KEPT[1:]), Standing("new", "agent", history=KEPT)
RESTORED, BOTH = "real servers: as these revisions need", "real servers: have the old and the new settings"


@pytest.mark.parametrize(
    ("other", "line", "servers"),
    [
        (Director(initial=OLD, turn=NEW, reverted=OLD), "revision old (reverted)", RESTORED),
        (Director(initial=OLD), "revision old (as before)", RESTORED),
        (Director(initial=OLD, turn=NEW), "revision new (CHANGED)", BOTH),
        (Director(initial=OLD, turn=replace(NEW, pending=True)), "revision new (CHANGED), a change is pending", BOTH),
        (Director(initial=Standing("none")), "no engine (as before)", BOTH),
        (Director(initial=OLD, is_lost=True), "lost; it reverts an unconfirmed change by itself", BOTH),
        (Director(), "not reached, and not changed", BOTH),
    ],
)
def test_the_report_says_where_each_host_stands(other, line, servers):
    rejecter = Director(initial=replace(OLD, holds=(VIP,)), rejection="worse")
    assert Progress({"d1": rejecter, "d2": other}).format_report().splitlines() == [
        "d1 rejected the change: worse",
        f"d1: revision old (as before), holds {VIP}",
        f"d2: {line}",
        servers,
    ]


def test_a_rollback_skips_a_cluster_that_it_does_not_reach():
    progress = Progress({"d1": Director(initial=NEW), "e1": Director("other")}, is_rollback=True)
    assert {host: step.restore.id for host, step in progress.plan_turns().items()} == {"d1": "old"}
    assert progress.find_real_servers(final=True) is None, "a real server may serve the other cluster too"


def test_settings_of_real_servers_that_were_not_stored_are_unknown_and_not_empty():
    adopted = Director(initial=replace(OLD, history=(Entry("old"),)))
    assert Progress({"d1": adopted}).find_real_servers(final=True) is None


def test_behind_routers_a_new_director_does_not_join_while_the_file_changes():
    new = Director(initial=Standing("none"), needs_change=True, has_new_file=True, is_behind_routers=True)
    present = replace(new, initial=OLD)
    with pytest.raises(transaction.RefusalError, match=r"d2 is a new director.* of d1 changes.*--limit '!d2'"):
        Progress({"d1": present, "d2": new}).plan_turns()
    assert list(Progress({"d1": replace(present, has_new_file=False), "d2": new}).plan_turns()) == ["d1", "d2"]


@pytest.mark.parametrize(("changed", "reverts"), [(["d2"], {"d2": KEPT[1]}), ([], {})])
def test_a_director_whose_engine_stopped_returns_only_if_this_play_changed_it(changed, reverts):
    stopped = Standing("none", history=KEPT, stopped="new")
    assert transaction.find_reverts({"d1": OLD, "d2": OLD}, {"d1": OLD, "d2": stopped}, changed, "d1") == reverts


def test_directors_on_revisions_that_the_other_lacks_return_to_the_last_common_one():
    other = Standing("other", "agent", history=(Entry("other", 3.0), KEPT[1], Entry("oldest")))
    ahead = replace(NEW, history=(*KEPT, Entry("oldest")))
    assert transaction.choose_rollback({"d1": ahead, "d2": other}) == "old"
