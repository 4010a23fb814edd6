# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faster equivalents of what the agent's code spends most of a simulation in. test_cluster.py compares the results."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
from unittest import mock

from lvs_agent.checker_process import checker
from lvs_agent.parent import respawn, restart
from lvs_agent.parent.watchdog import PING_INTERVAL, Watchdog
from lvs_agent.peers_process import wire
from lvs_agent.shares import agreement
from lvs_agent.shares import machine as share_machine
from lvs_agent.system.liveness import Silence
from lvs_agent.vrrp import acquisition
from lvs_agent.vrrp_process import routers

from ..directors.boundary import replace_everywhere
from ..directors.processes import running

_divide, _check_child, _NO_SILENCE = agreement._divide, Watchdog._check, Silence()


class Cells:
    """A frozenset of cells as the bits of one number. Only an empty frozenset can be the other operand."""

    def __init__(self, bits):
        self.bits, self._count = bits, bin(bits).count("1")
        self._common, self._members = {}, {}

    def __and__(self, other):
        if not other:
            return other
        if other not in self._common:
            self._common[other] = _make_cells(self.bits & other.bits)
        return self._common[other]

    __rand__ = __and__

    def __le__(self, other):
        return (self & other) is self

    def __ge__(self, other):
        return (self & other) is other

    def __len__(self):
        return self._count

    def __contains__(self, cell):
        if cell not in self._members:
            self._members[cell] = bool(self.bits >> cell & 1)
        return self._members[cell]


@functools.cache
def _make_cells(bits):
    """Equal sets are the same object, which is never freed."""
    return Cells(bits) if bits else frozenset()


@functools.cache
def _divide_as_bits(weights):
    return {name: _make_cells(sum(1 << cell for cell in cells)) for name, cells in _divide(weights).items()}


def _replace(value, /, **changes):
    """As dataclasses.replace, which looks up the fields at each call."""
    try:
        copy = _copiers[value.__class__]
    except KeyError:
        copy = _copiers[value.__class__] = _compile_copier(value.__class__)
    return copy(value, **changes)


def _compile_copier(kind):
    names = [field.name for field in dataclasses.fields(kind) if field.init]
    parameters = ", ".join(f"{name}=..." for name in names)
    values = ", ".join(f"_old.{name} if {name} is ... else {name}" for name in names)
    return eval(f"lambda _old, {parameters}: _kind({values})", {"_kind": kind})


def _digest_weights(weights):
    key = tuple(weights.items())
    if key not in _digests:
        _digests[key] = agreement.digest_weights(weights)
    return _digests[key]


_copiers, _digests = {}, {}


def _check_without_ping(dog, child, watch, now):
    """In virtual time, a child that runs responds at once."""
    process = running.process.director.processes[child.pid]
    if (
        process.is_stopped
        or not (child.ready and child.channel and child.channel.alive)
        or watch.silence != _NO_SILENCE
    ):
        _check_child(dog, child, watch, now)
    elif now >= watch.next_ping:
        watch.next_ping = now + PING_INTERVAL


def _send_values():
    """The link carries the numbers of messages: tests/unit/peers/test_wire.py has their encoding."""
    sent = [None]

    def encode(message):
        sent.append(message)
        return b"%d" % (len(sent) - 1)

    return mock.patch.multiple(wire, encode=encode, decode=lambda body: sent[int(body)], GREETING=b"0")


@contextlib.contextmanager
def take_shortcuts():
    """They change names in the agent's modules only."""
    with contextlib.ExitStack() as stack:
        stack.enter_context(replace_everywhere([(dataclasses.replace, _replace)]))
        stack.enter_context(mock.patch.object(agreement, "_divide", _divide_as_bits))
        stack.enter_context(mock.patch.object(share_machine, "digest_weights", _digest_weights))
        stack.enter_context(_send_values())
        stack.enter_context(mock.patch.object(Watchdog, "_check", _check_without_ping))
        yield


@contextlib.contextmanager
def omit_repairs():
    """No equivalent: a periodic repair would hide a missing update."""
    with mock.patch.object(checker, "RECONCILE_INTERVAL", 1e9), mock.patch.object(routers, "AUDIT_INTERVAL", 1e9):
        yield


@contextlib.contextmanager
def restart_within(seconds):
    """No equivalent: the parent does not pause before a restart, however often a child dies."""
    with mock.patch.object(respawn, "STABLE_TIME", -1.0), mock.patch.object(restart, "CHECK_INTERVAL", seconds):
        yield


def shorten_demotions():
    """No equivalent: with these times, a demotion after `acquire` has failed ends within the bound for convergence."""
    return mock.patch.multiple(acquisition, RETRY_DELAY=(0.5, 1.0), TENURE=(2.0, 2.0), DEMOTION=(3.0, 3.0))
