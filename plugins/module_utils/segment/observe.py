# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes the network segment from one host for some seconds.

It records which hosts answer for the virtual addresses, which VRRP adverts this host sends and receives, and its own
settings. findings.py compares the results of several hosts and finds the faults.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Callable

from ..interfaces import Interface, InterfaceError, read_interfaces
from . import frames, socket_io
from .listener import SegmentListener
from .loop import READ, Loop

if TYPE_CHECKING:
    import socket

    from .view import AdvertRow, View

Runner = Callable[[list[str]], tuple[int, str, str]]
"""Runs a program and returns its exit status, output and error output, like AnsibleModule.run_command."""
SYSCTLS = ("arp_ignore", "arp_announce", "rp_filter")
ROUTE_PROTOCOL = 76
"""The protocol number of the routes that the agent writes with announce_table."""


class ObserveError(Exception):
    """The host cannot observe the segment. The message says why."""


def observe(
    run: Runner, interface: str, addresses: Sequence[str], seconds: float, ask: float, route_to: str = ""
) -> View:
    """Listen on `interface` for `seconds`, and ask for each address every `ask` seconds (0: never). Raises
    ObserveError.

    Returns a document for JSON. `mac`: the interface's MAC address. `addresses`: the addresses that this host had
    during the whole time, as [address, interface]. `sightings`: the frames in which other hosts used an address
    (`span`: seconds from the first to the last). `adverts`: the VRRP adverts on the interface. `heard`: the adverts
    that passed this host's firewall. `sysctl`: values by name. `route`: the route to `route_to`, or None if that is
    empty. `routed` and `announced`: see `list_announcements`. `proxies`: the MAC addresses that reply for
    addresses of others; the interface's own is among them if the network returns its replies.
    """
    sightings: dict[tuple[str, str, str], list[float]] = {}  # when
    adverts: dict[tuple[int, int, str, bool], dict[str, Any]] = {}

    def record_frame(kind: str, t: float, **fields: Any) -> None:
        if kind == "arp":
            sightings.setdefault((fields["ip"], fields["mac"], fields["how"]), []).append(t)
        elif kind == "adv":
            row = adverts.setdefault(
                (fields["vrid"], fields["v"], fields["src"], fields.get("out", False)), {"count": 0}
            )
            row.update(fields, count=row["count"] + 1)

    loop = Loop(lambda _late: None)
    try:
        listener = SegmentListener(loop, interface, addresses, ask, record_frame)
        stack = socket_io.Stack(interface)
    except OSError as error:
        raise ObserveError(f"{interface}: {error.strerror or error}") from error
    received = _listen(loop, stack)
    before = list_own_addresses(run)
    primary = [address for address, device in before if device == interface and address not in addresses][:1]
    listener.proxy_tests = [frames.DUMMY_ADDRESS, *primary]
    loop.at(socket_io.now() + seconds, lambda _now: loop.stop("done"))
    loop.run()
    mac = listener.segment.mac
    listener.close()
    stack.close()
    own, routes = list_own_addresses(run), list_announcements(run)
    return {
        "interface": interface,
        "mac": mac,
        "seconds": seconds,
        "asked": listener.requests_sent,
        # An address that was added or removed meanwhile is moving between directors, which is no fault.
        "addresses": [row for row in own if row in before],
        "routed": routes["routed"],
        "announced": routes["announced"],
        "sightings": [
            {"address": ip, "mac": seen_mac, "how": how, "count": len(times), "span": round(times[-1] - times[0], 3)}
            for (ip, seen_mac, how), times in sorted(sightings.items())
        ],
        "proxies": sorted(listener.proxies),
        "adverts": [_to_advert_row(row) for _key, row in sorted(adverts.items())],
        "heard": [
            {"vrid": vrid, "source": source, "count": count} for (vrid, source), count in sorted(received.items())
        ],
        "sysctl": read_sysctls(interface),
        "route": find_route(run, route_to) if route_to else None,
    }


def _listen(loop: Loop, stack: socket_io.Stack) -> dict[tuple[int, str], int]:
    """Count the received adverts by VRID and source."""
    received: dict[tuple[int, str], int] = {}

    def read_adverts(sock: socket.socket) -> None:
        for _turn in range(64):
            try:
                advert = stack.receive(sock)
            except OSError:
                return
            if advert:
                key = (advert.vrid, advert.source)
                received[key] = received.get(key, 0) + 1

    for sock in stack.sockets:
        loop.watch(sock.fileno(), READ, lambda _events, sock=sock: read_adverts(sock))  # type: ignore[misc]
    return received


def _to_advert_row(row: dict[str, Any]) -> AdvertRow:
    return {
        "vrid": row["vrid"],
        "version": row["v"],
        "source": row["src"],
        "mac": row["mac"],
        "priority": row["prio"],
        "interval": row["int"],
        "addresses": row["ips"],
        "sent": row.get("out", False),
        "count": row["count"],
    }


def list_own_addresses(run: Runner) -> list[list[str]]:
    """All addresses of this host as [address, interface]."""
    return [[address, link.name] for link in _read_interfaces(run) for address, _length in link.addresses]


def _read_interfaces(run: Runner) -> list[Interface]:
    try:
        return read_interfaces(run)
    except InterfaceError as error:
        raise ObserveError(str(error)) from error


def list_announcements(run: Runner) -> dict[str, list[str]]:
    """`routed`: the addresses that a director behind routers accepts, by a local route and on no interface.
    `announced`: those that it offers to the routers now."""
    rows = _run_ip(run, "route", "show", "table", "all", "protocol", str(ROUTE_PROTOCOL))
    return {
        name: sorted({row["dst"] for row in rows if row.get("type") == kind})
        for name, kind in (("routed", "local"), ("announced", "blackhole"))
    }


def read_sysctls(interface: str) -> dict[str, int]:
    """The effective values for the interface. The kernel uses the larger value of `all` and of the interface."""
    values = {}
    for name in SYSCTLS:
        result = []
        for scope in ("all", interface):
            try:
                with open(f"/proc/sys/net/ipv4/conf/{scope}/{name}", encoding="ascii") as file:
                    result.append(int(file.read()))
            except (OSError, ValueError):
                pass
        if result:
            values[name] = max(result)
    return values


def find_route(run: Runner, address: str) -> dict[str, str]:
    """The route to `address`: {"via": gateway or "", "dev": interface}. Empty if there is none."""
    rows = _run_ip(run, "route", "get", address)
    return {"via": rows[0].get("gateway", ""), "dev": rows[0].get("dev", "")} if rows else {}


def interface_to(run: Runner, near: Sequence[str]) -> str:
    """The interface on the same segment as one of these addresses. Raises ObserveError.

    The host reaches the address there without a router, or the interface is in the network of the address. The latter
    is needed for a real server, which has the virtual address itself.
    """
    networks = [
        (ipaddress.ip_interface(address).network, link.name)
        for link in _read_interfaces(run)
        for address in link.addresses
        if link.name != "lo"
    ]
    for address in near:
        route = find_route(run, address)
        if route and not route["via"] and route["dev"] != "lo":
            return route["dev"]
        for network, name in networks:
            if network.num_addresses > 1 and ipaddress.ip_address(address) in network:
                return name
    raise ObserveError(f"this host is on no segment with {', '.join(near)}: name the interface")


def _run_ip(run: Runner, *words: str) -> list[dict[str, Any]]:
    status, output, _error = run(["ip", "-json", *words])
    try:
        rows = json.loads(output or "[]") if status == 0 else []
    except ValueError as error:
        raise ObserveError(f"ip -json {' '.join(words)}: {error}") from error
    return [row for row in rows if isinstance(row, dict) and row]
