# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the user's mappings before they are validated, and collects the findings of one expansion; pure.

`written` is a mapping as the user wrote it, and `config` is the long form that is being built. A path names a value for
a finding, as in lvs_cluster.services[0].port. `block_class` is the class of the model that declares a block's keywords.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block


class Context:
    """What all steps of one expansion share: the engine, and the errors and warnings so far.

    root: the name of the variable, with which each path begins.
    short_paths: for a path in the long form, the path at which the user wrote that value. A finding shows the latter.
    """

    def __init__(self, root: str, *, has_keepalived: bool) -> None:
        self.root = root
        self.has_keepalived = has_keepalived
        self.errors: list[Finding] = []
        self.warnings: list[Finding] = []
        self.short_paths: dict[str, str] = {}

    def refuse(self, code: str, path: str, message: str, remedy: str) -> None:
        """Add an error."""
        self.errors.append(Finding(ERROR, code, message, remedy, path=path))

    def warn(self, code: str, path: str, message: str, remedy: str) -> None:
        """Add a warning."""
        self.warnings.append(Finding(WARNING, code, message, remedy, path=path))

    def append_block(self, config: Block, keyword: str, block: Block, short_path: str) -> str:
        """Add a block after the user's blocks of that keyword, and return its path in the long form."""
        plural = f"{keyword}es" if keyword.endswith("s") else f"{keyword}s"
        key = keyword if keyword in config else plural
        earlier_blocks = habits.as_list(config.get(key) or None)
        config[key] = [*earlier_blocks, block]
        long_path = f"{self.root}.{key}[{len(earlier_blocks)}]"
        self.short_paths[long_path] = short_path
        return long_path


def list_with_paths(value: object, path: str) -> list[tuple[Any, str]]:
    """Return each item of a list with its path. A single value counts as a list with one item, and None as empty."""
    if isinstance(value, (list, tuple)):
        return [(item, f"{path}[{number}]") for number, item in enumerate(value)]
    return [] if value is None else [(value, path)]


def list_keywords(block_class: type) -> list[str]:
    """Return all spellings of the keys of a long-form block."""
    keys = find_keys(block_class)
    return [*keys.heads, *keys.by_name]


def override(defaults: Block, written: Block, block_class: type) -> Block:
    """Return the defaults updated with the user's keywords. A synonym replaces a default too: lb_algo, lvs_sched."""
    written_keys = normalize_keys(written, block_class)
    merged = {**defaults, **written}
    for key in defaults.keys() - written.keys():
        if _normalize_key(key, block_class) in written_keys:
            del merged[key]
    return merged


def _normalize_key(key: str, block_class: type) -> str:
    """Return the canonical name of a keyword. The name of a check, or an unknown key, stays as it is."""
    keyword, check, _is_legacy = find_keys(block_class).by_name.get(key, (None, None, False))
    return keyword.attribute if keyword and not check else key


def normalize_keys(written: Block, block_class: type) -> Block:
    """Return the keywords under their canonical names, such as lvs_sched for lb_algo."""
    return {_normalize_key(key, block_class): value for key, value in written.items()}


def get_options(written: Block, keyword: str) -> Block:
    """Return the mapping under a keyword, or {} if the value is missing or no mapping."""
    options = written.get(keyword)
    return options if isinstance(options, dict) else {}


def get_global_defs(config: Block) -> Block:
    """Return the keywords of global_defs."""
    return get_options(config, "global_defs")


def set_global_defs(config: Block, global_defs: Block) -> None:
    """Replace global_defs, unless the user's value is no mapping. That value stays, so that validation refuses it."""
    if isinstance(config.get("global_defs") or {}, dict):
        config["global_defs"] = global_defs


def has_any(written: Block, *keys: str) -> bool:
    """Return whether the mapping itself has one of these keys, with any value."""
    return not written.keys().isdisjoint(keys)


def has_nested_key(value: object, *keys: str) -> bool:
    """Return whether a mapping, or any mapping inside it, has one of these keys."""
    if isinstance(value, dict):
        return has_any(value, *keys) or has_nested_key(list(value.values()), *keys)
    return isinstance(value, (list, tuple)) and any(has_nested_key(part, *keys) for part in value)


def is_on(value: object) -> bool:
    """Return whether a keyword's value is present, and is neither zero nor false."""
    return value not in (None, 0, "0") and not is_false(value)


def is_false(value: object) -> bool:
    """Return whether the value is an explicit false, "no", "off" or the like. None and 0 are not."""
    return habits.truth(value) is False
