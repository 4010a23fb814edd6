# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ldirectord's check of a real server once, with Python's own clients.

It connects only to that server: HTTP redirects are followed only if they lead to the same server.
"""

from __future__ import annotations

import ftplib
import http.client
import imaplib
import poplib
import re
import smtplib
import socket
import ssl
import subprocess
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, Callable, NamedTuple
from urllib.parse import urljoin, urlsplit

if TYPE_CHECKING:
    from .old_checks import Question

REDIRECTS, AT_ONCE = 7, 32


class Answer(NamedTuple):
    """The result. ok: None if the check was not run; text: why, or the server's answer."""

    ok: bool | None
    text: str


def ask(question: Question) -> Answer:
    """Run the check and return ldirectord's verdict."""
    run = _KINDS.get(question.kind)
    if run is None:
        return Answer(None, f"ldirectord's check of {question.kind} needs Perl's client for it")
    try:
        return run(question)
    except (OSError, EOFError, ValueError, http.client.HTTPException, ftplib.Error, poplib.error_proto) as error:
        return Answer(False, str(error) or type(error).__name__)
    except (imaplib.IMAP4.error, subprocess.TimeoutExpired, re.error) as error:
        return Answer(False, str(error) or type(error).__name__)


def _unverified_context() -> ssl.SSLContext:
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # as ldirectord
    return context


def _matched(question: Question, text: str, good: str) -> Answer:
    if not question.receive or re.search(question.receive, text):
        return Answer(True, good)
    return Answer(False, f"{good}, without '{question.receive}'")


def _connect(question: Question) -> Answer:
    socket.create_connection((question.address, question.port), question.timeout).close()
    return Answer(True, "connected")


def _ping(question: Question) -> Answer:
    words = ["ping", "-c", "1", "-W", str(question.timeout), "-q", question.address]
    good = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, check=False).returncode == 0
    return Answer(good, "answers pings" if good else "answers no ping")


def _command(question: Question) -> Answer:
    done = subprocess.run(
        question.command, stdin=subprocess.DEVNULL, capture_output=True, check=False, timeout=question.timeout
    )
    return Answer(done.returncode == 0, f"exit status {done.returncode}")


def _page(question: Question) -> Answer:
    proxy = question.kind == "http_proxy"
    host = question.host or question.address
    path = question.request if proxy else "/" + question.request.lstrip("/")
    for _turn in range(REDIRECTS + 1):
        if question.kind == "https":
            connection: http.client.HTTPConnection = http.client.HTTPSConnection(
                question.address, question.port, timeout=question.timeout, context=_unverified_context()
            )
        else:
            connection = http.client.HTTPConnection(question.address, question.port, timeout=question.timeout)
        connection.request(question.method, path, headers={} if proxy else {"Host": host})
        reply = connection.getresponse()
        text = reply.read().decode(errors="replace")
        connection.close()
        where = reply.getheader("Location", "")
        if reply.status not in (301, 302, 303, 307, 308) or not where:
            said = f"status {reply.status}"
            return _matched(question, text, said) if reply.status // 100 == 2 else Answer(False, said)
        following = urlsplit(urljoin(f"{'https' if question.kind == 'https' else 'http'}://{host}{path}", where))
        same_port = following.port in (None, question.port)
        if proxy or following.hostname not in (host, question.address) or not same_port:
            return Answer(None, f"status {reply.status}: ldirectord follows to {where}, where nobody is asked here")
        path = following._replace(scheme="", netloc="").geturl() or "/"
    return Answer(False, f"more than {REDIRECTS} redirects")


def _smtp(question: Question) -> Answer:
    with smtplib.SMTP(question.address, question.port, timeout=question.timeout) as client:
        client.ehlo_or_helo_if_needed()
    return Answer(True, "greets")


def _ftp(question: Question) -> Answer:
    found = bytearray()
    with ftplib.FTP(timeout=question.timeout) as client:  # noqa: S321 - the old check uses FTP
        client.connect(question.address, question.port)
        client.login(question.login, question.passwd)
        client.cwd("/")
        client.retrbinary(f"RETR {question.request}", found.extend)
    return _matched(question, found.decode(errors="replace"), f"{len(found)} bytes")


def _pop(question: Question) -> Answer:
    where = (question.address, question.port)
    client = (
        poplib.POP3_SSL(*where, timeout=question.timeout, context=_unverified_context())
        if question.kind == "pops"
        else poplib.POP3(*where, timeout=question.timeout)
    )
    if question.login:
        client.user(question.login)
        client.pass_(question.passwd)
    client.quit()
    return Answer(True, "logged in" if question.login else "greets")


def _imap(question: Question) -> Answer:
    where = (question.address, question.port)
    client = (
        imaplib.IMAP4_SSL(*where, ssl_context=_unverified_context(), timeout=question.timeout)
        if question.kind == "imaps"
        else imaplib.IMAP4(*where, timeout=question.timeout)
    )
    if question.login:
        client.login(question.login, question.passwd)
    client.logout()
    return Answer(True, "logged in" if question.login else "greets")


def _simpletcp(question: Question) -> Answer:
    with socket.create_connection((question.address, question.port), question.timeout) as connection:
        connection.sendall(question.request[1:].replace("\\n", "\n").encode())
        connection.shutdown(socket.SHUT_WR)
        with connection.makefile("rb") as answer:
            good = any(re.search(question.receive, line.decode(errors="replace")) for line in answer)
    return Answer(good, f"{'a' if good else 'no'} line has '{question.receive}'")


_KINDS: dict[str, Callable[[Question], Answer]] = {
    "none": lambda _question: Answer(True, "not checked"),
    "connect": _connect,
    "ping": _ping,
    "command": _command,
    "simpletcp": _simpletcp,
    "ftp": _ftp,
    **dict.fromkeys(("http", "https", "http_proxy"), _page),
    **dict.fromkeys(("smtp", "submission"), _smtp),
    **dict.fromkeys(("pop", "pops"), _pop),
    **dict.fromkeys(("imap", "imaps"), _imap),
}


def ask_all(questions: Sequence[Question]) -> list[Answer]:
    """Run all checks, many at the same time; return their results in order."""
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return list(pool.map(ask, questions))
