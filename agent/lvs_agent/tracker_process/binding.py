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
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.track_check import LOCAL_ADDRESS

from ..checks.outcome import Outcome
from ..failure_kind import FailureKind

if TYPE_CHECKING:
    from ..plan.track_checks import Places

FAILURE_MEMORY = 300.0
"""Seconds for which a failure at the VIP counts after the VIP has left. Without it, a fault of all hosts would pass the
VIP around, because each host would look healthy as soon as it had given the VIP away."""


class Binding(NamedTuple):
    """address: where the check connects. failed_at: when it failed at the VIP, unless it has passed since."""

    address: str = LOCAL_ADDRESS
    failed_at: float = -math.inf


class Host(NamedTuple):
    """bound: the addresses on which the check's port listens. addresses: the host's own, each with its interfaces."""

    bound: Collection[str]
    addresses: Mapping[str, AbstractSet[str]]


def needs_host(binding: Binding, outcome: Outcome, places: Places) -> bool:
    """Return whether an outcome may be about the wrong address: it was refused, or the VIP may have moved."""
    return _is_refusal(outcome) or binding.address in places.vips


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
    held = [address for address in vips if address in host.addresses and places.may_trust_socket]
    address = next(iter((*own, *held)), LOCAL_ADDRESS)
    if address == binding.address and address in held:
        return Binding(address, -math.inf if outcome.ok else now), outcome
    if vips and address == LOCAL_ADDRESS:
        return binding._replace(address=address), _judge_socket(binding, vips[0], places, now)
    if address not in (binding.address, LOCAL_ADDRESS):
        return binding._replace(address=address), None
    return Binding(address), outcome


def _judge_socket(binding: Binding, vip: str, places: Places, now: float) -> Outcome:
    if not places.may_trust_socket:
        text = f"it listens only on {vip}, but a check that fails closed needs 127.0.0.1 or the host's own address too"
        return Outcome(False, text, kind=FailureKind.REFUSED)
    if now - binding.failed_at < FAILURE_MEMORY:
        return Outcome(False, f"it listens only on {vip}, and failed when this host last had that address")
    return Outcome(True, f"it listens only on {vip}, and is not asked while another host has that address")


def _is_refusal(outcome: Outcome) -> bool:
    return not outcome.ok and outcome.kind is FailureKind.REFUSED
