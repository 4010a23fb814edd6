# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether a director has the rules that the keywords `ports` and `snat` need; pure.

Only the role's own tables count: a rule of another program that may match, such as Docker's masquerade, proves nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ..host.service_rules import PORTS_TABLE, SNAT_TABLE
from ..host.watcher import FOLDER
from . import ruleset
from .records import ERROR, Finding, list_ports

if TYPE_CHECKING:
    from .records import Service

_NO_ADDRESS = {4: "0.0.0.0", 6: "::"}  # no rule for an address matches it


def is_named(table: ruleset.Table, name: str) -> bool:
    """Whether this is the role's table of that name."""
    return table.name == f"nftables table inet {name}"


def check_marks(service: Service, tables: Sequence[ruleset.Table]) -> Iterator[Finding]:
    """Findings about a service with `ports`."""
    name, mark, family, protocol = service["name"], service["fwmark"], service["family"], service["protocol"].lower()
    own = [_keep_mark(table, mark) for table in tables if is_named(table, PORTS_TABLE)]
    for port in list_ports(service):
        if ruleset.MARK not in ruleset.predict(
            own, "input", ruleset.Packet(family, protocol, service["address"], port)
        ):
            cause = f"no rule sets the mark {mark} for port {port}/{protocol} of {service['address']}"
            yield Finding(ERROR, "mark-not-set", cause, _suggest_loading(PORTS_TABLE), name)
            break
    for table in tables:
        rules = [rule for chain in table.chains.values() for rule in chain] if family in table.families else []
        if not is_named(table, PORTS_TABLE) and any(_sets_mark(rule, mark) for rule in rules):
            cause = f"{table.name} sets the mark {mark} too, so IPVS would forward those packets"
            remedy = f"give the service on {service['address']} a free number with `fwmark`, or remove that rule"
            yield Finding(ERROR, "mark-in-use", cause, remedy, name)


def check_snat(service: Service, tables: Sequence[ruleset.Table] | None, *, is_tracked: bool) -> Iterator[Finding]:
    """Findings about a service with `snat`. tables None: not known. is_tracked: net.ipv4.vs.conntrack is 1."""
    name, own = service["name"], [table for table in tables or () if is_named(table, SNAT_TABLE)]
    address = service["address"] or _NO_ADDRESS[service["family"]]
    packet = ruleset.Packet(service["family"], service["protocol"].lower(), vaddr=address, mark=service["fwmark"] or -1)
    packets = [packet._replace(vport=port) for port in list_ports(service) or [0]]
    if tables is not None and any(ruleset.SNAT not in ruleset.predict(own, "postrouting", one) for one in packets):
        cause = "no rule replaces the clients' addresses, so the real servers' responses miss the director"
        yield Finding(ERROR, "snat-missing", cause, _suggest_loading(SNAT_TABLE), name)
    elif not is_tracked:
        cause = "net.ipv4.vs.conntrack is 0, so the rule for snat has no effect"
        yield Finding(ERROR, "snat-missing", cause, "run lvs.cluster.site, or sysctl -w net.ipv4.vs.conntrack=1", name)


def _suggest_loading(table: str) -> str:
    return f"run lvs.cluster.site; if that changes nothing, nft -f {FOLDER}/{table}.nft"


def _sets_mark(rule: ruleset.Rule, mark: int) -> bool:
    return rule.action == ruleset.MARK and bool(rule.target) and int(rule.target, 0) == mark


def _keep_mark(table: ruleset.Table, mark: int) -> ruleset.Table:
    """The table without the rules for other marks."""
    chains = {
        name: [rule for rule in rules if rule.action != ruleset.MARK or _sets_mark(rule, mark)]
        for name, rules in table.chains.items()
    }
    return table._replace(chains=chains)
