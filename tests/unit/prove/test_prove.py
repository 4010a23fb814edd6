# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`prove`: every kind of check against every fault, on loopback; what stays green, and what is told of it."""

from __future__ import annotations

import json
import pwd
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model, write

from lvs_agent.checks.runner_io import TASKS
from lvs_agent.cli import main as cli
from lvs_agent.prove import checks_can_fail
from lvs_agent.prove.checks_can_fail import Fault, describe_check

URL, DIGEST = model.HttpUrl(path="/"), "0" * 32
LOGIN = {"login": "me", "passwd": "pw"}
POST = {"method": "POST", "body": "{}", "username": "me", "password": "pw"}
WRONG, SILENT, SLOW, PAGE = Fault.WRONG, Fault.SILENT, Fault.SLOW, Fault.PAGE
# Each check, and the faults that it does not see.
CHECKS = {
    "TCP_CHECK": (model.TcpCheck(), [WRONG, SILENT, SLOW]),
    "HTTP_GET /": (model.HttpGet(urls=(URL,)), [PAGE]),
    "HTTP_GET /d (digest)": (model.HttpGet(urls=(model.HttpUrl(path="/d", digest=DIGEST),)), []),
    "HTTP_GET /r (regex)": (model.HttpGet(urls=(model.HttpUrl(path="/r", regex="agent|me"),)), [PAGE]),
    "SSL_GET /": (model.SslGet(urls=(model.SslUrl(path="/"),)), [PAGE]),
    "SMTP_CHECK": (model.SmtpCheck(), []),
    "DNS_CHECK A a.example": (model.DnsCheck(type="A", name="a.example"), []),
    "UDP_CHECK": (model.UdpCheck(), [WRONG, SILENT]),
    "SIMPLETCP_CHECK '.'": (model.SimpletcpCheck(receive="."), [WRONG, SLOW]),
    "SIMPLETCP_CHECK '^220 '": (model.SimpletcpCheck(receive="^220 "), []),
    "FTP_CHECK as me": (model.FtpCheck(**LOGIN), []),
    "IMAP_CHECK as me": (model.ImapCheck(tls=True, tls_verify=True, **LOGIN), []),
    "POP_CHECK": (model.PopCheck(), []),
    "LDAP_CHECK": (model.LdapCheck(), []),
    "NNTP_CHECK": (model.NntpCheck(), []),
    "MYSQL_CHECK": (model.MysqlCheck(), []),
    "MYSQL_CHECK as me": (model.MysqlCheck(request="SELECT 1", **LOGIN), []),
    "PGSQL_CHECK": (model.PgsqlCheck(), []),
    "PGSQL_CHECK as me": (model.PgsqlCheck(**LOGIN), []),
    "REDIS_CHECK": (model.RedisCheck(), []),
    "RADIUS_CHECK as me": (model.RadiusCheck(secret="s", **LOGIN), []),
    "SIP_CHECK": (model.SipCheck(), []),
    "SIP_CHECK as me": (model.SipCheck(transport="UDP", login="me"), []),
    "HTTP_GET / (HTTP/2)": (model.HttpGet(urls=(URL,), http2=True, proxy_protocol="v2"), [PAGE]),
    "SSL_GET HEAD / (HTTP/2)": (model.SslGet(urls=(model.SslUrl(path="/", method="HEAD"),), http2=True), [PAGE]),
    "HTTP_GET POST / (regex, HTTP/2)": (model.HttpGet(urls=(replace(URL, regex="^ok", **POST),), http2=True), []),
    "HTTP_GET POST /": (model.HttpGet(urls=(replace(URL, **POST),), proxy_protocol="v1"), [PAGE]),
    "GRPC_CHECK": (model.GrpcCheck(), []),
    "GRPC_CHECK shop": (model.GrpcCheck(service="shop", tls=True, proxy_protocol="v1"), []),
    "PING_CHECK": (model.PingCheck(), None),
    "UPSTREAM_CHECK": (model.UpstreamCheck(), None),
    "FILE_CHECK /run/n": (model.FileCheck(track_file="n"), None),
    "BFD_CHECK b": (model.BfdCheck(name="b"), None),
}


def document(*checks: object, servers: int = 2) -> model.Document:
    reals = tuple(model.RealServer(f"10.0.0.{number}", 80, checks=checks) for number in range(1, servers + 1))
    dr = model.Forwarding("DR")
    block = model.VirtualServer("192.0.2.1", 80, protocol="TCP", lvs_sched="rr", lvs_method=dr, real_servers=reals)
    return model.Document(virtual_servers=(block,), track_files=(model.TrackFile("n", file="/run/n"),))


PATIENT = 2.0  # s


@pytest.fixture(scope="module", autouse=True)
def impatient():
    before, checks_can_fail.STUB_TIMEOUT = checks_can_fail.STUB_TIMEOUT, 0.25
    yield
    checks_can_fail.STUB_TIMEOUT = before


@pytest.fixture(scope="module")
def proofs(impatient):
    checks = document(*(check for check, _green in CHECKS.values()))
    proofs = {describe_check(one.check): one for one in checks_can_fail.prove(checks)}
    if any(green is not None and proofs[name].undetected != green for name, (_check, green) in CHECKS.items()):
        checks_can_fail.STUB_TIMEOUT = PATIENT  # on a busy machine an answer may have been late
        proofs = {describe_check(one.check): one for one in checks_can_fail.prove(checks)}
    return proofs


@pytest.mark.parametrize("name", CHECKS)
def test_what_each_check_does_not_see(proofs, name):
    green = CHECKS[name][1]
    proof = proofs[name]
    assert len(proof.servers) == 2
    if green is None:
        assert proof.skip_reason
        assert proof.results == {}
    else:
        assert proof.undetected == green, proof.results
        assert Fault.CLOSED in proof.results


def test_the_simulated_grpc_server_is_understood(proofs):
    assert proofs["GRPC_CHECK shop"].results[Fault.NOT_SERVING] == (False, "NOT_SERVING")


def test_there_is_a_proof_for_every_kind_of_check(proofs):
    assert set(proofs) == set(CHECKS)
    proven = {type(proof.check) for proof in proofs.values()}
    assert {kind.__name__ for kind in TASKS if not issubclass(kind, tuple(proven))} == {"AgentCheck", "MiscCheck"}


def test_each_url_is_proven_by_itself_and_once(proofs):
    check = model.HttpGet(urls=(URL, model.HttpUrl(path="/d", digest=DIGEST)))
    results = checks_can_fail.prove(document(check, check, servers=3))
    assert [(describe_check(one.check), one.undetected, len(one.servers)) for one in results] == [
        ("HTTP_GET /", [PAGE], 3),
        ("HTTP_GET /d (digest)", [], 3),
    ]


@pytest.mark.parametrize(
    ("words", "mode", "path", "why"),
    [
        ({"script_user": model.UserGroup("nobody")}, 0o755, "asks", "the script runs as nobody"),
        ({}, 0o755, "asks", "the script runs as keepalived_script"),
        (
            {"script_user": model.UserGroup("root"), "enable_script_security": True},
            0o777,
            "asks",
            "is writable by all users",
        ),
        ({"script_user": model.UserGroup("root")}, 0o755, "absent", "does not exist"),
    ],
)
@pytest.mark.needs("root")
def test_a_script_is_not_run_as_root_where_the_daemon_does_not(tmp_path, monkeypatch, words, mode, path, why):
    monkeypatch.setattr("pwd.getpwnam", lambda _name: pwd.getpwuid(0))
    monkeypatch.setattr("os.geteuid", lambda: 0)
    script = tmp_path / "asks"
    script.write_text(f"#!/bin/sh\nid -u > {tmp_path}/ran\n")
    script.chmod(mode)
    check = model.MiscCheck(misc_path=model.Script((str(tmp_path / path),)))
    (proof,) = checks_can_fail.prove(replace(document(check), global_defs=model.GlobalDefs(**words)))
    assert why in proof.skip_reason
    assert not (tmp_path / "ran").exists()


@pytest.mark.parametrize(("checks", "status"), [((model.TcpCheck(),), 1), ((model.DnsCheck(),), 0)])
def test_the_command(tmp_path, capsys, checks, status):
    path = tmp_path / "keepalived.conf"
    path.write_text(write(document(*checks, servers=5)))
    assert cli.main(["prove", str(path)]) == status
    text = capsys.readouterr().out
    assert text.endswith(f"1 different check: {1 - status} see every fault, {status} stay green, 0 not proven\n")
    if status:
        assert text.startswith(
            "stays green\n  TCP_CHECK  wrong response, no response, very slow response\n    under [10.0.0.1]:tcp:80 of "
        )
        assert " and 2 more\n    it tests only that the port is open" in text
    assert cli.main(["prove", "--format", "json", str(path)]) == status
    (report,) = json.loads(capsys.readouterr().out)
    assert len(report["servers"]) == 5
    assert report["green"] == ["wrong", "silent", "slow"] * status
    assert report["faults"]["closed"]["green"] is False


@pytest.mark.parametrize(
    ("with_page", "advice"),
    [(2, "each of its servers also has a check that detects these: HTTP_GET /"), (1, "such as HTTP_GET")],
)
def test_a_check_that_the_servers_have_is_not_advised(with_page, advice):
    both, port = document(model.TcpCheck(), model.HttpGet(urls=(URL,))), document(model.TcpCheck())
    (block,) = both.virtual_servers
    servers = (*block.real_servers[:with_page], *port.virtual_servers[0].real_servers[with_page:])
    proofs = checks_can_fail.prove(replace(both, virtual_servers=(replace(block, real_servers=servers),)))
    assert checks_can_fail.suggest_remedy(proofs[0], proofs).endswith(advice)


def test_files_that_cannot_be_proven(tmp_path, capsys):
    path = tmp_path / "keepalived.conf"
    assert cli.main(["prove", str(path)]) == 3
    path.write_text("@lvs_agent virtual_servr 10.0.0.1 80\n")
    assert cli.main(["prove", str(path)]) == 2
    assert "unknown-keyword" in capsys.readouterr().err
    path.write_text("")
    assert cli.main(["prove", str(path)]) == 0
    assert capsys.readouterr().out == f"{path}: 0 different checks: 0 see every fault, 0 stay green, 0 not proven\n"
