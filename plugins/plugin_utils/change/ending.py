# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows the verdict and the planner's texts to the operator."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.constants import config
from ansible.utils.display import Display


def defer_rejection(reason: str) -> dict[str, object]:
    """Return the result of a turn that has failed. The playbook prints the reason once, at its end.

    Ansible prints every key of a failed result except `diff`.
    """
    return {
        "failed": True,
        "msg": "it rejects this revision; the reason follows at the end",
        "diff": {"rejection": reason},
    }


def show_result(verdict: Mapping[str, Any], texts: Mapping[str, Any], *, is_required: bool) -> dict[str, object]:
    """Return the result of a task that prints itself, and fails if the play has.

    verdict: the result of cluster_verdict, or {}.
    texts: `failure`, `notes`, `advice` and `warnings` from report.py, and `is_strict`: unknown is a failure.
    is_required: a cluster that does not serve fails the play.
    """
    dark = verdict.get("dark", ())
    lines = [*texts.get("failure", "").splitlines(), *texts.get("notes", ()), *verdict.get("lines", ())]
    lines += [advice for name, advice in texts.get("advice", {}).items() if name in dark]
    warnings = [*verdict.get("warnings", ()), *texts.get("warnings", ())]
    if texts.get("failure"):
        headline = "the play has failed"
    elif dark and is_required:
        headline = "clients are not served"
        if not texts.get("is_strict"):
            lines.append(
                "lvs_require_serving ends the run here. If a later play installs the application, run it first"
            )
    elif texts.get("is_strict") and not verdict.get("serves"):
        headline = "it is not known that clients are served"
    else:
        shown = lines if len(lines) > 1 else "".join(lines) or "done"
        return {"changed": False, "msg": shown, "warnings": warnings, "_ansible_verbose_always": True}
    text = "\n".join(lines)
    # Ansible's own callback prints `msg` twice, and quotes it so that a remedy cannot be pasted. Others feed programs.
    if config.get_config_value("DEFAULT_STDOUT_CALLBACK") in ("default", "ansible.builtin.default"):
        Display().display(text, color=config.get_config_value("COLOR_ERROR"))
        text = f"{headline}; the reason is shown above"
    elif not texts.get("failure") and texts.get("notes"):  # some of them show only the first line
        count = len(texts["notes"])
        text = "\n".join([*lines[count:], *lines[:count]])
    return {"changed": False, "failed": True, "msg": text, "warnings": warnings}
