# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One table of situations runs through the four callers of the judge: status, doctor, verdict and a watched change.

The directors are linked, so that `doctor` and the verdict have the agent's view. The real servers are not examined.
"""

from __future__ import annotations

from typing import NamedTuple

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    Outcome,
    summarize,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import admission, agent_view
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import regressions, witnesses
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import plan_targets
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster
from health.clusters import Cluster, router, service
from health.test_measured import describe_running, survey_of
from test_probes_of_directors import ALARM, LOST, ONLY_CLIENTS, R1, R2, SERVED, WEB, pair  # noqa: F401

from lvs_agent.cli import doctor_requests_io
from lvs_agent.ipvs.table import Forward
from lvs_agent.measure.plan import plan_probes
from lvs_agent.peers.ability import Health

CLOSED = Outcome("bad-response", "nonsense")
ERROR, UNAVAILABLE = (Outcome("bad-response", "nonsense", status=status) for status in (500, 503))
FROZEN = Outcome("timeout", "nonsense")
FAIL_OPEN, NAMED = "@lvs_agent fail_open", "virtualhost shop.example"


class Situation(NamedTuple):
    """witness_lacks: the fact without which a watched change comes to the other result."""

    is_outage: bool
    outcomes: tuple[Outcome, ...] = (LOST,)
    has_passed: bool = True
    clients: str = ""
    checks_pass: bool = True
    rule: str = ""
    method: str = "DR"
    keyword: str = ""
    path: str = "/"
    witness_lacks: str = ""

    @property
    def text(self):
        check = f"HTTP_GET {{\nurl {{\npath {self.path}\n}}"
        return router() + service(self.method, extra=self.keyword).replace("TCP_CHECK {", check)


NO_WITNESS = "a request that has passed, so nothing is watched"
NO_PAGE = "a page that the user has named, so it only connects"
SITUATIONS = {
    "silence": Situation(True),
    "one server is silent": Situation(True, (SERVED, LOST)),
    "server errors": Situation(True, (ERROR,)),
    "connections are closed": Situation(True, (CLOSED,)),
    "frozen servers accept clients": Situation(True, (FROZEN,), clients="ESTABLISHED"),
    "never passed, no clients": Situation(False, has_passed=False),
    "never passed, clients connect": Situation(False, has_passed=False, clients="FIN_WAIT"),
    "never passed, clients are stuck": Situation(True, has_passed=False, clients="SYN_RECV", witness_lacks=NO_WITNESS),
    "never passed at one server": Situation(True, (SERVED, LOST), has_passed=False, witness_lacks=NO_WITNESS),
    "servers begin to admit only clients": Situation(False, clients="FIN_WAIT", witness_lacks="the clients"),
    "the master admits only clients": Situation(False, has_passed=False, rule=ONLY_CLIENTS),
    "the master begins to do so": Situation(False, rule=ONLY_CLIENTS, witness_lacks="the firewall"),
    "NAT bypasses the master": Situation(False, has_passed=False, method="NAT"),
    "NAT stops": Situation(True, method="NAT", witness_lacks="the servers' routes after the change"),
    "TUN has never passed": Situation(False, has_passed=False, method="TUN"),
    "TUN stops": Situation(True, method="TUN"),
    "unknown names are dropped": Situation(False, (CLOSED,), has_passed=False),
    "unknown names get an error": Situation(False, (UNAVAILABLE,), has_passed=False),
    "the site's name gets an error": Situation(True, (ERROR,), False, keyword=NAMED, witness_lacks=NO_WITNESS),
    "a rate limit with 503": Situation(False, (SERVED, UNAVAILABLE), witness_lacks="the checks"),
    "the checks use up the limit": Situation(False, (UNAVAILABLE,), keyword=NAMED, witness_lacks="the checks"),
    "the checks get 503 too": Situation(True, (UNAVAILABLE,), checks_pass=False, keyword=FAIL_OPEN),
    "only the health page fails": Situation(False, (SERVED,), checks_pass=False, keyword=FAIL_OPEN, path="/health"),
    "both pages fail": Situation(
        True, (ERROR,), checks_pass=False, keyword=FAIL_OPEN, path="/health", witness_lacks=NO_PAGE
    ),
    "both have always failed": Situation(
        True, (ERROR,), False, checks_pass=False, keyword=FAIL_OPEN, path="/health", witness_lacks=NO_PAGE
    ),
    "only the health page works": Situation(True, (ERROR,), path="/health", witness_lacks=NO_PAGE),
    "the proxies have lost their back ends": Situation(True, (UNAVAILABLE,), path="/health", witness_lacks=NO_PAGE),
    "the proxies have none for the front page": Situation(False, (UNAVAILABLE,), False, keyword=NAMED, path="/health"),
    "a rate limit at the front page": Situation(False, (SERVED, UNAVAILABLE), path="/health"),
    "the front page fails": Situation(True, (ERROR,), checks_pass=False, keyword=FAIL_OPEN),
    "fail-open to silence": Situation(True, checks_pass=False, keyword=FAIL_OPEN, path="/health"),
}
pytestmark = pytest.mark.parametrize("situation", SITUATIONS.values(), ids=SITUATIONS)


def measure(targets, outcomes):
    return [summarize(target, "192.0.2.2/24", outcomes) for target in targets]


def measure_in_play(cluster, outcomes):
    return measure(plan_targets("default", {"directors": {"d1": cluster.expected}}, (), ()), outcomes)[0]


@pytest.fixture
def site(pair, monkeypatch, situation):  # noqa: F811
    """The pair, after the situation has lasted for two minutes."""
    document = conf.read(situation.text, "k.conf").document
    pair.use({"DR": Forward.DR, "NAT": Forward.MASQ, "TUN": Forward.TUN}[situation.method])
    for director in pair.start().directors.values():
        director.configure(document)
    if situation.has_passed:
        pair.after(20)
    monkeypatch.setattr(
        "lvs_agent.measure.host_io.rounds_io.measure", lambda targets, *_: measure(targets, situation.outcomes)
    )
    pair.rule = situation.rule
    if situation.clients:
        pair.clients = dict.fromkeys((R1, R2), situation.clients)
    name = plan_probes(document).probes[WEB].pool_name
    pair.directors["d1"].on_health({name: Health.SERVES if situation.checks_pass else Health.DOWN})
    pair.after(120)
    return pair


@pytest.fixture
def status(site, situation):
    pool = {"key": WEB, "servers": [{"weight": 1, "checks": [{"ok": situation.checks_pass}]}]}
    return {"checker": {"services": [pool]}, "peers": {"probes": site.directors["d2"].report()}}


def test_status(site, situation):
    assert (site.after(0) == ALARM) == situation.is_outage


def test_doctor(site, status, monkeypatch, situation):
    monkeypatch.setattr(doctor_requests_io, "sample_connections", site.sample)
    survey = doctor_requests_io._Survey(conf.read(situation.text, "k.conf").document, status)
    survey.probe_master()
    assert any(finding.level == "error" for finding in survey.findings) == situation.is_outage


def test_verdict(site, status, situation):
    cluster = Cluster(situation.text)
    del cluster.reports["r1"], cluster.reports["r2"]
    cluster.director("d1")["agent_view"] = agent_view.read_view(status)
    cluster.director("d1")["admissions"] = admission.describe_director(site.read_firewall(), cluster.expected, [], {})
    verdict = judge_cluster(survey_of(cluster, d2=measure_in_play(cluster, situation.outcomes)))
    assert verdict.serves != situation.is_outage


def test_watched_change(situation):
    cluster = Cluster(situation.text)
    for host in cluster.directors:
        cluster.director(host)["running"] = describe_running(situation.method, is_local=host == "d1")
    before = survey_of(cluster, d2=measure_in_play(cluster, [SERVED] if situation.has_passed else situation.outcomes))
    verdict = judge_cluster(before)
    failures = {}
    if plans := witnesses.plan_witnesses(before, verdict, regressions.record_baseline(before, verdict)):
        targets = plan_targets("default", {"directors": {"d1": cluster.expected}}, (), ())
        (target,) = witnesses.select_targets(targets, plans["d1"]["d2"])
        is_handshake = target["request"]["kind"] == "handshake"
        outcomes = [SERVED if is_handshake and outcome is not LOST else outcome for outcome in situation.outcomes]
        failures = witnesses.describe_failures("d2", plans["d1"]["d2"], measure([target], outcomes))
    agrees = bool(failures) == situation.is_outage
    assert agrees != bool(situation.witness_lacks)
