# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form for databases with TLS, and the play that changes the query of 1.3."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import diffs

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


def test_only_the_play_that_changes_the_query_says_so():
    remedy = "PGSQL_CHECK: {request: select 1 where not pg_is_in_recovery()}"
    old, new = (document(cluster(f"type: postgresql, login: lvs, {more}")) for more in (remedy, ""))
    assert f"`{remedy}`" in diffs.describe_stricter_query(old, new)
    for before, after in ((old, old), (new, new), (new, old)):
        assert diffs.describe_stricter_query(before, after) == ""


def test_only_the_play_that_gives_mysql_one_primary_says_so():
    remedy = "one_primary: false"
    old, new = (document(cluster(f"type: mysql, login: lvs, {more}")) for more in (remedy, ""))
    assert f"`{remedy}`" in diffs.describe_one_primary(old, new)
    for before, after in ((old, old), (new, new), (new, old)):
        assert diffs.describe_one_primary(before, after) == ""
