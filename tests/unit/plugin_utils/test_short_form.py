# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the short form stands for, how keywords beside it act, and where its mistakes are reported."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import advice, check, derive, director_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import export, members
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.expansion import expand
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import TYPES
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import survey

from .inventories import GROUPS, ROUTER, SERVICE, with_networks

TESTS = Path(__file__).parents[2]
PROMISED = yaml.safe_load((TESTS / "vectors/short_form.yml").read_text())
SETTINGS = yaml.safe_load((TESTS / "bench/matrix/settings.yml").read_text())
MATRIX = SETTINGS["recommended"]
VIP = "192.0.2.80"
WEB = {"type": "http", "real_servers": "real_servers"}


def cluster(service="", beside=""):
    services = [{**WEB, **yaml.safe_load(f"{{{service}}}")}] if service is not None else []
    return {"vip": VIP, "services": services, **yaml.safe_load(f"{{{beside}}}")}


def outcome(description, engine="agent"):
    return check.check_cluster(["d1", "d2"], with_networks(description, director_engine=engine))


def document(description, engine="agent"):
    checked = outcome(description, engine)
    assert checked.errors == []
    return checked.documents["d1"]


def long_form(description, engine="agent"):
    expansion = expand(description, "lvs_cluster", has_keepalived=engine == "keepalived")
    assert expansion.errors == []
    return expansion.config


@pytest.mark.parametrize("case", PROMISED, ids=lambda case: case["engine"])
def test_an_expansion_never_changes(case):
    assert long_form(case["short"], case["engine"]) == case["long"]


@pytest.mark.parametrize("case", PROMISED, ids=lambda case: case["engine"])
def test_a_check_expands_the_short_form_once_and_leaves_the_result_unchanged(case, monkeypatch):
    counted = mock.Mock(wraps=expand)
    monkeypatch.setattr(derive.expansion, "expand", counted)
    known = with_networks(case["short"], director_engine=case["engine"])
    known = replace(known, groups={**GROUPS, "pool": GROUPS["real_servers"]})
    assert derive.needs_facts("d1", known)
    checked = check.check_all(known)
    assert checked.errors == []
    advice.list_advice(known, checked)
    survey.describe_clusters(checked.documents, known, dict.fromkeys(checked.documents, "digest"))
    assert derive.expand(case["short"], "d2", known).config == case["long"]
    assert counted.call_count == 1


@pytest.mark.parametrize(
    ("service", "beside"),
    [
        (None, "track: {script: /opt/x}"),
        (None, "notify_master: /opt/x"),
        (None, "acquire: /opt/x"),
        (None, "global_defs: {startup_script: /opt/x}"),
        ("quorum_down: /opt/x", ""),
        ("MISC_CHECK: {misc_path: /opt/x}", ""),
    ],
)
def test_root_runs_only_scripts_that_nobody_else_can_change(service, beside):
    assert expectations.derive(document(cluster(service, beside)))["root_scripts"] == ["/opt/x"]


@pytest.mark.parametrize(
    ("settings", "secure", "user"),
    [("script_user: shop", True, "shop"), ("enable_script_security: false", False, None)],
)
def test_the_user_decides_about_the_security_of_scripts(settings, secure, user):
    written = document(cluster(None, f"notify: /opt/x, global_defs: {{{settings}}}")).global_defs
    assert (bool(written.enable_script_security), written.script_user and written.script_user.user) == (secure, user)


@pytest.mark.parametrize(
    ("options", "examined"), [({}, "/opt"), ({"owner": "shop"}, "/opt/x"), ({"mode": "0777"}, "/opt/x")]
)
def test_a_script_that_the_play_gives_to_root_is_not_judged_by_its_present_owner(options, examined):
    scripts = [{"dest": "/opt/x", "content": "#!/bin/sh", **options}]
    known = with_networks(cluster(None, "notify: /opt/x"), director_scripts=scripts)
    documents = check.check_cluster(["d1", "d2"], known).documents
    (described,) = survey.describe_clusters(documents, known, dict.fromkeys(documents, "digest")).values()
    assert described["directors"]["d1"]["root_scripts"] == [examined]


@pytest.mark.parametrize(("beside", "election"), [("", (1, True)), ("advert_int: 0.2, preempt: true", (0.2, False))])
def test_one_director_without_nft_ends_the_default_of_short_timers_and_failback_for_all(beside, election):
    known = with_networks(cluster(beside=beside))
    lacking = replace(known, variables=lambda host: {**known.variables(host), "lvs_lacks_nft": host == "d2"})
    for written in check.check_cluster(["d1", "d2"], lacking).documents.values():
        (instance,) = written.vrrp_instances
        assert (instance.advert_int, bool(instance.nopreempt)) == election


def test_every_type_has_a_promised_expansion():
    assert {service["type"] for case in PROMISED for service in case["short"].get("services", ())} == set(TYPES)


@pytest.mark.parametrize(
    ("kind", "service"),
    [
        ("web", "path: /"),
        ("site", "type: https, path: /"),
        ("sticky", "path: /, persistence_timeout: 600"),
        ("pool", "type: tcp, port: 80"),
        ("database", "type: postgresql, patroni: true"),
    ],
)
def test_the_types_have_what_the_fault_matrix_measures(kind, service):
    (server,) = long_form(cluster(service))["virtual_servers"]
    assert {word: server.get(word.replace("-", "_"), False) for word in MATRIX[kind]} == MATRIX[kind]
    assert server.keys() - MATRIX[kind].keys() <= {
        "address",
        "port",
        "protocol",
        "lvs_method",
        "real_servers",
        "weight",
    }
    if kind in SETTINGS["hash"]:
        (server,) = long_form(cluster(f"{service}, lvs_sched: mh"))["virtual_servers"]
        expected = {word: value or False for word, value in {**MATRIX[kind], **SETTINGS["hash"][kind]}.items()}
        assert {word: server.get(word.replace("-", "_"), False) for word in expected} == expected


def test_the_fault_matrix_has_the_global_settings_of_the_short_form():
    assert long_form(cluster("type: tcp, port: 22"))["global_defs"] == MATRIX["cluster"]["global_defs"]


ORDINARY = [
    ("", ""),
    ("type: https, virtualhost: www.example.com, path: /health", ""),
    ("type: tcp, port: 1883", ""),
    ("type: udp, port: 514", ""),
    ("type: udp, ports: [1812-1813], persistence_timeout: 300", ""),
    ("type: tcp, port: [25, 587], SMTP_CHECK: {}", "global_defs: {lvs_timeouts: {tcp: 7200}}"),
    ("type: tcp, port: 3306, TCP_CHECK: false, fail_open: false, HTTP_GET: {connect_port: 9200}", ""),
    (None, "track: {script: /usr/local/bin/is-master}"),
    (None, "track: {unit: redis, script: [/usr/local/bin/role, master]}"),
    ("type: dns", ""),
    ("type: dns, query: example.com", ""),
    ("persistence_timeout: 600", ""),
    ("ports: [80, 443], persistence_timeout: 600", ""),
    ("lvs_sched: wlc", ""),
    ("lvs_sched: mh", ""),
    ("lvs_method: TUN", ""),
    ("snat: true", ""),
    ("type: dns, snat: true", ""),
    ("real_servers: 'real_servers:8080'", "vip: 10.0.0.80, gateway: 192.0.2.254"),
    ("", "unicast_peer: directors"),
    ("", "vip: [192.0.2.80, 192.0.2.81, '2001:db8::80']"),
    ("", "vip: [192.0.2.80, 192.0.2.81], virtual_router_id: 51"),
    ("", "vip: [192.0.2.80, {address: 192.0.2.81, directors: [d2, d1]}]"),
    ("real_servers: directors", "vip: [192.0.2.80, 192.0.2.81]"),
    ("", "authentication: {auth_type: PASS, auth_pass: secret}"),
    (None, ""),
    (None, "track: haproxy"),
    (None, "track: 80, vip: [192.0.2.80, '2001:db8::80']"),
    (None, "track: {unit: nginx, path: /health}"),
    (None, "track: {patroni: true}"),
    (None, "track: {type: https, port: 6443, path: /readyz, weight: -120}"),
]
OF_THE_AGENT = [
    ("type: postgresql, patroni: true", ""),
    ("type: postgresql, login: lvs, password: secret", ""),
    ("type: mysql, login: lvs, password: secret, same_data: false", ""),
    ("type: mysql, MYSQL_CHECK: {}", ""),
    ("type: tcp, port: 22, reset_connections: true", ""),
    (None, "track: {type: postgresql, login: lvs}"),
    (None, "track: {type: dns}"),
]
ALL = [(*row, "agent") for row in (*ORDINARY, *OF_THE_AGENT)] + [(*row, "keepalived") for row in ORDINARY]


@pytest.mark.parametrize(("service", "beside", "engine"), ALL)
def test_an_ordinary_cluster_gets_no_finding(service, beside, engine):
    checked = outcome(cluster(service, beside), engine)
    assert [*checked.errors, *check.fold_warnings(checked)] == []


@pytest.mark.parametrize(("service", "beside", "engine"), ALL)
def test_the_long_form_gives_the_same_files(service, beside, engine):
    short = cluster(service, beside)
    assert document(long_form(short, engine), engine) == document(short, engine)


def test_the_types_together_keep_the_sysctls_that_each_needs():
    services = [WEB, {**WEB, "type": "dns"}, {**WEB, "type": "postgresql", "patroni": True}]
    sysctls = director_needs.needs(document({"vip": VIP, "services": services})).sysctls
    assert director_needs.SYNC_BY_TIME.items() <= sysctls.items()
    assert sysctls[director_needs.EXPIRE_SYSCTL] == "1"


@pytest.mark.parametrize(
    ("service", "attribute", "value"),
    [
        ("port: 8080", "port", 8080),
        ("lb_algo: rr", "lvs_sched", "rr"),
        ("lb_algo: rr", "mh_port", False),
        ("mh-port: false", "mh_port", False),
        ("fail_open: false", "fail_open", False),
        ("delay_loop: {by_director: {d1: 7, d2: 8}}", "delay_loop", 7),
        ("sorry_server: 192.0.2.99 80", "fail_open", False),
        ("floor: 50%", "fail_open", False),
        ("floor: 0", "fail_open", True),
        ("floor: 0%", "fail_open", True),
        ("type: mysql, login: lvs, floor: 0", "floor", False),
        ("type: mysql, login: lvs, alpha: false", "floor", False),
        ("type: mysql, login: lvs, sorry_server: 192.0.2.99 3306", "floor", False),
        ("type: postgresql, login: lvs, patroni: true", "floor", False),
        ("type: dns, lb_kind: NAT", "ops", False),
        ("type: dns, protocol: TCP", "lvs_sched", "wlc"),
    ],
)
def test_a_keyword_overrides_the_type(service, attribute, value):
    assert (getattr(document(cluster(service)).virtual_servers[0], attribute) or False) == value


@pytest.mark.parametrize(
    ("service", "keywords"),
    [
        ("", ["TCP_CHECK", "HTTP_GET"]),
        ("HTTP_GET: {connect_port: 8080}", ["TCP_CHECK", "HTTP_GET"]),
        ("HTTP_GET: false", ["TCP_CHECK"]),
        ("TCP_CHECK: false", ["HTTP_GET"]),
        ("TCP_CHECK: {connect_timeout: 3}", ["TCP_CHECK", "HTTP_GET"]),
        ("type: https, HTTP_GET: {connect_port: 80, url: [{path: /}]}", ["TCP_CHECK", "HTTP_GET"]),
        ("checks: [PING_CHECK]", ["PING_CHECK"]),
        ("type: udp, port: 514, PING_CHECK: false", ["UDP_CHECK"]),
        ("type: udp, port: 514, PING_CHECK: {retry: 3}", ["UDP_CHECK", "PING_CHECK"]),
        ("type: udp, port: 514, UDP_CHECK: {retry: 3}", ["UDP_CHECK", "PING_CHECK"]),
        ("type: udp, port: 514, UDP_CHECK: {require_reply: true}", ["UDP_CHECK"]),
        ("PING_CHECK: {}", ["TCP_CHECK", "HTTP_GET", "PING_CHECK"]),
        ("type: dns, protocol: TCP", ["TCP_CHECK"]),
        ("type: dns, protocol: TCP, query: example.com", ["TCP_CHECK", "DNS_CHECK", "UPSTREAM_CHECK"]),
        ("type: dns, DNS_CHECK: {name: example.com}", ["DNS_CHECK"]),
        ("type: mysql, login: lvs, PING_CHECK: {}", ["MYSQL_CHECK", "PING_CHECK"]),
    ],
)
def test_the_checks_of_a_service(service, keywords):
    server = document(cluster(service)).virtual_servers[0].real_servers[0]
    assert sorted(one.keyword for one in server.checks) == sorted(keywords)


@pytest.mark.parametrize("service", ["", "query: example.com", "DNS_CHECK: {name: example.com}"])
def test_a_dns_server_that_hangs_fails_for_both_protocols(service):
    by_udp, by_tcp = document(cluster(f"type: dns, {service}")).virtual_servers
    assert by_udp.real_servers[0].checks[0] in by_tcp.real_servers[0].checks


def test_a_login_inside_the_check_also_asks_for_the_primary():
    inside = cluster("type: mysql, MYSQL_CHECK: {login: lvs, passwd: secret}")
    assert long_form(inside) == long_form(cluster("type: mysql, login: lvs, password: secret"))


@pytest.mark.parametrize("track", ["{}", "{interval: 2}", "70000", "{port: web}"])
def test_keepalived_gets_no_track_that_cannot_work(track):
    assert "lvs_cluster.track" in outcome(cluster(None, f"track: {track}"), "keepalived").errors[0]


def test_each_port_of_a_list_gets_a_service():
    assert [service.port for service in document(cluster("port: [80, 8080]")).virtual_servers] == [80, 8080]


@pytest.mark.parametrize(
    ("beside", "stays"),
    [
        ("track: {script: /bin/true}", True),
        ("vrrp_scripts: [{name: s, script: /bin/true}], track_script: [s]", True),
        ("track_interface: [eth1]", True),
        ("vrrp_scripts: [{name: s, script: /bin/true, weight: -20}], track_script: [s]", False),
        ("track_interface: [eth1 weight -20]", False),
        ("preempt: true", False),
    ],
)
def test_a_floating_ip_stays_unless_a_weight_has_to_move_it(beside, stays):
    assert bool(document(cluster(None, beside)).vrrp_instances[0].nopreempt) is stays


def test_all_directors_prefer_the_same_database():
    (service,) = document(cluster("type: mysql, MYSQL_CHECK: {}")).virtual_servers
    assert [server.weight for server in service.real_servers] == [100, 99]


def test_long_blocks_stand_beside_short_ones():
    long = {"vrrp_instances": [ROUTER], "virtual_server": SERVICE}
    both = document({**cluster(beside="vip: 192.0.2.81"), **long})
    assert [one.virtual_router_id for one in both.vrrp_instances] == [51, 81]
    assert [one.lvs_sched for one in both.virtual_servers] == [None, "wlc"]


@pytest.mark.parametrize("vips", [[VIP], ["192.0.2.7", VIP], [VIP, "2001:db8::1"], ["10.0.0.80", f"{VIP}/25"]])
def test_other_vips_leave_a_virtual_router_as_it_is(vips):
    instances = {one.name: one for one in document({"vip": vips}).vrrp_instances}
    assert instances[f"VIP_{VIP}"].virtual_router_id == 80
    assert [item.address for item in instances[f"VIP_{VIP}"].virtual_ipaddress] == [VIP]


def test_one_director_with_keepalived_decides_for_all():
    known = with_networks(cluster())
    known.variables("d2")["director_engine"] = "keepalived"
    own = check.check_cluster(["d1", "d2"], known).documents["d1"]
    assert effective.advert_int(own, own.vrrp_instances[0]) == 1


@pytest.mark.parametrize(
    ("service", "beside", "place", "words"),
    [
        ("type: postgres", "", "services[0].type", "did you mean 'postgresql'?"),
        ("type: tcp", "", "services[0].port", "no default port"),
        ("type: tcp, port: 514, protocol: udp", "", "services[0].protocol", "`type: udp`"),
        ("port: 1812-1813", "", "services[0].port", "`ports: [1812-1813]`"),
        ("port: 70000", "", "services[0].port", "70000"),
        ("pth: /x", "", "services[0].pth", "did you mean 'path'?"),
        ("path: ", "", "services[0].path", "no value"),
        ("status_code: fine", "", "services[0].status_code", "fine"),
        ("delay_loop: soon", "", "services[0].delay_loop", "soon"),
        ("HTTP_GET: {retry: x}", "", "services[0].HTTP_GET.retry", "x"),
        ("real_servers: wbe", "", "services[0].real_servers", "no 'wbe'"),
        ("real_servers: []", "", "services[0].real_servers", "no servers"),
        ("type: dns, path: /", "", "services[0].path", "http or https"),
        ("type: postgresql", "", "services[0]", "patroni: true"),
        ("type: mysql, TCP_CHECK: {}", "", "services[0]", "`login` and `password`"),
        ("type: mysql, PING_CHECK: {}", "", "services[0]", "`login` and `password`"),
        ("type: mysql, login: lvs, checks: [PING_CHECK]", "", "services[0].login", "`checks` removes"),
        ("type: postgresql, patroni: true, HTTP_GET: false", "", "services[0].patroni", "`HTTP_GET: false` removes"),
        ("type: mysql, password: x", "", "services[0].login", "missing"),
        ("", "services: [http]", "services[0]", "{type: http"),
        ("", "vip: 192.0.2.800", "vip", "not a valid IP address"),
        ("", "vip: [192.0.2.80, 192.0.3.80]", "vip[1]", "add `interface: eth0`"),
        ("", "gateway: 10.0.0.1, unicast_peer: [192.0.2.1, 192.0.2.2]", "gateway", "`unicast_peer: directors`"),
        ("", "vip: []", "vip", "no VIP"),
        ("", "servics: []", "servics", "did you mean 'services'?"),
        ("", "virtual_router_id: 256", "virtual_router_id", "256"),
        ("", "vip: [{address: 192.0.2.80, priority: 300}]", "vip[0].priority", "300"),
        ("", "vip: [192.0.2.80, 10.0.0.80], virtual_router_id: 5", "vip[1]", "virtual_router_id: NUMBER"),
        (None, "track: {uint: x}", "track.uint", "did you mean 'unit'?"),
        (None, "track: {port: 70000}", "track.port", "70000"),
    ],
)
def test_a_mistake_is_reported_where_it_was_written(service, beside, place, words):
    error = outcome(cluster(service, beside)).errors[0].removeprefix("d1: ")
    assert error.startswith(f"lvs_cluster.{place}: error[")
    assert words in error


def test_keepalived_gets_no_database_check_that_it_would_skip():
    (error,) = outcome(cluster("type: mysql, login: lvs"), "keepalived").errors
    assert "a replica would get the writes" in error


@pytest.mark.parametrize(("description", "is_on"), [(cluster(), True), ({"vrrp_instances": [ROUTER]}, False)])
def test_only_the_short_form_turns_the_protection_on(description, is_on):
    assert with_networks(description).protects_services("d1") is is_on
    assert not with_networks(description, lvs_protect_services=False).protects_services("d1")


@pytest.mark.parametrize(
    ("service", "hosts"),
    [("", GROUPS["real_servers"]), ("real_servers: ['r2:80', 192.0.2.99]", ["r2"]), ("snat: true", [])],
)
def test_the_servers_that_need_settings(service, hosts):
    assert members.list_named_servers("d1", with_networks(cluster(service))) == hosts


@pytest.mark.parametrize(("written", "shown"), [("{{ vault_db }}", '"{{ vault_db }}"'), ("hunter2", '"{{ undef(')])
def test_the_written_long_form_has_no_secret(written, shown):
    raw, short = (cluster(f"type: mysql, login: lvs, password: '{text}'") for text in (written, "hunter2"))
    text = export.format_variables(
        derive.expand(export.restore_templates(raw, short), "d1", with_networks(short)).config
    )
    assert f"passwd: {shown}" in text
    assert "hunter2" not in text


def test_a_text_with_braces_is_not_written_as_a_template():
    assert export.format_variables({"path": "/{{ x }}"}) == "path: !unsafe '/{{ x }}'\n"
