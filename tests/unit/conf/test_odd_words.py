# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Odd but legal text through every keyword that takes words: it reads back as it was, or is refused with its path."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Any, Callable

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping, model, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.blocks import Block, Checks
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.fields import head_names, keywords
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

ODD = (
    'a"b',
    "it's 100%h %s",
    "$X ${Y} $(z) `w`",
    "{{ x }} {% y %} }{",
    "a b\tc\u00a0d\u3000e\u2028f",
    "\u202eabc\u202c \x1b[2J",
    "caf\udce9",
    "x" * 10_000,
    "é" * 600,
    "#!x",
    "a\\",
    "a\nb",
    "@lvs_agent x",
    "include x",
    " ",
    "",
)
HEAD = {"name": "N", "address": "192.0.2.1", "port": 80}
Wrap = Callable[[Any], Any]


def inside(around: Wrap, heads: dict[str, Any], key: str, many: bool, value: Any) -> Any:
    return around({**heads, key: [value] if many else value})


def head(block: type) -> dict[str, Any]:
    return {name: HEAD[name] for name in head_names(block) if name in HEAD}


def documents(block: type, around: Wrap, seen: frozenset[type] = frozenset()) -> Iterator[tuple[str, Wrap]]:
    """(name, what makes a mapping with a word there) of every keyword that is no block."""
    if block in seen:
        return
    for keyword in keywords(block):
        kind, key = keyword.kind, keyword.attribute.rstrip("_")
        if isinstance(kind, Checks):
            for check in model.CHECKS:
                within = partial(inside, around, head(block), "checks", True)
                yield from documents(check, lambda value, w=within, c=check: w({c.keyword: value}), seen | {block})
        elif isinstance(kind, Block):
            within = partial(inside, around, head(block), key, keyword.many)
            heads = head(kind.block)
            yield from documents(kind.block, lambda value, w=within, h=heads: w({**h, **value}), seen | {block})
        else:
            many = keyword.many or kind.listed or kind.names
            yield f"{block.__name__}.{key}", partial(inside, around, head(block), key, many)


EVERY = dict(documents(model.Document, lambda value: value))


def reads_back(name: str, text: str) -> bool:
    """Whether the text was taken; what was taken is the same in the file, what was refused is told with its path."""
    given_ = EVERY[name](text)
    rendering = mapping.described(given_, "config")
    if rendering.text is None:
        errors = [finding for finding in rendering.findings if finding.level == "error"]
        assert errors, (name, text)
        assert all(finding.path.startswith("config") and "\033" not in finding.render() for finding in errors)
        return False
    assert read(rendering.text, "k.conf").document == mapping.from_mapping(given_)[0], (name, text, rendering.text)
    return True


@pytest.mark.parametrize("text", ODD, ids=lambda text: ascii(text)[:20])
def test_every_keyword_takes_it_whole_or_refuses_it(text: str) -> None:
    taken = [reads_back(name, text) for name in EVERY]
    assert len(taken) > 300
    if text in ("$X ${Y} $(z) `w`", "caf\udce9", "#!x", "it's 100%h %s"):
        assert sum(taken) > 50, "words are words"


@settings(max_examples=300, deadline=None, suppress_health_check=list(HealthCheck))
@given(st.sampled_from(sorted(EVERY)), st.text(max_size=40))
def test_any_text(name: str, text: str) -> None:
    reads_back(name, text)
