# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for scripts that the target host does not run, and for missing programs."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .. import model
from ..model import effective
from .global_defs import scripts
from .machine import Machine, Refusal
from .shell_operators import find_operator

if TYPE_CHECKING:
    from .context import RuleContext

_NEEDED_COMMANDS = {"acquire_timeout": "acquire", "acquire_attempts": "acquire", "verify_interval": "verify"}


def scripts_run_here(context: RuleContext) -> None:
    """Report scripts that are not run. Each reason is reported once, because a missing user can concern many
    scripts."""
    if not isinstance(context.exists, Machine):
        return
    glob = effective.global_defs(context.document)
    reported: set[Refusal] = set()
    for block, word, script in scripts(context.document):
        if script is None or not script.argv or (script.argv[0].startswith("/") and not context.exists(script.argv[0])):
            continue  # scripts_exist reports missing files
        refusal = context.exists.runs(script, owner(glob, block), secure=bool(glob.enable_script_security))
        if not isinstance(refusal, Refusal) or refusal in reported:
            continue
        reported.add(refusal)
        code = "missing-script" if refusal.missing else "unusable-script"
        context.warning(code, f"{script.argv[0]} is not run: {refusal.reason}", block, word)
    missing = context.exists.lacks(glob.script_user)
    if missing and missing not in {one.reason for one in reported}:
        message = f"script_user: {missing}: only scripts that name another user are run"
        context.warning("unusable-script", message, glob, "script_user")


def list_tracked_scripts(document: model.Document) -> list[tuple[model.VrrpScript, model.Script]]:
    """Return the blocks that an instance or a sync group tracks, each with its command."""
    tracked = {track.name for instance in document.vrrp_instances for track in instance.track_script}
    tracked.update(track.name for group in document.vrrp_sync_groups for track in group.track_script)
    blocks = (block for block in document.vrrp_scripts if block.name in tracked)
    return [(block, block.script) for block in blocks if block.script is not None and block.script.argv]


def loses_tracked_script(document: model.Document, machine: Machine) -> bool:
    """Return whether an instance or a sync group tracks a script that this host would leave out."""
    glob = effective.global_defs(document)
    return any(
        isinstance(machine.runs(script, owner(glob, block), secure=bool(glob.enable_script_security)), Refusal)
        for block, script in list_tracked_scripts(document)
    )


def scripts_need_no_shell(context: RuleContext) -> None:
    """A script is started without a shell, so a pipe or a redirection is an argument, and what follows does not run."""
    for block, word, script in scripts(context.document):
        operator = find_operator(script.argv) if script else None
        if script and operator:
            message = f"no shell runs this command: '{operator}' and what follows are arguments of {script.argv[0]}"
            help_text = "put the commands into a script, or pass them as one argument to /bin/sh -c"
            context.warning("script-without-shell", message, block, word, help_text=help_text)


def commands_are_complete(context: RuleContext) -> None:
    """`verify` and the times belong to an `acquire`, and `send_from_vip` does not."""
    for block in context.document.vrrp_instances:
        if block.verify is not None and context.lacks(block, "acquire"):
            message = f"{block.name} has verify, and no acquire that could repair what it finds"
            help_text = "add acquire; to watch something on every director, use track_script"
            context.error("verify-without-acquire", message, block, "verify", help_text=help_text, word=0)
        if block.send_from_vip and block.acquire is not None:
            message = "acquire would send from the VIP before the VIP leads to this host, and get no response"
            help_text = "remove send_from_vip, and let the cloud translate the outgoing traffic"
            context.error("send-before-acquire", message, block, "send_from_vip", help_text=help_text)
        for word, needed in _NEEDED_COMMANDS.items():
            if getattr(block, word) is not None and context.lacks(block, needed):
                message = f"{word} has no effect without {needed}"
                context.warning("useless-option", message, block, word, help_text=f"add {needed}, or remove it", word=0)


def packets_can_be_dropped(context: RuleContext) -> None:
    """Without nft, instances that must drop packets to their addresses stay in FAULT."""
    dropping = [each for each in context.document.vrrp_instances if not effective.accept(context.document, each)]
    if not dropping or not isinstance(context.exists, Machine) or context.exists.has("nft"):
        return
    for block in dropping:
        message = (
            f"{block.name} would stay in FAULT: dropping packets to its addresses needs nft, which is not installed"
        )
        help_text = "install nftables, or remove no_accept" if block.no_accept else "install nftables, or write accept"
        context.warning("no-packet-filter", message, block, help_text=help_text)


def owner(glob: model.GlobalDefs, block: object) -> model.UserGroup | None:
    """The user for a script of this block without a user of its own."""
    if isinstance(block, (model.VrrpScript, model.MiscCheck)) and block.user is not None:
        return block.user
    return glob.script_user


RULES = (scripts_run_here, scripts_need_no_shell, commands_are_complete, packets_can_be_dropped)
