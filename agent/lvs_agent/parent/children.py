# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Declares the child processes: what each runs, when it is needed, and which messages of others it gets.

The parent knows them by these declarations alone. A child's modules are imported in it, when it starts, so that a file
that does not need them starts faster.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache, partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check

from ..ipc import direct_io
from ..ipc import messages as m
from ..plan.monitoring import dbus_enabled, snmp_settings
from ..plan.parent import VRRP_PARTS
from .child import ChildKind

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipc.channel import Channel
    from ..plan.checks import Plan
    from .options import Options


def kinds(options: Options, planned: Callable[[], Plan | None]) -> tuple[ChildKind, ...]:
    """The agent's child processes. planned: gives the latest plan of the virtual servers."""

    def checker(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
        from ..checker_process import child as checker_child  # noqa: PLC0415 - see _import_checker

        return checker_child.run(channel, document, resume, planned(), partial(_has_snmp, options=options))

    def snmp(channel: Channel, document: model.Document, _resume: Mapping[str, str]) -> int:
        from ..snmp_process import child as snmp_child  # noqa: PLC0415 - seldom wanted

        settings_of = partial(snmp_settings, option=options.snmp, socket=options.snmp_socket)
        return snmp_child.run(channel, document, settings_of, planned())

    def vrrp(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
        from ..vrrp_process import child as vrrp_child  # noqa: PLC0415 - see _import_vrrp

        return vrrp_child.run(channel, document, resume, line()[0], keep="vrrp" in options.keep)

    def peers(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
        from ..peers_process import child as peers_child  # noqa: PLC0415 - seldom wanted

        return peers_child.run(channel, document, resume, line()[1])

    line = cache(direct_io.open_line)  # between these two: opened before the first of them is forked

    def prepare_peers() -> None:
        line()

    def prepare_vrrp() -> None:
        line()
        _import_vrrp()

    to_checker = (
        m.Journal,
        m.VrrpStates,
        m.BfdStates,
        m.AskSettled,
        m.AskQuorums,
        m.PeerLedger,
        m.OwnPrimaries,
        m.PeerPrimaries,
        m.JudgeDrain,
        m.DrainJudged,
        m.Examine,
    )
    to_peers = (
        m.Journal,
        m.MastershipRequests,
        m.VrrpStates,
        m.Settled,
        m.ServiceHealth,
        m.Examined,
        m.Returning,
        m.TakingOver,
        m.PrepareStandby,
        m.PrepareTakeover,
        m.Standings,
        m.Relayed,
        m.Released,
        m.LoadedFile,
        m.OwnLedger,
        m.OwnPrimaries,
        m.TrackedPrimaries,
        m.ProposeDrain,
        m.DrainOpinion,
        m.Impaired,
    )
    to_vrrp = (
        m.Impaired,
        m.MastershipRequests,
        m.Returned,
        m.ExtendReturn,
        m.GiveWay,
        m.Compared,
        m.OwnPrimaries,
        m.TrackedPrimaries,
        m.PeerPrimaries,
        m.Advertise,
        m.Announce,
        m.Relayed,
        m.SuccessorPrepared,
        m.MayYield,
        m.HandedOver,
        m.TrackedChecks,
    )
    return (
        ChildKind(
            "checker",
            checker,
            _has_virtual_servers,
            to_checker,
            fills_table=True,
            in_keepalived=True,
            prepare=_import_checker,
        ),
        ChildKind("bfd", _bfd, _has_bfd_alone, in_keepalived=True),
        ChildKind("tracker", _tracker, _has_track_checks, (m.Quorums, m.ReplacedFailing)),
        ChildKind(
            "peers", peers, _has_peers, to_peers, stop_message=m.HandedOver(), prepare=prepare_peers, leaves_states=True
        ),
        ChildKind(
            "vrrp",
            vrrp,
            _has_vrrp,
            to_vrrp,
            advertises=True,
            states_as=m.VrrpStates,
            in_keepalived=True,
            prepare=prepare_vrrp,
        ),
        ChildKind("segment", _segment, _has_segment_watch),
        ChildKind("snmp", snmp, _has_snmp, (m.Event,), observes=True),
        ChildKind("dbus", _dbus, _has_dbus, (m.Event,), observes=True),
    )


# -- main functions ------------------------------------------------------------------


def _import_checker() -> None:
    """Not at the top: a file without virtual servers needs less memory."""
    from ..checker_process import child  # noqa: F401, PLC0415


def _import_vrrp() -> None:
    """Not at the top: a file without vrrp_instances starts in half the time."""
    from ..link import netlink_io  # noqa: PLC0415
    from ..vrrp_process import child  # noqa: F401, PLC0415

    netlink_io.link_message_class()


def _bfd(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
    from ..bfd_process import child as bfd_child  # noqa: PLC0415 - seldom wanted

    return bfd_child.run(channel, document, resume)


def _tracker(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
    from ..tracker_process import child as tracker_child  # noqa: PLC0415 - seldom wanted

    return tracker_child.run(channel, document, resume)


def _segment(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
    from .. import segment_process as segment_child  # noqa: PLC0415 - seldom wanted

    return segment_child.run(channel, document, resume)


def _dbus(channel: Channel, document: model.Document, _resume: Mapping[str, str]) -> int:
    from ..dbus_process import child as dbus_child  # noqa: PLC0415 - seldom wanted

    return dbus_child.run(channel, document)


# -- when they are wanted ------------------------------------------------------------


def _has_virtual_servers(document: model.Document, options: Options) -> bool:
    return options.checkers and bool(document.virtual_servers)


def _has_vrrp(document: model.Document, options: Options) -> bool:
    return options.vrrp and any(getattr(document, word) for word in VRRP_PARTS)


def _has_bfd_alone(document: model.Document, options: Options) -> bool:
    if not document.bfd_instances:
        return False
    from ..plan import bfd as plan_bfd  # noqa: PLC0415 - seldom wanted

    return plan_bfd.needs_own_process(document, vrrp=options.vrrp, checkers=options.checkers)


def _has_track_checks(document: model.Document, options: Options) -> bool:
    return options.vrrp and bool(track_check.list_tracked_checks(document))


def _has_peers(document: model.Document, options: Options) -> bool:
    if not options.vrrp or not effective.global_defs(document).peers:
        return False
    from ..plan import peers as plan_peers  # noqa: PLC0415 - seldom wanted

    return plan_peers.is_configured(document)


def _has_segment_watch(document: model.Document, _options: Options) -> bool:
    return bool(document.vrrp_instances) and effective.global_defs(document).segment_watch is not None


def _has_snmp(document: model.Document, options: Options) -> bool:
    return snmp_settings(document, option=options.snmp).any_enabled


def _has_dbus(document: model.Document, options: Options) -> bool:
    return options.vrrp and dbus_enabled(document)
