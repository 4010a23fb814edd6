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

from ..checks.outcome import Outcome
from ..failure_kind import FailureKind
from ..finishing.departure import ERROR_TIMEOUT
from .verdicts import TIMEOUTS

if TYPE_CHECKING:
    from ..plan.track_checks import Places

FIRST_MEMORY, MAX_MEMORY = 10.0, 320.0
"""Seconds for which a failure at the VIP counts after the VIP has left. They double while it keeps failing there.
Otherwise a fault of all hosts would pass the VIP around: each host looks healthy once it has given the VIP away."""


class Binding(NamedTuple):
    """address: where the check connects. failed_at: when it failed at the VIP, unless it has passed since.

    memory: the seconds for which that failure counts; 0 until the VIP has left.
    errors_since: since when it had got nothing but errors at the VIP.
    """

    address: str = LOCAL_ADDRESS
    failed_at: float = -math.inf
    memory: float = 0.0
    errors_since: float = math.inf


class Host(NamedTuple):
    """bound: the addresses on which the check's port listens. addresses: the host's own, each with its interfaces."""

    port: int
    bound: Collection[str]
    addresses: Mapping[str, AbstractSet[str]]


def parse_bindings(value: Any) -> dict[str, Binding]:
    """Read the bindings of the previous process from their JSON. Raises ValueError or TypeError."""
    return {
        key: Binding(str(ip_address(address)), float(failed_at), float(memory))
        for key, (address, failed_at, memory) in value.items()
    }


def needs_host(binding: Binding, outcome: Outcome) -> bool:
    """Return whether an outcome may be about the wrong address: it was refused, or the VIP or a socket may be gone."""
    return binding.address != LOCAL_ADDRESS or (not outcome.ok and outcome.kind is FailureKind.REFUSED)


def follow(
    binding: Binding, outcome: Outcome, places: Places, host: Host, now: float
) -> tuple[Binding, Outcome | None]:
    """Return where to connect next, and the outcome that counts; None if the attempt went to the wrong address."""
    vips = [address for address in places.vips if address in host.bound]
    own = [
        address
        for address in sorted(host.bound)
        if address not in places.vips and not places.interfaces.isdisjoint(host.addresses.get(address, ()))
    ]
    if own and not vips and host.port == places.client_port:
        text = f"it listens only on {own[0]}, where clients of the VIP do not reach it"
        return Binding(), Outcome(False, text, kind=FailureKind.REFUSED)
    held = [address for address in vips if address in host.addresses and places.may_trust_socket]
    address = next(iter((*own, *held)), LOCAL_ADDRESS)
    if address == binding.address and address in held:
        return Binding(address) if outcome.ok else _note_failure(binding, outcome, now), outcome
    if vips and address == LOCAL_ADDRESS:
        if binding.address in vips:
            binding = binding._replace(memory=min(MAX_MEMORY, 2 * binding.memory or FIRST_MEMORY))
        return binding._replace(address=address), _judge_socket(binding, vips[0], places, now)
    if address not in (binding.address, LOCAL_ADDRESS):
        return binding._replace(address=address), None
    return Binding(address), outcome


def _note_failure(binding: Binding, failure: Outcome, now: float) -> Binding:
    errors_since = math.inf if failure.kind in TIMEOUTS else min(binding.errors_since, now)
    return binding._replace(failed_at=now, errors_since=errors_since)


def _judge_socket(binding: Binding, vip: str, places: Places, now: float) -> Outcome:
    if not places.may_trust_socket:
        text = f"it listens only on {vip}, but a check that fails closed needs 127.0.0.1 or the host's own address too"
        return Outcome(False, text, kind=FailureKind.REFUSED)
    if now - binding.failed_at < binding.memory:
        text = f"it listens only on {vip}, and failed when this host last had that address"
        # An error resets connections, which timeouts and the occasional errors of an overload must not do.
        have_errors_lasted = binding.failed_at - binding.errors_since >= ERROR_TIMEOUT
        return Outcome(False, text, kind=FailureKind.BAD_RESPONSE if have_errors_lasted else FailureKind.SILENT)
    return Outcome(True, f"it listens only on {vip}, and is not asked while another host has that address")
