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
    """Writes templates so that Ansible evaluates them, and all other texts so that it does not."""

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002 - PyYAML's name
        return True

    def represent_data(self, data: Any) -> Any:
        """Return the YAML node of a value. Ansible's subclasses of str, int and float become plain values first."""
        if isinstance(data, _Template):
            return self.represent_scalar("tag:yaml.org,2002:str", str(data), style='"')
        if isinstance(data, str):
            text = "".join(data)
            return self.represent_scalar("!unsafe", text) if _is_template(text) else self.represent_str(text)
        if isinstance(data, (int, float)) and not isinstance(data, bool):
            return super().represent_data(data + 0)
        return super().represent_data(data)


def restore_templates(written: object, evaluated: object, *, is_secret: bool = False) -> object:
    """Return the evaluated short form, but with the Jinja template of each secret in place of the secret's value.

    The expansion then copies the template into the long form.
    written, evaluated: the same value before and after Ansible has evaluated its templates.
    is_secret: the value stands under a key such as `password`.
    """
    if isinstance(written, dict) and isinstance(evaluated, dict):
        return {
            key: restore_templates(written.get(key), part, is_secret=is_secret or _is_secret_key(key))
            for key, part in evaluated.items()
        }
    if isinstance(written, list) and isinstance(evaluated, list) and len(written) == len(evaluated):
        return [restore_templates(*pair, is_secret=is_secret) for pair in zip(written, evaluated)]
    if is_secret and isinstance(written, str) and _is_template(written):
        reveals_secret = str(evaluated) in written  # then format_variables hides the value
        return evaluated if reveals_secret else _Template("".join(written))
    return evaluated


def format_variables(variables: Mapping[str, object]) -> str:
    """Return the variables as YAML. A secret appears as the template from `restore_templates`, never as its value."""
    hidden = _hide_secrets(dict(variables), is_secret=False)
    return yaml.dump(hidden, Dumper=_Dumper, sort_keys=False, width=120, allow_unicode=True)


def _hide_secrets(value: object, *, is_secret: bool) -> object:
    """Return the value with _HIDDEN in place of each secret that has no template."""
    if isinstance(value, dict):
        return {key: _hide_secrets(part, is_secret=is_secret or _is_secret_key(key)) for key, part in value.items()}
    if isinstance(value, list):
        return [_hide_secrets(item, is_secret=is_secret) for item in value]
    return _Template(_HIDDEN) if is_secret and not isinstance(value, _Template) else value


def _is_secret_key(key: str) -> bool:
    """Return whether the value of this key is a secret, in the singular or the plural."""
    return not masking.keys().isdisjoint((key, f"{key}s", key.removesuffix("s")))


def _is_template(text: str) -> bool:
    return any(mark in text for mark in ("{{", "{%", "{#"))
