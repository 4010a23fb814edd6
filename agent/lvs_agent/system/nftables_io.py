# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel for a table of nftables; runs nft and waits for it."""

from __future__ import annotations

import errno
import logging

from ..programs_io import run_program
from ..text import octets
from . import netlink, netlink_io

log = logging.getLogger("lvs-agent")

PROGRAM = "nft"
_TIMEOUT = 5.0
_GET_TABLE, _INET, _TABLE_NAME = 10 << 8 | 1, 1, 1  # linux/netfilter/nf_tables.h
_GET_CHAIN, _CHAIN_TYPE = 10 << 8 | 4, 7


def is_table_gone(name: str) -> bool:
    """Whether the kernel says that it has no table `inet NAME`. It does not block."""
    body = bytes((_INET, 0, 0, 0)) + netlink.attribute(_TABLE_NAME, octets(name) + b"\0")
    try:
        netlink_io.request(netlink_io.NETFILTER, netlink.frame(_GET_TABLE, netlink.REQUEST, 1, body), timeout=0)
    except OSError as error:
        return error.errno == errno.ENOENT
    return False


def has_nat_chain() -> bool:
    """Whether the kernel lists a chain of the type nat, in any table. It does not block."""
    dump = netlink.frame(_GET_CHAIN, netlink.REQUEST | netlink.DUMP, 1, bytes(4))
    try:
        with netlink_io.open_socket(netlink_io.NETFILTER, timeout=0) as sock:
            chains = (netlink.attributes(reply.body[4:]) for reply in netlink_io.exchange(sock, dump))
            return any(bytes(chain.get(_CHAIN_TYPE, b"")) == b"nat\0" for chain in chains)
    except OSError:
        return False


def run_at_exit(commands: str) -> None:
    """Run nft with these commands; errors are only logged. Only for the end of a process: it blocks."""
    result = run_program([PROGRAM, commands], timeout=_TIMEOUT)
    if result.status:
        log.error("%s: %s", PROGRAM, result.stderr.strip())
