# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes a document for a process that has the previous one: unchanged parts are sent as their positions there. Pure.

A reload that parses only the changes (conf/cache.py) keeps the objects of unchanged virtual servers. They need not be
sent to a child, which keeps its own objects too and need not plan them again.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple, Tuple, Union

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import Document, VirtualServer


class DocumentDelta(NamedTuple):
    """rest: the document without its virtual servers; virtual_servers: each, or its index in the previous document."""

    rest: Document
    virtual_servers: Tuple[Union[int, VirtualServer], ...]


def delta(before: Document, document: Document) -> DocumentDelta:
    """The delta from `before` to `document`."""
    places = {id(block): number for number, block in enumerate(before.virtual_servers)}
    told = tuple(places.get(id(block), block) for block in document.virtual_servers)
    return DocumentDelta(replace(document, virtual_servers=()), told)


def apply_delta(before: Document, told: DocumentDelta) -> Document:
    """The document that results from a delta to `before`."""
    known = before.virtual_servers
    blocks = (known[block] if isinstance(block, int) else block for block in told.virtual_servers)
    return replace(told.rest, virtual_servers=tuple(blocks))
