# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the long form as a file of variables that can take the place of the short form; pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import masking

_HIDDEN = "{{ undef(hint='write the secret here, or the variable of your vault') }}"
"""A play stops at it. With asterisks instead, it would install a wrong password."""


class _Template(str):
    """A text that Ansible is to evaluate."""

    __slots__ = ()


class _Dumper(yaml.SafeDumper):
    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002 - PyYAML's name
        return True

    def represent_data(self, data: Any) -> Any:
        if isinstance(data, _Template):
            return self.represent_scalar("tag:yaml.org,2002:str", str(data), style='"')
        if isinstance(data, str):
            text = "".join(data)  # Ansible has subclasses
            return self.represent_scalar("!unsafe", text) if _is_template(text) else self.represent_str(text)
        if isinstance(data, (int, float)) and not isinstance(data, bool):
            return super().represent_data(data + 0)
        return super().represent_data(data)


def format_variables(variables: Mapping[str, object], written: object, evaluated: object) -> str:
    """Return the variables as YAML. A secret appears as the template that it came from, and never as its value.

    written, evaluated: the short form with its templates, and with their values.
    """
    hidden = _hide_secrets(dict(variables), _pair_templates(written, evaluated), is_secret=False)
    return yaml.dump(hidden, Dumper=_Dumper, sort_keys=False, width=120, allow_unicode=True)


def _pair_templates(written: object, evaluated: object) -> dict[str, str]:
    """Return the templates by their values."""
    templates = {}
    if isinstance(written, dict) and isinstance(evaluated, dict):
        for key, value in written.items():
            templates.update(_pair_templates(value, evaluated.get(key)))
    elif isinstance(written, list) and isinstance(evaluated, list):
        for pair in zip(written, evaluated):
            templates.update(_pair_templates(*pair))
    elif isinstance(written, str) and _is_template(written) and str(evaluated) not in written:
        templates[str(evaluated)] = written
    return templates


def _hide_secrets(value: object, templates: Mapping[str, str], *, is_secret: bool) -> object:
    if is_secret and str(value) in templates:
        return _Template(templates[str(value)])
    if isinstance(value, dict):
        hidden = {}
        for key, part in value.items():
            has_secret = not masking.keys().isdisjoint((key, f"{key}s", key.removesuffix("s")))
            hidden[key] = _hide_secrets(part, templates, is_secret=is_secret or has_secret)
        return hidden
    if isinstance(value, list):
        return [_hide_secrets(item, templates, is_secret=is_secret) for item in value]
    return _Template(_HIDDEN) if is_secret else value


def _is_template(text: str) -> bool:
    return any(mark in text for mark in ("{{", "{%", "{#"))
