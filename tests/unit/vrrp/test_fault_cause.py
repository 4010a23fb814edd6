# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Causes of FAULT keep the texts of earlier versions, and no name changes their meaning."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.change.observer import _describe_faults
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp.overheard import are_failed_checks
from lvs_agent.vrrp.track import Tracked, effective


def test_the_texts_are_those_of_earlier_versions():
    assert [str(Cause(kind, "{x}", "why")) for kind in CauseKind] == [
        "interface {x}",
        "script {x}",
        "file {x}",
        "process {x}",
        "check {x}",
        "bfd {x}",
        "packet filter {x}",
        "what it tracks",
        "sync group",
        "interface {x} is not there",
        "interface {x} is down",
        "interface {x} has no address to send from",
        "source address {x} is not there",
        "no unicast_peer",
        "no VRRP socket on {x}: why",
        "no membership of the VRRP group on {x}: why",
        "no packet socket on {x}: why",
        "no permission to set addresses (CAP_NET_ADMIN)",
        "adverts cannot be sent: why",
    ]
    assert str(Cause(CauseKind.NO_SOCKET, error="why")) == "no VRRP socket: why"
    assert str(Cause(CauseKind.SCRIPT, "s", is_pending=True)) == "script s not known yet"


def test_a_name_does_not_make_a_failure_pending():
    name = "db not known yet"
    _priority, causes = effective(100, [Tracked("check", name, 0)], {("check", name): 0})
    assert are_failed_checks(causes)


def test_the_guard_excuses_only_its_own_hold():
    faults = ["file lvs_cluster_hold", "file lvs_cluster_hold2", "sync group", "sync group not known yet"]
    assert _describe_faults({"V": {"interface": "eth0", "faults": faults}}) == {"V": "on eth0 (file lvs_cluster_hold2)"}
