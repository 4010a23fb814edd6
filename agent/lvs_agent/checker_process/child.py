# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checker process: connects a Checker to the loop, to its scripts and to the messages of the parent."""

from __future__ import annotations

import contextlib
import gc
import logging
import os
from collections.abc import Iterable, Mapping
from functools import partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure

from ..checks.path_io import Paths
from ..damaged_state import list_damage
from ..ipc import handover_file as handover
from ..ipc import messages
from ..ipc.child_loop import follow_parent, freeze_heap
from ..ipvs.diff import diff
from ..ipvs.netlink_io import Ipvs
from ..loop import Loop
from ..notify.scripts import Scripts
from ..notify.supervision import Supervision
from ..plan import script_helper
from ..system import open_files_io
from .checker import Checker, Observers
from .commands import Commands
from .examiner import Examiner
from .group_marks_io import GroupMarks
from .host_io import Host
from .host_settings_io import find_blocked_servers, list_lost_settings, list_missing_rules, list_stuck_clients
from .inheritance import Inheritance
from .ledger_keeper import LedgerKeeper
from .local_node import LocalNode, drop_remote_servers
from .local_node_io import KERNEL
from .log_names import NameFilter
from .lvs_timeouts import LvsTimeouts
from .notices import list_left_out
from .problems import list_certificate_problems, list_problems
from .resets_io import Resets
from .tunnel_entries_io import TunnelEntries
from .udp_flows_io import UdpFlows
from .watches import Watches

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipc.channel import Channel
    from ..plan import checks as plan_checks

TABLE_LINGER = 1.0
"""Seconds that the table stays longer than the addresses when the parent is gone (see Parent.stop)."""


def release(state: Mapping[str, str]) -> None:
    """Restore the settings that a checker which has ended had changed. state: its last `handover`."""
    inheritance = Inheritance.parse(state)
    paths = Paths()
    paths.original.update(inheritance.accept_local)
    paths.restore()
    timeouts = LvsTimeouts()
    timeouts.configure(inheritance.timeouts)
    if timeouts.original is not None:
        with contextlib.suppress(OSError), Ipvs() as ipvs:
            timeouts.restore(ipvs)
    release_local_node(state)
    if inheritance.announces:
        from .announcements_io import release as withdraw  # noqa: PLC0415 - it imports pyroute2, and few need it

        withdraw()


def release_local_node(state: Mapping[str, str]) -> None:
    """Leave a backup that is a real server so that it serves without an agent, and any engine can follow.

    state: the last `handover` of a checker whose table has stayed.
    """
    inheritance = Inheritance.parse(state)
    keys = list(inheritance.local_services)
    node = LocalNode(KERNEL)
    node.owns_sysctl = inheritance.owns_backup_only
    if not keys and not node.owns_sysctl:
        return
    try:
        with Ipvs() as ipvs:
            try:
                table = ipvs.dump(keys)
                ipvs.apply(diff(table, drop_remote_servers(table, KERNEL.list_addresses())))
            finally:
                node.end_bypass(ipvs)
    except OSError as error:
        logging.getLogger("checker").error("backup_only or weights of 0 may be left on this backup: %s", error)


def _exit_if_kept(channel: Channel, checker: Checker) -> None:
    """With -I the table stays, also if the parent was killed and could not say so."""
    if handover.is_kept("checker", channel.handover_path):
        release_local_node(checker.handover())
        os._exit(0)


def run(
    channel: Channel,
    document: model.Document,
    resume: Mapping[str, str],
    planned: plan_checks.Plan | None = None,
    has_snmp: Callable[[model.Document], bool] = lambda _document: False,
) -> int:
    """Run the checker child until Stop, SIGTERM, or the parent's end; return the exit status.

    planned: an existing plan; blocks of the document that are unchanged since are not planned again. has_snmp: whether
    a document needs the SNMP process, the only receiver of this child's events.
    """
    open_files_io.raise_limit()
    gc.disable()
    loop = Loop()
    # It forks before the plan is made: later it would keep the old copy of each page that this process then changes.
    scripts = Scripts(insecure, on_demand=not script_helper.is_needed_by_checker(document))

    def on_verdicts(services: Iterable[str]) -> None:
        examiner.update(services)

    def on_replanned() -> None:
        examiner.configure()

    observers = Observers(channel.send, on_verdicts, on_replanned, has_snmp)
    checker = Checker(loop, document, Host.open(scripts, channel.handover_path), observers, planned)
    names = NameFilter(lambda: checker.plan.services)
    logging.getLogger("checker").addFilter(names)
    marks = GroupMarks(loop)
    keeper = LedgerKeeper(checker, channel.send)
    commands = Commands(checker, keeper, channel.send)
    examiner, resets = Examiner(checker, channel.send, find_blocked_servers), Resets(checker)
    watches, tunnels = Watches(checker, resets), TunnelEntries(checker)
    left_out = list_left_out(document, checker.document)

    def reload(document: model.Document) -> None:
        gc.disable()
        if not scripts.pid and script_helper.is_needed_by_checker(document):
            scripts.launch()
        names.former = checker.plan.services
        checker.reload(document)
        names.former = {}
        examiner.configure()
        left_out[:] = list_left_out(document, checker.document)
        marks.configure(document, checker.plan.services.values())
        gc.enable()
        checker.send_inheritance()

    follow_parent(
        channel,
        loop,
        reload,
        checker.status,
        problems=lambda: [
            *list_problems(checker.runner.context, len(checker.plan.checks)),
            *list_certificate_problems(checker.runner.context, checker.plan.services, checker.states),
            *checker.methods.list_problems(),
            *checker.settings.local_node.list_problems(),
            *checker.dns.list_problems(),
            *list_missing_rules(checker.document),
            *list_lost_settings(checker.document, services=checker.plan.services.values()),
            *list_stuck_clients(
                checker.document, {} if checker.sticky.expiry.is_suspended else checker.plan.services, checker.states
            ),
            *checker.pools.notices.notifier.list_problems(),
            *checker.repairs.list_problems(loop.now()),
            *checker.checks.primaries.list_problems(),
            *watches.piles.list_problems(),
            *resets.list_problems(),
            *tunnels.list_problems(),
            *marks.list_problems(),
            *keeper.list_problems(),
            *list_damage(checker.announcements.file if checker.announcements else None, checker.pings_file),
            *left_out,
        ],
        handlers={
            messages.Journal: lambda message: keeper.open(os.path.dirname(message.path)),
            messages.Request: commands.handle_request,
            messages.DrainJudged: commands.on_judged,
            messages.JudgeDrain: commands.judge_for_peer,
            messages.PeerPrimaries: lambda message: checker.checks.primaries.on_opinions(
                message.peer, message.opinions
            ),
            messages.OwnPrimaries: lambda message: checker.checks.primaries.inherit_records(message.records),
            messages.PeerLedger: keeper.on_peer_ledger,
            messages.VrrpStates: lambda message: checker.settings.on_vrrp_states(message.states),
            messages.AskSettled: examiner.answer_settled,
            messages.Examine: examiner.examine,
            messages.AskQuorums: lambda message: channel.send(checker.pools.report_quorums(message.services)),
            messages.BfdStates: lambda message: checker.runner.set_bfd_states(message.states),
        },
        first={messages.Journal, messages.OwnPrimaries, messages.VrrpStates},
        without_parent=handover.make_orphan_handler(
            loop, channel.handover_path, TABLE_LINGER, partial(_exit_if_kept, channel, checker)
        ),
    )
    checker.start(Inheritance.parse(resume))
    resets.resume()
    keeper.start()
    UdpFlows(checker).watch()
    watches.start()
    Supervision(loop, scripts, checker.pools.notices.notifier)
    examiner.configure()
    marks.configure(document, checker.plan.services.values())
    checker.send_inheritance()
    freeze_heap()
    channel.send(messages.Ready())
    loop.run()
    keeper.close()
    checker.stop()
    marks.remove()
    scripts.close()
    scripts.wait()
    return 0
