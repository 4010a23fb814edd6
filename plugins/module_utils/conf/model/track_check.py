# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a vrrp_track_check means where it leaves a value out, and what its names refer to."""

from __future__ import annotations

import re
from ipaddress import ip_address
from typing import TYPE_CHECKING

from .lvs import RealServer, VirtualServer
from .track import VrrpTrackCheck

if TYPE_CHECKING:
    from .document import Document
    from .vrrp import VrrpInstance

LOCAL_ADDRESS = "127.0.0.1"
MIN_DEFAULT_TIMEOUT = 1.0
"""Seconds. A dead service refuses at once, so a short interval needs no short timeout, which a busy host would miss."""
_RUN_INTERVAL = 0.2
UNIT_NAME = re.compile(r"[A-Za-z0-9:_.\\-]+(@[A-Za-z0-9:_.\\@-]+)?\Z")
_UNIT_TYPES = ("service", "socket", "target", "mount", "automount", "device", "swap", "path", "timer", "slice", "scope")


def list_tracked_checks(document: Document) -> list[VrrpTrackCheck]:
    """The blocks that an instance or sync group tracks; of several with one name, the first.

    Each unit of `run` has one too, which bears its name.
    """
    used = {line.name for block in document.vrrp_instances for line in block.track_check}
    used |= {line.name for group in document.vrrp_sync_groups for line in group.track_check}
    blocks = {block.name: block for block in reversed(document.vrrp_track_checks) if block.name in used}
    for unit in (unit_name(word) for instance in document.vrrp_instances for word in instance.run or ()):
        blocks.setdefault(unit, VrrpTrackCheck(unit, unit=unit, interval=_RUN_INTERVAL, fall=2))
    return list(blocks.values())


def list_checks_of(document: Document, instance: VrrpInstance) -> list[VrrpTrackCheck]:
    """The blocks that an instance or its sync group tracks."""
    groups = [group for group in document.vrrp_sync_groups if instance.name in (group.group or ())]
    names = {line.name for line in (*instance.track_check, *(line for group in groups for line in group.track_check))}
    return [block for block in list_tracked_checks(document) if block.name in names] if names else []


def list_lone_units(document: Document) -> list[str]:
    """The units of `run` and of checks whose instance tracks no port, process or script that could tell more."""
    lone: list[str] = []
    for instance in document.vrrp_instances:
        groups = [group for group in document.vrrp_sync_groups if instance.name in (group.group or ())]
        checks = list_checks_of(document, instance)
        has_other = (
            instance.track_process
            or instance.track_script
            or any(one.track_process or one.track_script for one in groups)
        )
        if not has_other and not any(block.checks for block in checks):
            lone += [*(instance.run or ()), *(block.unit for block in checks if block.unit)]
    return list(dict.fromkeys(map(unit_name, lone)))


def interval(block: VrrpTrackCheck) -> float:
    """The seconds between two runs."""
    return block.interval or 1.0


def timeout(block: VrrpTrackCheck) -> float:
    """The seconds after which a check without its own connect_timeout has failed."""
    return block.timeout or max(interval(block), MIN_DEFAULT_TIMEOUT)


def unit_name(word: str) -> str:
    """The full name of a unit, as systemctl completes it."""
    return word if "." in word and word.rpartition(".")[2] in _UNIT_TYPES else f"{word}.service"


def as_servers(block: VrrpTrackCheck) -> tuple[VirtualServer, RealServer]:
    """This host as a real server with the block's checks, for the code that handles checks of real servers."""
    real = RealServer(LOCAL_ADDRESS, None, checks=block.checks)
    service = VirtualServer(
        LOCAL_ADDRESS,
        delay_loop=interval(block),
        connect_timeout=timeout(block),
        virtualhost=block.virtualhost,
        one_primary=block.one_primary,
        no_row_is_standby=block.no_row_is_standby,
    )
    return service, real


def virtual_servers(document: Document, words: tuple[str, ...]) -> list[VirtualServer]:
    """The virtual servers with real servers whose first line has these words."""
    try:
        head = (words[0] if words[0] in ("fwmark", "group") else str(ip_address(words[0])), *words[1:])
    except ValueError:
        return []
    served = (each for each in document.virtual_servers if each.real_servers or each.dns_pool)
    return [each for each in served if head_words(each) == head]


def head_words(server: VirtualServer) -> tuple[str, ...]:
    """The words after `virtual_server`."""
    if server.group is not None:
        return ("group", server.group)
    if server.fwmark is not None:
        return ("fwmark", str(server.fwmark))
    return (str(ip_address(server.address or "")), *([str(server.port)] if server.port else []))
