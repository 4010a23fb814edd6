# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics of mehdy/keepalived-exporter, besides the agent's own, so that existing dashboards keep working. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .dumps import vrrp
from .metrics import escape_label

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

COUNTED = {
    "advertisements_received_total": ("advert_rcvd", "Advertisements received."),
    "advertisements_sent_total": ("advert_sent", "Advertisements sent."),
    "become_master_total": ("become_master", "Times the instance became master."),
    "release_master_total": ("release_master", "Times the instance released mastership."),
    "packet_length_errors_total": ("packet_len_err", "Packets of a wrong length."),
    "advertisements_interval_errors_total": ("advert_interval_err", "Packets with another interval."),
    "ip_ttl_errors_total": ("ip_ttl_err", "Packets with a wrong TTL."),
    "invalid_type_received_total": ("invalid_type_rcvd", "Packets of an unknown type."),
    "address_list_errors_total": ("addr_list_err", "Packets with other addresses."),
    "authentication_invalid_total": ("invalid_authtype", "Packets with an unknown authentication type."),
    "authentication_mismatch_total": ("authtype_mismatch", "Packets with another authentication type."),
    "authentication_failure_total": ("auth_failure", "Packets with a wrong password."),
    "priority_zero_received_total": ("pri_zero_rcvd", "Packets with priority 0 received."),
    "priority_zero_sent_total": ("pri_zero_sent", "Packets with priority 0 sent."),
}
Samples = list[tuple[dict[str, str], int]]


def render(document: model.Document, status: Status, cluster: str = "") -> str:
    """Metrics in the text format, to append to the agent's own. cluster: a label for every sample."""
    lines = []
    first = f'cluster="{escape_label(cluster)}",' if cluster else ""
    for name, (kind, text, samples) in _families(document, status).items():
        if samples:
            lines += [f"# HELP keepalived_{name} {text}", f"# TYPE keepalived_{name} {kind}"]
            for labels, value in samples:
                inside = first + ",".join(f'{label}="{escape_label(part)}"' for label, part in labels.items())
                lines.append(f"keepalived_{name}{{{inside}}} {value}" if inside else f"keepalived_{name} {value}")
    return "".join(f"{line}\n" for line in lines)


def _families(document: model.Document, status: Status) -> dict[str, tuple[str, str, Samples]]:
    families: dict[str, tuple[str, str, Samples]] = {"up": ("gauge", "keepalived, here lvs-agent, runs.", [({}, 1)])}
    running = vrrp.instances(document, status)
    for name, excluded in (("vrrp_state", False), ("vrrp_excluded_state", True)):
        text = "State of the instance: 0 init, 1 backup, 2 master, 3 fault."
        families[name] = ("gauge", text, list(_states(running, excluded=excluded)))
    counted = vrrp.counts(status)
    for name, (key, text) in COUNTED.items():
        families[name] = ("counter", text, [(_labels(one), counted[one.block.name][key]) for one in running])
    delays = [(_labels(one), effective.garp(document, one.block).master_delay) for one in running]
    families["gratuitous_arp_delay_total"] = ("counter", "garp_master_delay in seconds.", delays)
    scripts = vrrp.scripts(document, status)
    families["script_status"] = (
        "gauge",
        "Whether the tracked script is good.",
        [({"name": name}, int(now.good)) for name, now in scripts.items()],
    )
    families["script_state"] = (
        "gauge",
        "Whether the tracked script runs at this moment.",
        [({"name": name}, int(now.runs)) for name, now in scripts.items()],
    )
    return families


def _labels(one: vrrp.Running) -> dict[str, str]:
    return {"iname": one.block.name, "intf": one.interface, "vrid": str(one.now["virtual_router_id"])}


def _states(running: list[vrrp.Running], *, excluded: bool) -> Iterator[tuple[dict[str, str], int]]:
    """A sample for each address with its own interface; a virtual router without addresses has one with none."""
    for one in running:
        state = vrrp.STATES.get(one.now["state"], 0)
        places = dict.fromkeys(
            (line.split()[0], line.partition(" dev ")[2].split()[0]) for line in one.addresses(excluded=excluded)
        )
        for address, interface in places or ({("", one.interface): None} if not excluded else {}):
            yield {**_labels(one), "intf": interface, "ip_address": address}, state
