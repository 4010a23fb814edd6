# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of one director and of one real server. tests/lab/modules/test_cluster_probe.py has real firewalls."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import (
    director_io,
    engine_state,
    host_io,
    ruleset_iptables,
    server_checks,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import (
    CONNTRACK,
    CONNTRACK_COUNT,
    CONNTRACK_MAX,
    FORWARDING,
    Facts,
    check_director,
    check_service_addresses,
    list_inherited,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.snapshot import list_findings
from ansible_collections.lvs.cluster.plugins.module_utils.host import connection_table
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_status_rows, make_finding

from .clusters import SCRIPT, TRACKING, VIP, WEB, expect, links, router, service

HEALTHY = Facts(links("192.0.2.1/24"), [], {}, [], {}, 4096, ["lvs-agent"], is_clock_synchronised=True)
ENLARGED = connection_table.Facts(
    options=(connection_table.Option(18, "a.conf"),), loaded_bits=12, unapplied=("a.conf",)
)
DR, NAT, MARK = router() + service(), router() + service("NAT"), router() + service(head="fwmark 3")
STATEFUL = """*filter
:INPUT DROP [0:0]
:FORWARD DROP [0:0]
:early - [0:0]
-A INPUT -j early
-A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A early -i lo -j ACCEPT
-A early -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A early -m conntrack --ctstate INVALID -j DROP
-A early -p tcp -m tcp --dport 22 -m comment --comment "the operators' ssh" -j ACCEPT
"""
VRRP, HTTP = "-A INPUT -p vrrp -j ACCEPT\n", "-A INPUT -p tcp -m multiport --dports 79:81,443 -j ACCEPT\n"
NOTRACK = f"*raw\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -d {VIP}/32 -j CT --notrack\n"


def firewall(*parts):
    return ruleset_iptables.parse("".join(parts), 4)


def marking(value):
    return firewall(f"*mangle\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -j MARK --set-xmark {value}/0xffffffff\n")


@pytest.mark.parametrize(
    ("text", "facts", "findings"),
    [
        (DR, {}, []),
        (DR, {"links": {"ens3": HEALTHY.links["eth0"]}}, ["error no-such-interface"]),
        ("global_defs {\ndynamic_interfaces\n}\n" + DR, {"links": {}}, []),
        (router("unicast_src_ip 192.0.2.9\nunicast_peer {\n192.0.2.2\n}"), {}, ["error no-such-address"]),
        (DR, {"missing_modules": ["ip_vs", "ip_vs_wlc"]}, ["error module-missing"]),
        (NAT, {"sysctls": {FORWARDING[4]: "0"}}, ["error forwarding-off"]),
        (DR, {"sysctls": {FORWARDING[4]: "0"}}, []),
        (router(address="198.51.100.80/24"), {}, ["warning outside-network"]),
        (router("virtual_routes {\n0.0.0.0/0 via 198.51.100.1\n}", "198.51.100.80/24"), {}, []),
        (DR, {"engines": ["lvs-agent", "keepalived"]}, ["warning second-engine"]),
        (DR, {"connections": {WEB: 100_000}}, ["warning table-small"]),
        (DR, {"table_size": ENLARGED}, ["warning reboot-needed"]),
        (DR, {"table_size": ENLARGED._replace(loaded_bits=18)}, []),
        (DR, {"table_size": ENLARGED._replace(loaded_bits=0)}, []),
        (DR, {"table_size": ENLARGED._replace(unapplied=())}, []),
        (DR, {"table_size": ENLARGED._replace(is_built_in=True)}, []),
        (DR, {"sysctls": {CONNTRACK_COUNT: "950", CONNTRACK_MAX: "1000"}}, ["warning conntrack-full"]),
        (DR, {"is_clock_synchronised": False}, []),
        (DR, {"firewall": firewall(STATEFUL)}, ["error vrrp-blocked", "error port-closed"]),
        (DR, {"firewall": firewall(STATEFUL, VRRP, HTTP)}, ["warning conntrack"]),
        (DR, {"firewall": firewall(STATEFUL, VRRP, HTTP), "sysctls": {CONNTRACK: "1"}}, ["error conntrack"]),
        (DR, {"firewall": firewall(STATEFUL, VRRP, HTTP, NOTRACK), "sysctls": {CONNTRACK: "1"}}, []),
        (NAT, {"firewall": firewall(STATEFUL, VRRP, HTTP)}, ["error answers-blocked"]),
        (NAT, {"firewall": firewall(STATEFUL, VRRP, HTTP), "sysctls": {CONNTRACK: "1"}}, []),
        (MARK, {}, ["error mark-not-set"]),
        (MARK, {"firewall": marking("0x4")}, ["error mark-not-set"]),
        (MARK, {"firewall": marking("0x3")}, []),
        (MARK, {"connections": {"FWM 3": 1}}, []),
        (MARK, {"firewall": None}, ["warning firewall-unknown"]),
    ],
)
def test_director(text, facts, findings):
    assert [f"{one.level} {one.code}" for one in check_director(expect(text), HEALTHY._replace(**facts))] == findings


@pytest.mark.parametrize("module", ["ip_vs_mh", "ip_vs_fo"])
def test_a_kernel_without_a_scheduler_of_the_short_form_gets_another_one(module):
    (finding,) = check_director(expect(DR), HEALTHY._replace(missing_modules=[module]))
    assert "`lvs_sched: wlc`" in finding.remedy


@pytest.mark.parametrize(("mode", "codes"), [("1", ["rp-filter"]), ("2", [])])
def test_strict_rp_filter_on_a_macvlan(mode, codes):
    devices = {**HEALTHY.links, "vrrp.51": links(f"{VIP}/24")["eth0"]}
    facts = HEALTHY._replace(links=devices, sysctls={"net/ipv4/conf/vrrp.51/rp_filter": mode})
    assert [one.code for one in check_director(expect(router("use_vmac")), facts)] == codes


def test_a_clock_counts_only_if_adverts_carry_the_time():
    findings = check_director({**expect(DR), "needs_clock": True}, HEALTHY._replace(is_clock_synchronised=False))
    assert [one.code for one in findings] == ["clock"]


@pytest.mark.parametrize(
    ("method", "on_lo", "bound", "rules", "codes"),
    [
        ("DR", True, "0.0.0.0", "", []),
        ("DR", True, "::", "", []),
        ("DR", True, VIP, "", []),
        ("DR", True, "192.0.2.11", "", ["bound-elsewhere"]),
        ("DR", False, "0.0.0.0", "", ["address-missing"]),
        ("DR", False, "192.0.2.11", "*nat\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -p tcp -j REDIRECT\n", []),
        ("DR", True, "0.0.0.0", STATEFUL + "-A INPUT -d 192.0.2.11/32 -j ACCEPT\n", ["port-closed"]),
        ("NAT", False, "192.0.2.11", "", []),
        ("NAT", False, "127.0.0.1", "", ["bound-elsewhere"]),
        ("TUN", True, "0.0.0.0", "", ["tunnel-down"]),
    ],
)
def test_real_server(method, on_lo, bound, rules, codes):
    (web,) = expect(service(method))["services"]
    devices = links("192.0.2.11/24", on_lo=[f"{VIP}/32"] if on_lo else [])
    host = server_checks.Host(devices, [], {"tcp": [(bound, 80)]}, firewall(rules), {})
    assert [one.code for one in server_checks.check_server(host, web, web["servers"][0])] == codes


def test_the_agent_s_status_has_failed_trackers_and_problems_of_its_own():
    blocks = "vrrp_script peer {\nscript /bin/true\nweight 5 reverse\n}\n"
    blocks += "@lvs_agent vrrp_track_check db {\n@lvs_agent unit db\n@lvs_agent weight 50\n@lvs_agent }\n"
    tracking = "track_script {\npeer\n}\n@lvs_agent track_check {\n@lvs_agent db\n@lvs_agent }"
    status = {
        "vrrp": {
            "instances": {"V": {"state": "BACKUP", "effective_priority": 105, "faults": []}},
            "tracking": {"script peer": {"verdict": "down"}, "check db": {"verdict": "down"}},
        },
        "processes": {"vrrp": {"ready": True}, "checker": {"ready": True, "silent": True}},
        "problems": [
            list_status_rows([make_finding(code, "checker", "")])[0] for code in ("process-down", "bgp-session-down")
        ],
    }
    instances = engine_state.parse_status(status, expect(blocks + router(tracking))["routers"])
    assert instances["V"]["failed"] == ["check db"]
    assert [one.code for one in engine_state.list_problems(status)] == ["process-down", "bgp-session-down"]


def test_a_tracked_unit_that_the_host_lacks_is_an_error():
    blocks = "".join(f"@lvs_agent vrrp_track_check {name} {{\n@lvs_agent unit {name}\n@lvs_agent }}\n" for name in "ab")
    expected = expect(blocks + router("@lvs_agent track_check {\n@lvs_agent a\n@lvs_agent }"))
    assert list(expected["units"]) == ["a.service"]
    (finding,) = check_director(expected, HEALTHY._replace(missing_units=("a.service",)))
    assert finding[:3] == ("error", "no-such-unit", "this host has no unit a.service (unit of vrrp_track_check a)")


@pytest.mark.parametrize(("words", "is_inherited"), [(["a"], True), (["a.service"], True), (["b"], False)])
def test_a_unit_whose_daemon_systemd_cannot_see_is_inherited_by_either_name(words, is_inherited):
    expected, facts = expect(router("@lvs_agent run a")), HEALTHY._replace(unwatched_units=("a.service",))
    (finding,) = check_director(expected, facts)
    assert (finding.code, expected["lone_units"]) == ("unit-unwatched", ["a.service"])
    assert (finding.cause in list_inherited(expected, facts, words)) is is_inherited


@pytest.mark.parametrize(
    ("output", "is_missing"),
    [
        ("LoadState=not-found\nActiveState=inactive\n", True),
        ("LoadState=not-found\nActiveState=active\n", False),
        ("LoadState=masked\nActiveState=inactive\n", False),
        ("LoadState=loaded\nActiveState=inactive\n", False),
        (None, False),
    ],
)
def test_a_stopped_unit_is_not_missing(monkeypatch, output, is_missing):
    monkeypatch.setattr(host_io, "run", lambda *_words: output)
    assert host_io.is_unit_missing("a.service") is is_missing


def test_the_verdict_gets_the_reason_of_a_fault_and_what_cannot_be_checked():
    tracked = [
        {"kind": "check", "name": "db", "state": "down", "last": "PGSQL_CHECK: login: refused", "unchecked": True},
        {"kind": "script", "name": "web", "state": "up", "last": "could not be started", "unchecked": True},
    ]
    instance = {"state": "FAULT", "effective_priority": 100, "faults": ["check db", "eth1"], "tracked": tracked}
    status = {
        "vrrp": {"instances": {"V": instance}},
        "problems": list_status_rows([make_finding("tracked-unchecked", "V", "db")]),
    }
    assert engine_state.parse_status(status, [])["V"]["faults"] == ["check db: PGSQL_CHECK: login: refused", "eth1"]
    assert [one.cause for one in engine_state.list_problems(status)] == ["V: db"]


@pytest.mark.parametrize(
    ("program", "tracking", "codes"),
    [("/no/such", TRACKING, ["tracked-unchecked"]), ("/no/such", "", []), ("/bin/true", TRACKING, [])],
)
def test_a_script_that_keepalived_cannot_run_is_reported(monkeypatch, program, tracking, codes):
    monkeypatch.setattr(host_io, "run", lambda *_command: "")
    expected = expect(SCRIPT.replace("/bin/true", program) + router(tracking))
    monkeypatch.setattr(director_io, "check_boot", lambda _engine: [])
    monkeypatch.setattr(director_io.facts_io, "collect_facts", lambda *_host: HEALTHY)
    snapshot = director_io.take_snapshot(expected, {}, "keepalived", None)
    assert [one.code for one in list_findings(expected, snapshot)] == codes


@pytest.mark.parametrize(
    ("text", "local", "codes"),
    [
        (DR, [], []),
        (MARK, [], []),
        (service(), [], []),
        (router() + service(head="192.0.2.1 80"), [], []),
        (router() + service(head="192.0.2.81 80"), ["192.0.2.80/30"], []),
        (router() + service(head="192.0.2.81 80"), ["2001:db8::/64"], ["no-holder"]),
    ],
)
def test_a_service_needs_an_address_that_the_director_can_get(text, local, codes):
    assert [one.code for one in check_service_addresses(expect(text), HEALTHY.links, local)] == codes


@pytest.mark.parametrize(("polls", "weight"), [(3, 0), (1000, 1)], ids=["prompt check", "slow check"])
def test_the_probe_gives_a_failed_server_a_limited_time_to_leave_the_table(monkeypatch, polls, weight):
    def read_weights(_expected):
        return {WEB: {"192.0.2.11:80": 1, "192.0.2.12:80": int(len(pauses) < polls)}}

    pauses = []
    monkeypatch.setattr(director_io, "time", SimpleNamespace(sleep=pauses.append, monotonic=lambda: sum(pauses)))
    monkeypatch.setattr(director_io, "_read_weights", read_weights)
    monkeypatch.setattr(director_io.neighbours_io, "find_unreachable", lambda _ports: {("192.0.2.12", 80): "refused"})
    table, reasons = director_io._examine_servers(expect(DR), read_weights(None), {})
    assert (table[WEB]["192.0.2.12:80"], reasons) == (weight, {f"{WEB} 192.0.2.12:80": "port 80: refused"})


@pytest.mark.parametrize(
    ("rule", "is_blocked"),
    [
        *((rule, True) for rule in ("-i docker0", "-o br-+", "-s 10.88.0.0/16", "! -i eth0")),
        *((rule, False) for rule in ("-i eth0", "-o eth+", "-o wg0", "-s 192.0.2.0/24", "-d 10.0.0.0/8")),
    ],
)
@pytest.mark.parametrize("head", [f"{VIP} 80", "fwmark 3"])
def test_only_rules_on_their_path_accept_nat_responses(head, rule, is_blocked):
    published = "*nat\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -p tcp --dport 8080 -j DNAT --to 172.17.0.2\n"
    rules = firewall(published, f"*filter\n:FORWARD DROP [0:0]\n-A FORWARD {rule} -j ACCEPT\n")
    findings = check_director(
        expect(router() + service("NAT", head)), HEALTHY._replace(firewall=rules, uplinks=("wg0",))
    )
    assert ("answers-blocked" in [finding.code for finding in findings]) == is_blocked


@pytest.mark.parametrize(
    ("status", "files"),
    [
        ({"checker": {"drains": [{"server": "192.0.2.11"}, {"server": "192.0.2.12:81"}]}}, {}),
        (None, {director_io.DRAINED_WEIGHTS_FILE: f'{{"{WEB} -> 192.0.2.11:80": 1}}'}),
        (None, {director_io.MAINTENANCE_FILE: '{"/run/a": [["192.0.2.11:80"], "1", null]}'}),
    ],
)
def test_drains_are_known_with_either_engine(monkeypatch, status, files):
    monkeypatch.setattr(director_io, "read_text", lambda path: files.get(path, ""))
    assert director_io._list_drained(expect(DR), status) == [f"{WEB} 192.0.2.11:80"]
