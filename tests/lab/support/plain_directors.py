# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors with the whole agent on one segment, each with a file of the test's own."""

from __future__ import annotations

import contextlib
import os
import shutil
import sys
from pathlib import Path
from typing import Callable

from netns import Host, bridge, plug, private_state, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix

VIP = "10.9.0.100"
SERVICE = f"""
virtual_server {VIP} 80 {{
    lvs_sched rr
    lvs_method DR
    protocol TCP
    real_server 10.9.0.50 80 {{
        weight 1
    }}
}}
"""


def instance(priority: int, lines: str = "", name: str = "A", vrid: int = 51, address: str = VIP) -> str:
    return f"""
vrrp_instance {name} {{
    version 3
    interface eth0
    virtual_router_id {vrid}
    priority {priority}
    advert_int 0.3
    {lines}
    virtual_ipaddress {{
        {address}/32
    }}
}}
"""


class Director(Host):
    """A namespace with the agent in it. `state` is the folder of its control socket."""

    def __init__(self, number: int) -> None:
        super().__init__(f"d{number}")
        plug(self, "eth0", "br0", f"10.9.0.{number}/24")
        self.folder = Path("/run") / self.name
        self.state = self.folder / "state"
        self.state.mkdir(parents=True, exist_ok=True)
        self.conf, self.socket = self.folder / "conf", str(self.state / "control.sock")

    def command(self, *words: str) -> tuple[str, ...]:
        return ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, "--socket", self.socket)

    def launch(self, text: str, before: tuple[str, ...] = ()) -> None:
        """before: a program that runs the agent."""
        self.conf.write_text(text)
        command = self.command("run", "-n", "-l", "-f", str(self.conf))
        self.program = self.start(*before, *command, log=str(self.folder / "log"))

    def up(self, text: str, before: tuple[str, ...] = ()) -> None:
        self.launch(text, before)
        self.expect(self.is_ready)

    def ask(self, command: str, **words: object) -> dict:
        return unix.ask({"command": command, **words}, self.socket, 30)

    def status(self) -> dict:
        return self.ask("status")["status"]

    def is_ready(self) -> bool:
        try:
            return all(each.get("ready") for each in self.status()["processes"].values())
        except OSError:
            return False

    def pid(self, child: str) -> int:
        pid = self.status()["processes"][child]["pid"]
        assert pid
        return pid

    def problems(self) -> set[str]:
        return {row["code"] for row in self.status()["problems"]}

    def log(self) -> str:
        path = self.folder / "log"
        return path.read_text() if path.exists() else ""

    def expect(self, condition: Callable[[], object], limit: float = 10.0) -> None:
        assert wait(condition, limit, 0.05) is not None, self.log()[-3000:]


class Segment:
    """A switch and the directors that were asked for."""

    def __init__(self) -> None:
        bridge("br0")
        self._state = contextlib.ExitStack()
        self._state.enter_context(private_state())
        self.directors: list[Director] = []

    def add(self) -> Director:
        self.directors.append(Director(len(self.directors) + 1))
        return self.directors[-1]

    def holders(self, address: str = VIP) -> list[Director]:
        return [each for each in self.directors if each.has(address)]

    def close(self) -> None:
        for each in self.directors:
            print(f"--- {each.name}\n{each.log()[-4000:]}")
            each.close()
            if os.path.ismount(each.state):
                os.system(f"umount -l {each.state}")
            shutil.rmtree(each.folder)
        os.system("ip link del br0")
        self._state.close()
