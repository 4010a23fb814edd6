# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Slips in a working configuration, and simulated plays that apply them.

The check, the protection, the stages, the witnesses and the comparison after a change are the real ones. The network is
a model. The guard judges only where a test asks for it, so that it hides no gap of the others.
"""

from __future__ import annotations

import copy
from collections import Counter
from dataclasses import replace
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, views
from ansible_collections.lvs.cluster.plugins.module_utils.change.adverts import list_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.untouched import Untouched
from ansible_collections.lvs.cluster.plugins.module_utils.change.watch import CANCELLED
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.director_io import select_running
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    REFUSED,
    SERVED,
    TIMEOUT,
    summarize,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Outcome as Response
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Member
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import examination, frontends, guard, impact
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Outcome
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.turn import explain_cancellation
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import regressions, witnesses
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import index_paths
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import plan_targets
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster
from health.clusters import MACS, Cluster
from plugin_utils.inventories import ROUTER, SERVICE, inventory
from simulated_plays import Command, Host, Playbook, World, make_revision

SERVERS = ("192.0.2.11", "192.0.2.12")
LISTENERS = (("TCP", 80), ("TCP", 443), ("TCP", 8080), ("UDP", 53))
CONFUSIONS = {"TCP": "UDP", "UDP": "TCP", "DR": "NAT", "real_servers": "r1"}


class Fault(NamedTuple):
    """A server that fails by itself. is_noticed: its check, if it has one, has taken it out."""

    address: str = ""
    is_noticed: bool = True


NO_FAULT = Fault()


def draw_fault(rng):
    return Fault(rng.choice(SERVERS), is_noticed=rng.random() < 0.5)


def draw_configuration(rng):
    vips = ["192.0.2.80", "192.0.2.81"][: rng.randint(1, 2)]
    services = []
    for protocol, port in rng.sample(LISTENERS, rng.randint(1, 3)):
        service = {**SERVICE, "address": rng.choice(vips), "protocol": protocol, "port": port, "weight": 1}
        service["TCP_CHECK"] = {"connect_port": 80}
        if rng.random() < 0.3:
            del service["TCP_CHECK"]
        if rng.random() < 0.5:
            service["real_servers"] = [{"address": address, "port": port} for address in SERVERS[: rng.randint(1, 2)]]
        services.append(service)
    router = {**ROUTER, "virtual_ipaddress": [f"{vip}/24" for vip in vips]}
    return {"vrrp_instances": [router], "virtual_servers": services}


def list_places(block, outer):
    """Each value as (its block, its key, the mapping one level further out)."""
    for key in block if isinstance(block, dict) else range(len(block)):
        yield block, key, outer
        if isinstance(block[key], (dict, list)):
            yield from list_places(block[key], block if isinstance(block, dict) else outer)


def mistype(rng, value):
    if value in CONFUSIONS:
        return CONFUSIONS[value]
    text = str(value)
    position = rng.randrange(len(text))
    text = text[:position] + rng.choice(("", "0", "1", text[position] * 2)) + text[position + 1 :]
    return int(text) if text.isdigit() else text


def make_slip(rng, configuration):
    """Return a copy in which one value is mistyped, emptied, dropped, or moved one level out or in."""
    slipped = copy.deepcopy(configuration)
    block, key, outer = rng.choice(list(list_places(slipped, {})))
    value, kind = block[key], rng.choice(("mistyped", "mistyped", "emptied", "dropped", "moved"))
    if kind == "mistyped" and not isinstance(value, (dict, list)):
        block[key] = mistype(rng, value)
    elif kind == "emptied":
        block[key] = rng.choice((None, type(value)()))
    else:
        del block[key]
        if kind == "moved" and isinstance(block, dict):
            inner = [place[0] for place in list_places(block, {}) if place[2] is block and isinstance(place[0], dict)]
            rng.choice([outer, *inner[-1:]])[key] = value
    return slipped


def read_document(configuration):
    outcome = check.check_cluster(["d1", "d2"], inventory(configuration))
    return None if outcome.errors else outcome.documents["d1"]


class Network:
    """What clients and the hosts' reports see while the directors run a document."""

    def __init__(self, document, fault=NO_FAULT):
        self.fault = fault
        self.document, self.expected = document, expectations.derive(document)
        addresses = [item for router in self.expected["routers"] for item in router["addresses"]]
        self.vips = [item["address"] for item in addresses if item["interface"] == "eth0"]
        self.services = {service["name"]: service for service in self.expected["services"]}
        self.up = {}
        for block, service in zip(document.virtual_servers, self.expected["services"]):
            self.up[service["name"]] = [
                server
                for real, server in zip(block.all_servers, service["servers"])
                if effective.weight(block, real) and (not server["check_port"] or self.passes_check(server))
            ]

    def passes_check(self, server):
        is_taken_out = server["address"] == self.fault.address and self.fault.is_noticed
        return self.listens(server, "TCP", "check_port") and not is_taken_out

    def observe(self):
        """What the guard sees."""
        up = {}
        for name, servers in self.up.items():
            up[ServiceKey.parse(name)] = frozenset(f"{one['address']}:{one['port']}" for one in servers)
        return views.View(
            "agent", up=up, reached={ServiceKey.parse(name): SERVED in self.request(name) for name in self.up}
        )

    @staticmethod
    def listens(server, protocol, port):
        return server["address"] in SERVERS and (protocol, server[port]) in LISTENERS

    def request(self, name):
        """The result at each server. NAT servers have no route back."""
        if not self.up.get(name) or self.services[name]["address"] not in self.vips:
            return [REFUSED]
        results = []
        for server in self.up[name]:
            listens = self.listens(server, self.services[name]["protocol"], "port")
            listens = listens and server["address"] != self.fault.address
            results.append(SERVED if listens and server["method"] == "DR" else TIMEOUT)
        return results

    def list_working(self):
        return {*self.vips, *(name for name in self.services if set(self.request(name)) == {SERVED})}

    def is_blind(self, name):
        """Whether neither a request nor a check tests a service."""
        service = self.services.get(name)
        return (
            bool(service) and service["protocol"] == "UDP" and not any(one["has_check"] for one in service["servers"])
        )

    def grade_services(self):
        """2 for a service that serves all clients, 1 for one that serves some."""
        return Counter(self.list_working()) + Counter(name for name in self.services if SERVED in self.request(name))

    def describe_running(self, expected):
        running = {}
        for name, service in self.services.items():
            methods = {server["address"]: server["method"] for server in self.up[name]}
            is_removed = name not in [other["name"] for other in expected["services"]]
            running[name] = {**service, "methods": methods, "active": list(methods), "is_removed": is_removed}
        return running

    def measure(self, expected):
        targets = plan_targets("default", {"directors": {"d1": expected}}, [], [])
        targets = select_running("default", targets, self.describe_running(expected), self.vips)
        return [summarize(one, "192.0.2.2/24", list(map(Response, self.request(one["service"])))) for one in targets]

    def survey(self, expected):
        cluster = Cluster()
        cluster.expected = expected
        for host in cluster.directors:
            is_master, report = host == "d1", cluster.director(host)
            report.update(holds=self.vips if is_master else [], configured=self.vips, connections={})
            report["neighbours"]["answers"] = {vip: [] if is_master else [MACS["d1"]] for vip in self.vips}
            report["table"] = {
                name: {f"{one['address']}:{one['port']}": 1 for one in up} for name, up in self.up.items()
            }
            for service in expected["services"]:
                for server in service["servers"]:
                    if server["check_port"] and server["address"] == self.fault.address:
                        report["reasons"][str(Member.of(service, server))] = "timed out"
            report["running"] = {
                name: {**one, "is_local": is_master} for name, one in self.describe_running(expected).items()
            }
        for host, address in zip(("r1", "r2"), SERVERS):
            path = cluster.path(host)
            cluster.reports[host]["paths"]["default"] = [
                {**path, "service": one["name"], "address": f"{address}:{one['port']}"} for one in expected["services"]
            ]
        survey = cluster.survey()
        survey.add_measurements("d2", self.measure(expected))
        return survey

    def make_revision(self, name):
        return replace(make_revision("default", name, 1, "", ()), routers=list_routers(self.document))


class Change(Playbook):
    """A run of `site` from one network to another. protection: fields of the cluster's record."""

    def __init__(self, rng, old, new, *, has_guard=False, **protection):
        world = World(rng, ())
        world.directors = {host: Host("default", (old.make_revision("old"),)) for host in ("d1", "d2")}
        world.holders = {"default": "d1"}
        world.had_power_cut = True  # test_sequences.py checks the holders, whose model knows no renamed or lost router
        super().__init__(world, Command(Kind.SITE, {"default": new.make_revision("new")}))
        self.old, self.new, self.protection = old, new, protection
        self.has_guard, self.untouched = has_guard, impact.find_untouched(old.document, new.document)
        survey = old.survey(new.expected)
        verdict = judge_cluster(survey)
        self.baseline = regressions.record_baseline(survey, verdict)
        self.witnesses = witnesses.plan_witnesses(survey, verdict, self.baseline)
        self.working = frontends.select_working(old.expected, survey.directors["d1"], old.measure(new.expected))
        probed = [one["service"] for one in old.measure(new.expected) if one["served"]]
        self.untested = frontends.find_untested(
            old.expected, new.expected, probed, index_paths(survey), survey.directors["d1"]
        )

    @property
    def network(self):
        return self.new if self.world.directors["d1"].runs.id == "new" else self.old

    def read_cluster(self, name):
        cluster = super().read_cluster(name)
        known = {
            "untested": self.untested,
            "working": self.working,
            "frontends": frontends.list_frontends(self.new.expected),
        }
        known["running_frontends"] = frontends.list_frontends(self.old.expected)
        directors = {
            host: replace(one, witnesses=self.witnesses.get(host, {}), **known)
            for host, one in cluster.directors.items()
        }
        return replace(cluster, directors=directors, **self.protection)

    def turn(self, name, request, stage):
        accepted = self.protection.get("accepted", ())
        if self.has_guard and request.real_servers is not None:
            expected = replace(
                guard.build_expected_state(self.new.document, "agent"), untouched=self.untouched, accepted=accepted
            )
            before, after = self.old.observe(), self.new.observe()
            if complaints := judge.complaints(before, after, after, expected):
                return {name: Outcome(rejection=f"{complaints}: {judge.suggest_remedies(before, after, expected)[0]}")}
        for witness, watched in impact.narrow_witnesses(request.witnesses, self.untouched).items():
            sent = [one for one in self.new.measure(self.new.expected) if one["service"] in watched]
            if failures := witnesses.describe_failures(witness, watched, sent):
                return {name: Outcome(rejection=f"witnessed: {explain_cancellation([CANCELLED], failures, accepted)}")}
        return {name: replace(super().turn(name, request, stage)[name], untouched=self.untouched.dump())}

    def judge(self, _name, _request, _stage):
        survey, change = self.network.survey(self.new.expected), self.read_change()
        verdict = judge_cluster(survey, after_change=True)
        untouched = examination.find_untouched(change).get("default", Untouched())
        unrelated = regressions.list_unrelated(survey, self.baseline, verdict, untouched)
        found = regressions.find_regressions(self.baseline, verdict, examination.list_changed(change), unrelated)
        self.regressions = regressions.format_rejections(
            found, self.protection.get("accepted", ()), is_protected=self.protection["is_protected"]
        )
