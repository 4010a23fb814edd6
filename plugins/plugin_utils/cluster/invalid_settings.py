# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the settings whose values a role would refuse, before Ansible prints them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import is_nested, quote_value, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.settings import SCALAR_FORMS, read_options
from jinja2 import UndefinedError


def find_invalid_choices(host: str, role: str, variables: Mapping[str, Any]) -> Iterator[str]:
    """Yield an error for each value that the role would refuse.

    A block that is indented under the wrong variable may have a password, and Ansible's own error would print it.
    """
    for name, option in read_options(role).items():
        if "choices" in option:
            form = f"one of {', '.join(option['choices'])}"
        elif not (form := SCALAR_FORMS.get(option["type"], "")):
            continue
        try:
            value = variables.get(name)
        except (AnsibleError, UndefinedError):
            if "choices" in option:
                raise
            continue  # only a play on the host may know it
        is_unknown = isinstance(value, str) and "choices" in option and value not in option["choices"]
        if is_nested(value) and value:
            yield f"{host}: {name}: {shape_of(value)} does not belong here\n  help: write {form}"
        elif is_unknown and not str(value).startswith("__omit_place_holder__"):
            yield f"{host}: {name}: {quote_value(value)} is not a valid value\n  help: write {form}"
