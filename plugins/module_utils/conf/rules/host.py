# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for a file on its own host: missing interfaces and source addresses, and scripts with symbolic links in their
path."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

from ..kinds.fields import Declared
from ..model import effective
from .global_defs import scripts

if TYPE_CHECKING:
    from .. import model
    from ..kinds.fields import Declared
    from .context import RuleContext


def interfaces_exist(context: RuleContext) -> None:
    """Report each missing interface once."""
    has_interface: Callable[[str], bool | None] | None = getattr(context.exists, "has_interface", None)
    if has_interface is None or effective.global_defs(context.document).dynamic_interfaces:
        return
    reported: set[str] = set()
    for instance in context.document.vrrp_instances:
        for name, attribute, position in _interfaces(instance):
            if name not in reported and has_interface(name) is False:
                reported.add(name)
                message = f"this host has no interface {name}: the instance waits for it in FAULT"
                help_text = "`ip link` lists the interfaces; set dynamic_interfaces if this one appears later"
                context.warning("no-such-interface", message, instance, attribute, help_text=help_text, item=position)
    for block, name, attribute, position in _settings(context.document):
        if name not in reported and has_interface(name) is False:
            reported.add(name)
            message = f"this host has no interface {name}: keepalived ignores its settings"
            context.warning("no-such-interface", message, block, attribute, item=position)
    for block, name, attribute, position in _list_other_uses(context.document):
        if name not in reported and has_interface(name) is False:
            reported.add(name)
            message = f"this host has no interface {name}, so this line cannot be applied"
            context.warning("no-such-interface", message, block, attribute, item=position)


def _interfaces(instance: model.VrrpInstance) -> Iterator[tuple[str, str, int | None]]:
    if instance.interface:
        yield instance.interface, "interface", None
    if instance.vrf:
        yield instance.vrf, "vrf", None
    for position, track in enumerate(instance.track_interface):
        yield track.name, "track_interface", position
    for attribute in ("virtual_ipaddress", "virtual_ipaddress_excluded"):
        for position, item in enumerate(getattr(instance, attribute)):
            if item.dev and not item.use_vmac:
                yield item.dev, attribute, position


def _settings(document: model.Document) -> Iterator[tuple[Declared, str, str, int | None]]:
    """(block, interface, attribute, position) of the interfaces that have settings of their own."""
    for attribute in ("interface_up_down_delays", "linkbeat_interfaces"):
        for position, line in enumerate(getattr(document, attribute)):
            yield document, line.interface, attribute, position
    for group in document.garp_groups:
        if group.interface:
            yield group, group.interface, "interface", None
        for position, name in enumerate(group.interfaces or ()):
            yield group, name, "interfaces", position


def _list_other_uses(document: model.Document) -> Iterator[tuple[Declared, str, str, int]]:
    """The same for the interfaces of sync groups, static addresses, routes and rules."""
    for group in document.vrrp_sync_groups:
        for position, track in enumerate(group.track_interface):
            yield group, track.name, "track_interface", position
    lists: list[tuple[Declared, str]] = [(document, f"static_{kind}") for kind in ("ipaddress", "routes", "rules")]
    for instance in document.vrrp_instances:
        lists += [(instance, "virtual_routes"), (instance, "virtual_rules")]
    for block, attribute in lists:
        for position, line in enumerate(getattr(block, attribute)):
            names = [getattr(line, word, None) for word in ("dev", "iif", "oif")]
            names += [hop.dev for hop in getattr(line, "nexthops", ())]
            for name in filter(None, names):
                yield block, name, attribute, position


def sources_exist(context: RuleContext) -> None:
    """Report missing source addresses of adverts and checks."""
    has_address: Callable[[str], bool | None] | None = getattr(context.exists, "has_address", None)
    if has_address is None:
        return
    document = context.document
    virtual = set(document.list_vips())
    checks = (check for server in document.virtual_servers for real in server.server_blocks for check in real.checks)
    words: list[tuple[Declared, str]] = [(instance, "unicast_src_ip") for instance in document.vrrp_instances]
    words += [(instance, "mcast_src_ip") for instance in document.vrrp_instances]
    reported: set[str] = set()
    for block, word in (*words, *((check, "bindto") for check in checks)):
        where = getattr(block, word, None)
        if where and where not in virtual and where not in reported and has_address(where) is False:
            reported.add(where)
            context.warning(
                "no-such-address", f"this host has no address {where}, so it cannot be used as a source", block, word
            )


def scripts_stand_at_their_real_path(context: RuleContext) -> None:
    """From 2.3.0 on, keepalived does not run a script of root if its path contains a symbolic link."""
    behind_link: Callable[[str], str | None] | None = getattr(context.exists, "behind_link", None)
    if behind_link is None or effective.global_defs(context.document).use_symlink_paths is not None:
        return
    for block, word, script in scripts(context.document):
        real = behind_link(script.argv[0]) if script is not None and script.argv else None
        if script is not None and real:
            message = f"{script.argv[0]} has a symbolic link in its path: keepalived 2.3.0 and later do not run it"
            context.warning("script-below-link", message, block, word, help_text=f"write {real}")
            return


RULES = (interfaces_exist, sources_exist, scripts_stand_at_their_real_path)
