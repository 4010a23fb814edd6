# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# ruff: noqa: TC001 - key() declares a keyword and returns a dataclass field; annotations are for readers

"""The checkers of a real server. Each is one frozen dataclass whose `keyword` is its name in the file."""

from __future__ import annotations

from typing import ClassVar

from ..kinds.blocks import Blocks
from ..kinds.expressions import ExpressionWord
from ..kinds.fields import Declared, declared, key
from ..kinds.http_lines import EscapedText, HeaderLine
from ..kinds.lines import ScriptLine, UserLine, WeightLine
from ..kinds.scalars import Address, Choice, Flag, HexBytes, Int, Numbers, OnOff, Seconds, StatusCodes, Word, Words
from ..kinds.values import HttpHeader, Script, TrackWeight, UserGroup

_U32 = 0xFFFFFFFF
_U31 = 0x7FFFFFFF
PRIMARY_TIMEOUT = 15.0
"""Seconds. With its defaults, Patroni promotes no other server until 20 s after the primary has fallen silent."""
PROXY_VERSION = Choice(("v1", "v2"))

TLS_EXPIRY_HELP = (
    "warn this many days before the certificate expires; 0: do not watch it"
    " (default: in the last fifth of its lifetime, at most 14 days)"
)


@declared
class Check(Declared):
    """What every scheduled checker has. Absent values are those of the real server, then of the virtual server."""

    keyword: ClassVar[str] = ""
    agent: ClassVar[bool] = False  # whether it is lvs-agent's own, unknown to keepalived

    retry: int | None = key(Int(0, _U32), "retries before the server is down (DNS_CHECK: 3, MISC_CHECK: 0)", default=1)
    delay_before_retry: float | None = key(Seconds(0), "seconds before a failed check is tried again")
    warmup: float | None = key(Seconds(0), "maximum random delay of the first check (default: delay_loop)")
    delay_loop: float | None = key(Seconds(0.000001), "seconds between checks")
    alpha: bool | None = key(OnOff(), "treat the server as down until the first check succeeds")
    log_all_failures: bool | None = key(OnOff(), "log every failure")
    rise: int | None = key(Int(1, 1000), "successes in a row until a failed server is up again", default=1, agent=True)


@declared
class ConnectOptions(Declared):
    """Where and how a network check connects."""

    connect_ip: str | None = key(Address(), "address to check (default: the real server's)")
    connect_port: int | None = key(Int(1, 65535), "port to check (default: the real server's)")
    bindto: str | None = key(Address(), "source address")
    bind_port: int | None = key(Int(1, 65535), "source port")
    bind_if: str | None = key(Word(15), "outgoing interface")
    connect_timeout: float | None = key(Seconds(0.000001, 4294), "seconds until a connection counts as failed")
    fwmark: int | None = key(Int(0, _U32), "firewall mark of the packets")
    data_path: bool | None = key(
        Flag(), "connect to the virtual server's address, by the same path as its packets to this server", agent=True
    )


@declared
class NetworkCheck(Check, ConnectOptions):
    """What every checker that connects somewhere has."""

    ip_protocol: ClassVar[str]  # tcp, udp or icmp; "" if the settings decide. No default: each check must declare it
    needs_login: ClassVar[bool] = False  # whether the server counts a connection without a login as an error


@declared
class TcpCheck(NetworkCheck):
    """TCP_CHECK { ... }: a connection is accepted."""

    keyword: ClassVar[str] = "TCP_CHECK"
    ip_protocol: ClassVar[str] = "tcp"

    half_open: bool | None = key(
        Flag(),
        "reset the connection before the handshake is complete, so that the application never sees it",
        agent=True,
    )


@declared
class PingCheck(NetworkCheck):
    """PING_CHECK { ... }: an ICMP echo gets a reply."""

    keyword: ClassVar[str] = "PING_CHECK"
    ip_protocol: ClassVar[str] = "icmp"

    optional: bool | None = key(OnOff(), "pass until the host has once answered, because it may drop pings", agent=True)


@declared
class UdpCheck(NetworkCheck):
    """UDP_CHECK { ... }: no ICMP error comes back, or a reply does."""

    keyword: ClassVar[str] = "UDP_CHECK"
    ip_protocol: ClassVar[str] = "udp"

    payload: str | None = key(HexBytes(), "bytes to send, hexadecimal digits")
    require_reply: str | None = key(
        HexBytes(bare=True, wild=True), "require a reply; its first bytes in hexadecimal, x matches any digit"
    )
    min_reply_length: int | None = key(Int(0, 65535), "minimum length of the reply", default=0)
    max_reply_length: int | None = key(Int(0, 65535), "maximum length of the reply", default=255)


@declared
class DnsCheck(NetworkCheck):
    """DNS_CHECK { ... }: a query gets a response with an answer record and no error."""

    keyword: ClassVar[str] = "DNS_CHECK"
    ip_protocol: ClassVar[str] = "udp"

    type: str | None = key(
        Choice(("A", "NS", "CNAME", "SOA", "MX", "TXT", "AAAA", "RRSIG", "DNSKEY"), fold=True),
        "record type",
        default="SOA",
    )
    name: str | None = key(Word(), "DNS name to query", default=".", first=True)


@declared
class SmtpHost(NetworkCheck):
    """host { ... } in SMTP_CHECK: one more place to check."""

    ip_protocol: ClassVar[str] = "tcp"


@declared
class SmtpCheck(NetworkCheck):
    """SMTP_CHECK { ... }: a mail server greets and takes HELO."""

    keyword: ClassVar[str] = "SMTP_CHECK"
    ip_protocol: ClassVar[str] = "tcp"

    helo_name: str | None = key(Word(), "name given in HELO", default="smtpchecker.keepalived.org")
    hosts: tuple[SmtpHost, ...] = key(Blocks(SmtpHost), "hosts to check", word="host", many=True)


@declared
class MiscCheck(Check):
    """MISC_CHECK { ... }: a script exits with 0."""

    keyword: ClassVar[str] = "MISC_CHECK"

    misc_path: Script | None = key(ScriptLine(owner=False), "the script with its arguments", required=True)
    misc_timeout: float | None = key(Seconds(0), "seconds until the script is stopped (default: delay_loop)")
    misc_dynamic: bool | None = key(Flag(), "an exit status from 2 to 255 sets the weight to that number minus 2")
    user: UserGroup | None = key(UserLine(), "user and group that the script runs as")


@declared
class HttpUrl(Declared):
    """url { ... } in HTTP_GET: a page to request."""

    path: str | None = key(Word(), "path to request, with its query", default="/", required=True)
    digest: str | None = key(Word(), "MD5 checksum of the body in hexadecimal, as genhash prints it", first=True)
    status_code: tuple[tuple[int, int], ...] | None = key(StatusCodes(), "accepted codes or ranges (default: 200-299)")
    virtualhost: str | None = key(Word(), "Host header")
    regex: str | None = key(ExpressionWord(), "regular expression of PCRE2 that the body must match")
    regex_no_match: bool | None = key(Flag(), "the body must not match")
    regex_options: tuple[str, ...] | None = key(Words(1, 32), "options of PCRE2")
    regex_min_offset: int | None = key(Int(0, _U31), "first byte at which a match can start")
    regex_max_offset: int | None = key(Int(0, _U31), "last byte at which a match can start")
    regex_stack: tuple[int, ...] | None = key(
        Numbers(1, _U32, 2, 2),
        "initial and largest size of the match stack",
        ignored="the stack always grows up to 4 MiB",
    )
    method: str | None = key(
        Choice(("GET", "HEAD", "POST", "PUT", "PATCH", "OPTIONS", "PROPFIND"), fold=True),
        "method of the request",
        default="GET",
        agent=True,
    )
    header: tuple[HttpHeader, ...] = key(HeaderLine(), "header of the request", many=True, secret=True, agent=True)
    username: str | None = key(Word(), "user for Basic authentication", secret=True, agent=True)
    password: str | None = key(Word(), "password for Basic authentication", secret=True, agent=True)
    body: str | None = key(EscapedText(), "body of the request", agent=True)


@declared
class SslUrl(HttpUrl):
    """url { ... } in SSL_GET: a page to request."""

    tls_compliant: bool | None = key(OnOff(), "the server closes TLS connections according to the RFC", since="2.2.8")


@declared
class HttpGet(NetworkCheck):
    """HTTP_GET { ... }: every url has the right status, digest or text."""

    keyword: ClassVar[str] = "HTTP_GET"
    ip_protocol: ClassVar[str] = "tcp"

    retry: int | None = key(
        Int(0, _U32),
        "retries before the server is down (DNS_CHECK: 3, MISC_CHECK: 0)",
        default=1,
        legacy=("nb_get_retry",),
    )
    virtualhost: str | None = key(Word(), "Host header for each url that does not set its own")
    http_protocol: str | None = key(
        Choice(("1.0", "1.0C", "1.1", "1.0K", "1.1K", "1.0c", "1.0k", "1.1k")), "HTTP version", default="1.0"
    )
    enable_sni: bool | None = key(Flag(), "send the host name in TLS")
    sni_name: str | None = key(Word(), "name to send in TLS (default: virtualhost)", since="after 2.4.3")
    fast_recovery: bool | None = key(Flag(), "after a failure, one successful url is enough")
    http2: bool | None = key(Flag(), "use HTTP/2: without an upgrade in HTTP_GET, by ALPN in SSL_GET", agent=True)
    proxy_protocol: str | None = key(PROXY_VERSION, "begin with the header of the PROXY protocol", agent=True)
    tls_fallback: bool | None = key(
        OnOff(), "in HTTP_GET: if the response is not HTTP, ask again with TLS and accept any certificate", agent=True
    )
    urls: tuple[HttpUrl, ...] = key(Blocks(HttpUrl), "pages to request", word="url", many=True, required=True)


@declared
class SslGet(HttpGet):
    """SSL_GET { ... }: HTTP_GET over TLS."""

    keyword: ClassVar[str] = "SSL_GET"

    urls: tuple[SslUrl, ...] = key(Blocks(SslUrl), "pages to request", word="url", many=True, required=True)
    tls_compliant: bool | None = key(OnOff(), "the server closes TLS connections according to the RFC", since="2.2.8")
    tls_verify: bool | None = key(
        OnOff(),
        "the certificate must be trusted (by SSL ca or the system), and valid for the name sent or the address",
        agent=True,
    )
    tls_expiry: int | None = key(Int(0, 3650), TLS_EXPIRY_HELP, agent=True)
    reject_expired: bool | None = key(
        OnOff(), "if the check sends a server name, an expired certificate fails, also without tls_verify", agent=True
    )


@declared
class FileCheck(Declared):
    """FILE_CHECK { ... }: a track_file's number is the weight."""

    keyword: ClassVar[str] = "FILE_CHECK"
    agent: ClassVar[bool] = False

    track_file: str | None = key(Word(), "name of the track_file", required=True)
    weight: TrackWeight | None = key(
        WeightLine(_U31), "factor by which the number in the file is multiplied", default=1
    )


@declared
class BfdCheck(Declared):
    """BFD_CHECK { ... }: a BFD session is up."""

    keyword: ClassVar[str] = "BFD_CHECK"
    agent: ClassVar[bool] = False

    name: str | None = key(Word(), "name of the bfd_instance", required=True, first=True)
    alpha: bool | None = key(OnOff(), "treat the server as down until the BFD session is up")


KEEPALIVED_CHECKS = (
    MiscCheck,
    SmtpCheck,
    TcpCheck,
    PingCheck,
    UdpCheck,
    HttpGet,
    SslGet,
    DnsCheck,
    FileCheck,
    BfdCheck,
)
