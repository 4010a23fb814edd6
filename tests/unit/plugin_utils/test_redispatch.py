# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keywords get their sysctls only where these harm no service, and a finding says when one has no effect."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.director_needs import (
    EXPIRE_SYSCTL,
    QUIESCENT_SYSCTL,
    SLOPPY_SYSCTL,
    SYNC_BY_TIME,
    needs,
)

INHIBIT, REDISPATCH, SORRY = "inhibit_on_failure", "@lvs_agent redispatch", "sorry_server 10.1.0.9 80"
CODES = (
    "requests-stay",
    "redispatch-obstacle",
    "udp-clients-stay",
    "sloppy-tcp-off",
    "sloppy-tcp-obstacle",
    "quiet-connections",
)
RESET, SLOPPY, MH = "@lvs_agent reset_connections", "@lvs_agent sloppy_tcp", "lvs_sched mh"
SYNC = "global_defs {\nlvs_sync_daemon eth0\n}\n"
ROUTERS = "global_defs {\n@lvs_agent announce_table 100\n}\n"
CHECK = "TCP_CHECK {\n}"
POOL = """@lvs_agent dns_pool web.example.org {
@lvs_agent network 10.1.0.0/16
@lvs_agent TCP_CHECK {
@lvs_agent }
@lvs_agent }"""


def service(port, *lines, protocol="TCP", inside=CHECK, count=2):
    servers = [f"real_server 10.1.0.{number + 1} 80 {{\n{inside}\n}}" for number in range(count)]
    return "\n".join([f"virtual_server 10.0.0.1 {port} {{", f"protocol {protocol}", *lines, *servers, "}\n"])


WEB = service(80, INHIBIT, REDISPATCH)
SAFE = {
    "alone": WEB,
    "each server inhibits": service(80, REDISPATCH, inside=f"{INHIBIT}\n{CHECK}"),
    "a sorry server": service(80, INHIBIT, REDISPATCH, SORRY),
    "another that inhibits": WEB + service(81, INHIBIT),
    "another without checks": WEB + service(81, inside=""),
    "single datagrams": WEB + service(53, "ops", protocol="UDP"),
    "UDP has the sysctl anyway": WEB + service(81) + service(53, protocol="UDP"),
    "a database beside it": WEB + service(5432, RESET),
    "a database alone": service(5432, RESET),
    "UDP that is left with one server": service(81, INHIBIT) + service(53, protocol="UDP", count=1),
    "one UDP server behind routers": ROUTERS + service(53, protocol="UDP", count=1),
    "UDP that has just got ops": service(53, "ops", protocol="UDP"),
    "UDP behind routers": ROUTERS + service(53, protocol="UDP"),
    "UDP by a firewall mark": service(7, protocol="UDP").replace("10.0.0.1", "fwmark"),
    "a DNS pool": WEB + service(81, INHIBIT, POOL, count=0),
}
WITHOUT_EFFECT = {
    "no inhibit_on_failure": service(80, REDISPATCH),
    "a server overrides it": service(80, INHIBIT, REDISPATCH, inside=f"{INHIBIT} false\n{CHECK}"),
    "another removes servers": WEB + service(81),
    "one UDP server does not outweigh that": WEB + service(81) + service(53, protocol="UDP", count=1),
    "a load agent removes servers": WEB + service(81, "@lvs_agent agent_check 3333", inside=""),
    "a hashed DNS pool": WEB + service(81, INHIBIT, "lvs_sched mh", POOL, count=0),
    "UDP": service(53, "ops", REDISPATCH, protocol="UDP") + service(81),
}


class Director(Machine):
    def __init__(self, value):
        super().__init__()
        self.value = value

    def setting(self, _name):
        return self.value


def read_sysctls(text):
    return needs(conf.read(text, "x.conf").document).sysctls


def list_findings(text, value=None):
    findings = conf.read(text, "x.conf", exists=Director(value)).findings
    assert [one.message for one in findings if one.level == conf.ERROR] == []
    return [f"{one.level} {one.code}" for one in findings if one.code in CODES]


@pytest.mark.parametrize("case", SAFE)
def test_the_role_sets_the_sysctl(case):
    assert read_sysctls(SAFE[case])[EXPIRE_SYSCTL] == "1"
    assert list_findings(SAFE[case]) == []


def test_behind_routers_the_sysctl_stays_off_without_a_warning():
    assert read_sysctls(ROUTERS + WEB).get(EXPIRE_SYSCTL) != "1"
    assert list_findings(ROUTERS + WEB) == []


@pytest.mark.parametrize("case", WITHOUT_EFFECT)
def test_an_obstacle_is_named_instead(case):
    assert read_sysctls(WITHOUT_EFFECT[case]).get(EXPIRE_SYSCTL) != "1"
    assert list_findings(WITHOUT_EFFECT[case]) == ["warning redispatch-obstacle"]


@pytest.mark.parametrize(
    "harmed",
    [service(81), service(81, INHIBIT, MH, POOL, count=0), ROUTERS + service(81, INHIBIT)],
    ids=["removes servers", "a hashed DNS pool", "behind routers"],
)
@pytest.mark.parametrize("protocol", ["UDP", "TCP"], ids=["by its protocol", "by lvs_fwmarks"])
def test_udp_clients_with_nowhere_to_go_cost_no_tcp_connection(harmed, protocol):
    syslog = service(7, protocol=protocol, inside="", count=1).replace("10.0.0.1", "fwmark")
    document = conf.read(harmed + syslog, "x.conf").document
    assert needs(document, udp_marks={7}).sysctls.get(EXPIRE_SYSCTL) != "1"


def test_a_file_without_the_keyword_keeps_its_sysctls():
    assert read_sysctls(service(80, INHIBIT, "persistence_timeout 50")) == {"net.ipv4.ip_forward": "1"}


def test_persistent_clients_leave_too():
    assert read_sysctls(service(80, INHIBIT, REDISPATCH, "persistence_timeout 50"))[QUIESCENT_SYSCTL] == "1"
    assert QUIESCENT_SYSCTL not in read_sysctls(WEB)


@pytest.mark.parametrize(
    ("text", "value", "findings"),
    [
        (WEB, "0", ["warning requests-stay"]),
        (WEB, "1", []),
        ("net_namespace_ipvs other\n" + WEB, "0", []),
        (service(80, INHIBIT), "0", ["note requests-stay"]),
        (service(80, INHIBIT) + service(81), "0", []),
        (service(80), "0", []),
        (service(53, protocol="UDP"), "1", []),
        (service(53, INHIBIT, protocol="UDP"), "1", []),
        (service(53, INHIBIT, protocol="UDP"), "0", ["warning udp-clients-stay"]),
        (service(53, protocol="UDP", count=1), "0", ["warning udp-clients-stay"]),
        (service(53, protocol="UDP", count=1) + service(80), "0", []),  # the sysctl would harm the TCP service
        (service(80, SLOPPY, MH), "0", ["warning sloppy-tcp-off"]),
        (service(80, SLOPPY, MH), "1", []),
        (SYNC + service(80), "0", ["note quiet-connections"]),
        (SYNC + service(80), "1", []),
    ],
)
def test_a_director_is_told_what_to_set(text, value, findings):
    assert list_findings(text, value) == findings


@pytest.mark.parametrize(
    ("other", "is_set"),
    [
        ("", True),
        (service(81, "lvs_sched fo"), True),
        (service(81, count=1), True),
        (service(81, protocol="UDP"), True),
        (service(81, MH, "persistence_timeout 50"), True),
        (service(81, MH, "persistence_timeout 50", "mh-port"), False),
        (service(81), False),
        (service(81, "lvs_sched sh"), False),
        (service(81, POOL, count=0), False),
    ],
)
def test_sloppy_tcp_needs_every_service_to_choose_alike_on_all_directors(other, is_set):
    text = service(80, SLOPPY, MH, "mh-port") + other
    assert (SLOPPY_SYSCTL in read_sysctls(text)) is is_set
    assert list_findings(text) == ([] if is_set else ["warning sloppy-tcp-obstacle"])


def test_mh_alone_is_not_made_sloppy():
    assert SLOPPY_SYSCTL not in read_sysctls(service(80, MH))


@pytest.mark.parametrize(
    ("text", "engine", "is_set"),
    [
        (WEB, "agent", False),
        (SYNC + WEB, "agent", True),
        (SYNC + WEB, "keepalived", True),
        (SYNC + service(53, protocol="UDP"), "agent", True),
        (SYNC + service(53, protocol="UDP"), "keepalived", False),
        (SYNC + WEB + service(53, protocol="UDP", count=1), "keepalived", True),
    ],
)
def test_a_sync_daemon_renews_connections_by_time(text, engine, is_set):
    sysctls = needs(conf.read(text, "x.conf").document, engine).sysctls
    assert (SYNC_BY_TIME.items() <= sysctls.items()) is is_set


@pytest.mark.parametrize("keyword", ["fail_open", "floor 1"])
def test_a_database_never_fails_open(keyword):
    text = service(5432, "@lvs_agent standby_status 503", f"@lvs_agent {keyword}")
    assert [one.code for one in conf.read(text, "x.conf").findings if one.level == conf.ERROR] == ["contradiction"]
