# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a shared address. lab/vrrp/test_sharing.py has them in the kernel."""

from __future__ import annotations

import re

import pytest

from lvs_agent.shares import lease
from lvs_agent.shares.rules import Rules
from lvs_agent.system import netlink

RULES = Rules(51, "eth0", ("10.0.0.100", "10.0.0.101"))


def test_only_our_own_tables_are_touched() -> None:
    text = f"{RULES.commands()}\n{RULES.removal()}"
    assert set(re.findall(r"lvs_agent\w+", text)) == {"lvs_agent_share_0a000064"}
    assert "flush ruleset" not in text
    assert all("lvs_agent_share_0a000064" in line for line in text.splitlines())


def test_no_chain_has_a_name_that_older_nft_reserves() -> None:
    """nft before 0.9.9 refuses `in` and `out`. Chains of those names go with their tables, which are deleted first."""
    assert re.findall(r"add chain \w+ \w+ (\w+)", RULES.commands()) == ["clients", "replies"]
    assert RULES.commands().startswith(RULES.removal())


def test_new_rules_accept_nobody() -> None:
    assert "element" not in RULES.commands()


@pytest.mark.parametrize(("count", "additions"), [(0, 0), (1024, 1), (1025, 2), (8192, 8)])
def test_cells_are_replaced_in_one_transaction(count: int, additions: int) -> None:
    kinds = [each.kind for each in netlink.messages(RULES.accept(frozenset(range(count))))]
    assert kinds == [0x10, 0xA0E, *[0xA0C] * additions, 0x11]


def test_a_renewal_is_what_linux_takes() -> None:
    """These bytes set the element in Linux 6.18, where nft shows it with its timeout."""
    made = lease.renewal("t", "s", [bytes((10, 0, 0, 100))], 2.5)
    assert made.hex() == (
        "1400000010000100000000000000000000 00000a"
        "240000000e0a0100000000000000000005000000060001007400000006000200 73000000"
        "440000000c0a0504000000000000000005000000060001007400000006000200 73000000"
        "200003801c0001800c000180080001000a0000640c0004000000000000 0009c4"
        "1400000011000100000000000000000000 00000a"
    ).replace(" ", "")


@pytest.mark.parametrize(("number", "wanted"), [(0, (0,)), (-2, (2,))])
def test_the_kernel_s_answer(number: int, wanted: tuple[int, ...]) -> None:
    answer = (
        bytes.fromhex("24000000 02000000 00000000 00000000") + number.to_bytes(4, "little", signed=True) + bytes(16)
    )
    assert lease.outcome(answer) == wanted
    assert lease.outcome(answer * 2) == wanted * 2
