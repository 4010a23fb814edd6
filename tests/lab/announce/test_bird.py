# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""BIRD itself reads the file that the collection writes."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, bird_config

ROUTERS = [{"address": "192.0.2.1", "as": 65000}, {"address": "2001:db8::1", "as": 65010, "bfd": True}]


@pytest.mark.parametrize("password", [None, "a $b {c} # 'd' \\", 12])
def test_bird_accepts_the_file(tmp_path, password) -> None:
    more = {} if password is None else {"password": password}
    settings, _findings = announce.read({"as": 65010, "routers": ROUTERS, **more}, "announce")
    file = tmp_path / "bird.conf"
    file.write_text(bird_config.render(settings, announce.TABLE, ["192.0.2.11"]))
    done = subprocess.run(["bird", "-p", "-c", str(file)], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
