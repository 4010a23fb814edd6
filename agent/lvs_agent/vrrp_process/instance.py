# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One running virtual router: its state, prebuilt messages and counters, and the execution of its effects.

`prepare` encodes everything that a takeover sends when the configuration or the interface changes; `execute` only
sends. All decisions are made by the state machine (vrrp/machine.py). Long because the messages that it prepares and
those that it validates share its state.
"""

from __future__ import annotations

import errno
import logging
import math
from collections import Counter
from collections.abc import Hashable
from collections.abc import Set as AbstractSet
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from ..control import events
from ..link import state as link
from ..link.netlink_io import Batch, Netlink, batch
from ..vrrp import ah, handover, packet, trailer
from ..vrrp.events import Announce, Effect, Notify, RemoveAddresses, SendAdvert, SetAddresses
from ..vrrp.handover import Phase
from ..vrrp.router import OWNER, Settings, State, create, wake_at
from . import discards
from .announcements import Announcements
from .interface import Place, interfaces_of, read_place, text
from .kernel_writer import KernelWriter
from .reasons import Reasons
from .sending import Sending

if TYPE_CHECKING:
    from ..ipc import messages
    from ..plan.vrrp import Instance
    from ..vrrp.pacing import Pacer
    from ..vrrp.socket_io import AdvertSocket

log = logging.getLogger("lvs-agent")

LOG_PERIOD = 60.0
"""Seconds between two log lines about the same fault in a peer's packets; each line counts those left out."""


class VirtualRouter:
    """One vrrp_instance as it runs."""

    def __init__(
        self,
        plan: Instance,
        netlink: Netlink,
        pacer: Pacer,
        clock: Callable[[], float],
        send_to_parent: messages.Send = lambda _message: None,
    ) -> None:
        self.plan, self.clock = plan, clock
        self.place, self.interfaces = Place(), interfaces_of(plan)
        self.machine = create(plan.settings)
        self.causes: tuple[Cause, ...] = ()  # of FAULT, as reported to the state machine
        self.socket: AdvertSocket | None = None
        self.receives_on = plan.own.advert_interfaces[0]
        self.counters: Counter[str] = Counter()
        self.discards: Counter[str] = Counter()
        self.complaints: dict[str, tuple[float, int]] = {}
        self.socket_faults: tuple[Cause, ...] = ()
        self.kernel = KernelWriter(netlink)
        self.sending = Sending()
        self.announcements = Announcements(pacer, self.counters)
        self.announcer = pacer.announcer
        self.since = 0.0  # when the state was entered, in seconds since the epoch
        self.reasons = Reasons(send_to_parent)
        self.sequence = 0  # the highest AH sequence number sent or received
        self.identification = 0  # of IP packets that are signed with their header
        self.signed = 0  # auth_hmac's last sequence
        self.marks: trailer.Marks = ()
        self.last_advert: packet.ValidAdvert | None = None
        self.heard_at, self.heard_source = -math.inf, b""  # of the last advert that was no copy (advert_relay.py)
        self.on_advertised: Callable[[VirtualRouter, int], None] = lambda _router, _priority: None
        self.on_stranger: Callable[[VirtualRouter, bytes], None] = lambda _router, _source: None
        self.discarded: discards.Series | None = None
        self.peer_adverts = 0  # those that reached it from other directors, also discarded ones
        self._accepted: tuple[packet.Expect, packet.Datagram, packet.ValidAdvert] | None = None
        self._adverts: dict[tuple[int, bytes], bytes] = {}
        self._batches: dict[tuple[Hashable, bool], Batch] = {}
        self._all: dict[bool, Batch] = {}  # all addresses, by `remove`
        self._links: link.Links = {}
        self.phase: Phase | None = None
        """With `run`, this decides whether it has its addresses, and the state does not."""
        self._unwanted: list[tuple[Hashable, ...]] = []  # what it removes when its units have stopped

    # interface and addresses

    @property
    def virtual(self) -> frozenset[bytes]:
        """The packed virtual addresses, excluded ones too."""
        return frozenset(address.address for address in self.plan.addresses)

    def depends_on(self, names: AbstractSet[str]) -> bool:
        """Whether a change of these interfaces may concern it."""
        return bool(names) and (self.plan.source is not None or not self.interfaces.isdisjoint(names))

    def read_place(self, links: link.Links, vips: frozenset[bytes] = frozenset()) -> Place:
        """The interface's present index, MAC, source address and faults. vips: those of all instances."""
        return read_place(self.plan, links, vips, self.place.source)

    @property
    def keys(self) -> tuple[tuple[str, int, int], ...]:
        """The sockets it receives on; it sends on the first."""
        return tuple((name, self.plan.family, self.plan.protocol) for name in self.plan.own.advert_interfaces)

    def listen(self, links: link.Links) -> None:
        """Receive on its macvlan while that is up, else on the interface below: see vrrp_process/sockets.py."""
        below, *own = self.plan.own.advert_interfaces
        up = [name for name in own for each in (link.named(links, name),) if each is not None and each.flags & 1]
        self.receives_on = up[0] if up else below

    def settings(self) -> Settings:
        """The plan's settings with the interface's source address."""
        return replace(self.plan.settings, source=self.place.source)

    def missing(self, links: link.Links, *, untracked: bool = False) -> tuple[link.Address, ...]:
        """Virtual addresses that the kernel lacks, on existing interfaces and on those of our macvlans that are up."""
        own = {device.name for device in self.plan.devices}
        places = ((each, link.named(links, each.interface)) for each in self.plan.addresses)
        return tuple(
            each
            for each, interface in places
            if interface is not None
            and (each.address not in interface.packed or (interface.name in own and not interface.flags & link.IFF_UP))
            and (untracked or each not in self.plan.untracked)
        )

    @property
    def is_holder(self) -> bool:
        """Whether it is master, and does not wait for its addresses."""
        return self.machine.state is State.MASTER and self.phase in (None, Phase.HOLDING)

    def follow_phase(self, phase: Phase | None) -> None:
        """Make up for the effects that `execute` has held back."""
        was_holder, self.phase = self.is_holder, phase
        if phase in (None, Phase.STOPPED, Phase.STUCK):
            self.remove_unwanted()
        if self.is_holder and not was_holder:
            settings = self.plan.settings
            self._set(settings.addresses)
            self.execute(Announce(settings.addresses, settings.garp_master_repeat), lambda _notify: None)

    def remove_unwanted(self) -> None:
        """Remove the addresses that it has kept for its stopping units."""
        while self._unwanted:
            self._remove(self._unwanted.pop())

    def restore_routes(self, *, untracked: bool = False) -> None:
        """Set the routes and rules that are missing. untracked: also those with no_track."""
        if routes := self.plan.all_routes if untracked else self.plan.routes:
            self.kernel.restore_routes(self._batch(routes, remove=False))

    def restore(self, missing: tuple[link.Address, ...]) -> None:
        """Set all addresses of a master again and announce the `missing` ones to the neighbours."""
        left_out = self.plan.untracked.difference(missing)
        self._set(tuple(wanted for wanted in self.plan.settings.addresses if wanted not in left_out))
        back = tuple(each for each in missing if each not in self.kernel.refused)
        self.counters["addresses_restored"] += len(back)
        self.announcements.send(back, 1)

    def retry_removal(self) -> None:
        """Remove what the kernel has refused to remove."""
        self.kernel.remove(self._batch(tuple(self.kernel.removal_errors), remove=True))

    def _set(self, addresses: tuple[Hashable, ...]) -> None:
        if refused := self.kernel.add(self._batch(addresses, remove=False)):
            self.counters["address_errors"] += refused

    def _remove(self, addresses: tuple[Hashable, ...]) -> None:
        self.announcements.cancel(addresses)
        if refused := self.kernel.remove(self._batch(addresses, remove=True)):
            self.counters["address_errors"] += refused

    @property
    def own_faults(self) -> tuple[Cause, ...]:
        """Why it cannot take part although its interface is in order."""
        errors = (*self.kernel.refused.values(), *self.kernel.removal_errors.values())
        forbidden = (Cause(CauseKind.NO_PERMISSION),) if errno.EPERM in errors else ()
        return (*self.socket_faults, *self.sending.faults, *forbidden)

    def prepare(self, links: link.Links, is_router: Callable[[str], bool]) -> None:
        """Encode everything that any later state sends, so that a takeover only sends (docs/DESIGN.md, rule 7).

        is_router: whether an interface forwards IPv6.
        """
        self.kernel.prefix = f"({self.plan.name}) "
        self._links, self.interfaces = links, interfaces_of(self.plan)
        self._adverts.clear()
        self._batches.clear()
        self._all = {}
        if not self.place.source:
            return
        for destination in self._destinations:
            for priority in (self.machine.priority, 0):
                self._advert(priority, destination)
        # hashing hundreds of addresses at a takeover would take longer than sending them
        self._all = {remove: self._batch(self.plan.settings.addresses, remove=remove) for remove in (False, True)}
        self.announcements.prepare(self.plan, links, self.place.source, is_router)

    def expect(self) -> packet.Expect:
        """What a packet must match for this virtual router to accept it."""
        plan = self.plan
        return packet.Expect(
            version=plan.settings.version,
            vrid=plan.settings.vrid,
            source=self.place.source,
            interval=round(plan.settings.advert_int * 100),
            addresses=frozenset(plan.advertised),
            group=plan.group,
            peers=frozenset(plan.peers),
            auth_type=plan.auth_type,
            secret=plan.secret,
            owner=plan.settings.priority == OWNER,
            link_local=bool(plan.advertised) and plan.advertised[0][:2] == b"\xfe\x80",
            ttls=plan.ttls,
            owner_ignores=plan.owner_ignores,
            group_checksum=plan.old_checksum is not False and bool(plan.peers) and plan.family == 4,
        )

    # messages

    @property
    def _destinations(self) -> tuple[bytes, ...]:
        return self.plan.peers or (self.plan.group,)

    def _advert(self, priority: int, destination: bytes) -> bytes:
        """The encoded advert, with its IP header for IPv4 or a virtual MAC unless it has to be signed."""
        have = self._adverts.get((priority, destination))
        if have is not None:
            return have
        plan, source = self.plan, self.place.source
        settings = plan.settings
        interval = round(settings.advert_int * 100)
        advert = packet.Advert(settings.version, settings.vrid, priority, interval, plan.advertised, plan.auth_type)
        secret = plan.secret if plan.auth_type == packet.AUTH_PASS else b""
        summed = packet.GROUP4 if plan.old_checksum and plan.family == 4 else destination
        ready = packet.encode(advert, source, summed, secret, checksum_as_v2=plan.checksum_as_v2)
        if plan.family == 4 and not self._is_signed:
            ready = packet.ip4(ready, source, destination, plan.ttl)
        if plan.own.vmac and not self._is_signed:
            ready = self._with_ethernet(ready, destination)
        self._adverts[priority, destination] = ready
        return ready

    def _with_ethernet(self, ready: bytes, destination: bytes) -> bytes:
        """Prepend the Ethernet header with the virtual MAC (RFC 9568 7.2), and for IPv6 the IP header."""
        plan = self.plan
        if plan.family == 6:
            ready = packet.ip6(ready, self.place.source, destination)
        return packet.ethernet(plan.own.vmac, destination) + ready

    @property
    def _is_signed(self) -> bool:
        keys = self.plan.keys
        return self.plan.auth_type == packet.AUTH_AH or (keys is not None and keys.mode != trailer.Mode.RECEIVE_ONLY)

    def _sign_advert(self, message: bytes, destination: bytes) -> bytes:
        """The advert with its IP header, signed with the current sequence number."""
        plan, source = self.plan, self.place.source
        if plan.auth_type == packet.AUTH_AH:
            self.identification = self.identification % 0xFFFF + 1
            return ah.seal(
                message,
                source,
                destination,
                key=plan.secret,
                sequence=self.sequence,
                identification=self.identification,
                ttl=plan.ttl,
            )
        if plan.keys is None:
            return message
        behind = trailer.sign(plan.keys, message, plan.settings.version, source, self.signed)
        if plan.family == 4:
            return packet.ip4(message + behind, source, destination, plan.ttl)
        return packet.with_trailer6(message, behind, source, destination)

    def _next_sequence(self) -> None:
        """Each advertisement has one sequence number, for all unicast peers."""
        if self.plan.auth_type == packet.AUTH_AH:
            self.sequence += 1
        elif self.plan.keys is not None:
            self.signed = trailer.next_sequence(self.signed, self.clock(), self.plan.keys.window)

    def _batch(self, addresses: tuple[Hashable, ...], *, remove: bool) -> Batch:
        if addresses is self.plan.settings.addresses and remove in self._all:
            return self._all[remove]
        have = self._batches.get((addresses, remove))
        if have is None:
            indexes = link.places(self._links, self.plan.addresses if remove else ())
            wanted = [
                each for each in addresses if isinstance(each, (link.Address, link.Route, link.Rule, link.Raised))
            ]
            have = self._batches[addresses, remove] = batch(wanted, indexes, remove=remove)
        return have

    # effects

    def execute(self, effect: Effect, notify: Callable[[Notify], None]) -> None:
        """Execute one effect. Errors of the kernel or network are counted and logged, never raised."""
        if isinstance(effect, SendAdvert):
            self.advertise(effect.priority)
        elif isinstance(effect, SetAddresses):
            if self.phase in (None, Phase.HOLDING):
                self._set(effect.addresses)
        elif isinstance(effect, RemoveAddresses):
            if self.phase in (Phase.HOLDING, Phase.STOPPING) and not self.is_holder:
                self.announcements.cancel(effect.addresses)
                self._unwanted.append(effect.addresses)
            else:
                self._remove(effect.addresses)
        elif isinstance(effect, Announce):
            if self.phase in (None, Phase.HOLDING) and self.sending.may_announce(alone=not self.plan.settings.sync):
                self.announcements.send(effect.addresses, effect.repeat)
        elif isinstance(effect, Notify):
            notify(effect)

    def announce(self) -> None:
        """Announce all addresses once."""
        self.execute(Announce(self.plan.settings.addresses, 1), lambda _notify: None)

    def advertise(self, priority: int) -> None:
        """Send one advert for the election."""
        self.send_advert(priority if self.phase is None else handover.avoid_signals(priority))

    def send_advert(self, priority: int) -> None:
        """Send one advert with this priority to the group or to each peer."""
        source = self.place.source
        if self.socket is None or not source:
            self.counters["advert_not_sent"] += 1
            return
        signed = self._is_signed
        if signed:
            self._next_sequence()
        for destination in self._destinations:
            ready = self._advert(priority, destination)
            if signed:
                ready = self._sign_advert(ready, destination)
                ready = self._with_ethernet(ready, destination) if self.plan.own.vmac else ready
            if self.plan.own.vmac:  # the macvlan is down before the first advert and after the last: send below it
                refused = self.announcer.send(self.plan.interface, self.place.index, (ready,))
            else:
                refused = self.socket.send(ready, source, destination)
            self.sending.record(destination, refused)
            if refused is not None:
                self.counters[f"send_{errno.errorcode.get(refused, str(refused))}"] += 1
                continue
            self.counters["advert_sent"] += 1
            if priority == 0:
                self.counters["pri_zero_sent"] += 1
        self.on_advertised(self, priority)

    # receiving

    def judge(self, datagram: packet.Datagram, expect: packet.Expect, now: float) -> packet.ValidAdvert | None:
        """The advertisement, or None if it was discarded: counted by cause and logged once per LOG_PERIOD."""
        received = self._validate(datagram, expect)
        if isinstance(received, packet.ValidAdvert) and packet.Note.ADDRESSES in received.notes:
            is_foreign = discards.is_from_stranger(datagram, received.advert.addresses, self.plan, self.heard_source)
            received = packet.Discard.ADDRESSES if is_foreign else received
        if isinstance(received, packet.Discard):
            self.discards[received.value] += 1
            self.reasons.refused(self.plan.name, received, datagram.source, now)
            self.discarded = discards.record(self.discarded, received, datagram, self.plan, now)
            if received is packet.Discard.ADDRESSES:
                self.on_stranger(self, datagram.source)
            if received is not packet.Discard.OWN:
                self.peer_adverts += discards.is_from_peer(datagram, self.plan)
                self._log_limited(received.value, f"discarded an advert from {text(datagram.source)}", now)
            return None
        self.counters["advert_received"] += 1
        self.last_advert, self.heard_at, self.heard_source = received, now, datagram.source
        self.peer_adverts += 1
        self.reasons.record_advert(received.advert.priority, datagram.source)
        if received.advert.priority == 0:
            self.counters["pri_zero_received"] += 1
        for note in received.notes:
            self._log_limited(note.value, f"odd advert from {text(datagram.source)}", now)
        return received

    def _validate(self, datagram: packet.Datagram, expect: packet.Expect) -> packet.ValidAdvert | packet.Discard:
        plan = self.plan
        if datagram.source == self.place.source:
            return packet.Discard.OWN
        if plan.auth_type == packet.AUTH_AH:
            unsealed = ah.unseal(datagram, plan.secret, self.sequence)
            if isinstance(unsealed, packet.Discard):
                return unsealed
            datagram, self.sequence = unsealed
        if plan.keys is not None:
            datagram = packet.cut(datagram, plan.settings.version, trailer.LENGTH)
            refused, self.marks = trailer.verify(
                plan.keys,
                self.marks,
                datagram.payload,
                datagram.trailer,
                version=plan.settings.version,
                source=datagram.source,
                now=self.clock(),
                senders=max(trailer.MULTICAST_SENDERS, len(plan.peers)),
            )
            if refused is not None:
                return refused
        known = self._accepted
        if known is not None and known[0] is expect and datagram.has_same_content(known[1]):
            return known[2]  # a master sends the same advert again and again
        received = packet.parse(datagram, expect)
        if isinstance(received, packet.ValidAdvert):
            self._accepted = expect, datagram, received
        return received

    def late(self, now: float) -> None:
        """Count and log an own timer that ran late: the host is busy, or the process has no real-time priority."""
        when = wake_at(self.machine)
        if when is not None and now - when > self.plan.settings.advert_int / 2:
            self.counters["late_timer"] += 1
            self._log_limited("late_timer", f"its own timer was served {now - when:.3f} s late", now)

    def moved(self, before: State) -> None:
        """Count and log a change of state."""
        after, self.since = self.machine.state, self.clock()
        self.counters["transitions"] += 1
        self.counters["became_master"] += after is State.MASTER
        self.counters["released_master"] += before is State.MASTER
        if after is not State.MASTER:
            self.sending.reset()
        log.info(events.VRRP_STATE, self.plan.name, before.value, after.value, self.machine.reason)

    def _log_limited(self, cause: str, text: str, now: float) -> None:
        last, suppressed = self.complaints.get(cause, (-LOG_PERIOD, 0))
        if now - last < LOG_PERIOD:
            self.complaints[cause] = (last, suppressed + 1)
            return
        self.complaints[cause] = (now, 0)
        suffix = f" ({suppressed} more suppressed)" if suppressed else ""
        log.warning("(%s) %s: %s%s", self.plan.name, text, cause, suffix)
