# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other versions of keepalived, by their sources: lib/scheduler.h, lib/parser.c and vrrp_data.c."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import file_io, validate
from ansible_collections.lvs.cluster.plugins.module_utils.engine.keepalived_io import parse_dump

FILE = """vrrp_instance V {{
interface eth0
version 3
virtual_router_id 1
{}
virtual_ipaddress {{
192.0.2.1
}}
}}
virtual_server 192.0.2.1 53 {{
protocol UDP
real_server 192.0.2.2 53 {{
UDP_CHECK {{
}}
}}
}}
"""
SIGNED = f"auth_hmac {{\nkey 1 hex:{'5a' * 32}\nactive_key 1\n}}"
CRASH = -11


@pytest.fixture
def refuse(tmp_path, monkeypatch):
    monkeypatch.setattr(file_io, "keepalived", lambda: "keepalived")

    def find_refusal(version, status, lines="", unknown=(), *, warnings=False):
        def run(words):
            if "--version" in words:
                return 0, "", f"Keepalived v{version} (07/13,2020)\n\nBuilt with kernel headers for Linux 4.18.0\n"
            return status, "", "".join(f"(Line 5) Unknown keyword '{word}'\n" for word in unknown)

        path = tmp_path / "staged"
        path.write_text(FILE.format(lines))
        return "\n".join(
            validate.refusals(run, str(path), "k.conf", path.read_text(), "keepalived")[1 if warnings else 0]
        )

    return find_refusal


@pytest.mark.parametrize(
    ("version", "fatal", "complaint", "unsafe"), [("2.1.5", 3, 4, 5), ("2.2.0", 4, 5, 6), ("2.10.0", 4, 5, 6)]
)
def test_exit_statuses(refuse, version, fatal, complaint, unsafe):
    assert refuse(version, 0) == ""
    assert refuse(version, complaint) == ""
    assert f"exit {fatal}" in refuse(version, fatal)
    assert "enable_script_security" in refuse(version, unsafe)


@pytest.mark.parametrize(
    ("lines", "unknown", "reason"),
    [
        (SIGNED, ["auth_hmac", "key", "virtual_ipaddress"], "auth_hmac, and would run without that protection"),
        ("no_accept", ["no_accept"], "no_accept, and would run without that protection"),
        ("mcast_dst_ip 224.0.0.99\nno_accept", ["mcast_dst_ip", "no_accept"], "no_accept, and would run without"),
        ("", ["UDP_CHECK", "}"], "UDP_CHECK, and would skip that block"),
    ],
)
def test_an_essential_keyword_must_be_known(refuse, lines, unknown, reason):
    assert reason in refuse("2.2.4", 5, lines, unknown)


@pytest.mark.parametrize("status", [5, CRASH])
def test_a_skipped_advert_setting_gets_a_warning(refuse, status):
    case = ("2.2.7", status, "v3_checksum_as_v2", [] if status == CRASH else ["v3_checksum_as_v2"])
    assert refuse(*case) == ""
    assert "v3_checksum_as_v2, and would not understand" in refuse(*case, warnings=True)


def test_another_keyword_may_be_skipped(refuse):
    assert refuse("2.1.5", 4, "down_timer_adverts 4", ["down_timer_adverts"]) == ""


def test_the_version_decides_if_the_test_crashes(refuse):
    assert "install keepalived 2.4.0 or newer" in refuse("2.2.7", CRASH, SIGNED)
    assert refuse("2.4.3", CRASH, SIGNED) == ""
    assert refuse("2.2.7", CRASH) == ""


def test_a_script_without_a_result_is_no_fault_in_an_old_dump():
    state = parse_dump(" VRRP Instance = V\n   State = FAULT\n VRRP Script = check\n   Status = INIT\n")
    assert state.instances == {}
    assert state.scripts == {}
