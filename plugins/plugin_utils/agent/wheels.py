# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The libraries that travel with the collection, as wheels in agent/. The controller needs none of them installed."""

from __future__ import annotations

import builtins
import importlib
import pathlib
import re
import zipfile
from collections.abc import Sequence
from types import ModuleType
from typing import Any

FOLDER = pathlib.Path(__file__).absolute().parents[3] / "agent"
VOLUPTUOUS = "voluptuous-0.16.0-py3-none-any.whl"
HTTP2 = ("h2-4.3.0-py3-none-any.whl", "hpack-4.1.0-py3-none-any.whl", "hyperframe-6.1.0-py3-none-any.whl")
DNSPYTHON = "dnspython-2.7.0-py3-none-any.whl"
WHEELS = ("pyroute2-0.9.8-py3-none-any.whl", "jeepney-0.10.0-py3-none-any.whl", VOLUPTUOUS, *HTTP2, DNSPYTHON)


def import_library(wheel: str, oldest: tuple[int, ...]) -> ModuleType:
    """Return the installed package if it has at least the version `oldest`, or else a private copy from the wheel."""
    package = wheel.partition("-")[0]
    try:
        installed = importlib.import_module(package)
    except ImportError:
        return _PrivateCopy(wheel).load(package)
    version = tuple(map(int, re.findall(r"\d+", getattr(installed, "__version__", ""))))
    return installed if version >= oldest else _PrivateCopy(wheel).load(package)


class _PrivateCopy:
    """Loads the modules of a wheel without entering them in sys.modules, where other collections would find them.

    A library imports its own modules by their absolute names, also in functions. So each gets our `__import__`.
    """

    def __init__(self, wheel: str) -> None:
        self._package, self._path = wheel.partition("-")[0], FOLDER / wheel
        if not self._path.is_file():
            raise ImportError(f"{self._path} is missing: this installation of the collection lvs.cluster is incomplete")
        with zipfile.ZipFile(self._path) as archive:
            self._sources = {
                name.removesuffix(".py").removesuffix("/__init__").replace("/", "."): (name, archive.read(name))
                for name in archive.namelist()
                if name.endswith(".py")
            }
        self._modules: dict[str, ModuleType] = {}

    def load(self, name: str) -> ModuleType:
        """Return a module of the wheel."""
        if name not in self._modules:
            module = self._modules[name] = ModuleType(name)
            vars(module)["__builtins__"] = {**vars(builtins), "__import__": self._import}
            parent, _dot, child = name.rpartition(".")
            if parent:
                setattr(self.load(parent), child, module)
            file, source = self._sources[name]
            exec(compile(source, str(self._path / file), "exec", dont_inherit=True), vars(module))  # noqa: S102
        return self._modules[name]

    def _import(self, name: str, scope: Any, local: Any, names: Sequence[str] | None, level: int) -> ModuleType:
        if name not in self._sources:
            return builtins.__import__(name, scope, local, names or (), level)
        module = self.load(name)
        for child in names or ():
            if f"{name}.{child}" in self._sources:
                self.load(f"{name}.{child}")
        return module if names else self.load(self._package)
