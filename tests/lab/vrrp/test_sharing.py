# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""active_active: three directors serve one address, each its part of the clients, on the real nftables and a switch.

The directors answer the clients themselves here, because this machine's kernel has no IPVS.
"""

from __future__ import annotations

import contextlib
import subprocess
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer, views
from ansible_collections.lvs.cluster.plugins.module_utils.drill import probe, proof, prover, records
from ansible_collections.lvs.cluster.plugins.module_utils.drill.settings import Settings
from ansible_collections.lvs.cluster.plugins.module_utils.segment import findings, observe
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.timeline import timeline
from netns import Host, get, private_state, wait
from sharing import NAMES, VIP, Segment

pytestmark = pytest.mark.netns(limit=240)
MANY = 600


@pytest.fixture(scope="module")
def hosts() -> Iterator[Segment]:
    with private_state(), contextlib.closing(Segment()) as network:
        yield network


@pytest.fixture
def segment(hosts: Segment) -> Segment:
    """d1 and d3 share the clients, and d2 stands by."""
    hosts.restore(*NAMES)
    d2 = hosts.directors["d2"]
    if not d2.shares().get("drained"):
        hosts.settle(*NAMES)
        d2.run(*d2.agent("standby", "VI_1"))
    hosts.settle("d1", "d3")
    hosts.await_answers(60, "d1", "d3")
    return hosts


def test_shares_follow_who_serves(hosts: Segment) -> None:
    segment = hosts
    segment.restore(*NAMES)
    segment.settle(*NAMES)
    before = segment.await_answers(MANY, *NAMES)
    counts = Counter(before)
    print(counts)
    assert all(abs(count - MANY / 3) <= MANY / 30 for count in counts.values())

    segment.cut("d1")  # it was MASTER
    print("killed", segment.settle("d2", "d3"))
    after = segment.await_answers(MANY, "d2", "d3")
    assert all(new == old for old, new in zip(before, after) if old != "d1")

    segment.boot("d1")
    print("returned", segment.settle(*NAMES))
    assert segment.await_answers(MANY, *NAMES) == before

    # the switch keeps frames for unknown MAC addresses from one port
    segment.flood("d3", "off")
    print("kept from one", segment.settle("d1", "d2"))
    d3 = segment.directors["d3"]
    assert wait(lambda: "the switch does not send frames" in d3.shares().get("trouble", ""), 20, 0.2) is not None
    segment.flood("d3", "on")
    segment.settle(*NAMES)

    print(segment.directors["d2"].run(*segment.directors["d2"].agent("standby", "VI_1")))
    print("drained", segment.settle("d1", "d3"))
    segment.await_answers(60, "d1", "d3")
    share = segment.directors["d2"].shares()
    assert share["drained"]
    assert share["share"] == 0


def test_what_another_program_removes_comes_back(segment: Segment) -> None:
    """The rules, as a restart of nftables.service does it, and the address."""
    director = segment.directors["d1"]
    director.run("nft", "flush", "ruleset")
    director.run("ip", "addr", "del", f"{VIP}/24", "dev", "eth0")
    tables = ("nft", "list", "table", "netdev", "lvs_agent_share_0a000064")
    assert wait(lambda: "jhash" in director.run(*tables, check=False) and director.has(VIP), 20) is not None
    segment.settle("d1", "d3")
    segment.await_answers(60, "d1", "d3")


@pytest.mark.parametrize(("family", "word"), [("netdev", "jhash"), ("arp", "ether set")])
def test_the_rules_of_a_flushed_table_come_back(segment: Segment, family: str, word: str) -> None:
    director, table = segment.directors["d3"], ("table", family, "lvs_agent_share_0a000064")
    logged = len(director.log())
    director.run("nft", "flush", *table)
    assert wait(lambda: word in director.run("nft", "list", *table, check=False), 20) is not None
    segment.settle("d1", "d3")
    segment.await_answers(60, "d1", "d3")
    assert director.log()[logged:].count("its rules are gone") == 1


def test_the_guard_of_a_change_takes_the_directors_for_one_holder(segment: Segment, monkeypatch) -> None:
    segment.settle("d1", "d3")
    monkeypatch.setattr(observer, "read_engine", lambda **_options: views.View("agent"))  # there is no systemd here
    expected = views.ExpectedState("agent", (VIP,))
    with segment.directors["d1"]:
        watching = observer.Observer(expected, ["eth0"])
        after = watching.observe(2)
        watching.close()
    assert judge.holders(after, VIP) == {views.SELF, "02:4c:56:53:04:33"}
    assert judge.complaints(views.View(), after, after, expected) == ()


def view(host: Host) -> dict:
    with host:
        return observe.observe(
            lambda words: (0, subprocess.check_output(words, text=True), ""), "eth0", [VIP], 1.5, 0.3
        )


def proves(host: Host) -> bool:
    with host:
        try:
            prover.prove(VIP, ("10.0.0.9", 8749), "word", host.name, 2)
        except prover.ProverError:
            return False
    return True


def test_a_drill_kills_the_director_of_its_probe(segment: Segment) -> None:
    """The steps of the role, which itself needs systemd."""
    hosts, log = {**segment.directors, "client": segment.client}, Path("/run/probe.jsonl")
    with ThreadPoolExecutor(len(hosts)) as pool:
        views = dict(zip(hosts, pool.map(view, hosts.values())))
    cluster = findings.Cluster((VIP,), dict.fromkeys(NAMES, findings.DIRECTOR), {})
    assert findings.judge(cluster, views) == []
    assert findings.mode(cluster, {name: views[name] for name in NAMES}, VIP) == findings.ACTIVE_ACTIVE
    macs = [mac for name in NAMES for mac in proof.macs(VIP, views[name], shared=True)]
    assert proof.refusal(VIP, {"via": "", "dev": "eth0"}, views["client"]["sightings"], macs) == ""

    def answers() -> dict:
        """When each director answered last."""
        seen = timeline(records.parse(log.read_text().splitlines())[0])
        return {each.server: each.answered for each in seen.new if each.answered}

    with segment.client:
        serving = get(VIP, timeout=5)
        probe.start(Settings(str(log), 60, VIP, interval=0.05, held=0, mark_port=8749, mark_token="word"))
    try:
        with ThreadPoolExecutor(len(NAMES)) as pool:
            proved = list(pool.map(proves, [hosts[name] for name in NAMES]))
        assert proved == [name == serving for name in NAMES]
        assert set(answers()) == {serving}
        segment.cut(serving)
        assert wait(lambda: set(answers()) == {"d1", "d3"}, 30, 0.1) is not None
        print("without an answer", max(answers().values()) - answers()[serving])
    finally:
        probe.stop(str(log))
