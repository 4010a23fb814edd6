# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text that is not ASCII, or not even UTF-8: the same bytes on every wire, and nothing that acts on a terminal."""

from __future__ import annotations

import base64
import copy
import ctypes
import json
import logging
import os
import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from monitoring.test_metrics import STATUS as MEASURED
from test_screen import STATUS

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols import ftp, ldap, mail, mysql, nntp, pgsql, radius, sip
from lvs_agent.checks.protocols.pgsql import Scram
from lvs_agent.cli import main as cli
from lvs_agent.control import events
from lvs_agent.control.logs import Journal, Stream
from lvs_agent.monitoring import metrics
from lvs_agent.notify import mail as mails
from lvs_agent.notify.pipe import Fifo
from lvs_agent.parent import child
from lvs_agent.plan import own_checks as plan_own_checks

END = Endpoint("192.0.2.1", 25)
OLD = b"pa\xfc"
"""A u with dots in Latin-1, which is no UTF-8."""
TEXT = OLD.decode("utf-8", "surrogateescape")
ACTS = "web\033[2J\007\u202e\u2028\n<0>forged\x9b1m"
"""Clears a screen, rings, turns the line round and begins another one."""


def requests_of(check: object) -> bytes:
    """All that a check says to a server that answers what it wants to hear."""
    conversation = check.converse(0)
    say, _outcome = conversation.opened()
    for answer in (b"200 x\r\n", b"220 x\r\n", b"331 x\r\n", b"230 x\r\n", b"213 1\r\n"):
        say += conversation.received(answer)[0]
    return say


def imap(check: object) -> bytes:
    conversation = check.converse(0)
    conversation.opened()
    return conversation.received(b"* OK ready\r\n")[0]


def pop(check: object) -> bytes:
    conversation = check.converse(0)
    conversation.opened()
    return b"".join(conversation.received(b"+OK x\r\n")[0] for _turn in range(2))


def md5_of_postgresql(_check: object) -> bytes:
    message = b"R" + (12).to_bytes(4, "big") + (5).to_bytes(4, "big") + b"salt"
    conversation = pgsql.PgsqlCheck(END, TEXT, TEXT).converse(0)
    return conversation.opened()[0] + (OLD if conversation.received(message)[0].startswith(b"p") else b"")


@pytest.mark.parametrize(
    ("how", "check"),
    [
        (requests_of, ftp.FtpCheck(END, TEXT, TEXT, TEXT)),
        (imap, mail.ImapCheck(END, TEXT, TEXT)),
        (pop, mail.PopCheck(END, TEXT, TEXT)),
        (md5_of_postgresql, None),
        (lambda _check: ldap.bind(TEXT, TEXT) + ldap.search(TEXT), None),
        (lambda _check: sip.encode_options(END, TEXT, "TCP", "1"), None),
        (lambda _check: requests_of(nntp.NntpCheck(END, TEXT)), None),
        (lambda _check: radius.request(radius.RadiusCheck(END, TEXT, TEXT, TEXT), 1, bytes(16)), None),
    ],
    ids=["ftp", "imap", "pop", "postgresql", "ldap", "sip", "nntp", "radius"],
)
def test_a_check_sends_the_bytes_of_the_file(how, check) -> None:
    assert OLD in how(check)


def test_hashes_are_of_the_bytes_of_the_file() -> None:
    import hashlib

    once = hashlib.sha1(OLD).digest()
    mask = hashlib.sha1(b"n" * 20 + hashlib.sha1(once).digest()).digest()
    assert mysql.scramble_password("mysql_native_password", TEXT, b"n" * 20) == bytes(a ^ b for a, b in zip(once, mask))
    assert Scram("", TEXT, "abc").final(b"r=abcdef,s=c2FsdA==,i=4096").startswith(b"c=biws,r=abcdef,p=")
    assert plan_own_checks.unescape(TEXT + r"\xfc") == OLD + b"\xfc"


def test_a_process_is_called_so() -> None:
    name = ctypes.create_string_buffer(16)
    libc = ctypes.CDLL(None)
    libc.prctl(16, name, 0, 0, 0)
    before = name.value
    try:
        child.rename(TEXT)
        libc.prctl(16, name, 0, 0, 0)
        assert name.value == OLD
    finally:
        libc.prctl(15, before, 0, 0, 0)


@pytest.mark.parametrize("name", [TEXT, ACTS, "a\u00a0b", 'q"\\'])
def test_metrics_are_utf_8_and_a_line_a_sample(name) -> None:
    status = copy.deepcopy(MEASURED)
    status["vrrp"]["instances"] = {name: next(iter(status["vrrp"]["instances"].values()))}
    text = metrics.render(status).encode("utf-8").decode()
    assert all(
        re.fullmatch(r'(?:# .*|\w+(?:\{(?:\w+="(?:[^"\\]|\\.)*",?)*\})? \S+)', line) for line in text.splitlines()
    )
    assert text.isascii()


@pytest.mark.parametrize("text", [ACTS, TEXT])
def test_a_name_cannot_write_log_lines(tmp_path, text) -> None:
    file = os.open(tmp_path / "log", os.O_CREAT | os.O_RDWR)
    handler = Stream(file)
    handler.handle(logging.LogRecord("x", logging.INFO, "", 0, events.SERVER_UP, (text, "b"), None))
    written = (tmp_path / "log").read_bytes().decode("utf-8")
    assert written.count("\n") == 1
    assert written.rstrip("\n").isprintable()
    os.close(file)


def test_fields_of_the_journal_are_as_legible(tmp_path) -> None:
    import socket

    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        journal.bind(str(tmp_path / "journal"))
        record = logging.LogRecord("x", logging.INFO, "", 0, events.SERVER_UP, (ACTS, "b"), None)
        Journal(str(tmp_path / "journal")).handle(record)
        lines = journal.recv(65536).decode().splitlines()
    assert all(re.match(r"[A-Z_]+=", line) and line.isprintable() for line in lines)


def test_a_server_cannot_draw_on_the_screen_of_status(capsys, monkeypatch) -> None:
    status = copy.deepcopy(STATUS)
    status["vrrp"]["instances"][ACTS] = status["vrrp"]["instances"].pop("VI_1")
    status["checker"]["services"][0]["servers"][0]["checks"][0]["text"] = ACTS
    monkeypatch.setattr("lvs_agent.control.unix.ask", lambda *_: {"ok": True, "status": status})
    assert cli.main(["status", "--verbose"]) == 0
    shown = capsys.readouterr().out
    assert shown.count(r"web\x1b[2J\x07\u202e\u2028\n<0>forged\u009b1m") == 3
    assert shown.replace("\n", "").isprintable()


def test_findings_do_not_act_on_a_terminal(tmp_path, capsys) -> None:
    path = tmp_path / "k\033[2J.conf"
    path.write_bytes(b"vrrp_instance V {\n  interfaze\033[2J " + OLD + b"\n  priority \xe2\x80\xae\n}\n")
    cli.main(["check", str(path)])
    output = capsys.readouterr()
    assert "\033" not in output.out + output.err
    assert "\\x1b[2J" in output.err


def test_files_come_out_in_their_own_bytes(tmp_path, capfdbinary) -> None:
    path = tmp_path / "k.conf"
    path.write_bytes(b"vrrp_script " + OLD + b" {\n    script /bin/true\n}\n")
    assert cli.main(["fmt", str(path)]) == 0
    assert OLD in capfdbinary.readouterr().out
    assert cli.main(["dump", "--format", "conf", str(path)]) == 0
    assert OLD in capfdbinary.readouterr().out


def test_json_of_a_name_reads_back() -> None:
    assert json.loads(json.dumps(TEXT)).encode("utf-8", "surrogateescape") == OLD


def test_a_mail_server_gets_the_password_in_its_own_bytes() -> None:
    calls = []

    class Client:
        def docmd(self, *words: str) -> tuple:
            calls.append(words)
            return 235, b"ok"

    mails.log_in(Client(), TEXT, TEXT)
    command, words = calls[0]
    assert command == "AUTH"
    assert base64.b64decode(words.split()[1]) == b"\0" + OLD + b"\0" + OLD


@pytest.mark.parametrize("name", [TEXT, "a\u00a0b %s", "{{x}} $y", "\u202ex", "x" * 1000])
def test_notices_have_the_name_as_it_is(tmp_path, name) -> None:
    pipe = Fifo(str(tmp_path / "pipe"))
    reader = os.open(tmp_path / "pipe", os.O_RDONLY | os.O_NONBLOCK)
    pipe.write(f'INSTANCE "{name}" MASTER 100')
    assert os.read(reader, 65536) == b'INSTANCE "' + octets(name) + b'" MASTER 100\n'
    os.close(reader)
    pipe.close()
    mail = mails.Mail(
        mails.MailServer("192.0.2.1"), "a@example.org", ("b@example.org",), f"[{name}] MASTER", "=> MASTER <="
    )
    head, body = mails.message(mail, "today").split(b"\r\n\r\n", 1)
    assert octets(name) in head.replace(b"\r\n ", b" ")
    assert [line.split(b":")[0] for line in head.split(b"\r\n") if line[:1] != b" "] == [
        b"Date", b"From", b"Subject", b"X-Mailer", b"To",
    ]  # fmt: skip
    assert body.startswith(b"=> MASTER <=")
