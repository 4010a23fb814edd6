# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the report of a drill as one HTML page. It runs on the controller, because it needs jinja2."""

from __future__ import annotations

import pathlib
from collections.abc import Mapping
from typing import TYPE_CHECKING

import jinja2
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import picture
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.report import MEANINGS

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.compare import Comparison
    from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.report_types import Report
    from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.timeline import Timeline

TEMPLATES = pathlib.Path(__file__).parents[3] / "roles" / "drill" / "templates"


def template(name: str, *folders: pathlib.Path) -> jinja2.Template:
    """The template of a page from one of these folders, or from that of the drill role, whose templates it can
    include."""
    loader = jinja2.FileSystemLoader([*folders, TEMPLATES])
    return jinja2.Environment(loader=loader, autoescape=True, trim_blocks=True, lstrip_blocks=True).get_template(name)


def page(
    timeline: Timeline,
    report: Report,
    names: Mapping[str, str],
    comparison: Comparison | None = None,
) -> str:
    """The HTML page, with a comparison if an earlier report is given. The page needs no other files."""
    return template("report.html.j2").render(
        report=report, pictures=picture.pictures(timeline, report, names), meanings=MEANINGS, comparison=comparison
    )
