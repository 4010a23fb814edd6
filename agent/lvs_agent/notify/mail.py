# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mail in keepalived's format, sent by a separate process, so that a slow mail server delays nothing else.

Unlike keepalived it supports STARTTLS with a verified certificate, AUTH, dot-stuffing, and lines and bodies of any
length; it sends waiting mails over one connection and still delivers the last mails at the agent's end. The SMTP
dialogue is keepalived's: HELO, one MAIL, a RCPT for each recipient, DATA.
"""

from __future__ import annotations

import base64
import contextlib
import logging
import os
import signal
import socket
import time
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count, octets

if TYPE_CHECKING:
    import smtplib

log = logging.getLogger("lvs-agent")

MAX_WAITING = 1000
"""The most mails that may wait for a slow server; more are dropped and counted."""
MAX_MAILS_PER_CONNECTION = 100
"""The most mails over one connection."""
_MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec"
MAX_LINE_LENGTH, RECOMMENDED_LINE_LENGTH = 998, 78
"""The maximum and the recommended number of characters in a line (RFC 5322, 2.1.1)."""
HOST_PLACEHOLDER = "\0"
"""A placeholder for this host's canonical name. Resolving it may take long, so only the sending process does it."""
SESSION_TIMEOUT = 60
"""Seconds for one connection, plus the server's own time limit for every ten mails."""


@dataclass(frozen=True)
class MailServer:
    """A mail server. timeout: seconds for each step; user: '' for no AUTH; ca: '' for the system's certificates."""

    host: str
    port: str = "25"
    helo: str = "localhost"
    timeout: int = 30
    starttls: bool = False
    ca: str = ""
    user: str = ""
    password: str = ""


@dataclass(frozen=True)
class Mail:
    """One mail without its date."""

    server: MailServer
    sender: str
    recipients: tuple[str, ...]
    subject: str
    body: str


def message(mail: Mail, date: str) -> bytes:
    """The header and body, identical to keepalived's."""
    lines = (
        f"Date: {date}",
        f"From: {mail.sender}",
        fold_line(f"Subject: {mail.subject}", MAX_LINE_LENGTH),
        "X-Mailer: Keepalived",
        fold_line(f"To: {', '.join(mail.recipients)}", RECOMMENDED_LINE_LENGTH),
        "",
        mail.body,
        "",
        "",
    )
    return octets("\r\n".join(lines))


def fold_line(line: str, width: int) -> str:
    """Fold a header line at blanks into lines of at most `width` characters, if possible (RFC 5322, 2.2.3)."""
    if len(line) <= width:
        return line
    lines: list[str] = []
    for word in line.split(" "):
        if lines and len(lines[-1]) + 1 + len(word) <= width:
            lines[-1] += f" {word}"
        else:
            lines.append(f" {word}" if lines else word)
    return "\r\n".join(lines)


def with_host_name(mail: Mail, host: str) -> Mail:
    """The mail with HOST_PLACEHOLDER replaced by the host's name."""
    server = replace(mail.server, helo=mail.server.helo.replace(HOST_PLACEHOLDER, host))
    return replace(
        mail,
        server=server,
        sender=mail.sender.replace(HOST_PLACEHOLDER, host),
        subject=mail.subject.replace(HOST_PLACEHOLDER, host),
    )


def canonical_name() -> str:
    """The host's name as in keepalived: the first canonical name from the resolver, else the node name."""
    host = os.uname().nodename
    try:
        return socket.getaddrinfo(host, None, flags=socket.AI_CANONNAME)[0][3] or host
    except (OSError, UnicodeError):
        return host


def date_of(now: float) -> str:
    """Format seconds since the epoch as an RFC 5322 date in local time, independently of the locale."""
    local = time.localtime(now)
    day = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")[local.tm_wday]
    month = _MONTHS[3 * local.tm_mon - 3 : 3 * local.tm_mon]
    return time.strftime(f"{day}, %d {month} %Y %H:%M:%S %z", local)


def deliver(mails: Sequence[tuple[Mail, float]]) -> dict[str, int]:
    """Send mails, each with its time of writing, over one connection to their server; return {error: number of mails}.

    Raises OSError, which includes smtplib's errors, if the session with the server fails.
    """
    refused: dict[str, int] = {}
    if any(HOST_PLACEHOLDER in mail.server.helo + mail.sender + mail.subject for mail, _written_at in mails):
        host = canonical_name()
        mails = [(with_host_name(mail, host), written_at) for mail, written_at in mails]
    client = _connect(mails[0][0].server)
    for number, (mail, written_at) in enumerate(mails):
        try:
            refusal = _send_mail(client, mail, written_at)
        except OSError as error:
            refused[describe_error(error)] = len(mails) - number
            break
        if refusal:
            refused[refusal] = refused.get(refusal, 0) + 1
    with contextlib.suppress(OSError):
        client.quit()
    return refused


def _connect(server: MailServer) -> smtplib.SMTP:
    import smtplib  # noqa: PLC0415 - large, and only needed to send mail
    import ssl  # noqa: PLC0415

    # the time limit applies to the connection and to every answer
    client = smtplib.SMTP(server.host, int(server.port), server.helo, timeout=max(1, server.timeout))
    try:
        if server.starttls or server.user:
            client.ehlo()
        else:
            code, answer = client.helo()
            if code != 250:
                raise smtplib.SMTPHeloError(code, answer)
        if server.starttls:  # fails if the server does not offer it: mail is never sent unencrypted instead
            client.starttls(context=ssl.create_default_context(cafile=server.ca or None))
            client.ehlo()
        if server.user:
            log_in(client, server.user, server.password)
    except OSError:
        client.close()
        raise
    return client


def log_in(client: smtplib.SMTP, user: str, password: str) -> None:
    """Authenticate by the server's best method; by PLAIN for non-ASCII credentials, which smtplib does not support."""
    if f"{user}{password}".isascii():
        client.login(user, password)
        return
    word = base64.b64encode(octets(f"\0{user}\0{password}")).decode("ascii")
    code, answer = client.docmd("AUTH", f"PLAIN {word}")
    if code != 235:
        raise PermissionError(f"login: {_text(code, answer)}")


def _send_mail(client: smtplib.SMTP, mail: Mail, written_at: float) -> str:
    """Send one mail; return what the server refused, '' if nothing."""
    code, answer = client.mail(mail.sender)
    accepted = 0
    refusal = "" if code == 250 else f"sender {mail.sender}: {_text(code, answer)}"
    if code == 250:
        for recipient in mail.recipients:
            code, answer = client.rcpt(recipient)
            accepted += code in (250, 251)
            if code not in (250, 251):
                refusal = f"recipient {recipient}: {_text(code, answer)}"
    if accepted:
        code, answer = client.data(message(mail, date_of(written_at)))
        return refusal if code == 250 else _text(code, answer)
    client.rset()
    return refusal or "no recipient was accepted"


def _text(code: int, answer: bytes) -> str:
    return f"{code} {answer[:200].decode('ascii', 'replace')}"


class Outbox:
    """The waiting mails, and the process that sends some of them. The owner calls `start_next` when a child ends."""

    def __init__(self) -> None:
        self._waiting: list[tuple[Mail, float]] = []
        self._pid = 0
        self._dropped = 0

    def put(self, mail: Mail) -> None:
        """Queue a mail; returns at once."""
        if len(self._waiting) >= MAX_WAITING:
            self._dropped += 1
            if self._dropped == 1:
                log.error("%d mails wait for %s: newer ones are dropped", MAX_WAITING, mail.server.host)
            return
        self._waiting.append((mail, time.time()))
        self.start_next()

    def start_next(self) -> None:
        """If the sending process has ended, start the next one for the waiting mails."""
        if self._pid:
            pid, status = os.waitpid(self._pid, os.WNOHANG)
            if not pid:
                return
            self._pid = 0
            if os.WIFSIGNALED(status):
                log.error("mails were not delivered in time")
        if self._waiting:
            self._begin()

    def close(self) -> None:
        """Send the last mails in a process that nobody waits for."""
        if self._waiting:
            self._begin()

    def _begin(self) -> None:
        server = self._waiting[0][0].server
        batch = [each for each in self._waiting if each[0].server == server][:MAX_MAILS_PER_CONNECTION]
        self._pid = os.fork()
        if self._pid == 0:
            try:
                _send_batch(batch)
            finally:  # the owner's code must not continue in the fork
                os._exit(0)
        sent = {id(each) for each in batch}
        self._waiting = [each for each in self._waiting if id(each) not in sent]
        if not self._waiting:
            self._dropped = 0


def _send_batch(batch: Sequence[tuple[Mail, float]]) -> None:
    server = batch[0][0].server
    os.setsid()
    os.closerange(3, 1 << 16)
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    signal.alarm(SESSION_TIMEOUT + max(1, server.timeout) * (1 + len(batch) // 10))
    try:
        for refusal, number in deliver(batch).items():
            log.error(
                "%s not accepted by %s port %s: %s", format_count(number, "mail"), server.host, server.port, refusal
            )
    except (OSError, ValueError) as error:  # ValueError: text that cannot be sent as ASCII, or an invalid port
        unsent = format_count(len(batch), "mail")
        log.error("%s not sent by %s port %s: %s", unsent, server.host, server.port, describe_error(error))


def describe_error(error: Exception) -> str:
    """The text of an error, with the server's answer if there is one."""
    code, answer = getattr(error, "smtp_code", None), getattr(error, "smtp_error", b"")
    if code is None:
        return str(error) or type(error).__name__
    return _text(code, answer if isinstance(answer, bytes) else str(answer).encode())
