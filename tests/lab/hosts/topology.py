# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cluster of lab hosts is made of: hosts, their addresses, the bridges between them."""

from __future__ import annotations

import os
from dataclasses import dataclass, field, replace


def usual_release() -> str:
    """Debian's release on a host that names none: LVS_LAB_RELEASE, or Debian 12."""
    return os.environ.get("LVS_LAB_RELEASE", "bookworm")


def usual_kernel() -> str:
    """The kernel of a host that names none: LVS_LAB_KERNEL, LVS_LAB_GUEST_KERNEL, or "" for that of its release."""
    return os.environ.get("LVS_LAB_KERNEL") or os.environ.get("LVS_LAB_GUEST_KERNEL", "")


@dataclass(frozen=True)
class HostSpec:
    """A host: its name, and for eth0, eth1, ... the bridge and the address with prefix length. ssh uses eth0's.

    release: of Debian, bookworm or trixie. qemu: with Debian 12's kernel for virtual machines instead of User Mode
    Linux; it has all families of nftables, and is slower. kernel: a User Mode Linux in .cache/kernels instead of the
    release's own; `new` has those families too.
    """

    name: str
    nets: tuple[tuple[str, str], ...]
    release: str = field(default_factory=usual_release)
    qemu: bool = False
    kernel: str = field(default_factory=usual_kernel)

    @property
    def address(self) -> str:
        """The address of eth0."""
        return self.nets[0][1].split("/")[0]


@dataclass(frozen=True)
class Topology:
    """Hosts, and the addresses that the cluster's namespace itself (the client) has on bridges."""

    hosts: tuple[HostSpec, ...]
    client: tuple[tuple[str, str], ...]
    memory: str = "256M"


DEMO = Topology(
    hosts=(
        HostSpec("d1", (("lan", "192.168.140.141/24"),)),
        HostSpec("d2", (("lan", "192.168.140.143/24"),)),
        HostSpec("r1", (("lan", "192.168.140.137/24"),)),
        HostSpec("r2", (("lan", "192.168.140.139/24"),)),
    ),
    client=(("lan", "192.168.140.10/24"),),
)


def mixed(topology: Topology, *names: str) -> Topology:
    """The same hosts, those of these names with Debian 13 and the others with Debian 12."""
    hosts = (replace(host, release="trixie" if host.name in names else "bookworm") for host in topology.hosts)
    return replace(topology, hosts=tuple(hosts))


def mac(address: str) -> str:
    """The last four bytes of a host's MAC address, from its IPv4 address with prefix length."""
    return ":".join(f"{int(part):02x}" for part in address.split("/", maxsplit=1)[0].split("."))


def network(topology: Topology) -> list[str]:
    """The shell lines that make the bridges and the hosts' tap devices in the cluster's namespace."""
    lines = ["ip link set lo up"]
    names = dict.fromkeys(net[0] for host in topology.hosts for net in host.nets)
    lines += [f"ip link add {name} type bridge forward_delay 0; ip link set {name} up" for name in names]
    lines += [f"ip address add {address} dev {name}" for name, address in topology.client]
    for host in topology.hosts:
        for i, (name, _) in enumerate(host.nets):
            tap = f"{host.name}-{i}"
            lines += [f"ip tuntap add {tap} mode tap; ip link set {tap} master {name} up"]
            # UML's vector driver drops the merged TCP frames that a tap hands it by default: ssh would hang.
            lines += [f"ethtool -K {tap} tso off gso off gro off tx off >/dev/null"]
    return lines
