# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent convert --prove --checks`: runs each old check and its replacement once, and compares the results."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..convert import ldirectord
from ..convert.conversion import convert, detect_format
from ..convert.names_io import LOCAL_RESOLVER
from ..convert.old_checks import list_old_checks
from ..convert.old_checks_io import run_checks
from ..convert.source import Source
from ..plan import checks as plan_checks
from ..prove.run_once import run_checks_once


class Comparison(NamedTuple):
    """The result: a line for each server, and whether any verdicts differ."""

    lines: list[str]
    differ: bool


def compare(files: Sequence[tuple[str, str]], *, keepalived: bool) -> Comparison:
    """Compare the checks of every ldirectord.cf among the files; files of other tools have no checks to run."""
    lines: list[str] = []
    differ = False
    for file, text in files:
        if detect_format(text) != "ldirectord":
            continue
        document = convert([(file, text)], LOCAL_RESOLVER, keepalived=keepalived).file().document
        old_checks = list_old_checks(ldirectord.read(Source(file, text, []), LOCAL_RESOLVER))
        answers = iter(run_checks([check for section in old_checks for check in section]))
        new_outcomes = run_checks_once(document)
        for block in document.virtual_servers:
            service = plan_checks.service_name(block)
            for real in block.all_servers:
                server = plan_checks.server_name(block, real.address, effective.real_server_port(block, real))
                outcomes = [
                    outcome for key, outcome in new_outcomes.items() if (key.service, key.server) == (service, server)
                ]
                up, old = all(outcome.ok for outcome in outcomes), next(answers)
                summary = ", ".join(outcome.text for outcome in outcomes) or "not checked"
                verdicts = f"ldirectord {_word(old.ok)} ({old.text}), converted {_word(up)} ({summary})"
                wrong = old.ok is not None and old.ok is not up
                differ = differ or wrong
                lines.append(f"{'differs' if wrong else 'checked'}: {service} {server}: {verdicts}")
    return Comparison(lines or ["the files have no checks that can be run"], differ)


def _word(up: bool | None) -> str:
    return "not asked" if up is None else "up" if up else "down"
