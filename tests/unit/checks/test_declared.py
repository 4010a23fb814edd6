# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each check of the language can be planned and run, over the protocol that it declares."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.check import KEEPALIVED_CHECKS
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.own_check import OWN_CHECKS

from lvs_agent.checks.runner_io import TASKS
from lvs_agent.checks.stream_io import StreamTask
from lvs_agent.plan.checkers import Real, checks_of

KINDS = [kind for kind in (*KEEPALIVED_CHECKS, *OWN_CHECKS) if issubclass(kind, model.NetworkCheck)]


@pytest.mark.parametrize("service_protocol", ["TCP", "UDP"])
@pytest.mark.parametrize("kind", KINDS)
def test_a_check_runs_over_its_declared_protocol(kind, service_protocol):
    server = model.RealServer(address="192.0.2.11", port=80, checks=(kind(),))
    service = model.VirtualServer(address="192.0.2.80", port=80, protocol=service_protocol)
    ((_key, (_schedule, check)),) = checks_of(Real(model.Document(), service, server, None), "", "", {})
    protocol = "tcp"
    if not issubclass(TASKS[type(check)], StreamTask):
        protocol = "icmp" if check.protocol else "udp"
    assert (check.name, protocol) == (kind.keyword, kind.ip_protocol or service_protocol.lower())
