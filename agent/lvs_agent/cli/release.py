# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes what a killed agent left on this host; the unit's stop hook."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..checker_process import child as checker_child
from ..ipc import handover_file
from ..parent import engines_io as engines
from ..vrrp_process import child as vrrp_child
from ..vrrp_process import sysctls
from .check import OK, UNREADABLE, read
from .operate import asking

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


def main(arguments: list[str]) -> int:
    """Run `lvs-agent release`."""
    p = asking("release", "Remove FILE's virtual addresses from this host, unless an agent or keepalived serves here.")
    p.add_argument("file", help="a keepalived.conf")
    options = p.parse_args(arguments)
    config = read(options.file)
    if config is None or config.document is None:
        return UNREADABLE
    print(release(config.document, options.socket))
    return OK


def release(document: model.Document, socket_path: str) -> str:
    """Remove a document's addresses, routes and rules, unless an agent serves here; return a text about the result."""
    try:  # a start refused because another engine serves must not remove its addresses
        engines.alone((True, False))
        engines.place(socket_path, engines.Identity(engines.namespace()), fixed=True)
    except engines.Runs as error:
        return f"nothing is removed: {error}"
    path = handover_file.path_of(socket_path)
    if not handover_file.serves("checker", path):
        checker_child.release(handover_file.last_report("checker", path))
    if handover_file.serves("vrrp", path):
        return "a process of the agent serves on and gives its addresses back itself"
    vrrp_child.release(document)
    sysctls.restore(handover_file.last_report("vrrp", path))
    return "nothing of it is left on this host"
