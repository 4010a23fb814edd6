# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions for plurals and non-ASCII text that the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.text import (
    format_count,
    from_octets,
    octets,
    printable,
    printable_lines,
    printable_within,
)

__all__ = ["format_count", "from_octets", "octets", "printable", "printable_lines", "printable_within"]
