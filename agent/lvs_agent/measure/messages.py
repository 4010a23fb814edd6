# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What linked directors say about probes, and its JSON. Pure. Agents before version 1.2 ignore all of it."""

from __future__ import annotations

import ipaddress
from typing import Any, NamedTuple

import voluptuous as vol
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State

MAX_PROBES, MAX_ROWS, MAX_TEXT = 32, 128, 256
"""In a round, in a verdict, and characters in a text: a message has at most 64 KiB."""


class Result(NamedTuple):
    """The end of one probe.

    detail: if all requests were served, it may name an HTTP status that one of them got.
    source: the sender's address, or '' if it has sent nothing.
    """

    outcome: str
    detail: str = ""
    source: str = ""
    sent: int = 0
    served: int = 0


class Probing(NamedTuple):
    """A message. It has one of the three mappings, each by the name of the probe."""

    number: int = 0
    """Of the round."""
    counts: dict[str, int] | None = None
    """A master asks for so many requests. The receiver's own file says what they are, and where they go."""
    results: dict[str, Result] | None = None
    verdict: dict[str, tuple[State, str]] | None = None
    """All that a master has to report, each with a text."""


def _load_result(row: list[Any]) -> Result:
    result = Result(*row)
    if result.sent:
        ipaddress.ip_interface(result.source)
    return result


def _load_row(row: list[str]) -> tuple[State, str]:
    return next((state for state in State if state.value == row[0]), State.UNKNOWN), row[1]


_TEXT = vol.All(str, vol.Length(max=MAX_TEXT), vol.Match(r"[ -~]*\Z"))
_RESULT = vol.All(list, vol.ExactSequence([_TEXT, _TEXT, _TEXT, int, int], msg="expected a result"), _load_result)
_ROW = vol.All(list, vol.ExactSequence([_TEXT, _TEXT], msg="expected a state and a text"), _load_row)
SCHEMA = {
    "number": int,
    "counts": vol.All({_TEXT: vol.All(int, vol.Range(min=1))}, vol.Length(max=MAX_PROBES)),
    "results": {_TEXT: _RESULT},
    "verdict": {_TEXT: _ROW},
}
"""Gives the fields of Probing."""


def dump(message: Probing) -> dict[str, object]:
    """Return what SCHEMA reads."""
    fields: dict[str, object] = {"number": message.number}
    if message.counts is not None:
        fields["counts"] = message.counts
    if message.results is not None:
        fields["results"] = {name: row._replace(detail=_fit(row.detail)) for name, row in message.results.items()}
    if message.verdict is not None:
        fields["verdict"] = {name: (state.value, _fit(text)) for name, (state, text) in message.verdict.items()}
    return fields


def _fit(text: str) -> str:
    return text.encode("unicode_escape").decode()[:MAX_TEXT]
