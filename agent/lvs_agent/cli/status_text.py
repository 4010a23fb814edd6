# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text output of `lvs-agent status`: the problems, the directors, the virtual routers, and every server. Pure.

It is for somebody who has just been woken. So the causes come first, and what works gets no explanation unless that
is asked for. A state is always shown as a word, not only by colour.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Union

from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.check_name import name_check
from ansible_collections.lvs.cluster.plugins.module_utils.health import moves
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import CRITICAL
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason, read_reasons
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..monitoring import problems
from ..monitoring import status_words as words
from ..monitoring.status_parts import read_acquisitions, read_directors, read_instances, read_units, read_vip_states
from ..monitoring.status_tracking import describe_last
from ..monitoring.status_words import BAD, DOUBT, GOOD, QUIET, State, duration

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import (
        Announced,
        DnsPool,
        Drain,
        Instance,
        Readiness,
        RemovedServer,
        Request,
        ServerStatus,
        Service,
        Share,
        Status,
    )

WIDTH = 100
_MAX_PADDING = 48
"""A longer cell does not widen its column."""
_MAX_REMEDIES = 3
_COLOURS = {GOOD: "32", BAD: "1;31", DOUBT: "33", QUIET: "2", "head": "1"}
CLEAR, RESTORE = "\033[?1049h\033[?25l", "\033[?25h\033[?1049l"
"""Switch to the terminal's alternate screen for --watch, and back."""
_PLAIN_REASONS = (ServerReason.WAITS, ServerReason.SCALED, ServerReason.LOCAL_NODE)
"""A healthy cluster has these."""
Row = Sequence[Union[str, State]]


class Screen:
    """Collects lines of at most WIDTH columns."""

    def __init__(self, *, colour: bool) -> None:
        self._colour = colour
        self.lines: list[str] = []

    def add(self, row: Row, indent: str = "", widths: Sequence[int] = ()) -> None:
        """Add cells side by side. One that does not fit begins an indented line, and a long one is folded."""
        line, used, hang = indent, len(indent), " " * (len(indent) + 2)
        gap = 0
        for place, cell in enumerate(row):
            text, kind = (cell, "") if isinstance(cell, str) else cell[:2]
            if text:
                fits = used + gap + len(text) <= WIDTH
                if not fits and line != indent:
                    self.lines.append(line)
                    line, used, gap = hang, len(hang), 0
                *folded, last = (
                    [text] if fits else textwrap.wrap(text, WIDTH - len(hang), break_on_hyphens=False) or [""]
                )
                for part in folded:
                    self.lines.append(line + self._paint(part, kind))
                    line, used, gap = hang, len(hang), 0
                line, used, gap = f"{line}{' ' * gap}{self._paint(last, kind)}", used + gap + len(last), 0
            width = max(widths[place] if widths else 0, len(text))
            gap += width and width - len(text) + 2
        self.lines.append(line)

    def add_section(self, heading: str | Row, rows: Sequence[Row]) -> None:
        """Add rows in aligned columns under a heading. A section with only a title is left out."""
        if isinstance(heading, str) and not rows:
            return
        self.lines.append("")
        self.add([State(heading, "head")] if isinstance(heading, str) else heading)
        lengths = ([len(cell if isinstance(cell, str) else cell.word) for cell in column] for column in zip(*rows))
        widths = [min(max(column), _MAX_PADDING) for column in lengths]
        for row in rows:
            self.add(row, "  ", widths)

    def _paint(self, text: str, kind: str) -> str:
        return f"\033[{_COLOURS[kind]}m{text}\033[0m" if self._colour and kind else text


def render(status: Status, *, colour: bool, verbose: bool = False) -> str:
    """The whole output as text without a final newline. verbose: also say why all is well."""
    screen = Screen(colour=colour)
    _add_problems(screen, status)
    screen.add_section("Directors", [_director(status, *each) for each in read_directors(status).items()])
    _add_routers(screen, status, verbose=verbose)
    screen.add_section("Open connections", [[sentence] for sentence in _list_moves(status)])
    peers, checker = status.get("peers"), status.get("checker")
    shares = peers.get("shares", {}) if peers else {}
    screen.add_section("Shared with other directors", [_share(*each) for each in shares.items()])
    if checker:
        for service in checker["services"]:
            _add_service(screen, service, checker["kernel"], verbose=verbose)
        screen.add_section("Drained", [[*_drain(row), signature.describe(row)] for row in checker.get("drains") or ()])
        removed = [_removed(row) for row in checker.get("removed", ()) if not row["cut_by"]]
        screen.add_section("Removed, and still finishing", removed)
        weights = [
            [row["server"], f"weight {row['weight']}", signature.describe(row)] for row in checker.get("weights", ())
        ]
        screen.add_section("Weights set at run time", weights)
        elections = [[row["service"], row["server"], signature.describe(row)] for row in checker.get("elections", ())]
        screen.add_section("Primaries that an operator has elected", elections)
        if "announced" in checker:
            _add_announcements(screen, checker["announced"])
    if verbose:
        screen.add_section("Agent", list(_list_internals(status)))
    return "\n".join(screen.lines)


def render_frame(text: str, heading: str, lines: int, columns: int) -> str:
    """One screen of --watch for a terminal of this size. It overwrites the previous one without clearing, to avoid
    flicker.

    Excess lines are cut, with a note.
    """
    frame_lines = [heading, *text.split("\n")]
    if len(frame_lines) > lines:
        frame_lines = [
            *frame_lines[: lines - 1],
            f"... {len(frame_lines) - lines + 1} more lines: lvs-agent status shows all",
        ]
    return "\033[H" + "\n".join(f"{_truncate(line, columns)}\033[K" for line in frame_lines) + "\033[J"


def _truncate(line: str, columns: int) -> str:
    """Cut a line to so many visible characters; colour sequences do not count and are kept."""
    pieces, room = [], columns
    for part in re.split("(\033\\[[0-9;]*m)", line):
        if part.startswith("\033"):
            pieces.append(part)
        else:
            pieces.append(part[:room])
            room -= len(pieces[-1])
    return "".join(pieces)


def _add_problems(screen: Screen, status: Status) -> None:
    """All causes come before the remedies, so that no advice pushes a cause out of sight."""
    listed = problems.read(status)
    verdict = words.judge_overall({problem.severity for problem in listed})
    screen.add([verdict, State(f"(lvs-agent {status['version']})", QUIET)])
    for problem in listed:
        screen.add([State(f"! {problem.text}", BAD if problem.severity == CRITICAL else DOUBT)])
    remedies = dict.fromkeys(problem.remedy for problem in listed if problem.severity == listed[0].severity)
    for remedy in list(filter(None, remedies))[:_MAX_REMEDIES]:
        screen.add([f"help: {remedy}"])


def _director(status: Status, address: str, director: Readiness) -> Row:
    return [director["host"], address or "(this host)", *words.judge_director(status, address, director)]


def _add_routers(screen: Screen, status: Status, *, verbose: bool) -> None:
    vrrp, instances = status.get("vrrp"), read_instances(status)
    if not vrrp:
        return
    requests = vrrp.get("mastership") or {}
    rows = [_instance(name, each, requests.get(name), verbose=verbose) for name, each in instances.items()]
    for name, group in (vrrp.get("groups") or {}).items() if verbose else ():
        rows.append([name, group["state"], "", f"sync group of {' '.join(group['members'])}", "", "", ""])
    screen.add_section("VRRP", rows)
    for name, each in instances.items():
        if words.is_lowered(each) or (verbose and each["state"] != "FAULT"):
            screen.add([f"{name} is {each['state']}, because {each['why']}"], "  ")

    tracked_rows: list[Row] = []
    for name, instance in instances.items():
        for tracked in instance.get("tracked", ()):
            state, effect = words.judge_tracked(tracked)
            if verbose or (state.kind != GOOD and not instance.get("standby")):
                weight = f"weight {tracked['weight']}{' reverse' if tracked['reverse'] else ''}" if verbose else ""
                owner = name if len(instances) > 1 else ""
                title = f"{tracked['kind']} {tracked['name']}"
                tracked_rows.append([owner, title, state, weight, effect, describe_last(tracked)])
    screen.add_section("Tracked", tracked_rows)

    acquired: list[Row] = []
    for name, acquisition in read_acquisitions(status).items():
        state = State(acquisition["state"], BAD if acquisition["failures"] or acquisition["demoted"] else GOOD)
        last = ": ".join(filter(None, (acquisition["last"], acquisition.get("output"))))
        if verbose or last or state.kind == BAD:
            acquired.append([name, state, f"runs {acquisition['runs']}", last])
    screen.add_section("Acquire", acquired)

    units: list[Row] = []
    for name, running in read_units(status).items():
        kind = {"running": GOOD, "stopped": QUIET, "failed": BAD}.get(running["state"], DOUBT)
        owner = name if len(instances) > 1 else ""
        units.append([owner, ", ".join(running["units"]), State(running["state"], kind)])
    screen.add_section("Units", units)


def _instance(name: str, instance: Instance, request: Request | None, *, verbose: bool) -> Row:
    election = f"{instance['interface']} vrid {instance['virtual_router_id']} priority {instance['effective_priority']}"
    if instance["effective_priority"] != instance["priority"]:
        relation = "of" if instance["effective_priority"] < instance["priority"] else "raised from"
        election += f" ({relation} {instance['priority']})"
    return [
        name,
        words.judge_instance(instance),
        f"for {duration(instance['since_seconds'])}",
        " ".join(instance["virtual_ipaddress"]),
        election if verbose else "",
        f"master {instance['master']}" if instance["state"] == "BACKUP" and instance["master"] else "",
        State(words.describe_request(request), DOUBT) if request else "",
    ]


def _list_moves(status: Status) -> Iterator[str]:
    part = moves.read_moves(status)
    yield from moves.list_unfinished(status)
    yield from moves.list_resets(status)
    for peer, count in part["passing"].items():
        yield f"{peer} finishes {format_count(count, 'connection')}, whose packets this host passes on"
    if part["obstacle"]:
        yield f"a move breaks them: {part['obstacle']}"


def _share(address: str, share: Share) -> Row:
    """The part of the clients that this director accepts, and what each director is to have."""
    parts = ", ".join(f"{name} {100 * part:.0f} %" for name, part in share["directors"].items())
    local_share = State(f"{100 * share['share']:.1f} % of the clients here", GOOD if share["share"] else DOUBT)
    note = "this director stands by" if share["drained"] else "" if share["agreed"] else "moving"
    return [address, local_share, parts or "no agreement known", State(note, DOUBT)]


def _removed(row: RemovedServer) -> Row:
    clients = f"{format_count(row['connections'], 'connection')} left"
    if row["sessions"]:
        clients += f", {format_count(row['sessions'], 'sticky client')}"
    return [f"{row['name']} of {row['service']}", clients, f"cut off in {duration(row['seconds_left'])}"]


def _drain(row: Drain) -> Row:
    if "maintenance" in row:
        return [row["server"], f"a file in {row['maintenance']}", ""]
    if row.get("deferred"):
        return [row["server"], "deferred: it is the last working server", ""]
    left, cut = row["connections"], row["seconds_left"]
    count = row.get("clients")
    clients = "" if count is None else f" of {format_count(count, 'client')}"
    text = "no new connections" if left is None else f"{format_count(left, 'connection')}{clients} left"
    if row.get("sessions"):
        text += f", {format_count(row['sessions'], 'sticky client')}"
    end = "no deadline" if cut is None else f"cut off in {duration(cut)}" if cut else "cut off"
    return [row["server"], text, end]


def _add_announcements(screen: Screen, announced: Announced) -> None:
    """The addresses that the routers know from this director."""
    kinds = {"announced": GOOD, "last resort": DOUBT}
    rows: list[Row] = [[vip, State(word, kinds.get(word, BAD))] for vip, word in read_vip_states(announced).items()]
    screen.add_section(
        "Announced" + (" (this director is withdrawn, as asked)" if announced["withdrawn"] else ""), rows
    )


def _list_internals(status: Status) -> Iterator[Row]:
    config, checker = status["config"], status.get("checker")
    yield ["pid", str(status["pid"])]
    yield ["file", f"{config['file']}  {config['sha256'][:12]}"]
    if config.get("revision"):
        yield ["revision", f"{config['revision']}  {signature.describe(config)}".rstrip()]
    if checker and checker.get("counters"):
        counters = checker["counters"]
        repairs = f"{counters['repaired']} repaired after changes by others, {counters['refused']} refused"
        yield ["kernel table", f"{counters['changes']} changes, {repairs}"]
        for each in checker.get("sync_daemons") or ():
            yield ["sync daemon", f"{each['role']} on {each['interface']}, id {each['id']}"]
    for name, watcher in (status.get("watchers") or {}).items():
        yield [name, f"{watcher.get('state', 'starting')}  {watcher.get('where', '')}".rstrip()]


def _add_service(screen: Screen, service: Service, kernel: str, *, verbose: bool) -> None:
    states: list[State] = []
    rows: list[Row] = []
    is_udp = ":udp:" in service["name"] or service.get("ports", "").upper().startswith("UDP")
    for server in service["servers"]:
        reasons = read_reasons(server)
        states.append(state := words.judge_server(service, server, reasons))
        traffic = server.get("traffic")
        if traffic is None:
            clients = ""
        elif is_udp:  # the kernel calls every UDP flow inactive
            clients = format_count(traffic["active"] + traffic["inactive"], "flow")
        else:
            clients = format_count(traffic["active"], "connection")
        since = words.describe_time_in_state(server, state.word.partition(",")[0])
        notes = "; ".join(filter(None, _explain_server(service, server, reasons, state, verbose=verbose)))
        rows.append([server.get("label", ""), server["name"], state, since, clients, notes])
    if sorry := service["sorry_server"]:
        state = State("serves", BAD) if sorry["in"] else State("waits", QUIET)
        rows.append(["", sorry["name"], state, "", "", "sorry server"])
    pool = service.get("dns_pool")
    for left in pool["draining"] if pool else ():
        clients = "" if left["connections"] is None else format_count(left["connections"], "connection")
        rows.append(["", left["name"], State("draining", QUIET), "", clients, "no longer in DNS"])
    heading = [State(words.name_service(service), "head"), words.judge_service(service, states, kernel)]
    screen.add_section([*heading, words.describe_balancing(service) if verbose else ""], rows)
    if pool:
        screen.add([_describe_lookup(pool)], "  ")


def _describe_lookup(pool: DnsPool) -> str:
    age = "no complete response yet" if pool["age"] is None else f"last complete response {duration(pool['age'])} ago"
    return f"{len(pool['servers'])} from DNS, {pool['type']} {pool['name']}: {age}"


def _explain_server(
    service: Service, server: ServerStatus, reasons: list[ServerReason], state: State, *, verbose: bool
) -> Iterator[str]:
    """List what is unusual about a server, the results of failed checks first. Some items are empty."""
    has_fault = state.kind in (BAD, DOUBT)
    for check in server["checks"]:
        rise = words.describe_rise(check)
        if "text" not in check:
            yield f"{check['check']} not run yet" if verbose else ""
        elif verbose or (has_fault and (rise or not check["ok"])):
            age = f", {duration(check['age'])} ago" if verbose else ""
            yield f"{name_check(server, check)} {check['text']}{age}" + (rise and f" ({rise})")
    yield "backup server" if server.get("backup") else ""
    yield from words.explain_reasons(service, (each for each in reasons if verbose or each not in _PLAIN_REASONS))
    is_adjusted = "runtime_weight" in server or "load" in server or ServerReason.CHECK_WEIGHT in reasons
    if verbose or is_adjusted:
        yield _describe_weight(server)
    if verbose or (has_fault and ServerReason.DRAINED not in reasons):
        yield words.describe_transitions(server) if verbose or server.get("flapping") else ""
        yield words.describe_last_failure(server)


def _describe_weight(server: ServerStatus) -> str:
    weight = f"weight {server['weight']}" if server["weight"] is not None else "not in the table"
    load = server.get("load")
    if load and server["weight"] is not None:
        weight += f" of {server.get('runtime_weight', server['configured_weight'])}"
        if load["dry_run"]:
            weight += f", {load['weight']} by its load agent"
    if "runtime_weight" in server:
        set_weight = "" if server["runtime_weight"] == server["weight"] else f"{server['runtime_weight']} "
        weight += f" ({set_weight}set at run time; the file has {server['configured_weight']})"
    return weight
