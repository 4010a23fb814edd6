# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sentences that say what a cluster does by itself. tests/scenarios/test_screen.py compares them with faults."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour import screen

from .inventories import CLUSTER, with_networks
from .test_short_form import ALL, cluster, long_form

ROOT = Path(__file__).parents[3]
PAGE = (ROOT / "docs/defaults.md").read_text()
PROXY = "track: {unit: haproxy, port: 80, path: /health}"
FILE = """\
vrrp_script web {
    script "/usr/bin/pidof nginx"
    interval 2
    fall 2
    weight -20
}
vrrp_instance V {
    interface eth0
    virtual_router_id 51
    priority 100
    nopreempt
    virtual_ipaddress {
        192.0.2.80
    }
    track_script {
        web
    }
}
"""


def list_lines(description, engine="agent"):
    known = with_networks(description, director_engine=engine)
    outcome = check.check_all(known)
    assert outcome.errors == []
    (lines,) = screen.describe_clusters(known, outcome).values()
    return lines


def describe(description, engine="agent"):
    return " ".join(" ".join(list_lines(description, engine)).split())


@pytest.mark.parametrize(("given", "shown"), re.findall(r"```yaml\n([^`]*)```\n\n```text\n([^`]*)```", PAGE))
def test_the_manual_shows_the_present_sentences_on_one_screen(given, shown):
    lines = list_lines(yaml.safe_load(given.replace("web}", "real_servers}"))["lvs_cluster"])
    assert lines == shown.splitlines()
    assert len(lines) <= 24


@pytest.mark.parametrize(
    ("service", "beside", "said", "unsaid"),
    [
        (None, f"{PROXY}, advert_int: 2", "takes the VIP after about 6.5 s", "A link that is back"),
        (None, "track: {path: /health, yield_after: 8}", "Errors count after 8 s, and a hang after about 8 s", "3 s,"),
        (None, "track: {path: /health, fail_open: false}", "If all hosts fail, none has the VIP", "finishes"),
        (None, "track: {path: /health, probe: {path: /cart}}", "GET /cart every 1 s", "other pages"),
        (None, "track: haproxy", "misses an application that gives errors or hangs", "GET"),
        (None, f"{PROXY}, preempt_delay: 60", "d1 recovers, it takes the VIP back after 60 s", "stays there"),
        (None, f"{PROXY}, finish_timeout: 30", "resets them after 30 s", "300 s"),
        (None, f"{PROXY}, peer_link: false", "A move breaks all open connections", "the backups send"),
        (None, f"{PROXY}, global_defs: {{peer_probe: false}}", "/health on port 80 every", "the backups send"),
        (None, f"{PROXY}, vip: [192.0.2.80, 192.0.2.81]", "192.0.2.80 with 192.0.2.81 (floating", "the backups send"),
        (None, "track: {port: 80, weight: -50}", "only changes the host's priority by 50", "gives the VIP up"),
        (None, "track: {type: redis, primary_timeout: 9}", "A silent primary keeps the VIP for 9 s", "finishes"),
        (None, "run: postfix", "Only the master runs postfix.service", "Nothing is checked"),
        (None, "", "Nothing is checked", "Each host checks"),
        (None, "track: {ping: 192.0.2.254}", "The hosts ping 192.0.2.254", "Each host checks"),
        ("", "directors: [d2, d1]", "When d2 recovers", "When d1"),
        ("", "nopreempt: true", "the VIP stays where it is", "takes the VIP back"),
        ("", "active_active: true", "All directors serve", "a backup takes"),
        ("lvs_sched: mh", "", "all directors choose alike", "only the newest"),
        ("delay_loop: 5", "", "no new clients after about 5.2 s", "every 1 s"),
        ("fail_open: false", "", "new clients are refused", "go on getting"),
        ("sorry_server: 192.0.2.99 80", "", "new clients go to 192.0.2.99", "go on getting"),
        ("floor: 50%", "", "The last 50% of the servers", "go on getting"),
        ("reset_connections: true", "", "of a failed server are reset", "keeps its open"),
        ("bad_response_timeout: 0", "", "keeps its open connections", "they are reset"),
        ("type: tcp, port: 22", "", "Nothing notices an application that gives errors or hangs", "they are reset"),
        ("type: postgresql, patroni: true", "", "Only the primary gets clients", "go on getting"),
        ("delay_loop: {by_director: {d1: 7, d2: 8}}", "", "service on r1 and r2, as d2 has it", "balancer, as"),
        ("real_servers: [r1, {host: r2, delay_loop: 9}]", "", "(service on r2): Each director", "r1 and r2"),
        ("vip: 192.0.2.81", f"{PROXY}, vip: [192.0.2.80, 192.0.2.81]", "the old host still serves", "(floating IP)"),
    ],
)
def test_the_sentences_follow_the_keywords(service, beside, said, unsaid):
    text = describe(cluster(service, beside))
    assert said in text
    assert unsaid not in text


def test_the_long_form_has_keepaliveds_defaults():
    text = describe(CLUSTER)
    assert "no new clients after about 61 s" in text
    assert "A move breaks the open connections to the servers" in text


def test_a_file_is_described_like_a_mapping():
    text = " ".join(" ".join(screen.describe_cluster({"d1": conf.read(FILE, "file").document}, is_short=False)).split())
    assert "the script web (pidof) every 2 s. A failure counts after 4 s" in text
    assert "That moves nothing [nopreempt]" in text


@pytest.mark.parametrize(
    ("text", "said"),
    [
        (FILE.replace("vrrp_script web", "vrrp_script other"), "Nothing is checked"),
        (
            "virtual_server 192.0.2.80 80 {\nreal_server 192.0.2.11 80 {\nFILE_CHECK {\ntrack_file f\n}\n}\n}",
            "FILE_CHECK fails",
        ),
    ],
)
def test_a_file_without_repeated_checks(text, said):
    assert said in "".join(screen.describe_cluster({"d1": conf.read(text, "file").document}, is_short=False))


def test_keepalived_is_described_without_the_keywords_that_it_ignores():
    description = long_form(cluster())
    assert "go on getting clients" in describe(description)
    assert "new clients are refused" in describe(description, "keepalived")
    assert "the backups send" not in describe(description, "keepalived")


def test_no_secret_is_shown():
    pages = "path: '/health?key=hunter2', probe: {path: '/?key=hunter2'}"
    track = f"track: [{{{pages}, client_port: 80, fail_open: true}}, {{script: [/bin/true, hunter2]}}]"
    assert "hunter2" not in describe(cluster("type: mysql, login: lvs, password: hunter2", track))


def test_many_subjects_still_fit():
    alike = list_lines(cluster(f"port: {list(range(1000, 1040))}"))
    assert len(alike) <= 25
    assert "and 37 more (service on r1 and r2):" in "".join(alike)
    services = [{**cluster()["services"][0], "port": port, "delay_loop": port} for port in range(1, 15)]
    assert list_lines({**cluster(), "services": services})[-1].startswith("Not shown: TCP 192.0.2.80:12,")


@pytest.mark.parametrize(("service", "beside", "engine"), ALL)
def test_the_manual_has_each_word_in_brackets(service, beside, engine):
    words = re.findall(
        r"[a-zA-Z_]+", " ".join(re.findall(r"\[([a-zA-Z_,; ]+)\]", describe(cluster(service, beside), engine)))
    )
    unknown = {word for word in words if f"`{word}" not in PAGE} - {"but", "not", "for", "a", "database"}
    assert words
    assert unknown == set()


@pytest.mark.parametrize("path", sorted((ROOT / "tests/vectors").rglob("*.conf")), ids=lambda path: path.name)
def test_the_files_of_others_can_be_described(path):
    reading = conf.read(path.read_text(errors="replace"), path.name)
    lines = screen.describe_cluster({"d1": reading.document}, is_short=False)
    assert not re.search(r"\bNone\b", "".join(lines))
