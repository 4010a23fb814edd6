# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A configuration and its events as a value: drawn from a seed, written as keepalived.conf, and shrunk."""

from __future__ import annotations

import functools
import itertools
import random
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf

VIP, SECOND_VIP = "192.0.2.80", "192.0.2.81"
PRIMARIES, BACKUP, SORRY = ("10.0.0.1", "10.0.0.2"), "10.0.0.3", "10.0.0.9"
ADDED = ("10.0.0.4", "10.0.0.5")
"""Further primary servers, after the edit `size`."""
SCRIPT, TRACKED = "script", "127.0.0.1"
WEIGHT, INTERVAL, FALL, SLOW_START, PREEMPT_DELAY = 10, 4, 2, 4, 20
RIVAL_PRIORITY = 100

SERVICE_LINES = {
    "quorum": "quorum 15",
    "hysteresis": "hysteresis 5",
    "sorry_server": f"sorry_server {SORRY} 80",
    "floor": "@lvs_agent floor 50%",
    "inhibit_on_failure": "inhibit_on_failure",
    "persistence_timeout": "persistence_timeout 300",
    "ha_suspend": "ha_suspend",
    "rise": "@lvs_agent rise 2",
    "slow_start": f"@lvs_agent slow_start {SLOW_START}",
    "alpha": "alpha",
    "omega": "omega",
    "mh-fallback": "mh-fallback",
}
POOL_FEATURES = (*SERVICE_LINES, "backup_real_server", "failover_threshold", "data_path", "misc_dynamic", "HTTP_GET")
VRRP_FEATURES = ("quorum_of", "track_script", "track_check", "vrrp_sync_group", "peer", "preempt_delay")
REQUESTS = ("drain", "weight")
FEATURES = (*POOL_FEATURES, *VRRP_FEATURES, *REQUESTS)
"""Keywords, and the operator's commands."""
PAIRS = tuple(itertools.combinations(FEATURES, 2))
NEEDS = {"hysteresis": "quorum", "failover_threshold": "backup_real_server"}
SEEDS_PER_FILE, SEEDS_PER_HISTORY = 32, 8
"""Consecutive seeds with the same features, and with the same events too. They share the undisturbed run."""


class Step(NamedTuple):
    """An event, and a disturbance that must change nothing, `delay` seconds later."""

    event: str
    subject: str = ""
    disturbance: str = ""
    delay: float = 0.0


class Case(NamedTuple):
    """The director starts, and goes through the steps. Each step lasts until all its effects are over."""

    features: tuple[str, ...]
    steps: tuple[Step, ...]


def has_vrrp(features):
    return "ha_suspend" in features or any(feature in VRRP_FEATURES for feature in features)


def list_servers(features):
    return (*PRIMARIES, BACKUP) if "backup_real_server" in features else PRIMARIES


def draw_features(number):
    """Return the pair of features with this number, and some others."""
    rng = random.Random(f"features {number}")
    features = set(PAIRS[number % len(PAIRS)])
    features.update(feature for feature in (*POOL_FEATURES, *REQUESTS) if rng.random() < 0.25)
    if has_vrrp(features):
        features.update(feature for feature in VRRP_FEATURES if rng.random() < 0.25)
    features.update([NEEDS[feature] for feature in features if feature in NEEDS])
    return tuple(sorted(features))


def draw(seed):
    features, rng = draw_features(seed // SEEDS_PER_FILE), random.Random(seed)
    servers = list_servers(features)
    events = [(event, server) for event in ("fail", "fail", "blip") for server in servers]
    disturbances = ["restart", "restart", "kill checker", "edit other", "edit check", "edit timing", "edit labels"]
    for feature in ("drain", "drain", "weight", "misc_dynamic"):
        if feature in features:
            events += [(feature, server) for server in servers]
    events.append(("edit", "weight"))
    if "quorum_of" not in features:
        events.append(("edit", "port"))
    if "floor" in features:
        disturbances.append("edit floor")
    if has_vrrp(features):
        disturbances += ["kill vrrp", "edit name"]
    if "vrrp_sync_group" in features:
        disturbances += ["edit member", "edit group"]
    if "track_script" in features:
        events += [("fail", SCRIPT), ("hang", SCRIPT), ("hang", SCRIPT), ("blip", SCRIPT), ("edit", "track weight")]
        disturbances.append("edit tracking")
    if "track_check" in features:
        events += [("fail", TRACKED), ("hang", TRACKED), ("blip", TRACKED)]
    if "track_check" in features or "quorum_of" in features:
        disturbances += ["kill tracker", "edit tracking"]
    history = random.Random(f"events {seed // SEEDS_PER_HISTORY}")
    steps = []
    for event, subject in [("start", ""), *history.choices(events, k=history.randint(2, 4)), ("heal", "")]:
        steps.append(Step(event, subject))
    for index in rng.sample(range(len(steps)), 2):
        delay = round(rng.uniform(0, rng.choice((2, 8, 20))), 3)
        steps[index] = steps[index]._replace(disturbance=rng.choice(disturbances), delay=delay)
    return Case(features, tuple(steps))


def shrink(case, fails):
    """Return a case that still fails, from which no step, disturbance or feature can be left out."""
    smaller = []
    for index, step in enumerate(case.steps):
        before, after = case.steps[:index], case.steps[index + 1 :]
        if index:
            smaller.append(case._replace(steps=before + after))
        if step.disturbance:
            smaller.append(case._replace(steps=(*before, Step(step.event, step.subject), *after)))
    needed = {NEEDS.get(feature) for feature in case.features}
    for feature in sorted(set(case.features) - needed):
        others = tuple(other for other in case.features if other != feature)
        smaller.append(case._replace(features=others))
    failing = next(filter(fails, smaller), None)
    return case if failing is None else shrink(failing, fails)


@functools.lru_cache(maxsize=128)
def read_document(features, edits):
    reading = conf.read(write_file(features, edits), "keepalived.conf")
    assert not [finding for finding in reading.findings if finding.level == "error"], reading.findings
    return reading.document


def write_file(features, edits=frozenset()):
    """Return the configuration. edits: the names of the edits that are in force."""
    settings = [f"router_id {'b' if 'other' in edits else 'a'}", "vrrp_version 3"]
    if "peer" in features:
        settings += _prefix(["peer 192.0.2.2", f"peer_key {'k' * 40}", "peer_compare off"])
        settings.append("lvs_sync_daemon eth0 id 51")
    lines = _block("global_defs", *settings) + _write_service(features, edits)
    if has_vrrp(features):
        lines += _write_vrrp(features, edits)
    return "\n".join(lines) + "\n"


def write_rival(features, edits=frozenset()):
    """Return the file of a healthy director with a lower priority. For a failback, a peer needs the same service."""
    settings = ["vrrp_version 3"]
    if "peer" in features:
        settings += [
            "lvs_sync_daemon eth0 id 51",
            *_prefix(["peer 192.0.2.1", "peer_compare off", f"peer_key {'k' * 40}"]),
        ]
    lines = _block("global_defs", *settings)
    if "peer" in features:
        lines += _write_service(features, edits)
    for vrid, address in ((51, VIP), (52, SECOND_VIP)):
        own = f"virtual_router_id {vrid}", f"priority {RIVAL_PRIORITY}", *_block("virtual_ipaddress", address)
        lines += _block(f"vrrp_instance R{vrid}", "interface eth0", f"advert_int {INTERVAL}", *own)
    return "\n".join(lines) + "\n"


def _block(head, *lines):
    return [f"{head} {{", *lines, "}"]


def _prefix(lines):
    return [f"@lvs_agent {line.removeprefix('@lvs_agent ')}" for line in lines]


def _write_service(features, edits):
    lines = ["protocol TCP", f"lvs_sched {'mh' if 'mh-fallback' in features else 'wrr'}"]
    lines += [f"lvs_method {'DR' if 'data_path' in features else 'NAT'}", f"delay_loop {INTERVAL}", "retry 1"]
    lines += [f"delay_before_retry {2 if 'timing' in edits else 1}"]
    lines += [f"snmp_name {'shop' if 'labels' in edits else 'web'}"]
    lines += ['quorum_up "/bin/true quorum up"', 'quorum_down "/bin/true quorum down"']
    lines += [line for feature, line in SERVICE_LINES.items() if feature in features]
    if "floor" in edits:
        lines = [line.replace("floor 50%", "floor 1") for line in lines]
    for address in (*PRIMARIES, *ADDED) if "size" in edits else PRIMARIES:
        lines += _block(f"real_server {address} 80", *_write_server(address, features, edits))
    if "backup_real_server" in features:
        lines += _prefix(_block(f"backup_real_server {BACKUP} 80", *_write_server(BACKUP, features, edits)))
        lines += _prefix(['failover_up "/bin/true failover up"', 'failover_down "/bin/true failover down"'])
    if "failover_threshold" in features:
        lines += _prefix(["failover_threshold 50"])
    return _block(f"virtual_server {VIP} {81 if 'port' in edits else 80}", *lines)


def _write_server(address, features, edits):
    timeout = 2 if "check" in edits else 3
    lines = [
        f"weight {WEIGHT + ('weight' in edits)}",
        f'notify_up "/bin/true {address} up"',
        f'notify_down "/bin/true {address} down"',
    ]
    if "labels" in edits or address != PRIMARIES[0]:  # one server gets a name, and the others exchange theirs
        lines.append(f"snmp_name r{(int(address[-1]) + ('labels' in edits)) % 2}")
    options = [f"connect_timeout {timeout}"]
    if "data_path" in features:
        options += _prefix(["data_path"])
    if "HTTP_GET" in features:
        lines += _block("HTTP_GET", *_block("url", "path /"), *options)
    else:
        lines += _block("TCP_CHECK", *options)
    if "misc_dynamic" in features:
        lines += _block("MISC_CHECK", f'misc_path "/bin/true {address}"', f"misc_timeout {timeout}", "misc_dynamic")
    return lines


def _write_vrrp(features, edits):
    timing = [f"interval {INTERVAL}", f"fall {FALL + ('tracking' in edits)}", f"rise {1 + ('rise' in features)}"]
    lines, tracked, conditions = [], [], []
    tracked_name = "renamed" if "name" in edits else "web"
    if "track_script" in features:
        script_name, command = ("other", "/bin/echo") if "script" in edits else (tracked_name, "/bin/true")
        lines += _block(f"vrrp_script {script_name}", f"script {command}", *timing)
        tracked += _block("track_script", f"{script_name} weight {-60 if 'track weight' in edits else 0}")
    if "track_check" in features:
        conditions += _block("TCP_CHECK", "connect_port 8080")
    if "quorum_of" in features:
        conditions.append(f"quorum_of {VIP} 80")
    if conditions:
        lines += _prefix(_block(f"vrrp_track_check {tracked_name}", *timing, *conditions))
        tracked += _prefix(_block("track_check", tracked_name))
    shared = ["interface eth0", "priority 150", f"advert_int {INTERVAL}"]
    if "preempt_delay" in features:
        shared.append(f"preempt_delay {PREEMPT_DELAY}")
    name = "W" if "name" in edits else "V"
    if "vrrp_sync_group" in features and "member" not in edits:
        lines += _block("vrrp_instance U", "virtual_router_id 52", *shared, *_block("virtual_ipaddress", SECOND_VIP))
        if "group" not in edits and "track weight" not in edits:
            lines += _block("vrrp_sync_group G", *_block("group", "U", name))
    shared += [f'notify_{state} "/bin/true instance {state}"' for state in ("master", "backup", "fault")]
    addresses = _block("virtual_ipaddress", VIP)
    return lines + _block(f"vrrp_instance {name}", "virtual_router_id 51", *shared, *tracked, *addresses)
