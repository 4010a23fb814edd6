# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports VRRP settings that this engine does not support. Pure.

It is an error, and the file is refused, if a protection or a fault would be missed silently. Otherwise it is a warning.
Nothing is ignored silently.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..link.state import Device
from . import devices as plan_devices
from . import routes as plan_routes
from .hmac_keys import hmac_keys

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_OPTIONAL_WORDS = ("ttl_propagate", "fastopen_no_cookie", "placing")  # without these, packets take the same path
_MAX_NAME_LENGTH = 15  # IFNAMSIZ - 1


def unsupported(document: model.Document, path: str) -> list[Finding]:
    """Findings for settings that the VRRP child would ignore: errors refuse the file, warnings are logged at start."""
    refusals: list[tuple[str, str]] = []
    refusals += [(level, f"static_routes, static_rules: {text}") for level, text in _static(document)]
    for block in document.vrrp_instances:
        place = f"vrrp_instance {block.name}"
        refusals += [(level, f"{place}: {text}") for level, text in _impossible(document, block)]
    if document.vrrp_track_checks:
        from . import track_checks  # noqa: PLC0415 - it imports every check, which few files need

        refusals += [(ERROR, text) for text in track_checks.unsupported(document)]
    if not any(level == ERROR for level, _text in refusals):
        refusals += _long_names(document)
    help_text = "remove it, or use the engine keepalived"
    return [Finding(level, "unsupported", text, help_text, path, 1, 0, "") for level, text in refusals]


def _impossible(document: model.Document, block: model.VrrpInstance) -> Iterator[tuple[str, str]]:
    if not block.virtual_ipaddress and (block.virtual_ipaddress_excluded or block.no_virtual_ipaddress):
        yield WARNING, "an advert without addresses is refused by every RFC 9568 router (5.2.5), not by this agent"
    if not block.interface and any(not each.dev for each in block.all_addresses):
        yield ERROR, "without `interface` every address needs its `dev`"
    if block.auth_hmac:
        try:
            hmac_keys(document, block)
        except ValueError as error:
            yield ERROR, f"auth_hmac: {error}"
    family, version = effective.family(block), effective.version(document, block)
    yield from _own_interfaces(block, family)
    if family == 6 and version == 2:
        yield ERROR, "VRRP version 2 is for IPv4 only"
    for route in block.virtual_routes:
        yield from _line(route, functools.partial(plan_routes.route, route))
    for rule in block.virtual_rules:
        yield from _line(rule, functools.partial(plan_routes.rule, rule))
    for kind, lines, declared in (
        ("script", block.track_script, document.vrrp_scripts),
        ("file", block.track_file, document.track_files),
        ("process", block.track_process, document.vrrp_track_processes),
        ("bfd", block.track_bfd, document.bfd_instances),
    ):
        for line in lines:
            if line.name not in {each.name for each in declared}:
                yield ERROR, f"track_{kind} {line.name}: nothing of this name is declared"
    others = [i.address for i in block.virtual_ipaddress if (":" in i.address) != (family == 6)]
    if others:
        remedy = "put it in virtual_ipaddress_excluded"
        yield ERROR, f"{others[0]} has a different address family from the first address; {remedy}"


def _long_names(document: model.Document) -> Iterator[tuple[str, str]]:
    for own in plan_devices.own(document).values():
        for device in own.holds:
            if isinstance(device, Device) and len(device.name) > _MAX_NAME_LENGTH:
                yield (
                    ERROR,
                    f"interface name {device.name} has more than {_MAX_NAME_LENGTH} characters: shorten its prefix",
                )


def _own_interfaces(block: model.VrrpInstance, family: int) -> Iterator[tuple[str, str]]:
    for line in (block.use_vmac, block.use_ipvlan):
        if line is not None and line.group is not None:
            try:
                plan_devices.group(line.group)
            except ValueError:
                yield ERROR, f"interface group {line.group}: write its number"
    if block.use_ipvlan is not None and family == 4 and not block.use_ipvlan.address:
        yield ERROR, "use_ipvlan needs an IPv4 address of its own to send from"
    elif (
        block.use_ipvlan is not None and block.use_ipvlan.address and (":" in block.use_ipvlan.address) != (family == 6)
    ):
        yield ERROR, f"use_ipvlan {block.use_ipvlan.address} has a different address family from the VIPs"


def _static(document: model.Document) -> Iterator[tuple[str, str]]:
    for route in document.static_routes:
        yield from _line(route, functools.partial(plan_routes.route, route))
    for rule in document.static_rules:
        yield from _line(rule, functools.partial(plan_routes.rule, rule))


def _line(line: object, translate: Callable[[], object]) -> Iterator[tuple[str, str]]:
    for word in plan_routes.leftover_words(line):
        yield (
            WARNING if word in _OPTIONAL_WORDS else ERROR,
            f"{word} of a route or rule is not supported by this version",
        )
    try:
        translate()
    except (ValueError, KeyError) as error:
        yield ERROR, f"route or rule: {error}"
