# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""NAT, DR and TUN in both families through a director with Debian 12's ufw and kernel: `tools/run-tests ufw`.

That kernel needs no build, but QEMU, which is slow. So only d1 has it, and the other hosts have no firewall. firewalld
cannot take the place of ufw: its reload outlasts the time limit of D-Bus there. The tests follow one another.
"""

from __future__ import annotations

import pytest
from firewalled import UFW, start_site

pytestmark = pytest.mark.hosts


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with start_site(tmp_path_factory.mktemp("wall"), UFW, ("d1", "d2", "r1"), {"d1": {"qemu": True}}) as started:
        yield started


def test_every_method_is_served_and_other_ports_stay_closed(site):
    output = site.play().output
    assert "the cluster serves" in output, output
    site.wait_for_service("d1")
    assert site.is_port_closed("d1")


def test_closed_connections_leave_the_state_established(site):
    site.wait_for_closed_connections("d1")


def test_bfd_passes(site):
    site.wait_for_bfd()


def test_a_reload_of_the_firewall_keeps_the_rules(site):
    site.run(site.firewall.reload)
    site.wait_for_service("d1")
    site.wait_for_closed_connections("d1")


def test_the_other_director_takes_over(site):
    site.cluster.ssh("d1", "sync")
    site.cluster.kill("d1")
    site.wait_for_service("d2", running=["d2"])


def test_a_reboot_keeps_the_rules(site):
    site.cluster.boot("d1")
    site.wait_for_service("d1")
    site.wait_for_closed_connections("d1")
    site.wait_for_bfd()
    assert site.is_port_closed("d1")
