# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What linked directors say about probes, and its JSON. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection
from typing import Any, NamedTuple

import voluptuous as vol
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Symptom
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import parse_kind
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State

MAX_PROBES, MAX_ROWS, MAX_TEXT = 32, 128, 256
"""In a round, in a verdict, and characters in a text: a message has at most 64 KiB."""
_PAGE_MARK = " page"
"""Follows the name of a probe for a front page. Version 1.5 ignores such a probe under its plain name."""


class Result(NamedTuple):
    """The end of one probe.

    detail: if all requests were served, it may name an HTTP status that one of them got.
    symptom: if all requests were served, its status is that of an earlier try which has failed.
    source: the sender's address, or '' if it has sent nothing.
    """

    outcome: str
    detail: str = ""
    source: str = ""
    sent: int = 0
    served: int = 0
    symptom: Symptom = Symptom()


class Row(NamedTuple):
    """What a master reports of one probe. clients_connect: it is excused because clients can connect."""

    state: State
    text: str
    clients_connect: bool = False
    remedy: str = ""


class Probing(NamedTuple):
    """A message. It has one of the three mappings, each by the name of the probe."""

    number: int = 0
    """Of the round."""
    counts: dict[str, int] | None = None
    """A master asks for so many requests. The receiver's own file says what they are, and where they go."""
    results: dict[str, Result] | None = None
    verdict: dict[str, Row] | None = None
    """All that a master has to report, each with a text."""


def mark_pages(message: Probing, pages: Collection[str]) -> Probing:
    """Return a message as it is sent. pages: the names of the probes that ask for a front page."""
    number, *parts = message
    marked: list[Any] = [
        part and {name + _PAGE_MARK * (name in pages): row for name, row in part.items()} for part in parts
    ]
    return Probing(number, *marked)


def unmark_pages(message: Probing, pages: Collection[str]) -> Probing:
    """Reverse `mark_pages`, and drop what is about another request to such a port."""
    number, *parts = message
    plain: list[Any] = [
        part and {name.removesuffix(_PAGE_MARK): row for name, row in part.items() if name not in pages}
        for part in parts
    ]
    return Probing(number, *plain)


def _load_result(row: list[Any]) -> Result:
    result = Result(*row)
    if result.sent:
        ipaddress.ip_interface(result.source)
    return result


def _load_row(row: list[str]) -> Row:
    state = next((state for state in State if state.value == row[0]), State.UNKNOWN)
    return Row(state, row[1])


def _load_symptom(row: list[Any]) -> Symptom:
    return Symptom(parse_kind(row[0]) if row[0] else None, row[1])


_TEXT = vol.All(str, vol.Length(max=MAX_TEXT), vol.Match(r"[ -~]*\Z"))
_RESULT = vol.All(list, vol.ExactSequence([_TEXT, _TEXT, _TEXT, int, int], msg="expected a result"), _load_result)
_ROW = vol.All(list, vol.ExactSequence([_TEXT, _TEXT], msg="expected a state and a text"), _load_row)
_SYMPTOM = vol.All(list, vol.ExactSequence([_TEXT, int, bool], msg="expected a symptom"), _load_symptom)
SCHEMA = {
    "number": int,
    "counts": vol.All({_TEXT: vol.All(int, vol.Range(min=1))}, vol.Length(max=MAX_PROBES)),
    "results": {_TEXT: _RESULT},
    "symptoms": {_TEXT: _SYMPTOM},
    "verdict": {_TEXT: _ROW},
    "clients_connect": [_TEXT],
    "remedies": {_TEXT: _TEXT},
}
"""Agents of version 1.5 refuse longer rows, so `symptoms`, `clients_connect` and `remedies` stand beside them."""


def load(fields: dict[str, Any]) -> Probing:
    """Return the message that SCHEMA has read."""
    results, verdict = fields.get("results"), fields.get("verdict")
    if results and "symptoms" in fields:
        results = {name: row._replace(symptom=fields["symptoms"].get(name, Symptom())) for name, row in results.items()}
    if verdict and "clients_connect" in fields:
        verdict = {
            name: row._replace(clients_connect=name in fields["clients_connect"]) for name, row in verdict.items()
        }
    if verdict and "remedies" in fields:
        verdict = {name: row._replace(remedy=fields["remedies"].get(name, "")) for name, row in verdict.items()}
    return Probing(fields.get("number", 0), fields.get("counts"), results, verdict)


def dump(message: Probing) -> dict[str, object]:
    """Return what SCHEMA reads."""
    fields: dict[str, object] = {"number": message.number}
    if message.counts is not None:
        fields["counts"] = message.counts
    if message.results is not None:
        fields["results"] = {name: row._replace(detail=_fit(row.detail))[:-1] for name, row in message.results.items()}
        fields["symptoms"] = {name: _dump_symptom(row.symptom) for name, row in message.results.items()}
    if message.verdict is not None:
        fields["verdict"] = {name: (row.state.value, _fit(row.text)) for name, row in message.verdict.items()}
        fields["clients_connect"] = [name for name, row in message.verdict.items() if row.clients_connect]
        if remedies := [(name, _fit(row.remedy)) for name, row in message.verdict.items() if row.remedy]:
            fields["remedies"] = dict(remedies[:MAX_PROBES])
    return fields


def _dump_symptom(symptom: Symptom) -> tuple[str, int, bool]:
    """Return a symptom as it is sent. Version 1.5 refuses one without the third field."""
    return symptom.kind.value if symptom.kind else "", symptom.status, False


def _fit(text: str) -> str:
    return text.encode("unicode_escape").decode()[:MAX_TEXT]
