# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `track` stands for: which checks fail open, lists, and VIPs with their own checks."""

from __future__ import annotations

import itertools
import re
import subprocess

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check

from lvs_agent.measure.plan import plan_probes

from .inventories import with_networks


def check_cluster(text, engine="agent"):
    description = {"vip": "192.0.2.80", **yaml.safe_load(f"{{{text}}}")}
    return check.check_cluster(["d1", "d2"], with_networks(description, director_engine=engine))


def read_document(text, engine="agent"):
    checked = check_cluster(text, engine)
    assert checked.errors == []
    return checked.documents["d1"]


def list_codes(text, engine="agent"):
    checked = check_cluster(text, engine)
    return sorted(
        set(re.findall(r"(?:error|warning)\[(.+?)\]", "".join([*checked.errors, *check.fold_warnings(checked)])))
    )


def fails_open(track):
    document = read_document(f"track: {track}")
    (choice,) = {bool(block.yield_on_failure) for block in (*document.vrrp_track_checks, *document.vrrp_scripts)}
    return choice


@pytest.mark.parametrize(
    "track",
    [
        "haproxy",
        "80",
        "6443",
        "{unit: haproxy, port: 80, path: /health}",
        "{unit: nginx, path: /api/v1/health, fall: 3}",
        "{port: 8404, path: /healthz}",
        "{type: https, port: 6443, path: /readyz}",
        "{type: https}",
        "{unit: haproxy, port: 80, path: /status}",
        "{unit: nginx, path: /nginx_status}",
        "{unit: haproxy, port: 8404, path: '/stats;csv'}",
        "{unit: nginx, port: 443, path: /actuator/health/db}",
        "{unit: caddy, path: /interactive/promotions}",
        "{unit: [php8.2-fpm, nginx], port: [80, 443], path: /status}",
        "{process: haproxy, path: /status}",
        "[haproxy, {path: /status}]",
        "{unit: haproxy, path: /health, name: master_lb}",
        "haproxy@db",
        "{type: dns, query: db.example.com}",
        "{unit: unbound, type: dns, query: primary.example.com}",
        "{type: dns, port: 5353, query: example.com}",
        "{port: 9000, path: /check, fail_open: true}",
        "{script: /bin/true, port: 80, fail_open: yes}",
        "{script: /bin/true, yield_on_failure: true}",
    ],
)
def test_a_check_of_health_fails_open(track):
    assert fails_open(track)
    assert list_codes(f"track: {track}") == []


@pytest.mark.parametrize(
    "track",
    [
        "{type: postgresql, login: lvs}",
        "{type: mysql, login: lvs, port: 80, same_data: false}",
        "{patroni: true}",
        "{script: /usr/local/bin/check}",
        "{unit: haproxy, script: /usr/local/bin/check}",
        "{port: 8008, path: /primary}",
        "{port: 8008, path: /read-write}",
        "{port: 80, path: /is-master}",
        "{unit: haproxy, path: /primary}",
        "{unit: nginx, path: /isPrimary}",
        "{unit: nginx, path: /ismaster}",
        "{unit: nginx, path: /check_rw.php}",
        "{unit: nginx, path: /health/WRITABLE}",
        "{unit: nginx, path: '/status?role=leader'}",
        "{unit: haproxy, patroni: true}",
        "{unit: postgresql, path: /status}",
        "{port: 80, path: '/health?role=leader'}",
        "{port: 80, path: /health, standby_status: 503}",
        "{port: 80, HTTP_GET: {url: [{path: /x}]}}",
        "{port: 6379, SIMPLETCP_CHECK: {request: INFO, receive: 'role:master'}}",
        "postgresql-primary",
        "srv-data.mount",
        "mariadb",
        "drbd-promote@r0",
        "db-rw",
        "{path: /health, fail_open: false}",
        "{path: /health, yield_on_failure: false}",
        "{port: 9000, fail_open: false}",
    ],
)
def test_a_check_that_may_ask_for_a_role_fails_closed(track):
    assert not fails_open(track)
    assert list_codes(f"track: {track}") == []


@pytest.mark.parametrize(
    "track",
    [
        "5432",
        "9200",
        "389",
        "mosquitto",
        "{unit: gitea, port: 3000}",
        "{port: 8008, path: /}",
        "{port: 8008, path: /health}",
        "{port: 443, path: /v1/sys/health}",
        "{port: 80, path: /status}",
        "{unit: gitea, path: /status}",
        "{unit: haproxy, port: 8008, path: /}",
        "{unit: haproxy, port: 9200, path: /status}",
        "{unit: nginx, port: 443, path: /v1/sys/health}",
        "{unit: nginx, path: /mysqlchk}",
        "{unit: nginx, path: /whoisleader}",
        "{unit: nginx, path: /checkactive}",
        "[mariadb, {path: /status}]",
    ],
)
def test_a_unit_port_or_page_that_could_be_either_fails_closed_with_a_warning(track):
    assert not fails_open(track)
    assert list_codes(f"track: {track}") == ["track-fails-closed"]


def test_a_proxy_does_not_vouch_for_a_page_that_may_be_the_databases():
    blocks = read_document("track: {unit: [nginx, postgresql], path: /status}").vrrp_track_checks
    assert [bool(block.yield_on_failure) for block in blocks] == [False, False]


def test_keepalived_fails_open_only_on_request_and_then_preempts():
    closed, opened = (read_document(f"track: {{port: 80{more}}}", "keepalived") for more in ("", ", fail_open: true"))
    assert closed.vrrp_scripts[0].weight is None
    assert closed.vrrp_instances[0].nopreempt
    assert opened.vrrp_scripts[0].weight.weight < 0
    assert not opened.vrrp_instances[0].nopreempt


@pytest.mark.parametrize(
    "track",
    [
        "[mariadb, apache2, 80, 443]",
        "{unit: [mariadb, apache2], port: [80, 443]}",
        "[{unit: mariadb, port: [80, 443]}, apache2]",
    ],
)
def test_several_units_and_ports_are_all_tracked(track):
    document = read_document(f"track: {track}")
    blocks = document.vrrp_track_checks
    assert sorted(block.unit for block in blocks if block.unit) == ["apache2", "mariadb"]
    assert sorted(own.connect_port for block in blocks for own in block.checks) == [80, 443]
    assert [line.name for line in document.vrrp_instances[0].track_check] == [block.name for block in blocks]


def test_a_role_check_fails_closed_beside_others():
    document = read_document("track: [{patroni: true}, haproxy]")
    assert [bool(block.yield_on_failure) for block in document.vrrp_track_checks] == [False, True]


def test_each_vip_with_its_own_track_moves_separately():
    own = "track: {port: 8008, path: /primary}"
    document = read_document(
        f"track: 80, vip: [192.0.2.80, {{address: 192.0.2.81, {own}}}, {{address: 192.0.2.82, {own}}}]"
    )
    tracked = [[line.name for line in instance.track_check] for instance in document.vrrp_instances]
    assert tracked == [["service"], ["service_192.0.2.81"], ["service_192.0.2.82"]]
    assert document.vrrp_sync_groups == ()


@pytest.mark.parametrize(
    ("text", "targets"),
    [
        ("track: {unit: haproxy, path: /health}", ["TCP 192.0.2.80:80"]),
        ("track: {type: dns}", ["UDP 192.0.2.80:53"]),
        ("track: {type: dns, query: example.com}", ["UDP 192.0.2.80:53"]),
        ("track: {patroni: true}", ["TCP 192.0.2.80:5432"]),
        (
            "track: [80, 443], vip: [192.0.2.80, '2001:db8::80']",
            ["TCP 192.0.2.80:80", "TCP 192.0.2.80:443", "TCP [2001:db8::80]:80", "TCP [2001:db8::80]:443"],
        ),
        ("track: {port: 8404, path: /health, client_port: 443}", ["TCP 192.0.2.80:443"]),
        ("track: {port: 8404, path: /health}", ["TCP 192.0.2.80:8404"]),
        ("track: 5000", ["TCP 192.0.2.80:5000"]),
        ("track: {unit: haproxy, probe: {port: 8443}}", ["TCP 192.0.2.80:8443"]),
        ("track: {port: 80, client_port: 0}", []),
        ("track: {type: udp, port: 53}", []),
        ("track: 80, vip: [192.0.2.80, 192.0.2.81]", []),
        ("track: haproxy", []),
    ],
)
def test_the_port_that_clients_use_is_tested_on_the_vip(text, targets):
    probes = plan_probes(read_document(text)).probes
    assert sorted(name for name, probe in probes.items() if probe.target["port"]) == sorted(targets)


@pytest.mark.parametrize(
    ("track", "keyword", "codes"),
    [
        ("port: 6443, path: /readyz", "HTTP_GET", ["track-without-tls"]),
        ("port: 16443, path: /healthz", "HTTP_GET", ["track-without-tls"]),
        ("type: http, port: 6443, path: /readyz", "HTTP_GET", []),
        ("type: https, port: 6443, path: /readyz", "SSL_GET", []),
    ],
)
def test_a_kubernetes_port_gets_tls_only_by_its_type_and_a_warning_without_one(track, keyword, codes):
    (block,) = read_document(f"track: {{{track}}}").vrrp_track_checks
    assert [own.keyword for own in block.checks] == [keyword]
    assert list_codes(f"track: {{{track}}}") == codes


@pytest.mark.parametrize(
    ("text", "interfaces"),
    [
        ("", ["eth0"]),
        ("vip: [192.0.2.80, {address: 192.0.2.81, interface: eth0}, 10.0.0.80]", ["eth1", "eth0"]),
        ("advert_int: 0.2", []),
        ("services: [{type: http, real_servers: real_servers}]", []),
        ("interface_up_down_delays: [{interface: eth1, down: 1}]", ["eth1"]),
    ],
)
def test_a_floating_ip_sits_out_a_link_flap(text, interfaces):
    assert [line.interface for line in read_document(text).interface_up_down_delays] == interfaces


@pytest.mark.parametrize(
    ("text", "engine", "codes"),
    [
        ("track: {port: 6443, weight: -5}", "agent", ["track-too-weak"]),
        ("track_process: [p], vrrp_track_processes: [{name: p, process: a, weight: 2}]", "agent", ["track-too-weak"]),
        ("track: {port: 6443, weight: -5, fail_open: true}", "agent", []),
        ("track: {port: 80, fail_open: perhaps}", "agent", ["bad-value"]),
        ("track: {script: /bin/true, yield_after: 3}", "agent", ["useless-option"]),
        ("track: [[80]]", "agent", ["bad-value"]),
        ("track: /usr/local/bin/check.sh", "agent", ["bad-track-check"]),
        ("track: /usr/local/bin/check.sh", "keepalived", ["bad-track-check"]),
        ("track: {path: [/health, /ready]}", "keepalived", ["bad-value"]),
        ("track: {patroni: 80008}", "keepalived", ["bad-value"]),
        ("vip: {address: 192.0.2.80, track: 80}, gateway: 10.0.0.1", "agent", ["bad-value"]),
        ("vip: 192.0.2.1, interface: eth0, priority: {by_director: {d1: 255, d2: 200}}", "agent", []),
        ("vip: 192.0.2.2, interface: eth0, priority: {by_director: {d1: 200, d2: 255}}", "agent", []),
    ],
)
def test_findings(text, engine, codes):
    assert list_codes(text, engine) == codes


def test_a_backslash_reaches_keepaliveds_script_without_being_in_its_file():
    unit = r"mnt-shop\x2ddata.mount"
    (block,) = read_document(f"track: {{unit: '{unit}'}}", "keepalived").vrrp_scripts
    assert "\\" not in "".join(block.script.argv)
    argv = ["/bin/echo" if word == "/bin/systemctl" else word for word in block.script.argv]
    assert subprocess.run(argv, capture_output=True, text=True, check=True).stdout.split()[-1] == unit


def describe_moves(text, engine="agent"):
    """Return each instance's finish_timeout, and whether it resets its connections."""
    instances = read_document(text, engine).vrrp_instances
    return [(block.finish_timeout or 0, bool(block.reset_connections)) for block in instances]


@pytest.mark.parametrize(
    "text",
    [
        "track: haproxy",
        "track: nginx.service",
        "track: 443",
        "track: {unit: haproxy, port: 80, path: /health}",
        "track: {unit: haproxy, weight: -20}",
        "track: {unit: [apache2, php8.2-fpm], port: [80, 443]}",
        "track: {unit: shop, fail_open: true}",
        "track: {unit: haproxy, port: 3306, fail_open: true}",
        "track: {script: /bin/true, fail_open: true}",
        "track: haproxy, track_interface: [eth1]",
        "track: mariadb, finish_timeout: 300",
        "vip: {address: 192.0.2.80, finish_timeout: 300}",
    ],
)
def test_an_application_that_is_the_same_on_every_host_finishes_its_connections(text):
    assert describe_moves(text) == [(300, False)]


@pytest.mark.parametrize(
    "text",
    [
        "",
        "track: mariadb",
        "track: 3306",
        "track: 389",
        "track: mosquitto",
        "track: nginx-and-sqlite",
        "track: srv-data.mount",
        "track: {unit: gitea, port: 3000}",
        "track: {script: /bin/true}",
        "track: {script: /bin/true, weight: -20}",
        "track: {port: 8008, path: /primary}",
        "track: {unit: haproxy, fail_open: false}",
        "track: {unit: mariadb, fail_open: true}",
        "track: {port: 5432, fail_open: true}",
        "track: [haproxy, mariadb]",
        "track: {port: [80, 27017]}",
        "track: haproxy, track_script: [own], vrrp_script: [{name: own, script: /bin/true}]",
        "track: mariadb, finish_timeout: 0",
        "track: mariadb, peer_link: false",
    ],
)
def test_all_other_connections_end_with_the_move(text):
    assert describe_moves(text) == [(0, True)]


def test_each_vip_ends_or_finishes_its_connections_by_its_own_track():
    text = "track: haproxy, vip: [192.0.2.80, {address: 192.0.2.81, track: mariadb}]"
    assert describe_moves(text) == [(300, False), (0, True)]


@pytest.mark.parametrize(
    ("text", "engine"),
    [("track: mariadb", "keepalived"), ("track: mariadb, reset_connections: false", "agent")],
)
def test_a_database_does_not_finish_its_connections_where_they_are_not_reset(text, engine):
    assert describe_moves(text, engine) == [(0, False)]


_FOLLOWED_ADVICE = {
    "`patroni: true`": "type: KIND, patroni: true",
    "`login` and `password`": "type: KIND, login: lvs, password: secret",
    "`MYSQL_CHECK: {}`": "type: KIND, MYSQL_CHECK: {}",
    "`PGSQL_CHECK: {}`": "type: KIND, PGSQL_CHECK: {}",
    "a MISC_CHECK": "type: KIND, MISC_CHECK: {misc_path: /bin/true}",
    "in place of `type` a `script`": "script: /bin/true",
}


@pytest.mark.parametrize("place", ["track: {%s}", "services: [{real_servers: real_servers, %s}]"])
@pytest.mark.parametrize(
    ("kind", "engine"),
    [*itertools.product(["mysql", "postgresql"], ["agent", "keepalived"]), ("redis", "keepalived")],
)
def test_each_remedy_for_a_database_without_a_check_is_accepted(kind, engine, place):
    (error,) = check_cluster(place % f"type: {kind}", engine).errors
    remedies = [keys for advice, keys in _FOLLOWED_ADVICE.items() if advice in error]
    assert remedies
    for keys in remedies:
        assert check_cluster(place % keys.replace("KIND", kind), engine).errors == []


@pytest.mark.parametrize(
    ("track", "domains", "yields"),
    [
        ("type: dns", [None], True),
        ("type: dns, query: example.org", ["example.org"], True),
        ("type: dns, unit: my-filter, fail_open: true", [None], True),
        ("type: dns, UPSTREAM_CHECK: false", [], True),
        ("type: dns, fail_open: false", [], False),
        ("type: dns, unit: my-filter", [], False),
    ],
)
def test_a_resolver_is_asked_for_its_upstream_only_if_a_pair_without_one_keeps_its_vip(track, domains, yields):
    (block,) = read_document(f"track: {{{track}}}").vrrp_track_checks
    assert [own.fallback_name for own in block.checks if own.keyword == "UPSTREAM_CHECK"] == domains
    assert bool(block.yield_on_failure) == yields
    assert "useless-option" not in list_codes(f"track: {{{track}}}")
