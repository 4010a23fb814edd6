# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes a director: its engine, its addresses, the kernel's table and the network segment. It changes nothing."""

from __future__ import annotations

import contextlib
import os
import select
import socket
import time
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..engine import keepalived_io
from ..engine import systemd_io as service
from ..engine.commands import ENGINES
from ..engine.systemd_io import ask_agent
from ..fault_cause import GROUP_FAULT, GROUP_PENDING, Cause, CauseKind
from ..health import engine_state
from ..host import ipvs_table
from ..host.ipvs_table_io import read_table_text
from ..interfaces import InterfaceError, read_interfaces
from ..problems.finding import make_finding
from ..segment.listener import SegmentListener
from ..segment.loop import Loop
from .snapshot_io import own_addresses, run
from .views import HOLD_NAME, NOBODY, SELF, ExpectedState, RouterKey, View, list_flapping, list_waiting

if TYPE_CHECKING:
    from ..segment.listener import Log
    from ..service_key import ServiceKey
    from ..status_types import Instance, Status, Tracker

REQUEST_INTERVAL = 0.4
"""The time in seconds between two ARP requests for an address."""
MIN_LISTEN_TIME = 0.1
"""Seconds. If reading the host has left less of an observation, the segment is observed for the whole time again."""
PROBE_TIMEOUT = 0.8
RTMGRP_IPV4_IFADDR, RTMGRP_IPV6_IFADDR = 0x10, 0x100
_PROPERTIES = ("Id", "ActiveState", "MainPID", "NRestarts")
_HOLDING = {str(Cause(CauseKind.FILE, HOLD_NAME)), str(Cause(CauseKind.FILE, HOLD_NAME, is_pending=True))}
_FOLLOWING = {str(GROUP_FAULT), str(GROUP_PENDING)}


class Observer:
    """Observes this director repeatedly. Its sockets on the segment stay open in between."""

    def __init__(self, expected: ExpectedState, interfaces: Sequence[str]) -> None:
        self.expected = expected
        self._seen: dict[tuple[str, str, str], float] = {}
        self._last_advert_at: dict[tuple[RouterKey, str], float] = {}
        self._addresses = AddressCache()
        self._unit = ("", 0, 0)
        self._loop = Loop(lambda _late: None)
        self._listeners: list[SegmentListener] = []
        self._fixed = _read_fixed_addresses(expected.addresses)
        for name in dict.fromkeys(interfaces):
            asked = (*self._fixed.get(name, ()), *expected.addresses)
            try:
                self._listeners.append(SegmentListener(self._loop, name, asked, REQUEST_INTERVAL, self._log(name)))
            except OSError:
                continue  # no host can answer on an interface that does not exist

    def _log(self, interface: str) -> Log:
        def log(kind: str, when: float, **seen: Any) -> None:
            # During a joint change, the holder cannot answer for an IPv6 address for some seconds, and announces it.
            if kind == "arp" and (seen["how"] == "reply" or (self.expected.held and seen["how"] == "announce")):
                self._seen[seen["ip"], interface, seen["mac"]] = when
            elif kind == "adv" and seen["prio"]:
                family = 6 if ":" in seen["src"] else 4
                self._last_advert_at[RouterKey(interface, family, seen["vrid"]), seen["src"]] = when

        return log

    def listen(self, seconds: float) -> None:
        """Record what the segment carries in this time."""
        self._loop.stopped = ""
        self._loop.at(time.monotonic() + seconds, lambda _now: self._loop.stop("observed"))
        self._loop.run()

    def observe(self, seconds: float) -> View:
        """Listen for `seconds`, and return the state at the end of that time."""
        ends = time.monotonic() + seconds
        self.listen(0.0)  # the segment answers the first requests while the host is read
        self._refresh_unit()
        own = self._addresses.read()
        # The holder of the address of a DR service would wait in vain, because the real server has that address too.
        futile = {key for key in self.expected.direct if key.address in own}
        probes = [Probe(key) for key in self.expected.probes if key not in futile]
        left = ends - time.monotonic()
        self.listen(left if left > MIN_LISTEN_TIME else seconds)
        now = time.monotonic()
        recent = now - max(2 * REQUEST_INTERVAL, seconds) - 0.3
        window = 3 * self.expected.advert_int + 1.0
        own = self._addresses.read()  # before the engine is asked, which can take seconds
        self._refresh_unit()
        engine = read_engine(ask_keepalived=bool(self.expected.interfaces), unit=self._unit)
        table = read_table_text()
        holders = {}
        for listener in self._listeners:
            # On a starved host, seconds pass in which nothing is asked or read. That is no silence of the holder:
            # the replies to the last two rounds of requests count, however old they are.
            listener.read()
            interface, since = listener.segment.interface, min([recent, *listener.asked_at])
            proxies = self._find_proxies(interface)
            for address in self.expected.addresses:
                who = self._holders(address, interface, since) | ({SELF} if address in own else NOBODY)
                # A proxy is no second holder. Where it alone responds, it stands for the holder behind it.
                holders[f"{address} {interface}"] = who - proxies or frozenset(sorted(who)[:1])
        return View(
            engine.engine,
            engine.deaths,
            engine.stuck,
            engine.instances,
            holders,
            {router: self._masters(router, now, window) for router in self.expected.routers},
            ipvs_table.servers_up(table, self.expected.servers),
            ipvs_table.local_servers(table, own),
            {probe.key: probe.answered(now) for probe in probes},
            engine.scripts,
            engine.checks,
            engine.waiting,
            engine.faults,
            engine.problems,
            reasons=engine.reasons,
            flapping=engine.flapping,
            replicas=engine.replicas,
        )

    def _refresh_unit(self) -> None:
        """What systemd knows of the unit holds for as long as its main process lives."""
        if not os.path.exists(f"/proc/{self._unit[2]}"):
            self._unit = _unit()

    def _holders(self, address: str, interface: str, since: float) -> frozenset[str]:
        """The MAC addresses that answered for an address on an interface since this time."""
        sightings = self._seen.items()
        return frozenset(
            mac for (ip, name, mac), when in sightings if (ip, name) == (address, interface) and when >= since
        )

    def _find_proxies(self, interface: str) -> frozenset[str]:
        """Return the MAC addresses that respond for all fixed addresses of one family that this host has.

        One address would not do: it may be a VIP of the previous file, for which another director responds.
        """
        by_family: dict[bool, frozenset[str]] = {}
        for address in self._fixed.get(interface, ()):
            macs, is_ipv6 = self._holders(address, interface, 0.0), ":" in address
            by_family[is_ipv6] = by_family.get(is_ipv6, macs) & macs
        return NOBODY.union(*by_family.values())

    def _masters(self, router: RouterKey, now: float, window: float) -> frozenset[str]:
        """The senders of adverts for a virtual router in about the last two intervals, or else in the last `window`
        seconds."""
        last = {source: when for (name, source), when in self._last_advert_at.items() if name == router}
        recent = {source for source, when in last.items() if now - when <= 1.5 * self.expected.advert_int + 0.2}
        return frozenset(recent) or frozenset(source for source, when in last.items() if now - when <= window) or NOBODY

    def close(self) -> None:
        """Stop listening."""
        for listener in self._listeners:
            listener.close()
        self._addresses.close()


def _read_fixed_addresses(vips: Sequence[str]) -> dict[str, list[str]]:
    """Return some addresses of each interface that are no VIPs, in the families of the VIPs."""
    try:
        interfaces = read_interfaces(run) if vips else []
    except InterfaceError:
        return {}
    fixed: dict[str, list[str]] = {}
    for interface in interfaces:
        for is_ipv6 in {":" in vip for vip in vips}:
            own = [address for address, _length in interface.addresses if (":" in address) == is_ipv6]
            own = [address for address in own if address not in vips]
            # The oldest IPv4 address is listed first, and the link-local IPv6 address last.
            fixed.setdefault(interface.name, []).extend(own[-2:] if is_ipv6 else own[:1])
    return fixed


class AddressCache:
    """The result of `own_addresses`, which is read again only when the kernel has reported a change."""

    def __init__(self) -> None:
        self._events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
        self._events.bind((0, RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR))
        self._addresses: set[str] = set()

    def read(self) -> set[str]:
        """The addresses of this host."""
        while select.select([self._events], [], [], 0)[0]:
            self._addresses = set()
            with contextlib.suppress(OSError):  # ENOBUFS is a report of changes too
                self._events.recv(1)
        self._addresses = self._addresses or own_addresses()
        return self._addresses

    def close(self) -> None:
        """Stop listening."""
        self._events.close()


class Probe:
    """One connection to a virtual service, which is opened at the start of an observation."""

    def __init__(self, key: ServiceKey) -> None:
        self.key, self._socket = key, None
        sock: socket.socket | None = None
        try:
            sock = socket.socket(key.family, socket.SOCK_STREAM)
            sock.setblocking(False)
            sock.connect_ex((key.address, key.port))
        except OSError:
            if sock is not None:
                sock.close()
            sock = None
        self._began, self._socket = time.monotonic(), sock

    def answered(self, now: float) -> bool:
        """Whether the connection was accepted. Waits for the rest of PROBE_TIMEOUT if necessary."""
        if self._socket is None:
            return False
        left = max(0.0, self._began + PROBE_TIMEOUT - now)
        poll = select.poll()
        poll.register(self._socket.fileno(), select.POLLOUT)
        good = bool(poll.poll(int(left * 1000))) and not self._socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        self._socket.close()
        return good


def read_engine(*, ask_keepalived: bool, unit: tuple[str, int, int] | None = None) -> View:
    """The part of a View that the engine reports. ask_keepalived: have it write a dump, which it notes in its log."""
    engine, deaths, pid = unit or _unit()
    if engine != "agent":
        if not (ask_keepalived and pid):
            return View(engine, deaths)
        state = keepalived_io.read_dump(pid)
        return View(engine, deaths, instances=state.instances, scripts=state.scripts)
    return parse_status(service.extract_status(ask_agent("status")), deaths)


def parse_status(status: Status | None, restarts: int = 0) -> View:
    """Return the part of a View that the agent's status has. restarts: how often systemd has restarted the agent."""
    problems = tuple(engine_state.list_problems(status))
    if status is None:
        return View("agent", restarts, problems)
    vrrp, checker, peers = status.get("vrrp"), status.get("checker"), status.get("peers")
    stuck = [problem for problem in problems if problem.code in engine_state.STUCK]
    for vip, share in peers["shares"].items() if peers else ():
        if share["broken"]:  # by the kernel. Other trouble is to be expected while directors change one at a time.
            stuck.append(make_finding("share-failed", vip, f"active_active fails for {vip}: {share['trouble']}"))
    instances = vrrp.get("instances", {}) if vrrp else {}
    tracking = vrrp.get("tracking", {}) if vrrp else {}
    processes = status.get("processes", {}).values()
    is_complete = "problems" in status and not any(process.get("silent") for process in processes)
    return View(
        "agent",
        restarts + sum(int(process.get("deaths") or 0) for process in processes),
        tuple(stuck),
        {name: instance["state"] for name, instance in instances.items()},
        scripts=_verdicts(tracking, "script"),
        checks=_verdicts(tracking, "check"),
        waiting=list_waiting(checker.get("services", ()) if checker else ()),
        flapping=list_flapping(checker.get("services", ()) if checker else ()),
        reasons=engine_state.explain_servers(status),
        faults=_describe_faults(instances),
        replicas=frozenset(name for name, instance in instances.items() if _is_replica(instance, tracking)),
        problems=problems if is_complete else None,
    )


def _verdicts(tracking: Mapping[str, Tracker], kind: str) -> dict[str, bool]:
    """Whether each tracked object of this kind succeeds, for those that have a verdict."""
    return {
        name.partition(" ")[2]: each["verdict"] == "up"
        for name, each in tracking.items()
        if name.startswith(f"{kind} ") and each["verdict"] in ("up", "down")
    }


def _is_replica(instance: Instance, tracking: Mapping[str, Tracker]) -> bool:
    """A new grant or a new agent may reveal that a writable database is a replica. That takes nothing from clients."""
    failed = {f"{row['kind']} {row['name']}" for row in instance.get("tracked", ()) if row["state"] == "down"}
    passing = {name for name in failed & tracking.keys() if tracking[name]["verdict"] == "up"}
    return bool(passing) and (passing | _HOLDING | _FOLLOWING).issuperset(instance["faults"])


def _describe_faults(instances: Mapping[str, Instance]) -> dict[str, str]:
    """Return `View.faults`: without the hold itself, and without following a sync group into the hold."""
    is_held = any(fault in _HOLDING for instance in instances.values() for fault in instance["faults"])
    intended = _HOLDING | _FOLLOWING if is_held else set()
    described = {}
    for name, instance in instances.items():
        faults = [fault for fault in instance["faults"] if fault not in intended]
        if faults:
            described[name] = f"on {instance.get('interface')} ({', '.join(faults)})"
    return described


def _unit() -> tuple[str, int, int]:
    """The engine whose unit is active, how often systemd has restarted it, and its main process."""
    try:
        blocks = service.show_engines(run, _PROPERTIES)
    except service.ServiceError:
        return "", 0, 0
    names = {unit: engine for engine, unit in ENGINES.items()}
    for block in blocks:
        # A unit in the state "activating" is not ready yet, or waits for a restart.
        if block.get("ActiveState") in ("active", "reloading") and block["Id"] in names:
            return names[block["Id"]], int(block.get("NRestarts") or 0), int(block.get("MainPID") or 0)
    return "", 0, 0
