# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry point: finds the command and runs it."""

from __future__ import annotations

import contextlib
import errno
import io
import sys

from .commands import COMMANDS, PORTABLE, CommandError, is_available
from .output import escaped


def main(arguments: list[str] | None = None) -> int:
    """Run the command. A command line that begins with an option means `run`, as for keepalived."""
    try:
        status = _dispatch(arguments)
        if status == 0 and sys.stdout:
            sys.stdout.flush()
    except BrokenPipeError:
        sys.stderr.close()
        return 1
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT) or error.filename:
            raise
        print(f"lvs-agent: the output cannot be written: {error.strerror}", file=sys.stderr)
        return 3
    except KeyboardInterrupt:
        return 130
    return status


def _dispatch(arguments: list[str] | None) -> int:
    words = sys.argv[1:] if arguments is None else arguments
    for stream in (sys.stdout, sys.stderr):  # a file may hold any bytes; quoting them must not fail
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="backslashreplace")
    if len(words) == 2 and words[0] == "help" and words[1] not in ("help", "version") and words[1][:1] != "-":
        words = [words[1], "--help"]
    if words == ["version"]:
        words = ["--version"]
    if not words or words[0] in ("-h", "--help", "help"):
        from .usage import format_usage  # noqa: PLC0415 - a start does not need it

        print(format_usage())
        return 0 if words else 2
    if words[0] in COMMANDS:
        name, rest = words[0], words[1:]
    elif words[0].startswith("-"):
        misplaced = _find_misplaced_command(words)
        if misplaced:
            print(f"lvs-agent: the command comes before its options; see lvs-agent {misplaced} --help", file=sys.stderr)
            return 2
        name, rest = "run", words
    else:
        from .usage import suggest_command  # noqa: PLC0415 - as above

        print(f"lvs-agent: no command {words[0]!r}; {suggest_command(words[0])}", file=sys.stderr)
        return 2
    if not is_available(name):
        print(f"lvs-agent: {name} needs Linux; this system can run {', '.join(PORTABLE)}", file=sys.stderr)
        return 2
    with escaped():
        try:
            return COMMANDS[name].load(name)(rest)
        except CommandError as error:
            if error.message:
                print(f"lvs-agent: {error.message}", file=sys.stderr)
            return error.status


def _find_misplaced_command(words: list[str]) -> str:
    """A command behind options, as in `-f FILE check`, which `run` would ignore and start an agent; '' if none."""
    from ..parent.run_options import GENHASH, OptionError, split  # noqa: PLC0415 - other commands do not need it

    if not any(word in GENHASH for word in words):
        with contextlib.suppress(OptionError):  # `run` reports it
            for option, word in split(words):
                if option is None and word in COMMANDS and word not in ("run", "keepalived"):
                    return word
    return ""
