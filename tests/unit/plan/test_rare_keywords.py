# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rarely used keywords have the effect that they have in keepalived 2.2.7."""

from __future__ import annotations

import os
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import files_io, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from lvs_agent.checker_process import sync_daemons
from lvs_agent.ipvs.stats import STATE_BACKUP, STATE_MASTER
from lvs_agent.parent import settings_io
from lvs_agent.plan import checks, process, vrrp
from lvs_agent.vrrp import socket_io


def read(defaults: str = "", instance: str = "", rest: str = "") -> model.Document:
    lines = f"interface eth0\nvirtual_router_id 5\n{instance}\nvirtual_ipaddress {{\n10.0.0.9\n}}"
    return conf.read(f"global_defs {{\n{defaults}\n}}\nvrrp_instance V {{\n{lines}\n}}\n{rest}", "test.conf").document


@pytest.mark.parametrize(("state", "role"), [("MASTER", STATE_MASTER), ("BACKUP", STATE_BACKUP)])
@pytest.mark.parametrize(("defaults", "expected"), [("", ("eth1", 0)), ("lvs_sync_daemon eth2 V", ("eth2", 5))])
def test_the_old_sync_keyword_starts_a_daemon(state, role, defaults, expected) -> None:
    (daemon,) = sync_daemons.desired_daemons(read(defaults, "lvs_sync_daemon_interface eth1"), {"V": state})
    assert (daemon.state, daemon.interface, daemon.syncid) == (role, *expected)


def test_process_names() -> None:
    glob = effective.global_defs(read("process_names\nbfd_process_name own"))
    names = [plan(glob).name for plan in (process.plan, process.plan_checker, process.plan_bfd)]
    assert names == ["keepalived_vrrp", "keepalived_lvs", "own"]


@pytest.mark.parametrize(
    ("policy", "instance", "size"),
    [
        ("9000", "", 9000),
        ("mtu", "", 4500),
        ("ADVERT\nvrrp_rx_bufs_multiplier 10", "", 15000),
        ("MTU", "kernel_rx_buf_size 7", 7),
    ],
)
def test_receive_buffers(policy: str, instance: str, size: int) -> None:
    assert vrrp.plan(read(f"vrrp_rx_bufs_policy {policy}", instance)).instances["V"].receive_buffer == size


@pytest.mark.parametrize(("asked", "size"), [(4500, socket_io.RECEIVE_BUFFER), (10**6, 10**6)])
def test_a_receive_buffer_is_never_smaller_than_the_default(monkeypatch, asked: int, size: int) -> None:
    sockets = mock.MagicMock()
    monkeypatch.setattr(socket_io, "socket", sockets)
    socket_io.AdvertSocket("eth0", 2, 6, buffer=asked)
    sockets.socket().setsockopt.assert_any_call(sockets.SOL_SOCKET, sockets.SO_RCVBUF, size)


def test_config_save_dir_gets_a_private_copy(tmp_path) -> None:
    document = read(f"config_save_dir {tmp_path}/saved")
    settings_io.save_config(document, 2)
    copy = tmp_path / "saved" / f"keepalived.conf.{os.getpid()}.2"
    assert conf.read(copy.read_text(), "copy").document == document
    assert copy.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize(
    ("line", "refused"),
    [
        ("", []),
        ("include_check", ["gone", "gone*", "{gone,empty}"]),
        ("include_check read", []),
        ("include_check match", ["gone"]),
        ("include_check wildcard_match", ["gone*"]),
        ("include_check match +brace_match -match", ["{gone,empty}"]),
        ("include strict", []),
    ],
)
def test_include_check_refuses_missing_files(tmp_path, line: str, refused: list[str]) -> None:
    (tmp_path / "empty").touch()
    (tmp_path / "strict").write_text("include_check\n")
    for pattern in ("gone", "gone*", "{gone,empty}", "empty"):
        (tmp_path / "main").write_text(f"global_defs {{\n{line}\n}}\ninclude {pattern}\n")
        findings = files_io.read_file(str(tmp_path / "main")).findings
        is_refused = any(finding.level == "error" and not finding.tolerated for finding in findings)
        assert is_refused is (pattern in refused), pattern


def write_group(name: str, members: str) -> str:
    server = "protocol TCP\nlvs_method DR\nha_suspend\npersistence_timeout 60\nreal_server 10.1.0.1 80 {\n}"
    return f"virtual_server_group {name} {{\n{members}\n}}\nvirtual_server group {name} {{\n{server}\n}}\n"


def test_a_group_has_a_mark_that_other_groups_do_not_change() -> None:
    def plan_web(defaults: str = "nftables_ipvs", before: str = "") -> checks.Service:
        return checks.plan(read(defaults, rest=before + write_group("web", "10.0.0.9 80\n10.0.0.9 443"))).services[
            "[web]:0"
        ]

    web = plan_web()
    *members, marked = web.services
    assert tuple(members) == plan_web("").services
    assert (marked.timeout, web.suspend_addresses) == (60, {"10.0.0.9"})
    assert checks.destination_in(web, marked.key, next(iter(web.destinations))).port == 0
    assert plan_web(before=write_group("mail", "10.0.0.9 25")).services == web.services
    assert (
        plan_web(before=write_group("own", f"fwmark {marked.key.fwmark}")).services[-1].key.fwmark
        == marked.key.fwmark + 1
    )
