# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Our own routes among all that the kernel lists. The messages are those of Linux 6.18, after
`ip route add blackhole 192.0.2.80/32 table 9651 proto 76 metric 200` and the like.
"""

from __future__ import annotations

import pytest

from lvs_agent.link.routes_io import KernelRoute, decode

NEW = 24


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        (
            "02200000fc4c00060000000008000f00b325000008000100c000025008000600c8000000",
            [KernelRoute("192.0.2.80", 9651, 6, 200)],
        ),
        (
            "02200000ff4cfe020000000008000f00ff00000008000100c00002500800040001000000",
            [KernelRoute("192.0.2.80", 255, 2, 0)],
        ),
        ("02080000fe4c00060000000008000f00fe000000080001000a000000", []),  # 10.0.0.0/8 is no single address
        (
            "02200000ff02fe020000000008000f00ff000000080001007f000001080007007f0000010800040001000000",
            [],
        ),  # the kernel's
    ],
)
def test_one_message(body: str, expected: list) -> None:
    assert list(decode(NEW, bytes.fromhex(body), 76)) == expected
