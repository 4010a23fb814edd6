# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""REDIS_CHECK. tests/lab/checks has it with real servers."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.protocols.redis import RedisCheck

PASSWORD = 'se"cret\r\nFLUSHALL'


def inform(role):
    text = b"# Replication\r\nrole:%s\r\nconnected_slaves:0\r\n" % role
    return b"$%d\r\n%s\r\n" % (len(text), text)


def converse(replies, **account):
    """Return what the check sends and its outcome, if each byte arrives by itself."""
    session = RedisCheck(None, **account).converse(0)
    sent, outcome = session.opened()
    for octet in replies:
        request, outcome = session.received(bytes([octet]))
        sent += request
        if outcome is not None:
            return sent, outcome
    return sent, session.ended()


@pytest.mark.parametrize(
    ("replies", "kind"),
    [
        (inform(b"master"), None),
        (inform(b"slave"), FailureKind.REPLICA),
        (b"-NOAUTH Authentication required.\r\n", FailureKind.NOT_ASKED),
        (b"-ERR max number of clients reached\r\n", FailureKind.NOT_ASKED),
        (b"", FailureKind.REFUSED),
        (b"HTTP/1.1 400 Bad Request\r\n", FailureKind.BAD_RESPONSE),
        (b"$2\r\nno\r\n", FailureKind.BAD_RESPONSE),
    ],
)
def test_the_kind_of_each_reply(replies, kind):
    _sent, outcome = converse(replies)
    assert (None if outcome.ok else outcome.kind) is kind


def test_a_password_is_one_argument_whatever_it_holds():
    sent, outcome = converse(b"+OK\r\n" + inform(b"master"), login="lvs", password=PASSWORD)
    login, question = sent.splitlines()
    assert outcome.ok
    assert [word.strip(b'"').decode("unicode_escape") for word in login.split()] == ["AUTH", "lvs", PASSWORD]
    assert question == b"INFO"


def test_a_password_that_the_server_repeats_is_masked():
    _sent, outcome = converse(
        b"-ERR unknown command 'AUTH', with args beginning with: 'hunter22'\r\n", password="hunter22"
    )
    assert outcome.kind is FailureKind.NOT_ASKED
    assert "hunter22" not in outcome.text + repr(RedisCheck(None, password="hunter22"))
