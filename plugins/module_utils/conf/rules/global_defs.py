# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for global settings: mail, scripts, tracked scripts and processes, BFD and garp groups."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from .. import model
from ..model import effective

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from .context import RuleContext

_SCRIPT_WORDS = (
    "notify",
    "notify_master",
    "notify_backup",
    "notify_fault",
    "notify_stop",
    "notify_deleted",
    "notify_master_rx_lower_pri",
)


def mail_has_a_server(context: RuleContext) -> None:
    """Mail needs a server and recipients."""
    glob = effective.global_defs(context.document)
    if glob.notification_email and glob.smtp_server is None:
        message = "mail cannot be sent, because no smtp_server is set"
        context.warning("mail-without-server", message, glob, "notification_email", help_text="smtp_server 127.0.0.1")
    if glob.smtp_auth_pass and not glob.smtp_starttls:
        message = "the password of the mail server would be sent unencrypted"
        context.error("mail-password-in-clear", message, glob, "smtp_auth_pass", help_text="@lvs_agent smtp_starttls")
    if glob.notification_email:
        return
    alert_settings: list[tuple[Declared, str]] = [
        (glob, word) for word in ("smtp_alert", "smtp_alert_vrrp", "smtp_alert_checker")
    ]
    alert_settings += [(block, "smtp_alert") for block in context.document.vrrp_instances]
    alert_settings += [(block, "smtp_alert") for block in context.document.vrrp_sync_groups]
    for block, word in alert_settings:
        if getattr(block, word):
            message = f"{word} is on, but notification_email has no addresses"
            context.warning("mail-to-nobody", message, block, word, help_text="notification_email { you@example.org }")
            return


def peers_have_a_key(context: RuleContext) -> None:
    """The link between directors needs a key."""
    glob = effective.global_defs(context.document)
    if glob.peers and not glob.peer_key:
        message = "the peer link has no key, so anyone who can reach its port could pose as a director"
        context.error("peer-without-key", message, glob, "peers", help_text="@lvs_agent peer_key 32 to 64 characters")
    if glob.ping_nodes and not glob.peers:
        message = "ping nodes are compared between directors, but no peer is configured"
        context.warning(
            "ping-node-alone",
            message,
            glob,
            "ping_nodes",
            help_text="@lvs_agent peer ADDRESS, and @lvs_agent peer_key KEY",
        )


def conntrack_sync_has_a_pair(context: RuleContext) -> None:
    """conntrackd copies from one master to one backup, and the peer link tells it which is which."""
    document = context.document
    glob, instances = effective.global_defs(document), document.vrrp_instances
    if not glob.conntrack_sync:
        return
    grouped = {name for group in document.vrrp_sync_groups[:1] for name in group.group or ()}
    has_one_master = len(instances) == 1 or grouped.issuperset(instance.name for instance in instances)
    if not glob.peer_key or not instances:
        cause, remedy = "a vrrp_instance and the peer link", "add them; in the short form, remove `peer_link: false`"
    elif len(glob.peers) > 1:
        cause, remedy = (
            f"a pair, but there are {len(glob.peers) + 1} directors",
            "conntrackd copies to one partner only",
        )
    elif not has_one_master or any(instance.active_active for instance in instances):
        cause = "one master for all VIPs"
        remedy = "put all instances into one sync group; in the short form, give no VIP its own `track` or `directors`"
    else:
        return
    context.error("conntrack-sync-unfit", f"conntrack_sync needs {cause}", glob, "conntrack_sync", help_text=remedy)


def scripts(document: model.Document) -> Iterator[tuple[Declared, str, model.Script | None]]:
    """(block, attribute, script) of every script in a file."""
    glob = document.global_defs
    if glob is not None:
        for word in ("startup_script", "shutdown_script"):
            yield glob, word, getattr(glob, word)
        for word in ("notify_fifo_script", "vrrp_notify_fifo_script", "lvs_notify_fifo_script"):
            yield glob, word, getattr(glob, word)
    for instance in document.vrrp_instances:
        for word in (*_SCRIPT_WORDS, "acquire", "verify"):
            yield instance, word, getattr(instance, word)
    for group in document.vrrp_sync_groups:
        for word in _SCRIPT_WORDS[:5]:
            yield group, word, getattr(group, word)
    for script in document.vrrp_scripts:
        yield script, "script", script.script
    for virtual in document.virtual_servers:
        yield virtual, "quorum_up", virtual.quorum_up
        yield virtual, "quorum_down", virtual.quorum_down
        yield virtual, "failover_up", virtual.failover_up
        yield virtual, "failover_down", virtual.failover_down
        for real in virtual.server_blocks:
            if real.notify_up is not None or real.notify_down is not None:
                yield real, "notify_up", real.notify_up
                yield real, "notify_down", real.notify_down
            for check in real.checks:
                if check.__class__ is model.MiscCheck:
                    yield check, "misc_path", check.misc_path


def scripts_exist(context: RuleContext) -> None:
    """Report scripts that do not exist on the target machine, if that is known."""
    if context.exists is None:
        return
    for block, word, script in scripts(context.document):
        if script is not None and script.argv and script.argv[0].startswith("/") and not context.exists(script.argv[0]):
            effect = "each run fails" if word in ("acquire", "verify") else "the engine continues without it"
            message = f"{script.argv[0]} does not exist: {effect}"
            context.warning("missing-script", message, block, word, help_text="install the script, or correct its path")


def script_security_is_enabled(context: RuleContext) -> None:
    """Without enable_script_security, root runs scripts from any directory."""
    glob = effective.global_defs(context.document)
    if glob.enable_script_security:
        return
    for block, word, script in scripts(context.document):
        if script is not None and script.argv:
            message = "scripts run without enable_script_security"
            help_text = "write enable_script_security and script_user in global_defs"
            context.note("no-script-security", message, block, word, help_text=help_text, word=0)
            return


def script_times_fit(context: RuleContext) -> None:
    """The timeout of a script should not exceed its interval."""
    for script in context.document.vrrp_scripts:
        interval = 1.0 if script.interval is None else script.interval
        if script.timeout is not None and script.timeout > interval:
            message = f"the timeout of {script.timeout:g} s is longer than the interval of {interval:g} s"
            context.warning(
                "timeout-above-interval", message, script, "timeout", help_text="a run may overlap the next"
            )


def processes_have_room(context: RuleContext) -> None:
    """quorum_max must not be smaller than quorum."""
    for process in context.document.vrrp_track_processes:
        minimum = process.quorum or 1
        if process.quorum_max is not None and process.quorum is not None and process.quorum_max < minimum:
            message = f"quorum_max {process.quorum_max} is below quorum {minimum}: the process never counts as up"
            context.error("quorum-range", message, process, "quorum_max")


def sessions_fit(context: RuleContext) -> None:
    """Both addresses of a BFD session must be of the same family, and each neighbour can have only one session."""
    seen: dict[str, model.BfdInstance] = {}
    for session in context.document.bfd_instances:
        source, neighbour = session.source_ip, session.neighbor_ip
        if source and neighbour and (":" in source) != (":" in neighbour):
            context.error(
                "family-mismatch", f"{source} and {neighbour} are in different address families", session, "source_ip"
            )
        if neighbour and neighbour in seen:
            line = context.line(seen[neighbour])
            message = f"there is already a BFD session with {neighbour}"
            help_text = f"the first session is in line {line}"
            context.tolerated("duplicate-neighbor", message, session, "neighbor_ip", help_text=help_text, whole=True)
            _leave_out_session(context, session.name)
        elif neighbour:
            seen[neighbour] = session
        if session.vrrp and session.checker:
            context.warning(
                "contradiction",
                "vrrp and checker contradict each other: each restricts the session to that one use",
                session,
                "checker",
                word=0,
            )


def _leave_out_session(context: RuleContext, name: str) -> None:
    """If a BFD session is left out, also leave out the references to it, like keepalived."""
    blocks: tuple[model.VrrpInstance | model.VrrpSyncGroup, ...] = (
        *context.document.vrrp_instances,
        *context.document.vrrp_sync_groups,
    )
    for block in blocks:
        for position, line in enumerate(block.track_bfd):
            if line.name == name:
                context.leave_out(block, "track_bfd", position)
    for check in context.named_checks():
        if isinstance(check, model.BfdCheck) and check.name == name:
            context.leave_out(check)


def garp_groups_are_complete(context: RuleContext) -> None:
    """A garp_group needs an interval and an interface."""
    for group in context.document.garp_groups:
        if group.garp_interval is None and group.gna_interval is None:
            context.warning("useless-block", "a garp_group without an interval is removed", group, word=0)
        elif group.interface is None and not group.interfaces:
            context.warning("useless-block", "a garp_group without interfaces changes nothing", group, word=0)


def reload_words_fit(context: RuleContext) -> None:
    """A FIFO script needs its FIFO."""
    glob = context.document.global_defs
    if glob is None:
        return
    for word in ("notify_fifo", "vrrp_notify_fifo", "lvs_notify_fifo"):
        if getattr(glob, f"{word}_script") is not None and getattr(glob, word) is None:
            context.warning("useless-option", f"{word}_script has no {word} to read", glob, f"{word}_script")


RULES = (
    mail_has_a_server,
    peers_have_a_key,
    conntrack_sync_has_a_pair,
    scripts_exist,
    script_security_is_enabled,
    script_times_fit,
    processes_have_room,
    sessions_fit,
    garp_groups_are_complete,
    reload_words_fit,
)
