# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that the roles write for real servers and services."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.render import of_host

from .inventories import GROUPS, SERVICE, inventory


def render(known=None, engine=None, **words):
    rendered = of_host({"virtual_servers": [{**SERVICE, **words}]}, "d1", known or inventory(), "lvs_cluster", engine)
    assert not rendered.errors
    return rendered.text


def read_service(text):
    reading = conf.read(text, "keepalived.conf")
    assert not [finding for finding in reading.findings if finding.level == "error"]
    return reading.document.virtual_servers[0]


def list_names(known=None, engine=None, **words):
    return [server.snmp_name for server in read_service(render(known, engine, **words)).all_servers]


@pytest.mark.parametrize(
    ("words", "names"),
    [
        ({}, ["r1", "r2"]),
        ({"address": "2001:db8::80"}, ["r1", "r2"]),
        ({"real_servers": ["r2:80", "192.0.2.99"]}, ["r2", None]),
        ({"real_servers": "r1", "backup_real_servers": "r2"}, ["r1", "r2"]),
        ({"real_servers": [{"host": "r1", "name": "a"}, {"host": "r2", "snmp_name": "b"}]}, ["a", "b"]),
        ({"real_servers": [{"address": "192.0.2.99", "name": "outside"}]}, ["outside"]),
        ({"real_servers": [{"group": "real_servers", "name": False}]}, [None, None]),
    ],
)
def test_a_host_gives_its_name_unless_the_server_has_one(words, names):
    assert list_names(**words) == names


def test_a_service_and_a_host_can_name_themselves():
    assert read_service(render(name="shop")).snmp_name == "shop"
    assert list_names(inventory(r2={"lvs_real_server": {"name": "big"}})) == ["r1", "big"]


def test_the_file_of_keepalived_does_not_change():
    assert "snmp_name" not in render(inventory(d1={"director_engine": "keepalived"}))
    assert "snmp_name" not in render(engine="keepalived")


def test_the_names_need_no_keyword_of_the_agent():
    assert "@lvs_agent" not in render(name="shop")


def name_after(host):
    groups = {**GROUPS, "all": [*GROUPS["all"], host], "real_servers": [host]}
    return list_names(inventory(None, groups, **{host: {"lvs_address": "192.0.2.13"}}))[0]


@pytest.mark.parametrize(
    "host", ["051", "no", "a b", "a#b", "!a", "{", "}", "include", "@d1", "$a", "~SEQ(1)", "<b>&", "münchen"]
)
def test_an_odd_name_stays_text(host):
    assert name_after(host) == host


@pytest.mark.parametrize("host", ["192.0.2.13", "2001:db8::1", 'a"b', "a\nb", "a\\", "${_PWD}", "\x1b[2J", "a" * 2000])
def test_an_address_or_a_name_that_the_file_cannot_hold_is_left_out(host):
    assert name_after(host) is None
