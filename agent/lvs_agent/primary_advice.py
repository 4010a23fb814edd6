# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems of `one_primary` in words, for services and floating IPs. Pure.

Only the operator knows which of two databases is right. So a message shows both positions, and no remedy overwrites a
server or stops it.
"""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from .primary_evidence import Lineage, get_position
from .succession import Record, Standing

REPLICA_REMEDY = "promote it. If it is half of a pair, write `same_data: true`"


class Party(NamedTuple):
    """A server in a message. command: the words that tell an operator how to make it the primary."""

    name: str
    lineage: Lineage | None
    command: str = ""


def _compare_positions(server: Party, other: Party) -> str:
    """Return a sentence to append, which has both positions and says who has more; '' if either is not known."""
    first, second = get_position(server.lineage), get_position(other.lineage)
    if first is None or second is None:
        return ""
    positions = f". The position of {server.name} is {first.text}, and that of {other.name} is {second.text}"
    systems = {party.lineage.system for party in (server, other) if party.lineage and party.lineage.system}
    if len(systems) > 1:
        return f"{positions}, in another database system"
    if first.total == second.total:
        return f"{positions}, so they have equally much"
    richer = server if first.total > second.total else other
    return f"{positions}, so {richer.name} has more, by {abs(first.total - second.total):,} {first.unit}"


def report_rival(subject: str, rival: Party, primary: Party) -> Finding:
    """Report a server that accepts writes beside the primary."""
    cause = f"{subject}: {primary.name} is the primary and has the clients, but {rival.name} accepts writes too"
    remedy = (
        f"keep the data of both until you know which is right. To send the clients to {rival.name}, {rival.command}."
        " The problem ends when one is a replica of the other"
    )
    return make_finding("two-primaries", subject, cause + _compare_positions(rival, primary), remedy)


def report_vacancy(subject: str, claimant: Party, standing: Standing, record: Record) -> Finding:
    """Report that clients are refused although a server accepts writes."""
    fault = "may be a replica of a server that the file prefers" if standing.may_serve else standing.value
    positions = _compare_positions(claimant, Party("the last primary", record.lineage))
    step = REPLICA_REMEDY if standing is Standing.REPLICA else claimant.command
    remedy = f"if {claimant.name} has the right data, {step}. Otherwise start or promote a server that has it"
    cause = f"{subject}: {claimant.name} accepts writes, but {fault}{positions}"
    return make_finding("primary-unknown", subject, cause, remedy)


def report_untold(subject: str, server: Party) -> Finding:
    """Report a server on which the check's account lacks its grant, before a failover needs it."""
    cause = f"{subject}: {server.name} {Standing.UNTOLD.value}, so the clients may not follow a failover"
    grant = server.lineage.grant if server.lineage is not None else ""
    remedy = (
        f"run `GRANT {grant} ON *.* TO` the check's account. If the servers replicate from each other, you may write"
        " `same_data: true` instead"
    )
    return make_finding("role-unchecked", subject, cause, remedy)


def report_lag(subject: str, replica: Party, record: Record) -> Finding:
    """Report a replica that does not keep up."""
    positions = _compare_positions(replica, Party("the primary", record.lineage))
    cause = f"{subject}: {replica.name} does not keep up, so there can be no failover to it without a loss{positions}"
    return make_finding("replica-behind", subject, cause)


def report_loss(subject: str, name: str, record: Record) -> Finding:
    """Report what a new primary lacked."""
    amount = f"{record.missing:,} {record.position.unit if record.position else 'writes'}"
    cause = f"{subject}: {name} has become the primary without at least {amount} that the last primary had"
    return make_finding("writes-missing", subject, cause)
