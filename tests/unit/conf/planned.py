# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documents made at random and planned: `python tests/unit/conf/planned.py COUNT [SEED]` makes that many.

Blocks are put together from values that the strategies made, with few names, so that they name one another. What the
rules refuse is left out until they accept the rest; then every plan that the agent's processes make has to succeed, and
what the plans hold has to be encoded for the kernel and the wire. A share of SHARE documents comes from each of SEED,
SEED+1, and so on.
"""

from __future__ import annotations

import gc
import random
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from dataclasses import is_dataclass, replace
from functools import cache, lru_cache, partial
from pathlib import Path
from typing import Any

if __name__ == "__main__":
    sys.path[:0] = [str(Path(__file__).parents[3]), str(Path(__file__).parents[1])]
    import conftest  # noqa: F401 - makes the collection importable

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model, read, write
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds import blocks
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.fields import keywords
from hypothesis import HealthCheck, Phase, given, seed, settings

from lvs_agent.config import load
from lvs_agent.config import trial_plans as planning
from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.vrrp_process.rehearsal import rehearse

if __name__ == "__main__":
    from conf import strategies
else:
    from . import strategies


SHARE = 100_000
POOL = 30
"""Values of each keyword in one share."""
NAMES = ("A", "B", "C")
INTERFACES = ("eth0", "eth1", "none")
_TURNS = 12
_OFTEN_UNDONE = ("static_routes {", "static_rules {")
"""Blocks at the top of a file with words that are refused (plan.vrrp_limits); the rest of the file is planned."""


@cache
def _keywords(of: type) -> tuple[list[Any], list[Any]]:
    """Those that are blocks, and the others."""
    nested = [each for each in keywords(of) if isinstance(each.kind, (blocks.Block, blocks.Checks))]
    return nested, [each for each in keywords(of) if each not in nested]


class Maker:
    """Makes documents of one seed."""

    def __init__(self, number: int, pool: int = POOL) -> None:
        self._number, self._pool, self._chance = number, pool, random.Random(number)
        self._pools: dict[Any, list[Any]] = {}

    def documents(self) -> Iterator[model.Document]:
        """One after the other, without end."""
        while True:
            yield self._block(model.Document)

    def _one(self, key: Any, strategy: Callable[[], Any]) -> Any:
        if key not in self._pools:
            pool: list[Any] = []

            @seed(self._number)
            @settings(
                max_examples=self._pool,
                database=None,
                deadline=None,
                phases=[Phase.generate],
                suppress_health_check=list(HealthCheck),
            )
            @given(strategy())
            def draw(value: Any) -> None:
                pool.append(value)

            draw()
            self._pools[key] = pool
        return self._near(self._chance.choice(self._pools[key]))

    def _near(self, value: Any) -> Any:
        """The same value with names that there are."""
        if isinstance(value, (model.Track, model.Linkbeat, model.UpDownDelay)):
            name = "name" if isinstance(value, model.Track) else "interface"
            return replace(value, **{name: self._chance.choice(NAMES if name == "name" else INTERFACES)})
        if is_dataclass(value) and getattr(value, "dev", None):
            return replace(value, dev=self._chance.choice(INTERFACES))
        return value

    def _block(self, of: type, name: str = "") -> Any:
        chance = self._chance
        values = dict(self._one(of, partial(strategies.head, of)))
        if "name" in values:
            values["name"] = name or chance.choice(NAMES)
        nested, plain = _keywords(of)
        if of is model.Document:  # small ones, for there are a million
            nested = chance.sample(nested, 3)
        chosen = {each.word for each in chance.sample(plain, min(len(plain), chance.randrange(9)))}
        for each in [
            each for each in plain if each.required or each.word in chosen or each.word == "virtual_ipaddress"
        ]:
            key, one = (of, each.word), partial(strategies.value_of, each.kind)
            if each.kind.names:
                value: Any = tuple(chance.sample(NAMES, chance.randrange(1, 4)))
            elif each.many or each.kind.listed:
                value = tuple(self._one(key, one) for _turn in range(chance.randrange(1, 4)))
            else:
                value = chance.choice(INTERFACES) if each.word == "interface" else self._one(key, one)
            values[each.attribute] = value
        for each in nested:
            if isinstance(each.kind, blocks.Checks):
                values[each.attribute] = tuple(
                    self._block(chance.choice(model.CHECKS)) for _turn in range(chance.randrange(3))
                )
            elif each.many:
                names = chance.sample(NAMES, chance.randrange(int(each.required), 3))
                values[each.attribute] = tuple(self._block(each.kind.block, name) for name in names)
            elif each.required or chance.random() < 0.5:
                values[each.attribute] = self._block(each.kind.block)
        return of(**values)


@lru_cache(maxsize=1)
def _read(text: str) -> Any:
    return read(text, "made.conf")


def accepted(document: model.Document) -> str:
    """The text of what the rules accept of it: lines with errors are left out, with their blocks. '' for nothing."""
    lines = write(document).split("\n")
    for _turn in range(_TURNS):
        lines = [line for line in lines if line]
        reading = _read("\n".join(lines))
        wrong = [one.line for one in reading.errors]
        if not wrong:
            undone = any(one.level == "error" for one in load.unsupported(reading.served, "made.conf"))
            wrong = [number for number, line in enumerate(lines, 1) if line in _OFTEN_UNDONE] if undone else []
            if undone and not wrong:
                return ""
        if not wrong:
            return "\n".join(lines)
        for number in wrong:
            _leave_out(lines, number - 1)
    return ""


def _leave_out(lines: list[str], at: int) -> None:
    depth = 0
    for number in range(at, len(lines)):
        line, lines[number] = lines[number].rstrip(), ""
        depth += line.endswith("{") - (line.strip() == "}")
        if depth <= 0:
            return


def serve(text: str) -> None:
    """All that is made of an accepted file before anything is sent. Raises what would end a process."""
    document = _read(text).served
    planning.plans(document)
    if not document.vrrp_instances:
        return
    rehearse(plan_vrrp.plan(document))


def some(count: int, number: int, pool: int = POOL) -> tuple[int, int]:
    """Plan so many documents of one seed: how many were accepted, how many failed."""
    good = failed = 0
    seen: set[str] = set()
    for _turn, document in zip(range(count), Maker(number, pool).documents()):
        text = accepted(document)
        if not text:
            continue
        good += 1
        try:
            serve(text)
        except Exception as wrong:
            failed += 1
            where = traceback.extract_tb(wrong.__traceback__)[-1]
            place = f"{type(wrong).__name__} {where.filename}:{where.lineno}"
            if place not in seen:
                seen.add(place)
                print(f"seed {number}: {wrong!r}\n{text}")
                traceback.print_exc(file=sys.stdout)
                sys.stdout.flush()
    return good, failed


def main(count: int, number: int) -> int:
    """Plan so many; 1 when one failed."""
    gc.set_threshold(50_000)
    good = failed = 0
    while good < count:
        share = min(count - good, SHARE) * 102 // 100  # the rules accept nothing of a few
        start = time.process_time()
        more = some(share, number)
        good, failed = good + more[0], failed + more[1]
        took = time.process_time() - start
        print(f"seed {number}: {share} made, {more[0]} accepted, {more[1]} failed, {took:.0f} s of CPU", flush=True)
        number += 1
    print(f"{good} accepted, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 1))
