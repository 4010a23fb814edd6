# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL recipe of docs/databases.md as pasted, with a real primary and a standby."""

from __future__ import annotations

import os
from contextlib import closing

import pytest
from existing_pair import VIP, holders
from netns import becomes, wait
from pages import typed
from recipe_clients import ANSWER_TIMEOUT, Database
from recipe_hosts import (
    DATA,
    install_databases,
    paste_recipe,
    read_status,
    start_databases,
    time_on_hosts,
    write_vault,
)
from recipes import ADDRESSES

pytestmark = pytest.mark.hosts


def measure(cluster):
    client = Database(VIP, "vip", answer_timeout=ANSWER_TIMEOUT)
    with closing(client), closing(Database(ADDRESSES["d2"], "postgres")) as standby:
        took, promotion = time_on_hosts(cluster, client.ask_primary, "systemctl kill -s KILL postgresql", standby)
    print(f"postgresql: {took:.2f} s (promotion {promotion:.2f} s), load {os.getloadavg()[0]:.1f}")
    assert wait(lambda: holders(cluster) == ["d2"], 20, 0.5) is not None


@pytest.fixture(scope="module")
def user():
    with paste_recipe("primary") as user:
        write_vault(user)
        install_databases(user.cluster)
        yield user


def test_the_play_gives_the_address_to_the_primary_and_names_the_standby(user):
    start_databases(user.cluster)
    (site,) = typed("databases#postgresql-with-a-standby", "-i inventory.yml lvs.cluster.site")
    output = " ".join(user.type(site).split())
    assert "the cluster serves" in output
    assert "it is in FAULT (check service: PGSQL_CHECK: query: no row)" in output
    assert ("tracked-unchecked" in output, "secret" in output) == (False, False)
    assert holders(user.cluster) == ["d1"]
    assert read_status(user.cluster, "d2")["problems"] == []
    assert "FAULT (standby)" in user.cluster.ssh("d2", "lvs-agent status").stdout


def test_the_verdict_names_a_standby_that_refuses_the_check(user):
    def is_unchecked():
        return "tracked-unchecked" in [one["code"] for one in read_status(user.cluster, "d2")["problems"]]

    user.cluster.ssh(
        "d2",
        f"sed -i '1i host all vip all reject' {DATA}/pg_hba.conf; systemctl kill --kill-whom=main -s HUP postgresql",
    )
    try:
        assert wait(is_unchecked, 20, 0.5) is not None
        output = " ".join(user.type("ansible-playbook -i inventory.yml lvs.cluster.verify").split())
    finally:
        user.cluster.ssh("d2", f"sed -i 1d {DATA}/pg_hba.conf; systemctl kill --kill-whom=main -s HUP postgresql")
    assert "d2: warning[tracked-unchecked]: VIP_10.7.0.100 tracks check service, which cannot be checked" in output
    assert wait(lambda: not is_unchecked(), 20, 0.5) is not None


def test_the_address_follows_the_promotion(user):
    measure(user.cluster)
    for _run in range(4):
        start_databases(user.cluster)
        assert wait(lambda: holders(user.cluster) == ["d1"], 20, 0.5) is not None
        becomes(lambda: read_status(user.cluster, "d2")["problems"], [], 20)
        measure(user.cluster)
