# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries the new and changed checks of a configuration, for the guard (module_utils/change/trial_io.py).

The request comes as JSON on standard input, and the result goes to standard output.
"""

from __future__ import annotations

import json
import sys
import time
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.files_io import read_file
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

from ..checker_process.dns_journal import add_stored_servers
from ..checker_process.notices import default_user
from ..checks.protocols.misc import MiscCheck
from ..plan import changed_checks, runnable
from ..plan import checks as plan_checks
from ..system.namespaces_io import inside
from .run_once import run_checks

if TYPE_CHECKING:
    from ..plan.checkers import CheckKey

ATTEMPTS = 3
RETRY_DELAY = 1.0


def main() -> None:
    """Print why servers fail, by service and server, and the number of checks without a result."""
    request = json.load(sys.stdin)
    documents = [read_file(request["path"], ask_machine=False, text=request[age]).served for age in ("old", "new")]
    documents = [runnable.without_unrunnable_scripts(document, lambda *_words: None) for document in documents]
    old, new = (plan_checks.plan(add_stored_servers(document), default_user(document)) for document in documents)
    checks = changed_checks.select(old, new, has_new_scripts=request["has_new_scripts"])
    for key in list(checks):
        awaited = new.services[key.service].suspend_addresses
        if awaited and awaited.isdisjoint(request["addresses"]):
            del checks[key]
    with inside(documents[1].net_namespace):
        failures, undecided = _find_failures(checks, request["timeout"])
        dead = _find_dead_servers(old, {(key.service, key.server) for key in failures}, request["timeout"])
    failing: dict[str, dict[str, str]] = {}
    unrelated: dict[str, dict[str, str]] = {}
    for key, reason in failures.items():
        results = unrelated if (key.service, key.server) in dead else failing
        service = new.services[key.service]
        for place in service.services:
            server = format_endpoint(*plan_checks.destination_in(service, place.key, key.server).key)
            results.setdefault(str(place.key), {})[server] = reason
    json.dump({"failing": failing, "dead": unrelated, "undecided": undecided}, sys.stdout)


def _find_failures(checks: plan_checks.Checks, timeout: float) -> tuple[dict[CheckKey, str], int]:
    """Return the last result of each check that fails every attempt, and the number of checks without a result."""
    failures: dict[CheckKey, str] = {}
    undecided = 0
    for attempt in range(ATTEMPTS):
        if attempt and checks:
            time.sleep(RETRY_DELAY)
        outcomes = run_checks(checks, timeout)
        undecided += len(checks) - len(outcomes)
        failures = {key: printable(f"{key.check.name}: {last.text}") for key, last in outcomes.items() if not last.ok}
        checks = {key: checks[key] for key in failures}
    return failures, undecided


def _find_dead_servers(old: plan_checks.Plan, suspects: set[tuple[str, str]], timeout: float) -> set[tuple[str, str]]:
    """Return the (service, server) pairs that fail their earlier checks too, so that the change is not the cause.

    Scripts prove nothing here, because the change may have replaced them.
    """
    checks = {
        key: (schedule, check)
        for key, (schedule, check) in old.checks.items()
        if (key.service, key.server) in suspects and changed_checks.can_try(check) and not isinstance(check, MiscCheck)
    }
    return {(key.service, key.server) for key, outcome in run_checks(checks, timeout).items() if not outcome.ok}
