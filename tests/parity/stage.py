# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One row on one engine: a director with two interfaces, and another host at their ends that is all the rest of the world.

        director            lan
eth0    10.0.0.1  fd00::1   10.0.0.9  fd00::9
eth1    10.1.0.1            10.1.0.9, .21 and .22 for real servers
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from .engine import PROGRAM
from .look import KERNEL, Snapshot, Watch
from .place import Place, cable

if TYPE_CHECKING:
    from .engine import Engine
    from .row import Row

SET_UP = """ip -batch - <<END
addr add 10.0.0.{0}/24 dev eth0
addr add 10.1.0.{0}/24 dev eth1
addr add fe80::{0}/64 dev eth0 nodad
addr add fd00::{0}/64 dev eth0 nodad
link set eth0 up
link set eth1 up
END"""
SERVERS = "ip addr add 10.1.0.21/24 dev eth1; ip addr add 10.1.0.22/24 dev eth1"
STATES = "global_defs {\n    notify_fifo /run/notify.fifo\n}\n"
RECORDER_SCRIPT = '#!/bin/sh\necho "${0##*/}" "$@" >>/run/calls\n'
"""A script for the rows: /usr/local/sbin/told."""
CONF = "etc/keepalived/keepalived.conf"


class Stage:
    """`step` does what a row says, `snapshot` returns the resulting state."""

    def __init__(self, row: Row, engine: Engine, aspects: tuple[str, ...] = tuple(KERNEL)) -> None:
        self.engine = engine
        self.director, self.lan = Place("director", engine.environment), Place("lan", {})
        self.output = ""
        for number, device in enumerate(("eth0", "eth1")):
            cable(self.director, self.lan, device, number)
        self.lan.sh(SET_UP.format(9) + "\n" + SERVERS)
        self.director.sh(SET_UP.format(1))
        self.director.write("run/log", "")
        self.director.write(PROGRAM, engine.program)
        self.director.write("usr/local/sbin/told", RECORDER_SCRIPT)
        self.director.write(CONF, row.conf if row.plain else STATES + row.conf)
        for name, text in row.files.items():
            whole = text if row.plain or not name.endswith(".conf") else STATES + text
            self.director.write(f"run/{name}", whole)
            self.lan.write(f"run/{name}", text)
        self.watch = Watch(self.director, self.lan, aspects)

    def step(self, lines: str) -> None:
        """Do it, line by line where neighbours go to the same host."""
        self.watch.step()
        parts: list[list[str]] = []
        hosts: list[Place] = []
        for line in lines.strip().splitlines():
            place = self.lan if line.strip().startswith("lan:") else self.director
            if not hosts or hosts[-1] is not place:
                hosts.append(place)
                parts.append([])
            parts[-1].append(line.strip().removeprefix("lan:"))
        self.output = "".join(place.sh("\n".join(part)) for place, part in zip(hosts, parts))

    def snapshot(self) -> Snapshot:
        """What there is to see since the step began."""
        return self.watch.snapshot(self.output)

    def log(self) -> str:
        """The engine's own words."""
        return self.director.read("log")

    def close(self) -> None:
        """Nothing stays."""
        self.director.close()
        self.lan.close()
