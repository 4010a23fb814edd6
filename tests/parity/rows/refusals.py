# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mistakes in files that people have published, most of which `lvs-agent check` refuses."""

from __future__ import annotations

from ..row import OnPurpose, Row, block, vrrp
from .files import OTHER_BLOCK
from .servers import real, virtual

NO_INTERFACE = vrrp().replace("interface eth0", "")
PEER = block("unicast_peer", "10.0.0.9")
OTHER = vrrp(name="W", vrid=52, addresses="10.0.0.102/24")
SERVES = OnPurpose("the valid instance is served, where keepalived exits", ("states", "addresses", "status"))

ROWS = (
    Row("placeholder-address", "The only address is a placeholder", vrrp(addresses="ADDRESS/24")),
    Row(
        "placeholder-beside",
        "An instance whose only address is a placeholder, beside a valid one",
        vrrp(addresses="ADDRESS/24") + OTHER,
        differs=SERVES,
    ),
    Row("placeholder-vrid", "virtual_router_id is a placeholder", vrrp().replace("_id 51", "_id NUMBER")),
    Row("block-for-a-word", "mcast_src_ip is written as a block", vrrp(block("mcast_src_ip", "10.0.0.1"))),
    Row("track-misspelt", "A block that looks like track_script", vrrp(block("track_sip", "chk"))),
    Row(
        "sign-before-block",
        "A stray character stands before a block",
        block("global_defs", block("% notification_email", "a@b")) + vrrp(),
        differs=OTHER_BLOCK,
    ),
    Row(
        "hash-in-name", "The name of an instance has a #, which hides its brace", vrrp(name="V#1"), differs=OTHER_BLOCK
    ),
    Row(
        "no-interface-beside", "An instance without interface beside a sound one", NO_INTERFACE + OTHER, differs=SERVES
    ),
    Row(
        "unicast-default-interface",
        "Unicast with default_interface, without interface and unicast_src_ip",
        block("global_defs", "default_interface eth0") + vrrp(PEER).replace("interface eth0", ""),
    ),
    Row(
        "unicast-no-dev",
        "Unicast without interface, and an address without dev",
        vrrp("unicast_src_ip 10.0.0.1\n" + PEER).replace("interface eth0", ""),
    ),
    Row("strict-unicast", "vrrp_strict with unicast", block("global_defs", "vrrp_strict") + vrrp(PEER)),
    Row(
        "check-misspelt",
        "A misspelt check",
        virtual(servers=real(21, check="SMTP_CHEKC {\n}")),
        guest=True,
        differs=OnPurpose(
            "the agent refuses the file; keepalived serves without the check", ("states", "ipvs", "status")
        ),
    ),
    Row(
        "servers-not-included",
        "The included file with all real servers is missing",
        virtual(servers="include /run/none"),
        guest=True,
        differs=OnPurpose(
            "the agent refuses the file, because nothing is left to serve; keepalived runs with an empty table",
            ("status",),
        ),
    ),
)
