# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a cluster's description from the file of one director, which lacks the values of the others. Pure.

Priority, state and unicast addresses are left to the roles where their derived values keep the behaviour. Every other
value that belongs to one director is kept under by_director, so that the roles ask for those of the other directors.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import BY_DIRECTOR, PRIORITY_STEP
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.effective import FIRST_DIRECTOR_PRIORITY
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.weights import tracked_weights
from ansible_collections.lvs.cluster.plugins.module_utils.network import normalise_address

from .peers import PEERS

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    ReportQuestion = Callable[[tuple[str | int, ...], str, str], None]
    """Reports an open question: the path in the document, the message, the help."""

OWNER_PRIORITY = 255
_OWN_KEYS = (
    "static_ipaddress", "unicast_src_ip", "unicast_peer", "mcast_src_ip", "use_ipvlan", "bindto", "source_ip",
    "neighbor_ip", "peers", "src",
)  # fmt: skip
"""The keywords and parts whose value is an address of this director or of its peers."""
_VIRTUAL_KEYS = ("virtual_ipaddress", "virtual_ipaddress_excluded")
_ADD_OTHERS_HELP = "add the values of the other directors, or convert the files of all directors together"


def describe(document: model.Document, meaning: dict[str, Any], name: str, report: ReportQuestion) -> dict[str, Any]:
    """The description. meaning: the meaning of the document, which is changed. name: the name of this director."""
    routers = meaning.get("vrrp_instances", [])
    if any(one.priority is not None or one.state == "MASTER" for one in document.vrrp_instances):
        _convert_priorities(document, routers, name, report)
    _convert_unicast(routers, report)
    lines = (line for one in routers for key in _VIRTUAL_KEYS for line in one.get(key, ()))
    description: dict[str, Any] = _keep_own(
        meaning, (), name, report, {normalise_address(line["address"]) for line in lines}
    )
    return description


def _convert_priorities(
    document: model.Document, routers: list[dict[str, Any]], name: str, report: ReportQuestion
) -> None:
    reason, remedy = _why_priorities_matter(document)
    for number, router in enumerate(routers):
        steps, state, priority = ("vrrp_instances", number), router["state"], router["priority"]
        if reason:
            router.update(state={BY_DIRECTOR: {name: state}}, priority={BY_DIRECTOR: {name: priority}})
            report(
                steps,
                f"priority {priority} and state {state} are kept for {name} only: {reason}",
                _ADD_OTHERS_HELP + remedy,
            )
            continue
        del router["priority"], router["state"]
        message = (
            f"priority {priority} is left out, and so is state {state}: they follow from the order of the group"
            f" directors ({FIRST_DIRECTOR_PRIORITY}, {FIRST_DIRECTOR_PRIORITY - PRIORITY_STEP}, ...)"
        )
        report(
            steps,
            message,
            "put the director with the highest one first, or convert the files of all directors together",
        )


def _why_priorities_matter(document: model.Document) -> tuple[str, str]:
    """(why derived priorities would change the behaviour, another remedy). Empty if they would not."""
    instances = document.vrrp_instances
    if len({(effective.state(one), effective.priority(one)) for one in instances}) > 1:
        remedy = "; or replace both by each instance's order, as in directors: [d2, d1]"
        return "the instances differ in them, so each may have another master", remedy
    if effective.priority(instances[0]) == OWNER_PRIORITY:
        return "this director owns the addresses", ""
    if any(effective.state(one) == "MASTER" and (one.nopreempt or one.preempt_delay) for one in instances):
        remedy = "; or remove both, if nopreempt or preempt_delay is to take effect"
        return "state MASTER disables nopreempt and preempt_delay, and the derived state BACKUP would not", remedy
    holders: list[model.VrrpInstance | model.VrrpSyncGroup] = [*instances, *document.vrrp_sync_groups]
    for holder in holders:
        weights = [weight for _word, _position, weight in tracked_weights(document, holder)]
        small = [weight for weight in weights if abs(weight) <= PRIORITY_STEP]
        if small:
            return (
                f"weight {small[0]} would move nothing between derived priorities, which are {PRIORITY_STEP} apart",
                "",
            )
        if FIRST_DIRECTOR_PRIORITY + sum(weight for weight in weights if weight > 0) >= OWNER_PRIORITY:
            return f"weight {max(weights)} would raise a derived priority beyond {OWNER_PRIORITY - 1}", ""
    return "", ""


def _convert_unicast(routers: list[dict[str, Any]], report: ReportQuestion) -> None:
    """Leave the peers to the roles if they are plain addresses, and the same for all virtual routers."""
    unicast = {number: router for number, router in enumerate(routers) if router.get("unicast_peer")}
    if len({repr((one.get("unicast_src_ip"), one["unicast_peer"])) for one in unicast.values()}) != 1:
        return
    for number, router in unicast.items():
        if any(len(peer) > 1 for peer in router["unicast_peer"]):
            return
        peers = ", ".join(peer["address"] for peer in router["unicast_peer"])
        source = router.pop("unicast_src_ip", None)
        router["unicast_peer"] = PEERS
        own = f"unicast_src_ip {source} and " if source else ""
        message = f"{own}unicast_peer {peers} are left out: the roles take the directors' addresses from the inventory"
        report(
            ("vrrp_instances", number, "unicast_peer"), message, "set lvs_address of each director to its address here"
        )


def _keep_own(value: Any, steps: tuple[str | int, ...], name: str, report: ReportQuestion, virtual: set[str]) -> Any:
    """The value with this director's own addresses under by_director. virtual: the addresses that all share."""
    if isinstance(value, list):
        return [_keep_own(item, (*steps, number), name, report, virtual) for number, item in enumerate(value)]
    if not isinstance(value, dict) or BY_DIRECTOR in value:
        return value
    result = {}
    for key, item in value.items():
        if key in _OWN_KEYS and item != PEERS and not (key == "src" and normalise_address(item) in virtual):
            result[key] = {BY_DIRECTOR: {name: item}}
            report(
                (*steps, key), f"{key} is kept for {name} only: another director has another value", _ADD_OTHERS_HELP
            )
        else:
            result[key] = _keep_own(item, (*steps, key), name, report, virtual)
    return result
