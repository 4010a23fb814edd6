# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the report of an incident as one HTML page that needs no other files. All texts from logs are escaped."""

from __future__ import annotations

import datetime as dt
import pathlib
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.page import template

from . import drawing
from .server_names import add_name
from .times import clock, format_duration

if TYPE_CHECKING:
    from .report_types import Report

TEMPLATES = pathlib.Path(__file__).parents[3] / "playbooks" / "templates"


def page(report: Report) -> str:
    """The HTML page. Its times are in the controller's time zone."""
    return template("incident.html.j2", TEMPLATES).render(
        report=report,
        pictures=drawing.pictures(report),
        clock=clock,
        lasted=format_duration,
        day=_day,
        add_name=add_name,
    )


def _day(at: float) -> str:
    return dt.datetime.fromtimestamp(at).astimezone().strftime("%Y-%m-%d %H:%M:%S %Z")
