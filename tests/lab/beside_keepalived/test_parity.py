# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The quick rows of the parity ledger: our agent beside this machine's keepalived; all of it: `make parity`.

A row fails when the two differ and the row gives no reason, and when it gives one and they differ no more.
"""

from __future__ import annotations

import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[2]))

from parity.engine import AGENT
from parity.play import play, verdict
from parity.rows import ROWS

pytestmark = pytest.mark.netns(limit=600)

QUICK = [row for row in ROWS.values() if row.quick and not row.guest]


@pytest.fixture(scope="module")
def played():
    """All of them at the same time: they mostly wait."""
    with ThreadPoolExecutor(8) as pool:
        yield {row.name: pool.submit(play, row, ("debian12", AGENT)) for row in QUICK}


@pytest.mark.parametrize("row", QUICK, ids=lambda row: row.name)
def test_row(row, played) -> None:
    result = played[row.name].result()
    print(result.logs)
    assert not verdict(row, result)
