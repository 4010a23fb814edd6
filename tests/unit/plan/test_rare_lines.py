# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines that few files have, from the file to the plan."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.plan import announced, checks, host, mail, monitoring, names, parent, routes, segment, simulated
from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.plan.hmac_keys import key_bytes
from lvs_agent.plan.vrrp_limits import unsupported
from lvs_agent.pool import events, state
from lvs_agent.pool.weights import LoadEffect

ADDRESS = "virtual_ipaddress {\n192.0.2.9\n}"
MAIL = "global_defs {\nsmtp_server 192.0.2.25\nnotification_email {\nops@example.org\n}\n}\n"


def read(text):
    return conf.read(text, "k.conf").document


def instance(*lines, name="V", vrid=51):
    return "\n".join((f"vrrp_instance {name} {{", f"virtual_router_id {vrid}", *lines, "}\n"))


def server(*lines, head="192.0.2.80 80", real=""):
    body = ("protocol TCP", "lvs_sched wrr", "lvs_method DR", *lines, f"real_server 192.0.2.11 80 {{\n{real}\n}}")
    return "\n".join((f"virtual_server {head} {{", *body, "}\n"))


def service(text):
    (service_plan,) = checks.plan(read(text)).services.values()
    return service_plan


@pytest.mark.parametrize(
    ("lines", "level", "says"),
    [
        (("interface eth0", "virtual_ipaddress_excluded {\n192.0.2.9\n}"), "warning", "advert without addresses"),
        (("unicast_src_ip 192.0.2.1", "unicast_peer {\n192.0.2.2\n}", ADDRESS), "error", "needs its `dev`"),
        (
            ("interface eth0", "use_ipvlan ipv0 2001:db8::1", ADDRESS),
            "error",
            "2001:db8::1 has a different address family",
        ),
        (
            ("interface eth0", ADDRESS, "virtual_routes {\ninet6 default src 10.0.0.1 dev eth0\n}"),
            "error",
            "src 10.0.0.1 has a different address family",
        ),
    ],
)
def test_what_cannot_work_is_said_with_its_instance(lines, level, says):
    (finding,) = unsupported(read(instance(*lines)), "k.conf")
    assert finding.level == level
    assert finding.message.startswith("vrrp_instance V: ")
    assert says in finding.message


@pytest.mark.parametrize(
    ("words", "sport", "dport"), [("sport 1024-2047", (1024, 2047), None), ("dport 443", None, (443, 443))]
)
def test_the_ports_of_a_rule(words, sport, dport):
    text = instance("interface eth0", ADDRESS, f"virtual_rules {{\nfrom 10.0.0.0/8 {words} table 7 preference 9\n}}")
    rule = routes.rule(read(text).vrrp_instances[0].virtual_rules[0])
    assert (rule.sport, rule.dport) == (sport, dport)


@pytest.mark.parametrize(("name", "number"), [("shipped", 10), ("both", 21), ("added", 0x30)])
def test_a_table_name_is_read_from_the_files_of_iproute2(name, number, tmp_path, monkeypatch):
    (tmp_path / "share").mkdir()
    (tmp_path / "etc/rt_tables.d").mkdir(parents=True)
    (tmp_path / "share/rt_tables").write_text("10 shipped\n20 both\n")
    (tmp_path / "etc/rt_tables").write_text("# 99 shipped\n21\tboth # ours\n")
    (tmp_path / "etc/rt_tables.d/a.conf").write_text("0x30 added\n")
    monkeypatch.setattr(names, "_FOLDERS", (str(tmp_path / "share"), str(tmp_path / "etc")))
    assert names.number(name, "rt_tables") == number


@pytest.mark.parametrize("value", ["hex:" + "zz" * 32, "hex:" + "a" * 65, "\xe4" * 32])
def test_an_unusable_key_is_refused_without_showing_it(value):
    with pytest.raises(ValueError, match=r"^key 1 is neither hexadecimal nor ASCII$"):
        key_bytes("key 1", value)


@pytest.mark.parametrize(("everywhere", "here"), [("true", False), ("false", True)])
def test_notify_priority_changes_of_an_instance_has_precedence(everywhere, here):
    text = f"global_defs {{\nvrrp_notify_priority_changes {everywhere}\n}}\n"
    text += instance("interface eth0", ADDRESS, f"notify_priority_changes {str(here).lower()}")
    assert plan_vrrp.plan(read(text)).instances["V"].notify_priority is here


def test_an_instance_belongs_to_the_first_group_that_names_it():
    text = "".join(f"vrrp_sync_group {name} {{\ngroup {{\nV\nW\n}}\n}}\n" for name in "GH")
    text += instance("interface eth0", ADDRESS) + instance("interface eth1", ADDRESS, name="W", vrid=52)
    assert [(group.name, group.members) for group in plan_vrrp.plan(read(text)).groups] == [("G", ("V", "W"))]


def test_interfaces_share_a_queue_only_within_their_garp_group():
    groups = ("eth0", "eth1\neth2")
    text = "".join(f"garp_group {{\ngarp_interval 0.1\ninterfaces {{\n{each}\n}}\n}}\n" for each in groups)
    paces = host.paces(read(text), ("eth0", "eth1", "eth2"))
    assert paces["eth0"] != paces["eth1"] == paces["eth2"]


def test_the_segment_is_not_searched_for_a_router_that_advertises_no_address():
    assert segment.group_routers(read(instance("interface eth0", "virtual_ipaddress_excluded {\n192.0.2.9\n}"))) == {}


@pytest.mark.parametrize(("line", "name"), [("", "org.keepalived.Vrrp1"), ("dbus_service_name a.b.C", "a.b.C")])
def test_the_name_on_the_bus(line, name):
    assert monitoring.dbus_name(read(f"global_defs {{\nenable_dbus\n{line}\n}}\n")) == name


@pytest.mark.parametrize(("line", "longer"), [("", 10), ("announce_delay 15", 15), ("announce_delay 0", 0)])
def test_a_stop_may_take_longer_by_announce_delay(line, longer):
    text = f"global_defs {{\nannounce_table 76\n{line}\n}}\n"
    assert parent.plan(read(text)).stop_timeout == parent.plan(read("")).stop_timeout + longer


@pytest.mark.parametrize(("address", "length"), [("192.0.2.80", 32), ("2001:db8::80", 128)])
def test_an_announced_address_is_local_and_has_a_host_route_for_the_routing_daemon(address, length):
    entries = announced.steps((), announced.entries(76, {address: announced.LAST_RESORT}))[0]
    local, exported = announced.routes(entries)
    assert (local.prefixlen, local.table, local.kind, local.hops[0].interface) == (length, 255, 2, "lo")  # RTN_LOCAL
    assert (exported.prefixlen, exported.table, exported.kind, exported.priority) == (length, 76, 6, 200)  # blackhole
    assert local.destination == exported.destination
    assert local.protocol == exported.protocol == announced.PROTOCOL


def test_a_network_in_a_group_is_each_of_its_addresses():
    service_plan = service("virtual_server_group G {\n192.0.2.80/30 80\n}\n" + server(head="group G"))
    assert [place.key.address for place in service_plan.services] == [f"192.0.2.{last}" for last in range(80, 84)]


@pytest.mark.parametrize(
    ("lines", "maxconn", "upper", "lower"),
    [
        ("", 500, 500, 0),
        ("uthreshold 300\nlthreshold 200", 500, 300, 200),  # an agent cannot raise the file's limit
        ("uthreshold 900\nlthreshold 800", 500, 500, 500),  # the kernel refuses a lower threshold above the upper one
    ],
)
def test_maxconn_of_an_agent_is_a_threshold(lines, maxconn, upper, lower):
    service_plan = service(server(real=lines))
    now = state.initial_state(service_plan.pool, {})[0]
    now = state.with_load(now, service_plan.pool.servers[0].key, LoadEffect(max_connections=maxconn))
    ((destination,),) = (entry.destinations for entry in checks.entries_of(service_plan, now))
    assert (destination.upper, destination.lower) == (upper, lower)


def test_agent_send_ends_its_line():
    planned = checks.plan(read(server("agent_check 5555", r"agent_send web\n")))
    assert [check.request for _schedule, check in planned.checks.values()] == [b"web\n"]


def test_a_file_check_follows_the_track_file_that_it_names():
    text = "".join(f"track_file {name} {{\nfile /run/{name}\n}}\n" for name in "ab")
    planned = checks.plan(read(text + server(real="FILE_CHECK {\ntrack_file b\n}")))
    assert [check.path for _schedule, check in planned.checks.values()] == ["/run/b"]


def test_the_mail_at_a_stop_does_not_say_that_the_quorum_was_lost():
    text = MAIL + server("smtp_alert")
    letter = mail.quorum(mail.plan_mail(read(text)), service(text), events.QuorumDown(0, 1, at_stop=True))
    assert "=> Shutting down <=" in letter.body
    assert "Lost quorum" not in letter.body


def test_simulated_clients_are_of_the_family_of_the_service():
    kernel = service(server()).services[0]
    assert simulated.clients(kernel, 5, "2001:db8::/64") == simulated.clients(kernel, 5)
    assert simulated.clients(kernel, 5, "198.51.100.0/24") != simulated.clients(kernel, 5)
