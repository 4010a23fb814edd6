# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows an application that does not listen on 127.0.0.1, but only on the host's address or on the VIP. Pure.

A socket that is bound to the VIP cannot be reached while another host has that address. All that a backup knows then
is that the socket exists, and how the application did when this host last had the VIP.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping
from collections.abc import Set as AbstractSet
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.track_check import LOCAL_ADDRESS
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..checks.outcome import Outcome
from ..finishing.departure import ERROR_TIMEOUT
from .verdicts import TIMEOUTS

if TYPE_CHECKING:
    from ..plan.track_checks import Places

FIRST_MEMORY, MAX_MEMORY = 10.0, 320.0
"""Seconds for which a failure at the VIP counts after the VIP has left. They double while it keeps failing there.
Otherwise a fault of all hosts would pass the VIP around: each host looks healthy once it has given the VIP away."""


class Binding(NamedTuple):
    """The address to which a check connects, and its last failure at the VIP unless it has passed since.

    counts_for: the seconds after `failed_at` for which that failure counts; 0 until the VIP has left.
    errors_since: since when the check had got nothing but errors at the VIP.
    """

    address: str = LOCAL_ADDRESS
    failed_at: float = -math.inf
    counts_for: float = 0.0
    errors_since: float = math.inf

    def dump(self) -> tuple[str, float, float]:
        """Return the record for the next process, which `parse_bindings` reads."""
        return self.address, self.failed_at, self.counts_for


class Sockets(NamedTuple):
    """bound: the addresses on which the check's port listens. addresses: the host's own, each with its interfaces."""

    port: int
    bound: Collection[str]
    addresses: Mapping[str, AbstractSet[str]]


def parse_bindings(value: Any) -> dict[str, Binding]:
    """Read the bindings of the previous process from their JSON. Raises ValueError or TypeError."""
    return {
        key: Binding(str(ip_address(address)), float(failed_at), float(seconds))
        for key, (address, failed_at, seconds) in value.items()
    }


def needs_sockets(binding: Binding, outcome: Outcome) -> bool:
    """Return whether an outcome may be about the wrong address: it was refused, or the VIP or a socket may be gone."""
    return binding.address != LOCAL_ADDRESS or (not outcome.ok and outcome.kind is FailureKind.REFUSED)


def follow(
    binding: Binding, outcome: Outcome, places: Places, sockets: Sockets, now: float
) -> tuple[Binding, Outcome | None]:
    """Return where to connect next, and the outcome that counts; None if the attempt went to the wrong address."""
    bound_vips = [vip for vip in places.vips if vip in sockets.bound]
    testable_vips = [vip for vip in bound_vips if vip in sockets.addresses and places.may_trust_socket]
    in_vip_networks = {address for address, interfaces in sockets.addresses.items() if interfaces & places.interfaces}
    host_addresses = sorted(in_vip_networks.intersection(sockets.bound).difference(places.vips))
    address = [*host_addresses, *testable_vips, LOCAL_ADDRESS][0]

    misses_clients = host_addresses and not bound_vips and sockets.port == places.client_port
    if misses_clients:
        text = f"it listens only on {address}, where clients of the VIP do not reach it"
        return Binding(), Outcome(False, text, kind=FailureKind.REFUSED)
    has_failed_at_vip = address == binding.address and address in testable_vips and not outcome.ok
    if has_failed_at_vip:
        errors_since = math.inf if outcome.kind in TIMEOUTS else min(binding.errors_since, now)
        return binding._replace(failed_at=now, errors_since=errors_since), outcome
    cannot_be_asked = bound_vips and address == LOCAL_ADDRESS
    if cannot_be_asked:
        if binding.address in bound_vips:  # the VIP has just left
            seconds = 2 * binding.counts_for if binding.counts_for else FIRST_MEMORY
            binding = binding._replace(counts_for=min(MAX_MEMORY, seconds))
        return binding._replace(address=address), _judge_socket(binding, bound_vips[0], places, now)
    listens_elsewhere = address not in (binding.address, LOCAL_ADDRESS)
    if listens_elsewhere:
        return binding._replace(address=address), None
    return Binding(address), outcome


def _judge_socket(binding: Binding, vip: str, places: Places, now: float) -> Outcome:
    """Return the outcome for an application that listens only on a VIP at which this host cannot ask it."""
    if not places.may_trust_socket:
        text = f"it listens only on {vip}, but a check that fails closed needs 127.0.0.1 or the host's own address too"
        return Outcome(False, text, kind=FailureKind.REFUSED)
    if now - binding.failed_at < binding.counts_for:
        text = f"it listens only on {vip}, and failed when this host last had that address"
        # An error resets connections, which timeouts and the occasional errors of an overload must not do.
        have_errors_lasted = binding.failed_at - binding.errors_since >= ERROR_TIMEOUT
        return Outcome(False, text, kind=FailureKind.BAD_RESPONSE if have_errors_lasted else FailureKind.SILENT)
    return Outcome(True, f"it listens only on {vip}, and is not asked while another host has that address")
