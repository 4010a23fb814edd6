# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each encapsulation needs of a real server. That the kernel then receives it: tests/lab/modules/test_uploads.py."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import linux_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server import AddressError, check_together, live
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import (
    Record,
    from_text,
    plan,
    to_text,
    with_owner,
)

TUN = {"lvs_method": "TUN", "virtual_ipaddress": ["192.0.2.80"], "address": "10.0.0.11"}
GUE = {**TUN, "tunnel_type": "gue", "tunnel_port": 6080}
GRE = {**TUN, "tunnel_type": "gre"}


@pytest.mark.parametrize(
    ("services", "reason"),
    [
        ([{**GUE, "tunnel_port": None}], "needs tunnel_port"),
        ([{**GRE, "tunnel_checksum": "csum", "address": None}], "needs the real server's own address"),
        ([GRE, {**GRE, "tunnel_checksum": "csum"}], "with and without a checksum"),
    ],
)
def test_what_linux_cannot_receive_is_refused(services, reason):
    with pytest.raises(AddressError, match=reason):
        check_together(services, [live(services)])


def test_a_missing_module_is_found_without_loading_any():
    commands = []

    def run(words, _text):
        commands.append(words[:2])
        return (1, "", "Module fou not found") if words[-1] == "fou" else (0, "", "")

    (error,) = linux_io.missing_modules(run, plan(Record(), with_owner(Record(), "web", live([GUE])), {}))
    assert error.startswith("modprobe fou: Module fou not found; ")
    assert commands == [["modprobe", "--dry-run"]] * 2


def test_the_record_keeps_tunnels():
    record = with_owner(Record(), "web", live([GUE, {**GRE, "tunnel_checksum": "csum"}]))
    assert from_text(to_text(record)) == record
