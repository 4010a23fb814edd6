# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the findings of one expansion, and remembers where the user wrote each value."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block


class Reading:
    """The errors and warnings of one expansion, and what all its parts need to know.

    root: the name of the variable. places: the path in the short form, by the path in the long form.
    """

    def __init__(self, root: str, *, has_keepalived: bool) -> None:
        self.root = root
        self.has_keepalived = has_keepalived
        self.errors: list[Finding] = []
        self.warnings: list[Finding] = []
        self.places: dict[str, str] = {}

    def refuse(self, code: str, path: str, message: str, remedy: str) -> None:
        """Add an error."""
        self.errors.append(Finding(ERROR, code, message, remedy, path=path))

    def warn(self, code: str, path: str, message: str, remedy: str) -> None:
        """Add a warning."""
        self.warnings.append(Finding(WARNING, code, message, remedy, path=path))

    def append_block(self, config: Block, keyword: str, block: Block, origin: str) -> str:
        """Add a block after the user's blocks of that keyword, and return its path. origin: what it stands for."""
        plural = f"{keyword}es" if keyword.endswith("s") else f"{keyword}s"
        key = keyword if keyword in config else plural
        config[key] = [*habits.as_list(config.get(key) or None), block]
        path = f"{self.root}.{key}[{len(config[key]) - 1}]"
        self.places[path] = origin
        return path


def list_items(value: object, path: str) -> list[tuple[Any, str]]:
    """Return the items of a list with their paths. One value stands for a list of it."""
    if isinstance(value, (list, tuple)):
        return [(item, f"{path}[{number}]") for number, item in enumerate(value)]
    return [] if value is None else [(value, path)]


def list_keywords(block: type) -> list[str]:
    """Return all spellings of the keys of a long-form block."""
    keys = find_keys(block)
    return [*keys.heads, *keys.by_name]


def override(defaults: Block, written: Block, block: type) -> Block:
    """Return the defaults with the user's keywords in their place, however these are spelt."""
    respelt = respell(written, block)
    merged = {**defaults, **written}
    for key in defaults.keys() - written.keys():
        if _get_usual_spelling(key, block) in respelt:
            del merged[key]
    return merged


def _get_usual_spelling(key: str, block: type) -> str:
    """Return the one name of a keyword of this block. A check or an unknown key stays as it is."""
    keyword, check, _is_legacy = find_keys(block).by_name.get(key, (None, None, False))
    return keyword.attribute if keyword and not check else key


def respell(written: Block, block: type) -> Block:
    """Return the keywords under their one name, such as lvs_sched for lb_algo. The long form keeps the user's."""
    return {_get_usual_spelling(key, block): value for key, value in written.items()}


def get_options(written: Block, word: str) -> Block:
    """Return the mapping under a key, or an empty one if it has anything else."""
    options = written.get(word)
    return options if isinstance(options, dict) else {}


def get_settings(config: Block) -> Block:
    """Return the keywords of global_defs."""
    return get_options(config, "global_defs")


def replace_settings(config: Block, settings: Block) -> None:
    """Replace the keywords of global_defs. If the user's are no mapping, they stay, so that the reader refuses them."""
    if isinstance(config.get("global_defs") or {}, dict):
        config["global_defs"] = settings


def has_any(written: Block, *keys: str) -> bool:
    """Return whether the mapping itself has one of these keys, with any value."""
    return not written.keys().isdisjoint(keys)


def has_key(value: object, *keys: str) -> bool:
    """Return whether a mapping, or any mapping inside it, has one of these keys."""
    if isinstance(value, dict):
        return has_any(value, *keys) or has_key(list(value.values()), *keys)
    return isinstance(value, (list, tuple)) and any(has_key(part, *keys) for part in value)


def is_on(value: object) -> bool:
    """Return whether a keyword is present, and not switched off."""
    return value not in (None, 0, "0") and habits.truth(value) is not False
