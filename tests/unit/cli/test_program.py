# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A running agent says which version it is by its folder; a play restarts it where that is not the one installed."""

from __future__ import annotations

from pathlib import Path

import lvs_agent
from lvs_agent.parent import status


def test_the_folder_that_has_the_package():
    assert Path(status.PROGRAM, "lvs_agent", "__init__.py").samefile(lvs_agent.__file__)
