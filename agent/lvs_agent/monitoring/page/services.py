# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The virtual and real servers on the status page: faults first, in a limited number of rows. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple
from urllib.parse import quote

from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import read_reasons
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import list_drain_names
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..status_words import (
    BAD,
    DOUBT,
    QUIET,
    State,
    describe_balancing,
    describe_last_failure,
    describe_rise,
    describe_time_in_state,
    describe_transitions,
    duration,
    explain_reasons,
    judge_server,
    judge_service,
    name_server,
    name_service,
)
from .markup import RANKS, Html, badge, compare, count, join, make_id, note, table, tag

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason

MAX_SERVICES, MAX_SERVERS = 50, 300
"""The most on one page; the filter finds the others."""
_STATES = frozenset(("up", "down", "drained", "failing", "standby"))
"""The filter never takes these for a part of a name, even if no server is in that state."""
_ENDS_WITH_PORT = re.compile(r"(?:^|\]|\.\d+|tcp|udp|sctp):\d+$")
_COLUMNS = (
    ("Server", "name"),
    ("Weight", "number"),
    ("Active", "number"),
    ("Inactive", "number"),
    ("Conn/s", "number"),
    ("In", "number rate"),
    ("Out", "number rate"),
    ("Last check", "text"),
)


class ServerRow(NamedTuple):
    """A real server's status, its state, and what the filter searches: its names and state, and its results."""

    status: status_types.ServerStatus
    state: State
    keys: str
    results: str
    reasons: list[ServerReason]


class Service(NamedTuple):
    """A virtual server's status, its state, and its real servers, faults first."""

    status: status_types.Service
    state: State
    servers: list[ServerRow]


def read(checker: status_types.Checker, critical: Collection[str]) -> list[Service]:
    """All services, faults first. critical: the subjects of the critical problems."""
    services = []
    for service in checker["services"]:
        servers = [_read_server(service, server) for server in service["servers"]]
        servers.sort(key=lambda server: RANKS[server.state.kind])
        state = judge_service(service, (server.state for server in servers), checker["kernel"])
        if state.kind != BAD and service["name"] in critical:
            state = State(f"{state.word}, with a critical problem", BAD)
        services.append(Service(service, state, servers))
    return sorted(services, key=lambda service: RANKS[service.state.kind])


def _read_server(service: status_types.Service, server: status_types.ServerStatus) -> ServerRow:
    reasons = read_reasons(server)
    state = judge_server(service, server, reasons)
    names = (name_service(service), *list_drain_names(service["name"]), name_server(server))
    role = "backup" if server.get("backup") else ""
    keys = " ".join((*names, *list_drain_names(server["name"]), state.word.replace(",", ""), role)).lower()
    texts = [f"{check['check']} {check.get('text', '')}" for check in server["checks"]]
    results = " ".join((*texts, describe_balancing(service), *explain_reasons(service, reasons))).lower()
    return ServerRow(server, state, f" {keys} ", results, reasons)


def render(services: Sequence[Service], words: Sequence[str]) -> Iterator[Html]:
    """The services with the servers that have all these words, in lower case."""
    words = [_sharpen(word, services) for word in words]
    matches = [(service, _select(service.servers, words)) for service in services]
    matches = [(service, servers) for service, servers in matches if servers or not words]
    shown = matches[:MAX_SERVICES]
    quota = _share_rows([len(servers) for _service, servers in shown])
    for service, servers in shown:
        yield _render_service(service, servers[:quota], servers[quota:])
    if not matches:
        yield tag("p", "No server matches the filter.", class_="more")
    if len(matches) > len(shown):
        left = _tally([service.state for service, _servers in matches[len(shown) :]], "more service")
        yield tag("p", f"{left}. The filter finds them.", class_="more")


def _sharpen(word: str, services: Sequence[Service]) -> str:
    """Put blanks around a word that is a whole name, address or state, so that `web1` does not find web10 as well.

    A port is always whole.
    """
    whole = f" {word} "
    is_known = word in _STATES or any(whole in server.keys for service in services for server in service.servers)
    if is_known:
        return whole
    return f"{word} " if _ENDS_WITH_PORT.search(word) else word


def _select(servers: list[ServerRow], words: Sequence[str]) -> list[ServerRow]:
    for word in words:
        servers = [each for each in servers if word in each.keys or (word[0] != " " and word in each.results)]
    return servers


def _share_rows(sizes: Sequence[int]) -> int:
    """The most rows of one service; large ones get what the small ones leave."""
    left = MAX_SERVERS
    for done, size in enumerate(sorted(sizes)):
        if size * (len(sizes) - done) > left:
            return left // (len(sizes) - done)
        left -= size
    return MAX_SERVERS


def _tally(states: Sequence[State], noun: str) -> str:
    faults = sum(1 for state in states if state.kind in (BAD, DOUBT))
    return f"{count(len(states), noun)}, {f'{faults:,}' if faults else 'none'} with a fault"


def _render_service(service: Service, shown: Sequence[ServerRow], hidden: Sequence[ServerRow]) -> Html:
    status = service.status
    rows = [(_add_history(server), _list_cells(status, server.status, server.reasons)) for server in shown]
    sorry = status["sorry_server"]
    if sorry:
        state = State("serves", BAD) if sorry["in"] else State("waits", QUIET)
        rows.append((state, [sorry["name"], *[""] * (len(_COLUMNS) - 2), note("sorry server")]))
    link = tag("a", name_service(status), href=f"?q={quote(octets(status['name']))}")
    balancing = tag("span", describe_balancing(status), class_="balancing")
    head = tag("header", tag("h3", link), badge(service.state), balancing, note(_describe_traffic(service)))
    more = [tag("p", f"{_tally([each.state for each in hidden], 'more server')}.", class_="more")] if hidden else []
    servers = table(_COLUMNS, rows, "servers", [server.status["name"] for server in shown])
    return tag("article", head, servers, *more, id=make_id(status["name"]))


def _describe_traffic(service: Service) -> str:
    traffic = service.status.get("traffic")
    if not traffic:
        return ""
    active = sum(server.status["traffic"]["active"] for server in service.servers)
    rates = f"{traffic['cps']:,} conn/s, in {_format_rate(traffic['inbps'])}, out {_format_rate(traffic['outbps'])}"
    return f"{active:,} active, {rates}"


def _list_cells(
    service: status_types.Service, server: status_types.ServerStatus, reasons: list[ServerReason]
) -> list[object]:
    traffic = server.get("traffic")
    numbers = [f"{traffic[key]:,}" if traffic else "" for key in ("active", "inactive", "cps")]
    rates = [_format_rate(traffic[key]) if traffic else "" for key in ("inbps", "outbps")]
    checks = join(map(_describe_check, server["checks"])) if server["checks"] else note("no check")
    marks = ["backup server"] if server.get("backup") else []
    if "runtime_weight" in server:
        marks.append(f"weight set at run time; the file has {server['configured_weight']}")
    marks += explain_reasons(service, reasons)
    if "label" in server:
        marks.insert(0, server["name"])
    name = join([server.get("label", server["name"]), *(tag("div", note(mark)) for mark in marks)])
    if failure := describe_last_failure(server):
        checks = join([checks, tag("div", note(failure))])
    return [name, _describe_weight(server), *numbers, *rates, checks]


def _add_history(server: ServerRow) -> State:
    notes = (describe_time_in_state(server.status, server.state.word), describe_transitions(server.status))
    return server.state._replace(notes=tuple(filter(None, notes)))


def _describe_weight(server: status_types.ServerStatus) -> Html:
    weight, full = server["weight"], server.get("runtime_weight", server["configured_weight"])
    if weight is None:
        return note(f"none (set to {full})")
    return compare(weight, full)


def _describe_check(check: status_types.Check) -> Html:
    if "text" not in check:
        return tag("div", note(f"{check['check']} has not run yet"))
    result = check["text"] if check["ok"] else tag("strong", check["text"])
    details = (check["check"], duration(check["took"]), f"{int(check['age'])} s ago", describe_rise(check))
    return tag("div", result, " ", note(", ".join(filter(None, details))))


def _format_rate(bytes_per_second: int) -> str:
    bits = 8 * bytes_per_second
    size, unit = next((each for each in ((1e9, "G"), (1e6, "M"), (1e3, "k")) if bits >= each[0]), (1, ""))
    return f"{bits / size:.{1 if unit and bits < 10 * size else 0}f} {unit}bit/s"
