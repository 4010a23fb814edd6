# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reload works only on what has changed, and finds all that a first reading finds."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.cache import Cache

from lvs_agent.config import load
from lvs_agent.plan import checks as plan_checks

SERVER = " real_server 10.1.{0}.{1} 80 {{\n  weight 1\n  TCP_CHECK {{\n   connect_timeout 3\n  }}\n }}\n"
SERVICE = "virtual_server 10.0.0.{0} 80 {{\n protocol TCP\n lvs_sched wrr\n lvs_method NAT\n{1}}}\n"
TEXT = "".join(SERVICE.format(n, "".join(SERVER.format(n, m) for m in range(1, 11))) for n in range(1, 101))
WITH_WARNING = "global_defs {\n vrrp_no_swap\n}\n"
BY_FILE = TEXT.replace("TCP_CHECK {\n   connect_timeout 3", "FILE_CHECK {\n   track_file flag", 1)
TRACK_FILE = "track_file flag {\n file /run/flag\n}\n"


@pytest.fixture
def reload(tmp_path):
    path, cache, supported = tmp_path / "keepalived.conf", Cache(), load.SupportCache()

    def read(text: str) -> load.Config:
        path.write_text(text)
        return load.load(str(path), cache=cache, planner=lambda _document: None, supported=supported)

    return read


@pytest.mark.parametrize("head", ["", WITH_WARNING], ids=["plain", "with a warning"])
def test_a_changed_weight_concerns_few_virtual_servers(reload, monkeypatch, head):
    searched, search = [], plan_checks.unsupported
    reload(head + TEXT)
    monkeypatch.setattr(
        plan_checks, "unsupported", lambda one, path: searched.extend(one.virtual_servers) or search(one, path)
    )
    text, numbers = TEXT, range(5, 101, 5)
    for number in numbers:
        text = text.replace(f"10.1.{number}.1 80 {{\n  weight 1", f"10.1.{number}.1 80 {{\n  weight 2")
        assert bool(reload(head + text).findings) is bool(head)
    assert len(numbers) <= len(searched) <= 7 * len(numbers)


def test_findings_are_those_of_a_first_reading(reload):
    hashed = TEXT.replace("10.0.0.50 80 {\n", "10.0.0.50 80 {\n hashed\n")
    without_file = BY_FILE + "track_file flag {\n}\n"
    counts = []
    for text in (TEXT, hashed, hashed, WITH_WARNING + hashed, TEXT, BY_FILE + TRACK_FILE, without_file, without_file):
        config = reload(text)
        assert config.findings == load.load(config.file).findings
        counts.append(len(config.findings))
    assert [bool(count) for count in counts] == [False, True, True, True, False, False, True, True]


def test_an_unchanged_virtual_server_is_searched_again_when_other_blocks_change(reload):
    document = reload(BY_FILE + TRACK_FILE).document
    supported = load.SupportCache()
    assert supported.search(document, "file") == []
    (finding,) = supported.search(replace(document, track_files=()), "file")
    assert "there is no track_file flag" in finding.message
