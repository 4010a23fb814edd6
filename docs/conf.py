# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings of the documentation site; tools/docs builds it."""

from __future__ import annotations

import re
from typing import Any

project = "lvs.cluster"
author = "lvs.cluster authors"
project_copyright = "2026, lvs.cluster authors"
extensions = ["myst_parser", "sphinx_antsibull_ext"]
html_theme = "furo"
html_title = "lvs.cluster"
html_show_sphinx = False
html_static_path = ["_static"]
html_css_files = ["site.css"]
highlight_language = "text"
myst_heading_anchors = 3
nitpicky = True
# Names of Ansible's own documentation, which is not asked for at build time.
nitpick_ignore_regex = [("std:ref", "ansible_collections.ansible.*"), ("ansplugin", "ansible.*"), ("envvar", ".*")]


def append_sidebar(_app: Any, page: str, source: list[str]) -> None:
    """Give index.md a toctree for each of its sections, so that the file itself stays plain Markdown."""
    if page != "index":
        return
    for section in source[0].split("\n## ")[1:]:
        caption = section.partition("\n")[0]
        entries = re.findall(r"\]\(([\w/-]+)\.md\)", section)
        if "*Modules and roles*" in section:
            entries.append("Modules and roles <collection/index>")
        if "[Changelog]" in section:
            entries.append("Changelog <CHANGELOG>")
        source[0] += "\n".join(["", "```{toctree}", ":hidden:", f":caption: {caption}", "", *entries, "```", ""])


def setup(app: Any) -> None:
    """Sphinx calls this."""
    app.connect("source-read", append_sidebar)
