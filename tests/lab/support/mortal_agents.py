# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Agents that can lose their power: on the hosts of a test marked `netns`, or on directors in a guest beside them.

This machine's kernel need not have ip_vs, and databases are too slow in a guest. So only the directors run there, and a
tap device joins its switch br0 to that of the test. `serve` is the guest's side.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import subprocess
import sys
from multiprocessing.managers import BaseManager
from pathlib import Path
from typing import NamedTuple

from netns import SLOWER, Host, becomes, bridge, plug, wait

from lvs_agent.control import unix

GUEST = ("10.0.0.250", 7000)
UML_RUN = Path(__file__).parents[1] / "uml" / "uml-run"
OWN_FILES = 'mount --bind "$0/state" /var/lib; mount --bind "$0/run" /run; exec "$@"'


class Installation(NamedTuple):
    """What a play would put on one host. python_path: that of the agent's version."""

    address: str
    text: str
    modules: list[str]
    sysctls: dict[str, str]
    python_path: str


class Agents:
    """The agents of one VIP, each with its own /run, /var/lib and process ids."""

    def __init__(self, vip: str, installations: dict[str, Installation], hosts: dict[str, Host] | None = None) -> None:
        """Without `hosts`, each boot makes new ones, whose kernel has no table and knows no connection."""
        self.vip, self.installations, self.hosts = vip, installations, dict(hosts or {})
        self.makes_hosts = hosts is None
        self.folders = {name: Path(f"/run/agents-{vip}", name) for name in installations}
        self.programs: dict[str, subprocess.Popen] = {}

    def install(self, installations: dict[str, Installation]) -> None:
        """They apply from the next boot."""
        self.installations = installations

    def boot(self, count: int | None = None) -> None:
        """Start those of the first `count` agents that do not run."""
        for name, installation in list(self.installations.items())[:count]:
            if name in self.programs:
                continue
            if self.makes_hosts:
                self.hosts[name] = _make_director(name, installation)
            folder = self.folders[name]
            for part in ("run", "state"):
                (folder / part).mkdir(parents=True, exist_ok=True)
            (folder / "run/conf").write_text(installation.text)
            alone = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", OWN_FILES, str(folder))
            agent = (*self._make_command(name), "run", "-n", "-l", "-D", "-f", "/run/conf")
            self.programs[name] = self.hosts[name].start(*alone, *agent, log=f"{folder}/log")

    def _make_command(self, name: str) -> tuple[str, ...]:
        return ("env", f"PYTHONPATH={self.installations[name].python_path}", sys.executable, "-m", "lvs_agent")

    def _locate_socket(self, name: str) -> str:
        return f"{self.folders[name]}/run/lvs-agent/control.sock"

    def cut_power(self) -> None:
        """Kill all agents, and remove what a kernel would forget. Only /var/lib remains."""
        for program in self.programs.values():
            os.killpg(program.pid, signal.SIGKILL)
        for name, host in self.hosts.items():
            host.programs.remove(self.programs[name])
            self.programs.pop(name).wait()
            becomes(lambda name=name: self._read_status(name), {})
            if self.makes_hosts:
                host.close()
            else:
                host.run("ip", "address", "flush", "dev", "eth0", "to", f"{self.vip}/32")
                host.run("nft", "flush", "ruleset")
            shutil.rmtree(self.folders[name] / "run")

    def _read_status(self, name: str) -> dict:
        """Empty if the agent does not respond."""
        try:
            return unix.ask({"command": "status"}, self._locate_socket(name), 30)["status"]
        except (OSError, ValueError):
            return {}

    def are_up(self) -> bool:
        return all((self._read_status(name).get("vrrp") or {}).get("instances") for name in self.programs)

    def list_problems(self) -> list[str]:
        return [problem["text"] for name in self.hosts for problem in self._read_status(name)["problems"]]

    def list_masters(self) -> list[str]:
        return [name for name, host in self.hosts.items() if host.has(self.vip)]

    def command(self, name: str, *words: str) -> str:
        """Run a command of lvs-agent, and return its output."""
        socket = ("--socket", self._locate_socket(name))
        return self.hosts[name].run(*self._make_command(name), *words, *socket, check=False)

    def read_output(self) -> str:
        """The debug log and the status of each agent."""
        return "\n".join(
            f"--- the agent of {self.vip} on {name}\n{(self.folders[name] / 'log').read_text(errors='replace')}"
            f"{self._read_status(name)}"
            for name in self.programs
        )


def _make_director(name: str, installation: Installation) -> Host:
    host = Host(name)
    plug(host, "eth0", "br0", f"{installation.address}/24")
    # A boot keeps the MAC address.
    host.batch(f"link set eth0 address 02:00:00:00:00:{int(installation.address.rpartition('.')[2]):02x}")
    host.run("modprobe", "-a", *installation.modules)
    host.sysctl(**{key.replace(".", "/"): value for key, value in installation.sysctls.items()})
    return host


class Guest(BaseManager):
    """`Guest.Agents(...)` makes an `Agents` in the guest, and returns a proxy for it."""

    def __init__(self) -> None:
        super().__init__(GUEST, b"lab")
        self.register("Agents", Agents)

    def power_on(self, stack: contextlib.ExitStack, limit: int) -> None:
        """limit: the seconds for which it is needed on a quiet machine."""
        tap = "ip tuntap add guest mode tap; ip link set guest master br0 up"
        # UML's vector driver drops the merged TCP frames that a tap hands it by default.
        subprocess.run(["sh", "-ec", f"{tap}; ethtool -K guest tso off gso off gro off tx off >/dev/null"], check=True)
        stack.callback(subprocess.run, ["ip", "link", "del", "guest"], check=True)
        kernel = os.environ.get("LVS_LAB_GUEST_KERNEL")
        options = ["-k", str(UML_RUN.parents[3] / ".cache/kernels" / kernel)] if kernel else []
        options += ["-n", "guest", "-m", "1G", "-t", str(limit * SLOWER)]
        program = [
            "env",
            f"PYTHONPATH={':'.join(sys.path)}",
            sys.executable,
            "-c",
            f"import {__name__} as m; m.serve()",
        ]
        guest = stack.enter_context(subprocess.Popen([UML_RUN, *options, "--", *program]))
        stack.callback(guest.terminate)

    def await_boot(self) -> None:
        def connect() -> bool:
            with contextlib.suppress(OSError):
                self.connect()
                return True
            return False

        assert wait(connect, 60, 0.2) is not None, "the guest does not respond"


def serve() -> None:
    bridge("br0")
    subprocess.run(["sh", "-ec", f"ip link set vec0 master br0 up; ip address add {GUEST[0]}/24 dev br0"], check=True)
    Guest().get_server().serve_forever()
