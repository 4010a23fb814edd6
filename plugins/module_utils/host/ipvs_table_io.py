# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the text of the kernel's IPVS table, which ipvs_table.py parses."""

from __future__ import annotations

from functools import partial

PATH = "/proc/thread-self/net/ip_vs"
_CHUNK_SIZE = 16
"""Bytes. It is less than the shortest line."""


def read_table_text() -> str:
    """Return the table of this network namespace, or '' if ip_vs is not loaded.

    Linux 6.12 and older count the services of all namespaces while they fill a page of this file, but only those of the
    reader when they resume (ip_vs_info_seq_next, ip_vs_info_array). So an ordinary read misses services if a container
    uses IPVS too. A request for less than a line makes the kernel resume after each service, and the counts agree.
    """
    try:
        with open(PATH, "rb", buffering=0) as file:
            return b"".join(iter(partial(file.read, _CHUNK_SIZE), b"")).decode("ascii")
    except OSError:
        return ""
