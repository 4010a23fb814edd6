# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived's objects on D-Bus: paths as its 2.2.7 makes them, calls and their answers."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from typing import Any

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from jeepney.low_level import HeaderFields, MessageType
from jeepney.wrappers import DBusAddress, new_method_call

from lvs_agent.dbus_process import objects
from lvs_agent.dbus_process.objects import DAEMON, INSTANCE, Request

FILE = """
global_defs {
    enable_dbus
}
vrrp_instance A {
    interface br-lan.7
    virtual_router_id 51
    virtual_ipaddress {
        10.0.0.80
    }
}
vrrp_instance B {
    interface eth0
    virtual_router_id 52
    virtual_ipaddress {
        fe80::1
    }
}
"""
THERE = objects.objects(read(FILE, "k.conf").document)
A, B = "/org/keepalived/Vrrp1/Instance/br_lan_7/51/IPv4", "/org/keepalived/Vrrp1/Instance/eth0/52/IPv6"
PROPERTIES = "org.freedesktop.DBus.Properties"


def call(path: str, interface: str, member: str, signature: str = "", *body: object) -> Any:
    message = new_method_call(DBusAddress(path, "org.keepalived.Vrrp1", interface), member, signature or None, body)
    message.header.serial = 7
    return objects.answer(message, THERE, {"A": "MASTER", "B": "FAULT"}, "0123")


def test_paths_have_interface_router_and_family() -> None:
    assert (THERE.daemon, dict(THERE.routers)) == ("/org/keepalived/Vrrp1/Vrrp", {A: "A", B: "B"})


def test_an_instance_and_a_namespace_stand_in_the_path() -> None:
    tree = objects.objects(read("net_namespace blue\ninstance one-two\n" + FILE, "k.conf").document)
    assert tree.daemon == "/org/keepalived/Vrrp1/blue/one_two/Vrrp"
    assert all(path.startswith("/org/keepalived/Vrrp1/blue/one_two/Instance/") for path in tree.routers)


@pytest.mark.parametrize(("path", "state", "name"), [(A, (2, "Master"), "A"), (B, (3, "Fault"), "B")])
def test_properties(path: str, state: tuple, name: str) -> None:
    assert call(path, PROPERTIES, "Get", "ss", INSTANCE, "State").body == (("(us)", state),)
    assert call(path, PROPERTIES, "GetAll", "s", INSTANCE).body == (
        {"Name": ("(s)", (name,)), "State": ("(us)", state)},
    )


@pytest.mark.parametrize(
    ("path", "interface", "member", "wanted"),
    [
        (THERE.daemon, DAEMON, "PrintData", Request("DATA")),
        (THERE.daemon, DAEMON, "PrintStats", Request("STATS")),
        (THERE.daemon, DAEMON, "PrintStatsClear", Request("STATS_CLEAR")),
        (THERE.daemon, DAEMON, "ReloadConfig", Request("RELOAD")),
        (A, INSTANCE, "SendGarp", Request("GARP", "A")),
    ],
)
def test_methods(path: str, interface: str, member: str, wanted: Request) -> None:
    assert call(path, interface, member) == wanted


@pytest.mark.parametrize(
    ("path", "interface", "member", "words"),
    [
        (THERE.daemon, DAEMON, "SendGarp", ()),
        (A, DAEMON, "PrintData", ()),
        ("/elsewhere", DAEMON, "PrintData", ()),
        (A, PROPERTIES, "Get", ("ss", INSTANCE, "Priority")),
        (A, PROPERTIES, "Set", ("ssv", INSTANCE, "Name", ("s", "x"))),
        (A, PROPERTIES, "Get", ()),
        ("/elsewhere", "org.freedesktop.DBus.Introspectable", "Introspect", ()),
    ],
)
def test_what_there_is_not_is_an_error(path: str, interface: str, member: str, words: tuple) -> None:
    reply = call(path, interface, member, *words)
    assert reply.header.message_type is MessageType.error
    assert reply.header.fields[HeaderFields.reply_serial] == 7
    assert reply.header.fields[HeaderFields.error_name].startswith("org.freedesktop.DBus.Error.")
    reply.serialise(serial=1)


def test_every_path_leads_to_the_objects() -> None:
    seen, todo = set(), ["/"]
    while todo:
        path = todo.pop()
        node = ET.fromstring(objects.introspect(path, THERE).partition('dtd">\n')[2])
        if any(each.get("name") in (DAEMON, INSTANCE) for each in node.iter("interface")):
            seen.add(path)
        todo += [f"{path.rstrip('/')}/{each.get('name')}" for each in node.findall("node")]
    assert seen == {THERE.daemon, A, B}


def test_signals() -> None:
    (message,) = objects.changed(THERE, "A", "STOP")
    assert (message.header.fields[HeaderFields.path], message.body) == (A, (98,))
    assert objects.signal(THERE, "VrrpStarted").header.fields[HeaderFields.path] == THERE.daemon
