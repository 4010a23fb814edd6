# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds rules of other programs that react to single bits in the mark of a service with `ports`; pure.

The mark stays on a packet that IPVS sends on, through the hooks output and postrouting. There Podman and CNI's portmap
masquerade packets with the bit 0x2000, and kube-proxy masquerades 0x4000 and drops 0x8000. A rule that compares the
whole mark is meant for the service, and does not count.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from . import ruleset
from .records import ERROR, WARNING, Finding

if TYPE_CHECKING:
    from .records import Service

_LOW_BITS = 0xFFF


def check_mark_bits(service: Service, tables: Sequence[ruleset.Table], *, is_tracked: bool) -> Iterator[Finding]:
    """Report each table that drops or masquerades the service's packets because of their mark.

    is_tracked: net.ipv4.vs.conntrack is 1, or the play sets it. Otherwise IPVS hides its packets from NAT rules.
    """
    mark, family = service["fwmark"], service["family"]
    for table in tables:
        actions = _predict(table, family, mark) - _predict(table, family, 0)
        if ruleset.DROP in actions:
            level, effect = ERROR, "drops the requests"
        elif ruleset.SNAT not in actions or service["snat"]:  # the rule for snat comes first
            continue
        elif is_tracked:
            level, effect = ERROR, "masquerades the clients"
        else:
            level, effect = WARNING, "will masquerade the clients once net.ipv4.vs.conntrack is 1"
        cause = f"{table.name} tests a bit of the mark {mark} ({mark:#x}), and {effect}"
        remedy = f"give the service on {service['address']} another number with `fwmark`"
        other = mark & _LOW_BITS or 1
        if _predict(table, family, other) == _predict(table, family, 0):
            remedy += f", such as {other}"
        yield Finding(level, "mark-in-use", cause, remedy, service["name"])


def _predict(table: ruleset.Table, family: int, mark: int) -> set[str]:
    """Return the actions for a packet with this mark, by the rules that depend on nothing but bits of the mark."""
    chains = {}
    for name, rules in table.chains.items():
        chains[name] = [rule._replace(matches=()) for rule in rules if _applies(rule, mark)]
    reduced, packet = [table._replace(chains=chains)], ruleset.Packet(family, "")
    return ruleset.predict(reduced, "output", packet) | ruleset.predict(reduced, "postrouting", packet)


def _applies(rule: ruleset.Rule, mark: int) -> bool:
    for match in rule.matches:
        if match.field != ruleset.MARK_BITS:
            return False
        value, mask = (int(number, 0) for number in match.values)
        if (mark & mask == value) == match.negated:
            return False
    return True
