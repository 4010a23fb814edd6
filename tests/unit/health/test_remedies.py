# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedy for failed requests fits the way in which they failed, in the verdict and in `doctor`."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from lvs_agent.cli import doctor_requests_io
from lvs_agent.ipvs.table import Destination, Forward
from lvs_agent.measure.host_io import Prober
from lvs_agent.measure.plan import Pool

from .clusters import ADDRESSES, VIP, WEB, Cluster, links, router, service
from .test_floating_request import write_file
from .test_measured import FAR, measurement, survey_of

LOST = {}
ERROR = {"result": "bad-response", "detail": "HTTP status 502", "kind": "bad-response", "status": 502}
REFUSED = {"result": "refused", "detail": "connection refused", "kind": "refused"}
HANGS = {"result": "timeout", "detail": "no response after the handshake", "kind": "silent"}
FILES = {
    "floating": write_file("client_port 80, probe {, path /cart, }"),
    "DR": router() + service("DR"),
    "NAT": router() + service("NAT"),
}


@pytest.mark.parametrize(
    ("file", "failure", "said", "not_said"),
    [
        ("floating", LOST, "master's firewall", "server"),
        ("floating", REFUSED, "start the application on the master", "server"),
        ("floating", ERROR, "read its log", "firewall"),
        ("DR", LOST, "needs the VIP", "NAT"),
        ("DR", HANGS, "hangs", "VIP"),
        ("NAT", LOST, "back through the master", "VIP"),
        ("NAT", REFUSED, "listen on its own address", "VIP"),
    ],
)
def test_the_verdict(file, failure, said, not_said):
    verdict = judge_cluster(survey_of(Cluster(FILES[file]), c={**measurement(0, source=FAR), **failure}))
    (remedy,) = [one.remedy for one in verdict.problems if one.code == "probe-failed"]
    assert said in remedy
    assert not_said not in remedy


@pytest.mark.parametrize(
    ("forward", "failure", "said", "not_said"),
    [
        (Forward.DR, ERROR, "read its log", "VIP"),
        (Forward.DR, LOST, "needs the VIP", "master"),
        (Forward.MASQ, REFUSED, "listen on its own address", "VIP"),
    ],
)
def test_doctor_on_the_master(monkeypatch, forward, failure, said, not_said):
    server = Destination(ADDRESSES["r1"], 80, forward, 1)
    measured = {**measurement(0), **failure, "server": server.address}
    monkeypatch.setattr(doctor_requests_io.host_io, "read_links", lambda: links(f"{VIP}/24"))
    monkeypatch.setattr(Prober, "read_pools", lambda *_names: {WEB: Pool((server,))})
    monkeypatch.setattr(doctor_requests_io, "sample_connections", lambda _keys: [])
    monkeypatch.setattr(doctor_requests_io.servers_io, "measure", lambda *_paths: [measured])
    monkeypatch.setattr(doctor_requests_io.judge, "find_excuse", lambda _facts: None)
    survey = doctor_requests_io._Survey(conf.read(FILES["DR"], "k.conf").document, None)
    survey.probe_servers()
    (finding,) = survey.findings
    assert server.address in finding.cause
    assert said in finding.remedy
    assert not_said not in finding.remedy
