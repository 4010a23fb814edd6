# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One shared address on this director: collects the inputs of shares/machine.py, and applies its decisions."""

from __future__ import annotations

import logging
import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Callable

from ..peers.returning import SILENCE
from ..shares import machine
from ..shares.agreement import CELLS
from ..shares.beacon import Beacon
from ..shares.fallback import Election
from ..shares.machine import Inputs, Phase, Share
from ..shares.rules import LEASE
from .share_rules import ShareRules, State

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.shares import SharedRouter
    from ..shares.agreement import ShareState
    from .sharing_io import Kernel

log = logging.getLogger("peers")

RENEW_INTERVAL = 0.7
"""Seconds after which the rules are renewed and a beacon is sent."""
BEACON_TTL = 1.2
"""Seconds in which the next beacon of a working director arrives."""
STEADY_PERIOD = 0.3
"""Seconds after a virtual router left FAULT in which the VRRP process may report that it waits for connections."""
DEAF_TIMEOUT = 4.0
"""Seconds without a beacon of a linked director after which the switch does not send the clients' frames here."""
RETRY_INTERVAL = 5.0
"""Seconds between two attempts to set rules that failed."""
ANNOUNCE_PERIOD, ANNOUNCE_INTERVAL = 3.0, 5.0
"""The leader announces the addresses at each renewal for so long after an agreement, and then at this interval."""
PROTECTION_TIMEOUT = 1.0
"""The most seconds for which new clients wait for the filter that protects their youngest connections."""
BACKLOG_PERIOD = 0.5
"""Seconds after a stall of this process in which messages may have waited for it, and so be out of date."""
NOTICE_DELAY = 0.6
"""Seconds from an advert until another director has dropped its clients: one update of each of its two processes."""
MAX_SENDERS = 64


@dataclass(frozen=True)
class Context:
    """What is the same for all shared addresses. peers: the number of other directors in the file."""

    name: str
    process: str
    has_key: bool
    peers: int


class SharedAddress:
    """`on_change` asks for an update; `on_gain` is called before clients of another director come here, and calls back
    when they may.
    """

    def __init__(
        self,
        loop: Loop,
        kernel: Kernel,
        plan: SharedRouter,
        on_change: Callable[[], None],
        on_gain: Callable[[Callable[[], None]], None],
    ) -> None:
        self._loop, self._kernel, self._on_change, self._on_gain = loop, kernel, on_change, on_gain
        self.plan, self.share, self.election = plan, Share(), Election()
        self.rules = ShareRules(kernel, self._on_nft_ended)
        self.error = ""
        """Why the kernel cannot be set."""
        self.leader_at = self._resumed_at = self._master_beacon_at = -math.inf
        self._beacons: dict[bytes, tuple[Beacon, float]] = {}
        self._claimed_at: dict[str, float] = {}
        """By director on the link: when it may last have renewed its lease, unless its beacon has denied any claim."""
        self._followers: set[str] = set()
        """The directors to which the last other leader gave clients."""
        self.rivals: dict[str, float] = {}
        """By director on the link: since when it is VRRP master, and this one too."""
        self._sent = Beacon(plan.key)
        self._dirty = True
        """Whether an earlier process may have left rules or addresses."""
        self._is_established = False
        """Whether the rules have accepted all cells of the share since they were installed."""
        self._is_leading = self._unseen_claim = False
        self._gain_at: float | None = None
        """When the rules accept the cells that the share has gained."""
        self._active_since = self._listening_since = math.inf
        self._master_since = -math.inf
        """Infinite in BACKUP and FAULT; minus infinite if it became MASTER before this process started."""
        self._renewed_at = self._heard_at = self._failed_at = self._announced_at = self._changed_at = -math.inf

    def update(self, context: Context, election: Election, others: Mapping[str, ShareState], *, willing: bool) -> None:
        """Decide, and change the kernel accordingly."""
        now, self.election = self._loop.now(), election
        if self._dirty and election.state in ("", "INIT"):
            return  # the VRRP process may be serving the address
        due = now - self._renewed_at >= RENEW_INTERVAL
        if now - self._renewed_at >= LEASE:  # it was stuck, and the beacons that it knows are out of date
            self._listening_since = now
            self._resumed_at = now if self._renewed_at > -math.inf else self._resumed_at
        if self._dirty or (self.share.phase is not Phase.ABSENT and now - self._renewed_at >= LEASE):
            self.reset()  # the others may have taken the cells of a process that was stuck
        if due:
            self._check_kernel(now)
            masters = (name for name, each in others.items() if each.master and election.state == "MASTER")
            self.rivals = {name: self.rivals.get(name, now) for name in masters}
        before, had_own_mac = self.share, self.rules.has_own_mac
        inputs = self._collect(context, others, now, willing=willing)
        self.share = machine.step(before, inputs, now)
        if not self._apply(before, others, now, renew=due):
            self.reset()
            self._on_change()
        if self._loop.now() - now >= LEASE:
            return
        if due:
            self._renewed_at = now
        self._send_beacon(context, due=due)
        was_leading = self._is_leading
        self._is_leading = self.share.phase is Phase.LEADING and self.share.agreed and self._is_established
        if self._is_leading:
            self._announce(now, due=due, changed=not was_leading or had_own_mac is not self.rules.has_own_mac)

    def is_served(self, now: float) -> bool:
        """Whether all clients are served, or will be in a moment."""
        return self._is_established and self.share.is_served(now)

    @property
    def is_blocked(self) -> bool:
        """Whether it has no rules, and as a new master would have to wait before it sets them."""
        return self._unseen_claim and self.share.phase is Phase.ABSENT and self._master_since > -math.inf

    def reset(self, configured: Collection[str] | None = None) -> None:
        """Accept nobody. A MASTER leaves its addresses, or those still `configured`, to the VRRP process."""
        texts = self.plan.rules.addresses
        kept = () if self.election.state != "MASTER" else texts if configured is None else configured
        self.rules.remove(self.plan, tuple(one for one, text in zip(self.plan.addresses, texts) if text not in kept))
        if self.share.phase is not Phase.ABSENT:
            log.info("%s: this director does not share it any more", self.plan.key)
        self.share, self._dirty = machine.withdraw(self.share), False
        self._is_established, self._gain_at = False, None

    def close(self, context: Context, configured: Collection[str] = ()) -> None:
        """Remove all that was set, and let the others know that they can take the clients."""
        self.reset(configured)
        self._send_beacon(context, due=False)
        self._kernel.stop_listening(self.plan)

    # inputs

    def on_report(self, name: str, report: ShareState) -> None:
        """Take a director's report. If its link ends, it may keep its clients, whether or not its beacons arrive."""
        if report.master:
            self.leader_at = self._loop.now()
        if report.agreed and report.weights:
            self._followers = report.weights.keys() - {name}
        if report.weight and report.proposal and (name in self._claimed_at or len(self._claimed_at) < MAX_SENDERS):
            # without beacons, nothing will show that it renews its lease after the link has ended, and then gets stuck
            is_seen = any(each.name == name for each in self.find_beacons(BEACON_TTL))
            self._claimed_at[name] = self._loop.now() + (0.0 if is_seen else LEASE)

    def forget_claim(self, name: str) -> None:
        """A director has removed its rules. Its last beacon says so too, but may have overtaken an earlier report."""
        self._claimed_at.pop(name, None)

    def _on_beacon(self, sender: bytes, beacon: Beacon) -> None:
        if beacon.address != self.plan.key:
            return
        if not beacon.claims:
            self._claimed_at.pop(beacon.name, None)
        before, _at = self._beacons.pop(sender, (None, 0.0))
        self._heard_at = self._loop.now()
        self._beacons[sender] = (beacon, self._heard_at)
        if beacon.master:
            self._master_beacon_at = self._heard_at
        if len(self._beacons) > MAX_SENDERS:
            del self._beacons[next(iter(self._beacons))]
        elif beacon != before:
            self._on_change()

    def find_beacons(self, max_age: float) -> list[Beacon]:
        """The latest beacon of each other director, if it is recent."""
        now = self._loop.now()
        return [beacon for beacon, at in self._beacons.values() if now - at < max_age]

    def _check_kernel(self, now: float) -> None:
        if self.error and now - self._failed_at < RETRY_INTERVAL:
            return
        error = self._kernel.listen(self.plan, self._on_beacon) if self.election.state in ("MASTER", "BACKUP") else ""
        if self.error and not error:
            self._failed_at = math.inf  # until the result is there
            self._kernel.probe(self.plan, self._on_nft_ended)
        else:
            self._set_error(error)

    def _on_nft_ended(self, error: str) -> None:
        self._set_error(error)
        self._on_change()

    def _collect(self, context: Context, others: Mapping[str, ShareState], now: float, *, willing: bool) -> Inputs:
        if self.election.state not in ("MASTER", "BACKUP"):
            self._active_since = math.inf
        elif self._active_since > now:
            self._active_since = self._listening_since = now
            self._check_kernel(now)
        if not others and (self.election.state == "MASTER" or self.share.cells):  # there is nobody to hear
            self._heard_at = now
        # the leader may have given this director's cells to others since it wrote that all agree
        backlog = self.leader_at < self._resumed_at + BACKLOG_PERIOD and any(each.master for each in others.values())
        # a director that is stuck sends no beacon, and accepts its clients until its lease ends
        starting = now - self._listening_since < LEASE and len(others) < context.peers
        # while the master serves alone no client waits, and each new proposal would cancel all installations
        waits_for_nft = (
            self.rules.is_slow(now)
            and self.election.state == "BACKUP"
            and not any(each.plain for each in others.values())
        )
        if self.election.state == "MASTER":
            self._master_since = min(self._master_since, now)
        elif self.election.state in ("BACKUP", "FAULT"):  # a restarted VRRP process passes through INIT
            self._master_since = math.inf
        self._unseen_claim = self._has_unseen_claim(context, others, now)
        return Inputs(
            context.name,
            context.process,
            self.election,
            weight=0 if self.error or self._is_deaf(now) else self.plan.weight,
            willing=willing and now - self._active_since >= STEADY_PERIOD and not (waits_for_nft or backlog),
            others=others,
            leader_at=self.leader_at,
            unlinked_claim=self._unseen_claim or starting or self._has_unlinked_claim(others, now),
            unlinked_master=any(each.master and each.name not in others for each in self.find_beacons(BEACON_TTL)),
            election_timeout=self.plan.master_timeout,
            broken=bool(self.error),
            starting=starting,
            backlog=backlog,
        )

    def _has_unlinked_claim(self, others: Collection[str], now: float) -> bool:
        for name, at in self._claimed_at.items():
            if now - at < SILENCE and name not in others:
                return True
        return any(each.claims and each.name not in others for each in self.find_beacons(SILENCE))

    def _has_unseen_claim(self, context: Context, others: Collection[str], now: float) -> bool:
        """Whether a director without link and beacons may accept clients until it notices that this one is master."""
        if len(others) == context.peers:
            return False
        since = min(self._master_since, now)
        known = {context.name, *others, *(each.name for each in self.find_beacons(BEACON_TTL))}
        if len(known) > context.peers:
            return False
        noticed_at = max(since, self.leader_at + machine.MASTER_EVIDENCE_DELAY + self.plan.advert_int)
        if now < noticed_at + NOTICE_DELAY and not self._followers <= known:
            return True
        if self.share.phase is not Phase.ABSENT:
            return False
        advert_at, seen_at = self.election.advert_at, max(self.leader_at, self._master_beacon_at)
        if advert_at > seen_at + BEACON_TTL and now - advert_at < self.plan.master_timeout:  # only adverts were heard
            return True
        return now - seen_at >= self.plan.master_timeout and now < since + NOTICE_DELAY

    def _is_deaf(self, now: float) -> bool:
        return now - self._heard_at >= DEAF_TIMEOUT

    # effects

    def _apply(self, before: Share, others: Mapping[str, ShareState], now: float, *, renew: bool) -> bool:
        """Make the kernel match the share; return whether it does."""
        share = self.share
        if share.phase is Phase.ABSENT or self.error:  # with an error, rules would answer ARP for a deaf director
            if before.phase is not Phase.ABSENT:
                self.reset()
            self.share = replace(share, phase=Phase.ABSENT)
            return True
        cells = self._select_cells(now, alone=not others)
        # Without beacons nothing shows that the switch delivers frames to the shared MAC address, and one director
        # alone does not need it.
        serves_all = share.phase is Phase.LEADING and len(cells) == CELLS
        own_mac = serves_all and not self.find_beacons(DEAF_TIMEOUT)
        error = self.rules.apply(self.plan, cells, now, renew=renew, own_mac=own_mac)
        self._is_established = self.rules.state is State.WORKING and (self._is_established or cells is share.cells)
        self._set_error(error)
        return not error and self._loop.now() - now < LEASE  # else the decision is out of date

    def _select_cells(self, now: float, *, alone: bool) -> frozenset[int]:
        """The cells of the share, without those of other directors whose connections are not protected yet."""
        wanted, accepted = self.share.cells, self.rules.cells
        if (alone and not accepted) or wanted is accepted or wanted <= accepted:
            self._gain_at = None
            return wanted
        if self._gain_at is None:
            self._gain_at = now + PROTECTION_TIMEOUT
            self._on_gain(self._on_protected)
        if now < self._gain_at:
            return wanted & accepted
        if self.rules.state in (State.INSTALLED, State.WORKING):
            self._gain_at = None
        return wanted

    def _on_protected(self) -> None:
        if self._gain_at is not None:
            self._gain_at = -math.inf
            self._on_change()

    def _set_error(self, error: str) -> None:
        if error and error != self.error:
            log.error("active_active does not work here: %s", error)
        self.error, self._failed_at = error, self._loop.now()

    def _send_beacon(self, context: Context, *, due: bool) -> None:
        share = self.share
        # a director that has confirmed a proposal takes its cells whenever the leader's answer arrives
        confirmed = share.report is not None and bool(share.report.view) and context.name in share.weights
        claims = bool(share.cells) or (confirmed and share.report is not None and share.report.weights is None)
        master = share.report is not None and share.report.master
        beacon = Beacon(self.plan.key, context.name, claims, master, context.has_key)
        if beacon != self._sent or (due and share.report is not None):
            self._kernel.send_beacon(self.plan, beacon)
        self._sent = beacon

    def _announce(self, now: float, *, due: bool, changed: bool) -> None:
        """Neighbours may have a director's own MAC address from a fallback, here or in another partition."""
        if changed:
            self._changed_at, due = now, True
        if due and (now - self._changed_at < ANNOUNCE_PERIOD or now - self._announced_at >= ANNOUNCE_INTERVAL):
            self._announced_at = now
            self._kernel.announce(self.plan, own_mac=self.rules.has_own_mac)

    def explain_trouble(self) -> str:
        """Why this director does not take its part of the clients; '' if it does, or need not."""
        now, rules = self._loop.now(), self.plan.rules
        if self.error:
            return self.error
        if not self.election.state:
            return "the VRRP process does not report, so this director accepts no clients"
        if now - self._active_since < DEAF_TIMEOUT:
            return ""
        if self._is_deaf(now) and self.share.report is not None and self.share.report.view:
            return (
                f"the switch does not send frames for {rules.mac} to {rules.interface}, so this director gets no"
                " clients; where no switch can do that, use routers with ECMP instead of active_active"
            )
        if self.share.phase is Phase.ABSENT and self.election.state == "BACKUP":
            return "there is no agreement with the VRRP master, so this director accepts no clients"
        return ""
