# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `check` writes for a review is what a play would install."""

from __future__ import annotations

import re
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils import offline
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, director_needs
from plugin_utils.inventories import with_networks

UDP = {"vip": "192.0.2.80", "services": [{"type": "udp", "port": 514, "real_servers": "real_servers"}]}


def list_files(known, written):
    action = SimpleNamespace(scope=SimpleNamespace(read_raw=lambda _host: {"lvs_cluster": written}))
    return offline.list_files(action, known, check.check_all(known))


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
def test_the_sysctls_are_those_of_a_play(engine):
    known = with_networks(UDP, director_engine=engine)
    (text,) = (text for name, text in list_files(known, UDP).items() if re.match("d1/+etc/sysctl", name))
    of_play = director_needs.all_needs(check.check_all(known).documents["d1"], "d1", known)["sysctls"]
    assert dict(re.findall(r"^-?(net\S+) = (.*)", text, re.MULTILINE)) == of_play


def test_a_stated_size_of_the_connection_table_is_written():
    assert "conn_tab_bits=18" in str(list_files(with_networks(UDP, director_conn_tab_bits=18), UDP))


@pytest.mark.parametrize("is_on", [True, False])
def test_the_file_of_conntrackd_is_written(is_on):
    router = {"vip": "192.0.2.80", "conntrack_sync": is_on}
    texts = [
        text for name, text in list_files(with_networks(router), router).items() if re.match("d1/.*/conntrackd", name)
    ]
    assert len(texts) == is_on
    for text in texts:
        assert "Interface eth0\n        IPv4_address 192.0.2.1\n        IPv4_Destination_Address 192.0.2.2\n" in text
        assert {"10.0.0.101", "10.0.0.102", "2001:db8::a2"} <= set(text.partition("Address Ignore")[2].split())


def test_equal_passwords_keep_their_own_variables():
    def describe(*passwords):
        services = [
            {"type": kind, "real_servers": "r1", "login": "monitor", "password": password}
            for kind, password in zip(("postgresql", "mysql"), passwords)
        ]
        return {"vip": "192.0.2.80", "services": services}

    files = list_files(with_networks(describe("same", "same")), describe("{{ orders }}", "{{ stock }}"))
    assert re.findall(r'passwd: "(.*)"', files["d1/long-form.yml"]) == ["{{ orders }}", "{{ stock }}"]


@pytest.mark.parametrize("written", ["GEHEIM77", "{{ vault_password }}"], ids=["literal", "variable"])
@pytest.mark.parametrize("place", ["services", "track"])
@pytest.mark.parametrize("kind", ["postgresql", "mysql", "redis"])
def test_no_file_has_the_password_of_a_database(kind, place, written):
    def describe(password):
        keys = {"type": kind, "login": "monitor", "password": password}
        return {"vip": "192.0.2.80", place: keys if place == "track" else [{**keys, "real_servers": "r1"}]}

    files = list_files(with_networks(describe("GEHEIM77")), describe(written))
    assert "passwd" in files["d1/long-form.yml"]
    assert "GEHEIM77" not in str(files)
