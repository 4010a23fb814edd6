# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the hosts and cables of a layout, and runs their stand-ins."""

from __future__ import annotations

import os
import signal
from collections.abc import Collection, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.host_io import Host, run_checked, start_daemon
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.stand_in_io import StandIn
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.substitutes import RUNNING_FILE

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import Listener
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.layout import Layout

_OF_ALL = {"ipv4/conf/*/rp_filter": 0, "ipv4/conf/*/arp_announce": 0, "ipv6/conf/*/accept_dad": 0}
"""A new namespace inherits the machine's values, such as Docker's ip_forward, which would hide a fault."""
_OF_HOSTS = {**_OF_ALL, "ipv4/conf/*/arp_ignore": 0, "ipv4/ip_forward": 0, "ipv6/conf/*/forwarding": 0}
_OF_ROUTER = {**_OF_ALL, "ipv4/conf/*/arp_ignore": 1, "ipv4/ip_forward": 1, "ipv6/conf/*/forwarding": 1}


class Network:
    """The calling process's own namespace is the router, and has the switches. Raises SandboxError."""

    def __init__(self, layout: Layout, listeners: Mapping[str, Collection[Listener]]) -> None:
        self.layout, self._listeners = layout, listeners
        self.hosts = {name: Host(name) for name in layout.hosts}
        self._ports: dict[tuple[str, str], str] = {}
        commands = ["link set lo up"]
        for number, addresses in layout.switches.items():
            # Without an address of its own, a bridge takes that of a port, and changes it when that host dies.
            mac = f"02:00:00:00:{number // 256:02x}:{number % 256:02x}"
            commands.append(f"link add switch{number} address {mac} up type bridge forward_delay 0 mcast_snooping 0")
            commands += [f"address add {address} dev switch{number}" for address in addresses]
        for host, interfaces in layout.hosts.items():
            for name, interface in interfaces.items():
                port = self._ports[host, name] = f"port{len(self._ports)}"
                commands.append(f"link add {port} type veth peer name {name} netns {self.hosts[host].pid}")
                commands.append(f"link set {port} master switch{interface.switch} up")
        _configure(_OF_ROUTER, commands)
        for host in self.hosts:
            self.hosts[host].call(partial(_configure, _OF_HOSTS, self._list_commands(host)))

    def set_cables(self, host: str, state: str, only: str = "") -> None:
        """Set the switch's ports for a host, or for one of its interfaces, `up` or `down`."""
        names = [only] if only else list(self.layout.hosts[host])
        _configure({}, [f"link set {self._ports[host, name]} {state}" for name in names])

    def cut_power(self, host: str) -> None:
        """End a host for good. Its cables go first, or the resets of its connections would warn its peers."""
        self.set_cables(host, "down")
        self.hosts.pop(host).kill()

    def start_stand_in(self, host: str) -> None:
        """Return when it listens."""
        families = {4, 6} if Path("/proc/sys/net/ipv6").exists() else {4}

        def start() -> None:
            pid = start_daemon(lambda: StandIn(host, self._listeners[host], families).serve)
            Path(RUNNING_FILE).write_text(str(pid), encoding="ascii")

        self.hosts[host].call(start)

    def kill_stand_in(self, host: str) -> None:
        """End it like a crash."""

        def kill() -> None:
            os.kill(int(Path(RUNNING_FILE).read_text(encoding="ascii")), signal.SIGKILL)
            Path(RUNNING_FILE).unlink()

        self.hosts[host].call(kill)

    def _list_commands(self, host: str) -> list[str]:
        commands = ["link set lo up"]
        for name, interface in self.layout.hosts[host].items():
            commands.append(f"link set dev {name} up")
            commands += [f"address add {address} dev {name}" for address in interface.addresses]
        for family, gateway in self.layout.gateways.get(host, {}).items():
            # The metric leaves room for a default route in the configuration.
            commands.append(f"route add {'::/0' if family == 6 else '0.0.0.0/0'} via {gateway} metric 2000")
        return commands


def _configure(sysctls: Mapping[str, int], commands: Sequence[str]) -> None:
    for name, value in sysctls.items():
        for path in Path("/proc/sys/net").glob(name):
            path.write_text(str(value), encoding="ascii")
    run_checked(["ip", "-batch", "-"], "\n".join(commands) + "\n")
