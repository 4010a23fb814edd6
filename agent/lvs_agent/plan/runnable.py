# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the scripts from a document that cannot run on this host, as keepalived does. Pure.

Instances that track such a script are not in FAULT, a server with such a MISC_CHECK has only its other checks, and such
a notify script is not run. `lvs-agent check` warns of each (missing-script, unusable-script).
"""

from __future__ import annotations

from dataclasses import fields, is_dataclass, replace
from typing import TYPE_CHECKING, Any, Callable, TypeVar, Union

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import scripts
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine, Refusal
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import Document, Script

    Block = TypeVar("Block")
    Tracker = TypeVar("Tracker", bound=Union[model.VrrpInstance, model.VrrpSyncGroup])

_READERS = ("notify_fifo_script", "vrrp_notify_fifo_script", "lvs_notify_fifo_script")
_PROCESS = ("startup_script", "shutdown_script", *_READERS)
_SERVICE = ("quorum_up", "quorum_down", "failover_up", "failover_down")
_STATES = ("notify", "notify_master", "notify_backup", "notify_fault", "notify_stop")
_INSTANCE = (*_STATES, "notify_deleted", "notify_master_rx_lower_pri", "acquire", "verify")
_KEPT_EMPTY = ("notify_deleted", "acquire", "verify")
"""The first is valid without a script. The others then fail, because nobody could reach a master that skips them."""


def filter_runnable(document: Document, machine: Machine) -> tuple[Document, tuple[str, ...]]:
    """The document with runnable scripts only, with full program paths; and a text for each removed script."""
    checker = _Scripts(document, machine)
    glob = None if document.global_defs is None else checker.filter_block(document.global_defs, _PROCESS)
    runnable = tuple(
        block for block in (checker.filter_block(each, ("script",)) for each in document.vrrp_scripts) if block.script
    )
    removed = frozenset(each.name for each in document.vrrp_scripts if each.script) - {each.name for each in runnable}
    changed: dict[str, Any] = {
        "global_defs": glob,
        "vrrp_scripts": runnable,
        "vrrp_instances": tuple(
            _untracked(checker.filter_block(each, _INSTANCE), removed) for each in document.vrrp_instances
        ),
        "vrrp_sync_groups": tuple(
            _untracked(checker.filter_block(each, _STATES), removed) for each in document.vrrp_sync_groups
        ),
        "virtual_servers": tuple(checker.filter_virtual_server(each) for each in document.virtual_servers),
    }
    replaced = {name: value for name, value in changed.items() if not _unchanged(value, getattr(document, name))}
    return (replace(document, **replaced) if replaced else document), tuple(checker.refused)


def without_unrunnable_scripts(document: Document, log: Callable[[str, str], None]) -> Document:
    """The document with the scripts that run on this host. log: a logger's method, called for each removed script."""
    document, refused = filter_runnable(document, Machine())
    if effective.global_defs(document).set_supplementary_groups:
        document = grouped(document)
    for each in refused:
        log("not run: %s", each)
    return document


def list_unrunnable_notifiers(document: Document, machine: Machine) -> list[Finding]:
    """Return a problem for each notify, quorum or FIFO script that is left out because it cannot be run."""
    checker = _Scripts(document, machine)
    checker.filter_block(effective.global_defs(document), _READERS)
    for instance in document.vrrp_instances:
        checker.filter_block(instance, _INSTANCE)
    for group in document.vrrp_sync_groups:
        checker.filter_block(group, _STATES)
    for service in document.virtual_servers:
        checker.filter_block(service, _SERVICE)
        for server in (*service.real_servers, *service.backup_real_servers):
            checker.filter_block(server, ("notify_up", "notify_down"))
    texts = dict.fromkeys(checker.refused)
    return [make_finding("notify-script-left-out", "", f"{text}; it is not run until a reload") for text in texts]


def explain_removals(document: Document, remaining: Document, machine: Machine) -> dict[str, str]:
    """Why each vrrp_script of the document is not in `remaining`, by name."""
    glob, names, reasons = effective.global_defs(document), {each.name for each in remaining.vrrp_scripts}, {}
    for block in document.vrrp_scripts:
        if block.script is not None and block.script.argv and block.name not in names:
            run = machine.runs(block.script, scripts.owner(glob, block), secure=bool(glob.enable_script_security))
            reasons[block.name] = run.reason if isinstance(run, Refusal) else "it could not be run a moment ago"
    return reasons


def grouped(block: object) -> Any:
    """Put a colon before each group that scripts run as, which adds the user's supplementary groups."""
    if isinstance(block, tuple):
        items = tuple(grouped(each) for each in block)
        return block if _unchanged(items, block) else items
    if isinstance(block, (model.UserGroup, model.Script)) and block.user:
        return replace(block, group=f":{(block.group or '').lstrip(':')}")
    if not is_dataclass(block):
        return block
    changed = {each.name: grouped(getattr(block, each.name)) for each in fields(block)}
    changed = {name: value for name, value in changed.items() if value is not getattr(block, name)}
    return replace(block, **changed) if changed else block  # type: ignore[type-var]


def _unchanged(one: object, other: object) -> bool:
    if isinstance(one, tuple) and isinstance(other, tuple):
        return len(one) == len(other) and all(item is other_item for item, other_item in zip(one, other))
    return one is other


class _Scripts:
    """Looks up scripts on the machine, each only once."""

    def __init__(self, document: Document, machine: Machine) -> None:
        self.refused: list[str] = []
        self._glob, self._machine = effective.global_defs(document), machine
        self._cache: dict[tuple[Script, model.UserGroup | None], Script | Refusal] = {}

    def filter_block(self, block: Block, words: tuple[str, ...]) -> Block:
        """The block with the scripts of these keywords replaced by runnable ones, or removed."""
        by_name: dict[str, Script | None] = {}
        for word in words:
            script: Script | None = getattr(block, word)
            if script is None or not script.argv:
                continue
            run = self._runs(script, scripts.owner(self._glob, block))
            if isinstance(run, Refusal):
                self.refused.append(f"{_name(block)}{word} {script.argv[0]}: {run.reason}")
                by_name[word] = model.Script(()) if word in _KEPT_EMPTY else None
            elif run is not script:
                by_name[word] = run
        return replace(block, **by_name) if by_name else block  # type: ignore[type-var]

    def _runs(self, script: Script, owner: model.UserGroup | None) -> Script | Refusal:
        cached = self._cache.get((script, owner))
        if cached is None:
            cached = self._machine.runs(script, owner, secure=bool(self._glob.enable_script_security))
            self._cache[script, owner] = cached
        return cached

    def filter_virtual_server(self, block: model.VirtualServer) -> model.VirtualServer:
        """A virtual server and its real servers with runnable scripts only."""
        block = self.filter_block(block, _SERVICE)
        backups = tuple(self._server(each) for each in block.backup_real_servers)
        if not _unchanged(backups, block.backup_real_servers):
            block = replace(block, backup_real_servers=backups)
        servers = tuple(self._server(each) for each in block.real_servers)
        return block if _unchanged(servers, block.real_servers) else replace(block, real_servers=servers)

    def _server(self, block: model.RealServer) -> model.RealServer:
        if block.notify_up is not None or block.notify_down is not None:
            block = self.filter_block(block, ("notify_up", "notify_down"))
        if not any(check.__class__ is model.MiscCheck for check in block.checks):
            return block
        checks = tuple(
            self.filter_block(c, ("misc_path",)) if isinstance(c, model.MiscCheck) else c for c in block.checks
        )
        checks = tuple(c for c in checks if not isinstance(c, model.MiscCheck) or c.misc_path is not None)
        return block if _unchanged(checks, block.checks) else replace(block, checks=checks)


def _name(block: object) -> str:
    name = getattr(block, "name", "")
    return f"{name}: " if name else ""


def _untracked(block: Tracker, removed: frozenset[str]) -> Tracker:
    if not any(track.name in removed for track in block.track_script):
        return block
    return replace(block, track_script=tuple(track for track in block.track_script if track.name not in removed))
