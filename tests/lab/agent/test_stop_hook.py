# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`release` removes the addresses that the agent had, in the network namespace where it had them."""

from __future__ import annotations

import os
import subprocess

import pytest
from keepalived_command import AGENT

pytestmark = pytest.mark.netns(limit=120)

OWN, OTHER = "10.9.0.100", "10.9.0.101"
CONF = f"""\
vrrp_instance V {{
 interface eth0
 virtual_router_id 51
 virtual_ipaddress {{
  @^b {OWN}/32
  @b {OTHER}/32
 }}
}}
"""
PLACES = {"here": "ip", "red": "ip -n red"}
HOOK = {"SERVICE_RESULT": "signal"}


@pytest.fixture(scope="module", autouse=True)
def interfaces():
    subprocess.run(["ip", "netns", "add", "red"], check=True)
    for ip in PLACES.values():
        subprocess.run(f"{ip} link add eth0 type veth peer name far".split(), check=True)
    yield
    subprocess.run(["ip", "netns", "del", "red"], check=True)


@pytest.mark.parametrize(
    ("first_line", "words", "environment", "removed"),
    [
        ("", "--started-with -s red", {}, [("red", OWN)]),
        ("net_namespace red", "", {}, [("red", OWN)]),
        ("net_namespace blue", "--started-with -s red", {}, [("red", OWN)]),
        ("", "--started-with -s blue", {}, []),
        ("", "", {**HOOK, "DAEMON_ARGS": "-i 'b' -f /ignored.conf", "KEEPALIVED_OPTIONS": "-s red"}, [("red", OTHER)]),
        ("", "", {**HOOK, "DAEMON_ARGS": "--mistyped"}, [("here", OWN)]),
        ("", "", {"DAEMON_ARGS": "-i b"}, [("here", OWN)]),
    ],
)
def test_release_follows_the_options_and_the_namespace(tmp_path, first_line, words, environment, removed):
    for ip in PLACES.values():
        for address in (OWN, OTHER):
            subprocess.run(f"{ip} address replace {address}/32 dev eth0".split(), check=True)
    file = tmp_path / "keepalived.conf"
    file.write_text(f"{first_line}\n{CONF}")
    done = subprocess.run([*AGENT, "release", file, *words.split()], env={**os.environ, **environment}, check=False)
    left = {place: subprocess.check_output(f"{ip} address".split(), text=True) for place, ip in PLACES.items()}
    assert [(place, address) for place in PLACES for address in (OWN, OTHER) if address not in left[place]] == removed
    assert (done.returncode == 0) == bool(removed)


@pytest.mark.parametrize(
    ("words", "environment", "stays"),
    [
        ("--started-with -V", {}, True),
        ("--started-with -I", {}, False),
        ("", {**HOOK, "DAEMON_ARGS": "--dont-release-vrrp"}, True),
        ("", {"DAEMON_ARGS": "-V"}, False),
    ],
)
def test_the_addresses_of_an_agent_with_dont_release_vrrp_stay(tmp_path, words, environment, stays):
    subprocess.run(f"ip address replace {OWN}/32 dev eth0".split(), check=True)
    file = tmp_path / "keepalived.conf"
    file.write_text(CONF)
    subprocess.run([*AGENT, "release", file, *words.split()], env={**os.environ, **environment}, check=True)
    assert (OWN in subprocess.check_output(["ip", "address"], text=True)) == stays
