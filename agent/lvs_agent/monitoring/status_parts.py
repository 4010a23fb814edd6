# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the collections in a status. Each is empty if its process does not run or does not answer. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import (
        Acquisition,
        Announced,
        FloatingUnits,
        Instance,
        Readiness,
        Service,
        Status,
        Tracker,
    )


def read_instances(status: Status) -> Mapping[str, Instance]:
    """The virtual routers by name."""
    vrrp = status.get("vrrp")
    return (vrrp.get("instances") if vrrp else None) or {}


def read_trackers(status: Status) -> Mapping[str, Tracker]:
    """The tracked objects by kind and name, such as `script web`."""
    vrrp = status.get("vrrp")
    return (vrrp.get("tracking") if vrrp else None) or {}


def read_units(status: Status) -> Mapping[str, FloatingUnits]:
    """Return the units of `run`, by the first instance of their sync group."""
    vrrp = status.get("vrrp")
    return (vrrp.get("units") if vrrp else None) or {}


def read_acquisitions(status: Status) -> Mapping[str, Acquisition]:
    """The results of `acquire` and `verify` by instance."""
    vrrp = status.get("vrrp")
    return (vrrp.get("acquisitions") if vrrp else None) or {}


def read_services(status: Status) -> list[Service]:
    """The virtual servers."""
    checker = status.get("checker")
    return (checker.get("services") if checker else None) or []


def read_directors(status: Status) -> Mapping[str, Readiness]:
    """The linked directors by address, after this one under ''. Empty if there are no others."""
    peers = status.get("peers")
    return {"": peers["here"], **peers["directors"]} if peers and peers.get("directors") and "here" in peers else {}


def read_announced(status: Status) -> Announced | None:
    """The routes for routers, None without announce_table."""
    checker = status.get("checker")
    return checker.get("announced") if checker else None


def read_vip_states(announced: Announced) -> Mapping[str, str]:
    """The state of each VIP for the routers. `addresses` alone has only what the agent offers to the routing daemon."""
    addresses = announced.get("addresses", {})
    sessions = announced.get("routers", {}).values()
    if announced.get("daemon", "ok") == "ok" and (not sessions or "Established" in sessions):
        return addresses
    return dict.fromkeys(addresses, "not passed on to the routers")
