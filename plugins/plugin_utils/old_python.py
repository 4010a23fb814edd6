# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces the error of a host whose Python is too old for this collection by a clear message; pure."""

from __future__ import annotations

MESSAGE = (
    "the host's Python is too old: this collection needs 3.9 or newer there. Nothing was changed on it. Install one"
    " beside it (Enterprise Linux 8: dnf install python3.11) and set ansible_python_interpreter to it"
)
# The error of Python 3.6 with ansible-core 2.16, which still supports it, and the error of newer ansible-core versions.
_SIGNS = ("future feature annotations is not defined", "requires a minimum of Python")


def explain_failure(answer: dict[str, object]) -> dict[str, object]:
    """The result of a module. If it failed because of an old Python, its message is MESSAGE."""
    output = " ".join(str(answer.get(key, "")) for key in ("module_stderr", "module_stdout", "msg", "exception"))
    if answer.get("failed") and any(sign in output for sign in _SIGNS):
        return {"failed": True, "changed": False, "msg": MESSAGE}
    return answer
