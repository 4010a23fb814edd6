# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Uses the options in the environment file of keepalived's service for the agent's service too; pure.

The agent accepts keepalived's options, so its unit reads the same files. Options such as `-i`, `-s` and `-V` therefore
still apply after a change of the engine, and so do later changes of these files.
"""

from __future__ import annotations

import shlex
from collections.abc import Mapping

FILES = {"/etc/default/keepalived": "DAEMON_ARGS", "/etc/sysconfig/keepalived": "KEEPALIVED_OPTIONS"}
"""The environment files of Debian and Red Hat, each with the variable that has the options."""

ENVIRONMENT = "\n".join(f"EnvironmentFile=-{path}" for path in FILES)
"""Lines for the [Service] section of a unit."""

ARGUMENTS = " ".join(f"${name}" for name in FILES.values())
"""The part of ExecStart between `run -n` and `-f FILE`. If the options also have a `-f`, the last one applies."""

_VALUED = "fSupcrbAis"
_MAY_HAVE_VALUE = "gMt"


def named_file(texts: Mapping[str, str]) -> str | None:
    """The configuration file that the option `-f` of keepalived's service selects. None for the default file.

    texts: the contents of the existing files among FILES, by path.
    """
    file = None
    for path, name in FILES.items():
        words = _words(texts.get(path, ""), name)
        while words:
            word = words.pop(0)
            if word.startswith("--"):
                option, equals, value = word[2:].partition("=")
                if option and "use-file".startswith(option):
                    file = value if equals else words.pop(0) if words else file
            elif word.startswith("-"):
                # Short options can be combined in one word. The first one with a value gets the rest of the word, or
                # the next word.
                place = next((n for n, letter in enumerate(word) if n and letter in _VALUED + _MAY_HAVE_VALUE), None)
                if place is not None:
                    value = word[place + 1 :]
                    if not value and word[place] in _VALUED and words:
                        value = words.pop(0)
                    file = value or file if word[place] == "f" else file
    return file


def other_file(texts: Mapping[str, str], path: str) -> str | None:
    """The warning that keepalived's service reads another file than `path`, or None. texts: as for `named_file`."""
    named = named_file(texts)
    if named in (None, path):
        return None
    where = next(place for place in FILES if named_file({place: texts.get(place, "")}) == named)
    return (
        f"{where} has the option -f {named}: keepalived's service reads that file and not {path}, which this module"
        f" writes. Remove the option, or set `path` to {named}"
    )


def _words(text: str, name: str) -> list[str]:
    """The words of one variable of an environment file, as systemd splits them."""
    words: list[str] = []
    for line in text.splitlines():
        variable, equals, value = line.strip().partition("=")
        if equals and variable == name:
            try:
                words = shlex.split(" ".join(shlex.split(value, comments=False)))
            except ValueError:  # an unclosed quote: systemd ignores the line
                continue
    return words
