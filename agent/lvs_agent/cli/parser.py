# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the parsers for the commands' arguments, and the arguments that several commands have."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections.abc import Sequence
from typing import NoReturn

from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

DEFAULT_FILE_HELP = f"(default: the running agent's file, else {CONFIG_FILE})"
_UNITS = {
    "ms": 0.001,
    **dict.fromkeys(("s", "sec", "secs", "second", "seconds"), 1.0),
    **dict.fromkeys(("m", "min", "mins", "minute", "minutes"), 60.0),
    **dict.fromkeys(("h", "hr", "hour", "hours"), 3600.0),
    **dict.fromkeys(("d", "day", "days"), 86400.0),
}
_DURATION_PART = r"(\d+(?:\.\d+)?|\.\d+) ?([a-z]+) ?"


class _Help(argparse.HelpFormatter):
    """Help as wide as the terminal. argparse would import shutil for the width, and with it all compression modules."""

    def __init__(self, prog: str) -> None:
        super().__init__(prog, width=_columns() - 2)


class _Parser(argparse.ArgumentParser):
    """A parser that suggests the right spelling of a mistyped option."""

    def parse_args(self, args: Sequence[str] | None = None) -> argparse.Namespace:  # type: ignore[override]
        return _complete(super().parse_args(args))

    def parse_intermixed_args(self, args: Sequence[str] | None = None) -> argparse.Namespace:  # type: ignore[override]
        return _complete(super().parse_intermixed_args(args))

    def error(self, message: str) -> NoReturn:
        unknown = re.match(r"unrecognized arguments:.*? (--[\w-]+)", message)
        if unknown:
            from difflib import get_close_matches  # noqa: PLC0415 - only a mistake needs it

            near = get_close_matches(unknown[1], re.findall(r"--[\w-]+", self.format_usage()), n=1, cutoff=0.75)
            if near:
                message += f"; did you mean {near[0]}?"
        super().error(message)


def _complete(options: argparse.Namespace) -> argparse.Namespace:
    """Call the default `complete`, a function that sets the options which depend on others."""
    if hasattr(options, "complete"):
        options.complete(options)
    return options


def parser(command: str, text: str) -> argparse.ArgumentParser:
    """The parser of `lvs-agent COMMAND`. text: what the command does."""
    return _Parser(prog=f"lvs-agent {command}", description=text, formatter_class=_Help)


def add_format(p: argparse.ArgumentParser, json_help: str = "print JSON", *, formats: str = "text json") -> None:
    """Add --format, and --json as its short form; both set `format`. formats: the choices, the default first."""
    choices = formats.split()
    p.add_argument("--format", choices=choices, default=choices[0], help=f"output format (default: {choices[0]})")
    p.add_argument("--json", dest="format", action="store_const", const="json", help=json_help)


def parse_duration(text: str) -> float:
    """Convert a number of seconds, or a duration with units such as 30m or 1h30m, to seconds."""
    try:
        return float(text)
    except ValueError:
        parts = re.findall(_DURATION_PART, text)
    if not re.fullmatch(f"(?:{_DURATION_PART})+", text) or any(unit not in _UNITS for _number, unit in parts):
        raise argparse.ArgumentTypeError(f"{text!r} is not a duration; write seconds, or 500ms, 90s, 30m, 1h30m, 2d")
    return sum(float(number) * _UNITS[unit] for number, unit in parts)


def _columns() -> int:
    """The terminal's width as in shutil.get_terminal_size."""
    columns = os.environ.get("COLUMNS", "")
    if columns.isdecimal() and int(columns):
        return int(columns)
    try:
        return os.get_terminal_size(sys.__stdout__.fileno()).columns or 80  # type: ignore[union-attr]
    except (AttributeError, ValueError, OSError):
        return 80
