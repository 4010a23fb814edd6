# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The destination and source of a check: keepalived's connect_ip, connect_port, bindto, bind_port, bind_if, fwmark."""

from __future__ import annotations

from dataclasses import dataclass
from socket import AF_INET, AF_INET6


@dataclass(frozen=True)
class Endpoint:
    """The address to connect to. timeout: seconds for connecting and then for each wait (connect_timeout). toward: the
    real server that packets with this mark reach; the source address is the one that this host uses toward it.
    """

    address: str
    port: int
    timeout: float = 5.0
    bindto: str | None = None
    bind_port: int = 0
    bind_if: str | None = None
    fwmark: int = 0
    toward: str | None = None

    @property
    def family(self) -> int:
        """AF_INET or AF_INET6, by the address."""
        return AF_INET6 if ":" in self.address else AF_INET

    @property
    def name(self) -> str:
        """The endpoint as [address]:port."""
        return f"[{self.address}]:{self.port}"
