# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a backup that is a real server bypasses IPVS, and when it pins its services."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checker_process.local_node import SETTLING_TIME, Kernel, LocalNode
from lvs_agent.ipvs.stats import PLACEHOLDER, STATE_BACKUP, Daemon
from lvs_agent.ipvs.table import F_SCHED1
from lvs_agent.plan import checks
from lvs_agent.pool.decision import Circumstances, decide

VIP = "192.0.2.80"
ROUTER = f"vrrp_instance V {{\n interface eth0\n virtual_router_id 1\n virtual_ipaddress {{\n {VIP}\n }}\n}}\n"
SYNC = Daemon(STATE_BACKUP, "eth0")


def service(head=f"{VIP} 80", lines="lvs_sched rr", hosts=(1, 2)):
    servers = "".join(f" real_server 192.0.2.{host} 80 {{\n }}\n" for host in hosts)
    return f"virtual_server {head} {{\n {lines}\n lvs_method DR\n protocol TCP\n{servers}}}\n"


class Director:
    """The node on a kernel that is its own IPVS socket."""

    def __init__(self, text, *, sysctl=False, daemons=()):
        self.document = conf.read(ROUTER + text, "k.conf").document
        self.plan = checks.plan(self.document)
        self.addresses = {"192.0.2.1": {"eth0"}, VIP: {"lo"}}
        self.sysctl, self.running, self.is_read_only, self.now = sysctl, list(daemons), False, 0
        self.daemons, self.start_daemon = self.running.copy, self.running.append
        self.has_nat = False
        kernel = Kernel(self.addresses.copy, self.addresses.__contains__, lambda: self.sysctl, self.write)
        self.node = LocalNode(kernel._replace(has_nat_chain=lambda: self.has_nat))

    def write(self, value):
        if self.is_read_only:
            raise OSError("read-only")
        self.sysctl = value

    def stop_daemon(self, _state):
        self.running.clear()

    def enter(self, *states):
        for state in states:
            self.node.update(self, self.document, self.plan.services.values(), {"V": state} if state else {}, self.now)
            self.now += SETTLING_TIME
        return self

    @property
    def entry(self):
        first = next(iter(self.plan.services.values()))
        (place,), state = first.services, checks.starting_states(self.plan)[first.name]
        decisions = decide(first.pool, state, circumstances=Circumstances(pin=self.node.find_pin(first, place)))
        return checks.make_entry(first, place, decisions)

    @property
    def weights(self):
        return [destination.weight for destination in self.entry.destinations]


@pytest.mark.parametrize(
    ("text", "states", "is_bypassed", "weights"),
    [
        (service(), [""], True, [1, 1]),
        (service(), ["FAULT"], True, [1, 1]),
        (service(), ["BACKUP", "MASTER"], False, [1, 1]),
        (service(), ["MASTER", "BACKUP"], False, [1, 0]),
        (service(), ["MASTER", "BACKUP", "BACKUP"], True, [1, 1]),
        (service(lines="persistence_timeout 60"), ["MASTER", "BACKUP"], False, [1]),
        (service(hosts=(2, 3)), ["BACKUP"], False, [1, 1]),
        (service(lines="@lvs_agent sloppy_tcp"), ["BACKUP", "BACKUP"], False, [1, 0]),
        (service() + service("192.0.2.1 80"), ["BACKUP", "BACKUP"], False, [1, 0]),
        (service("fwmark 1"), ["BACKUP", "BACKUP"], False, [1, 0]),
        (service("fwmark 1"), ["BACKUP", "MASTER"], False, [1, 1]),
    ],
)
def test_the_choice(text, states, is_bypassed, weights):
    director = Director(text).enter(*states)
    assert director.sysctl is is_bypassed
    assert director.running == [PLACEHOLDER] * is_bypassed
    assert director.weights == weights


def test_a_restarted_master_goes_on_scheduling():
    director = Director(service())
    director.addresses[VIP].add("eth0")
    assert not director.enter("").sysctl
    assert director.weights == [1, 1]


def test_the_services_of_other_programs_end_the_bypass():
    director = Director(service(lines="lvs_sched sh")).enter("BACKUP")
    director.node.has_foreign_services = True
    assert not director.enter("BACKUP").sysctl
    assert director.entry.service.flags == F_SCHED1


def test_a_late_script_finds_the_service_pinned():
    director = Director(service())
    del director.addresses[VIP]
    assert director.enter("BACKUP", "BACKUP").weights == [1, 0]


def test_a_container_pins():
    director = Director(service())
    director.is_read_only = True
    assert director.enter("BACKUP").weights == [1, 0]
    assert list(director.node.list_problems()) == []


def test_a_master_that_cannot_end_the_bypass_says_so():
    director = Director(service()).enter("BACKUP")
    director.is_read_only = True
    assert [each.code for each in director.enter("MASTER").node.list_problems()] == ["local-node-loop"]
    assert director.node.find_next_update(director.now) is not None


@pytest.mark.parametrize(("words", "stays"), [("eth0 V", True), ("eth0", False)])
def test_a_sysctl_that_was_on_stays_unless_it_would_stop_the_master(words, stays):
    director = Director(f"global_defs {{\n lvs_sync_daemon {words}\n}}\n" + service(), sysctl=True, daemons=[SYNC])
    assert director.enter("BACKUP", "MASTER").sysctl is stays
    assert director.running == [SYNC]


def test_no_master_sends_clients_to_the_loopback_address_of_a_backup():
    director = Director(service().replace("192.0.2.1 ", "127.0.0.1 "))
    director.addresses["127.0.0.1"] = director.addresses.pop(VIP)
    assert director.enter("BACKUP", "BACKUP").weights == [1, 1]
    assert list(director.node.list_problems()) == []


@pytest.mark.parametrize(("head", "weights"), [("fwmark 1", [0, 1]), (f"{VIP} 80", [1, 0])])
def test_the_operator_s_mark_is_not_pinned_to_a_server_that_gets_no_clients(head, weights):
    director = Director(service(head).replace("192.0.2.1 80 {", "192.0.2.1 80 {\n weight 0"))
    assert director.enter("MASTER", "BACKUP").weights == weights


@pytest.mark.parametrize(("has_nat", "codes"), [(False, ["address-missing"]), (True, [])])
def test_a_notify_script_excuses_a_missing_vip_only_if_it_may_have_redirected_it(has_nat, codes):
    director = Director("vrrp_sync_group G {\n group {\n V\n }\n notify /bin/true\n}\n" + service())
    director.has_nat = has_nat
    del director.addresses[VIP]
    assert [each.code for each in director.enter("BACKUP", "BACKUP").node.list_problems()] == codes
