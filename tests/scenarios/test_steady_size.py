# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No process grows with reloads or drains, and no queue with the pace of the commands."""

import gc
import logging
import types

import pytest

from lvs_agent.checker_process import method_changes_io
from lvs_agent.checker_process.ledger_keeper import LedgerKeeper
from lvs_agent.control.recent import MAX_EVENTS

from . import linked_site
from .directors import files
from .directors.files import R1, R2, R3

_SHARED = (type, types.ModuleType, logging.Logger)
_SIMULATOR = __name__.rpartition(".")[0]


def count_references(process):
    """Count the references in all that the event loop of a process leads to, without the simulator's own objects."""
    seen, waiting, count = set(), [vars(process.loop), process.reporters, process.handlers], 0
    while waiting:
        item = waiting.pop()
        if id(item) in seen or isinstance(item, _SHARED) or type(item).__module__.startswith(_SIMULATOR):
            continue
        seen.add(id(item))
        referents = list(item.__closure__ or ()) if isinstance(item, types.FunctionType) else gc.get_referents(item)
        count += len(referents)
        waiting += referents
    return count


def count_all(site):
    site.run(40)
    processes = [each for director in site.directors for each in director.processes.values() if each.is_alive]
    return {(each.director.name, each.name): count_references(each) for each in processes}


def reload(site, number):
    """Each file has a service that no earlier one had."""
    for own, (director, priority) in enumerate(zip(site.directors, linked_site.PAIR), 1):
        services = linked_site.SERVICES + files.service(1000 + number, [R1, R2], method="NAT")
        assert director.reload(files.global_defs([3 - own]) + services + files.instance(priority))["ok"]


def drain(site, _number):
    for command in ("drain", "undrain"):
        assert site.directors[0].request(command, server=R3)["ok"]


@pytest.mark.parametrize("change", [reload, drain])
def test_no_process_grows(monkeypatch, change):
    monkeypatch.setattr(method_changes_io, "MAX_ABSENT", 10)
    rounds, counts = MAX_EVENTS, []
    with linked_site.start() as site:
        for first in (0, rounds):  # the first half fills the lists that have a limit
            for number in range(first, first + rounds):
                change(site, number)
                site.run(0.3)
            counts.append(count_all(site))
    before, after = counts
    assert min(before.values()) > 300
    assert {name: count - before[name] for name, count in after.items() if count - before[name] >= rounds} == {}


def test_ledgers_do_not_pile_up_before_a_busy_checker(monkeypatch):
    merged, merge = [], LedgerKeeper.on_peer_ledger
    monkeypatch.setattr(LedgerKeeper, "on_peer_ledger", lambda *arguments: merged.append(merge(*arguments)))
    with linked_site.start() as site:
        master, backup = site.directors
        merged.clear()
        resume = backup.find_process("checker").hang()
        for weight in range(1, 21):
            assert master.request("weight", server=R3, weight=weight)["ok"]
            site.run(0.01)
        resume()
        site.run(2)
        assert backup.request("weights") == master.request("weights")
    assert len(merged) <= 4
