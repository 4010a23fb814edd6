# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a plan of host settings in the format of Ansible's --diff; pure.

The scripts and units that this collection generates only repeat the settings, so they are named and not shown. Firewall
rules and the options of the load agent stand nowhere else, so these lines of the files are shown.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from .settings import Kind, Plan, Step, Value

_GENERATED = (Kind.FILE, Kind.SYMLINK, Kind.DIRECTORY)
_SHOWN_LINES = {
    r".*\.nft": r" {4}(?!accept comment \"digest_).*",
    r".*/firewall-[^/]*": r"add rule (?!.* return comment \"digest_).*",
    r".*/lvs-load-agent\.service": r"ExecStart=.*",
}
"""The lines to show of a generated file, by its path."""


def list_diffs(plan: Plan) -> list[dict[str, str]]:
    """List the diffs of a plan. The list is empty only if the plan changes nothing."""
    changed = [step for step in plan.steps if step.now != step.value]
    live = [step for step in changed if step.setting.kind not in _GENERATED]
    before = "".join(_format_setting(step, step.now) for step in live)
    after = "".join(_format_setting(step, step.value) for step in live)
    diffs = [_make_diff("host", before, after)] if live else []
    generated = [step for step in changed if step.setting.kind in _GENERATED]
    for (_kind, path), now, value in generated:
        before, after = _select_lines(path, now), _select_lines(path, value)
        if before != after:
            diffs.append(_make_diff(path, before, after))
    files = [step for step in generated if step.setting.kind is Kind.FILE] or generated
    diffs += name_generated("written", (step.setting.name for step in files if step.value is not None))
    diffs += name_generated("removed", (step.setting.name for step in files if step.value is None))
    return diffs


def name_generated(what: str, paths: Iterable[str]) -> list[dict[str, str]]:
    """Return a diff of one line that names generated files, or none. what: `written` or `removed`."""
    names = ", ".join(paths)
    return [{"prepared": f"generated files {what}: {names}\n"}] if names else []


def _make_diff(header: str, before: str, after: str) -> dict[str, str]:
    return {"before_header": header, "after_header": header, "before": before, "after": after}


def _select_lines(path: str, content: Value) -> str:
    for file_pattern, line_pattern in _SHOWN_LINES.items():
        if content and re.fullmatch(file_pattern, path):
            return "".join(f"{line}\n" for line in content.splitlines() if re.fullmatch(line_pattern, line))
    return ""


def _format_setting(step: Step, value: Value) -> str:
    kind, name = step.setting
    if value is None:
        return ""
    if kind is Kind.SYSCTL:
        return f"{name} = {value}\n"
    return f"{kind.name.lower()} {name} {value}\n"
