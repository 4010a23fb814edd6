# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The libraries that travel with the collection, as wheels in agent/. The controller needs none of them installed."""

from __future__ import annotations

import importlib
import pathlib
import sys
import zipimport

FOLDER = pathlib.Path(__file__).absolute().parents[3] / "agent"
VOLUPTUOUS = "voluptuous-0.16.0-py3-none-any.whl"
HTTP2 = ("h2-4.3.0-py3-none-any.whl", "hpack-4.1.0-py3-none-any.whl", "hyperframe-6.1.0-py3-none-any.whl")
WHEELS = ("pyroute2-0.9.8-py3-none-any.whl", "jeepney-0.9.0-py3-none-any.whl", VOLUPTUOUS, *HTTP2)


def load_library(wheel: str) -> None:
    """Import the package of a wheel, unless this process has it already. sys.path is the same afterwards."""
    package, path = wheel.partition("-")[0], FOLDER / wheel
    if package in sys.modules:
        return
    if not path.is_file():
        raise ImportError(f"{path} is missing: this installation of the collection lvs.cluster is incomplete")
    # Ansible's path hook claims every path below a folder of collections, and cannot read archives.
    for entry in (str(path), str(path / package)):
        sys.path_importer_cache[entry] = zipimport.zipimporter(entry)
    sys.path.insert(0, str(path))
    try:
        importlib.import_module(package)
    finally:
        sys.path.remove(str(path))
