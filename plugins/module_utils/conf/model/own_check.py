# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)


"""The checkers that lvs-agent has and keepalived has not: `@lvs_agent NAME { ... }`."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from ..kinds.fields import declared, key
from ..kinds.http_lines import HeaderLine
from ..kinds.scalars import Choice, Flag, Int, OnOff, Word
from .check import PROXY_VERSION, TLS_EXPIRY_HELP, NetworkCheck

if TYPE_CHECKING:
    from ..kinds.values import HttpHeader

_MAX_NAME_LENGTH = 253


@declared
class OwnCheck(NetworkCheck):
    """What every checker of the agent's own has."""

    agent: ClassVar[bool] = True


@declared
class StreamCheck(OwnCheck):
    """What those over TCP have."""

    ip_protocol: ClassVar[str] = "tcp"

    connects: int | None = key(Int(0, 1000), "number of connect-only checks between two complete checks", default=0)


@declared
class TlsCheck(StreamCheck):
    """What those have that may be inside TLS."""

    tls: bool | None = key(Flag(), "TLS from the first byte")
    tls_name: str | None = key(Word(_MAX_NAME_LENGTH), "server name to send, which must be in the certificate")
    tls_verify: bool | None = key(
        OnOff(), "the certificate must be trusted, and valid for tls_name or else the address"
    )
    tls_ca: str | None = key(Word(), "file with trusted certificates (default: the system's)")
    tls_expiry: int | None = key(Int(0, 3650), TLS_EXPIRY_HELP)


@declared
class SimpletcpCheck(TlsCheck):
    """SIMPLETCP_CHECK { ... }: the response to a request matches an expression."""

    keyword: ClassVar[str] = "SIMPLETCP_CHECK"

    request: str | None = key(Word(), "text to send after connecting; can contain \\r, \\n and \\xNN")
    receive: str | None = key(Word(), "regular expression that the response must match", required=True)


@declared
class FtpCheck(TlsCheck):
    """FTP_CHECK { ... }: the login succeeds, and a file exists."""

    keyword: ClassVar[str] = "FTP_CHECK"

    login: str | None = key(Word(_MAX_NAME_LENGTH), "user", default="anonymous")
    passwd: str | None = key(Word(_MAX_NAME_LENGTH), "password", secret=True)
    request: str | None = key(Word(), "file that must exist")


@declared
class ImapCheck(TlsCheck):
    """IMAP_CHECK { ... }: the server greets, and accepts a login."""

    keyword: ClassVar[str] = "IMAP_CHECK"

    login: str | None = key(Word(_MAX_NAME_LENGTH), "user (default: no login)")
    passwd: str | None = key(Word(_MAX_NAME_LENGTH), "password", secret=True)


@declared
class PopCheck(TlsCheck):
    """POP_CHECK { ... }: the server greets, and accepts a login."""

    keyword: ClassVar[str] = "POP_CHECK"

    login: str | None = key(Word(_MAX_NAME_LENGTH), "user (default: no login)")
    passwd: str | None = key(Word(_MAX_NAME_LENGTH), "password", secret=True)


@declared
class LdapCheck(TlsCheck):
    """LDAP_CHECK { ... }: a bind succeeds, and an object is found."""

    keyword: ClassVar[str] = "LDAP_CHECK"

    login: str | None = key(Word(), "name to bind as (default: anonymous)")
    passwd: str | None = key(Word(), "password", secret=True)
    request: str | None = key(Word(), "object to find (default: the root DSE)")
    receive: str | None = key(Word(), "regular expression that the entry must match")


@declared
class NntpCheck(TlsCheck):
    """NNTP_CHECK { ... }: the server greets, and has a group."""

    keyword: ClassVar[str] = "NNTP_CHECK"

    request: str | None = key(Word(_MAX_NAME_LENGTH), "newsgroup that must exist")


@declared
class SqlCheck(TlsCheck):
    """What the checkers of databases have."""

    needs_login: ClassVar[bool] = True

    login: str | None = key(Word(_MAX_NAME_LENGTH), "user (default: no login)")
    passwd: str | None = key(Word(_MAX_NAME_LENGTH), "password", secret=True)
    database: str | None = key(Word(_MAX_NAME_LENGTH), "database to use")
    request: str | None = key(Word(), "query that must return at least one row")
    tls: bool | None = key(OnOff(), "on: require TLS; off: never use it (default: use it where it works)")
    tls_certificate: str | None = key(Word(), "file with the check's certificate, for a server that asks for one")
    tls_key: str | None = key(Word(), "file with that certificate's key (default: tls_certificate)")


@declared
class MysqlCheck(SqlCheck):
    """MYSQL_CHECK { ... }: MySQL or MariaDB greets, accepts a login, and returns a row."""

    keyword: ClassVar[str] = "MYSQL_CHECK"


@declared
class PgsqlCheck(SqlCheck):
    """PGSQL_CHECK { ... }: PostgreSQL responds, accepts a login, and returns a row."""

    keyword: ClassVar[str] = "PGSQL_CHECK"


@declared
class RedisCheck(TlsCheck):
    """REDIS_CHECK { ... }: Redis or Valkey accepts a login, and is the primary."""

    keyword: ClassVar[str] = "REDIS_CHECK"

    login: str | None = key(Word(_MAX_NAME_LENGTH), "user (default: the server's default user)")
    passwd: str | None = key(Word(), "password", secret=True)


@declared
class RadiusCheck(OwnCheck):
    """RADIUS_CHECK { ... }: a user and a password are accepted, by somebody who knows the secret."""

    keyword: ClassVar[str] = "RADIUS_CHECK"
    ip_protocol: ClassVar[str] = "udp"

    login: str | None = key(Word(_MAX_NAME_LENGTH), "user", required=True)
    passwd: str | None = key(Word(128), "password", required=True, secret=True)
    secret: str | None = key(Word(_MAX_NAME_LENGTH), "secret shared with the server", required=True, secret=True)


@declared
class SipCheck(TlsCheck):
    """SIP_CHECK { ... }: OPTIONS gets the response 200."""

    keyword: ClassVar[str] = "SIP_CHECK"
    ip_protocol: ClassVar[str] = ""

    transport: str | None = key(
        Choice(("UDP", "TCP"), fold=True), "transport protocol (default: the virtual server's; TCP with tls)"
    )
    login: str | None = key(Word(_MAX_NAME_LENGTH), "user in the request (default: the server itself)")


@declared
class GrpcCheck(TlsCheck):
    """GRPC_CHECK { ... }: the gRPC health service reports SERVING."""

    keyword: ClassVar[str] = "GRPC_CHECK"

    service: str | None = key(Word(_MAX_NAME_LENGTH), "service to ask about (default: the server as a whole)")
    virtualhost: str | None = key(Word(), "authority of the call (default: the servers' virtualhost, or tls_name)")
    header: tuple[HttpHeader, ...] = key(HeaderLine(), "metadata of the call", many=True, secret=True)
    proxy_protocol: str | None = key(PROXY_VERSION, "begin with the header of the PROXY protocol")


@declared
class UpstreamCheck(OwnCheck):
    """UPSTREAM_CHECK { ... }: a resolver looks up a new name, unless no server of the service can."""

    keyword: ClassVar[str] = "UPSTREAM_CHECK"
    ip_protocol: ClassVar[str] = "udp"
    DOMAINS: ClassVar[tuple[str, ...]] = ("com", "example.com")
    """A resolver can deny new names in a signed zone from its cache (RFC 8198), but not in com, which uses opt-out."""

    name: str | None = key(Word(_MAX_NAME_LENGTH), "domain in which the names lie (default: com, or else example.com)")
    fallback_name: str | None = key(Word(_MAX_NAME_LENGTH), "domain to use if no server has ever answered for those")


OWN_CHECKS = (
    SimpletcpCheck,
    FtpCheck,
    ImapCheck,
    PopCheck,
    LdapCheck,
    NntpCheck,
    MysqlCheck,
    PgsqlCheck,
    RedisCheck,
    RadiusCheck,
    SipCheck,
    GrpcCheck,
    UpstreamCheck,
)
