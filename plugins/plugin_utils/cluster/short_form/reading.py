# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the findings of one expansion, and remembers where the user wrote each value."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import PathFinding, habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import mask_key
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import GONE, homes
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import nearest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import hints

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block


class Reading:
    """root: the name of the variable. places: the path in the short form, by the path in the long form."""

    def __init__(self, root: str, *, has_keepalived: bool) -> None:
        self.root = root
        self.has_keepalived = has_keepalived
        self.findings: list[PathFinding] = []
        self.warnings: list[PathFinding] = []
        self.places: dict[str, str] = {}

    def refuse(self, code: str, path: str, message: str, remedy: str) -> None:
        """Add an error."""
        self.findings.append(PathFinding(ERROR, code, message, remedy, path))

    def warn(self, code: str, path: str, message: str, remedy: str) -> None:
        """Add a warning."""
        self.warnings.append(PathFinding(WARNING, code, message, remedy, path))

    def check_keys(self, written: Block, path: str, own: Collection[str], others: Collection[str]) -> None:
        """Refuse misspelt keys, and empty ones among `own`. The reader explains a keyword in the wrong block."""
        for key, value in written.items():
            if key in own:
                if value is None or habits.is_blank(value):
                    self.refuse("empty-value", f"{path}.{key}", "it has no value", "write one, or remove the key")
            elif key in others or key in GONE:
                continue
            elif remedy := hints.advise_on_key(key, written, own):
                code = "misplaced-keyword" if key in homes() else "unknown-keyword"
                self.refuse(code, f"{path}.{key}", f"there is no '{key}' here", remedy)
            elif key not in homes():
                # In {password: a,b}, YAML takes the end of the secret for a key.
                shown = "..." if value is None and "password" in written else mask_key(key)
                meant = nearest(key, (*own, *others))
                remedy = f"did you mean '{meant}'?" if meant else f"write {', '.join(own)}, or a long-form keyword"
                self.refuse("unknown-keyword", f"{path}.{shown}", f"there is no '{shown}' here", remedy)

    def append_block(self, config: Block, keyword: str, block: Block, origin: str) -> str:
        """Add a block after the user's blocks of that keyword, and return its path. origin: what it stands for."""
        key = keyword if keyword in config else f"{keyword}s"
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
    replaced = {get_attribute(key, block) for key in written}
    merged = {**defaults, **written}
    for key in defaults.keys() - written.keys():
        if get_attribute(key, block) in replaced:
            del merged[key]
    return merged


def get_attribute(key: str, block: type) -> str:
    """Return the one name of a keyword that has several spellings, such as lb_algo for lvs_sched."""
    keyword, check, _is_legacy = find_keys(block).by_name.get(key, (None, None, False))
    return keyword.attribute if keyword and not check else key


def is_on(value: object) -> bool:
    """Return whether a keyword is present, and not switched off."""
    return value not in (None, 0, "0") and habits.truth(value) is not False
