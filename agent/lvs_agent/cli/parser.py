# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the parsers for the commands' arguments."""

from __future__ import annotations

import argparse
import os
import sys


class _Help(argparse.HelpFormatter):
    """Help as wide as the terminal. argparse would import shutil for the width, and with it all compression modules."""

    def __init__(self, prog: str) -> None:
        super().__init__(prog, width=_columns() - 2)


def parser(command: str, text: str) -> argparse.ArgumentParser:
    """The parser of `lvs-agent COMMAND`. text: what the command does."""
    return argparse.ArgumentParser(prog=f"lvs-agent {command}", description=text, formatter_class=_Help)


def _columns() -> int:
    """The terminal's width as in shutil.get_terminal_size."""
    columns = os.environ.get("COLUMNS", "")
    if columns.isdecimal() and int(columns):
        return int(columns)
    try:
        return os.get_terminal_size(sys.__stdout__.fileno()).columns or 80  # type: ignore[union-attr]
    except (AttributeError, ValueError, OSError):
        return 80
