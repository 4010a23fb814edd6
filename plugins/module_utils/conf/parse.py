# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses a text to a document and findings. All other code uses this function."""

from __future__ import annotations

import gc
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable, NamedTuple

from .reader.blocks import Reader
from .reader.braces import extra, harmless, unclosed
from .result import Reading, in_order
from .rules import run
from .rules.context import Part, RuleContext
from .syntax.expand import Expander, Opener
from .syntax.positions import Positions
from .syntax.tree import Builder

if TYPE_CHECKING:
    from .cache import Cache
    from .findings import Finding
    from .rules.context import LeftOut


class Sources(NamedTuple):
    """The environment that a text can refer to."""

    opener: Opener | None
    config_id: str | None
    environ: Mapping[str, str] | None


def read(
    text: str,
    file: str,
    *,
    opener: Opener | None = None,
    config_id: str | None = None,
    environ: Mapping[str, str] | None = None,
    exists: Callable[[str], bool] | None = None,
    cache: Cache | None = None,
) -> Reading:
    """Parse a keepalived.conf. Mistakes in the text are returned as findings and never raise an exception.

    file: its name in findings, and the start of relative includes. opener: reads included files, see expand.Opener;
    without it, an include is an error. config_id: the name for @id lines (keepalived's option -i, by default the host
    name). environ: the variables for ${_ENV NAME}. exists: whether a file exists on the target machine (None: not
    checked). cache: the results of earlier calls, so that unchanged blocks are not parsed again.
    """
    gc_was_on = gc.isenabled()
    gc.disable()  # the parser creates no reference cycles, and garbage collection would double its time
    try:
        reading = cache.read(text, file, exists) if cache is not None else None
        reading = reading or _parse_whole(text, file, Sources(opener, config_id, environ), exists)
        return _without_secrets(reading) if reading.findings else reading
    finally:
        if gc_was_on:
            gc.enable()


def _without_secrets(reading: Reading) -> Reading:
    from .masking import without_secrets  # noqa: PLC0415 - most files have no finding

    return Reading(reading.document, tuple(without_secrets(reading.findings)), reading.left_out)


def _parse_whole(text: str, file: str, sources: Sources, exists: Callable[[str], bool] | None) -> Reading:
    places = Positions()
    builder = Builder(places)
    Expander(builder, places, sources.opener, sources.config_id, sources.environ).file(file, text)
    reader = Reader(places)
    reader.broken = builder.broken is not None
    reader.balanced = not builder.open and not any(node[0] == "}" for node in builder.top)
    if reader.balanced or (not reader.broken and not builder.deeper and harmless(builder, places)):
        pass
    elif builder.open:
        if not builder.deeper and builder.broken is None:
            unclosed(builder, places)
        reader.broken = True
    document = reader.document(builder.top)
    if reader.extra_brace:
        extra(builder, places)
    findings: list[Finding] = places.findings
    left_out: frozenset[LeftOut] = frozenset()
    if not reader.broken:

        def parts_of(block: int) -> tuple[Part, ...]:
            node, of = reader.written[block]
            return (Part(node, of, places, 0),)

        context = RuleContext(document, parts_of, exists)
        run(context)
        findings, left_out = findings + context.findings, frozenset(context.left_out)
    return Reading(document, in_order(findings), left_out)
