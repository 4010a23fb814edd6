# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every file of the parity ledger: exporters read the same in the dumps of Debian's keepalived and of the agent."""

from __future__ import annotations

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TYPE_CHECKING, Any

import exporters
import pytest

sys.path.append(str(Path(__file__).parents[2]))

from parity import guest
from parity.engine import AGENT, ENGINES
from parity.rows import ROWS
from parity.stage import Stage

if TYPE_CHECKING:
    from parity.row import Row

PLACES = {False: pytest.mark.netns(limit=1500), True: pytest.mark.uml(limit=1500, mem="1500M")}
"""By whether the row needs a guest."""
AT_ONCE = 2 if os.environ.get("LAB") == "uml" else 6
PATIENCE = 30.0
"""Seconds in which both have to show the same."""
DUMP = """
for name in DATA STATS JSON; do kill -$(keepalived --signum=$name) "$(cat /run/engine.pid)"; done
if grep -q '^ *virtual_server ' $conf && ! grep -q vrrp_instance $conf; then last=_check.data; else last=.json; fi
patiently test -s /tmp/keepalived$last
sleep 0.2
"""
FILES = {row.conf: row for row in sorted(ROWS.values(), key=lambda row: not row.differs)}
"""One row with each file; if there is a choice, one in which the agent does not differ on purpose."""
AS_NEWER = {"script-bare-command", "script-bare-command-secure"}
"""The two releases of keepalived differ, and the agent does what the newer one does."""
EXPECTED = {"script-without-shebang": "keepalived.data, scripts:\n  keepalived {'chk': 'GOOD'}\n  agent      {}"}
"""The agent leaves out a script that it cannot run."""
SERVED_OTHERWISE = {"process", "strict-no-nft", "peer-with-prefix"}
"""The dumps show another state or address, for the reason that the ledger gives."""


def parts(stage: Stage) -> dict[str, Any]:
    """What exporters read of a running director, nothing of one that has ended."""
    folder = stage.director.root / "tmp"
    if stage.director.read("ended"):
        return {"ended": True}
    stage.director.sh(DUMP)
    dumps: dict[str, Any] = {}
    for name, kinds in (
        ("keepalived.data", (exporters.data, exporters.scripts)),
        ("keepalived.stats", (exporters.stats,)),
        ("keepalived.json", (exporters.as_json,)),
    ):
        path = folder / name
        text = path.read_text(errors="surrogateescape") if path.exists() else None
        for kind in kinds:
            dumps[f"{name}, {kind.__name__}"] = None if text is None else kind(text)
    counted = dumps["keepalived.stats, stats"]
    if counted is not None:  # how many adverts were sent depends on the moment
        dumps["keepalived.stats, stats"] = {name: sorted(labels) for name, labels in counted.items()}
    return dumps


def compared(row: Row) -> list[str]:
    """Start both with the row's file; list what stays different."""
    with ThreadPoolExecutor(2) as pool:
        engines = ("debian13" if row.name in AS_NEWER else "debian12", AGENT)
        stages = list(pool.map(lambda name: Stage(row, ENGINES[name]), engines))
        try:
            list(pool.map(lambda stage: stage.step(row.play[0]), stages))
            end = time.monotonic() + PATIENCE
            while True:
                theirs, ours = pool.map(parts, stages)
                if row.differs and "status" in row.differs.aspects and ("ended" in theirs) != ("ended" in ours):
                    return []  # one of them refuses the file, as the ledger says, and writes no dumps
                if theirs == ours or time.monotonic() > end:
                    break
            unlike = [name for name in {**theirs, **ours} if theirs.get(name) != ours.get(name)]
            return [f"{name}:\n  keepalived {theirs.get(name)}\n  agent      {ours.get(name)}" for name in unlike]
        finally:
            for stage in stages:
                stage.close()


@pytest.fixture(scope="module")
def futures(request):
    """All of them at the same time: they mostly wait."""
    guest.prepare()
    with ThreadPoolExecutor(AT_ONCE) as pool:
        names = [item.callspec.params["name"] for item in request.session.items]
        yield {name: pool.submit(compared, ROWS[name]) for name in names}


@pytest.mark.parametrize("name", [pytest.param(row.name, marks=PLACES[row.guest]) for row in FILES.values()])
def test_exporters_read_the_same(futures, name) -> None:
    if name in SERVED_OTHERWISE:
        assert ROWS[name].differs
        assert futures[name].result()
    else:
        assert "\n".join(futures[name].result()) == EXPECTED.get(name, "")
