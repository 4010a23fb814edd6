# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables that users set for a cluster, and the mistakes in their names and values."""

from __future__ import annotations

import functools
from collections import Counter
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import nearest
from ansible_collections.lvs.cluster.plugins.module_utils.host.connection_table import MAX_BITS, MIN_BITS
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import service as load_agent
from ansible_collections.lvs.cluster.plugins.module_utils.real_server import request

_ROLES = Path(__file__).parents[3] / "roles"
OF_PLAYBOOKS = {
    "lvs_accept_forecast": {"type": "bool"},
    "lvs_clusters": {"type": "list"},
    "lvs_find_real_servers": {"type": "bool"},
    "lvs_ignore_findings": {"type": "list"},
    "lvs_lock": {"type": "bool"},
    "lvs_probe": {"type": "bool"},
    "lvs_probe_hosts": {"type": "list"},
    "lvs_real_server": {"type": "dict"},
    "lvs_require_serving": {"type": "bool"},
    "lvs_strict": {"type": "bool"},
    "lvs_verify_ports": {"type": "list"},
}
"""The settings that no role declares, in the form of an argument specification."""
SUBOPTIONS: dict[str, dict[str, Any]] = {
    "real_server_clusters": request.OPTIONS["clusters"]["options"],
    "real_server_load_agent_settings": load_agent.OPTIONS,
}
"""The keys of the variables that a role passes to an option of a module."""
_MAX_EXTRA_LETTERS = 2


@functools.cache
def read_options(role: str, entry_point: str = "variables") -> dict[str, Any]:
    """Return the argument specification of a role."""
    text = (_ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8")
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    return dict(yaml.load(text, loader)["argument_specs"][entry_point]["options"])  # noqa: S506 - both are safe


def list_options(role: str) -> dict[str, Any]:
    """Return a role's argument specification, with the limits that only its code knows."""
    limits: dict[str, dict[str, object]] = {
        "director_conn_tab_bits": {"choices": [0, *range(MIN_BITS, MAX_BITS + 1)]},
        "lvs_open_ports": {"type": "bool"},
        **{name: {"options": options} for name, options in SUBOPTIONS.items()},
    }
    return {name: {**option, **limits.get(name, {})} for name, option in read_options(role).items()}


@functools.cache
def list_names() -> frozenset[str]:
    """Return the names of all settings."""
    return frozenset([*read_options("director"), *read_options("real_server"), *OF_PLAYBOOKS])


def list_names_of_servers() -> list[str]:
    """Return the settings that are read of a real server."""
    own = [name for name in list_names() if name.startswith("real_server_")]
    return ["lvs_address", "lvs_real_server", "lvs_container", *own]


def warn_of_misspelt_names(names: Collection[str]) -> Iterator[str]:
    """Warn of variables that resemble a setting. names: those of a host that no setting uses."""
    for name in names:
        meant = _find_meant_name(name)
        if meant:
            yield (
                f"{name}: warning[unknown-variable]: this variable has no effect on the cluster\n"
                f"  help: did you mean {meant}?"
            )


@functools.cache
def _find_meant_name(name: str) -> str | None:
    """A long shared prefix would make any two names similar, so only a slip of one or two letters counts."""
    names = frozenset(read_options("drill")) if name.startswith("dril") else list_names()
    if name in names or not name.lower().startswith(("lv", "lsv", "dir", "dri", "real")):
        return None
    similar = []
    for known in sorted(names):
        typed, meant = Counter(name.lower()), Counter(known)
        if sum((typed - meant).values()) + sum((meant - typed).values()) <= _MAX_EXTRA_LETTERS:
            similar.append(known)
    return nearest(name, similar)
