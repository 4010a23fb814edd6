# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for dns_pool: its name, networks and checks. The rules for real servers apply to it too."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from .. import model
from ..model import effective

if TYPE_CHECKING:
    from .context import RuleContext

_NAME = re.compile(r"([\w-]{1,63}\.)*(?!\d+\.?$)[\w-]{1,63}\.?", re.ASCII)
"""RFC 1035, 2.3.4, with the underscores of RFC 2782. A number as the last label would be an address."""
_MAX_NAME_LENGTH = 253
_WITHOUT_ADDRESS = (model.MiscCheck, model.FileCheck, model.BfdCheck)


def names_are_valid(context: RuleContext, server: model.VirtualServer) -> None:
    """The name must be one that DNS can have."""
    pool = server.dns_pool
    if pool is not None and (not _NAME.fullmatch(pool.name) or len(pool.name.rstrip(".")) > _MAX_NAME_LENGTH):
        help_text = "write a full name without a port, such as web.example.com; an address belongs in real_server"
        context.error("dns-pool-name", f"'{pool.name}' is not a valid DNS name", pool, help_text=help_text, word=1)


def records_fit(context: RuleContext, server: model.VirtualServer) -> None:
    """The networks and the record type must have one address family, and SRV records have their own ports."""
    pool = server.dns_pool
    if pool is None or not pool.networks:
        return
    is_ipv6 = ":" in pool.address
    for position, network in enumerate(pool.networks):
        if (":" in network) != is_ipv6:
            message = f"{network} is not in the same address family as {pool.networks[0]}"
            help_text = "all servers of a dns_pool must be in the same address family"
            context.error("family-mismatch", message, pool, "networks", help_text=help_text, item=position)
    if effective.is_ipv6(server) is (not is_ipv6) and effective.forwarding(server, pool).method != "TUN":
        message = f"{pool.networks[0]} is not in the same address family as its virtual server"
        context.error("family-mismatch", message, pool, "networks", help_text="only TUN may mix IPv4 and IPv6", item=0)
    if pool.record_type == ("A" if is_ipv6 else "AAAA"):
        message = f"no record of type {pool.type} has an address in {pool.networks[0]}"
        context.error("family-mismatch", message, pool, "type", help_text="leave type out")
    if pool.record_type == "SRV" and pool.port is not None:
        context.warning(
            "useless-option", "the port is ignored, because SRV records have their own ports", pool, "port", word=0
        )


def servers_are_checked(context: RuleContext, server: model.VirtualServer) -> None:
    """A new server gets clients after its first passed check, so a check must connect to it."""
    pool = server.dns_pool
    if pool is None:
        return
    help_text = "write a check such as TCP_CHECK or HTTP_GET, without connect_ip"
    unusable = [check for check in pool.checks if isinstance(check, _WITHOUT_ADDRESS)]
    for check in unusable:
        message = f"{check.keyword} does not know the address of a server from DNS"
        context.error("dns-pool-check", message, check, help_text=help_text, word=0)
    if not unusable and not any(map(_connects_to_server, pool.checks)):
        message = f"no check of dns_pool {pool.name} connects to its servers"
        context.error("dns-pool-check", message, pool, help_text=help_text, word=0)


def _connects_to_server(check: object) -> bool:
    return isinstance(check, model.ConnectOptions) and (check.connect_ip is None or bool(check.data_path))


RULES = (names_are_valid, records_fit, servers_are_checked)
