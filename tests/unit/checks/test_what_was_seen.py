# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed check says what it saw, and where."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.check_name import name_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.pcre2_io import Expression
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.http import HttpCheck, Url
from lvs_agent.checks.protocols.mail import ImapCheck
from lvs_agent.checks.protocols.simpletcp import SimpletcpCheck
from lvs_agent.checks.protocols.smtp import SmtpCheck

END = Endpoint("10.0.0.1", 7)
ROLE = SimpletcpCheck(END, b"INFO replication\r\n", Expression("role:master"))
PAGE = HttpCheck(END, (Url("/up"),))
IMAP = ImapCheck(END, "me", "sesame-open")
EMPTY = b"\r\nContent-Length: 0\r\n\r\n"


def time_out_after(check, response):
    """The outcome if the server sends this, and keeps the connection open."""
    conversation = check.converse(0)
    conversation.opened()
    return (conversation.received(response)[1] if response else None) or conversation.on_timeout()


@pytest.mark.parametrize(
    ("check", "response", "words"),
    [
        (ROLE, b"role:slave\r\n", "does not match: 'role:slave"),
        (ROLE, b"\x15\x03\x01\0\2\2\x46", "expects TLS"),
        (IMAP, b"login sesame-open: ", "'login ********: '"),
        (PAGE, b"SSH-2.0-OpenSSH_9.9\r\n", "not HTTP"),
        (PAGE, b"\x15\x03\x01\0\2\2\x46", "expects TLS"),
        (PAGE, b"HTTP/1.1 426 Upgrade Required" + EMPTY, "http_protocol: 1.1"),
        (PAGE, b"HTTP/1.1 421 Misdirected Request" + EMPTY, "virtualhost"),
        (PAGE, b"HTTP/1.1 308 Permanent Redirect\r\nLocation: https://10.0.0.1/up" + EMPTY, "redirects to an https"),
        (SmtpCheck(END), b"SSH-2.0-OpenSSH_9.9\r\n", "SSH-2.0"),
    ],
)
def test_a_wrong_response_is_no_silence(check, response, words):
    outcome = time_out_after(check, response)
    assert (outcome.ok, outcome.kind) == (False, FailureKind.BAD_RESPONSE)
    assert words in outcome.text


@pytest.mark.parametrize(("check", "response"), [(ROLE, b""), (IMAP, b""), (PAGE, b""), (PAGE, b"HTTP/1.1 200 OK\r\n")])
def test_silence_stays_silence(check, response):
    assert time_out_after(check, response) is None


@pytest.mark.parametrize(
    ("target", "ok", "name"),
    [
        ("[10.0.0.1]:8008", False, "HTTP_GET of [10.0.0.1]:8008"),
        ("[10.0.0.1]:8008", True, "HTTP_GET"),
        ("[10.0.0.1]:80", False, "HTTP_GET"),
    ],
)
def test_a_failure_elsewhere_names_its_address(target, ok, name):
    assert name_check({"name": "[10.0.0.1]:tcp:80"}, {"check": "HTTP_GET", "target": target, "ok": ok}) == name
