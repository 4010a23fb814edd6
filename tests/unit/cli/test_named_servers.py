# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which requests `drain`, `undrain` and `weight` send for a name."""

from __future__ import annotations

import pytest

from lvs_agent.cli import main as cli
from lvs_agent.control import unix

SERVICES = {
    "shop": {"[10.0.0.1]:tcp:80": "r1", "[10.0.0.2]:tcp:80": "s1", "[10.0.0.5]:tcp:81": "a", "[10.0.0.5]:tcp:82": "b"},
    "mail": {"[10.0.0.1]:tcp:25": "r1", "[10.0.0.3]:tcp:25": "s1", "[10.0.0.6]:tcp:25": "10.0.0.1"},
    "six": {"[2001:db8::1]:tcp:80": "r1", "[2001:db8::7]:tcp:80": "x:80"},
    "mark": {"[10.0.0.4]:none:0": "any port", "[10.0.0.8]:tcp:80": "r8", "[10.0.0.8]:tcp:81": ""},
}


@pytest.fixture
def run(monkeypatch, capsys):
    """Return the exit status, the changes that the agent has accepted, and the error output."""

    def run_command(*words, drains=(), refused=""):
        sent = []
        services = [
            {"label": label, "servers": [{"name": key, "label": name} for key, name in servers.items()]}
            for label, servers in SERVICES.items()
        ]

        def ask(request, _path, _timeout):
            if request["command"] == "status":
                checker = {"services": services, "drains": [{"server": server} for server in drains]}
                return {"ok": True, "status": {"checker": checker, "processes": {"checker": {}}}}
            if request["server"] == refused:
                return {"ok": False, "error": "too few"}
            if not request.get("dry_run"):
                sent.append(f"{request['command']} {request['server']}")
            return {"ok": True, "drains": [], "weights": []}

        monkeypatch.setattr(unix, "ask", ask)
        return cli.main(list(words)), sent, capsys.readouterr().err

    return run_command


@pytest.mark.parametrize(
    ("text", "servers"),
    [
        ("r1", ["10.0.0.1", "2001:db8::1"]),
        ("r1:80", ["10.0.0.1:80", "[2001:db8::1]:80"]),
        ("r1:25", ["10.0.0.1:25"]),
        ("shop/r1", ["10.0.0.1:80"]),
        ("mail/s1", ["10.0.0.3"]),
        ("a", ["10.0.0.5:81"]),
        ("r8", ["10.0.0.8:80"]),
        ("any port", ["10.0.0.4"]),
        ("any port:443", ["10.0.0.4:443"]),
        ("x:80", ["2001:db8::7"]),
        ("10.0.0.1", ["10.0.0.1"]),
        ("mail/10.0.0.1", ["10.0.0.6"]),
        ("10.0.0.1  [10.0.0.6]:tcp:25", ["10.0.0.6:25"]),
        ("r1 [2001:db8::1]:tcp:80", ["[2001:db8::1]:80"]),
        ("[10.0.0.4]:none:0", ["10.0.0.4"]),
    ],
)
@pytest.mark.parametrize("command", [("drain",), ("undrain",), ("weight", "5")])
def test_a_name_stands_for_its_servers(run, command, text, servers):
    assert run(command[0], text, *command[1:])[:2] == (0, [f"{command[0]} {server}" for server in servers])


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("s1", "'s1' names several servers: 10.0.0.2, 10.0.0.3; write an address, or SERVICE/NAME"),
        ("r9", "or one of the names r1, s1, a, b,"),
        ("r1:81", "'r1:81' is not a valid server"),
        ("shop", "'shop' is not a valid server"),
        ("", "'' is not a valid server"),
        ("10.0.0.1:99999", "the port must be from 1 to 65535"),
    ],
)
def test_an_unknown_or_ambiguous_name_changes_nothing(run, text, error):
    status, sent, output = run("drain", text)
    assert (status, sent) == (2, [])
    assert error in output


def test_a_refusal_for_one_address_leaves_the_other_as_it_was(run):
    assert run("drain", "r1", refused="2001:db8::1")[:2] == (2, [])
    assert run("drain", "r1", refused="2001:db8::1", drains=["10.0.0.1"])[:2] == (2, [])
    assert run("weight", "r1", "5", refused="2001:db8::1")[:2] == (2, [])


@pytest.mark.parametrize(
    ("name", "drain", "ends"),
    [("r1", "10.0.0.1:25", True), ("r8", "10.0.0.8", True), ("a", "10.0.0.5", False), ("a", "10.0.0.5:82", False)],
)
def test_undrain_ends_the_drains_of_its_name_and_of_no_other(run, name, drain, ends):
    assert (f"undrain {drain}" in run("undrain", name, drains=[drain])[1]) is ends
