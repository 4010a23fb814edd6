# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived.json from the agent's status: a list of {data, stats}; with json_version 2 an object. Pure."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..keepalived_text import script_command
from . import vrrp

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status


def as_json(document: model.Document, status: Status, cleared: vrrp.Counts) -> str:
    """keepalived.json, without passwords. Whole numbers are integers, because exporters expect them."""
    instances = []
    for running in vrrp.instances(document, status):
        block, one, _own = running
        garp = effective.garp(document, block)
        values: dict[str, object] = {
            "iname": block.name,
            "dont_track_primary": int(bool(block.dont_track_primary)),
            "skip_check_adv_addr": int(effective.skip_check_adv_addr(document, block)),
            "strict_mode": int(effective.strict(document, block)),
            "vmac_ifname": "" if running.interface == running.base else running.interface,
            "ifp_ifname": running.interface,
            "master_priority": one["master_priority"] or 0 if one["state"] == "BACKUP" else 0,
            "last_transition": one["since"],
            "garp_delay": garp.master_delay,
            "garp_refresh": garp.master_refresh,
            "garp_rep": garp.master_repeat,
            "garp_refresh_rep": garp.master_refresh_repeat,
            "garp_lower_prio_delay": garp.lower_prio_delay,
            "garp_lower_prio_rep": garp.lower_prio_repeat,
            "lower_prio_no_advert": int(effective.lower_prio_no_advert(document, block)),
            "higher_prio_send_advert": int(effective.higher_prio_send_advert(document, block)),
            "vrid": one["virtual_router_id"],
            "base_priority": one["priority"],
            "effective_priority": one["effective_priority"],
            "vipset": one["state"] == "MASTER",
            "promote_secondaries": bool(block.promote_secondaries),
            "adver_int": _integral(one["advert_int"]),
            "master_adver_int": _integral(one["advert_int"]),
            "accept": int(effective.accept(document, block)),
            "nopreempt": effective.nopreempt(block),
            "preempt_delay": _integral(effective.preempt_delay(document, block)),
            "state": vrrp.STATES.get(one["state"], 0),
            "wantstate": vrrp.STATES.get(vrrp.wanted_state(one), 0),
            "version": one["version"],
            "smtp_alert": bool(effective.vrrp_smtp_alert(document, block)),
            "notify_deleted": bool(block.notify_deleted),
            **_scripts(block),
            "vips": running.addresses(excluded=False),
        }
        excluded = running.addresses(excluded=True)
        if excluded:
            values["evips"] = excluded
        values.update(_list_tracked_objects(document, block))
        values["auth_type"] = {"PASS": 1, "AH": 2}.get(
            (block.authentication and block.authentication.auth_type) or "", 0
        )
        instances.append({"data": values, "stats": vrrp.since(vrrp.name_counters(one), cleared.get(block.name, {}))})
    whole: object = {"vrrp": instances} if effective.global_defs(document).json_version == 2 else instances
    return json.dumps(whole, separators=(",", ":")) + "\n"


_SCRIPTS = {
    "script_backup": "notify_backup",
    "script_master": "notify_master",
    "script_fault": "notify_fault",
    "script_stop": "notify_stop",
    "script_deleted": "notify_deleted",
    "script": "notify",
    "script_master_rx_lower_pri": "notify_master_rx_lower_pri",
}


def _scripts(block: model.VrrpInstance) -> dict[str, str]:
    """The notify scripts by keepalived's names."""
    commands = {name: script_command(getattr(block, word)) for name, word in _SCRIPTS.items()}
    return {name: text for name, text in commands.items() if text}


def _list_tracked_objects(document: model.Document, block: model.VrrpInstance) -> dict[str, list[str]]:
    """The tracked interfaces, and the commands of the tracked scripts."""
    commands = {script.name: script_command(script.script) or "" for script in document.vrrp_scripts}
    tracked = {
        "track_ifp": [line.name for line in block.track_interface],
        "track_script": [commands[line.name] for line in block.track_script if line.name in commands],
    }
    return {name: lines for name, lines in tracked.items() if lines}


def _integral(number: float) -> float:
    """Convert a number without a fraction to an integer."""
    return int(number) if number == int(number) else number
