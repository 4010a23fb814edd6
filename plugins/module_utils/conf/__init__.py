# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The language of keepalived.conf: reads, checks and writes all its keywords. Pure, standard library only.

    reading = read(text, "keepalived.conf")
    reading.document, reading.findings
    text = write(reading.document)

Each keyword is declared once, as a field in model/. spec.py makes the lookup tables from these fields. tree.py and
expand.py convert a text to a tree, reader.py converts the tree to the model, and writer.py converts the model to a
text. rules_*.py find mistakes that concern more than one word. Only files_io.py opens files; for includes, pass its
Opener as `opener`.
"""

from __future__ import annotations

from .findings import ERROR, NOTE, WARNING, Finding, fold, strictly
from .parse import read
from .result import Reading
from .writer import write

__all__ = ["ERROR", "NOTE", "WARNING", "Finding", "Reading", "fold", "read", "strictly", "write"]
