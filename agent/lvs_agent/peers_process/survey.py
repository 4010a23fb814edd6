# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from a survey of the kernel what a former master needs to finish the connections of a VIP. Pure."""

from __future__ import annotations

import math
from collections.abc import Sequence
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ..finishing.departure import Traffic

if TYPE_CHECKING:
    from ..finishing.commands import FloatingIp
    from .moves_io import Row, Survey


def sum_up(rows: Sequence[Row], served_age: float, *, is_back: bool) -> Traffic:
    """Return the traffic of a VIP with these connections.

    served_age: since the application has ended a connection. One that works through a queue leaves no other trace.
    A client's reset ends a connection too, so that counts for nothing while the application leaves data unread.
    """
    activities = [activity for _connection, activity in rows]
    has_unread = any(activity.is_unread for activity in activities)
    idleness = min((activity.idleness for activity in activities), default=math.inf)
    return Traffic(
        connections=sum(activity.is_open for activity in activities),
        silence=min((activity.silence for activity in activities), default=math.inf),
        idleness=idleness if has_unread else min(idleness, served_age),
        is_back=is_back,
        has_unread=has_unread,
        response_age=min((activity.response_age for activity in activities), default=math.inf),
    )


def choose_next_hop(floating: FloatingIp, survey: Survey) -> bytes:
    """Return an address of this host on the VIP's interface, or b"". For IPv6 a link-local one is always on link."""
    candidates = [
        address
        for address, interfaces in survey.addresses.items()
        if floating.interface in interfaces and len(address) == len(floating.address)
    ]
    link_local = [address for address in candidates if len(address) == 16 and ip_address(address).is_link_local]
    return next(iter(link_local or candidates), b"")
