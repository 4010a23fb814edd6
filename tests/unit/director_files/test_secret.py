# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No secret is shown."""

from __future__ import annotations

import dataclasses

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.fields import keywords
from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import secrets
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.output import READS, diff, masked, masked_as_in
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import guard


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("  auth_pass 1111\n", "  auth_pass ********\n"),
        ("auth_pass\t'two words'  # old\n", "auth_pass\t********\n"),
        ("authentication { auth_type PASS auth_pass abc }", "authentication { auth_type PASS auth_pass ********"),
        ("    key 1 hex:00112233\n    key 2 file:/etc/key", "    key 1 ********\n    key 2 ********"),
        ("SSL {\n    password geheim\n}", "SSL {\n    password ********\n}"),
        ("  smtp_auth_pass geheim\n", "  smtp_auth_pass ********\n"),
        ("MYSQL_CHECK { login a\n passwd geheim\n}", "MYSQL_CHECK { login a\n passwd ********\n}"),
        ("RADIUS_CHECK {\n  secret geheim\n}", "RADIUS_CHECK {\n  secret ********\n}"),
        ("RADIUS_CHECK { secret geheim", "RADIUS_CHECK { secret ********"),
        (" 12 |     secret geheim", " 12 |     secret ********"),
        ("auth_type PASS\npriority 100\n", "auth_type PASS\npriority 100\n"),
        (
            "auth_pass: X\nauth_pass=X\nauth_pass = X\n",
            "auth_pass: ********\nauth_pass=********\nauth_pass = ********\n",
        ),
        ("smtp_password X\nauht_pass X\n passwrd X", "smtp_password ********\nauht_pass ********\n passwrd ********"),
        ("@lvs_agent secret X", "@lvs_agent secret ********"),
        ("$PW=X\n$B=1\nauth_pass $PW\n", "$PW=********\n$B=1\nauth_pass ********\n"),
        (
            "$ID=51\n$PIN=1234\nauth_pass pw$ID\nauth_pass $PIN\nvirtual_router_id $ID",
            "$ID=51\n$PIN=********\nauth_pass ********\nauth_pass ********\nvirtual_router_id $ID",
        ),
        ("$A=X\n$B=${A}Y\nauth_pass a${B}\n", "$A=********\n$B=********\nauth_pass ********\n"),
        ("$L=X \\\n  Y\n$N=1\nauth_pass $L\n", "$L=********\n$N=1\nauth_pass ********\n"),
        ("~LST(P, X, Y) auth_pass $P", "~LST(P********) auth_pass ********"),
        ("$DB_PASSWORD=X\ninclude rest.conf\n", "$DB_PASSWORD=********\ninclude rest.conf\n"),
        ("SSL {\n  key /etc/k.pem\n  keyfile /etc/k\n}", "SSL {\n  key /etc/k.pem\n  keyfile /etc/k\n}"),
    ],
)
def test_masked(text, shown):
    assert masked(text) == shown


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        ("Truncating 'geheimnis' to 8 characters", "Truncating '********' to 8 characters"),
        ("'geheimni' is what others must have", "'********' is what others must have"),
        ("interface eth0 is not there", "interface eth0 is not there"),
        ("the password geheimnis is too long", "the password ******** is too long"),
        ("auth_pass needs a value", "auth_pass needs a value"),
    ],
)
def test_a_message_about_a_file_has_none_of_its_secrets(message, shown):
    assert masked_as_in(message, 'auth_pass "geheimnis"\n') == shown


@pytest.mark.parametrize(
    ("config", "expected"),
    [
        ("", ()),
        ("a 1\n auth_pass abcdefghij # no\nb", ("abcdefghij # no", "abcdefghij", "abcdefgh", "no")),
        ("password abcd\n  key 7 efgh\nkey ijkl", ("abcd", "efgh", "ijkl")),
        ("monkey 1 abcd\nkeyword abcd\nauth_pass", ()),
    ],
)
def test_secrets_are_found_line_by_line(config, expected):
    assert secrets(config) == expected


@pytest.mark.parametrize(
    "line",
    [
        "auth_pass GEHEIM two",
        "auth_pass: GEHEIM",
        "auth_pass=GEHEIM",
        'auth_pass "GEHEIM',
        "auth_pass GEHEIM#rest",
        "auth_pas GEHEIM",
        "auth_pass a GEHEIM",
        "auth_pass ${GEHEIM}",
        'auth_pass "x${GEHEIM}"',
        "auth_pass $PW a",
        "key 1 GEHEIM",
        "key GEHEIM",
        "auth_hmac { key 900 GEHEIM",
        "passwd GEHEIM",
        "auth_pass \u201cGEHEIM\u201d",
    ],
)
def test_no_finding_shows_a_secret_and_its_reason_stays(line):
    text = f"$PW=GEHEIM\nvrrp_instance V {{\n  virtual_router_id 1\n  authentication {{\n    {line}\n  }}\n}}\n"
    findings = [finding for finding in read(text, "a.conf").findings if finding.line == 5]
    assert findings
    assert all("GEHEIM" not in f"{one!r}{one.render()}" for one in findings)
    assert all("********" not in one.message or len(one.message) > 20 for one in findings)


def test_a_short_secret_does_not_eat_the_message():
    assert masked_as_in("line 11: 1 error", "auth_pass 1\n") == "line 11: 1 error"


def test_the_diff_says_when_only_secrets_differ():
    shown = diff("a.conf", "auth_pass old1\n", "auth_pass new1\n")
    assert shown["before"] == "auth_pass ********\n"
    assert shown["after"] == "auth_pass ********\n# only secrets differ\n"


SECRET = {
    keyword.word
    for block in vars(model).values()
    if dataclasses.is_dataclass(block)
    for keyword in keywords(block)
    if keyword.secret
}


def test_every_word_that_is_declared_secret_is_known():
    assert {"auth_pass", "smtp_auth_pass", "passwd", "password", "secret", "key"} <= SECRET
    for word in SECRET - {"key"}:  # a block of numbers: see above
        assert secrets(f"  {word} geheimnis\n")[0] == "geheimnis", word
        assert masked(f"BLOCK {{\n    {word} geheimnis\n}}") == f"BLOCK {{\n    {word} ********\n}}"


def test_a_masked_file_reads_as_the_file_does():
    key = "k" * 40
    text = (
        "vrrp_instance V {\n  interface eth0\n  virtual_router_id 1\n  virtual_ipaddress {\n    192.0.2.1\n  }\n"
        f"  authentication {{\n    auth_type PASS\n    auth_pass geheimni\n  }}\n  auth_hmac {{\n    key 1 {key}\n  }}\n}}\n"
    )
    shown = masked(text, READS)
    assert key not in shown
    assert "geheimni" not in shown
    positions = [[(one.code, one.line) for one in read(each, "a.conf").findings] for each in (text, shown)]
    assert positions[0] == positions[1]


LINK = "global_defs {\n    @lvs_agent peer 192.0.2.2\n    @lvs_agent peer_key %s\n}\n"
PASSWORD = "vrrp_instance V {\n interface eth0\n virtual_router_id 51\n authentication {\n auth_type PASS\n auth_pass %s\n }\n virtual_ipaddress {\n 192.0.2.80\n }\n}\n"


@pytest.mark.parametrize(
    "text",
    [
        LINK % ("k" * 32) + PASSWORD % "s3cr3t",
        LINK % f"hex:{'ab' * 32}" + PASSWORD % "s3cr3t",
        LINK % "file:/etc/keepalived/key" + PASSWORD % "s3cr3t",
        f"$KEY={'k' * 32}\n$WORD=s3cr3t\n" + LINK % "$KEY" + PASSWORD % "$WORD",
    ],
)
def test_the_guard_can_read_a_file_whose_key_of_the_link_is_masked(text):
    assert guard.read_document(text, "keepalived.conf", "d1") is not None
    assert guard.read_document(masked(text, READS), "keepalived.conf", "d1") is not None
