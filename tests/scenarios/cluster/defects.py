# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults that the agent had or could have, to prove that the simulator finds them."""

from __future__ import annotations

import contextlib
from dataclasses import replace
from unittest import mock

from lvs_agent.checker_process.ledger_keeper import LedgerKeeper
from lvs_agent.peers import returning, trial
from lvs_agent.peers_process.directors import Directors
from lvs_agent.peers_process.handover import Handover
from lvs_agent.peers_process.ledgers import Ledgers
from lvs_agent.peers_process.share_rules import ShareRules
from lvs_agent.peers_process.shared_address import SharedAddress
from lvs_agent.shares import fallback, machine
from lvs_agent.system import liveness
from lvs_agent.vrrp import machine as vrrp_machine
from lvs_agent.vrrp.events import ConfigChanged, SetAddresses
from lvs_agent.vrrp.reasons import RULES, Offer, Reason
from lvs_agent.vrrp.router import State
from lvs_agent.vrrp_process.acquisitions import Acquisitions
from lvs_agent.vrrp_process.instance import VirtualRouter
from lvs_agent.vrrp_process.last_resort import LastResort
from lvs_agent.vrrp_process.link_reasons import LinkReasons
from lvs_agent.vrrp_process.refresh import Refresh


def _wait_for_idle_directors():
    find_blockers = returning.takeover_blockers

    def wrong(here, peers, since, now, **options):
        states = (peer.state for peer in peers.values() if returning.is_alive(peer, now))
        idle = not here.master and any(not (state.master or state.returning) for state in states)
        return find_blockers(here, peers, since, now, **options) + ("an idle director",) * idle

    return mock.patch.object(returning, "takeover_blockers", wrong)


def _change_inputs(**changes):
    step = machine.step
    return mock.patch.object(machine, "step", lambda share, inputs, now: step(share, replace(inputs, **changes), now))


def _serve_nobody_without_key():
    """Without a key the peers process does nothing, and reports that all is served."""
    update = SharedAddress.update
    return mock.patch.multiple(
        SharedAddress,
        update=lambda self, context, *rest, **more: context.has_key and update(self, context, *rest, **more),
        is_served=lambda self, now: not self.election.state or self.share.is_served(now),
    )


@contextlib.contextmanager
def _set_only_new_addresses():
    """And no repair sets the route again."""
    configure = vrrp_machine.TABLE[State.MASTER, ConfigChanged]

    def wrong(router, event, now):
        added = SetAddresses(tuple(set(event.settings.addresses) - set(router.settings.addresses)))
        after, effects = configure(router, event, now)
        return after, tuple(added if isinstance(effect, SetAddresses) else effect for effect in effects)

    table = mock.patch.dict(vrrp_machine.TABLE, {(State.MASTER, ConfigChanged): wrong})
    with table, _skip(VirtualRouter, "restore_routes"):
        yield


@contextlib.contextmanager
def _stay_silent_after_pause():
    """The master announces nothing, and the director that replaced it steps down without an advert."""
    step = vrrp_machine.step
    silence = mock.patch.multiple(
        vrrp_machine,
        _was_silent=lambda _router, _now: False,
        step=lambda router, event, now: step(replace(router, lost_master=False), event, now),
    )
    with silence, _skip(Refresh, "_check"):
        yield


@contextlib.contextmanager
def _fetch_nothing_after_partition():
    """The return of the link and the end of the other master each cause a fetch, and either one is enough."""
    with _skip(Handover, "catch_up"), _skip(Handover, "follow_rival"):
        yield


def _change_rule(reason, **changes):
    return mock.patch.dict(RULES, {reason: replace(RULES[reason], **changes)})


def ignore_requests_to_fetch():
    return _skip(Handover, "fetch_from_stopping")


def send_no_ledger():
    return _skip(Ledgers, "send_own")


def _skip(owner, name):
    return mock.patch.object(owner, name, return_value=None)


DEFECTS = {
    "idle-third-is-waited-for": _wait_for_idle_directors,
    "no-fallback": lambda: mock.patch.object(fallback, "step", lambda before, *_rest, master: (before, ())),
    "no-fetch-after-partition": _fetch_nothing_after_partition,
    "no-fetch-from-backups": lambda: _skip(Directors, "_check_failed_masters"),
    "no-partition-guard": lambda: _skip(Handover, "_update_partition_filter"),
    "unlinked-claims-are-ignored": lambda: _change_inputs(unlinked_claim=False),
    "backup-without-link-takes-all": lambda: mock.patch.dict(
        machine.TABLE, {(machine.Phase.HOLDING, machine.Situation.ELECTION): (machine.Phase.HOLDING, _take_all)}
    ),
    "keyless-director-serves-nobody": _serve_nobody_without_key,
    "no-ipvs-takes-address": lambda: _skip(LastResort, "report"),
    "stopped-vrrp-is-not-replaced": lambda: _skip(liveness, "diagnose"),
    "reload-loses-route": _set_only_new_addresses,
    "no-announcement-after-pause": _stay_silent_after_pause,
    "no-comparison": lambda: _skip(LinkReasons, "follow"),
    "reports-are-trusted": lambda: mock.patch.object(trial, "CONFIRMATIONS", 0),
    "standby-is-never-offered": lambda: _change_rule(Reason.STANDBY, offer=Offer.NONE),
    "no-acquire": lambda: _skip(Acquisitions, "on_moved"),
    "ledgers-are-not-merged": lambda: _skip(LedgerKeeper, "on_peer_ledger"),
    "floor-is-ignored": lambda: _change_rule(Reason.FAILS_OPEN, limit=254, offer=Offer.NONE),
    "no-refresh": lambda: _skip(Refresh, "_check"),
    "lone-master-keeps-shared-mac": lambda: _skip(ShareRules, "_select_mac"),
    "shared-mac-is-not-announced": lambda: _skip(SharedAddress, "_announce"),
}


def _take_all(_share, inputs):
    return machine.divide({inputs.name: 1})[inputs.name]
