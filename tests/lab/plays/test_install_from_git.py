# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection from a git URL sets up the quick start, outside any checkout. site/test_site_play.py has the archive."""

from __future__ import annotations

import pages
import pytest
from cluster import Cluster
from netns import SLOWER, wait
from topology import DEMO

pytestmark = [pytest.mark.hosts, pytest.mark.needs("git")]


def test_both_real_servers_answer(tmp_path):
    cluster = Cluster.up(tmp_path / "lab", DEMO)
    try:
        for name in ("r1", "r2"):
            cluster.ssh(name, "systemctl enable --now web")
        user = pages.User(cluster, tmp_path / "home")
        user.paste(pages.QUICK_START)
        user.install(f"git+file://{pages.ROOT}")
        assert "the cluster serves" in user.type("ansible-playbook -i inventory.yml lvs.cluster.site")
        ask = f"for i in 1 2; do curl -s -m {SLOWER} http://192.168.140.140/; echo; done"
        assert wait(lambda: sorted(user.type(ask).split()) == ["r1", "r2"], 30, 0.5) is not None
    finally:
        cluster.down()
