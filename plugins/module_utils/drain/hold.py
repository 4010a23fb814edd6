# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the real servers in a keepalived.conf, and the files with which they can be kept out of service; pure.

With keepalived, the file of a FILE_CHECK can keep a real server out of service across reloads and restarts. keepalived
multiplies the number in the file by a factor and adds it to the weight, which can become 0 that way. With the factor 0,
any number except 0 makes the check fail.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ..service_key import ServiceKey
from .plan import format_server

if TYPE_CHECKING:
    from ..conf import model
    from ..host.ipvs_table import Row
    from .plan import Place, Target

MARGIN = 1 << 20
"""The reduction in addition to the server's weight, because other checks can increase the weight."""


class Watch(NamedTuple):
    """A file that changes the weight of a server: its path, the factor for its number, and whether the effect is
    reversed."""

    path: str
    factor: int
    reverse: bool


class ConfiguredServer(NamedTuple):
    """One real_server of one virtual_server."""

    place: Place
    weight: int
    watches: tuple[Watch, ...] = ()


def pool_entries(document: model.Document) -> Iterator[ConfiguredServer]:
    """All real servers of the configuration, in order."""
    from ..conf import model  # noqa: PLC0415 - takes half a second, and only hosts with keepalived need it
    from ..conf.model import effective  # noqa: PLC0415 - takes half a second, and only hosts with keepalived need it

    files = {block.name: (block.file, block.weight) for block in document.track_files if block.file}
    for block in document.virtual_servers:
        key = _find_key(block, effective.protocol(block), effective.mark_family(block))
        for server in block.real_servers:
            watches = []
            for check in server.checks:
                if isinstance(check, model.FileCheck) and check.track_file in files:
                    path, usual = files[check.track_file]
                    factor = check.weight or usual or model.TrackWeight(1)
                    watches.append(Watch(path, factor.weight, factor.reverse))
            destination = _endpoint(server.address, effective.real_server_port(block, server))
            place = (key, destination)
            yield ConfiguredServer(place, effective.weight(block, server), tuple(watches))


def list_vrrp_files(document: model.Document) -> set[str]:
    """The files that VRRP instances track too. Writing to them would also change VRRP."""
    paths = {block.name: block.file for block in document.track_files if block.file}
    names = {line.name for one in document.vrrp_instances for line in one.track_file}
    names |= {line.name for group in document.vrrp_sync_groups for line in group.track_file}
    return {path for name, path in paths.items() if name in names}


def numbers(servers: Sequence[ConfiguredServer], others: set[str], target: Target) -> dict[str, int]:
    """The number to write to each file so that only this server is taken out. others: files that must not be
    written."""
    matching = [entry for entry in servers if target.matches(entry.place[1], entry.place[0])]
    others = others | {watch.path for entry in servers if entry not in matching for watch in entry.watches}
    by_path: dict[str, int] = {}
    for path in dict.fromkeys(watch.path for entry in matching for watch in entry.watches if watch.path not in others):
        uses = [(entry.weight, watch) for entry in matching for watch in entry.watches if watch.path == path]
        good = [number for number in (_number(*use) for use in uses) if all(_out(number, *use) for use in uses)]
        if good:
            by_path[path] = good[0]
    return by_path


def list_warnings(
    servers: Sequence[ConfiguredServer], files: set[str], rows: Sequence[Row], target: Target, *, persistent: bool
) -> Iterator[str]:
    """Warnings about services in which keepalived may send new connections to this server again.

    rows: its current entries in the kernel's table. files: the files that keep it out.
    """
    for entry in servers:
        service, destination = entry.place
        if not target.matches(destination, service) or any(watch.path in files for watch in entry.watches):
            continue
        name = f"{service or 'a group'} -> {destination}"
        if persistent:
            yield (
                f"{name}: a restart of keepalived, or a check that fails and recovers, returns it to service;"
                " for a lasting drain, use weight 0 in the file, or a FILE_CHECK with a file of its own"
            )
        elif not any(service in (None, row.service) for row in rows):
            yield f"{name} is not in the table now; when its checks succeed keepalived gives it connections"
        else:
            yield (
                f"{name}: a reboot, a restart of keepalived, or a check that fails and recovers,"
                " ends this drain; the state maintenance lasts if the server has a FILE_CHECK"
            )


def _number(weight: int, watch: Watch) -> int:
    if not watch.factor:
        return 0 if watch.reverse else 1
    size = (weight + MARGIN) // abs(watch.factor) + 1
    return size if (watch.factor < 0) is not watch.reverse else -size


def _out(number: int, weight: int, watch: Watch) -> bool:
    if not watch.factor:
        return (number == 0) is watch.reverse
    return weight + number * watch.factor * (-1 if watch.reverse else 1) <= 0


def _find_key(block: model.VirtualServer, protocol: str | None, mark_family: int) -> ServiceKey | None:
    """Return the key of a virtual server. None for a group, which has several services."""
    if block.fwmark is not None:
        return ServiceKey.for_mark(block.fwmark, mark_family)
    return ServiceKey.for_endpoint(protocol or "UDP", block.address, block.port or 0) if block.address else None


def _endpoint(address: str, port: int) -> str:
    return format_server(str(ipaddress.ip_address(address)), port)
