# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the operators of a shell in a command that no shell will run.

The quotes are gone by now, and `a|b` is also a regular expression or a password. So an operator that touches a word
counts only if a command or a file follows it.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence

_ALONE = r"\|\|?|&&|[12&]?>>?(?:&[12]|/\S*)?"
_REDIRECTION = r"(>>?)(?:&[12]| ?/(?:dev|run|tmp|var)/)"
_BEFORE_WORD = r"(?<![\\|])(\|\|?|&&|;)(?= ?([^ |&;>]+))"
_USUAL_COMMAND = (
    r"[efp]?grep|[gm]?awk|(?:ba)?sh|cat|curl|cut|echo|exit|head|jq|killall|logger|mail|nc|pidof|sed|socat|sort"
    r"|systemctl|tail|tee|tr|wc|xargs"
)
_OTHER_COMMAND = r"true|false|\S*/s?bin/\S+|/\S+\.(?:sh|py|pl)"
_TAKES_COMMAND = r"(?:a|ba|da|k|z)?sh|ssh|su|runuser|flock"
_TAKES_PATTERN = r"[efp]?grep|pkill|check_\w+"


def find_operator(argv: Sequence[str]) -> str | None:
    """Return a pipe, redirection or separator that was meant for a shell; None if there is none."""
    if not re.search(r"[|&;>]", "".join(argv)):
        return None
    for word in argv[1:]:
        if re.fullmatch(_ALONE, word):
            return word
    words = _list_unquoted_words(argv)
    line = " ".join(words)
    for match in re.finditer(_BEFORE_WORD, line):
        operator, following = match.groups()
        if _is_program(following, _USUAL_COMMAND):
            return operator
        is_in_pattern = any(_is_program(word, _TAKES_PATTERN) for word in line[: match.start()].split())
        if re.fullmatch(_OTHER_COMMAND, following) and not (operator == "|" and is_in_pattern):
            return operator
    redirection = re.search(_REDIRECTION, line)
    return redirection[1] if redirection else None


def _list_unquoted_words(argv: Sequence[str]) -> list[str]:
    """A word with a blank was quoted on purpose, and the words after a shell's name may be its command."""
    words = []
    for word in argv:
        words.append(word if len(word.split()) == 1 else "''")
        if _is_program(word, _TAKES_COMMAND):
            break
    return words


def _is_program(word: str, pattern: str) -> bool:
    return re.fullmatch(pattern, posixpath.basename(word)) is not None
