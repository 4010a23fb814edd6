# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent simulate FILE`: how many clients move, and where the load goes, when real servers change."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Mapping, Sequence
from ipaddress import ip_network
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.drain import named_servers
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_host, parse_server
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

from ..checker_process.dns_journal import add_stored_servers
from ..plan import checks as plan_checks
from ..plan import simulated
from ..simulate.outcome import SCHEDULERS, Outcome, outcome
from .check import ERRORS, OK, choose_file, print_skipped, read_any_format, require_valid
from .commands import CommandError
from .parser import DEFAULT_FILE_HELP, add_format, parser

FORMS = "drain=SERVER, fail=SERVER, add=SERVER[,WEIGHT] or weight=SERVER,WEIGHT"
MAX_CLIENTS = 100_000
_MAX_WEIGHT = 0x7FFFFFFF
_COLUMNS = 6
"""The most servers to list individually; --json has all."""
_LEGEND = """\
moved: clients whose next connection goes to another server; avoidable: moved although their server still works;
refused: clients that get no server. Then each server's share of the clients, before > after. *: the file's scheduler"""


class Prediction(NamedTuple):
    """One virtual server: its change, and the effect with each scheduler."""

    changed: simulated.ServiceChange
    outcomes: Mapping[str, Outcome]


def main(arguments: list[str]) -> int:
    """Simulate the events, and print their effect with each scheduler."""
    options = _parser().parse_args(arguments)
    try:
        names = dict(_parse_named_server(text) for text in options.servers)
    except ValueError as error:
        raise CommandError(ERRORS, str(error)) from None
    options.file, options.config_id = choose_file(options.file, options.config_id)
    config = require_valid(read_any_format(options.file, options.config_id))
    print_skipped(config.findings)
    services = list(plan_checks.plan(add_stored_servers(config.document)).services.values())
    if options.only is not None:
        services = _select_services(services, options.only)
    if options.only is not None and not services:
        reason = f"{options.file} has no such virtual_server; write its name, ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT"
        raise CommandError(ERRORS, f"--virtual-server {options.only}: {reason}")
    servers = _list_servers(services)
    try:
        events = [event for text in options.event for event in _parse_event(text, names, servers)]
    except ValueError as error:
        raise CommandError(ERRORS, str(error)) from None
    for service in services:
        if service.block.dns_pool and not service.real_servers:
            name = service.block.dns_pool.name
            text = f"{service.name} is left out: no agent on this host has stored servers of {name}"
            print(f"lvs-agent: {text}; run this as root on a director", file=sys.stderr)
    if services and not any(service.real_servers for service in services):
        return ERRORS
    services = [service for service in services if service.real_servers]
    changes = [
        changed for changed in (simulated.change(service, events) for service in services) if changed is not None
    ]
    missed = [event for event in events if not any(event in changed.events for changed in changes)]
    for event in missed:
        print(f"lvs-agent: {_explain_no_effect(event, options.file, services)}", file=sys.stderr)
    if missed:
        return ERRORS
    titles = {server.address: printable(server.name) for server in servers if server.name}
    _print_predictions(options, changes, {**titles, **{address: name for name, address in names.items()}})
    return OK


def _parser() -> argparse.ArgumentParser:
    p = parser(
        "simulate",
        "Show how many clients get another real server, and how the load moves, when real servers of FILE "
        "are drained, fail, are added or change their weight, for each scheduler of the kernel. Only FILE is read.",
    )
    p.epilog = "exit status: 0 done, 2 an error in the file or in an option, 3 the file cannot be read"
    p.add_argument("file", nargs="?", help=f"a keepalived.conf, or YAML with lvs_cluster {DEFAULT_FILE_HELP}")
    p.add_argument(
        "--event", action="append", default=[], metavar="EVENT", help=f"{FORMS}; repeat it for several, in their order"
    )
    names = "names of servers that have none in FILE, for --event and the output"
    p.add_argument("--servers", nargs="+", action="extend", default=[], metavar="NAME=ADDRESS", help=names)
    p.add_argument(
        "--virtual-server",
        dest="only",
        metavar="SERVICE",
        help="show only this one: a name or ADDRESS[:PORT] (default: all)",
    )
    p.add_argument("--clients", type=_clients, default=10_000, metavar="N", help="number of clients (default: 10000)")
    p.add_argument(
        "--from",
        dest="network",
        type=_network,
        metavar="NETWORK",
        help="the network of the clients (default: all addresses)",
    )
    add_format(p)
    p.add_argument("-i", "--config-id", metavar="ID", help="the id of @ID lines (default: the short host name)")
    return p


def _select_services(services: Sequence[plan_checks.Service], text: str) -> list[plan_checks.Service]:
    """The services with this address, or with this name in any form of the status."""
    address = named_servers.parse_address(text)
    if address is not None:
        return [service for service in services if _has_endpoint(service, *address)]
    title = text.partition(" (")[0]  # the status adds the ports of a firewall mark
    return [each for each in services if {text, title} & {each.name, each.label, f"{each.label} {each.name}"} - {""}]


def _list_servers(services: Sequence[plan_checks.Service]) -> list[named_servers.NamedServer]:
    return [
        named_servers.NamedServer(service.label, block.snmp_name or "", *parse_server(key))
        for service in services
        for key, block in service.real_servers.items()
    ]


def _has_endpoint(service: plan_checks.Service, address: str, port: int | None) -> bool:
    return any(each.key.address == address and port in (None, each.key.port) for each in service.services)


def _clients(text: str) -> int:
    if not text.isdecimal() or not 1 <= int(text) <= MAX_CLIENTS:
        raise argparse.ArgumentTypeError(f"{text!r} is not a number of clients from 1 to {MAX_CLIENTS}")
    return int(text)


def _network(text: str) -> str:
    try:
        return str(ip_network(text, strict=False))
    except ValueError:
        raise argparse.ArgumentTypeError(f"{text!r} is not a valid network: write it as 10.0.0.0/8") from None


def _parse_named_server(text: str) -> tuple[str, str]:
    name, sign, address = text.partition("=")
    try:
        host, port = parse_server(address)
    except ValueError:
        host, port = "", None
    if not (name and sign and host) or port is not None:
        raise ValueError(f"--servers {text}: a name and an address are needed, as in r1=10.0.0.1")
    return name, host


def _parse_event(
    text: str, names: Mapping[str, str], servers: Sequence[named_servers.NamedServer]
) -> list[simulated.Event]:
    """One event for each address of the server. names: those of --servers, which win over those of the file."""
    kind, _sign, rest = text.partition("=")
    server, comma, weight = rest.partition(",")
    if kind not in ("drain", "fail", "add", "weight") or not server or bool(comma) > (kind in ("add", "weight")):
        raise ValueError(f"--event {text}: an event is {FORMS}")
    if (kind == "weight" or comma) and not (weight.isdecimal() and int(weight) <= _MAX_WEIGHT):
        raise ValueError(f"--event {text}: the weight is missing: {kind}={server},N with N from 0 to {_MAX_WEIGHT}")
    name, colon, port = server.partition(":")
    if name in names:
        server = f"{format_host(names[name])}{colon}{port}"
    address = named_servers.parse_address(server)
    try:
        targets = [address] if address else named_servers.find_targets(server, servers)
    except ValueError as error:
        unknown = name not in names and name[:1] not in "[0123456789" and server.count(":") < 2
        unknown = unknown and not any(each.name for each in servers)
        message = f"the server name {name} is unknown: add --servers {name}=ADDRESS" if unknown else error
        raise ValueError(f"--event {text}: {message}") from None
    return [simulated.Event(kind, *target, int(weight) if comma else 1, text) for target in targets]


def _explain_no_effect(event: simulated.Event, file: str, services: Sequence[plan_checks.Service]) -> str:
    """The text why an event concerns no virtual server."""
    servers = dict.fromkeys(
        simulated.format_server(one.destinations[key]) for one in services for key in one.real_servers
    )
    if not servers:
        return f"--event {event.text}: {file} has no virtual_server"
    if event.kind == "add":
        return f"--event {event.text}: every virtual_server of {file} has it, or is of the other address family"
    server_list = ", ".join([*servers][:_COLUMNS]) + (" and others" if len(servers) > _COLUMNS else "")
    return f"--event {event.text}: no virtual_server of {file} has this server; there are {server_list}"


def _print_predictions(
    options: argparse.Namespace, changes: Sequence[simulated.ServiceChange], names: Mapping[str, str]
) -> None:
    rows = []
    for changed in changes:
        clients = simulated.clients(changed.kernel, options.clients, options.network)
        prediction = Prediction(
            changed, {name: outcome(name, changed.before, changed.after, clients) for name in SCHEDULERS}
        )
        if options.format == "json":
            rows.append(_row(prediction))
        else:
            print("\n".join(_lines(prediction, options.clients, names)), end="\n\n", flush=True)
    if options.format == "json":
        print(json.dumps(rows, indent=1))
    else:
        print(_LEGEND if changes else f"{options.file}: no virtual_server")


def _row(prediction: Prediction) -> dict[str, object]:
    return {
        "virtual_server": prediction.changed.service.keepalived_name,
        "scheduler": prediction.changed.kernel.scheduler,
        "events": [event.text for event in prediction.changed.events],
        "notes": prediction.changed.notes,
        "schedulers": {name: result._asdict() for name, result in prediction.outcomes.items()},
    }


def _lines(prediction: Prediction, clients: int, names: Mapping[str, str]) -> list[str]:
    changed = prediction.changed
    own = changed.kernel.scheduler
    events = ", ".join(event.text for event in changed.events) or "as it is"
    servers = dict.fromkeys(server.name for server in (*reversed(changed.before.servers), *changed.after.servers))
    titles = {server: _title(server, names, list(servers)) for server in [*servers][:_COLUMNS]}
    widths = {server: max(len(title), len("100 > 100%")) for server, title in titles.items()}
    heading = "".join(f"  {title:>{widths[server]}}" for server, title in titles.items())
    more = len(servers) - len(titles)
    service = f"{printable(changed.service.label)} {changed.service.keepalived_name}".lstrip()
    lines = [f"{service}  {own}  {events}"]
    lines.append(f"         moved  avoidable  refused{heading}{f'  and {more} more' if more else ''}")
    for name, result in prediction.outcomes.items():
        figures = [f"{100 * each / clients:.1f}%" for each in (result.moved, result.avoidable, result.refused)]
        line = f"  {name + ' *' * (name == own):<5}{figures[0]:>7}{figures[1]:>11}{figures[2]:>9}"
        for server, width in widths.items():
            shares = [round(100 * load.get(server, 0) / clients) for load in (result.before, result.after)]
            line += f"  {f'{shares[0]} > {shares[1]}%':>{width}}"
        lines.append(line)
    if own not in prediction.outcomes:
        lines.append(f"  {own} is not simulated")
    return [*lines, *(f"  {note}" for note in changed.notes)]


def _title(server: str, names: Mapping[str, str], servers: Sequence[str]) -> str:
    """The name given to a server, with its port if several have the same address."""
    address, _colon, port = server.rpartition(":")
    name = names.get(address.strip("[]"))
    if name is None:
        return server
    return name if sum(each.rpartition(":")[0] == address for each in servers) == 1 else f"{name}:{port}"
