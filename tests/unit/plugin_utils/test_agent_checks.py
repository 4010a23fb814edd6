# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A play gives keepalived no file whose checks it would make differently, or not at all."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs

GRPC = "@lvs_agent GRPC_CHECK {\n@lvs_agent }"


def get(check: str = "", url: str = "") -> str:
    check, url = (line and f"@lvs_agent {line}" for line in (check, url))
    return f"HTTP_GET {{\n{check}\nurl {{\npath /\n{url}\n}}\n}}"


def checked(lines: str, engine: str) -> director_needs.CheckResult:
    servers = "".join(f"real_server 10.0.0.{number} 80 {{\n{lines}\n}}\n" for number in (2, 3))
    text = f"virtual_server 10.0.0.1 80 {{\nprotocol TCP\nlvs_sched rr\nlvs_method NAT\n{servers}}}\n"
    return director_needs.check(text, "d1:keepalived.conf", "d1", engine)


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        (GRPC, "does not run GRPC_CHECK"),
        (get("http2"), "without http2"),
        (get("proxy_protocol v1", "method HEAD"), "without proxy_protocol, method"),
        (get(url="header A GEHEIM77"), "without header"),
        (get(url="username GEHEIM77"), "without username"),
        (get(url="body x"), "without body"),
    ],
)
def test_keepalived_is_refused_once(lines, words):
    (error,) = checked(lines, "keepalived").errors
    assert ("error[agent-only]: real_server 10.0.0.2" in error, words in error, "GEHEIM77" in error) == (
        True,
        True,
        False,
    )
    assert checked(lines, "agent").errors == []


@pytest.mark.parametrize("lines", [get(), get(url="method GET"), GRPC + "\n@^lvs_agent TCP_CHECK {\n@^lvs_agent }"])
def test_what_keepalived_can_check_passes(lines):
    assert checked(lines, "keepalived").errors == []


def test_rise_is_a_warning():
    result = checked(get("rise 3"), "keepalived")
    assert (result.errors, ["ignores rise" in each for each in result.warnings]) == ([], [True])
    assert checked(get("rise 3"), "agent").warnings == []
