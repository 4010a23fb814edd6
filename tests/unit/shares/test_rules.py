# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a shared address. lab/vrrp/test_sharing.py has them in the kernel."""

from __future__ import annotations

import re

import pytest

from lvs_agent.shares import lease
from lvs_agent.shares.rules import LEASE, Rules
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
    for family in ("netdev", "arp"):
        assert RULES.commands().index(f"delete table {family}") < RULES.commands().index(f"add set {family}")


def test_new_rules_accept_nobody() -> None:
    assert "element" not in RULES.commands()


@pytest.mark.parametrize(("count", "additions"), [(0, 0), (1024, 1), (1025, 2), (8192, 8)])
def test_cells_are_replaced_in_one_transaction(count: int, additions: int) -> None:
    kinds = [each.kind for each in netlink.messages(RULES.accept(frozenset(range(count))))]
    assert kinds == [0x10, 0xA0E, *[0xA0C] * additions, 0x11]


def test_a_renewal_is_what_linux_takes() -> None:
    """These bytes set the element in Linux 6.18, where nft shows it with its timeout."""
    message = lease.renewal("t", "s", [bytes((10, 0, 0, 100))], 2.5)
    assert message.hex() == (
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


def replaced_set(transaction: bytes) -> tuple[str, list[bytes]]:
    """The set that is emptied, as nft names it, and the attributes of the elements that it gets."""
    _begin, flush, *additions, _end = netlink.messages(transaction)
    names = netlink.attributes(flush.body[4:])
    table, name = (bytes(names[kind]).rstrip(b"\0").decode() for kind in (1, 2))
    family = {3: "arp", 5: "netdev"}[flush.body[0]]
    return f"{family} {table} {name}", [bytes(netlink.attributes(each.body[4:])[3]) for each in additions]


PACKED = (bytes((10, 0, 0, 100)), bytes((10, 0, 0, 101)))


@pytest.mark.parametrize(("own", "count"), [(True, 1), (False, 0)])
def test_all_addresses_or_none_are_answered_with_the_own_mac_address(own: bool, count: int) -> None:
    name, elements = replaced_set(RULES.select_mac(own=own))
    assert f"add set {name} {{ type ipv4_addr; }}" in RULES.commands()
    assert f"arp saddr ip != @{name.split()[-1]} arp saddr ether set" in RULES.commands()
    assert [b"".join(elements).count(address) for address in PACKED] == [count, count]


def test_each_address_is_renewed_for_one_lease() -> None:
    name, (elements,) = replaced_set(RULES.renew())
    assert f"add set {name} {{ type ipv4_addr; flags timeout; }}" in RULES.commands()
    assert [elements.count(address) for address in PACKED] == [1, 1]
    assert elements.count(round(1000 * LEASE).to_bytes(8, "big")) == 2


def test_the_rules_are_counted_by_family() -> None:
    families = [line.split()[2] for line in RULES.commands().splitlines() if line.split()[1] == "rule"]
    assert RULES.count_rules() == {5: families.count("netdev"), 3: 1}  # NFPROTO_NETDEV, NFPROTO_ARP
