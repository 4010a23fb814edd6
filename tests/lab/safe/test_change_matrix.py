# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every keyword of an advert is changed and changed back on a serving pair, with both engines: `make safe`.

Each play changes one keyword, and changes the one of the play before back.
"""

from __future__ import annotations

import pytest
from cluster import Cluster
from director_plays import DIRECTORS, VIP, engine, serve
from transactions import Site

pytestmark = pytest.mark.hosts

CHANGES = {
    "virtual_router_id": {"instance": {"virtual_router_id": 52}},
    "auth_pass": {"instance": {"authentication": {"auth_type": "PASS", "auth_pass": "s3cr3t"}}},
    "advert_int": {"instance": {"advert_int": 2}},
    "version": {"instance": {"version": 3}},
    "unicast_peer": {"instance": {"unicast_peer": "directors"}},
    "use_vmac": {"instance": {"use_vmac": True}},
    "interface": {"instance": {"interface": "eth1", "virtual_ipaddress": [f"{VIP}/24 dev eth0"]}},
    "virtual_ipaddress": {"instance": {"virtual_ipaddress": [f"{VIP}/24", "192.168.140.150/24"]}},
    "vrrp_mcast_group4": {"globals": {"vrrp_mcast_group4": "224.0.0.19"}},
    # A backup that gets more than the master has so far would preempt it.
    "priority": {"instance": {"priority": "{{ 250 if inventory_hostname == 'd1' else 195 }}"}},
    "back": {},
    "sync group": {"grouped": True},
    "in a sync group": {"grouped": True, "instance": {"virtual_router_id": 52}},
    "out of a sync group": {},
}
AGENT_CHANGES = {
    "link": {"globals": {"peer_key": "a" * 32}},
    "peer_key": {"globals": {"peer_key": "b" * 32}},
    "no link": {},
}


@pytest.fixture(scope="module", params=["keepalived", "agent"])
def site(request, tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("matrix") / "lab", DIRECTORS)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        site = Site(cluster, director_engine=request.param)
        site.change()
        yield site
    finally:
        cluster.down()


def change(site, variables, *, has_election=False):
    before = site.revision()
    with site.undisturbed(has_election=has_election):
        output = site.change(**{"instance": {}, "globals": {}, "grouped": False, **variables})
    assert "the cluster serves" in output, output
    assert site.revision() != before
    assert {engine(site.cluster, name) for name in ("d1", "d2")} == {site.variables["director_engine"]}


@pytest.mark.parametrize("keyword", CHANGES)
def test_a_keyword_of_the_adverts_changes_without_a_lost_request(site, keyword):
    # keepalived returns a sync group with a new instance to BACKUP, as docs/internals/changes.md says.
    has_election = (site.variables["director_engine"], keyword) == ("keepalived", "sync group")
    change(site, CHANGES[keyword], has_election=has_election)


@pytest.mark.parametrize("keyword", AGENT_CHANGES)
@pytest.mark.parametrize("site", ["agent"], indirect=True)
def test_the_link_changes_without_a_lost_request(site, keyword):
    change(site, AGENT_CHANGES[keyword])
