# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hundreds of virtual routers become master at once: the longest silence of one that has begun to advertise.

    python tests/bench/vrrp_many.py [--interfaces 256] [--rounds 1]

Two virtual routers on each interface, advert_int 1, no other director. Of several rounds the worst counts.
A backup takes over after a silence of 3.6 s.
"""

from __future__ import annotations

import argparse
import itertools
import os
import time
from typing import NamedTuple

import stage
from report.figures import Headline, Target, show
from stage import ENGINES, Director, Host, Witness

WATCH_TIME = 3.0
"""Seconds after the last router's first advert."""
MAX_SILENCE = 1.25


class Case(NamedTuple):
    """lines: more for each instance. is_busy: a busy process for each core, and no real-time priority."""

    lines: str = ""
    is_busy: bool = False


CASES = {
    "addresses": Case(),
    "addresses and `use_vmac`": Case("use_vmac"),
    "addresses, busy and without real-time priority": Case(is_busy=True),
}
WITHOUT_PRIORITY = ("setpriv", "--bounding-set", "-sys_nice", "--inh-caps", "-sys_nice")


def write_configuration(interfaces: int, lines: str) -> str:
    """The same file for both engines. lines: more for each instance."""
    return "".join(
        f"vrrp_instance VI_{number}_{vrid} {{\n interface lan{number}\n virtual_router_id {vrid}\n priority 100\n"
        f" {lines}\n virtual_ipaddress {{\n  10.{20 + number // 250}.{number % 250}.{100 + vrid}/24\n }}\n}}\n"
        for number in range(interfaces)
        for vrid in (1, 2)
    )


def measure_start(engine: str, director: Director, witness: Witness, interfaces: int, case: Case) -> tuple[float, ...]:
    """(the longest silence, the time from the first master to the last, processor time), in seconds."""
    witness.take()
    director.start(engine, write_configuration(interfaces, case.lines), prefix=WITHOUT_PRIORITY if case.is_busy else ())
    others = stage.keep_busy(os.cpu_count() if case.is_busy else 0)
    adverts: dict[tuple[str, int], list[float]] = {}

    def have_all_begun() -> bool:
        for each in witness.take():
            if each.kind == "advert" and each.priority:
                adverts.setdefault((each.who, each.vrid), []).append(each.at)
        return len(adverts) == 2 * interfaces

    if not stage.until(have_all_begun, 120, 0.5):
        raise RuntimeError(f"only {len(adverts)} virtual routers became master: {director.log()}")
    time.sleep(WATCH_TIME)
    end = time.time()
    have_all_begun()
    used = director.cpu()
    for process in others:
        process.terminate()
    director.stop()
    director.ended()
    silence = max(later - one for times in adverts.values() for one, later in zip(times, [*times[1:], end]))
    firsts = [times[0] for times in adverts.values()]
    return silence, max(firsts) - min(firsts), used


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--interfaces", type=int, default=256)
    parser.add_argument("--rounds", type=int, default=1)
    options = parser.parse_args()
    stage.inside()
    print(stage.machine(), flush=True)
    stage.segment()
    director, far_ends, numbers = Director("many", 1, "br0"), Host("far"), range(options.interfaces)
    director.host.batch(*(f"link add lan{number} type veth peer name lan{number} netns far" for number in numbers))
    far_ends.batch(*(f"link set lan{number} up" for number in numbers))
    director.host.batch(
        *(f"addr add 10.{20 + n // 250}.{n % 250}.1/24 dev lan{n}\nlink set lan{n} up" for n in numbers)
    )
    witness = Witness(far_ends, "")
    starts: dict[tuple[str, str], list[tuple[float, ...]]] = {}
    for _round, name, engine in itertools.product(range(options.rounds), CASES, ENGINES):
        figures = measure_start(engine, director, witness, options.interfaces, CASES[name])
        starts.setdefault((name, engine), []).append(figures)
    worst = {key: [max(column) for column in zip(*each)] for key, each in starts.items()}
    rows = [(*key, *(f"{one:.2f}" for one in values)) for key, values in worst.items()]
    routers = f"{2 * options.interfaces} virtual routers"
    head = (f"{routers} with", "engine", "longest silence, s", "first to last master, s", "CPU time, s")
    print(stage.table(head, rows))
    what = f"longest silence while {routers} start"
    show(Headline(what, *(max(worst[name, engine][0] for name in CASES) for engine in ENGINES), "s"))
    for name in CASES:
        show(Target(f"{what}: {name}", worst[name, ENGINES[0]][0], MAX_SILENCE, "intervals"))


if __name__ == "__main__":
    main()
