# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent explain`, `fmt` and `dump`: commands about the configuration language."""

from __future__ import annotations

import os
import re
import stat
import sys

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain as catalogue
from ansible_collections.lvs.cluster.plugins.module_utils.conf import files_io, formatter, mapping, suggest, write
from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import masked
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import BY_NAME
from ansible_collections.lvs.cluster.plugins.module_utils.problems.explanation import explain_code
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from .check import choose_file, print_findings, print_skipped, read_yaml, report_foreign_file, report_other_format
from .commands import CommandError
from .output import data
from .parser import DEFAULT_FILE_HELP, add_format, parser


def explain(arguments: list[str]) -> int:
    """Print the explanation of one code, or the list of all; status 2 for an unknown code."""
    p = parser("explain", "Explain a finding in a file or a run-time problem.")
    p.add_argument("code", nargs="?", help="the word in the brackets of a finding (default: list all)")
    code = p.parse_args(arguments).code
    codes = sorted({*catalogue.codes(), *BY_NAME})
    if code is None:
        print("\n".join(codes))
        return 0
    code = re.sub(r"^\w*\[|\]:?$", "", code.lower()).replace("_", "-").replace(" ", "-")  # as in warning[split-brain]:
    explanation = catalogue.explain(code)
    texts = [explanation.render()] if explanation else []
    if code in BY_NAME:
        texts.append(explain_code(BY_NAME[code]))
    if not texts:
        near = suggest.nearest(code, codes)
        hint = f"did you mean {near!r}?" if near else "lvs-agent explain lists them all"
        raise CommandError(2, f"no finding has the code {code!r}; {hint}")
    print("\n\nAt run time: ".join(texts))
    return 0


def fmt(arguments: list[str]) -> int:
    """Print files in the canonical layout, or replace them (-w); with --check status 1 if one would change."""
    p = parser("fmt", "Print files with uniform indentation; comments are kept.")
    p.add_argument("file", nargs="*", help=f"a keepalived.conf {DEFAULT_FILE_HELP}")
    p.add_argument("-w", "--write", action="store_true", help="replace the file, atomically")
    p.add_argument("--check", action="store_true", help="print nothing; exit status 1 if a file would change")
    p.add_argument("-i", "--config-id", metavar="ID", help="has no effect: the lines of all ids are formatted")
    options = p.parse_args(arguments)
    if options.write and not options.file:
        p.error("--write needs the name of the file")
    paths = options.file or [choose_file(None)[0]]
    return max(_format_file(path, check=options.check, in_place=options.write) for path in paths)


def _format_file(path: str, *, check: bool, in_place: bool) -> int:
    try:
        text = files_io.read_text(path)
        if report_other_format(path, text):
            return 2
        formatted = formatter.fmt(text, path)
        if check:
            return 0 if formatted == text else 1
        if in_place and formatted != text:
            _replace(path, formatted)
    except formatter.CannotFormat as error:
        print(f"lvs-agent: {path}: left as it is: {error}", file=sys.stderr)
        return 2
    except OSError as error:
        print(f"lvs-agent: {path}: {error.strerror}", file=sys.stderr)
        return 3
    if not in_place:
        data(formatted)
    return 0


def _replace(path: str, text: str) -> None:
    """Replace a file, keeping its mode and owner. Raises OSError, and then leaves the old file unchanged."""
    path = os.path.realpath(path)
    original = os.stat(path)
    replace_file(path, octets(text), stat.S_IMODE(original.st_mode), owner=(original.st_uid, original.st_gid))


def dump(arguments: list[str]) -> int:
    """Convert a file to JSON or back; findings go to stderr. Status 2 with errors, 3 if it cannot be read."""
    p = parser("dump", "Print a file as the agent reads it.")
    p.add_argument(
        "file",
        nargs="?",
        help=f"a keepalived.conf, YAML with lvs_cluster, or a .json from this command {DEFAULT_FILE_HELP}",
    )
    add_format(p, formats="json conf")
    p.add_argument("--mask", action="store_true", help="hide passwords and keys")
    p.add_argument("-i", "--config-id", metavar="ID", help="the id of @ID lines (default: the short host name)")
    options = p.parse_args(arguments)
    options.file, options.config_id = choose_file(options.file, options.config_id)
    from_yaml = read_yaml(options.file, options.config_id)
    errors: list[str] = []
    try:
        if from_yaml:
            print_findings(from_yaml, "text")
            document = None if from_yaml.errors else from_yaml.document
        elif options.file.endswith(".json"):
            document, wrong = mapping.from_json(files_io.read_text(options.file))
            errors = [finding.render() for finding in wrong]
        else:
            reading = files_io.read_file(options.file, config_id=options.config_id, ask_machine=False)
            if reading.findings and report_foreign_file(options.file):
                return 2
            document = None if reading.errors else reading.document
            errors = [finding.render(colour=False) for finding in reading.errors]
            print_skipped(reading.findings)
    except OSError as error:
        raise CommandError(3, f"{options.file}: {error.strerror}") from None
    for line in errors:
        print(line, file=sys.stderr)
    if document is None:
        return 2
    try:
        if options.format == "json":
            data(mapping.to_json(document, mask=options.mask))
        else:
            data(masked(write(document)) if options.mask else write(document))
    except ValueError as error:  # a file can hold a value that no line of one's own can
        raise CommandError(2, f"{options.file}: {error}") from None
    return 0
