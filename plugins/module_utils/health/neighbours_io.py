# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the network which other hosts have an address, and whether real servers accept connections."""

from __future__ import annotations

import contextlib
import errno
import os
import selectors
import socket
import time
from collections.abc import Collection, Mapping

from ..segment import frames
from ..segment.socket_io import Segment
from .records import HeardRouter, Neighbours

REQUEST_INTERVAL = 0.25
MAX_ADDRESSES, MAX_CONNECTIONS = 256, 512


def ask_neighbours(addresses: Mapping[str, Collection[str]], seconds: float) -> Neighbours:
    """Ask for the addresses of each interface by ARP or neighbour discovery, and listen for `seconds`.

    The requests change no cache (segment/frames.py). The result has only addresses for which a request was sent.
    """
    result: Neighbours = {"answers": {}, "adverts": []}
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as stack:
        for interface in addresses:
            with contextlib.suppress(OSError, ValueError):  # no such interface, or one without MAC addresses
                segment = stack.enter_context(contextlib.closing(Segment(interface)))
                selector.register(segment.socket, selectors.EVENT_READ, segment)
        segments: list[Segment] = [key.data for key in selector.get_map().values()]
        deadline, next_request = time.monotonic() + seconds, 0.0
        while segments:
            now = time.monotonic()
            if now >= next_request:
                deadline = deadline if next_request else now + seconds
                next_request = now + REQUEST_INTERVAL
                for segment in segments:
                    for address in filter(segment.ask, list(addresses[segment.interface])[:MAX_ADDRESSES]):
                        result["answers"].setdefault(address, [])
            for key, _events in selector.select(max(0.0, min(deadline, next_request) - now)):
                _collect(key.data, result)
            if now >= deadline:
                break
    return result


def _collect(segment: Segment, result: Neighbours) -> None:
    for _turn in range(4 * MAX_ADDRESSES):
        received = segment.receive()
        if received is None:
            return
        frame, _when, is_own = received
        seen = None if is_own else frames.read(frame)
        if isinstance(seen, frames.Advert) and (seen.mac, seen.source, seen.vrid) not in result["adverts"]:
            result["adverts"].append((seen.mac, seen.source, seen.vrid))
            result.setdefault("routers", []).append(
                HeardRouter(
                    interface=segment.interface, source=seen.source, vrid=seen.vrid, addresses=list(seen.addresses)
                )
            )
        elif isinstance(seen, frames.Sighting) and seen.how == "reply":
            macs = result["answers"].get(seen.address)
            if macs is not None and seen.mac not in macs:
                macs.append(seen.mac)


def find_unreachable(timeouts: Mapping[tuple[str, int], float]) -> dict[tuple[str, int], str]:
    """Open a TCP connection to each (address, port), as its health check does. Returns the errors."""
    errors: dict[tuple[str, int], int] = {}
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as stack:
        for endpoint in list(timeouts)[:MAX_CONNECTIONS]:
            with contextlib.suppress(OSError):  # out of descriptors, or no IPv6: the server is not examined
                stream = stack.enter_context(socket.socket(socket.AF_INET6 if ":" in endpoint[0] else socket.AF_INET))
                stream.setblocking(False)
                errors[endpoint] = stream.connect_ex(endpoint)
                if errors[endpoint] == errno.EINPROGRESS:
                    errors[endpoint] = errno.ETIMEDOUT
                    selector.register(stream, selectors.EVENT_WRITE, (endpoint, stream))
        start = time.monotonic()
        while selector.get_map():
            left = start + max(timeouts[key.data[0]] for key in selector.get_map().values()) - time.monotonic()
            for key, _events in selector.select(max(0.0, left)):
                endpoint, stream = key.data
                errors[endpoint] = stream.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                selector.unregister(stream)
            if left <= 0:
                break
    return {endpoint: os.strerror(number).lower() for endpoint, number in errors.items() if number}
