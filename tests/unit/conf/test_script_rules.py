# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about scripts are given for mistakes, and only for those."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.cli.main import main


def list_warnings(command, more=""):
    findings = read(f'vrrp_script s {{\nscript "{command}"\n{more}\n}}\n', "a").findings
    return [finding.code for finding in findings if finding.level == "warning" and finding.code != "unused"]


@pytest.mark.parametrize("spelling", ["{}", " {}", "{} ", " {} "])
@pytest.mark.parametrize(
    ("before", "operator", "after"),
    [
        ("/bin/ps ax", "|", "/bin/grep nginx"),
        ("pgrep nginx", "|", "wc -l"),
        ("/bin/ss", "|", "/opt/judge.sh"),
        ("pgrep nginx", "||", "exit 1"),
        ("pgrep nginx", "&&", "/usr/local/bin/ready"),
        ("pidof nginx", ";", "echo done"),
        ("pidof nginx", ">", "/dev/null"),
        ("date -u", ">>", "/var/log/checks"),
    ],
)
def test_an_operator_is_found_with_and_without_blanks(before, operator, after, spelling):
    assert list_warnings(before + spelling.format(operator) + after) == ["script-without-shell"]


@pytest.mark.parametrize(
    "command",
    [
        "pgrep 'nginx|haproxy'",
        "pgrep -f '/usr/sbin/nginx|/usr/sbin/haproxy'",
        "grep -qE 'yes|true' /run/state",
        "/bin/sh -c 'ps ax|grep nginx'",
        "timeout 2 bash -c 'ps|wc'",
        "bash -c 'echo>/dev/tcp/127.0.0.1/80'",
        "curl http://localhost/?a=1&b=2;c",
        "mysql -pa|b&&c>d -e 'select 1;'",
        "cut -d| -f1 /run/state",
        "find /run/x -exec /bin/true ;",
        "</dev/null",
    ],
)
def test_a_command_that_works_gets_no_warning(command):
    assert list_warnings(command) == []


def test_reverse_has_a_meaning_without_a_weight():
    assert list_warnings("/bin/true", "weight 0 reverse") == []


TRACK = "track_script {;s;}"


@pytest.fixture
def write_file(tmp_path):
    def write(script, of_instance=TRACK, of_group=""):
        (tmp_path / "open").touch()
        (tmp_path / "open").chmod(0o777)
        text = "global_defs {;script_user root;enable_script_security;dynamic_interfaces;};"
        text += f"vrrp_script s {{;script {script.format(tmp_path)};}};vrrp_sync_group G {{;group {{;V1;V2;}};{of_group};}};"
        for number in (1, 2):
            text += f"vrrp_instance V{number} {{;interface eth0;virtual_router_id {number};{of_instance};"
            text += f"virtual_ipaddress {{;192.0.2.{number};}};}};"
        (tmp_path / "source").write_text(text.replace(";", "\n"))
        return str(tmp_path / "source")

    return write


@pytest.mark.parametrize(
    ("parts", "status"),
    [
        (["/usr/bin/true"], 0),
        (["/nonexistent"], 5),
        (["no-such-program"], 5),
        (["{}/open"], 5),
        (["/usr/bin/true;user no-such-user"], 5),
        (["/nonexistent", "", TRACK], 5),
        (["/nonexistent", ""], 0),
    ],
)
def test_keepaliveds_test_fails_if_a_tracked_script_is_left_out(write_file, parts, status):
    assert main(["keepalived", "-t", "-f", write_file(*parts)]) == status


@pytest.mark.parametrize("command", ["check", "check --as-start", "run -t -f"])
def test_the_agents_own_commands_pass_a_file_for_another_host(write_file, command):
    assert main([*command.split(), write_file("/nonexistent")]) == 0
