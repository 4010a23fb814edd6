# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tree of values for GET and GETNEXT. Pure.

Each column reads its rows' values by a function when they are requested, so that ten thousand rows take only the memory
of their indexes.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Callable, NamedTuple, Union

from .agentx import Binding, Kind, Oid, Pdu, Range, Value

Reading = Union[Value, str, bool]
Read = Callable[[Any], Reading]
"""Returns a row's value, None if it has none. A bool becomes a TruthValue: 1 or 2."""


class Column(NamedTuple):
    """One column of a table, or a scalar: its number below the entry, the kind of its values, and their reader."""

    number: int
    kind: Kind
    read: Read


@dataclass(frozen=True)
class Rows:
    """The rows of one table: the indexes in ascending order, and the objects that the columns read from."""

    indexes: Sequence[Oid]
    values: Sequence[object]


def numbered(values: Iterable[object]) -> Rows:
    """Rows numbered from 1."""
    rows = tuple(values)
    return Rows([(number,) for number in range(1, len(rows) + 1)], rows)


def nested(groups: Iterable[Iterable[object]], first: int = 1) -> Rows:
    """Rows numbered within groups, which are numbered from `first`."""
    pairs = [((outer, inner), row) for outer, rows in enumerate(groups, first) for inner, row in enumerate(rows, 1)]
    return Rows([index for index, _row in pairs], [row for _index, row in pairs])


def keyed(rows: Mapping[Oid, object]) -> Rows:
    """Rows by their indexes."""
    indexes = sorted(rows)
    return Rows(indexes, [rows[index] for index in indexes])


def scalar(value: object) -> Rows:
    """The one row of scalars."""
    return Rows([(0,)], [value])


class Tree:
    """All values of a subagent."""

    def __init__(self, parts: Iterable[tuple[Oid, Sequence[Column], Rows]]) -> None:
        """parts: the name above the columns, the columns, the rows."""
        ordered = sorted(
            ((*entry, column.number), column, rows) for entry, columns, rows in parts for column in columns
        )
        self._names: list[Oid] = [name for name, _column, _rows in ordered]
        self._parts = [(column, rows) for _name, column, rows in ordered]

    def get(self, name: Oid) -> Binding:
        """The value of this name (GET)."""
        place = bisect_right(self._names, name) - 1
        if place < 0 or name[: len(self._names[place])] != self._names[place]:
            return Binding(name, Kind.NO_OBJECT)
        column, rows = self._parts[place]
        index = name[len(self._names[place]) :]
        row = bisect_left(rows.indexes, index)
        if row == len(rows.indexes) or rows.indexes[row] != index:
            return Binding(name, Kind.NO_INSTANCE)
        return _binding(name, column, rows.values[row]) or Binding(name, Kind.NO_INSTANCE)

    def following(self, search_range: Range) -> Binding:
        """The first value in the range (GETNEXT)."""
        place = max(bisect_right(self._names, search_range.start) - 1, 0)
        for number in range(place, len(self._names)):
            binding = self._in_column(number, search_range)
            if binding is not None:
                return (
                    binding
                    if not search_range.end or binding.name < search_range.end
                    else Binding(search_range.start, Kind.END)
                )
        return Binding(search_range.start, Kind.END)

    def _in_column(self, number: int, search_range: Range) -> Binding | None:
        above, (column, rows) = self._names[number], self._parts[number]
        begin = 0
        if search_range.start > above:
            if search_range.start[: len(above)] != above:
                return None
            bisect = bisect_left if search_range.include else bisect_right
            begin = bisect(rows.indexes, search_range.start[len(above) :])
        for row in range(begin, len(rows.indexes)):
            binding = _binding((*above, *rows.indexes[row]), column, rows.values[row])
            if binding is not None:
                return binding
        return None

    def answer(self, kind: int, non_repeaters: int, repetitions: int, ranges: Sequence[Range]) -> list[Binding]:
        """The answer to GET, GET_NEXT or GET_BULK (RFC 2741 7.2.3)."""
        if kind == Pdu.GET:
            return [self.get(each.start) for each in ranges]
        if kind == Pdu.GET_NEXT:
            return [self.following(each) for each in ranges]
        bindings = [self.following(each) for each in ranges[:non_repeaters]]
        repeated = list(ranges[non_repeaters:])
        for _round in range(repetitions):
            row = [self.following(each) for each in repeated]
            bindings += row
            if all(each.kind is Kind.END for each in row):
                break
            repeated = [
                Range(each.name, include=False, end=search_range.end) for each, search_range in zip(row, repeated)
            ]
        return bindings


def _binding(name: Oid, column: Column, row: object) -> Binding | None:
    value = column.read(row)
    if value is None:
        return None
    if isinstance(value, bool):
        value = 1 if value else 2
    elif isinstance(value, str):
        value = value.encode("utf-8", "surrogateescape")
    return Binding(name, column.kind, value)
