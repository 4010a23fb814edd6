# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes from the directors' files how long a failover can take; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.render import of_host
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import bounds

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


class Theory(NamedTuple):
    """vrrp: the VRRP settings of the director that takes over. check: the time in seconds until a failed real server is
    removed. None if unknown."""

    vrrp: bounds.Vrrp | None
    check: float | None


def texts(hosts: Iterable[str], inventory: Inventory) -> dict[str, str]:
    """The files of the directors whose descriptions have no errors, by host."""
    descriptions = ((host, inventory.description(host)) for host in hosts)
    by_host = {
        host: of_host(description, host, inventory, "lvs_cluster").text
        for host, description in descriptions
        if description is not None
    }
    return {host: text for host, text in by_host.items() if text is not None}


def theory(directors: Mapping[str, object], target: str, address: str) -> Theory:
    """directors: the text of each director's file. target: the hosts with the fault. address: the virtual address."""
    faulty_hosts = target.replace(",", " ").split()
    routers: list[bounds.Vrrp] = []
    checks: list[float] = []
    for host, text in directors.items():
        document = conf.read(str(text), f"{host}:keepalived.conf").document
        routers += [
            _vrrp_settings(document, instance)
            for instance in document.vrrp_instances
            if host not in faulty_hosts
            and any(_same_address(entry.address, address) for entry in instance.virtual_ipaddress)
        ]
        checks += list(_check_times(document, address))
    return Theory(max(routers, key=lambda vrrp: vrrp.priority, default=None), max(checks, default=None))


def bound(
    kind: str, directors: Mapping[str, object], target: str, address: str, hold_time: float | None
) -> bounds.Bound:
    """The longest interruption, by the way in which the files serve the address. hold_time: that of the routers."""
    expected = theory(directors, target, address)
    documents = [conf.read(str(text), f"{host}:keepalived.conf").document for host, text in directors.items()]
    instances = [
        instance
        for document in documents
        for instance in document.vrrp_instances
        if any(_same_address(entry.address, address) for entry in instance.virtual_ipaddress)
    ]
    if kind == "service":
        return _tracked_bound(documents, instances, expected.vrrp)
    if any(instance.active_active for instance in instances):
        return bounds.shared_bound(kind, expected.check)
    if not instances and any(effective.global_defs(document).announce_table for document in documents):
        return bounds.announced_bound(kind, hold_time, expected.check)
    return bounds.bound(kind, expected.vrrp, expected.check)


def _tracked_bound(
    documents: list[model.Document], instances: list[model.VrrpInstance], vrrp: bounds.Vrrp | None
) -> bounds.Bound:
    """Which of the tracked checks and scripts notices the failure is not known, so the slowest one counts."""
    lines = {line.name: line for each in instances for line in (*each.track_check, *each.track_script)}
    blocks: list[model.VrrpTrackCheck | model.VrrpScript] = []
    for document in documents:
        blocks += [block for block in document.vrrp_track_checks if block.name in lines]
        blocks += [block for block in document.vrrp_scripts if block.name in lines]
    weighted = any(lines[block.name].weight or (block.weight and block.weight.weight) for block in blocks)
    detection = max(((block.fall or 1) * (block.interval or 1.0) for block in blocks), default=None)
    return bounds.tracked_bound(vrrp, detection, weighted=weighted)


def _vrrp_settings(document: model.Document, instance: model.VrrpInstance) -> bounds.Vrrp:
    return bounds.Vrrp(
        effective.version(document, instance), effective.advert_int(document, instance), effective.priority(instance)
    )


def _check_times(document: model.Document, address: str) -> Iterator[float]:
    for service in document.virtual_servers:
        own = service.find_address()
        if not own or not _same_address(own, address):
            continue
        for server in service.server_blocks:
            # A real server is removed as soon as one of its checks fails, so the fastest check counts.
            times = [
                _longest_time(
                    effective.timing(service, server, check), effective.max_delay_loop(service, server, check)
                )
                for check in server.checks
                if isinstance(check, model.Check)
            ]
            if times:
                yield min(times)


def _longest_time(timing: effective.Timing, max_delay_loop: float) -> float:
    pause = max(timing.delay_loop, max_delay_loop)
    return bounds.check_time(pause, timing.connect_timeout, timing.retry, timing.delay_before_retry)


def _same_address(text: object, address: str) -> bool:
    try:
        return ipaddress.ip_interface(str(text)).ip == ipaddress.ip_address(address)
    except ValueError:
        return False
