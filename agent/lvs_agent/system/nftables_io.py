# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel about the tables of nftables, and runs nft."""

from __future__ import annotations

import contextlib
import ctypes
import errno
import os
import select
import shutil
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.paths import SYSTEM_SEARCH_PATH
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import run_program
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from . import netlink, netlink_io
from .namespaces_io import inside
from .nftables import Table, change_table

if TYPE_CHECKING:
    from ..loop import Loop
    from ..table_keeper import Done

INET = 1  # NFPROTO_INET
_FAMILIES = {"inet": INET, "netdev": 5}
MISSING = "there is no nft program (package nftables)"
_GET_RULE, _RULE_TABLE = 10 << 8 | 7, 1  # linux/netfilter/nf_tables.h
_GET_CHAIN, _CHAIN_TYPE = 10 << 8 | 4, 7
_MAX_MESSAGE = 200
_MFD_CLOEXEC = 1


def lacks_rules(family: int, table: str, expected: int) -> bool:
    """Whether a table is known to have fewer rules. It counts twice: a change to any table can disturb a listing."""
    try:
        return all(_count_rules(family, table) < expected for _attempt in range(2))
    except OSError:
        return False


def has_rules(table: Table) -> bool:
    """Whether the kernel is known to have a table of that name with any rule."""
    with contextlib.suppress(OSError), inside(table.namespace):
        return _count_rules(_FAMILIES[table.family], table.name) > 0
    return False


def _count_rules(family: int, table: str) -> int:
    body = bytes((family, 0, 0, 0)) + netlink.attribute(_RULE_TABLE, octets(table) + b"\0")
    listing = netlink.frame(_GET_RULE, netlink.REQUEST | netlink.DUMP, 1, body)
    return len(netlink_io.request(netlink_io.NETFILTER, listing))


def is_lost(table: Table) -> bool:
    """Whether another program has removed a table, or some of its rules."""
    with contextlib.suppress(OSError), inside(table.namespace):
        return lacks_rules(_FAMILIES[table.family], table.name, table.count_rules())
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


def find_nft() -> str:
    """Return the path of nft, or else its name."""
    return shutil.which("nft") or shutil.which("nft", path=SYSTEM_SEARCH_PATH) or "nft"


def run_nft(commands: str) -> str:
    """Run nft and wait for it. Return why it has failed, or ''."""
    result = run_program(("nft", "-f", "-"), commands)
    return _explain(result.stderr or f"exit status {result.status}") if result.status else ""


def remove(table: Table | None) -> None:
    """Remove a table and wait for that, at the end of a process."""
    if table is not None:
        with contextlib.suppress(OSError), inside(table.namespace):
            run_nft(change_table(table, None))


def begin_change(loop: Loop, present: Table | None, wanted: Table | None, done: Done) -> None:
    """Start nft for a TableKeeper. This needs neither a thread nor a fork, which would slow the next reload down."""
    table = wanted or present
    if table is None:
        done("")
        return
    reader, writer = os.pipe()
    try:
        with open(_create_memory_file(), "wb", buffering=0) as commands, inside(table.namespace):
            os.pwrite(commands.fileno(), octets(change_table(present, wanted) + "\n"), 0)
            streams = [(os.POSIX_SPAWN_DUP2, fd, to) for to, fd in enumerate((commands.fileno(), writer, writer))]
            pid = os.posix_spawn(find_nft(), ["nft", "-f", "-"], os.environ, file_actions=streams, setsigmask=())
    except OSError as error:
        os.close(reader)
        done(MISSING if error.errno == errno.ENOENT and error.filename == "nft" else str(error))
    else:
        loop.watch(reader, select.EPOLLIN, partial(_read_output, loop, reader, pid, bytearray(), done))
    finally:
        os.close(writer)


def _create_memory_file() -> int:
    """A Python that was built for an old C library, as those of conda and uv are, has no os.memfd_create."""
    descriptor: int = ctypes.CDLL(None, use_errno=True).memfd_create(b"nft", _MFD_CLOEXEC)
    if descriptor < 0:
        number = ctypes.get_errno()
        raise OSError(number, os.strerror(number))
    return descriptor


def _read_output(loop: Loop, reader: int, pid: int, output: bytearray, done: Done, _events: int) -> None:
    """The parent process reaps all its children elsewhere, so nft is judged by its output: it prints only errors."""
    if part := os.read(reader, 4096):
        output += part
        return
    loop.forget(reader)
    os.close(reader)
    with contextlib.suppress(ChildProcessError):
        os.waitpid(pid, 0)
    done(_explain(output.decode(errors="replace")) if output else "")


def _explain(output: str) -> str:
    return "nft: " + output.strip().partition("\n")[0][:_MAX_MESSAGE]
