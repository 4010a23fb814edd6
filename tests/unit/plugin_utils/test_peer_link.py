# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`peer_link: true`: the keywords that follow from it, and the key."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import peer_key_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.peer_link import MANAGED_KEY, plan_key
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.render import of_host

from .inventories import CLUSTER, ROUTER, inventory

LINKED = {**CLUSTER, "peer_link": True}
SECOND = {**ROUTER, "name": "W", "virtual_router_id": 99, "virtual_ipaddress": ["192.0.2.99/24"]}
KEY = "k" * 32


def read(description, engine="agent"):
    rendering = of_host(description, "d1", inventory(), "lvs_cluster")
    assert (rendering.errors, rendering.notes) == ([], [])
    checked = director_needs.check(rendering.text, "keepalived.conf", "d1", engine)
    assert checked.errors == []
    return checked.document


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
def test_one_line_gives_peers_key_sync_and_the_firewall(engine):
    document = read(LINKED, engine)
    settings, daemon = document.global_defs, document.global_defs.lvs_sync_daemon
    assert ([peer.address for peer in settings.peers], settings.peer_key) == (
        [inventory().address("d2", 4)],
        MANAGED_KEY,
    )
    assert (daemon.interface, daemon.instance, daemon.id) == ("eth0", ROUTER["name"], ROUTER["virtual_router_id"])
    needs = director_needs.all_needs(document, "d1", inventory())
    assert needs["peer_key"]
    assert {"link", "sync"} <= set(needs["firewall"])


def test_with_several_instances_each_director_sends_and_receives():
    daemon = read({**LINKED, "vrrp_instances": [ROUTER, SECOND]}).global_defs.lvs_sync_daemon
    assert (daemon.instance, daemon.id) == (None, ROUTER["virtual_router_id"])


@pytest.mark.parametrize("change", [{"virtual_servers": []}, {"global_defs": {"lvs_sync_daemon": False}}])
def test_a_link_without_connection_sync(change):
    settings = read({**LINKED, **change}).global_defs
    assert (settings.lvs_sync_daemon, settings.peer_key) == (None, MANAGED_KEY)


def test_the_users_own_values_stay():
    document = read({**LINKED, "global_defs": {"peer_key": KEY, "lvs_sync_daemon": "eth1"}})
    assert (document.global_defs.peer_key, document.global_defs.lvs_sync_daemon.interface) == (KEY, "eth1")
    assert not director_needs.all_needs(document, "d1", inventory())["peer_key"]


def test_false_is_no_link():
    assert read({**CLUSTER, "peer_link": "no"}) == read(CLUSTER)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"peer_link": KEY}, "lvs_cluster.peer_link: error[bad-value]: it is neither true nor false"),
        ({"peer_link": None}, "it is neither true nor false"),
        ({"peer_link": False, "global_defs": {"lvs_sync_daemon": {"maxlen": 44}}}, "add `interface`, or"),
        ({"peer_link": False, "global_defs": {"lvs_sync_daemon": {"id": 5, "instance": "V"}}}, "add `interface`, or"),
        ({"peer_link": False, "global_defs": {"lvs_sync_daemon": {}}}, "add `interface`, or"),
        ({"vrrp_instances": []}, "needs a vrrp_instance"),
        ({"global_defs": {"peer_link": True}}, "write it beside vrrp_instances"),
        ({"vrrp_instances": [{**ROUTER, "virtual_router_id": 300}]}, "virtual_router_id"),
    ],
)
def test_errors(change, words):
    (error,) = of_host({**LINKED, **change}, "d1", inventory(), "lvs_cluster").errors
    assert words in error
    assert KEY not in error


@pytest.mark.parametrize(
    ("fingerprints", "changeable", "source", "warns"),
    [
        (("", "", ""), "d1 d2 d3", "d1", False),
        (("", "", ""), "d2", "d2", False),  # the others are left out, or have a later turn
        (("", "", "a"), "d2", "d3", False),
        ((None, "", "a"), "d2", "d3", False),
        ((None, "", ""), "d1 d2 d3", "d2", True),
        (("a", "b", ""), "d2", "d1", False),
        (("a", "b", "b"), "d2", "d2", False),
    ],
)
def test_whose_key_a_director_gets(fingerprints, changeable, source, warns):
    plan = plan_key(dict(zip(("d1", "d2", "d3"), fingerprints)), changeable.split(), "d2")
    assert (plan.source, plan.note.startswith("WARNING")) == (source, warns)


@pytest.mark.parametrize("before", [None, b"", b"short\n", b"\xff" * 40])
def test_a_key_is_made_once_and_is_private(tmp_path, before):
    path = tmp_path / "peer.key"
    if before is not None:
        path.write_bytes(before)
    assert peer_key_io.read_key(str(path)) == ""
    key = peer_key_io.create_key(str(path))
    assert (len(key), peer_key_io.create_key(str(path)), peer_key_io.is_private(str(path))) == (64, key, True)
    assert peer_key_io.make_fingerprint(key) not in key
