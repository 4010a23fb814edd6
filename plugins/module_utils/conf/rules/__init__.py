# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Applies the rules of this package, which find mistakes that concern more than one word.

A rule is a function of a RuleContext. It reports an error if keepalived would drop a protection, do something else than
intended, or crash. It reports a warning if the setting works but is probably not intended, or if keepalived ignores it.
Values that could not be parsed are missing in the document. The parser has already reported them, so the rules do not.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable

from . import (
    active_active,
    announce,
    failover,
    floating_units,
    global_defs,
    host,
    lvs,
    names,
    packet_rules,
    redispatch,
    requests,
    scripts,
    track_checks,
    traps,
    vrrp,
)

if TYPE_CHECKING:
    from .context import RuleContext

RULES: tuple[Callable[[RuleContext], None], ...] = (
    *names.RULES,
    *global_defs.RULES,
    *scripts.RULES,
    *track_checks.RULES,
    *floating_units.RULES,
    *vrrp.RULES,
    *active_active.RULES,
    *lvs.RULES,
    *packet_rules.RULES,
    requests.probes_are_valid,
    *announce.RULES,
    *traps.RULES,
    *redispatch.RULES,
    *failover.RULES,
    *host.RULES,
)


def run(context: RuleContext) -> None:
    """Apply all rules. Their findings are in the context afterwards."""
    for rule in RULES:
        rule(context)
