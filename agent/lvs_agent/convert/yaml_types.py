# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of the YAML description that the converters build."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Union

Value = Union[str, int, float, bool, None, Sequence["Value"], Mapping[str, "Value"]]
"""Anything that YAML can hold."""
Settings = dict[str, Value]
"""One block of the description: its values by keyword."""
