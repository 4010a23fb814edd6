# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two hosts with an engine and an application, a back end and a client, on a switch of their own."""

from __future__ import annotations

import array
import contextlib
import fcntl
import os
import signal
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path

from netns import Host, bridge, plug, wait

from lvs_agent.control import unix

from . import files
from .backend import Backend
from .files import ADDRESSES, AGENT, PROXY, VIP

SAMPLE_INTERVAL = 0.02
_SIOCGIFCONF, _IFREQ_SIZE = 0x8912, 40


class Node:
    """One of the two hosts. agent: the command."""

    def __init__(self, site: Site, name: str, agent: tuple[str, ...]) -> None:
        self.site, self.name, self.address, self._agent = site, name, ADDRESSES[name], agent
        self.host = site.add_host(name, self.address)
        self.folder = site.folder / name
        self.folder.mkdir()
        self.is_connected = True
        self.engine = self.application = None
        with self.host:
            self._socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)

    def start_application(self) -> None:
        file = str(self.site.folder / "application.conf")
        command = ("haproxy", "-W", "-db", "-f") if self.site.application == PROXY else ("unbound", "-d", "-c")
        self.application = self.host.start(*command, file, log=str(self.folder / "application.log"))

    def kill_application(self) -> None:
        self.host.stop(self.application, signal.SIGKILL)

    def freeze_application(self) -> None:
        os.killpg(self.application.pid, signal.SIGSTOP)

    def start_engine(self) -> None:
        if self.site.engine == AGENT:
            command = (*self._agent, "run", "--socket", str(self.folder / "control.sock"))
        else:
            command = ("keepalived", "--no-syslog", "-P", "-p", f"{self.folder}/pid", "-r", f"{self.folder}/vrrp.pid")
        self.engine = self.host.start(*command, "-n", "-l", "-f", f"{self.folder}/conf", log=f"{self.folder}/log")

    def stop_engine(self) -> None:
        self.host.stop(self.engine, limit=30)

    def ask(self, command: str, **fields: object) -> dict:
        return unix.ask({"command": command, **fields}, str(self.folder / "control.sock"), 30)

    def list_problems(self) -> list[str]:
        """The codes in `status`."""
        try:
            return [problem["code"] for problem in self.ask("status")["status"]["problems"]]
        except OSError:
            return ["no status"]

    def set_port(self, settings: str, *, is_connected: bool) -> None:
        """Change its port of the switch with `ip link set`."""
        self.is_connected = is_connected
        subprocess.run(["ip", "link", "set", self.host.cables[0], *settings.split()], check=True)

    def signal_all(self, number: int) -> None:
        for program in self.host.programs:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(program.pid, number)

    def has_vip(self) -> bool:
        """Whether it is on eth0. A host that only finishes its connections has it on lo."""
        entries = array.array("B", bytes(16 * _IFREQ_SIZE))
        request = struct.pack("iP", len(entries), entries.buffer_info()[0])
        size, _address = struct.unpack("iP", fcntl.ioctl(self._socket, _SIOCGIFCONF, request))
        rows = (entries[start : start + _IFREQ_SIZE].tobytes() for start in range(0, size, _IFREQ_SIZE))
        return any(row.startswith(b"eth0") and row[20:24] == socket.inet_aton(VIP) for row in rows)

    def close(self) -> None:
        self._socket.close()


class Site(contextlib.ExitStack):
    """Use it in `with`. `samples` has the time and the names of the connected hosts with the VIP."""

    def __init__(self, engine: str, application: str, number: int) -> None:
        super().__init__()
        self.engine, self.application, self.switch = engine, application, f"s{number}"
        self.folder = Path("/run/floating", self.switch)
        self.samples: list[tuple[float, tuple[str, ...]]] = []
        self.nodes: list[Node] = []

    def start(self, agent: tuple[str, ...], *, preempts: bool) -> None:
        """Return when d1 is master and d2 a settled backup."""
        self.folder.mkdir(parents=True)
        bridge(self.switch)
        self.callback(subprocess.run, ["ip", "link", "del", self.switch], check=True)
        self.client = self.add_host("c", files.CLIENT)
        with self.add_host("b", files.BACKEND):
            self.backend = self.enter_context(Backend())
        self.callback(self.backend.shutdown)
        self.nodes = [Node(self, name, agent) for name in ADDRESSES]
        self._write_files(preempts=preempts)
        for node in self.nodes:
            self.callback(node.close)
            node.start_application()
        self.master, self.backup = self.nodes
        for node in self.nodes:
            node.start_engine()
            self.await_holder(self.master)
        self._await(self._is_settled)
        self._start_sampling()

    def add_host(self, name: str, address: str) -> Host:
        host = Host(self.switch + name)
        self.callback(host.close)
        plug(host, "eth0", self.switch, f"{address}/24")
        return host

    def list_holders(self) -> tuple[str, ...]:
        return tuple(node.name for node in self.nodes if node.is_connected and node.has_vip())

    def await_holder(self, node: Node) -> None:
        self._await(lambda: self.list_holders() == (node.name,))

    def read_logs(self) -> str:
        paths = sorted(self.folder.glob("*/*log"))
        return "".join(f"--- {path}\n{path.read_text(errors='replace')}" for path in paths)

    def _await(self, condition) -> None:
        if wait(condition, 15, 0.2) is None:
            raise RuntimeError(f"the site has not settled:\n{self.read_logs()}")

    def _is_settled(self) -> bool:
        if self.engine == AGENT:
            return not any(node.list_problems() for node in self.nodes)
        return all("(application) succeeded" in (node.folder / "log").read_text() for node in self.nodes)

    def _write_files(self, *, preempts: bool) -> None:
        certificate, lookup = self.folder / "site.pem", self.folder / "lookup"
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=site -keyout -"
        certificate.write_bytes(subprocess.run(request.split(), capture_output=True, check=True).stdout)
        text = files.HAPROXY.format(certificate=certificate) if self.application == PROXY else files.UNBOUND
        (self.folder / "application.conf").write_text(text)
        lookup.write_text(files.LOOKUP)
        lookup.chmod(0o755)
        for node in self.nodes:
            if self.engine == AGENT:
                text, sysctls = files.render_short_form(node.name, self.application, preempts=preempts)
                node.host.sysctl(**{key.replace(".", "/"): value for key, value in sysctls.items()})
            else:
                text = files.write_usual_file(node.name, self.application, str(lookup))
            (node.folder / "conf").write_text(text)

    def _start_sampling(self) -> None:
        done = threading.Event()

        def sample() -> None:
            while not done.wait(SAMPLE_INTERVAL):
                self.samples.append((time.monotonic(), self.list_holders()))

        sampler = threading.Thread(target=sample, daemon=True)
        sampler.start()
        self.callback(sampler.join)
        self.callback(done.set)
