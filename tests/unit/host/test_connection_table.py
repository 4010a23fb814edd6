# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The size of the connection table. tests/lab/modules/test_modules_put_back.py has a real kernel."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host.connection_table import (
    COMMAND_LINE,
    FILE,
    Facts,
    Option,
    choose,
    compute_bits,
    parse_options,
)

MB = 2**20
OURS, THEIRS = Option(17, FILE), Option(14, "/etc/modprobe.d/ipvs.conf")


@pytest.mark.parametrize(
    ("megabytes", "bits"), [(16, 12), (240, 15), (980, 17), (1024, 17), (2900, 19), (7900, 20), (500_000, 20)]
)
def test_the_size_follows_the_memory(megabytes, bits):
    assert compute_bits(megabytes * MB) == bits


@pytest.mark.parametrize(
    ("path", "text", "bits"),
    [
        ("a.conf", "options ip_vs conn_tab_bits=18\n", [18]),
        ("a.conf", "# tuned\n\toptions  ip-vs \\\n conn-tab-bits=22", [22]),
        ("a.conf", "install ip_vs /sbin/modprobe --ignore-install ip_vs conn_tab_bits=16\n", [16]),
        ("a.conf", "# options ip_vs conn_tab_bits=18\noptions ip_vs_ftp ports=21\n", []),
        (COMMAND_LINE, "ro ip_vs.conn_tab_bits=19 quiet\n", [19]),
        (COMMAND_LINE, "ro quiet\n", []),
    ],
)
def test_options_are_found(path, text, bits):
    assert parse_options({path: text}) == tuple(Option(one, path) for one in bits)


@pytest.mark.parametrize(
    ("wanted", "facts", "bits", "warning"),
    [
        (None, {}, 17, ""),
        (20, {}, 20, ""),
        (0, {"options": (OURS,)}, 0, ""),
        (None, {"loaded_bits": 12}, 17, "has 4096 buckets, and gets the 131072"),
        (None, {"loaded_bits": 17, "options": (OURS,)}, 17, ""),
        (None, {"options": (OURS, THEIRS)}, 0, ""),
        (14, {"options": (THEIRS,)}, 0, ""),
        (20, {"options": (THEIRS,)}, 0, "ipvs.conf sets 14"),
        (None, {"loaded_bits": 12, "is_built_in": True}, 0, ""),
        (20, {"loaded_bits": 12, "is_built_in": True}, 0, "ip_vs.conn_tab_bits=20"),
    ],
)
def test_choice(wanted, facts, bits, warning):
    choice = choose(wanted, ["ip_vs", "ip_vs_rr"], Facts(1000 * MB)._replace(**facts))
    assert choice.bits == bits
    assert [warning in one for one in choice.warnings] == [True] * bool(warning)


def test_an_address_alone_needs_no_table():
    assert choose(None, [], Facts(1000 * MB)).bits == 0


@pytest.mark.parametrize("wanted", [-1, 7, 21, 65536])
def test_a_size_that_a_kernel_would_ignore_is_refused(wanted):
    with pytest.raises(ValueError, match="use 8 to 20"):
        choose(wanted, ["ip_vs"], Facts())
