# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the names in the @ID lines of a keepalived.conf, each of which stands for a director. Pure."""

from __future__ import annotations

import re

from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax.expand import AGENT, is_misspelt_agent

_CONDITION = re.compile(r"^[ \t]*(?:\$\w+=[ \t]*)?@(\^?)([^\s#!]+)[ \t]", re.MULTILINE)


def _is_host(name: str) -> bool:
    return name != AGENT and not is_misspelt_agent(name)


def find_ids(text: str) -> list[str]:
    """The names behind @ and @^, in the order of the file."""
    return list(dict.fromkeys(name for _negated, name in _CONDITION.findall(text) if _is_host(name)))


def has_negation(text: str) -> bool:
    """Whether a line is for all directors but one."""
    return any(negated and _is_host(name) for negated, name in _CONDITION.findall(text))
