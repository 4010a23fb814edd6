# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module that writes bird.conf: what it replaces, what it keeps, and what it puts back. Without a service."""

from __future__ import annotations

from pathlib import Path

import pytest
from netns import Host
from one_module import own_files, play

pytestmark = pytest.mark.netns(limit=300)

CONF = Path("/etc/bird/bird.conf")
WORD = "not $for {everybody}"
DESCRIPTION = {
    "announce": {"as": 65010, "password": WORD, "routers": [{"address": "192.0.2.1", "as": 65000}]},
    "virtual_servers": [
        {
            "address": "198.51.100.80",
            "port": 80,
            "protocol": "TCP",
            "lvs_method": "DR",
            "real_servers": [{"address": "192.0.2.11", "port": 80}],
        }
    ],
}


@pytest.fixture(scope="module")
def host(tmp_path_factory):
    own_files(tmp_path_factory.mktemp("own"))
    host = Host("d1")
    yield host
    host.close()


def announce(host, check=False, **options):
    result, shown = play(host, "director_announce", check, service_manager="none", **options)
    assert WORD not in shown
    return result


def test_the_package_s_file_is_replaced_and_put_back(host) -> None:
    packaged = CONF.read_bytes()
    assert announce(host, check=True, description=DESCRIPTION)["changed"]
    assert CONF.read_bytes() == packaged
    assert announce(host, description=DESCRIPTION)["changed"]
    assert f'password "{WORD}"' in CONF.read_text()
    assert not announce(host, description=DESCRIPTION)["changed"]
    without = {key: value for key, value in DESCRIPTION.items() if key != "announce"}
    assert announce(host, description=without)["changed"]
    assert CONF.read_bytes() == packaged
    assert not announce(host, state="absent")["changed"]


def test_bird_can_read_a_file_that_replaced_none(host) -> None:
    CONF.unlink()
    assert announce(host, description=DESCRIPTION)["changed"]
    host.run("setpriv", "--reuid=bird", "--regid=bird", "--clear-groups", "bird", "-p", "-c", str(CONF))
    assert announce(host, state="absent")["changed"]


def test_a_file_of_somebody_else_is_kept(host) -> None:
    CONF.write_text("router id 192.0.2.1;\n")
    assert "/etc/bird/bird.conf was not written by this collection" in announce(host, description=DESCRIPTION)["msg"]
    assert not announce(host, state="absent")["changed"]
    assert CONF.read_text() == "router id 192.0.2.1;\n"
