# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP_GET and SSL_GET: one request per run, evaluated by status code, MD5 digest and a regular expression.

The request is keepalived's (request line and headers, HTTP/1.0 by default). The body is hashed as received, up to
Content-Length, without decoding chunks or compression, so digests made with genhash stay valid. tls_io.py adds TLS. RFC
9112 for the message, RFC 3986 3.2.2 for the brackets around IPv6 hosts, RFC 7617 for the login. With `http2` the
request goes through http2.py, and the answer is evaluated alike. The regular expression searches the decoded
body (http_body.py).
"""

from __future__ import annotations

import hashlib
import re
from binascii import b2a_base64
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..outcome import Conversation, Outcome, Step
from ..tls_settings import extract_server_name
from .excerpt import TLS_ALERT
from .http_body import Body, choose_body

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..tls_settings import Tls
    from .match import Match

MAX_HEADER_SIZE = 65536
"""The longest header in bytes, including interim responses before it."""

Headers = tuple[tuple[str, str], ...]

_USER_AGENT = "KeepAliveClient"
_METHODS_WITH_BODY = ("POST", "PUT", "PATCH")
_STATUS_LINE = re.compile(rb"HTTP/[0-9.]+ ([0-9]{3})(?: |\r\n)")
_TLS_COMPLAINT = re.compile(rb"HTTP request (?:was sent )?to (?:an )?HTTPS|speaking plain HTTP to an SSL")
"""What Go's servers, nginx and Apache write with status 400 in response to a request without TLS."""
_CERTIFICATE_COMPLAINT = b"No required SSL certificate was sent"
"""What nginx writes with status 400. Other servers end the handshake."""
_COMPLAINT_SIZE = 1024
_EXPECTS_TLS = "the server expects TLS: use type https, or SSL_GET"
_REDIRECT_TO_TLS = re.compile(rb"\r\nlocation:[ \t]*https://", re.IGNORECASE)
_OLD_VERSION = "the server refuses HTTP/1.0: add `http_protocol: 1.1` to the check"
_LENGTH = re.compile(rb"\r\ncontent-length:[ \t]*0*([0-9]{1,18})[ \t]*(?=\r\n)", re.IGNORECASE)


@dataclass(frozen=True)
class Url:
    """One url block. digest: MD5 in hex, None for any body. status_codes: ranges, both ends included.

    headers: secret, and with the login among them.
    """

    path: str
    digest: str | None = None
    status_codes: tuple[tuple[int, int], ...] = ((200, 299),)
    virtualhost: str | None = None
    match: Match | None = None
    method: str = "GET"
    headers: Headers = field(default=(), repr=False)
    body: bytes = b""

    @property
    def all_headers(self) -> Headers:
        """The configured headers, and the length of the body."""
        has_body = self.body or self.method in _METHODS_WITH_BODY
        return (*self.headers, ("Content-Length", str(len(self.body)))) if has_body else self.headers


@dataclass(frozen=True)
class HttpCheck:
    """One HTTP_GET or (with tls) SSL_GET. http_protocol: 1.0, 1.0C (with Connection: close), 1.1 or 2."""

    endpoint: Endpoint
    urls: tuple[Url, ...]
    virtualhost: str | None = None
    http_protocol: str = "1.0"
    tls: Tls | None = None
    proxy_protocol: str | None = None
    tls_fallback: bool = False

    @property
    def name(self) -> str:
        """The check's keyword in keepalived."""
        return "SSL_GET" if self.tls else "HTTP_GET"

    @property
    def steps(self) -> int:
        """The number of urls; each run requests one."""
        return len(self.urls)

    def converse(self, step: int) -> Conversation:
        """Start a request for the url number `step`. Raises ValueError if it cannot be sent."""
        url = self.urls[step]
        if self.http_protocol != "2":
            return HttpConversation(url, self._requests[step])
        from .http2 import Http2Conversation  # noqa: PLC0415 - h2 takes time and memory, and few files need it

        host = _host(self.endpoint, url, self.virtualhost)
        fields = list_http2_fields(url.method, host, url.path, url.all_headers, secured=self.tls is not None)
        return Http2Conversation(fields, url.body, _Http2Response(url))

    @cached_property
    def _requests(self) -> tuple[bytes, ...]:
        return tuple(encode_request(self.endpoint, url, self.virtualhost, self.http_protocol) for url in self.urls)

    def server_name(self, step: int) -> str | None:
        """The TLS server name for the url number `step`; None for none."""
        if self.tls is None or not (self.tls.enable_sni or self.tls.verify):
            return None
        return extract_server_name(self.tls.sni_name or self.urls[step].virtualhost or self.virtualhost)


def make_login_header(username: str, password: str) -> tuple[str, str]:
    """The header for Basic authentication."""
    return "Authorization", f"Basic {b2a_base64(octets(f'{username}:{password}'), newline=False).decode()}"


def _host(endpoint: Endpoint, url: Url, virtualhost: str | None) -> str:
    return url.virtualhost or virtualhost or format_endpoint(endpoint.address, endpoint.port)


def _default_headers(headers: Headers) -> Headers:
    return () if any(name.lower() == "user-agent" for name, _value in headers) else (("User-Agent", _USER_AGENT),)


def _encode_line(text: str) -> bytes:
    if "\r" in text or "\n" in text:
        raise ValueError("the path or a header has a line break")
    return octets(text)


def encode_request(endpoint: Endpoint, url: Url, virtualhost: str | None, http_protocol: str) -> bytes:
    """The request exactly as keepalived sends it, and then the url's own headers and body. Host: the virtual host, else
    the address and port. Raises ValueError.
    """
    close = () if http_protocol == "1.0" else (("Connection", "close"),)
    headers = (*_default_headers(url.headers), *close, ("Host", _host(endpoint, url, virtualhost)), *url.all_headers)
    lines = [f"{url.method} {url.path} HTTP/1.{int(http_protocol == '1.1')}", *map(": ".join, headers), ""]
    return b"\r\n".join([*map(_encode_line, lines), url.body])


def list_http2_fields(
    method: str, host: str, path: str, headers: Headers, *, secured: bool
) -> list[tuple[bytes, bytes]]:
    """The header of a request in HTTP/2 (RFC 9113 8.3.1). Raises ValueError."""
    control = ((":method", method), (":scheme", "https" if secured else "http"), (":authority", host), (":path", path))
    fields = (*control, *_default_headers(headers), *headers)
    return [(_encode_line(name.lower()), _encode_line(value)) for name, value in fields]


class HttpConversation(Conversation):
    """One request. As in keepalived the server closes the connection, so that TIME_WAIT takes no port of the director.
    A complete response also counts if the server resets the connection or leaves it open.
    """

    __slots__ = ("_body", "_content", "_digest", "_header", "_remaining", "_request", "_status", "_url", "header_size")

    def __init__(self, url: Url, request: bytes) -> None:
        self._url = url
        self._request = request
        self._header = b""
        self.header_size = 0
        """The bytes of all complete headers so far."""
        self._status = 0
        self._remaining: int | None = None
        self._digest = hashlib.md5(usedforsecurity=False) if url.digest else None
        self._body: Body | None = None
        self._content = b""

    def opened(self) -> Step:
        """Send the request."""
        return self._request, None

    def received(self, data: bytes) -> Step:
        """Take part of the response."""
        if self._body is None:
            return b"", self._read_headers(self._header + data)
        self._read_body(self._body, data)
        return b"", None

    def ended(self) -> Outcome:
        """Evaluate the response. A broken body is only a warning, as in keepalived, unless a text must be absent."""
        if self._body is None:
            if self.header_size:
                return Outcome(False, "closed after an interim response")
            if self._header.startswith(TLS_ALERT):
                return Outcome(False, _EXPECTS_TLS)
            return Outcome(False, "response is not HTTP" if self._header else "closed without a response")
        url = self._url
        outcome = evaluate_response(url, self._status, self.hexdigest(), self._content)
        if outcome.status == 400 and _CERTIFICATE_COMPLAINT in self._content:
            return self.on_certificate_required()
        if outcome.status and (cause := self._explain_status()):
            return outcome._replace(text=f"{outcome.text}; {cause}")
        fault = self._body.find_fault()
        if not fault:
            return outcome
        if outcome.ok and url.match is not None and url.match.no_match:
            return Outcome(False, f"{url.path}: {fault}")
        return outcome._replace(warning=f"{url.path}: {fault}")

    def on_certificate_required(self) -> Outcome:
        """The site admits only clients with a certificate. That is a login, so it passes where status 401 would."""
        is_accepted = evaluate_response(self._url, 401, "", b"").ok
        return Outcome(is_accepted, f"{self._url.path}: the server asks for a client certificate")

    def _explain_status(self) -> str:
        """Return why the server refuses this request although it may serve its clients; '' if that is not known."""
        if self._status == 400 and _TLS_COMPLAINT.search(self._content):
            return _EXPECTS_TLS
        if self._status in (426, 505) and self._request.partition(b"\r\n")[0].endswith(b"/1.0"):
            return _OLD_VERSION
        if self._status == 421:
            return "the server does not have this site: set virtualhost"
        if self._status // 100 == 3 and _REDIRECT_TO_TLS.search(self._header):
            return "it redirects to an https URL: check that page instead, or accept this status_code"
        return ""

    def on_timeout(self) -> Outcome | None:
        """Evaluate the response if it is complete, or if it is in another protocol."""
        if self._body is None and not b"HTTP/".startswith(self._header[:5]):
            return self.ended()
        return self.ended() if self._body is not None and self._body.is_complete else None

    def on_read_error(self, text: str) -> Outcome:
        """Evaluate the response if it is complete, else fail."""
        return self.on_timeout() or super().on_read_error(text)

    @property
    def has_final_header(self) -> bool:
        """Whether the header of the final response has arrived."""
        return self._body is not None

    def hexdigest(self) -> str:
        """The MD5 of the body so far, '' if the check has no digest."""
        return self._digest.hexdigest() if self._digest is not None else ""

    def _read_headers(self, data: bytes) -> Outcome | None:
        while True:
            header, end, rest = data.partition(b"\r\n\r\n")
            header += end
            if self.header_size + len(header) > MAX_HEADER_SIZE:
                return Outcome(False, "the response header is too long")
            if not end:
                self._header = header
                return None
            self.header_size += len(header)
            status = _STATUS_LINE.match(header)
            self._status = int(status.group(1)) if status else 0
            if not self._is_interim():
                break
            data = rest
        self._header = header
        length = _LENGTH.search(header) if self._digest is not None else None  # it ends what is hashed
        self._remaining = int(length.group(1)) if length else None
        self._body = choose_body(self._url.method, self._status, header)
        self._read_body(self._body, rest)
        return None

    def _is_interim(self) -> bool:
        """Whether to wait for another response (RFC 9110, 15.2). A url that accepts only 1xx asks for the first."""
        if self._status // 100 != 1 or self._status == 101:
            return False
        return any(high >= 200 for _low, high in self._url.status_codes)

    def _read_body(self, body: Body, data: bytes) -> None:
        content = body.decode(data)
        match = self._url.match
        if match is None:
            if self._status == 400:
                self._content = (self._content + content)[:_COMPLAINT_SIZE]
        elif len(self._content) < match.search_length:
            self._content += content
        if self._digest is None:
            return
        if self._remaining is None:
            self._digest.update(data)
        else:
            self._digest.update(data[: self._remaining])
            self._remaining = max(0, self._remaining - len(data))


class _Http2Response:
    def __init__(self, url: Url) -> None:
        self._url = url
        self._digest = hashlib.md5(usedforsecurity=False)
        self._body = b""

    def add_body(self, data: bytes) -> None:
        self._digest.update(data)
        if self._url.match is not None and len(self._body) < self._url.match.search_length:
            self._body += data

    def evaluate(self, fields: dict[bytes, bytes]) -> Outcome:
        return evaluate_response(self._url, int(fields.get(b":status", 0)), self._digest.hexdigest(), self._body)


def evaluate_response(url: Url, status: int, digest: str, body: bytes) -> Outcome:
    """Evaluate a complete answer in keepalived's order: status code, digest, regular expression."""
    for low, high in url.status_codes:
        if low <= status <= high:
            break
    else:
        expected = " or ".join(str(low) if low == high else f"{low}-{high}" for low, high in url.status_codes)
        text = f"{describe_status(url.path, status)}, expected {expected}"
        return Outcome(False, text if status else f"{url.path}: response is not HTTP", status=status)
    if url.digest and digest != url.digest.lower():
        return Outcome(False, f"{url.path}: MD5 digest is {digest}")
    fault = url.match.find_mismatch(body) if url.match is not None else ""
    if fault:
        return Outcome(False, f"{url.path}: regex {fault}")
    return _success(url.path, status)


@lru_cache(maxsize=256)
def _success(path: str, status: int) -> Outcome:
    return Outcome(True, describe_status(path, status))


def describe_status(path: str, status: int) -> str:
    """Return the text of an outcome that only the status code has decided."""
    return f"{path}: HTTP status code {status}"
