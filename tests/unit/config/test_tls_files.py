# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates and keys that the checks cannot load."""

from __future__ import annotations

import shutil
import socket
import subprocess

import pytest

from lvs_agent.checks.runner_io import Runner
from lvs_agent.cli.check import check as run_check
from lvs_agent.config.load import load
from lvs_agent.loop import Loop
from lvs_agent.plan import checks as plan_checks
from lvs_agent.prove.run_once import run_checks_once

pytestmark = pytest.mark.needs("openssl")

GET = "SSL_GET {\nurl {\npath /\n}\n}"
IMAP = "\n".join(f"@lvs_agent {line}" for line in ("IMAP_CHECK {", "tls", "tls_verify", "tls_ca DIR/absent", "}"))
GOOD = "certificate DIR/old.crt\nkey DIR/old.key\nca DIR/new.crt"


@pytest.fixture(scope="module")
def directory(tmp_path_factory):
    path = tmp_path_factory.mktemp("tls")
    for name, protection in (("old", "-nodes"), ("new", "-nodes"), ("locked", "-passout pass:sesame")):
        command = f"openssl req -x509 -newkey ed25519 -subj /CN=lab {protection} -keyout {name}.key -out {name}.crt"
        subprocess.run(command.split(), cwd=path, check=True, capture_output=True)
    return path


def load_with(directory, files, check=GET, port=443):
    text = f"SSL {{\n{files}\n}}\nvirtual_server 192.0.2.80 443 {{\nprotocol TCP\nlvs_sched rr\nlvs_method NAT\n"
    text += f"delay_loop 0.1\nconnect_timeout 1\nreal_server 127.0.0.1 {port} {{\n{check}\n}}\n}}\n"
    (directory / "conf").write_text(text.replace("DIR", str(directory)))
    return load(str(directory / "conf"))


@pytest.mark.parametrize(
    ("files", "check", "keyword", "reason"),
    [
        ("certificate DIR/new.crt\nkey DIR/old.key", GET, "certificate", "does not match the certificate"),
        ("certificate DIR/absent\nkey DIR/old.key", GET, "certificate", "absent: No such file"),
        ("certificate DIR/old.crt\nkey DIR", GET, "certificate", "not a regular file"),
        ("certificate DIR/old.crt", GET, "certificate", "PEM"),
        ("certificate DIR/locked.crt\nkey DIR/locked.key", GET, "certificate", "password"),
        ("certificate DIR/locked.crt\nkey DIR/locked.key\npassword other", GET, "certificate", "password"),
        ("ca DIR/old.key", GET, "ca", "PEM"),
        (GOOD, IMAP, "tls_ca", "absent: No such file"),
    ],
)
def test_a_reload_refuses_them_and_a_start_does_not(directory, files, check, keyword, reason):
    config = load_with(directory, files, check)
    assert not config.errors
    assert config.strictly().errors
    (finding,) = config.at_reload(load_with(directory, GOOD)).findings
    assert finding.level == "error"
    assert reason in finding.message
    assert keyword in finding.source_line.split()


@pytest.mark.parametrize(
    ("files", "check"),
    [
        (GOOD, GET),
        ("certificate DIR/locked.crt\nkey DIR/locked.key\npassword sesame", GET),
        ("certificate DIR/absent", "TCP_CHECK {\n}"),
    ],
)
def test_good_and_unused_files_are_accepted(directory, files, check):
    assert not load_with(directory, files, check).strictly().errors


def test_they_give_no_verdict_on_a_server_until_they_are_repaired(directory):
    with socket.create_server(("127.0.0.1", 0)) as server:
        config = load_with(directory, "certificate DIR/new.crt\nkey DIR/late.key", port=server.getsockname()[1])
        assert ["late.key" in outcome.text for outcome in run_checks_once(config.document).values()] == [True]
        loop, results = Loop(), []
        runner = Runner(loop, lambda *result: results.append(result), float)
        runner.load(plan_checks.plan(config.document, None).checks, lambda _key: True)
        assert loop.run_until(lambda: runner.context.failing or results, 30)
        assert not results
        shutil.copy(directory / "new.key", directory / "late.key")
        assert loop.run_until(lambda: not runner.context.failing, 30)
        runner.stop()
        loop.close()


@pytest.mark.parametrize(
    ("files", "check", "status"),
    [
        ("ca DIR/absent", GET, 0),
        ("certificate DIR/old.crt\nkey DIR/absent", GET, 0),
        (GOOD, IMAP, 0),
        ("certificate DIR/new.crt\nkey DIR/old.key", GET, 2),
    ],
)
def test_check_only_warns_of_a_file_that_this_machine_lacks(directory, files, check, status, capsys):
    assert run_check([load_with(directory, files, check).file]) == status
    assert "cannot be loaded" in capsys.readouterr().err
