# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No slip takes a working VIP or service away unnoticed, and a deliberate change raises no alarm."""

from __future__ import annotations

import copy
import json
import random
import re
import shlex
from collections import Counter
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change.untouched import Untouched
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import impact, losses, report
from plugin_utils.inventories import ROUTER, SERVICE
from slips import NO_FAULT, SERVERS, Change, Network, draw_configuration, draw_fault, make_slip, read_document

VIP, SECOND = "192.0.2.80", "192.0.2.81"
TLS = {**SERVICE, "port": 443}


def run_slips(seeds, *, is_protected):
    """Count how they end."""
    endings = Counter()
    for seed in seeds:
        rng = random.Random(seed)
        configuration = draw_configuration(rng)
        slipped = read_document(make_slip(rng, configuration))
        if slipped is None:
            endings["invalid"] += 1
            continue
        change = Change(rng, Network(read_document(configuration)), Network(slipped), is_protected=is_protected)
        assert change.old.list_working() >= set(change.old.services)
        failure = change.run()
        assert change.network.list_working() >= change.old.list_working(), f"outage with seed {seed}"
        known = (words for words in ("removes or replaces", "witnessed", "rejected") if words in failure)
        endings[next(known, failure or "harmless")] += 1
    return endings


@pytest.mark.parametrize("count", [150, 2000])
def test_no_slip_ends_with_fewer_working_services(count):
    endings = run_slips(range(count), is_protected=True)
    print(endings)
    assert set(endings) == {"invalid", "removes or replaces", "witnessed", "rejected", "harmless"}


def test_without_protection_some_do():
    with pytest.raises(AssertionError, match="outage"):
        run_slips(range(150), is_protected=False)


@pytest.mark.parametrize("count", [150, 2000])
def test_no_slip_hides_behind_an_unrelated_fault(count):
    """Clients are no worse off than with the same fault and no play."""
    endings, outages = Counter(), []
    for seed in range(count):
        rng = random.Random(seed)
        configuration = draw_configuration(rng)
        slipped = read_document(make_slip(rng, configuration))
        if slipped is None:
            continue
        document, fault = read_document(configuration), draw_fault(rng)
        for age, earlier in (("old", fault), ("new", NO_FAULT)):
            change = Change(rng, Network(document, earlier), Network(slipped, fault), is_protected=True)
            endings[age, "stopped" if change.run() else "passed"] += 1
            result = Network(change.network.document, fault)
            for name in Network(document, fault).grade_services() - result.grade_services():
                if result.is_blind(name) and (age == "new" or change.old.is_blind(name)):
                    endings[age, "nothing can see the fault"] += 1
                else:
                    outages.append((seed, age))
    print(endings)
    assert outages == []


def make_harmless_change(rng, configuration, *, is_fault_new):
    """Return a changed copy. A new fault of the second server can be told only from changes that leave it alone."""
    changed = copy.deepcopy(configuration)
    service = rng.choice(changed["virtual_servers"])
    edits = [
        lambda: service.update(snmp_name="shop"),
        lambda: changed.update(global_defs={"notification_email_from": "lvs@example.org"}),
        lambda: changed["virtual_servers"].append({**SERVICE, "address": service["address"], "port": 81}),
    ]
    if isinstance(service["real_servers"], list) and "TCP_CHECK" in service:
        edits += [lambda: service["real_servers"][0].update(weight=5)] * 3
    if not is_fault_new:
        edits.append(lambda: service.update(lvs_sched="wlc", delay_loop=7))
        edits.append(lambda: changed["vrrp_instances"][0].update(garp_master_refresh=60))
    rng.choice(edits)()
    return changed


def list_stopped_changes(seeds):
    stopped = []
    for seed in seeds:
        rng = random.Random(seed)
        configuration, is_fault_new = draw_configuration(rng), rng.random() < 0.5
        fault = draw_fault(rng)._replace(address=SERVERS[1]) if is_fault_new else draw_fault(rng)
        old = Network(read_document(configuration), NO_FAULT if is_fault_new else fault)
        new = Network(read_document(make_harmless_change(rng, configuration, is_fault_new=is_fault_new)), fault)
        if failure := Change(rng, old, new, has_guard=True, is_protected=True).run():
            stopped.append((seed, failure))
    return stopped


@pytest.mark.parametrize("count", [60, 1000])
def test_harmless_changes_pass_beside_old_and_new_faults(count):
    assert list_stopped_changes(range(count)) == []


def test_harmless_changes_are_reverted_if_every_new_fault_counts(monkeypatch):
    monkeypatch.setattr(impact, "find_untouched", lambda _old, _new: Untouched())
    assert list_stopped_changes(range(20))


def read_advised_names(text):
    """The value that a shell gives Ansible for the last advised option."""
    return json.loads(shlex.split(re.findall(r"-e '.*'", text)[-1])[1])["lvs_accept_regressions"]


@pytest.mark.parametrize("count", [100, 2000])
def test_the_advised_options_get_every_slip_through(count):
    """Each protection may object once: that of the services, the guard, and the comparison."""
    for seed in range(count):
        rng = random.Random(seed)
        configuration = draw_configuration(rng)
        slipped = read_document(make_slip(rng, configuration))
        if slipped is None:
            continue
        old, new, accepted = Network(read_document(configuration)), Network(slipped), []
        for _attempt in range(4):
            failure = plan(old, new, accepted=accepted, has_guard=True).run()
            if not failure:
                break
            accepted = read_advised_names(failure)
        assert failure == "", f"seed {seed}"


@pytest.mark.parametrize("added", [[], [TLS], [{**TLS, "address": SECOND}]])
def test_the_advised_rollback_is_not_refused(added):
    old, new = describe(SERVICE), describe(SERVICE, {**SERVICE, "port": 81}, *added, vips=[VIP, SECOND])
    change = plan(old, new)
    change.run()
    advice = report.list_advice(change.read_change())["default"]
    assert "removes or replaces" in plan(new, old).run()
    assert plan(new, old, accepted=read_advised_names(advice)).run() == ""


def test_no_rollback_is_advised_without_a_common_revision():
    change = plan(describe(SERVICE), describe(SERVICE, TLS))
    change.world.directors["d2"].history = (change.old.make_revision("another"),)
    change.run()
    assert "run lvs.cluster.site" in report.list_advice(change.read_change())["default"]


def test_a_vip_may_go_only_together_with_its_dead_services():
    dead = {**SERVICE, "address": SECOND, "port": 81}
    old = describe(SERVICE, dead, vips=[VIP, SECOND])
    assert plan(old, describe(SERVICE)).run() == ""
    assert f"VIP {SECOND}: removed" in plan(old, describe(SERVICE, dead)).run()


def describe(*services, vips=(VIP,)):
    router = {**ROUTER, "virtual_ipaddress": list(vips)}
    return Network(read_document({"vrrp_instances": [router], "virtual_servers": list(services)}))


def plan(old, new, **protection):
    return Change(random.Random(0), old, new, **{"is_protected": True, **protection})


@pytest.mark.parametrize(
    ("services", "vips", "accepted", "notes"),
    [
        ([SERVICE, {**TLS, "real_servers": ["r1"]}], [VIP, SECOND], [], []),
        ([SERVICE, TLS, {**SERVICE, "port": 81}], [VIP, SECOND], [], []),
        ([SERVICE], [VIP, SECOND], [f"{VIP}:443"], [f"TCP {VIP}:443: removed, with 0 open connections"]),
        ([SERVICE, TLS], [VIP], [SECOND], [f"VIP {SECOND}: removed"]),
        (
            [SERVICE, {**TLS, "port": 8080}],
            [VIP, SECOND],
            [f"TCP {VIP}:443"],
            [f"TCP {VIP}:443: replaced by TCP {VIP}:8080, with 0 open connections"],
        ),
    ],
)
def test_a_deliberate_change_passes_and_is_accounted_for(services, vips, accepted, notes):
    change = plan(describe(SERVICE, TLS, vips=[VIP, SECOND]), describe(*services, vips=vips), accepted=accepted)
    assert change.run() == ""
    assert report.list_warnings(change.read_change()) == []
    assert report.list_notes(change.read_change()) == notes


def test_a_refusal_comes_before_any_change_and_has_the_remedy():
    change = plan(describe(SERVICE, TLS), describe(), accepted=[f"{VIP}:443"])
    assert change.run().endswith(f"""["{VIP}:443", "TCP {VIP}:80"]}}'""")
    assert change.outcomes == {}


def test_a_backup_is_protected_while_the_play_leaves_its_master_out():
    change = plan(describe(SERVICE), describe())
    change.command = replace(change.command, left_out={"d1"})
    assert "removes or replaces" in change.run()


def test_without_protection_a_removal_is_a_warning():
    change = plan(describe(SERVICE), describe(), is_protected=False)
    assert change.run() == ""
    (warning,) = report.list_warnings(change.read_change())
    assert f"TCP {VIP}:80: removed" in warning


def test_a_service_without_a_server_may_go():
    assert plan(describe({**SERVICE, "port": 81}), describe(SERVICE)).run() == ""


@pytest.mark.parametrize(
    ("ports", "lost"), [([80, 443, 8080], []), (["1-100", "101-500"], []), ([80, 444], [(443, 443)])]
)
def test_a_list_of_ports_is_compared_port_by_port(ports, lost):
    listed = {key: value for key, value in SERVICE.items() if key != "port"}
    listed["TCP_CHECK"] = {"connect_port": 80}
    change = plan(describe({**listed, "ports": [80, 443]}), describe({**listed, "ports": ports}))
    change.run()
    assert [loss.frontend.ports for loss in losses.list_losses(change.read_cluster("default"))] == lost


@pytest.mark.parametrize("typo", [{"port": 8088}, {"port": 8080, "lvs_method": "NAT"}])
def test_a_named_move_does_not_accept_a_replacement_that_fails(typo):
    change = plan(describe(SERVICE), describe({**SERVICE, **typo}), accepted=[f"{VIP}:80"])
    assert "rejected the change" in change.run()
    assert change.network is change.old


@pytest.mark.parametrize(
    ("old", "new", "is_refused"),
    [
        ([11], [111], True),
        ([11, 12], [11, 112], True),
        ([11], [12], False),
        ([11, 12], [11], False),
        ([11], [11, 13], False),
    ],
)
def test_clients_do_not_move_unasked_to_a_server_that_nothing_tests(old, new, is_refused):
    def describe_dns(numbers):
        servers = [{"address": f"192.0.2.{number}", "port": 53} for number in numbers]
        return describe({"address": VIP, "port": 53, "protocol": "UDP", "lvs_method": "DR", "real_servers": servers})

    assert ("no check and no request tests" in plan(describe_dns(old), describe_dns(new)).run()) == is_refused
    assert plan(describe_dns(old), describe_dns(new), accepted=[f"{VIP}:53"]).run() == ""
