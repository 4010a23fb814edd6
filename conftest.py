# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the checkout importable: ansible_collections.lvs.cluster (by a link), lvs_agent, and wheels beside it."""

from __future__ import annotations

import os
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parent
LINK = ROOT / ".ansible" / "collections" / "ansible_collections" / "lvs" / "cluster"


def link() -> pathlib.Path:
    """Put the link in place when it is not there; the folder to search for collections."""
    if ROOT.parts[-3:] == LINK.parts[-3:]:  # as ansible-test wants it
        return ROOT.parents[2]
    if not LINK.is_symlink():
        LINK.parent.mkdir(parents=True, exist_ok=True)
        try:
            LINK.symlink_to(os.path.relpath(ROOT, LINK.parent), target_is_directory=True)
        except FileExistsError:  # another test process was first
            pass
    return LINK.parents[2]


collections = link()
INSTALLED = ("pyroute2-", "voluptuous-")  # in the virtual environment, whose compiled files load faster than a wheel
wheels = [wheel for wheel in sorted(ROOT.glob("agent/*.whl")) if not wheel.name.startswith(INSTALLED)]
AGENT_PATH = ":".join(map(str, (ROOT / "agent", collections, *wheels)))
"""PYTHONPATH for this checkout's agent."""
for folder in (collections, ROOT / "agent", ROOT / "tools", *wheels):
    if str(folder) not in sys.path:
        sys.path.insert(0, str(folder))
os.environ["ANSIBLE_COLLECTIONS_PATH"] = str(collections)
pytest_plugins = ["testrun.plugin"]

if __name__ == "__main__":
    print(AGENT_PATH if "--agent-path" in sys.argv else collections)
