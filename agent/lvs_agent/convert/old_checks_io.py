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
    from .old_checks import OldCheck

MAX_REDIRECTS, MAX_CONCURRENT = 7, 32


class Result(NamedTuple):
    """The result. ok: None if the check was not run; text: why, or the server's answer."""

    ok: bool | None
    text: str


def run_check(check: OldCheck) -> Result:
    """Run the check and return ldirectord's verdict."""
    run = _KINDS.get(check.kind)
    if run is None:
        return Result(None, f"ldirectord's check of {check.kind} needs Perl's client for it")
    try:
        return run(check)
    except (OSError, EOFError, ValueError, http.client.HTTPException, ftplib.Error, poplib.error_proto) as error:
        return Result(False, str(error) or type(error).__name__)
    except (imaplib.IMAP4.error, subprocess.TimeoutExpired, re.error) as error:
        return Result(False, str(error) or type(error).__name__)


def _unverified_context() -> ssl.SSLContext:
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # as ldirectord
    return context


def _match_response(check: OldCheck, text: str, summary: str) -> Result:
    if not check.receive or re.search(check.receive, text):
        return Result(True, summary)
    return Result(False, f"{summary}, without '{check.receive}'")


def _connect(check: OldCheck) -> Result:
    socket.create_connection((check.address, check.port), check.timeout).close()
    return Result(True, "connected")


def _ping(check: OldCheck) -> Result:
    words = ["ping", "-c", "1", "-W", str(check.timeout), "-q", check.address]
    good = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, check=False).returncode == 0
    return Result(good, "answers pings" if good else "does not answer pings")


def _command(check: OldCheck) -> Result:
    process = subprocess.run(
        check.command, stdin=subprocess.DEVNULL, capture_output=True, check=False, timeout=check.timeout
    )
    return Result(process.returncode == 0, f"exit status {process.returncode}")


def _http(check: OldCheck) -> Result:
    proxy = check.kind == "http_proxy"
    host = check.host or check.address
    path = check.request if proxy else "/" + check.request.lstrip("/")
    for _turn in range(MAX_REDIRECTS + 1):
        if check.kind == "https":
            connection: http.client.HTTPConnection = http.client.HTTPSConnection(
                check.address, check.port, timeout=check.timeout, context=_unverified_context()
            )
        else:
            connection = http.client.HTTPConnection(check.address, check.port, timeout=check.timeout)
        connection.request(check.method, path, headers={} if proxy else {"Host": host})
        reply = connection.getresponse()
        text = reply.read().decode(errors="replace")
        connection.close()
        location = reply.getheader("Location", "")
        if reply.status not in (301, 302, 303, 307, 308) or not location:
            status_text = f"status {reply.status}"
            return _match_response(check, text, status_text) if reply.status // 100 == 2 else Result(False, status_text)
        target = urlsplit(urljoin(f"{'https' if check.kind == 'https' else 'http'}://{host}{path}", location))
        same_port = target.port in (None, check.port)
        if proxy or target.hostname not in (host, check.address) or not same_port:
            return Result(
                None, f"status {reply.status}: ldirectord follows to {location}, which this comparison does not contact"
            )
        path = target._replace(scheme="", netloc="").geturl() or "/"
    return Result(False, f"more than {MAX_REDIRECTS} redirects")


def _smtp(check: OldCheck) -> Result:
    with smtplib.SMTP(check.address, check.port, timeout=check.timeout) as client:
        client.ehlo_or_helo_if_needed()
    return Result(True, "greets")


def _ftp(check: OldCheck) -> Result:
    content = bytearray()
    with ftplib.FTP(timeout=check.timeout) as client:  # noqa: S321 - the old check uses FTP
        client.connect(check.address, check.port)
        client.login(check.login, check.passwd)
        client.cwd("/")
        client.retrbinary(f"RETR {check.request}", content.extend)
    return _match_response(check, content.decode(errors="replace"), f"{len(content)} bytes")


def _pop(check: OldCheck) -> Result:
    endpoint = (check.address, check.port)
    client = (
        poplib.POP3_SSL(*endpoint, timeout=check.timeout, context=_unverified_context())
        if check.kind == "pops"
        else poplib.POP3(*endpoint, timeout=check.timeout)
    )
    if check.login:
        client.user(check.login)
        client.pass_(check.passwd)
    client.quit()
    return Result(True, "logged in" if check.login else "greets")


def _imap(check: OldCheck) -> Result:
    endpoint = (check.address, check.port)
    client = (
        imaplib.IMAP4_SSL(*endpoint, ssl_context=_unverified_context(), timeout=check.timeout)
        if check.kind == "imaps"
        else imaplib.IMAP4(*endpoint, timeout=check.timeout)
    )
    if check.login:
        client.login(check.login, check.passwd)
    client.logout()
    return Result(True, "logged in" if check.login else "greets")


def _simpletcp(check: OldCheck) -> Result:
    with socket.create_connection((check.address, check.port), check.timeout) as connection:
        connection.sendall(check.request[1:].replace("\\n", "\n").encode())
        connection.shutdown(socket.SHUT_WR)
        with connection.makefile("rb") as answer:
            good = any(re.search(check.receive, line.decode(errors="replace")) for line in answer)
    return Result(good, f"{'a' if good else 'no'} line has '{check.receive}'")


_KINDS: dict[str, Callable[[OldCheck], Result]] = {
    "none": lambda _check: Result(True, "not checked"),
    "connect": _connect,
    "ping": _ping,
    "command": _command,
    "simpletcp": _simpletcp,
    "ftp": _ftp,
    **dict.fromkeys(("http", "https", "http_proxy"), _http),
    **dict.fromkeys(("smtp", "submission"), _smtp),
    **dict.fromkeys(("pop", "pops"), _pop),
    **dict.fromkeys(("imap", "imaps"), _imap),
}


def run_checks(checks: Sequence[OldCheck]) -> list[Result]:
    """Run all checks, many at the same time; return their results in order."""
    with ThreadPoolExecutor(MAX_CONCURRENT) as pool:
        return list(pool.map(run_check, checks))
