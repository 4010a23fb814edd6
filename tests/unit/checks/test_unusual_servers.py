# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers that echo a password, exceed a limit within one read, or use a rare part of their protocol."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.pcre2_io import Expression
from checks.test_own_dialogues import END, done, played

from lvs_agent.checks.protocols import mysql, pgsql
from lvs_agent.checks.protocols.ftp import FtpCheck
from lvs_agent.checks.protocols.ldap import LdapCheck
from lvs_agent.checks.protocols.load_agent import AgentCheck
from lvs_agent.checks.protocols.mail import ImapCheck, PopCheck
from lvs_agent.checks.protocols.simpletcp import SimpletcpCheck
from lvs_agent.checks.protocols.sip import SipStreamCheck
from lvs_agent.checks.tls_settings import Tls

REFUSALS = {
    "imap": (ImapCheck, lambda text: (b"* OK\r\n", b"a1 BAD " + text + b"\r\n")),
    "pop": (PopCheck, lambda text: (b"+OK\r\n", b"+OK\r\n", b"-ERR " + text + b"\r\n")),
    "ftp": (FtpCheck, lambda text: (b"220\r\n", b"331\r\n", b"500 " + text + b"\r\n")),
    "pgsql": (pgsql.PgsqlCheck, lambda text: (pgsql.message(b"E", b"M" + text + b"\0"),)),
    "not pgsql": (pgsql.PgsqlCheck, lambda text: (text,)),
    "mysql": (mysql.MysqlCheck, lambda text: (mysql.encode_packet(0, b"\xff\x15\x04" + text),)),
    "not mysql": (mysql.MysqlCheck, lambda text: (text,)),
}


@pytest.mark.parametrize("protocol", REFUSALS)
def test_no_part_of_an_echoed_password_is_quoted(protocol):
    make_check, refuse = REFUSALS[protocol]
    echoes = {
        "zkzk7jzj9": "zkzk7jzj9",
        "zkzkjjzz": "ZKZKJJZZ",
        'z"k\\j': 'z\\"k\\\\j',
        "zükéj": "zükéj",
        "zkjzkj79797": "zkjzkj7...",
        "zzkk jj77": "jj77",
        "zk": "zk",
    }
    for password, echo in echoes.items():
        for offset in range(0, 125, 3):  # the excerpt ends before, within and after the echo
            text = played(make_check(END, "me", password), *refuse(f"refused {' ' * offset}{echo}".encode()))[2]
            assert "refused" in text
            assert not set(text.lower()) & set("zkj79"), text


def test_the_anonymous_password_is_no_secret():
    assert played(FtpCheck(END), b"220\r\n", b"530 no anonymous login\r\n")[2] == "USER: 530 no anonymous login"


@pytest.mark.parametrize(
    ("check", "start", "end", "limit"),
    [
        (PopCheck(END), b"+OK", b"\r\n", 65536),
        (SimpletcpCheck(END, b"", Expression("ready")), b"", b"ready", 65536),
        (AgentCheck(END), b"up", b"\n", 1024 + 1),
    ],
)
def test_a_limit_holds_when_the_end_arrives_with_the_excess(check, start, end, limit):
    assert played(check, start.ljust(limit - len(end)) + end)[1] is not False
    assert played(check, start.ljust(limit - len(end) + 1) + end)[1] is False


def test_a_reset_in_response_to_quit_is_no_failure():
    conversation = PopCheck(END).converse(0)
    assert not conversation.on_read_error("reset").ok
    conversation.received(b"+OK\r\n")
    assert conversation.on_read_error("reset").ok


SIP_OK = b"SIP/2.0 200 OK\r\nCall-ID: CALL\r\n\r\n"
SIP_RESPONSES = {
    "keep-alive": (b"\r\n\r\n\r\n" + SIP_OK, True),
    "provisional with a body": (b"SIP/2.0 183 Soon\r\nCall-ID: CALL\r\nl: 5\r\n\r\nv=0\r\n" + SIP_OK, True),
    "folded": (SIP_OK.replace(b": ", b":\r\n "), True),
    "lower case": (SIP_OK.replace(b"SIP", b"sip"), True),
    "too long": (SIP_OK.replace(b"OK", b"x" * 70000), False),
}


@pytest.mark.parametrize("name", SIP_RESPONSES)
def test_sip_messages_in_a_stream(name):
    template, ok = SIP_RESPONSES[name]
    for cut in (len(template) // 100 + 1, 10**6):
        conversation = SipStreamCheck(END).converse(0)
        response = template.replace(b"CALL", re.search(rb"Call-ID: (\S+)", conversation.opened()[0])[1])
        outcomes = (conversation.received(response[start : start + cut])[1] for start in range(0, len(response), cut))
        assert next(filter(None, outcomes)).ok is ok


def test_the_notice_of_disconnection_of_ldap_is_named():
    assert played(LdapCheck(END), done(52, 0x78, 0))[1:] == (False, "the server disconnects: unavailable")


def test_the_tls_name_of_a_protocol_check_has_no_port_or_final_dot():
    assert ImapCheck(END, tls=Tls(sni_name="imap.example.:993")).server_name(0) == "imap.example"
