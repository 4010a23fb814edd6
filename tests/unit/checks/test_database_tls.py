# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the checks of databases and of Patroni use TLS, from the file to the socket, against servers in a thread."""

from __future__ import annotations

import contextlib
import socket
import ssl
import subprocess
import threading

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.protocols import mysql, pgsql
from lvs_agent.checks.protocols.redis import RedisCheck
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.loop import Loop
from lvs_agent.plan import checks as plan_checks
from lvs_agent.primary_evidence import Role, classify_failure

pytestmark = pytest.mark.needs("openssl")

PASSWORD = b"hunter-two"
DATABASES = ["MYSQL_CHECK", "PGSQL_CHECK"]


@pytest.fixture(scope="module")
def pem(tmp_path_factory):
    """A certificate for the name `db`, with its key."""
    path = tmp_path_factory.mktemp("tls") / "db.pem"
    words = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=db -keyout - -out -"
    path.write_bytes(subprocess.run(words.split(), check=True, capture_output=True).stdout)
    return path


class Server(threading.Thread):
    """tls: works, absent, closes, alerts, hangs, wants a certificate, is unknown, or refuses the login.

    then: replaces `tls` after the first connection. wants_password: PostgreSQL's method is `password` instead of md5.
    logins: for each attempt to log in, whether it had TLS. secrets: the same for each password received.
    """

    def __init__(self, keyword, tls, pem, *, has_cache=True, wants_password=False, then=None):
        super().__init__(daemon=True)
        self.wants_password, self.then = wants_password, then or tls
        self.serve = {"MYSQL_CHECK": self._mysql, "PGSQL_CHECK": self._postgresql, "HTTP_GET": self._http}[keyword]
        self.tls, self.has_cache, self.connections, self.logins, self.secrets = tls, has_cache, 0, [], []
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(pem)
        if tls == "wants a certificate":
            self.context.verify_mode = ssl.CERT_REQUIRED
            self.context.load_verify_locations(pem)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.start()

    def run(self):
        with contextlib.suppress(OSError):
            while True:  # until the listener is shut down
                self.peer = self.listener.accept()[0]
                self.connections += 1
                with contextlib.suppress(OSError):
                    self.serve()
                self.peer.close()
                self.tls = self.then

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.join(10)
        self.listener.close()

    @property
    def _is_encrypted(self):
        return isinstance(self.peer, ssl.SSLSocket)

    def _receive(self, size=4096):
        data = self.peer.recv(size)
        if not data:
            raise ConnectionResetError
        if PASSWORD in data:
            self.secrets.append(self._is_encrypted)
        return data

    def _start_tls(self):
        if self.tls == "alerts":
            self._receive()
            self.peer.sendall(b"\x15\x03\x01\x00\x02\x02\x46")  # protocol_version, as from a server with TLS 1.0
        while self.tls in ("hangs", "alerts"):
            self._receive()
        if self.tls == "closes":
            raise ConnectionResetError
        self.peer = self.context.wrap_socket(self.peer, server_side=True)

    def _mysql(self):
        flags = b"\xff\xf7" if self.tls == "absent" else b"\xff\xff"
        rest = b"12345678\0" + flags + b"\x21\x02\0\xff\xff\x15" + bytes(10) + b"123456789012\0caching_sha2_password\0"
        self.peer.sendall(mysql.encode_packet(0, b"\x0a8\0\x07\0\0\0" + rest))
        if self._receive(36)[0] == 32:  # the size of a request for TLS
            self._start_tls()
        if b"probe" in self._receive():
            self.logins.append(self._is_encrypted)
        if not self.has_cache:
            self.peer.sendall(mysql.encode_packet(2, b"\x01\x04"))
            self._receive()
        is_refused = not (self.has_cache or self.secrets)
        self.peer.sendall(mysql.encode_packet(2, b"\xff\x15\x04denied" if is_refused else bytes(7)))
        self._receive()

    def _postgresql(self):
        if len(self._receive()) == 8 and self.tls != "is unknown":
            self.peer.sendall(b"N" if self.tls == "absent" else b"S")
            if self.tls != "absent":
                self._start_tls()
            self._receive()
        self.logins.append(self._is_encrypted)
        if self.tls == "refuses the login" and (self._is_encrypted or not self.has_cache):
            self.peer.sendall(pgsql.message(b"E", b"C28000\0Mrule %d\0\0" % len(self.logins)))
            return
        self.peer.sendall(pgsql.message(b"R", b"\0\0\0\3" if self.wants_password else b"\0\0\0\5salt"))
        self._receive()
        self.peer.sendall(pgsql.message(b"R", bytes(4)) + pgsql.message(b"Z", b"I"))
        self._receive()

    def _http(self):
        if self.tls != "absent":
            self._start_tls()
        self._receive()
        self.peer.sendall(b"HTTP/1.0 503 Replica\r\n\r\n")


def run_check(keyword, server, *options, count=1):
    """Return the outcomes of the first attempts."""
    account = (
        ("url {", "path /primary", "}") if keyword == "HTTP_GET" else ("login probe", f"passwd {PASSWORD.decode()}")
    )
    timeout = 0.3 if server.tls == "hangs" else 10
    lines = (f"{keyword} {{", f"connect_timeout {timeout}", *account, *options, "}")
    block = "".join(f"@lvs_agent {line}\n" for line in lines)
    port = server.listener.getsockname()[1]
    text = f"virtual_server 192.0.2.1 1 {{\nprotocol TCP\nreal_server 127.0.0.1 {port} {{\n{block}}}\n}}\n"
    (check,) = list_checks(text)
    outcomes = []
    with contextlib.closing(server), contextlib.closing(Loop()) as loop:

        def note(_key, _state, outcome):
            outcomes.append(outcome)
            if len(outcomes) == count:
                loop.stop()

        runner = Runner(loop, lambda *_result: None, lambda: 0.0)
        runner.context.on_attempt = note
        runner.load({"check": (Schedule(0.02, retry=0, warmup=0.0), check)}, lambda _key: None)
        loop.wake("limit", loop.now() + 30, lambda _now: loop.stop())
        loop.run()
        runner.stop()
    return outcomes


def list_checks(text):
    return [check for _schedule, check in plan_checks.plan(read(text, "f").document).checks.values()]


@pytest.mark.parametrize("keyword", DATABASES)
@pytest.mark.parametrize(
    ("tls", "options", "is_encrypted"),
    [
        ("works", (), True),
        ("works", ("tls",), True),
        ("works", ("tls_verify", "tls_ca PEM", "tls_name db"), True),
        ("wants a certificate", ("tls_certificate PEM",), True),
        ("works", ("tls off",), False),
        ("absent", (), False),
    ],
)
def test_the_login_has_tls_where_the_server_offers_it(pem, keyword, tls, options, is_encrypted):
    server = Server(keyword, tls, pem)
    (outcome,) = run_check(keyword, server, *(option.replace("PEM", str(pem)) for option in options))
    assert (outcome.ok, outcome.warning) == (True, "")
    assert (server.connections, server.logins) == (1, [is_encrypted])


BROKEN = [(keyword, tls) for keyword in DATABASES for tls in ("closes", "alerts", "hangs", "wants a certificate")]


@pytest.mark.parametrize(
    ("keyword", "tls"), [*BROKEN, ("PGSQL_CHECK", "refuses the login"), ("PGSQL_CHECK", "is unknown")]
)
def test_a_server_that_works_only_in_clear_text_passes_and_sees_one_failed_connection(pem, keyword, tls):
    server = Server(keyword, tls, pem)
    outcomes = run_check(keyword, server, count=3)
    assert [outcome.ok for outcome in outcomes] == [True] * 3
    assert outcomes[0].warning.startswith("it logs in without TLS, after: ")
    assert server.connections == len(outcomes) + 1


@pytest.mark.parametrize("keyword", DATABASES)
@pytest.mark.parametrize(
    ("tls", "options"),
    [
        ("absent", ("tls",)),
        ("absent", ("tls_verify",)),
        ("alerts", ("tls",)),
        ("works", ("tls_verify", "tls_name db")),
        ("works", ("tls_verify", "tls_ca PEM", "tls_name other")),
    ],
)
def test_without_the_required_tls_nothing_of_the_account_is_sent(pem, keyword, tls, options):
    server = Server(keyword, tls, pem)
    (outcome,) = run_check(keyword, server, *(option.replace("PEM", str(pem)) for option in options))
    assert (outcome.ok, outcome.kind) == (False, FailureKind.NOT_ASKED)
    assert (server.logins, server.secrets) == ([], [])


@pytest.mark.parametrize(("tls", "secrets"), [("works", [True]), ("absent", []), ("closes", [])])
def test_mysql_gets_the_password_itself_only_inside_tls(pem, tls, secrets):
    server = Server("MYSQL_CHECK", tls, pem, has_cache=False)
    (outcome,) = run_check("MYSQL_CHECK", server)
    assert server.secrets == secrets
    assert outcome.ok if secrets else outcome.kind is FailureKind.NOT_ASKED


@pytest.mark.parametrize("tls", ["closes", "alerts", "hangs", "wants a certificate", "refuses the login", "is unknown"])
def test_postgresql_does_not_get_the_password_itself_after_tls_has_failed(pem, tls):
    server = Server("PGSQL_CHECK", tls, pem, wants_password=True)
    outcomes = run_check("PGSQL_CHECK", server, count=2)
    assert server.secrets == []
    assert [(outcome.kind, "`tls off`" in outcome.text) for outcome in outcomes] == [(FailureKind.NOT_ASKED, True)] * 2


@pytest.mark.parametrize(("tls", "secrets"), [("works", [True]), ("closes", [])])
def test_postgresql_does_not_get_the_password_itself_when_it_stops_offering_tls(pem, tls, secrets):
    server = Server("PGSQL_CHECK", tls, pem, wants_password=True, then="absent")
    outcomes = run_check("PGSQL_CHECK", server, count=3)
    assert (server.secrets, outcomes[-1].kind) == (secrets, FailureKind.NOT_ASKED)


@pytest.mark.parametrize(("tls", "options"), [("absent", ()), ("closes", ("tls off",))])
def test_postgresql_gets_the_password_itself_where_tls_was_never_in_use(pem, tls, options):
    server = Server("PGSQL_CHECK", tls, pem, wants_password=True)
    (outcome,) = run_check("PGSQL_CHECK", server, *options)
    assert (outcome.ok, server.secrets) == (True, [False])


def test_a_login_that_is_refused_both_ways_has_both_reasons(pem):
    (outcome,) = run_check("PGSQL_CHECK", Server("PGSQL_CHECK", "refuses the login", pem, has_cache=False))
    assert (outcome.text, outcome.kind) == ("login: rule 1; without TLS: login: rule 2", FailureKind.NOT_ASKED)


@pytest.mark.parametrize(("tls", "failed_connections"), [("absent", 0), ("works", 1)])
def test_a_page_with_tls_fallback_is_read_with_or_without_tls(pem, tls, failed_connections):
    server = Server("HTTP_GET", tls, pem)
    outcomes = run_check("HTTP_GET", server, "tls_fallback", count=3)
    assert [outcome.status for outcome in outcomes] == [503] * 3
    assert server.connections == len(outcomes) + failed_connections


def test_any_other_page_is_never_requested_with_tls(pem):
    server = Server("HTTP_GET", "works", pem)
    (outcome,) = run_check("HTTP_GET", server)
    assert (outcome.ok, outcome.status) == (False, 0)


@pytest.mark.parametrize(("keyword", "needs_quorum"), [("@lvs_agent no_row_is_standby", True), ("", False)])
def test_only_a_service_for_writes_needs_the_quorum(keyword, needs_quorum):
    block = "".join(f"@lvs_agent {line}\n" for line in ("MYSQL_CHECK {", "login me", "request x", "}"))
    (check,) = list_checks(f"virtual_server 192.0.2.1 1 {{\n{keyword}\nreal_server 192.0.2.2 1 {{\n{block}}}\n}}\n")
    assert check.needs_quorum is needs_quorum


@pytest.mark.parametrize("check", [mysql.MysqlCheck, pgsql.PgsqlCheck, RedisCheck])
def test_a_connection_that_ends_early_does_not_deny_the_role(check):
    conversation = check(None, login="probe").converse(0)
    conversation.opened()
    for outcome in (conversation.ended(), conversation.on_read_error("Connection reset by peer")):
        assert classify_failure(outcome.kind) is Role.SILENT
