# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real servers with equal settings share work. Each must get the plan and the findings that it gets alone."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.plan import checks

SERVERS = (
    "10.0.0.? 80 {\nTCP_CHECK {\n}",
    "10.0.0.? 80 {\nweight ?\nTCP_CHECK {\n}",
    "10.0.0.? 81 {\nTCP_CHECK {\n}",
    "fd00::? 80 {\nTCP_CHECK {\n}",
    "192.0.2.? 80 {\nTCP_CHECK {\n}",  # the second is the virtual server itself
    "10.0.0.? 80 {\nlvs_method NAT\nuthreshold 9\ninhibit_on_failure\nalpha\nTCP_CHECK {\n}",
    "10.0.0.? 80 {\nTCP_CHECK {\ndelay_loop 2\nconnect_timeout 3\n}",
    "10.0.0.? 80 {\nTCP_CHECK {\n}\nTCP_CHECK {\nretry 7\n}",
    "10.0.0.? 80 {\nTCP_CHECK {\n@lvs_agent data_path\n}",
    "10.0.0.? 80 {\nDNS_CHECK {\nname a..b\n}",
)


def document(*servers):
    body = "".join(f"real_server {server}\n}}\n" for server in servers)
    return read(f"virtual_server 192.0.2.2 80 {{\nprotocol TCP\nlvs_sched wrr\nlvs_method DR\n{body}}}\n", "f")


def results(*servers):
    reading = document(*servers)
    plan = checks.plan(reading.document)
    (service,) = plan.services.values()
    messages = [each.message for each in (*reading.findings, *checks.unsupported(reading.document, "f"))]
    planned = (*plan.checks.items(), *service.destinations.items(), *service.pool.servers, *service.paths)
    return sorted(messages), set(planned)


@pytest.mark.parametrize("first", SERVERS, ids=range(len(SERVERS)))
def test_a_server_does_not_depend_on_the_one_before(first):
    for second in SERVERS:
        one, other = first.replace("?", "1"), second.replace("?", "2")
        (messages, planned), (more_messages, more) = results(one), results(other)
        assert results(one, other) == (sorted(messages + more_messages), planned | more)


def test_a_plan_without_checks_has_the_same_table_and_is_not_reused():
    served = document("10.0.0.1 80 {\nweight 4\nTCP_CHECK {\n}").document
    whole, bare = checks.plan(served), checks.plan(served, with_checks=False)
    assert not bare.checks
    assert checks.build_table(bare, checks.starting_states(bare)) == checks.build_table(
        whole, checks.starting_states(whole)
    )
    assert checks.plan(served, before=bare) == whole
