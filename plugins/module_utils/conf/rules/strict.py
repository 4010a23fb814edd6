# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for vrrp_strict and strict_mode, in which keepalived refuses or resets everything that the RFCs do not
define."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..model import effective

if TYPE_CHECKING:
    from .context import RuleContext


def strict_mode_takes_no_extras(context: RuleContext) -> None:
    """Report keywords that strict mode resets."""
    document = context.document
    for instance in document.vrrp_instances:
        if not effective.strict(document, instance):
            continue
        if instance.unicast_peer and instance.interface is not None and instance.auth_hmac is None:
            message = "strict mode does not allow unicast, but the instance runs anyway"
            context.warning("strict-unicast", message, instance, "unicast_peer", word=0)
        if instance.preempt_delay and not instance.nopreempt and effective.state(instance) != "MASTER":
            context.warning(
                "strict-reset", "strict mode does not allow preempt_delay", instance, "preempt_delay", word=0
            )
        if (instance.down_timer_adverts or 3) != 3:
            context.warning(
                "strict-reset", "strict mode always takes over after 3 missed adverts", instance, "down_timer_adverts"
            )
        for word in ("garp_lower_prio_repeat", "garp_lower_prio_delay", "higher_prio_send_advert"):
            if getattr(instance, word):
                context.warning("strict-reset", f"strict mode does not allow {word}", instance, word, word=0)
        if instance.lower_prio_no_advert is False:
            message = "in strict mode, a master never responds to a lower-priority advert"
            context.warning("strict-reset", message, instance, "lower_prio_no_advert")
        if instance.use_vmac is not None and instance.use_vmac.mac is not None:
            context.warning(
                "strict-reset", "strict mode allows only the MAC address that the RFC defines", instance, "use_vmac"
            )
        if instance.auth_hmac is not None and instance.auth_hmac.mode not in (None, "enforce"):
            context.warning("strict-reset", "strict mode enforces auth_hmac", instance.auth_hmac, "mode")
        if instance.accept and effective.version(document, instance) == 2 and effective.priority(instance) != 255:
            context.warning(
                "strict-reset", "strict mode does not allow accept with VRRP version 2", instance, "accept", word=0
            )
        if instance.state is not None and (instance.state == "MASTER") != (effective.priority(instance) == 255):
            message = "in strict mode only the owner (priority 255) starts as MASTER"
            context.warning("strict-state", message, instance, "state")


RULES = (strict_mode_takes_no_extras,)
