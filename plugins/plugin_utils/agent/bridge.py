# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds keywords that lvs-agent does not support, on the controller.

It calls the agent's own functions from agent/lvs_agent of the installed collection, so that a playbook and the agent
refuse the same files.
"""

from __future__ import annotations

import contextlib
import importlib
import importlib.util
import pathlib
import sys
import typing as t

from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.ignored import ignored

if t.TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, model

PACKAGE = "lvs_agent"
FOLDER = pathlib.Path(__file__).absolute().parents[3] / "agent" / PACKAGE


def unsupported(document: model.Document, file: str) -> list[Finding]:
    """Errors for what the agent would refuse in this document, and warnings for what it would ignore."""
    _load()
    found: list[Finding] = []
    for name in ("plan.vrrp", "plan.checks"):
        found += importlib.import_module(f"{PACKAGE}.{name}").unsupported(document, file)
    return found + ignored(document, file)


def preload() -> None:
    """Import the modules that `unsupported` needs.

    Action plugins call this when they are loaded. That happens once a play, in Ansible's main process; the worker
    processes for each host and task are forked from it and need no import of their own.
    """
    with contextlib.suppress(ImportError):  # the function that needs the module reports the error
        for name in ("plan.vrrp", "plan.checks"):
            agent(name)


def agent(module: str) -> t.Any:
    """Import a module of the agent, by its name in the package."""
    _load()
    return importlib.import_module(f"{PACKAGE}.{module}")


def _load() -> None:
    """Make the agent's package importable without changing sys.path."""
    if PACKAGE in sys.modules:
        return
    spec = importlib.util.spec_from_file_location(
        PACKAGE, FOLDER / "__init__.py", submodule_search_locations=[str(FOLDER)]
    )
    if spec is None or spec.loader is None:
        raise ImportError(f"{FOLDER} is missing: this installation of the collection lvs.cluster is not whole")
    package = importlib.util.module_from_spec(spec)
    sys.modules[PACKAGE] = package
    spec.loader.exec_module(package)
