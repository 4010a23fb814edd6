# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's only way into the agent's code, in agent/lvs_agent of the installed collection.

A playbook calls the agent's own functions, so that both refuse the same files and expect the same table. Action plugins
import this module once a play, in Ansible's main process; the workers for each host and task inherit it.
"""

from __future__ import annotations

import importlib
import importlib.util
import pathlib
import sys
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONTROL_SOCKET

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from lvs_agent.checks.outcome import Outcome
    from lvs_agent.plan.checkers import CheckKey

PACKAGE = "lvs_agent"
FOLDER = pathlib.Path(__file__).absolute().parents[3] / "agent" / PACKAGE


def _register_package() -> None:
    """Make the agent's package importable without changing sys.path."""
    if PACKAGE in sys.modules:
        return
    spec = importlib.util.spec_from_file_location(
        PACKAGE, FOLDER / "__init__.py", submodule_search_locations=[str(FOLDER)]
    )
    if spec is None or spec.loader is None or not FOLDER.is_dir():
        raise ImportError(f"{FOLDER} is missing: this installation of the collection lvs.cluster is incomplete")
    package = importlib.util.module_from_spec(spec)
    sys.modules[PACKAGE] = package
    spec.loader.exec_module(package)


_register_package()

from lvs_agent.checks.protocols.misc import MiscCheck
from lvs_agent.config.comparison import note_obstacles
from lvs_agent.config.load import unsupported
from lvs_agent.convert import conversion, names
from lvs_agent.dns_pool.records import LOOKUP_TIMEOUT
from lvs_agent.finishing import departure
from lvs_agent.ipvs import restore
from lvs_agent.ipvs.diff import Verb
from lvs_agent.measure import record as probe_times
from lvs_agent.peers import reach
from lvs_agent.plan import (
    changed_checks,
    checks,
    devices,
    dns_pools,
    probe_targets,
    table_diff,
    track_checks,
    tracking,
    vrrp_limits,  # or `unsupported` would import it anew in every worker
)
from lvs_agent.tracker_process import hold
from lvs_agent.vrrp.track import in_group

__all__ = [
    "LOOKUP_TIMEOUT",
    "MiscCheck",
    "Verb",
    "changed_checks",
    "checks",
    "conversion",
    "departure",
    "devices",
    "dns_pools",
    "hold",
    "in_group",
    "names",
    "note_obstacles",
    "probe_targets",
    "probe_times",
    "reach",
    "restore",
    "run_checks_once",
    "table_diff",
    "track_checks",
    "tracking",
    "unsupported",
    "vrrp_limits",
    "write_conntrackd_file",
]


def write_conntrackd_file(interface: str, address: str, partner: str, own_addresses: list[str]) -> tuple[str, str]:
    """Return the path and the text of the file that a director's agent writes for conntrack_sync."""
    from lvs_agent.conntrackd import settings  # noqa: PLC0415 - few clusters need it

    folder = pathlib.PurePosixPath(CONTROL_SOCKET).parent
    text = settings.write_file(settings.Path(interface, address, partner), str(folder), own_addresses)
    return f"{folder}/{settings.FILE}", text


def run_checks_once(document: model.Document) -> dict[CheckKey, Outcome]:
    """Run the health checks of a file from this process."""
    from lvs_agent.prove import run_once  # noqa: PLC0415 - it needs Linux, and a controller may have macOS

    return run_once.run_checks_once(document)
