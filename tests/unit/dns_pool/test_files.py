# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""dns_pool in a file and in a cluster's configuration: findings, the roles, the guard and the verdict."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, views
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import from_mapping, shorthand
from ansible_collections.lvs.cluster.plugins.module_utils.health import dns_servers, expectations
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import guard
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs, real_server_plan

from lvs_agent.checker_process import dns_journal
from lvs_agent.config import prepared_table
from lvs_agent.dns_pool.members import Member
from lvs_agent.dns_pool.records import Listing
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan import dns_pools

NETWORK, CHECK = "network 10.1.0.0/24", "TCP_CHECK {\n}"


def write(*lines, name="web.example", method="NAT"):
    pool = "\n".join([f"dns_pool {name} {{", *lines, "}"]).splitlines()
    service = ["protocol TCP", "lvs_sched wrr", f"lvs_method {method}", "sorry_server 10.1.0.9 80"]
    return "\n".join(["virtual_server 192.0.2.80 80 {", *service, *(f"@lvs_agent {line}" for line in pool), "}\n"])


def read(*lines, **options):
    return conf.read(write(*lines or (NETWORK, CHECK), **options), "file").document


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (write(NETWORK, CHECK), []),
        (write("network fd00::/64", CHECK, method="TUN"), []),
        (write(CHECK), ["missing-keyword"]),
        (write(NETWORK), ["dns-pool-check"]),
        (write(NETWORK, "TCP_CHECK {\nconnect_ip 10.1.0.1\n}"), ["dns-pool-check"]),
        (write(NETWORK, CHECK, "MISC_CHECK {\nmisc_path /bin/true\n}"), ["dns-pool-check"]),
        (write(NETWORK, CHECK, "notify_up /bin/true"), ["misplaced-keyword"]),
        (write("network fd00::/64", CHECK), ["family-mismatch"]),
        (write(NETWORK, "network fd00::/64", CHECK), ["family-mismatch"]),
        (write(NETWORK, "type AAAA", CHECK), ["family-mismatch"]),
        (write(NETWORK, CHECK, name="10.1.0.1"), ["dns-pool-name"]),
        (write(NETWORK, CHECK, name="web..example"), ["dns-pool-name"]),
        (write(NETWORK, CHECK, name="web.example:80"), ["dns-pool-name"]),
        (write(NETWORK, CHECK) * 2, ["duplicate-service"]),
    ],
)
def test_mistakes_are_errors(text, codes):
    assert [finding.code for finding in conf.read(text, "file").errors] == codes


def test_in_yaml_the_pool_gets_the_check_of_its_service():
    pool = {"name": "web.example", "networks": "10.1.0.0/24", "nameservers": ["127.0.0.1:8600"]}
    service = {"address": "192.0.2.80", "port": 80, "dns_pool": pool, "TCP_CHECK": {}}
    document, findings = from_mapping(
        shorthand.expand_without_inventory({"virtual_servers": [service]}, None, "").config
    )
    assert not findings
    assert (
        document.virtual_servers[0].dns_pool
        == read(NETWORK, "nameserver 127.0.0.1 8600", CHECK).virtual_servers[0].dns_pool
    )


def test_keepalived_as_the_engine_is_refused():
    text = write(NETWORK, CHECK)
    (error,) = director_needs.check(text, "file", "d1", "keepalived").errors
    assert "takes no servers from DNS" in error
    assert not director_needs.check(text, "file", "d1", "agent").errors


def test_the_roles_prepare_directors_and_the_hosts_in_the_networks():
    assert director_needs.needs(read()).sysctls["net.ipv4.ip_forward"] == "1"
    direct = read(method="DR")
    assert real_server_plan.services(direct, ["10.1.0.7"]) == [
        {"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.80"]}
    ]
    assert not real_server_plan.services(direct, ["10.2.0.7"])
    assert not real_server_plan.services(real_server_plan.without_dns_pools(direct), ["10.1.0.7"])


@pytest.mark.parametrize("is_persistent", [False, True])
def test_persistent_clients_leave_a_removed_server_because_nothing_checks_it(is_persistent):
    text = write(NETWORK, CHECK).replace("protocol TCP", "protocol TCP" + "\npersistence_timeout 300" * is_persistent)
    sysctls = director_needs.needs(conf.read(text, "file").document).sysctls
    assert (sysctls.get(director_needs.QUIESCENT_SYSCTL) == "1") is is_persistent


def test_a_new_server_does_not_share_the_plan_of_a_proven_one_with_the_same_settings():
    document = read(NETWORK, CHECK, "alpha", "warmup 1")
    ((name, _block, _pool),) = dns_pools.list_pools(document)
    members = tuple(Member(Listing(f"10.1.0.{number}", 80), proven=number != 2) for number in (1, 2, 3))
    (service,) = plan_checks.plan(dns_pools.expand(document, {name: members})).services.values()
    assert [server.joining for server in service.pool.servers] == [False, True, False]


def test_a_start_sends_no_table_that_lacks_the_servers():
    assert prepared_table.prepare(read(), plan_checks.plan(read()), {}) is None


@pytest.mark.parametrize(
    ("after", "failing", "codes"),
    [
        ({"10.1.0.3:80"}, {}, []),
        (set(), {}, ["no-server"]),
        ({"10.1.0.9:80"}, {}, ["no-server"]),
        ({"10.1.0.1:80", "10.1.0.2:80"}, {"10.1.0.1:80": "404"}, ["server-lost"]),
    ],
)
def test_the_guard_lets_servers_come_and_go_but_not_fail(after, failing, codes):
    expected = views.ExpectedState.of(guard.build_expected_state(read(), "agent").as_json())
    (key,) = expected.servers
    before = views.View("agent", up={key: frozenset({"10.1.0.1:80", "10.1.0.2:80"})})
    now = views.View("agent", up={key: frozenset(after)}, failing={key: failing})
    assert [complaint.code for complaint in judge.complaints(before, now, now, expected)] == codes


def test_the_guard_waits_for_the_lookup_of_another_name_and_rejects_its_failure():
    assert guard.choose_watch_time(read(), read(name="typo.example"), restarts=False, limit=60)[0] > 5
    assert guard.has_checks_to_try(read(), read(NETWORK, "TCP_CHECK {\nconnect_port 81\n}"), changes_host=False)
    after = views.View("agent", problems=(make_finding("dns-failed", "web", "NXDOMAIN"),))
    assert judge.complaints(views.View("agent", problems=()), after, after, views.ExpectedState("agent"))
    assert not judge.complaints(after, after, after, views.ExpectedState("agent"))


def test_the_verdict_gets_the_servers_that_the_agent_has():
    expected = expectations.derive(read(name="_web._tcp.example"))
    rows = [{"name": "[10.1.0.1]:tcp:8080", "label": "r1.example"}, {"name": "[10.1.0.2]:tcp:80", "backup": True}]
    pool = {"name": "_web._tcp.example", "servers": [rows[0]["name"]], "kept": [rows[1]["name"]]}
    status = {"checker": {"services": [{"servers": rows, "dns_pool": pool}]}}
    (service,) = dns_servers.add_servers(expected, dns_servers.read_servers(expected, status))["services"]
    assert [(row["address"], row["port"], row["check_port"], row["backup"]) for row in service["servers"][1:]] == [
        ("10.1.0.1", 8080, 8080, False),
        ("10.1.0.2", 80, 80, True),
    ]
    assert [row["label"] for row in service["servers"][1:]] == ["r1.example", ""]


def test_snmp_and_the_dumps_get_a_block_for_a_reported_server():
    (service,) = plan_checks.plan(read()).services.values()
    server = dns_pools.find_server(service, "[10.1.0.1]:tcp:8080")
    assert (server.address, server.port, len(server.checks)) == ("10.1.0.1", 8080, 1)


def test_the_checker_does_not_import_dnspython():
    code = f"import sys; sys.path[:] = {sys.path!r}; import lvs_agent.checker_process.child; exit('dns' in sys.modules)"
    subprocess.run([sys.executable, "-c", code], check=True)


def test_the_state_of_earlier_versions_has_no_list_and_a_stored_list_stays_readable(tmp_path):
    folders = list((Path(__file__).parents[2] / "vectors/state").glob("*/*/var/lib/lvs-agent"))
    assert folders
    for folder in folders:
        assert dns_journal.add_stored_servers(read(), str(folder)) == read()
    (tmp_path / "dns-pools.json").write_text(
        '[{"service": "[192.0.2.80]:tcp:80", "name": "web.example", "servers": [{"address": "10.1.0.1", "port": 8080,'
        ' "weight": 5, "backup": false, "name": "a.example", "proven": true, "removed": null, "draining": null}]}]'
    )
    (server,) = dns_journal.add_stored_servers(read(), str(tmp_path)).virtual_servers[0].real_servers
    assert (server.address, server.port, server.weight, server.snmp_name) == ("10.1.0.1", 8080, 5, "a.example")
