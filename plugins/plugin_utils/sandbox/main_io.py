# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first process of the sandbox. It reads the request from its input, and runs the whole test.

Nothing is stored and nothing has to be removed: hosts, networks and files exist only as long as this process.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import director_io, root_io, scripts_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.assumptions import Assumptions
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import FAULTS, SandboxError
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import Cluster, Listener
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.host_io import Host
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.layout import Layout
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.network_io import Network
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.plays_io import Controller
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.report_io import Event, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.substitutes import STAND_IN_PORT
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.trial_io import Trial

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import Request

_NEW_MOUNTS_AND_NETWORK = 0x20000 | 0x40000000


def main() -> None:
    """Exit before the first event if this machine allows no sandbox."""
    if os.getpid() != 1:
        raise SystemExit("this is a part of the playbook lvs.cluster.sandbox")
    request = json.load(sys.stdin)
    os.umask(0o022)
    os.chdir(request["project"])  # root_io keeps the working directory writable
    try:
        root_io.call_libc("unshare", _NEW_MOUNTS_AND_NETWORK)
        root_io.mount("tmpfs", root_io.MEMORY)
        controller = Controller(Host("controller", is_controller=True), request, partial(report, Event.DETAIL))
    except (OSError, SandboxError) as error:
        raise SystemExit(str(error)) from None
    try:
        _run_test(controller, request)
    except SandboxError as error:
        report(Event.FAILED, str(error))
    else:
        report(Event.PASSED, "")


def _run_test(controller: Controller, request: Request) -> None:
    report(Event.STEP, "check the inventory")
    blueprint = controller.check_inventory()
    report(Event.WARNING, *blueprint["warnings"])
    clusters = [Cluster(name, blueprint) for name in blueprint["clusters"]]
    report(Event.STEP, "build the hosts")
    layout = Layout(clusters, blueprint, request["hosts"])
    report(Event.DETAIL, *layout.describe())
    assumptions = Assumptions(clusters, layout, blueprint, request["hosts"])
    assumptions.add_listeners(_assign_listeners(clusters, layout, request))  # before directors stand in for servers
    report(Event.UNPROVED, *assumptions.list_unproved())
    report(Event.ASSUMED, *assumptions.list_assumed(), "no firewall or switch drops the cluster's packets")
    for cluster in clusters:
        _require_programs(cluster)
        _load_modules(cluster)
    listeners = _assign_listeners(clusters, layout, request)
    network = Network(layout, listeners)
    for cluster in clusters:
        accounts = sorted({*blueprint["accounts"], *cluster.accounts} - {"root", "0"})
        report(Event.ASSUMED, *(f"the directors have the user or group {name}" for name in accounts))
        for host in cluster.engines:
            network.hosts[host].call(partial(director_io.add_accounts, accounts))
    controller.add_hosts(network, blueprint)
    report(Event.STEP, "converge twice; the second run must change nothing")
    report(Event.DETAIL, *(f"left out: {text}" for text in controller.converge()))
    for host in listeners:
        network.start_stand_in(host)
    for cluster in clusters:
        for host in cluster.engines:
            doubts = network.hosts[host].call(scripts_io.list_doubts)
            report(Event.UNPROVED, *(f"what depends on a script: {doubt}" for doubt in doubts))
        if obstacle := cluster.find_obstacle():
            report(Event.UNPROVED, f"that the cluster {cluster.name} serves or fails over: {obstacle}")
        else:
            Trial(cluster, network).run(request["faults"])
    for fault in FAULTS:
        if fault not in request["faults"]:
            report(Event.UNPROVED, f"the fault '{fault}': lvs_sandbox_faults leaves it out")


def _require_programs(cluster: Cluster) -> None:
    packages = {"ip": "iproute2", "nsenter": "util-linux"}
    if "keepalived" in cluster.engines.values():
        packages.update(keepalived="keepalived", ipvsadm="ipvsadm")
    if any(expected["routed"] for expected in cluster.expected.values()):
        packages["bird"] = "bird2"
    if cluster.marks or any(service["snat"] or service["ports"] for service in cluster.services.values()):
        packages["nft"] = "nftables"
    missing = [package for program, package in packages.items() if not host_io.find_program(program)]
    if missing:
        raise SandboxError(f"the hosts use this machine's programs, and cannot download: install {', '.join(missing)}")


def _load_modules(cluster: Cluster) -> None:
    modules = cluster.list_modules()
    if not modules:
        return
    reason = "only root can use ip_vs"
    if root_io.is_real_root():
        host_io.run("modprobe", "--all", *modules)
        missing = [module for module in modules if not host_io.is_module_available(module)]
        if not missing:
            return
        reason = f"this kernel has no {missing[0]}"
    cluster.remove_balancing()
    report(
        Event.UNABLE,
        f"that requests for {', '.join(cluster.services)} reach the real servers, or avoid a dead one: {reason}."
        " The directors responded in their place",
    )


def _assign_listeners(clusters: Sequence[Cluster], layout: Layout, request: Request) -> dict[str, set[Listener]]:
    listeners = {host: {Listener("", "tcp", STAND_IN_PORT)} for host in layout.hosts}
    for cluster in clusters:
        for listener in cluster.list_listeners():
            hosts = [layout.owners[listener.address]] if listener.address in layout.owners else list(cluster.engines)
            for host in hosts:
                if listener.port in request["hosts"].get(host, {}).get("ports", [listener.port]):
                    listeners[host].add(listener)
    return listeners


if __name__ == "__main__":
    main()
