# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent as a play installs it, in a folder of its own: unpacked, compiled, started without site packages."""

from __future__ import annotations

import io
import subprocess
import sys
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / ".ansible" / "collections")]


def agent(folder: Path) -> str:
    """Put it there; the path of the program."""
    from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
    from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive

    zipfile.ZipFile(io.BytesIO(archive.build(ROOT).data)).extractall(folder)
    compiling = ("-IS", "-m", "compileall", "-q", "-q", "--invalidation-mode", "unchecked-hash", str(folder))
    subprocess.run([layout.SYSTEM_PYTHON, *compiling], check=False)  # parts of the libraries are for other releases
    program = folder / "lvs-agent"
    program.write_text(layout.launcher(layout.SYSTEM_PYTHON).replace(layout.CURRENT, str(folder)))
    program.chmod(0o755)
    return str(program)
