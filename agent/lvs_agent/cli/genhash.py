# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent genhash`: the MD5 of a page as HTTP_GET and SSL_GET compute it, for the digest keyword.

Options and output are those of keepalived's genhash, but the exit status is 1 if there is no digest.
"""

from __future__ import annotations

import ipaddress
import sys
from typing import TYPE_CHECKING

from ..checks.endpoint import Endpoint
from ..checks.protocols.http import HttpConversation, Url, encode_request
from ..checks.stream_io import run_blocking
from ..checks.tls_io import TlsConversation, create_context
from ..checks.tls_settings import Tls, extract_server_name
from .parser import parse_duration, parser

if TYPE_CHECKING:
    import argparse

    from ..checks.outcome import Conversation, Outcome, Step

_RULE = "-----------------------"
_PROTOCOLS = {"1.0": "1.0", "1.0c": "1.0C", "1.0C": "1.0C", "1.1": "1.1"}


def main(arguments: list[str]) -> int:
    """Print the digest. Returns 0, or 1 without an answer to hash; argparse exits with 2 for wrong options."""
    options = _parser().parse_args(arguments)
    endpoint = Endpoint(options.server, options.port, options.timeout, fwmark=options.fwmark)
    url = Url(options.url, digest="-")
    page = _Page(url, encode_request(endpoint, url, options.use_virtualhost, _PROTOCOLS[options.protocol]))
    conversation: Conversation = page
    if options.use_ssl:
        conversation = TlsConversation(
            create_context(Tls()),
            extract_server_name(options.use_virtualhost) if options.use_sni else None,
            page,
            Tls(),
        )
    try:
        outcome = run_blocking(endpoint, conversation)
    except OSError as error:
        print(f"no response from {endpoint.name}: {error.strerror or error}", file=sys.stderr)
        return 1
    if not page.header:
        print(f"no response from {endpoint.name}: {outcome.text}", file=sys.stderr)
        return 1
    if options.verbose:
        print(page.report())
    print(page.hexdigest())
    return 0


class _Page(HttpConversation):
    """A GET that keeps the answer, to show it."""

    __slots__ = ("body", "header")

    def __init__(self, url: Url, request_bytes: bytes) -> None:
        super().__init__(url, request_bytes)
        self.header = b""
        self.body = b""

    def received(self, data: bytes) -> Step:
        """Keep the data, then handle it as in a check."""
        self.body += data
        return super().received(data)

    def ended(self) -> Outcome:
        """Separate header and body."""
        if self.has_final_header and not self.header:
            self.header, self.body = self.body[: self.header_size], self.body[self.header_size :]
        return super().ended()

    def report(self) -> str:
        """The header and body in hexadecimal for -v."""
        digest = bytes.fromhex(self.hexdigest())
        parts = [_title("    HTTP Header Buffer    "), *_dump(self.header)]
        parts += [_title(" HTTP Header Ascii Buffer "), self.header.decode("latin-1").replace("\r", "")]
        parts += [_title("        HTML Buffer        "), *_dump(self.body)]
        parts += ["", _title("    HTML hash resulting    "), *_dump(digest), _title(" HTML hash final resulting ")]
        return "\n".join(parts)


def _title(text: str) -> str:
    return f"{_RULE}[{text}]{_RULE}"


def _dump(data: bytes) -> list[str]:
    lines = []
    for start in range(0, len(data), 16):
        row = data[start : start + 16]
        left, right = row[:8].hex(" "), row[8:].hex(" ")
        text = "".join(chr(byte) if 32 <= byte < 127 else "." for byte in row)
        lines.append(f"{start:04d}  {left:<23} - {right:<23}   {text}")
    return lines


def _address(text: str) -> str:
    return str(ipaddress.ip_address(text))


def _parser() -> argparse.ArgumentParser:
    p = parser("genhash", "Print the MD5 digest of a page, for HTTP_GET.")
    p.add_argument("-s", "--server", type=_address, required=True, help="address of the server")
    p.add_argument("-p", "--port", type=int, required=True, help="port of the server")
    p.add_argument("-u", "--url", required=True, help="path, with its query")
    p.add_argument("-S", "--use-ssl", action="store_true", help="connect with TLS")
    p.add_argument("-I", "--use-sni", action="store_true", help="send the virtual host's name by SNI")
    p.add_argument("-V", "--use-virtualhost", metavar="NAME", help="the Host header (default: SERVER:PORT)")
    p.add_argument("-P", "--protocol", choices=sorted(_PROTOCOLS), default="1.0", help="HTTP version (default: 1.0)")
    p.add_argument(
        "-t", "--timeout", type=parse_duration, default=5.0, metavar="DURATION", help="time limit (default: 5s)"
    )
    p.add_argument("-m", "--fwmark", type=int, default=0, help="firewall mark of the packets (default: none)")
    p.add_argument("-v", "--verbose", action="store_true", help="print the response too")
    return p
