# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent as a play installs it, in a folder of its own: unpacked, compiled, started without site packages."""

from __future__ import annotations

import io
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / ".ansible" / "collections")]


def build() -> Path:
    """The folder with the compiled files. It is kept for each version, because compiling takes long in a guest."""
    from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
    from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive

    data, version = archive.build(ROOT)
    kept = ROOT / ".cache" / "bench" / "agent"
    if not (kept / version).exists():
        shutil.rmtree(kept, ignore_errors=True)
        kept.mkdir(parents=True)
        new = Path(tempfile.mkdtemp(dir=kept))
        zipfile.ZipFile(io.BytesIO(data)).extractall(new)
        compiling = ("-IS", "-m", "compileall", "-q", "-q", "--invalidation-mode", "unchecked-hash", str(new))
        subprocess.run([layout.SYSTEM_PYTHON, *compiling], check=False)  # parts of the libraries are for other releases
        new.chmod(0o755)
        new.rename(kept / version)
    return kept / version


def agent(folder: Path) -> str:
    """Put it there; the path of the program."""
    from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout

    subprocess.run(["cp", "-rT", str(build()), str(folder)], check=True)
    program = folder / "lvs-agent"
    program.write_text(layout.launcher(layout.SYSTEM_PYTHON).replace(layout.CURRENT, str(folder)))
    program.chmod(0o755)
    return str(program)


def install_from(tree: Path, folder: Path) -> str:
    """As `agent`, for another checkout or export, by its own code."""
    code = "import packaged, pathlib, sys; print(packaged.agent(pathlib.Path(sys.argv[1])))"
    command = [sys.executable, "-c", code, str(folder)]
    return subprocess.run(
        command, cwd=tree / "tests" / "bench", check=True, stdout=subprocess.PIPE, text=True
    ).stdout.strip()
