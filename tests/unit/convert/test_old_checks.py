# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""ldirectord's checks and those that take their place, made side by side on servers of loopback."""

from __future__ import annotations

import socketserver
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from lvs_agent.cli.convert_checks import compare
from lvs_agent.convert import old_checks_io
from lvs_agent.convert.old_checks import OldCheck

PAGES = {
    "/good": (200, "a Test Page", ""),
    "/other": (200, "nothing", ""),
    "/moved": (301, "", "/good"),
    "/away": (302, "", "http://127.0.0.1:{mailbox}/good"),
    "/round": (302, "", "/round"),
    "/gone": (404, "", ""),
}
MAIL = b"+OK ready\r\n"


class Site(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        status, text, where = PAGES[self.path]
        self.send_response(status)
        if where:
            self.send_header("Location", where.format(mailbox=self.server.mailbox))
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_words: object) -> None:
        pass


class Mailbox(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.wfile.write(MAIL)
        for _line in self.rfile:
            self.wfile.write(MAIL)


@pytest.fixture
def ports():
    """Of the site and of the mailbox."""
    servers = (ThreadingHTTPServer(("127.0.0.1", 0), Site), socketserver.ThreadingTCPServer(("127.0.0.1", 0), Mailbox))
    servers[0].mailbox = servers[1].server_address[1]  # where a page sends to that is of another server, also ours
    for server in servers:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield tuple(server.server_address[1] for server in servers)
    for server in servers:
        server.shutdown()
        server.server_close()


@pytest.mark.parametrize(
    ("page", "verdicts", "differ"),
    [
        ("good", "ldirectord up (status 200), converted up", False),
        ("other", "ldirectord down (status 200, without 'Test Page'), converted down", False),
        ("gone", "ldirectord down (status 404), converted down", False),
        ("moved", "ldirectord up (status 200), converted down", True),
        ("round", "ldirectord down (more than 7 redirects), converted down", False),
        ("away", "ldirectord not asked (status 302: ldirectord follows to http://127.0.0.1:", False),
    ],
)
def test_pages(ports, page: str, verdicts: str, differ: bool) -> None:
    text = f'checktimeout=3\nvirtual=10.0.0.1:80\n\treal=127.0.0.1:{ports[0]} masq\n\tservice=http\n\trequest="{page}"\n\treceive="Test Page"\n'
    comparison = compare([("ldirectord.cf", text)], keepalived=False)
    (line,) = comparison.lines
    assert verdicts in line
    assert comparison.differ is differ


@pytest.mark.parametrize(
    ("words", "verdicts"),
    [
        ("service=pop", "ldirectord up (greets), converted up"),
        ("checktype=connect", "ldirectord up (connected), converted up"),
        ("checktype=on", "ldirectord up (not checked), converted up (not checked)"),
        ("checktype=external\n\tcheckcommand=/bin/false", "ldirectord down (exit status 1), converted down"),
        (
            'service=simpletcp\n\trequest="xquit\\n"\n\treceive="ready"',
            "ldirectord up (a line has 'ready'), converted up",
        ),
    ],
)
def test_other_checks(ports, words: str, verdicts: str) -> None:
    text = f"virtual=10.0.0.1:110\n\treal=127.0.0.1:{ports[1]} masq\n\t{words}\n"
    (line,) = compare([("ldirectord.cf", text)], keepalived=False).lines
    assert verdicts in line


def test_what_is_not_asked() -> None:
    answer = old_checks_io.run_check(OldCheck("ldap", "127.0.0.1", 1, 1))
    assert answer.ok is None
    assert compare([("saved", "-A -t 10.0.0.1:80 -s rr\n")], keepalived=False).lines == [
        "the files have no checks that can be run"
    ]
