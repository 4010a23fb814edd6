# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived's objects on D-Bus, one for the daemon and one for each virtual router: answers calls to them. No I/O.

Messages are jeepney's types.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, NamedTuple
from xml.sax.saxutils import quoteattr

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from jeepney.low_level import HeaderFields
from jeepney.wrappers import DBusAddress, new_error, new_method_return, new_signal

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from jeepney.low_level import Message

ROOT = "/org/keepalived/Vrrp1"
DAEMON, INSTANCE = "org.keepalived.Vrrp1.Vrrp", "org.keepalived.Vrrp1.Instance"
_PROPERTIES, _INTROSPECTABLE = "org.freedesktop.DBus.Properties", "org.freedesktop.DBus.Introspectable"
_PEER, _ERROR = "org.freedesktop.DBus.Peer", "org.freedesktop.DBus.Error"
STATES = {
    "INIT": (0, "Init"),
    "BACKUP": (1, "Backup"),
    "MASTER": (2, "Master"),
    "FAULT": (3, "Fault"),
    "DELETED": (97, "Deleted"),
    "STOP": (98, "Stop"),
}
"""keepalived's number and name for each state of a virtual router."""
REQUESTS = {"PrintData": "DATA", "PrintStats": "STATS", "PrintStatsClear": "STATS_CLEAR", "ReloadConfig": "RELOAD"}

_HEAD = (
    '<!DOCTYPE node PUBLIC "-//freedesktop//DTD D-BUS Object Introspection 1.0//EN"\n'
    '"http://www.freedesktop.org/standards/dbus/1.0/introspect.dtd">\n'
)


def _interface_xml(name: str, members: str) -> str:
    """Make an interface's XML from lines `method NAME`, `signal NAME` and `property NAME:TYPE`. Methods and signals may
    have arguments NAME:TYPE after them; those after `->` are a method's results.
    """
    lines = []
    for kind, member, *rest in (line.split() for line in members.strip().splitlines()):
        if kind == "property":
            word, shape = member.split(":")
            lines.append(f'  <property type="{shape}" name="{word}" access="read"/>')
            continue
        way, inside = "in", ""
        for word in rest:
            if word == "->":
                way = "out"
                continue
            argument, shape = word.split(":")
            direction = f' direction="{way}"' if kind == "method" else ""
            inside += f'<arg type="{shape}" name="{argument}"{direction}/>'
        lines.append(f'  <{kind} name="{member}">{inside}</{kind}>' if inside else f'  <{kind} name="{member}"/>')
    return f' <interface name="{name}">\n' + "\n".join(lines) + "\n </interface>\n"


_STANDARD = (
    _interface_xml(
        _PROPERTIES,
        """
        method Get interface_name:s property_name:s -> value:v
        method GetAll interface_name:s -> properties:a{sv}
        method Set interface_name:s property_name:s value:v
        signal PropertiesChanged interface_name:s changed_properties:a{sv} invalidated_properties:as
        """,
    )
    + _interface_xml(_INTROSPECTABLE, "method Introspect -> xml_data:s")
    + _interface_xml(_PEER, "method Ping\nmethod GetMachineId -> machine_uuid:s")
)
_INTERFACES = {
    DAEMON: _interface_xml(
        DAEMON,
        """
        method PrintData
        method PrintStats
        method PrintStatsClear
        method ReloadConfig
        signal VrrpStarted
        signal VrrpReloaded
        signal VrrpStopped
        """,
    ),
    INSTANCE: _interface_xml(
        INSTANCE,
        """
        method SendGarp
        signal VrrpStatusChange status:u
        property Name:s
        property State:(us)
        """,
    ),
}


class Objects(NamedTuple):
    """The daemon's object path, and the virtual routers' names by object path."""

    daemon: str
    routers: Mapping[str, str]


class Request(NamedTuple):
    """A request to the agent: DATA, STATS, STATS_CLEAR, RELOAD, or GARP for a virtual router."""

    action: str
    router: str = ""


def objects(document: model.Document) -> Objects:
    """The objects for a document. Characters that are invalid in a path become underscores."""
    parts = [part for part in (document.net_namespace, document.instance) if part]
    root = "/".join([ROOT, *map(_part, parts)])
    nowhere = effective.global_defs(document).dbus_no_interface_name or "none"
    routers = {}
    for block in document.vrrp_instances:
        place = f"{_part(block.interface or nowhere)}/{block.virtual_router_id}/IPv{effective.family(block)}"
        routers[f"{root}/Instance/{place}"] = block.name
    return Objects(f"{root}/Vrrp", routers)


def _part(text: str) -> str:
    return re.sub("[^A-Za-z0-9]", "_", text)


def answer(call: Message, registered: Objects, states: Mapping[str, str], machine: str) -> Message | Request:
    """The answer to a method call, or the request to the agent. states: the agent's states of the virtual routers."""
    fields = call.header.fields
    path, member = str(fields[HeaderFields.path]), str(fields[HeaderFields.member])
    interface = str(fields.get(HeaderFields.interface, ""))
    if member == "Introspect" and interface in (_INTROSPECTABLE, ""):
        description = introspect(path, registered)
        return new_method_return(call, "s", (description,)) if description else _no_object(call, path)
    if interface == _PEER and member in ("Ping", "GetMachineId"):
        return new_method_return(call) if member == "Ping" else new_method_return(call, "s", (machine,))
    kind = DAEMON if path == registered.daemon else INSTANCE if path in registered.routers else ""
    if not kind:
        return _no_object(call, path)
    if interface == _PROPERTIES:
        return _property(call, member, _properties(kind, registered.routers.get(path, ""), states), kind)
    if interface in (kind, "") and kind == DAEMON and member in REQUESTS:
        return Request(REQUESTS[member])
    if interface in (kind, "") and kind == INSTANCE and member == "SendGarp":
        return Request("GARP", registered.routers[path])
    has_interface = interface in (kind, "")
    text = (
        f"No such method \u201c{member}\u201d"
        if has_interface
        else f"No such interface \u201c{interface}\u201d on object at path {path}"
    )
    return new_error(call, f"{_ERROR}.UnknownMethod", "s", (text,))


def _no_object(call: Message, path: str) -> Message:
    text = f"Object does not exist at path \u201c{path}\u201d"
    return new_error(call, f"{_ERROR}.UnknownMethod", "s", (text,))


def _properties(kind: str, router: str, states: Mapping[str, str]) -> dict[str, tuple[str, object]]:
    if kind == DAEMON:
        return {}
    # keepalived declares Name as s and sends (s)
    return {"Name": ("(s)", (router,)), "State": ("(us)", STATES.get(states.get(router, "INIT"), (4, "Unknown")))}


def _property(call: Message, member: str, properties: Mapping[str, tuple[str, object]], kind: str) -> Message:
    if member == "GetAll" and len(call.body) == 1:
        return new_method_return(call, "a{sv}", (dict(properties) if call.body[0] == kind else {},))
    name = call.body[1] if len(call.body) > 1 else ""
    if member == "Get" and name in properties and call.body[0] == kind:
        return new_method_return(call, "v", (properties[name],))
    if member == "Set" and name in properties:
        return new_error(call, f"{_ERROR}.InvalidArgs", "s", (f"Property \u201c{name}\u201d is not writable",))
    return new_error(call, f"{_ERROR}.InvalidArgs", "s", (f"No such property \u201c{name}\u201d",))


def introspect(path: str, registered: Objects) -> str:
    """The introspection XML for a path, '' if there is nothing at or below it."""
    interfaces = {registered.daemon: DAEMON, **dict.fromkeys(registered.routers, INSTANCE)}
    above = path.rstrip("/") + "/"
    below = sorted({each[len(above) :].partition("/")[0] for each in interfaces if each.startswith(above)})
    if path not in interfaces and not below:
        return ""
    lines: list[str] = [_HEAD, "<node>\n"]
    if path in interfaces:
        lines += [_STANDARD, _INTERFACES[interfaces[path]]]
    lines += [f" <node name={quoteattr(each)}/>\n" for each in below]
    return "".join([*lines, "</node>\n"])


def signal(registered: Objects, name: str) -> Message:
    """Make the signal VrrpStarted, VrrpReloaded or VrrpStopped."""
    return new_signal(DBusAddress(registered.daemon, interface=DAEMON), name)


def changed(registered: Objects, router: str, state: str) -> list[Message]:
    """Make the signals VrrpStatusChange for a virtual router."""
    number = STATES.get(state, (4, ""))[0]
    paths = [path for path, name in registered.routers.items() if name == router]
    return [new_signal(DBusAddress(path, interface=INSTANCE), "VrrpStatusChange", "u", (number,)) for path in paths]
