# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faster equivalents of what the agent's code spends most of a simulation in. test_cluster.py compares the results."""

from __future__ import annotations

import dataclasses
import functools
from unittest import mock

from lvs_agent.peers import hold, reach
from lvs_agent.peers_process import directors, handover, shared_address, sharing
from lvs_agent.shares import agreement
from lvs_agent.shares import machine as share_machine
from lvs_agent.vrrp import machine, planned, transitions

_COPYING = (hold, reach, directors, handover, shared_address, sharing, share_machine, machine, planned, transitions)
_divide = agreement._divide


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


def _replace(value, **changes):
    """As dataclasses.replace, which looks up the fields at each call."""
    try:
        copy = _copiers[value.__class__]
    except KeyError:
        copy = _copiers[value.__class__] = _compile_copier(value.__class__)
    return copy(value, **changes)


def _compile_copier(kind):
    names = [field.name for field in dataclasses.fields(kind)]
    parameters = ", ".join(f"{name}=..." for name in names)
    values = ", ".join(f"_old.{name} if {name} is ... else {name}" for name in names)
    return eval(f"lambda _old, {parameters}: _kind({values})", {"_kind": kind})


def _digest_weights(weights):
    key = tuple(weights.items())
    if key not in _digests:
        _digests[key] = agreement.digest_weights(weights)
    return _digests[key]


_copiers, _digests = {}, {}


def list_patches():
    """They change names in the agent's modules only."""
    return [
        *(mock.patch.object(module, "replace", _replace) for module in _COPYING),
        mock.patch.object(agreement, "_divide", _divide_as_bits),
        mock.patch.object(share_machine, "digest_weights", _digest_weights),
    ]
