# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a real server's rules, which open its firewall, withhold refusals, and limit the TCP segments of tunnels.

The limit is needed with or without a firewall. The director refuses a full-size packet that does not fit into the
tunnel with an ICMP message. Where that message is lost, an upload hangs. A smaller MSS in the server's SYN-ACK
avoids it.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..network import family_of
from ..quoting import quote_value
from . import firewall_host, firewalls, linux_io, nft_rules, real_server, refusals, tunnels
from .openings import Opening
from .settings import Desired, Kind, Setting

_DEFAULT_MTU = 1500


class HostRules:
    """The firewall settings of this host. warnings: what could not be set, after `of_cluster` or `of_load_agent`."""

    def __init__(self, run: linux_io.Run, backend: str, *, units: bool, mtu: int | None) -> None:
        self.run, self.backend, self.units, self.mtu = run, backend, units, mtu
        self.warnings: list[str] = []
        self._firewall: firewall_host.Firewall | None = None

    def of_cluster(self, name: str, cluster: Mapping[str, Any], route: str) -> Desired:
        """The settings for an entry of the option `clusters`. Raises ValueError and linux_io.HostError."""
        entries = list(real_server.tunnel_entries(cluster["services"]))
        has_hidden_way_back = any(tunnel.inner == 6 for _address, _own, tunnel in entries) or (
            route == "policy" and any(":" in str(one.get("gateway") or "") for one in cluster["services"])
        )
        unfiltered = firewall_host.without_ipv6_path_filter(self._detect()) if has_hidden_way_back else {}
        owner = f"server-{name}"
        parts = [nft_rules.Rules(unfiltered), self._withhold_refusals(owner, cluster.get("redispatch") or ())]
        if entries or cluster.get("open_ports"):
            parts = [*self._open(owner, cluster, entries), *parts]
        return nft_rules.persist(owner, parts, units=self.units, systemd=linux_io.has_systemd())

    def _withhold_refusals(self, owner: str, entries: Sequence[Mapping[str, Any]]) -> nft_rules.Rules:
        """A host that cannot load the table serves without it."""
        name, ports = f"lvs_{owner}_refusals", [_read_port(entry) for entry in entries]
        table = nft_rules.table_of_commands(name, refusals.list_commands(name, ports, refusals.ON_SERVER))
        return table if firewall_host.can_load(self.run, table) else nft_rules.Rules({})

    def _open(
        self, owner: str, cluster: Mapping[str, Any], entries: Sequence[real_server.TunnelEntry]
    ) -> list[nft_rules.Rules]:
        networks = linux_io.networks(self.run)
        needed: list[Opening] = []
        devices, directors = {}, cluster.get("directors") or ()
        for _address, own, tunnel in entries:
            interface = firewall_host.interface_of(own, networks) if own else ""
            devices[tunnels.link(tunnel)] = interface
            protocol, port = tunnels.outer_protocol(tunnel)
            sources = _sources(directors, own, networks)
            needed += [Opening(tunnel.outer, protocol, port, source, own, interface) for source in sources]
        for one in cluster.get("open_ports") or ():
            address, interface = one["address"], firewall_host.interface_of(one["arrives_at"], networks)
            opening = Opening(family_of(address), one["protocol"], one["port"], "", address, interface)
            sources = [""] if one["clients"] else _sources(directors, address, networks)
            needed += [opening._replace(source=source) for source in sources]
        parts = [self._accept(owner, needed, devices), self._limit_segments(owner, entries, networks)]
        if entries and not all(own for _address, own, _tunnel in entries) and self._detect().backend != "none":
            self.warnings.append(f"the directors are not known here: accept their tunnel in {self._detect().backend}")
        return parts

    def of_load_agent(self, port: int, allowed: Sequence[str]) -> Desired:
        """The settings that open the load agent's port for the addresses and networks that it answers."""
        networks = linux_io.networks(self.run)
        needed = []
        for source in allowed:
            near = firewall_host.interface_of(source.split("/")[0], networks)
            links = [near] if near else [name for name in networks if name not in real_server.LINKS]
            needed += [Opening(family_of(source), "tcp", str(port), source, interface=name) for name in links]
        part = self._accept("load-agent", needed, {})
        return nft_rules.persist("load-agent", [part], units=self.units, systemd=linux_io.has_systemd())

    def _detect(self) -> firewall_host.Firewall:
        self._firewall = self._firewall or firewall_host.detect(self.run, self.backend)
        return self._firewall

    def _accept(self, owner: str, needed: Sequence[Opening], devices: Mapping[str, str]) -> nft_rules.Rules:
        self.warnings += firewall_host.unsupported(self._detect(), needed)
        return firewall_host.accept(self.run, self._detect(), owner, needed, devices)

    def _limit_segments(
        self, owner: str, entries: Sequence[real_server.TunnelEntry], networks: Mapping[str, Sequence[str]]
    ) -> nft_rules.Rules:
        sizes: dict[str, int] = {}
        mtus = linux_io.link_mtus(self.run) if entries else {}
        for address, own, tunnel in entries:
            near = mtus.get(firewall_host.interface_of(own, networks) if own else "", _DEFAULT_MTU)
            size = tunnels.max_segment_size(tunnel, self.mtu or min(near, _DEFAULT_MTU))
            sizes[address] = min(size, sizes.get(address, size))
        rules = [
            f"{'ip6' if ':' in address else 'ip'} saddr {address} tcp flags & syn == syn"
            f" tcp option maxseg size > {size} tcp option maxseg size set {size}"
            for address, size in sizes.items()
        ]
        table = nft_rules.table(f"lvs_{owner}_mss", "output priority -150", rules)
        if firewall_host.can_load(self.run, table):
            return table
        desired: dict[Setting, str] = {}
        programs: dict[int, str | None] = {}
        for address, size in sizes.items():
            rule = f"OUTPUT -t mangle -s {address} -p tcp --tcp-flags SYN SYN -j TCPMSS --set-mss {size}"
            family = family_of(address)
            program = programs[family] = programs.get(family) or firewalls.find_iptables(self.run, family, rule)
            if program:
                desired[Setting(Kind.IPTABLES_RULE, f"{program} {rule}")] = "present"
            else:
                self.warnings.append(
                    f"{address}: neither nft nor iptables can limit its TCP segments to {size} bytes, so large uploads"
                    " hang where ICMP is dropped: install the package nftables"
                )
        pairs = (setting.name.split(" ", 1) for setting in desired)
        return nft_rules.Rules(
            desired, tuple(f"{name} -w -C {rule} 2>/dev/null || {name} -w -A {rule}" for name, rule in pairs)
        )


def _read_port(entry: Mapping[str, Any]) -> refusals.Port:
    """An entry of the option `redispatch`. Raises ValueError."""
    port = entry.get("port") or ""
    if port and not (re.fullmatch("[0-9]{1,5}(-[0-9]{1,5})?", port) and max(map(int, port.split("-"))) < 65536):
        raise ValueError(f"redispatch: {quote_value(port)} is not a port; write a number, or a range such as 8000-8010")
    return refusals.Port(str(real_server.parse_address(entry["address"])), port)


def _sources(directors: Sequence[str], own: str, networks: Mapping[str, Sequence[str]]) -> list[str]:
    """The addresses from which directors send to `own`. If none is known in its network, that network too."""
    if not own:
        return []
    same_family = [ipaddress.ip_address(one) for one in directors if family_of(one) == family_of(own)]
    local = (ipaddress.ip_interface(one) for each in networks.values() for one in each)
    near = [one.network for one in local if one.ip == ipaddress.ip_address(own) and one.network.num_addresses > 1]
    return [
        *map(str, same_family),
        *(str(network) for network in near if not any(one in network for one in same_family)),
    ]
