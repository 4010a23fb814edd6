# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates virtual servers, edits of them, and failures of their real servers. Pure."""

from __future__ import annotations

from random import Random

from ..row import RECORDER, ROOT, block
from .case import EVENTS, Case, Settings, Step

QUIET = 6.0
"""Seconds; longer than delay_loop and two attempts that time out."""
SERVERS = ("10.1.0.21", "10.1.0.22")
SERVICE = {
    "scheduler": ("lvs_sched rr", "lvs_sched wlc", "lvs_sched sh"),
    "method": ("lvs_method NAT", "lvs_method DR"),
    "persistence": ("", "persistence_timeout 60"),
    "quorum": ("", "quorum 2", "quorum 3"),
    "sorry": ("", "sorry_server 10.1.0.9 80", "sorry_server 10.1.0.8 80"),
    "alpha": ("", "alpha"),
}
SERVER = {
    "weight": ("weight 1", "weight 2", "weight 3"),
    "inhibit": ("", "inhibit_on_failure"),
    "threshold": ("", "uthreshold 100"),
    "check": tuple(block("TCP_CHECK", f"connect_timeout {seconds}") for seconds in (1, 1.5)),
}
FIXED = ("protocol TCP", "delay_loop 1", "retry 1", "delay_before_retry 1", "warmup 0")


class Service:
    """A virtual_server, which has the first `count` of its real servers."""

    def __init__(self, random: Random, vip: str) -> None:
        self._random, self._vip, self.count = random, vip, len(SERVERS)
        self._settings = Settings(random, vip, SERVICE)
        self._servers = [Settings(random, f"{vip} {address}", SERVER) for address in SERVERS]

    def render(self) -> str:
        """Return the block."""
        lines = [*FIXED, *self._settings.list_lines()]
        lines += [f'quorum_{state} "{RECORDER} VS [{self._vip}]:tcp:80 {state.upper()}"' for state in ("up", "down")]
        for address, server in zip(SERVERS[: self.count], self._servers):
            lines.append(block(f"real_server {address} 80", *server.list_lines()))
        return block(f"virtual_server {self._vip} 80", *lines)

    def edit(self) -> str:
        """Change one thing, and return a description of the change."""
        if self._random.random() < 0.15:
            self.count = self.count % len(SERVERS) + 1
            return f"edit {self._vip} servers: {self.count}"
        return self._random.choice([self._settings, *self._servers[: self.count]]).edit()


def generate(seed: int) -> Case:
    """Return the case of a seed. A start is slow in a guest, so a case has several services, and edits them all."""
    random = Random(seed)
    services = [Service(random, f"10.0.0.{number}") for number in (101, 102, 103)]
    dead: set[str] = set()

    def make_step(title: str, commands: str, quiet: float = QUIET) -> Step:
        return Step(title, commands, ROOT + "".join(service.render() for service in services), quiet)

    steps = [make_step("start", "start -C")]
    for _event in range(EVENTS):
        if random.random() < 0.5:
            steps.append(make_step("; ".join(service.edit() for service in services), "reload"))
            continue
        address = random.choice(SERVERS)
        dead ^= {address}
        event, verb = ("fails", "del") if address in dead else ("returns", "add")
        steps.append(make_step(f"server {address} {event}", f"lan: ip addr {verb} {address}/24 dev eth1"))
    steps.append(make_step("stop", "stop", quiet=1.0))
    return Case(seed, tuple(steps), {}, guest=True)
