# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for the sysctls with which a new master continues the connections of the former one.

With sloppy_tcp, IPVS schedules any TCP segment and not only a SYN (tcp_conn_schedule in ip_vs_proto_tcp.c). That saves
a connection if the scheduler chooses the same server as on the former master. Any other server resets it, before the
peer link can bring it. The sysctl holds for all services, so the role sets it only if all of them choose alike.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..model import effective
from . import lvs
from .redispatch import Obstacle

if TYPE_CHECKING:
    from .. import model
    from .context import RuleContext

PROMPT_MAXLEN = 44
"""The bytes of a sync message with one IPv4 connection. The kernel sends a message when the next connection does not
fit into it, so with this maxlen it holds back only the newest one (ip_vs_sync_conn in ip_vs_sync.c)."""


def has_prompt_sync(document: model.Document) -> bool:
    """Return whether the sync daemon sends each connection in a message of its own."""
    daemon = effective.sync_daemon(document)
    return daemon is not None and daemon.maxlen is not None and daemon.maxlen <= PROMPT_MAXLEN


def needs_sloppy_tcp(document: model.Document) -> bool:
    """Return whether the role sets net.ipv4.vs.sloppy_tcp for the keyword."""
    return any(server.sloppy_tcp for server in document.virtual_servers) and find_obstacle(document) is None


def find_obstacle(document: model.Document) -> Obstacle | None:
    """Return why two directors could choose different servers for one connection; None if they cannot."""
    for server in document.virtual_servers:
        has_choice = len(server.all_servers) > 1 or server.dns_pool is not None
        if effective.is_udp(server) or not has_choice or server.lvs_sched == "fo":
            continue
        name = f"virtual_server {lvs.name(server)}"
        if server.lvs_sched != "mh":
            harm = f"with {server.lvs_sched or 'wlc'}, a new master would send connections of {name} to other servers"
            return Obstacle(harm, f"add maxlen {PROMPT_MAXLEN} to lvs_sync_daemon, or write lvs_sched mh there")
        if effective.persistence_timeout(server, document.virtual_server_groups) and (server.mh_port or server.flag_2):
            harm = f"with mh-port, a new master would send persistent clients of {name} to other servers"
            return Obstacle(harm, "remove mh-port there")
    return None


def unknown_connections_can_continue(context: RuleContext) -> None:
    """The keyword needs the sysctl. Where that cannot be set, a prompt sync daemon does nearly as well."""
    asking = next((server for server in context.document.virtual_servers if server.sloppy_tcp), None)
    if asking is None:
        return
    obstacle = find_obstacle(context.document)
    message = "a crash of the master breaks the connections of its last seconds"
    if obstacle is not None and has_prompt_sync(context.document):
        return
    if obstacle is not None:
        message = f"sloppy_tcp has no effect, so {message}: {obstacle.harm}"
        context.warning("sloppy-tcp-obstacle", message, asking, "sloppy_tcp", help_text=obstacle.remedy)
    elif context.read_ipvs_sysctl("sloppy_tcp") == "0":
        context.warning("sloppy-tcp-off", message, asking, "sloppy_tcp", help_text="sysctl net.ipv4.vs.sloppy_tcp=1")


def quiet_connections_are_synchronised(context: RuleContext) -> None:
    """By default the kernel renews a backup's copy of a connection every 50 packets, however long those take."""
    document = context.document
    if effective.sync_daemon(document) is None or not document.virtual_servers:
        return
    if context.read_ipvs_sysctl("sync_refresh_period") == "0":
        message = "a backup forgets connections with few packets, so a failover breaks them"
        help_text = 'sysctl net.ipv4.vs.sync_refresh_period=1 net.ipv4.vs.sync_threshold="0 0"'
        context.note("quiet-connections", message, document.virtual_servers[0], help_text=help_text)


RULES = (unknown_connections_can_continue, quiet_connections_are_synchronised)
