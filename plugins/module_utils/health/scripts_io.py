# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the scripts that a change must not give to root, before an engine would leave them out. It changes nothing."""

from __future__ import annotations

import contextlib
import os
import pwd
from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from ..problems.finding import Finding, lower_to_warning, make_finding
from ..script_security_io import DEFAULT_USER, insecure
from . import host_io

if TYPE_CHECKING:
    from .records import Requirements


def check_root_scripts(expected: Requirements, present_words: Collection[str]) -> Iterator[Finding]:
    """Yield a finding for each script of root that another user can change, or that root would take over.

    present_words: all words of the director's present file. If that file has the same fault, the change makes
    nothing worse, and the finding is only a warning.
    """
    was_secure = "enable_script_security" in present_words
    for script in expected["root_scripts"]:
        path = os.path.join("/", script) if "/" in script else host_io.find_program(script)
        if path and os.path.exists(path) and (reason := insecure(path)):
            finding = make_finding("unsafe-script", "", f"root would run {script}, but {reason}")
            yield lower_to_warning(finding) if was_secure and script in present_words else finding
    ran_as_default_user = not was_secure and "script_user" not in present_words
    for script in expected["defaults_to_root"]:
        if ran_as_default_user and script in present_words and _has_default_user():
            cause = f"{script} runs as the user {DEFAULT_USER} now, and would run as root"
            yield make_finding("unsafe-script", "", cause, f"write `script_user: {DEFAULT_USER}` in global_defs")


def _has_default_user() -> bool:
    with contextlib.suppress(KeyError):
        return bool(pwd.getpwnam(DEFAULT_USER))
    return False
