# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the TCP connections that have a VIP only by NAT: published ports, redirects and `send_from_vip`. Pure."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping
from typing import NamedTuple

from ..link.connections import Activity, Connection
from ..link.conntrack import Translation, measure_silence


class Leg(NamedTuple):
    """A connection as the network sees it, with the VIP, and as the program behind the NAT sees it."""

    outer: Connection
    inner: Connection
    flow: Translation


def list_legs(flows: Iterable[Translation], vips: Container[bytes]) -> list[Leg]:
    """Return the open connections whose packets come for one of these VIPs, and get another destination here."""
    legs = []
    for flow in flows:
        for arriving, leaving in ((flow.original, flow.reply), (flow.reply, flow.original)):
            outer = Connection(arriving.destination, arriving.destination_port, arriving.source, arriving.source_port)
            inner = Connection(*leaving)
            is_translated = (outer.address, outer.port) != (inner.address, inner.port)
            if flow.state and outer.address in vips and is_translated:
                legs.append(Leg(outer._replace(translation=flow.request), inner, flow))
    return legs


def join(
    sockets: Iterable[tuple[Connection, Activity]],
    legs: Iterable[Leg],
    behind: Container[bytes],
    timeouts: Mapping[str, int],
) -> Iterator[tuple[Connection, Activity]]:
    """Yield this host's sockets as the network sees them, and the connections of the addresses `behind` it.

    Of a container's connection only the time of the last packet is known, which counts as a request and a response.
    """
    by_inner = {leg.inner: leg for leg in legs}
    for connection, activity in sockets:
        leg = by_inner.pop(connection._replace(interface=0, request=b""), None) if by_inner else None
        yield connection if leg is None else leg.outer._replace(request=connection.request), activity
    for leg in by_inner.values():
        if leg.inner.address in behind:
            age = measure_silence(leg.flow, timeouts)
            yield leg.outer, Activity(is_open=True, silence=age, idleness=age, request_age=age, response_age=age)
