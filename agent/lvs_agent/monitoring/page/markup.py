# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds HTML in which all text is escaped: only what these functions return is taken as markup. Pure."""

from __future__ import annotations

import hashlib
import html
import re
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets, printable

from ..status_words import BAD, DOUBT, GOOD, QUIET, State

MAX_TEXT_LENGTH = 500
RANKS = {BAD: 0, DOUBT: 1, QUIET: 2, GOOD: 2}
"""The order in which things are shown."""
SIGNS = {BAD: "\u2716", DOUBT: "\u25b2", QUIET: "\u25cb", GOOD: "\u2714"}
_CODE = re.compile(r"`([^`]+)`")


class Html(NamedTuple):
    """Markup that is safe to send."""

    text: str


def escape(part: object) -> str:
    """Markup as it is; anything else as text, with control characters and direction marks made visible."""
    if isinstance(part, Html):
        return part.text
    text = str(part)
    return html.escape(printable(text if len(text) <= MAX_TEXT_LENGTH else f"{text[:MAX_TEXT_LENGTH]}\u2026"))


def join(parts: Iterable[object]) -> Html:
    """Several parts, one after the other."""
    return Html("".join(map(escape, parts)))


def tag(element: str, *children: object, **attributes: object) -> Html:
    """An element. In the name of an attribute `_` stands for `-`, and is dropped at the end."""
    pairs = "".join(f' {key.rstrip("_").replace("_", "-")}="{escape(value)}"' for key, value in attributes.items())
    return Html(f"<{element}{pairs}>{join(children).text}</{element}>")


def make_id(subject: str) -> str:
    """The id of the element about a subject, by which a link finds it and a refresh keeps it."""
    return f"s{hashlib.sha256(octets(subject)).hexdigest()[:12]}"


def badge(state: State) -> Html:
    """A state as a sign and a word, so that it needs no colour."""
    return tag("span", tag("i", SIGNS[state.kind], aria_hidden="true"), state.word, class_=f"badge {state.kind}")


def note(*parts: object) -> Html:
    """Text of less importance."""
    return tag("span", *parts, class_="note")


def compare(present: int, configured: int) -> Html:
    """A priority or a weight, and the configured one if that differs."""
    if present == configured:
        return join([present])
    return join([present, note(f" of {configured}" if present < configured else f", raised from {configured}")])


def mark_code(text: str) -> Html:
    """A text of our own, with its parts in backticks as code."""
    return join(tag("code", part) if index % 2 else part for index, part in enumerate(_CODE.split(text)))


def table(
    columns: Sequence[tuple[str, str]],
    rows: Iterable[tuple[State, Sequence[object]]],
    kind: str,
    names: Sequence[str] = (),
) -> Html:
    """A table whose first column is a state. columns: the heading and class of each further one; the first is the name.

    A narrow screen shows no headings, and puts `data-label` beside each value.
    names: of the first rows, by which a refresh knows them.
    """
    head = (tag("th", label, scope="col", class_=style) for label, style in (("State", "state"), *columns))
    body = (
        tag(
            "tr",
            tag("td", badge(state), *(tag("div", note(line)) for line in state.notes), class_="state"),
            *(tag("td", cell, class_=style, data_label=label) for (label, style), cell in zip(columns, cells)),
            class_=state.kind,
            **({"data_key": make_id(names[index])} if index < len(names) else {}),
        )
        for index, (state, cells) in enumerate(rows)
    )
    return tag("table", tag("thead", tag("tr", *head)), tag("tbody", *body), class_=kind)


def section(name: str, heading: str, *parts: object) -> Html:
    """A part of the page under a heading."""
    return tag("section", tag("h2", heading), *parts, id=name)


def count(number: int, noun: str) -> str:
    """`1 server`, `1,000 servers`."""
    return f"{number:,} {noun}{'' if number == 1 else 's'}"
