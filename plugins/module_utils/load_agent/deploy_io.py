# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides service.py with the text of the program and the path of a suitable Python on this host."""

from __future__ import annotations

import inspect
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ..engine.install_io import interpreter
from ..host.linux_io import has_systemd
from . import program_io, service

if TYPE_CHECKING:
    from ..host.settings import Desired


def desired_settings(options: Mapping[str, object]) -> Desired:
    """The host settings for the option load_agent of the module real_server. Raises ValueError for invalid options."""
    words = service.arguments(options)
    program_io.settings(words)
    return service.desired_settings(words, inspect.getsource(program_io), interpreter().path, systemd=has_systemd())
