# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form for databases with TLS."""

from __future__ import annotations

import pytest

from .test_short_form import cluster, document


@pytest.mark.parametrize(
    ("engine", "keys", "expected"),
    [
        ("agent", "patroni: true", [("HTTP_GET", 8008, "/primary", True)]),
        ("keepalived", "patroni: true", [("HTTP_GET", 8008, "/primary", None)]),
        ("keepalived", "patroni: true, SSL_GET: {}", [("SSL_GET", 8008, "/primary", None)]),
        ("agent", "patroni: 8009, SSL_GET: {tls_verify: true}", [("SSL_GET", 8009, "/primary", None)]),
        (
            "agent",
            "patroni: true, HTTP_GET: false, SSL_GET: {connect_port: 8008}",
            [("SSL_GET", 8008, "/primary", None)],
        ),
        (
            "agent",
            "patroni: true, SSL_GET: {connect_port: 443}",
            [("HTTP_GET", 8008, "/primary", True), ("SSL_GET", 443, "/", None)],
        ),
    ],
)
def test_an_ssl_get_asks_patroni_unless_it_names_another_port(engine, keys, expected):
    (service,) = document(cluster(f"type: postgresql, {keys}"), engine).virtual_servers
    pages = [check for check in service.real_servers[0].checks if check.keyword.endswith("_GET")]
    assert [(page.keyword, page.connect_port, page.urls[0].path, page.tls_fallback) for page in pages] == expected
