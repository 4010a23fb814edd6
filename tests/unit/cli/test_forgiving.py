# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people type first: other words for a command, units, names from the status, ipvsadm's options, no file."""

from __future__ import annotations

import contextlib
import json
import socket

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain, read
from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server

from lvs_agent import __version__
from lvs_agent.cli import ipvs, manual, operate
from lvs_agent.cli.commands import COMMANDS, GROUPS
from lvs_agent.cli.main import main
from lvs_agent.plan import table_diff

NOTE = explain.explain("default-interval")


@pytest.fixture
def requests(monkeypatch, tmp_path):
    """The requests to an agent that runs tmp_path/running.conf, and refuses all but status."""
    sent = []
    (tmp_path / "running.conf").write_text(
        "virtual_server 10.0.0.1 80 {\nprotocol TCP\nreal_server 10.0.0.2 80 {\n}\n}\n"
    )

    def ask(request, *_rest):
        sent.append(request)
        return {"ok": False, "status": {"config": {"file": str(tmp_path / "running.conf")}}}

    monkeypatch.setattr(operate.unix, "ask", ask)
    return sent


def test_help_is_grouped_by_task(capsys):
    assert main(["--help"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line[:-1] for line in lines if line.endswith(":")] == list(GROUPS)
    assert [line.split()[1] for line in lines if line.startswith("  ")] == list(COMMANDS)


@pytest.mark.parametrize(
    ("words", "hint"),
    [
        ("stauts", "'status'"),
        ("STATUS", "'status'"),
        ("help stauts", "'status'"),
        ("drian", "'drain'"),
        ("relaod", "'reload'"),
        ("validate", "'check'"),
        ("failover", "'standby'"),
        ("start", "systemctl start lvs-agent"),
        ("stop", "systemctl stop lvs-agent"),
        ("xyzzy", "lvs-agent --help"),
        ("status --jsno", "did you mean --json?"),
        ("check a.conf --strcit", "did you mean --strict?"),
        ("standby --for 30x", "30m"),
        ("standby --for 1h30", "30m"),
        ("fmt -w", "needs the name"),
        ("-f /missing.conf --socket /missing/x status", "lvs-agent status"),
        ("-f /missing.conf check", "lvs-agent check"),
        ("ipvs -L -Z", "cannot be combined"),
    ],
)
def test_a_mistake_gets_a_hint(capsys, words, hint):
    with pytest.raises(SystemExit, match="2"):
        raise SystemExit(main(words.split()))
    assert hint in capsys.readouterr().err.splitlines()[-1]


def test_version_is_a_command(capsys):
    assert main(["version"]) == 0
    assert capsys.readouterr().out == f"lvs-agent {__version__}\n"


@pytest.mark.parametrize("code", ["split-brain", "split_brain", "Split brain", "warning[unknown-keyword]:"])
def test_explain_takes_a_code_as_it_is_copied(code):
    assert main(["explain", code]) == 0


@pytest.mark.parametrize(
    ("text", "seconds"),
    [
        ("90", 90),
        ("1e2", 100),
        ("90s", 90),
        ("500ms", 0.5),
        ("30m", 1800),
        ("10 min", 600),
        ("1h30m", 5400),
        ("1.5d", 129600),
    ],
)
@pytest.mark.parametrize(("words", "key"), [("standby --for", "seconds"), ("drain 10.0.0.2 --cut-after", "deadline")])
def test_durations_take_units(requests, words, key, text, seconds):
    main([*words.split(), text])
    assert requests[0][key] == seconds


@pytest.mark.parametrize("name", [name for name in COMMANDS if name not in ("run", "keepalived")])
def test_all_commands_have_the_same_options(name):
    text = manual.command_help(name)
    assert ("--json" in text) == ("--format" in text)
    assert " SECONDS" not in text.replace("[SECONDS", " SECONDS")


@pytest.mark.parametrize("option", ["--json", "--format=json"])
@pytest.mark.parametrize("command", ["check", "dump", "diff", "prove", "simulate"])
@pytest.mark.usefixtures("requests")
def test_json_of_the_running_file(capsys, monkeypatch, command, option):
    monkeypatch.setattr(table_diff, "kernel_table", dict)
    assert main([command, option]) == 0
    json.loads(capsys.readouterr().out)


@pytest.mark.parametrize("command", ["check", "dump", "diff", "prove", "simulate", "segment", "doctor"])
def test_the_running_file_is_read_with_the_id_of_the_agent(capsys, monkeypatch, tmp_path, command):
    path = tmp_path / "running.conf"
    path.write_text("@east includer east.conf\n@^east includer others.conf\n")
    status = {"config": {"file": str(path), "config_id": "east"}}
    monkeypatch.setattr(operate.unix, "ask", lambda *_request: {"ok": True, "status": status})
    monkeypatch.setattr("os.geteuid", lambda: 0)
    cases = [([], 1), ([str(path)], 2)]
    if command not in ("segment", "doctor"):
        cases.append((["-i", "west"], 2))
    for words, line in cases:
        assert main([command, *words]) == 2
        assert f"running.conf:{line}:" in "".join(capsys.readouterr())


def test_check_names_the_default_file(requests, capsys, tmp_path):
    assert main(["check"]) == 0
    assert capsys.readouterr().out.startswith(f"{tmp_path}/running.conf: ")
    assert requests == [{"command": "status"}]


@pytest.mark.parametrize(
    ("text", "server"),
    [
        ("[192.0.2.11]:tcp:80", ("192.0.2.11", 80)),
        ("[2001:db8::11]:udp:53", ("2001:db8::11", 53)),
        ("[192.0.2.11]:none:0", ("192.0.2.11", None)),
    ],
)
def test_a_server_can_be_named_as_in_the_status(text, server):
    assert parse_server(text) == server


@pytest.mark.parametrize("text", ["[192.0.2.11]:tcp", "[192.0.2.11]:tcp:", "[192.0.2.11]:x:80", "[192.0.2.11]:0"])
def test_half_a_name_is_refused(text):
    with pytest.raises(ValueError, match=r"192\.0\.2\.11"):
        parse_server(text)


@pytest.mark.parametrize(
    ("words", "action"),
    [
        ("", "list"),
        ("-Ln", "list"),
        ("-l -n --timeout", "list"),
        ("-Ln -t 192.0.2.80:80", "list"),
        ("-Lnc", "conns"),
        ("-Ln --stats", "stats"),
        ("list --rate", "rate"),
        ("-Sn", "save"),
        ("-R", "restore"),
        ("-Z", "zero"),
    ],
)
def test_ipvs_takes_the_options_of_ipvsadm(monkeypatch, words, action):
    monkeypatch.setattr(ipvs, "Ipvs", contextlib.nullcontext)
    monkeypatch.setitem(ipvs._ACTIONS, action, lambda _table, _options: 77)
    assert main(["ipvs", *words.split()]) == 77


def test_the_default_interval_is_a_note_of_check_alone(tmp_path, capsys):
    path = tmp_path / "keepalived.conf"
    path.write_text("# web\n" + NOTE.bad)
    assert main(["check", "--strict", str(path)]) == 0
    assert f"{path}:2:1: note[default-interval]" in capsys.readouterr().err
    assert main(["run", "-t", "-f", str(path)]) == 0
    assert "default-interval" not in capsys.readouterr().err
    assert "default-interval" not in [finding.code for finding in read(NOTE.bad, "a").findings]
    for text in (NOTE.good, NOTE.bad.replace("TCP_CHECK {", "TCP_CHECK {\ndelay_loop 60")):
        path.write_text(text)
        assert main(["check", str(path)]) == 0
        assert "default-interval" not in capsys.readouterr().err


@pytest.mark.parametrize(
    "prefix", ["@lvs-agent", "@lvsagent", "@LVS_AGENT", "@lvs_agnet", "@^lvs-agent", "@ lvs_agent"]
)
def test_a_misspelt_agent_prefix_is_reported(prefix):
    (finding,) = read(f"global_defs {{\n{prefix} router_id a\n}}\n", "a", config_id="d1").findings
    assert (finding.level, finding.line, finding.column) == ("warning", 2, 1)
    assert finding.help.endswith("lvs_agent")


@pytest.mark.parametrize("host", ["lvs-agent1", "lvs-agent-b", "lvs-east", "lvs1", "lvs-agent"])
def test_a_host_may_have_a_similar_name(host):
    assert not read(f"global_defs {{\n@{host} router_id a\n}}\n", "a", config_id="lvs-agent").findings


@pytest.mark.parametrize("sign", "!#")
def test_a_comment_sign_in_a_password_is_named(sign):
    findings = read(f"vrrp_instance V {{\nauthentication {{\nauth_pass qx{sign}zv\n}}\n}}\n", "a").findings
    (text,) = [finding.render() for finding in findings if finding.code == "comment-in-word"]
    assert f"'{sign}' starts a comment" in text
    assert "qx" not in text
    assert "zv" not in text


@pytest.mark.parametrize("command", ["genhash", "--genhash"])
def test_the_time_limit_of_genhash_takes_units(capsys, command):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        assert main([command, "-s", "127.0.0.1", "-p", str(silent.getsockname()[1]), "-u", "/", "-t", "50ms"]) == 1
    assert "no response" in capsys.readouterr().err


def test_segment_says_that_an_interface_is_missing(tmp_path, capsys):
    file = tmp_path / "k.conf"
    file.write_text(
        "vrrp_instance V {\ninterface missing0\nvirtual_router_id 5\nvirtual_ipaddress {\n192.0.2.80\n}\n}\n"
    )
    assert main(["segment", str(file), "--for", "1ms"]) == 3
    assert "missing0: None" not in capsys.readouterr().err


@pytest.mark.parametrize("words", ["-i status -v", "-v run", "run -v status", "keepalived -v status"])
def test_a_start_may_have_the_name_of_a_command_among_its_words(words):
    assert main(words.split()) == 0
