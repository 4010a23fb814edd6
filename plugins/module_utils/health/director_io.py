# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Examines a director: its host, its engine, its addresses and its table. It changes nothing.

Long because one report has all of that, and its parts are read in a fixed order.
"""

from __future__ import annotations

import json
import os
import socket
import time
from collections import Counter
from collections.abc import Container, Mapping
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from .. import network
from ..director_files import file_io
from ..engine import keepalived_io
from ..engine.commands import ENGINES
from ..engine.systemd_io import ServiceError, ask_agent, extract_status, read_units
from ..host.service_rules import SNAT_TABLE
from ..optional_io import read_text
from ..paths import DRAINED_WEIGHTS_FILE, MAINTENANCE_FILE, REVISION_FILE, UNDO_SCRIPT
from ..problems.finding import make_finding
from ..programs_io import run_program
from ..segment.observe import ROUTE_PROTOCOL
from ..service_key import format_destination
from . import (
    admission,
    agent_view,
    director_checks,
    dns_servers,
    engine_state,
    facts_io,
    guessed_port,
    host_io,
    moves,
    neighbours_io,
    present_file,
    rule_checks,
    ruleset,
    scripts_io,
    server_checks,
)
from .records import Finding, Member, format_endpoint, identify_service, list_addresses, list_floating_ports
from .snapshot import Snapshot, list_findings

if TYPE_CHECKING:
    from ..service_key import ServiceKey
    from ..status_types import Status
    from .records import DirectorReport, Link, Neighbours, Requirements, Service

LISTEN_TIME, NEW_ADDRESS_LISTEN_TIME, MAX_ADVERT_LISTEN_TIME = 0.1, 1.2, 5.0
"""Seconds. Before a new VIP or VRID, there is time to hear each router that has the default interval."""
CONNECT_TIMEOUT, DOWN_CONNECT_TIMEOUT = 7.5, 0.3
"""Seconds for a server that gets clients (enough for three lost SYNs), and for one that is known to be down."""
ELECTION_MARGIN, MAX_ELECTION_TIME, POLL_INTERVAL = 3.0, 30.0, 0.3
UNITS_TIMEOUT = 60.0
"""Seconds that the verdict waits for the units of `run` to stop on one host and to start on another."""
REMOVAL_TIMEOUT = 15.0
"""Seconds that the health checks get to take out a server that has just failed."""
SESSION_TIMEOUT, RECHECK_TIMEOUT = 10.0, 1.0
"""Seconds for a BGP session to come up after a change, and otherwise for a busy BIRD to respond."""
NO_NFTABLES_MARKER, INSTALL_PAUSE = "/run/lvs-cluster-no-nftables", 3600
"""The role touches that file, and for so many seconds no play waits for the package manager again."""
UNIT_DIRECTORY = "/etc/systemd/system"
ENGINE_PROGRAMS = {"lvs-agent": "agent", "keepalived": "keepalived"}


class Options(NamedTuple):
    """path: of the present file. peers: the addresses of all directors. ports: the TCP ports of addresses
    without a virtual service. wait: give an election and the first health checks time to end.
    probed: where the client probe sends its requests, by service."""

    path: str
    peers: list[str]
    ports: list[int]
    wait: bool
    probed: Mapping[str, ServiceKey] = {}


def examine_director(expected: Requirements, options: Options) -> tuple[dict[str, Link], DirectorReport]:
    """The interfaces and the state of this director. Raises host_io.ProbeError."""
    words = {line.split()[0].partition("/")[0] for line in _read_lines(options.path)}
    virtual = [item["address"] for router in expected["routers"] for item in router["addresses"]]
    configured = [address for address in virtual if address in words]
    engine = find_engine()
    text = read_text(options.path)
    vrids = facts_io.parse_vrids(text) if engine else {}
    new = (set(virtual) - set(configured)) | _list_renumbered(expected, vrids)
    neighbours, links, holds, table = _await_election(expected, options.peers, new, wait=options.wait and bool(engine))
    status = _read_status(wait=options.wait) if engine == "agent" else None
    from_dns = dns_servers.read_servers(expected, status)
    new_servers = present_file.list_new_servers(expected["services"], text)
    expected = dns_servers.add_servers(expected, from_dns)
    table, reasons = (
        _examine_servers(expected, table, engine_state.explain_servers(status or {})) if engine else (table, {})
    )
    snapshot = take_snapshot(expected, links, engine, status)
    facts = snapshot.facts
    findings = list(engine_state.rename_services(list_findings(expected, snapshot), status))
    findings += _check_ports(expected, options.ports, facts)
    digest = file_io.digest(file_io.content(options.path) or b"")
    revision, file_findings = _read_revision(options.path, digest)
    findings += file_findings
    is_floating = all(service["address"] in virtual for service in expected["services"])
    connections, present_words = _count_connections(expected), present_file.list_words(text)
    return links, {
        "engine": engine,
        "revision": revision,
        "digest": digest,
        "holds": holds,
        "configured": configured,
        "vrids": vrids,
        "local": [] if is_floating else host_io.read_local_networks(),
        "announced": _list_announced() if expected["routed"] and engine_state.reaches_routers(status) else [],
        "instances": snapshot.instances,
        "table": table,
        "reasons": reasons,
        "kept": engine_state.list_kept(status),
        "overrides": engine_state.list_overrides(status or {}),
        "neighbours": neighbours,
        "masquerades": _may_masquerade(facts),
        "drained": _list_drained(expected, status),
        "sysctls": facts.sysctls,
        "admissions": admission.describe_director(facts.firewall or (), expected, options.ports, options.probed),
        "running": facts_io.read_running(expected, options.path, links) if engine else {},
        "connections": {name: sum(counts.values()) for name, counts in connections.items()},
        "server_connections": connections,
        "sockets": _count_sockets(connections) if engine and not options.wait else {},
        "takeovers": moves.count_takeovers(status),
        "resets": moves.read_moves(status)["reset"],
        "dns_servers": from_dns,
        "agent_view": agent_view.read_view(status, is_outdated=options.wait),
        "inherited": director_checks.list_inherited(expected, facts, present_words),
        "unsafe_scripts": list(scripts_io.check_root_scripts(expected, present_words)),
        "nft": "present" if facts.has_nft else _describe_missing_nft(),
        "conntrackd": "present" if facts.has_conntrackd else "missing",
        "new_servers": new_servers,
        "findings": findings,
    }


def _describe_missing_nft() -> Literal["missing", "unavailable"]:
    """Return "unavailable" if the role has lately failed to install nftables."""
    try:
        age = time.time() - os.stat(NO_NFTABLES_MARKER).st_mtime
    except OSError:
        return "missing"
    return "unavailable" if age < INSTALL_PAUSE else "missing"


def find_engine() -> str:
    """Return the engine that runs, or ''."""
    return next((ENGINE_PROGRAMS[name] for name in facts_io.list_engines() if name in ENGINE_PROGRAMS), "")


def take_snapshot(expected: Requirements, links: dict[str, Link], engine: str, status: Status | None) -> Snapshot:
    """Read this director. status: the agent's, if that is its engine and responds. Raises host_io.ProbeError."""
    instances, unusable = engine_state.parse_status(status or {}, expected["routers"]), {}
    if engine == "keepalived" and expected["routers"]:
        state = keepalived_io.read_unit_state(host_io.run)
        instances = engine_state.convert_keepalived_state(state, expected["routers"])
        unusable = {name: path for name, path in expected["scripts"].items() if not os.access(path, os.X_OK)}
    facts, of_unit = facts_io.collect_facts(expected, links), check_boot(engine) if engine else []
    return Snapshot(facts, engine, status, instances, _read_weights(expected), unusable, of_unit)


def _list_renumbered(expected: Requirements, vrids: Mapping[str, int]) -> set[str]:
    renumbered = set()
    for router in expected["routers"]:
        for item in router["addresses"]:
            if vrids.get(item["address"]) not in (None, router["vrid"]):
                renumbered.add(item["address"])
    return renumbered


def check_boot(engine: str) -> list[Finding]:
    """Return a finding if systemd runs the engine now, and would not start it after a reboot."""
    name = ENGINES[engine]
    is_masked = os.path.realpath(f"{UNIT_DIRECTORY}/{name}") == os.devnull
    if os.path.exists(f"{UNIT_DIRECTORY}/multi-user.target.wants/{name}") and not is_masked:
        return []  # the usual case needs no call of systemctl
    try:
        unit = read_units(run_program)[engine]
    except ServiceError:
        return []
    if not unit.runs or unit.enabled not in ("disabled", "masked", "enabled-runtime"):
        return []
    remedy = f"systemctl unmask {name}; systemctl enable {name}" if is_masked else f"systemctl enable {name}"
    return [make_finding("not-enabled", "", f"{name} is {unit.enabled}, so it will not start at boot", remedy)]


def _await_election(
    expected: Requirements, peers: list[str], new: set[str], *, wait: bool
) -> tuple[Neighbours, dict[str, Link], list[str], dict[str, dict[str, int]]]:
    """Return the neighbours, the interfaces, this host's VIPs and the weights.

    new: the VIPs that the present file lacks, or has with another VRID.
    wait: give each virtual router time to get one master, and each service a server.
    """
    interval = max((router["advert_int"] for router in expected["routers"]), default=0.0)
    deadline = time.monotonic() + min(MAX_ELECTION_TIME, 4 * interval + ELECTION_MARGIN)
    units_deadline = time.monotonic() + UNITS_TIMEOUT
    while True:
        neighbours = _ask_neighbours(expected, peers, new, interval)
        links = host_io.read_links()
        holds = _list_held(expected, links)
        table = _read_weights(expected)
        is_settled = _is_settled(expected, holds, _count_other_holders(neighbours, links, peers), table)
        is_pending = wait and time.monotonic() < units_deadline and _are_units_pending(expected)
        if not is_pending and (is_settled or not wait or time.monotonic() > deadline):
            return neighbours, links, holds, table
        time.sleep(POLL_INTERVAL)


def _are_units_pending(expected: Requirements) -> bool:
    """Whether the units of `run` are on their way. A backup sees that only by the master's ports."""
    status = extract_status(ask_agent("status")) if expected["units"] else None
    vrrp = status.get("vrrp") if status else None
    states = {group["state"] for group in vrrp.get("units", {}).values()} if vrrp else set()
    if states != {"stopped"}:
        return not states.isdisjoint(("waiting", "starting", "stopping"))
    ports = [(vip, own["port"]) for vip, own in list_floating_ports(expected, []) if own["protocol"] == "TCP"]
    try:
        for endpoint in ports:
            socket.create_connection(endpoint, timeout=1).close()
    except OSError:
        return True
    return False


def _read_revision(path: str, digest: str) -> tuple[str, list[Finding]]:
    """Return the revision of the configuration file, or '' if it was edited, and the findings about that."""
    revision, _space, confirmed = read_text(REVISION_FILE).partition(" ")
    if os.path.exists(UNDO_SCRIPT):
        cause = "a change is not confirmed, and will be reverted unless a play finishes it"
        return revision, [make_finding("change-pending", "", cause)]
    if revision and not os.path.exists(path):
        cause = f"{path} is missing, so the engine cannot reload or start"
        return "", [make_finding("file-edited", "", cause, "run lvs.cluster.site, which writes it again")]
    if revision and digest != file_io.stretch(confirmed):
        cause = f"{path} was changed after revision {revision}, and the next play will overwrite it"
        return "", [make_finding("file-edited", "", cause)]
    return revision, []


def _list_announced() -> list[str]:
    """List the addresses that the agent offers to the routing daemon."""
    routes = host_io.read_routes("table", "all", "protocol", str(ROUTE_PROTOCOL))
    return [route["dst"] for route in routes if route.get("type") == "blackhole"]


def _may_masquerade(facts: director_checks.Facts) -> bool:
    """Return whether a rule of the operator may replace the source address of what IPVS forwards."""
    if facts.sysctls[director_checks.CONNTRACK] != "1":
        return False
    foreign = [table for table in facts.firewall or () if not rule_checks.is_named(table, SNAT_TABLE)]
    return any(ruleset.SNAT in ruleset.predict(foreign, "postrouting", ruleset.Packet(family, "")) for family in (4, 6))


def _list_drained(expected: Requirements, status: Status | None) -> list[str]:
    """List the drained servers as texts of `Member`. status: the agent's; without it the play's records count."""
    if status:
        checker = status.get("checker")
        names = {row["server"] for row in checker.get("drains") or ()} if checker else set()
    else:
        names = set(_read_record(DRAINED_WEIGHTS_FILE))
        for servers, *_contents in _read_record(MAINTENANCE_FILE).values():
            names.update(servers)
    drained = []
    for service in expected["services"]:
        key = identify_service(service)
        for server in service["servers"]:
            endpoint = network.format_endpoint(server["address"], server["port"])
            if names & {server["address"], endpoint, format_destination(key, endpoint)}:
                drained.append(str(Member.of(service, server)))
    return drained


def _read_record(path: str) -> dict[str, Any]:
    try:
        return dict(json.loads(read_text(path)))
    except (ValueError, TypeError):
        return {}


def _read_lines(path: str) -> list[str]:
    return [line for line in read_text(path).replace("{", "\n").splitlines() if line.strip()]


def _ask_neighbours(expected: Requirements, peers: list[str], new: set[str], advert_int: float) -> Neighbours:
    questions: dict[str, list[str]] = {}
    for router in expected["routers"]:
        for item in router["addresses"]:
            questions.setdefault(item["interface"], list(peers)).append(item["address"])
    neighbours = neighbours_io.ask_neighbours(questions, NEW_ADDRESS_LISTEN_TIME if new else LISTEN_TIME)
    answers = neighbours["answers"]
    known = {mac for peer in peers for mac in answers.get(peer, ())}
    if any(set(answers.get(address, ())) - known for address in new):
        # Its adverts show whether the host that answers belongs to the virtual router.
        neighbours = neighbours_io.ask_neighbours(questions, min(MAX_ADVERT_LISTEN_TIME, 1.2 * advert_int + 0.2))
    return neighbours


def _list_held(expected: Requirements, links: dict[str, Link]) -> list[str]:
    """The virtual addresses of this host, without those that it has as a real server."""
    own = list_addresses(links)
    return [
        item["address"]
        for router in expected["routers"]
        for item in router["addresses"]
        if item["address"] in own
        and (own[item["address"]] == item["interface"] or not server_checks.is_hidden(links[own[item["address"]]]))
    ]


def _read_weights(expected: Requirements) -> dict[str, dict[str, int]]:
    return {
        name: {format_endpoint(one["address"], one["port"]): one["weight"] for one in servers}
        for name, servers in facts_io.read_table(expected).items()
    }


def _count_connections(expected: Requirements) -> dict[str, dict[str, int]]:
    """Return the active connections in the kernel's table, by service and server."""
    return {
        name: {format_endpoint(row["address"], row["port"]): row["active_connections"] for row in servers}
        for name, servers in facts_io.read_table(expected).items()
    }


def _count_sockets(services: Container[str]) -> dict[str, int]:
    """Count the host's own TCP connections by local address, without those that it has as a server of `services`."""
    ends = host_io.read_established()
    return dict(Counter(address for address, port in ends if f"TCP {format_endpoint(address, port)}" not in services))


def _count_other_holders(neighbours: Neighbours, links: dict[str, Link], peers: list[str]) -> dict[str, int]:
    """How many hosts answer for each address, without proxies and without this host's other interfaces."""
    answers = neighbours["answers"]
    ignored = {mac for address in list_addresses(links).keys() & set(peers) for mac in answers.get(address, ())}
    return {address: len(set(macs) - ignored) for address, macs in answers.items()}


def _is_settled(
    expected: Requirements, holds: list[str], others: dict[str, int], table: dict[str, dict[str, int]]
) -> bool:
    """Whether each virtual router has one master, and each service a server."""
    for router in expected["routers"]:
        for address in [item["address"] for item in router["addresses"]][:1]:
            count = (address in holds) + others.get(address, 0)
            if count == 0 or (count > 1 and not router["shared"]):
                return False
    return all(any(table.get(service["name"], {}).values()) for service in expected["services"])


def _read_status(*, wait: bool) -> Status | None:
    """Return the agent's status. wait: BGP sessions may be starting."""
    deadline = time.monotonic() + (SESSION_TIMEOUT if wait else RECHECK_TIMEOUT)
    while True:
        status = extract_status(ask_agent("status"))
        if engine_state.reaches_routers(status) or time.monotonic() > deadline:
            return status
        time.sleep(POLL_INTERVAL)


def _check_ports(expected: Requirements, ports: list[int], facts: director_checks.Facts) -> list[Finding]:
    """Findings about the ports of the addresses on which this host serves by itself."""
    floating = list(list_floating_ports(expected, ports))
    protocols = {name for _vip, own in floating for name in ("tcp", own["protocol"].lower())}
    listeners = {protocol: host_io.read_listeners(protocol) for protocol in protocols}
    host = server_checks.Host(facts.links, [], listeners, facts.firewall, {})
    findings = []
    for vip, own in floating:
        protocol, port = own["protocol"].lower(), own["port"]
        hint = "" if port in ports else "; if clients use another port, write it as `client_port` in `track`"
        found = list(server_checks.check_port(host, vip, protocol, port, ""))
        other = own.get("is_guessed") and guessed_port.find_other_port(vip, port, listeners["tcp"], facts.firewall)
        if found and other and all(finding.code != "no-listener" for finding in found):
            cause = f"{found[0].cause}; port {other} is open, so clients may use that"
            findings.append(make_finding("client-port-unknown", format_endpoint(vip, port), cause))
        else:
            findings += (finding._replace(subject=vip, remedy=finding.remedy + hint) for finding in found)
    return findings


def _examine_servers(
    expected: Requirements, table: dict[str, dict[str, int]], messages: dict[str, str]
) -> tuple[dict[str, dict[str, int]], dict[str, str]]:
    """(the weights, why servers fail). A failed server gets time to leave the table or to recover."""
    deadline = time.monotonic() + REMOVAL_TIMEOUT
    reasons = _find_reasons(expected, table, messages)
    has_waited = False
    while any(_is_partly_dead(one, table, reasons) for one in expected["services"]) and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
        table, has_waited = _read_weights(expected), True
    return table, _find_reasons(expected, table, messages) if has_waited else reasons


def _is_partly_dead(service: Service, table: dict[str, dict[str, int]], reasons: dict[str, str]) -> bool:
    """Whether clients go both to servers that fail and to servers that work."""
    used = (one for one in service["servers"] if server_checks.find_weight(table, service, one))
    fails = [str(Member.of(service, one)) in reasons for one in used]
    return any(fails) and not all(fails)


def _find_reasons(expected: Requirements, table: dict[str, dict[str, int]], messages: dict[str, str]) -> dict[str, str]:
    """Why servers fail. A connection of our own also finds a server whose first health check is still to come."""
    servers = [
        (service["name"], server, server_checks.find_weight(table, service, server) > 0)
        for service in expected["services"]
        for server in service["servers"]
    ]
    timeouts: dict[tuple[str, int], float] = {}
    for _name, server, is_up in sorted(servers, key=lambda row: row[2]):
        if server["check_port"]:
            timeouts[server["address"], server["check_port"]] = CONNECT_TIMEOUT if is_up else DOWN_CONNECT_TIMEOUT
    errors = neighbours_io.find_unreachable(timeouts)
    reasons = {}
    for name, server, is_up in servers:
        error = errors.get((server["address"], server["check_port"]))
        endpoint = format_endpoint(server["address"], server["port"])
        message = messages.get(endpoint) or messages.get(server["address"])  # the servers of a group have no port
        reason = f"port {server['check_port']}: {error}" if error else ""
        if not is_up and message and (message != engine_state.DRAINED or not error):
            reason = message  # what the check has seen, as in the status
        if reason:
            reasons[str(Member(name, endpoint))] = reason
    return reasons
