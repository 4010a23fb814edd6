# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One simulated director: what an operator can do with it, and what can go wrong on it."""

import functools
import hashlib
import json
import os
import random
import shutil
import signal

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.protocols.tcp import CONNECTED
from lvs_agent.config.load import Config
from lvs_agent.parent import daemon, start
from lvs_agent.parent.options import Options

from .boundary import EPOCH
from .kernel import FRONT, INDEXES, NETWORKS, Kernel, find_interface
from .processes import Process, running
from .servers import RESPONSE_TIME, SCRIPT_TIME

FILE = "keepalived.conf"
EXEC_TIME = 0.3
"""Seconds in which the new program of a restart loads."""


@functools.lru_cache(maxsize=64)
def read_config(text):
    reading = conf.read(text, FILE)
    assert not reading.errors, "\n".join(finding.render(colour=False) for finding in reading.errors)
    return Config(FILE, reading.served, tuple(reading.findings), hashlib.sha256(text.encode()).hexdigest())


class Director:
    """Director dN has 192.0.2.N on eth0 and 10.1.0.N on eth1. Faults are attributes, and outlast a power cut."""

    exec_seconds = EXEC_TIME

    def __init__(self, cluster, number, text):
        self.cluster, self.name, self.text = cluster, f"d{number}", text
        self.addresses = {name: f"{network}{number}" for name, network in NETWORKS.items()}
        self.macs = {name: bytes((2, 0, 0, 0, index, number)) for name, index in INDEXES.items()}
        self.root = os.path.join(cluster.folder, self.name)
        self.disk, self._run_folder = os.path.join(self.root, "state"), os.path.join(self.root, "run")
        self.random = random.Random(f"{cluster.seed} {number}")
        self.kernel, self.processes, self.control = Kernel(self), {}, None
        self.is_powered, self.is_paused, self.epoch = True, False, EPOCH
        self.scripts_run = []
        """(time, argv)."""
        self.lost_servers = set()
        """Real servers and ping nodes to which it has no path."""
        self.failing_scripts = set()
        """A script fails if one of its words is here."""
        self.lost_tables = set()
        """Of nftables: lvs_snat, lvs_ports."""
        self.isolated = set()
        """Interfaces that have a carrier, but pass nothing."""
        self.deaf = set()
        """Interfaces that receive nothing from other directors."""
        self.dropped = set()
        """What it does not receive: adverts, announcements, probes, beacons."""
        self.is_cut_off = False
        """It is in another partition than clients and servers, with all others that are cut off."""
        self.is_flooded = True
        """It gets the frames to the shared MAC address of active_active."""
        self.blocked_starts = {}
        """New processes with these names hang. Each adds what ends that to the list."""
        self.table_seconds, self.table_reads = 0.0, []
        """How long it reads its connections for another director, and when it began to."""
        self.listeners = []
        """(address, port) of the TCP sockets of other programs."""
        self.arrivals = set()
        """The flows of clients that come to its VIP."""
        self.confined = set()
        """The units that have a drop-in for `run`."""
        self.host_files = {}
        """The text of files in /proc, /sys and /etc, by path."""
        self.forwards, self.is_disk_read_only = True, False
        self.nft_error, self.nft_seconds = "", 0.02
        self.unplugged, self.refused_services, self.has_ipvs = set(), set(), True
        """Set by the methods below, because the kernel reacts."""

    def __repr__(self):
        return self.name

    # the agent

    def start(self, text=None):
        """Start the agent, after a boot if the power was cut."""
        assert self.find_process("parent") is None, f"{self} runs already"
        self.text, self.is_powered = text or self.text, True
        for folder in (self.disk, self._run_folder):
            os.makedirs(folder, exist_ok=True)
        Process(self, "parent", self._run_parent)

    def stop(self):
        """Begin a graceful stop."""
        self.kill("parent", signal.SIGTERM)

    def reload(self, text=None):
        self.text = text or self.text
        return self.request("reload")

    def restart(self, text=None):
        """As `lvs-agent restart`."""
        self.text = text or self.text
        return self.request("restart")

    def kill(self, name, number=signal.SIGKILL):
        """Send a signal to the parent, vrrp, checker, peers or tracker, if that runs."""
        process = self.find_process(name)
        if process is not None:
            process.send_signal(number)

    def find_process(self, name):
        return next((each for each in reversed(self.processes.values()) if each.name == name and each.is_alive), None)

    @property
    def is_running(self):
        return self.control is not None and self.control.is_open and self.control.process.is_alive

    def send_request(self, command, **fields):
        """Send a request to the control socket. Return a list, which will get the response."""
        responses = []

        def receive(response):
            responses.append(json.loads(response if isinstance(response, str) else json.dumps(response)))

        if self.is_running:
            self.control.process.call(self.control.answer, {"command": command, **fields}, receive)
        else:
            receive({"ok": False, "error": "the agent does not run"})
        return responses

    def request(self, command, **fields):
        """Return the response to a request. Time passes meanwhile."""
        responses = self.send_request(command, **fields)
        self.cluster.run_until(lambda: responses, step=0.001)
        return responses[0]

    def read_status(self):
        return self.request("status")["status"]

    def list_problems(self):
        """Return the codes."""
        return [problem["code"] for problem in self.read_status()["problems"]]

    def peek(self, child, part="status"):
        """Return a child's own "status" or "problems" at once, even if it or the parent is stuck; None without one."""
        process = self.find_process(child)
        if process is None or not process.reporters:
            return None
        before, running.process = running.process, process
        report = process.reporters[part]()
        running.process = before
        return report

    def _run_parent(self):
        options = Options(FILE).at(self.disk, os.path.join(self._run_folder, "control.sock"))
        for _exec in range(1000):
            planner = start._Planner()
            load = functools.partial(self._load, planner)
            status = daemon.Parent(options, load(), load, start._callbacks(options, planner)).run()
            if status != daemon.EXEC_AGAIN:
                break
            running.process.close_descriptors()
            running.process.sleep(self.exec_seconds)
        return status

    def _load(self, planner):
        config = read_config(self.text)
        planner(config.document)
        return config

    # the host

    def cut_power(self):
        for process in self.processes.values():
            process.is_alive = False
        self.kernel, self.is_powered, self.is_paused = Kernel(self), False, False
        shutil.rmtree(self._run_folder, ignore_errors=True)

    def set_paused(self, is_paused):
        """Pause the whole host, as a live migration does, or let it go on."""
        self.is_paused = is_paused
        for process in self.processes.values():
            process.send_signal(signal.SIGSTOP if is_paused else signal.SIGCONT)

    def unplug(self, interface=FRONT):
        self.unplugged.add(interface)
        self.kernel.notify(self.kernel.describe_link(interface))

    def plug(self, interface=FRONT):
        self.unplugged.discard(interface)
        self.kernel.notify(self.kernel.describe_link(interface))

    def refuse_service(self, service):
        """The kernel loses ADDRESS:PORT, and refuses it while it is in `refused_services`."""
        self.refused_services.add(service)
        if key := self.find_service(service):
            del self.kernel.services[key], self.kernel.destinations[key]

    def remove_ipvs(self):
        """Until `has_ipvs` is set again."""
        self.has_ipvs = False
        for table in (self.kernel.services, self.kernel.destinations, self.kernel.daemons, self.kernel.connections):
            table.clear()

    def run_check(self, check):
        """Return an attempt's seconds and outcome. A dead server refuses; without a path, the attempt times out."""
        if check.name == "MISC_CHECK":
            return SCRIPT_TIME, Outcome(self.failing_scripts.isdisjoint(check.argv), "exited")
        server = check.endpoint.toward or check.endpoint.address
        if not self.can_check(server):
            return check.endpoint.timeout, Outcome(False, "no words decide", kind=FailureKind.UNREACHABLE)
        if server in self.cluster.dead_servers:
            return RESPONSE_TIME, Outcome(False, "Connection refused", kind=FailureKind.REFUSED)
        return RESPONSE_TIME, CONNECTED

    def read_unit(self, _unit):
        """Return a unit's ActiveState."""
        return "active"

    def on_kernel_changed(self):
        """Called after a change of the table or of the virtual addresses."""

    def run_script(self, job):
        """Return a script's seconds, exit status and output. With the status None, nothing ends it. A function
        as the status is called when the script ends by itself.
        """
        self.scripts_run.append((self.cluster.now, job.argv))
        return SCRIPT_TIME, int(not self.failing_scripts.isdisjoint(job.argv)), ""

    def draw_start_time(self, name):
        """Return the seconds from a child's fork to its main function, whichever other children the file needs."""
        count = sum(process.name == name for process in self.processes.values())
        return random.Random(f"{self.cluster.seed} {self} {name} {count}").uniform(0.02, 0.15)

    # what can be seen

    def holds(self, address):
        return address in self.kernel.addresses

    def responds_to_clients(self):
        return False

    page_status = 200
    """Of the site that `listens`."""

    def listens(self):
        """Whether an application of its own accepts the connections to a floating IP."""
        return False

    def find_service(self, service):
        return next((key for key in self.kernel.services if f"{key.address}:{key.port}" == service), None)

    def is_reachable(self, interface=FRONT):
        return not self.is_cut_off and self.is_attached(interface)

    def is_attached(self, interface):
        is_cut = interface in self.unplugged or interface in self.isolated
        return self.is_powered and not self.is_paused and not is_cut

    def reaches(self, server):
        return self.is_reachable(find_interface(server)) and server not in self.lost_servers

    def can_check(self, server):
        return self.reaches(server) and not self.holds(self.cluster.fails_with_vip.get(server))
