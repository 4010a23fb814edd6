# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The master warns of a server that finishes no connection, and not of one with an old session."""

from dataclasses import replace

import pytest

from lvs_agent.checker_process.kernel_table_io import KernelTable
from lvs_agent.ipvs.connections import Connection
from lvs_agent.ipvs.stats import Counters

from . import linked_site
from .directors import files
from .directors.files import R1, R2, VIP


@pytest.mark.parametrize("hangs", [True, False], ids=["it hangs", "it has one old session"])
def test_a_server_that_always_has_an_open_connection(monkeypatch, hangs):
    table, read_stats = [], KernelTable.read_stats

    def connect(server, state):
        table.append(Connection("TCP", "198.51.100.1", 1024 + len(table), VIP, 80, server, 80, state, 60))

    def count(row):
        states = [each.state for each in table if each.destination == row.destination.address]
        return replace(row, active=states.count("ESTABLISHED"), counters=Counters(conns=len(states)))

    def read_counted(kernel, keys):
        return [replace(each, destinations=tuple(map(count, each.destinations))) for each in read_stats(kernel, keys)]

    monkeypatch.setattr(KernelTable, "read_stats", read_counted)
    monkeypatch.setattr(KernelTable, "list_connections", lambda _kernel: iter(table))
    connect(R1, "ESTABLISHED")
    with linked_site.start(
        rest=files.service(80, [R1, R2], files.own("redispatch")), priorities=(200,), link=None
    ) as site:
        for _turn in range(12):
            connect(R1, "ESTABLISHED" if hangs else "FIN_WAIT")
            for _client in range(20):
                connect(R2, "FIN_WAIT")
            site.run(5)
        assert ("connections-pile-up" in site.directors[0].list_problems()) is hangs
