# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for directors that announce their addresses to routers (announce_table).

The routers may move a connection to another director at any time, which must then choose the same real server.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..model import effective
from .lvs import name

if TYPE_CHECKING:
    from .context import RuleContext

HASH_SCHEDULERS = ("mh", "sh")
"""The schedulers that choose the real server by the client's address and port alone."""


def directors_choose_alike(context: RuleContext) -> None:
    """The scheduler must give the same real server on every director, and answers must not need the same director."""
    if effective.global_defs(context.document).announce_table is None:
        return
    for server in context.document.virtual_servers:
        if server.lvs_sched not in HASH_SCHEDULERS:
            message = (
                f"{name(server)}: with this scheduler, connections break when a router moves them to another director"
            )
            help_text = "use lvs_sched mh with mh-port, so that every director chooses the same real server"
            context.warning("announced-scheduler", message, server, "lvs_sched", help_text=help_text)
        if any(effective.forwarding(server, real).method == "NAT" for real in server.server_blocks):
            message = f"{name(server)}: with NAT, responses must pass the director that the router has chosen"
            help_text = "use lvs_method DR or TUN, so that real servers respond to clients directly"
            context.warning("announced-nat", message, server, "lvs_method", help_text=help_text)


RULES = (directors_choose_alike,)
