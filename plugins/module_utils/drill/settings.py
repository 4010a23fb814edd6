# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of a probe, and the checks of their values. No I/O."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping
from dataclasses import asdict, dataclass


@dataclass(frozen=True)
class Settings:
    """The settings of a probe. All times are in seconds.

    `limit`: the probe ends after this time, even if the controller is gone. `port` 0 opens no connections, `held` 0
    keeps none open, `udp_port` 0 sends no datagrams, and an empty `interface` listens to no frames. `watch`: further
    addresses whose holders are recorded. `waits`: nothing is sent until a director has proved on `mark_port` that it
    has `address` (proof.py).
    """

    log: str
    limit: float
    address: str
    port: int = 80
    protocol: str = "http"
    path: str = "/"
    virtualhost: str = ""
    status_codes: tuple[int, ...] = (200,)
    name_header: str = ""
    source: str = ""
    interval: float = 0.01
    timeout: float = 1.0
    in_flight: int = 200
    held: int = 4
    held_interval: float = 0.05
    held_timeout: float = 15.0
    udp_port: int = 0
    udp_interval: float = 0.02
    interface: str = ""
    watch: tuple[str, ...] = ()
    arp_interval: float = 0.1
    mark_port: int = 0
    mark_token: str = ""
    waits: bool = False
    host: str = ""

    def as_json(self) -> dict[str, object]:
        """The settings for the first record of the log, without the token."""
        values = asdict(self)
        del values["mark_token"]
        return values


LIMITS: Mapping[str, tuple[float, float]] = {
    "limit": (0.1, 3600),
    "interval": (0.001, 10),
    "timeout": (0.01, 60),
    "held_interval": (0.005, 60),
    "held_timeout": (0.1, 600),
    "udp_interval": (0.001, 10),
    "arp_interval": (0.02, 60),
    "in_flight": (1, 5000),
    "held": (0, 500),
    "port": (0, 65535),
    "udp_port": (0, 65535),
    "mark_port": (0, 65535),
}
"""The smallest and largest value of each setting."""

MAX_RATE = 2000
"""The largest total number of new connections, requests on open connections, and datagrams a second."""


def rate(settings: Settings) -> float:
    """The number of requests and datagrams a second that the probe sends to the address."""
    connections = 1 / settings.interval + settings.held / settings.held_interval if settings.port else 0.0
    return connections + (1 / settings.udp_interval if settings.udp_port else 0.0)


def problems(settings: Settings) -> list[str]:
    """The errors in the settings as texts. Empty if there are none."""
    messages = []
    for name, (low, high) in LIMITS.items():
        value = getattr(settings, name)
        if not low <= value <= high:
            messages.append(f"{name}: {value} is not between {low:g} and {high:g}")
    if not messages and rate(settings) > MAX_RATE:
        messages.append(
            f"rate: {rate(settings):.0f} requests a second are more than {MAX_RATE}: make the intervals longer"
        )
    for name in ("address", "source", *(f"watch {entry}" for entry in settings.watch)):
        text = name[6:] if name.startswith("watch ") else getattr(settings, name)
        if not text and name == "source":
            continue
        try:
            ipaddress.ip_address(text)
        except ValueError:
            messages.append(f"{name}: {text!r} is not a valid IP address")
    if settings.waits and not (settings.mark_port and settings.mark_token):
        messages.append(
            "mark_port, mark_token: both are needed,"
            " so that a director behind a router can prove that it has the address"
        )
    if settings.protocol not in ("http", "tcp"):
        messages.append(f"protocol: {settings.protocol!r} is neither http nor tcp")
    if any(sign in settings.path + settings.virtualhost for sign in "\r\n "):
        messages.append("path and virtualhost: they must not contain spaces or line breaks")
    return messages
