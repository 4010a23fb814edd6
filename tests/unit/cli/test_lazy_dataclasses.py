# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dataclasses whose methods are compiled at their first use behave like ordinary ones."""

from __future__ import annotations

import copy
import dataclasses
import pickle
import subprocess
import sys
from typing import ClassVar, Tuple

import pytest

from lvs_agent import lazy_dataclasses


@lazy_dataclasses.dataclass(frozen=True)
class Server:
    """A class as the agent has many."""

    name: ClassVar[str] = "server"
    address: str
    port: int = 80
    tags: Tuple[str, ...] = dataclasses.field(default_factory=tuple, compare=False)


@lazy_dataclasses.dataclass(frozen=True)
class Weighted(Server):
    """With a field more."""

    weight: int = 1


@lazy_dataclasses.dataclass(frozen=True)
class Stop:
    """Without fields."""


@lazy_dataclasses.dataclass
class Count:
    """One that can change."""

    number: int = 0


class Named(Server):
    """An ordinary class that inherits from one."""


def test_values_compare_hash_and_print_by_their_fields():
    one, same, other = Server("a", tags=("x",)), Server("a", 80), Server("a", 81)
    assert one == same != other
    assert {one: 1}[same] == 1
    assert one != Weighted("a")
    assert repr(other) == "Server(address='a', port=81, tags=())"
    assert Stop() == Stop()
    assert hash(Stop()) == hash(Stop())
    assert Weighted("a", weight=3) == Weighted("a", 80, (), 3)


def test_the_functions_of_dataclasses_know_them():
    @lazy_dataclasses.dataclass(frozen=True)
    class Unused:
        left: int = 0

    assert dataclasses.is_dataclass(Unused)
    assert [each.name for each in dataclasses.fields(Unused)] == ["left"]
    assert dataclasses.replace(Server("a"), port=1) == Server("a", 1)
    assert dataclasses.asdict(Weighted("a")) == {"address": "a", "port": 80, "tags": (), "weight": 1}


def test_frozen_ones_refuse_assignments():
    with pytest.raises(dataclasses.FrozenInstanceError):
        Server("a").port = 1
    count = Count()
    count.number += 1
    assert count == Count(1)
    with pytest.raises(TypeError):
        hash(count)


def test_a_copy_that_arrives_before_any_was_made_is_compared_by_value():
    """As in a child process that gets objects through its channel: unpickling does not call __init__."""
    program = (
        "import pickle, sys; from lvs_agent import lazy_dataclasses; lazy_dataclasses.install();"
        "from lvs_agent.ipvs.table import ServiceKey;"
        "one, two = (pickle.loads(bytes.fromhex(sys.argv[1])) for _ in range(2));"
        "print(one == two, len({one, two}), one)"
    )
    from lvs_agent.ipvs.table import ServiceKey

    text = pickle.dumps(ServiceKey(2, 6, "10.0.0.1", 80)).hex()
    command = [sys.executable, "-c", program, text]
    done = subprocess.run(command, env={"PYTHONPATH": ":".join(sys.path)}, capture_output=True, text=True, check=True)
    assert done.stdout == "True 1 ServiceKey(family=2, protocol=6, address='10.0.0.1', port=80, fwmark=0)\n"


def test_plain_subclasses_have_the_methods():
    assert Named("a", 1) == Named("a", 1) != Server("a", 1)
    assert copy.copy(Named("a")) == Named("a")


def test_own_methods_stay():
    @lazy_dataclasses.dataclass(frozen=True)
    class Own:  # noqa: PLW1641 - the decorator makes __hash__
        text: str

        def __eq__(self, other: object) -> bool:
            return isinstance(other, Own) and self.text.lower() == other.text.lower()

        def __repr__(self) -> str:
            return "own"

    assert Own("A") == Own("a")
    assert repr(Own("A")) == "own"
    assert hash(Own("A")) == hash(Own("A"))
