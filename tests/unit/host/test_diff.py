# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""--diff of a host shows the settings and the firewall rules, and only names the generated scripts and units."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.host import diff, nft_rules, settings, units
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Record, Setting


def show(old, new):
    """Return the lines that the diff of a change between two sets of settings has before and after it."""
    record, facts = settings.predict_state(settings.plan(Record(), settings.with_owner(Record(), "web", old), {}), {})
    diffs = diff.list_diffs(settings.plan(record, settings.with_owner(record, "web", new), facts))
    return "".join(entry.get(key, "") for entry in diffs for key in ("before", "after", "prepared")).splitlines()


def with_vip(address):
    live = {Setting(Kind.ADDRESS, f"{address}/32 lo"): "present"}
    return {**live, **units.at_boot("web", live)}


def test_a_new_vip_is_two_lines_and_the_names_of_files():
    old, new, files = show(with_vip("192.0.2.1"), with_vip("192.0.2.2"))
    assert (old, new) == ("address 192.0.2.1/32 lo present", "address 192.0.2.2/32 lo present")
    assert files.startswith("generated files written: ")
    assert "lvs-real-server@web.service" in files


def test_a_first_install_and_a_removal_show_no_script():
    assert len(show({}, with_vip("192.0.2.1"))) == len(show(with_vip("192.0.2.1"), {})) == 3


def test_a_missing_link_alone_is_shown():
    assert show({}, {Setting(Kind.SYMLINK, "/etc/a/b"): "/c"}) == ["generated files written: /etc/a, /etc/a/b"]


def test_rules_in_the_operators_chain_are_shown():
    base = nft_rules.BaseChain("inet", "filter", "input", "input")
    rules = nft_rules.attach("web", [base], "input", "last", [(4, "ip protocol 112 accept")])
    lines = show({}, nft_rules.persist("web", [rules], units=True, systemd=False))
    assert lines[1:-1] == ["add rule inet filter lvs_web_input_last ip protocol 112 accept"]


def test_rules_in_our_own_table_are_shown():
    rules = nft_rules.table("lvs_web", "input priority 0", ["tcp dport 80 accept"])
    assert "    tcp dport 80 accept" in show({}, rules.desired)
