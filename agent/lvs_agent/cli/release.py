# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes what a killed agent left on this host; the unit's stop hook."""

from __future__ import annotations

import argparse
import contextlib
import os
import shlex
import sys
from functools import partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.engine import service_options

from ..control import agents
from ..ipc import handover_file
from ..parent import engines_io as engines
from ..parent import run_options
from ..system import namespaces_io, surroundings_io
from .operate import DONE, UNREADABLE, request_parser

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

NICENESS = -10
"""The service manager starts the next agent only after this command, and another director may have the addresses."""
_SERVES = "a process of the agent serves on and gives its addresses back itself"
_KEPT = "the VIPs stay, because the agent was started with --dont-release-vrrp"


def main(arguments: list[str], namespace: str | None = None) -> int:
    """Run `lvs-agent release`. namespace: the file's net_namespace, once that is known."""
    p = request_parser("release", "Remove FILE's VIPs from this host, unless an agent or keepalived serves here.")
    p.add_argument("file", help="a keepalived.conf")
    p.add_argument(
        "--started-with", nargs=argparse.REMAINDER, help="the options of run, of which -f, -i, -s, -V, -I apply"
    )
    p.set_defaults(complete=partial(_apply_run_options, p.get_default("complete")), namespace=namespace)
    options = p.parse_args(arguments)
    with contextlib.suppress(OSError):
        os.setpriority(os.PRIO_PROCESS, 0, NICENESS)
    path = handover_file.path_of(options.socket)
    keeps_vrrp = options.dont_release_vrrp or _has_kept("vrrp", path)
    keeps_ipvs = options.dont_release_ipvs or _has_kept("checker", path)
    reason = _find_reason_to_keep(options.socket, options.file, keeps_ipvs=keeps_ipvs)
    if reason and os.access(options.file, os.R_OK):  # the children of a killed parent wait only 10 s for the next one
        print(reason)
        return DONE
    from .check import read  # noqa: PLC0415 - the language and pyroute2 take nine tenths of the time

    config = read(options.file, options.config_id)
    if reason or config is None:
        return UNREADABLE
    if config.document.net_namespace and not options.namespace:  # another engine may serve there
        return main(arguments, config.document.net_namespace)
    if not keeps_vrrp:
        _release_vrrp(config.document, path)
    if not handover_file.serves("peers", path):
        _delete_peers_rules(config.document)
    _delete_tables(config.document)
    _release_finishing(path)
    print(_KEPT if keeps_vrrp else "nothing of it is left on this host")
    return DONE


def _apply_run_options(choose_socket: Callable[[argparse.Namespace], None], options: argparse.Namespace) -> None:
    """Read the file that the agent has read, as it did and in its network namespace."""
    if options.started_with is None:
        started = run_options.parse([*_read_service_options(), "-f", options.file])
    else:
        started = run_options.parse(["-f", options.file, *options.started_with])
    options.file, options.config_id = started.file, started.config_id
    options.dont_release_vrrp, options.dont_release_ipvs = started.dont_release_vrrp, started.dont_release_ipvs
    options.namespace = started.namespace or options.namespace
    if options.namespace:
        try:
            namespaces_io.enter(options.namespace)
        except OSError as error:
            print(f"lvs-agent: no network namespace {options.namespace}: {error.strerror}", file=sys.stderr)
            sys.exit(UNREADABLE)
    choose_socket(options)


def _read_service_options() -> list[str]:
    """In a stop hook, the options from the unit's environment files; none if no agent can have started with them."""
    if not _is_stop_hook():
        return []
    try:
        words = [word for name in service_options.FILES.values() for word in shlex.split(os.getenv(name, ""))]
        list(run_options.split(words))
    except ValueError:
        return []
    return words


def _is_stop_hook() -> bool:
    return "SERVICE_RESULT" in os.environ


def _has_kept(child: str, path: str) -> bool:
    """In a stop hook, whether the agent says that it had -V or -I, as from a drop-in. path: the handover file."""
    return _is_stop_hook() and handover_file.is_kept(child, path)


def _find_reason_to_keep(socket_path: str, file: str, *, keeps_ipvs: bool = False) -> str:
    """Why the addresses stay, or ''. Restores the settings of a checker that has ended, unless an engine serves.

    keeps_ipvs: those settings stay too (-I), except those that would keep another engine from forwarding.
    """
    try:  # a start refused because another engine serves must not remove its addresses
        engines.refuse_keepalived((True, False))
        engines.take_lock(socket_path, None)
        _refuse_other_agents(file)
    except engines.EngineRunningError as error:
        return f"nothing is removed: {error}"
    path = handover_file.path_of(socket_path)
    report = {} if handover_file.serves("checker", path) else handover_file.last_report("checker", path)
    if report:
        from ..checker_process import child as checker_child  # noqa: PLC0415 - see main

        if keeps_ipvs:
            checker_child.release_local_node(report)
        else:
            checker_child.release(report)
    return _SERVES if handover_file.serves("vrrp", path) else ""


def _refuse_other_agents(file: str) -> None:
    """Raise EngineRunningError if an agent with another lock runs VRRP from this file in this network namespace."""
    for record in agents.list_running():
        is_same = record.namespace == surroundings_io.read_namespace() and record.is_called(file)
        if is_same and handover_file.serves("vrrp", handover_file.path_of(record.socket_path)):
            raise engines.EngineRunningError(engines.describe_agent(record.pid))


def _release_vrrp(document: model.Document, path: str) -> None:
    """Stop its units, remove its addresses, routes and rules, and restore the sysctls. path: the handover file."""
    from ..vrrp_process import child as vrrp_child  # noqa: PLC0415 - see main
    from ..vrrp_process import sysctls  # noqa: PLC0415 - see main

    vrrp_child.release(document, path)
    sysctls.restore(handover_file.last_report("vrrp", path))


def _delete_peers_rules(document: model.Document) -> None:
    """Delete the rules of active_active, the sync daemon and conntrackd, and the filters of a switch."""
    from ..peers.takeover_filter_io import Rules  # noqa: PLC0415 - see main
    from ..peers_process import sync_unicast  # noqa: PLC0415 - see main
    from ..plan import peers as plan_peers  # noqa: PLC0415 - see main
    from ..plan import shares as plan_shares  # noqa: PLC0415 - see main
    from ..shares import lease_io  # noqa: PLC0415 - see main

    for shared in plan_shares.plan(document):
        lease_io.delete_tables(shared.rules.table)
    if plan_peers.is_configured(document):
        Rules().remove_leftovers()
    if path := plan_peers.plan_sync_path(document):
        sync_unicast.remove_leftovers(path)
    if document.global_defs and document.global_defs.conntrack_sync:
        from ..conntrackd.settings import NO_RULES  # noqa: PLC0415 - see main
        from ..system import nftables_io  # noqa: PLC0415 - see main

        nftables_io.remove(NO_RULES)


def _delete_tables(document: model.Document) -> None:
    from ..plan.parent import list_tables  # noqa: PLC0415 - see main
    from ..system import nftables_io  # noqa: PLC0415 - see main

    for table in list_tables(document):
        nftables_io.remove(table)


def _release_finishing(path: str) -> None:
    """Remove the routes and rules of `finish_timeout`, unless a process still uses them. path: the handover file."""
    from ..peers_process import lingering_io  # noqa: PLC0415 - see main

    lingering_io.release(path)
