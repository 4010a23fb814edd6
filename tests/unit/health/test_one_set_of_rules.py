# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever a play knows about one director and its file, `check` or `doctor` knows too."""

from __future__ import annotations

import json
import pathlib
import re
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations, file_rules, server_checks
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import BY_NAME, CODES, look_up
from ansible_collections.lvs.cluster.plugins.module_utils.problems.declaration import Source

from lvs_agent.checks.route_io import Route
from lvs_agent.cli import advice, check, doctor_rules

from .clusters import links

ROOT = pathlib.Path(__file__).parents[3]
ON_A_DIRECTOR = Source.AGENT | Source.HOST | Source.DOCTOR | Source.SEGMENT
ONLY_IN_PLAYS = {
    "it judges the inventory or a variable": (
        "fwmark-addresses fwmark-variable loopback-address misplaced-keyword unknown-ports unknown-real-server"
        " unprepared-real-server no-address unknown-host unknown-variable unread-variables"
        " unknown-network unreachable-from-servers vrid-changes announced-family"
    ),
    "it judges a key of the short form": "keyword-without-effect silent-network track-fails-closed track-without-tls tracks-differ",
    "it judges a guess of the short form, for which doctor has probe-inconclusive": "client-port-unknown",
    "it judges the choice of keepalived as engine": "agent-only announced-engine",
    "it judges the sysctls that the role sets": "udp-weakens-tcp",
    "it judges the play itself": "include-not-read not-root probe-host-failed yaml-syntax",
    "it compares the time before and after a change": "adverts-changed no-successor server-lost service-lost unsafe-script",
    "it judges revisions, which only plays make": "change-pending file-edited not-applied",
    "it compares the reports of several directors": "no-backup overrides-differ",
    "only the inventory tells a stranger from a director; `segment` reports unknown-holder": "address-in-use",
    "the agent reports it as tracked-failing": "tracker-down",
    "it needs a play's wait for the health checks": "dead-server",
    "a director reports its own requests as not-served or path-failed": "probe-differs probe-failed",
}
"""The codes by the reason for which a director cannot report them."""
EXCUSED = {code for codes in ONLY_IN_PLAYS.values() for code in codes.split()}


def list_codes(*directories: str) -> set[str]:
    """The codes in the texts of findings, and the declared ones among all strings."""
    declared = {*explain.codes(), *BY_NAME}
    codes = set()
    for directory in directories:
        for file in (ROOT / directory).rglob("*.py"):
            if file.parent.name not in ("explain", "problems"):
                text = file.read_text()
                codes.update(re.findall(r"(?:error|warning|note)\[([a-z-]+)\]", text))
                codes.update(re.findall(r'Finding\((?:ERROR|WARNING|NOTE|level), "([a-z-]+)"', text))
                codes.update(declared.intersection(re.findall(r'"([a-z-]+)"', text)))
    return codes


def test_a_rule_that_only_plays_have_states_its_reason():
    of_plays = list_codes("plugins/plugin_utils", "plugins/action", "plugins/filter") | {code.name for code in CODES}
    of_directors = list_codes("plugins/module_utils/conf") | (list_codes("agent") - set(BY_NAME))
    of_directors |= {name for name, code in BY_NAME.items() if code.sources & ON_A_DIRECTOR}
    assert sorted(of_plays - of_directors - EXCUSED) == [], "move it to health/file_rules.py, or state the reason"
    assert sorted(EXCUSED - of_plays) == []


def test_a_director_has_the_code_of_each_rule_that_is_declared_for_it():
    declared = {code.name for code in CODES if code.sources & ON_A_DIRECTOR}
    present = {look_up(name).name for name in list_codes("agent", "plugins/module_utils")}
    assert sorted(declared - present) == []


def router(lines: str = "") -> str:
    vips = "virtual_ipaddress {\n 192.0.2.80/24\n }"
    return f"vrrp_instance V {{\n interface eth0\n virtual_router_id 1\n version 3\n {lines}\n {vips}\n}}\n"


def service(method: str = "DR", vip: str = "192.0.2.80", hosts: tuple[int, ...] = (1, 2)) -> str:
    servers = "".join(f" real_server 192.0.2.{host} 80 {{\n }}\n" for host in hosts)
    return f"virtual_server {vip} 80 {{\n lvs_sched rr\n lvs_method {method}\n protocol TCP\n{servers}}}\n"


def settings(lines: str) -> str:
    return f"global_defs {{\n {lines}\n}}\n"


@pytest.mark.parametrize(
    ("text", "level", "keyword"),
    [
        (settings("vrrp_strict") + router(), "warning", "vrrp_strict"),
        (settings("vrrp_strict") + router() + service(), "error", "vrrp_strict"),
        (router("strict_mode on"), "warning", "strict_mode"),
        (router("no_accept") + service(), "error", "no_accept"),
    ],
)
def test_a_dropped_vip_names_its_keyword(text, level, keyword):
    (finding,) = file_rules.check_file(conf.read(text, "k.conf").document)
    assert finding.level == level
    assert keyword in finding.cause


@pytest.mark.parametrize("line", ["accept", "no_accept", "priority 255", "strict_mode off"])
def test_strict_mode_can_be_meant(line):
    assert file_rules.check_file(conf.read(settings("vrrp_strict") + router(line), "k.conf").document) == []


@pytest.mark.parametrize(
    ("text", "notes"),
    [
        (router() + service(), []),
        (router("strict_mode on"), ["vip-dropped"]),
        (router() + service(vip="192.0.2.81"), ["no-holder"]),
        (router() + service("NAT"), ["local-node-nat", "nat-without-gateway"]),
    ],
)
def test_check_notes_what_a_play_reports(text, notes, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(advice, "list_addresses", lambda: {"192.0.2.1"})
    (tmp_path / "k.conf").write_text(text)
    assert check.check([str(tmp_path / "k.conf"), "--json"]) == 0
    assert [row["code"] for row in json.loads(capsys.readouterr().out) if row["level"] == "note"] == notes


@pytest.mark.parametrize(
    ("text", "host", "codes"),
    [
        (router() + service(), {}, []),
        (router() + service(), {"vips": []}, ["address-missing"]),
        (router() + service(hosts=(1,)), {"vips": []}, []),
        (router() + service(), {"bound": "192.0.2.1"}, ["bound-elsewhere"]),
        (router() + service("TUN"), {}, ["tunnel-down"]),
        (router() + service("NAT"), {}, ["local-node-nat"]),
        (router() + service(hosts=(2, 99)), {}, ["other-network"]),
        (router("strict_mode on"), {}, ["vip-dropped"]),
        (router() + service(), {"engine": "keepalived"}, ["local-node-loop"]),
        (settings("lvs_sync_daemon eth0 V") + router() + service(), {"engine": "keepalived"}, ["local-node-loop"]),
        (
            settings("lvs_sync_daemon eth0") + router() + service(),
            {"engine": "keepalived"},
            ["local-node-both-daemons"],
        ),
    ],
)
def test_doctor_reports_what_a_play_reports(text, host, codes, monkeypatch):
    facts = SimpleNamespace(links=links("192.0.2.1/24"), engines=[host.get("engine", "lvs-agent")])
    listeners = {"tcp": [(host.get("bound", "0.0.0.0"), 80)]}
    server = server_checks.Host(facts.links, host.get("vips", ["192.0.2.80"]), listeners, [], {})
    monkeypatch.setattr(doctor_rules.server_io, "read_host", lambda *_host: server)
    monkeypatch.setattr(doctor_rules, "look_up_route", lambda address: Route(has_gateway=address.endswith(".99")))
    monkeypatch.setattr(doctor_rules, "backup_only", bool)
    document = conf.read(text, "k.conf").document
    assert [each.code for each in doctor_rules.apply_rules(document, expectations.derive(document), facts)] == codes
