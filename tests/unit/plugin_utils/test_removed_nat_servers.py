# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A firewall that drops by default passes the responses of a removed NAT server for as long as IPVS has that server."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.host import firewall_choice, ipvs_table_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import firewall_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

TEXT = "virtual_server 192.0.2.80 80 {{\nprotocol TCP\nlvs_method NAT\n{}\nreal_server 10.0.0.11 8080 {{\n}}\n}}\n"
DRAINS = "@lvs_agent drain_timeout 30"
STAYING = "TCP C0000250:0050 wlc\n -> 0A00000B:1F90 Masq 1 0 0\n"
REMOVED = " -> 0A00000C:1F90 Masq 0 4 0\n"
FOREIGN = "TCP C0000251:0050 rr\n -> 0A00000D:1F90 Masq 1 0 0\n"


def run(words, _text):
    return (0, "[]", "") if words[0] == "ip" else (127, "", "")


@pytest.mark.parametrize(
    ("line", "engine", "table", "servers"),
    [
        (DRAINS, "agent", STAYING + REMOVED + FOREIGN, [11, 12]),
        (DRAINS, "agent", STAYING + FOREIGN, [11]),
        (DRAINS, "agent", None, [11]),
        (DRAINS, "keepalived", STAYING + REMOVED, [11]),
        ("", "agent", STAYING + REMOVED, [11]),
    ],
)
def test_whose_responses_pass(monkeypatch, tmp_path, line, engine, table, servers):
    monkeypatch.setattr(ipvs_table_io, "PATH", tmp_path / "ip_vs")
    if table is not None:
        ipvs_table_io.PATH.write_text(table)
    known = Inventory({}, lambda _host: {"director_engine": engine})
    needs = firewall_needs.of_host(conf.read(TEXT.format(line), "f").document, "d1", known)
    desired = firewall_choice.choose(run, json.loads(json.dumps(needs)), "ufw").desired
    rules = [setting.name for setting in desired if setting.kind is Kind.UFW_RULE]
    assert rules == [f"route from 10.0.0.{server} port 8080 proto tcp" for server in servers]
