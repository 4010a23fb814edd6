# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operator sees of a director: a snapshot is taken after each step, and two can be compared."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .place import Place

Snapshot = dict[str, list[str]]
"""Aspect -> lines."""

ASPECTS: dict[str, str] = {
    "states": "what the notify FIFO was told, in order",
    "calls": "calls of notify scripts with their arguments, in order",
    "mails": "subjects of mails, in order",
    "addresses": "addresses that were not there before the start; with - those that are there no more",
    "routes": "routes likewise, of all tables, but those that follow from addresses",
    "rules": "policy rules likewise",
    "links": "interfaces likewise",
    "ipvs": "the kernel's table",
    "lost": "addresses that were taken away meanwhile, even if they are there again",
    "status": "the engine's exit status, once it has ended",
    "said": "what the step's own commands print",
}
KERNEL = {
    "addresses": "ip -o addr",
    "routes": "ip route show table all; ip -6 route show table all",
    "rules": "ip rule; ip -6 rule",
    "links": "ip -br link",
    "ipvs": "[ ! -e /proc/net/ip_vs ] || ipvsadm -Sn",
}
LEFT_OUT = {
    "addresses": r"^\d+: *| *valid_lft.*",
    "routes": r".*proto kernel.*",
    "links": r" (?!00:00:5e)(\w\w:){5}\w\w| (0\.0\.0\.0|::) |<.*",
}
"""The parts of these lines that are not compared."""
NOISE = re.compile(
    r"\\|(?: (?:proto \S+|linkdown|pref medium|metric \d+ pref medium|error -\d+|expires \d+sec)(?= |$))"
)
NOT_A_STATE = re.compile(r".*MASTER_RX_LOWER_PRI.*\n")
"""How often another router is heard depends on the moment."""
WHOSE = re.compile(r'(?i)\b(instance|group) "?([^" ]+)')
DELETED = re.compile(r"^Deleted \d+: (\S+) +inet6? (\S+)", re.MULTILINE)


def kernel(place: Place, aspects: tuple[str, ...]) -> Snapshot:
    """What the kernel of this host has now, in these aspects of KERNEL."""
    commands = "; ".join(f"echo '== {aspect}'; {{ {KERNEL[aspect]}; }}" for aspect in aspects)
    snapshot: Snapshot = {aspect: [] for aspect in KERNEL}
    aspect = "addresses"
    for line in place.sh(commands).splitlines():
        if line.startswith("== "):
            aspect = line[3:]
        elif kept := re.sub(LEFT_OUT.get(aspect, "$^"), "", line):
            snapshot[aspect].append(" ".join(NOISE.sub("", kept).split()))
    return snapshot


def beside(now: Snapshot, before: Snapshot) -> Snapshot:
    """What is new, and with a minus what is gone."""
    return {
        aspect: sorted(
            [line for line in lines if line not in before[aspect]]
            + [f"- {line}" for line in before[aspect] if line not in lines]
        )
        for aspect, lines in now.items()
    }


def by_instance(lines: list[str]) -> list[str]:
    """In their order for each instance and group; which of two instances was a moment earlier does not count."""
    return sorted(lines, key=lambda line: [*WHOSE.findall(line), ("", "")][0])


class Watch:
    """Looks at one host, step after step; mails arrive at the other one."""

    def __init__(self, place: Place, mailbox: Place, aspects: tuple[str, ...]) -> None:
        self.place, self._aspects = place, aspects
        self._grows = {"states": place, "calls": place, "monitor": place, "mails": mailbox}
        place.sh("ip monitor address route rule link >/run/monitor 2>&1 &")
        place.sh("mkfifo -m 600 /run/notify.fifo; cat <>/run/notify.fifo >/run/states &")
        self.before = kernel(place, aspects)
        self._seen: dict[str, int] = {}
        self.step()

    def step(self) -> None:
        """A step begins: what is told from now on is its own."""
        self._seen = {name: len(place.read(name)) for name, place in self._grows.items()}

    def pulse(self) -> tuple[object, ...]:
        """Something cheap that changes whenever something changes."""
        sizes = tuple(place.size(name) for name, place in self._grows.items())
        table = self.place.root.parent / "net" / "ip_vs"
        servers = re.sub(r"\d+ +\d+ *$", "", table.read_text(), flags=re.MULTILINE) if table.exists() else ""
        return (*sizes, self.place.size("ended"), servers)

    def snapshot(self, output: str) -> Snapshot:
        """All aspects now."""
        new = {name: place.read(name)[self._seen[name] :] for name, place in self._grows.items()}
        snapshot: Snapshot = {
            name: by_instance(NOT_A_STATE.sub("", new[name]).splitlines()) for name in ("states", "calls", "mails")
        }
        snapshot.update(beside(kernel(self.place, self._aspects), self.before))
        snapshot["lost"] = sorted({f"{address} {device}" for device, address in DELETED.findall(new["monitor"])})
        snapshot["status"] = self.place.read("ended").split()
        snapshot["said"] = output.splitlines()
        return {aspect: snapshot[aspect] for aspect in ASPECTS if snapshot[aspect]}
