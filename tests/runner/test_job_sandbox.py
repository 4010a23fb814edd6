# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A test that leaves the machine changed fails the run. The changes here stay within the job's own sandbox."""

from __future__ import annotations

import os

import pytest

RED = (1, "2 passed, 1 failed, 0 skipped")


def run_script(checkout, script):
    checkout.write("tests/unit/test_d.py", f"import os\ndef test_it(): assert os.system({script!r}) == 0")
    return checkout.run("unit")


def test_temporary_files_are_removed(checkout):
    script = "directory=$(mktemp -d); echo $directory ~/left >left; touch $directory/file ~/left; chmod 0 $directory"
    assert run_script(checkout, script) == (0, "2 passed, 0 failed, 0 skipped")
    assert [os.path.exists(name) for name in (checkout.root / "left").read_text().split()] == [False, False]


def test_a_changed_mode_is_reported(checkout):
    assert run_script(checkout, "chmod 755 ~/..") == RED
    assert "with mode 0755" in checkout.output.partition("new: ")[2]


def test_a_daemon_is_reported_and_killed(checkout):
    assert run_script(checkout, "env -i setsid sleep 600 & echo $! >pid") == RED
    assert "left running, now killed: sleep 600" in checkout.output
    assert not os.path.exists(f"/proc/{int((checkout.root / 'pid').read_text())}")


@pytest.mark.needs("netns")
def test_addresses_interfaces_and_namespaces_are_reported(checkout):
    script = f"""set -e; test $(readlink /proc/self/ns/net) != '{os.readlink("/proc/self/ns/net")}'
    ip address add 192.0.2.1 dev lo; ip address add 2001:db8::1 dev lo; ip link add left type bridge; ip netns add left"""
    assert run_script(checkout, script) == RED
    for fact in ("IPv4 192.0.2.1/32", "IPv6 2001:db8::1", "interface left", "network namespace left"):
        assert f"new: {fact}" in checkout.output
    assert not os.path.exists("/run/netns/left")
