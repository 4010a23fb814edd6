# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forecast of what clients will notice of a play, its refusal by lvs_strict, and what came true of it; pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.expectations import DEFAULTS
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_names
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import progress, vip_routes
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.notices import (
    Cut,
    Notice,
    list_notices,
    name_connections,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Outcome, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.vip_routes import Node

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import DirectorReport
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Cluster, Director
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.vip_routes import Nodes, Steps
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

STRICT, ACCEPT = "lvs_strict", "lvs_accept_forecast"
NOTHING = "Forecast: clients will notice nothing."
DIFFERENCE = "NOT AS FORECAST"
MAX_NOTICES = 12

Reports = Mapping[str, "DirectorReport"]


class Forecast(NamedTuple):
    """What clients will notice of a play.

    stations: by VIP, the hosts that are its master, in order; '' stands for its removal.
    defaults: a sentence for each default of the short form that changes although the user has not asked for it.
    """

    notices: Sequence[Notice] = ()
    stations: Mapping[str, Sequence[str]] = {}
    defaults: Sequence[str] = ()

    @property
    def breaks(self) -> bool:
        """Whether the play breaks connections."""
        return any(notice.breaks for notice in self.notices)

    def format(self) -> list[str]:
        """Return the lines for the operator: a heading, what breaks connections, and then the other notices."""
        texts = [notice.text for notice in sorted(self.notices, key=lambda notice: not notice.breaks)]
        if len(texts) > MAX_NOTICES:
            texts[MAX_NOTICES:] = [f"and {len(texts) - MAX_NOTICES} more"]
        heading = "Forecast of what clients will notice:" if texts else NOTHING
        return [heading, *(f"  {text}" for text in (*texts, *self.defaults))]

    def format_refusal(self) -> str:
        """Return why lvs_strict stops the play, or ''."""
        if not self.breaks:
            return ""
        lines = Forecast([notice for notice in self.notices if notice.breaks]).format()[1:]
        remedy = f"  help: {STRICT} is set. If this is intended, run the play again with -e {ACCEPT}=true"
        return "\n".join(["the forecast says that connections break:", *lines, remedy])


def predict(nodes: Nodes, steps: Steps) -> Forecast:
    """Return the forecast for directors that take these steps."""
    routes = vip_routes.follow(nodes, steps)
    return Forecast(list_notices(nodes, steps, routes), {route.vip: route.stations for route in routes})


def predict_change(cluster: Cluster) -> Forecast:
    """Return the forecast for site, upgrade or rollback. Raises RefusalError."""
    turns = progress.plan_turns(cluster)
    if not turns:
        return Forecast()
    nodes = {host: _describe_start(director) for host, director in cluster.directors.items()}
    steps = []
    for host, turn in turns.items():
        director, before = cluster.directors[host], nodes[host]
        if turn.restore:
            file, engine = director.stored_files.get(turn.restore.id), turn.restore.engine or before.engine
        elif director.leaves:
            file, engine = None, ""
        else:
            file, engine = director.new_file, director.new_engine
        is_running = director.initial is not None and bool(director.initial.engine)
        knows_both_files = before.file is not None and (file is not None or director.leaves)
        if is_running and not knows_both_files:
            return Forecast([Notice(f"it is not known, because the play cannot compare the files of {host}")])
        held = turn.hold.instances if turn.hold else ()
        steps.append((host, replace(before, file=file, engine=engine, is_restarted=director.lacks_version, held=held)))
    forecast = predict(nodes, steps)
    if cluster.written is None:  # not the short form
        return forecast
    return forecast._replace(defaults=_list_new_defaults(nodes, steps, cluster.written))


def _describe_start(director: Director) -> Node:
    """Return a director as it is before the play."""
    standing = director.initial
    if standing is None:  # a director that the play is meant for and has not reached is dead
        return Node(None if director.is_selected else director.new_file)
    return Node(director.old_file if standing.engine else None, standing.engine, standing.holds, director.report)


def predict_maintenance(survey: Survey, order: Sequence[str]) -> Forecast:
    """Return the forecast for directors that stand by in this order, each until its work is done."""
    nodes = {host: Node(file) for host, file in survey.expected.items()}
    for host, report in survey.directors.items():
        nodes[host] = Node(nodes[host].file if report["engine"] else None, report["engine"], report["holds"], report)
    steps = []
    for host in order:
        steps += [(host, replace(nodes[host], is_standby=True)), (host, nodes[host])]
    return predict(nodes, steps)


def predict_drain(
    server: str,
    state: str,
    results: Sequence[Mapping[str, Any]],
    seconds: object = 0,
    successors: Sequence[str] = (),
    reloaded: Sequence[str] = (),
) -> Forecast:
    """Return the forecast for the playbook `drain`. results: those of real_server_state in check mode.

    seconds: its longest wait. successors: those of drain_switch_to. reloaded: the servers that drain_reload applies to.
    """
    if state == "serving":
        return Forecast()
    # No sum, because a backup has copies of the master's connections.
    count = max((int(result.get("active", 0)) for result in results), default=0)
    until = f" until the reload on {list_names(reloaded)} makes the clients connect again" if reloaded else ""
    texts = [f"{server} will get no new clients; {name_connections(count)} will go on{until}"]
    if successors:
        texts.insert(0, f"{list_names(successors)} will get new clients")
    if sticky_results := [result for result in results if result.get("is_sticky")]:
        has_agents = all("is_backup" in result for result in sticky_results)  # keepalived keeps no deadline for them
        when = f"after {seconds} s" if has_agents and state == "drained" else "at once"
        texts.append(f"the sticky clients of {server} may lose their sessions {when}")
    return Forecast([Notice(text) for text in texts])


def predict_weight(server: str, weight: object, results: Sequence[Mapping[str, Any]]) -> Forecast:
    """Return the forecast for the playbook `weight`. results: those of real_server_weight in check mode."""
    changing = [
        result for result in results if "diff" in result and result["diff"]["before"] != result["diff"]["after"]
    ]
    if not changing:
        return Forecast()
    share = f"the weight {weight}" if weight else "the weight of the configuration"
    notes = dict.fromkeys(note for result in changing for note in result["notes"])
    return Forecast(
        [Notice(f"{server} will get new clients by {share}; its open connections will go on"), *map(Notice, notes)]
    )


def predict_roll(counts: Mapping[str, int], seconds: int) -> Forecast:
    """Return the forecast for the maintenance of real servers. counts: the open connections of each."""
    fate = f"may finish for {seconds} s, and your tasks may cut the rest"
    return Forecast(
        [Notice(f"{host} will be drained; {name_connections(count)} {fate}") for host, count in counts.items()]
    )


def _index_keywords(node: Node) -> dict[str, Mapping[str, Any]]:
    """Return the keywords in effect on a director, by VIP and by the name of a service."""
    of_vips = {vip: router["keywords"] for router in node.routers for vip in vip_routes.list_vips(router)}
    return of_vips | {service["name"]: service["keywords"] for service in node.services}


def _list_new_defaults(nodes: Nodes, steps: Steps, written: Mapping[str, Collection[str]]) -> list[str]:
    """Name the keywords of remaining VIPs and services that change, although the user has not written them."""
    names_by_change: dict[str, dict[str, None]] = {}
    for host, after in steps:
        old_keywords = _index_keywords(nodes[host])
        for name, new in _index_keywords(after).items():
            old = old_keywords.get(name, new)
            for word in DEFAULTS:
                if word not in written.get(name, ()) and old.get(word) != new.get(word):
                    change = f"{word} will change from {_format_value(old[word])} to {_format_value(new[word])}"
                    names_by_change.setdefault(change, {})[name] = None
    return [f"the default of {change} for {list_names(list(names))}" for change, names in names_by_change.items()]


def _format_value(value: object) -> str:
    return f"{value:g}" if isinstance(value, float) else str(value).lower()


def review_change(cluster: Cluster) -> list[str]:
    """Say what has happened to the clients of a cluster whose directors have taken their turns."""
    directors = cluster.directors
    before = {host: director.report for host, director in directors.items() if director.report}
    after = {host: director.last_report for host, director in directors.items() if director.last_report}
    waits = [director.outcomes.get(Stage.WAIT, Outcome()) for director in directors.values()]
    removed = [server for wait in waits for server in wait.removed]
    forecast = predict_change(cluster)
    lines = [_describe_cut(notice.cut) for notice in forecast.notices if notice.cut and _has_cut(notice.cut, after)]
    for server in removed:
        if server["cut_by"] == "failure":
            lines.append(
                f"{DIFFERENCE}: a removed server of {server['service']} failed before its clients had finished"
            )
    return review(forecast, before, after, lines)


def _has_cut(cut: Cut, after: Reports) -> bool:
    """Return whether a service or server that had connections has left the tables of all directors."""
    pools = [report["table"][cut.service] for report in after.values() if cut.service in report.get("table", {})]
    remains = any(cut.endpoint in pool for pool in pools) if cut.endpoint else bool(pools)
    return cut.connections > 0 and not remains


def _describe_cut(cut: Cut) -> str:
    event = f"{cut.endpoint} has left {cut.service}" if cut.endpoint else f"{cut.service} has gone"
    return f"{event}, which has cut its connections ({cut.connections} at the start of the play), as forecast"


def review(forecast: Forecast, before: Reports | None, after: Reports, of_services: Sequence[str] = ()) -> list[str]:
    """Say what the reports after a play show of the VIPs, and mark what the forecast did not have.

    before: the reports from before the play, for their counters. None: only the masters are compared.
    of_services: sentences about services, which are appended.
    """
    if not after or not (forecast.stations or of_services):
        return []
    if before is None:
        before = after
    vips_by_text: dict[str, list[str]] = {}
    for vip, stations in forecast.stations.items():
        notices = [notice for notice in forecast.notices if vip in notice.vips]
        for text in _review_vip(vip, stations, before, after, notices):
            vips_by_text.setdefault(text, []).append(vip)
    lines = []
    for text, vips in vips_by_text.items():
        subject = f"{'VIP' if len(vips) == 1 else 'each of the VIPs'} {list_names(vips)}"
        lines.append(text.replace("{}", subject, 1))
    if not lines and not of_services:
        return ["As forecast, no VIP has moved."]
    return ["What has happened:", *(f"  {line}" for line in (*lines, *of_services))]


def _review_vip(
    vip: str, stations: Sequence[str], before: Reports, after: Reports, notices: Sequence[Notice]
) -> Iterator[str]:
    """Yield sentences on where a VIP has been, and on its resets. `{}` stands for the VIP in them.

    stations, notices: the forecast for this VIP.
    """
    old_master, expected_master = stations[0], stations[-1]
    master = next((host for host, report in after.items() if vip in report["holds"]), "")
    if not master and expected_master not in after:
        if not expected_master:
            yield "{} has gone, as forecast"
        return  # the director that should have it was not examined

    def count_takeovers(report: DirectorReport | None) -> int:
        return report.get("takeovers", {}).get(vip, 0) if report else 0

    takers = [host for host in after if count_takeovers(after[host]) > count_takeovers(before.get(host))]
    interim_masters = [host for host in takers if host not in (old_master, master)]
    is_retaken = master == old_master and old_master in takers and count_takeovers(before.get(old_master)) > 0
    took_expected_way = master == expected_master and set(interim_masters) <= set(stations)
    has_paused_unannounced = is_retaken and not notices
    if not master:
        text = "no examined director has {}"
    elif interim_masters or master != old_master:
        text = f"{{}} has moved from {old_master} {', then '.join(f'to {host}' for host in (*interim_masters, master))}"
    elif is_retaken:
        text = f"{old_master} has given up {{}} and taken it again"
    else:
        text = f"{{}} is on {old_master}"
    if not took_expected_way or has_paused_unannounced:
        yield f"{DIFFERENCE}: {text}; the forecast had {', then '.join(filter(None, stations))}"
    elif len(stations) > 1:
        yield f"{text}, as forecast"
    yield from _review_resets(vip, stations[:-1], before, after, may_break=any(notice.breaks for notice in notices))


def _review_resets(
    vip: str, former_masters: Collection[str], before: Reports, after: Reports, *, may_break: bool
) -> Iterator[str]:
    """Yield a sentence for each host that has reset connections of a VIP during the play.

    The forecast has allowed that if it `may_break` them, and on `former_masters` at the end of finish_timeout.
    """
    for host, report in after.items():
        reset = report.get("resets", {}).get(vip)
        earlier = before[host].get("resets", {}).get(vip) if host in before else None
        if reset and reset != earlier:
            is_foreseen = may_break or (host in former_masters and "finish_timeout" in reset["reason"])
            mark = "" if is_foreseen else f"{DIFFERENCE}: "
            count = format_count(reset["connections"], "connection")
            yield f"{mark}{host} has reset {count} of {{}}, because {reset['reason']}"
