# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Examines the user's scripts on a director of the sandbox, before substitutes take their place. It runs none."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.lvs.cluster.plugins.module_utils.conf.files_io import read_file
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.global_defs import scripts
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

_SCRIPT_PATH = re.compile(r"(?<!\S)/\S+\.(?:sh|bash|py|pl|rb)(?!\S)")
_SHELL = re.compile(rb"#! ?(?:/usr/bin/env +|(?:/usr)?/bin/)(sh|bash|dash)\s")
_REMEDY = "Correct it, or install it with director_scripts or lvs_sandbox_prepare"


def list_doubts(path: str = CONFIG_FILE) -> list[str]:
    """Return why scripts of the installed file would not run on this host. A real host may have more files."""
    reading = read_file(path)
    doubts = [
        f"{one.message}. {_REMEDY}" for one in reading.findings if one.code in ("missing-script", "unusable-script")
    ]
    commands = {script.argv for _block, _keyword, script in scripts(reading.document) if script and script.argv}
    for program, *arguments in sorted(commands):
        passed = _SCRIPT_PATH.findall(" ".join(arguments))  # to an interpreter, or to a program such as timeout
        doubts += [f"{name} does not exist. {_REMEDY}" for name in passed if not Path(name).exists()]
        for name in (program, *passed):
            shell = _find_shell(name)
            if shell and host_io.run(shell, "-n", name) is None:
                doubts.append(f"{name} has a syntax error, which `{shell} -n` shows")
    return doubts


def _find_shell(path: str) -> str:
    try:
        with Path(path).open("rb") as file:
            found = _SHELL.match(file.read(64))
    except OSError:
        return ""
    return found[1].decode() if found else ""
