# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two directors that run the agent, and a client, on one segment; made anew for each test."""

from __future__ import annotations

import contextlib
import json
import signal
import socket
import subprocess
from collections.abc import Iterator

from netns import Host, bridge, plug, private_state, wait
from speaker import Speaker

VIP = "10.0.0.100"


class Director(Speaker):
    """10.0.0.`number` on eth0; eth1 is up, without an address."""

    def __init__(self, number: int) -> None:
        super().__init__(f"d{number}", "lvs-agent")
        (self.folder / "log").write_text("")
        plug(self, "eth0", "br0", f"10.0.0.{number}/24", f"fe80::{number}/64 nodad")
        plug(self, "eth1", "br1")
        self.batch("link set eth1 up")

    def serve(self, text: str, *wrapper: str) -> None:
        """Start the agent with this file, under the command `wrapper`."""
        self.conf.write_text(text)
        command = self.agent("run", "-n", "-l", "-P", "-f", str(self.conf))
        self.program = self.start(*wrapper, *command, log=f"{self.folder}/log")
        assert wait(lambda: " starts on " in self.log(), 30) is not None, self.log()

    def reload(self, text: str) -> None:
        reloads = self.status()["reloads"]
        self.conf.write_text(text)
        self.program.send_signal(signal.SIGHUP)
        assert wait(lambda: self.status()["reloads"] > reloads, 10) is not None, self.log()

    def ask(self) -> dict:
        """The whole status, without the time that the command takes to start."""
        with socket.socket(socket.AF_UNIX) as control:
            control.settimeout(30)
            control.connect(f"{self.folder}/control.sock")
            control.sendall(b'{"command": "status"}\n')
            answer = json.loads(control.makefile().readline())
        return answer.get("status", answer)

    def status(self) -> dict:
        return self.ask()["vrrp"]

    def state(self, name: str = "VI_1") -> str:
        return self.status()["instances"][name]["state"]

    def problems(self) -> str:
        return "\n".join(each["text"] for each in self.ask().get("problems", ()))

    def mac(self, device: str = "eth0") -> str:
        return json.loads(self.run("ip", "-j", "link", "show", device))[0]["address"]

    def setting(self, path: str) -> int:
        return int(self.read(f"/proc/sys/net/{path}"))


class Segment:
    def __init__(self) -> None:
        for name in ("br0", "br1"):
            bridge(name)
        self.d1, self.d2, self.client = Director(1), Director(2), Host("client")
        plug(self.client, "eth0", "br0", "10.0.0.9/24", "fe80::9/64 nodad")

    def holders(self) -> list[str]:
        return [each.name for each in (self.d1, self.d2) if each.has(VIP)]

    def resolve(self) -> None:
        """Make the client ask for the address's MAC."""
        with self.client, socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.sendto(b"", (VIP, 9))
        assert wait(self.neighbour, 5) is not None

    def neighbour(self) -> str:
        """The MAC address to which the client sends."""
        entries = json.loads(self.client.run("ip", "-j", "neigh", "show", VIP))
        return entries[0].get("lladdr", "") if entries else ""


def cable(director: Director, *words: str) -> None:
    """Change the switch's end of a director's eth0: `nomaster` cuts it off and leaves its carrier up."""
    subprocess.run(["ip", "link", "set", f"{director.name}-eth0", *words], check=True)


@contextlib.contextmanager
def segment() -> Iterator[Segment]:
    hosts = Segment()
    try:
        with private_state():
            yield hosts
    finally:
        for each in (hosts.d1, hosts.d2):
            print(f"--- {each.name}\n{each.log()[-4000:]}")
        for host in (hosts.d1, hosts.d2, hosts.client):
            host.close()
        for name in ("br0", "br1"):
            subprocess.run(["ip", "link", "del", name], check=True)
