# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peers process's status, ready for JSON."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    make_finding,
)

from ..peers import returning, two_masters
from ..peers.ability import WORKING, Ability, Role
from ..peers.one_way import Direction
from .comparison_texts import describe_weakness

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Director, Peers, Readiness

    from .directors import Directors
    from .wire import About

_UNABLE = Role.IMPAIRED | Role.FAILING
"""Such a director takes the VIPs if no other is left, but would serve no client."""


def report(directors: Directors) -> Peers:
    """The status. `missing_share` is from 0 to 1, None on a serving director."""
    cluster, host = directors.cluster, directors.host
    return {
        "here": _describe_readiness(directors, "", directors.about, directors.comparison.report),
        "directors": {name: _describe_director(directors, name) for name in cluster.peers},
        "waits_for": list(directors.handover.waits),
        "handing_over_to": list(directors.standby.pending),
        "missing_share": None if cluster.here.master else directors.missing.share,
        "ping_nodes": len(cluster.plan.nodes),
        "reached": cluster.here.reached,
        "gives_way": directors.reach.gives_way,
        "handed_over_again": host.exchange.receiver.resent_count if host.exchange.receiver is not None else 0,
        "shown_out": host.streams.refused,
        "port": host.streams.port_error or "ok",
        "key": cluster.plan.key_error or "ok",
        "shares": directors.sharing.status(),
    }


def list_problems(directors: Directors) -> Iterator[Finding]:
    """Those that do not follow from the status."""
    yield from directors.comparison.list_problems()
    yield from _list_one_way_links(directors)
    if directors.conntrack is not None:
        yield from directors.conntrack.list_problems()
    if directors.missing.is_failing:
        text = (
            f"a failover would break {directors.missing.share:.0%} of the connections: the sync daemon has not brought"
            " them here; let its multicast (by default UDP port 8848) through between the directors"
        )
        yield make_finding("connections-missing", "", text)
    if directors.cluster.plan.has_short_timers and directors.handover.lacks_partition_filter():
        text = (
            "neither nft nor iptables works here, so a short pause of the master resets connections; install nftables"
        )
        yield make_finding("connections-unprotected", "", text)
    for name, address in directors.sharing.list_unshared():
        text = f"the director {name} does not share {address}: it needs active_active, with this address first"
        yield make_finding("share-differs", f"{name} {address}", text)


def _list_one_way_links(directors: Directors) -> Iterator[Finding]:
    streams, plan = directors.host.streams, directors.cluster.plan
    for name, port in plan.peers:
        direction = streams.find_only_direction(name)
        if direction is Direction.INCOMING:
            effect = ", so a failback breaks connections" if streams.is_deaf(name) and plan.syncs else ""
            text = f"this director hears {name} but cannot connect to it ({streams.explain_silence(name)}){effect}"
            yield make_finding("link-one-way", name, f"{text}; open TCP port {port} in the firewall there")
        elif direction is Direction.OUTGOING and not streams.port_error:
            text = f"{name} responds but cannot connect to this director"
            yield make_finding("link-one-way", name, f"{text}; open TCP port {plan.port} in the firewall here")


def _describe_readiness(directors: Directors, name: str, about: About, ability: Ability | None) -> Readiness:
    """The roles decide, as they do at a failover. The director's own words only tell the cause better."""
    address = about.page_address or name
    page = f"http://{f'[{address}]' if ':' in address else address}:{about.page_port}/"
    row: Readiness = {
        "host": about.host,
        "page": page if name and about.page_port else "",
        "state": "",
        "master_of": [],
        "can_take_over": False,
        "obstacle": "",
    }
    if ability is None:
        return row
    plan = directors.cluster.plan.compared
    roles = {instance: ability.roles.get(router) for router, instance in plan.routers.items()}
    everybody = (directors.comparison.report, *(report.ability for report in directors.find_reports().values()))
    working = {service for one in everybody if one for service, health in one.services.items() if health in WORKING}
    lacking = ability.failed & working
    row["master_of"] = [instance for instance, role in roles.items() if role is not None and Role.SERVING in role]
    row["state"] = "MASTER" if row["master_of"] else "BACKUP" if ability.roles else "FAULT"
    row["can_take_over"] = not lacking and all(role is not None and not role & _UNABLE for role in roles.values())
    row["obstacle"] = describe_weakness(plan, roles.values(), lacking, about.trouble)
    return row


def _describe_director(directors: Directors, name: str) -> Director:
    peer, transfer, now = (
        directors.cluster.peers[name],
        directors.host.exchange.transfers.get(name),
        directors.loop.now(),
    )
    answers = returning.is_alive(peer, now)
    report = directors.find_reports().get(name)
    return {
        **_describe_readiness(directors, name, directors.find_about(name), report.ability if report else None),
        "answers": answers,
        "trouble": "" if answers else directors.host.streams.explain_silence(name),
        "master": peer.state.master,
        "returning": peer.state.returning,
        "settled": peer.state.settled,
        "services": peer.state.services,
        "syncid": peer.state.syncid,
        "reached": peer.state.reached,
        "revision": peer.state.revision,
        "both_master": two_masters.lasting(directors.both_master.get(name, {}), now) if answers else [],
        "same_services": peer.state.services == directors.cluster.here.services,
        "other_revision_seconds": round(now - directors.revision_differs.get(name, now), 3),
        "connections_taken": transfer.connections if transfer is not None else 0,
    }
