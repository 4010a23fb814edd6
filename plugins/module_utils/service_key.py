# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The identities of a virtual service and of a real server, for the agent, the modules and the controller; pure."""

from __future__ import annotations

import re
from dataclasses import dataclass
from socket import AF_INET, AF_INET6, IPPROTO_TCP, IPPROTO_UDP, inet_ntop, inet_pton
from typing import NamedTuple

from .network import format_endpoint, parse_server

PROTOCOLS = {"TCP": IPPROTO_TCP, "UDP": IPPROTO_UDP, "SCTP": 132}
_PROTOCOL_NAMES = {number: name for name, number in PROTOCOLS.items()}
_SERVER_NAME = re.compile(r"\[(.*)\]:(\w+):(\d+)")


@dataclass(frozen=True)
class ServiceKey:
    """The fields by which the kernel identifies a virtual service.

    ``family`` is AF_INET or AF_INET6. Either ``protocol`` (IPPROTO_TCP, _UDP or _SCTP), ``address`` and ``port`` (0 =
    every port) are set, or ``fwmark`` is and the three are 0, '' and 0. IPv6 addresses are converted to their canonical
    form, so that equal addresses give equal keys. Raises OSError for an invalid one.
    """

    family: int
    protocol: int = 0
    address: str = ""
    port: int = 0
    fwmark: int = 0

    def __post_init__(self) -> None:
        if ":" in self.address:
            object.__setattr__(self, "address", inet_ntop(AF_INET6, inet_pton(AF_INET6, self.address)))

    @classmethod
    def for_endpoint(cls, protocol: str, address: str, port: int) -> ServiceKey:
        """Return the key of a service with an address. protocol: TCP, UDP or SCTP."""
        return cls(AF_INET6 if ":" in address else AF_INET, PROTOCOLS[protocol], address, port)

    @classmethod
    def for_mark(cls, fwmark: int, ip_version: int) -> ServiceKey:
        """Return the key of a service with a firewall mark. ip_version: 4 or 6."""
        return cls(AF_INET6 if ip_version == 6 else AF_INET, fwmark=fwmark)

    @classmethod
    def parse(cls, name: str) -> ServiceKey:
        """Read a service's name from an operator's input or from JSON. Raises ValueError."""
        kind, *words = name.upper().split() or [""]
        try:
            if kind == "FWM" and words and int(words[0]) > 0 and words[1:] in ([], ["IPV4"], ["IPV6"]):
                return cls.for_mark(int(words[0]), 6 if "IPV6" in words else 4)
            if kind in PROTOCOLS and len(words) == 1:
                endpoint = words[0]
                if endpoint.endswith(":0") and (endpoint.startswith("[") or endpoint.count(":") == 1):
                    endpoint = endpoint[:-2]
                address, port = parse_server(endpoint)
                return cls.for_endpoint(kind, address, port or 0)
        except (ValueError, OSError):
            pass
        raise ValueError(f"{name!r} is not a service such as 'TCP 192.0.2.1:80', 'FWM 5' or 'FWM 5 IPv6'")

    @property
    def ip_version(self) -> int:
        """4 or 6."""
        return 6 if self.family == AF_INET6 else 4

    @property
    def kind(self) -> str:
        """TCP, UDP, SCTP or FWM."""
        return "FWM" if self.fwmark else _PROTOCOL_NAMES.get(self.protocol, str(self.protocol))

    def __str__(self) -> str:
        """Format the name for output and JSON: `TCP 192.0.2.1:80`, `FWM 5` or `FWM 5 IPv6`."""
        if not self.fwmark:
            return f"{self.kind} {format_endpoint(self.address, self.port)}"
        return f"FWM {self.fwmark} IPv6" if self.family == AF_INET6 else f"FWM {self.fwmark}"


class ServerKey(NamedTuple):
    """A real or sorry server within its service. Its text is its name in the log, the status and stored state."""

    address: str
    protocol: str
    """tcp, udp, sctp, or none for a service without one."""
    port: int
    """0 if the server gets the port that the client has used."""

    @classmethod
    def parse(cls, name: str) -> ServerKey:
        """Read a name that an agent has written. Raises ValueError. For an operator's input use `parse_server`."""
        match = _SERVER_NAME.fullmatch(name)
        if match is None:
            raise ValueError(f"{name!r} is not a server such as '[192.0.2.1]:tcp:80'")
        return cls(match[1], match[2], int(match[3]))

    @property
    def endpoint(self) -> str:
        """192.0.2.1:80 or [2001:db8::1]:80."""
        return format_endpoint(self.address, self.port)

    def __str__(self) -> str:
        """Format the name as keepalived logs it: `[192.0.2.1]:tcp:80`."""
        return f"[{self.address}]:{self.protocol}:{self.port}"


def format_destination(service: ServiceKey, server: str) -> str:
    """Name a real server of a service, for output and JSON. server: `ADDRESS:PORT`."""
    return f"{service} -> {server}"


def list_drain_names(server: str) -> tuple[str, ...]:
    """The names that a drain may have for the server [ADDRESS]:PROTOCOL:PORT."""
    if not server.startswith("["):
        return (server,)
    address, _bracket, rest = server[1:].partition("]")
    port = rest.rpartition(":")[2]
    return address, f"{address}:{port}", f"[{address}]:{port}"
