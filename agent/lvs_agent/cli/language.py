# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent explain`, `fmt` and `dump`: commands about the configuration language."""

from __future__ import annotations

import os
import stat
import sys
import tempfile
from typing import List

from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain as catalogue
from ansible_collections.lvs.cluster.plugins.module_utils.conf import files_io, formatter, mapping, suggest, write

from ..text import octets
from .output import data
from .parser import parser


def explain(arguments: List[str]) -> int:
    """Print the explanation of one code, or the list of all; status 2 for an unknown code."""
    p = parser("explain", "What a finding's code means.")
    p.add_argument("code", nargs="?", help="the word in the brackets of a finding; none lists them all")
    code = p.parse_args(arguments).code
    if code is None:
        print("\n".join(catalogue.codes()))
        return 0
    found = catalogue.explain(code)
    if found is None:
        near = suggest.nearest(code, catalogue.codes())
        hint = f"did you mean {near!r}?" if near else "lvs-agent explain lists them all"
        print(f"lvs-agent: no finding has the code {code!r}; {hint}", file=sys.stderr)
        return 2
    print(found.render())
    return 0


def fmt(arguments: List[str]) -> int:
    """Print the file in its canonical layout, or replace it (-w); with --check status 1 if it would change."""
    p = parser("fmt", "FILE in its canonical layout; comments stay.")
    p.add_argument("file")
    p.add_argument("-w", "--write", action="store_true", help="replace the file, in one step")
    p.add_argument("--check", action="store_true", help="print nothing; status 1 when the layout is another one")
    p.add_argument("-i", "--config-id", metavar="ID", help="as for check; the lines of all ids are laid out alike")
    options = p.parse_args(arguments)
    try:
        text = files_io.read_text(options.file)
        laid = formatter.fmt(text, options.file)
        if options.check:
            return 0 if laid == text else 1
        if not options.write:
            data(laid)
        elif laid != text:
            _replace(options.file, laid)
    except formatter.CannotFormat as error:
        print(f"lvs-agent: {options.file}: left as it is: {error}", file=sys.stderr)
        return 2
    except OSError as error:
        print(f"lvs-agent: {options.file}: {error.strerror}", file=sys.stderr)
        return 3
    return 0


def _replace(path: str, text: str) -> None:
    """Replace a file, keeping its mode and owner. Raises OSError, and then leaves the old file unchanged."""
    path = os.path.realpath(path)
    was = os.stat(path)
    with tempfile.NamedTemporaryFile(dir=os.path.dirname(path), prefix=".lvs-agent-", delete=False) as file:
        try:
            os.fchmod(file.fileno(), stat.S_IMODE(was.st_mode))
            os.fchown(file.fileno(), was.st_uid, was.st_gid)
            file.write(octets(text))
            file.flush()
            os.fsync(file.fileno())
            os.replace(file.name, path)
        except BaseException:
            os.unlink(file.name)
            raise


def dump(arguments: List[str]) -> int:
    """Convert a file to JSON or back; findings go to stderr. Status 2 with errors, 3 if it cannot be read."""
    p = parser("dump", "FILE as it was understood.")
    p.add_argument("file", help="a keepalived.conf, or a .json that was dumped before")
    p.add_argument("--format", choices=("json", "conf"), default="json", help="json (default), or keepalived.conf anew")
    p.add_argument("--mask", action="store_true", help="give no passwords and keys out")
    p.add_argument("-i", "--config-id", metavar="ID", help="the id of @ID lines (default: the short host name)")
    options = p.parse_args(arguments)
    try:
        if options.file.endswith(".json"):
            document, wrong = mapping.from_json(files_io.read_text(options.file))
            said = [finding.render() for finding in wrong]
        else:
            reading = files_io.read_file(options.file, config_id=options.config_id, ask_machine=False)
            document = None if reading.errors else reading.document
            said = [finding.render(colour=False) for finding in reading.errors]
    except OSError as error:
        print(f"lvs-agent: {options.file}: {error.strerror}", file=sys.stderr)
        return 3
    for line in said:
        print(line, file=sys.stderr)
    if document is None:
        return 2
    try:
        data(mapping.to_json(document, mask=options.mask) if options.format == "json" else write(document))
    except ValueError as error:  # a file can hold a value that no line of one's own can
        print(f"lvs-agent: {options.file}: {error}", file=sys.stderr)
        return 2
    return 0
