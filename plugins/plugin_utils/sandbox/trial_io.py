# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts one cluster of the sandbox, causes its faults, and judges each by what the client sees."""

from __future__ import annotations

import contextlib
import socket
import time
from collections.abc import Collection, Sequence
from functools import partial
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import SERVED
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import verdict
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import explain_absence
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import client_io, director_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import SandboxError
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import select_masters
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.layout import CLIENT
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.report_io import Event, report

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement, Target
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import Cluster
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.network_io import Network

_QUIET, _MARGIN = 2.0, 15.0
"""Seconds without a failure that count as served; and that a slow machine gets beyond the configured times."""
_LOG_LINES = 6
_HELP = {
    "server": "each server needs a health check that connects to that server, and the others must reach the quorum",
    "service": "a tracked failure must put the master below a backup that preempts: leave out its weight",
    "link": "the VIPs must leave together: put the instances into one vrrp_sync_group, or use track_interface",
    "master": "a backup needs the same instances, services and sysctls, and a way to the real servers",
}


class Trial:
    """All methods raise SandboxError if the client is not served."""

    def __init__(self, cluster: Cluster, network: Network) -> None:
        self._cluster, self._network = cluster, network
        self._directors = {name: network.hosts[name] for name in cluster.engines}
        self._away: set[str] = set()
        self._step = ""

    def run(self, faults: Collection[str]) -> None:
        """The master dies last, as it does not return."""
        self._start()
        self._send_requests()
        if "server" in faults and self._cluster.is_balancing:
            self._kill_servers()
        if len(self._directors) < 2 or not self._cluster.targets:
            report(Event.UNPROVED, f"a failover of the cluster {self._cluster.name}: it needs a backup and a request")
            return
        if "service" in faults:
            self._kill_service()
        if "link" in faults:
            self._cut_links()
        if "master" in faults:
            self._kill_masters()

    def _begin(self, step: str) -> None:
        self._step = step
        report(Event.STEP, step)

    def _start(self) -> None:
        cluster = self._cluster
        self._begin(f"start {', '.join(self._directors)}")
        replaced = list(cluster.replaced)
        calls = []
        for name, host in self._directors.items():
            if cluster.marks and cluster.is_balancing:
                host.call(partial(director_io.mark_packets, cluster.marks))
                replaced.append("your firewall's marks: by those of lvs_fwmarks")
            calls.append(host.begin(partial(director_io.start_engine, cluster.engines[name], cluster.running[name])))
        for call in calls:
            for path in call.wait():
                report(Event.UNPROVED, f"that the directors have the key {path}: the sandbox made one up")
        report(Event.ASSUMED, *(f"the original works; replaced {text}" for text in replaced))

    def _send_requests(self) -> None:
        cluster = self._cluster
        self._begin("send requests")
        for name, service in cluster.services.items():
            if all(target["service"] != name for target in cluster.targets):
                report(Event.UNPROVED, f"{name}: {explain_absence(service)}")
        for address in cluster.list_unasked_addresses():
            report(Event.UNPROVED, f"{address}: no request was sent to this VIP; name its ports in lvs_verify_ports")
        histories = self._watch(cluster.targets, cluster.estimate_start_time(), cluster.estimate_failover_time())
        report(Event.DETAIL, *(history.describe(with_losses=False) for history in histories))
        failures = []
        for name in self._list_masters(cluster.targets):
            report(Event.DETAIL, f"master: {name}")
            failures += self._directors[name].call(partial(director_io.list_failing_checks, cluster.documents[name]))
        measurements = self._network.hosts[CLIENT].call(partial(client_io.measure, cluster.targets))
        failures += [f"{one['service']}: {one['detail']}" for one in measurements if one["result"] != SERVED]
        judged = self._judge(measurements)
        lines = [*judged.render_problems(), *judged.lines[1:]]
        if failures or judged.serves is False:
            raise SandboxError("\n".join([f"{self._step}:", *failures, *lines]))
        report(Event.DETAIL, *judged.render_problems())

    def _kill_servers(self) -> None:
        """Each service loses a server that the client uses, because a persistent client would not notice another."""
        cluster = self._cluster
        untried = [target for target in cluster.targets if target["service"] in cluster.services]
        while untried:
            users = self._find_users(untried)
            if not users:
                reason = "it has only one, or they are directors"
                report(Event.UNPROVED, *(f"{one['service']} without one of its servers: {reason}" for one in untried))
                return
            victim = max(sorted(users), key=lambda host: len(users[host]))
            untried = [target for target in untried if target not in users[victim]]
            before = self._list_active_servers()
            self._begin(f"kill the real server {victim}")
            kill = partial(self._network.set_cables, victim, "down")
            self._away.add(victim)
            redundant = [target for target in cluster.targets if self._list_servers(target) != {victim}]
            self._await_recovery(kill, redundant, cluster.estimate_removal_time(), "server")
            if not self._await_checks(partial(self._has_check_removed_one, before)):
                raise self._explain([f"no check has taken {victim} out", f"  help: {_HELP['server']}"])
            self._begin(f"bring {victim} back")
            self._network.set_cables(victim, "up")
            self._away.remove(victim)
            if not self._await_checks(partial(self._are_all_active, before)):
                raise self._explain([f"{victim} gets no clients after its recovery"])

    def _has_check_removed_one(self, servers: set[tuple[str, str, str]]) -> bool:
        """Served clients or a weight of 0 prove no check, as wlc and the agent avoid a server with stuck clients."""
        if self._are_all_active(servers):
            return False
        return not any(host.call(director_io.has_unchecked_fault) for host in self._directors.values())

    def _are_all_active(self, servers: set[tuple[str, str, str]]) -> bool:
        return self._list_active_servers() >= servers

    def _await_checks(self, is_done: Callable[[], bool]) -> bool:
        """Wait for a result of the health checks. Return whether it came in their time."""
        deadline = time.monotonic() + self._cluster.estimate_removal_time() + _MARGIN
        while not is_done():
            if time.monotonic() > deadline:
                return False
            time.sleep(0.5)
        return True

    def _find_users(self, targets: Sequence[Target]) -> dict[str, list[Target]]:
        """Return the targets for which each real server responds, if they have another one."""
        users: dict[str, list[Target]] = {}
        for history in self._watch(targets, 0, 0):
            for host in {sample.host for sample in history.list_latest_successes()} - self._directors.keys():
                if self._list_servers(history.target) != {host}:
                    users.setdefault(host, []).append(history.target)
        return users

    def _list_servers(self, target: Target) -> set[str]:
        return {self._network.layout.owners.get(address, "") for address in target["servers"]}

    def _list_active_servers(self) -> set[tuple[str, str, str]]:
        return {
            (name, *row) for name, host in self._directors.items() for row in host.call(director_io.list_active_servers)
        }

    def _kill_service(self) -> None:
        cluster = self._cluster
        routers = [router for expected in cluster.expected.values() for router in expected["routers"]]
        tracked = {item["address"] for router in routers if router["trackers"] for item in router["addresses"]}
        floating = [target for target in cluster.targets if target["service"] not in cluster.services]
        untracked = sorted({target["address"] for target in floating} - tracked)
        report(Event.UNPROVED, *(f"that {address} leaves a dead service: nothing is tracked" for address in untracked))
        targets = [target for target in floating if target["address"] in tracked]
        if not targets:
            return
        for master in self._list_masters(targets):
            self._begin(f"kill the service on the master {master}")
            kill = partial(self._network.kill_stand_in, master)
            self._await_recovery(
                kill, targets, cluster.estimate_failover_time() + cluster.find_preempt_delay(), "service"
            )
            self._begin("start the service again")
            self._await_failback(partial(self._network.start_stand_in, master))

    def _cut_links(self) -> None:
        """With one interface, this would look like the death of the master."""
        cluster = self._cluster
        interfaces = {
            name: list(
                dict.fromkeys(
                    item["interface"]
                    for router in expected["routers"]
                    for item in router["addresses"]
                    if item["interface"] in self._network.layout.hosts[name]
                )
            )
            for name, expected in cluster.expected.items()
        }
        count = min(map(len, interfaces.values()))
        if count < 2:
            return
        for number in range(count):
            for master in self._list_masters(cluster.targets):
                interface = interfaces[master][number]
                self._begin(f"cut the link {interface} of the master {master}")
                cut = partial(self._network.set_cables, master, "down", interface)
                self._await_recovery(
                    cut, cluster.targets, cluster.estimate_failover_time() + cluster.find_preempt_delay(), "link"
                )
                self._begin("repair the link")
                self._await_failback(partial(self._network.set_cables, master, "up", interface))

    def _kill_masters(self) -> None:
        """All but the last only lose their cables, because they are needed as its backups."""
        *others, last = self._list_masters(self._cluster.targets)
        for master in others:
            self._begin(f"disconnect the master {master}")
            self._await_failover(master, partial(self._network.set_cables, master, "down"))
            self._begin(f"bring {master} back")
            self._await_failback(partial(self._network.set_cables, master, "up"))
        self._begin(f"kill the master {last}")
        del self._directors[last]
        self._await_failover(last, partial(self._network.cut_power, last))

    def _await_failover(self, master: str, cause: Callable[[], None]) -> None:
        # A backup with ha_suspend begins its checks now, and the master may have been a real server too.
        limit = self._cluster.estimate_start_time()
        if master in self._network.layout.servers:
            limit += self._cluster.estimate_removal_time()
        self._await_recovery(cause, self._cluster.targets, limit, "master")

    def _list_masters(self, targets: Sequence[Target]) -> list[str]:
        held = {name: host.call(director_io.list_held_addresses) for name, host in self._directors.items()}
        return select_masters(held, {target["address"] for target in targets})

    def _await_recovery(self, cause: Callable[[], None], targets: Sequence[Target], limit: float, fault: str) -> None:
        histories = self._watch(targets, limit, _QUIET, cause, _HELP[fault])
        report(Event.DETAIL, *(history.describe() for history in histories))

    def _await_failback(self, repair: Callable[[], None]) -> None:
        seconds = self._cluster.estimate_failover_time()
        limit = seconds + self._cluster.estimate_removal_time()
        histories = self._watch(self._cluster.targets, limit, seconds + _QUIET, repair)
        report(Event.DETAIL, *(history.describe() for history in histories))

    def _watch(
        self,
        targets: Sequence[Target],
        limit: float,
        quiet: float,
        act: Callable[[], None] = lambda: None,
        remedy: str = "",
    ) -> list[client_io.History]:
        ours, theirs = socket.socketpair()
        with theirs:
            client = self._network.hosts[CLIENT].begin(
                partial(client_io.watch, targets, quiet, limit + _MARGIN, theirs)
            )
        with ours:
            ours.recv(1)
            act()
            with contextlib.suppress(BrokenPipeError):  # it has ended, and its result says why
                ours.send(b".")
        histories = client.wait()
        failures = [history.describe() for history in histories if not history.is_served]
        if failures:
            raise self._explain([*failures, f"  help: {remedy}"] if remedy else failures)
        return histories

    def _explain(self, failures: list[str]) -> SandboxError:
        judged = self._judge(self._network.hosts[CLIENT].call(partial(client_io.measure, self._cluster.targets)))
        for name, host in self._directors.items():
            lines = host.read(director_io.LOG).splitlines()[-_LOG_LINES:]
            report(Event.DETAIL, *(f"log of {name}: {line}" for line in lines))
        causes = [*self._cluster.list_further_causes(), *judged.render_problems()]
        return SandboxError("\n".join([f"{self._step}:", *failures, *causes, *judged.lines[1:]]))

    def _judge(self, measurements: list[Measurement]) -> verdict.Verdict:
        cluster = self._cluster
        description = cluster.describe()
        options = {
            "expected": {cluster.name: description},
            "modules": [],
            "path": CONFIG_FILE,
            "ports": [],
            "wait": False,
        }
        calls = {}
        for name, host in self._network.hosts.items():
            if name in self._directors or (name in self._network.layout.servers and name not in self._away):
                calls[name] = host.begin(partial(probe_io.examine_host, {**options, "host": name}))
        survey = Survey(cluster.name, description, {name: call.wait() for name, call in calls.items()}, cluster.ignored)
        survey.add_measurements(CLIENT, measurements)
        return verdict.judge_cluster(survey)
