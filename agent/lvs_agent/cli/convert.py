# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent convert`: files of ldirectord, heartbeat, ipvsadm and piranha as keepalived.conf or as YAML."""

from __future__ import annotations

import gc
import os
import re
import sys

from ansible_collections.lvs.cluster.plugins.module_utils.conf import files_io, fold

from ..convert.conversion import EXIT_COMPLETE, EXIT_REFUSED, Conversion, convert
from ..convert.names_io import LOCAL_RESOLVER
from .commands import CommandError
from .output import data, has_colour
from .parser import parser

UNREADABLE = 3


def main(arguments: list[str]) -> int:
    """Print the result to stdout and the findings to stderr. Exit status 0: converted completely, 1: with differences,
    2: refused, as by the old tool, 3: a file cannot be read, or the result cannot be written.
    """
    p = parser("convert", "Convert files of other LVS tools to a keepalived.conf or to YAML.")
    p.epilog = "exit status: 0 converted, 1 with differences, 2 refused, 3 a file cannot be read or written"
    p.add_argument(
        "file",
        nargs="+",
        help="all files of one site: ldirectord.cf, ha.cf, haresources, ipvsadm -S or a script, lvs.cf;"
        " with --to yaml or short also the keepalived.conf of each director, or the host_vars that adopt wrote",
    )
    p.add_argument(
        "--to",
        choices=("conf", "yaml", "short"),
        default="conf",
        help="write a keepalived.conf, or group_vars for the roles: yaml means the same as the files, and short has the"
        " short form with its defaults (default: conf)",
    )
    p.add_argument(
        "--engine",
        choices=("agent", "keepalived"),
        default="agent",
        help="the program that will run the result; keepalived gets only keywords that it knows (default: agent)",
    )
    p.add_argument(
        "--node", default="", help="the director for which to write the file (default: the first that owns addresses)"
    )
    p.add_argument("--prove", action="store_true", help="print what the result would change in the kernel's table")
    p.add_argument(
        "--checks", action="store_true", help="with --prove: run each old and converted check once, and compare"
    )
    options = p.parse_args(arguments)
    if options.checks and not options.prove:
        p.error("--checks works only with --prove")
    if options.prove and options.to == "short":
        p.error("--prove compares the long form; for the short form, run the site playbook with --check --diff")
    gc.disable()  # a table may be long, and the process ends soon
    try:
        files = [(file, files_io.read_text(file)) for file in options.file]
    except OSError as error:
        raise CommandError(UNREADABLE, f"{error.filename}: {error.strerror}") from None
    describe, keepalived = options.to != "conf" and not options.prove, options.engine == "keepalived"
    if describe:
        files = [(file, _unwrap_adopted(file, text)) for file, text in files]
    converted = convert(
        files, LOCAL_RESOLVER, keepalived=keepalived, describe=describe, opener=_opener, node=options.node
    )
    if options.to == "short" and converted.description is not None:
        from ..convert.short_form import shorten  # noqa: PLC0415 - only this form needs the roles' expansion

        short, findings = shorten(converted.description, converted.nodes(), keepalived=keepalived)
        converted = Conversion(short, (*converted.findings, *findings), directors=converted.nodes())
    for finding in fold(converted.findings):
        print(finding.render(has_colour(sys.stderr)), file=sys.stderr)
    if converted.status == EXIT_REFUSED:
        return EXIT_REFUSED
    if options.node and options.node not in converted.nodes():
        nodes = ", ".join(converted.nodes()) or "none"
        raise CommandError(EXIT_REFUSED, f"no director {options.node}; there are: {nodes}")
    if options.prove:
        status = _prove(converted, options.node)
        return max(status, _checks(files, keepalived=keepalived)) if options.checks else status
    return _write(converted.conf(options.node) if options.to == "conf" else converted.yaml(), converted.status)


def _unwrap_adopted(file: str, text: str) -> str:
    """Return the keepalived.conf in a file of host_vars that `adopt` wrote, or any other text as it is."""
    if not re.search(r"^\ufeff?director_config:", text, re.MULTILINE):
        return text
    try:
        from .yaml_file import read_adopted  # noqa: PLC0415 - it needs PyYAML

        return read_adopted(text, os.path.basename(file).partition(".")[0])
    except ImportError:
        raise CommandError(UNREADABLE, f"{file}: reading YAML needs PyYAML; install lvs-agent[yaml]") from None
    except ValueError as error:
        raise CommandError(EXIT_REFUSED, f"{file}: {error}") from None


def _write(text: str, status: int) -> int:
    """Print the result and return the exit status. A result that is cut short must not pass for a converted one."""
    try:
        data(text)
    except BrokenPipeError:
        raise
    except OSError as error:
        raise CommandError(UNREADABLE, f"the result cannot be written: {error.strerror}") from None
    return status


def _opener(file: str) -> files_io.Opener:
    return files_io.Opener(os.path.abspath(file))


def _checks(files: list[tuple[str, str]], *, keepalived: bool) -> int:
    """Compare the old checks with the new ones; status 0 if they agree on every server."""
    from .convert_checks import compare  # noqa: PLC0415 - only a proof needs it

    compared = compare(files, keepalived=keepalived)
    print("\n".join(compared.lines))
    return 1 if compared.differ else EXIT_COMPLETE


def _prove(converted: Conversion, node: str) -> int:
    """Print the changes that the result would make to the kernel's table; status 0 if there are none."""
    from ..ipvs.save import service_name  # noqa: PLC0415 - as above
    from ..plan import checks as plan_checks  # noqa: PLC0415 - as above
    from ..plan.table_diff import Running, changes, kernel_table  # noqa: PLC0415 - only a proof needs it

    document = converted.file(node).document
    try:
        current = kernel_table()
    except OSError as error:
        print(f"lvs-agent: the kernel's table cannot be read: {error.strerror or error}", file=sys.stderr)
        return UNREADABLE
    planned = plan_checks.plan(document, with_checks=False)
    planned_keys = {key for service in planned.services.values() for key in service.keys}
    lines = changes(document, current, Running(), planned)
    lines += [
        f"stays, {'though no file names it' if entry.destinations else 'without servers'}: {service_name(key)}"
        for key, entry in current.items()
        if key not in planned_keys
    ]
    print("\n".join(lines) or "the kernel's table already matches the converted configuration")
    return 1 if lines else EXIT_COMPLETE
