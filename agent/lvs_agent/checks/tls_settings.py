# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The TLS settings of a check."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Tls:
    """The TLS settings of a check: the SSL block's files, and the server name to send.

    enable_sni: send sni_name or, if that is None, the virtual host of the url or the check. verify: the certificate
    must be trusted and match the server name, or else the address. expiry: warn so many days before the certificate
    expires; None: by its lifetime; 0: do not watch it. compliant: end TLS with a close_notify (tls_compliant). alpn:
    the protocol that the server must agree to. is_optional: a check of a database may go on in clear text.
    """

    enable_sni: bool = False
    sni_name: str | None = None
    ca: str | None = None
    certificate: str | None = None
    key: str | None = None
    password: str | None = None
    verify: bool = False
    expiry: int | None = None
    compliant: bool = False
    alpn: str | None = None
    is_optional: bool = False
    reject_expired: bool = False


class TlsCheck:
    """A check that can use TLS with one server name."""

    tls: Tls | None

    def server_name(self, _step: int) -> str | None:
        """The server name to send and to verify in the certificate, or None."""
        return extract_server_name(self.tls.sni_name) if self.tls is not None else None


def extract_server_name(host: str | None) -> str | None:
    """Return a host without port, brackets and final dot (RFC 6066, 3). ssl verifies an address, but sends none."""
    if host is None:
        return None
    if host.startswith("["):
        host = host[1:].partition("]")[0]
    elif host.count(":") == 1:
        host = host.partition(":")[0]
    return host.removesuffix(".") or None
