#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What monitoring costs the agent: memory and processor time without any, with each kind switched on, and of each question.

    python tests/bench/monitoring.py [--routers 20] [--seconds 20] [--questions 20]

In a namespace of this machine with a snmpd and a D-Bus of its own. A question is a snmpwalk of the whole KEEPALIVED-MIB, a
property on D-Bus, a scrape of the metrics, or the three dumps that exporters read.
"""

from __future__ import annotations

import argparse
import os
import signal
import time
from pathlib import Path
from typing import Callable, NamedTuple

import stage

stage.inside()

import unpacked_servers  # noqa: E402 - `stage` puts it on the path

unpacked_servers.mount()

from monitored_director import KEEPALIVED, Watched  # noqa: E402 - as above
from netns import wait  # noqa: E402 - after the namespaces are made

PORT = 9650


class Kind(NamedTuple):
    """A kind of monitoring: the lines of global_defs that switch it on, and one question."""

    lines: str
    ask: Callable[[Watched], object]


def dumps(each: Watched) -> None:
    """Have the dumps written, and wait for them."""
    names = ("data", "stats", "json")
    for name in names:
        (each.folder / f"keepalived.{name}").unlink(missing_ok=True)
    for number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGRTMIN + 2):
        os.kill(each.daemon.pid, number)
    if wait(lambda: all((each.folder / f"keepalived.{name}").exists() for name in names), 20) is None:
        raise RuntimeError(each.log.read_text())


def state(each: Watched) -> str:
    """One property on D-Bus."""
    path = "/org/keepalived/Vrrp1/Instance/eth0/1/IPv4"
    return each.busctl("get-property", "org.keepalived.Vrrp1", path, "org.keepalived.Vrrp1.Instance", "State")


KINDS: dict[str, Kind] = {
    "off": Kind("", dumps),
    "metrics": Kind(
        f"@lvs_agent metrics 127.0.0.1 {PORT}",
        lambda each: each.run("curl", "-sf", f"http://127.0.0.1:{PORT}/metrics"),
    ),
    "SNMP": Kind("enable_snmp_vrrp\nenable_traps\nsnmp_socket FOLDER/agentx", lambda each: each.walk(KEEPALIVED)),
    "D-Bus": Kind("enable_dbus", state),
}


def configuration(routers: int, lines: str) -> str:
    """A file with so many virtual routers."""
    text = f"global_defs {{\n{lines}\n}}\n"
    for number in range(1, routers + 1):
        text += f"vrrp_instance V{number} {{\n interface eth0\n virtual_router_id {number}\n"
        text += f" virtual_ipaddress {{\n  10.0.9.{number}\n }}\n}}\n"
    return text


def processes(parent: int) -> list[Path]:
    """The agent's processes, as folders of /proc."""
    processes = [Path(f"/proc/{parent}")]
    for entry in Path("/proc").glob("[0-9]*"):
        stat = (entry / "stat").read_text() if (entry / "stat").exists() else ""
        if stat and int(stat.rpartition(")")[2].split()[1]) == parent:
            processes.append(entry)
    return processes


def memory(folders: list[Path]) -> float:
    """Memory of these processes, parts that they share counted once, in MB."""
    lines = [line for each in folders for line in (each / "smaps_rollup").read_text().splitlines()]
    return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) / 1024


def used(folders: list[Path]) -> float:
    """Seconds of processor time of these processes until now."""
    return sum(time.clock_gettime(~int(each.name) << 3 | 2) for each in folders)  # as clock_getcpuclockid(3)


def measure(each: Watched, kind: Kind, options: argparse.Namespace) -> list[str]:
    """Processes, memory, processor time of a minute without questions, and of one question."""
    each.up(configuration(options.routers, kind.lines.replace("FOLDER", str(each.folder))))
    if wait(lambda: each.has(f"10.0.9.{options.routers}"), 60) is None:
        raise RuntimeError(each.log.read_text())
    kind.ask(each)
    time.sleep(3)
    folders = processes(each.daemon.pid)
    before = used(folders)
    time.sleep(options.seconds)
    quiet = (used(folders) - before) / options.seconds * 60
    before = used(folders)
    for _question in range(options.questions):
        kind.ask(each)
        time.sleep(1.1)  # a status answers for a second
    asked = max(0.0, used(folders) - before - quiet / 60 * 1.1 * options.questions) / options.questions * 1000
    figures = [str(len(folders)), f"{memory(folders):.1f}", f"{quiet:.2f}", f"{asked:.0f}"]
    each.down()
    return figures


def main() -> None:
    """Measure every kind, and all of them together."""
    parser = argparse.ArgumentParser(description="what monitoring costs the agent")
    parser.add_argument("--routers", type=int, default=20, help="virtual routers in the file")
    parser.add_argument("--seconds", type=float, default=20, help="how long nothing is asked")
    parser.add_argument("--questions", type=int, default=20, help="how many questions of each kind")
    options = parser.parse_args()
    print(stage.machine(), end="\n\n")
    each = Watched("agent")
    each.snmpd()
    each.dbus()
    together = Kind(
        "\n".join(kind.lines for kind in KINDS.values()), lambda one: [kind.ask(one) for kind in KINDS.values()]
    )
    print("| switched on | processes | added memory, MB | CPU time of a quiet minute, s | of one request, ms |")
    print("| --- | --- | --- | --- | --- |")
    baseline = None  # the memory with the first kind, which has nothing switched on
    for name, kind in {**KINDS, "all": together}.items():
        count, megabytes, *times = measure(each, kind, options)
        baseline = baseline or float(megabytes)
        print(f"| {name} | {count} | {float(megabytes) - baseline:.1f} | {' | '.join(times)} |", flush=True)
    each.close()


if __name__ == "__main__":
    main()
