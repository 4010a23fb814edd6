# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both checks advise against the settings that lose clients in the fault matrix, and never against our own."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import advice, check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import TYPES

from lvs_agent.cli.main import main

from .inventories import GROUPS, ROUTER, SERVICE, inventory

MATRIX = yaml.safe_load((Path(__file__).parents[2] / "bench/matrix/settings.yml").read_text())
GOOD = MATRIX["recommended"]
HASHED = {**GOOD["web"], **MATRIX["hash"]["web"]}
HASTY = {"delay_loop": 1, "HTTP_GET": {"url": [{"path": "/"}], "connect_timeout": 1}}


def list_advice(known):
    return advice.list_advice(known, check.check_all(known))


def describe(keywords):
    protocol = "UDP" if {"DNS_CHECK", "UDP_CHECK"} & set(keywords) else "TCP"
    service = {**SERVICE, "TCP_CHECK": False, "protocol": protocol, **keywords}
    return {"peer_link": True, "vrrp_instances": [ROUTER], "virtual_servers": [service]}


def list_codes(description, groups=GROUPS, **variables):
    known = inventory(description, groups, d1=variables, d2=variables)
    assert check.check_all(known).errors == []
    return re.findall(r"(?:note|warning)\[(\S+)\]", "\n".join(list_advice(known)))


@pytest.mark.parametrize("kind", MATRIX["defaults"])
def test_the_recommended_settings_get_no_advice(kind):
    assert list_codes(describe(GOOD[kind])) == []


@pytest.mark.parametrize("kind", MATRIX["defaults"])
def test_keepaliveds_defaults_get_a_note(kind):
    assert list_codes(describe(MATRIX["defaults"][kind])) == ["default-interval"]


@pytest.mark.parametrize(
    ("keywords", "engine", "codes"),
    [
        ({}, "agent", ["no-health-check"]),
        ({**GOOD["pool"], "real_servers": ["r1", {"host": "r2", "TCP_CHECK": False}]}, "agent", ["no-health-check"]),
        (HASTY, "agent", ["short-timeout"]),
        (
            {"delay_loop": 1, "TCP_CHECK": {}, "port": 22, "lvs_method": "NAT", "snat": True},
            "agent",
            ["ssh-behind-snat"],
        ),
        ({"delay_loop": 1, "TCP_CHECK": {}, "slow_start": 60, "lvs_sched": "rr"}, "agent", ["slow-start-ignored"]),
        ({**HASTY, "fail_open": True}, "agent", []),
        ({**HASTY, "floor": 1}, "agent", []),
        ({**HASTY, "fail_open": True}, "keepalived", ["short-timeout"]),
        ({"delay_loop": 1, "connect_timeout": 1, "DNS_CHECK": {}}, "agent", ["short-timeout"]),
        ({"delay_loop": 1, "connect_timeout": 1, "UDP_CHECK": {}}, "agent", []),
        ({"delay_loop": 1, "MISC_CHECK": {"misc_path": "/bin/true"}}, "agent", ["short-timeout"]),
        (HASHED, "agent", []),
        (HASHED, "keepalived", ["hash-ignores-hang"]),
        ({**HASHED, "sloppy_tcp": False}, "agent", ["hash-ignores-hang"]),
        (GOOD["web"], "keepalived", []),
        (GOOD["udp"], "keepalived", []),
        ({**GOOD["database"], "alpha": False}, "agent", ["standby-gets-clients"]),
        (
            {**GOOD["database"], "reset_connections": False, "inhibit_on_failure": True},
            "agent",
            ["standby-gets-clients"],
        ),
    ],
)
def test_a_harmful_setting_is_named(keywords, engine, codes):
    assert list_codes(describe(keywords), director_engine=engine) == codes


@pytest.mark.parametrize(("directors", "codes"), [(["d1", "d2"], ["no-connection-sync"]), (["d1"], [])])
def test_only_a_backup_needs_the_connections(directors, codes):
    description = {**describe({"delay_loop": 1, "TCP_CHECK": {}}), "peer_link": False}
    assert list_codes(description, {**GROUPS, "directors": directors}) == codes


def test_advice_can_be_ignored():
    assert list_codes(describe(HASTY), lvs_ignore_findings=["short-timeout"]) == []


def test_advice_stands_once_at_the_first_service_that_it_concerns():
    description = describe(GOOD["dns"])
    description["virtual_servers"] += [SERVICE, {**SERVICE, "port": 81}]
    (text,) = list_advice(inventory(description))
    place = "d1, d2: lvs_cluster.virtual_servers[1]"
    assert text.startswith(f"{place}: note[default-interval]: virtual_server 192.0.2.80 80 and 1 more:")


def test_a_text_gets_advice_at_its_line():
    (text,) = list_advice(inventory("# web\n" + explain.explain("no-health-check").bad))
    assert text.startswith("d1, d2: keepalived.conf:2:1: warning[no-health-check]")


def check_strictly(text, tmp_path, capsys):
    (tmp_path / "a.conf").write_text(text)
    assert main(["check", "--strict", str(tmp_path / "a.conf")]) == 0
    return capsys.readouterr().err


@pytest.mark.parametrize("code", ["no-health-check", "short-timeout", "hash-ignores-hang", "standby-gets-clients"])
def test_the_agent_gives_the_advice_and_keeps_its_exit_status(code, tmp_path, capsys):
    example = explain.explain(code)
    assert f"[{code}]" in check_strictly(example.bad, tmp_path, capsys)
    assert f"[{code}]" not in check_strictly(example.good, tmp_path, capsys)


@pytest.mark.parametrize("keyword", ["no_accept", "strict_mode"])
def test_a_service_whose_packets_are_dropped_gets_a_warning(keyword, tmp_path, capsys):
    text = explain.explain("no-connection-sync").bad.replace("interface eth0", f"interface eth0\n{keyword}")
    (tmp_path / "a.conf").write_text(text)
    assert main(["check", str(tmp_path / "a.conf")]) == 0
    assert "warning[vip-dropped]" in capsys.readouterr().err


@pytest.mark.parametrize("interval", [0.01, 0.1, 0.2, 1])
def test_derived_priorities_get_no_warning(interval):
    description = {"vrrp_instances": [{**ROUTER, "version": 3, "advert_int": interval}]}
    known = inventory(description, {"all": GROUPS["all"], "directors": GROUPS["all"]})
    assert check.check_all(known).cluster_warnings == []


@pytest.mark.parametrize(
    ("kind", "engine"),  # keepalived has no MYSQL_CHECK and no REDIS_CHECK
    [(kind, "agent") for kind in TYPES] + [(kind, "keepalived") for kind in TYPES if kind not in ("mysql", "redis")],
)
def test_a_type_of_the_short_form_gets_no_advice(kind, engine):
    service = {"type": kind, "port": 5000, "real_servers": "real_servers"}
    if kind == "postgresql":
        service["patroni"] = True
    elif kind == "mysql":
        service["login"] = "check"
    description = {"vip": "192.0.2.80/24", "interface": "eth0", "services": [service]}
    assert list_codes(description, director_engine=engine) == []
