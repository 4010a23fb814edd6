# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unpacks and compiles a version of the agent. Few runs need this file, whose imports take time."""

from __future__ import annotations

import glob
import gzip
import hashlib
import io
import os
import shutil
import subprocess
import tempfile
import zipfile
import zlib

from . import layout
from .install_io import PackageError, interpreter


def unpack(archive: str, digest: str) -> None:
    """Unpack and compile a version next to the others. Raises PackageError if the archive has another digest.

    archive: the path of its gzip.
    """
    try:
        with gzip.open(archive) as file:
            data = file.read()
    except (gzip.BadGzipFile, EOFError, zlib.error) as error:
        raise PackageError(f"the archive arrived damaged: {error}") from error
    unpack_data(data, digest)


def unpack_data(data: bytes, digest: str) -> None:
    """As `unpack`, for the archive itself."""
    actual = hashlib.sha256(data).hexdigest()
    if not actual.startswith(digest):
        raise PackageError(f"the archive arrived damaged: its digest is {actual}, not {digest}")
    write_version(data, layout.version_directory(digest), layout.step_program(interpreter().path, digest))
    _copy_packaged_versions()


def write_version(archive: bytes, directory: str, step_program: str = "") -> None:
    """Unpack and compile an archive. The directory gets its name only when it is complete and on the disk."""
    top = os.path.dirname(directory)
    os.makedirs(top, exist_ok=True)
    os.chmod(top, 0o755)  # noqa: S103 - all users can read programs, whatever the umask
    place = tempfile.mkdtemp(dir=top, prefix=".new-")
    try:
        with zipfile.ZipFile(io.BytesIO(archive)) as opened:
            opened.extractall(place)
        compile_files(place, directory)
        for folder, _folders, files in os.walk(place):
            os.chmod(folder, 0o755)  # noqa: S103
            for name in files:
                os.chmod(os.path.join(folder, name), 0o644)
        if step_program:
            with open(f"{place}/{layout.STEP_PROGRAM}", "w", encoding="utf-8") as program:
                program.write(step_program)
                os.fchmod(program.fileno(), 0o755)
        _sync_file_system(place)
        shutil.rmtree(directory, ignore_errors=True)
        os.rename(place, directory)
    except BaseException:
        shutil.rmtree(place, ignore_errors=True)
        raise


def _copy_packaged_versions() -> None:
    """Copy the Debian package's versions before the first play takes over, so that its change can be reverted."""
    if os.path.lexists(layout.CURRENT):
        return
    for source in glob.glob(f"{layout.PACKAGED_TOP}/*"):
        directory = layout.version_directory(os.path.basename(source))
        if os.path.islink(source) or os.path.exists(directory):
            continue
        place = tempfile.mkdtemp(dir=layout.TOP, prefix=".new-")
        shutil.copytree(source, place, dirs_exist_ok=True)
        _sync_file_system(place)
        os.rename(place, directory)


def _sync_file_system(folder: str) -> None:
    """Write the file system of a folder to disk. An fsync for each of 1,500 files would take a slow disk a minute."""
    done = subprocess.run(  # pylint: disable=ansible-bad-function
        ["sync", "-f", folder], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False
    )
    if done.returncode:
        raise PackageError(f"the agent could not be written to disk: {done.stdout.decode(errors='replace').strip()}")


def compile_files(place: str, later: str) -> None:
    """Compile the files in `place` with the Python that will run them. `later` is their final directory.

    The files of a version never change. They are therefore compiled as unchecked, so that Python does not check them at
    each start.
    """
    words = [interpreter().path, "-IS", "-m", "compileall", "-f", "-q", "-q", "-s", place, "-p", later]
    done = subprocess.run(  # pylint: disable=ansible-bad-function
        [*words, "--invalidation-mode", "unchecked-hash", place],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        check=False,
    )
    if not os.path.isdir(f"{place}/__pycache__"):
        raise PackageError(f"{words[0]} could not compile the agent: {done.stdout.decode(errors='replace').strip()}")
