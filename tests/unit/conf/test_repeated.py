# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A keyword that stands twice: which of its values keepalived uses."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

SERVER = "virtual_server 10.0.0.1 80/real_server 10.0.0.2 80"
REQUIRED = {
    "vrrp_instance V": "virtual_router_id 1\n",
    "vrrp_script s": "script /bin/true\n",
    "track_file f": "file /f\n",
    "vrrp_track_process p": "process p\n",
    "url": "path /\n",
}


@pytest.mark.parametrize(
    ("blocks", "word", "values", "used"),
    [
        ("vrrp_instance V", "priority", "12", 1),
        ("vrrp_script s", "weight", "23", 1),
        ("vrrp_instance V", "version", "32", 0),
        ("vrrp_instance V", "vrf", "ab", 0),
        ("vrrp_instance V", "lvs_sync_daemon_interface", "ab", 0),
        *(("", word, "ab", 0) for word in ("net_namespace", "net_namespace_ipvs", "instance")),
        *(("global_defs", word, "ab", 0) for word in ("vrrp_iptables", "nftables", "snmp_socket")),
        *(("global_defs", word, "ab", 0) for word in ("vmac_prefix", "vmac_addr_prefix")),
        ("track_file f", "file", ("/a", "/b"), 0),
        ("track_file f", "weight", "23", 0),
        ("vrrp_track_process p", "process", "ab", 0),
        ("vrrp_track_process p", "weight", "23", 0),
        (f"{SERVER}/DNS_CHECK", "name", "ab", 0),
        (f"{SERVER}/BFD_CHECK", "name", "ab", 0),
        (f"{SERVER}/SSL_GET/url", "digest", ("a" * 32, "b" * 32), 0),
    ],
)
def test_the_value_that_is_used(blocks, word, values, used):
    def document(*given):
        heads = [f"{head} {{\n" + REQUIRED.get(head, "") for head in blocks.split("/") if head]
        heads = [re.sub(f"(?m)^{word} .*", "", head) for head in heads]
        return read("".join([*heads, *(f"{word} {value}\n" for value in given), "}\n" * len(heads)]), "a.conf").document

    assert document(*values) == document(values[used]) != document(values[1 - used])
