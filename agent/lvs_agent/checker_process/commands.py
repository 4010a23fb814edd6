# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Handles the operator's requests to the checker process. Those about drains and weights change only the ledger.

A backup may see other servers work than the master does. So linked directors that serve judge a drain first.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.drain import last_server, ledger
from ansible_collections.lvs.cluster.plugins.module_utils.drain.commands import apply_changes, plan_changes
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import (
    ALL_PORTS,
    DRAIN,
    WEIGHT,
    Details,
    Key,
    Period,
)

from ..ipc import messages
from ..plan.checks import destination_in
from .ledger_keeper import LedgerKeeper, select_weights
from .status import list_weights

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature

    from ..plan.checks import Service
    from .checker import Checker

Response = dict[str, object]
PEERS_TIMEOUT = 2.0
"""Seconds after which a drain goes on without the peers process."""
_USE_WRR = "lvs_sched wrr gives each server its share of the new connections"
_WEIGHT_NOTES = {
    **dict.fromkeys(("rr", "lc", "dh"), f"ignores weights: every server gets the same share; {_USE_WRR}"),
    **dict.fromkeys(
        ("wlc", "sed", "nq", "twos", "lblc", "lblcr"),
        f"goes by open connections, so beside keep-alive clients a small weight may get no request; {_USE_WRR}",
    ),
    **dict.fromkeys(("fo", "ovf"), f"prefers the server with the highest weight; {_USE_WRR}"),
    **dict.fromkeys(("sh", "mh"), "moves clients to other servers at each change of a weight"),
}


class _Drain(NamedTuple):
    """A request for a drain. floor: how many working servers each service must keep; 0 forces the drain."""

    key: Key
    seconds: float | None
    floor: int
    is_dry_run: bool
    sticky_seconds: float
    signature: Signature


class Commands:
    """The handlers of the requests. `send` sends to the parent process."""

    def __init__(self, checker: Checker, keeper: LedgerKeeper, send: messages.Send) -> None:
        self._checker, self._loop, self._keeper, self._send = checker, checker.loop, keeper, send
        self._proposed: dict[int, _Drain] = {}
        """By the number of its request, each drain that the other directors are judging."""

    def handle_request(self, request: messages.Request) -> None:
        """Respond to a request, now or after the other directors have judged it."""
        if request.kind == "drain":
            self._handle_drain(request)
            return
        handlers = {
            "weight": self._handle_weight,
            "elect": self._handle_elect,
            "ledger": self._handle_ledger,
            "announce": self._handle_announce,
        }
        self._send(messages.Answer(request.number, handlers[request.kind](request)))

    # drains

    def on_judged(self, message: messages.DrainJudged) -> None:
        """Finish a drain. It is judged here again, because another may have come meanwhile."""
        drain = self._proposed.pop(message.number, None)
        if drain is not None:
            refusal = message.refusal or self._find_refusal(drain.key, drain.floor)
            self._respond(message.number, _refuse(refusal) if refusal else self._drain(drain, message.unheard))

    def judge_for_peer(self, message: messages.JudgeDrain) -> None:
        """Judge a drain that another director was given. A broken backup must not block it."""
        refusal = self._find_refusal(message.key, message.floor) if self._checker.is_serving() else ""
        self._send(messages.DrainOpinion(message.peer, message.number, refusal))

    def _handle_drain(self, request: messages.Request) -> None:
        """List the drains, or end or begin a drain. A new drain may first go to the linked directors."""
        number = request.number
        command, address, port, seconds, floor, is_dry_run, sticky_seconds = request.words
        key = Key(DRAIN, address, port or ALL_PORTS)
        drain = _Drain(key, seconds, floor, is_dry_run, sticky_seconds, request.signature)
        if command == "drains":
            self._respond(number, {"ok": True})
        elif command == "undrain":
            self._respond(number, self._undrain(key, request.signature, is_dry_run=is_dry_run))
        elif not self._list_ports(key):
            self._respond(number, _refuse_unknown(key))
        elif refusal := self._find_refusal(key, floor):
            self._respond(number, _refuse(refusal))
        elif self._needs_peers(drain):
            self._proposed[number] = drain
            self._send(messages.ProposeDrain(number, key, floor))
            silence = messages.DrainJudged(number, refusal="", unheard=("the other directors",))
            self._loop.wake(("drain", number), self._loop.now() + PEERS_TIMEOUT, lambda _now: self.on_judged(silence))
        else:
            self._respond(number, self._drain(drain, unheard=()))

    def _needs_peers(self, drain: _Drain) -> bool:
        """Return whether linked directors must judge a drain: they may have clients, or it leaves no server here."""
        if not drain.floor or not self._is_linked():
            return False
        is_master_of_all = set(self._checker.settings.sync.states.values()) == {"MASTER"}
        serves_alone = is_master_of_all and not self._checker.shares_clients()
        return not serves_alone or self._leaves_none(drain.key)

    def _drain(self, drain: _Drain, unheard: tuple[str, ...]) -> Response:
        """Record an accepted drain in the ledger. unheard: the linked directors that have not judged it."""
        key, state, now = drain.key, self._keeper.state, self._checker.host.clock()
        leaves_none, is_serving, names = self._leaves_none(key), self._checker.is_serving(), ", ".join(unheard)
        if unheard and leaves_none and not is_serving:
            reason = f"this backup sees no other working server, and {names} cannot be asked"
            return _refuse(f"{reason}: drain it on the master, or with a floor of 0")
        period = Period(now, None if drain.seconds is None else now + drain.seconds)
        try:
            changes = plan_changes(state.ledger.settings, key, period, self._list_ports(key.whole))
        except ValueError as error:
            return _refuse(str(error))

        # A dead server of a dead service has to stay out when it returns, if all who serve have agreed.
        is_agreed_last = leaves_none and not unheard and (self._is_linked() or is_serving)
        details = self._describe_drain(drain, now)
        if not drain.floor or (is_agreed_last and self._is_linked()):
            wanted = state.record_commands(changes, key, details=details)
        else:
            wanted = state.record_commands(changes, details=details)
        if is_agreed_last:
            unconfirmed = frozenset(other for other in wanted.unconfirmed if key not in (other, other.whole))
            wanted = wanted._replace(unconfirmed=unconfirmed)
        failure = "" if drain.is_dry_run else self._keeper.commit(wanted)
        if failure:
            return _refuse(failure)

        if not unheard:
            return {"ok": True, "changed": True}
        if is_serving:
            note = f"{names} cannot be asked, so only this director has judged the drain"
        else:
            note = f"{names} cannot be asked; check the master's status to see whether the drain is in effect"
        return {"ok": True, "changed": True, "notes": [note]}

    def _describe_drain(self, drain: _Drain, now: float) -> Details:
        """Return who has drained and why, and until when sticky clients stay.

        A drain is often repeated only to wait for it, so without a reason it keeps the earlier signature.
        """
        earlier = self._checker.drains.details.get(drain.key, Details()).signature
        signature = earlier if earlier.reason and not drain.signature.reason else drain.signature
        return Details(signature, now + drain.sticky_seconds if drain.sticky_seconds else 0.0)

    def _undrain(self, key: Key, signature: Signature, *, is_dry_run: bool) -> Response:
        """End a drain in the ledger, also that of a server which has left the file."""
        state, drains, ports = self._keeper.state, self._checker.drains, self._list_ports(key)
        settings = state.ledger.settings
        if any(drains.is_in_maintenance(key.address, port) for port in ports):
            return _refuse(f"a file in {drains.folder} drains {key.server}: remove it first")
        try:
            changes = plan_changes(settings, key, None, self._list_ports(key.whole))
        except ValueError as error:
            return _refuse(str(error))
        if not ports and changes.keys().isdisjoint(state.ledger.records):
            has_wrong_port = any(drained.address == key.address for drained in drains.drains)
            return _refuse_unknown(key) if has_wrong_port else {"ok": True, "changed": False}
        is_changed = apply_changes(settings, changes) != settings
        failure = "" if is_dry_run else self._keeper.commit(state.record_commands(changes, details=Details(signature)))
        return _refuse(failure) if failure and is_changed else {"ok": True, "changed": is_changed}

    def _respond(self, number: int, response: Response) -> None:
        """Send a response about drains, with a list of all drains and their remaining connections."""
        table, drains = self._checker.table, self._checker.drains
        if table.ipvs is None or table.access_error:
            rows = drains.status()
        else:
            settings = effective.global_defs(self._checker.document)
            peers = {str(ip_address(peer.address)) for peer in settings.peers}
            keeps_sessions = bool(settings.sticky_drain)
            rows = drains.status(table.ipvs.connections(), table.ipvs.stats, peers, keeps_sessions=keeps_sessions)
        labels = self._list_labels() if rows else {}
        for row in rows:
            if label := labels.get(row["server"]):
                row["label"] = label
        self._send(messages.Answer(number, {**response, "drains": rows}))

    def _list_labels(self) -> dict[str, str]:
        """Return the names of the drained servers, by ADDRESS or ADDRESS:PORT."""
        drains, names = self._checker.drains.drains, defaultdict(set)
        for service in self._checker.plan.services.values():
            for name, block in service.real_servers.items():
                key = Key(DRAIN, *service.destinations[name].key)
                for drained in (key, key.whole):
                    if block.snmp_name and drained in drains:
                        names[drained.server].add(block.snmp_name)
        return {server: ", ".join(sorted(labels)) for server, labels in names.items()}

    def _find_refusal(self, key: Key, floor: int) -> str:
        """Return why a drain would leave too few working servers, or ""."""
        return last_server.find_refusal(*self._keeper.read_pools({key.address}), key, floor)

    def _leaves_none(self, key: Key) -> bool:
        return last_server.leaves_none(*self._keeper.read_pools({key.address}), key)

    def _is_linked(self) -> bool:
        return bool(effective.global_defs(self._checker.document).peers)

    def _list_ports(self, key: Key) -> set[int]:
        """Return the ports of the servers that a key includes."""
        return {port for _service, port in self._list_places(key)}

    def _list_places(self, key: Key) -> Iterator[tuple[Service, int]]:
        """List the service and the port of each server that a key includes."""
        for service in self._checker.plan.services.values():
            for name in service.real_servers:
                destination = service.destinations[name]
                if destination.address != key.address:
                    continue
                ports = {destination.port}
                if key.kind == DRAIN:  # in a group, a drain goes by the port of each member
                    ports = {destination_in(service, place.key, name).port for place in service.services}
                yield from ((service, port) for port in ports if key.covers(key.address, port))

    # weights, primaries, the ledger and announcements

    def _handle_weight(self, request: messages.Request) -> Response:
        """Set, reset or list weights. That of a server which has left the file can still be reset."""
        command, target, weight, is_dry_run = request.words
        if command == "weights":
            return {"ok": True, "weights": list_weights(self._checker.weights, self._checker.weight_signatures)}
        address, port = target
        key, state = Key(WEIGHT, address, port or ALL_PORTS), self._keeper.state
        try:
            changes = plan_changes(state.ledger.settings, key, weight, self._list_ports(key.whole))
        except ValueError as error:
            return _refuse(str(error))
        schedulers = {service.name: service.block.lvs_sched or "wlc" for service, _port in self._list_places(key)}
        resets_recorded_weight = weight is None and not changes.keys().isdisjoint(state.ledger.records)
        if not schedulers and not resets_recorded_weight:
            return _refuse_unknown(key)
        wanted = select_weights(apply_changes(state.ledger.settings, changes))
        is_changed = wanted != self._checker.weights
        if not is_dry_run:
            failure = self._keeper.commit(state.record_commands(changes, details=Details(request.signature)))
            if failure and is_changed:
                return _refuse(failure)
        notes = _list_weight_notes(schedulers, is_reset=weight is None) if is_changed else []
        rows = list_weights(wanted, self._checker.weight_signatures)
        return {"ok": True, "changed": is_changed, "weights": rows, "notes": notes}

    def _handle_elect(self, request: messages.Request) -> Response:
        """Make a server the primary of all its services with one_primary, or of none."""
        address, port, is_dry_run = request.words
        key, primaries = Key(WEIGHT, address, port or ALL_PORTS), self._checker.checks.primaries
        chosen = {}
        for service, _port in self._list_places(key):
            for name in service.real_servers:
                if service.pool.has_one_primary and key.covers(*service.destinations[name].key):
                    chosen[service.name] = name
        if not chosen:
            return _refuse(f"no virtual_server with one_primary has a real_server {key.server}")
        if self._is_linked() and not self._checker.is_serving():
            return _refuse("this director follows the master's election; run the command there")
        for service_name, name in chosen.items():
            if refusal := primaries.refuse_choice(service_name, name):
                return _refuse(f"{service_name}: {key.server} {refusal}")
        if not is_dry_run:
            primaries.choose(chosen, request.signature)
        return {"ok": True, "services": list(chosen)}

    def _handle_ledger(self, request: messages.Request) -> Response:
        """Return the ledger to a play, or take a part of the one that it has merged."""
        _command, document = request.words
        local = self._keeper.state.ledger
        if document is None:
            return {"ok": True, "ledger": ledger.dump(local)}
        try:
            merged = ledger.load(document)
        except ValueError as error:
            return _refuse(str(error))
        self._keeper.adopt(ledger.join([local, merged]), "a play")
        return _refuse(self._keeper.store_error) if self._keeper.store_error else {"ok": True}

    def _handle_announce(self, request: messages.Request) -> Response:
        """Withdraw this director, announce it again, or list what is announced."""
        announcements = self._checker.announcements
        if announcements is None:
            return _refuse("nothing is announced here: the file has no announce_table")
        response = announcements.handle_request(request.words[0])
        packets = self._checker.count_packets()
        return {**response, "announced": announcements.status(), "packets": packets.own, "all_packets": packets.total}


def _list_weight_notes(schedulers: dict[str, str], *, is_reset: bool) -> list[str]:
    """Return how a new weight may surprise in each service. A reset surprises only with a hash."""
    return [
        f"{service}: the scheduler {scheduler} {_WEIGHT_NOTES[scheduler]}"
        for service, scheduler in schedulers.items()
        if scheduler in _WEIGHT_NOTES and (not is_reset or scheduler in ("sh", "mh"))
    ]


def _refuse(reason: str) -> Response:
    return {"ok": False, "error": reason}


def _refuse_unknown(key: Key) -> Response:
    return {**_refuse(f"no virtual_server has a real_server {key.server}"), "unknown": True}
