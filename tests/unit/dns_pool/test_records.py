# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which records name servers."""

from __future__ import annotations

from ipaddress import ip_network

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.dns_pool.members import follow_selection
from lvs_agent.dns_pool.records import FailedTarget, Listing, Query, Record, Response, Source, select_servers

SOURCE = Source(Query("web", "SRV", 4), (ip_network("10.0.0.0/24"), ip_network("224.0.0.0/8")), 80)
SOURCE = SOURCE._replace(reserved=frozenset({"10.0.0.80"}))
DIRECT = SOURCE._replace(is_nat=False, required_port=80)


def srv(host, priority=0, weight=1, port=80):
    return Record(f"10.0.0.{host}", priority, weight, port, f"h{host}")


@pytest.mark.parametrize(
    ("source", "records", "servers"),
    [
        (SOURCE, [Record("10.0.0.1")] * 2, [Listing("10.0.0.1", 80)]),
        (SOURCE, [srv(1, weight=0, port=8080)], [Listing("10.0.0.1", 8080, 1, False, "h1")]),
        (SOURCE, [srv(1, 20, 7), srv(1, 10, 3)], [Listing("10.0.0.1", 80, 3, False, "h1")]),
        (SOURCE, [srv(1), srv(1, port=81)], [Listing("10.0.0.1", port, 1, False, "h1") for port in (80, 81)]),
        (DIRECT._replace(required_port=0), [srv(1), srv(1, port=81)], [Listing("10.0.0.1", 80, 1, False, "h1")]),
        (
            SOURCE,
            [srv(n, 10 * n) for n in (1, 2, 3)],
            [Listing(f"10.0.0.{n}", 80, 1, n > 1, f"h{n}") for n in (1, 2, 3)],
        ),
    ],
)
def test_accepted_records(source, records, servers):
    assert list(select_servers(source, Response(tuple(records))).servers) == servers


@pytest.mark.parametrize(
    ("source", "record", "reason"),
    [
        (SOURCE, Record("10.0.1.1"), "none of the networks"),
        (SOURCE, Record("::ffff:10.0.0.1"), "none of the networks"),
        (SOURCE, Record("10.0.0.80"), "is a VIP"),
        (SOURCE, Record("224.0.0.1"), "not a host address"),
        (SOURCE, srv(1, port=0), "port 0"),
        (DIRECT, srv(1, port=8080), "only NAT"),
    ],
)
def test_a_refused_record_has_a_reason_and_takes_no_priority(source, record, reason):
    selection = select_servers(source, Response((record, srv(2, priority=5))))
    assert selection.servers == (Listing("10.0.0.2", 80, 1, False, "h2"),)
    assert reason in selection.refusal


def test_a_failed_target_does_not_promote_the_backup_servers():
    selection = select_servers(SOURCE, Response((srv(2, 20),), (FailedTarget("h1", 10, "timeout"),)))
    assert (selection.servers[0].backup, selection.error) == (True, "h1: timeout")


RECORDS = st.builds(srv, st.integers(1, 4), st.integers(0, 2), st.integers(0, 2), st.sampled_from((0, 80, 81)))


@given(st.lists(RECORDS, max_size=8).flatmap(lambda rows: st.tuples(st.just(rows), st.permutations(rows))))
def test_the_order_of_records_changes_nothing(orders):
    one, other = (follow_selection(SOURCE, (), select_servers(SOURCE, Response(tuple(rows))), 0.0) for rows in orders)
    assert one == other
