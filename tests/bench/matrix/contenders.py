# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is compared, with which settings."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import yaml

from .server import PORTS, UDP_KINDS

OURS, HASH, PREVIOUS, SAME, DEFAULTS, PROXY = "agent", "hash", "previous", "keepalived", "defaults", "haproxy"
TITLES = {
    OURS: "lvs-agent",
    HASH: "lvs-agent, `mh`",
    PREVIOUS: "lvs-agent 1.5",
    SAME: "keepalived, same settings",
    DEFAULTS: "keepalived, defaults",
    PROXY: "HAProxy",
}
TCP_TIMEOUT = 20
"""Seconds instead of IPVS's 900. Below 20, sync_refresh_period would no longer be limited to half the timeout."""
_KERNEL_TIMEOUT = 900
_KEYS = ("like", "engine", "cluster", "instance", "sysctls", *PORTS)


class Contender(NamedTuple):
    """engine: agent, keepalived or haproxy. settings: as an entry of settings.yml."""

    engine: str
    settings: dict

    def shorten_timeout(self) -> Contender:
        """A timeout of its own shrinks by the same factor as the kernel's."""
        own = (
            self.settings.get("cluster", {}).get("global_defs", {}).get("lvs_timeouts", {}).get("tcp", _KERNEL_TIMEOUT)
        )
        overrides = {"cluster": {"global_defs": {"lvs_timeouts": {"tcp": own * TCP_TIMEOUT // _KERNEL_TIMEOUT}}}}
        return self._replace(settings=merge(self.settings, overrides))

    def describe(self, method: str, pools: dict[str, list[str]]) -> dict:
        """Its `lvs_cluster`. pools: the addresses of the real servers, by kind of service."""
        services = []
        for kind, addresses in pools.items():
            protocol = "UDP" if kind in UDP_KINDS else "TCP"
            service = {"port": PORTS[kind], "protocol": protocol, "lvs_method": method, "real_servers": addresses}
            services.append({**service, **self.settings[kind]})
            if method == "NAT":  # as services.md says
                services[-1].pop("ops", None)
        description = {
            "vrrp_instances": [{"name": "VI_1", "interface": "eth0", **self.settings.get("instance", {})}],
            "virtual_servers": services,
        }
        return merge(description, self.settings.get("cluster", {}))


def merge(settings: dict, overrides: dict) -> dict:
    """Mappings are merged at every depth, and None removes a key."""
    merged = dict(settings)
    for key, value in overrides.items():
        if value is None:
            merged.pop(key, None)
        elif isinstance(value, dict) and isinstance(merged.get(key), dict):
            merged[key] = merge(merged[key], value)
        else:
            merged[key] = value
    return merged


def read_contenders(extra: Path | None = None) -> dict[str, Contender]:
    """The usual six, and those of a file with overrides. Raises ValueError."""
    settings = yaml.safe_load(Path(__file__).with_name("settings.yml").read_text())
    contenders = {
        OURS: Contender("agent", settings["recommended"]),
        HASH: Contender("agent", merge(settings["recommended"], settings["hash"])),
        PREVIOUS: Contender("agent", settings["recommended"]),
        SAME: Contender("keepalived", settings["recommended"]),
        DEFAULTS: Contender("keepalived", settings["defaults"]),
        PROXY: Contender("haproxy", settings["haproxy"]),
    }
    for name, overrides in (yaml.safe_load(extra.read_text()) if extra else {}).items():
        like = overrides.get("like", OURS)
        choices = [(key, _KEYS) for key in overrides]
        choices += [(like, contenders), (overrides.get("engine", "agent"), ("agent", "keepalived"))]
        for word, known in choices:
            if word not in known:
                raise ValueError(f"{extra}: {name}: {word} is unknown; write one of {', '.join(known)}")
        model = contenders[like]
        contenders[name] = Contender(overrides.get("engine", model.engine), merge(model.settings, overrides))
    return contenders
